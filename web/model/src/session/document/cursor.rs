//! Moves through a document without changing what the user has made.

use super::Document;
use lightcone_trace::RecordId;

/// A run holds both a scenario and a place in it. This lends only the place, and what is derived
/// from the records up to it.
pub(in crate::session) struct Cursor<'a>(&'a mut Document);

impl<'a> Cursor<'a> {
    pub(in crate::session) fn of(document: &'a mut Document) -> Cursor<'a> {
        Cursor(document)
    }

    pub(in crate::session) fn step(self) {
        self.0.run.step();
    }

    pub(in crate::session) fn seek(self, position: RecordId) {
        self.0.run.seek(position);
    }

    /// Returns whether it has got there within `records_max` new records.
    pub(in crate::session) fn seek_time(self, at_us: u64, records_max: u32) -> bool {
        self.0.run.seek_time(at_us, records_max)
    }

    /// Simulates up to a time, and returns to where it was.
    pub(in crate::session) fn look_ahead(self, until_us: u64, records_max: u32) {
        let position = self.0.run.position();
        self.0.run.seek_time(until_us, records_max);
        self.0.run.seek(position);
        self.update_index();
    }

    /// The scenario stays as it is, so the same records return.
    pub(in crate::session) fn discard_future(self) {
        self.0.run.discard_future();
    }

    pub(in crate::session) fn update_index(self) {
        self.0.index.update(&self.0.run);
    }

    /// Computes the state at the cursor, and moves a compared run to `now_us`.
    pub(in crate::session) fn update_frame(self, now_us: u64) {
        let document = self.0;
        document.index.update(&document.run);
        document.frame = document.run.frame();
        document.panels.take();
        if let Some(comparison) = &mut document.comparison {
            comparison.seek(now_us);
        }
    }

    /// The index keeps the story axis, and so its gaps.
    pub(in crate::session) fn toggle_gap(self, from_us: u64) {
        self.0.index.toggle_gap(&self.0.run, from_us);
    }

    pub(in crate::session) fn point_at_compared_event(self, event: Option<RecordId>) {
        if let Some(comparison) = &mut self.0.comparison {
            comparison.hover = event.filter(|id| *id < comparison.run.trace().len());
        }
    }
}
