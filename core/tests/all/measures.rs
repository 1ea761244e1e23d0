//! Checks measures against values worked out on paper. Every message takes 10 ms.

mod examples;
mod faults;
mod properties;
mod theory;

use crate::common::{for_sampled_scenarios, parsed_trace_lines};
use lightcone_base::format::format_amount;
use lightcone_core::{engine, script};
use lightcone_engine::measure::{Measurements, measures};
use lightcone_labs::BUILT_IN;
use lightcone_script::experiment::{Experiment, Results};

fn run_experiment(text: &str) -> (Experiment, Results) {
    let experiment = Experiment::parse(BUILT_IN, text, None).expect(text);
    let mut results = experiment.empty_results();
    results.outcomes = (0..results.run_count)
        .map(|run| experiment.run(run))
        .collect();
    (experiment, results)
}

/// In the measure's unit.
fn value(measured: &Measurements, key: &str) -> f64 {
    let (_, value) = measured
        .values
        .iter()
        .find(|(m, _)| m.key == key)
        .expect(key);
    value.expect(key) as f64 / 1000.0
}

#[track_caller]
fn assert_measures(script: &str, expected: &[(&str, &str)]) {
    let scenario = script::compile(script, None).expect(script).scenario;
    let until_us = scenario.until_us;
    let mut run = engine::Run::new(scenario);
    run.seek_time(until_us, u32::MAX);
    let measured = Measurements::of(&run);
    for (key, value) in expected {
        let (_, text) = measured.texts().find(|(m, _)| m.key == *key).expect(key);
        assert_eq!(text, *value, "{key} of {script}");
    }
}

#[test]
fn latency_includes_waiting_at_the_client() {
    assert_measures(
        "lab causal-kv\nclient1 put x 1 & client1 put x 2 & client1 put x 3",
        &[
            ("latency", "40 ms"),
            ("throughput", "50 requests/s"),
            ("unanswered", "0"),
        ],
    );
    assert_measures(
        "lab causal-kv\nat 5: pause client1\nat 10: client1 put x 1\nat 110: resume client1",
        &[("latency", "120 ms"), ("unanswered", "0")],
    );
}

#[test]
fn each_request_without_an_answer_counts_once() {
    for commands in [
        "crash client1\nworkload put nodes=client1 count=1 every=1",
        "pause client1\nclient1 put x 1",
        "pause client1\nclient1 put x 1\ncrash client1",
        "client1 put x 1\nwait 5\ncrash client1",
    ] {
        let script = format!("lab causal-kv\n{commands}");
        assert_measures(&script, &[("latency", "–"), ("unanswered", "1")]);
    }
}

#[test]
fn a_multicast_lasts_until_its_last_delivery() {
    assert_measures(
        "lab causal-multicast\ndelay P1->P3 50\nP1 multicast a\nwait 20\nP2 multicast b\nP1 local",
        // b waits for a at P3, from 30 to 50 ms. Three other copies do not wait.
        &[
            ("latency", "40 ms"),
            ("hold-back-time", "5 ms"),
            ("unanswered", "0"),
        ],
    );
    assert_measures(
        "lab total-order\ncrash P3\nP1 multicast a",
        &[("unanswered", "1")],
    );
}

#[test]
fn the_time_without_a_leader_lasts_from_the_crash_to_the_election() {
    for seed in 1..=5 {
        let script = format!("lab raft-lock\nseed {seed}\nset election_ms=[150,175]\ncrash leader");
        let run = engine::run(script::compile(&script, None).unwrap().scenario);
        let mut events = parsed_trace_lines(&run).into_iter();
        let crash = events.find(|e| e["kind"] == "crash").unwrap();
        let elected = events.find(|e| e["data"]["role"] == "leader").unwrap();
        let outage_us = elected["at_us"].as_u64().unwrap() - crash["at_us"].as_u64().unwrap();
        assert_measures(
            &script,
            &[("time-without-leader", &format_amount(outage_us, "ms"))],
        );
    }
}

#[test]
fn the_time_without_a_leader_starts_after_the_first_election() {
    let key = "time-without-leader";
    assert_measures("lab raft-lock\nwait 1000", &[(key, "0 ms")]);
    assert_measures(
        "lab raft-lock\nat 1000: crash leader\nuntil 1050",
        &[(key, "at least 50 ms")],
    );
}

#[test]
fn two_of_three_pairs_are_concurrent() {
    assert_measures("P1 send P2\nP3 local", &[("concurrent-pairs", "66.7 %")]);
}

#[test]
fn every_metric_is_a_measure_with_the_same_whole_part() {
    for_sampled_scenarios(|name, run, _| {
        let values = Measurements::of(run).values;
        let listed = Vec::from_iter(values.iter().map(|(measure, _)| *measure));
        assert_eq!(measures(run.scenario()), listed, "{name}");
        let messages = ("messages", run.trace().message_count().into());
        for (key, expected) in run.metrics().into_iter().chain([messages]) {
            let (measure, value) = values.iter().find(|(m, _)| m.key == key).expect(key);
            let whole = measure.whole_part(*value);
            // The released rate is per second of the whole run.
            assert!(
                whole == expected || key == "processed_a_second",
                "{name}: {key}"
            );
        }
    });
}

#[test]
fn amounts_are_rounded_for_reading() {
    assert_eq!(format_amount(160_500, "ms"), "161 ms");
    assert_eq!(format_amount(4_254, "ms"), "4.25 ms");
    assert_eq!(format_amount(99_960, "%"), "100 %");
    assert_eq!(format_amount(1_204_000, ""), "1,204");
}
