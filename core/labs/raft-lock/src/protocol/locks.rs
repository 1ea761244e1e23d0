//! The state machine: locks on named resources. It is deterministic, so all servers reach the same
//! state.
//!
//! Each resource has holders and a FIFO queue. A request is granted when it is first in the queue
//! and compatible with the holders, so a shared request waits behind a queued exclusive one. An
//! upgrade from shared to exclusive goes to the front. A transaction starts when a client that
//! neither holds nor awaits a lock requests one. The index of that entry is the transaction's age:
//! lower means older. The setting `timestamps` gives clients fixed ages instead.

pub(crate) mod committed;
pub(crate) mod deadlock;

use super::{Command, CommandId, Index};
use borsh::BorshSerialize;
use deadlock::WaitEdge;
use lightcone_base::shared_map::{SharedMap, SharedSet};
use lightcone_base::sort::{map_of, set_of};
use lightcone_lab_common::digest_map::DigestMap;
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

/// How a lock is held.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, strum::IntoStaticStr,
)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Mode {
    Shared,
    Exclusive,
}

impl Mode {
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Whether the two modes are compatible.
    pub(crate) fn is_compatible_with(self, other: Mode) -> bool {
        self == Mode::Shared && other == Mode::Shared
    }
}

/// How deadlocks are handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeadlockPolicy {
    /// Detects cycles and aborts the youngest transaction in each.
    Detect,
    /// An older requester waits; a younger requester is aborted.
    WaitDie,
    /// An older requester aborts the transactions that block it; a younger requester waits.
    WoundWait,
    /// Aborts a transaction that has waited too long.
    Timeout,
}

/// The state machine's configuration, identical on all servers.
#[derive(Clone, Debug)]
pub(crate) struct LockSettings {
    pub(crate) policy: DeadlockPolicy,
    /// The clients whose age is given.
    pub(crate) timestamps: BTreeMap<NodeId, u32>,
    pub(crate) no_dedupe: bool,
    pub(crate) holders_only_graph: bool,
    /// A release undoes one acquisition of a re-entrant lock instead of all of them.
    pub(crate) counted_release: bool,
    pub(crate) victim_outside_cycle: bool,
}

/// The age of a transaction. Lower is older.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Age {
    Timestamp(u32),
    SinceEntry(Index),
}

impl LockSettings {
    /// The age of a client's transaction that starts at an index.
    pub(crate) fn age(&self, client: NodeId, start: Index) -> Age {
        match self.timestamps.get(&client) {
            Some(timestamp) => Age::Timestamp(*timestamp),
            None => Age::SinceEntry(start),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum LockEffectKind {
    Granted,
    Queued,
    Released,
    Aborted,
    Expired,
}

impl LockEffectKind {
    /// The name in the trace format.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            LockEffectKind::Granted => "granted",
            LockEffectKind::Queued => "queued",
            LockEffectKind::Released => "released",
            LockEffectKind::Aborted => "aborted",
            LockEffectKind::Expired => "expired",
        }
    }
}

/// One change of the lock table.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct LockEffect {
    pub(crate) client: NodeId,
    pub(crate) serial: u32,
    pub(crate) resource: Rc<str>,
    pub(crate) kind: LockEffectKind,
    pub(crate) mode: Mode,
    /// The grant's fencing token, or 0 if there is no grant.
    pub(crate) token: u32,
}

