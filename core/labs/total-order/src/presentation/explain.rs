//! Why a message is in a hold-back queue.

use super::labels::{describe_blocker, multicast_name};
use super::panels;
use crate::protocol::sequencer::SEQUENCER;
use crate::protocol::{BlockedHead, Message, Note, Order, TotalOrder};
use lightcone_lab_common::held_back::ItemId;
use lightcone_lab_common::labels::join_names;
use lightcone_protocol::{PastSearch, ProcessView};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{MessageId, NodeId, RecordKind};

pub(crate) fn explain_event(past: &PastSearch<'_, TotalOrder>) -> Option<Explanation> {
    let me = past.record().node;
    let setup = &past.ctx.setup;
    let waits =
        me != SEQUENCER && past.record().kind == RecordKind::Receive && !setup.deliver_on_receive;
    match (past.note()?, past.message(past.arrow()?).1) {
        (
            Note::Receive {
                head: Some(head), ..
            },
            _,
        ) if !setup.sequencer => explain_awaited_timestamp(past, me, head),
        (Note::Queued { .. }, Message::Multicast(m)) if waits => {
            explain_awaited_number(past, me, Some(m.id()))
        }
        (
            Note::Ordered {
                order,
                has_message: true,
                ..
            },
            _,
        ) if waits => explain_awaited_number(past, me, Some(order.id())),
        _ => None,
    }
}

