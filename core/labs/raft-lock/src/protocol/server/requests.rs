//! Client requests (§8, thesis 6.3). The leader answers them; other servers redirect the client.

use super::Server;
use super::read_index::{self, PendingReply};
use super::replication::{SessionSerial, SessionTime, propose};
use crate::protocol::locks::{ApplyResult, CommandReply, LockEffectKind};
use crate::protocol::log::config::config_json;
use crate::protocol::{
    ClientReply, ClientRequest, Command, CommandId, Ctx, Effects, LockTable, Message, Note,
    Outcome, RaftLock, ServerReplyNote, SessionStatus,
};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::{NodeId, RecordId};
use std::collections::BTreeMap;
use std::rc::Rc;

/// The replies that result from the entries applied in one step.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplyBatch {
    /// For each client: the reply to its last command.
    outcomes: BTreeMap<NodeId, CommandReply>,
    /// For each client: the tokens of its revoked grants.
    revoked_tokens: BTreeMap<NodeId, Vec<u32>>,
}

pub(crate) fn on_client_request(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    call: CommandId,
    request: &ClientRequest,
    sent_us: u64,
    out: &mut Effects,
) {
    let CommandId {
        client,
        session,
        serial,
    } = call;
    let Some(leader_state) = &mut server.leader_state else {
        return send_reply(cx, server, call, redirect_reply(cx, server), out);
    };
    if leader_state.transfer.is_some() {
        // The leader accepts no requests during a transfer (thesis 3.10). The client will retry.
        return send_reply(cx, server, call, ClientReply::NotLeader(None), out);
    }
    record_client_contact(server, client, session, cx.now_us);

    let command = match request {
        ClientRequest::Locks => return read_index::on_read(cx, server, call, sent_us, out),
        ClientRequest::Register => Command::Register { client, session },
        ClientRequest::Acquire(resource, mode) => Command::Acquire {
            call,
            resource: Rc::clone(resource),
            mode: *mode,
        },
        ClientRequest::Release(resource) => Command::Release {
            call,
            resource: Rc::clone(resource),
        },
    };

    // Clients retry, so the command may be a duplicate that must not be appended again (§8).
    if !cx.ctx.setup.locks.no_dedupe {
        match command_status(server, &call) {
            // Expiry is final, so this reply does not need confirmed leadership.
            Some(Outcome::Expired) => {
                let expired = ClientReply::Outcome(Outcome::Expired);
                return send_reply(cx, server, call, expired, out);
            }
            Some(_) => {
                let reply = PendingReply::CommandStatus;
                return read_index::await_confirmation(cx, server, call, sent_us, reply);
            }
            None => {}
        }

        let Some(leader_state) = &mut server.leader_state else {
            return;
        };
        let position = SessionSerial { session, serial };
        let last_proposed = leader_state.last_proposed.entry(client).or_default();
        if *last_proposed >= position {
            // The command is already in the log and will be answered when it is applied.
            let reply = PendingReply::NoReply;
            return read_index::await_confirmation(cx, server, call, sent_us, reply);
        }
        *last_proposed = position;
    }

    read_index::await_confirmation(cx, server, call, sent_us, PendingReply::NoReply);
    propose(cx, server, command, out);
}

fn redirect_reply(cx: StepContext<'_, RaftLock>, server: &Server) -> ClientReply {
    match server.leader.filter(|leader| *leader != cx.me) {
        // This server may never hear from a leader, so the client should not wait for an election.
        None if !server.may_campaign(cx.ctx, cx.me) => {
            ClientReply::NotVoter(cx.ctx.setup.servers.next(cx.me))
        }
        leader => ClientReply::NotLeader(leader),
    }
}

/// Whether a session has expired or been replaced by a newer one.
pub(crate) fn has_session_ended(server: &Server, client: NodeId, session: u32) -> bool {
    let Some(record) = server.machine.sessions.get(&client) else {
        return false;
    };
    let is_replaced = record.number > session;
    let has_expired = record.number == session && record.ended;
    is_replaced || has_expired
}

/// The current outcome of a command that was already applied.
pub(crate) fn command_status(server: &Server, call: &CommandId) -> Option<Outcome> {
    if has_session_ended(server, call.client, call.session) {
        return Some(Outcome::Expired);
    }
    let record = server.machine.sessions.get(&call.client)?;
    if record.number < call.session {
        return None;
    }
    match call.serial {
        0 => Some(Outcome::Registered),
        serial if serial == record.serial => Some(record.outcome),
        _ => None,
    }
}

/// Records when the leader last heard from a client's session.
pub(crate) fn record_client_contact(server: &mut Server, client: NodeId, session: u32, at_us: u64) {
    let Some(leader_state) = &mut server.leader_state else {
        return;
    };
    let contact = leader_state
        .last_client_contact
        .entry(client)
        .or_insert(SessionTime { session, at_us });
    if contact.session <= session {
        *contact = SessionTime {
            session,
            at_us: at_us.max(contact.at_us),
        };
    }
}

