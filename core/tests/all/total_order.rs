//! Random runs of totally ordered multicast with every kind of fault, checked independently.
//!
//! The second checker reads only the trace. Without a switch, neither checker may report a
//! violation; with one, both must report the same.

mod account;
mod episodes;
mod protocol;

use crate::common::{parsed_trace_lines, scaled_cases};
use crate::switches::replay_failing_runs;
use lightcone_base::random::Rng;
use lightcone_core::engine::explore::random_scenario;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs;
use lightcone_core::scenario::Scenario;
use lightcone_core::spec::{Fields, Setup, Value as Given};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Random runs of each kind.
const RUNS: u64 = 1000;

/// A message id: sender and sequence number.
type MulticastId = (String, u64);

/// The multicasts and deliveries in a trace.
#[derive(Default)]
struct DeliveryLog {
    sent: BTreeSet<MulticastId>,
    /// For each process its deliveries, in order, with payload and balance.
    delivered: BTreeMap<String, Vec<(MulticastId, Value, i128)>>,
}

fn multicast_id(data: &Value) -> MulticastId {
    (
        data["origin"].as_str().expect("an origin").to_string(),
        data["seq"].as_u64().expect("the field is a number"),
    )
}

fn read_deliveries(run: &Run) -> DeliveryLog {
    let mut log = DeliveryLog::default();
    for name in run.names() {
        log.delivered.insert(name.clone(), Vec::new());
    }
    for line in parsed_trace_lines(run) {
        let data = &line["data"];
        match line["kind"].as_str().expect("a record has a kind") {
            "deliver" => {
                let node = line["node"].as_str().expect("a process");
                let balance = i128::from(data["balance"].as_i64().expect("cents"));
                let delivery = (multicast_id(data), data["payload"].clone(), balance);
                log.delivered
                    .get_mut(node)
                    .expect("a known process")
                    .push(delivery);
            }
            "send" | "local" if data.get("origin").is_some() => {
                assert!(
                    log.sent.insert(multicast_id(data)),
                    "a multicast is sent once"
                );
            }
            _ => {}
        }
        if let ("send" | "receive" | "local", Some(after)) = (
            line["kind"].as_str().expect("a record has a kind"),
            data.get("after"),
        ) {
            // The protocol's clock is Lamport's, and so is the simulator's stamp.
            assert_eq!(*after, line["lamport"], "{line}");
            assert!(data["before"].as_u64() < after.as_u64(), "{line}");
        }
    }
    log
}

/// Applies a payload to the account as specified. The balance is clamped to the integers that JSON
/// readers keep exact.
fn apply_to_balance(balance: i128, payload: &Value) -> i128 {
    let number = |key: &str| payload.get(key).and_then(Value::as_i64).map(i128::from);
    let max = (1i128 << 53) - 1;
    match (number("add"), number("mul_percent")) {
        (Some(cents), _) => (balance + cents).clamp(-max, max),
        (None, Some(percent)) => (balance + (balance * percent).div_euclid(100)).clamp(-max, max),
        (None, None) => balance,
    }
}

/// The rules that are broken according to a settled trace.
fn check_deliveries(log: &DeliveryLog) -> BTreeSet<&'static str> {
    let mut broken = BTreeSet::new();
    let lists: Vec<_> = log.delivered.values().collect();
    for (i, a) in lists.iter().enumerate() {
        for b in &lists[i + 1..] {
            for (x, y) in a.iter().zip(b.iter()) {
                if x.0 != y.0 {
                    broken.insert("total-order");
                }
                if x.2 != y.2 {
                    broken.insert("same-balance");
                }
            }
        }
    }
    for list in lists {
        let mut seen: BTreeSet<&MulticastId> = BTreeSet::new();
        let mut balance = 100_000;
        for (name, payload, reported_balance) in list {
            balance = apply_to_balance(balance, payload);
            assert_eq!(
                *reported_balance, balance,
                "the balance follows from what was delivered"
            );
            assert!(log.sent.contains(name), "only what was sent is delivered");
            if (1..name.1).any(|earlier| !seen.contains(&(name.0.clone(), earlier))) {
                broken.insert("sender-order");
            }
            if !seen.insert(name) {
                broken.insert("no-duplication");
            }
        }
        if log.sent.iter().any(|name| !seen.contains(name)) {
            broken.insert("stuck");
        }
    }
    broken
}

