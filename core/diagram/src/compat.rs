//! The names that methods had in released versions, for code outside this repository.

mod histogram;
pub(crate) mod overview;

use crate::scene::{Point, Rect, Scene};
use crate::search::{Query, Search};
use crate::{Axis, DiagramIndex, LogCut, LogGeometry, RecordFilter};
use lightcone_base::ids::{NodeId, RecordId};
use lightcone_engine::Run;
use lightcone_log_import::Execution;
use lightcone_trace::Trace;

#[doc(hidden)]
impl DiagramIndex {
    pub const fn known(&self) -> (u32, u32) {
        self.progress()
    }
    pub fn bound_at(&self, axis: Axis, trace: &Trace, units: f64) -> RecordId {
        self.first_record_after(axis, trace, units)
    }
    pub fn deciding(&self, run: &Run, phase: usize) -> Option<RecordId> {
        self.deciding_record(run, phase)
    }
    pub fn leaves_out(&self, id: RecordId) -> bool {
        self.excludes(id)
    }
    pub fn only(&self) -> Option<&RecordFilter> {
        self.filter()
    }
    pub fn only_of(run: &Run, filter: RecordFilter) -> DiagramIndex {
        Self::filtered(run, filter)
    }
    pub fn toggle_fold(&mut self, run: &Run, from_us: u64) {
        self.toggle_gap(run, from_us)
    }
    pub fn units_now(&self, axis: Axis, trace: &Trace, event: Option<RecordId>, us: f64) -> f64 {
        self.cursor_units(axis, trace, event, us)
    }
}

#[doc(hidden)]
impl LogCut {
    pub fn cross(&mut self, geometry: &LogGeometry, host: u32, position: f32) {
        self.move_to(geometry, host, position)
    }
    pub fn cross_behind(&mut self, geometry: &LogGeometry, execution: &Execution, event: u32) {
        self.move_after_event(geometry, execution, event)
    }
}

#[doc(hidden)]
impl LogGeometry {
    pub fn behind(&self, place: f32) -> u32 {
        self.first_step_after(place)
    }
    pub fn folded(&self, event: u32) -> Option<u32> {
        self.gap_hiding(event)
    }
    pub fn heard(&self, event: u32) -> &[(u32, bool)] {
        self.message_sources(event)
    }
    pub fn tell(&mut self, compression: Option<&[u32]>) {
        self.set_compression(compression)
    }
}

#[doc(hidden)]
impl Query {
    pub fn fits(&self, run: &Run, id: RecordId) -> bool {
        self.matches(run, id)
    }
}

#[doc(hidden)]
impl RecordFilter {
    pub fn lanes_left_out(&self) -> Vec<NodeId> {
        self.excluded_lanes()
    }
    pub fn leaves_out(&self, id: RecordId) -> bool {
        self.excludes(id)
    }
}

#[doc(hidden)]
impl Rect {
    pub fn holds(&self, p: Point) -> bool {
        self.contains(p)
    }
}

#[doc(hidden)]
impl Scene {
    pub fn fold_at(&self, at: Point) -> Option<u64> {
        self.gap_at(at)
    }
    pub fn stretch(&self) -> (f32, f32) {
        self.plot_span()
    }
}

#[doc(hidden)]
impl Search {
    pub fn seen(&self) -> u32 {
        self.examined_count()
    }
}
