//! Trims a history: its future when a run branches, or its past to save memory.

use super::{Job, ProcessInput, World};
use crate::record_store::RecordStore;
use lightcone_trace::NONE;
use std::collections::BTreeSet;

impl World {
    /// Truncates the history to this state.
    pub(crate) fn truncate_store(&self, store: &mut RecordStore) {
        store
            .trace
            .truncate(self.record_count, self.message_count, self.stamp_count);
        store.trace.bands.truncate(self.band_change_count as usize);
        store.details.truncate(self.detail_count as usize);
        store.machine.cut(&*self.protocol_state);
    }

    /// Discards the history before this state. Keeps pending messages with their send records, the
    /// processes' stamps, and violations.
    pub(crate) fn discard_before(&self, store: &mut RecordStore) {
        store.save_open_requests(self.record_count);
        let flights = self.in_flight().filter(|flight| flight.message != NONE);
        let pending = self
            .processes
            .iter()
            .flat_map(|process| &process.pending)
            .filter_map(Job::as_input);
        let inboxes = self.processes.iter().flat_map(|process| &process.inbox);
        let waiting = self
            .pending_jobs
            .inputs()
            .chain(pending)
            .chain(inboxes)
            .filter_map(|input| match input {
                ProcessInput::Message { message, .. } | ProcessInput::Frame { message, .. } => {
                    Some(*message)
                }
                _ => None,
            });
        let link_layer_messages = self
            .channels
            .iter()
            .flat_map(|channel| channel.retained_messages());
        let messages = flights
            .map(|flight| flight.message)
            .chain(waiting)
            .chain(link_layer_messages);
        let messages: BTreeSet<usize> = messages.map(|id| id as usize).collect();

        let send_records = messages.iter().map(|id| store.trace.messages.at(*id).send);
        let flight_origins = self.in_flight().map(|flight| flight.origin);
        let violation_records = self.violations.iter().map(|violated| violated.record);
        let records: BTreeSet<usize> = send_records
            .chain(flight_origins)
            .chain(violation_records)
            .map(|id| id as usize)
            .collect();
        let details = records
            .iter()
            .map(|id| store.trace.records.at(*id).detail)
            .filter(|detail| *detail != NONE);
        let details: BTreeSet<usize> = details.map(|detail| detail as usize).collect();

        let stamps: Vec<u32> = self.processes.iter().map(|process| process.stamp).collect();
        store
            .details
            .discard_before(self.detail_count as usize, &details);
        store.trace.discard_before(
            [
                self.record_count,
                self.message_count,
                self.stamp_count,
                self.band_change_count,
            ],
            &records,
            &messages,
            &stamps,
        );
        store
            .machine
            .discard_before(&*self.protocol_state, &messages);
    }
}
