//! Chooses what to show of a run: the default axis, the range of a figure, the relevant records.

mod default_view;
mod detail;
mod figure;
mod filter;
mod framing;
mod highlights;
mod paper;
mod rows;
mod steps;
mod time_range;

pub use default_view::{
    DefaultView, FIT_TOLERANCE, default_view, landing_time_us, range_with_margins,
};
pub use detail::{DetailLevel, DetailRequest};
pub use figure::{FigureRequest, FigureSize, figure_view, fit_figure, fit_story_figure};
pub use filter::RecordFilter;
pub use framing::{Framing, KeptLanes, LaneChoice};
pub use highlights::Highlights;
pub use rows::{LaneHeading, Rows, RowsWindow, StepRow};
pub use steps::{KeyEvent, ResolvedSteps, Rewriting, ScriptedSteps};
pub use time_range::axis_range;
