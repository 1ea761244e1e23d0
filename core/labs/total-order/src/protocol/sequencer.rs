//! Total order from a fixed sequencer, as an alternative to Lamport's acknowledgements.
//!
//! 1. A sender multicasts its message, and every process puts it into its hold-back queue.
//! 2. The sequencer, P1, gives each message the next number as it arrives, and multicasts an *order
//!    message* with it.
//! 3. A process delivers number k once it has delivered k − 1 and has both the message and its
//!    order message.
//!
//! A multicast costs 2(n − 1) messages instead of n(n − 1). Only the sequencer's crash stops
//! everyone, and no other process takes over. FIFO links to the sequencer preserve each sender's
//! order. The Lamport clocks keep running, but do not affect the order.

use super::{
    Ctx, Durable, Message, Multicast, Note, Order, QueueKey, QueueView, ReadyMessages, TotalOrder,
    Write,
};
use lightcone_lab_common::peers;
use lightcone_protocol::Out;
use lightcone_trace::NodeId;
use std::sync::Arc;

pub(crate) const SEQUENCER: NodeId = 0;

impl Order {
    pub(crate) fn queue_key(self) -> QueueKey {
        queue_key(self.origin, self.seq)
    }
}

/// The queue is keyed by a message's identity, so that an order message can find it.
pub(crate) fn queue_key(origin: NodeId, seq: u32) -> QueueKey {
    QueueKey {
        timestamp: seq,
        tie_breaker: origin.into(),
    }
}

/// Step 1: queues a received multicast.
pub(crate) fn on_multicast(
    ctx: &Ctx,
    me: NodeId,
    durable: &Durable,
    counter: &mut u32,
    message: &Arc<Multicast>,
    out: &mut Out<TotalOrder>,
) {
    let before = durable.clock;
    let after = durable.clock.max(message.timestamp) + 1;
    let key = queue_key(message.origin, message.seq);
    let write = Write::Hold(after, key, Arc::clone(message), me == SEQUENCER);
    out.annotate_input(Some(Note::Queued { before, after }), Some(write));

    let view = QueueView {
        durable,
        received_timestamp: None,
        new_entry: Some((key, Arc::clone(message))),
    };
    number_and_deliver(ctx, me, &view, counter, after, out);
}

/// Step 2, if this is the sequencer and a message is new or was left unnumbered by a crash. Then
/// step 3.
pub(crate) fn number_and_deliver(
    ctx: &Ctx,
    me: NodeId,
    view: &QueueView<'_>,
    counter: &mut u32,
    clock: u32,
    out: &mut Out<TotalOrder>,
) {
    let unnumbered = view
        .new_entry
        .as_ref()
        .map(|(_, message)| message)
        .or(view.durable.unacknowledged.as_ref());
    let message = match unnumbered {
        Some(message) if me == SEQUENCER => message,
        _ => return deliver_ready(ctx, view, None, clock, out),
    };

    *counter += 1;
    let order = Order {
        number: *counter,
        origin: message.origin,
        seq: message.seq,
    };

    let after = clock + 1;
    let note = Note::Numbered {
        before: clock,
        after,
        order,
    };
    let write = Some(Write::Order(after, order));
    if ctx.processes() == 1 {
        out.local(note, write);
    } else {
        let announcement = Message::Order {
            order,
            timestamp: after,
        };
        peers::send_to_others(ctx, me, announcement, note, write, out);
    }

    deliver_ready(ctx, view, Some(order), after, out);
}

/// Records a message's number, then delivers any messages that are ready.
pub(crate) fn on_order(
    ctx: &Ctx,
    durable: &Durable,
    order: Order,
    timestamp: u32,
    out: &mut Out<TotalOrder>,
) {
    let before = durable.clock;
    let after = durable.clock.max(timestamp) + 1;
    let delivered = durable.delivered_count;
    let has_message = durable.queue.contains_key(&order.queue_key());
    let note = Note::Ordered {
        before,
        after,
        order,
        delivered,
        has_message,
    };
    out.annotate_input(Some(note), Some(Write::Order(after, order)));

    deliver_ready(ctx, &QueueView::of(durable), Some(order), after, out);
}

/// Step 3. `new` is an order that is not on disk yet.
fn deliver_ready(
    ctx: &Ctx,
    view: &QueueView<'_>,
    new: Option<Order>,
    clock: u32,
    out: &mut Out<TotalOrder>,
) {
    TotalOrder::deliver(ctx, view, ready_messages(ctx, view, new), clock, out);
}

/// The messages to deliver now, in the order of their numbers.
fn ready_messages(ctx: &Ctx, view: &QueueView<'_>, new: Option<Order>) -> ReadyMessages {
    let durable = view.durable;
    if ctx.setup.deliver_on_receive {
        return view.scan(ctx, SEQUENCER).ready;
    }

    let last = durable
        .orders
        .keys()
        .next_back()
        .copied()
        .max(new.map(|order| order.number))
        .unwrap_or(0);
    let first = match durable.orders.keys().next() {
        Some(&lowest) if ctx.setup.skip_gaps => lowest,
        _ => durable.delivered_count + 1,
    };

    // Stop at the first gap: a number whose order or message has not arrived.
    let mut ready = ReadyMessages::new();
    for number in first..=last {
        let order = new
            .filter(|order| order.number == number)
            .or_else(|| durable.orders.get(&number).copied());
        // Over raw links, a duplicated message gets two numbers but may be queued only once.
        let key = order
            .map(Order::queue_key)
            .filter(|key| ready.iter().all(|(taken, _)| taken != key));
        match key.and_then(|key| queued_entry(view, key)) {
            Some(next) => ready.push(next),
            None if ctx.setup.skip_gaps => {}
            None => break,
        }
    }
    ready
}

/// Looks a message up in the queue on disk, and then in the current input.
fn queued_entry(view: &QueueView<'_>, key: QueueKey) -> Option<(QueueKey, Arc<Multicast>)> {
    if let Some(message) = view.durable.queue.get(&key) {
        return Some((key, Arc::clone(message)));
    }
    view.new_entry
        .clone()
        .filter(|(new_key, _)| *new_key == key)
}
