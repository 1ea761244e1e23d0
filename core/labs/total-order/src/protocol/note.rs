//! The notes that the protocol attaches to events.

use super::{Multicast, Order};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::sync::Arc;

/// A head of the queue that cannot be delivered yet.
#[derive(Clone, Debug, BorshSerialize)]
pub struct BlockedHead {
    pub(crate) message: Arc<Multicast>,
    /// Processes not yet heard from with at least this message's timestamp.
    pub(crate) awaited: Vec<NodeId>,
}

/// Details of an event. `before` and `after` are clock values.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    Local {
        before: u32,
        after: u32,
    },
    Multicast {
        before: u32,
        after: u32,
        message: Arc<Multicast>,
    },
    Ack {
        before: u32,
        after: u32,
    },
    Plain {
        before: u32,
        after: u32,
    },
    /// `head` is the first message that is still blocked afterwards.
    Receive {
        before: u32,
        after: u32,
        head: Option<Arc<BlockedHead>>,
    },
    /// `position` counts from 1, `balance` is the new balance, and `heard` is the highest timestamp
    /// from each process.
    Deliver {
        clock: u32,
        position: u32,
        balance: i64,
        message: Arc<Multicast>,
        heard: Arc<[u32]>,
    },
    /// A multicast joins the queue, to be ordered by the sequencer.
    Queued {
        before: u32,
        after: u32,
    },
    /// The sequencer numbers a message.
    Numbered {
        before: u32,
        after: u32,
        order: Order,
    },
    /// An order message arrives at a process that has made `delivered` deliveries.
    Ordered {
        before: u32,
        after: u32,
        order: Order,
        delivered: u32,
        has_message: bool,
    },
}

impl Note {
    /// The clock before and after the event. A delivery does not change it.
    pub(crate) fn clock(&self) -> (&u32, &u32) {
        match self {
            Note::Local { before, after }
            | Note::Multicast { before, after, .. }
            | Note::Ack { before, after }
            | Note::Plain { before, after }
            | Note::Queued { before, after }
            | Note::Numbered { before, after, .. }
            | Note::Ordered { before, after, .. }
            | Note::Receive { before, after, .. } => (before, after),
            Note::Deliver { clock, .. } => (clock, clock),
        }
    }
}
