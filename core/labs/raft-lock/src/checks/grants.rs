//! Checks for locks: mutual exclusion, exactly-once commands, reads, aborts and durability of
//! grants.

use super::model::LockModel;
use super::{AppliedCursor, applied_entry, effect_text};
use crate::protocol::locks::{DeadlockPolicy, LockEffect, LockEffectKind};
use crate::protocol::{
    ClientReply, Command, Ctx, Index, Message, Mode, Note, Outcome, RaftLock, most_applied_server,
};
use lightcone_lab_common::exclusion::{GrantError, Holder, LockTracker};
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// An exclusive lock has no other holder until that grant is released, aborted or expired.
#[derive(Clone, Debug, Default)]
pub(super) struct LockExclusion {
    cursor: AppliedCursor,
    locks: LockTracker<Rc<str>>,
}

impl LockExclusion {
    fn apply(&mut self, ctx: &Ctx, id: RecordId, effect: &LockEffect) -> Option<RuleViolation> {
        let LockEffect {
            client: grantee,
            serial,
            token,
            ref resource,
            ..
        } = *effect;
        match effect.kind {
            LockEffectKind::Queued => {}
            // A release ends only grants that were requested before it.
            LockEffectKind::Released => self.locks.release(resource, grantee, serial),
            // An effect with a token ends a grant, whenever it was requested. One without a token
            // ends no grant.
            LockEffectKind::Aborted | LockEffectKind::Expired if token > 0 => {
                self.locks.release(resource, grantee, u32::MAX)
            }
            LockEffectKind::Aborted | LockEffectKind::Expired => {}
            LockEffectKind::Granted => {
                let holder = Holder {
                    who: grantee,
                    shared: effect.mode == Mode::Shared,
                    serial,
                    since: id,
                };
                let error = self.locks.grant(Rc::clone(resource), holder, token)?;
                let grantee = ctx.name(grantee);
                return Some(match error {
                    GrantError::Clash(other) => {
                        let other_mode = if other.shared {
                            Mode::Shared
                        } else {
                            Mode::Exclusive
                        };
                        let own_mode = effect.mode.name();
                        let other_mode = other_mode.name();
                        let other_name = ctx.name(other.who);
                        let explain = format!(
                            "{grantee} is granted {resource} in {own_mode} mode while \
                             {other_name} holds it in {other_mode} mode.",
                            resource = quote_name(resource)
                        );
                        RuleViolation {
                            explain,
                            events: vec![other.since, id],
                        }
                    }
                    GrantError::Token(last) => {
                        let explain = format!(
                            "{grantee} is given token {token}, but token {last} has already been \
                             issued."
                        );
                        RuleViolation {
                            explain,
                            events: vec![id],
                        }
                    }
                });
            }
        }
        None
    }
}

impl Check<RaftLock> for LockExclusion {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let applied = self.cursor.advance(cx, record)?;
        // Apply every effect, even after a violation, so that the tracker stays up to date.
        let violations: Vec<RuleViolation> = applied
            .effects
            .iter()
            .filter_map(|e| self.apply(cx.ctx, id, e))
            .collect();
        violations.into_iter().next()
    }
}

/// A command takes effect at most once, and never after a later command from the same client.
#[derive(Clone, Debug, Default)]
pub(super) struct ExactlyOnce {
    cursor: AppliedCursor,
    /// Serial number and record of each client's last command that took effect.
    last_executed: BTreeMap<NodeId, (u32, RecordId)>,
}

impl Check<RaftLock> for ExactlyOnce {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let applied = self.cursor.advance(cx, record)?;
        let call = match &*applied.entry.command {
            Command::Acquire { call, .. } | Command::Release { call, .. } => *call,
            _ => return None,
        };
        let took_effect = applied
            .effects
            .iter()
            .any(|effect| (effect.client, effect.serial) == (call.client, call.serial));
        if !took_effect {
            return None;
        }
        let previous = self.last_executed.insert(call.client, (call.serial, id));
        let (last, record_id) = previous.filter(|(last, _)| *last >= call.serial)?;
        let name = cx.ctx.name(call.client);
        let explain = format!(
            "{name}'s command {} is executed at index {}, but its command {last} has already been \
             executed.",
            call.serial, applied.index
        );
        Some(RuleViolation {
            explain,
            events: vec![record_id, id],
        })
    }
}

