//! The follower's side of Zab, in order of phase.

use super::{At, Role, Server, clients, election, say};
use crate::log::Snapshot;
use crate::{Effects, Entry, How, Sync, Timer, Zab, Zxid};
use lightcone_trace::NodeId;
use std::collections::BTreeMap;
use std::rc::Rc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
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

#[derive(Clone, Debug)]
pub(crate) struct Following {
    pub(crate) leader: NodeId,
    /// The leader's epoch; `None` until LEADERINFO arrives.
    pub(crate) epoch: Option<u32>,
    pub(crate) phase: Phase,
    /// Transactions that arrived out of order, keyed by their predecessor.
    early: BTreeMap<Zxid, Entry>,
}

impl Following {
    pub(super) fn serves(&self) -> bool {
        self.phase == Phase::Broadcast
    }
}

/// Starts following the elected server.
pub(super) fn follow(at: At<'_>, server: &mut Server, out: &mut Effects) {
    let leader = server.vote.leader;
    server.role = Role::Following(Following { leader, epoch: None, phase: Phase::Discovery, early: BTreeMap::new() });
    server.show(at, "a majority votes for that one", out);
    report(server, out);
    be_patient(at, out);
    out.arm(Timer::Tick, at.ctx.setup.tick_us, at.ctx.setup.tick_us);
}

fn be_patient(at: At<'_>, out: &mut Effects) {
    let (least_us, most_us) = at.ctx.setup.patience_us();
    out.arm(Timer::Patience, least_us, most_us);
}

/// Sends or resends the current phase's message to the leader.
fn report(server: &Server, out: &mut Effects) {
    let Role::Following(following) = &server.role else { return };
    let (accepted, current, last) = (server.accepted, server.current, server.log.last());
    let epoch = following.epoch.unwrap_or(0);
    let zab = match following.phase {
        Phase::Discovery => Zab::FollowerInfo { accepted },
        Phase::Accepted { fresh } => Zab::AckEpoch { epoch, fresh, current, last },
        Phase::Synced => Zab::AckLeader { epoch, last },
        Phase::Broadcast => return,
    };
    say(following.leader, zab, out);
}

/// Resends messages that may have been lost.
pub(super) fn on_tick(at: At<'_>, server: &mut Server, out: &mut Effects) {
    report(server, out);
    clients::on_tick(at, server, out);
}

/// Handles LEADERINFO. Each epoch is accepted only once (Zab §4.1, step f.1.1).
pub(super) fn on_leader_info(at: At<'_>, server: &mut Server, from: NodeId, epoch: u32, out: &mut Effects) {
    let accepted = server.accepted;
    let Role::Following(following) = &mut server.role else { return };
    if following.leader != from || following.phase != Phase::Discovery {
        return;
    }
    if epoch < accepted {
        return election::look(at, server, "its leader's epoch is over", out);
    }
    following.epoch = Some(epoch);
    following.phase = Phase::Accepted { fresh: epoch > accepted };
    if epoch > accepted {
        server.accept_epoch(epoch, out);
    }
    report(server, out);
    be_patient(at, out);
}

/// Handles synchronisation and NEWLEADER (Zab §4.2). Ignores a stale message, whose `basis` is not the end of the log.
pub(super) fn on_sync(at: At<'_>, server: &mut Server, from: NodeId, sync: &Rc<Sync>, out: &mut Effects) {
    if !server.follows(from, sync.epoch) || sync.basis != server.log.last() {
        return;
    }
    let Role::Following(following) = &server.role else { return };
    // An already synchronised follower accepts only a newer snapshot, sent when it falls behind the leader's log. A
    // snapshot cannot fire watches or answer pending requests, so the follower disconnects its clients.
    if !matches!(following.phase, Phase::Accepted { .. }) {
        if !matches!(&sync.how, How::Snap(snapshot) if snapshot.zxid > server.log.last()) {
            return;
        }
        clients::close_all(server, out);
    }
    match &sync.how {
        How::Diff => {}
        How::Snap(snapshot) => server.install(at, snapshot, out),
        How::Trunc(to) => {
            let floor = server.log.floor(*to);
            match floor {
                Some(floor) => server.truncate(at, floor, out),
                // The follower's snapshot has diverged, which requires a commit without a majority. Start from scratch.
                None => server.install(at, &Snapshot::initial(at.ctx.setup.first_sequence), out),
            }
            if floor != Some(*to) {
                // The follower does not have transaction `to`, so it asks again from the new end of its log.
                report(server, out);
                return;
            }
        }
    }
    server.append(sync.entries.clone(), out);
    server.enter_epoch(sync.epoch, out);
    let Role::Following(following) = &mut server.role else { return };
    following.phase = Phase::Synced;
    report(server, out);
    be_patient(at, out);
}

/// Handles UPTODATE: the follower starts serving clients.
pub(super) fn on_up_to_date(
    at: At<'_>,
    server: &mut Server,
    from: NodeId,
    (epoch, committed): (u32, Zxid),
    out: &mut Effects,
) {
    if !server.follows(from, epoch) {
        return;
    }
    let Role::Following(following) = &mut server.role else { return };
    if following.phase == Phase::Synced {
        following.phase = Phase::Broadcast;
        server.show(at, "a majority has what the leader has", out);
        commit(at, server, committed, out);
        be_patient(at, out);
    }
}

/// Handles PROPOSAL: persists the transactions in order, then acknowledges them (Zab §4.3).
pub(super) fn on_proposal(
    at: At<'_>,
    server: &mut Server,
    from: NodeId,
    (epoch, prev, entries, committed): (u32, Zxid, &Rc<[Entry]>, Zxid),
    out: &mut Effects,
) {
    if !server.follows(from, epoch) {
        return;
    }
    be_patient(at, out);
    let last = server.log.last();
    let Role::Following(following) = &mut server.role else { return };
    if !matches!(following.phase, Phase::Synced | Phase::Broadcast) {
        return;
    }
    let mut before = prev;
    for entry in entries.iter() {
        if entry.zxid > last {
            following.early.insert(before, entry.clone());
        }
        before = entry.zxid;
    }
    let mut fits = Vec::new();
    let mut end = last;
    while let Some(entry) = following.early.remove(&end) {
        end = entry.zxid;
        fits.push(entry);
    }
    following.early.retain(|before, _| *before > end);
    server.append(fits, out);
    say(from, Zab::Ack { epoch, last: end }, out);
    commit(at, server, committed, out);
}

/// Handles COMMIT and PING. Only a PING gets a reply.
pub(super) fn on_commit(
    at: At<'_>,
    server: &mut Server,
    from: NodeId,
    (epoch, committed): (u32, Zxid),
    ping: bool,
    out: &mut Effects,
) {
    if !server.follows(from, epoch) {
        return;
    }
    be_patient(at, out);
    commit(at, server, committed, out);
    if ping {
        let (last, sessions) = (server.log.last(), clients::heard_of(at, server));
        // A pong also acknowledges the log, so send it only after synchronisation.
        if matches!(&server.role, Role::Following(f) if matches!(f.phase, Phase::Synced | Phase::Broadcast)) {
            say(from, Zab::Pong { epoch, last, sessions }, out);
        }
    }
}

fn commit(at: At<'_>, server: &mut Server, committed: Zxid, out: &mut Effects) {
    if matches!(&server.role, Role::Following(f) if f.serves()) {
        server.committed = server.committed.max(committed);
        server.apply(at, out);
    }
}
