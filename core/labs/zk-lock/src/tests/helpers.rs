//! Helpers for building acts and comparing dialogues with the files in `golden/`.
//!
//! `UPDATE_EXPECT=1 cargo test` rewrites the files. Check any changes against the module
//! documentation. Most dialogues omit the first 500 ms, in which a leader is elected and sessions
//! are opened.

use super::{play, trace_lines};
use lightcone_engine::Run;
use lightcone_test_support::{TraceLine, json_items, json_string, timed_actions_json};
use std::collections::BTreeMap;

/// Which events a dialogue shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TranscriptScope {
    /// Messages between servers, starting at this time in milliseconds.
    Servers(u64),
    /// Messages to and from clients, plus one line per applied transaction with the resulting lock
    /// queue.
    Clients,
}

/// Acts with their times in milliseconds.
pub(super) type TimedActions<'a> = &'a [(u64, String)];

pub(super) fn run_actions(setup: &str, actions: TimedActions<'_>, until_ms: u64) -> Run {
    play(&format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"zk-lock\",\"network\":{{\"delay_ms\":10}},\"setup\":{{{setup}}},\
         \"acts\":[{}],\"until_ms\":{until_ms}}}",
        timed_actions_json(actions)
    ))
}

/// Runs the acts and compares the dialogue with `golden/NAME.txt`.
pub(super) fn run_golden(
    name: &str,
    scope: TranscriptScope,
    setup: &str,
    actions: TimedActions<'_>,
    until_ms: u64,
) -> Run {
    let run = run_actions(setup, actions, until_ms);
    lightcone_test_support::assert_golden(
        env!("CARGO_MANIFEST_DIR"),
        name,
        &transcript(&run, scope),
    );
    run
}

fn is_server(name: &str) -> bool {
    name.starts_with("zk")
}

fn transcript(run: &Run, scope: TranscriptScope) -> String {
    let mut queue = LockQueueModel::default();
    lightcone_test_support::transcript(run, |line| {
        let begin_us = match scope {
            TranscriptScope::Servers(ms) => ms * 1000,
            TranscriptScope::Clients => 499_000,
        };
        let text = match scope {
            TranscriptScope::Servers(_) => format_server_line(line),
            TranscriptScope::Clients => format_client_line(line, &mut queue),
        };
        let at_us = line.json["at_us"].as_u64()?;
        if at_us < begin_us {
            return None;
        }
        text
    })
}

fn is_ping(label: &str) -> bool {
    matches!(label, "ping" | "pong")
}

fn format_server_line(line: &TraceLine) -> Option<String> {
    let TraceLine {
        kind,
        node,
        label,
        data,
        ..
    } = line;
    match kind.as_str() {
        "timeout" | "receive" => None,
        "drop" if is_ping(label) => None,
        "send" if !is_server(node) => None,
        "send" => {
            let is_shown = |m: &serde_json::Value| {
                is_server(&json_string(&m["to"])) && !is_ping(&json_string(&m["label"]))
            };
            let sent: Vec<&serde_json::Value> =
                line.messages.iter().filter(|m| is_shown(m)).collect();
            let labels: Vec<String> = sent
                .iter()
                .map(|m| format!("{} {}", json_string(&m["to"]), json_string(&m["label"])))
                .collect();
            (!sent.is_empty()).then(|| format!("{node}→{}", labels.join("; ")))
        }
        "persist" => Some(format!("{node} {label}")),
        "deliver" => Some(format!("{node} ◆ {label}")),
        "state" if data.get("role").is_some() => Some(format!("{node} {label}")),
        "state" | "request" | "reply" => None,
        _ => line.default_text(),
    }
}

/// The lock queues, reconstructed from the transactions.
#[derive(Default)]
struct LockQueueModel {
    applied: u64,
    /// Maps each path to its data, which for a lock node is the client's name.
    nodes: BTreeMap<String, String>,
}

