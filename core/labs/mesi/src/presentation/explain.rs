//! Why a cache waits for the bus or loses a line.

use super::panels::{cache_state_of, transaction_label};
use crate::protocol::bus::{BusPhase, OpenTransaction};
use crate::protocol::note::{ChangeCause, TransactionStart};
use crate::protocol::{Mesi, Message, Note};
use lightcone_coherence::{LineState, Transaction};
use lightcone_lab_common::user_text::whole_name;
use lightcone_protocol::{PastSearch, ProcessView};
use lightcone_trace::explanation::{Explanation, Question, Topic};
use lightcone_trace::{MessageId, NodeId, RecordKind};

pub(crate) fn explain_event(past: &PastSearch<'_, Mesi>) -> Option<Explanation> {
    if let Some(Note::Changed(change)) = past.note()
        && change.to == LineState::I
    {
        let arrow = if change.cause != ChangeCause::Crash {
            past.arrow()
        } else {
            None
        };
        let snooped = arrow.filter(
            |&id| matches!(past.message(id).1, Message::Snoop { line, .. } if *line == change.line),
        );
        let started =
            snooped.and_then(|id| current_transaction(&past.until(past.message(id).0.send)));
        let Some(started) = started.filter(|started| started.transaction != Transaction::BusRd)
        else {
            return past.rule_explanation(&[arrow]);
        };
        let name = past.ctx.name(past.record().node);
        let writer = past.ctx.name(started.requester);
        let line = whole_name(&change.line.name);
        let sentence = format!(
            "{name} loses its copy of {line} because {writer} writes to that line with a {}.",
            started.transaction.name()
        );
        return Some(past.explanation(
            sentence,
            &[arrow, last_request_from(past, started.requester)],
        ));
    }
    let arrow = past.arrow()?;
    if past.record().kind != RecordKind::Receive {
        return None;
    }
    let (m, Message::Request { .. }) = past.message(arrow) else {
        return None;
    };
    let started = current_transaction(past).filter(|started| started.requester != m.from)?;
    Some(explain_bus_busy(
        past,
        m.from,
        started.requester,
        &format!(
            "{} {}",
            started.transaction.name(),
            whole_name(&started.line.name)
        ),
    ))
}

/// Explains why a cache has lost a line or is waiting. For `Lost`, the item is a slot of the cache.
pub(crate) fn explain_panel_item(
    past: &PastSearch<'_, Mesi>,
    processes: &[ProcessView<'_, Mesi>],
    question: Question,
) -> Option<Explanation> {
    let ctx = past.ctx;
    let me = question.node;
    let name = ctx.name(me);
    if question.topic == Topic::Lost {
        let key = &cache_state_of(&processes[usize::from(me)])?
            .lines
            .sets()
            .flatten()
            .nth(question.item)?
            .key;
        let changed = past.last_note(
            me,
            &|note| matches!(note, Note::Changed(change) if change.line.name == *key),
        );
        let in_current_step = || {
            past.explanation(
                format!("{name} gives up {} in its current step.", whole_name(key)),
                &[past.arrow()],
            )
        };
        return Some(
            changed
                .and_then(|id| explain_event(&past.until(id)))
                .unwrap_or_else(in_current_step),
        );
    }

    // The other question is why the cache waits.
    let bus = &processes[usize::from(ctx.setup.bus())];
    let queued = bus
        .durable
        .bus
        .queue
        .iter()
        .any(|bus_request| bus_request.requester == me);
    let open = bus.durable.bus.open.as_ref();
    let bus_request = past.last_sent(&|m, x| m.from == me && matches!(x, Message::Request { .. }));
    let waits_because =
        |reason: &str| past.explanation(format!("{name} waits because {reason}."), &[bus_request]);
    let explanation = match open {
        _ if bus.state.is_none() => waits_because("the bus is down"),
        Some(open) if queued => {
            explain_bus_busy(past, me, open.request.requester, &transaction_label(open))
        }
        Some(open)
            if open.request.requester == me
                && let Some(explanation) = explain_own_transaction(past, open) =>
        {
            explanation
        }
        _ if past.arrival(bus_request).is_some() => past.explanation(
            format!("{name} waits because the bus does not have its new request yet."),
            &[],
        ),
        _ => waits_because(&format!(
            "its request to the bus {}",
            past.delivery_status(bus_request)
        )),
    };
    Some(explanation.at(bus_request.map(|id| past.message(id).0.send)))
}

/// The transaction on the bus.
fn current_transaction<'a>(past: &PastSearch<'a, Mesi>) -> Option<&'a TransactionStart> {
    past.notes().find_map(|(.., note)| match note {
        Note::Bus(bus) if bus.started.is_some() || bus.ended.is_some() => {
            Some(bus.started.as_ref())
        }
        _ => None,
    })?
}

fn last_request_from(past: &PastSearch<'_, Mesi>, cache: NodeId) -> Option<MessageId> {
    past.last_received(&|m, x| m.from == cache && matches!(x, Message::Request { .. }))
}

fn explain_bus_busy(
    past: &PastSearch<'_, Mesi>,
    me: NodeId,
    other: NodeId,
    transaction_text: &str,
) -> Explanation {
    let name = past.ctx.name(me);
    let other_name = past.ctx.name(other);
    let sentence = format!(
        "{name} waits because the bus serves one transaction at a time and is busy with \
         {other_name}'s {transaction_text}."
    );
    past.explanation(
        sentence,
        &[last_request_from(past, me), last_request_from(past, other)],
    )
}

/// What a cache's own transaction is waiting for; `None` once the cache has its grant.
fn explain_own_transaction(
    past: &PastSearch<'_, Mesi>,
    open: &OpenTransaction,
) -> Option<Explanation> {
    let me = open.request.requester;
    let last_message_with = |cache: NodeId| {
        past.last_sent(&|m, x| match x {
            Message::Snoop { txn, .. }
            | Message::Update { txn, .. }
            | Message::Answer { txn, .. }
            | Message::Grant { txn, .. } => *txn == open.txn && (m.to == cache || m.from == cache),
            Message::Request { .. } | Message::Done { .. } => false,
        })
    };
    let (reason, arrow) = match (
        open.phase,
        open.snoop_responses.iter().position(Option::is_none),
    ) {
        (BusPhase::Address, _) => ("the bus is still sending the address".into(), None),
        (BusPhase::Snoop, Some(unanswered)) => {
            let reason = format!(
                "the bus needs a snoop response from every cache and has none from {}",
                past.ctx.names[unanswered]
            );
            (reason, last_message_with(unanswered as NodeId))
        }
        (BusPhase::Snoop | BusPhase::Data, _) => {
            ("the data is still being transferred".into(), None)
        }
        (BusPhase::Granted, _) if past.arrival(last_message_with(me)).is_some() => return None,
        (BusPhase::Granted, _) => (
            format!("the grant {}", past.delivery_status(last_message_with(me))),
            last_message_with(me),
        ),
    };
    Some(past.explanation(
        format!(
            "{} waits for its {} because {reason}.",
            past.ctx.name(me),
            transaction_label(open)
        ),
        &[last_request_from(past, me), arrow],
    ))
}
