//! Looks beyond the cursor without moving it.

use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_protocol::InterruptionKind;
use lightcone_trace::frame::{Frame, InFlightFrame};

/// Records simulated per look-ahead, so that a long run does not block the page.
pub(super) const LOOKAHEAD_RECORDS_MAX: u32 = 50_000;

/// A copy of the run with the cursor after the last record simulated so far.
pub(crate) fn run_at_latest_record(run: &Run) -> Run {
    let mut run = run.fork();
    run.seek(run.trace().len());
    run
}

/// A copy of the run that is simulated to its end, or for another [`LOOKAHEAD_RECORDS_MAX`]
/// records.
pub(crate) fn completed_run(run: &Run) -> Run {
    let mut run = run_at_latest_record(run);
    run.seek_time(
        run.scenario().until_us.max(run.now_us()),
        LOOKAHEAD_RECORDS_MAX,
    );
    run
}

/// Why the cursor cannot move on, if it is at the last record of an interrupted run.
pub(super) fn blocking_interruption(run: &Run) -> Option<InterruptionKind> {
    if run.position() != run.trace().len() {
        return None;
    }
    run.interruption().map(|interruption| interruption.kind)
}

/// When the last message in transit arrives. Link-layer frames and heartbeats do not count, because
/// they may never stop.
pub(crate) fn last_significant_arrival_us(
    run: &Run,
    frame: &Frame,
    index: &DiagramIndex,
) -> Option<u64> {
    // A script says where its run ends, and held messages never arrive.
    if run.scenario().last_script().is_some() || run.scenario().setup.ends_holding() {
        return None;
    }
    let is_significant =
        |f: &&InFlightFrame| !f.link && f.message.is_some_and(|id| !index.is_routine_message(id));
    frame
        .in_flight
        .iter()
        .filter(is_significant)
        .map(|flight| flight.arrive_us)
        .max()
}
