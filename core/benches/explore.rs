//! Measures how well exploration finds rule violations, for the numbers in `docs/performance.md`.
//!
//! `cargo bench -p lightcone-core --bench explore [-- WHAT ...]` prints
//! - `speed`: Raft runs per second with faults and all checks, and states per second in exhaustive search;
//! - `coverage [RUNS]`: the coverage of equal numbers of guided and purely random runs;
//! - `table [SEEDS [LAB [SWITCH]]]`: for each switch, the runs needed to find a violation, and its minimised size;
//! - `sound [SECONDS [LAB]]`: the same search without switches, for `SECONDS` per lab.
//!
//! Without `--bench`, as in `cargo test --benches`, this is only a smoke test.

#![allow(
    clippy::disallowed_types,
    reason = "it measures how long a search takes"
)]

use lightcone_core::engine::explore::run_and_settle;
use lightcone_core::engine::run;
use lightcone_core::labs::{self, LABS};
use lightcone_core::protocol::Lab;
use lightcone_core::scenario::Scenario;
use lightcone_core::spec::{RuleKind, Switch};
use lightcone_engine::explore::systematic::{DEFAULT_DEPTH, StepResult, SystematicSearch};
use lightcone_engine::explore::{BATCH_SIZE, Limits, Search};
use lightcone_engine::shrink::{DEFAULT_BUDGET, shrink};
use std::io::Write;
use std::time::Instant;

/// Maximum number of runs per switch. Also the result if no run violates a rule.
const RUNS_MAX: u64 = 200;
/// Distance between the seeds of two searches, so that they share no run.
const SEED_STRIDE: u64 = 1_000_003;
const TARGET_RAFT_RUNS_PER_S: u64 = 500;
const TARGET_STATES_PER_S: u64 = 200_000;

fn main() {
    let is_benchmark = std::env::args().any(|a| a == "--bench");
    let args: Vec<String> = std::env::args()
        .skip(1)
        .filter(|a| !a.starts_with("--"))
        .collect();
    let number_arg = |index: usize, default: u64| {
        args.get(index)
            .and_then(|a| a.parse().ok())
            .unwrap_or(default)
    };
    match args.first().map(String::as_str) {
        Some("coverage") => report_coverage(number_arg(1, 400)),
        Some("table") => report_switches(number_arg(1, 20), args.get(2), args.get(3)),
        Some("sound") => report_search_without_switches(number_arg(1, 20), args.get(2)),
        _ => report_speed(is_benchmark),
    }
}

fn report_speed(is_benchmark: bool) {
    let raft = raft_scenario();
    let runs = if is_benchmark { 1_000 } else { 2 };
    let start = Instant::now();
    for seed in 0..runs {
        assert_eq!(
            run(Scenario {
                seed,
                ..raft.clone()
            })
            .violations(),
            [],
            "nothing is broken"
        );
    }
    let per_s = runs as f64 / start.elapsed().as_secs_f64();
    println!("runs of raft-lock a second     {per_s:>12.0} (at least {TARGET_RAFT_RUNS_PER_S})");
    let states_max = if is_benchmark { 2_000_000 } else { 1_000 };
    let start = Instant::now();
    let mut search = SystematicSearch::new(&two_cache_scenario(), Limits::default(), DEFAULT_DEPTH)
        .expect("the scenario has few enough actions to search");
    while !search.is_finished() && search.stats().states < states_max {
        assert!(
            !matches!(search.step(), StepResult::Found(_)),
            "nothing is broken"
        );
    }
    let per_s = search.stats().states as f64 / start.elapsed().as_secs_f64();
    println!("states of two caches a second  {per_s:>12.0} (at least {TARGET_STATES_PER_S})");
    println!("{:?}", search.stats());
}

/// Five servers, two seconds, requests, losses, a crash, a partition and a late message.
fn raft_scenario() -> Scenario {
    let text = r#"{"format":"lightcone/1","lab":"raft-lock","setup":{"servers":5,"clients":3},
        "network":{"delay_ms":{"uniform":[5,20]},"loss":0.02,"duplicate":0.02},"until_ms":2000,"acts":[
        {"at_ms":300,"act":{"workload":{"op":"acquire","nodes":["client_A","client_B","client_C"],"count":10,"every_ms":100}}},
        {"at_ms":350,"act":{"workload":{"op":"release","nodes":["client_A","client_B","client_C"],"count":10,"every_ms":100}}},
        {"at_ms":600,"act":{"crash":{"node":"S1"}}},{"at_ms":900,"act":{"restart":{"node":"S1"}}},
        {"at_ms":1000,"act":{"partition":{"groups":[["S2","S3"]]}}},{"at_ms":1400,"act":{"heal":{}}},
        {"at_ms":1500,"act":{"pause":{"node":"S4"}}},{"at_ms":1700,"act":{"resume":{"node":"S4"}}}]}"#;
    labs::parse(text).expect("a scenario")
}

/// Two caches that read and write one line, three times each.
fn two_cache_scenario() -> Scenario {
    let access = |cache: u32, i: u32| {
        let (op, value) = if (cache + i).is_multiple_of(2) {
            ("write", format!(",\"value\":{i}"))
        } else {
            ("read", String::new())
        };
        format!(
            "{{\"at_ms\":{i},\"act\":{{\"request\":{{\"node\":\"C{cache}\",\"op\":\"{op}\",\"args\":{{\"key\":\"x\"{value}}}}}}}}}"
        )
    };
    let actions: Vec<String> = (0..3).flat_map(|i| [access(1, i), access(2, i)]).collect();
    let head = r#"{"format":"lightcone/1","lab":"mesi","setup":{"caches":2},"network":{"delay_ms":1},"until_ms":500"#;
    labs::parse(&format!("{head},\"acts\":[{}]}}", actions.join(","))).expect("a scenario")
}

