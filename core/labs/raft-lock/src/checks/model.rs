//! An independent model of the lock table and the wait-for graph, built from the effects of applied
//! entries.

use crate::protocol::locks::{Age, LockEffect, LockEffectKind, LockSettings};
use crate::protocol::{Command, Index, Mode};
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// A holder or a waiter.
#[derive(Clone, Copy, Debug)]
pub(super) struct Claim {
    pub(super) client: NodeId,
    pub(super) mode: Mode,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ModelLock {
    pub(super) holders: Vec<Claim>,
    pub(super) queue: Vec<Claim>,
}

/// All locks, and the ages of the transactions.
#[derive(Clone, Debug, Default)]
pub(super) struct LockModel {
    pub(super) locks: BTreeMap<Rc<str>, ModelLock>,
    /// The age of each client's latest transaction.
    ages: BTreeMap<NodeId, Age>,
}

fn modes_conflict(one: Mode, two: Mode) -> bool {
    one == Mode::Exclusive || two == Mode::Exclusive
}

impl LockModel {
    /// Call before applying an entry's effects. An acquire starts a transaction if its client has
    /// no claims.
    pub(super) fn begin_transaction(
        &mut self,
        rules: &LockSettings,
        index: Index,
        command: &Command,
    ) {
        if let Command::Acquire { call, .. } = command
            && !self.locks.values().any(|l| {
                l.holders
                    .iter()
                    .chain(&l.queue)
                    .any(|c| c.client == call.client)
            })
        {
            self.ages.insert(call.client, rules.age(call.client, index));
        }
    }

    pub(super) fn age(&self, client: NodeId) -> Age {
        self.ages
            .get(&client)
            .copied()
            .unwrap_or(Age::SinceEntry(Index::MAX))
    }

    pub(super) fn apply(&mut self, effect: &LockEffect) {
        let lock = self.locks.entry(Rc::clone(&effect.resource)).or_default();
        let LockEffect {
            client,
            mode,
            token,
            ..
        } = *effect;
        let claim = Claim { client, mode };
        let remove_client = |claims: &mut Vec<Claim>| claims.retain(|c| c.client != client);
        match effect.kind {
            LockEffectKind::Granted => {
                remove_client(&mut lock.holders);
                remove_client(&mut lock.queue);
                lock.holders.push(claim);
            }
            LockEffectKind::Queued => {
                let holds = |client| lock.holders.iter().any(|h| h.client == client);
                // A waiter that already holds the lock is upgrading. It queues behind earlier
                // upgrades, but ahead of all other waiters.
                let upgrades = lock.queue.iter().take_while(|w| holds(w.client)).count();
                let position = if holds(client) {
                    upgrades
                } else {
                    lock.queue.len()
                };
                lock.queue.insert(position, claim);
            }
            LockEffectKind::Released => remove_client(&mut lock.holders),
            // An effect with a token ends a grant. One without a token concerns a waiter.
            LockEffectKind::Aborted | LockEffectKind::Expired if token > 0 => {
                remove_client(&mut lock.holders)
            }
            LockEffectKind::Aborted | LockEffectKind::Expired => remove_client(&mut lock.queue),
        }
        if lock.holders.is_empty() && lock.queue.is_empty() {
            self.locks.remove(&effect.resource);
        }
    }

    /// The clients that block a request. A request not yet queued is treated as the last in the
    /// queue.
    pub(super) fn blockers(&self, resource: &str, client: NodeId, mode: Mode) -> BTreeSet<NodeId> {
        let Some(lock) = self.locks.get(resource) else {
            return BTreeSet::new();
        };
        let position = lock
            .queue
            .iter()
            .position(|w| w.client == client)
            .unwrap_or(lock.queue.len());
        // Upgrades go ahead of all other waiters.
        let holds = |client| lock.holders.iter().any(|h| h.client == client);
        let before = lock.queue[..position]
            .iter()
            .filter(|w| !holds(client) || holds(w.client));
        let claims = lock.holders.iter().chain(before);
        claims
            .filter(|c| c.client != client && modes_conflict(c.mode, mode))
            .map(|c| c.client)
            .collect()
    }

    /// For each waiting client, the clients that block it.
    pub(super) fn wait_for_graph(&self) -> BTreeMap<NodeId, BTreeSet<NodeId>> {
        let mut graph: BTreeMap<NodeId, BTreeSet<NodeId>> = BTreeMap::new();
        for (resource, lock) in &self.locks {
            for waiter in &lock.queue {
                graph
                    .entry(waiter.client)
                    .or_default()
                    .extend(self.blockers(resource, waiter.client, waiter.mode));
            }
        }
        graph
    }

    /// Whether `client` is in a cycle whose other transactions all started at or before index
    /// `youngest`.
    pub(super) fn is_in_cycle(&self, client: NodeId, youngest: Age) -> bool {
        let graph = self.wait_for_graph();
        let mut reached = BTreeSet::new();
        let mut stack = vec![client];
        while let Some(from) = stack.pop() {
            for &to in graph.get(&from).into_iter().flatten() {
                if to == client {
                    return true;
                }
                if self.age(to) <= youngest && reached.insert(to) {
                    stack.push(to);
                }
            }
        }
        false
    }
}
