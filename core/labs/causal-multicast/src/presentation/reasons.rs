//! The rule of the algorithm behind each event, with its source.

use super::labels::{format_all_missing, message_name};
use crate::protocol::{
    ArrivalResult, Ctx, DeliveryTiming, EventKind, Message, Note, missing_dependencies,
};
use lightcone_base::clock::format_vector;
use lightcone_trace::NodeId;

pub(crate) fn rule_for_event(ctx: &Ctx, node: NodeId, note: &Note) -> String {
    let me = ctx.name(node);
    match &note.event {
        EventKind::Local if ctx.setup.tick_on_local => format!(
            "Broken on purpose: {me} counts a local event in V, {} → {}. The others will wait for \
             a multicast that was never sent.",
            format_vector(&note.before),
            format_vector(&note.after)
        ),
        EventKind::Local => {
            format!(
                "This is a local event at {me}. V only counts multicasts, so it stays at {}.",
                format_vector(&note.after)
            )
        }
        EventKind::SentDirect => format!(
            "V does not count direct messages. The timestamp {} records what {me} has delivered, \
             and the receiver holds the message back until it has caught up.",
            format_vector(&note.after)
        ),
        EventKind::Sent => format!(
            "{me} increments its own component from {} to {}, so this is its multicast number \
             {1}. The timestamp {} records what {me} has delivered so far.",
            note.before[usize::from(node)],
            note.after[usize::from(node)],
            format_vector(&note.after)
        ),
        EventKind::Received(message, arrival) => receive_reason(ctx, me, note, message, arrival),
        EventKind::Delivered(message, timing) => delivery_reason(ctx, node, note, message, *timing),
    }
}

fn receive_reason(
    ctx: &Ctx,
    me: &str,
    note: &Note,
    message: &Message,
    arrival: &ArrivalResult,
) -> String {
    let name = message_name(ctx, message);
    let stamp = format_vector(&message.timestamp);
    let ticked = if ctx.setup.tick_on_receive {
        format!(
            " Broken on purpose: {me} counts the receive in its own component, {} → {}.",
            format_vector(&note.before),
            format_vector(&note.after)
        )
    } else {
        String::new()
    };
    let arrival = match arrival {
        ArrivalResult::Held(missing) if missing.is_empty() => format!(
            "{name}, {stamp}, stays in the buffer although it could be delivered. Broken on \
             purpose: {me} scans the buffer only once per arrival."
        ),
        ArrivalResult::Held(missing) => format!(
            "{me} holds back {name}, {stamp}. It must first deliver {}, which the sender had \
             already sent or delivered.",
            format_all_missing(ctx, missing)
        ),
        ArrivalResult::Ready if ctx.setup.no_buffer => {
            format!("{name}, {stamp}, is delivered as soon as it arrives.")
        }
        ArrivalResult::Ready => format!(
            "{name}, {stamp}, has no missing dependencies, so it is delivered immediately. V \
             changes on delivery, not on receipt."
        ),
        ArrivalResult::Duplicate => {
            format!("{me} already has {name}, so it ignores the duplicate.")
        }
    };
    arrival + &ticked
}

fn delivery_reason(
    ctx: &Ctx,
    node: NodeId,
    note: &Note,
    message: &Message,
    timing: DeliveryTiming,
) -> String {
    let me = ctx.name(node);
    let name = message_name(ctx, message);
    let stamp = format_vector(&message.timestamp);
    let from = ctx.name(message.origin);
    let origin = usize::from(message.origin);

    // Deliveries that the usual rule does not explain have their own sentences.
    if timing == DeliveryTiming::Repeated {
        return format!(
            "Broken on purpose: {me} delivered {name} before the crash and now delivers it again."
        );
    }
    let unmet = missing_dependencies(&note.before, message);
    if message.direct_number.is_some() && unmet.is_empty() {
        return format!(
            "{me} has delivered everything that {name}, {stamp}, depends on. V does not change."
        );
    }
    if message.origin == node && message.direct_number.is_none() {
        let late = if timing == DeliveryTiming::AfterRestart {
            " A crash just after the send delayed this delivery."
        } else {
            ""
        };
        return format!(
            "{me} has all the dependencies of its own multicast, so it delivers it without \
             waiting.{late}"
        );
    }
    if message.direct_number.is_none() && message.seq() <= note.before[origin] {
        return format!(
            "Broken on purpose: {name}, {stamp}, is delivered after a message that depends on it. \
             V is {}, which already counts it.",
            format_vector(&note.before)
        );
    }
    if !unmet.is_empty() {
        return format!(
            "Broken on purpose: {me} delivers {name}, {stamp}, before {}.",
            format_all_missing(ctx, &unmet)
        );
    }

    // The usual rule: the message is its sender's next one, and V covers its other components.
    let other = |k: usize| k != origin && message.timestamp[k] > 0;
    let others: Vec<String> = (0..ctx.processes())
        .filter(|&k| other(k))
        .map(|k| {
            format!(
                "{}: {} ≤ {}",
                ctx.names[k], message.timestamp[k], note.before[k]
            )
        })
        .collect();
    let others = if others.is_empty() {
        "and it does not depend on any other process's multicasts".into()
    } else {
        format!(
            "and {me} has delivered everything that {from} had ({})",
            others.join(", ")
        )
    };
    let seq = message.seq();
    let start = if timing == DeliveryTiming::AfterWait {
        "No longer held back: "
    } else {
        ""
    };
    format!(
        "{start}{name}, {stamp}, is the next one from {from} ({seq} = {} + 1), {others}. V \
         becomes {}.",
        note.before[origin],
        format_vector(&note.after)
    )
}
