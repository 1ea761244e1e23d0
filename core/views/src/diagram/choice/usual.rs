//! The default axis of a run, and the run's length on it.

use super::super::{Axis, Index};
use lightcone_engine::Run;
use lightcone_scenario::Scenario;

/// Maximum number of records to simulate for the decision.
const RECORDS_MAX: u32 = 4_000;
/// A run is uneven if at least 1/5 of its time would be folded.
const FOLDED: u64 = 5;

/// A run up to this factor longer than what fits is still shown in full.
pub const WHOLE: f64 = 1.3;
/// A run with more visible messages than this counts as crowded.
const CROWDED: u64 = 44;

/// The default presentation of a run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Usual {
    pub axis: Axis,
    /// The unit of the story axis: the mean message delay in µs.
    pub unit: f64,
    /// Length in axis units; `None` if the run is too long to simulate in advance.
    pub length: Option<f64>,
}

/// Chooses the story axis for bursty or crowded runs, and the time axis otherwise.
pub fn usual(scenario: &Scenario) -> Usual {
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario.clone());
    let is_whole = run.seek_time(until_us, RECORDS_MAX);
    let index = Index::of(&run);
    let folded_us: u64 = index.folds(0.0, f64::MAX).iter().map(|fold| fold.to_us - fold.from_us).sum();
    let known_us = if is_whole { until_us } else { run.now_us() };
    let in_sight_us = scenario.lab.spec().diagram.span_us.min(known_us).max(1);
    let in_sight = u64::from(run.trace().message_count()) * in_sight_us / known_us.max(1);
    // A program's scenario often lacks an end, and is then mostly idle.
    let ends_early = scenario.lab.spec().program.is_some() && run.trace().last_us() < known_us / 2;
    let uneven = ends_early
        || scenario.lab.spec().diagram.compress_time
        || folded_us * FOLDED >= known_us.max(1)
        || in_sight > CROWDED;
    let axis = if uneven { Axis::Story } else { Axis::Time };
    Usual { axis, unit: index.story_unit(), length: is_whole.then(|| index.end(axis, until_us as f64)) }
}
