//! The highlights of a run: the events at which a presentation stops.

use super::Session;
use lightcone_core::engine::Run;
use lightcone_core::trace::{Kind, NO_NODE, RecordId};
use lightcone_core::views::diagram::Index;
use lightcone_core::views::guide::whole;

/// Whether a record is a highlight. Routine events and plain receipts are not.
fn matters(run: &Run, index: &Index, id: RecordId) -> bool {
    let record = run.trace().record(id);
    if index.is_routine(id) || record.kind == Kind::Boot {
        return false;
    }
    let changes_band =
        || id > 0 && record.node != NO_NODE && index.band(record.node, id) != index.band(record.node, id - 1);
    let is_news =
        !matches!(record.kind, Kind::Receive | Kind::Persist | Kind::State | Kind::Link | Kind::Drop | Kind::Act);
    is_news || changes_band()
}

impl Session {
    /// A run that would play by itself waits at its start instead. One opened at a given time stays there.
    pub(crate) fn wait_at_start(&mut self) {
        if self.playback.playing {
            self.visit(0.0);
        }
    }

    /// The first highlight after the cursor, and its time in microseconds.
    pub(crate) fn next_highlight(&self) -> Option<(RecordId, u64)> {
        let all = whole(&self.run);
        let (index, trace) = (Index::of(&all), all.trace());

        let id =
            (self.run.position()..trace.len()).find(|&id| matters(&all, &index, id) && !self.detail.hides(&all, id))?;
        Some((id, trace.record(id).at_us))
    }

    /// The last highlight before a record. What happens at time 0 belongs to the start.
    fn highlight_before(&self, end: RecordId) -> Option<RecordId> {
        (self.run.trace().count_until(0)..end).rfind(|&id| matters(&self.run, &self.index, id) && !self.is_hidden(id))
    }

    /// Goes back to the previous highlight, or to the start.
    pub(crate) fn seek_previous_highlight(&mut self) {
        match self.frame.event.and_then(|id| self.highlight_before(id)) {
            Some(id) => self.seek_event(id),
            None => self.visit(0.0),
        }
    }

    /// The event that a presentation describes: the selected one, else the latest highlight.
    pub(crate) fn presented_event(&self) -> Option<RecordId> {
        if self.selection.chosen[0].is_some() { self.shown() } else { self.highlight_before(self.run.position()) }
    }
}
