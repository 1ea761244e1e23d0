//! The parts of a session that can change without touching the run.

use super::WINDOW_SPAN_MIN;
use super::framing::initial_axis;
use lightcone_diagram::{
    Axis, AxisScale, DefaultView, DetailLevel, FIT_TOLERANCE, Framing, LINK_LAYER, LOGICAL_STEP,
    message_kind_of_record, range_with_margins,
};
use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use std::rc::Rc;

/// The diagram's assumed width until it is measured.
const DEFAULT_WIDTH_PX: f64 = 1_440.0;
const LANE_NAMES_PX: f64 = 90.0;
/// Pixels per logical unit that leave room for marks and message labels.
const UNIT_PX: f64 = 67.0;
/// Fraction of the window before the cursor after a jump.
const CURSOR_FRACTION: f64 = 0.65;
/// Largest fraction before the cursor, while following or at the end of the run.
const CURSOR_FRACTION_MAX: f64 = 0.86;
/// Limits on the logical units in the default window.
const WINDOW_UNITS_MIN: f64 = 5.0;
const WINDOW_UNITS_MAX: f64 = 30.0;

/// Steps of the logical axis in the default window of a run that is too long to fit.
const WINDOW_STEPS: f64 = 100.0;

pub(super) struct Viewport {
    pub axis: Axis,
    /// Left and right edge.
    pub window: (f64, f64),
    /// The window comes from a link or a reload, so the next resize must keep it.
    pub is_window_restored: bool,
    /// Whether the window scrolls with the cursor.
    pub follows_cursor: bool,
    /// The diagram's length along the time axis.
    pub width_px: f64,
    pub default_view: DefaultView,
    /// Whether the story axis returns when the comparison ends.
    pub returns_to_story: bool,
    /// The end of the logical axis, if the run has been simulated in advance.
    pub logical_end: Option<f64>,
    /// The spacing of the story axis, and the length of the axis for which it was made.
    fitted: Option<(Rc<AxisScale>, f64)>,
}

impl Viewport {
    pub(super) fn new(default_view: DefaultView) -> Viewport {
        Viewport {
            axis: initial_axis(&default_view),
            window: (0.0, 1.0),
            is_window_restored: false,
            follows_cursor: true,
            width_px: DEFAULT_WIDTH_PX,
            default_view,
            returns_to_story: false,
            logical_end: None,
            fitted: None,
        }
    }

    pub(super) fn set_framing(&mut self, framing: Option<&Framing>) {
        self.fitted =
            framing.and_then(|framing| Some((Rc::clone(framing.scale.as_ref()?), framing.axis_px)));
    }

    pub(super) fn scale(&self) -> Option<&AxisScale> {
        self.fitted
            .as_ref()
            .map(|(scale, _)| &**scale)
            .filter(|_| self.axis == Axis::Story)
    }

    /// Converts axis units to the pixels of the scale, in which the picture is linear. Without a
    /// scale, they are equal.
    pub(super) fn px(&self, units: f64) -> f64 {
        self.scale().map_or(units, |scale| scale.px(units))
    }

    pub(super) fn units(&self, px: f64) -> f64 {
        self.scale().map_or(px, |scale| scale.units(px))
    }

    /// The window's start and length in pixels of the scale.
    fn window_px(&self) -> (f64, f64) {
        let from = self.px(self.window.0);
        (from, self.px(self.window.1) - from)
    }

    fn set_window_px(&mut self, from: f64, span: f64) {
        self.window = (self.units(from), self.units(from + span));
    }

    pub(super) fn fraction_of_px(&self, px: f64) -> f64 {
        let (from, span) = self.window_px();
        (px - from) / span
    }

    pub(super) fn px_at_fraction(&self, fraction: f64) -> f64 {
        let (from, span) = self.window_px();
        from + fraction * span
    }

    /// The ends of a scale also stand for all earlier and later times.
    pub(super) fn clamped(&self, units: f64) -> f64 {
        self.scale()
            .map_or(units, |scale| units.clamp(scale.range().0, scale.range().1))
    }

    /// Whether the window shows the scale at the size for which it was made.
    pub(super) fn has_natural_span(&self) -> bool {
        self.scale().is_some()
            && self
                .fitted
                .as_ref()
                .is_some_and(|(_, axis_px)| (self.window_px().1 - axis_px).abs() < 1.5)
    }

    /// Shows the scale at its own size, and keeps the window's start if the run does not fit.
    /// `default` is the window for an axis without a scale.
    pub(super) fn restore_natural_span(&mut self, default: (f64, f64)) {
        match self.fitted.clone().filter(|_| self.axis == Axis::Story) {
            Some((scale, axis_px))
                if self.px(self.window.0) > 1.0 && scale.length() > axis_px + 1.0 =>
            {
                self.set_window_px(
                    self.px(self.window.0).min(scale.length() - axis_px),
                    axis_px,
                );
            }
            _ => self.window = default,
        }
    }

    pub(super) fn span(&self) -> f64 {
        self.window.1 - self.window.0
    }

    pub(super) fn contains(&self, at: f64) -> bool {
        (self.window.0..=self.window.1).contains(&self.clamped(at))
    }

