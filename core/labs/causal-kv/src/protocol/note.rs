//! The notes that the protocol attaches to events.
//!
//! A *clock* counts the writes of each node that have been applied. A client's *context* is a clock
//! that covers what it has written and read. A vector of *missing dependencies* holds, for each
//! node, the count that the clock must reach, or 0 if none of that node's writes are missing.

use super::{ClientRequest, Outcome, Version, VersionId};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::sync::Arc;

/// What became of the writes in a message.
#[derive(Clone, Debug, Default, BorshSerialize)]
pub struct ArrivalResult {
    /// The number of new writes that did not have to stay in the buffer.
    pub(crate) applied: u32,
    /// The number of writes that the node already had.
    pub(crate) duplicates: u32,
    /// The buffered writes, each with its missing dependencies.
    pub(crate) held: Vec<(VersionId, Vec<u32>)>,
}

/// A client's reply to the user.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Reply {
    /// The node to which the request was sent.
    pub(crate) node: NodeId,
    /// The client's request number, or 0 if a node replies to `replicate`.
    pub(crate) n: u32,
    pub(crate) operation: ClientRequest,
    /// `None` when no answer came.
    pub(crate) outcome: Option<Outcome>,
}

/// The protocol's annotation of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    /// A node has received writes from a peer.
    Arrived {
        /// How many of the writes were applied, already known or held back.
        fate: ArrivalResult,
        /// The node's clock afterwards.
        clock: Arc<[u32]>,
    },
    /// A node has received a client's request.
    Asked {
        /// The request is a duplicate, or its client has abandoned it.
        copy: bool,
        /// The dependencies that the node lacks.
        missing: Arc<[u32]>,
        /// The node's clock on arrival.
        clock: Arc<[u32]>,
    },
    /// A node has applied a write.
    Applied {
        version: Arc<Version>,
        /// The node's clock afterwards.
        clock: Arc<[u32]>,
        /// Which version a reader of the key now gets.
        stored: VersionId,
        /// Concurrent versions that lost to `stored`.
        concurrent: Vec<VersionId>,
        /// The write had been held back.
        late: bool,
    },
    /// A client has received an answer or given up.
    Replied {
        /// What the client tells the user.
        said: Reply,
        /// The client's context afterwards.
        context: Arc<[u32]>,
    },
    /// The record needs no annotation.
    Nothing,
}
