//! The ways in which a view is arranged.

use crate::index::axis::Axis;
use crate::index::message_kinds::LINK_LAYER;
use crate::layout::axis;
use crate::layout::caption::{OmittedTexts, PartText};
use crate::layout::framing::KeptLanes;
use crate::layout::rows::Paper;
use crate::layout::scale::AxisScale;
use crate::layout::scale::StepHeading;
use crate::scene::{self, geometry::Orientation};
use crate::select::highlights::Highlights;
use crate::select::overview::OverviewPlan;
use crate::select::pointer::CutLine;
use crate::select::words::PhraseLog;
use lightcone_spec::ClockLabels;
use lightcone_trace::{MessageId, NodeId, RecordId};
use std::rc::Rc;
use std::sync::Arc;

/// How a view is arranged, with what only that arrangement needs.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Mode {
    /// The events along an axis.
    #[default]
    Plain,
    /// A [`Timeline`](crate::Timeline), with the headings of its steps in order.
    Timeline(Vec<StepHeading>),
    /// A figure for a report, or the rows on screen.
    Paper(Paper),
}

impl Mode {
    pub fn plan(&self) -> Option<&Arc<OverviewPlan>> {
        match self {
            Mode::Paper(paper) => paper.plan.as_ref(),
            Mode::Plain | Mode::Timeline(_) => None,
        }
    }

    pub fn headings(&self) -> &[StepHeading] {
        match self {
            Mode::Timeline(headings) => headings,
            Mode::Plain | Mode::Paper(_) => &[],
        }
    }
}

impl DiagramView {
    pub fn is_overview(&self) -> bool {
        self.mode.plan().is_some()
    }

    pub fn is_timeline(&self) -> bool {
        matches!(self.mode, Mode::Timeline(_))
    }

    /// Whether a lab may head its requests with columns. Otherwise the steps take that room.
    pub(crate) fn has_columns(&self) -> bool {
        self.folded && self.step_rows().is_none() && !self.is_timeline()
    }

    /// Whether only the index's foreground can have marks.
    pub(crate) fn skips_background(&self) -> bool {
        self.is_timeline() && self.folded && self.hidden.contains(&LINK_LAYER)
    }

    pub(crate) fn paper(&self) -> Option<&Paper> {
        match &self.mode {
            Mode::Paper(paper) => Some(paper),
            _ => None,
        }
    }

    /// The paper, if the view's steps are rows.
    pub(crate) fn step_rows(&self) -> Option<&Paper> {
        self.paper().filter(|paper| paper.has_rows_of_steps)
    }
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

impl DiagramView {
    /// A view for export, tall enough for all lanes.
    pub fn whole(width: f32, lanes: usize, from: f64, to: f64) -> DiagramView {
        DiagramView {
            width,
            height: axis::height_for(lanes, 76.0),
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
    pub(crate) fn with_scale(&self, scale: &AxisScale) -> DiagramView {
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
        let width = axis::VERTICAL_RULER_WIDTH + axis::VERTICAL_LANE_SPACING * lanes.max(1) as f32;
        DiagramView {
            width,
            height: self.width,
            orientation: Orientation::Down,
            ..self
        }
    }
}
