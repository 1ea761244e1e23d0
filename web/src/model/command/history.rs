//! What a person can ask of a history of operations.

use lightcone_core::histories::{Consistency, Model};

/// What a person can ask of a history.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum HistoryCommand {
    /// The operations of the open run.
    Run,
    /// A text with its name.
    Open(String, String),
    /// It is a history of something else.
    Model(Model),
    /// One of the three questions is looked at.
    Show(Consistency),
    /// One key or lock alone, by its place among the judgements.
    Part(usize),
    /// An operation is chosen, or none.
    Choose(Option<usize>),
    /// The next or previous operation is chosen.
    Next { forward: bool },
    /// The search is given up.
    Stop,
    /// The chart goes into a file: as pixels, or else as SVG.
    Save { as_png: bool },
}