/// What a client is told about its command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Outcome {
    /// Holds the fencing token.
    Granted(u32),
    Queued,
    Released,
    /// One acquisition was released, and this many remain.
    Kept(u32),
    /// The client tried to release a lock that it does not hold.
    NotHeld,
    /// The transaction was aborted and lost all its locks.
    Aborted,
    /// The session has ended and lost all its locks.
    Expired,
    Registered,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Holder {
    pub(crate) client: NodeId,
    pub(crate) serial: u32,
    pub(crate) mode: Mode,
    pub(crate) token: u32,
    /// Number of acquisitions not yet released.
    pub(crate) count: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Waiter {
    pub(crate) client: NodeId,
    pub(crate) serial: u32,
    pub(crate) mode: Mode,
    /// True if the client already holds the lock in shared mode.
    pub(crate) upgrade: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Resource {
    pub(crate) holders: Vec<Holder>,
    pub(crate) queue: VecDeque<Waiter>,
}

impl Resource {
    pub(crate) fn holder(&self, client: NodeId) -> Option<&Holder> {
        self.holders.iter().find(|h| h.client == client)
    }

    /// The queue position for a new request. Upgrades go ahead of other requests.
    fn queue_position(&self, upgrade: bool) -> usize {
        if upgrade {
            self.queue.iter().take_while(|w| w.upgrade).count()
        } else {
            self.queue.len()
        }
    }

    /// The clients that block a request at queue position `position`: incompatible holders and
    /// earlier waiters.
    pub(crate) fn blockers(
        &self,
        position: usize,
        client: NodeId,
        mode: Mode,
    ) -> impl Iterator<Item = NodeId> {
        let holders = self.holders.iter().map(|h| (h.client, h.mode));
        let earlier = self.queue.iter().take(position).map(|w| (w.client, w.mode));
        holders
            .chain(earlier)
            .filter(move |(other, m)| *other != client && !mode.is_compatible_with(*m))
            .map(|(other, _)| other)
    }

    fn can_grant_head(&self) -> bool {
        self.queue
            .front()
            .is_some_and(|w| self.blockers(0, w.client, w.mode).next().is_none())
    }
}

/// The token and acquisition count of each lock that a client holds.
pub(crate) type Grants = DigestMap<Rc<str>, (u32, u32)>;

/// The state machine's record of a client.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Session {
    /// The session number, which increases whenever the client opens a new session.
    pub(crate) number: u32,
    pub(crate) ended: bool,
    /// Serial number of the last command that took effect.
    pub(crate) serial: u32,
    /// The current status of that command.
    pub(crate) outcome: Outcome,
    /// The index at which the current transaction started; `None` if `claims` is empty.
    pub(crate) transaction_start: Option<Index>,
    /// The locks that the client holds or waits for.
    pub(crate) claims: SharedSet<Rc<str>>,
    /// Follows from the claims. It is kept because every reply lists it.
    #[borsh(skip)]
    pub(crate) grants: Grants,
}

/// The state machine's reply to a command of a client's current session.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(crate) struct CommandReply {
    pub(crate) client: NodeId,
    pub(crate) serial: u32,
    pub(crate) outcome: Outcome,
}

/// What a command did.
#[derive(Clone, Debug, Default)]
pub(crate) struct ApplyResult {
    pub(crate) effects: Vec<LockEffect>,
    pub(crate) reply: Option<CommandReply>,
    /// Members of the cycles that were broken, each with its victim first.
    pub(crate) cycles: Vec<Vec<NodeId>>,
}

/// The lock table.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub(crate) struct LockTable {
    pub(crate) resources: SharedMap<Rc<str>, Resource>,
    pub(crate) sessions: BTreeMap<NodeId, Session>,
    /// The last fencing token issued.
    pub(crate) last_token: u32,
    /// Number of cycles broken.
    pub(crate) deadlocks: u32,
    /// Number of transactions aborted.
    pub(crate) aborts: u32,
    /// The latest deadlock, saved for display because the entry that creates a cycle also breaks
    /// it.
    pub(crate) last_deadlock: Option<Rc<Deadlock>>,
}

/// The wait-for graph just before a cycle is broken.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Deadlock {
    /// The entry that closed the cycle.
    pub(crate) index: Index,
    pub(crate) victim: NodeId,
    /// The clients in the cycle. Includes the victim, except with `victim_outside_cycle`.
    pub(crate) members: Vec<NodeId>,
    pub(crate) edges: Vec<WaitEdge>,
    /// The index at which each client's transaction started.
    pub(crate) ages: BTreeMap<NodeId, Index>,
}

