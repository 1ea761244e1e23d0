//! Lamport's algorithm: its messages, the hold-back queue and the rule for delivery.

pub(crate) mod account;
mod note;
pub(crate) mod sequencer;
mod setup;

use crate::spec;
use account::BalanceChange;
use borsh::BorshSerialize;
use lightcone_base::inline_string::InlineString;
use lightcone_base::json::Payload;
use lightcone_lab_common::held_back::ItemId;
use lightcone_lab_common::peers;
use lightcone_protocol::{Context, Input, InvalidValue, Out, ProcessInfo, Protocol};
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::NodeId;
pub(crate) use note::{BlockedHead, Note};
use sequencer::SEQUENCER;
pub use setup::Setup;
use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::sync::Arc;

/// Number of recent deliveries kept for cards. The checks track the full order.
const RECENT_MAX: usize = 32;

/// The totally ordered multicast protocol.
#[derive(Clone, Copy, Debug)]
pub struct TotalOrder;

/// An application message, identified by its origin and that process's sequence number.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Multicast {
    pub(crate) origin: NodeId,
    pub(crate) seq: u32,
    pub(crate) timestamp: u32,
    pub(crate) payload: Payload,
    /// What it does to the account, if anything.
    pub(crate) change: Option<BalanceChange>,
}

impl Multicast {
    pub(crate) fn id(&self) -> ItemId {
        (self.origin, self.seq)
    }
}

/// A message between processes.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Message {
    Multicast(Arc<Multicast>),
    /// A point-to-point message, outside the total order.
    Plain {
        payload: Payload,
        /// The sender's clock.
        timestamp: u32,
    },
    /// Announces to all processes that the multicast `(origin, seq)` was queued.
    Ack {
        origin: NodeId,
        seq: u32,
        /// The acknowledger's clock.
        timestamp: u32,
    },
    /// The sequencer's number for a multicast.
    Order {
        order: Order,
        timestamp: u32,
    },
}

/// The position of the multicast `(origin, seq)` in the total order, from 1.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub struct Order {
    pub(crate) number: u32,
    pub(crate) origin: NodeId,
    pub(crate) seq: u32,
}

impl Order {
    pub(crate) fn id(&self) -> ItemId {
        (self.origin, self.seq)
    }
}

/// The sort key of the hold-back queue: a timestamp and a tie-breaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct QueueKey {
    pub(crate) timestamp: u32,
    tie_breaker: u32,
}

/// A process's persistent state.
#[derive(Clone, Debug)]
pub struct Durable {
    /// Lamport's clock.
    pub(crate) clock: u32,
    /// Number of multicasts sent.
    pub(crate) sent_count: u32,
    /// Number of acknowledgements multicast.
    pub(crate) ack_count: u32,
    /// The largest timestamp that has arrived from each process.
    latest_timestamps: Vec<u32>,
    /// The hold-back queue.
    pub(crate) queue: BTreeMap<QueueKey, Arc<Multicast>>,
    /// Total number of messages ever queued.
    queued_count: u32,
    /// A queued message that this process has yet to acknowledge or, as the sequencer, to number.
    unacknowledged: Option<Arc<Multicast>>,
    /// The orders of undelivered messages, by number.
    pub(crate) orders: BTreeMap<u32, Order>,
    /// Number of orders issued or received.
    pub(crate) order_count: u32,
    /// Number of deliveries.
    pub(crate) delivered_count: u32,
    /// The latest deliveries, oldest first.
    pub(crate) recent_deliveries: VecDeque<Arc<Multicast>>,
    /// In cents.
    pub(crate) balance: i64,
    /// The balance as text, once a delivery has changed the account. Cached because the lane reads
    /// it at every record.
    pub(crate) balance_text: Option<InlineString>,
}

