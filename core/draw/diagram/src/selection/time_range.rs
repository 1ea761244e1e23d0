//! Converts a time range to axis units.

use crate::{Axis, DiagramIndex, LOGICAL_STEP};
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

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_labs::LABS;
    use lightcone_trace::RecordId;

    #[test]
    fn axis_range_contains_its_events_on_every_axis() {
        for lab in LABS {
            let scenario =
                lightcone_labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario");
            let run = lightcone_engine::run(scenario);
            let index = DiagramIndex::of(&run);
            let trace = run.trace();
            let inner = trace.len() / 3..=2 * trace.len() / 3;
            let from_us = trace.record(*inner.start()).at_us;
            let to_us = trace.record(*inner.end()).at_us;
            for axis in [Axis::Time, Axis::Logical, Axis::Story] {
                let (from, to) = axis_range(&run, &index, axis, from_us, to_us);
                assert!(from < to, "{} {axis:?}: {from} {to}", lab.spec().id);
                let ids: Vec<RecordId> =
                    (trace.first_at(from_us)..trace.count_until(to_us)).collect();
                let inside = |id: &&RecordId| {
                    let at = index.units(axis, trace, **id);
                    (from..=to).contains(&at)
                };
                assert_eq!(
                    ids.iter().filter(inside).count(),
                    ids.len(),
                    "{} {axis:?}",
                    lab.spec().id
                );
            }
        }
    }
}
