//! Commands for the consistency check of a history.

use lightcone_core::histories::{Consistency, Model};

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum HistoryCommand {
    /// Checks the operations of the open run.
    Run,
    /// File name and text.
    Open(String, String),
    Model(Model),
    Show(Consistency),
    /// Shows one key or lock, by its index among the judgements.
    Part(usize),
    /// Selects an operation.
    Choose(Option<usize>),
    Next {
        forward: bool,
    },
    Stop,
    /// Saves the chart as PNG or SVG.
    Save {
        as_png: bool,
    },
}