fn setup(processes: u64, broken: &[&'static str]) -> Setup {
    let mut fields = Fields::default();
    fields.set("processes", Given::Int(processes));
    Setup {
        fields,
        broken: broken.to_vec(),
    }
}

fn random_total_order_scenario(seed: u64, broken: &[&'static str]) -> Scenario {
    let lab = labs::find("total-order").expect("the lab is registered");
    let processes = Rng::new(seed ^ 0x70_7a1).range(if broken.is_empty() { 1 } else { 2 }, 5);
    random_scenario(lab, &setup(processes, broken), seed)
}

/// The rules that the run's own checks found broken, after settling.
fn violated_rules(run: &Run) -> BTreeSet<&'static str> {
    run.violations().iter().map(|v| v.rule).collect()
}

fn run_until_settled(scenario: Scenario) -> Run {
    let mut run = run(scenario);
    assert!(
        run.settle(),
        "nothing moves any more: {}",
        run.scenario().to_json()
    );
    run
}

#[test]
fn no_fault_breaks_a_rule_and_nothing_stays_stuck() {
    let mut deliveries = 0;
    let mut drops = 0;
    let mut crashes = 0;
    for seed in 0..scaled_cases(RUNS) {
        let run = run_until_settled(random_total_order_scenario(seed, &[]));
        let log = read_deliveries(&run);
        let lab_violations = violated_rules(&run);
        let trace_violations = check_deliveries(&log);
        assert!(
            lab_violations.is_empty() && trace_violations.is_empty(),
            "{lab_violations:?} {trace_violations:?} {}",
            run.scenario().to_json()
        );
        deliveries += log.delivered.values().map(Vec::len).sum::<usize>();
        for record in run.trace().records() {
            let kind = record.kind.name();
            drops += usize::from(kind == "drop");
            crashes += usize::from(kind == "crash");
        }
    }
    println!(
        "{} runs: {deliveries} deliveries, {drops} frames lost, {crashes} crashes",
        scaled_cases(RUNS)
    );
    assert!(deliveries > 0 && drops > 0 && crashes > 0);
}

/// Runs and settles a scenario, and asserts that both checkers report the same rules.
fn run_and_compare_checkers(scenario: Scenario) -> BTreeSet<&'static str> {
    let run = run_until_settled(scenario);
    let lab_violations = violated_rules(&run);
    assert_eq!(
        lab_violations,
        check_deliveries(&read_deliveries(&run)),
        "{}",
        run.scenario().to_json()
    );
    lab_violations
}

#[test]
fn stored_runs_expose_every_switch_and_violate_every_rule() {
    replay_failing_runs(
        "total-order",
        &[],
        |switch, seed| random_total_order_scenario(seed, &[switch]),
        |_, scenario| run_and_compare_checkers(scenario),
    );
}

#[test]
#[ignore = "slow"]
fn both_checkers_agree_for_every_switch() {
    let lab = labs::find("total-order").expect("the lab is registered");
    let mut fired: BTreeMap<&str, u64> = BTreeMap::new();
    for switch in lab.spec().switches {
        let mut caught = 0;
        for seed in 0..scaled_cases(RUNS) {
            let lab_violations =
                run_and_compare_checkers(random_total_order_scenario(seed, &[switch.name]));
            caught += u64::from(lab_violations.contains(switch.rule));
            for rule in lab_violations {
                *fired.entry(rule).or_default() += 1;
            }
        }
        println!(
            "{} is caught by {} in {caught} of {} random runs",
            switch.name,
            switch.rule,
            scaled_cases(RUNS)
        );
        assert!(caught > 0, "{}", switch.name);
    }
    println!("with a switch on, rules fired in so many runs: {fired:?}");
    for rule in lab.spec().rules {
        assert!(fired.contains_key(rule.name), "{} never fired", rule.name);
    }
}

