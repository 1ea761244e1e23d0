//! Client requests (§8, thesis 6.3). The leader answers them; other servers redirect the client.

use super::super::locks::{Applied, Change, Outcome};
use super::super::{Answer, Ask, Call, Command, Ctx, Effects, Message, Note, Served, Told};
use super::read_index::{self, Wants};
use super::replication::{append, propose};
use super::{At, Server};
use lightcone_trace::{NodeId, RecordId};
use std::collections::BTreeMap;
use std::rc::Rc;

/// The replies that result from the entries applied in one step.
#[derive(Clone, Debug, Default)]
pub(crate) struct Answers {
    /// For each client: the serial number and outcome of its last command.
    outcomes: BTreeMap<NodeId, (u32, Outcome)>,
    /// For each client: the tokens of its revoked grants.
    gone: BTreeMap<NodeId, Vec<u32>>,
}

pub(crate) fn on_ask(
    at: At<'_>,
    server: &mut Server,
    from: NodeId,
    (session, serial, ask): (u32, u32, &Ask),
    sent_us: u64,
    out: &mut Effects,
) {
    let Some(lead) = &mut server.lead else {
        return answer(at, server, from, (session, serial), redirect(at, server), out);
    };
    if lead.transfer.is_some() {
        // The leader accepts no requests during a transfer (thesis 3.10). The client will retry.
        return answer(at, server, from, (session, serial), Answer::NotLeader(None), out);
    }
    heard(server, from, session, at.now_us);
    let call = Call { client: from, session, serial };
    let command = match ask {
        Ask::Locks => return read_index::on_read(at, server, call, sent_us, out),
        Ask::Register => Command::Register { client: from, session },
        Ask::Acquire(resource, mode) => Command::Acquire { call, resource: Rc::clone(resource), mode: *mode },
        Ask::Release(resource) => Command::Release { call, resource: Rc::clone(resource) },
    };
    if !at.ctx.setup.rules.no_dedupe {
        match status(server, &call) {
            // Expiry is final, so this reply does not need confirmed leadership.
            Some(Outcome::Expired) => {
                return answer(at, server, from, (session, serial), Answer::Outcome(Outcome::Expired), out);
            }
            Some(_) => return read_index::wait(at, server, call, sent_us, Wants::Standing),
            None => {}
        }
        let Some(lead) = &mut server.lead else { return };
        let last = lead.proposed.entry(from).or_insert((0, 0));
        if *last >= (session, serial) {
            // The command is already in the log and will be answered when it is applied.
            return read_index::wait(at, server, call, sent_us, Wants::Nothing);
        }
        *last = (session, serial);
    }
    read_index::wait(at, server, call, sent_us, Wants::Nothing);
    propose(at, server, command, out);
}

fn redirect(at: At<'_>, server: &Server) -> Answer {
    match server.leader.filter(|leader| *leader != at.me) {
        // This server may never hear from a leader, so the client should not wait for an election.
        None if !server.may_campaign(at.ctx, at.me) => Answer::NotVoter(at.ctx.setup.servers.next(at.me)),
        leader => Answer::NotLeader(leader),
    }
}

/// Whether a session has expired or been replaced by a newer one.
pub(crate) fn is_over(server: &Server, client: NodeId, session: u32) -> bool {
    let known = server.machine.sessions.get(&client);
    known.is_some_and(|s| s.session > session || s.session == session && s.ended)
}

/// The current outcome of a command that was already applied, used to answer duplicates.
pub(crate) fn status(server: &Server, call: &Call) -> Option<Outcome> {
    if is_over(server, call.client, call.session) {
        return Some(Outcome::Expired);
    }
    let known = server.machine.sessions.get(&call.client)?;
    if known.session < call.session {
        return None;
    }
    match call.serial {
        0 => Some(Outcome::Registered),
        serial if serial == known.serial => Some(known.outcome),
        _ => None,
    }
}

/// Records when the leader last heard from a client's session.
pub(crate) fn heard(server: &mut Server, client: NodeId, session: u32, at_us: u64) {
    let Some(lead) = &mut server.lead else { return };
    let place = lead.heard.entry(client).or_insert((session, at_us));
    if place.0 <= session {
        *place = (session, at_us.max(place.1));
    }
}

pub(crate) fn on_keep_alive(
    at: At<'_>,
    server: &mut Server,
    from: NodeId,
    (session, sent_us): (u32, u64),
    out: &mut Effects,
) {
    if server.lead.is_none() {
        return answer(at, server, from, (session, 0), redirect(at, server), out);
    }
    heard(server, from, session, at.now_us);
    read_index::wait(at, server, Call { client: from, session, serial: 0 }, sent_us, Wants::Alive);
}

/// The session's latest lease renewal and held locks. Attached to every reply, so that a lost reply is harmless.
fn told(at: At<'_>, server: &Server, client: NodeId, session: u32) -> Option<Told> {
    let lead = server.lead.as_ref()?;
    let renewed_us = lead.renewed.get(&client).filter(|(known, _)| *known == session).map(|(_, sent_us)| *sent_us);
    let holds = (!at.ctx.setup.broken.told_once).then(|| server.machine.tokens(client, session).into());
    Some(Told { index: server.applied, renewed_us, holds })
}

