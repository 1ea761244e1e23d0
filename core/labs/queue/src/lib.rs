//! A message queue on a consistent-hash ring, with at-least-once delivery.
//!
//! **The ring** ([`ring`]; Karger et al. 1997, DeCandia et al. 2007 §4.2). Each broker has many
//! points on a circle, and a queue's name is hashed to a position on it. Walking from there, the
//! first serving broker owns the queue and the first R distinct live brokers store its messages.
//! Any broker accepts a request and routes it to the owner.
//!
//! **Produce.** The owner logs the message, copies it to the replicas, and answers the producer
//! once it is on R disks (`acks: all`) or on the owner's (`acks: leader`). A write takes time, and
//! a crash before its `persist` loses it. A producer that gets no answer retries at another broker
//! with the same id, by which brokers detect duplicates.
//!
//! **Commit.** A `min_replicas` above 0 acts as Kafka's `min.insync.replicas`. A message is
//! committed once every unsuspected replica has it, and at least that many; consumers see only
//! committed messages. With fewer unsuspected replicas and `acks: all`, the owner refuses new
//! messages.
//!
//! **Consume.** The owner delivers the oldest ready message with a receipt and hides it for
//! `visibility_ms`. An acknowledgement with the latest receipt turns the message into a tombstone
//! on all replicas (after the timeout, see `late_ack`). An unacknowledged message becomes visible
//! again, and after `max_receives` deliveries it goes to the dead-letter queue. This is
//! *at-least-once* delivery as in AMQP 0-9-1 and SQS: a message may arrive twice, so consumers must
//! be idempotent.
//!
//! **Scheduling.** A message may have a delay and a priority. Its consumer may return it (`nack`)
//! or restart its visibility timeout (`extend`). Only the owner's memory holds these two changes,
//! so a new owner starts an ordinary timeout instead. `redrive` makes dead letters ready again,
//! with the same id and `max_receives` more attempts.
//!
//! **Failures.** Brokers send heartbeats and suspect a peer that is silent for `suspect_ms`. The
//! next broker on the ring takes over with the messages it has and replicates them to its
//! successor. A restarted broker does not serve until its peers confirm that it has caught up. Both
//! sides of a partition keep serving, so duplicates are possible but nothing is lost. A side with
//! fewer than `min_replicas` brokers (by default R) cannot answer a producer.
//!
//! **Membership.** A table has one entry per broker, which only that broker changes ([`members`]).
//! A joining broker receives its copies before it becomes a member; a leaving one serves until it
//! has handed everything over. A broker deletes a copy only if it is not a replica of the queue and
//! the owner, using the same table, confirms that all R replicas have the message on disk. This is
//! safe: in the newest table under which a copy was deleted, all R replicas still have the message.
//!
//! **Storage** is `replicated`, as above, or `shared`: all brokers use one durable store, as in
//! services backed by Redis. There is then no handover, and everything depends on the store. The
//! store records a delivery before the consumer gets the message, so a new owner never accepts the
//! receipt of an earlier delivery.
//!
//! Differences from production systems: queues are not split into partitions, tombstones (a few
//! bytes each) are kept forever, and delivery counts are replicated asynchronously, so a new owner
//! may miss a delivery.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod broker;
mod checks;
mod clients;
mod compat;
mod episodes;
mod explain;
mod hints;
mod labels;
mod members;
mod note;
mod panels;
mod positions;
mod reasons;
mod ring;
mod scenarios;
mod script;
mod setup;
mod situations;
mod spec;
mod stored_message;

use borsh::BorshSerialize;
use broker::{Broker, SharedStore};
use clients::consumer::Consumer;
use clients::control::{ControlCall, ControlKind, ControlRequest, ControlResult};
use clients::producer::Producer;
use lightcone_base::json::{JsonObject, Payload};
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, Capabilities, Context, DiagramHints, Input, InvalidValue, LabFor, Meter, Out,
    PastSearch, Presentation, ProcessInfo, ProcessView, Protocol, RuleCheck, ScriptProfile,
    Situation, TimingAdvice, TracePrefix,
};
use lightcone_spec::{LabSpec, LinkSettings, Sample, Value, Values};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Badge, Field, Panel, RingDetails};
use lightcone_trace::{NodeId, RecordKind};
pub use members::{MemberStatus, MembershipTable};
pub use note::Note;
pub use ring::Ring;
pub use setup::Setup;
use spec::SPEC;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
pub use stored_message::{
    Delivery, Id, MessagePhase, MessageStage, Receipt, Schedule, StoredMessage,
};