/// A read of the lock table reflects all entries committed before it was requested.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadLinearizable {
    /// Each increase of the highest commit index on any server, with its record.
    commits: lightcone_base::shared_vec::SharedVec<(RecordId, Index)>,
}

impl Check<RaftLock> for ReadLinearizable {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        match record.kind {
            RecordKind::Deliver => {
                let commit = applied_entry(cx, record)?.commit;
                let last = self
                    .commits
                    .len()
                    .checked_sub(1)
                    .map_or(0, |last| self.commits.at(last).1);
                if commit > last {
                    self.commits.push((id, commit));
                }
                None
            }
            RecordKind::Reply => {
                let Some(Note::Replied(replied)) = cx.history.note(record) else {
                    return None;
                };
                let table = replied.table.as_ref()?;
                // The read must reflect the last commit before its request, `record.cause`.
                let earlier_commits = self
                    .commits
                    .partition_point(|(record_id, _)| *record_id < record.cause);
                let (record_id, commit) = *self.commits.get(earlier_commits.checked_sub(1)?)?;
                if table.index >= commit {
                    return None;
                }
                let name = cx.ctx.name(record.node);
                let explain = format!(
                    "Entry {commit} was committed before {name}'s read began, but the reply shows \
                     the locks as of entry {}.",
                    table.index
                );
                Some(RuleViolation {
                    explain,
                    events: vec![record_id, record.cause, id],
                })
            }
            _ => None,
        }
    }
}

/// A client is aborted only if the deadlock policy requires it, for example as the youngest member
/// of a cycle.
#[derive(Clone, Debug)]
pub(super) struct NoNeedlessAbort {
    cursor: AppliedCursor,
    model: LockModel,
    policy: DeadlockPolicy,
}

impl NoNeedlessAbort {
    pub(super) fn new(ctx: &Ctx) -> NoNeedlessAbort {
        NoNeedlessAbort {
            cursor: AppliedCursor::default(),
            model: LockModel::default(),
            policy: ctx.setup.locks.policy,
        }
    }

    /// Whether the deadlock policy allows `command` to abort `victim`.
    fn is_justified(&self, command: &Command, victim: NodeId) -> bool {
        let model = &self.model;
        match (self.policy, command) {
            (DeadlockPolicy::Detect, _) => model.is_in_cycle(victim, model.age(victim)),
            (
                DeadlockPolicy::WaitDie,
                Command::Acquire {
                    call,
                    resource,
                    mode,
                },
            ) => {
                let blockers = model.blockers(resource, call.client, *mode);
                victim == call.client
                    && blockers
                        .iter()
                        .any(|other| model.age(*other) < model.age(victim))
            }
            (
                DeadlockPolicy::WoundWait,
                Command::Acquire {
                    call,
                    resource,
                    mode,
                },
            ) => {
                let blocks = model
                    .blockers(resource, call.client, *mode)
                    .contains(&victim);
                blocks && model.age(victim) > model.age(call.client)
            }
            (DeadlockPolicy::Timeout, Command::Withdraw { call }) => call.client == victim,
            _ => false,
        }
    }
}

impl Check<RaftLock> for NoNeedlessAbort {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let applied = self.cursor.advance(cx, record)?;
        let command = &*applied.entry.command;
        self.model
            .begin_transaction(&cx.ctx.setup.locks, applied.index, command);
        let mut victims: BTreeSet<NodeId> = BTreeSet::new();
        let mut violation = None;
        for effect in applied.effects.iter() {
            // One abort can have several effects. Judge it at the first, before the model has
            // applied any of them.
            if effect.kind == LockEffectKind::Aborted {
                let is_new_victim = victims.insert(effect.client);
                if is_new_victim
                    && !self.is_justified(command, effect.client)
                    && violation.is_none()
                {
                    let name = cx.ctx.name(effect.client);
                    let explain =
                        format!("{name} is aborted needlessly at index {}.", applied.index);
                    violation = Some(RuleViolation {
                        explain,
                        events: vec![id],
                    });
                }
            }
            self.model.apply(effect);
        }
        violation
    }
}

