//! The leader's side of Zab, in order of phase.

use super::sessions::{self, TrackedSession};
use super::{Role, Server, clients, election, send_zab};
use crate::protocol::tree::{SessionId, Tree, TreeChange, Txn};
use crate::protocol::{Effects, Entry, Note, Origin, SyncData, SyncMode, Timer, Zab, ZkLock, Zxid};
use lightcone_base::sort::{map_of, sort_by};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

#[derive(Clone, Debug)]
pub(crate) struct LeaderState {
    /// The new epoch; `None` until a majority has reported its accepted epochs.
    pub(crate) epoch: Option<u32>,
    /// The accepted epoch that each server reported.
    reported_epochs: BTreeMap<NodeId, u32>,
    /// The servers that have accepted the new epoch.
    epoch_acks: BTreeSet<NodeId>,
    /// True once a majority has accepted the epoch. The leader's log is then the epoch's initial
    /// history.
    synchronising: bool,
    /// The servers that have the initial history on disk.
    synced: BTreeSet<NodeId>,
    established: bool,
    /// The followers that receive proposals.
    pub(crate) followers: BTreeMap<NodeId, FollowerProgress>,
    /// The tree with all proposals applied, committed or not. New requests are validated against
    /// it.
    pub(super) proposed_tree: Tree,
    zxid_counter: u32,
    pub(crate) sessions: BTreeMap<SessionId, TrackedSession>,
    /// The latest connection on which each client requested a new session.
    pub(super) opening_connections: BTreeMap<NodeId, u32>,
}

/// A follower, as its leader sees it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FollowerProgress {
    /// The last transaction that the follower has on disk.
    pub(crate) acked: Zxid,
    /// The last transaction reported in the follower's previous pong.
    previous_pong: Zxid,
    pub(crate) heard_us: u64,
}

impl FollowerProgress {
    fn new(acked: Zxid, heard_us: u64) -> FollowerProgress {
        FollowerProgress {
            acked,
            previous_pong: acked,
            heard_us,
        }
    }
}

impl LeaderState {
    /// The client that owns a session.
    pub(crate) fn client_of(&self, session: SessionId) -> Option<NodeId> {
        self.proposed_tree
            .sessions
            .get(&session)
            .map(|session| session.client)
    }

    pub(super) fn is_established(&self) -> bool {
        self.established
    }
}

/// Becomes the leader and starts discovery.
pub(super) fn become_leader(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    server.role = Role::Leading(Box::new(LeaderState {
        epoch: None,
        reported_epochs: map_of([(cx.me, server.accepted_epoch)]),
        epoch_acks: BTreeSet::new(),
        synchronising: false,
        synced: BTreeSet::new(),
        established: false,
        followers: BTreeMap::new(),
        proposed_tree: Tree::default(),
        zxid_counter: 0,
        sessions: BTreeMap::new(),
        opening_connections: BTreeMap::new(),
    }));
    server.record_status(cx, "a majority votes for it", out);

    let (min_us, max_us) = cx.ctx.setup.sync_timeout_us();
    out.arm(Timer::Patience, 2 * min_us, 2 * max_us);
    out.arm(Timer::Tick, cx.ctx.setup.tick_us, cx.ctx.setup.tick_us);
    choose_epoch(cx, server, out);
}

/// Handles FOLLOWERINFO (Zab §4.1).
pub(super) fn on_follower_info(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    accepted: u32,
    out: &mut Effects,
) {
    let Role::Leading(leader_state) = &mut server.role else {
        return;
    };
    match leader_state.epoch {
        None => {
            leader_state.reported_epochs.insert(from, accepted);
            choose_epoch(cx, server, out);
        }
        // A server that has accepted a later epoch can never follow this leader.
        Some(epoch) if accepted > epoch => {
            election::start_election(cx, server, "a follower has accepted a later epoch", out)
        }
        Some(epoch) => send_zab(from, Zab::LeaderInfo { epoch }, out),
    }
}

/// Once a majority has reported, chooses an epoch higher than any reported one.
fn choose_epoch(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let Role::Leading(leader_state) = &mut server.role else {
        return;
    };
    if leader_state.reported_epochs.len() < cx.ctx.setup.servers.majority() as usize {
        return;
    }

    let highest_reported = leader_state
        .reported_epochs
        .values()
        .max()
        .expect("the reported epochs include the leader's own");
    let epoch = highest_reported + 1;
    leader_state.epoch = Some(epoch);
    leader_state.epoch_acks.insert(cx.me);
    let others: Vec<NodeId> = leader_state
        .reported_epochs
        .keys()
        .copied()
        .filter(|other| *other != cx.me)
        .collect();

    // Persist the epoch before announcing it.
    server.accept_epoch(epoch, out);
    for other in others {
        send_zab(other, Zab::LeaderInfo { epoch }, out);
    }
    synchronise_if_accepted(cx, server, out);
}

