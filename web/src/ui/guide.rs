//! The panels for guides and presentations.

mod ask;
mod panel;
mod present;

pub(crate) use panel::GuidePanel;
pub(crate) use present::Presented;
