//! Lists the *foreground*: the records that are more than background traffic such as heartbeats.
//! With this list, idle time costs nothing to draw.

use super::DiagramIndex;
use lightcone_trace::{MessageId, RecordId, RecordKind, Trace};

impl DiagramIndex {
    /// The last record before `end` that is more than a heartbeat or the like.
    pub fn last_in_foreground(&self, end: RecordId) -> Option<RecordId> {
        let records = &self.foreground;
        records[..records.partition_point(|&id| id < end)]
            .last()
            .copied()
    }

    /// Adds a record to the foreground if it belongs there. Call this once the record has its hints
    /// and its arrow.
    pub(super) fn update_foreground(&mut self, trace: &Trace, id: RecordId, changes_band: bool) {
        let record = trace.record(id);
        let is_drawn = match record.kind {
            RecordKind::Send => record
                .sent_messages()
                .any(|message| self.is_drawn_message(message)),
            RecordKind::Receive | RecordKind::Drop => {
                trace.record(record.cause.min(id)).kind != RecordKind::Link
                    && self.is_drawn_message(record.message)
            }
            RecordKind::Link => false,
            _ => !self.is_bookkeeping(trace, id),
        };
        if is_drawn || changes_band || self.hints.record(id).is_some() {
            self.foreground.push(id);
        }
        // The record may have revealed earlier messages. If so, add their sends and ends too.
        for message in std::mem::take(&mut self.hints.revealed) {
            self.add_to_foreground(trace.message(message).send);
            for end in Vec::from_iter(self.ends_of(trace, message)) {
                self.add_to_foreground(end);
            }
        }
    }

    fn add_to_foreground(&mut self, id: RecordId) {
        if let Err(position) = self.foreground.binary_search(&id) {
            self.foreground.insert(position, id);
        }
    }

    fn is_drawn_message(&self, message: MessageId) -> bool {
        self.hints
            .message(message)
            .is_none_or(|hint| hint.bookkeeping.is_none())
    }
}
