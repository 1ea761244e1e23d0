//! The space-time diagram, laid out once into a [`scene::Scene`] that every output is painted from.
//!
//! [`DiagramIndex`] grows with the run and answers time range queries. [`lay_out`] turns a
//! [`DiagramView`] of a run into shapes. [`svg`] writes them to a file; the page paints the same
//! scene on a canvas. [`RunFigure`] adds a caption, counts the [`Defects`] and breaks it into
//! pages.
//!
//! Drawing never affects a run, so floats are safe here. This crate depends on no particular lab:
//! labs declare what to show in their specs and frames.

mod axis;
mod caption;
mod causes;
mod content;
mod damage;
mod defects;
mod figure;
mod folding;
pub mod font;
pub mod geometry;
mod index;
mod lanes;
pub mod layout;
pub mod legend;
pub mod marks;
mod message_kinds;
mod mode;
mod overview;
mod paper;
mod preset;
mod scale;
pub mod scene;
pub mod search;
mod selection;
mod sheet;
mod sources;
pub mod svg;
pub mod theme;
pub mod tooltips;
mod transcript;
mod wording;
mod words;

pub use axis::{Axis, LOGICAL_STEP};
pub use caption::{Caption, FigureText, OmittedTexts, PartText};
pub use content::mark_changes;
pub use damage::{Repaint, Scroll};
pub use defects::Defects;
pub use figure::RunFigure;
pub use folding::round_trip_of;
pub use geometry::Orientation;
pub use index::{Arrow, DiagramIndex, IdleGap, Phase, PhaseTracker, changes_status, has_mark};
pub use message_kinds::{LINK_LAYER, drawn_message, kind_of_message, message_kind_of_record};
pub use mode::Mode;
pub use overview::OverviewPlan;
pub use paper::Paper;
pub use preset::FigurePreset;
pub use scale::{AxisScale, StepHeading, Timeline};
pub use selection::{
    DefaultView, DetailLevel, DetailRequest, FIT_TOLERANCE, FigureRequest, FigureSize, Framing,
    Highlights, KeptLanes, KeyEvent, LaneChoice, LaneHeading, RecordFilter, ResolvedSteps,
    Rewriting, Rows, RowsWindow, ScriptedSteps, StepRow, axis_range, default_view, figure_view,
    fit_figure, fit_story_figure, landing_time_us, range_with_margins,
};
pub use sheet::ImportedFigure;
pub use sources::history::{
    HistoryFigure, HistoryGeometry, HistoryViewport, LinearizationPoint, OperationBar,
    ROW_PX as HISTORY_ROW_PX, bars_and_points, lay_out_history, trim_judgements,
};
pub use sources::log::{
    LOG_LABELLED_STEP_PX, LOG_LANE_PX, LOG_STEP_PX, LogCut, LogCutReport, LogFigure, LogGeometry,
    LogViewport, StepAxis, StepGap, lay_out_log,
};
pub use sources::run::{is_dense, lay_out, readable_height, ring_upcoming_event, visible_records};
pub use transcript::{Transcript, TranscriptArrow, TranscriptNote, record_note};
pub use words::{Phrase, PhraseLog, UnmatchedLabel, Words, unmatched_labels};

use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::{MessageId, NodeId, RecordId};
use std::rc::Rc;

/// A cut, drawn as a line across the lanes.
#[derive(Clone, Debug, PartialEq)]
pub struct CutLine {
    /// Per lane: the requested position in axis units, and the first record outside the cut.
    pub handles: Vec<(f64, RecordId)>,
    /// The lane whose handle the keyboard moves.
    pub chosen: Option<NodeId>,
    /// Messages received inside the cut but sent outside it.
    pub backwards: Vec<MessageId>,
}