/// Handles ACKEPOCH. During discovery, the leader steps down if the follower has a newer history.
pub(super) fn on_ack_epoch(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    zab: &Zab,
    out: &mut Effects,
) {
    let Zab::AckEpoch {
        epoch,
        fresh,
        current,
        last,
    } = *zab
    else {
        return;
    };
    let own_history = (server.current_epoch, server.log.last_zxid());
    let Some(leader_state) = server.leader_state_mut(epoch) else {
        return;
    };

    // Discovery is over, so a late follower is synchronised at once.
    if leader_state.synchronising {
        return synchronise(cx, server, from, last, out);
    }
    if (current, last) > own_history {
        out.annotate_input(Some(Note::Outdone { by: from }), None);
        return election::start_election(cx, server, "a follower knows more", out);
    }

    // A follower that had already accepted this epoch may have done so for another leader.
    if fresh {
        leader_state.epoch_acks.insert(from);
    }
    let progress = FollowerProgress::new(last, cx.now_us);
    leader_state.followers.insert(from, progress);
    synchronise_if_accepted(cx, server, out);
}

/// Once a majority has accepted the epoch, ends discovery and synchronises the followers.
fn synchronise_if_accepted(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let Role::Leading(leader_state) = &mut server.role else {
        return;
    };
    let Some(epoch) = leader_state.epoch else {
        return;
    };
    if leader_state.epoch_acks.len() < cx.ctx.setup.servers.majority() as usize {
        return;
    }

    leader_state.synchronising = true;
    leader_state.synced.insert(cx.me);
    let followers = std::mem::take(&mut leader_state.followers);
    server.enter_epoch(epoch, out);
    for (other, follower) in followers {
        synchronise(cx, server, other, follower.acked, out);
    }
    establish_if_synced(cx, server, out);
}

/// Sends DIFF, TRUNC or SNAP with NEWLEADER to a follower whose log ends at `follower_last` (Zab
/// §4.2).
fn synchronise(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    follower: NodeId,
    follower_last: Zxid,
    out: &mut Effects,
) {
    let (mode, from) = match server.log.floor(follower_last) {
        // The follower's log is a prefix of the leader's.
        Some(floor) if floor == follower_last => (SyncMode::Diff, floor),
        // The follower ends with a transaction that the leader does not have.
        Some(floor) => (SyncMode::Trunc(floor), floor),
        // The leader has compacted transactions that the follower needs.
        None => {
            let snapshot = server
                .snapshot
                .clone()
                .expect("a server with a compacted log has a snapshot");
            let from = snapshot.zxid;
            (SyncMode::Snap(snapshot), from)
        }
    };
    let entries = server.log.entries_after(from);

    let Role::Leading(leader_state) = &mut server.role else {
        return;
    };
    let epoch = leader_state
        .epoch
        .expect("a leader chooses its epoch before it synchronises or proposes");
    // Nothing counts as acknowledged until the follower confirms the new history.
    let progress = FollowerProgress::new(Zxid::default(), cx.now_us);
    leader_state.followers.insert(follower, progress);
    let sync = SyncData {
        epoch,
        follower_last,
        mode,
        entries,
    };
    send_zab(follower, Zab::Sync(Rc::new(sync)), out);
}

/// Handles the ACK of NEWLEADER.
pub(super) fn on_ack_leader(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    epoch: u32,
    last: Zxid,
    out: &mut Effects,
) {
    let committed = server.committed;
    let Some(leader_state) = server.leader_state_mut(epoch) else {
        return;
    };
    leader_state.synced.insert(from);
    let established = leader_state.established;
    record_ack(cx, leader_state, from, last);
    if established {
        send_zab(from, Zab::UpToDate { epoch, committed }, out);
        advance_commit(cx, server, out);
    } else {
        establish_if_synced(cx, server, out);
    }
}

/// Once a majority has the epoch's history on disk, commits it and starts serving clients.
fn establish_if_synced(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let last = server.log.last_zxid();
    let majority = cx.ctx.setup.servers.majority() as usize;
    let Role::Leading(leader_state) = &mut server.role else {
        return;
    };
    let Some(epoch) = leader_state.epoch else {
        return;
    };
    if leader_state.established || leader_state.synced.len() < majority {
        return;
    }

    leader_state.established = true;
    out.disarm(Timer::Patience);
    let synced: Vec<NodeId> = leader_state
        .synced
        .iter()
        .copied()
        .filter(|other| *other != cx.me)
        .collect();
    server.committed = last;
    server.record_status(cx, "a majority has all that it has", out);
    server.apply_committed(cx, out);

    // New requests are validated against the tree that results from the initial history.
    let tree = server.tree.clone();
    let Role::Leading(leader_state) = &mut server.role else {
        return;
    };
    leader_state.proposed_tree = tree;
    sessions::adopt_sessions(cx, leader_state);

    let committed = last;
    for other in synced {
        send_zab(other, Zab::UpToDate { epoch, committed }, out);
    }
}

