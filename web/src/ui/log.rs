//! The log viewer, which replaces the simulator while a log is open.

mod ask;
mod canvas;
mod page;
mod pattern;
mod remarks;
mod side;

pub(crate) use page::LogPage;
