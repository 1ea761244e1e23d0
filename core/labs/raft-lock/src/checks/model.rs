//! The sequential model of the service: one lock table that executes the committed commands in
//! order, each once.
//!
//! It shares no code with the state machine. It takes only the choice of victims from there, and
//! says whether the deadlock policy allows that choice.

use crate::protocol::locks::{Age, DeadlockPolicy, Grants, LockEffectKind, LockSettings};
use crate::protocol::{AppliedEntry, Command, CommandId, Index, Mode, Outcome};
use lightcone_base::shared_map::{SharedMap, SharedSet};
use lightcone_lab_common::digest_map::DigestMap;
use lightcone_trace::{NodeId, RecordId};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// A holder or a waiter.
#[derive(Clone, Copy, Debug)]
pub(super) struct Claim {
    pub(super) client: NodeId,
    pub(super) mode: Mode,
    /// The fencing token. It is 0 for a waiter, as is `count`.
    pub(super) token: u32,
    /// The number of acquisitions not yet released.
    pub(super) count: u32,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ModelLock {
    pub(super) holders: Vec<Claim>,
    pub(super) queue: Vec<Claim>,
}

impl ModelLock {
    fn holder(&self, client: NodeId) -> Option<&Claim> {
        self.holders.iter().find(|claim| claim.client == client)
    }

    /// The holders and earlier waiters that conflict with a client's queued request.
    fn blockers(&self, client: NodeId) -> impl Iterator<Item = NodeId> {
        let position = self.queue.iter().position(|claim| claim.client == client);
        position.into_iter().flat_map(move |position| {
            let is_exclusive = self.queue[position].mode == Mode::Exclusive;
            let ahead = self.holders.iter().chain(&self.queue[..position]);
            ahead
                .filter(move |claim| is_exclusive || claim.mode == Mode::Exclusive)
                .map(|claim| claim.client)
                .filter(move |other| *other != client)
        })
    }
}

/// An acquire or a release that the model has executed.
#[derive(Clone, Debug)]
pub(super) struct Executed {
    pub(super) serial: u32,
    pub(super) command: Rc<Command>,
    pub(super) record: RecordId,
    pub(super) at_us: u64,
    /// A later grant replaces `Queued`.
    pub(super) outcome: Outcome,
}

/// An entry whose command, or a later one from the same client, was executed before.
#[derive(Clone, Copy, Debug)]
pub(super) struct Duplicate {
    pub(super) serial: u32,
    pub(super) index: Index,
    pub(super) record: RecordId,
    /// The serial number and the record of the client's last command before this entry.
    pub(super) previous: (u32, RecordId),
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Transaction {
    age: Age,
    pub(super) since_us: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ModelClient {
    /// The number of its latest session.
    pub(super) session: u32,
    has_expired: bool,
    /// `None` while it neither holds nor awaits a lock.
    pub(super) transaction: Option<Transaction>,
    /// The locks that it holds or awaits.
    claims: SharedSet<Rc<str>>,
    pub(super) grants: Grants,
    pub(super) last_command: Option<Executed>,
    pub(super) last_duplicate: Option<Duplicate>,
    pub(super) last_abort: Option<RecordId>,
}

impl ModelClient {
    /// The acquire that is waiting in a queue.
    pub(super) fn waiting(&self) -> Option<&Executed> {
        let last = self.last_command.as_ref();
        last.filter(|last| last.outcome == Outcome::Queued && self.transaction.is_some())
    }
}

/// What the state machine did with an entry that the model does not allow.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Deviations {
    /// The client whose duplicate granted, queued or released a lock.
    pub(super) executed_again: Option<NodeId>,
    /// The first client that was aborted against the deadlock policy.
    pub(super) needless_victim: Option<NodeId>,
}

/// The client, mode, token and count of each lock's holders and waiters.
pub(super) type TableRows = DigestMap<Rc<str>, Vec<(NodeId, Mode, u32, u32)>>;

#[derive(Clone, Debug, Default)]
pub(super) struct LockModel {
    locks: SharedMap<Rc<str>, ModelLock>,
    pub(super) rows: TableRows,
    pub(super) clients: BTreeMap<NodeId, ModelClient>,
    last_token: u32,
}

impl LockModel {
    /// Executes the next committed entry, which the given record applies first.
    pub(super) fn execute(
        &mut self,
        rules: &LockSettings,
        applied: &AppliedEntry,
        record: RecordId,
        at_us: u64,
    ) -> Deviations {
        let mut deviations = Deviations::default();
        let command = &applied.entry.command;
        match **command {
            Command::Noop | Command::Configure(_) | Command::Withdraw { .. } => {}
            Command::Register { client, session } => self.open_session(client, session),
            Command::Expire { client, session } => {
                if !self.has_ended(client, session) {
                    self.client(client).has_expired = true;
                    self.end_transaction(client);
                }
            }
            Command::Acquire { call, .. } | Command::Release { call, .. } => {
                if self.admit(call, applied.index, record) {
                    let outcome = self.run(rules, applied, at_us);
                    self.client(call.client).last_command = Some(Executed {
                        serial: call.serial,
                        command: Rc::clone(command),
                        record,
                        at_us,
                        outcome,
                    });
                } else if !applied.effects.is_empty() {
                    // Follow the state machine, so that other rules do not report the same fault.
                    deviations.executed_again = Some(call.client);
                    self.run(rules, applied, at_us);
                }
            }
        }

        // One abort has an effect for each of the victim's claims.
        let mut victims = BTreeSet::new();
        for effect in applied.effects.iter() {
            if effect.kind == LockEffectKind::Aborted && victims.insert(effect.client) {
                if !self.may_abort(rules.policy, command, effect.client) {
                    deviations.needless_victim.get_or_insert(effect.client);
                }
                self.client(effect.client).last_abort = Some(record);
                self.end_transaction(effect.client);
            }
        }
        deviations
    }

