//! The diagram's hints, and the episodes that become a run's steps.

use super::{DynHints, DynNarrator, DynState, HintedRecord, RecordsView};
use crate::TrackHint;
use crate::episodes::{EpisodeLog, NarratorQuery, Wording};
use lightcone_trace::RecordId;
use lightcone_trace::hints::{Hint, LaneGroup, RunHints};

/// A part of [`DynProtocol`](super::DynProtocol).
pub trait DynSteps {
    /// See [`Presentation::diagram_hints`](crate::Presentation::diagram_hints).
    fn start_hints(&self) -> Option<(RunHints, Box<dyn DynHints>)>;
    /// Adds a record's hints to `hints`. `source` comes from [`DynSteps::start_hints`].
    fn collect_hints(
        &self,
        source: &mut dyn DynHints,
        records: RecordsView<'_>,
        record: HintedRecord,
        hints: &mut Vec<Hint>,
    );
    /// Like [`DynSteps::collect_hints`], for tracks.
    fn collect_track_hints(
        &self,
        source: &mut dyn DynHints,
        records: RecordsView<'_>,
        record: HintedRecord,
        hints: &mut Vec<TrackHint>,
    );
    /// See [`DiagramHints::overview_group`](crate::DiagramHints::overview_group).
    fn overview_group(&self) -> Option<LaneGroup>;
    /// See [`Presentation::narrator`](crate::Presentation::narrator).
    fn start_narrator(&self) -> Option<Box<dyn DynNarrator>>;
    /// Adds the records before `end` that the log lacks.
    fn find_episodes(
        &self,
        narrator: &mut dyn DynNarrator,
        records: RecordsView<'_>,
        end: RecordId,
        log: &mut EpisodeLog,
    );
    /// One of the narrator's texts.
    fn ask_narrator(
        &self,
        narrator: &dyn DynNarrator,
        records: RecordsView<'_>,
        log: &EpisodeLog,
        query: NarratorQuery<'_>,
    ) -> Option<Wording>;
    fn closing_sentence(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Option<String>;
}
