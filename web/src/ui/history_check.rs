//! The panel and chart for histories of operations.

mod chart;
mod controller;
mod panel;
mod verdict_bar;

pub(crate) use controller::{HISTORY_STORAGE_KEY, HistoryCheckController, detach_from_log};
pub(crate) use panel::HistoryPanel;
pub(crate) use verdict_bar::VerdictBar;
