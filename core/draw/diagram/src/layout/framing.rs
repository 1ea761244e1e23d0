//! Spaces the axis for a whole run before it plays, so that nothing moves.

use crate::layout::axis::{EXPORT_MARKS_MAX, axis_length, lay_out, readable_height};
use crate::layout::defects::Defects;
use crate::layout::scale::{AxisScale, LabelRoom, Spacing};
use crate::layout::view::{Cursor, DiagramView};
use crate::scene::Scene;
use crate::scene::geometry::Orientation;
use crate::select::selection::Background;
use crate::select::source::Source;
use crate::select::times::Axis;
use std::rc::Rc;

/// A run that has to scroll gets this much more than the length that its words need, which leaves
/// room for time.
const SCROLLING_SLACK: f32 = 1.2;
/// *Crowding* is the length that readable words need, divided by the length of the axis. Up to this
/// crowding, a run is still shown whole instead of scrolling.
const CROWDING_MAX: f32 = 1.7;
/// A summary that is more crowded than this does not fit one row.
const SUMMARY_CROWDING_MAX: f32 = 1.15;
const AUTHORED_CROWDING_MAX: f32 = 1.3;
/// A run that is at most this crowded would leave most of the rows' room empty.
const SHORT_CROWDING_MAX: f32 = 0.6;
/// The height of the diagram in a window of 1366×650.
const LAPTOP_HEIGHT_PX: f32 = 282.0;

/// How a run is shown along a time axis, on screen and on slides.
#[derive(Clone, Debug, PartialEq)]
pub struct Framing {
    /// The spacing of the story axis.
    pub scale: Option<Rc<AxisScale>>,
    /// The length of the visible part of the axis, in pixels.
    pub axis_px: f64,
    pub background: Background,
}

impl Framing {
    pub fn apply(&self, view: &mut DiagramView) {
        view.scale.clone_from(&self.scale);
        view.selection.background = self.background;
    }
}

/// Whether a run has no defect in one row of the view's width.
pub(crate) fn is_clean_row(source: Source, view: &DiagramView) -> bool {
    let row = Row::new(source, view);
    // An author has made the run for this picture, so it may be tighter if it has no defect.
    if !(row.is_clear() || (row.is_authored && row.is_tolerable())) {
        return false;
    }

    // A short run is not turned for the sake of one word.
    let is_short = row.crowding() <= SHORT_CROWDING_MAX;
    let scale = row.into_scale();
    let defects = Defects::of(&lay_out_on_laptop(source, view, &scale), &[]);
    let has_clear_arrows = defects.arrows_through_marks + defects.hidden_ends == 0;
    defects.total() == 0 || (is_short && has_clear_arrows)
}

/// A run in one row, with the room that it needs.
pub(crate) struct Row<'a> {
    source: Source<'a>,
    view: &'a DiagramView,
    spacing: Spacing,
    axis_px: f32,
    is_authored: bool,
}

impl<'a> Row<'a> {
    pub(crate) fn new(source: Source<'a>, view: &'a DiagramView) -> Row<'a> {
        let drawing = view.drawing(source, EXPORT_MARKS_MAX);
        let axis_px = axis_length(&drawing.lanes, view);
        let reaches_end = drawing.records.end == source.times().record_count();
        let end_us = reaches_end.then(|| source.times().end_us());
        let mut spacing = Spacing::new(&drawing, view, end_us);
        spacing.set_rows(axis_px, false);
        Row {
            source,
            view,
            spacing,
            axis_px,
            is_authored: drawing.is_authored(),
        }
    }

    fn fits(&self, label_room: LabelRoom) -> bool {
        self.spacing.length_min(label_room) <= self.axis_px
    }

    fn crowding(&self) -> f32 {
        self.spacing.length_min(LabelRoom::Readable) / self.axis_px
    }

    pub(crate) fn is_clear(&self) -> bool {
        self.fits(LabelRoom::Tight) && self.crowding() <= SUMMARY_CROWDING_MAX
    }

    fn is_tolerable(&self) -> bool {
        self.fits(LabelRoom::Bare) && self.crowding() <= AUTHORED_CROWDING_MAX
    }

    pub(crate) fn into_framing(self) -> Framing {
        Framing {
            axis_px: self.axis_px.into(),
            background: Background::Read,
            scale: (self.view.axis == Axis::Story).then(|| Rc::new(self.into_scale())),
        }
    }

    fn into_scale(mut self) -> AxisScale {
        let Row { source, view, .. } = self;
        let readable = self.spacing.length_min(LabelRoom::Readable);
        let is_legible = readable <= CROWDING_MAX * self.axis_px.max(600.0);
        let length = if self.fits(LabelRoom::Bare) && is_legible {
            self.axis_px
        } else {
            readable * SCROLLING_SLACK
        };
        let mut scale = if length > self.axis_px || view.orientation == Orientation::Down {
            self.spacing.fit(length)
        } else {
            let lay_out = |scale: &AxisScale| lay_out_on_laptop(source, view, scale);
            self.spacing.fit_and_repair(length, &lay_out)
        };
        // The run may grow while this framing is in use, so let the scale cover later records too.
        scale.records.end = view.selection.records.end;
        scale
    }
}

/// The axis does not depend on the window's height, so it is judged in a low one.
fn lay_out_on_laptop(source: Source, view: &DiagramView, scale: &AxisScale) -> Scene {
    let view = DiagramView {
        height: LAPTOP_HEIGHT_PX.max(readable_height(source, view)),
        cursor: Cursor::default(),
        ..view.with_scale(scale)
    };
    lay_out(source, &view)
}
