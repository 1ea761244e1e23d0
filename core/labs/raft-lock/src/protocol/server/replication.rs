//! Log replication (§5.3) and the commit rule (§5.4.2).
//!
//! The leader keeps at most one batch of entries in flight per follower; newer entries wait for the
//! next batch. Heartbeats retransmit unacknowledged entries.

use super::membership::PendingChange;
use super::read_index::UnconfirmedRequest;
use super::transfer::{self, Transfer};
use super::{Server, deadlines, election, snapshot};
use crate::protocol::log::commit_index;
use crate::protocol::note::CommitMetrics;
use crate::protocol::{
    AppendNote, AppendResult, Command, Conflict, Effects, Entry, Index, Message, Note, RaftLock,
    Role, Term, Timer,
};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

/// Without this limit, each heartbeat to a server that is down would carry all that it has missed.
const RESENT_ENTRIES_MAX: usize = 64;

/// The leader's state: Figure 2, "volatile state on leaders", plus bookkeeping.
#[derive(Clone, Debug, Default)]
pub(crate) struct LeaderState {
    /// For each server the index of the next entry to send.
    pub(crate) next_index: Vec<Index>,
    /// For each server the highest index known to be in its log.
    pub(crate) match_index: Vec<Index>,
    /// For each server the highest index sent to it. Entries in `next_index..=sent_index` are in
    /// flight.
    sent_index: Vec<Index>,
    /// Bit mask of the followers whose last matching index is still unknown. They get empty appends
    /// (thesis 3.5).
    probing: u16,
    /// Bit mask of the servers that have replied since the last quorum check.
    pub(crate) responded: u16,
    /// When each server last answered.
    pub(crate) last_response_us: Vec<u64>,
    /// Index of the first entry of its term.
    pub(crate) term_start_index: Index,
    /// The latest confirmation round (thesis 6.4). `acked_rounds` has the latest one that each
    /// server acknowledged.
    pub(crate) round: u32,
    pub(crate) acked_rounds: Vec<u32>,
    /// Clients' messages that wait for the leader to be confirmed.
    pub(crate) unconfirmed: Vec<UnconfirmedRequest>,
    /// For each client: the send time, on its clock, of the last message that renewed its lease.
    pub(crate) lease_renewals: BTreeMap<NodeId, SessionTime>,
    /// For each client: when the leader last heard from it.
    pub(crate) last_client_contact: BTreeMap<NodeId, SessionTime>,
    /// For each client: its last appended command.
    pub(crate) last_proposed: BTreeMap<NodeId, SessionSerial>,
    /// The (client, session) pairs for which an `Expire` entry has been appended.
    pub(crate) expiring_sessions: BTreeSet<(NodeId, u32)>,
    /// When each queued (client, serial) request started waiting (`deadlock: timeout`).
    pub(crate) queued_since_us: BTreeMap<(NodeId, u32), u64>,
    pub(crate) transfer: Option<Transfer>,
    pub(crate) membership_change: Option<PendingChange>,
    /// When each uncommitted entry was appended.
    pub(crate) appended_us: VecDeque<(Index, u64)>,
    /// Commit latency of each entry that is committed but not yet applied.
    pub(crate) commit_latencies_us: VecDeque<(Index, u64)>,
    /// The value of `Metrics::requests_sent` when the leader last applied an entry.
    pub(crate) requests_at_last_apply: u64,
    pub(crate) elected_at_us: u64,
    pub(crate) deadlines_checked_us: u64,
    /// The latest time at which a majority is known to have followed this leader.
    pub(crate) confirmed_until_us: u64,
}

/// A time in one of a client's sessions. A later session compares greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SessionTime {
    pub(crate) session: u32,
    pub(crate) at_us: u64,
}

/// A command's position among all commands of one client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SessionSerial {
    pub(crate) session: u32,
    pub(crate) serial: u32,
}

impl LeaderState {
    pub(crate) fn new(
        servers: usize,
        last_index: Index,
        requests_sent: u64,
        now_us: u64,
    ) -> LeaderState {
        LeaderState {
            next_index: vec![last_index + 1; servers],
            match_index: vec![0; servers],
            sent_index: vec![0; servers],
            last_response_us: vec![now_us; servers],
            term_start_index: last_index + 1,
            acked_rounds: vec![0; servers],
            requests_at_last_apply: requests_sent,
            elected_at_us: now_us,
            deadlines_checked_us: now_us,
            confirmed_until_us: now_us,
            ..LeaderState::default()
        }
    }

