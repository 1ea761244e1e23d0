//! The notes that the protocol attaches to events.
//!
//! Multicasts wait in a process's hold-back *queue*, whose *head* is the next one to be delivered.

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
    /// A process sends a multicast.
    Multicast {
        before: u32,
        after: u32,
        message: Arc<Multicast>,
    },
    /// A process acknowledges a multicast to all others.
    Ack {
        before: u32,
        after: u32,
    },
    /// A process sends a message to a single process, outside the total order.
    Plain {
        before: u32,
        after: u32,
    },
    /// A process receives a message.
    Receive {
        before: u32,
        after: u32,
        /// The first multicast in the queue that is still blocked afterwards.
        head: Option<Arc<BlockedHead>>,
    },
    /// A process delivers a multicast.
    Deliver {
        clock: u32,
        /// The multicast's position among the process's deliveries, from 1.
        position: u32,
        /// The account's balance afterwards, in cents.
        balance: i64,
        message: Arc<Multicast>,
        /// The highest timestamp received from each process.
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
    /// An order message arrives.
    Ordered {
        before: u32,
        after: u32,
        order: Order,
        /// The number of multicasts that the process has delivered so far.
        delivered: u32,
        /// Whether the numbered multicast is in the process's queue.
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
