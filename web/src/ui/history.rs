//! The panel and chart for histories of operations.

mod chart;
mod panel;

pub(crate) use chart::paint_history;
pub(crate) use panel::HistoryPanel;
