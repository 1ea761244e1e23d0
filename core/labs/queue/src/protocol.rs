//! The queue's messages and durable state. The handlers are in [`broker`] and [`clients`].

pub(crate) mod broker;
pub(crate) mod clients;
pub(crate) mod members;
pub(crate) mod note;
pub(crate) mod positions;
mod ring;
pub(crate) mod setup;
pub(crate) mod stored_message;

use crate::spec::SPEC;
use borsh::BorshSerialize;
pub(crate) use broker::state::Broker;
use broker::store::SharedStore;
use clients::consumer::Consumer;
pub(crate) use clients::control::{ControlCall, ControlKind, ControlRequest, ControlResult};
use clients::producer::Producer;
use lightcone_base::json::Payload;
use lightcone_base::shared_map::{SharedMap, SharedSet};
use lightcone_protocol::{Context, Input, InvalidValue, Out, ProcessInfo, ProcessView, Protocol};
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::NodeId;
pub use members::{MemberStatus, MembershipTable};
pub use note::Note;
pub use ring::Ring;
pub use setup::Setup;
use std::rc::Rc;
pub use stored_message::{
    Delivery, Id, MessagePhase, MessageStage, Receipt, Schedule, StoredMessage, Version,
};

/// The message queue lab.
#[derive(Clone, Copy, Debug)]
pub struct Queue;

pub(crate) type Ctx = Context<Queue>;
type Effects = Out<Queue>;

/// What a process holds in memory.
#[derive(Clone, Debug)]
pub struct State(pub(crate) Process);

#[derive(Clone, Debug)]
pub(crate) enum Process {
    Broker(Box<Broker>),
    Store(Box<SharedStore>),
    Producer(Box<Producer>),
    Consumer(Box<Consumer>),
}

/// The state of a process if it is a running broker.
pub(crate) fn as_broker<'a>(process: &ProcessView<'a, Queue>) -> Option<&'a Broker> {
    match process.state {
        Some(State(Process::Broker(broker))) => Some(broker),
        _ => None,
    }
}

/// The state of a process if it is a running consumer.
pub(crate) fn as_consumer<'a>(process: &ProcessView<'a, Queue>) -> Option<&'a Consumer> {
    match process.state {
        Some(State(Process::Consumer(consumer))) => Some(consumer),
        _ => None,
    }
}

/// Durable state: the log of a broker or the shared store, or a client's request counter.
#[derive(Clone, Debug)]
pub struct Disk {
    /// Messages and tombstones by queue.
    pub(crate) log: SharedMap<Rc<str>, SharedMap<Id, StoredMessage>>,
    /// The messages known to be committed, by queue.
    committed: SharedMap<Rc<str>, SharedSet<Id>>,
    /// Unfinished writes. After a crash they fail their checksums and are discarded.
    unfinished_writes: Vec<StoredMessage>,
    /// How often the process was started.
    pub(crate) incarnation: u32,
    /// Who is on the ring, as far as this broker knows.
    pub(crate) membership: MembershipTable,
    /// Deliveries that this broker has made.
    delivery_count: u32,
    /// Number of this client's latest request.
    last_request_number: u32,
    /// Consumer: how often each message was processed.
    pub(crate) processed: SharedMap<Id, u32>,
}

/// An atomic batch of changes to the disk.
#[derive(Clone, Debug)]
pub struct Write(Vec<DiskChange>);

#[derive(Clone, Debug)]
enum DiskChange {
    /// Sets the boot count.
    Incarnation(u32),
    Membership(MembershipTable),
    /// A write has started; a crash now would tear it.
    WriteStarted(StoredMessage),
    /// The writes of these messages are complete.
    Saved(Rc<[StoredMessage]>),
    /// Records a delivery, if the message is on this disk and not acknowledged.
    DeliveryMark(Rc<str>, Id, Delivery),
    Committed(Rc<str>, Rc<[Id]>),
    Delivered,
    /// Deletes copies that are safe on other brokers.
    Dropped(Rc<str>, Rc<[Id]>),
    RequestNumber(u32),

    Processed(Id),
}

/// A client's request to a broker.
#[derive(Clone, Debug, BorshSerialize)]
pub enum ClientRequest {
    /// The request number becomes the message's sequence number.
    Produce {
        queue: Rc<str>,
        body: Payload,
        #[borsh(serialize_with = "stored_message::unless_default")]
        schedule: Schedule,
    },
    Consume {
        queue: Rc<str>,
    },
    Ack {
        queue: Rc<str>,
        id: Id,
        receipt: Receipt,
    },
    Call {
        queue: Rc<str>,
        call: ControlCall,
    },
}

impl ClientRequest {
    pub fn queue(&self) -> &Rc<str> {
        match self {
            ClientRequest::Produce { queue, .. }
            | ClientRequest::Consume { queue }
            | ClientRequest::Ack { queue, .. }
            | ClientRequest::Call { queue, .. } => queue,
        }
    }
}

