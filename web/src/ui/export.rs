//! The dialog that exports pictures, records and scenarios.

mod diagram;
mod dialog;
mod figures;
mod more;
mod options;
mod preview;
mod rows;
mod words;

pub(crate) use dialog::ExportDialog;
pub(crate) use preview::paint_preview;
