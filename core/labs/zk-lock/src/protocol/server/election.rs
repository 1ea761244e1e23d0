//! ZooKeeper's fast leader election: servers adopt better votes until a majority agrees.

use super::{Role, Server, clients, following, leading};
use crate::protocol::note::VoteNote;
use crate::protocol::{Effects, Message, Note, ServerState, Timer, Vote, ZkLock};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;

/// A server's state during an election.
#[derive(Clone, Debug, Default)]
pub(crate) struct ElectionState {
    /// The votes in this round, including the server's own.
    pub(crate) votes: BTreeMap<NodeId, Vote>,
    /// The leader and role reported by each server that is no longer looking.
    reported_leaders: BTreeMap<NodeId, (NodeId, ServerState)>,
    /// True while a majority agrees with this server's vote.
    has_majority: bool,
}

/// Starts a new election round, in which the server votes for itself.
pub(super) fn start_election(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    reason: &'static str,
    out: &mut Effects,
) {
    clients::close_all(server, out);
    out.disarm(Timer::Tick);
    out.disarm(Timer::Patience);
    out.disarm(Timer::Expiry);

    server.role = Role::Looking(ElectionState::default());
    server.round += 1;
    server.vote = own_vote(cx, server);
    server.record_status(cx, reason, out);

    broadcast_vote(cx, server, out);
    arm_resend_timer(cx, out);
    count_votes(cx, server, out);
}

fn own_vote(cx: StepContext<'_, ZkLock>, server: &Server) -> Vote {
    Vote {
        epoch: server.current_epoch,
        zxid: server.log.last_zxid(),
        leader: cx.me,
    }
}

fn arm_resend_timer(cx: StepContext<'_, ZkLock>, out: &mut Effects) {
    let tick_us = cx.ctx.setup.tick_us;
    out.arm(Timer::Election, 2 * tick_us, 3 * tick_us);
}

fn vote_notification(server: &Server) -> Message {
    Message::Notification {
        round: server.round,
        vote: server.vote,
        stands: server.state(),
    }
}

/// Broadcasts the server's vote.
fn broadcast_vote(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let vote = server.vote;
    let message = vote_notification(server);
    if let Role::Looking(looking) = &mut server.role {
        looking.votes.insert(cx.me, vote);
    }
    for other in cx.ctx.setup.servers.all_except(cx.me) {
        out.send(other, message.clone());
    }
}

/// Handles a vote from another server, which may already have a leader.
pub(super) fn on_notification(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    round: u32,
    vote: Vote,
    sender_state: ServerState,
    out: &mut Effects,
) {
    let own = own_vote(cx, server);
    let before = server.vote;
    let own_round = server.round;
    let Role::Looking(looking) = &mut server.role else {
        // Tell a server that is still looking who the leader is.
        if sender_state == ServerState::Looking {
            let message = vote_notification(server);
            out.send(from, message);
        }
        return;
    };
    if sender_state != ServerState::Looking {
        return try_join_leader(cx, server, from, round, vote, sender_state, out);
    }

    looking.reported_leaders.remove(&from);
    if round < own_round {
        // Tell the sender about the later round.
        let message = vote_notification(server);
        out.send(from, message);
    } else {
        if round > own_round {
            // Join the later round. Votes from the old one, even adopted ones, no longer count.
            looking.votes.clear();
            server.round = round;
            server.vote = vote.max(own);
        } else {
            server.vote = before.max(vote);
        }
        looking.votes.insert(from, vote);
        if round > own_round || server.vote != before {
            broadcast_vote(cx, server, out);
        }
        count_votes(cx, server, out);
    }

    let note = VoteNote {
        received: vote,
        before,
        after: server.vote,
        sender_round: round,
        own_round,
    };
    out.annotate_input(Some(Note::Heard(note)), None);
}

/// Decides immediately if the vote is unanimous. With only a majority, waits briefly for a better
/// vote.
fn count_votes(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    let vote = server.vote;
    let tick_us = cx.ctx.setup.tick_us;
    let Role::Looking(looking) = &mut server.role else {
        return;
    };
    let supporters = looking
        .votes
        .values()
        .filter(|other| **other == vote)
        .count();
    let majority = cx.ctx.setup.servers.majority() as usize;
    if supporters == cx.ctx.setup.servers.count() {
        return conclude_election(cx, server, out);
    }

    let has_majority = supporters >= majority;
    if has_majority && !looking.has_majority {
        out.arm(Timer::Decide, tick_us / 2, tick_us / 2);
    } else if !has_majority && looking.has_majority {
        out.disarm(Timer::Decide);
    }
    looking.has_majority = has_majority;
}

/// Ends the election because no better vote has arrived.
pub(super) fn on_decide_timer(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    if matches!(&server.role, Role::Looking(looking) if looking.has_majority) {
        conclude_election(cx, server, out);
    }
}

fn conclude_election(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    cancel_timers(out);
    if server.vote.leader == cx.me {
        leading::become_leader(cx, server, out);
    } else {
        following::become_follower(cx, server, out);
    }
}

fn cancel_timers(out: &mut Effects) {
    out.disarm(Timer::Election);
    out.disarm(Timer::Decide);
}

/// Joins an existing leader once a majority names it and the leader itself confirms that it leads.
fn try_join_leader(
    cx: StepContext<'_, ZkLock>,
    server: &mut Server,
    from: NodeId,
    round: u32,
    vote: Vote,
    sender_state: ServerState,
    out: &mut Effects,
) {
    let Role::Looking(looking) = &mut server.role else {
        return;
    };
    looking
        .reported_leaders
        .insert(from, (vote.leader, sender_state));

    let leader_confirmed = looking
        .reported_leaders
        .get(&vote.leader)
        .is_some_and(|(_, state)| *state == ServerState::Leading);
    let supporters = looking
        .reported_leaders
        .values()
        .filter(|(leader, _)| *leader == vote.leader)
        .count();
    if leader_confirmed && supporters >= cx.ctx.setup.servers.majority() as usize {
        server.round = server.round.max(round);
        server.vote = vote;
        cancel_timers(out);
        following::become_follower(cx, server, out);
    } else if leader_confirmed && round == server.round && server.vote.leader == vote.leader {
        // The sender has already decided on the same candidate in this round, so count it as a
        // vote.
        looking.votes.insert(from, server.vote);
        count_votes(cx, server, out);
    }
}

/// Resends the vote while the election is undecided.
pub(super) fn on_resend_timer(cx: StepContext<'_, ZkLock>, server: &mut Server, out: &mut Effects) {
    if matches!(server.role, Role::Looking(_)) {
        broadcast_vote(cx, server, out);
        arm_resend_timer(cx, out);
    }
}
