//! Checks the guarantees of the trace format on built-in and random scenarios.

use crate::common::{
    ALL_FEATURES, parse_scenario, parsed_trace_lines, random_scenario_json, scaled_cases,
};
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::LABS;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const KINDS: [&str; 22] = [
    "boot",
    "local",
    "request",
    "send",
    "receive",
    "timeout",
    "deliver",
    "reply",
    "state",
    "persist",
    "link",
    "drop",
    "crash",
    "restart",
    "pause",
    "resume",
    "partition",
    "heal",
    "network",
    "act",
    "refused",
    "violation",
];

fn expect_u64(value: &Value) -> u64 {
    value
        .as_u64()
        .unwrap_or_else(|| panic!("{value} is no whole number"))
}

fn expect_str(value: &Value) -> &str {
    value
        .as_str()
        .unwrap_or_else(|| panic!("{value} is no string"))
}

/// What a reader keeps while reading a trace from the start.
#[derive(Default)]
struct ContractChecker {
    at_us: u64,
    vectors: BTreeMap<String, Value>,
    lamports: BTreeMap<String, u64>,
    /// For each message its send, its receiver and the send's vector.
    sent: BTreeMap<u64, (u64, String, Value)>,
    /// For each message, the copies that were received or dropped.
    ended: BTreeMap<u64, Vec<u64>>,
    /// For each message the copy that arrived last.
    arrived: BTreeMap<u64, u64>,
    requests: BTreeMap<u64, Value>,
    /// In a clock lab, events carry the protocol's own clock before and after.
    is_clock_lab: bool,
    /// The lab uses reliable links, which retain unacknowledged messages.
    has_reliable_links: bool,
}

impl ContractChecker {
    fn check_line(&mut self, index: usize, line: &Value) {
        assert_eq!(expect_u64(&line["id"]), index as u64, "ids count from 0");
        let at_us = expect_u64(&line["at_us"]);
        assert!(at_us >= self.at_us, "time goes back");
        self.at_us = at_us;
        let kind = expect_str(&line["kind"]);
        assert!(KINDS.contains(&kind), "unknown kind");
        assert!(
            line["data"].is_object() && line["label"].is_string() && line.get("node").is_some()
        );
        assert!(
            line.get("cause")
                .is_none_or(|c| expect_u64(c) < index as u64),
            "a cause comes before its effect"
        );
        if self.is_clock_lab && matches!(kind, "send" | "receive" | "local" | "deliver") {
            // Either a vector keyed by process or a Lamport timestamp.
            let is_clock = |clock: &Value| clock.is_object() || clock.is_u64();
            assert!(
                is_clock(&line["data"]["before"]) && is_clock(&line["data"]["after"]),
                "before and after"
            );
        }
        match kind {
            "send" => self.check_send(line),
            "drop" if line["data"]["layer"] == "link" => {
                assert!(matches!(
                    expect_str(&line["data"]["reason"]),
                    "loss" | "partition" | "crashed" | "act"
                ));
            }
            "link" => self.has_reliable_links = true,
            "receive" | "drop" => self.check_receive_or_drop(kind, line),
            "request" => {
                self.requests
                    .insert(index as u64, line["data"]["op"].clone());
                expect_str(&line["data"]["op"]);
            }
            "reply" => {
                let op = self
                    .requests
                    .get(&expect_u64(&line["data"]["request"]))
                    .expect("a reply answers a request");
                assert_eq!(*op, line["data"]["op"]);
            }
            "refused" => assert!(
                !expect_str(&line["data"]["reason"]).is_empty() && line["data"]["act"].is_object()
            ),
            "violation" => {
                expect_str(&line["data"]["rule"]);
                expect_str(&line["data"]["explain"]);
                assert!(
                    line["data"]["events"]
                        .as_array()
                        .is_some_and(|e| e.iter().all(|e| expect_u64(e) < index as u64))
                );
            }
            _ => {}
        }
        if matches!(kind, "local" | "send" | "receive" | "timeout") {
            self.check_clock_tick(line);
        }
        let has_no_node = matches!(
            kind,
            "drop" | "partition" | "heal" | "network" | "act" | "refused" | "violation"
        );
        assert_eq!(line["node"].is_null(), has_no_node, "the node of a {kind}");
        assert_eq!(line.get("vector").is_none(), has_no_node || kind == "link");
    }

    fn check_send(&mut self, line: &Value) {
        let messages = line["messages"].as_array().expect("a send has messages");
        assert!(!messages.is_empty());
        let mut to = BTreeSet::new();
        for message in messages {
            assert!(message["label"].is_string() && message["data"].is_object());
            to.insert(expect_str(&message["to"]));
            let sent = (
                expect_u64(&line["id"]),
                expect_str(&message["to"]).to_string(),
                line["vector"].clone(),
            );
            assert!(
                self.sent.insert(expect_u64(&message["id"]), sent).is_none(),
                "a message is sent once"
            );
        }
        // In other labs, one event may send a client both a reply and a notification.
        assert!(
            !self.is_clock_lab || to.len() == messages.len(),
            "a multicast names nobody twice"
        );
    }

