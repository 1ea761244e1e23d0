//! Why a write or a request is held back, a request fails, or a write loses a conflict.

use super::labels::format_id;
use crate::protocol::node::missing_dependencies;
use crate::protocol::{CausalKv, Message, Note, Outcome, Reply, VersionId, node_state};
use lightcone_base::json::millis_text;
use lightcone_protocol::{PastSearch, ProcessView};
use lightcone_trace::explanation::{Explanation, Question, Topic};
use lightcone_trace::{MessageId, NodeId};

pub(crate) fn explain_event(past: &PastSearch<'_, CausalKv>) -> Option<Explanation> {
    let me = past.record().node;
    match past.note() {
        Some(Note::Arrived { fate: arrival, .. }) => arrival
            .held
            .first()
            .map(|(id, missing)| explain_buffered_write(past, me, *id, missing)),
        Some(Note::Asked { copy: true, .. }) => past.rule_explanation(&[past.arrow()]),
        Some(Note::Asked { missing, .. }) if missing.iter().any(|&n| n > 0) => Some(
            explain_waiting_request(past, me, past.message(past.arrow()?).0.from, missing),
        ),
        Some(Note::Applied {
            stored, concurrent, ..
        }) => Some(explain_conflict(past, me, *stored, *concurrent.first()?)),
        Some(Note::Replied {
            said: client_reply, ..
        }) if client_reply.outcome.is_none() => Some(explain_giving_up(past, me, client_reply)),
        _ => explain_refusal(past),
    }
}

/// A client got no answer in time. Names the message that did not arrive.
fn explain_giving_up(
    past: &PastSearch<'_, CausalKv>,
    me: NodeId,
    client_reply: &Reply,
) -> Explanation {
    let ctx = past.ctx;
    let request = past.last_sent(&|route, message| {
        route.from == me && matches!(message, Message::Ask { n, .. } if *n == client_reply.n)
    });
    let reply = past.last_sent(&|route, message| {
        route.to == me && matches!(message, Message::Answer { n, .. } if *n == client_reply.n)
    });
    let (subject, last) = if reply.or(past.arrival(request)).is_some() {
        ("the reply from", reply)
    } else {
        ("its last request to", request)
    };
    let sentence = format!(
        "{} gives up because {subject} {} {}.",
        ctx.name(me),
        ctx.name(client_reply.node),
        past.delivery_status(last)
    );
    past.explanation(sentence, &[request, reply])
}

/// `None` unless the record's message is a node's refusal of a request.
fn explain_refusal(past: &PastSearch<'_, CausalKv>) -> Option<Explanation> {
    let ctx = past.ctx;
    let (route, message) = past.message(past.arrow()?);
    let Message::Answer {
        outcome: Outcome::Missing(missing),
        ..
    } = message
    else {
        return None;
    };
    let verb_phrase = format!(
        "rejects {}'s request after {} ms",
        ctx.name(route.to),
        millis_text(ctx.setup.max_wait_us)
    );

    // Explain what was missing when the node refused, since it may have arrived by now.
    let past_at_send = past.until(route.send);
    let request = last_request(&past_at_send, route.from, route.to);
    let explanation =
        explain_missing_dependency(&past_at_send, route.from, &verb_phrase, request, missing);
    Some(explanation.at(Some(past.id)))
}

