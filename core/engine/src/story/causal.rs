//! Episodes from causality alone, for programs and for labs without a narrator.

use crate::Run;
use lightcone_protocol::episodes::{EpisodeLog, NarratorQuery, Wording, count_in_words};
use lightcone_trace::{RecordId, RecordKind};

#[derive(Clone, Default)]
pub(super) struct CausalNarrator {
    received: usize,
}

impl CausalNarrator {
    pub(super) fn observe(&mut self, run: &Run, id: RecordId, _log: &mut EpisodeLog) {
        self.received += usize::from(run.trace().record(id).kind == RecordKind::Receive);
    }

    pub(super) fn answer(&self, _run: &Run, _log: &EpisodeLog, query: NarratorQuery<'_>) -> Option<Wording> {
        let received = count_in_words(self.received, "message", "messages");
        matches!(query, NarratorQuery::Outcome)
            .then(|| Wording::new("", format!("The processes have received {received}.")))
    }
}