/// The message queue lab.
#[derive(Clone, Copy, Debug)]
pub struct Queue;

/// This lab's entry in the list of labs.
pub static LAB: LabFor<Queue> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});

type Ctx = Context<Queue>;
type Effects = Out<Queue>;

/// What a process holds in memory.
#[derive(Clone, Debug)]
pub struct State(Process);

#[derive(Clone, Debug)]
enum Process {
    Broker(Box<Broker>),
    Store(Box<SharedStore>),
    Producer(Box<Producer>),
    Consumer(Box<Consumer>),
}

/// The state of a process if it is a running broker.
fn as_broker<'a>(process: &ProcessView<'a, Queue>) -> Option<&'a Broker> {
    match process.state {
        Some(State(Process::Broker(broker))) => Some(broker),
        _ => None,
    }
}

/// The state of a process if it is a running consumer.
fn as_consumer<'a>(process: &ProcessView<'a, Queue>) -> Option<&'a Consumer> {
    match process.state {
        Some(State(Process::Consumer(consumer))) => Some(consumer),
        _ => None,
    }
}

/// Durable state: the log of a broker or the shared store, or a client's request counter.
#[derive(Clone, Debug)]
pub struct Disk {
    /// Messages and tombstones by queue.
    log: BTreeMap<Rc<str>, BTreeMap<Id, StoredMessage>>,
    /// The messages known to be committed, by queue.
    committed: BTreeMap<Rc<str>, BTreeSet<Id>>,
    /// Unfinished writes. After a crash they fail their checksums and are discarded.
    unfinished_writes: Vec<StoredMessage>,
    /// How often the process was started.
    incarnation: u32,
    /// Who is on the ring, as far as this broker knows.
    membership: MembershipTable,
    /// Deliveries that this broker has made.
    delivery_count: u32,
    /// Number of this client's latest request.
    last_request_number: u32,
    /// Consumer: how often each message was processed.
    processed: BTreeMap<Id, u32>,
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
    /// Records a delivery, if the message is live on this disk.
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
    },
    /// Asks which of these messages the receiver has.
    Offer {
        queue: Rc<str>,
        ids: Rc<[(Id, MessageStage)]>,
    },
    /// The reply to `Copy` or `Offer`.
    Stored {
        queue: Rc<str>,
        /// Messages on the sender's disk.
        has: Rc<[(Id, MessageStage)]>,
        lacks: Rc<[Id]>,
        /// What the owner knows to be on all R disks under this table.
        safe: Rc<[Id]>,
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
    Fetch { queue: Rc<str> },
    /// The shared store's confirmation that a `Mark` is on disk.
    Marked {
        queue: Rc<str>,
        id: Id,
        receipt: Receipt,
    },
    /// Tells a replica that messages are committed, so that it can deliver them after a takeover.
    Commit { queue: Rc<str>, ids: Rc<[Id]> },
}

/// The timers of all roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
            log: BTreeMap::new(),
            committed: BTreeMap::new(),
            unfinished_writes: Vec::new(),
            incarnation: 0,
            membership: MembershipTable::new(ctx.setup.brokers.count(), ctx.setup.initial_members),
            delivery_count: 0,
            last_request_number: 0,
            processed: BTreeMap::new(),
        }
    }

    fn write(disk: &mut Disk, Write(changes): Write) {
        changes.into_iter().for_each(|change| disk.apply(change));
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
        match timer {
            Timer::Heartbeat => "heartbeat",
            Timer::Disk => "disk",
            Timer::Visibility => "visibility",
            Timer::Retry => "retry",
            Timer::Work => "work",
            Timer::Delay => "delay",
            Timer::Resend => "resend",
        }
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
                items.iter().for_each(|item| self.save(item));
            }
            DiskChange::DeliveryMark(queue, id, delivery) => {
                if let Some(item) = self.log.get_mut(&queue).and_then(|log| log.get_mut(&id))
                    && item.phase == MessagePhase::Live
                {
                    item.last = item.last.max(Some(delivery));
                }
            }
            DiskChange::Committed(queue, ids) => {
                self.committed.entry(queue).or_default().extend(ids.iter())
            }
            DiskChange::Delivered => self.delivery_count += 1,
            DiskChange::Dropped(queue, ids) => {
                if let Some(log) = self.log.get_mut(&queue) {
                    log.retain(|id, _| !ids.contains(id));
                }
                self.log.retain(|_, log| !log.is_empty());
            }
            DiskChange::RequestNumber(n) => {
                self.last_request_number = self.last_request_number.max(n)
            }
            DiskChange::Processed(id) => *self.processed.entry(id).or_default() += 1,
        }
    }

    fn save(&mut self, item: &StoredMessage) {
        let log = self.log.entry(Rc::clone(&item.queue)).or_default();
        log.entry(item.id)
            .and_modify(|existing| existing.merge(item))
            .or_insert_with(|| item.clone());
    }
}