#[test]
fn a_crash_after_any_record_loses_nothing() {
    let text = |actions: &str| {
        format!(
            r#"{{"format":"lightcone/1","lab":"total-order","seed":5,"network":{{"delay_ms":{{"uniform":[5,20]}}}},"acts":[
            {{"at_ms":1,"act":{{"request":{{"node":"P1","op":"multicast","args":{{"payload":{{"add":10000}}}}}}}}}},
            {{"at_ms":2,"act":{{"request":{{"node":"P3","op":"multicast","args":{{"payload":{{"mul_percent":1}}}}}}}}}},
            {{"at_ms":30,"act":{{"request":{{"node":"P2","op":"multicast","args":{{"payload":"x"}}}}}}}}{actions}],
            "until_ms":150}}"#
        )
    };
    let records = run(crate::common::parse_scenario(&text(""))).trace().len();
    for id in 0..records {
        for node in ["P1", "P2", "P3"] {
            let actions = format!(
                r#",{{"after_event":{id},"act":{{"crash":{{"node":"{node}"}}}}}},{{"at_ms":140,"act":{{"restart":{{"node":"{node}"}}}}}}"#
            );
            let run = run_until_settled(crate::common::parse_scenario(&text(&actions)));
            assert_eq!(
                (
                    violated_rules(&run),
                    check_deliveries(&read_deliveries(&run))
                ),
                Default::default(),
                "{node} crashes behind record {id}"
            );
        }
    }
}

#[test]
fn payloads_of_every_kind_arrive_as_they_were_sent() {
    let long = format!("\"{}\"", "x".repeat(10_000));
    for payload in [
        "\"\"",
        "null",
        "{}",
        "[]",
        "\"say \\\"hi\\\"\\n\"",
        "\"שלום עולם\"",
        "-0.5e-7",
        &long,
    ] {
        let scenario = format!(
            r#"{{"format":"lightcone/1","lab":"total-order","until_ms":300,"acts":[{{"at_ms":1,"act":{{"request":
            {{"node":"P2","op":"multicast","args":{{"payload":{payload}}}}}}}}}]}}"#
        );
        let run = run(crate::common::parse_scenario(&scenario));
        let log = read_deliveries(&run);
        let sent: Value = serde_json::from_str(payload).expect("the text is valid JSON");
        for (node, list) in &log.delivered {
            assert_eq!(list.len(), 1, "{node}");
            assert_eq!(list[0].1, sent);
        }
    }
}

#[test]
fn invalid_requests_are_rejected_with_their_path() {
    let refused = |node: &str, op: &str, args: &str| {
        let scenario = format!(
            r#"{{"format":"lightcone/1","lab":"total-order","acts":[{{"at_ms":1,"act":{{"request":
            {{"node":"{node}","op":"{op}","args":{args}}}}}}}]}}"#
        );
        labs::parse(&scenario)
            .expect_err("it makes no sense")
            .to_string()
    };
    for (node, op, args, expected) in [
        ("P4", "local", "{}", "there is no process"),
        ("P1", "send", "{}", "the key \"to\" is missing"),
        ("P1", "local", "{\"payload\":1}", "unknown"),
        (
            "P1",
            "multicast",
            "{\"payload\":{\"add\":1.5}}",
            "whole cents",
        ),
        (
            "P1",
            "multicast",
            "{\"payload\":{\"add\":1000000000001}}",
            "whole cents",
        ),
        (
            "P1",
            "multicast",
            "{\"payload\":{\"mul_percent\":-101}}",
            "whole per cent",
        ),
        ("P1", "multicast", "{\"message\":1}", "unknown"),
    ] {
        let error = refused(node, op, args);
        assert!(
            error.starts_with("$.acts[0]") && error.contains(expected),
            "{error}"
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_backlog_of_a_long_crash_is_cleared_in_seconds() {
    let scenario = r#"{"format":"lightcone/1","lab":"total-order","network":{"delay_ms":10},"until_ms":2100,"acts":[
        {"at_ms":0,"act":{"crash":{"node":"P3"}}},
        {"at_ms":1,"act":{"workload":{"op":"multicast","nodes":["P1","P2"],"count":2000,"every_ms":1}}}]}"#;
    let run = run_until_settled(crate::common::parse_scenario(scenario));
    assert_eq!(
        (
            violated_rules(&run),
            check_deliveries(&read_deliveries(&run))
        ),
        Default::default()
    );
    let last = run
        .trace()
        .ids()
        .rev()
        .find(|&id| run.trace().record(id).kind.name() == "deliver");
    let last_us = run
        .trace()
        .record(last.expect("something is delivered"))
        .at_us;
    assert!(last_us < 12_000_000, "the last delivery is at {last_us} µs");
    println!("the last delivery is at {last_us} µs");
}
