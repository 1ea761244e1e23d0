//! The panel that shows each message's state and what became of its deliveries.

use super::queues::{delayed_until_us, invisible_until_us, is_uncommitted, why_held_question};
use super::ring::serving_brokers;
use crate::presentation::labels::{id_text, receipt_text};
use crate::protocol::note::{DeliveryState, MoveReason, TransitionNote};
use crate::protocol::{BrokerReply, Ctx, Delivery, Id, Message, MessagePhase, Note, Queue};
use lightcone_base::format::pluralize;
use lightcone_base::json::Payload;
use lightcone_lab_common::chips::{ROWS_MAX, dash, omission_note};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::frame::{Chip, ChipRow, ChipStyle, Panel};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;
use std::rc::Rc;

/// One delivery of a message.
struct Attempt {
    delivery: Delivery,
    record: RecordId,
    sent_us: u64,
    /// Why and when it ended.
    end: Option<(MoveReason, u64)>,
}

struct MessageHistory<'a> {
    id: Id,
    queue: &'a Rc<str>,
    /// Disks drop it once the message is acknowledged.
    body: Option<&'a Payload>,
    attempts: Vec<Attempt>,
    latest: Option<StateChange>,
}

/// A message's change of state, with the broker that made it.
#[derive(Clone, Copy)]
struct StateChange {
    to: DeliveryState,
    record: RecordId,
    broker: NodeId,
}

impl MessageHistory<'_> {
    fn apply(&mut self, id: RecordId, record: &Record, transition: &TransitionNote) {
        self.latest = Some(StateChange {
            to: transition.to,
            record: id,
            broker: record.node,
        });
        let Some(delivery) = transition.delivery else {
            return;
        };
        let attempt = self
            .attempts
            .iter_mut()
            .rfind(|attempt| attempt.delivery.receipt == delivery.receipt);
        match (transition.reason, attempt) {
            (MoveReason::Delivered, None) => {
                self.attempts.push(Attempt {
                    delivery,
                    record: id,
                    sent_us: record.at_us,
                    end: None,
                });
            }
            // A late acknowledgement may still be accepted after the timeout.
            (
                reason @ (MoveReason::Acknowledged | MoveReason::RemovedOnDelivery),
                Some(attempt),
            ) => {
                attempt.end = Some((reason, record.at_us));
            }
            (
                reason @ (MoveReason::Expired | MoveReason::Nacked | MoveReason::DeliveryLimit),
                Some(attempt),
            ) => {
                attempt.end.get_or_insert((reason, record.at_us));
            }
            _ => {}
        }
    }
}

/// The messages in the order in which brokers first had them.
fn message_histories<'a>(prefix: &TracePrefix<'a, Queue>) -> Vec<MessageHistory<'a>> {
    let mut all = Vec::new();
    let mut positions = BTreeMap::new();
    let mut position = |all: &mut Vec<MessageHistory<'a>>, id: Id, queue: &'a Rc<str>| -> usize {
        *positions.entry(id).or_insert_with(|| {
            all.push(MessageHistory {
                id,
                queue,
                body: None,
                attempts: Vec::new(),
                latest: None,
            });
            all.len() - 1
        })
    };
    for (id, record, note) in prefix.recent() {
        match note {
            Some(Note::Saved(saved)) => {
                for item in saved.items.iter() {
                    let i = position(&mut all, item.id, &item.queue);
                    all[i].body = all[i].body.or(item.body.as_ref());
                }
            }
            Some(Note::Moved(transition)) => {
                let i = position(&mut all, transition.id, &transition.queue);
                all[i].apply(id, record, transition);
            }
            // A broker may deliver a body that it has never saved, if its disk is corrupt.
            _ if record.kind == RecordKind::Send => {
                if let Message::Answer {
                    answer: BrokerReply::Delivered { item, .. },
                    ..
                } = prefix.history.messages.at(record.message as usize)
                {
                    let i = position(&mut all, item.id, &item.queue);
                    all[i].body = all[i].body.or(item.body.as_ref());
                }
            }
            _ => {}
        }
    }
    all
}

/// The message's state now, in the colour of the diagram's band.
fn state_chip(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    message: &MessageHistory<'_>,
) -> Chip {
    let mut copies = processes
        .iter()
        .filter_map(|process| process.durable.log.get(message.queue)?.get(&message.id));
    let Some(mut item) = copies.next().cloned() else {
        return Chip::new("On no disk", ChipStyle::Soft, Hue::Red);
    };
    copies.for_each(|copy| item.merge(copy));
    let owners = serving_brokers(ctx, processes, message.queue);
    let is_removed = message
        .attempts
        .iter()
        .any(|attempt| matches!(attempt.end, Some((MoveReason::RemovedOnDelivery, _))));
    // While an owner writes the end of a delivery to disk, the message is neither in flight nor
    // ready.
    let is_ending = message.latest.is_some_and(|change| {
        change.to == DeliveryState::InFlight && owners.contains(&change.broker)
    });
    let (text, hue) = match item.phase {
        MessagePhase::Acked if is_removed => {
            return Chip::new("Deleted", ChipStyle::Soft, Hue::Grey);
        }
        MessagePhase::Acked => return Chip::new("Acknowledged", ChipStyle::Soft, Hue::Green),
        MessagePhase::Dead => ("Dead letter", Hue::Purple),
        MessagePhase::Live if owners.is_empty() => ("No owner", Hue::Red),
        MessagePhase::Live if delayed_until_us(processes, &item).is_some() => {
            ("Delayed", Hue::Grey)
        }
        MessagePhase::Live if is_uncommitted(processes, &item) => ("Replicating", Hue::Grey),
        MessagePhase::Live
            if is_ending || invisible_until_us(processes, message.queue, item.id).is_some() =>
        {
            ("Invisible", Hue::Amber)
        }
        MessagePhase::Live => ("Ready", Hue::Blue),
    };
    Chip::new(text, ChipStyle::Soft, hue).with_question(why_held_question(item.id))
}

