//! The message queue.

use super::expected::{Event, Expected, Points, int, items, ones, sum, text};
use lightcone_labs::queue::Ring;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn measure(trace: &[Event], setup: &Value, expected: &mut Expected) {
    let is_delivery = |e: &Event| e["because"] == "delivered";
    let mut delivered = BTreeSet::new();
    let mut done = BTreeSet::new();
    let processed = ones(trace, |e| e.is("state", "processed"));
    expected.quotient(
        "processed_a_second",
        1_000_000 * sum(&processed),
        expected.end_us,
    );
    expected.count("delivered", ones(trace, is_delivery));
    let redelivered = ones(trace, |e| {
        is_delivery(e) && !delivered.insert(e["message_id"].to_string())
    });
    let duplicates = ones(trace, |e| {
        e.is("state", "processed") && !done.insert(e["processed"].to_string())
    });
    for (metric, title, line, points) in [
        (
            "produced",
            "Messages so far",
            "answered",
            ones(trace, |e| e.kind == "reply" && e["op"] == "produce"),
        ),
        ("processed", "Messages so far", "processed", processed),
        ("redelivered", "Once more", "redelivered", redelivered),
        ("duplicates", "Once more", "processed again", duplicates),
    ] {
        expected.count(metric, &points);
        expected.total(title, line, &points);
    }
    expected.count(
        "acks_refused",
        trace
            .iter()
            .flat_map(Event::sent)
            .filter(|message| message["label"] == "ack refused"),
    );
    arrivals(trace, expected);
    disks(trace, expected);
    ring(trace, setup, expected);
}

/// The state of each message at a broker. `None` after a takeover, for which the trace has only
/// totals.
fn owner_states<'a>(
    past: &'a [Event],
    broker: &str,
    queue: &Value,
) -> Option<BTreeMap<&'a str, &'a str>> {
    let mut states = BTreeMap::new();
    for e in past
        .iter()
        .rev()
        .filter(|e| e.node == broker && e["queue"] == *queue)
    {
        if e.is("state", "serves") {
            return (e["serves"] == true && e["ready"] == 0 && e["in_flight"] == 0)
                .then_some(states);
        } else if e.is("state", "to") {
            states
                .entry(text(&e["message_id"]))
                .or_insert(text(&e["to"]));
        } else if e["fate"] == "ack taken" {
            states.entry(text(&e["message_id"])).or_insert("retiring");
        }
    }
    None
}

fn arrivals(trace: &[Event], expected: &mut Expected) {
    let mut latencies = Points::new();
    let mut depths = Points::new();
    let mut lags = Points::new();
    let mut is_known = true;
    for e in trace.iter().filter(|e| e["late"] == false) {
        // If several brokers accepted a message, the trace does not say whose copy is delivered.
        let id = |p: &Event| {
            format!(
                "{}-{}",
                p["client"].as_str().unwrap_or(text(&p.line["peer"])),
                p["n"]
            )
        };
        let accepted = trace[..e.id].iter().filter(|p| {
            p["fate"] == "taken" && e["message_id"] == id(p) || p.line["peer"] == "store"
        });
        let latency_us = accepted
            .map(|p| e.at_us - p.at_us)
            .min_by_key(|us| us.abs_diff(int(&e["latency_us"])));
        latencies.push((e.at_us, latency_us.expect("a broker accepted the message")));
        let send = &trace[int(&e.line["cause"]) as usize];
        let states = owner_states(&trace[..send.id], &send.node, &e["queue"]);
        is_known &= states.is_some();
        let count = |state| {
            states
                .iter()
                .flatten()
                .filter(|(_, other)| **other == state)
                .count() as u64
        };
        depths.push((e.at_us, count("ready")));
        lags.push((e.at_us, count("ready") + count("in-flight")));
    }
    expected.mean("delivery_us_mean", &latencies);
    expected.spread("From a message's birth to its delivery", &latencies);
    expected.spread("Depth: ready messages when one was delivered", &depths);
    expected.spread(
        "Lag: messages not acknowledged when one was delivered",
        &lags,
    );
    if !is_known || trace.iter().any(|e| e.node == "store") {
        expected.undetermined(&["Depth", "Lag"]);
    }
    // These messages leave the flight when their write starts, which has no record.
    if trace
        .iter()
        .any(|e| e["to"] == "dead" || e["because"] == "handed out")
    {
        expected.undetermined(&["Lag"]);
    }
}

