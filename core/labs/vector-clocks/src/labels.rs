//! The labels and `data` of messages and events.

use super::{ClockChange, Message, VectorClocks};
use lightcone_base::json::JsonObject;
use lightcone_lab_common::labels::{Quoting, shorten_message, vector_json};
use lightcone_protocol::Context;
use lightcone_trace::RecordKind;

pub(super) fn describe_message(
    ctx: &Context<VectorClocks>,
    message: &Message,
    data: &mut JsonObject,
) -> String {
    data.raw("message", message.payload.json())
        .raw("clock", &vector_json(ctx, &message.vector));
    shorten_message(&message.payload.display_text())
}

pub(super) fn quoted_label(message: &Message) -> Option<String> {
    Some(Quoting::On.value(&message.payload, shorten_message))
}

pub(super) fn describe_note(
    ctx: &Context<VectorClocks>,
    kind: RecordKind,
    note: &ClockChange,
    data: &mut JsonObject,
) -> Option<String> {
    data.raw("before", &vector_json(ctx, &note.before))
        .raw("after", &vector_json(ctx, &note.after));
    (kind == RecordKind::Local).then(|| "local event".into())
}
