//! Spaces the axis for a whole run before it plays, so that nothing moves.

use crate::layout::axis::{Draft, EXPORT_MARKS_MAX, axis_length, readable_height};
use crate::layout::scale::{AxisScale, LabelRoom, Spacing};
use crate::layout::view::DiagramView;
use crate::scene::geometry::Orientation;
use crate::select::selection::Background;
use crate::select::source::Source;
use crate::select::times::Axis;
use crate::select::wording::Wording;
use std::rc::Rc;

/// A run that has to scroll gets this much more than the length that its words need, which leaves
/// room for time.
const SCROLLING_SLACK: f32 = 1.2;
/// A run that needs at most this share of the axis would leave most of the rows' room empty.
const SHORT_SHARE_MAX: f32 = 0.6;
/// What each wording loses, in stray labels.
const WORDING_LOSSES: [f32; Wording::PLANNED.len()] = [0.0, 0.5, 2.5, 5.0, 8.0];
/// What a phone's shorter words lose, in labels that are left out.
const NARROW_LOSS: usize = 1;
/// A narrower screen is a phone's.
const PHONE_WIDTH_MAX: f32 = 560.0;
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
        if let Some(wording) = self.scale.as_ref().and_then(|scale| scale.squeezed_for) {
            view.selection.wording = wording;
        }
    }
}

/// The best wording with which a run has no fault in one row of the view's width. Shorter words at their
/// places are better than longer ones that have strayed.
pub(crate) fn wording_for_one_row(source: Source, mut view: DiagramView) -> Option<Wording> {
    let mut best: Option<(f32, Wording)> = None;
    let mut previous_px = f32::MAX;
    for (wording, loss) in Wording::PLANNED.into_iter().zip(WORDING_LOSSES) {
        if best.is_some_and(|(price, _)| price <= loss) {
            break;
        }
        view.selection.wording = wording;
        let row = Row::new(source, &view);
        // Most runs have only some of the wordings.
        if std::mem::replace(&mut previous_px, row.spacing.labels_px()) == previous_px {
            continue;
        }
        if let Some(price) = row.strays().map(|strays| strays + loss)
            && best.is_none_or(|(least, _)| price < least)
        {
            best = Some((price, wording));
        }
        // Most runs that fail are far too long, so one look saves trying the wordings in between.
        if best.is_none() && wording == Wording::Full {
            view.selection.wording = Wording::Shortest;
            if !Row::new(source, &view).fits() {
                return None;
            }
        }
    }
    best.map(|(_, wording)| wording)
}

/// A run in one row, with the room that it needs.
pub(crate) struct Row<'a> {
    view: &'a DiagramView,
    spacing: Spacing,
    axis_px: f32,
}

impl<'a> Row<'a> {
    pub(crate) fn new(source: Source<'a>, view: &'a DiagramView) -> Row<'a> {
        let drawing = view.drawing(source, EXPORT_MARKS_MAX);
        let axis_px = axis_length(&drawing.lanes, view);
        let reaches_end = drawing.records.end == source.times().record_count();
        let end_us = reaches_end.then(|| source.times().end_us());
        let draft = Draft::new(source, view, drawing, laptop_height(source, view));
        let mut spacing = Spacing::new(draft, view, end_us);
        spacing.set_rows(axis_px, false);
        Row {
            view,
            spacing,
            axis_px,
        }
    }

    /// The number of stray labels. `None` if the run has no room, or a fault. A short one is not turned for
    /// the sake of one word.
    fn strays(&self) -> Option<f32> {
        let (faults, fill) = self.spacing.judge(self.axis_px)?;
        let is_clean = faults.is_clean() || (faults.collisions == 0 && fill <= SHORT_SHARE_MAX);
        is_clean.then_some((faults.strays + 3 * faults.labels) as f32)
    }

    /// `None` if the run would have to scroll.
    pub(crate) fn whole(&self, source: Source) -> Option<Framing> {
        if self.view.axis != Axis::Story {
            return self.fits().then(|| self.with_scale(None));
        }
        let scale = self.spacing.fit(self.axis_px);
        Some(self.with_scale(Some(scale.or_else(|| self.squeezed(source))?)))
    }

    /// For a run that has no room as a whole.
    pub(crate) fn scrolling(&self) -> Framing {
        let scale = || {
            self.spacing
                .overflow(self.axis_px, LabelRoom::Readable, SCROLLING_SLACK)
        };
        self.with_scale((self.view.axis == Axis::Story).then(scale))
    }

    fn fits(&self) -> bool {
        self.spacing.fits(LabelRoom::Tight, self.axis_px)
    }

    /// The whole run on a phone, with shorter words or without a few of them. If it scrolled, the end of a
    /// short run would be all that its reader sees.
    fn squeezed(&self, source: Source) -> Option<AxisScale> {
        if self.view.width > PHONE_WIDTH_MAX {
            return None;
        }
        let squeeze = |wording: Wording| {
            let mut view = self.view.clone();
            view.selection.wording = wording;
            Row::new(source, &view).spacing.squeeze(self.axis_px)
        };
        let own = self.view.selection.wording;
        let (wording, mut scale) = match squeeze(own) {
            Some((omissions, scale)) if omissions <= NARROW_LOSS => (own, scale),
            // The spacing for the longer words may suit the shorter ones best too.
            longer => {
                let both = longer.into_iter().chain(squeeze(Wording::Narrow));
                (
                    Wording::Narrow,
                    both.min_by_key(|(omissions, _)| *omissions)?.1,
                )
            }
        };
        scale.squeezed_for = Some(wording);
        Some(scale)
    }

    fn with_scale(&self, mut scale: Option<AxisScale>) -> Framing {
        // The run may grow while this framing is in use, so let the scale cover later records too.
        if let Some(scale) = &mut scale {
            scale.records.end = self.view.selection.records.end;
        }
        Framing {
            axis_px: self.axis_px.into(),
            background: Background::Read,
            scale: scale.map(Rc::new),
        }
    }
}

/// The axis does not depend on the window's height, so it is spaced for a low one. In a taller one, the
/// arrows only get steeper.
pub(crate) fn laptop_height(source: Source, view: &DiagramView) -> f32 {
    match view.orientation {
        Orientation::Right => LAPTOP_HEIGHT_PX.max(readable_height(source, view)),
        Orientation::Down => view.height,
    }
}
