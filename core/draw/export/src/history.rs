//! The clients' operations as a chronological history in JSON lines.
//!
//! - `start`: the initial value of a key. These lines come first.
//! - `invoke` and `return`: a request and its reply. Without a return, the operation may or may not
//!   have taken effect.
//! - `expire`: the end of a lock, at the time its commit is first applied.
//!
//! Locks expire when a lease or session ends, a transaction aborts, or a client releases them
//! inside a `work` operation. This is read from the trace's data, without depending on a lab. A
//! crashed client forgets what it has seen, so it continues in a new `session`, counted from 1.

use lightcone_base::json::JsonObject;
use lightcone_consistency::Fault;
use lightcone_engine::Run;
use lightcone_spec::Fields;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind, RequestAction};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The operation in which a client acquires and releases several locks.
const WORK_OPERATION: &str = "work";

/// All of a run's operations.
pub fn write(run: &Run) -> String {
    ClientHistory::of(run, run.trace().len()).text
}

/// The history of a prefix of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientHistory {
    /// A line for each call, return and expiry.
    pub text: String,
    /// The record of each line.
    pub records: Vec<RecordId>,
    /// Crashes, pauses and partitions. Line `n` has position `2n`; faults take the odd positions in
    /// between.
    pub faults: Vec<Fault>,
}

/// A crash, pause or partition that has not ended yet.
struct OpenFault {
    kind: RecordKind,
    node: NodeId,
    /// Its position in [`ClientHistory::faults`].
    index: usize,
}

impl ClientHistory {
    /// The history of the records before `end`.
    pub fn of(run: &Run, end: RecordId) -> ClientHistory {
        let trace = run.trace();
        let mut locks = LockTracker {
            lock_znodes: find_lock_znodes(run, end),
            ..LockTracker::default()
        };
        let mut history = ClientHistory::default();
        let mut open: Vec<OpenFault> = Vec::new();
        let mut crashes: BTreeMap<NodeId, u32> = BTreeMap::new();
        if end > 0 {
            for (key, value) in run.initial_contents().iter() {
                history.push_line(0, &start_line(key, value));
            }
        }
        for id in 0..end {
            let record = trace.record(id);
            let (kind, operation) = match record.kind {
                RecordKind::Request => ("invoke", id),
                RecordKind::Reply if let Some(request) = record.cause_id() => ("return", request),
                RecordKind::Deliver | RecordKind::State => {
                    for expiry in locks.apply_record(run, id) {
                        history.push_line(id, &expiry.json_line(record.at_us));
                    }
                    continue;
                }
                kind => {
                    if kind == RecordKind::Crash {
                        *crashes.entry(record.node).or_default() += 1;
                    }
                    history.track_fault(run, id, kind, &mut open);
                    continue;
                }
            };
            let name = &run.names()[usize::from(record.node)];
            if let Some(Action::Request(request)) = run.action_of(operation)
                && request.operation.name == WORK_OPERATION
            {
                locks.work_clients.insert(name.clone());
            }
            let mut o = JsonObject::new();
            o.text("type", kind).int("operation", operation);
            o.text("process", name);
            if let Some(crashes) = crashes.get(&record.node) {
                o.int("session", crashes + 1);
            }
            o.int("at_us", record.at_us);
            let line = o.raw("data", &data_with_defaults(run, id)).end() + "\n";
            history.push_line(id, &line);
        }
        history
    }

    fn push_line(&mut self, id: RecordId, line: &str) {
        self.text.push_str(line);
        self.records.push(id);
    }

    /// Starts or ends faults.
    fn track_fault(
        &mut self,
        run: &Run,
        id: RecordId,
        kind: RecordKind,
        open: &mut Vec<OpenFault>,
    ) {
        use RecordKind::{Crash, Heal, Partition, Pause, Restart, Resume};
        let node = run.trace().record(id).node;
        // The odd position between the last line so far and the next one.
        let position = (2 * self.records.len()).saturating_sub(1);
        let is_ended = |fault: &mut OpenFault| match (fault.kind, kind) {
            // A new partition replaces the previous one.
            (Partition, Heal | Partition) => true,
            // A crash also ends a pause.
            (Crash, Restart | Crash) | (Pause, Resume | Crash) => fault.node == node,
            _ => false,
        };
        for fault in open.extract_if(.., is_ended) {
            self.faults[fault.index].to = Some(position);
        }
        if matches!(kind, Crash | Pause | Partition) {
            open.push(OpenFault {
                kind,
                node,
                index: self.faults.len(),
            });
            let name = run
                .names()
                .get(usize::from(node))
                .map_or("", String::as_str);
            let label = match kind {
                Crash => format!("{name} down"),
                Pause => format!("{name} paused"),
                _ => "partition".into(),
            };
            self.faults.push(Fault {
                words: label,
                from: position,
                to: None,
            });
        }
    }
}

/// The line for a key's initial value.
fn start_line(key: &str, value: &str) -> String {
    let mut data = JsonObject::new();
    data.text("key", key).raw("value", value);
    let mut o = JsonObject::new();
    o.text("type", "start")
        .int("at_us", 0)
        .raw("data", &data.end());
    o.end() + "\n"
}

/// A record's data. For a request, omitted arguments are filled in with their defaults.
fn data_with_defaults(run: &Run, id: RecordId) -> String {
    let data = run.data(id);
    let Some(Action::Request(given)) = run.action_of(id) else {
        return data;
    };
    let written = |args: Fields| {
        let mut o = JsonObject::new();
        RequestAction {
            args,
            ..given.clone()
        }
        .write_data(run.names(), &mut o);
        o.end()
    };
    let before = written(given.args.clone());
    let after = written(given.args.with_defaults(given.operation.args));

    // Match without the closing brace, so that any fields after the request's stay in the data.
    let unclosed = |object: &str| object[..object.len() - 1].to_string();
    data.replacen(&unclosed(&before), &unclosed(&after), 1)
}

