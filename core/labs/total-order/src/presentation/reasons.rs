//! The rule of the algorithm behind each event, with its source.

use super::hints::full_name;
use super::labels::multicast_name;
use crate::protocol::sequencer::SEQUENCER;
use crate::protocol::{BlockedHead, Ctx, Multicast, Note};
use lightcone_lab_common::labels::{join_names, quote_name};
use lightcone_lab_common::user_text::whole;
use lightcone_trace::{NodeId, RecordKind};

const ORDERING_SOURCE: &str = "Lamport 1978, \"Ordering the Events Totally\"";
const CLOCK_SOURCE: &str = "Lamport 1978, rules IR1 and IR2";
const TANENBAUM_SOURCE: &str = "Tanenbaum & van Steen, \"Totally ordered multicasting\"";

/// Explains an event and cites the source.
pub(crate) fn rule_for_event(
    ctx: &Ctx,
    kind: RecordKind,
    node: NodeId,
    note: &Note,
) -> Option<(String, &'static str)> {
    let me = ctx.name(node);
    if ctx.setup.sequencer
        && let Some(reason) = sequencer_reason(ctx, node, note)
    {
        return Some((reason, "total order with a fixed sequencer"));
    }
    Some(match note {
        Note::Queued { .. } | Note::Numbered { .. } | Note::Ordered { .. } => return None,
        Note::Local { .. } => (
            format!("This is a local event, so {me} only increments its clock."),
            CLOCK_SOURCE,
        ),
        Note::Plain { after, .. } => (
            format!(
                "{me} increments its clock to {after} and uses that as the timestamp. A message \
                 to a single process is not part of the total order."
            ),
            CLOCK_SOURCE,
        ),
        Note::Ack { after, .. } if ctx.setup.raw_links => (
            format!(
                "{me} tells the other processes that it has queued the message. Broken on \
                 purpose: the acknowledgement (timestamp {after}) can overtake {me}'s earlier \
                 messages."
            ),
            TANENBAUM_SOURCE,
        ),
        Note::Ack { after, .. } => (
            format!(
                "{me} tells the other processes that it has queued the message. The \
                 acknowledgement has a later timestamp, {after}. Links are FIFO, so no earlier \
                 message from {me} can arrive after it."
            ),
            TANENBAUM_SOURCE,
        ),
        Note::Multicast { after, message, .. } => {
            let opening = if kind == RecordKind::Local {
                "There are no other processes"
            } else {
                "A multicast is one event"
            };
            let name = multicast_name(ctx, message.id());
            (
                format!(
                    "{opening}. {me} increments its clock to {after}, uses that as the timestamp \
                     of {name} and adds the message to its own queue at ({after}, {me})."
                ),
                ORDERING_SOURCE,
            )
        }
        Note::Receive {
            before,
            after,
            head,
        } => (
            receive_reason(ctx, me, *before, *after, head.as_deref()),
            ORDERING_SOURCE,
        ),
        Note::Deliver {
            clock: _,
            position,
            message,
            heard: timestamps,
            ..
        } => (
            delivery_reason(ctx, node, *position, message, timestamps),
            ORDERING_SOURCE,
        ),
    })
}