pub(crate) fn answer(
    at: At<'_>,
    server: &mut Server,
    to: NodeId,
    (session, serial): (u32, u32),
    answer: Answer,
    out: &mut Effects,
) {
    let told = told(at, server, to, session);
    server.send(at, to, Message::Answer { session, serial, told, answer }, out);
}

/// Collects the replies for an applied entry: to its own client, and to clients that gained or lost a lock.
pub(crate) fn collect_answers(server: &mut Server, done: &Applied) {
    let answers = &mut server.answers;
    answers.outcomes.extend(done.answer.map(|(client, serial, outcome)| (client, (serial, outcome))));
    let own = done.answer.map(|(client, serial, _)| (client, serial));
    for effect in &done.effects {
        let outcome = match effect.change {
            Change::Granted => Outcome::Granted(effect.token),
            Change::Aborted if effect.token > 0 => {
                answers.gone.entry(effect.client).or_default().push(effect.token);
                continue;
            }
            Change::Aborted => Outcome::Aborted,
            Change::Queued | Change::Released | Change::Expired => continue,
        };
        if own != Some((effect.client, effect.serial)) {
            answers.outcomes.insert(effect.client, (effect.serial, outcome));
        }
    }
}

/// Sends the collected replies and returns their recipients.
pub(crate) fn send_answers(at: At<'_>, server: &mut Server, out: &mut Effects) -> Vec<NodeId> {
    let answers = std::mem::take(&mut server.answers);
    let told = answers.gone.keys().chain(answers.outcomes.keys()).copied().collect();
    let session = |server: &Server, client| server.machine.sessions.get(&client).map_or(0, |s| s.session);
    // A client that gets an outcome learns of revoked grants from that reply, so it needs no `Gone`.
    for (client, tokens) in answers.gone.into_iter().filter(|(client, _)| !answers.outcomes.contains_key(client)) {
        let session = session(server, client);
        answer(at, server, client, (session, 0), Answer::Gone(tokens.into()), out);
    }
    for (client, (serial, outcome)) in answers.outcomes {
        let session = session(server, client);
        answer(at, server, client, (session, serial), Answer::Outcome(outcome), out);
    }
    told
}

/// Appends entries that expire sessions and, under the timeout policy, abort long waits. Called at each heartbeat; the
/// caller replicates the entries.
pub(crate) fn look_after_clients(at: At<'_>, server: &mut Server) {
    let setup = &at.ctx.setup;
    let Some(lead) = &mut server.lead else { return };
    let mut commands = Vec::new();
    for (&client, known) in &server.machine.sessions {
        if known.ended || known.claims.is_empty() {
            continue;
        }
        let heard = lead.heard.get(&client).filter(|(session, _)| *session == known.session);
        // A new leader gives every client a full lease, because the previous leader may have just renewed it.
        let heard_us = heard.map_or(lead.since_us, |(_, us)| *us);
        let over = at.now_us > heard_us + setup.lease_us;
        if over && lead.ending.insert((client, known.session)) {
            commands.push(Command::Expire { client, session: known.session });
        }
    }
    if setup.rules.policy == super::super::locks::Policy::Timeout {
        let before = std::mem::take(&mut lead.waits);
        for waiter in server.machine.resources.values().flat_map(|lock| &lock.queue) {
            let key = (waiter.client, waiter.serial);
            let mut since_us = before.get(&key).copied().unwrap_or(at.now_us);
            if since_us != u64::MAX && at.now_us > since_us + setup.wait_us {
                since_us = u64::MAX;
                let session = server.machine.sessions.get(&waiter.client).map_or(0, |s| s.session);
                let call = Call { client: waiter.client, session, serial: waiter.serial };
                commands.push(Command::Withdraw { call });
            }
            lead.waits.insert(key, since_us);
        }
    }
    for command in commands {
        append(at, server, command);
    }
}

pub(crate) fn on_metrics(ctx: &Ctx, server: &Server, request: RecordId, out: &mut Effects) {
    let tally = &server.tally;
    let mut numbers = vec![
        ("role", lightcone_base::json::quote(server.role.name())),
        ("term", server.term.to_string()),
        ("commit", server.commit.to_string()),
        ("applied", server.applied.to_string()),
        ("log", server.log.last_index().to_string()),
        ("elections_won", tally.elections.to_string()),
        ("requests_to_servers", tally.asked.to_string()),
        ("rounds", tally.rounds.to_string()),
        ("round_us", tally.round_us.checked_div(tally.rounds).unwrap_or(0).to_string()),
        ("deadlocks", server.machine.deadlocks.to_string()),
        ("locks", server.machine.resources.len().to_string()),
    ];
    if ctx.setup.voters_given || server.log.config_index() > 0 {
        numbers.push(("configuration", crate::words::config_json(ctx, server.config(ctx))));
    }
    out.reply(request, Note::Served(Box::new(Served::Metrics(numbers))));
}
