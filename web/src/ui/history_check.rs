//! The panel and chart for histories of operations.

mod chart;
mod panel;
mod verdict_bar;

pub(crate) use panel::HistoryPanel;
pub(crate) use verdict_bar::VerdictBar;
