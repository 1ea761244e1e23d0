//! Lets the caller choose the order of events, for exhaustive search.
//!
//! Time is frozen while messages are in transit, so timestamps do not depend on the order of arrival.

use super::{Flight, Frame, Job, Stage, World};
use lightcone_trace::{DropReason, NodeId};

impl World {
    /// Starts all processes.
    pub(crate) fn begin(&mut self, stage: &mut Stage<'_>) {
        while self.advance(stage, 0) {}
        self.acknowledge_all(stage);
    }

    /// The flights that could arrive next, with their slots. With FIFO links or the link layer, which restores order
    /// anyway, only the first message of each link.
    pub(crate) fn arrivals(&self) -> Vec<(u32, Flight)> {
        let ordered = !self.channels.is_empty() || self.network.rule().fifo;
        let under_way = || (0..).zip(&self.flights).filter(|(_, f)| f.order != 0);
        let is_first = |flight: &Flight| {
            let same = |f: &Flight| (f.from, f.to) == (flight.from, flight.to);
            !under_way().any(|(_, f)| same(f) && f.message < flight.message)
        };
        under_way().filter(|(_, f)| !ordered || is_first(f)).map(|(slot, f)| (slot, *f)).collect()
    }

    /// Delivers the flight in `slot`.
    pub(crate) fn arrive(&mut self, stage: &mut Stage<'_>, slot: u32) {
        let before = self.records;
        self.land(stage, slot, self.flights[slot as usize]);
        self.complete(stage, before);
    }

    /// Drops the flight in `slot`.
    pub(crate) fn lose_one(&mut self, stage: &mut Stage<'_>, slot: u32) {
        let before = self.records;
        let flight = self.flights[slot as usize];
        self.flights[slot as usize].order = 0;
        self.free.push(slot);
        self.lose(stage, &flight, DropReason::Act);
        self.complete(stage, before);
    }

    /// Performs the plan's act with this index.
    pub(crate) fn perform(&mut self, stage: &mut Stage<'_>, index: u32) {
        let before = self.records;
        self.run(stage, Job::Act(index));
        self.complete(stage, before);
    }

    /// Advances time to the next event when nothing is in transit. Returns false if there is none up to `until_us`.
    pub(crate) fn wait(&mut self, stage: &mut Stage<'_>, until_us: u64) -> bool {
        let moved = self.advance(stage, until_us);
        self.complete(stage, self.records);
        moved
    }

    /// Performs the settle act at `index` and runs until liveness is checked.
    pub(crate) fn come_to_rest(&mut self, stage: &mut Stage<'_>, index: u32) {
        self.perform(stage, index);
        while self.settling.is_on() && self.advance(stage, u64::MAX) {}
    }

    /// Number of messages sent so far.
    pub(crate) fn sent(&self) -> u32 {
        self.messages
    }

    pub(crate) fn is_up(&self, node: NodeId) -> bool {
        !self.is_down(node)
    }

    /// Finishes the current instant: checks, pending effects and link-layer acknowledgements.
    fn complete(&mut self, stage: &mut Stage<'_>, before: u32) {
        if self.records > before {
            self.look(stage, before);
        }
        while self.mid_step() && self.advance(stage, 0) {}
        self.acknowledge_all(stage);
    }

    /// Delivers link-layer acknowledgements at once. Protocols never see them, so their order does not matter.
    fn acknowledge_all(&mut self, stage: &mut Stage<'_>) {
        let acknowledges = |f: &Flight| f.order != 0 && matches!(f.frame, Frame::Ack(_));
        while let Some(slot) = self.flights.iter().position(acknowledges) {
            let before = self.records;
            self.land(stage, slot as u32, self.flights[slot]);
            self.look(stage, before);
            while self.mid_step() && self.advance(stage, 0) {}
        }
    }
}