    fn check_receive_or_drop(&mut self, kind: &str, line: &Value) {
        let id = expect_u64(&line["message"]);
        let (send, to, vector) = self.sent.get(&id).expect("it was sent before");
        assert_eq!(expect_u64(&line["cause"]), *send, "the cause is the send");
        let copy = line["data"].get("copy").map_or(1, expect_u64);
        assert!(
            line["data"].get("copy").is_none_or(|c| expect_u64(c) >= 2),
            "the first copy has no number"
        );
        self.ended.entry(id).or_default().push(copy);
        if kind == "drop" {
            assert!(matches!(
                expect_str(&line["data"]["reason"]),
                "loss" | "partition" | "crashed" | "act"
            ));
            return;
        }
        assert_eq!(
            expect_str(&line["node"]),
            to,
            "it arrives where it was sent to"
        );
        let before = self.arrived.insert(id, copy);
        assert!(
            before.is_none_or(|before| before < copy),
            "a copy is what comes later"
        );
        for (name, component) in vector.as_object().expect("a vector") {
            assert!(
                expect_u64(&line["vector"][name]) >= expect_u64(component),
                "a receive knows what its send knew"
            );
        }
    }

    fn check_clock_tick(&mut self, line: &Value) {
        let node = expect_str(&line["node"]).to_string();
        let vector = line["vector"].clone();
        let lamport = expect_u64(&line["lamport"]);
        let own = |v: &Value| expect_u64(&v[node.as_str()]);
        if let Some(old) = self.vectors.get(&node) {
            assert_eq!(own(&vector), own(old) + 1, "the own component rises by one");
            for (name, component) in old.as_object().expect("a vector") {
                assert!(
                    expect_u64(&vector[name]) >= expect_u64(component),
                    "no component falls"
                );
            }
            assert!(lamport > self.lamports[&node], "Lamport stamps rise");
        } else {
            assert_eq!(own(&vector), 1);
        }
        self.vectors.insert(node.clone(), vector);
        self.lamports.insert(node, lamport);
    }
}

/// Asserts that every message was received or dropped, is in transit, or is queued at a process.
fn assert_no_message_vanishes(run: &Run, checker: &ContractChecker, context: &str) {
    let frame = run.frame();
    let in_flight: BTreeSet<u64> = frame
        .in_flight
        .iter()
        .filter_map(|f| f.message)
        .map(u64::from)
        .collect();
    let missing = checker
        .sent
        .keys()
        .filter(|id| !checker.ended.contains_key(id) && !in_flight.contains(id))
        .count();
    let waiting: usize = frame.processes.iter().map(|p| p.waiting as usize).sum();
    assert!(
        missing <= waiting,
        "{context}: {missing} messages are nowhere, {waiting} wait"
    );
}

fn assert_contract(run: &Run, context: &str) {
    let clock_labs = ["vector-clocks", "total-order", "causal-multicast"];
    let clock_lab = clock_labs.contains(&run.scenario().lab.spec().id);
    let mut checker = ContractChecker {
        is_clock_lab: clock_lab,
        ..ContractChecker::default()
    };
    for (index, line) in parsed_trace_lines(run).iter().enumerate() {
        let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
            checker.check_line(index, line)
        }));
        assert!(outcome.is_ok(), "{context}: {line}");
    }
    if !checker.has_reliable_links {
        assert_no_message_vanishes(run, &checker, context);
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn built_in_scenarios_keep_the_contract() {
    for lab in LABS {
        for builtin in lab.spec().scenarios {
            assert_contract(&run(parse_scenario(&builtin.json())), builtin.id);
        }
    }
}

#[test]
fn random_scenarios_keep_the_contract() {
    for seed in 0..scaled_cases(200) {
        assert_contract(
            &run(parse_scenario(&random_scenario_json(
                seed,
                ALL_FEATURES,
                "",
            ))),
            &format!("seed {seed}"),
        );
    }
}

#[test]
fn scenarios_of_broken_implementations_keep_the_contract() {
    for seed in 0..scaled_cases(20) {
        assert_contract(
            &run(parse_scenario(&random_scenario_json(
                seed,
                ALL_FEATURES,
                "\"no-merge\"",
            ))),
            &format!("seed {seed}"),
        );
    }
}

#[test]
fn a_lost_message_is_dropped_in_the_middle_third_of_its_flight() {
    let text = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":30,"loss":1},"until_ms":100,
        "acts":[{"at_ms":1,"act":{"request":{"node":"P1","op":"send","args":{"to":"P2"}}}}]}"#;
    let run = run(parse_scenario(text));
    let drop = parsed_trace_lines(&run)
        .into_iter()
        .find(|l| l["kind"] == "drop")
        .expect("it is lost");
    assert_eq!(drop["data"]["reason"], "loss");
    assert!(
        (11_000..=21_000).contains(&expect_u64(&drop["at_us"])),
        "in the middle third of its way: {drop}"
    );
}
