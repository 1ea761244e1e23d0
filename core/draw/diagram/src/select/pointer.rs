//! What the user points at.

use lightcone_trace::{MessageId, NodeId, RecordId};

/// A cut, drawn as a line across the lanes.
#[derive(Clone, Debug, PartialEq)]
pub struct CutLine {
    /// Per lane: the requested position in axis units, and the first record outside the cut.
    pub handles: Vec<(f64, RecordId)>,
    /// The lane whose handle the keyboard moves.
    pub chosen: Option<NodeId>,
    /// Messages received inside the cut but sent outside it.
    pub backwards: Vec<MessageId>,
}