    /// The default window. On the story axis it shows as much as stays readable.
    pub(super) fn default_window(&self, until_us: f64, span_max_us: f64) -> (f64, f64) {
        range_with_margins(match (self.axis, &self.fitted) {
            (Axis::Story, Some((scale, axis_px))) => return scale.first_window(*axis_px),
            (Axis::Story, None) => {
                let units = ((self.width_px - LANE_NAMES_PX) / UNIT_PX)
                    .clamp(WINDOW_UNITS_MIN, WINDOW_UNITS_MAX)
                    * self.default_view.unit;
                self.default_view
                    .length
                    .filter(|&length| length <= units * FIT_TOLERANCE)
                    .unwrap_or(units)
            }
            (Axis::Logical, _) => self.logical_end.unwrap_or(WINDOW_STEPS * LOGICAL_STEP),
            (Axis::Time, _) => until_us.clamp(WINDOW_SPAN_MIN, span_max_us),
        })
    }

    /// Moves the window so that `now` is at a fraction of it, but not beyond the ends of the run.
    fn place(&mut self, now: f64, fraction: f64) {
        let span = self.window_px().1;
        let from = self.px(self.clamped(now)) - span * fraction;
        match self.scale() {
            Some(scale) if span >= scale.length() - 1.0 && self.has_natural_span() => {
                self.window = scale.range()
            }
            Some(scale) if from + span >= scale.length() && span < scale.length() => {
                self.window = (self.units(scale.length() - span), scale.range().1)
            }
            Some(scale) if from <= 0.0 => self.window = (scale.range().0, self.units(span)),
            Some(_) => self.set_window_px(from, span),
            None => self.set_window_px(from.max(range_with_margins(span).0), span),
        }
    }

    /// Jumps to the cursor if it is out of view. Returns whether it was.
    pub(super) fn reveal(&mut self, now: f64, has_future: bool) -> bool {
        let is_out_of_view = !self.contains(now);
        if is_out_of_view {
            self.place(
                now,
                if has_future {
                    CURSOR_FRACTION
                } else {
                    CURSOR_FRACTION_MAX
                },
            );
        }
        is_out_of_view
    }

    /// Scrolls with the cursor, unless the rest of the run is already in view.
    pub(super) fn scroll_with_cursor(&mut self, now: f64, until_us: f64) {
        let fraction = self.fraction_of_px(self.px(self.clamped(now)));
        let shows_end = match self.scale() {
            Some(scale) => self.window.1 >= scale.range().1,
            None if self.axis == Axis::Logical => self
                .logical_end
                .is_some_and(|end| now.max(end) <= self.window.1),
            None => self.axis == Axis::Time && now <= until_us && until_us <= self.window.1,
        };
        if fraction > CURSOR_FRACTION_MAX && !shows_end {
            self.place(now, CURSOR_FRACTION_MAX);
        } else if fraction < 0.0 {
            self.place(now, 0.1);
        }
    }

    pub(super) fn zoom(&mut self, factor: f64, fraction: f64, span_max: f64) {
        let (before, centre, span) = (
            self.window,
            self.px_at_fraction(fraction),
            self.window_px().1 * factor,
        );
        self.set_window_px(centre - span * fraction, span);
        if (WINDOW_SPAN_MIN..=span_max).contains(&self.span()) {
            self.follows_cursor = false;
        } else {
            self.window = before;
        }
    }

    /// Position within the window, from 0 to 1; 0.5 if out of view.
    pub(super) fn fraction_of(&self, at: f64) -> f64 {
        let fraction = self.fraction_of_px(self.px(self.clamped(at)));
        if (0.0..=1.0).contains(&fraction) {
            fraction
        } else {
            0.5
        }
    }

    /// Moves the window by a fraction of its width.
    pub(super) fn pan(&mut self, fraction: f64) {
        self.set_window_px(self.px_at_fraction(fraction), self.window_px().1);
        self.follows_cursor = false;
    }

    pub(super) fn resume_following(&mut self, now: f64) {
        self.follows_cursor = true;
        if !self.contains(now) {
            self.place(now, 0.7);
        }
    }
}

#[derive(Default)]
pub(super) struct Selection {
    pub hover: Option<RecordId>,
    /// The selected event, and a second one to compare it with.
    pub selected: [Option<RecordId>; 2],
    /// Events that a guide highlights.
    pub highlighted: Vec<RecordId>,
}

impl Selection {
    /// The event that the inspector describes.
    pub(super) fn inspected(&self) -> Option<RecordId> {
        self.hover.or(self.selected[1]).or(self.selected[0])
    }

    /// The event whose causal past and future are highlighted.
    pub(super) fn focus(&self) -> Option<RecordId> {
        match self.selected[1] {
            // The pointer is still on the event just clicked, which must not hide the comparison.
            Some(_) => self.hover.filter(|id| !self.selected.contains(&Some(*id))),
            None => self.hover.or(self.selected[0]),
        }
    }
}

#[derive(Clone)]
pub(super) struct DetailSettings {
    pub clock_labels: ClockLabels,
    /// Whether the diagram shows every event instead of a summary.
    pub shows_routine: bool,
    pub level: DetailLevel,
    /// Hidden message kinds.
    pub hidden_kinds: Vec<&'static str>,
}

impl DetailSettings {
    pub(super) fn new(labels: ClockLabels) -> DetailSettings {
        DetailSettings {
            clock_labels: labels,
            shows_routine: false,
            level: DetailLevel::Automatic,
            hidden_kinds: vec![LINK_LAYER],
        }
    }

    pub(super) fn hides(&self, run: &Run, id: RecordId) -> bool {
        message_kind_of_record(run, run.trace().record(id))
            .is_some_and(|kind| self.hidden_kinds.contains(&kind))
    }

    pub(super) fn toggle_hidden(&mut self, kind: &'static str) {
        match self.hidden_kinds.iter().position(|k| *k == kind) {
            Some(i) => drop(self.hidden_kinds.remove(i)),
            None => self.hidden_kinds.push(kind),
        }
    }
}
