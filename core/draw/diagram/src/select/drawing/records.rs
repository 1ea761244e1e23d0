//! What a layout may know about single records, and about those without a mark.

use super::{Drawing, Mark};
use crate::index::{BandStart, has_mark};
use crate::select::times::Times;
use lightcone_trace::hints::{BandShape, CutHint};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::ops::Range;

impl<'a> Drawing<'a> {
    pub(crate) fn times(&self) -> Times<'a> {
        Times::of(self.run, self.index)
    }

    pub(crate) fn kind_of(&self, id: RecordId) -> RecordKind {
        self.trace.record(id).kind
    }

    pub(crate) fn node_of(&self, id: RecordId) -> NodeId {
        self.trace.record(id).node
    }

    /// The record whose mark stands for another, or else that one itself.
    pub(crate) fn marked_record(&self, id: RecordId) -> RecordId {
        self.mark_of(id).map_or(id, |mark| self.marks[mark].id)
    }

    /// Whether a mark is an event on its own, and not the timer of a protocol.
    pub(crate) fn is_lone(&self, mark: &Mark) -> bool {
        matches!(mark.kind, RecordKind::Local | RecordKind::Timeout)
            && self.trace.record(mark.id).code == 0
    }

    /// The lane on which a dense drawing counts a record.
    pub(crate) fn counted_lane(&self, id: RecordId) -> Option<usize> {
        let record = self.trace.record(id);
        let lane = self.lanes.open(record.node)?;
        (has_mark(record.kind) && record.kind != RecordKind::Link).then_some(lane)
    }

    /// The crashes, restarts, pauses, resumptions, partitions and heals of the whole run.
    pub(crate) fn faults(&self) -> &[RecordId] {
        self.index.changes()
    }

    /// The lab's own cuts, such as a snapshot.
    pub(crate) fn cuts(&self) -> &'a [CutHint] {
        self.index.hints.cuts()
    }

    /// One causal path between the two selected events. Empty if there is none.
    pub(crate) fn causal_path(&self) -> Vec<RecordId> {
        self.pointer.causal_path(self.trace)
    }

    /// The changes of a lane's band. The first may lie before the drawing's records.
    pub(super) fn bands(&self, lane: usize) -> &[BandStart] {
        self.bands_among(lane, &self.records)
    }

    pub(super) fn bands_among(&self, lane: usize, records: &Range<RecordId>) -> &[BandStart] {
        self.lanes.all[lane].bands(self.index, records)
    }

    /// Whether a lane's bands are the boxes of transactions.
    pub(crate) fn has_boxes(&self, lane: usize) -> bool {
        let mut bands = self.bands(lane).iter().flat_map(|start| &start.band);
        bands
            .next()
            .is_some_and(|band| band.shape == BandShape::Solid)
    }
}
