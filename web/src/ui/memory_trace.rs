//! The memory trace panel: settings, accesses, counters and the costliest lines.

mod costliest_lines;
mod overview;
mod panel;
mod toolbar;
mod views;

pub(crate) use panel::MemoryTracePanel;
