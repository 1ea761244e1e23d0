//! The follower's side of Zab, in order of phase.

use super::{Role, Server, clients, election, send_zab};
use crate::protocol::{Effects, Entry, Snapshot, SyncData, SyncMode, Timer, Zab, ZkLock, Zxid};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;
use std::rc::Rc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FollowerPhase {
    /// The follower has reported its accepted epoch.
    Discovery,
    /// The follower has accepted the leader's epoch.
    Accepted {
        /// True if it had not accepted this epoch before, so it counts towards the majority.
        fresh: bool,
    },
    /// The leader's history is on disk.
    Synced,
    /// The follower serves clients.
    Broadcast,
}

impl FollowerPhase {
    /// Whether the follower has the leader's history on disk.
    fn is_synchronised(self) -> bool {
        matches!(self, FollowerPhase::Synced | FollowerPhase::Broadcast)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct FollowerState {
    pub(crate) leader: NodeId,
    /// The leader's epoch; `None` until LEADERINFO arrives.
    pub(crate) epoch: Option<u32>,
    pub(crate) phase: FollowerPhase,
    /// Transactions that arrived out of order, keyed by their predecessor.
    early_proposals: BTreeMap<Zxid, Entry>,
}

impl FollowerState {
    pub(super) fn is_serving(&self) -> bool {
        self.phase == FollowerPhase::Broadcast
    }
}

/// Starts following the elected server.
pub(super) fn become_follower(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let leader = server.vote.leader;
    server.role = Role::Following(FollowerState {
        leader,
        epoch: None,
        phase: FollowerPhase::Discovery,
        early_proposals: BTreeMap::new(),
    });
    server.record_status(cx, "a majority votes for that one", out);
    send_phase_message(server, out);
    reset_sync_timer(cx, out);
    out.arm(Timer::Tick, cx.ctx.setup.tick_us, cx.ctx.setup.tick_us);
}

fn reset_sync_timer(cx: StepContext<'_, ZkLock>, out: &mut Effects) {
    let (min_us, max_us) = cx.ctx.setup.sync_timeout_us();
    out.arm(Timer::Patience, min_us, max_us);
}

/// Sends or resends the current phase's message to the leader.
fn send_phase_message(server: &Server, out: &mut Effects) {
    let Role::Following(following) = &server.role else {
        return;
    };
    let accepted = server.accepted_epoch;
    let current = server.current_epoch;
    let last = server.log.last_zxid();
    let epoch = following.epoch.unwrap_or(0);
    let zab = match following.phase {
        FollowerPhase::Discovery => Zab::FollowerInfo { accepted },
        FollowerPhase::Accepted { fresh } => Zab::AckEpoch {
            epoch,
            fresh,
            current,
            last,
        },
        FollowerPhase::Synced => Zab::AckLeader { epoch, last },
        FollowerPhase::Broadcast => return,
    };
    send_zab(following.leader, zab, out);
}

/// Resends messages that may have been lost.
pub(super) fn on_tick(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    send_phase_message(server, out);
    clients::on_tick(cx, server, out);
}

/// Handles LEADERINFO. Each epoch is accepted only once (Zab §4.1, step f.1.1).
pub(super) fn on_leader_info(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    epoch: u32,
    out: &mut Effects,
) {
    let accepted = server.accepted_epoch;
    let Role::Following(following) = &mut server.role else {
        return;
    };
    if following.leader != from || following.phase != FollowerPhase::Discovery {
        return;
    }
    if epoch < accepted {
        return election::start_election(cx, server, "its leader's epoch is over", out);
    }

    let fresh = epoch > accepted;
    following.epoch = Some(epoch);
    following.phase = FollowerPhase::Accepted { fresh };
    if fresh {
        server.accept_epoch(epoch, out);
    }
    send_phase_message(server, out);
    reset_sync_timer(cx, out);
}

/// Handles synchronisation and NEWLEADER (Zab §4.2). Ignores a stale message, made for a different
/// end of the log.
pub(super) fn on_sync(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    sync: &Rc<SyncData>,
    out: &mut Effects,
) {
    if !server.is_following(from, sync.epoch) || sync.follower_last != server.log.last_zxid() {
        return;
    }
    let Role::Following(following) = &server.role else {
        return;
    };

    // An already synchronised follower accepts only a newer snapshot, sent when it falls behind the
    // leader's log. A snapshot cannot fire watches or answer pending requests, so the follower
    // disconnects its clients.
    if !matches!(following.phase, FollowerPhase::Accepted { .. }) {
        let SyncMode::Snap(snapshot) = &sync.mode else {
            return;
        };
        if snapshot.zxid <= server.log.last_zxid() {
            return;
        }
        clients::close_all(server, out);
    }

    // Bring the log to the point where the leader's entries continue it.
    match &sync.mode {
        SyncMode::Diff => {}
        SyncMode::Snap(snapshot) => server.install_snapshot(cx, snapshot, out),
        SyncMode::Trunc(to) => {
            let floor = server.log.floor(*to);
            match floor {
                Some(floor) => server.truncate(cx, floor, out),
                // The follower's snapshot has diverged, which requires a commit without a majority.
                // Start from scratch.
                None => {
                    let initial = Snapshot::initial(cx.ctx.setup.first_sequence);
                    server.install_snapshot(cx, &initial, out);
                }
            }
            if floor != Some(*to) {
                // The follower does not have transaction `to`, so it asks again from the new end of
                // its log.
                send_phase_message(server, out);
                return;
            }
        }
    }

    server.append(sync.entries.clone(), out);
    server.enter_epoch(sync.epoch, out);
    let Role::Following(following) = &mut server.role else {
        return;
    };
    following.phase = FollowerPhase::Synced;
    send_phase_message(server, out);
    reset_sync_timer(cx, out);
}

/// Handles UPTODATE: the follower starts serving clients.
pub(super) fn on_up_to_date(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    epoch: u32,
    committed: Zxid,
    out: &mut Effects,
) {
    if !server.is_following(from, epoch) {
        return;
    }
    let Role::Following(following) = &mut server.role else {
        return;
    };
    if following.phase == FollowerPhase::Synced {
        following.phase = FollowerPhase::Broadcast;
        server.record_status(cx, "a majority has what the leader has", out);
        advance_commit(cx, server, committed, out);
        reset_sync_timer(cx, out);
    }
}

/// Handles PROPOSAL: persists the transactions in order, then acknowledges them (Zab §4.3).
pub(super) fn on_proposal(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    zab: &Zab,
    out: &mut Effects,
) {
    let Zab::Proposal {
        epoch,
        prev,
        ref entries,
        committed,
    } = *zab
    else {
        unreachable!("on_proposal is called only for PROPOSAL")
    };
    if !server.is_following(from, epoch) {
        return;
    }
    reset_sync_timer(cx, out);
    let last = server.log.last_zxid();
    let Role::Following(following) = &mut server.role else {
        return;
    };
    if !following.phase.is_synchronised() {
        return;
    }

    // Proposals can be reordered, so buffer each new one under its predecessor.
    let mut predecessor = prev;
    for entry in entries.iter() {
        if entry.zxid > last {
            following.early_proposals.insert(predecessor, entry.clone());
        }
        predecessor = entry.zxid;
    }

    // Take the chain of proposals that continues the log without a gap.
    let mut in_order = Vec::new();
    let mut end = last;
    while let Some(entry) = following.early_proposals.remove(&end) {
        end = entry.zxid;
        in_order.push(entry);
    }
    following
        .early_proposals
        .retain(|predecessor, _| *predecessor > end);

    server.append(in_order, out);
    send_zab(from, Zab::Ack { epoch, last: end }, out);
    advance_commit(cx, server, committed, out);
}

/// Handles COMMIT and PING. Only a PING gets a reply.
pub(super) fn on_commit(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    epoch: u32,
    committed: Zxid,
    is_ping: bool,
    out: &mut Effects,
) {
    if !server.is_following(from, epoch) {
        return;
    }
    reset_sync_timer(cx, out);
    advance_commit(cx, server, committed, out);

    // A pong also acknowledges the log, so send it only after synchronisation.
    let is_synchronised = matches!(&server.role, Role::Following(f) if f.phase.is_synchronised());
    if is_ping && is_synchronised {
        let pong = Zab::Pong {
            epoch,
            last: server.log.last_zxid(),
            sessions: clients::session_idle_times(cx, server),
        };
        send_zab(from, pong, out);
    }
}

fn advance_commit(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    committed: Zxid,
    out: &mut Effects,
) {
    if matches!(&server.role, Role::Following(f) if f.is_serving()) {
        server.committed = server.committed.max(committed);
        server.apply_committed(cx, out);
    }
}
