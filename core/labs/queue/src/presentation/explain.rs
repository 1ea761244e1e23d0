//! Why a message is waiting, invisible, delivered again or dead, and why a request is refused.

use super::labels::{id_text, refusal_text, times_text};
use super::panels::merged_messages;
use super::panels::queues::{delayed_until_us, invisible_until_us, is_uncommitted};
use super::panels::ring::serving_brokers;
use crate::protocol::note::{DeliveryState, MoveReason, ReplyNote, RequestResult};
use crate::protocol::{
    BrokerReply, ClientRequest, ControlKind, Id, MemberStatus, Message, MessagePhase, Note, Queue,
    as_broker,
};
use lightcone_base::format::format_ms;
use lightcone_lab_common::labels::join_names;
use lightcone_protocol::{PastSearch, ProcessView};
use lightcone_trace::explanation::{ARROWS_MAX, Explanation, Question, Topic};
use lightcone_trace::{MessageId, NodeId, RecordKind};

pub(crate) fn explain_event(past: &PastSearch<'_, Queue>) -> Option<Explanation> {
    let with_deliveries =
        |id| past.rule_explanation(&[vec![past.arrow()], latest_deliveries(past, id)].concat());
    // What a consumer did with the previous delivery explains the next one, if it had arrived by
    // then.
    let explain_redelivery = |before: &PastSearch<'_, Queue>, id| {
        before.arrival(*latest_deliveries(before, id).first()?)?;
        Some(explain_unacknowledged(before, id, "is delivered again").at(Some(past.id)))
    };
    // After a partition, a second owner may deliver without knowing of the first. Its count is then
    // still 1.
    if let Some(arrow) = past.arrow()
        && matches!(past.record().kind, RecordKind::Send | RecordKind::Receive)
        && let (
            m,
            Message::Answer {
                answer: BrokerReply::Delivered { item, delivery, .. },
                ..
            },
        ) = past.message(arrow)
        && delivery.count > 1
        && let Some(explanation) = explain_redelivery(&past.until(m.send - 1), item.id)
    {
        return Some(explanation.with_arrow(arrow));
    }
    match past.note()? {
        Note::Moved(transition) => match (transition.to, transition.reason) {
            (DeliveryState::Dead, _) => Some(explain_dead_letter(
                past,
                transition.id,
                transition.receive_count,
            )),
            (DeliveryState::Delayed, _) => {
                past.rule_explanation(&[past.arrow(), produce_request(past, transition.id)])
            }
            (_, MoveReason::Expired) => Some(explain_unacknowledged(
                past,
                transition.id,
                "becomes visible again after its timeout",
            )),
            (_, MoveReason::Nacked) => with_deliveries(transition.id),
            (_, MoveReason::Delivered) if transition.receive_count > 1 => {
                explain_redelivery(past, transition.id).or_else(|| with_deliveries(transition.id))
            }
            _ => None,
        },
        Note::Asked(request_note) => match (request_note.result, &request_note.request) {
            (RequestResult::AckRefused(_), ClientRequest::Ack { id, .. }) => with_deliveries(*id),
            (RequestResult::CallExecuted(Err(_)), ClientRequest::Call { call, .. }) => {
                with_deliveries(call.delivery?.0)
            }
            (
                RequestResult::Dropped
                | RequestResult::AwaitingFetch
                | RequestResult::Outdated
                | RequestResult::Empty
                | RequestResult::TooFewReplicas,
                _,
            ) => past.rule_explanation(&[past.arrow()]),
            _ => None,
        }
        .map(Explanation::rejecting),
        Note::AckAnswered {
            id,
            result: Err(refusal),
        } => {
            let sentence = format!(
                "The acknowledgement of {} is refused: {}.",
                id_text(past.ctx, *id),
                refusal_text(*refusal)
            );
            Some(past.explanation(
                sentence,
                &[vec![past.arrow()], latest_deliveries(past, *id)].concat(),
            ))
        }
        Note::Failed { id, .. } => with_deliveries(*id),
        Note::Replied(replied) => match **replied {
            ReplyNote::Acked {
                id, result: Err(_), ..
            } => with_deliveries(id),
            _ => None,
        },
        Note::Stands(status_note) if status_note.is_serving && !status_note.suspects.is_empty() => {
            let last_heard = |&peer: &NodeId| {
                past.last_received(&|m, _| (m.from, m.to) == (peer, past.record().node))
            };
            past.rule_explanation(
                &status_note
                    .suspects
                    .iter()
                    .map(last_heard)
                    .collect::<Vec<_>>(),
            )
        }
        _ => None,
    }
}

