//! Leadership transfer (thesis 3.10): the leader stops accepting commands, brings the target up to
//! date, and tells it to start an election immediately.

use super::replication::LeaderState;
use super::{Server, election};
use crate::protocol::{Effects, Message, Note, RaftLock, ServerReplyNote, Term, Timer};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::{NodeId, RecordId};

/// A transfer in progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transfer {
    pub(crate) to: NodeId,
    request: RecordId,
    /// True once `TimeoutNow` has been sent.
    timeout_now_sent: bool,
}

fn reply(out: &mut Effects, request: RecordId, to: NodeId, result: &'static str) {
    out.reply(
        request,
        Note::Served(Box::new(ServerReplyNote::Transfer { to, result })),
    );
}

pub(crate) fn on_request(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    request: RecordId,
    to: NodeId,
    out: &mut Effects,
) {
    let config = server.config(cx.ctx);
    match &mut server.leader_state {
        None => reply(out, request, to, "not the leader"),
        Some(_) if to == cx.me => reply(out, request, to, ServerReplyNote::LEADS_ALREADY),
        Some(_) if !config.is_voter(to) => reply(out, request, to, "not a voter"),
        Some(leader_state) if leader_state.transfer.is_some() => {
            reply(out, request, to, "another transfer is under way")
        }
        Some(leader_state) => {
            leader_state.transfer = Some(Transfer {
                to,
                request,
                timeout_now_sent: false,
            });
            let timeout_us = cx.ctx.setup.election_max_us;
            out.arm(Timer::Transfer, timeout_us, timeout_us);
            advance_transfer(cx, server, out);
        }
    }
}

/// Sends `TimeoutNow` once the target's log matches the leader's.
pub(crate) fn advance_transfer(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    out: &mut Effects,
) {
    let last_index = server.log.last_index();
    let Some(leader_state) = &mut server.leader_state else {
        return;
    };
    let Some(transfer) = &mut leader_state.transfer else {
        return;
    };
    let is_behind = leader_state.match_index[usize::from(transfer.to)] < last_index;
    if transfer.timeout_now_sent || is_behind {
        return;
    }
    transfer.timeout_now_sent = true;
    let to = transfer.to;
    server.send(cx, to, Message::TimeoutNow { term: server.term }, out);
}

/// Starts an election immediately, skipping PreVote.
pub(crate) fn on_timeout_now(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    term: Term,
    out: &mut Effects,
) {
    if term == server.term && server.leader_state.is_none() && server.may_campaign(cx.ctx, cx.me) {
        election::reset_timer(cx, out);
        election::become_candidate(cx, server, true, out);
    }
}

/// Abandons a transfer that has not completed within an election timeout.
pub(crate) fn on_timeout(server: &mut Server, out: &mut Effects) {
    let Some(leader_state) = &mut server.leader_state else {
        return;
    };
    if let Some(transfer) = leader_state.transfer.take() {
        reply(out, transfer.request, transfer.to, "timed out");
    }
}

/// Reports the result of a pending transfer when the leader steps down. The target may not have won
/// yet.
pub(crate) fn on_step_down(leader_state: &LeaderState, out: &mut Effects) {
    if let Some(transfer) = &leader_state.transfer {
        out.disarm(Timer::Transfer);
        let result = if transfer.timeout_now_sent {
            ServerReplyNote::STEPPED_DOWN
        } else {
            "stepped down too early"
        };
        reply(out, transfer.request, transfer.to, result);
    }
}
