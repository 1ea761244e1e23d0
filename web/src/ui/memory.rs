//! The memory trace panel: settings, accesses, counters and the costliest lines.

mod costly;
mod head;
mod panel;
mod strip;
mod views;

pub(crate) use panel::MemoryPanel;