/// The question's item is a position in the queue.
pub(crate) fn explain_panel_item(
    past: &PastSearch<'_, TotalOrder>,
    processes: &[ProcessView<'_, TotalOrder>],
    question: Question,
) -> Option<Explanation> {
    let ctx = past.ctx;
    let me = question.node;
    let durable = processes[usize::from(me)].durable;
    let Some(message) = durable.queue.values().nth(question.item) else {
        if !ctx.setup.sequencer {
            return None;
        }
        // A number can arrive before any message does.
        return explain_awaited_number(past, me, None);
    };
    let multicast_id = message.id();
    let head = panels::queue_head(ctx, me, durable)?;
    let process_name = ctx.name(me);
    let message_name = multicast_name(ctx, multicast_id);
    let arrow = find_multicast_copy(past, multicast_id, me);

    let blocked = if ctx.setup.sequencer {
        describe_blocker(ctx, durable)
            .and_then(|_| explain_awaited_number(past, me, Some(multicast_id)))
    } else if question.item == 0 {
        explain_awaited_timestamp(past, me, &head)
    } else {
        let tied = message.timestamp == head.message.timestamp && !ctx.setup.no_tiebreak;
        let tie = if tied {
            ": ties go to the lower process number"
        } else {
            ""
        };
        let sentence = format!(
            "{process_name} holds back {message_name} (timestamp {}) because {} (timestamp {}) is \
             ahead of it in the queue{tie}.",
            message.timestamp,
            multicast_name(ctx, head.message.id()),
            head.message.timestamp
        );
        Some(past.explanation(
            sentence,
            &[arrow, find_multicast_copy(past, head.message.id(), me)],
        ))
    };

    let ready = || {
        past.explanation(
            format!(
                "{message_name} is still queued because {process_name} has not finished its \
                 current step."
            ),
            &[arrow],
        )
    };
    let sent = arrow.map(|arrow| past.message(arrow).0.send);
    let explanation = blocked.unwrap_or_else(ready);
    let queued_at = if message.origin == me {
        sent
    } else {
        past.arrival(arrow)
    };
    Some(explanation.at(queued_at))
}

/// The copy of a multicast that goes to a process; any copy if that is its sender.
fn find_multicast_copy(
    past: &PastSearch<'_, TotalOrder>,
    multicast_id: ItemId,
    to: NodeId,
) -> Option<MessageId> {
    past.last_sent(&|m, message| {
        (m.to == to || m.from == to)
            && matches!(message, Message::Multicast(x) if x.id() == multicast_id)
    })
}

fn timestamp_of(message: &Message) -> u32 {
    match message {
        Message::Multicast(message) => message.timestamp,
        Message::Plain { timestamp, .. }
        | Message::Ack { timestamp, .. }
        | Message::Order { timestamp, .. } => *timestamp,
    }
}

/// Lamport's algorithm: the head waits until every process has sent a timestamp that is at least as
/// late.
fn explain_awaited_timestamp(
    past: &PastSearch<'_, TotalOrder>,
    me: NodeId,
    BlockedHead {
        message,
        awaited: missing,
    }: &BlockedHead,
) -> Option<Explanation> {
    let ctx = past.ctx;
    let silent = *missing.first()?;
    let multicast_id = message.id();
    let message_name = multicast_name(ctx, multicast_id);
    let other = ctx.name(silent);
    let on_link = past
        .messages()
        .filter(|&id| (past.message(id).0.from, past.message(id).0.to) == (silent, me));
    let awaited = on_link
        .take_while(|&id| timestamp_of(past.message(id).1) >= message.timestamp)
        .last();
    let copy = find_multicast_copy(past, multicast_id, silent);

    let state = match awaited.map(|id| past.message(id).1) {
        Some(Message::Ack { .. }) => format!(
            "{other}'s acknowledgement {}",
            past.delivery_status(awaited)
        ),
        Some(_) => format!(
            "the message from {other} that settles this {}",
            past.delivery_status(awaited)
        ),
        None if past.arrival(copy).is_some() => format!("{other} has not acknowledged it yet"),
        None => format!(
            "the copy that {other} must acknowledge {}",
            past.delivery_status(copy)
        ),
    };
    let process_name = ctx.name(me);
    let silent_names = join_names(ctx, missing, "or");
    let sentence = format!(
        "{process_name} holds back {message_name} because an earlier message could still come \
         from {silent_names}: {state}."
    );
    let own_copy = if message.origin == me {
        None
    } else {
        find_multicast_copy(past, multicast_id, me)
    };
    Some(past.explanation(sentence, &[awaited, copy, own_copy]))
}

/// With a sequencer: the next delivery needs a number and its message. `None` if both have arrived.
fn explain_awaited_number(
    past: &PastSearch<'_, TotalOrder>,
    me: NodeId,
    held: Option<ItemId>,
) -> Option<Explanation> {
    let ctx = past.ctx;
    let delivered = past.notes().find_map(|(_, node, note)| match note {
        Note::Deliver { position, .. } if node == me => Some(*position),
        _ => None,
    });
    let next = delivered.unwrap_or(0) + 1;

    let is_next = |order: &Order| match held {
        Some(multicast_id) if ctx.setup.skip_gaps => multicast_id == order.id(),
        _ => order.number == next,
    };
    let numbered = past.last_sent(&|m, message| {
        m.to == me && matches!(message, Message::Order { order, .. } if is_next(order))
    });

    // If the number has been sent, either it or its message has not arrived. Otherwise the
    // sequencer has not issued it.
    let (reason, cause) =
        if let Some(Message::Order { order, .. }) = numbered.map(|id| past.message(id).1) {
            let multicast_id = order.id();
            let number = order.number;
            let copy = find_multicast_copy(past, multicast_id, me);
            if past.arrival(numbered).is_none() {
                (
                    format!(
                        "number {number} from the sequencer {}",
                        past.delivery_status(numbered)
                    ),
                    find_multicast_copy(past, multicast_id, SEQUENCER),
                )
            } else if order.origin != me && past.arrival(copy).is_none() {
                (
                    format!(
                        "{}, which is number {number}, {}",
                        multicast_name(ctx, order.id()),
                        past.delivery_status(copy)
                    ),
                    copy,
                )
            } else {
                return None;
            }
        } else {
            let copy = find_multicast_copy(past, held?, SEQUENCER);
            match past.arrival(copy) {
                Some(_) => (format!("the sequencer has not issued number {next}"), copy),
                None => (
                    format!(
                        "it has no number yet: the sequencer's copy {}",
                        past.delivery_status(copy)
                    ),
                    copy,
                ),
            }
        };

    let verb_phrase = held.map_or_else(
        || "is waiting".into(),
        |multicast_id| format!("holds back {}", multicast_name(ctx, multicast_id)),
    );
    let arrived = held
        .filter(|&(origin, _)| origin != me)
        .and_then(|multicast_id| find_multicast_copy(past, multicast_id, me));
    Some(past.explanation(
        format!("{} {verb_phrase} because {reason}.", ctx.name(me)),
        &[numbered, cause, arrived],
    ))
}