    /// Takes the measurements for the entry being applied.
    pub(crate) fn take_commit_metrics(
        &mut self,
        index: Index,
        requests_sent: u64,
    ) -> CommitMetrics {
        let commit_latency_us = self
            .commit_latencies_us
            .pop_front_if(|(i, _)| *i == index)
            .map(|(_, us)| us);
        let before = std::mem::replace(&mut self.requests_at_last_apply, requests_sent);
        CommitMetrics {
            commit_latency_us,
            requests_sent: requests_sent - before,
        }
    }

    fn has_entries_in_flight(&self, peer: NodeId) -> bool {
        self.sent_index[usize::from(peer)] >= self.next_index[usize::from(peer)]
    }
}

/// Appends a command to the leader's log without sending it.
pub(crate) fn append(cx: StepContext<'_, RaftLock>, server: &mut Server, command: Command) {
    let index = server.log.push(Entry {
        term: server.term,
        command: Rc::new(command),
    });
    server.mark_log_unsaved(index);
    let Some(leader_state) = &mut server.leader_state else {
        unreachable!("only a leader appends")
    };
    leader_state.appended_us.push_back((index, cx.now_us));
}

/// Appends a command and starts replicating it.
pub(crate) fn propose(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    command: Command,
    out: &mut Effects,
) {
    deadlines::check_if_due(cx, server);
    append(cx, server, command);
    send_new_entries(cx, server, out);
}

/// Sends new entries to every follower that has none in flight.
fn send_new_entries(cx: StepContext<'_, RaftLock>, server: &mut Server, out: &mut Effects) {
    let mut sent_to_all = true;
    for peer in server.config(cx.ctx).peers(cx.me) {
        let Some(leader_state) = &server.leader_state else {
            return;
        };
        if leader_state.has_entries_in_flight(peer) {
            sent_to_all = false;
        } else {
            send_append(cx, server, peer, out);
        }
    }
    if sent_to_all {
        // Every follower just got an append, so postpone the heartbeat.
        reset_heartbeat_timer(cx, out);
    }
    // A sole voter commits without waiting for replies.
    advance_commit(cx, server);
}

fn reset_heartbeat_timer(cx: StepContext<'_, RaftLock>, out: &mut Effects) {
    let interval_us = cx.ctx.setup.heartbeat_us;
    out.arm(Timer::Heartbeat, interval_us, interval_us);
}

/// Sends every follower its missing entries, or a heartbeat.
pub(crate) fn broadcast(cx: StepContext<'_, RaftLock>, server: &mut Server, out: &mut Effects) {
    deadlines::check_if_due(cx, server);
    for peer in server.config(cx.ctx).peers(cx.me) {
        send_append(cx, server, peer, out);
    }
    server.save(cx, out);
    reset_heartbeat_timer(cx, out);
    advance_commit(cx, server);
}

/// Checks the deadlines and sends heartbeats.
pub(crate) fn on_heartbeat(cx: StepContext<'_, RaftLock>, server: &mut Server, out: &mut Effects) {
    let config = server.config(cx.ctx);
    let Some(leader_state) = &mut server.leader_state else {
        return;
    };

    // Record how long a majority is known to have followed this leader.
    let mut response_times_us = leader_state.last_response_us.clone();
    response_times_us[usize::from(cx.me)] = cx.now_us;
    let confirmed_us = config.quorum_value(&response_times_us);
    let from_us = leader_state.confirmed_until_us;
    if confirmed_us > from_us {
        leader_state.confirmed_until_us = confirmed_us;
        let led = Note::Led {
            from_us,
            to_us: confirmed_us,
        };
        out.annotate_input(Some(led), None);
    }

    deadlines::check(cx, server);
    broadcast(cx, server, out);
}

