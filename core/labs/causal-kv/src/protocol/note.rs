//! The notes that the protocol attaches to events.

use super::{ClientRequest, Outcome, Version, VersionId};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::sync::Arc;

/// What became of the writes in a message.
#[derive(Clone, Debug, Default, BorshSerialize)]
pub struct ArrivalResult {
    pub(crate) applied: u32,
    pub(crate) duplicates: u32,
    /// The buffered writes, each with its missing dependencies.
    pub(crate) held: Vec<(VersionId, Vec<u32>)>,
}

/// A client's reply to the user.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Reply {
    pub(crate) node: NodeId,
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
        said: Reply,
        /// The client's context afterwards.
        context: Arc<[u32]>,
    },
    /// The record needs no annotation.
    Nothing,
}