/// What a broker answers.
#[derive(Clone, Debug, BorshSerialize)]
pub enum BrokerReply {
    /// The message is stored.
    Produced,
    /// A message, with the queue's current depth and lag.
    Delivered {
        item: StoredMessage,
        delivery: Delivery,
        visibility_us: u64,
        /// Messages that are ready, without this one.
        depth: u32,
        /// Messages that are not acknowledged, this one included.
        lag: u32,
    },
    Empty,
    Acked(Result<(), RefusalReason>),
    Called(ControlKind, ControlResult),
}

/// Why an acknowledgement or a call is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum RefusalReason {
    /// The delivery has expired or been superseded.
    Over,
    /// The delivery went to another consumer.
    NotYours,
    /// There is no such message here.
    Unknown,
    /// This consumer has not processed it.
    NotProcessed,
}

/// Identifies one loading of a queue from the shared store. A retry has the same id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FetchId {
    /// The broker's boot count.
    incarnation: u32,
    number: u32,
}

/// A message that all R replicas have on disk.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub struct SafeCopy {
    pub id: Id,
    /// What each of them has at least. Not hashed: it follows from the owner's earlier records.
    #[borsh(skip)]
    pub version: Version,
}

/// A network message.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Message {
    /// A client's `n`th request.
    Ask { n: u32, ask: ClientRequest },
    /// A client's `n`th request, forwarded to the owner.
    Route {
        client: NodeId,
        n: u32,
        ask: ClientRequest,
        /// How often the request has been forwarded.
        hops: u8,
    },
    /// The owner's answer.
    Answer {
        /// The request number.
        n: u32,
        answer: BrokerReply,
    },
    Heartbeat {
        /// The sender's membership table.
        table: MembershipTable,
        /// The sender's boot count.
        life: u32,
        /// Whether the sender has caught up and serves its queues.
        serves: bool,
        /// Whether the receiver has caught up, as far as the sender knows.
        caught_up: bool,
        /// The receiver's boot count as known to the sender; 0 if unknown.
        of_life: u32,
    },
    /// Messages for the receiver to keep.
    Copy {
        queue: Rc<str>,
        items: Rc<[StoredMessage]>,
        /// The fetch that the shared store is answering. Not hashed: it repeats that message.
        #[borsh(skip)]
        fetch: Option<FetchId>,
    },
    /// Asks which of these messages the receiver has, and reports their latest deliveries.
    Offer {
        queue: Rc<str>,
        ids: Rc<[(Id, Version)]>,
    },
    /// The reply to `Copy` or `Offer`.
    Stored {
        queue: Rc<str>,
        /// Messages on the sender's disk.
        has: Rc<[(Id, Version)]>,
        lacks: Rc<[Id]>,
        /// What the owner knows to be on all R disks under this table.
        safe: Rc<[SafeCopy]>,
        /// The sender's table.
        table: MembershipTable,
    },
    /// Reports a delivery to a replica or the shared store.
    Mark {
        queue: Rc<str>,
        id: Id,
        delivery: Delivery,
    },
    /// Asks the shared store for a whole queue.
    Fetch {
        queue: Rc<str>,
        /// Not hashed: it follows from the sender's earlier records.
        #[borsh(skip)]
        fetch: FetchId,
    },
    /// The shared store's confirmation that a `Mark` is on disk.
    Marked {
        queue: Rc<str>,
        id: Id,
        receipt: Receipt,
    },
    /// Tells a replica that messages are committed, so that it can deliver them after a takeover.
    Commit { queue: Rc<str>, ids: Rc<[Id]> },
    /// The shared store refuses the delivery or the acknowledgement with this receipt, because
    /// another owner was first. `item` is what the store has.
    Rejected {
        item: StoredMessage,
        receipt: Receipt,
    },
}

impl Message {
    pub(crate) fn queue(&self) -> Option<&Rc<str>> {
        match self {
            Message::Ask { ask, .. } | Message::Route { ask, .. } => Some(ask.queue()),
            Message::Copy { queue, .. }
            | Message::Offer { queue, .. }
            | Message::Stored { queue, .. }
            | Message::Mark { queue, .. }
            | Message::Marked { queue, .. }
            | Message::Fetch { queue, .. }
            | Message::Commit { queue, .. } => Some(queue),
            Message::Rejected { item, .. } => Some(&item.queue),
            Message::Answer { .. } | Message::Heartbeat { .. } => None,
        }
    }
}

/// The timers of all roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Timer {
    /// A broker sends heartbeats and retries unanswered messages.
    Heartbeat,
    /// A disk write completes.
    Disk,
    /// The first message in flight becomes visible again.
    Visibility,
    /// A client resends its request.
    Retry,
    /// A consumer is done with a message.
    Work,
    /// The first delayed message becomes ready.
    Delay,
    /// A consumer resends its call.
    Resend,
}

