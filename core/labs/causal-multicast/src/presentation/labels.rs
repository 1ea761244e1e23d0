//! The labels and `data` of messages and events.

use crate::protocol::{ArrivalResult, Ctx, EventKind, Message, MissingDependency, Note};
use lightcone_base::json::JsonObject;
use lightcone_lab_common::labels::{Quoting, shorten_message, vector_json};

pub(crate) fn short_label(message: &Message) -> String {
    payload_label(message, Quoting::Off)
}

pub(crate) fn payload_label(message: &Message, quoting: Quoting) -> String {
    quoting.value(&message.payload, shorten_message)
}

/// A message's name, such as `P1's multicast 2`.
pub(crate) fn message_name(ctx: &Ctx, message: &Message) -> String {
    match message.direct_number {
        Some(number) => format!("{}'s direct message {number}", ctx.name(message.origin)),
        None => format!("{}'s multicast {}", ctx.name(message.origin), message.seq()),
    }
}

/// Writes a message's fields to `data`.
pub(crate) fn add_message_fields(ctx: &Ctx, message: &Message, data: &mut JsonObject) {
    data.text("origin", ctx.name(message.origin));
    match message.direct_number {
        Some(number) => data.int("private", number),
        None => data.int("seq", message.seq()),
    };
    data.raw("payload", message.payload.json())
        .raw("timestamp", &vector_json(ctx, &message.timestamp));
}

pub(crate) fn describe_note(
    ctx: &Ctx,
    note: &Note,
    data: &mut JsonObject,
    quoting: Quoting,
) -> Option<String> {
    let label = match &note.event {
        EventKind::Local => Some("local event".into()),
        EventKind::Sent | EventKind::SentDirect | EventKind::Received(_, ArrivalResult::Ready) => {
            None
        }
        EventKind::Received(message, ArrivalResult::Held(missing)) => {
            if let Some(MissingDependency {
                component,
                actual,
                required,
            }) = missing.first()
            {
                let mut held = JsonObject::new();
                held.text("component", ctx.name(*component))
                    .int("has", *actual)
                    .int("needs", *required);
                data.raw("held", &held.end());
            }
            Some(format!("{} held", payload_label(message, quoting)))
        }
        EventKind::Received(message, ArrivalResult::Duplicate) => {
            data.bool("duplicate", true);
            Some(format!(
                "duplicate {} ignored",
                payload_label(message, quoting)
            ))
        }
        EventKind::Delivered(message, _) => {
            add_message_fields(ctx, message, data);
            Some(format!(
                "{} {}",
                if message.direct_number.is_some() {
                    "read"
                } else {
                    "deliver"
                },
                payload_label(message, quoting)
            ))
        }
    };
    data.raw("before", &vector_json(ctx, &note.before))
        .raw("after", &vector_json(ctx, &note.after));
    label
}

/// Names the missing multicasts of one process: `P1's multicast 2` or `P1's multicasts 2 to 4`.
fn format_missing(ctx: &Ctx, m: &MissingDependency) -> String {
    let name = ctx.name(m.component);
    match m.required - m.actual {
        1 => format!("{name}'s multicast {}", m.required),
        _ => format!("{name}'s multicasts {} to {}", m.actual + 1, m.required),
    }
}

/// Lists all multicasts that a message is waiting for, with the actual and required counts.
pub(crate) fn format_all_missing(ctx: &Ctx, missing: &[MissingDependency]) -> String {
    let format_one = |m: &MissingDependency| {
        format!(
            "{} (component {}: has {}, needs {})",
            format_missing(ctx, m),
            ctx.name(m.component),
            m.actual,
            m.required
        )
    };
    missing
        .iter()
        .map(format_one)
        .collect::<Vec<_>>()
        .join(" and ")
}