/// Persists a new transaction, then proposes it to all followers (Zab §4.3).
pub(super) fn propose(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    origin: Option<Origin>,
    change: TreeChange,
    out: &mut Effects,
) {
    let prev = server.log.last_zxid();
    let index = server.log.last_index() + 1;
    let committed = server.committed;
    let Role::Leading(leader_state) = &mut server.role else {
        return;
    };
    let epoch = leader_state
        .epoch
        .expect("a leader chooses its epoch before it synchronises or proposes");

    leader_state.zxid_counter += 1;
    let zxid = Zxid {
        epoch,
        counter: leader_state.zxid_counter,
    };
    leader_state
        .proposed_tree
        .apply(zxid, &change, cx.ctx.setup.first_sequence);
    let followers: Vec<NodeId> = leader_state.followers.keys().copied().collect();
    let entry = Entry {
        zxid,
        index,
        at_us: cx.now_us,
        txn: Rc::new(Txn { origin, change }),
    };
    server.append(vec![entry.clone()], out);

    let entries: Rc<[Entry]> = Rc::new([entry]);
    for follower in followers {
        let proposal = Zab::Proposal {
            epoch,
            prev,
            entries: Rc::clone(&entries),
            committed,
        };
        send_zab(follower, proposal, out);
    }
    // The leader's own copy may already be a quorum.
    advance_commit(cx, server, out);
}

fn record_ack(
    cx: StepContext<'_, ZkLock>,
    leader_state: &mut LeaderState,
    from: NodeId,
    last: Zxid,
) {
    let initial = FollowerProgress::new(last, cx.now_us);
    let follower = leader_state.followers.entry(from).or_insert(initial);
    follower.acked = follower.acked.max(last);
    follower.heard_us = cx.now_us;
}

pub(super) fn on_ack(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    epoch: u32,
    last: Zxid,
    out: &mut Effects,
) {
    let Some(leader_state) = server.leader_state_mut(epoch) else {
        return;
    };
    record_ack(cx, leader_state, from, last);
    advance_commit(cx, server, out);
}

/// Commits the transactions that a majority has on disk.
fn advance_commit(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let own_last = server.log.last_zxid();
    let Role::Leading(leader_state) = &server.role else {
        return;
    };
    let Some(epoch) = leader_state.epoch else {
        return;
    };
    if !leader_state.established {
        return;
    }

    // In descending order, the n-th zxid is the latest one that n servers have on disk.
    let mut acked: Vec<Zxid> = leader_state
        .followers
        .values()
        .map(|f| f.acked.min(own_last))
        .chain([own_last])
        .collect();
    sort_by(&mut acked, |a, b| b.cmp(a));
    let majority = cx.ctx.setup.servers.majority() as usize;
    let quorum = if cx.ctx.setup.broken.commit_without_quorum {
        1
    } else {
        majority
    };
    let Some(&committed) = acked.get(quorum - 1) else {
        return;
    };
    if committed <= server.committed {
        return;
    }

    server.committed = committed;
    for &follower in leader_state.followers.keys() {
        send_zab(follower, Zab::Commit { epoch, committed }, out);
    }
    server.apply_committed(cx, out);
}

/// Handles a follower's pong: records its progress and refreshes its sessions.
pub(super) fn on_pong(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    epoch: u32,
    last: Zxid,
    sessions: &[(SessionId, u64)],
    out: &mut Effects,
) {
    let Some(leader_state) = server.leader_state_mut(epoch) else {
        return;
    };
    record_ack(cx, leader_state, from, last);
    for &(session, idle_us) in sessions {
        sessions::touch(leader_state, session, cx.now_us - idle_us);
    }

    // Retransmit if the follower has made no progress since its previous pong.
    let follower = leader_state
        .followers
        .get_mut(&from)
        .expect("a follower whose message was accepted has an entry");
    let is_stalled = follower.previous_pong == last;
    follower.previous_pong = last;
    let committed = server.committed;
    if is_stalled && last < server.log.last_zxid() {
        if server.log.floor(last) == Some(last) {
            let entries: Rc<[Entry]> = server.log.entries_after(last).into();
            let proposal = Zab::Proposal {
                epoch,
                prev: last,
                entries,
                committed,
            };
            send_zab(from, proposal, out);
        } else {
            synchronise(cx, server, from, last, out);
        }
    }
    advance_commit(cx, server, out);
}

/// Pings the followers and expires sessions. Steps down if no majority responds.
pub(super) fn on_tick(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let (timeout_us, longest_timeout_us) = cx.ctx.setup.sync_timeout_us();
    let committed = server.committed;
    let Role::Leading(leader_state) = &server.role else {
        return;
    };
    let Some(epoch) = leader_state.epoch else {
        return;
    };
    if !leader_state.established {
        return;
    }

    let live_followers = leader_state
        .followers
        .values()
        .filter(|f| f.heard_us + timeout_us >= cx.now_us)
        .count();
    // The leader counts towards the majority too.
    if live_followers + 1 < cx.ctx.setup.servers.majority() as usize {
        return election::start_election(cx, server, "no majority answers", out);
    }

    for (&follower, progress) in &leader_state.followers {
        let is_unheard = progress.heard_us + longest_timeout_us < cx.now_us;
        send_zab(
            follower,
            Zab::Ping {
                epoch,
                committed,
                is_unheard,
            },
            out,
        );
    }
    clients::on_tick(cx, server, out);
    sessions::expire_timed_out(cx, server, out);
}