/// A lock that ended without a release operation in the history.
struct LockExpiry {
    process: String,
    resource: String,
    /// The lock's token; `None` matches any token.
    token: Option<u64>,
}

impl LockExpiry {
    fn json_line(&self, at_us: u64) -> String {
        let mut data = JsonObject::new();
        data.text("resource", &self.resource);
        if let Some(token) = self.token {
            data.int("token", token);
        }
        let mut o = JsonObject::new();
        o.text("type", "expire")
            .text("process", &self.process)
            .int("at_us", at_us)
            .raw("data", &data.end());
        o.end() + "\n"
    }
}

/// Tracks a replicated lock service, using the first server to apply each entry.
#[derive(Default)]
struct LockTracker {
    /// The zxid or log index of the last entry that any server has applied.
    last_applied: u64,
    /// Paths of the znodes that represent lock requests.
    lock_znodes: BTreeSet<String>,
    /// The owner and token of each lock znode that exists, by path.
    owners: BTreeMap<String, (String, u64)>,
    /// The client of each session.
    sessions: BTreeMap<u64, String>,
    /// Znodes released by their owners.
    released_znodes: BTreeSet<String>,
    /// Clients that have run `work`, and so may hold locks that their operations do not show.
    work_clients: BTreeSet<String>,
}

/// The znodes that clients report as their locks.
fn find_lock_znodes(run: &Run, end: RecordId) -> BTreeSet<String> {
    let states = (0..end).filter(|&id| run.trace().record(id).kind == RecordKind::State);
    states
        .filter_map(|id| {
            string_field(&record_json(run, id)?, "node").filter(|node| node.starts_with('/'))
        })
        .collect()
}

fn record_json(run: &Run, id: RecordId) -> Option<Value> {
    serde_json::from_str(&run.data(id)).ok()
}

fn string_field(value: &Value, key: &str) -> Option<String> {
    value.get(key)?.as_str().map(String::from)
}

impl LockTracker {
    /// The locks that end with a record.
    fn apply_record(&mut self, run: &Run, id: RecordId) -> Vec<LockExpiry> {
        let Some(data) = record_json(run, id) else {
            return Vec::new();
        };
        if run.trace().record(id).kind == RecordKind::State {
            if data["lock"] == "released" {
                self.released_znodes.extend(string_field(&data, "node"));
            }
            return Vec::new();
        }

        // Every server applies every entry. Count only the first, and skip the repeats.
        let number = data["zxid"].as_u64().or(data["index"].as_u64());
        let Some(number) = number.filter(|number| *number > self.last_applied) else {
            return Vec::new();
        };
        self.last_applied = number;
        match data.get("txn") {
            Some(txn) => self.apply_transaction(number, txn),
            None => data["effects"]
                .as_array()
                .into_iter()
                .flatten()
                .filter_map(|e| self.expiries_of_effect(e))
                .flatten()
                .collect(),
        }
    }

    /// The locks that a ZooKeeper transaction ends.
    fn apply_transaction(&mut self, zxid: u64, txn: &Value) -> Vec<LockExpiry> {
        let path = string_field(txn, "path");
        match (txn["type"].as_str(), path) {
            (Some("createSession"), _) => {
                self.sessions
                    .extend(txn["session"].as_u64().zip(string_field(txn, "client")));
                Vec::new()
            }
            (Some("create"), Some(path)) if self.lock_znodes.contains(&path) => {
                let owner = txn["ephemeral_owner"]
                    .as_u64()
                    .and_then(|session| self.sessions.get(&session));
                let client_name = || string_field(txn.get("by")?, "client");
                if let Some(owner) = owner.cloned().or_else(client_name) {
                    self.owners.insert(path, (owner, zxid));
                }
                Vec::new()
            }
            (Some("delete"), Some(path)) if !self.released_znodes.contains(&path) => {
                self.remove_znode(&path).into_iter().collect()
            }
            (Some("closeSession"), _) => {
                let deleted = txn["deleted"].as_array().into_iter().flatten();
                deleted
                    .filter_map(Value::as_str)
                    .filter_map(|path| self.remove_znode(path))
                    .collect()
            }
            _ => Vec::new(),
        }
    }

    fn remove_znode(&mut self, path: &str) -> Option<LockExpiry> {
        let (process, token) = self.owners.remove(path)?;
        let (resource, _) = path.rsplit_once('/')?;
        let resource = if resource.is_empty() { "/" } else { resource };
        Some(LockExpiry {
            process,
            resource: resource.into(),
            token: Some(token),
        })
    }

    /// The locks that an effect of a log entry ends, or `None` if it ends none. A client that is
    /// only waiting has no token, and so no lock to end.
    fn expiries_of_effect(&self, effect: &Value) -> Option<Vec<LockExpiry>> {
        let process = string_field(effect, "client_id")?;
        let resource = string_field(effect, "resource_id")?;
        let token = effect.get("token")?.as_u64().filter(|token| *token > 0)?;
        let has_run_work = self.work_clients.contains(&process);
        let ends = match effect.get("result")?.as_str()? {
            "expired" | "aborted" => true,
            "released" => has_run_work && effect.get("left").is_none(),
            _ => false,
        };
        if !ends {
            return None;
        }

        let end = |token| LockExpiry {
            process: process.clone(),
            resource: resource.clone(),
            token,
        };
        // During `work`, the lock's token may differ from the one an operation returned. End both
        // this token and whatever else the client holds there.
        let mut expiries = Vec::new();
        if has_run_work {
            expiries.push(end(None));
        }
        expiries.push(end(Some(token)));
        Some(expiries)
    }
}