/// Sends entries starting at the follower's next index, or the snapshot if they were compacted.
fn send_append(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    peer: NodeId,
    out: &mut Effects,
) {
    let Some(leader_state) = &mut server.leader_state else {
        return;
    };

    // `next` can be past the end only if another leader has overwritten this leader's log.
    let next = leader_state.next_index[usize::from(peer)].min(server.log.last_index() + 1);
    if next <= server.log.base() {
        leader_state.sent_index[usize::from(peer)] = server.log.base();
        return snapshot::send(cx, server, peer, out);
    }

    let probing = leader_state.probing & (1 << peer) != 0;
    let entries_max = match cx.ctx.setup.max_append_entries {
        0 if leader_state.has_entries_in_flight(peer) => RESENT_ENTRIES_MAX,
        limit => limit,
    };
    let entries = if probing {
        Vec::new()
    } else {
        server.log.slice(next, entries_max)
    };
    leader_state.sent_index[usize::from(peer)] = next - 1 + entries.len() as Index;

    let round = leader_state.round;
    let prev_index = next - 1;
    let prev_term = server
        .log
        .term_at(prev_index)
        .expect("the entry before next_index is in the log or is its base");
    let message = Message::AppendEntries {
        term: server.term,
        prev_index,
        prev_term,
        entries,
        commit: server.commit,
        round,
        suspects: server.detector.suspect_mask(),
    };
    server.send(cx, peer, message, out);
}

/// Figure 2, AppendEntries RPC, receiver.
pub(crate) fn on_append(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    from: NodeId,
    message: &Message,
    out: &mut Effects,
) {
    let Message::AppendEntries {
        term,
        prev_index,
        prev_term,
        entries,
        commit,
        round,
        suspects,
    } = message
    else {
        unreachable!("on_append is called only for AppendEntries")
    };
    let round = *round;
    let note = |result| Some(Note::Appended(AppendNote { result }));

    // Step 1: reject the leader of an earlier term.
    if *term < server.term {
        return reject_stale_term(cx, server, from, *term, round, out);
    }
    follow_leader(cx, server, from, *term, out);
    server
        .detector
        .adopt_suspects(*suspects, cx.me, from, cx.now_us);

    // Steps 2 to 4: check the previous entry, delete conflicting entries and append the new ones.
    // Copy the old entries first, because the log panel shows those that are overwritten.
    let old_entries: Vec<(Index, Term)> = server
        .log
        .iter_from(prev_index + 1)
        .map(|(i, e)| (i, e.term))
        .collect();
    let accepted = server.log.append_entries(
        *prev_index,
        *prev_term,
        entries,
        cx.ctx.setup.skipped_checks,
    );
    let result = match accepted {
        Err(conflict) => {
            let rejected = AppendResult::Rejected {
                prev_index: *prev_index,
                prev_term: *prev_term,
                conflict,
            };
            out.annotate_input(note(rejected), None);
            Err(conflict)
        }
        Ok(accepted) => {
            let mut new = 0;
            if let Some(first_changed) = accepted.first_changed {
                server.mark_log_unsaved(first_changed);
                server.remember_overwritten(old_entries, first_changed);
                new = (server.log.last_index() + 1).saturating_sub(first_changed);
            }

            // Step 5: adopt the leader's commit index.
            server.commit = if cx.ctx.setup.broken.commit_min_last_index {
                (*commit).min(server.log.last_index())
            } else {
                // Cap at the last new entry, because later entries in the log may come from another
                // leader.
                server.commit.max((*commit).min(accepted.last_new))
            };

            let appended = AppendResult::Accepted {
                new,
                dropped: accepted.dropped,
                commit: server.commit,
            };
            out.annotate_input(note(appended), None);
            Ok(accepted.last_new)
        }
    };

    let reply = Message::AppendReply {
        term: server.term,
        result,
        round,
        request_term: *term,
    };
    server.send(cx, from, reply, out);
}

/// Accepts the sender as the leader of `term`.
pub(crate) fn follow_leader(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    leader: NodeId,
    term: Term,
    out: &mut Effects,
) {
    // A leader does not step down for another leader of the same term, which only double voting can
    // produce.
    if server.role != Role::Leader || term > server.term {
        server.become_follower(cx, term, out);
        server.leader = Some(leader);
        election::reset_timer(cx, out);
    }
    server.leader_heard_us = cx.now_us;
}

