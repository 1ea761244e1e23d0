//! The lab's metrics, including two that only an observer can measure: how long two clients both
//! thought they held a lock, and how many late accesses were accepted.
//!
//! Neither is a violation. A paused holder cannot know that its session has expired, and the file
//! cannot reject a late append until it has seen the new holder's token.

use super::panels::charts;
use crate::checks::locks::LiveLockNodes;
use crate::protocol::note::{ConnectionStatus, LockNote, LockStatus, SessionEvent};
use crate::protocol::setup::LockMode;
use crate::protocol::tree::{Path, SessionId};
use crate::protocol::{Note, ServerState, SessionVerdict, ZkLock};
use lightcone_protocol::{CheckContext, Meter, Reading};
use lightcone_spec::Sample;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// A client that thinks it holds a lock.
#[derive(Clone, Copy, Debug)]
struct PresumedHolder {
    client: NodeId,
    shared: bool,
}

/// Tracks which clients think they hold each lock, and collects the metrics.
#[derive(Clone, Debug, Default)]
pub(crate) struct ClientViewMetrics {
    lock_nodes: LiveLockNodes,
    /// For each lock, the clients that think they hold it.
    holders: BTreeMap<Path, Vec<PresumedHolder>>,
    /// Locks that two clients think they hold in conflicting modes, with the start time in
    /// microseconds.
    conflict_since_us: BTreeMap<Path, u64>,
    /// The expired sessions. Every server applies an expiry, so this set is used to count it once.
    expired: BTreeSet<SessionId>,
    metrics: Metrics,
}

/// Totals over the run. Each time is the sum over the events that the field before it counts.
#[derive(Clone, Copy, Debug, Default)]
struct Metrics {
    grants: u64,
    waited_us: u64,
    holds_ended: u64,
    held_us: u64,
    handovers: u64,
    handover_us: u64,
    notifications: u64,
    expiries: u64,
    connections_lost: u64,
    moved_session_requests: u64,
    elections: u64,
    accesses_accepted: u64,
    accesses_rejected: u64,
    /// Accepted accesses whose token belongs to no live lock node.
    late_accesses: u64,
    /// How often two clients began to think that they held a lock in conflicting modes.
    conflicts: u64,
    /// The total length of the conflicts that have ended.
    conflict_us: u64,
}

impl ClientViewMetrics {
    fn apply_lock_note(&mut self, client: NodeId, state: &LockNote, reentrant: bool) {
        let metrics = &mut self.metrics;
        if state.status == LockStatus::Granted {
            metrics.grants += 1;
            metrics.waited_us += state.waited_us.unwrap_or(0);
            if let Some(us) = state.handover_us {
                metrics.handovers += 1;
                metrics.handover_us += us;
            }
            let shared = state.mode == LockMode::Shared;
            self.holders
                .entry(Rc::clone(&state.path))
                .or_default()
                .push(PresumedHolder { client, shared });
        } else if matches!(state.status, LockStatus::Released | LockStatus::Lost)
            && state.was_granted
        {
            metrics.holds_ended += 1;
            metrics.held_us += state.held_us.unwrap_or(0);
            // With re-entrant locks, a client can hold a lock in both modes. If so, remove only the
            // hold in this mode.
            let shared = state.mode == LockMode::Shared;
            let has_ended = |holder: &PresumedHolder| {
                holder.client == client && (!reentrant || holder.shared == shared)
            };
            if let Some(holders) = self.holders.get_mut(&state.path)
                && let Some(position) = holders.iter().position(has_ended)
            {
                holders.remove(position);
            }
        }
    }

    /// Starts or stops timing each lock's conflict.
    fn update_conflicts(&mut self, now_us: u64) {
        for (path, holders) in &self.holders {
            let has_conflict = holders.iter().enumerate().any(|(i, one)| {
                holders[i + 1..]
                    .iter()
                    .any(|other| other.client != one.client && !(one.shared && other.shared))
            });
            match (has_conflict, self.conflict_since_us.get(path).copied()) {
                (true, None) => {
                    self.metrics.conflicts += 1;
                    self.conflict_since_us.insert(Rc::clone(path), now_us);
                }
                (false, Some(since_us)) => {
                    self.metrics.conflict_us += now_us - since_us;
                    self.conflict_since_us.remove(path);
                }
                _ => {}
            }
        }
    }
}

