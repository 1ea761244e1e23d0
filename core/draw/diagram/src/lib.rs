//! The space-time diagram, made in stages. Each imports only from those before it.
//!
//! | Stage | What it makes |
//! |---|---|
//! | [`index`] | The facts and causes of a run, growing with it |
//! | `select` | A [`Selection`] of what is drawn, from the user's [`Choices`] |
//! | [`scene`] | Nothing: it defines shapes, text, the theme and geometry |
//! | [`layout`] | A [`scene::Scene`], from a drawing in the space of a [`DiagramView`]. It knows no run. |
//! | `plan` | The automatic choices, for which it measures a layout at one reference size. It has the functions that lay out a run. |
//! | [`mod@write`] | SVG, from a scene. The page paints the same scene on a canvas. |
//!
//! Drawing never affects a run, so floats are safe here. This crate depends on no particular lab:
//! labs declare what to show in their specs and frames.

pub mod index;
pub mod layout;
mod plan;
pub mod scene;
mod select;
pub mod write;

pub use index::axis::{Axis, LOGICAL_STEP};
pub use index::filter::RecordFilter;
pub use index::folding::round_trip_of;
pub use index::groups::lane_order;
pub use index::message_kinds::{
    LINK_LAYER, drawn_message, kind_of_message, listed_kind, message_kind_of_record,
};
pub use index::names::{display_event_name, drawn_event_name, event_name};
pub use index::time_range::axis_range;
pub use index::{Arrow, DiagramIndex, IdleGap, Phase, PhaseTracker, changes_status, has_mark};
pub use layout::caption::OmittedTexts;
pub use layout::defects::Defects;
pub use layout::figure::RunFigure;
pub use layout::fit::{FigureRequest, FigureSize};
pub use layout::framing::Framing;
pub use layout::history::{
    HistoryFigure, HistoryGeometry, HistoryViewport, LinearizationPoint, OperationBar,
    ROW_PX as HISTORY_ROW_PX, bars_and_points, lay_out_history, trim_judgements,
};
pub use layout::log::{
    LOG_LABELLED_STEP_PX, LOG_LANE_PX, LOG_STEP_PX, LogCut, LogCutReport, LogFigure, LogGeometry,
    LogViewport, StepAxis, StepGap, lay_out_log,
};
pub use layout::pages::{PageEnd, Pager};
pub use layout::phrases::Phrase;
pub use layout::preset::FigurePreset;
pub use layout::rows::Paper;
pub use layout::scale::{AxisScale, StepHeading, Timeline};
pub use layout::screen_rows::{LaneHeading, Rows, RowsWindow, StepRow};
pub use layout::sheet::ImportedFigure;
pub use layout::view::{Cursor, DiagramView, Mode};
pub use plan::entry::{
    fit_selection, is_dense, lay_out, readable_height, ring_upcoming_event, visible_records,
};
pub use plan::unmatched::{UnmatchedLabel, unmatched_labels};
pub use plan::{automatic_detail, figure_view, fit_figure, plan, plan_run};
pub use scene::geometry::Orientation;
pub use select::caption::{Caption, FigureText, PartText};
pub use select::choices::{Choices, DetailLevel, KeptLanes, default_clocks};
pub use select::default_view::{
    DefaultView, FIT_TOLERANCE, default_view, landing_time_us, range_with_margins,
};
pub use select::drawing::mark_changes;
pub use select::highlights::Highlights;
pub use select::lanes::LaneSelection;
pub use select::overrides::Overrides;
pub use select::overview::OverviewPlan;
pub use select::pointer::{CutLine, Pointer};
pub use select::selection::{Background, Selection};
pub use select::steps::{KeyEvent, ResolvedSteps, Rewriting, ScriptedSteps};
pub use select::transcript::{Transcript, TranscriptArrow, TranscriptNote, record_note};
pub use select::wording::Wording;
pub use select::words::{PhraseLog, Words};
pub use write::damage::{Repaint, Scroll};
