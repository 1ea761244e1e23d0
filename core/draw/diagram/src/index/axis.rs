//! Conversions between records, times and positions on an axis.

use crate::index::DiagramIndex;
use crate::index::takes_step;
use lightcone_trace::{RecordId, RecordKind, Trace};

/// What the axis shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Axis {
    /// Virtual time, in microseconds.
    Time,
    /// One step per event, which spreads out simultaneous events.
    Logical,
    /// Compressed time, shared by all lanes: idle periods are shortened, simultaneous events spread
    /// out.
    Story,
}

/// One step of the logical axis in its own units.
pub const LOGICAL_STEP: f64 = 1000.0;

impl DiagramIndex {
    /// Position of a record in axis units. Never decreases from one record to the next.
    pub fn units(&self, axis: Axis, trace: &Trace, id: RecordId) -> f64 {
        match axis {
            Axis::Time => trace.record(id).at_us as f64,
            Axis::Logical => {
                let kind = trace.record(id).kind;
                let step = f64::from(self.step(id));
                let half = if takes_step(kind) || kind == RecordKind::Boot {
                    0.0
                } else {
                    0.5
                };
                (step + half) * LOGICAL_STEP
            }
            Axis::Story => self.compressed_axis.position(id),
        }
    }

    /// Position of a time, in axis units.
    pub fn units_at(&self, axis: Axis, trace: &Trace, us: f64) -> f64 {
        match axis {
            Axis::Time => us,
            Axis::Logical => match trace.count_until(us.max(0.0) as u64) {
                0 => 0.0,
                count => self.units(axis, trace, count - 1),
            },
            Axis::Story => self.compressed_axis.position_at(us),
        }
    }

    /// Position of the cursor, which is after `event` at time `us`.
    pub fn cursor_units(&self, axis: Axis, trace: &Trace, event: Option<RecordId>, us: f64) -> f64 {
        match (axis, event) {
            (Axis::Time, _) => us,
            (Axis::Logical, Some(id)) => (f64::from(self.step(id)) + 0.5) * LOGICAL_STEP,
            (Axis::Logical, None) => 0.0,
            (Axis::Story, Some(id)) => {
                let event_us = trace.record(id).at_us as f64;
                let at = self.units(axis, trace, id);
                if us > event_us {
                    self.compressed_axis.position_after_record(id, us).max(at)
                } else {
                    at
                }
            }
            (Axis::Story, None) => self.compressed_axis.position_at(us),
        }
    }

    /// The time at a position. On the logical axis, the time of the first record there.
    pub fn us_at(&self, axis: Axis, trace: &Trace, units: f64) -> f64 {
        match axis {
            Axis::Time => units,
            Axis::Logical => {
                let id = self.first_at_step((units / LOGICAL_STEP).max(0.0) as u32);
                if id < trace.len() {
                    trace.record(id).at_us as f64
                } else {
                    u64::MAX as f64
                }
            }
            Axis::Story => self.compressed_axis.time_at(units),
        }
    }

    /// The first record after a position.
    pub fn first_record_after(&self, axis: Axis, trace: &Trace, units: f64) -> RecordId {
        match axis {
            _ if units < 0.0 => 0,
            Axis::Time => trace.count_until(units as u64),
            Axis::Logical => self.first_at_step((units / LOGICAL_STEP) as u32 + 1),
            Axis::Story => self.compressed_axis.first_record_after(units),
        }
    }

    /// Position of the end of a run that is known up to `end_us`.
    pub fn end(&self, axis: Axis, end_us: f64) -> f64 {
        match axis {
            Axis::Time => end_us,
            Axis::Logical => (f64::from(self.step_count()) + 1.5) * LOGICAL_STEP,
            Axis::Story => self.compressed_axis.end(end_us),
        }
    }
}