/// A grant in the log.
#[derive(Clone, Debug)]
struct Grant {
    client: NodeId,
    resource: Rc<str>,
    serial: u32,
    /// The record in which the client learned of the grant.
    reported_at: Option<RecordId>,
}

/// A grant reported to a client lasts until the client releases it, is aborted or loses its lease.
#[derive(Clone, Debug, Default)]
pub(super) struct GrantsSurvive {
    cursor: AppliedCursor,
    /// Grants that have not ended, by token.
    grants: BTreeMap<u32, Grant>,
    /// The highest token issued so far.
    highest_token: u32,
}

impl GrantsSurvive {
    fn apply(&mut self, ctx: &Ctx, id: RecordId, effect: &LockEffect) -> Option<RuleViolation> {
        match effect.kind {
            LockEffectKind::Granted => {
                let client = effect.client;
                let serial = effect.serial;
                let resource = Rc::clone(&effect.resource);
                // An upgrade replaces the shared grant.
                self.grants
                    .retain(|_, g| g.client != client || g.resource != resource);
                self.grants.insert(
                    effect.token,
                    Grant {
                        client,
                        resource,
                        serial,
                        reported_at: None,
                    },
                );
                self.highest_token = self.highest_token.max(effect.token);
                None
            }
            LockEffectKind::Queued => None,
            LockEffectKind::Released => {
                let grant = self.grants.remove(&effect.token)?;
                let reported_at = grant.reported_at?;
                if effect.serial > grant.serial {
                    return None;
                }
                let explain = format!(
                    "{} with a stale request: it predates the grant with token {}, which the \
                     client knows about and has not given up.",
                    effect_text(ctx, effect),
                    effect.token
                );
                Some(RuleViolation {
                    explain,
                    events: vec![reported_at, id],
                })
            }
            LockEffectKind::Aborted | LockEffectKind::Expired => {
                self.grants.remove(&effect.token);
                None
            }
        }
    }
}

impl Check<RaftLock> for GrantsSurvive {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        match record.kind {
            RecordKind::Deliver => {
                let applied = self.cursor.advance(cx, record)?;
                // Apply every effect, even after a violation, so that `grants` stays up to date.
                let violations: Vec<RuleViolation> = applied
                    .effects
                    .iter()
                    .filter_map(|e| self.apply(cx.ctx, id, e))
                    .collect();
                violations.into_iter().next()
            }
            RecordKind::Receive if !cx.ctx.setup.servers.has(record.node) => {
                let message = cx.history.message(record)?;
                let Message::Answer {
                    answer: ClientReply::Outcome(Outcome::Granted(token)),
                    ..
                } = message
                else {
                    return None;
                };
                if let Some(grant) = self.grants.get_mut(token) {
                    grant.reported_at.get_or_insert(id);
                }
                let name = cx.ctx.name(record.node);
                let explain =
                    format!("{name} receives token {token}, which no applied entry has granted.");
                (*token > self.highest_token).then(|| RuleViolation {
                    explain,
                    events: vec![id],
                })
            }
            _ => None,
        }
    }

    fn settled(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        processes: &[ProcessView<'_, RaftLock>],
    ) -> Option<RuleViolation> {
        // Without a no-op, the commit index may still be unknown after all servers have restarted.
        // So check only a server that has applied every entry that this check has seen.
        let machine = &most_applied_server(processes)
            .filter(|server| server.applied >= self.cursor.index)?
            .machine;
        let is_still_held = |token: &u32, grant: &Grant| {
            machine
                .resources
                .get(&grant.resource)
                .is_some_and(|l| l.holders.iter().any(|h| h.token == *token))
        };
        let (token, grant) = self
            .grants
            .iter()
            .find(|(token, grant)| grant.reported_at.is_some() && !is_still_held(token, grant))?;
        let explain = format!(
            "{} was granted {} with token {token}. The grant is missing from the lock table, \
             although no entry released or revoked it.",
            cx.ctx.name(grant.client),
            quote_name(&grant.resource)
        );
        Some(RuleViolation {
            explain,
            events: grant.reported_at.into_iter().collect(),
        })
    }
}