impl Meter<ZkLock> for ClientViewMetrics {
    fn samples(&self, note: &Note) -> Vec<Sample> {
        charts::samples(note)
    }

    fn observe(
        &mut self,
        cx: &CheckContext<'_, ZkLock>,
        id: RecordId,
        record: &Record,
        _samples: &mut Vec<Sample>,
    ) {
        self.lock_nodes.observe(cx, id, record);
        if record.kind == RecordKind::Crash {
            for holders in self.holders.values_mut() {
                holders.retain(|holder| holder.client != record.node);
            }
            self.update_conflicts(record.at_us);
            return;
        }
        let metrics = &mut self.metrics;
        let Some(note) = cx.history.note(record) else {
            return;
        };
        match note {
            Note::Lock(state) => {
                self.apply_lock_note(record.node, state, cx.ctx.setup.reentrant);
                self.update_conflicts(record.at_us);
            }
            Note::Accessed(access) if access.accepted => {
                metrics.accesses_accepted += 1;
                let mut live_nodes = self.lock_nodes.nodes.values();
                let is_late = live_nodes.all(|node| node.token != access.request.token);
                metrics.late_accesses += u64::from(is_late);
            }
            Note::Accessed(_) => metrics.accesses_rejected += 1,
            Note::Notified { count, .. } => metrics.notifications += u64::from(*count),
            Note::Session {
                session,
                event: SessionEvent::Expired,
                ..
            } => {
                let is_first_report = self.expired.insert(*session);
                metrics.expiries += u64::from(is_first_report);
            }
            Note::Connection(connection) => {
                metrics.connections_lost +=
                    u64::from(connection.status == ConnectionStatus::Suspended);
            }
            Note::Ruled(_, SessionVerdict::Moved) => metrics.moved_session_requests += 1,
            Note::Stands(status) => {
                metrics.elections +=
                    u64::from(status.state == ServerState::Leading && status.serving);
            }
            _ => {}
        }
    }

    fn readings(&self, _now_us: u64) -> Vec<Reading> {
        let metrics = &self.metrics;
        vec![
            Reading::mean("waiting_us_mean", metrics.waited_us, metrics.grants),
            Reading::mean("holding_us_mean", metrics.held_us, metrics.holds_ended),
            Reading::mean("handover_us_mean", metrics.handover_us, metrics.handovers),
        ]
    }

    fn metrics(&self, now_us: u64) -> Vec<(&'static str, u64)> {
        let metrics = &self.metrics;
        let mean = |total: u64, count: u64| total.checked_div(count).unwrap_or(0);
        let open_conflict_us: u64 = self
            .conflict_since_us
            .values()
            .map(|since_us| now_us - since_us)
            .sum();
        vec![
            ("grants", metrics.grants),
            ("waiting_us_mean", mean(metrics.waited_us, metrics.grants)),
            (
                "holding_us_mean",
                mean(metrics.held_us, metrics.holds_ended),
            ),
            (
                "handover_us_mean",
                mean(metrics.handover_us, metrics.handovers),
            ),
            ("watch_notifications", metrics.notifications),
            ("session_expiries", metrics.expiries),
            ("connections_lost", metrics.connections_lost),
            ("requests_of_moved_sessions", metrics.moved_session_requests),
            ("leaders_established", metrics.elections),
            ("accesses_accepted", metrics.accesses_accepted),
            ("accesses_rejected", metrics.accesses_rejected),
            ("late_accesses_accepted", metrics.late_accesses),
            ("double_beliefs", metrics.conflicts),
            ("double_belief_us", metrics.conflict_us + open_conflict_us),
        ]
    }
}
