//! What the narrator remembers about requests and messages.

use crate::protocol::note::{DeliveryState, MoveReason};
use crate::protocol::{Delivery, Id, Receipt};
use lightcone_protocol::episodes::EpisodeId;
use lightcone_trace::{MessageId, NodeId, RecordId};
use std::collections::VecDeque;

/// An index into the narrator's jobs.
pub(super) type JobId = usize;

/// A client's request with its retries and its automatic ack. A drain has a job for each message.
#[derive(Clone, Default)]
pub(super) struct Job {
    pub(super) client: NodeId,
    pub(super) request: RecordId,
    pub(super) episode: EpisodeId,
    /// The number of the request whose answer the client awaits.
    pub(super) awaited: Option<u32>,
    pub(super) is_started: bool,
    /// The job that produced the message which this one sends, returns or extends.
    pub(super) target: Option<JobId>,
    /// The message that it produces.
    pub(super) message: MessageHistory,
}

#[derive(Clone, Default)]
pub(super) struct MessageHistory {
    /// The processes that have written it to disk and still keep it.
    pub(super) holders: Vec<NodeId>,
    pub(super) is_confirmed: bool,
    /// Its latest transition at any owner. An acknowledgement is final.
    pub(super) state: Option<(DeliveryState, MoveReason)>,
    pub(super) last_delivery: Option<SentDelivery>,
    /// Each answer that has delivered it, with its receipt.
    pub(super) deliveries: Vec<(MessageId, Receipt)>,
    /// The broker that has made the message visible again since `last_delivery`, and why.
    pub(super) requeued: Option<(NodeId, MoveReason)>,
    /// Its latest transition, with the broker and the receipt. It explains a refusal.
    pub(super) last_move: Option<(NodeId, DeliveryState, MoveReason, Option<Receipt>)>,
}

impl MessageHistory {
    pub(super) fn is_finished(&self) -> bool {
        matches!(
            self.state,
            Some((DeliveryState::Acked | DeliveryState::Dead, _))
        )
    }
}

#[derive(Clone, Copy)]
pub(super) struct SentDelivery {
    pub(super) delivery: Delivery,
    pub(super) job: JobId,
    pub(super) send: RecordId,
    pub(super) progress: Progress,
}

/// How far a delivery has come, which explains why it expires.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Progress {
    Sent,
    Ignored,
    Processing,
    Abandoned,
    Processed,
    AckSent,
    ConsumerCrashed,
    ConsumerPaused,
}

#[derive(Clone, Default)]
pub(super) struct Client {
    /// The jobs without a reply. Control calls run alongside the others, and are in the second
    /// queue.
    pub(super) unanswered: [VecDeque<JobId>; 2],
    /// The job of each request, indexed by request number. `None` for a number without a job.
    pub(super) jobs_by_number: Vec<Option<JobId>>,
    /// The delivery that it is processing, or about to acknowledge automatically.
    pub(super) processing: Option<(JobId, Id, Delivery)>,
    /// The record of the client's latest crash.
    pub(super) last_crash: RecordId,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RedeliveryCause {
    Requeued(MoveReason),
    /// The owner does not know of this broker's delivery.
    UnawareOf(NodeId),
    Unknown,
}

/// Something that a step says about a job.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fact {
    /// The user's request, if the client does not send it at once.
    Requested,
    Queued,
    Sent {
        has_waited: bool,
    },
    /// The client resends the request with this number, for the first time or a later one.
    Retried(u32),
    KeepsRetrying(u32),
    /// The producer has to retry, because only this many brokers store its message.
    TooFewCopies(usize),
    /// A message is lost. Holds the name of its kind and its receiver.
    Lost(&'static str, NodeId),
    /// A message is sent to a paused process. Holds the name of its kind and its receiver.
    SentToPaused(&'static str, NodeId),
    /// An answer arrives after a loss, a pause or a retry.
    Answered {
        follows_loss: bool,
    },
    /// A broker finds no owner for the request.
    Unroutable,
    TooFewReplicas,
    Duplicate {
        is_stored: bool,
    },
    Stored,
    /// The owner confirms a message to its producer, with this many copies on disk. If a switch has made
    /// the owner skip a safeguard, holds the words that say which.
    Confirmed(usize, Option<&'static str>),
    Delayed,
    Empty,
    /// The broker lacks a message of the queue, which this other broker has.
    Missing(NodeId),
    Reserved,
    /// The owner delivers a message. Holds the cause if this is a redelivery.
    Delivered(Option<RedeliveryCause>),
    Corrupted,
    Ignored,
    Processed,
    Abandoned,
    AckSent,
    Acked,
    Deleted,
    StaleReceipt,
    /// An ack or a control call is refused, for this reason.
    Refused(&'static str),
    /// The owner answers a control call.
    Called(MessageId),
    /// The consumer has no delivery to which the request could refer.
    NoDelivery,
    Expired(Option<(NodeId, Progress)>),
    DelayEnded,
    /// A message moves to the dead-letter queue after this many deliveries.
    Dead(u32),
}

impl Fact {
    /// Whether it is about a transmission that has not simply arrived.
    pub(super) fn is_setback(self) -> bool {
        use Fact::{Duplicate, KeepsRetrying, Lost, Retried, SentToPaused, TooFewCopies};
        matches!(
            self,
            Retried(_)
                | KeepsRetrying(_)
                | Lost(..)
                | SentToPaused(..)
                | Duplicate { .. }
                | TooFewCopies(_)
        )
    }
}

#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) record: RecordId,
    pub(super) node: NodeId,
    pub(super) fact: Fact,
    /// The job that produced the message concerned.
    pub(super) message: Option<JobId>,
}

/// What an episode tells. For an expiry or a dead letter, the job is the one that produced the
/// message.
#[derive(Clone)]
pub(super) struct JobFacts {
    pub(super) job: JobId,
    pub(super) entries: Vec<Entry>,
}
