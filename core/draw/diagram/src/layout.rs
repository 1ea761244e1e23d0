//! The third stage: gives everything in a drawing its place. It cannot reach the run, and
//! gets its drawings from a [`Source`](crate::select::source::Source).

pub(crate) mod axis;
pub(crate) mod caption;
pub(crate) mod defects;
pub(crate) mod figure;
pub(crate) mod fit;
pub(crate) mod framing;
pub(crate) mod history;
pub mod legend;
pub(crate) mod log;
pub(crate) mod pages;
pub mod painter;
pub(crate) mod phrases;
pub mod placement;
pub(crate) mod preset;
pub(crate) mod rows;
pub(crate) mod scale;
pub(crate) mod screen_rows;
pub(crate) mod sheet;
mod styling;
pub(crate) mod view;
