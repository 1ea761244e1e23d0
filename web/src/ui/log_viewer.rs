//! The log viewer, which replaces the simulator while a log is open.

mod canvas;
mod controller;
mod guesses;
mod inspector;
mod page;
mod pattern;
mod regex_form;
mod warnings;

pub(crate) use controller::{LogViewer, close, command_for_key, handle, paint_log, restore, set_shown, view};
pub(crate) use page::LogPage;