/// Explains the events that differ from Lamport's algorithm.
fn sequencer_reason(ctx: &Ctx, node: NodeId, note: &Note) -> Option<String> {
    let me = ctx.name(node);
    Some(match note {
        Note::Queued { .. } if node == SEQUENCER => {
            format!("{me} is the sequencer, so it numbers this message next.")
        }
        Note::Multicast { .. } | Note::Queued { .. } if ctx.setup.deliver_on_receive => {
            format!("Broken on purpose: {me} does not wait for the message's number.")
        }
        Note::Multicast { .. } | Note::Queued { .. } if ctx.setup.skip_gaps => {
            format!("Broken on purpose: {me} delivers the message once it has any number.")
        }
        Note::Multicast { .. } | Note::Queued { .. } => {
            format!("{me} queues the message until it is next in the sequencer's order.")
        }
        Note::Numbered { order, .. } => {
            let counter = match ctx.setup.counter_in_memory {
                true => "Broken on purpose: its counter resets after a crash.",
                false => "Its counter is on disk, so no number is used twice.",
            };
            format!(
                "{me} numbers messages as they arrive: {} is number {}. {counter}",
                multicast_name(ctx, order.id()),
                order.number
            )
        }
        Note::Ordered {
            order,
            delivered,
            has_message,
            ..
        } => {
            let effect = if order.number <= *delivered {
                "is already past that number and ignores it"
            } else if !has_message {
                "has not received that message yet, so later numbers must wait too"
            } else if order.number > delivered + 1 {
                "has the message, but an earlier number is still missing"
            } else {
                "has the message and can deliver it next"
            };
            format!(
                "{} is number {}. {me} {effect}.",
                multicast_name(ctx, order.id()),
                order.number
            )
        }
        Note::Receive { after, .. } => {
            format!("{me}'s clock advances to {after}. Plain messages are not numbered.")
        }
        Note::Deliver { .. } if ctx.setup.deliver_on_receive => return None,
        Note::Deliver { .. } if ctx.setup.skip_gaps => {
            format!(
                "Broken on purpose: {me} delivers any numbered message, without checking for gaps."
            )
        }
        Note::Deliver { position, .. } => {
            format!("This message is number {position}, and {me} has delivered all lower numbers.")
        }
        Note::Local { .. } | Note::Ack { .. } | Note::Plain { .. } => return None,
    })
}

fn receive_reason(
    ctx: &Ctx,
    me: &str,
    before: u32,
    after: u32,
    head: Option<&BlockedHead>,
) -> String {
    let clock_text = format!(
        "{me}'s clock goes from {before} to {after}: the maximum of its clock and the timestamp, \
         plus one."
    );
    match head {
        // The deliveries follow this event, so the queue may still be full.
        None => format!("{clock_text} No message has to wait at {me} now."),
        Some(BlockedHead {
            message,
            awaited: missing,
        }) => format!(
            "{clock_text} The first message that must wait is {}, at ({}, {}). It is held back \
             until an acknowledgement or other message with a timestamp of at least {} arrives \
             from {}{}.",
            multicast_name(ctx, message.id()),
            message.timestamp,
            ctx.name(message.origin),
            message.timestamp,
            if missing.len() > 1 { "each of " } else { "" },
            join_names(ctx, missing, "and"),
        ),
    }
}

fn delivery_reason(
    ctx: &Ctx,
    node: NodeId,
    position: u32,
    message: &Multicast,
    timestamps: &[u32],
) -> String {
    let me = ctx.name(node);
    let name = multicast_name(ctx, message.id());
    if ctx.setup.deliver_on_receive {
        return format!(
            "Broken on purpose: {me} delivers {name} immediately, regardless of its timestamp."
        );
    }
    if ctx.setup.no_acks {
        return format!(
            "Broken on purpose: {me} delivers {name} without waiting to hear from the other \
             processes."
        );
    }
    let others = (0..ctx.processes() as NodeId).filter(|&q| q != node && q != message.origin);
    let timestamps: Vec<String> = others
        .map(|q| format!("{} from {}", timestamps[usize::from(q)], ctx.name(q)))
        .collect();
    let key = format!("({}, {})", message.timestamp, ctx.name(message.origin));
    let basis = match timestamps.is_empty() {
        true => "There is no other process to wait for".to_string(),
        false => format!(
            "Every other process has sent an equal or later timestamp ({})",
            timestamps.join(", ")
        ),
    };
    let safety_text = if ctx.setup.raw_links {
        "Broken on purpose: these links can reorder messages, so an earlier one may still be in \
         transit."
    } else if ctx.setup.no_tiebreak {
        "Broken on purpose: messages with equal timestamps are delivered in order of arrival."
    } else {
        "Links are FIFO, so no earlier message can still arrive."
    };
    let shown = quote_name(&whole(&full_name(message, &ctx.names)));
    format!(
        "{shown} is now first in {me}'s queue, with the lowest timestamp and sender, {key}. {basis}. \
         {safety_text} This is delivery {position}."
    )
}