    fn client(&mut self, client: NodeId) -> &mut ModelClient {
        self.clients.entry(client).or_default()
    }

    /// Whether a session has expired or been replaced.
    pub(super) fn has_ended(&self, client: NodeId, session: u32) -> bool {
        self.clients.get(&client).is_some_and(|known| {
            session < known.session || (session == known.session && known.has_expired)
        })
    }

    /// Updates what replies are compared with, after a client's claim has changed.
    fn publish(&mut self, client: NodeId, name: &Rc<str>) {
        let lock = self.locks.get(name);
        let holders = lock.map_or_default(|lock| &lock.holders[..]);
        for client in holders.iter().map(|claim| claim.client).chain([client]) {
            let grant = lock.and_then(|lock| lock.holder(client));
            let grants = &mut self.clients.entry(client).or_default().grants;
            grants.set(name, grant.map(|claim| (claim.token, claim.count)));
        }
        let rows = lock.map(|lock| {
            let claims = lock.holders.iter().chain(&lock.queue);
            Vec::from_iter(claims.map(|c| (c.client, c.mode, c.token, c.count)))
        });
        self.rows.set(name, rows);
    }

    fn open_session(&mut self, client: NodeId, session: u32) {
        let known = self.client(client);
        if session > known.session {
            known.session = session;
            known.has_expired = false;
            self.end_transaction(client);
        }
    }

    /// Whether a command is new and belongs to an open session.
    fn admit(&mut self, call: CommandId, index: Index, record: RecordId) -> bool {
        // A client's first session needs no registration.
        self.open_session(call.client, 1);
        let known = self.client(call.client);
        if let Some(last) = &known.last_command
            && call.serial <= last.serial
        {
            known.last_duplicate = Some(Duplicate {
                serial: call.serial,
                index,
                record,
                previous: (last.serial, last.record),
            });
            return false;
        }
        call.session == known.session && !known.has_expired
    }

    fn run(&mut self, rules: &LockSettings, applied: &AppliedEntry, at_us: u64) -> Outcome {
        match &*applied.entry.command {
            Command::Acquire {
                call,
                resource,
                mode,
            } => {
                let known = self.client(call.client);
                known.transaction.get_or_insert(Transaction {
                    age: rules.age(call.client, applied.index),
                    since_us: at_us,
                });
                known.claims.insert(Rc::clone(resource));
                let outcome = self.acquire(call.client, resource, *mode);
                self.publish(call.client, resource);
                outcome
            }
            Command::Release { call, resource } => {
                let outcome = self.release(rules, call.client, resource);
                self.publish(call.client, resource);
                outcome
            }
            _ => unreachable!("clients only acquire and release"),
        }
    }

    fn acquire(&mut self, client: NodeId, name: &Rc<str>, mode: Mode) -> Outcome {
        let lock = self
            .locks
            .get_or_insert_with(Rc::clone(name), ModelLock::default);
        let own = lock.holders.iter_mut().find(|claim| claim.client == client);
        let position = match own {
            Some(own) if own.mode >= mode => {
                own.count += 1;
                return Outcome::Granted(own.token);
            }
            // An upgrade queues behind earlier upgrades, but ahead of all other waiters.
            Some(_) => {
                let is_upgrade = |waiter: &&Claim| lock.holder(waiter.client).is_some();
                lock.queue.iter().take_while(is_upgrade).count()
            }
            None => lock.queue.len(),
        };
        let waiter = Claim {
            client,
            mode,
            token: 0,
            count: 0,
        };
        lock.queue.insert(position, waiter);
        self.grant_waiters(name);
        match self.locks.get(name).and_then(|lock| lock.holder(client)) {
            Some(own) if own.mode == mode => Outcome::Granted(own.token),
            _ => Outcome::Queued,
        }
    }

