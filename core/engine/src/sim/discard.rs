//! Trims a history: its future when a run branches, or its past to save memory.

use super::{Intake, Job, World};
use crate::history::History;
use lightcone_trace::NONE;
use std::collections::BTreeSet;

impl World {
    /// Truncates the history to this state.
    pub(crate) fn cut(&self, history: &mut History) {
        history.trace.truncate(self.records, self.messages, self.stamps);
        history.trace.bands.truncate(self.bands as usize);
        history.details.truncate(self.details as usize);
        history.machine.cut(&*self.interior);
    }

    /// Discards the history before this state. Keeps pending messages with their send records, the processes' stamps,
    /// and violations.
    pub(crate) fn discard_before(&self, history: &mut History) {
        history.keep_open_requests(self.records);
        let flights = self.in_flight().filter(|flight| flight.message != NONE);
        let undone = self.processes.iter().flat_map(|process| &process.undone).filter_map(Job::intake);
        let inboxes = self.processes.iter().flat_map(|process| &process.inbox);
        let waiting = self.agenda.intakes().chain(undone).chain(inboxes).filter_map(|intake| match intake {
            Intake::Message { message, .. } | Intake::Frame { message, .. } => Some(*message),
            _ => None,
        });
        let linked = self.channels.iter().flat_map(|channel| channel.held());
        let messages = flights.map(|flight| flight.message).chain(waiting).chain(linked);
        let messages: BTreeSet<usize> = messages.map(|id| id as usize).collect();

        let sent = messages.iter().map(|id| history.trace.messages.at(*id).send);
        let left = self.in_flight().map(|flight| flight.origin);
        let broken = self.violated.iter().map(|(_, id)| *id);
        let records: BTreeSet<usize> = sent.chain(left).chain(broken).map(|id| id as usize).collect();
        let details = records.iter().map(|id| history.trace.records.at(*id).detail).filter(|detail| *detail != NONE);
        let details: BTreeSet<usize> = details.map(|detail| detail as usize).collect();

        let stamps: Vec<u32> = self.processes.iter().map(|process| process.stamp).collect();
        history.details.discard_before(self.details as usize, &details);
        history.trace.discard_before(
            [self.records, self.messages, self.stamps, self.bands],
            &records,
            &messages,
            &stamps,
        );
        history.machine.discard_before(&*self.interior, &messages);
    }
}
