//! Time and memory by run length, with 26 processes: `cargo bench -p lightcone-core --bench scale
//! [-- RECORDS]`.
//!
//! `RECORDS` is the maximum length, ten million by default. Each run gets its own OS process,
//! because a process's memory does not shrink again. Without `--bench`, as in
//! `cargo test --benches`, this is only a smoke test. With `-- steps`, it compares finding the
//! steps of 100,000 records with simulating them.
#![allow(
    clippy::disallowed_types,
    reason = "a benchmark is about wall-clock time"
)]

use lightcone_core::engine::Run;
use lightcone_core::labs;
use lightcone_core::scenario::Scenario;
use lightcone_engine::story::Story;
use std::process::Command;
use std::time::Instant;

/// Requests per workload: the maximum allowed.
const REQUESTS: u64 = 100_000;
/// Number of consecutive workloads.
const WORKLOAD_ROUNDS: u64 = 60;
/// Records simulated per batch, and records retained, as on the command line.
const BATCH_RECORDS: u32 = 65_536;
const RETAINED_RECORDS: u32 = 1_000_000;

struct BenchCase {
    lab: &'static str,
    setup: &'static str,
    /// The operations to alternate between, with their arguments.
    operations: &'static [(&'static str, &'static str)],
    /// Milliseconds from one request to the next.
    every_ms: u64,
}

