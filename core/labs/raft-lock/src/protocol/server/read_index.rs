//! Requests that need confirmed leadership but no log entry (§8, thesis 6.4): linearizable reads,
//! status queries for applied commands, and lease renewals. A leader that was deposed without
//! noticing must not answer them.

use super::replication::{self, SessionTime};
use super::{Server, requests};
use crate::protocol::{
    ClientReply, Command, CommandId, Effects, Index, LockTable, Outcome, RaftLock, Role, Snapshot,
};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// The reply to send once leadership is confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PendingReply {
    /// The lock table.
    LockTable,
    /// The command's status.
    CommandStatus,
    /// An acknowledgement of the keep-alive.
    KeepAliveAck,
    /// No reply, only a lease renewal. The command is answered when it is applied.
    NoReply,
}

/// A client's message that is waiting for leadership to be confirmed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UnconfirmedRequest {
    call: CommandId,
    reply: PendingReply,
    /// Send time on the client's clock.
    sent_us: u64,
    /// The index to apply first. It covers all entries committed on arrival, and any pending expiry
    /// of the session.
    index: Index,
    /// The round that a majority must acknowledge, to prove that no newer leader existed when the
    /// message arrived.
    round: u32,
}

impl UnconfirmedRequest {
    pub(crate) fn is_read(&self) -> bool {
        self.reply == PendingReply::LockTable
    }
}

/// Holds a client's message until a majority acknowledges the next round.
pub(crate) fn await_confirmation(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    call: CommandId,
    sent_us: u64,
    reply: PendingReply,
) {
    // Without an entry of its own term a leader does not know what is committed: it needs a no-op
    // first.
    if reply != PendingReply::NoReply && server.log.last_term() != server.term {
        replication::append(cx, server, Command::Noop);
    }

    let commit = server.commit;
    let last = server.log.last_index();
    let Some(leader_state) = &mut server.leader_state else {
        return;
    };
    leader_state.round += 1;
    let session_expiring = leader_state
        .expiring_sessions
        .contains(&(call.client, call.session));
    let index = if session_expiring {
        last
    } else {
        commit.max(leader_state.term_start_index)
    };

    // Per client and kind of reply, keep only the oldest message, which is confirmed first, and the
    // newest.
    let is_same_kind =
        |request: &UnconfirmedRequest| request.call.client == call.client && request.reply == reply;
    let oldest = leader_state
        .unconfirmed
        .iter()
        .find(|request| is_same_kind(request))
        .map(|request| request.round);
    leader_state
        .unconfirmed
        .retain(|request| !is_same_kind(request) || Some(request.round) == oldest);
    leader_state.unconfirmed.push(UnconfirmedRequest {
        call,
        reply,
        sent_us,
        index,
        round: leader_state.round,
    });
}

/// Handles a request to read the lock table.
pub(crate) fn on_read(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    call: CommandId,
    sent_us: u64,
    out: &mut Effects,
) {
    if cx.ctx.setup.broken.stale_reads {
        return send_lock_table(cx, server, call, out);
    }
    await_confirmation(cx, server, call, sent_us, PendingReply::LockTable);
    replication::broadcast(cx, server, out);
}

/// Removes and returns the messages whose round is confirmed and whose index is applied. Renews
/// their leases.
pub(crate) fn take_confirmed(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
) -> Vec<UnconfirmedRequest> {
    let config = server.config(cx.ctx);
    let Some(leader_state) = &mut server.leader_state else {
        return Vec::new();
    };
    if leader_state.unconfirmed.is_empty() || server.role != Role::Leader {
        return Vec::new();
    }

    // The leader counts towards the majority, so it acknowledges its own latest round.
    leader_state.acked_rounds[usize::from(cx.me)] = leader_state.round;
    let confirmed_round = config.quorum_value(&leader_state.acked_rounds);
    let applied = server.applied;
    let is_ready = |request: &mut UnconfirmedRequest| {
        request.round <= confirmed_round && request.index <= applied
    };
    let ready = Vec::from_iter(leader_state.unconfirmed.extract_if(.., is_ready));

    for UnconfirmedRequest { call, sent_us, .. } in &ready {
        let renewal = SessionTime {
            session: call.session,
            at_us: *sent_us,
        };
        let latest = leader_state
            .lease_renewals
            .entry(call.client)
            .or_insert(renewal);
        *latest = renewal.max(*latest);
    }
    ready
}

/// Replies to the `ready` messages. Skips `Alive` if the client gets another reply in this step.
pub(crate) fn reply_to_confirmed(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    ready: &[UnconfirmedRequest],
    replied_clients: &[NodeId],
    out: &mut Effects,
) {
    for (i, UnconfirmedRequest { call, reply, .. }) in ready.iter().enumerate() {
        let client = call.client;
        let session = call.session;
        match reply {
            PendingReply::NoReply => {}
            PendingReply::LockTable => send_lock_table(cx, server, *call, out),
            PendingReply::CommandStatus => {
                if let Some(outcome) = requests::command_status(server, call) {
                    requests::send_reply(cx, server, *call, ClientReply::Outcome(outcome), out);
                }
            }
            PendingReply::KeepAliveAck => {
                if replied_clients.contains(&client) || is_ack_superseded(ready, i) {
                    continue;
                }
                let ended = requests::has_session_ended(server, client, session);
                let body = if ended {
                    ClientReply::Outcome(Outcome::Expired)
                } else {
                    ClientReply::Alive
                };
                let call = CommandId {
                    client,
                    session,
                    serial: 0,
                };
                requests::send_reply(cx, server, call, body, out);
            }
        }
    }
}

/// Whether another message in `ready` makes it unnecessary to acknowledge the keep-alive at
/// `position`. Every reply reports the latest lease renewal, so one reply per client is enough.
fn is_ack_superseded(ready: &[UnconfirmedRequest], position: usize) -> bool {
    let client = ready[position].call.client;
    ready.iter().enumerate().any(|(i, other)| {
        let supersedes = match other.reply {
            PendingReply::LockTable | PendingReply::CommandStatus => true,
            PendingReply::KeepAliveAck => i > position,
            PendingReply::NoReply => false,
        };
        other.call.client == client && supersedes
    })
}

fn send_lock_table(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    call: CommandId,
    out: &mut Effects,
) {
    let machine: LockTable = server.machine.clone();
    let table = Rc::new(Snapshot {
        index: server.applied,
        term: server.term,
        machine,
        config: None,
    });
    requests::send_reply(cx, server, call, ClientReply::Table(table), out);
}