/// An update to the persistent state.
#[derive(Clone, Debug)]
pub enum Write {
    /// Sets the clock.
    Tick(u32),
    /// Queues the process's own multicast. The flag is set if the process must also number it.
    Multicast(QueueKey, Arc<Multicast>, bool),
    /// Queues a received multicast: new clock, sort key, message, and whether to acknowledge or
    /// number it.
    Hold(u32, QueueKey, Arc<Multicast>, bool),
    /// Records a received acknowledgement or point-to-point message: new clock, sender, timestamp.
    Hear(u32, NodeId, u32),
    /// Marks the pending acknowledgement as sent and sets the clock.
    Acknowledge(u32),
    /// Removes the delivered message from the queue and sets the balance.
    Deliver(QueueKey, i64),
    /// Sets the clock and records an order, issued or received.
    Order(u32, Order),
}

/// A user's request to a process.
#[derive(Clone, Debug)]
pub enum Request {
    Local,
    /// Sends to all processes, including the sender.
    Multicast(Payload, Option<BalanceChange>),
    Send(NodeId, Payload),
}

/// Messages to deliver now, in order.
type ReadyMessages = Vec<(QueueKey, Arc<Multicast>)>;

/// The result of scanning the hold-back queue.
struct QueueScan {
    ready: ReadyMessages,
    /// The first message that has to wait, if any.
    blocked: Option<BlockedHead>,
}

/// The state that decides what can be delivered: the disk plus the current input, which is not
/// written yet.
#[derive(Debug)]
pub(crate) struct QueueView<'a> {
    durable: &'a Durable,
    /// Sender and timestamp of the message just received.
    received_timestamp: Option<(NodeId, u32)>,
    /// The multicast being queued in this step.
    new_entry: Option<(QueueKey, Arc<Multicast>)>,
}

impl QueueView<'_> {
    pub(crate) fn of(durable: &Durable) -> QueueView<'_> {
        QueueView {
            durable,
            received_timestamp: None,
            new_entry: None,
        }
    }

    fn latest_timestamp(&self, node: NodeId) -> u32 {
        let before = self.durable.latest_timestamps[usize::from(node)];
        match self.received_timestamp {
            Some((from, timestamp)) if from == node => before.max(timestamp),
            _ => before,
        }
    }

    /// The processes that must still be heard from before `message` can be delivered.
    pub(crate) fn awaited_processes(
        &self,
        ctx: &Ctx,
        me: NodeId,
        message: &Multicast,
    ) -> Vec<NodeId> {
        if ctx.setup.no_acks || ctx.setup.deliver_on_receive {
            return Vec::new();
        }

        // Links are FIFO and clocks only grow. Once a process has sent a timestamp at least as late
        // as the message's, no earlier multicast can still arrive from it.
        let is_awaited = |&q: &NodeId| {
            q != me && q != message.origin && self.latest_timestamp(q) < message.timestamp
        };
        (0..ctx.processes() as NodeId).filter(is_awaited).collect()
    }

    /// Scans the queue from its head until a message has to wait.
    fn scan(&self, ctx: &Ctx, me: NodeId) -> QueueScan {
        let mut queue = self
            .durable
            .queue
            .iter()
            .map(|(key, message)| (*key, message))
            .peekable();
        let mut new_entry = self
            .new_entry
            .as_ref()
            .map(|(key, message)| (*key, message));

        let mut ready = Vec::new();
        loop {
            // The new entry is not in the queue yet, so merge the two in the order of their keys.
            if let (Some((first, _)), Some((new, _))) = (queue.peek(), &new_entry)
                && first == new
            {
                // Raw links can duplicate a message. The duplicate replaces the queued copy.
                queue.next();
            }
            let from_queue = match (queue.peek(), &new_entry) {
                (Some((first, _)), Some((new, _))) => first < new,
                (first, _) => first.is_some(),
            };
            let next = if from_queue {
                queue.next()
            } else {
                new_entry.take()
            };
            let Some((key, message)) = next else {
                return QueueScan {
                    ready,
                    blocked: None,
                };
            };

            // A message that has to wait also blocks all messages behind it.
            let awaited = self.awaited_processes(ctx, me, message);
            if !awaited.is_empty() {
                let head = BlockedHead {
                    message: Arc::clone(message),
                    awaited,
                };
                return QueueScan {
                    ready,
                    blocked: Some(head),
                };
            }
            ready.push((key, Arc::clone(message)));
        }
    }

    /// The highest timestamp received from each process, used to explain a delivery.
    fn latest_timestamps(&self, ctx: &Ctx) -> Arc<[u32]> {
        (0..ctx.processes() as NodeId)
            .map(|q| self.latest_timestamp(q))
            .collect()
    }
}

