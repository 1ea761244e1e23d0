//! Random runs of the Raft lock manager with every kind of fault, checked independently.
//!
//! The second checker reads only the trace: leaders, applied commands and their effects. Without a
//! switch, neither checker may report a violation; with one, both must report the same.
#![allow(
    clippy::disallowed_types,
    reason = "a test may say how many runs a second it makes"
)]

mod facts;
mod guarantees;
mod reasons;
mod state;

use crate::common::{TestRng, format_ms, parse_scenario, run_in_parallel, scaled_cases};
use crate::switches::{assert_every_switch_is_caught, replay_failing_runs};
use lightcone_core::engine::explore::run_and_settle;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::find;
use lightcone_core::scenario::Scenario;
use lightcone_core::trace::RecordKind;
use lightcone_engine::explore::Search;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Instant;

/// Random runs with nothing broken, in the full suite.
const RUNS: u64 = 500;
/// Enough runs to include each difficult case that the test asks for.
const RUNS_MIN: u64 = 20;
/// Random runs in which clients hold locks for a long time and are isolated, paused and crashed.
const HOLDING_RUNS: u64 = 300;
/// Random runs with each switch, at most.
const RUNS_PER_SWITCH_MAX: u64 = 400;
/// Every request must finish within this time after the last fault: twenty times the longest
/// election timeout.
const REQUEST_DEADLINE_US: u64 = 20 * 300_000;
/// The longest time a client works under a lock, times three clients.
const TOTAL_HOLD_MAX_US: u64 = 3 * 1_500_000;

/// Steers random scenarios towards a kind of failure.
#[derive(Clone, Copy)]
struct ScenarioBias {
    /// The switch that is on.
    switch: &'static str,
    /// Fixed settings that override the random ones.
    fixed_settings: &'static str,
    /// Crashes follow each other closely, and elections are forced.
    frequent_faults: bool,
    /// Clients hold their locks for a long time, and faults target the clients.
    long_holds: bool,
}

impl ScenarioBias {
    /// Whether clients acquire shared and exclusive locks individually and do not always release
    /// them.
    fn uses_individual_acquires(self) -> bool {
        matches!(self.switch, "holders-only-graph" | "victim-outside-cycle")
    }

    fn needs_settling(self) -> bool {
        self.switch.is_empty() || matches!(self.switch, "holders-only-graph" | "told-once")
    }
}

const NO_BIAS: ScenarioBias = ScenarioBias {
    switch: "",
    fixed_settings: "",
    frequent_faults: false,
    long_holds: false,
};
const LONG_HOLD_BIAS: ScenarioBias = ScenarioBias {
    long_holds: true,
    ..NO_BIAS
};