/// Handles a follower's `AppendReply`.
pub(crate) fn on_append_reply(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    from: NodeId,
    message: &Message,
    out: &mut Effects,
) {
    let Message::AppendReply {
        term,
        result,
        round,
        request_term,
    } = *message
    else {
        unreachable!("on_append_reply is called only for AppendReply")
    };
    if term > server.term {
        return server.become_follower(cx, term, out);
    }
    let peer = usize::from(from);
    let Some(leader_state) = server.leader_state.as_mut() else {
        return;
    };
    // The rejection of an append from an earlier term can carry the current term, but its round
    // confirms nothing now (Gjengset, "Students' Guide to Raft", "Term confusion").
    let compared_term = if cx.ctx.setup.broken.term_confusion {
        term
    } else {
        request_term
    };
    if compared_term != server.term {
        return;
    }

    // Even a rejection shows that the follower is alive and accepts this leader.
    leader_state.responded |= 1 << from;
    leader_state.last_response_us[peer] = cx.now_us;
    leader_state.acked_rounds[peer] = leader_state.acked_rounds[peer].max(round);

    match result {
        Ok(matched) => {
            leader_state.match_index[peer] = leader_state.match_index[peer].max(matched);
            leader_state.next_index[peer] =
                leader_state.next_index[peer].max(leader_state.match_index[peer] + 1);
            leader_state.probing &= !(1 << from);
        }
        Err(conflict) => {
            // A stale rejection must not undo known progress. Resend only if `next` decreases, or
            // duplicated messages would multiply.
            let next = server
                .log
                .next_index_after_conflict(conflict)
                .max(leader_state.match_index[peer] + 1);
            if next >= leader_state.next_index[peer] {
                return;
            }
            leader_state.next_index[peer] = next;
            leader_state.sent_index[peer] = 0;
            leader_state.probing |= 1 << from;
            out.annotate_input(Some(Note::SteppedBack { next }), None);
        }
    }

    let needs_entries = leader_state.next_index[peer] <= server.log.last_index()
        && !leader_state.has_entries_in_flight(from);
    advance_commit(cx, server);
    server.apply_committed(cx, out);
    // The follower may have been removed since the append was sent.
    if needs_entries && server.config(cx.ctx).is_member(from) {
        send_append(cx, server, from, out);
    }
    transfer::advance_transfer(cx, server, out);
}

/// Commits entries that a majority has (§5.3), up to one from the leader's own term (§5.4.2).
fn advance_commit(cx: StepContext<'_, RaftLock>, server: &mut Server) {
    let any_term = cx.ctx.setup.broken.commit_previous_term;
    let mut config = server.config(cx.ctx);
    if cx.ctx.setup.broken.removed_leader_counts && !config.is_voter(cx.me) {
        config.voters |= 1 << cx.me;
    }
    let Some(leader_state) = &mut server.leader_state else {
        return;
    };

    leader_state.match_index[usize::from(cx.me)] = server.log.last_index();
    let commit = commit_index(
        config,
        &leader_state.match_index,
        &server.log,
        server.term,
        server.commit,
        any_term,
    );
    server.commit = commit;

    // Measure the latency of each newly committed entry.
    while let Some((index, appended_us)) = leader_state
        .appended_us
        .pop_front_if(|(index, _)| *index <= commit)
    {
        server.metrics.commits += 1;
        let latency_us = cx.now_us - appended_us;
        server.metrics.commit_latency_us += latency_us;
        leader_state
            .commit_latencies_us
            .push_back((index, latency_us));
    }
}

/// Answers a leader of an earlier term (§5.1).
pub(super) fn reject_stale_term(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    leader: NodeId,
    request_term: Term,
    round: u32,
    out: &mut Effects,
) {
    let term = server.term;
    let result = AppendResult::StaleTerm { current: term };
    out.annotate_input(Some(Note::Appended(AppendNote { result })), None);

    // No entry has index 0, so this conflict marks a rejection for the term alone.
    let conflict = Conflict {
        term: None,
        index: 0,
    };
    let reply = Message::AppendReply {
        term,
        result: Err(conflict),
        round,
        request_term,
    };
    server.send(cx, leader, reply, out);
}
