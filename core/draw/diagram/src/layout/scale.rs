//! The story axis, fitted to a picture: to scale where it can be, and stretched where marks and
//! words need room.

mod items;
mod spacing;
mod timeline;

pub(crate) use items::{HEADING_GAP, HEADING_INDENT};
pub(crate) use spacing::{LabelRoom, Spacing};
pub use timeline::{StepHeading, Timeline};

use crate::select::drawing::Drawing;
use crate::select::wording::Wording;
use lightcone_base::sort::sort_by_key;
use lightcone_trace::RecordId;
use std::ops::Range;

/// A point on the axis whose position is known.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Knot {
    units: f64,
    us: f64,
    px: f32,
}

/// A stretch of the axis that is drawn as a grey column.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Silence {
    pub(crate) from_us: u64,
    pub(crate) to_us: u64,
    pub(crate) from_px: f32,
    pub(crate) to_px: f32,
}

/// A monotonic map from the story axis to pixels. Zooming and panning only scale and move it, so
/// nothing jumps.
#[derive(Clone, Debug, PartialEq)]
pub struct AxisScale {
    /// At least two, ascending in every field.
    knots: Vec<Knot>,
    /// The positions of marks and of changes of bands, by record.
    positions: Vec<(RecordId, f32)>,
    pub(crate) silences: Vec<Silence>,
    pub(crate) records: Range<RecordId>,
    /// Whether equal distances outside the grey columns are equal times.
    pub(crate) is_to_scale: bool,
    /// The wording that it is made for, if it has not made room for every label, so that one may be left out.
    pub(crate) squeezed_for: Option<Wording>,
}

/// Follows the line through the knots, which `input` and `output` give coordinates. Beyond the ends
/// it stays level.
fn interpolate(knots: &[Knot], at: f64, input: fn(&Knot) -> f64, output: fn(&Knot) -> f64) -> f64 {
    let next = knots.partition_point(|knot| input(knot) < at);
    match (knots[..next].last(), knots.get(next)) {
        (Some(a), Some(b)) => {
            output(a) + (output(b) - output(a)) * (at - input(a)) / (input(b) - input(a))
        }
        (Some(end), None) | (None, Some(end)) => output(end),
        (None, None) => 0.0,
    }
}

impl AxisScale {
    /// A scale whose units are microseconds, from ascending times with their positions. It needs at
    /// least two.
    pub(crate) fn through(points: &[(u64, f32)]) -> AxisScale {
        let knot = |&(us, px): &(u64, f32)| Knot {
            units: us as f64,
            us: us as f64,
            px,
        };
        AxisScale {
            knots: points.iter().map(knot).collect(),
            positions: Vec::new(),
            silences: Vec::new(),
            records: 0..0,
            is_to_scale: false,
            squeezed_for: None,
        }
    }

    /// A scale that gives each mark of a drawing more room than it can need.
    pub(crate) fn drafted(drawing: &Drawing) -> AxisScale {
        const MARK_PX: f32 = 600.0;
        let times = drawing.times();
        let mut px = 0.0;
        let mut points = vec![(drawing.time_before().unwrap_or(0), px)];
        let mut positions = Vec::new();
        for mark in &drawing.marks {
            if !mark.is_attached {
                px += MARK_PX;
                points.push((times.us(mark.id), px));
            }
            positions.push((mark.id, px));
        }
        points.push((times.end_us().max(times.last_us()) + 1, px + MARK_PX));
        sort_by_key(&mut positions, |&(id, _)| id);
        AxisScale {
            positions,
            records: drawing.records.clone(),
            ..AxisScale::through(&points)
        }
    }

    /// The range that the scale covers, in axis units.
    pub fn range(&self) -> (f64, f64) {
        (self.knots[0].units, self.knots[self.knots.len() - 1].units)
    }

    /// The length for which the scale was made, in pixels.
    pub fn length(&self) -> f64 {
        f64::from(self.knots[self.knots.len() - 1].px)
    }

    /// The range that an axis of `axis_px` pixels shows at first: all of the scale, or as much as
    /// fits.
    pub fn first_window(&self, axis_px: f64) -> (f64, f64) {
        if self.length() <= axis_px + 1.0 {
            self.range()
        } else {
            (self.range().0, self.units(axis_px))
        }
    }

    fn units_per_px(&self) -> f64 {
        (self.range().1 - self.range().0) / self.length()
    }

    /// Converts axis units to pixels.
    pub fn px(&self, units: f64) -> f64 {
        let (from, to) = self.range();
        let beyond = (units - units.clamp(from, to)) / self.units_per_px();
        interpolate(&self.knots, units, |knot| knot.units, |knot| knot.px.into()) + beyond
    }

    /// Converts pixels to axis units.
    pub fn units(&self, px: f64) -> f64 {
        let beyond = (px - px.clamp(0.0, self.length())) * self.units_per_px();
        interpolate(&self.knots, px, |knot| knot.px.into(), |knot| knot.units) + beyond
    }

    /// The position of a time. If events happen at that time, the position of the first.
    pub fn px_at_time(&self, us: f64) -> f64 {
        // The margin before the first event may have the same time.
        let knots = &self.knots[usize::from(self.knots[0].us == self.knots[1].us)..];
        interpolate(knots, us, |knot| knot.us, |knot| knot.px.into())
    }

    /// The time at a position, in µs.
    pub fn time_at(&self, px: f64) -> f64 {
        interpolate(&self.knots, px, |knot| knot.px.into(), |knot| knot.us)
    }

    /// The position of a record that was given room.
    pub(crate) fn px_of_record(&self, id: RecordId) -> Option<f32> {
        self.positions
            .binary_search_by_key(&id, |(record, _)| *record)
            .ok()
            .map(|i| self.positions[i].1)
    }

    /// The position of the cursor, which is after `event` at time `us`. `instant` is the first record
    /// at that time.
    pub(crate) fn px_after(&self, instant: RecordId, event: Option<RecordId>, us: u64) -> f64 {
        let first = self.positions.partition_point(|(id, _)| *id < instant);
        let passed = self.positions[first..]
            .iter()
            .take_while(|(id, _)| Some(*id) <= event);
        passed
            .map(|(_, px)| f64::from(*px))
            .reduce(f64::max)
            .unwrap_or_else(|| self.px_at_time(us as f64))
    }
}
