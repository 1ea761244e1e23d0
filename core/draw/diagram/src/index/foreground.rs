//! Lists the *foreground*: the records that are more than background traffic such as heartbeats.
//! With this list, idle time costs nothing to draw. Background traffic joins it once it causes
//! something that is drawn.

use crate::index::DiagramIndex;
use crate::index::bands::look_alike;
use crate::index::causes::trigger_of;
use lightcone_engine::story::handler_of;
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
                .any(|message| !self.hints.is_hidden(message)),
            RecordKind::Receive | RecordKind::Drop => {
                trace.record(record.cause.min(id)).kind != RecordKind::Link
                    && !self.hints.is_hidden(record.message)
            }
            RecordKind::Link => false,
            _ => !self.is_bookkeeping(trace, id),
        };
        if is_drawn || changes_band || self.hints.record(id).is_some() {
            self.foreground.push(id);
        }

        let has_new_band = self.has_new_band(trace, id);
        if has_new_band {
            self.band_effects.push(id);
        }
        let has_mark = matches!(
            record.kind,
            RecordKind::Send | RecordKind::Receive | RecordKind::Deliver | RecordKind::Local
        );
        let has_text = has_new_band || self.hints.record(id).is_some();
        if (is_drawn && has_mark) || has_text {
            let causes = self.reveal_causes(trace, id);
            // The mere arrival of a message is no effect of it.
            if has_text || record.kind != RecordKind::Receive {
                self.hints.keep_causes(trace, id, &causes);
            }
        } else if record.kind == RecordKind::Reply {
            let causes = Vec::from_iter(trigger_of(trace, id));
            self.hints.keep_causes(trace, id, &causes);
        }
        while let Some(message) = self.hints.summary.newly_marked.pop() {
            self.keep_if_it_had_effects(trace, message);
        }
        // The lab may have revealed earlier messages at this record.
        while let Some(message) = self.hints.revealed.pop() {
            self.add_message_to_foreground(trace, message);
            let send = trace.message(message).send;
            let causes = self.reveal_causes(trace, send);
            self.hints.keep_causes(trace, send, &causes);
        }
    }

    /// A lab may recognise plumbing only when its round trip ends. By then, a message may have
    /// caused another that is drawn.
    fn keep_if_it_had_effects(&mut self, trace: &Trace, message: MessageId) {
        let is_receive = |&end: &RecordId| trace.record(end).kind == RecordKind::Receive;
        let Some(receive) = self.ends_of(trace, message).find(is_receive) else {
            return;
        };
        for effect in handler_of(trace, receive) {
            let is_drawn = |sent: MessageId| {
                let plumbing = &self.hints.summary.plumbing;
                let is_elsewhere = plumbing.first_of(sent) != plumbing.first_of(message);
                plumbing
                    .trip_of(sent)
                    .is_none_or(|trip| trip.stays && is_elsewhere)
                    && (!self.hints.is_hidden(sent) || self.hidden_causes.contains(&sent))
            };
            if trace.record(effect).sent_messages().any(is_drawn) {
                self.hints.keep_causes(trace, effect, &[receive]);
            }
        }
    }

    fn has_new_band(&self, trace: &Trace, id: RecordId) -> bool {
        let Some(node) = trace.record(id).node_id() else {
            return false;
        };
        match self.hints.bands(node.into(), &(id..id + 1)) {
            [old, new] => !look_alike(old, new),
            starts => starts.iter().any(|first| first.record == id),
        }
    }

    /// Returns the receives that have led to an effect, back to the first that is drawn anyway.
    fn reveal_causes(&mut self, trace: &Trace, effect: RecordId) -> Vec<RecordId> {
        let mut causes = Vec::new();
        let mut revealed = Vec::new();
        self.hints.trace_back(trace, effect, &mut |receive| {
            causes.push(receive);
            let message = trace.record(receive).message;
            let is_new = self.hints.is_hidden(message) && self.hidden_causes.insert(message);
            if is_new {
                revealed.push(message);
            }
            is_new
        });
        for message in revealed {
            self.add_message_to_foreground(trace, message);
        }
        causes
    }

    fn add_message_to_foreground(&mut self, trace: &Trace, message: MessageId) {
        self.add_to_foreground(trace.message(message).send);
        for end in Vec::from_iter(self.ends_of(trace, message)) {
            self.add_to_foreground(end);
        }
    }

    fn add_to_foreground(&mut self, id: RecordId) {
        if let Err(position) = self.foreground.binary_search(&id) {
            self.foreground.insert(position, id);
        }
    }
}