/// What to draw of a run, and at which size in pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramView {
    pub width: f32,
    pub height: f32,
    /// Start of the visible range, in axis units.
    pub from: f64,
    /// End of the visible range, in axis units.
    pub to: f64,
    pub orientation: Orientation,
    pub axis: Axis,
    /// The clocks to write beside events.
    pub labels: ClockLabels,
    /// The event whose light cones are shown.
    pub focus: Option<RecordId>,
    /// The two selected events to compare.
    pub chosen: [Option<RecordId>; 2],
    /// Virtual time of the cursor; `None` in an exported picture.
    pub now_us: Option<u64>,
    /// Leave out the line and the time of the cursor, as when the run is over.
    pub hides_cursor: bool,
    /// How far a run in progress is known. An export of the visible part sets this, but not
    /// `now_us`.
    pub seen_us: Option<u64>,
    /// Draw a summary, which hides bookkeeping, instead of every event.
    pub folded: bool,
    /// Message kinds to hide.
    pub hidden: Vec<&'static str>,
    /// Records highlighted as part of a violation.
    pub lit: Vec<RecordId>,
    /// Records that a figure's sentences tell, which are drawn with their causes. Sorted.
    pub told: Vec<RecordId>,
    /// Records to draw a ring around.
    pub ringed: Vec<RecordId>,
    /// Messages to highlight, because they explain something.
    pub evidence: Vec<MessageId>,
    /// Hide clocks from this record on, because the user is being asked for one.
    pub veil: Option<RecordId>,
    /// Lanes that are drawn as a thin line only.
    pub collapsed: Vec<NodeId>,
    /// Lanes to show first, in this order; the rest follow by id. If empty, the lab's order
    /// applies.
    pub order: Vec<NodeId>,
    /// Search hits among the visible records, sorted.
    pub hits: Vec<RecordId>,
    pub cut: Option<CutLine>,
    /// Lanes to omit entirely.
    pub left_out: Vec<NodeId>,
    /// Limits the planner's choice of `left_out` and `expanded`.
    pub kept_lanes: Option<KeptLanes>,
    /// Printed width, if this is a figure for a report.
    pub millimetres: Option<f32>,
    pub excerpt: Highlights,
    /// Fade the lanes on which nothing has happened in the visible range.
    pub fade_idle: bool,
    /// Spaces the story axis for this picture. Without it, the axis is linear in its units.
    pub scale: Option<Rc<AxisScale>>,
    pub mode: Mode,
    /// The number of rows that the axis wraps onto. They share the height.
    pub rows: u8,
    /// A group that has one of these processes gets a lane for each member.
    pub expanded: Vec<NodeId>,
    /// Make the summary shorter still, by hiding acknowledgements and other faint arrows.
    pub hides_faint: bool,
    /// Write each event's [`display_event_name`] beside it.
    pub numbers_events: bool,
    /// Events that get their name, because a text refers to them. Sorted.
    pub named: Vec<RecordId>,
    /// Draw the legend and the note at the bottom, within the height.
    pub footer: bool,
    pub omitted: OmittedTexts,
    /// What the caption says, if the figure shows only a part of the story.
    pub part: Option<PartText>,
    /// Sentences about what the user has marked, which end the caption.
    pub remarks: Vec<String>,
    /// Receives the texts that the layout writes.
    pub phrase_log: Option<PhraseLog>,
    /// Where the previous frame of a playing timeline had its labels. They stay there.
    pub earlier_labels: Option<Vec<scene::LabelHitbox>>,
}

/// An event's process and its number there: `P2.3`. `None` if the record does not advance a clock.
pub fn event_name(run: &Run, id: RecordId) -> Option<String> {
    let record = run.trace().record(id);
    let node = usize::from(record.node);
    let process = run.names().get(node)?;
    if !record.kind.ticks() {
        return None;
    }
    Some(format!("{process}.{}", run.trace().component(record, node)))
}

/// What people read for an event: the user's name for it, or else [`event_name`] with its process's
/// display name.
pub fn display_event_name(run: &Run, id: RecordId) -> Option<String> {
    let record = run.trace().record(id);
    let process = run.display_names().get(usize::from(record.node))?;
    if !record.kind.ticks() {
        return None;
    }
    Some(
        run.event_name(id)
            .map_or_else(|| format!("{process}.{}", record.tick), String::from),
    )
}

/// The name that a figure writes beside an event: the lab's or the user's, or else
/// [`display_event_name`].
pub fn drawn_event_name(run: &Run, index: &DiagramIndex, id: RecordId) -> Option<String> {
    let own = index.drawn_name(id).map(String::from);
    own.or_else(|| display_event_name(run, id))
}

/// All `count` lanes in display order, starting with those in `first`.
pub fn lane_order(count: usize, first: &[NodeId]) -> Vec<NodeId> {
    let mut all: Vec<NodeId> = Vec::with_capacity(count);
    for node in first.iter().copied().chain(0..count as NodeId) {
        if usize::from(node) < count && !all.contains(&node) {
            all.push(node);
        }
    }
    all
}

impl DiagramView {
    /// A view for export, tall enough for all lanes.
    pub fn whole(width: f32, lanes: usize, from: f64, to: f64) -> DiagramView {
        DiagramView {
            width,
            height: sources::run::height_for(lanes, 76.0),
            from,
            to,
            axis: Axis::Time,
            labels: ClockLabels::Vector,
            focus: None,
            chosen: [None, None],
            now_us: None,
            hides_cursor: false,
            seen_us: None,
            folded: false,
            hidden: vec![LINK_LAYER],
            lit: Vec::new(),
            told: Vec::new(),
            ringed: Vec::new(),
            evidence: Vec::new(),
            veil: None,
            orientation: Orientation::Right,
            collapsed: Vec::new(),
            order: Vec::new(),
            hits: Vec::new(),
            cut: None,
            left_out: Vec::new(),
            kept_lanes: None,
            millimetres: None,
            excerpt: Highlights::default(),
            fade_idle: false,
            scale: None,
            mode: Mode::Plain,
            rows: 1,
            expanded: Vec::new(),
            hides_faint: false,
            numbers_events: false,
            named: Vec::new(),
            footer: false,
            omitted: OmittedTexts::default(),
            part: None,
            remarks: Vec::new(),
            phrase_log: None,
            earlier_labels: None,
        }
    }

    /// The view of all of a scale.
    fn with_scale(&self, scale: &AxisScale) -> DiagramView {
        let (from, to) = scale.range();
        DiagramView {
            from,
            to,
            scale: Some(Rc::new(scale.clone())),
            ..self.clone()
        }
    }

    /// Turns the view so that time runs downwards. Its width becomes its height.
    pub fn down(self, lanes: usize) -> DiagramView {
        let width = sources::run::VERTICAL_RULER_WIDTH
            + sources::run::VERTICAL_LANE_SPACING * lanes.max(1) as f32;
        DiagramView {
            width,
            height: self.width,
            orientation: Orientation::Down,
            ..self
        }
    }
}