fn report_coverage(runs: u64) {
    println!("| lab | guided | plain |\n| --- | --- | --- |");
    let mut guided_total = 0;
    let mut plain_total = 0;
    for lab in LABS {
        let coverage_of = |mut search: Search| {
            while search.next_run_number() < runs {
                run_batch(&mut search, runs);
            }
            search.coverage().len()
        };
        let base = Search::new(Scenario::empty(*lab));
        let guided = coverage_of(base.clone());
        let plain = coverage_of(base.unguided());
        println!("| {} | {guided} | {plain} |", lab.spec().id);
        guided_total += guided;
        plain_total += plain;
    }
    println!("| all | {guided_total} | {plain_total} |");
}

fn report_search_without_switches(seconds: u64, lab: Option<&String>) {
    println!("| lab | runs | runs a second | coverage | found |\n| --- | --- | --- | --- | --- |");
    for lab in LABS
        .iter()
        .filter(|l| lab.is_none_or(|id| l.spec().id == id))
    {
        let mut search = Search::new(Scenario {
            seed: 777_000,
            ..Scenario::empty(*lab)
        });
        let start = Instant::now();
        let mut found = None;
        while found.is_none() && start.elapsed().as_secs() < seconds {
            found = run_batch(&mut search, u64::MAX).map(|(_, scenario)| scenario);
        }
        let per_s = search.next_run_number() as f64 / start.elapsed().as_secs_f64();
        let feature_count = search.coverage().len();
        let description = found.map_or("nothing".to_string(), |scenario| {
            let rules: Vec<&str> = run_and_settle(scenario.clone())
                .violations()
                .iter()
                .map(|v| v.rule)
                .collect();
            format!("{}: {}", rules.join(", "), scenario.to_json_line())
        });
        println!(
            "| {} | {} | {per_s:.0} | {feature_count} | {description} |",
            lab.spec().id,
            search.next_run_number()
        );
        drop(std::io::stdout().flush());
    }
}

fn report_switches(seeds: u64, lab: Option<&String>, switch: Option<&String>) {
    println!("| lab | switch | runs | found | seconds | rule | acts | events | processes |");
    println!("| --- | --- | --- | --- | --- | --- | --- | --- | --- |");
    for lab in LABS
        .iter()
        .filter(|l| lab.is_none_or(|id| l.spec().id == id))
    {
        for switch in lab
            .spec()
            .switches
            .iter()
            .filter(|s| switch.is_none_or(|name| s.name == name))
        {
            println!("{}", switch_table_row(*lab, switch, seeds));
            drop(std::io::stdout().flush());
        }
    }
}

fn switch_table_row(lab: &'static dyn Lab, switch: &Switch, seeds: u64) -> String {
    let mut base = Scenario::empty(lab);
    base.setup.broken = vec![switch.name];
    let start = Instant::now();
    let mut runs = Vec::new();
    let mut first = None;
    for seed in 0..seeds {
        let mut search = Search::new(Scenario {
            seed: SEED_STRIDE * seed,
            ..base.clone()
        });
        let mut found = None;
        while found.is_none() && search.next_run_number() < RUNS_MAX {
            found = run_batch(&mut search, RUNS_MAX);
        }
        runs.push(found.as_ref().map_or(u64::MAX, |(number, _)| number + 1));
        first = first.or(found.map(|(_, scenario)| scenario));
    }
    let seconds = start.elapsed().as_secs_f64() / seeds as f64;
    runs.sort_unstable();
    let found = runs.iter().filter(|n| **n <= RUNS_MAX).count();
    let median = Some(runs[runs.len() / 2]).filter(|n| *n <= RUNS_MAX);
    let median = median.map_or(format!("over {RUNS_MAX}"), |n| n.to_string());
    let kind = if switch.sort == RuleKind::Safety {
        "safety"
    } else {
        "liveness"
    };
    let sizes = first
        .and_then(|scenario| shrink(&scenario, DEFAULT_BUDGET))
        .map_or("– | – | – | –".into(), |s| {
            let a = s.before;
            let b = s.after;
            let sizes = [
                (a.acts, b.acts),
                (a.events as usize, b.events as usize),
                (a.processes, b.processes),
            ];
            format!(
                "{} | {}",
                s.violation.rule,
                sizes.map(|(a, b)| format!("{a} → {b}")).join(" | ")
            )
        });
    let head = format!("| {} | {} ({kind})", lab.spec().id, switch.name);
    format!("{head} | {median} | {found}/{seeds} | {seconds:.2} | {sizes} |")
}

/// Tries the next batch of runs, stopping at the first violation.
fn run_batch(search: &mut Search, runs: u64) -> Option<(u64, Scenario)> {
    let from = search.next_run_number();
    let mut batch = Vec::new();
    for number in from..(from + BATCH_SIZE).min(runs) {
        let result = search.attempt(number);
        let done = result.found.is_some();
        batch.push(result);
        if done {
            break;
        }
    }
    search
        .merge_batch(batch)
        .map(|found| (found.number, found.scenario))
}