impl TotalOrder {
    /// Where a message belongs in the queue.
    fn queue_key(setup: &Setup, durable: &Durable, message: &Multicast) -> QueueKey {
        if setup.sequencer {
            return sequencer::queue_key(message.origin, message.seq);
        }

        // Lamport's order is (timestamp, origin). The switches replace one or both parts with the
        // order of arrival, which differs between processes.
        let timestamp = if setup.deliver_on_receive {
            0
        } else {
            message.timestamp
        };
        let tie_breaker = if setup.no_tiebreak || setup.deliver_on_receive {
            durable.queued_count
        } else {
            u32::from(message.origin)
        };
        QueueKey {
            timestamp,
            tie_breaker,
        }
    }

    /// Sends a multicast and queues it locally, as one event.
    fn multicast(
        ctx: &Ctx,
        me: NodeId,
        durable: &Durable,
        counter: &mut u32,
        payload: Payload,
        change: Option<BalanceChange>,
        out: &mut Out<Self>,
    ) {
        let before = durable.clock;
        let after = durable.clock + 1;
        let message = Arc::new(Multicast {
            origin: me,
            seq: durable.sent_count + 1,
            timestamp: after,
            payload,
            change,
        });

        let key = Self::queue_key(&ctx.setup, durable, &message);
        let must_number = ctx.setup.sequencer && me == SEQUENCER;
        let write = Some(Write::Multicast(key, Arc::clone(&message), must_number));
        let note = Note::Multicast {
            before,
            after,
            message: Arc::clone(&message),
        };
        if ctx.processes() == 1 {
            // A multicast without recipients still counts as an event.
            out.local(note, write);
        } else {
            let multicast = Message::Multicast(Arc::clone(&message));
            peers::send_to_others(ctx, me, multicast, note, write, out);
        }

        // The sender may be able to deliver at once, for example if it is alone or is the
        // sequencer.
        let view = QueueView {
            durable,
            received_timestamp: None,
            new_entry: Some((key, message)),
        };
        if ctx.setup.sequencer {
            if me == SEQUENCER {
                // Without an effect in between, the multicast and its order message would be one
                // event.
                out.state(Note::Queued {
                    before: after,
                    after,
                });
            }
            return sequencer::number_and_deliver(ctx, me, &view, counter, after, out);
        }
        let ready = view.scan(ctx, me).ready;
        Self::deliver(ctx, &view, ready, after, out);
    }

    /// Queues and acknowledges a received multicast, then delivers any messages that are ready.
    fn on_multicast(
        ctx: &Ctx,
        me: NodeId,
        durable: &Durable,
        message: &Arc<Multicast>,
        out: &mut Out<Self>,
    ) {
        assert!(
            durable.unacknowledged.is_none(),
            "a step that acknowledges comes before the next input"
        );

        let before = durable.clock;
        let after = durable.clock.max(message.timestamp) + 1;
        let key = Self::queue_key(&ctx.setup, durable, message);
        let view = QueueView {
            durable,
            received_timestamp: Some((message.origin, message.timestamp)),
            new_entry: Some((key, Arc::clone(message))),
        };

        // The write records that an acknowledgement is due, so that `boot` can send it after a
        // crash.
        let needs_ack = !ctx.setup.no_acks;
        let write = Write::Hold(after, key, Arc::clone(message), needs_ack);
        let QueueScan { ready, blocked } = view.scan(ctx, me);
        let note = Note::Receive {
            before,
            after,
            head: blocked.map(Arc::new),
        };
        out.annotate_input(Some(note), Some(write));

        let clock = if needs_ack {
            Self::acknowledge(ctx, me, after, message, out)
        } else {
            after
        };
        Self::deliver(ctx, &view, ready, clock, out);
    }

    /// Multicasts an acknowledgement and returns the new clock.
    fn acknowledge(
        ctx: &Ctx,
        me: NodeId,
        clock: u32,
        message: &Multicast,
        out: &mut Out<Self>,
    ) -> u32 {
        let before = clock;
        let after = clock + 1;
        let ack = Message::Ack {
            origin: message.origin,
            seq: message.seq,
            timestamp: after,
        };
        let note = Note::Ack { before, after };
        peers::send_to_others(ctx, me, ack, note, Some(Write::Acknowledge(after)), out);
        after
    }

