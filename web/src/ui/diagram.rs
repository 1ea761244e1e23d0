//! The space-time diagram on the screen.

mod canvas;
mod cut;
mod difference;
mod drawing;
mod lane;
mod legend;
mod overview;
mod painted;
mod retime;
mod scale;
mod search;
mod send;
mod tip;
mod toolbar;

pub(crate) use canvas::Diagram;
pub(crate) use cut::{CutBar, cut_at_pointer};
pub(crate) use difference::mark_difference;
pub(crate) use drawing::DrawingBar;
pub(crate) use legend::Legend;
pub(crate) use overview::{Overview, paint_overview};
pub(crate) use painted::SceneRef;
pub(crate) use tip::Tip;
pub(crate) use toolbar::Toolbar;