fn random_setup_json(rng: &mut TestRng, servers: u64, bias: ScenarioBias) -> String {
    let policy = rng.choose(&["detect", "detect", "wait-die", "wound-wait", "timeout"]);
    let broken = if bias.switch.is_empty() {
        String::new()
    } else {
        format!("\"{}\"", bias.switch)
    };
    let mut fields = vec![
        ("servers", servers.to_string()),
        ("prevote", rng.percent(60).to_string()),
        ("check_quorum", rng.percent(60).to_string()),
        ("noop", rng.percent(80).to_string()),
        (
            "max_append_entries",
            rng.choose(&[0, 0, 1, 2, 3]).to_string(),
        ),
        ("snapshot_every", rng.choose(&[0, 0, 2, 5, 12]).to_string()),
        ("lease_ms", rng.range(400, 2_000).to_string()),
        ("retry_ms", rng.range(80, 200).to_string()),
        ("wait_ms", rng.range(150, 400).to_string()),
        ("deadlock", format!("\"{policy}\"")),
        ("broken", format!("[{broken}]")),
    ];
    if bias.switch.is_empty() && servers > 3 {
        fields.push(("stay_candidate", "true".into()));
        fields.push(("timestamps", r#"{"client_A":2,"client_B":1}"#.into()));
    }
    for pair in bias.fixed_settings.split(';').filter(|p| !p.is_empty()) {
        let (name, value) = pair.split_once('=').expect("a name and a value");
        fields.retain(|(n, _)| *n != name);
        fields.push((name, value.into()));
    }
    let fields: Vec<String> = fields
        .into_iter()
        .map(|(n, v)| format!("\"{n}\":{v}"))
        .collect();
    fields.join(",")
}

fn push_random_faults(
    rng: &mut TestRng,
    servers: u64,
    until_us: u64,
    frequent_faults: bool,
    actions: &mut Vec<String>,
) {
    let clients = ["client_A", "client_B", "client_C"];
    for _ in 0..if frequent_faults {
        rng.range(4, 14)
    } else {
        rng.range(0, 8)
    } {
        let node = if rng.percent(15) {
            rng.choose(&clients).to_string()
        } else {
            format!("S{}", rng.range(1, servers))
        };
        let at_us = rng.range(0, until_us);
        let end = format_ms(at_us + rng.range(1, if frequent_faults { 300_000 } else { 900_000 }));
        // Half of the faults directly follow a record, for example between a write and the message
        // that confirms it.
        let start = if rng.percent(50) {
            format!("\"after_event\":{}", rng.range(servers + 3, 1_800))
        } else {
            format!("\"at_ms\":{}", format_ms(at_us))
        };
        let mut pair = |on: String, off: String| {
            actions.push(format!("{{{start},\"act\":{on}}}"));
            actions.push(format!("{{\"at_ms\":{end},\"act\":{off}}}"));
        };
        let on = |what: &str| format!("{{\"{what}\":{{\"node\":\"{node}\"}}}}");
        match rng.range(0, 11) {
            0..=4 => pair(on("crash"), on("restart")),
            5 | 6 => pair(on("pause"), on("resume")),
            7 | 8 => {
                let side: Vec<String> = (1..=servers)
                    .filter(|_| rng.percent(45))
                    .map(|i| format!("\"S{i}\""))
                    .collect();
                pair(
                    format!("{{\"partition\":{{\"groups\":[[{}]]}}}}", side.join(",")),
                    "{\"heal\":{}}".into(),
                );
            }
            9 => {
                let from = rng.range(1, servers);
                let to = rng.range(1, servers - 1);
                let to = (from + to - 1) % servers + 1;
                let delay = format_ms(rng.range(1, 90_000));
                pair(
                    format!(
                        "{{\"link\":{{\"from\":\"S{from}\",\"to\":\"S{to}\",\"delay_ms\":{delay},\"blocked\":{}}}}}",
                        rng.percent(50)
                    ),
                    format!(
                        "{{\"link\":{{\"from\":\"S{from}\",\"to\":\"S{to}\",\"delay_ms\":12,\"blocked\":false}}}}"
                    ),
                );
            }
            _ => {
                let action = format!(
                    "{{\"timeout\":{{\"node\":\"S{}\",\"timer\":\"election\"}}}}",
                    rng.range(1, servers)
                );
                actions.push(format!("{{{start},\"act\":{action}}}"));
            }
        }
    }
}

/// Clients that take locks and keep them, are away for longer than their lease, and come back.
fn push_long_hold_actions(
    rng: &mut TestRng,
    servers: u64,
    until_us: u64,
    actions: &mut Vec<String>,
) {
    let client = |rng: &mut TestRng| rng.choose(&["client_A", "client_B", "client_C"]);
    for _ in 0..rng.range(3, 8) {
        let at = format_ms(rng.range(300_000, until_us));
        let who = client(rng);
        let resource = rng.choose(&["a", "b"]);
        let request = match rng.range(0, 5) {
            0 => format!(
                r#""work","args":{{"resource_ids":["a","b"],"for_ms":{}}}"#,
                rng.range(100, 1_500)
            ),
            1 => format!(r#""release","args":{{"resource_id":"{resource}"}}"#),
            _ => {
                let lock_type = rng.choose(&["shared", "exclusive", "exclusive"]);
                format!(
                    r#""acquire","args":{{"resource_id":"{resource}","lock_type":"{lock_type}"}}"#
                )
            }
        };
        actions.push(format!(
            r#"{{"at_ms":{at},"act":{{"request":{{"node":"{who}","op":{request}}}}}}}"#
        ));
    }
    for _ in 0..rng.range(1, 5) {
        let at_us = rng.range(300_000, until_us);
        let who = client(rng);
        let start = format_ms(at_us);
        let end = format_ms(at_us + rng.range(50_000, 3_000_000));
        let mut pair = |on: String, off: String| {
            actions.push(format!(r#"{{"at_ms":{start},"act":{on}}}"#));
            actions.push(format!(r#"{{"at_ms":{end},"act":{off}}}"#));
        };
        match rng.range(0, 4) {
            0 => pair(
                format!(r#"{{"pause":{{"node":"{who}"}}}}"#),
                format!(r#"{{"resume":{{"node":"{who}"}}}}"#),
            ),
            1 => pair(
                format!(r#"{{"crash":{{"node":"{who}"}}}}"#),
                format!(r#"{{"restart":{{"node":"{who}"}}}}"#),
            ),
            2 => {
                let with = rng.range(1, servers);
                pair(
                    format!(r#"{{"partition":{{"groups":[["{who}","S{with}"]]}}}}"#),
                    r#"{"heal":{}}"#.into(),
                );
            }
            _ => {
                // Delay or drop only the replies, since a lease counts from when the request was
                // sent. The delay stays below the lease, or no reply would arrive in time.
                let from = rng.range(1, servers);
                let delay = format_ms(rng.range(1, 200_000));
                let loss = rng.range(0, 90);
                pair(
                    format!(
                        r#"{{"link":{{"from":"S{from}","to":"{who}","delay_ms":{delay},"loss":0.{loss:02}}}}}"#
                    ),
                    format!(
                        r#"{{"link":{{"from":"S{from}","to":"{who}","delay_ms":12,"loss":0}}}}"#
                    ),
                );
            }
        }
    }
}

/// A random scenario: a workload of clients that release what they get, and faults.
fn random_scenario_json(seed: u64, bias: ScenarioBias) -> String {
    let mut rng = TestRng::new(seed ^ 0x5af7);
    let servers = rng.choose(&[3, 3, 5]);
    let setup = random_setup_json(&mut rng, servers, bias);
    let until_us = rng.range(1_000_000, 2_600_000);
    let min_us = rng.range(300, 9_000);
    let spread_us = rng.range(0, 25_000);
    let mut percent = |chance, max| {
        if rng.percent(chance) {
            rng.range(1, max)
        } else {
            0
        }
    };
    let loss = percent(60, 25);
    let duplicate = percent(60, 30);
    let clients = "[\"client_A\",\"client_B\",\"client_C\"]";
    let mut actions = Vec::new();
    for (op, chance, max) in [
        ("work", if bias.long_holds { 0 } else { 100 }, 7),
        ("locks", 60, 4),
    ] {
        if rng.percent(chance) {
            let count = rng.range(1, max);
            let every = format_ms(rng.range(500, 250_000));
            actions.push(format!(
                "{{\"at_ms\":{},\"act\":{{\"workload\":{{\"op\":\"{op}\",\"nodes\":{clients},\"count\":{count},\"every_ms\":{every}}}}}}}",
                format_ms(rng.range(0, until_us / 2))
            ));
        }
    }
    if bias.uses_individual_acquires() {
        for resource in ["a", "b"] {
            let count = rng.range(4, 12);
            let every = format_ms(rng.range(20_000, 60_000));
            actions.push(format!(
                "{{\"at_ms\":{},\"act\":{{\"workload\":{{\"op\":\"acquire\",\"nodes\":{clients},\"count\":{count},\
                 \"every_ms\":{every},\"args\":{{\"resource_id\":\"{resource}\"}}}}}}}}",
                format_ms(rng.range(300_000, 600_000))
            ));
        }
    }
    if rng.percent(25) {
        let at = format_ms(rng.range(300_000, until_us));
        let from = rng.range(1, servers);
        let to = from % servers + 1;
        actions.push(format!(
            "{{\"at_ms\":{at},\"act\":{{\"request\":{{\"node\":\"S{from}\",\"op\":\"transfer\",\"args\":{{\"to\":\"S{to}\"}}}}}}}}"
        ));
    }
    if bias.long_holds {
        push_long_hold_actions(&mut rng, servers, until_us, &mut actions);
    }
    push_random_faults(
        &mut rng,
        servers,
        until_us,
        bias.frequent_faults,
        &mut actions,
    );
    format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"raft-lock\",\"seed\":{seed},\"setup\":{{{setup}}},\
         \"network\":{{\"delay_ms\":{{\"uniform\":[{},{}]}},\"loss\":0.{loss:02},\"duplicate\":0.{duplicate:02}}},\
         \"acts\":[\n{}],\"until_ms\":{}}}",
        format_ms(min_us),
        format_ms(min_us + spread_us),
        actions.join(",\n"),
        until_us / 1000
    )
}

/// A lock holder: the client, whether the lock is exclusive, and the command number.
type LockHolder = (String, bool, u64);

/// Checks mutual exclusion, tokens and one leader per term, from the trace alone.
#[derive(Default)]
struct TraceChecker {
    violated_rules: BTreeSet<&'static str>,
    leaders: BTreeMap<u64, String>,
    applied_index: u64,
    holders: BTreeMap<String, Vec<LockHolder>>,
    last_token: u64,
    deliveries: u64,
}

fn expect_string(value: &Value) -> String {
    value.as_str().expect("the field is a string").to_string()
}

impl TraceChecker {
    fn apply_line(&mut self, line: &Value) {
        let data = &line["data"];
        match line["kind"].as_str().expect("a record has a kind") {
            "state" if data["role"] == "leader" => {
                let term = data["term"].as_u64().expect("a term");
                let node = expect_string(&line["node"]);
                if *self.leaders.entry(term).or_insert_with(|| node.clone()) != node {
                    self.violated_rules.insert("election-safety");
                }
            }
            "deliver" => {
                self.deliveries += 1;
                let index = data["index"].as_u64().expect("an index");
                if index > self.applied_index {
                    self.applied_index = index;
                    data["effects"]
                        .as_array()
                        .expect("effects")
                        .iter()
                        .for_each(|e| self.apply_effect(e));
                }
            }
            _ => {}
        }
    }

    fn apply_effect(&mut self, effect: &Value) {
        let client = expect_string(&effect["client_id"]);
        let serial = effect["serial"].as_u64().expect("the field is a number");
        let holders = self
            .holders
            .entry(expect_string(&effect["resource_id"]))
            .or_default();
        let token = effect["token"].as_u64();
        match effect["result"].as_str().expect("a result") {
            "granted" => {
                let exclusive = effect["lock_type"] == "exclusive";
                holders.retain(|(who, _, _)| *who != client);
                if holders.iter().any(|(_, other, _)| *other || exclusive) {
                    self.violated_rules.insert("lock-exclusion");
                }
                holders.push((client, exclusive, serial));
                if token.expect("a token") <= self.last_token {
                    self.violated_rules.insert("lock-exclusion");
                }
                self.last_token = token.expect("a token");
            }
            "released" => holders.retain(|(who, _, since)| *who != client || *since > serial),
            "aborted" | "expired" if token.is_some() => {
                holders.retain(|(who, _, _)| *who != client)
            }
            _ => {}
        }
    }
}

fn check_trace(run: &Run) -> TraceChecker {
    let mut checker = TraceChecker::default();
    for (id, record) in run.trace().iter() {
        if matches!(record.kind, RecordKind::State | RecordKind::Deliver) {
            checker.apply_line(&serde_json::from_str(&run.json_line(id)).expect("a line is JSON"));
        }
    }
    checker
}

/// Statistics summed over runs.
#[derive(Default)]
struct RunStats {
    runs: u64,
    records: u64,
    crashes: u64,
    /// Crashes directly after a write.
    crashes_after_write: u64,
    deliveries: u64,
    leaders: u64,
    drops: u64,
    latest_reply_us: u64,
    violation_counts: BTreeMap<&'static str, u64>,
}

fn check_scenario(scenario_text: &str, bias: ScenarioBias, stats: &mut RunStats) {
    let scenario = parse_scenario(scenario_text);
    let until_us = scenario.until_us;
    // Safety rules need no settling, and a deliberately broken run may never settle.
    let run = if bias.needs_settling() {
        run_and_settle(scenario)
    } else {
        run(scenario)
    };
    let checker = check_trace(&run);
    let lab_violations: BTreeSet<&'static str> = run.violations().iter().map(|v| v.rule).collect();
    let checked_rules = ["election-safety", "lock-exclusion"];
    let comparable: BTreeSet<&str> = lab_violations
        .iter()
        .copied()
        .filter(|rule| checked_rules.contains(rule))
        .collect();
    assert_eq!(
        comparable, checker.violated_rules,
        "the two checkers [{}]\n{scenario_text}",
        bias.switch
    );
    if bias.switch.is_empty() {
        assert!(
            lab_violations.is_empty(),
            "{:?}\n{scenario_text}",
            run.violations()
        );
    }
    stats.runs += 1;
    stats.deliveries += checker.deliveries;
    stats.leaders += checker.leaders.len() as u64;
    for rule in lab_violations {
        *stats.violation_counts.entry(rule).or_default() += 1;
    }
    let trace = run.trace();
    stats.records += u64::from(trace.len());
    let mut before = RecordKind::Boot;
    for record in trace.records() {
        if record.kind == RecordKind::Crash {
            stats.crashes += 1;
            stats.crashes_after_write += u64::from(before == RecordKind::Persist);
        }
        stats.drops += u64::from(record.kind == RecordKind::Drop);
        if record.kind == RecordKind::Reply && record.at_us > until_us {
            stats.latest_reply_us = stats.latest_reply_us.max(record.at_us - until_us);
        }
        before = record.kind;
    }
}

fn run_seeds(seeds: Range<u64>, bias: ScenarioBias) -> RunStats {
    let add = |total: &mut RunStats, stats: RunStats| {
        total.runs += stats.runs;
        total.records += stats.records;
        total.crashes += stats.crashes;
        total.crashes_after_write += stats.crashes_after_write;
        total.deliveries += stats.deliveries;
        total.leaders += stats.leaders;
        total.drops += stats.drops;
        total.latest_reply_us = total.latest_reply_us.max(stats.latest_reply_us);
        for (rule, count) in stats.violation_counts {
            *total.violation_counts.entry(rule).or_default() += count;
        }
    };
    run_in_parallel(
        seeds,
        |seed, stats| check_scenario(&random_scenario_json(seed, bias), bias, stats),
        add,
    )
}

#[test]
fn no_fault_breaks_a_rule_and_every_request_ends() {
    let start = Instant::now();
    let t = run_seeds(0..scaled_cases(RUNS).max(RUNS_MIN), NO_BIAS);
    println!(
        "{} runs, {} a second: {} records, {} entries applied, {} leaders, {} messages lost, {} crashes, {} of them right \
         behind a write; the last answer came {} ms after faults had ended",
        t.runs,
        t.runs * 1000 / (start.elapsed().as_millis() as u64).max(1),
        t.records,
        t.deliveries,
        t.leaders,
        t.drops,
        t.crashes,
        t.crashes_after_write,
        t.latest_reply_us / 1000
    );
    assert!(
        t.latest_reply_us <= REQUEST_DEADLINE_US,
        "a request has ended only {} ms after faults had",
        t.latest_reply_us / 1000
    );
    assert!(t.crashes_after_write > 0 && t.leaders > t.runs);
}

#[test]
fn clients_never_believe_they_hold_an_expired_lock() {
    let t = run_seeds(0..scaled_cases(HOLDING_RUNS), LONG_HOLD_BIAS);
    println!(
        "{} runs: {} records, {} entries applied, {} messages lost",
        t.runs, t.records, t.deliveries, t.drops
    );
    assert!(
        t.latest_reply_us <= REQUEST_DEADLINE_US + TOTAL_HOLD_MAX_US,
        "a request has ended only {} ms after faults had",
        t.latest_reply_us / 1000
    );
}

/// The bias used for each switch that needs no membership change.
const SWITCH_BIASES: [ScenarioBias; 13] = [
    ScenarioBias {
        switch: "vote-not-persisted",
        fixed_settings: "prevote=false;check_quorum=false",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "term-not-persisted",
        fixed_settings: "",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "commit-previous-term",
        fixed_settings: "noop=false;max_append_entries=1;prevote=false",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "no-election-restriction",
        fixed_settings: "prevote=false;check_quorum=false",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "no-log-check",
        fixed_settings: "max_append_entries=1;snapshot_every=0",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "truncate-on-stale-append",
        fixed_settings: "max_append_entries=1;snapshot_every=0",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "commit-min-last-index",
        fixed_settings: "max_append_entries=1;snapshot_every=0",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "stale-reads",
        fixed_settings: "check_quorum=false",
        frequent_faults: true,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "no-dedupe",
        fixed_settings: "",
        frequent_faults: false,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "victim-outside-cycle",
        fixed_settings: "deadlock=\"detect\"",
        frequent_faults: false,
        ..NO_BIAS
    },
    ScenarioBias {
        switch: "no-local-expiry",
        fixed_settings: "lease_ms=400",
        ..LONG_HOLD_BIAS
    },
    ScenarioBias {
        switch: "told-once",
        fixed_settings: "deadlock=\"wound-wait\";lease_ms=4000",
        ..LONG_HOLD_BIAS
    },
    ScenarioBias {
        switch: "holders-only-graph",
        fixed_settings: "deadlock=\"detect\"",
        frequent_faults: false,
        ..NO_BIAS
    },
];

fn switch_bias(switch: &str) -> Option<ScenarioBias> {
    SWITCH_BIASES.into_iter().find(|bias| bias.switch == switch)
}

fn empty_scenario(switch: &'static str) -> Scenario {
    let mut base = parse_scenario(r#"{"format":"lightcone/1","lab":"raft-lock"}"#);
    base.setup.toggle_switch(switch);
    base
}

#[test]
fn a_refused_prevote_is_not_explained_as_a_refused_vote() {
    let mut refusals = 0;
    for builtin in find("raft-lock")
        .expect("the lab is registered")
        .spec()
        .scenarios
    {
        let run = lightcone_core::engine::run(parse_scenario(&builtin.json()));
        let is_refused = |id: &u32| {
            run.label(*id).starts_with("PreVote") && run.data(*id).contains("\"grants\":false")
        };
        for id in run.trace().ids().filter(is_refused).take(5) {
            let text = format!("{:?} {:?}", run.rule_for_event(id), run.explain(id));
            let is_about_a_vote = ["refuses its vote", "refuses to vote", "requests a vote"]
                .map(|s| text.contains(s));
            assert!(
                text.contains("PreVote") && is_about_a_vote == [false; 3],
                "{}: {text}",
                builtin.id
            );
            refusals += 1;
        }
    }
    assert!(refusals > 0);
}

#[test]
fn stored_runs_expose_every_switch_and_violate_every_rule() {
    let random_scenario = |switch, seed| match switch_bias(switch) {
        Some(bias) => parse_scenario(&random_scenario_json(seed, bias)),
        None => {
            let base = empty_scenario(switch);
            Search::new(base.clone())
                .attempt(seed)
                .found
                .map_or(base, |found| found.scenario)
        }
    };
    // `LATE_ACQUIRE` leaves an orphan lock.
    replay_failing_runs(
        "raft-lock",
        &["no-orphan-lock"],
        random_scenario,
        |switch, scenario| {
            let Some(bias) = switch_bias(switch) else {
                return violated_rules(&scenario.to_json()).into_iter().collect();
            };
            let mut stats = RunStats::default();
            check_scenario(&scenario.to_json(), bias, &mut stats);
            stats.violation_counts.into_keys().collect()
        },
    );
}

#[test]
#[ignore = "slow"]
fn every_switch_is_caught_by_its_rule_and_every_rule_fires() {
    // Random runs rarely have two leaders of one term that meet, or a leader that misses a
    // deadline, so built-in scenarios cover that.
    let spec = find("raft-lock").expect("the lab is registered").spec();
    let mut more = violated_rules(LATE_ACQUIRE);
    for id in ["broken-vote", "broken-restriction"] {
        more.extend(violated_rules(&spec.scenario(id).expect(id).json()));
    }
    assert_every_switch_is_caught("raft-lock", RUNS_PER_SWITCH_MAX, &more, |switch, seeds| {
        match switch_bias(switch) {
            Some(bias) => run_seeds(seeds, bias).violation_counts,
            None => search_violation_counts(switch, seeds),
        }
    });
}

/// The rules that the search finds broken. Unlike the scenarios above, its runs include membership
/// changes.
fn search_violation_counts(
    switch: &'static str,
    numbers: Range<u64>,
) -> BTreeMap<&'static str, u64> {
    let search = Search::new(empty_scenario(switch));
    // This bug needs five faults in the right order.
    let factor = if switch == "term-confusion" { 10 } else { 1 };
    let numbers = numbers.start * factor..numbers.end * factor;
    let mut rules = BTreeMap::new();
    for found in numbers.filter_map(|number| search.attempt(number).found) {
        *rules.entry(found.violation.rule).or_default() += 1;
    }
    rules
}

fn violated_rules(scenario: &str) -> Vec<&'static str> {
    run_and_settle(parse_scenario(scenario))
        .violations()
        .iter()
        .map(|v| v.rule)
        .collect()
}

/// The first copy of "acquire b" arrives after b was acquired and released. Holding a keeps the
/// client's lease alive.
const LATE_ACQUIRE: &str = r#"{"format":"lightcone/1","lab":"raft-lock","network":{"delay_ms":5},"until_ms":3000,
    "setup":{"servers":1,"clients":1,"broken":["no-dedupe"]},"acts":[
    {"at_ms":500,"act":{"request":{"node":"client_A","op":"acquire","args":{"resource_id":"a"}}}},
    {"at_ms":600,"act":{"link":{"from":"client_A","to":"S1","delay_ms":1500}}},
    {"at_ms":600,"act":{"request":{"node":"client_A","op":"acquire","args":{"resource_id":"b"}}}},
    {"at_ms":601,"act":{"link":{"from":"client_A","to":"S1","delay_ms":5}}},
    {"at_ms":1500,"act":{"request":{"node":"client_A","op":"release","args":{"resource_id":"b"}}}}]}"#;

#[test]
fn a_late_duplicate_leaves_an_orphan_lock_unless_it_is_recognised() {
    assert!(violated_rules(LATE_ACQUIRE).contains(&"no-orphan-lock"));
    assert_eq!(
        violated_rules(&LATE_ACQUIRE.replace("\"no-dedupe\"", "")),
        [""; 0]
    );
}