impl LockTable {
    /// Applies the command at an index.
    pub(crate) fn apply(
        &mut self,
        rules: &LockSettings,
        index: Index,
        command: &Command,
    ) -> ApplyResult {
        let mut result = ApplyResult::default();
        match command {
            Command::Noop | Command::Configure(_) => {}
            Command::Register { client, session } => self.register(*client, *session, &mut result),
            Command::Expire { client, session } => {
                let is_open = |s: &Session| s.number == *session && !s.ended;
                if self.sessions.get(client).is_some_and(is_open) {
                    self.remove_claims(
                        *client,
                        LockEffectKind::Expired,
                        Outcome::Expired,
                        &mut result,
                    );
                    self.session_entry(*client, *session).ended = true;
                }
            }
            Command::Withdraw { call } => {
                let is_queued =
                    |s: &Session| s.serial == call.serial && s.outcome == Outcome::Queued;
                if self.sessions.get(&call.client).is_some_and(is_queued) {
                    self.abort(call.client, &mut result);
                }
            }
            Command::Acquire {
                call,
                resource,
                mode,
            } => {
                let is_admitted = self.admit_command(rules, call, &mut result);
                if is_admitted {
                    let outcome = self.acquire(rules, index, call, resource, *mode, &mut result);
                    self.record_outcome(call, outcome, &mut result);
                }
            }
            Command::Release { call, resource } => {
                let is_admitted = self.admit_command(rules, call, &mut result);
                if is_admitted {
                    let outcome = self.release(rules, call, resource, &mut result);
                    self.record_outcome(call, outcome, &mut result);
                }
            }
        }

        // Only a change of the count has no effect.
        if let Command::Acquire { call, resource, .. } | Command::Release { call, resource } =
            command
        {
            self.update_grant(call.client, resource);
        }
        for effect in &result.effects {
            self.update_grant(effect.client, &effect.resource);
        }
        result
    }

    fn update_grant(&mut self, client: NodeId, name: &Rc<str>) {
        if let Some(record) = self.sessions.get_mut(&client) {
            let lock = (self.resources.get(name)).filter(|_| record.claims.contains(name));
            let holder = lock.and_then(|lock| lock.holder(client));
            let grant = holder.map(|holder| (holder.token, holder.count));
            record.grants.set(name, grant);
        }
    }

    pub(crate) fn grants(&self, client: NodeId, session: u32) -> Grants {
        self.sessions
            .get(&client)
            .filter(|record| record.number == session && !record.ended)
            .map_or_default(|record| record.grants.clone())
    }

    fn session_entry(&mut self, client: NodeId, session: u32) -> &mut Session {
        self.sessions.entry(client).or_insert_with(|| Session {
            number: session,
            ended: false,
            serial: 0,
            outcome: Outcome::Registered,
            transaction_start: None,
            claims: SharedSet::default(),
            grants: Grants::default(),
        })
    }

    /// Opens a client's session and ends its previous one.
    fn register(&mut self, client: NodeId, session: u32, result: &mut ApplyResult) {
        let record = self.session_entry(client, session);
        // A reply goes to the client's current session, so a late registration must get none.
        if record.number > session {
            return;
        }
        if record.number < session {
            self.remove_claims(client, LockEffectKind::Expired, Outcome::Expired, result);
            let record = self.session_entry(client, session);
            record.number = session;
            record.ended = false;
        }
        let outcome = if self.session_entry(client, session).ended {
            Outcome::Expired
        } else {
            Outcome::Registered
        };
        result.reply = Some(CommandReply {
            client,
            serial: 0,
            outcome,
        });
    }

    /// Records a command's serial number and returns true if it should take effect: its session is
    /// open and it is not a duplicate (§8). Otherwise sets the reply, if the client needs one.
    fn admit_command(
        &mut self,
        rules: &LockSettings,
        call: &CommandId,
        result: &mut ApplyResult,
    ) -> bool {
        let record = self.session_entry(call.client, call.session);
        if record.number != call.session || record.ended {
            // A client that has moved to another session no longer needs a reply.
            if record.number == call.session {
                result.reply = Some(CommandReply {
                    client: call.client,
                    serial: call.serial,
                    outcome: Outcome::Expired,
                });
            }
            return false;
        }

        if record.serial >= call.serial && !rules.no_dedupe {
            if record.serial == call.serial {
                result.reply = Some(CommandReply {
                    client: call.client,
                    serial: call.serial,
                    outcome: record.outcome,
                });
            }
            return false;
        }

        record.serial = record.serial.max(call.serial);
        true
    }

    fn record_outcome(&mut self, call: &CommandId, outcome: Outcome, result: &mut ApplyResult) {
        let record = self.session_entry(call.client, call.session);
        if record.serial == call.serial {
            record.outcome = outcome;
        }
        result.reply = Some(CommandReply {
            client: call.client,
            serial: call.serial,
            outcome,
        });
    }