/// A user's request. The optional `NodeId` is the broker to try first. `Status`, `Join` and `Leave`
/// go to brokers.
#[derive(Clone, Debug)]
pub enum Request {
    /// Producer: put a message into the named queue.
    Produce(Rc<str>, Payload, Schedule, Option<NodeId>),
    /// Consumer: get one message from the named queue.
    Consume(Rc<str>, Option<NodeId>),
    /// Consumer: get messages until the named queue is empty.
    Drain(Rc<str>, Option<NodeId>),
    /// Consumer: acknowledge a message, by default with its last receipt.
    Ack(Option<Id>, Option<Receipt>, Option<NodeId>),
    Call(ControlRequest),
    Status,
    Join,
    Leave,
}

impl Protocol for Queue {
    type Setup = Setup;
    type State = State;
    type Durable = Disk;
    type Write = Write;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Note = Note;

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    fn setup(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        setup::parse_setup(values, broken)
    }

    fn processes(setup: &Setup) -> Vec<ProcessInfo> {
        setup::processes(setup)
    }

    fn request(
        ctx: &Ctx,
        _node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Request, InvalidValue> {
        setup::parse_request(ctx, operation, args)
    }

    fn format(ctx: &Ctx, _me: NodeId) -> Disk {
        Disk {
            log: SharedMap::default(),
            committed: SharedMap::default(),
            unfinished_writes: Vec::new(),
            incarnation: 0,
            membership: MembershipTable::new(ctx.setup.brokers.count(), ctx.setup.initial_members),
            delivery_count: 0,
            last_request_number: 0,
            processed: SharedMap::default(),
        }
    }

    fn write(disk: &mut Disk, Write(changes): Write) {
        for change in changes {
            disk.apply(change);
        }
    }

    fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> State {
        State(match ctx.roles[usize::from(me)] {
            "broker" => Process::Broker(Box::new(broker::boot(ctx, me, disk, out))),
            "store" => Process::Store(Box::new(broker::store::boot(disk, out))),
            "producer" => Process::Producer(Box::new(clients::producer::boot(ctx, me, disk))),
            _ => Process::Consumer(Box::new(clients::consumer::boot(ctx, me, disk))),
        })
    }

    fn step(
        ctx: &Ctx,
        me: NodeId,
        state: &mut State,
        _disk: &Disk,
        input: Input<'_, Self>,
        out: &mut Effects,
    ) {
        match &mut state.0 {
            Process::Broker(broker) => broker::step(ctx, me, broker, input, out),
            Process::Store(store) => broker::store::step(ctx, store, input, out),
            Process::Producer(producer) => clients::producer::step(ctx, producer, input, out),
            Process::Consumer(consumer) => clients::consumer::step(ctx, consumer, input, out),
        }
    }

    fn is_periodic(timer: Timer) -> bool {
        matches!(timer, Timer::Heartbeat | Timer::Retry | Timer::Resend)
    }

    fn timer_name(timer: Timer) -> &'static str {
        timer.into()
    }
}

/// Adds a message to a queue's log, or merges it into the copy that is there.
fn save_in(log: &mut SharedMap<Id, StoredMessage>, item: &StoredMessage) {
    match log.get_mut(&item.id) {
        Some(existing) => existing.merge(item),
        None => _ = log.insert(item.id, item.clone()),
    }
}

impl Disk {
    fn apply(&mut self, change: DiskChange) {
        match change {
            DiskChange::Incarnation(incarnation) => {
                self.incarnation = incarnation;
                self.unfinished_writes.clear();
            }
            DiskChange::Membership(table) => self.membership = table,
            DiskChange::WriteStarted(item) => self.unfinished_writes.push(item),
            DiskChange::Saved(items) => {
                self.unfinished_writes
                    .retain(|torn| !items.iter().any(|item| item.id == torn.id));
                for item in items.iter() {
                    self.save(item);
                }
            }
            DiskChange::DeliveryMark(queue, id, delivery) => {
                if let Some(item) = self.log.get_mut(&queue).and_then(|log| log.get_mut(&id)) {
                    item.record_delivery(delivery);
                }
            }
            DiskChange::Committed(queue, ids) => self
                .committed
                .get_or_insert_with(queue, SharedSet::default)
                .extend(ids.iter().copied()),
            DiskChange::Delivered => self.delivery_count += 1,
            DiskChange::Dropped(queue, ids) => {
                if let Some(log) = self.log.get_mut(&queue) {
                    for id in ids.iter() {
                        log.remove(id);
                    }
                    if log.is_empty() {
                        self.log.remove(&queue);
                    }
                }
            }
            DiskChange::RequestNumber(n) => {
                self.last_request_number = self.last_request_number.max(n)
            }
            DiskChange::Processed(id) => *self.processed.get_or_insert_with(id, || 0) += 1,
        }
    }

    fn save(&mut self, item: &StoredMessage) {
        let log = self
            .log
            .get_or_insert_with(Rc::clone(&item.queue), SharedMap::default);
        save_in(log, item);
    }
}
