//! How a run is shown when it is opened: its axis, its visible range and, on a first visit, the
//! cursor's time.

use crate::index::DiagramIndex;
use crate::index::axis::Axis;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_trace::RecordKind;

/// Maximum number of records to simulate for the decision.
const RECORDS_MAX: u32 = 4_000;
/// A run is uneven if at least 1/5 of its time would be compressed.
const IDLE_TIME_DIVISOR: u64 = 5;

/// A run up to this factor longer than what fits is still shown in full.
pub const FIT_TOLERANCE: f64 = 1.3;
/// A run with more visible messages than this counts as crowded.
const CROWDED_MESSAGES: u64 = 44;
/// The visible range of a whole run with margins, as fractions of its length.
const VISIBLE_FROM: f64 = -0.02;
const VISIBLE_TO: f64 = 1.03;
/// Maximum number of records to simulate in search of the first message.
const LANDING_RECORDS_MAX: u32 = 1_000;

/// The default presentation of a run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DefaultView {
    pub axis: Axis,
    /// The unit of the compressed axis: the mean message delay in µs.
    pub unit: f64,
    /// Length in axis units; `None` if the run is too long to simulate in advance.
    pub length: Option<f64>,
}

/// Chooses the compressed axis for bursty or crowded runs, and the time axis otherwise.
pub fn default_view(scenario: &Scenario) -> DefaultView {
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario.clone());
    let is_complete = run.seek_time(until_us, RECORDS_MAX);
    let index = DiagramIndex::of(&run);
    let idle_us: u64 = index
        .folds(0.0, f64::MAX)
        .iter()
        .map(|gap| gap.to_us - gap.from_us)
        .sum();
    let known_us = if is_complete { until_us } else { run.now_us() };
    let visible_us = scenario.lab.spec().diagram.span_us.min(known_us).max(1);
    let visible_messages = u64::from(run.trace().message_count()) * visible_us / known_us.max(1);
    // A program's scenario often sets no end, so its events may stop long before the run does. If
    // so, compress the idle time.
    let ends_early = scenario.lab.spec().program.is_some() && run.trace().last_us() < known_us / 2;
    let is_uneven = ends_early
        || scenario.lab.spec().diagram.compress_time
        || idle_us * IDLE_TIME_DIVISOR >= known_us.max(1)
        || visible_messages > CROWDED_MESSAGES;
    let axis = if is_uneven { Axis::Story } else { Axis::Time };
    DefaultView {
        axis,
        unit: index.story_unit(),
        length: is_complete.then(|| index.end(axis, until_us as f64)),
    }
}

/// The axis range that shows a whole run of the given length.
pub fn range_with_margins(length: f64) -> (f64, f64) {
    (VISIBLE_FROM * length, VISIBLE_TO * length)
}

/// The time in µs halfway between the first send and the instant before it, rounded down to a
/// millisecond. 0 if nothing is sent.
///
/// `index.html` shows the first scenario at this time until the app has loaded and takes over.
pub fn landing_time_us(scenario: &Scenario) -> u64 {
    let mut run = Run::new(scenario.clone());
    run.seek_time(scenario.until_us, LANDING_RECORDS_MAX);
    let trace = run.trace();
    let Some(sent) = trace.ids_of(RecordKind::Send).next() else {
        return 0;
    };
    let sent_us = trace.record(sent).at_us;
    let before_us = (0..sent)
        .map(|id| trace.record(id).at_us)
        .filter(|us| *us < sent_us)
        .max()
        .unwrap_or(0);
    before_us.midpoint(sent_us) / 1_000 * 1_000
}