fn disks(trace: &[Event], expected: &mut Expected) {
    let mut copies = BTreeMap::new();
    let mut latest = BTreeMap::new();
    let mut levels = Points::new();
    for e in trace
        .iter()
        .filter(|e| e.is("persist", "stored") || e.is("persist", "dropped"))
    {
        for item in items(&e["stored"]) {
            let id = text(&item["message_id"]);
            let phase = text(&item["phase"]);
            for known in [
                copies.entry((&e.node, id)).or_insert(phase),
                latest.entry(id).or_insert(phase),
            ] {
                *known = if *known == "acked" { known } else { phase };
            }
        }
        copies.retain(|(node, id), _| {
            **node != e.node || items(&e["dropped"]).iter().all(|dropped| dropped != id)
        });
        levels.push((
            e.at_us,
            copies.values().filter(|phase| **phase == "live").count() as u64,
        ));
    }
    expected.level("Live copies on all disks", "level", 0, &levels);
    let in_phase = |phase: &'static str| {
        latest
            .iter()
            .filter(move |(_, other)| **other == phase)
            .map(|(id, _)| *id)
    };
    for (metric, phase) in [("lag", "live"), ("acked", "acked"), ("dead", "dead")] {
        expected.count(metric, in_phase(phase));
    }
    let state = |id: &str| {
        let last = trace.iter().rfind(|e| {
            e["message_id"] == id && (e.is("state", "to") || e["fate"] == "ack taken")
        })?;
        let is_takeover = |e: &Event| {
            e.is("state", "serves")
                && e["queue"] == last["queue"]
                && (e.id > last.id || e.node != last.node)
        };
        let is_crash = |e: &Event| e.kind == "crash" && e.node == last.node && e.id > last.id;
        (!trace.iter().any(|e| is_takeover(e) || is_crash(e)))
            .then(|| last["to"].as_str().unwrap_or("in-flight"))
    };
    let states: Vec<Option<&str>> = in_phase("live").map(state).collect();
    expected.count(
        "depth",
        states.iter().filter(|state| **state == Some("ready")),
    );
    expected.count(
        "in_flight",
        states.iter().filter(|state| **state == Some("in-flight")),
    );
    if states.contains(&None) {
        expected.undetermined(&["depth", "in_flight"]);
    }
    // The trace does not name the torn writes that a broken broker accepts.
    if trace.iter().any(|e| e["taken_for_whole"] == true) {
        expected.undetermined(&["depth", "in_flight", "lag", "Live"]);
    }
}

fn ring(trace: &[Event], setup: &Value, expected: &mut Expected) {
    let balance = |members: &[&str]| {
        let ring = Ring::new(
            0,
            setup["virtual_nodes"].as_u64().unwrap_or(64) as usize,
            (0..).zip(members.iter().copied()),
        );
        let hashed = ring.points().iter();
        let mut points = Vec::from_iter(hashed.map(|&(at, broker)| (at.into(), broker.into())));
        let mut size: i128 = 1 << 64;
        // The examples with a small ring give every broker its positions.
        if let Some(small) = setup["ring_size"].as_u64().filter(|size| *size > 0) {
            size = small.into();
            points.clear();
            for (broker, name) in members.iter().enumerate() {
                let own = &setup["positions"][name];
                let all = own
                    .as_array()
                    .map_or(std::slice::from_ref(own), Vec::as_slice);
                points.extend(
                    all.iter()
                        .map(|at| (i128::from(at.as_u64().unwrap()), broker)),
                );
            }
            points.sort_unstable();
        }
        let mut arcs = vec![0; members.len()];
        let mut previous = points.last().map_or(0, |(position, _)| position - size);
        for (position, broker) in points {
            arcs[broker] += position - std::mem::replace(&mut previous, position);
        }
        (100 * members.len() as i128 * arcs.iter().max().unwrap_or(&0) / size) as u64
    };
    let brokers: Vec<&str> = trace
        .iter()
        .filter(|e| e.kind == "boot" && e.node.starts_with('b'))
        .map(|e| e.node.as_str())
        .collect();
    let initial = &brokers[..setup["members"]
        .as_u64()
        .filter(|n| *n > 0)
        .map_or(brokers.len(), |n| n as usize)];
    let mut views: BTreeMap<&str, Vec<&str>> = brokers
        .iter()
        .map(|broker| (*broker, initial.to_vec()))
        .collect();
    let mut balances = Points::new();
    for e in trace.iter().filter(|e| !e["balance_percent"].is_null()) {
        let Some(view) = views.get_mut(e.node.as_str()) else {
            continue;
        };
        if e.kind == "state" {
            *view = brokers
                .iter()
                .copied()
                .filter(|broker| matches!(text(&e["table"][broker]), "member" | "leaving"))
                .collect();
        }
        balances.push((e.at_us, balance(view)));
    }
    expected.spread(
        "Balance of the ring: largest share of the mean share",
        &balances,
    );
    let members: Vec<&str> = brokers
        .iter()
        .copied()
        .filter(|broker| views[broker].contains(broker))
        .collect();
    expected.count("members", &members);
    expected.metric("balance_percent", balance(&members));
}
