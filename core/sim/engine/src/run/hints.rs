//! Passes a run's records to its lab, which says how to draw them.

use super::Run;
use lightcone_protocol::SummaryHint;
use lightcone_protocol::TrackHint;
use lightcone_protocol::erased::{DynHints, HintedRecord};
use lightcone_trace::hints::{CutHint, Hint, LaneGroup, RunHints};
use std::fmt;

/// What a lab remembers of the records that it has given hints for.
#[derive(Clone)]
pub struct HintSource(Box<dyn DynHints>);

impl fmt::Debug for HintSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("HintSource")
    }
}

impl HintSource {
    /// See [`DiagramHints::cuts`](lightcone_protocol::DiagramHints::cuts).
    pub fn cuts(&self) -> &[CutHint] {
        self.0.cuts()
    }

    /// See [`DiagramHints::summary_hints`](lightcone_protocol::DiagramHints::summary_hints).
    pub fn summary_hints(&self) -> &[SummaryHint] {
        self.0.summary_hints()
    }
}

impl Run {
    /// The lab's hints for the whole run, and their source for single records. `None` if the lab
    /// gives no hints.
    pub fn start_hints(&self) -> Option<(RunHints, HintSource)> {
        self.store
            .machine
            .start_hints()
            .map(|(hints, source)| (hints, HintSource(source)))
    }

    /// Adds a record's hints to `hints`. A source must see every record once, in order.
    pub fn collect_hints(
        &self,
        source: &mut HintSource,
        record: HintedRecord,
        hints: &mut Vec<Hint>,
    ) {
        self.store
            .machine
            .collect_hints(&mut *source.0, self.store.records(), record, hints);
    }

    /// Adds a record's hints about tracks. Call it after [`Run::collect_hints`].
    pub fn collect_track_hints(
        &self,
        source: &mut HintSource,
        record: HintedRecord,
        hints: &mut Vec<TrackHint>,
    ) {
        self.store
            .machine
            .collect_track_hints(&mut *source.0, self.store.records(), record, hints);
    }

    /// See [`DiagramHints::overview_group`](lightcone_protocol::DiagramHints::overview_group).
    pub fn overview_group(&self) -> Option<LaneGroup> {
        self.store.machine.overview_group()
    }
}
