//! Implements [`DynSteps`] for any lab.

use super::{NARRATOR_MATCHES_PROTOCOL, ProtocolAdapter};
use crate::episodes::{EpisodeLog, Narrator, NarratorQuery, Wording};
use crate::erased::DynSteps;
use crate::erased::{DynHints, DynNarrator, DynState, HintedRecord, RecordsView};
use crate::{Presentation, TrackHint};
use lightcone_trace::RecordId;
use lightcone_trace::hints::{Hint, LaneGroup, RunHints};
use std::any::Any;

impl<P: Presentation> DynSteps for ProtocolAdapter<P> {
    fn start_hints(&self) -> Option<(RunHints, Box<dyn DynHints>)> {
        let source = P::diagram_hints(self.display_ctx())?;
        Some((source.for_run(self.display_ctx()), Box::new(source)))
    }

    fn collect_hints(
        &self,
        source: &mut dyn DynHints,
        records: RecordsView<'_>,
        record: HintedRecord,
        hints: &mut Vec<Hint>,
    ) {
        Self::typed_hints(source).observe(&self.hint_context(records, record), hints);
    }

    fn collect_track_hints(
        &self,
        source: &mut dyn DynHints,
        records: RecordsView<'_>,
        record: HintedRecord,
        hints: &mut Vec<TrackHint>,
    ) {
        Self::typed_hints(source).observe_tracks(&self.hint_context(records, record), hints);
    }

    fn overview_group(&self) -> Option<LaneGroup> {
        P::diagram_hints(self.display_ctx())?.overview_group(self.display_ctx())
    }

    fn start_narrator(&self) -> Option<Box<dyn DynNarrator>> {
        Some(Box::new(P::narrator(self.display_ctx())?))
    }

    fn find_episodes(
        &self,
        narrator: &mut dyn DynNarrator,
        records: RecordsView<'_>,
        end: RecordId,
        log: &mut EpisodeLog,
    ) {
        let narrator: &mut Box<dyn Narrator<P>> = (narrator as &mut dyn Any)
            .downcast_mut()
            .expect(NARRATOR_MATCHES_PROTOCOL);
        let cx = self.display_check_context(records);
        while log.record_count() < end {
            log.add_record(records, |id, log| {
                narrator.observe(&cx, id, records.trace.record(id), log)
            });
        }
    }

    fn ask_narrator(
        &self,
        narrator: &dyn DynNarrator,
        records: RecordsView<'_>,
        log: &EpisodeLog,
        query: NarratorQuery<'_>,
    ) -> Option<Wording> {
        let narrator = (narrator as &dyn Any)
            .downcast_ref::<Box<dyn Narrator<P>>>()
            .expect(NARRATOR_MATCHES_PROTOCOL);
        query.ask(&**narrator, &self.display_check_context(records), log)
    }

    fn closing_sentence(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Option<String> {
        (P::EXTENSIONS.program?.closing_sentence)(
            &self.prefix(records, end),
            &Self::process_views(protocol_state),
        )
    }
}