    fn release(&mut self, rules: &LockSettings, client: NodeId, name: &Rc<str>) -> Outcome {
        let mut holders = (self.locks.get_mut(name).into_iter()).flat_map(|lock| &mut lock.holders);
        let Some(own) = holders.find(|claim| claim.client == client) else {
            return Outcome::NotHeld;
        };
        if rules.counted_release && own.count > 1 {
            own.count -= 1;
            return Outcome::Kept(own.count);
        }
        self.remove_claim(client, name);
        Outcome::Released
    }

    fn end_transaction(&mut self, client: NodeId) {
        for name in self.client(client).claims.clone().iter() {
            self.remove_claim(client, name);
            self.publish(client, name);
        }
    }

    fn remove_claim(&mut self, client: NodeId, name: &Rc<str>) {
        let known = self.client(client);
        known.claims.remove(name);
        if known.claims.is_empty() {
            known.transaction = None;
        }
        let lock = self.locks.get_mut(name).expect("a claimed lock exists");
        lock.holders.retain(|claim| claim.client != client);
        lock.queue.retain(|claim| claim.client != client);
        self.grant_waiters(name);
    }

    /// Grants a lock to the waiters at the front of its queue, until one is blocked.
    fn grant_waiters(&mut self, name: &Rc<str>) {
        let lock = self.locks.get_mut(name).expect("a claimed lock exists");
        while let Some(&Claim { client, mode, .. }) = lock.queue.first()
            && lock.blockers(client).next().is_none()
        {
            lock.queue.remove(0);
            self.last_token += 1;
            let token = self.last_token;
            // An upgrade replaces the shared grant, and counts as another acquisition.
            let count = lock.holder(client).map_or(1, |shared| shared.count + 1);
            lock.holders.retain(|claim| claim.client != client);
            lock.holders.push(Claim {
                client,
                mode,
                token,
                count,
            });
            if let Some(last) = &mut self.clients.entry(client).or_default().last_command
                && last.outcome == Outcome::Queued
            {
                last.outcome = Outcome::Granted(token);
            }
        }
        if lock.holders.is_empty() {
            self.locks.remove(name);
        }
    }

    /// A client without a transaction counts as the youngest.
    fn age(&self, client: NodeId) -> Age {
        let known = self.clients.get(&client);
        let transaction = known.and_then(|known| known.transaction);
        transaction.map_or(Age::SinceEntry(Index::MAX), |transaction| transaction.age)
    }

    /// The clients that a client waits for.
    fn blockers(&self, client: NodeId) -> impl Iterator<Item = NodeId> {
        let claims = self.clients.get(&client).map(|known| &known.claims);
        let names = claims.into_iter().flat_map(SharedSet::iter);
        let locks = names.filter_map(|name| self.locks.get(name));
        locks.flat_map(move |lock| lock.blockers(client))
    }

    /// Whether the deadlock policy allows `command`, which has been executed, to abort `victim`.
    fn may_abort(&self, policy: DeadlockPolicy, command: &Command, victim: NodeId) -> bool {
        let age = self.age(victim);
        match (policy, command) {
            (DeadlockPolicy::Detect, _) => self.is_in_cycle(victim, age),
            (DeadlockPolicy::WaitDie, Command::Acquire { call, .. }) => {
                victim == call.client && self.blockers(victim).any(|other| self.age(other) < age)
            }
            (DeadlockPolicy::WoundWait, Command::Acquire { call, .. }) => {
                self.age(call.client) < age && self.blockers(call.client).any(|c| c == victim)
            }
            (DeadlockPolicy::Timeout, Command::Withdraw { call }) => {
                call.client == victim && self.blockers(victim).next().is_some()
            }
            _ => false,
        }
    }

    /// Whether `client` is in a cycle of the wait-for graph with no transaction younger than
    /// `youngest`.
    pub(super) fn is_in_cycle(&self, client: NodeId, youngest: Age) -> bool {
        let mut reached = BTreeSet::new();
        let mut stack = vec![client];
        while let Some(from) = stack.pop() {
            for to in self.blockers(from) {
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