    fn acquire(
        &mut self,
        rules: &LockSettings,
        index: Index,
        call: &CommandId,
        resource: &Rc<str>,
        mode: Mode,
        result: &mut ApplyResult,
    ) -> Outcome {
        let lock = self
            .resources
            .get_or_insert_with(Rc::clone(resource), Resource::default);

        // Re-entering a lock succeeds at once, unless it is an upgrade.
        let mut own_grants = lock.holders.iter_mut().filter(|h| h.client == call.client);
        if let Some(held) = own_grants.find(|h| h.mode == Mode::Exclusive || mode == Mode::Shared) {
            held.count += 1;
            return Outcome::Granted(held.token);
        }
        if lock.queue.iter().any(|w| w.client == call.client) {
            // Reachable only if a command takes effect twice.
            return Outcome::Queued;
        }

        let upgrade = lock.holder(call.client).is_some();
        let position = lock.queue_position(upgrade);
        let blockers = set_of(lock.blockers(position, call.client, mode));
        let record = self.session_entry(call.client, call.session);
        let age = rules.age(call.client, *record.transaction_start.get_or_insert(index));
        record.claims.insert(Rc::clone(resource));
        record.outcome = Outcome::Queued;

        let ungranted_effect = |kind| LockEffect {
            client: call.client,
            serial: call.serial,
            resource: Rc::clone(resource),
            kind,
            mode,
            token: 0,
        };
        if rules.policy == DeadlockPolicy::WaitDie
            && blockers.iter().any(|other| self.age(rules, *other) < age)
        {
            result
                .effects
                .push(ungranted_effect(LockEffectKind::Aborted));
            self.abort(call.client, result);
            return Outcome::Aborted;
        }

        // Enqueue before wounding, so that the freed locks do not go to requests behind this one.
        let lock = self
            .resources
            .get_or_insert_with(Rc::clone(resource), Resource::default);
        let waiter = Waiter {
            client: call.client,
            serial: call.serial,
            mode,
            upgrade,
        };
        lock.queue.insert(position, waiter);
        if rules.policy == DeadlockPolicy::WoundWait {
            let younger: Vec<NodeId> = blockers
                .iter()
                .copied()
                .filter(|other| self.age(rules, *other) > age)
                .collect();
            for other in younger {
                self.abort(other, result);
            }
        }
        self.grant_waiters(resource, result);

        let is_queued = self
            .resources
            .get(resource)
            .is_some_and(|l| l.queue.iter().any(|w| w.client == call.client));
        if is_queued {
            result
                .effects
                .push(ungranted_effect(LockEffectKind::Queued));
            if rules.policy == DeadlockPolicy::Detect {
                self.break_cycles(rules, index, call.client, result);
            }
        }

        // Read the outcome from the session, where a grant or an abort may have replaced `Queued`.
        self.sessions[&call.client].outcome
    }

    /// A client without a transaction counts as the youngest.
    fn age(&self, rules: &LockSettings, client: NodeId) -> Age {
        self.sessions
            .get(&client)
            .and_then(|s| s.transaction_start)
            .map_or(Age::SinceEntry(Index::MAX), |start| {
                rules.age(client, start)
            })
    }

    pub(crate) fn ages(&self) -> BTreeMap<NodeId, Index> {
        let sessions = self.sessions.iter();
        map_of(sessions.filter_map(|(client, s)| s.transaction_start.map(|age| (*client, age))))
    }

    /// Aborts the youngest member of each cycle until no cycle is left.
    fn break_cycles(
        &mut self,
        rules: &LockSettings,
        index: Index,
        newest_waiter: NodeId,
        result: &mut ApplyResult,
    ) {
        while let Some(mut cycle) = deadlock::find_cycle(
            &deadlock::wait_for_graph(self, rules.holders_only_graph),
            newest_waiter,
        ) {
            let mut victim = *cycle
                .iter()
                .max_by_key(|c| self.age(rules, **c))
                .expect("a cycle in the wait-for graph is never empty");
            if rules.victim_outside_cycle {
                let in_transaction = self
                    .sessions
                    .iter()
                    .filter(|(_, s)| s.transaction_start.is_some());
                victim = in_transaction
                    .max_by_key(|(client, _)| self.age(rules, **client))
                    .map_or(victim, |(client, _)| *client);
            }

            // Save the graph for display before the abort changes it.
            let members = cycle.clone();
            let edges = deadlock::wait_edges(self);
            let ages = self.ages();
            self.last_deadlock = Some(Rc::new(Deadlock {
                index,
                victim,
                members,
                edges,
                ages,
            }));

            cycle.retain(|c| *c != victim);
            cycle.insert(0, victim);
            result.cycles.push(cycle);
            self.deadlocks += 1;
            self.abort(victim, result);
        }
    }