/// The question's item is a position in the buffer, among the waiting requests, or in the store.
pub(crate) fn explain_panel_item(
    past: &PastSearch<'_, CausalKv>,
    seen: &[ProcessView<'_, CausalKv>],
    question: Question,
) -> Option<Explanation> {
    let me = question.node;
    let seen = &seen[usize::from(question.node)];
    if question.topic == Topic::Lost {
        let (key, slot) = seen.durable.replica.store.iter().nth(question.item)?;
        let applied = past.last_note(
            me,
            &|note| matches!(note, Note::Applied { version, .. } if version.key == *key),
        );
        return Some(
            explain_conflict(past, me, slot.winner.id(), *slot.loser_ids().first()?).at(applied),
        );
    }
    let node = node_state(seen)?;
    if question.topic == Topic::Held {
        let version = &node.buffer.get(question.item)?.version;
        return Some(explain_buffered_write(
            past,
            me,
            version.id(),
            &missing_dependencies(&node.replica, version),
        ));
    }
    let waiter = node.waiting.get(question.item)?;
    Some(explain_waiting_request(
        past,
        me,
        waiter.client,
        &node.replica.missing(&waiter.deps),
    ))
}

/// The message that has brought a write to a process, or else the last one that tries to.
fn carrying_message(
    past: &PastSearch<'_, CausalKv>,
    id: VersionId,
    to: NodeId,
) -> Option<MessageId> {
    past.last_received(&|route, message| route.to == to && carries(message, id))
        .or_else(|| past.last_sent(&|route, message| route.to == to && carries(message, id)))
}

fn carries(message: &Message, id: VersionId) -> bool {
    match message {
        Message::Replicate(version)
        | Message::Answer {
            outcome: Outcome::Written(version),
            ..
        } => version.id() == id,
        Message::Repair { versions, .. }
        | Message::Answer {
            outcome: Outcome::Found(Some(versions)),
            ..
        } => versions.iter().any(|version| version.id() == id),
        _ => false,
    }
}

fn last_request(past: &PastSearch<'_, CausalKv>, me: NodeId, client: NodeId) -> Option<MessageId> {
    past.last_received(&|m, _| (m.from, m.to) == (client, me))
}

fn explain_buffered_write(
    past: &PastSearch<'_, CausalKv>,
    me: NodeId,
    id: VersionId,
    missing: &[u32],
) -> Explanation {
    explain_missing_dependency(
        past,
        me,
        &format!("holds back write {}", format_id(past.ctx, id)),
        carrying_message(past, id, me),
        missing,
    )
}

fn explain_waiting_request(
    past: &PastSearch<'_, CausalKv>,
    me: NodeId,
    client: NodeId,
    missing: &[u32],
) -> Explanation {
    explain_missing_dependency(
        past,
        me,
        &format!("holds back {}'s request", past.ctx.name(client)),
        last_request(past, me, client),
        missing,
    )
}

/// Shows the message that `arrived`, the missing write, and how the sender came to depend on that
/// write.
fn explain_missing_dependency(
    past: &PastSearch<'_, CausalKv>,
    me: NodeId,
    verb_phrase: &str,
    arrived: Option<MessageId>,
    missing: &[u32],
) -> Explanation {
    let origin = missing.iter().position(|&n| n > 0).unwrap_or(0);
    let id = (origin as NodeId, missing[origin]);
    let awaited = carrying_message(past, id, me);
    let status = if past.arrival(awaited).is_some() {
        "has not been applied yet".into()
    } else {
        past.delivery_status(awaited)
    };
    let sentence = format!(
        "{} {verb_phrase} because it depends on write {}, which {status}.",
        past.ctx.name(me),
        format_id(past.ctx, id)
    );
    let learned =
        arrived.and_then(|arrived| carrying_message(past, id, past.message(arrived).0.from));
    past.explanation(sentence, &[arrived, awaited, learned])
        .at(past.arrival(arrived))
}

fn explain_conflict(
    past: &PastSearch<'_, CausalKv>,
    me: NodeId,
    winner: VersionId,
    loser: VersionId,
) -> Explanation {
    let won = format_id(past.ctx, winner);
    let lost = format_id(past.ctx, loser);
    let rank = if past.ctx.setup.origin_tiebreak {
        "origin alone (broken on purpose)"
    } else {
        "vector sum, then by origin"
    };
    let sentence = format!(
        "Write {lost} loses to {won} because they are concurrent, and concurrent writes are \
         ranked by {rank}."
    );
    let arrow = |id: VersionId, other: VersionId| {
        carrying_message(past, id, if id.0 == me { other.0 } else { me })
    };
    past.explanation(sentence, &[arrow(winner, loser), arrow(loser, winner)])
}
