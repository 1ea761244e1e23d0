//! Calls: requests that a consumer can make even while it is processing a message.

use crate::protocol::{Id, Receipt, RefusalReason, StoredMessage};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "snake_case")]
pub enum ControlKind {
    /// Return a message to its queue.
    Nack,
    /// Restart a message's visibility timeout.
    Extend,
    DeadLetters,
    /// Move a queue's dead letters back.
    Redrive,
}

/// A call as the user made it.
#[derive(Clone, Debug)]
pub struct ControlRequest {
    pub verb: ControlKind,
    pub subject: ControlTarget,
    pub hide_us: u64,
    pub via: Option<NodeId>,
}

#[derive(Clone, Debug)]
pub enum ControlTarget {
    Queue(Rc<str>),
    /// With neither an id nor a receipt, the consumer's latest delivery.
    Delivery(Option<Id>, Option<Receipt>),
}

/// A call as it is sent to the broker.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub struct ControlCall {
    pub verb: ControlKind,
    /// The delivery to return or extend.
    pub delivery: Option<(Id, Receipt)>,
    /// How long its message stays invisible from now on.
    pub hide_us: u64,
}

/// The dead letters that a call listed or moved; none for the other verbs.
pub(crate) type ControlResult = Result<Rc<[StoredMessage]>, RefusalReason>;
