//! Compares the locks that clients think they hold with each other and with the state machine.

use super::AppliedCursor;
use crate::protocol::client::HeldLock;
use crate::protocol::client::HeldLocks;
use crate::protocol::locks::LockEffectKind;
use crate::protocol::{Note, RaftLock, as_client, most_applied_server};
use lightcone_base::sort::set_of;
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleViolation};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;

/// The locks that one client thinks it holds.
#[derive(Clone, Debug, Default)]
struct ClientLockView {
    held: HeldLocks,
    /// The record that last changed `held`.
    changed_at: RecordId,
    /// The client was paused and has not taken a step since, so it cannot have noticed an expired
    /// lease.
    paused: bool,
}

/// No two clients think they hold conflicting locks at the same time.
///
/// Two kinds of clients are exempt because they cannot know better: paused clients, which fencing
/// tokens guard against, and clients not yet told that their transaction was aborted.
/// [`ClientsAgree`] checks that they eventually find out.
#[derive(Clone, Debug, Default)]
pub(super) struct NoConflictingViews {
    cursor: AppliedCursor,
    views: BTreeMap<NodeId, ClientLockView>,
    /// For each client: the highest token that an abort has revoked. An abort ends all earlier
    /// grants too, including one that an unreported upgrade has replaced.
    aborted_tokens: BTreeMap<NodeId, u32>,
}

impl NoConflictingViews {
    /// Finds another client that thinks it holds one of `client`'s locks in a conflicting mode.
    fn find_conflict(
        &self,
        cx: &CheckContext<'_, RaftLock>,
        client: NodeId,
    ) -> Option<RuleViolation> {
        let own_view = self.views.get(&client).filter(|view| !view.paused)?;
        let is_valid =
            |client: NodeId, held: &HeldLock| self.aborted_tokens.get(&client) < Some(&held.token);
        for (&other, other_view) in self
            .views
            .iter()
            .filter(|(other, view)| **other != client && !view.paused)
        {
            let fewer = std::cmp::min_by_key(&own_view.held, &other_view.held, |held| held.len());
            for resource in fewer.keys() {
                let both = (own_view.held.get(resource)).zip(other_view.held.get(resource));
                let Some((own, others)) = both.filter(|(own, others)| {
                    is_valid(client, own)
                        && is_valid(other, others)
                        && !own.mode.is_compatible_with(others.mode)
                }) else {
                    continue;
                };
                let client = cx.ctx.name(client);
                let other = cx.ctx.name(other);
                let explain = format!(
                    "{client} believes it holds {resource} ({}, token {}), but so does \
                     {other} ({}, token {}).",
                    own.mode.name(),
                    own.token,
                    others.mode.name(),
                    others.token,
                    resource = quote_name(resource)
                );
                let events = set_of([own_view.changed_at, other_view.changed_at]);
                return Some(RuleViolation {
                    explain,
                    events: events.into_iter().collect(),
                });
            }
        }
        None
    }
}

impl Check<RaftLock> for NoConflictingViews {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        id: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        if let Some(applied) = self.cursor.advance(cx, record) {
            let aborted = applied
                .effects
                .iter()
                .filter(|e| e.kind == LockEffectKind::Aborted && e.token > 0);
            for effect in aborted {
                let highest = self.aborted_tokens.entry(effect.client).or_default();
                *highest = effect.token.max(*highest);
            }
            return None;
        }
        let is_client =
            usize::from(record.node) < cx.ctx.processes() && !cx.ctx.setup.servers.has(record.node);
        if !is_client {
            return None;
        }
        let view = self.views.entry(record.node).or_default();
        match record.kind {
            RecordKind::Crash => *view = ClientLockView::default(),
            RecordKind::Pause => view.paused = true,
            RecordKind::Receive | RecordKind::Timeout | RecordKind::Request => {
                let resumed = std::mem::take(&mut view.paused);
                let view_changed = match cx.history.note(record) {
                    Some(Note::Believes(note)) => {
                        view.held = note.held.clone();
                        view.changed_at = id;
                        true
                    }
                    _ => false,
                };
                // A conflict can begin only when a view changes, or when a paused client takes its
                // first step and so is no longer exempt.
                if resumed || view_changed {
                    return self.find_conflict(cx, record.node);
                }
            }
            _ => {}
        }
        None
    }
}

/// Once the run has settled, the state machine confirms every lock that a client thinks it holds.
#[derive(Clone, Debug, Default)]
pub(super) struct ClientsAgree {
    cursor: AppliedCursor,
}

impl Check<RaftLock> for ClientsAgree {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        _: RecordId,
        record: &Record,
    ) -> Option<RuleViolation> {
        self.cursor.advance(cx, record);
        None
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
        for (node, client) in (0..)
            .zip(processes)
            .filter_map(|(node, process)| Some((node, as_client(process)?)))
        {
            let granted = machine.grants(node, client.session());
            for (resource, HeldLock { mode, token, .. }) in client.held.iter() {
                if granted.values().all(|(held, _)| held != token) {
                    let name = cx.ctx.name(node);
                    let mode = mode.name();
                    let explain = format!(
                        "{name} believes it holds {resource} ({mode}, token {token}), but the \
                         lock table disagrees.",
                        resource = quote_name(resource)
                    );
                    return Some(RuleViolation {
                        explain,
                        events: Vec::new(),
                    });
                }
            }
        }
        None
    }
}