    fn abort(&mut self, client: NodeId, result: &mut ApplyResult) {
        self.aborts += 1;
        self.remove_claims(client, LockEffectKind::Aborted, Outcome::Aborted, result);
    }

    fn release(
        &mut self,
        rules: &LockSettings,
        call: &CommandId,
        resource: &Rc<str>,
        result: &mut ApplyResult,
    ) -> Outcome {
        let Some(lock) = self.resources.get_mut(resource) else {
            return Outcome::NotHeld;
        };
        let Some(position) = lock.holders.iter().position(|h| h.client == call.client) else {
            return Outcome::NotHeld;
        };
        if rules.counted_release && lock.holders[position].count > 1 {
            lock.holders[position].count -= 1;
            return Outcome::Kept(lock.holders[position].count);
        }

        let Holder { mode, token, .. } = lock.holders.remove(position);
        let client = call.client;
        let serial = call.serial;
        // Releasing a lock also cancels a pending upgrade.
        lock.queue.retain(|w| w.client != client);
        let kind = LockEffectKind::Released;
        result.effects.push(LockEffect {
            client,
            serial,
            resource: Rc::clone(resource),
            kind,
            mode,
            token,
        });

        let record = self.session_entry(client, call.session);
        record.claims.remove(resource);
        if record.claims.is_empty() {
            record.transaction_start = None;
        }
        self.grant_waiters(resource, result);
        Outcome::Released
    }

    /// Removes all of a client's locks and queued requests.
    fn remove_claims(
        &mut self,
        client: NodeId,
        kind: LockEffectKind,
        outcome: Outcome,
        result: &mut ApplyResult,
    ) {
        let Some(record) = self.sessions.get_mut(&client) else {
            return;
        };
        let claims = std::mem::take(&mut record.claims);
        record.transaction_start = None;
        // An abort takes back an acquire. It does not change what a release has done.
        let is_acquire = matches!(record.outcome, Outcome::Queued | Outcome::Granted(_));
        if is_acquire || outcome == Outcome::Expired {
            record.outcome = outcome;
        }

        for resource in claims.iter() {
            let Some(lock) = self.resources.get_mut(resource) else {
                continue;
            };
            let mut push_effect = |serial, mode, token| {
                result.effects.push(LockEffect {
                    client,
                    serial,
                    resource: Rc::clone(resource),
                    kind,
                    mode,
                    token,
                });
            };
            for waiter in lock.queue.iter().filter(|w| w.client == client) {
                push_effect(waiter.serial, waiter.mode, 0);
            }
            for holder in lock.holders.iter().filter(|h| h.client == client) {
                push_effect(holder.serial, holder.mode, holder.token);
            }
            lock.queue.retain(|w| w.client != client);
            lock.holders.retain(|h| h.client != client);
        }

        for resource in claims.iter() {
            self.grant_waiters(resource, result);
        }
    }

    /// Grants requests from the front of the queue until one is blocked.
    fn grant_waiters(&mut self, resource: &Rc<str>, result: &mut ApplyResult) {
        let Some(lock) = self.resources.get_mut(resource) else {
            return;
        };
        while lock.can_grant_head() {
            let Waiter {
                client,
                serial,
                mode,
                ..
            } = lock
                .queue
                .pop_front()
                .expect("the waiter being granted is at the front of the queue");

            self.last_token += 1;
            let token = self.last_token;
            // An upgrade counts as another acquisition.
            let count = lock.holder(client).map_or(0, |h| h.count) + 1;
            lock.holders.retain(|h| h.client != client);
            lock.holders.push(Holder {
                client,
                serial,
                mode,
                token,
                count,
            });

            let resource = Rc::clone(resource);
            result.effects.push(LockEffect {
                client,
                serial,
                resource,
                kind: LockEffectKind::Granted,
                mode,
                token,
            });
            if let Some(record) = self.sessions.get_mut(&client)
                && record.serial == serial
            {
                record.outcome = Outcome::Granted(token);
            }
        }

        if lock.holders.is_empty() && lock.queue.is_empty() {
            self.resources.remove(resource);
        }
    }
}