/// Each lab with 26 processes, or as many as it allows.
const CASES: [BenchCase; 8] = [
    BenchCase {
        lab: "vector-clocks",
        setup: r#""processes":26"#,
        operations: &[("multicast", "")],
        every_ms: 5,
    },
    BenchCase {
        lab: "total-order",
        setup: r#""processes":26"#,
        operations: &[("multicast", "")],
        every_ms: 50,
    },
    BenchCase {
        lab: "causal-multicast",
        setup: r#""processes":26"#,
        operations: &[("multicast", "")],
        every_ms: 5,
    },
    BenchCase {
        lab: "causal-kv",
        setup: r#""nodes":7,"clients":9"#,
        operations: &[("put", ""), ("get", "")],
        every_ms: 5,
    },
    BenchCase {
        lab: "zk-lock",
        setup: r#""servers":5,"clients":12"#,
        operations: &[("increment", "")],
        every_ms: 100,
    },
    BenchCase {
        lab: "raft-lock",
        setup: r#""servers":5,"clients":21"#,
        operations: &[("acquire", r#""lock_type":"shared""#), ("release", "")],
        every_ms: 40,
    },
    BenchCase {
        lab: "queue",
        setup: r#""brokers":8,"producers":9,"consumers":9"#,
        operations: &[("produce", ""), ("drain", "")],
        every_ms: 20,
    },
    BenchCase {
        lab: "mesi",
        setup: r#""caches":8"#,
        operations: &[("access", "")],
        every_ms: 2,
    },
];

/// A scenario whose requests outlast any measurement.
fn endless_scenario(case: &BenchCase) -> Scenario {
    let text = |until_ms: u64, actions: &str| {
        let lab = case.lab;
        let setup = case.setup;
        format!(
            r#"{{"format":"lightcone/1","lab":"{lab}","setup":{{{setup}}},"until_ms":{until_ms},"acts":[{actions}]}}"#
        )
    };
    let bare = labs::parse(&text(1, "")).expect("a scenario");
    let processes = bare.processes();
    let span_ms = REQUESTS * case.every_ms;
    let mut actions = Vec::new();
    for round in 0..WORKLOAD_ROUNDS {
        for ((op, args), i) in case.operations.iter().zip(0..) {
            let operation = bare
                .lab
                .spec()
                .operations
                .iter()
                .find(|o| o.name == *op)
                .expect("an operation");
            let eligible_nodes = processes
                .iter()
                .filter(|p| operation.is_taken_by(p.role))
                .map(|p| format!("\"{}\"", p.name));
            let nodes = eligible_nodes.collect::<Vec<_>>().join(",");
            let at_ms = 500 + round * span_ms + i * case.every_ms / 2;
            let count = REQUESTS;
            let every_ms = case.every_ms;
            actions.push(format!(
                r#"{{"at_ms":{at_ms},"act":{{"workload":{{"op":"{op}","nodes":[{nodes}],"count":{count},"every_ms":{every_ms},"args":{{{args}}}}}}}}}"#
            ));
        }
    }
    labs::parse(&text(WORKLOAD_ROUNDS * span_ms, &actions.join(","))).expect("a scenario")
}

/// Simulates `records` records, then prints the time in seconds and the peak memory in megabytes.
fn measure(case: &BenchCase, records: u32) {
    let mut run = Run::new(endless_scenario(case));
    let start = Instant::now();
    run.space_out_snapshots(RETAINED_RECORDS);
    let until_us = run.scenario().until_us;
    while run.position() < records {
        let finished = run.seek_time(until_us, BATCH_RECORDS.min(records - run.position()));
        assert!(
            !finished,
            "the scenario ends after {} records",
            run.position()
        );
        run.discard_before(run.position().saturating_sub(RETAINED_RECORDS));
    }
    assert_eq!(run.violations(), [], "nothing is broken");
    let hash = run.hash();
    let seconds = start.elapsed().as_secs_f64();
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| {
        line.strip_prefix("VmHWM:")?
            .trim()
            .strip_suffix(" kB")?
            .parse::<f64>()
            .ok()
    });
    let memory = peak.map_or("-".into(), |kb| format!("{:.0}", kb / 1024.0));
    let us_per_record = seconds * 1e6 / f64::from(run.position());
    println!(
        "{:<18} {:>10} {seconds:>9.2} {us_per_record:>12.2} {memory:>7}   {hash:016x}",
        case.lab,
        run.position()
    );
    std::mem::forget(run);
}

/// Prints how long the steps of a run take, relative to simulating it. Of several rounds, the
/// fastest counts.
fn measure_steps(case: &BenchCase, records: u32) {
    let mut simulation_s = f64::MAX;
    let mut story_s = f64::MAX;
    let mut step_count = 0;
    for _ in 0..5 {
        let mut run = Run::new(endless_scenario(case));
        let start = Instant::now();
        run.seek(records);
        simulation_s = simulation_s.min(start.elapsed().as_secs_f64());
        let start = Instant::now();
        step_count = Story::of(&run).steps.len();
        story_s = story_s.min(start.elapsed().as_secs_f64());
    }
    println!(
        "{:<18} {step_count:>4} steps in {:.2} times the simulation (below 1)",
        case.lab,
        story_s / simulation_s
    );
}

fn main() {
    let args: Vec<String> = std::env::args()
        .skip(1)
        .filter(|a| a != "--bench")
        .collect();
    if let [lab, records] = &args[..] {
        let case = CASES.iter().find(|case| case.lab == lab).expect("a lab");
        return measure(case, records.parse().expect("a number"));
    }
    if args == ["steps"] {
        return CASES.iter().for_each(|case| measure_steps(case, 100_000));
    }
    let is_benchmark = std::env::args().any(|a| a == "--bench");
    let max_records = args
        .first()
        .map_or(if is_benchmark { 10_000_000 } else { 10_000 }, |n| {
            n.parse().expect("a number")
        });
    println!(
        "{:<18} {:>10} {:>9} {:>12} {:>7}",
        "lab", "records", "seconds", "µs a record", "MB"
    );
    for case in &CASES {
        for records in (4..)
            .map(|n| 10_u32.pow(n))
            .take_while(|n| *n <= max_records)
        {
            let executable = std::env::current_exe().expect("this program has a path");
            let done = Command::new(executable)
                .args([case.lab, &records.to_string()])
                .status();
            assert!(
                done.is_ok_and(|status| status.success()),
                "{}, {records} records",
                case.lab
            );
        }
    }
}
