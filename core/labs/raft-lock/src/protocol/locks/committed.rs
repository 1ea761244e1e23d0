//! The lock table as an observer of the whole cluster sees it.

use super::{LockSettings, LockTable};
use crate::protocol::client::HeldLocks;
use crate::protocol::{AppliedEntry, Entry, Index};
use lightcone_base::sort::sort;
use lightcone_trace::NodeId;

/// The result of all entries that any server has applied.
#[derive(Clone, Default)]
pub(crate) struct CommittedLocks {
    pub(crate) table: LockTable,
    entries: Vec<Entry>,
}

impl CommittedLocks {
    pub(crate) fn index(&self) -> Index {
        self.entries.len() as Index
    }

    /// Applies an entry if it is new, and returns whether it is applied for the first time.
    pub(crate) fn apply(&mut self, rules: &LockSettings, applied: &AppliedEntry) -> bool {
        let position = applied.index as usize - 1;
        // Only a leader records metrics.
        let is_leader = applied.metrics.is_some();
        if let Some(known) = self.entries.get(position) {
            if !is_leader || *known == applied.entry {
                return false;
            }
            // A broken protocol has replaced a committed entry. Clients get their answers from the
            // new history.
            self.entries.truncate(position);
            self.table = LockTable::default();
            for (index, entry) in (1..).zip(&self.entries) {
                self.table.apply(rules, index, &entry.command);
            }
        } else if position > self.entries.len() {
            // This server continues the history that was replaced.
            return is_leader;
        }

        self.table
            .apply(rules, applied.index, &applied.entry.command);
        self.entries.push(applied.entry.clone());
        true
    }

    pub(crate) fn holds(&self, client: NodeId, lock: &str) -> bool {
        self.table
            .resources
            .get(lock)
            .is_some_and(|lock| lock.holder(client).is_some())
    }

    /// The locks that a client believes it holds, but does not.
    pub(crate) fn not_held<'a>(&self, client: NodeId, believed: &'a HeldLocks) -> Vec<&'a str> {
        // Both are in the order of the locks' names, so one pass shows that nothing is lost.
        let session = self.table.sessions.get(&client);
        let mut held = session.iter().flat_map(|session| session.grants.keys());
        if believed.keys().all(|name| held.any(|lock| lock == name)) {
            return Vec::new();
        }
        let names = believed.keys().map(|name| &**name);
        names.filter(|name| !self.holds(client, name)).collect()
    }

    /// The clients that a client waits for in a lock's queue.
    pub(crate) fn blockers(&self, client: NodeId, lock: &str) -> Option<Vec<NodeId>> {
        let lock = self.table.resources.get(lock)?;
        let position = lock
            .queue
            .iter()
            .position(|waiter| waiter.client == client)?;
        let mut blockers: Vec<NodeId> = lock
            .blockers(position, client, lock.queue[position].mode)
            .collect();
        sort(&mut blockers);
        blockers.dedup();
        Some(blockers)
    }
}
