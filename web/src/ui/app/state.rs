//! The self-contained parts of the page's state.

mod canvases;
mod dialogs;
mod notices;
mod pacing;
mod tabs;

pub(super) use canvases::{Canvases, drawable};
pub(super) use dialogs::Dialogs;
pub(super) use notices::Notices;
pub(super) use pacing::Pacing;
pub(super) use tabs::Tabs;
