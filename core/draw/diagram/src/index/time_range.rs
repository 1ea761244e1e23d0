//! Converts a time range to axis units.

use crate::index::DiagramIndex;
use crate::index::axis::{Axis, LOGICAL_STEP};
use lightcone_engine::Run;

/// A time range in axis units. It includes the events at both ends.
pub fn axis_range(
    run: &Run,
    index: &DiagramIndex,
    axis: Axis,
    from_us: u64,
    to_us: u64,
) -> (f64, f64) {
    let until_us = run.scenario().until_us;
    let position_of = |us: u64| index.units_at(axis, run.trace(), us as f64);
    match axis {
        Axis::Time => (from_us as f64, to_us as f64),
        Axis::Story if to_us >= until_us => (position_of(from_us), index.end(axis, to_us as f64)),
        Axis::Story => {
            // This axis spreads out the events of one instant, so extend the range to the last one.
            let last = run.trace().count_until(to_us).saturating_sub(1);
            (
                position_of(from_us),
                position_of(to_us).max(index.units(axis, run.trace(), last)),
            )
        }
        Axis::Logical => {
            let step = |us: u64| match run.trace().count_until(us) {
                0 => 0.0,
                count => f64::from(index.step(count - 1)) * LOGICAL_STEP,
            };
            (step(from_us.saturating_sub(1)), step(to_us) + LOGICAL_STEP)
        }
    }
}
