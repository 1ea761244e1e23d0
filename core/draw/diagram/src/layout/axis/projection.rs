//! Where records, times and axis units lie in one row of a view.

use crate::layout::scale::AxisScale;
use crate::layout::scale::Silence;
use crate::layout::view::DiagramView;
use crate::select::times::{Axis, IdleGap, LOGICAL_STEP, Times};
use lightcone_trace::RecordId;
use std::ops::Range;

/// How far beyond a figure's edge the far end of an arrow lies, if the figure's scale does not
/// cover it.
const BEYOND_PX: f64 = 70.0;

pub(super) struct Projection<'a> {
    times: Times<'a>,
    view: &'a DiagramView,
    pub(super) scale: Option<&'a AxisScale>,
    /// The row's ends, in the scale's pixels or else in axis units.
    from: f64,
    to: f64,
    left: f32,
    width: f32,
}

impl<'a> Projection<'a> {
    /// `row` is the row of a view that wraps.
    pub(super) fn new(
        times: Times<'a>,
        view: &'a DiagramView,
        left: f32,
        width: f32,
        row: Option<u8>,
    ) -> Projection<'a> {
        let scale = if view.axis == Axis::Story {
            view.scale.as_deref()
        } else {
            None
        };
        let [start, end] =
            [view.from, view.to].map(|units| scale.map_or(units, |scale| scale.px(units)));
        let length = (end - start) / row.map_or(1.0, |_| view.rows.into());
        let from = start + length * f64::from(row.unwrap_or(0));
        Projection {
            times,
            view,
            scale,
            from,
            to: from + length,
            left,
            width,
        }
    }

    /// All of a scale, at its own size.
    pub(super) fn of_draft(
        times: Times<'a>,
        view: &'a DiagramView,
        scale: &'a AxisScale,
        left: f32,
    ) -> Projection<'a> {
        Projection {
            times,
            view,
            scale: Some(scale),
            from: 0.0,
            to: scale.length(),
            left,
            width: scale.length() as f32,
        }
    }

    /// How many pixels of the scale one pixel of the row has. Without a scale, this has no meaning.
    pub(super) fn compression(&self) -> f32 {
        (self.to - self.from) as f32 / self.width
    }

    fn to_screen(&self, at: f64) -> f32 {
        self.left + ((at - self.from) / (self.to - self.from) * f64::from(self.width)) as f32
    }

    pub(super) fn x(&self, units: f64) -> f32 {
        self.to_screen(self.scale.map_or(units, |scale| scale.px(units)))
    }

    /// The axis units at a position.
    pub(super) fn units(&self, x: f32) -> f64 {
        let at = self.from + f64::from((x - self.left) / self.width) * (self.to - self.from);
        self.scale.map_or(at, |scale| scale.units(at))
    }

    /// A record's position. It never decreases as time goes on.
    pub(super) fn x_of(&self, id: RecordId) -> f32 {
        self.to_screen(match self.scale {
            None => self.times.units(self.view.axis, id),
            Some(scale) if id < scale.records.start => -BEYOND_PX,
            Some(scale) if id >= scale.records.end => scale.length() + BEYOND_PX,
            Some(scale) => scale
                .px_of_record(id)
                .map_or_else(|| scale.px_at_time(self.times.us(id) as f64), f64::from),
        })
    }

    /// The position of a record that is not in the trace yet. A scale is made for the whole run,
    /// and has room for it.
    pub(super) fn x_of_upcoming(&self, id: RecordId, at_us: u64) -> f32 {
        match self.scale {
            Some(scale) => {
                // If the record has no room of its own, that is the place of an earlier one.
                let px = scale.px_after(self.times.first_at(at_us), Some(id), at_us);
                self.to_screen(px.max(scale.px_at_time(at_us as f64)))
            }
            None => self.x_of_time(at_us as f64),
        }
    }

    pub(super) fn x_of_time(&self, us: f64) -> f32 {
        self.to_screen(self.scale.map_or_else(
            || self.times.units_at(self.view.axis, us),
            |scale| scale.px_at_time(us),
        ))
    }

    /// The position of the cursor, which is after `event` at time `us`.
    pub(super) fn x_of_cursor(&self, event: Option<RecordId>, us: u64) -> f32 {
        let Some(scale) = self.scale else {
            return self.x(self.times.cursor_units(self.view.axis, event, us as f64));
        };
        self.to_screen(scale.px_after(self.times.first_at(us), event, us))
    }

    /// The times at the row's ends.
    pub(super) fn range_us(&self) -> [f64; 2] {
        // Pad the logical axis by a step, since a record without its own step lies between two.
        let padding = if self.view.axis == Axis::Logical {
            LOGICAL_STEP
        } else {
            0.0
        };
        let time = |at: f64| {
            self.scale.map_or_else(
                || self.times.us_at(self.view.axis, at),
                |scale| scale.time_at(at),
            )
        };
        [self.from - padding, self.to + padding].map(|at| time(at).max(0.0))
    }

    /// The records in the row.
    pub(super) fn records(&self) -> Range<RecordId> {
        let [from_us, to_us] = self.range_us();
        let first = self.times.first_at(from_us as u64);
        let end = self.times.first_after(to_us.ceil() as u64);
        let Some(scale) = self.scale else {
            return first..end.max(first);
        };
        // The scale's ends also stand for all earlier and later times that it covers. So a row that
        // reaches an end includes all of the scale's records on that side.
        let reaches_start = self.from <= 0.5;
        let reaches_end = self.to >= scale.length() - 0.5;
        let first = if reaches_start { 0 } else { first };
        let first = first
            .max(scale.records.start)
            .min(self.times.record_count());
        let end = if reaches_end {
            self.times.record_count()
        } else {
            end
        };
        let end = end.min(scale.records.end);
        first..end.max(first)
    }

    /// The grey columns, with their positions on screen. The run is known up to `known_us`.
    pub(super) fn silences(&self, known_us: u64) -> Vec<Silence> {
        let mut all: Vec<Silence> = match self.scale {
            Some(scale) => {
                let moved = |px: f32| self.to_screen(px.into());
                scale
                    .silences
                    .iter()
                    .map(|silence| Silence {
                        from_px: moved(silence.from_px),
                        to_px: moved(silence.to_px),
                        ..*silence
                    })
                    .collect()
            }
            None if self.view.axis == Axis::Story => {
                let closed = self
                    .times
                    .gaps(self.from, self.to, known_us)
                    .into_iter()
                    .filter(|gap| !gap.open);
                let margin = 0.2 * self.times.delay_us();
                let column = |gap: IdleGap| {
                    let from_px = self.x(gap.from - 6.0 * margin);
                    let to_px = self.x(gap.to - margin);
                    Silence {
                        from_us: gap.from_us,
                        to_us: gap.to_us,
                        from_px,
                        to_px,
                    }
                };
                closed.map(column).collect()
            }
            None => Vec::new(),
        };
        all.retain(|silence| silence.to_px > self.left && silence.from_px < self.left + self.width);
        all
    }
}