pub(crate) fn on_keep_alive(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    from: NodeId,
    session: u32,
    sent_us: u64,
    out: &mut Effects,
) {
    let call = CommandId {
        client: from,
        session,
        serial: 0,
    };
    if server.leader_state.is_none() {
        return send_reply(cx, server, call, redirect_reply(cx, server), out);
    }
    record_client_contact(server, from, session, cx.now_us);
    read_index::await_confirmation(cx, server, call, sent_us, PendingReply::KeepAliveAck);
}

/// The session's latest lease renewal and held locks. Attached to every reply, so that a lost reply
/// is harmless.
fn session_status(
    cx: StepContext<'_, RaftLock>,
    server: &Server,
    client: NodeId,
    session: u32,
) -> Option<SessionStatus> {
    let leader_state = server.leader_state.as_ref()?;
    let renewed_us = leader_state
        .lease_renewals
        .get(&client)
        .filter(|renewal| renewal.session == session)
        .map(|renewal| renewal.at_us);
    let held_locks =
        (!cx.ctx.setup.broken.told_once).then(|| server.machine.grants(client, session));
    Some(SessionStatus {
        index: server.applied,
        renewed_us,
        held_locks,
    })
}

pub(crate) fn send_reply(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    call: CommandId,
    answer: ClientReply,
    out: &mut Effects,
) {
    let CommandId {
        client,
        session,
        serial,
    } = call;
    let status = session_status(cx, server, client, session);
    let message = Message::Answer {
        session,
        serial,
        told: status,
        answer,
    };
    server.send(cx, client, message, out);
}

/// Collects the replies for an applied entry: to its own client, and to clients that gained or lost
/// a lock.
pub(crate) fn collect_replies(server: &mut Server, result: &ApplyResult) {
    let replies = &mut server.replies;
    if let Some(reply) = result.reply {
        replies.outcomes.insert(reply.client, reply);
    }

    let own_command = result.reply.map(|reply| (reply.client, reply.serial));
    for effect in &result.effects {
        let outcome = match effect.kind {
            LockEffectKind::Granted => Outcome::Granted(effect.token),
            // An effect with a token ends a grant; one without ends a queued request.
            LockEffectKind::Aborted if effect.token > 0 => {
                replies
                    .revoked_tokens
                    .entry(effect.client)
                    .or_default()
                    .push(effect.token);
                continue;
            }
            LockEffectKind::Aborted => Outcome::Aborted,
            LockEffectKind::Queued | LockEffectKind::Released | LockEffectKind::Expired => continue,
        };
        if own_command != Some((effect.client, effect.serial)) {
            let reply = CommandReply {
                client: effect.client,
                serial: effect.serial,
                outcome,
            };
            replies.outcomes.insert(effect.client, reply);
        }
    }
}

/// Sends the collected replies and returns their recipients.
pub(crate) fn send_replies(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    out: &mut Effects,
) -> Vec<NodeId> {
    let replies = std::mem::take(&mut server.replies);
    let recipients = replies
        .revoked_tokens
        .keys()
        .chain(replies.outcomes.keys())
        .copied()
        .collect();

    for (client, tokens) in replies.revoked_tokens {
        // A client that gets an outcome learns of revoked grants from that reply, so it needs no
        // `Gone`.
        if replies.outcomes.contains_key(&client) {
            continue;
        }
        let call = command_id(&server.machine, client, 0);
        send_reply(cx, server, call, ClientReply::Gone(tokens.into()), out);
    }

    for reply in replies.outcomes.into_values() {
        let call = command_id(&server.machine, reply.client, reply.serial);
        // A later entry of this step may have revoked a grant, so only the final status is true.
        let outcome = command_status(server, &call).unwrap_or(reply.outcome);
        send_reply(cx, server, call, ClientReply::Outcome(outcome), out);
    }
    recipients
}

/// The id of the command with this serial number in the client's current session.
pub(crate) fn command_id(table: &LockTable, client: NodeId, serial: u32) -> CommandId {
    let session = table
        .sessions
        .get(&client)
        .map_or(0, |record| record.number);
    CommandId {
        client,
        session,
        serial,
    }
}

pub(crate) fn on_metrics(ctx: &Ctx, server: &Server, request: RecordId, out: &mut Effects) {
    let metrics = &server.metrics;
    let mean_latency_us = metrics
        .commit_latency_us
        .checked_div(metrics.commits)
        .unwrap_or(0);
    let mut values = vec![
        ("role", lightcone_base::json::quote(server.role.name())),
        ("term", server.term.to_string()),
        ("commit", server.commit.to_string()),
        ("applied", server.applied.to_string()),
        ("log", server.log.last_index().to_string()),
        ("elections_won", metrics.elections.to_string()),
        ("requests_to_servers", metrics.requests_sent.to_string()),
        ("rounds", metrics.commits.to_string()),
        ("round_us", mean_latency_us.to_string()),
        ("deadlocks", server.machine.deadlocks.to_string()),
        ("locks", server.machine.resources.len().to_string()),
    ];
    if ctx.setup.explicit_voters || server.log.config_index() > 0 {
        values.push(("configuration", config_json(ctx, server.config(ctx))));
    }
    out.reply(
        request,
        Note::Served(Box::new(ServerReplyNote::Metrics(values))),
    );
}
