//! The labels and `data` of messages and events.

use crate::protocol::{Ctx, Durable, Message, Multicast, Note, Order, account};
use lightcone_base::format::shorten;
use lightcone_base::json::{JsonObject, quote};
use lightcone_lab_common::held_back::ItemId;
use lightcone_lab_common::labels::{Quoting, shorten_message};
use lightcone_trace::RecordKind;

/// Maximum length of a payload in a diagram label. The inspector shows the full payload.
const LABEL_CHARS_MAX: usize = 20;

/// A multicast's name: `P1#2` is P1's second multicast.
pub(crate) fn multicast_name(ctx: &Ctx, (origin, seq): ItemId) -> String {
    format!("{}#{seq}", ctx.name(origin))
}

fn add_multicast_fields(ctx: &Ctx, message: &Multicast, data: &mut JsonObject) {
    data.text("origin", ctx.name(message.origin))
        .int("seq", message.seq);
    data.raw("payload", message.payload.json())
        .int("timestamp", message.timestamp);
}

/// Label and `data` of a message.
pub(crate) fn describe_message(
    ctx: &Ctx,
    message: &Message,
    data: &mut JsonObject,
    quoting: Quoting,
) -> String {
    match message {
        Message::Multicast(message) => {
            add_multicast_fields(ctx, message, data);
            let name = multicast_name(ctx, message.id());
            match message.change {
                Some(change) => format!("{name} {}", account::format_change(change)),
                None => format!(
                    "{name} {}",
                    quoting.value(&message.payload, |text| shorten(text, LABEL_CHARS_MAX))
                )
                .trim_end()
                .to_string(),
            }
        }
        Message::Plain { payload, timestamp } => {
            data.raw("payload", payload.json())
                .int("timestamp", *timestamp);
            quoting.value(payload, shorten_message)
        }
        Message::Order { order, timestamp } => {
            let mut id_json = JsonObject::new();
            id_json
                .text("origin", ctx.name(order.origin))
                .int("seq", order.seq);
            data.raw("order", &id_json.end())
                .int("number", order.number)
                .int("timestamp", *timestamp);
            order_label(ctx, *order)
        }
        Message::Ack {
            origin,
            seq,
            timestamp,
        } => {
            let mut id_json = JsonObject::new();
            id_json.text("origin", ctx.name(*origin)).int("seq", *seq);
            data.raw("ack", &id_json.end()).int("timestamp", *timestamp);
            format!("ack {}", multicast_name(ctx, (*origin, *seq)))
        }
    }
}

fn order_label(ctx: &Ctx, order: Order) -> String {
    format!("{} is {}", multicast_name(ctx, order.id()), order.number)
}

/// Writes a note's fields to `data`. Returns a label if the default one should be replaced.
pub(crate) fn describe_note(
    ctx: &Ctx,
    kind: RecordKind,
    note: &Note,
    data: &mut JsonObject,
) -> Option<String> {
    let (before, after, label) = match note {
        Note::Local { before, after } => (before, after, Some("local event".into())),
        Note::Ack { before, after }
        | Note::Plain { before, after }
        | Note::Ordered { before, after, .. } => (before, after, None),
        Note::Queued { before, after } => (
            before,
            after,
            (kind == RecordKind::State).then(|| "queued".into()),
        ),
        Note::Numbered {
            before,
            after,
            order,
        } => (
            before,
            after,
            (kind == RecordKind::Local).then(|| order_label(ctx, *order)),
        ),
        Note::Multicast {
            before,
            after,
            message,
        } => {
            // A `send` record gets these fields from its message. In a group of one, there is no
            // message.
            let is_only_member = kind == RecordKind::Local;
            if is_only_member {
                add_multicast_fields(ctx, message, data);
            }
            (
                before,
                after,
                is_only_member
                    .then(|| format!("{} (no other processes)", multicast_name(ctx, message.id()))),
            )
        }
        Note::Receive {
            before,
            after,
            head,
        } => {
            if let Some(head) = head {
                data.text("head", &multicast_name(ctx, head.message.id()));
                data.list(
                    "waits_for",
                    head.awaited.iter().map(|&node| quote(ctx.name(node))),
                );
            }
            (before, after, None)
        }
        Note::Deliver {
            clock,
            position,
            balance,
            message,
            ..
        } => {
            add_multicast_fields(ctx, message, data);
            data.int("position", *position).int("balance", *balance);
            (
                clock,
                clock,
                Some(format!("deliver {}", multicast_name(ctx, message.id()))),
            )
        }
    };
    data.int("before", *before).int("after", *after);
    label
}

/// What blocks a process's next delivery, if anything.
pub(crate) fn describe_blocker(ctx: &Ctx, durable: &Durable) -> Option<String> {
    describe_blocker_with(durable, |id, number| {
        format!("{}, which is number {number}", multicast_name(ctx, id))
    })
}

/// The same without the id of a missing message, which the diagram does not show.
pub(crate) fn describe_blocker_by_number(durable: &Durable) -> Option<String> {
    describe_blocker_with(durable, |_, number| {
        format!("the message with number {number}")
    })
}

fn describe_blocker_with(
    durable: &Durable,
    name_missing: impl Fn(ItemId, u32) -> String,
) -> Option<String> {
    let next = durable.delivered_count + 1;
    match durable.orders.get(&next) {
        Some(order) if durable.queue.contains_key(&order.queue_key()) => None,
        Some(order) => Some(name_missing(order.id(), next)),
        None => (!durable.queue.is_empty()).then(|| format!("number {next} from the sequencer")),
    }
}
