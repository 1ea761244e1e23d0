//! Compares every metric and chart of every lab with a value computed from the JSON trace.

mod expected;
mod mesi;
mod ordering;
mod queue;
mod raft;
mod zookeeper;

use crate::common::{parse_scenario, parsed_trace_lines, sampled_cases, scaled_cases};
use expected::{Event, Expected};
use lightcone_analysis::time_series::charts;
use lightcone_core::engine::{Run, explore::random_scenario, run};
use lightcone_core::labs::LABS;
use lightcone_core::scenario::Scenario;
use serde_json::{Value, json};
use std::collections::BTreeMap;

fn expected_values(run: &Run) -> Expected {
    let trace: Vec<Event> = parsed_trace_lines(run)
        .into_iter()
        .map(Event::new)
        .collect();
    let scenario: Value =
        serde_json::from_str(&run.scenario().to_json()).expect("a scenario is JSON");
    let mut expected = Expected::new(run.now_us());
    let setup = &scenario["setup"];
    expected.rate(
        "Messages",
        "sent",
        trace.iter().flat_map(|e| e.sent().map(|_| e.at_us)),
    );
    expected.rate(
        "Messages",
        "lost",
        trace.iter().filter(|e| e.kind == "drop").map(|e| e.at_us),
    );
    match run.scenario().lab.spec().id {
        "vector-clocks" => ordering::vector_clocks(&trace, &mut expected),
        "total-order" => ordering::total_order(&trace, &mut expected),
        "causal-multicast" => ordering::causal_multicast(&trace, &mut expected),
        "causal-kv" => ordering::causal_store(&trace, &mut expected),
        "zk-lock" => zookeeper::measure(&trace, &mut expected),
        "raft-lock" => raft::measure(&trace, setup, &mut expected),
        "queue" => queue::measure(&trace, setup, &mut expected),
        "mesi" => mesi::measure(&trace, setup, &mut expected),
        other => panic!("{other} has no independent check"),
    }
    expected
}

#[derive(Default)]
struct Comparison {
    /// Whether each metric and line was compared with a value other than 0.
    is_exercised: BTreeMap<String, bool>,
    /// The first difference of each.
    differences: BTreeMap<String, String>,
}

impl Comparison {
    fn add(&mut self, scenario: Scenario, context: &str) {
        let spec = scenario.lab.spec();
        let until_us = scenario.until_us;
        let mut run = Run::new(scenario);
        run.seek_time(until_us, u32::MAX);
        // Charts end at the last event.
        run.seek_time(run.now_us(), u32::MAX);
        let by_record: Vec<_> = (0..run.position()).flat_map(|id| run.samples(id)).collect();
        let in_one_pass: Vec<_> = run
            .timed_samples()
            .into_iter()
            .map(|(_, sample)| sample)
            .collect();
        assert!(
            in_one_pass.starts_with(&by_record) && in_one_pass.len() <= by_record.len() + 1,
            "{context}"
        );
        let expected = expected_values(&run).values;
        for series in spec.series {
            let prefix = format!("{}: {}", series.title, series.line);
            assert!(
                expected.keys().any(|name| name.starts_with(&prefix)),
                "{prefix} has no independent check"
            );
        }
        let mut actual: BTreeMap<String, _> = run
            .metrics()
            .into_iter()
            .map(|(name, value)| (name.into(), vec![Some(value)]))
            .collect();
        for chart in charts(&run, run.now_us()) {
            actual.extend(
                chart
                    .lines
                    .into_iter()
                    .map(|line| (format!("{}: {}", chart.title, line.name), line.values)),
            );
        }
        for name in actual.keys() {
            assert!(
                expected.contains_key(name),
                "{}: {name} has no independent check",
                spec.id
            );
            self.is_exercised
                .entry(format!("{} {name}", spec.id))
                .or_default();
        }
        for (name, values) in expected
            .iter()
            .filter_map(|(name, values)| Some((name, values.as_ref()?)))
        {
            let key = format!("{} {name}", spec.id);
            let is_zero = values.iter().flatten().all(|value| *value == 0);
            // A chart without samples is not drawn.
            let shown = actual
                .get(name)
                .map_or(if is_zero { &[][..] } else { &[None; 60] }, Vec::as_slice);
            if let Some(i) = shown
                .iter()
                .zip(values)
                .position(|(shown, value)| shown != value)
            {
                let difference = format!(
                    "{context}, value {i}: {:?} instead of {:?}",
                    shown[i], values[i]
                );
                self.differences.entry(key.clone()).or_insert(difference);
            }
            self.is_exercised
                .entry(key)
                .and_modify(|is_exercised| *is_exercised |= !is_zero);
        }
    }
}