impl LockQueueModel {
    /// Applies a transaction and returns its line in the dialogue; `None` if it was applied before.
    fn apply(&mut self, line: &TraceLine) -> Option<String> {
        let index = line.data["index"].as_u64()?;
        if index <= self.applied {
            return None;
        }
        self.applied = index;
        let txn = &line.data["txn"];
        match json_string(&txn["type"]).as_str() {
            "create" => drop(
                self.nodes
                    .insert(json_string(&txn["path"]), json_string(&txn["content"])),
            ),
            "delete" => drop(self.nodes.remove(&json_string(&txn["path"]))),
            "closeSession" => json_items(&txn["deleted"])
                .for_each(|path| drop(self.nodes.remove(&json_string(path)))),
            _ => return Some(format!("◆ {}", line.label)),
        }
        let number = |path: &str| {
            path.rsplit(['-'])
                .next()
                .and_then(|n| n.parse::<u64>().ok())
        };
        let mut queue: Vec<(u64, &String)> = self
            .nodes
            .iter()
            .filter(|(path, _)| path.contains("lock-") || path.contains("read-"))
            .filter_map(|(path, client)| Some((number(path)?, client)))
            .collect();
        queue.sort_unstable();
        let queue: Vec<&str> = queue.iter().map(|(_, client)| client.as_str()).collect();
        Some(format!("◆ {}; queue: [{}]", line.label, queue.join(" ")))
    }
}

fn format_client_line(line: &TraceLine, queue: &mut LockQueueModel) -> Option<String> {
    let TraceLine {
        kind,
        node,
        label,
        data,
        ..
    } = line;
    match kind.as_str() {
        "timeout" | "receive" | "persist" => None,
        "drop"
            if is_ping(label)
                || is_server(&json_string(&data["from"]))
                    && is_server(&json_string(&data["to"])) =>
        {
            None
        }
        "deliver" => queue.apply(line),
        "send" => {
            let is_shown = |m: &serde_json::Value| {
                !(is_ping(&json_string(&m["label"]))
                    || is_server(node) && is_server(&json_string(&m["to"])))
            };
            let sent: Vec<&serde_json::Value> =
                line.messages.iter().filter(|m| is_shown(m)).collect();
            let labels: Vec<String> = sent
                .iter()
                .map(|m| format!("{} {}", json_string(&m["to"]), json_string(&m["label"])))
                .collect();
            (!sent.is_empty()).then(|| format!("{node}→{}", labels.join("; ")))
        }
        "state" if data.get("role").is_some() || data.get("event").is_some() => None,
        "state" => Some(format!("· {node} {label}")),
        "request" => Some(format!("{node} ? {label}")),
        _ => line.default_text(),
    }
}

/// A request to a client.
pub(super) fn client_request(client: u64, op: &str, args: &str) -> String {
    format!("{{\"request\":{{\"node\":\"c{client}\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}")
}

/// A request to acquire `/lock`.
pub(super) fn lock(client: u64) -> String {
    client_request(client, "lock", "")
}

/// A request to release `/lock`.
pub(super) fn unlock(client: u64) -> String {
    client_request(client, "unlock", "")
}

/// An act on one process.
pub(super) fn node_action(action: &str, node: &str) -> String {
    format!("{{\"{action}\":{{\"node\":\"{node}\"}}}}")
}

/// An act that blocks or unblocks a link and sets its delay.
pub(super) fn link(from: &str, is_shown: &str, blocked: bool, delay_ms: u64) -> String {
    format!(
        "{{\"link\":{{\"from\":\"{from}\",\"to\":\"{is_shown}\",\"blocked\":{blocked},\"delay_ms\":{delay_ms}}}}}"
    )
}

/// An act that partitions `side` from all other processes.
pub(super) fn partition(side: &[&str]) -> String {
    let side: Vec<String> = side.iter().map(|s| format!("\"{s}\"")).collect();
    format!("{{\"partition\":{{\"groups\":[[{}]]}}}}", side.join(","))
}

pub(super) fn heal() -> String {
    "{\"heal\":{}}".into()
}

/// All grants in order, formatted as `c1 /lock`.
pub(super) fn grants(run: &Run) -> Vec<String> {
    let granted = trace_lines(run)
        .into_iter()
        .filter(|l| l["data"]["lock"] == "granted");
    granted
        .map(|l| {
            format!(
                "{} {}",
                json_string(&l["node"]),
                json_string(&l["data"]["path"])
            )
        })
        .collect()
}

/// The results of a client's requests for one operation, in order.
pub(super) fn results(run: &Run, node: &str, op: &str) -> Vec<String> {
    let replies = trace_lines(run)
        .into_iter()
        .filter(|l| l["kind"] == "reply" && l["node"] == node);
    replies
        .filter(|l| l["data"]["op"] == op)
        .map(|l| json_string(&l["data"]["result"]))
        .collect()
}

pub(super) fn metric(run: &Run, name: &str) -> u64 {
    run.metrics()
        .into_iter()
        .find(|(metric_name, _)| *metric_name == name)
        .unwrap_or_else(|| panic!("no {name}"))
        .1
}
