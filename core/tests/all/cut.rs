//! Checks cuts against the timestamps and against the definition: if a receive is inside, so is its
//! send.

use crate::common::{
    ALL_FEATURES, TestRng, parse_scenario, parsed_trace_lines, random_scenario_json, scaled_cases,
};
use lightcone_core::engine::run;
use lightcone_trace::causality::cut;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The messages that cross a cut in either direction, computed from the trace.
fn messages_crossing_cut(
    lines: &[Value],
    names: &[String],
    bounds: &[u32],
) -> (BTreeSet<u64>, BTreeSet<u64>) {
    let bound = |node: &Value| {
        let name = node.as_str().expect("the name of a process");
        u64::from(bounds[names.iter().position(|n| n == name).expect("a process")])
    };
    let id = |line: &Value| line["id"].as_u64().expect("the id is a number");
    let mut sent: BTreeMap<u64, bool> = BTreeMap::new();
    let mut ends: BTreeMap<u64, Vec<bool>> = BTreeMap::new();
    let mut backwards = BTreeSet::new();
    for line in lines.iter().filter(|l| l["kind"] == "send") {
        for message in line["messages"].as_array().into_iter().flatten() {
            sent.insert(
                message["id"].as_u64().expect("the id is a number"),
                id(line) < bound(&line["node"]),
            );
        }
    }
    for line in lines {
        let lost = line["kind"] == "drop" && line["data"]["layer"].is_null();
        if line["kind"] != "receive" && !lost {
            continue;
        }
        let to = if lost {
            &line["data"]["to"]
        } else {
            &line["node"]
        };
        let message = line["message"].as_u64().expect("a message");
        let inside = id(line) < bound(to);
        ends.entry(message).or_default().push(inside);
        if inside && !lost && !sent[&message] {
            backwards.insert(message);
        }
    }
    let is_in_flight = |m: &u64| {
        ends.get(m)
            .is_none_or(|ends| ends.iter().any(|inside| !inside))
    };
    let in_flight = sent
        .iter()
        .filter(|(m, inside)| **inside && is_in_flight(m))
        .map(|(m, _)| *m)
        .collect();
    (backwards, in_flight)
}

/// Whether no event inside the cut knows of an event outside it.
fn is_consistent_by_vector_clocks(lines: &[Value], names: &[String], bounds: &[u32]) -> bool {
    let ticks = |l: &&Value| {
        matches!(
            l["kind"].as_str(),
            Some("local" | "send" | "receive" | "timeout")
        )
    };
    let mut own: BTreeMap<&str, u64> = names.iter().map(|n| (n.as_str(), 0)).collect();
    let mut known = own.clone();
    for line in lines.iter().filter(ticks) {
        let node = line["node"]
            .as_str()
            .expect("an event belongs to a process");
        let index = names.iter().position(|n| n == node).expect("a process");
        if line["id"].as_u64().expect("the id is a number") >= u64::from(bounds[index]) {
            continue;
        }
        *own.get_mut(node).expect("a process") += 1;
        for (name, count) in line["vector"].as_object().expect("a vector") {
            let known = known.get_mut(name.as_str()).expect("a process");
            *known = count.as_u64().expect("a component").max(*known);
        }
    }
    known == own
}

#[test]
fn a_cut_is_consistent_exactly_when_every_receive_inside_has_its_send_inside() {
    let mut consistent = 0;
    let mut inconsistent = 0;
    let mut in_flight_count = 0;
    for seed in 0..scaled_cases(60) {
        let run = run(parse_scenario(&random_scenario_json(
            seed,
            ALL_FEATURES,
            "",
        )));
        let lines = parsed_trace_lines(&run);
        let names = run.names();
        let mut rng = TestRng::new(seed);
        for turn in 0..40u64 {
            // Widely scattered bounds are rarely consistent, so keep some cuts close to one moment.
            let middle = rng.range(0, u64::from(run.trace().len()));
            let spread = [0, 3, 12, 1_000_000][turn as usize % 4];
            let bound = |rng: &mut TestRng| {
                rng.range(middle.saturating_sub(spread), middle + spread) as u32
            };
            let bounds: Vec<u32> = names.iter().map(|_| bound(&mut rng)).collect();
            let found = cut(run.trace(), &bounds);
            let (backwards, in_flight) = messages_crossing_cut(&lines, names, &bounds);
            let reported: BTreeSet<u64> =
                found.backwards.iter().map(|(m, _)| u64::from(*m)).collect();
            assert_eq!(reported, backwards, "seed {seed}: {bounds:?}");
            assert_eq!(
                found.is_consistent(),
                is_consistent_by_vector_clocks(&lines, names, &bounds),
                "seed {seed}: {bounds:?}"
            );
            let reported: BTreeSet<u64> = found.in_flight.iter().map(|m| u64::from(*m)).collect();
            assert_eq!(reported, in_flight, "seed {seed}: {bounds:?}");
            if spread == 0 {
                assert!(
                    found.is_consistent(),
                    "seed {seed}: one moment is always consistent"
                );
            }
            *(if found.is_consistent() {
                &mut consistent
            } else {
                &mut inconsistent
            }) += 1;
            in_flight_count += in_flight.len();
        }
    }
    println!("{consistent} consistent, {inconsistent} not, {in_flight_count} messages in flight");
    assert!(
        consistent > 0 && inconsistent > 0 && in_flight_count > 0,
        "the random cuts are of both kinds"
    );
}

#[test]
fn a_message_that_is_received_before_it_is_sent_is_named() {
    let text = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":10},"setup":{"processes":2},
        "acts":[{"at_ms":1,"act":{"request":{"node":"P1","op":"send","args":{"to":"P2","message":"x"}}}}]}"#;
    let run = run(parse_scenario(text));
    let lines = parsed_trace_lines(&run);
    let first_id_of = |kind: &str| {
        lines
            .iter()
            .position(|l| l["kind"] == kind)
            .expect("the trace has this kind") as u32
    };
    let send = first_id_of("send");
    let receive = first_id_of("receive");
    let inconsistent = cut(run.trace(), &[send, receive + 1]);
    assert_eq!(
        (inconsistent.backwards, inconsistent.in_flight),
        (vec![(0, receive)], vec![])
    );
    let between = cut(run.trace(), &[send + 1, receive]);
    assert!(between.is_consistent());
    assert_eq!(between.in_flight, [0]);
    let after = cut(run.trace(), &[send + 1, receive + 1]);
    assert!(after.is_consistent() && after.in_flight.is_empty());
}