    /// Records the sender and timestamp of a received message, then delivers any messages that are
    /// ready.
    fn on_timestamp(
        ctx: &Ctx,
        me: NodeId,
        durable: &Durable,
        from: NodeId,
        timestamp: u32,
        out: &mut Out<Self>,
    ) {
        let before = durable.clock;
        let after = durable.clock.max(timestamp) + 1;
        let view = QueueView {
            durable,
            received_timestamp: Some((from, timestamp)),
            new_entry: None,
        };

        // With a sequencer, timestamps do not affect the order, so they cannot release a message.
        let QueueScan { ready, blocked } = if ctx.setup.sequencer {
            QueueScan {
                ready: Vec::new(),
                blocked: None,
            }
        } else {
            view.scan(ctx, me)
        };

        let note = Note::Receive {
            before,
            after,
            head: blocked.map(Arc::new),
        };
        out.annotate_input(Some(note), Some(Write::Hear(after, from, timestamp)));
        Self::deliver(ctx, &view, ready, after, out);
    }

    /// Delivers the `ready` messages in order and applies them to the account.
    fn deliver(
        ctx: &Ctx,
        view: &QueueView<'_>,
        ready: ReadyMessages,
        clock: u32,
        out: &mut Out<Self>,
    ) {
        if ready.is_empty() {
            return;
        }

        let latest = view.latest_timestamps(ctx);
        let mut balance = view.durable.balance;
        for (i, (key, message)) in ready.into_iter().enumerate() {
            balance = account::apply_change(balance, message.change);
            let position = view.durable.delivered_count + i as u32 + 1;
            let note = Note::Deliver {
                clock,
                position,
                balance,
                message,
                heard: Arc::clone(&latest),
            };
            out.deliver(note, Some(Write::Deliver(key, balance)));
        }
    }
}

impl Protocol for TotalOrder {
    type Setup = Setup;
    /// The last number that the sequencer has issued.
    type State = u32;
    type Durable = Durable;
    type Write = Write;
    type Message = Message;
    type Timer = Infallible;
    type Request = Request;
    type Note = Note;

