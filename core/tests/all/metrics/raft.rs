//! The Raft lock manager.

use super::expected::{Event, Expected, Points, int, items, sum, text};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn measure(trace: &[Event], setup: &Value, expected: &mut Expected) {
    elections(trace, setup, expected);
    let mut indices = BTreeSet::new();
    let commands: Vec<&Event> = trace
        .iter()
        .filter(|e| e.kind == "deliver" && indices.insert(int(&e["index"])))
        .collect();
    let deadlocks = commands
        .iter()
        .map(|e| (e.at_us, items(&e["cycles"]).len() as u64))
        .collect();
    expected.count("commands", &commands);
    expected.each("Deadlocks found", &deadlocks);
    expected.metric("deadlocks", sum(&deadlocks));
    let aborts = commands.iter().flat_map(|e| {
        let aborted = items(&e["effects"])
            .iter()
            .filter(|effect| effect["result"] == "aborted");
        aborted.map(|effect| (e.id, text(&effect["client_id"])))
    });
    expected.count("aborts", aborts.collect::<BTreeSet<_>>());

    let sent = |names: &[&str]| -> Points {
        let matches = |message: &&Value| {
            names
                .iter()
                .any(|name| text(&message["label"]).starts_with(name))
        };
        trace
            .iter()
            .filter(|e| e.kind == "send")
            .map(|e| (e.at_us, e.sent().filter(matches).count() as u64))
            .collect()
    };
    let from_leader = sent(&["append", "heartbeat", "InstallSnapshot", "TimeoutNow"]);
    let requests = sum(&from_leader) + sum(&sent(&["RequestVote", "PreVote"]));
    expected.metric("requests_between_servers", requests);
    expected.quotient("messages_a_command", requests, commands.len() as u64);
    expected.quotient(
        "messages_a_command_percent",
        100 * requests,
        commands.len() as u64,
    );
    let commands = commands.iter().map(|e| (e.at_us, 1)).collect();
    expected.ratio(
        "Requests of the leader for each command so far",
        "mean",
        1.0,
        &from_leader,
        &commands,
    );

    let commits = commit_times(trace);
    expected.count("consensus_rounds", &commits);
    expected.mean("consensus_us_mean", &commits);
    expected.spread("From append to commit", &commits);
    let grants = acquisition_times(trace);
    expected.count("acquisitions", &grants);
    expected.mean("acquisition_us_mean", &grants);
    expected.spread("From asking for a lock to the grant", &grants);
}

/// From a leader's write of an entry until it applies it, if it is still the leader.
fn commit_times(trace: &[Event]) -> Points {
    let commits = trace
        .iter()
        .filter(|e| e.kind == "deliver")
        .filter_map(|e| {
            e.past(trace)
                .find(|p| p.is("state", "role"))
                .filter(|p| p["role"] == "leader" && p["term"] == e["term"])?;
            let entry = json!([e["index"], e["term"]]);
            let write = e
                .past(trace)
                .find(|p| p.kind == "persist" && items(&p["entries"]).contains(&entry))?;
            // A pause can delay the rest of a step, which keeps the time of its input.
            let [append, commit] =
                [write, e].map(|effect| &trace[int(&effect.line["cause"]) as usize]);
            // With a switch, a second leader of the same term may have sent it.
            (!append.is("receive", "leader_commit"))
                .then_some((e.at_us, commit.at_us - append.at_us))
        });
    commits.collect()
}

/// A client has one command at a time. It starts with a request to an idle client, or when the
/// previous one ends.
fn acquisition_times(trace: &[Event]) -> Points {
    let mut clients = BTreeMap::new();
    let mut grants = Points::new();
    for e in trace {
        let (jobs, start_us) = clients.entry(&e.node).or_insert((0, 0));
        match e.kind.as_str() {
            "request" if *jobs == 0 => (*jobs, *start_us) = (1, e.at_us),
            "request" => *jobs += 1,
            "reply" => (*jobs, *start_us) = (*jobs - 1, e.at_us),
            "crash" => *jobs = 0,
            "receive"
                if e["result"] == "granted"
                    && e.is("receive", "believes")
                    && e.line["label"] != "lease expired" =>
            {
                grants.push((e.at_us, e.at_us - std::mem::replace(start_us, e.at_us)));
            }
            _ => {}
        }
    }
    grants
}

/// The latest configuration in the log of an event's server.
fn configuration(trace: &[Event], e: &Event, setup: &Value) -> Value {
    let mut overwritten_from = u64::MAX;
    for p in e.past(trace) {
        if p.is("receive", "configuration") && p["accepted"] == true {
            return p["configuration"].clone();
        }
        if p.kind == "persist" {
            let kept = (int(&p["from"])..overwritten_from).zip(items(&p["commands"]));
            if let Some(configuration) = kept
                .filter_map(|(_, command)| command.get("configuration"))
                .last()
            {
                return configuration.clone();
            }
            overwritten_from = overwritten_from.min(int(&p["from"]));
        }
    }
    let voters = setup["voters"]
        .as_u64()
        .filter(|n| *n > 0)
        .or(setup["servers"].as_u64())
        .unwrap_or(5);
    json!({"voters": Vec::from_iter((1..=voters).map(|n| format!("S{n}")))})
}

