//! A selection in a given space, with what only the screen adds.

use crate::layout::axis::{VERTICAL_LANE_SPACING, VERTICAL_RULER_WIDTH, height_for};
use crate::layout::caption::OmittedTexts;
use crate::layout::painter::clock::size_clocks;
use crate::layout::rows::Paper;
use crate::layout::scale::{AxisScale, StepHeading};
use crate::scene::geometry::Orientation;
use crate::select::caption::PartText;
use crate::select::drawing::Drawing;
use crate::select::lanes::Lanes;
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use crate::select::source::Source;
use crate::select::times::Axis;
use lightcone_trace::RecordId;
use std::ops::Range;
use std::rc::Rc;

/// A diagram is large from this width and height on. A figure's height follows from its clocks.
const LARGE_VIEW_PX: (f32, f32) = (700.0, 240.0);

/// How a view is arranged, with what only that arrangement needs.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Mode {
    /// The events along an axis.
    #[default]
    Plain,
    /// A `Timeline`, with the headings of its steps in order.
    Timeline(Vec<StepHeading>),
    /// A figure for a report, or the rows on screen.
    Paper(Paper),
}

impl Mode {
    pub fn headings(&self) -> &[StepHeading] {
        match self {
            Mode::Timeline(headings) => headings,
            Mode::Plain | Mode::Paper(_) => &[],
        }
    }
}

/// How far a run has been played. A figure of a whole run has the default.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cursor {
    /// Virtual time of the cursor; `None` in an exported picture.
    pub now_us: Option<u64>,
    /// How far a run in progress is known. An export of the visible part sets this, but not `now_us`.
    pub seen_us: Option<u64>,
    /// Leave out the line and the time of the cursor, as when the run is over.
    pub is_hidden: bool,
    /// Whether the next frame will differ. Arrows that are still growing then get no labels.
    pub is_playing: bool,
}

/// What to draw of a run, and at which size in pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramView {
    pub selection: Selection,
    pub pointer: Pointer,
    pub cursor: Cursor,

    pub width: f32,
    pub height: f32,
    /// Printed width, if this is a figure for a report.
    pub millimetres: Option<f32>,
    pub orientation: Orientation,
    pub axis: Axis,
    /// Start of the visible range, in axis units.
    pub from: f64,
    /// End of the visible range, in axis units.
    pub to: f64,
    /// Spaces the story axis for this picture. Without it, the axis is linear in its units.
    pub scale: Option<Rc<AxisScale>>,
    /// The number of rows that the axis wraps onto. They share the height.
    pub rows: u8,
    pub mode: Mode,

    /// Draw the legend and the note at the bottom, within the height.
    pub footer: bool,
    pub omitted: OmittedTexts,
    /// What the caption says, if the figure shows only a part of the story.
    pub part: Option<PartText>,
    /// Sentences about what the user has marked, which end the caption.
    pub remarks: Vec<String>,
}

impl DiagramView {
    /// A view of every event, tall enough for all lanes.
    pub fn whole(width: f32, lanes: usize, from: f64, to: f64) -> DiagramView {
        DiagramView {
            selection: Selection::default(),
            pointer: Pointer::default(),
            cursor: Cursor::default(),
            width,
            height: height_for(lanes, 76.0),
            millimetres: None,
            orientation: Orientation::Right,
            axis: Axis::Time,
            from,
            to,
            scale: None,
            rows: 1,
            mode: Mode::Plain,
            footer: false,
            omitted: OmittedTexts::default(),
            part: None,
            remarks: Vec::new(),
        }
    }

    /// Turns the view so that time runs downwards. Its width becomes its height.
    pub fn down(self, lanes: usize) -> DiagramView {
        DiagramView {
            width: VERTICAL_RULER_WIDTH + VERTICAL_LANE_SPACING * lanes.max(1) as f32,
            height: self.width,
            orientation: Orientation::Down,
            ..self
        }
    }

    pub fn is_timeline(&self) -> bool {
        matches!(self.mode, Mode::Timeline(_))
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

    /// What the view draws of some records.
    pub(crate) fn drawing_of<'a>(
        &'a self,
        source: Source<'a>,
        records: Range<RecordId>,
        marks_max: usize,
    ) -> Drawing<'a> {
        let mut drawing = source.drawing(&self.selection, &self.pointer, records, marks_max);
        let is_large = self.step_rows().is_none()
            && self.width >= LARGE_VIEW_PX.0
            && (self.footer || self.height >= LARGE_VIEW_PX.1);
        size_clocks(&mut drawing, is_large);
        drawing
    }

    /// All that the view draws.
    pub(crate) fn drawing<'a>(&'a self, source: Source<'a>, marks_max: usize) -> Drawing<'a> {
        self.drawing_of(source, source.records(&self.selection), marks_max)
    }

    pub(crate) fn lanes(&self, source: Source) -> Lanes {
        source.lanes(&self.selection, &self.pointer)
    }

    /// Whether a lab may head its requests with columns. Otherwise the steps take that room.
    pub(crate) fn has_columns(&self) -> bool {
        self.selection.folded && self.step_rows().is_none() && !self.is_timeline()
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
