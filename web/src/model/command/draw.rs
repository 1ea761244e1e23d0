//! Commands for drawing a run by hand.

use lightcone_core::trace::NodeId;

/// A place on a lane. Unlike a record id, it still names the same event after others were edited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Spot {
    pub node: NodeId,
    pub at_us: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum DrawCommand {
    /// Starts or stops drawing.
    Toggle,
    Local(Spot),
    Message {
        from: Spot,
        to: Spot,
        text: String,
    },
    /// Moves an event to a time in µs.
    Move(Spot, u64),
    /// Changes the text that a send event sends.
    Rename(Spot, String),
    /// Deletes a local event, or the message at whose start or end the spot is.
    Delete(Spot),
}