/// `deadline_us` is the end of the visibility timeout, if the delivery is still open.
fn outcome_chip(
    prefix: &TracePrefix<'_, Queue>,
    message: &MessageHistory<'_>,
    attempt: &Attempt,
    deadline_us: Option<u64>,
) -> Chip {
    let (words, us, hue) = match (attempt.end, deadline_us) {
        (Some((MoveReason::Acknowledged, us)), _) => ("Acked at", us, Hue::Green),
        (Some((MoveReason::RemovedOnDelivery, us)), _) => ("Deleted at", us, Hue::Grey),
        (Some((MoveReason::Nacked, us)), _) => ("Returned at", us, Hue::Red),
        (Some((MoveReason::DeliveryLimit, us)), _) => ("Given up at", us, Hue::Red),
        (Some((_, us)), _) => ("No ack by", us, Hue::Red),
        (None, Some(us)) => ("Ack due by", us, Hue::Black),
        (None, None) => {
            let is_acked =
                |other: &&Attempt| matches!(other.end, Some((MoveReason::Acknowledged, _)));
            return Chip::muted(match message.attempts.iter().find(is_acked) {
                Some(other) => format!(
                    "Ended by {}'s ack",
                    prefix.ctx.name(other.delivery.consumer)
                ),
                None => "No ack recorded".into(),
            });
        }
    };
    Chip::new(
        format!("{words} {}", prefix.format_time(us)),
        ChipStyle::Text,
        hue,
    )
}

/// One row for each delivery, and for each message without one. A message's last row has its state.
pub(super) fn panel(
    prefix: &TracePrefix<'_, Queue>,
    processes: &[ProcessView<'_, Queue>],
) -> Panel {
    let ctx = prefix.ctx;
    let messages = message_histories(prefix);
    let has_several_queues = messages
        .iter()
        .any(|message| message.queue != messages[0].queue);
    let latest = messages
        .iter()
        .filter_map(|message| Some(message.latest?.record))
        .max();

    let mut rows = Vec::new();
    for message in &messages[messages.len().saturating_sub(prefix.row_limit(ROWS_MAX))..] {
        let name = message.body.map_or_else(
            || id_text(ctx, message.id),
            |body| cell_text(&body.display_text()),
        );
        let mut header = vec![Chip::bold(name)];
        if has_several_queues {
            header.push(Chip::muted(format!("in {}", cell_text(message.queue))));
        }

        let last = message.attempts.len().saturating_sub(1);
        for i in 0..=last {
            let attempt = message.attempts.get(i);
            let mut cells = vec![header.clone()];
            if i > 0 {
                cells[0].push(Chip::muted("again"));
            }
            cells.extend(match attempt {
                Some(attempt) => {
                    // Only the last delivery can still be in flight.
                    let deadline_us = if i == last {
                        invisible_until_us(processes, message.queue, message.id)
                    } else {
                        None
                    };
                    attempt_cells(prefix, message, attempt, deadline_us)
                }
                None => [dash(), dash(), dash(), dash()],
            });
            cells.push(if i == last {
                vec![state_chip(ctx, processes, message)]
            } else {
                Vec::new()
            });
            let changed = message.latest.map(|change| change.record);
            let is_current = i == last && changed.is_some() && changed == latest;
            rows.push(ChipRow {
                cells,
                is_current,
                event: attempt.map(|attempt| attempt.record).or(changed),
            });
        }
    }

    let conclusion = if prefix.is_truncated() {
        omission_note(true).trim_start().into()
    } else if messages.is_empty() {
        "No broker has stored a message yet.".into()
    } else {
        let deliveries = messages
            .iter()
            .map(|message| message.attempts.len() as u64)
            .sum::<u64>();
        let deliveries = pluralize(deliveries, "delivery", "deliveries");
        let count = pluralize(messages.len() as u64, "message", "messages");
        format!(
            "{deliveries} of {count}.{}",
            omission_note(messages.len() > prefix.row_limit(ROWS_MAX))
        )
    };
    let caption = "A message stays in its queue until a consumer acknowledges it.";
    Panel::chips(
        "Deliveries",
        caption,
        &["Message", "To", "Sent", "Receipt", "Outcome", "State"],
        rows,
        conclusion,
    )
}

/// The columns "To", "Sent", "Receipt" and "Outcome".
fn attempt_cells(
    prefix: &TracePrefix<'_, Queue>,
    message: &MessageHistory<'_>,
    attempt: &Attempt,
    deadline_us: Option<u64>,
) -> [Vec<Chip>; 4] {
    let ctx = prefix.ctx;
    let Delivery {
        consumer, receipt, ..
    } = attempt.delivery;
    let chips = [
        Chip::bold(ctx.name(consumer)),
        Chip::text(prefix.format_time(attempt.sent_us)),
        Chip::text(receipt_text(ctx, receipt)),
        outcome_chip(prefix, message, attempt, deadline_us),
    ];
    chips.map(|chip| vec![chip])
}
