//! When each record happens, and where that lies on an axis. An axis has units, but no pixels.

use crate::index::DiagramIndex;
pub(crate) use crate::index::IdleGap;
pub(crate) use crate::index::axis::{Axis, LOGICAL_STEP};
use lightcone_engine::Run;
use lightcone_trace::{RecordId, Trace};

#[derive(Clone, Copy)]
pub(crate) struct Times<'a> {
    run: &'a Run,
    trace: &'a Trace,
    index: &'a DiagramIndex,
}

impl<'a> Times<'a> {
    pub(super) fn of(run: &'a Run, index: &'a DiagramIndex) -> Times<'a> {
        let trace = run.trace();
        Times { run, trace, index }
    }

    pub(crate) fn record_count(self) -> RecordId {
        self.trace.len()
    }

    pub(crate) fn us(self, id: RecordId) -> u64 {
        self.trace.record(id).at_us
    }

    /// The first record at or after a time.
    pub(crate) fn first_at(self, us: u64) -> RecordId {
        self.trace.first_at(us)
    }

    /// The first record after a time.
    pub(crate) fn first_after(self, us: u64) -> RecordId {
        self.trace.count_until(us)
    }

    /// The time of the last record.
    pub(crate) fn last_us(self) -> u64 {
        self.trace.last_us()
    }

    pub(crate) fn last_send_us(self) -> Option<u64> {
        let last = self.trace.message_count().checked_sub(1)?;
        Some(self.trace.message(last).sent_us)
    }

    /// How far the run has been simulated.
    pub(crate) fn now_us(self) -> u64 {
        self.run.now_us()
    }

    /// The time at which the run is over.
    pub(crate) fn end_us(self) -> u64 {
        self.run.scenario().until_us
    }

    /// The usual delay of a message, which is also the unit of the story axis.
    pub(crate) fn delay_us(self) -> f64 {
        self.index.story_unit()
    }

    /// The delay just before a record. It differs once the network has changed.
    pub(crate) fn delay_us_before(self, id: RecordId) -> f64 {
        let mut changes = self.index.delay_changes.iter().rev();
        let latest = changes.find(|(change, _)| *change < id);
        latest.map_or(self.delay_us(), |&(_, delay_us)| delay_us.max(1) as f64)
    }

    /// Whether the user delivers each message, so that only the order of events has a meaning.
    pub(crate) fn is_only_order(self) -> bool {
        self.run.scenario().setup.is_always_holding()
    }

    /// Whether messages are held at a time, instead of arriving as planned.
    pub(crate) fn holds_messages_at(self, us: u64) -> bool {
        self.run.scenario().setup.is_holding_at(us)
    }

    pub(crate) fn holds_messages_at_end(self) -> bool {
        self.run.scenario().setup.ends_holding()
    }

    /// Whether a message is still held when the run is over.
    pub(crate) fn ends_with_held_message(self) -> bool {
        self.holds_messages_at_end() && !self.run.frame().in_flight.is_empty()
    }

    pub(crate) fn units(self, axis: Axis, id: RecordId) -> f64 {
        self.index.units(axis, self.trace, id)
    }

    pub(crate) fn units_at(self, axis: Axis, us: f64) -> f64 {
        self.index.units_at(axis, self.trace, us)
    }

    /// The position of the cursor, which is after `event` at time `us`.
    pub(crate) fn cursor_units(self, axis: Axis, event: Option<RecordId>, us: f64) -> f64 {
        self.index.cursor_units(axis, self.trace, event, us)
    }

    pub(crate) fn end_units(self, axis: Axis) -> f64 {
        self.index.end(axis, self.end_us() as f64)
    }

    pub(crate) fn us_at(self, axis: Axis, units: f64) -> f64 {
        self.index.us_at(axis, self.trace, units)
    }

    pub(crate) fn first_beyond(self, axis: Axis, units: f64) -> RecordId {
        self.index.first_record_after(axis, self.trace, units)
    }

    /// The idle times between records, in a range of the story axis.
    pub(crate) fn inner_gaps(self, from: f64, to: f64) -> &'a [IdleGap] {
        self.index.folds(from, to)
    }

    /// The same with the one after the last record, if the run is known up to `known_us`.
    pub(crate) fn gaps(self, from: f64, to: f64, known_us: u64) -> Vec<IdleGap> {
        self.index.gaps(from, to, known_us)
    }
}
