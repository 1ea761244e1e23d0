//! The space-time diagram, laid out once into a [`scene::Scene`] that every output is painted from.
//!
//! [`DiagramIndex`] grows with the run and answers time range queries. [`lay_out`] turns a
//! [`DiagramView`] of a run into shapes. [`svg`] writes them to a file; the page paints the same
//! scene on a canvas. [`RunFigure`] adds a caption, counts the [`Defects`] and breaks it into
//! pages.
//!
//! Drawing never affects a run, so floats are safe here. This crate depends on no particular lab:
//! labs declare what to show in their specs and frames.

pub mod index;
pub mod layout;
pub mod scene;
mod select;
pub mod write;

pub use index::axis::{Axis, LOGICAL_STEP};
pub use index::filter::RecordFilter;
pub use index::folding::round_trip_of;
pub use index::message_kinds::{
    LINK_LAYER, drawn_message, kind_of_message, message_kind_of_record,
};
pub use index::names::{display_event_name, drawn_event_name, event_name};
pub use index::time_range::axis_range;
pub use index::{Arrow, DiagramIndex, IdleGap, Phase, PhaseTracker, changes_status, has_mark};
pub use layout::axis::{is_dense, lay_out, readable_height, ring_upcoming_event, visible_records};
pub use layout::caption::{Caption, FigureText, OmittedTexts, PartText};
pub use layout::defects::Defects;
pub use layout::figure::RunFigure;
pub use layout::fit::{FigureRequest, FigureSize, figure_view, fit_figure, fit_story_figure};
pub use layout::framing::{Framing, KeptLanes, LaneChoice};
pub use layout::history::{
    HistoryFigure, HistoryGeometry, HistoryViewport, LinearizationPoint, OperationBar,
    ROW_PX as HISTORY_ROW_PX, bars_and_points, lay_out_history, trim_judgements,
};
pub use layout::log::{
    LOG_LABELLED_STEP_PX, LOG_LANE_PX, LOG_STEP_PX, LogCut, LogCutReport, LogFigure, LogGeometry,
    LogViewport, StepAxis, StepGap, lay_out_log,
};
pub use layout::preset::FigurePreset;
pub use layout::rows::Paper;
pub use layout::scale::{AxisScale, StepHeading, Timeline};
pub use layout::screen_rows::{LaneHeading, Rows, RowsWindow, StepRow};
pub use layout::sheet::ImportedFigure;
pub use layout::unmatched::{UnmatchedLabel, unmatched_labels};
pub use layout::view::{DiagramView, Mode};
pub use scene::geometry::Orientation;
pub use select::default_view::{
    DefaultView, FIT_TOLERANCE, default_view, landing_time_us, range_with_margins,
};
pub use select::detail::{DetailLevel, DetailRequest};
pub use select::drawing::mark_changes;
pub use select::highlights::Highlights;
pub use select::lanes::lane_order;
pub use select::overview::OverviewPlan;
pub use select::pointer::CutLine;
pub use select::steps::{KeyEvent, ResolvedSteps, Rewriting, ScriptedSteps};
pub use select::transcript::{Transcript, TranscriptArrow, TranscriptNote, record_note};
pub use select::words::{Phrase, PhraseLog, Words};
pub use write::damage::{Repaint, Scroll};