    fn spec() -> &'static LabSpec {
        &spec::SPEC
    }

    fn setup(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        Setup::new(values, broken)
    }

    fn processes(setup: &Setup) -> Vec<ProcessInfo> {
        peers::processes(setup.processes)
    }

    fn request(
        ctx: &Ctx,
        _node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Request, InvalidValue> {
        match operation {
            "local" => Ok(Request::Local),
            "send" => Ok(Request::Send(args.node("to"), args.json("payload"))),
            "multicast" => {
                let payload = args.json("payload");
                let change = account::parse_change(&payload, ctx.setup.text_amounts)
                    .map_err(|error| ("payload", error))?;
                Ok(Request::Multicast(payload, change))
            }
            other => unreachable!("{other} is not one of the lab's operations"),
        }
    }

    fn format(ctx: &Ctx, me: NodeId) -> Durable {
        Durable {
            clock: ctx.setup.clocks[usize::from(me)],
            sent_count: 0,
            ack_count: 0,
            latest_timestamps: vec![0; ctx.processes()],
            queue: BTreeMap::new(),
            queued_count: 0,
            unacknowledged: None,
            orders: BTreeMap::new(),
            order_count: 0,
            delivered_count: 0,
            recent_deliveries: VecDeque::new(),
            balance: account::INITIAL_BALANCE,
            balance_text: None,
        }
    }

    fn write(durable: &mut Durable, write: Write) {
        match write {
            Write::Tick(clock) => durable.clock = clock,
            Write::Multicast(key, message, needs_ack) => {
                durable.unacknowledged = needs_ack.then(|| Arc::clone(&message));
                durable.clock = message.timestamp;
                durable.sent_count = message.seq;
                durable.queued_count += 1;
                durable.queue.insert(key, message);
            }
            Write::Hold(clock, key, message, needs_ack) => {
                durable.clock = clock;
                durable.record_timestamp(message.origin, message.timestamp);
                durable.queued_count += 1;
                durable.unacknowledged = needs_ack.then(|| Arc::clone(&message));
                durable.queue.insert(key, message);
            }
            Write::Hear(clock, from, timestamp) => {
                durable.clock = clock;
                durable.record_timestamp(from, timestamp);
            }
            Write::Acknowledge(clock) => {
                durable.clock = clock;
                durable.ack_count += 1;
                durable.unacknowledged = None;
            }
            Write::Order(clock, order) => {
                durable.clock = clock;
                durable.unacknowledged = None;
                durable.order_count += 1;
                if order.number > durable.delivered_count {
                    durable.orders.insert(order.number, order);
                }
            }
            Write::Deliver(key, balance) => {
                if let Some(number) = durable.order_number(key) {
                    durable.orders.remove(&number);
                }
                let message = durable
                    .queue
                    .remove(&key)
                    .expect("a delivered message was in the hold-back queue");

                durable.delivered_count += 1;
                durable.balance = balance;
                if message.change.is_some() {
                    durable.balance_text = Some(InlineString::new(&account::format_cents(balance)));
                }

                durable.recent_deliveries.push_back(message);
                if durable.recent_deliveries.len() > RECENT_MAX {
                    durable.recent_deliveries.pop_front();
                }
            }
        }
    }

    /// Completes what a crash interrupted: an acknowledgement or a numbering, and the deliveries.
    fn boot(ctx: &Ctx, me: NodeId, durable: &Durable, out: &mut Out<Self>) -> u32 {
        let view = QueueView::of(durable);
        if ctx.setup.sequencer {
            let mut counter = if ctx.setup.counter_in_memory {
                0
            } else {
                durable.order_count
            };
            sequencer::number_and_deliver(ctx, me, &view, &mut counter, durable.clock, out);
            return counter;
        }

        let clock = match &durable.unacknowledged {
            Some(message) => Self::acknowledge(ctx, me, durable.clock, message, out),
            None => durable.clock,
        };
        let ready = view.scan(ctx, me).ready;
        Self::deliver(ctx, &view, ready, clock, out);
        // Only a sequencer uses the counter.
        0
    }

    fn step(
        ctx: &Ctx,
        me: NodeId,
        counter: &mut u32,
        durable: &Durable,
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    ) {
        let before = durable.clock;
        let after = durable.clock + 1;
        let tick = Some(Write::Tick(after));
        match input {
            Input::Request { request, .. } => match request {
                Request::Multicast(payload, change) => {
                    Self::multicast(ctx, me, durable, counter, payload.clone(), *change, out)
                }
                Request::Send(to, payload) => {
                    let plain = Message::Plain {
                        payload: payload.clone(),
                        timestamp: after,
                    };
                    out.send_with_note(*to, plain, Note::Plain { before, after }, tick);
                }
                Request::Local => out.local(Note::Local { before, after }, tick),
            },
            Input::Message { from, message } => match message {
                Message::Multicast(message) if ctx.setup.sequencer => {
                    sequencer::on_multicast(ctx, me, durable, counter, message, out)
                }
                Message::Multicast(message) => Self::on_multicast(ctx, me, durable, message, out),
                Message::Order { order, timestamp } => {
                    sequencer::on_order(ctx, durable, *order, *timestamp, out)
                }
                Message::Ack { timestamp, .. } | Message::Plain { timestamp, .. } => {
                    Self::on_timestamp(ctx, me, durable, from, *timestamp, out)
                }
            },
        }
    }

    fn reliable_links(setup: &Setup) -> bool {
        !setup.raw_links
    }
}

impl Durable {
    /// The sequencer's number for a queued message, if it is known.
    pub(crate) fn order_number(&self, key: QueueKey) -> Option<u32> {
        self.orders
            .values()
            .find(|order| order.queue_key() == key)
            .map(|order| order.number)
    }

    fn record_timestamp(&mut self, from: NodeId, timestamp: u32) {
        let latest = &mut self.latest_timestamps[usize::from(from)];
        *latest = (*latest).max(timestamp);
    }
}

pub(crate) type Ctx = Context<TotalOrder>;