/// The intervals in which the leader that is elected at `trace[start]` is available, as
/// docs/metrics.md defines them.
fn tenure(trace: &[Event], start: usize, end_us: Option<u64>, setup: &Value) -> Vec<(u64, u64)> {
    let us = |ms: &Value, default| (ms.as_f64().unwrap_or(default) * 1000.0) as u64;
    let fresh_us = 2 * us(&setup["heartbeat_ms"], 50.0);
    let gap_us = us(&setup["election_ms"][1], 300.0).max(fresh_us);
    let elected = &trace[start];
    let mut intervals = Vec::new();
    let mut answers = BTreeMap::new();
    let mut last_us = elected.at_us;
    let mut was_paused = false;
    let tail = |from_us, to_us, was_paused: bool| {
        (!was_paused && to_us - from_us <= fresh_us).then_some((from_us, to_us))
    };
    for e in trace[start..].iter().filter(|e| e.node == elected.node) {
        if ends_tenure(e) {
            intervals.extend(tail(last_us, e.at_us, was_paused));
            return intervals;
        } else if e.kind == "pause" || e.kind == "resume" {
            intervals.extend(tail(last_us, e.at_us, was_paused));
            last_us = e.at_us;
            was_paused = true;
        } else if e.kind == "timeout" || follows(trace, e, &elected["term"]) {
            answers.extend([(text(&e.line["peer"]), e.at_us), (&e.node, e.at_us)]);
            let configuration = configuration(trace, e, setup);
            let medians = ["voters", "old_voters"].into_iter().filter_map(|set| {
                let mut times: Vec<u64> = items(&configuration[set])
                    .iter()
                    .map(|name| *answers.get(text(name)).unwrap_or(&0))
                    .collect();
                times.sort();
                Some(times[times.len().checked_sub(1)? / 2])
            });
            if let Some(majority_us) = medians.min().filter(|us| *us > last_us) {
                if majority_us - last_us <= gap_us {
                    intervals.push((last_us, majority_us));
                }
                last_us = majority_us;
                was_paused = false;
            }
        }
    }
    intervals.extend(end_us.and_then(|end_us| tail(last_us, end_us, was_paused)));
    intervals
}

/// Whether an event receives the answer to an append, and both are in this term.
fn follows(trace: &[Event], e: &Event, term: &Value) -> bool {
    let cause = |e: &Event| &trace[int(&e.line["cause"]) as usize];
    e.is("receive", "success") && e["term"] == *term && cause(cause(e))["term"] == *term
}

fn ends_tenure(e: &Event) -> bool {
    e.kind == "crash" || e.is("state", "role") && e["role"] != "leader"
}

fn elections(trace: &[Event], setup: &Value, expected: &mut Expected) {
    let was_leader = |e: &Event| {
        e.past(trace)
            .find(|p| p.is("state", "role"))
            .is_some_and(|p| p["role"] == "leader")
    };
    let wins: Vec<&Event> = trace
        .iter()
        .filter(|e| e.kind == "state" && e["role"] == "leader" && !was_leader(e))
        .collect();
    let mut leaders = wins.clone();
    leaders.dedup_by(|late, current| {
        int(&late["term"]) < int(&current["term"])
            && !trace[current.id..late.id]
                .iter()
                .any(|e| e.node == current.node && ends_tenure(e))
    });
    let mut intervals = Vec::new();
    for (i, leader) in leaders.iter().enumerate() {
        let (end, end_us) = leaders
            .get(i + 1)
            .map_or((trace.len(), Some(expected.end_us)), |next| (next.id, None));
        intervals.extend(
            tenure(&trace[..end], leader.id, end_us, setup)
                .into_iter()
                .filter(|(from, to)| from < to),
        );
    }
    let outage = |win: &&Event| {
        let earlier = leaders
            .iter()
            .filter(|leader| leader.id < win.id)
            .map(|leader| leader.at_us);
        let ends = intervals
            .iter()
            .map(|(_, to_us)| *to_us)
            .filter(|us| *us <= win.at_us);
        (
            win.at_us,
            win.at_us - ends.chain(earlier).max().unwrap_or(0),
        )
    };
    let outages = wins.iter().map(outage).collect();
    expected.count("elections", &wins);
    expected.mean("election_us_mean", &outages);
    expected.spread("Without a leader until elected", &outages);
    let available_us = expected.cover("Followed by a majority", &intervals);
    expected.quotient("availability_percent", 100 * available_us, expected.end_us);
}