impl Presentation for Queue {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data, Quoting::Off)
    }

    fn quoted_label(ctx: &Ctx, message: &Message) -> Option<String> {
        Some(labels::describe_message(
            ctx,
            message,
            &mut JsonObject::new(),
            Quoting::On,
        ))
    }

    fn message_kind(message: &Message) -> &'static str {
        labels::message_kind(message)
    }

    fn message_name(message: &Message) -> &'static str {
        script::message_name(message)
    }

    fn message_payloads(_ctx: &Ctx, message: &Message) -> Vec<String> {
        script::message_payloads(message)
    }

    fn describe_note(
        ctx: &Ctx,
        kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, kind, note, data, Quoting::Off)
    }

    fn quoted_note_label(ctx: &Ctx, kind: RecordKind, note: &Note) -> Option<String> {
        labels::describe_note(ctx, kind, note, &mut JsonObject::new(), Quoting::On)
    }

    fn rule_for_event(
        ctx: &Ctx,
        kind: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        reasons::rule_for_event(ctx, kind, node, note)
    }

    fn milestone(note: &Note) -> Option<&'static str> {
        note.milestone()
    }

    fn samples(note: &Note) -> Vec<Sample> {
        panels::charts::samples(note)
    }

    fn explain_event(past: &PastSearch<'_, Self>) -> Option<Explanation> {
        explain::explain_event(past)
    }

    fn explain_panel_item(
        past: &PastSearch<'_, Self>,
        processes: &[ProcessView<'_, Self>],
        question: Question,
    ) -> Option<Explanation> {
        explain::explain_panel_item(past, processes, question)
    }

    fn fields(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, me, process)
    }

    const BAND: Option<BandFn<Self>> = Some(panels::band);

    fn badges(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<(NodeId, Vec<Badge>)> {
        panels::badges(ctx, processes)
    }

    fn is_timeout(timer: Timer) -> bool {
        !matches!(
            timer,
            Timer::Heartbeat | Timer::Disk | Timer::Work | Timer::Delay
        )
    }

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::QueueNarrator::new(ctx)))
    }

    fn panels(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::released::panels(ctx, processes)
    }

    fn ring_details(
        prefix: &TracePrefix<'_, Self>,
        processes: &[ProcessView<'_, Self>],
        _title: &str,
    ) -> RingDetails {
        panels::ring::details(prefix.ctx, processes)
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn meter(_ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(panels::charts::QueueMeter::default()))
    }

    fn metrics(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        panels::charts::metrics(ctx, processes, now_us)
    }

    fn random_argument(
        ctx: &Ctx,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        setup::random_argument(ctx, operation, param, bits)
    }

    fn situations(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Situation> {
        situations::situations(ctx, processes)
    }

    fn setup_warnings(ctx: &Ctx) -> Vec<String> {
        ctx.setup
            .positions
            .as_ref()
            .map(|positions| positions.warnings.clone())
            .unwrap_or_default()
    }

    fn timing_advice(ctx: &Ctx, link: LinkSettings) -> Option<TimingAdvice> {
        Some(panels::timing::timing_advice(&ctx.setup, link))
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::all_checks(ctx)
    }

    lightcone_protocol::former_hooks!(
        rule_for_event,
        explain_event,
        explain_panel_item,
        timing_advice,
        checks
    );
}
