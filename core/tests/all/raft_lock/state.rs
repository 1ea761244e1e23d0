//! The state of a run of Raft, rebuilt from the lines of its trace without the lab's code.

use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

#[derive(Clone, Debug, Default)]
pub(super) struct Process {
    pub(super) is_down: bool,
    pub(super) is_paused: bool,
    pub(super) role: String,
    pub(super) term: u64,
    pub(super) commit: u64,
    /// The vote on its disk.
    pub(super) vote: Option<String>,
    /// The last term in which it has voted for itself since it started.
    pub(super) own_vote_term: Option<u64>,
    /// The term of each entry by its index. Those before a snapshot may be missing.
    pub(super) log: BTreeMap<u64, u64>,
    /// The replies to its vote requests: the voter, the reply's term, and whether it grants the vote.
    pub(super) replies: BTreeSet<(String, u64, bool)>,
}

impl Process {
    pub(super) fn leads(&self) -> bool {
        !self.is_down && self.role == "leader"
    }

    /// The term and the index of its last entry.
    pub(super) fn log_end(&self) -> (u64, u64) {
        let last = self.log.last_key_value();
        last.map_or((0, 0), |(index, term)| (*term, *index))
    }

    fn store(&mut self, data: &Value) {
        self.vote = data["voted_for"].as_str().map(String::from);
        if let Some(from) = data["from"].as_u64() {
            self.log.retain(|index, _| *index < from);
        }
        if let Some(index) = data["snapshot"]["index"].as_u64() {
            self.log.insert(index, number(&data["snapshot"]["term"]));
            self.commit = self.commit.max(index);
        }
        for entry in data["entries"].as_array().into_iter().flatten() {
            self.log.insert(number(&entry[0]), number(&entry[1]));
        }
    }
}

/// A client's place in a lock's table, as the committed entries give it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Claim {
    pub(super) is_held: bool,
    pub(super) is_shared: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct State {
    pub(super) processes: BTreeMap<String, Process>,
    /// By the lock and the client.
    pub(super) claims: BTreeMap<(String, String), Claim>,
    applied: u64,
}

pub(super) fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0)
}

pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().into()
}

impl State {
    pub(super) fn of(&self, name: &str) -> &Process {
        static UNBOOTED: LazyLock<Process> = LazyLock::new(Process::default);
        self.processes.get(name).unwrap_or(&UNBOOTED)
    }

    pub(super) fn servers(&self) -> impl Iterator<Item = &Process> {
        let all = self.processes.iter();
        all.filter_map(|(name, process)| name.starts_with('S').then_some(process))
    }

    pub(super) fn apply(&mut self, line: &Value) {
        let Some(name) = line["node"].as_str() else {
            return;
        };
        let data = &line["data"];
        let process = self.processes.entry(name.into()).or_default();
        match line["kind"].as_str().unwrap_or_default() {
            "crash" => {
                (process.is_down, process.is_paused, process.commit) = (true, false, 0);
                process.replies.clear();
                process.own_vote_term = None;
            }
            "pause" => process.is_paused = true,
            "resume" => process.is_paused = false,
            "boot" | "restart" => {
                (process.is_down, process.role) = (false, "follower".into());
                process.term = number(&data["term"]);
                process.store(data);
            }
            "persist" => process.store(data),
            "state" if data["role"].is_string() => {
                process.role = text(&data["role"]);
                process.term = number(&data["term"]);
                process.commit = number(&data["commit"]);
                if process.role == "candidate" {
                    process.own_vote_term = Some(process.term);
                }
            }
            "receive" => {
                process.commit = data["commit"].as_u64().unwrap_or(process.commit);
                if let Some(is_granted) = data["vote_granted"].as_bool()
                    && data["prevote"] == false
                {
                    let reply = (text(&line["peer"]), number(&data["term"]), is_granted);
                    process.replies.insert(reply);
                }
            }
            "deliver" => {
                process.commit = number(&data["commit"]);
                if number(&data["index"]) > self.applied {
                    self.applied = number(&data["index"]);
                    self.change_claims(&data["effects"]);
                }
            }
            _ => {}
        }
    }

    fn change_claims(&mut self, effects: &Value) {
        for effect in effects.as_array().into_iter().flatten() {
            let key = (text(&effect["resource_id"]), text(&effect["client_id"]));
            let is_held = effect["result"] == "granted";
            if !is_held && effect["result"] != "queued" {
                self.claims.remove(&key);
                continue;
            }
            let is_shared = effect["lock_type"] == "shared";
            self.claims.insert(key, Claim { is_held, is_shared });
        }
    }
}