pub(crate) fn explain_panel_item(
    past: &PastSearch<'_, Queue>,
    processes: &[ProcessView<'_, Queue>],
    question: Question,
) -> Option<Explanation> {
    if question.topic == Topic::Waiting {
        return explain_handover(past, question.node, &processes[usize::from(question.node)]);
    }

    // Any other question is about a message, which it identifies by producer and number.
    let ctx = past.ctx;
    let id = Id {
        producer: question.node,
        n: question.item as u32,
    };
    let (queue, _) = processes
        .iter()
        .flat_map(|process| process.durable.log.iter())
        .find(|(_, log)| log.contains_key(&id))?;
    let item = merged_messages(processes, queue).remove(&id)?;
    let name = id_text(ctx, id);
    let sent = produce_request(past, id);

    // Find the replicas that the owner is still waiting for.
    let mut queue_states = processes
        .iter()
        .filter_map(|process| as_broker(process)?.queues.get(queue));
    let unconfirmed = queue_states.find(|queue_state| {
        let mut owner_state = queue_state.owner_state.iter();
        queue_state.items.contains_key(&id)
            && owner_state.any(|owner_state| {
                owner_state.unconfirmed.contains(&id) || owner_state.uncommitted.contains(&id)
            })
    });
    let missing = unconfirmed
        .map(|queue_state| queue_state.missing_replicas(id))
        .unwrap_or_default();

    let explanation = if item.phase == MessagePhase::Dead {
        explain_dead_letter(past, id, item.receive_count())
    } else if item.phase == MessagePhase::Acked {
        let sentence =
            format!("{name} has been acknowledged, but this disk has not recorded that yet.");
        past.explanation(
            sentence,
            &[vec![latest_ack(past, id)], latest_deliveries(past, id)].concat(),
        )
    } else if let Some(until_us) = invisible_until_us(processes, queue, id) {
        explain_unacknowledged(
            past,
            id,
            &format!("is invisible until {}", format_ms(until_us)),
        )
    } else if let Some(us) = delayed_until_us(processes, &item) {
        past.explanation(
            format!(
                "{name} waits because it is delayed until {}.",
                format_ms(us)
            ),
            &[sent],
        )
    } else if let Some(&replica) = missing.first() {
        let copy = past.last_sent(&|route, message| match message {
            Message::Copy { items, .. } if route.to == replica => {
                items.iter().any(|item| item.id == id)
            }
            _ => false,
        });
        let state = if is_uncommitted(processes, &item) {
            "cannot be delivered"
        } else {
            "is not confirmed to its producer"
        };
        let sentence = format!(
            "{name} {state} because the owner is waiting for {} to store a copy.",
            join_names(ctx, &missing, "or")
        );
        past.explanation(sentence, &[sent, copy])
    } else {
        let cause = match serving_brokers(ctx, processes, queue).first() {
            None => "no broker is serving its queue".into(),
            Some(&owner) => format!(
                "{} delivers only when a consumer asks, one message at a time",
                ctx.name(owner)
            ),
        };
        let consume = past.last_sent(&|_, message| match message {
            Message::Ask {
                ask: ClientRequest::Consume { queue: requested },
                ..
            } => requested == queue,
            _ => false,
        });
        past.explanation(format!("{name} waits because {cause}."), &[sent, consume])
    };

    // Point to the message's latest change of state, or else to the arrival of its request.
    let transition = past
        .notes()
        .find(|(.., note)| matches!(note, Note::Moved(transition) if transition.id == id));
    Some(
        explanation.at(transition
            .map(|(record, ..)| record)
            .or_else(|| past.arrival(sent))),
    )
}

/// Why a broker is still joining or leaving.
fn explain_handover(
    past: &PastSearch<'_, Queue>,
    me: NodeId,
    process: &ProcessView<'_, Queue>,
) -> Option<Explanation> {
    // Give no explanation unless the process is a running broker.
    as_broker(process)?;
    let state = match process.durable.membership.status(me) {
        MemberStatus::Joining => {
            "joining because the other brokers have not all confirmed that it has its share of the \
             messages"
        }
        MemberStatus::Leaving => {
            "leaving because it serves until the other brokers confirm that they have its messages"
        }
        MemberStatus::Member | MemberStatus::Out => return None,
    };
    let copy =
        past.last_sent(&|m, x| (m.from == me || m.to == me) && matches!(x, Message::Copy { .. }));
    let arrows = [
        copy,
        past.last_sent(&|m, _| m.from == me),
        past.last_sent(&|m, _| m.to == me),
    ];
    let changed = past.last_note(me, &|note| matches!(note, Note::Stands(_)));
    Some(
        past.explanation(format!("{} is still {state}.", past.ctx.name(me)), &arrows)
            .at(changed),
    )
}

fn produce_request(past: &PastSearch<'_, Queue>, id: Id) -> Option<MessageId> {
    past.last_received(&|m, x| {
        m.from == id.producer && matches!(x, Message::Ask { n, .. } if *n == id.n)
    })
}

fn latest_ack(past: &PastSearch<'_, Queue>, message_id: Id) -> Option<MessageId> {
    past.last_sent(&|_, message| match message {
        Message::Ask {
            ask: ClientRequest::Ack { id, .. },
            ..
        } => *id == message_id,
        _ => false,
    })
}

fn is_nack(message: &Message, id: Id) -> bool {
    let Message::Ask {
        ask: ClientRequest::Call { call, .. },
        ..
    } = message
    else {
        return false;
    };
    call.verb == ControlKind::Nack && call.delivery.is_some_and(|(returned, _)| returned == id)
}

/// The latest deliveries of a message, newest first.
fn latest_deliveries(past: &PastSearch<'_, Queue>, id: Id) -> Vec<Option<MessageId>> {
    let is_delivery = |message: &Message| match message {
        Message::Answer {
            answer: BrokerReply::Delivered { item, .. },
            ..
        } => item.id == id,
        _ => false,
    };
    past.messages()
        .filter(|&message| is_delivery(past.message(message).1))
        .take(ARROWS_MAX)
        .map(Some)
        .collect()
}

fn explain_dead_letter(past: &PastSearch<'_, Queue>, id: Id, receive_count: u32) -> Explanation {
    let name = id_text(past.ctx, id);
    let times = times_text(receive_count);
    past.explanation(
        format!(
            "{name} is a dead letter because it was delivered {times} without being acknowledged."
        ),
        &latest_deliveries(past, id),
    )
}

fn explain_unacknowledged(past: &PastSearch<'_, Queue>, id: Id, state: &str) -> Explanation {
    let delivery = latest_deliveries(past, id).first().copied().flatten();
    let consumer = delivery.map(|delivery| past.message(delivery).0.to);
    let ack = latest_ack(past, id)
        .filter(|&ack| Some(ack) > delivery && Some(past.message(ack).0.from) == consumer);
    let nack = past
        .last_received(&|_, message| is_nack(message, id))
        .filter(|&nack| Some(nack) > delivery);
    let consumer_name = consumer.map_or("a consumer", |consumer| past.ctx.name(consumer));
    let cause = match ack {
        _ if past.arrival(delivery).is_none() => {
            format!(
                "its delivery to {consumer_name} {}",
                past.delivery_status(delivery)
            )
        }
        None if nack.is_some() => format!("{consumer_name} has returned it"),
        None => format!("{consumer_name} has received it but has not acknowledged it"),
        Some(_) if past.arrival(ack).is_some() => {
            format!("the owner has not stored an acknowledgement from {consumer_name}")
        }
        Some(_) => format!(
            "{consumer_name} has received it and the acknowledgement {}",
            past.delivery_status(ack)
        ),
    };
    let consume_request = delivery.and_then(|delivery| {
        past.until(past.message(delivery).0.send)
            .last_received(&|m, _| Some(m.from) == consumer)
    });
    let sentence = format!("{} {state} because {cause}.", id_text(past.ctx, id));
    past.explanation(
        sentence,
        &[
            delivery,
            ack.or(nack),
            consume_request.or_else(|| produce_request(past, id)),
        ],
    )
}
