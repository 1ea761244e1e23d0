//! Checks for locks: mutual exclusion, exactly-once commands, aborts and durability of grants.

use super::replies::Service;
use super::{AppliedCursor, applied_entry, effect_text};
use crate::protocol::client::HeldLocks;
use crate::protocol::locks::{LockEffect, LockEffectKind};
use crate::protocol::note::{HeldLocksNote, LockChange};
use crate::protocol::{Ctx, Mode, Note, RaftLock};
use lightcone_base::shared_map::SharedMap;
use lightcone_lab_common::exclusion::{GrantError, Holder, LockTracker};
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{Check, CheckContext, RuleViolation, table_as};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::any::Any;
use std::collections::BTreeMap;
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
#[derive(Clone, Debug)]
pub(super) struct ExactlyOnce;

impl Check<RaftLock> for ExactlyOnce {
    fn observe_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, RaftLock>,
        _: RecordId,
        _: &Record,
    ) -> Option<RuleViolation> {
        let service = table_as::<Service>(table);
        // A duplicate that changes only a count of acquisitions shows in the next answer.
        let executed_again = service.executed.and_then(|entry| entry.executed_again);
        let client = executed_again.or(service.miscounted_client)?;
        let duplicate = service.model.clients[&client].last_duplicate?;
        let (last, executed_at) = duplicate.previous;
        let explain = format!(
            "{}'s command {} is executed at index {}, but its command {last} has already been \
             executed.",
            cx.ctx.name(client),
            duplicate.serial,
            duplicate.index
        );
        Some(RuleViolation {
            explain,
            events: vec![executed_at, duplicate.record],
        })
    }
}

/// A client is aborted only if the deadlock policy requires it, for example as the youngest member
/// of a cycle.
#[derive(Clone, Debug)]
pub(super) struct NoNeedlessAbort;

impl Check<RaftLock> for NoNeedlessAbort {
    fn observe_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        _: &Record,
    ) -> Option<RuleViolation> {
        let service = table_as::<Service>(table);
        let name = cx.ctx.name(service.executed?.needless_victim?);
        let index = service.cursor.index;
        Some(RuleViolation {
            explain: format!("{name} is aborted needlessly at index {index}."),
            events: vec![id],
        })
    }
}

/// The grants that a client knows about.
#[derive(Clone, Debug, Default)]
struct KnownGrants {
    held: HeldLocks,
    /// For each token, the record in which the client learned of it.
    reported_at: SharedMap<u32, RecordId>,
}

/// A grant reported to a client lasts until the client releases it, is aborted or loses its lease.
#[derive(Clone, Debug, Default)]
pub(super) struct GrantsSurvive {
    grants: BTreeMap<NodeId, KnownGrants>,
}

impl GrantsSurvive {
    /// Checks an effect of a duplicate command.
    fn on_duplicate(&self, ctx: &Ctx, id: RecordId, effect: &LockEffect) -> Option<RuleViolation> {
        let known = self.grants.get(&effect.client)?;
        let reported_at = *known.reported_at.get(&effect.token)?;
        (effect.kind == LockEffectKind::Released).then(|| RuleViolation {
            explain: format!(
                "{} with a stale request: it predates the grant with token {}, which the client \
                 knows about and has not given up.",
                effect_text(ctx, effect),
                effect.token
            ),
            events: vec![reported_at, id],
        })
    }

    /// Follows the locks that a client thinks it holds, and checks those that it has dropped.
    fn on_belief(
        &mut self,
        service: &Service,
        ctx: &Ctx,
        (id, record): (RecordId, &Record),
        belief: &HeldLocksNote,
    ) -> Option<RuleViolation> {
        let client = record.node;
        let known = self.grants.entry(client).or_default();
        let before = std::mem::replace(&mut known.held, belief.held.clone());
        let mut dropped = BTreeMap::new();
        for (resource, held) in before.entries_not_in(&belief.held) {
            let reported_at = known.reported_at.remove(&held.token);
            dropped.insert(held.token, (resource, reported_at.unwrap_or(id)));
        }
        // A grant whose count has changed is in both lists.
        for (_, held) in belief.held.entries_not_in(&before) {
            let reported_at = dropped.remove(&held.token).map_or(id, |(_, at)| at);
            known.reported_at.insert(held.token, reported_at);
        }
        if dropped.is_empty()
            || belief.change == LockChange::Released
            || service.has_lease_run_out(ctx, client, record.at_us)
        {
            return None;
        }

        let mut held = service.model.clients.get(&client)?.grants.values();
        let (token, &(resource, reported_at)) =
            held.find_map(|(token, _)| dropped.get_key_value(token))?;
        let explain = format!(
            "{} has to give up {} (token {token}), although no entry has released or revoked it.",
            ctx.name(client),
            quote_name(resource)
        );
        Some(RuleViolation {
            explain,
            events: vec![reported_at, id],
        })
    }
}

impl Check<RaftLock> for GrantsSurvive {
    fn observe_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        let service = table_as::<Service>(table);
        match record.kind {
            RecordKind::Deliver if service.executed?.executed_again.is_some() => {
                let mut effects = applied_entry(cx, record)?.effects.iter();
                effects.find_map(|effect| self.on_duplicate(cx.ctx, id, effect))
            }
            RecordKind::Crash => {
                self.grants.remove(&record.node);
                None
            }
            RecordKind::Receive | RecordKind::Timeout | RecordKind::Request
                if let Note::Believes(belief) = cx.history.note(record)? =>
            {
                self.on_belief(service, cx.ctx, (id, record), belief)
            }
            _ => None,
        }
    }
}
