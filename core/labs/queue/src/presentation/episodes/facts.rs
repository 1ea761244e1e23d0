//! What the narrator remembers about requests and messages.

use crate::protocol::note::{DeliveryState, MoveReason};
use crate::protocol::{Delivery, Id, RefusalReason};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind};
use lightcone_trace::{MessageId, NodeId, RecordId};
use std::collections::VecDeque;

pub(super) type JobId = usize;

/// A client's request with its retries and its automatic ack. A drain has a job for each message.
#[derive(Clone)]
pub(super) struct Job {
    pub(super) client: NodeId,
    pub(super) request: RecordId,
    /// Its latest episode, and the kind of its next one.
    pub(super) episode: EpisodeId,
    pub(super) kind: &'static EpisodeKind,
    /// The number of the request whose answer the client awaits.
    pub(super) awaited: Option<u32>,
    pub(super) is_started: bool,
    /// The latest expiry or extension of its message, which must be told before the rest of the
    /// job.
    pub(super) interruption: RecordId,
    /// The message that it returns or extends.
    pub(super) target: Option<Id>,
    /// The message that it produces.
    pub(super) message: MessageHistory,
}

impl Job {
    pub(super) fn new(
        client: NodeId,
        request: RecordId,
        episode: EpisodeId,
        kind: &'static EpisodeKind,
    ) -> Job {
        let message = MessageHistory::default();
        Job {
            client,
            request,
            episode,
            kind,
            awaited: None,
            is_started: false,
            interruption: 0,
            target: None,
            message,
        }
    }
}

#[derive(Clone, Default)]
pub(super) struct MessageHistory {
    /// The processes that have written it to disk and still keep it.
    pub(super) holders: Vec<NodeId>,
    pub(super) is_confirmed: bool,
    /// Its latest transition at any owner. An acknowledgement is final.
    pub(super) state: Option<(DeliveryState, MoveReason)>,
    pub(super) last_delivery: Option<SentDelivery>,
    /// Who has made it visible again since then, and why.
    pub(super) requeued: Option<(NodeId, MoveReason)>,
    pub(super) last_expiry: RecordId,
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
    pub(super) jobs_by_number: Vec<Option<JobId>>,
    /// The delivery that it is processing, or about to acknowledge automatically.
    pub(super) processing: Option<(JobId, Id, Delivery)>,
    pub(super) last_crash: RecordId,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RedeliveryCause {
    Requeued(MoveReason),
    /// The owner does not know of this broker's delivery.
    UnawareOf(NodeId),
    Unknown,
}

/// Something that a step says about a job. The process that acts is in its [`Entry`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fact {
    Queued,
    Retried,
    AckResent,
    /// A kind of message is lost on its way to the process. The drop's code keeps different reasons
    /// apart.
    Lost(&'static str, u8),
    SentToPaused(&'static str),
    Unroutable,
    TooFewReplicas,
    Duplicate,
    Stored,
    Confirmed,
    Delayed,
    Empty,
    Reserved(Id),
    Delivered(Id, Option<RedeliveryCause>),
    Received(Id),
    Ignored(Id),
    Processed(Id),
    Abandoned(Id),
    AckSent(Id),
    Acked(Id),
    Deleted(Id),
    AckRefused(Id, RefusalReason),
    /// The owner answers a control call.
    Called,
    /// The consumer has no delivery to which the request could refer.
    NoDelivery,
    Expired(Option<(NodeId, Progress)>),
    DelayEnded,
    Dead(u32),
}

#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) node: NodeId,
    pub(super) fact: Fact,
    /// Its first occurrence.
    pub(super) record: RecordId,
    pub(super) count: u32,
}

/// The part of a job that one episode tells. For an expiry or a dead letter, the job is the one
/// that produced the message.
#[derive(Clone)]
pub(super) struct JobFacts {
    pub(super) job: JobId,
    pub(super) entries: Vec<Entry>,
    /// The answer to a control call.
    pub(super) answer: Option<MessageId>,
}

impl JobFacts {
    pub(super) fn new(job: JobId) -> JobFacts {
        JobFacts {
            job,
            entries: Vec::new(),
            answer: None,
        }
    }

    /// Returns whether the fact is new.
    pub(super) fn add(&mut self, node: NodeId, fact: Fact, record: RecordId) -> bool {
        let known = self
            .entries
            .iter_mut()
            .find(|entry| entry.node == node && entry.fact == fact);
        if let Some(entry) = known {
            entry.count += 1;
            return false;
        }
        self.entries.push(Entry {
            node,
            fact,
            record,
            count: 1,
        });
        true
    }

    pub(super) fn has(&self, is_wanted: fn(Fact) -> bool) -> bool {
        self.entries.iter().any(|entry| is_wanted(entry.fact))
    }
}