/// Firefly's transition from S to E, which no built-in scenario has.
fn last_sharer_writes() -> Scenario {
    parse_scenario(
        r#"{"format": "lightcone/1", "lab": "mesi", "setup": {"protocol": "firefly"}, "until_ms": 900, "acts": [
        {"at_ms": 1, "act": {"request": {"node": "C1", "op": "read", "args": {"key": "x"}}}},
        {"at_ms": 2, "act": {"request": {"node": "C2", "op": "read", "args": {"key": "x"}}}},
        {"at_ms": 400, "act": {"crash": {"node": "C2"}}},
        {"at_ms": 500, "act": {"request": {"node": "C1", "op": "write", "args": {"key": "x", "value": 1}}}}]}"#,
    )
}

/// Plays each selected scenario as it is, and with the faults, network and requests of some random
/// runs added.
fn compare(select: fn(std::ops::Range<usize>) -> Vec<usize>, random_runs: u64) -> Comparison {
    let mut comparison = Comparison::default();
    comparison.add(last_sharer_writes(), "the last sharer writes");
    for &lab in LABS {
        for index in select(0..lab.spec().scenarios.len()) {
            let builtin = &lab.spec().scenarios[index];
            let base = parse_scenario(&builtin.json());
            for seed in (0..random_runs).map(|n| 100 * n + index as u64) {
                let mut scenario = random_scenario(lab, &base.setup, seed);
                scenario.acts.extend(base.acts.iter().cloned());
                scenario.until_us = scenario.until_us.max(base.until_us / 2);
                comparison.add(scenario, &format!("{} with seed {seed}", builtin.id));
            }
            comparison.add(base, builtin.id);
        }
    }
    assert!(
        comparison.differences.is_empty(),
        "{:#?}",
        comparison.differences
    );
    comparison
}

#[test]
fn every_metric_and_chart_agrees_with_the_trace() {
    compare(sampled_cases, scaled_cases(4));
}

#[test]
#[ignore = "slow"]
fn every_metric_and_chart_is_compared_with_a_value_above_zero() {
    let mut untested = compare(Vec::from_iter, 2).is_exercised;
    untested.retain(|_, is_exercised| !*is_exercised);
    assert!(untested.is_empty(), "{:#?}", untested.keys());
}

#[test]
fn scenarios_that_had_wrong_values_agree_with_the_trace() {
    let mut comparison = Comparison::default();
    for (lab, id) in [
        ("queue", "consumer-crash-after"),
        ("queue", "leave"),
        ("queue", "shared"),
        ("causal-kv", "deleted"),
        ("mesi", "broken-no-retry"),
        ("mesi", "broken-no-flush"),
        ("zk-lock", "broken-deaf"),
    ] {
        comparison.add(crate::common::builtin_scenario(lab, id), id);
    }
    assert!(
        comparison.differences.is_empty(),
        "{:#?}",
        comparison.differences
    );
}

/// Every delay is 10 ms. S1 leads from 30 until S2's RequestVote arrives at 1010, and again from
/// 1040 to its crash.
#[test]
fn a_second_election_does_not_count_the_first_term() {
    let timeout = |ms: u32, node| json!({"at_ms": ms, "act": {"timeout": {"node": node, "timer": "election"}}});
    let crash = |ms: u32, node| json!({"at_ms": ms, "act": {"crash": {"node": node}}});
    let acts = [
        timeout(10, "S1"),
        timeout(1000, "S2"),
        crash(1015, "S2"),
        timeout(1020, "S1"),
        crash(1500, "S1"),
        crash(1500, "S3"),
    ];
    let setup = json!({"servers": 3, "prevote": false, "check_quorum": false});
    let scenario = json!({"format": "lightcone/1", "lab": "raft-lock", "setup": setup,
        "network": {"delay_ms": 10}, "acts": acts, "until_ms": 3000});
    let metrics = BTreeMap::from_iter(run(parse_scenario(&scenario.to_string())).metrics());
    let names = [
        "elections",
        "election_us_mean",
        "commands",
        "consensus_rounds",
        "availability_percent",
    ];
    assert_eq!(
        names.map(|name| metrics[name]),
        [2, 30_000, 2, 2, (980 + 460) / 30]
    );
}

/// Every delay is 10 ms. S1 leads from 30 and hears from S2 until 950. The next answer, at 1100,
/// comes from a later term.
#[test]
fn a_refusal_from_a_later_term_does_not_confirm_the_leader() {
    let scenario = parse_scenario(
        r#"{"format": "lightcone/1", "lab": "raft-lock", "network": {"delay_ms": 10}, "until_ms": 1110,
        "setup": {"servers": 2, "prevote": false, "check_quorum": false}, "acts": [
        {"at_ms": 10, "act": {"timeout": {"node": "S1", "timer": "election"}}},
        {"at_ms": 960, "act": {"partition": {"groups": [["S1"], ["S2"]]}}},
        {"at_ms": 1000, "act": {"timeout": {"node": "S2", "timer": "election"}}},
        {"at_ms": 1070, "act": {"heal": {}}}]}"#,
    );
    let metrics = BTreeMap::from_iter(run(scenario).metrics());
    assert_eq!(metrics["availability_percent"], 100 * (950 - 30) / 1110);
}
