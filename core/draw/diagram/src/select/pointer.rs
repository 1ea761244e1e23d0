//! What the user points at. It is drawn even where a selection would hide it.

use lightcone_trace::causality::path;
use lightcone_trace::{MessageId, NodeId, RecordId, Trace};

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

/// The events and messages that the user, a search or a guide points at.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Pointer {
    /// The event whose light cones are shown.
    pub focus: Option<RecordId>,
    /// The two selected events to compare.
    pub chosen: [Option<RecordId>; 2],
    /// Records to draw a ring around.
    pub ringed: Vec<RecordId>,
    /// Messages to highlight, because they explain something.
    pub evidence: Vec<MessageId>,
    /// Search hits among the visible records, sorted.
    pub hits: Vec<RecordId>,
    pub cut: Option<CutLine>,
    /// Hide clocks from this record on, because the user is being asked for one.
    pub veil: Option<RecordId>,
    /// Also draw the hidden messages between the selected events, and those that make the cut
    /// inconsistent. The reader of a figure has no other way to check what its caption says.
    pub draws_proof: bool,
}

impl Pointer {
    pub(crate) const NONE: &Pointer = &Pointer {
        focus: None,
        chosen: [None; 2],
        ringed: Vec::new(),
        evidence: Vec::new(),
        hits: Vec::new(),
        cut: None,
        veil: None,
        draws_proof: false,
    };

    /// One causal path between the two selected events. Empty if there is none.
    pub(super) fn causal_path(&self, trace: &Trace) -> Vec<RecordId> {
        match self.chosen {
            [Some(a), Some(b)] if a.max(b) < trace.len() => path(trace, a.min(b), a.max(b)),
            _ => Vec::new(),
        }
    }

    /// Whether a message is received inside the user's cut, but sent outside it.
    pub(crate) fn crosses_cut_backwards(&self, message: MessageId) -> bool {
        let cut = self.cut.as_ref();
        cut.is_some_and(|cut| cut.backwards.contains(&message))
    }
}
