//! One event after the other in an order that is chosen from outside, for whoever tries all of them.
//!
//! Time stands still while messages are under way, so a moment does not depend on the order in which they came.

use super::{Flight, Frame, Job, Stage, World};
use lightcone_trace::{DropReason, NodeId};

impl World {
    /// Starts all processes.
    pub(crate) fn begin(&mut self, stage: &mut Stage<'_>) {
        while self.advance(stage, 0) {}
        self.acknowledge_all(stage);
    }

    /// What could arrive next: every message under way, on links that keep their order only the first. The link layer hands
    /// messages up in order, whatever order they come in: there, too, the first one is enough.
    pub(crate) fn arrivals(&self) -> Vec<(u32, Flight)> {
        let ordered = !self.channels.is_empty() || self.network.rule().fifo;
        let under_way = || (0..).zip(&self.flights).filter(|(_, f)| f.order != 0);
        let is_first = |flight: &Flight| {
            let same = |f: &Flight| (f.from, f.to) == (flight.from, flight.to);
            !under_way().any(|(_, f)| same(f) && f.message < flight.message)
        };
        under_way().filter(|(_, f)| !ordered || is_first(f)).map(|(slot, f)| (slot, *f)).collect()
    }

    /// A message arrives.
    pub(crate) fn arrive(&mut self, stage: &mut Stage<'_>, slot: u32) {
        let before = self.records;
        self.land(stage, slot, self.flights[slot as usize]);
        self.complete(stage, before);
    }

    /// A message is lost.
    pub(crate) fn lose_one(&mut self, stage: &mut Stage<'_>, slot: u32) {
        let before = self.records;
        let flight = self.flights[slot as usize];
        self.flights[slot as usize].order = 0;
        self.free.push(slot);
        self.lose(stage, &flight, DropReason::Act);
        self.complete(stage, before);
    }

    /// An act of the plan takes place.
    pub(crate) fn perform(&mut self, stage: &mut Stage<'_>, index: u32) {
        let before = self.records;
        self.run(stage, Job::Act(index));
        self.complete(stage, before);
    }

    /// Nothing is under way: time goes on to whatever comes next by itself. False when nothing does until `until_us`.
    pub(crate) fn wait(&mut self, stage: &mut Stage<'_>, until_us: u64) -> bool {
        let moved = self.advance(stage, until_us);
        self.complete(stage, self.records);
        moved
    }

    /// Faults end, time goes on, and liveness is judged; `index` is the act that asks for it.
    pub(crate) fn come_to_rest(&mut self, stage: &mut Stage<'_>, index: u32) {
        self.perform(stage, index);
        while self.settling.is_on() && self.advance(stage, u64::MAX) {}
    }

    /// Number of messages sent so far.
    pub(crate) fn sent(&self) -> u32 {
        self.messages
    }

    /// Whether a process is up.
    pub(crate) fn is_up(&self, node: NodeId) -> bool {
        !self.is_down(node)
    }

    /// The rest of this instant: what the last records led to, steps to their end, and what only the link layer hears of.
    fn complete(&mut self, stage: &mut Stage<'_>, before: u32) {
        if self.records > before {
            self.look(stage, before);
        }
        while self.mid_step() && self.advance(stage, 0) {}
        self.acknowledge_all(stage);
    }

    /// Acknowledgements of the link layer arrive at once: no protocol hears of them, so their order does not matter.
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
