//! Finds the retransmission that brought a lost message. The trace names only the original send as
//! its cause.

use lightcone_engine::Run;
use lightcone_trace::{MessageId, RecordId, RecordKind};
use std::collections::BTreeMap;

/// The transmissions of one message.
#[derive(Clone, Debug, Default)]
struct Attempts {
    is_original_lost: bool,
    /// The retransmissions that have not been lost.
    surviving: Vec<RecordId>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Retransmissions {
    /// The messages that were lost or retransmitted. A receive removes its message.
    attempts: BTreeMap<MessageId, Attempts>,
    /// For each receive whose original was lost, the retransmission that brought the message.
    by_arrival: BTreeMap<RecordId, RecordId>,
}

impl Retransmissions {
    pub(super) fn add_record(&mut self, run: &Run, id: RecordId) {
        let trace = run.trace();
        let record = run.trace().record(id);
        let Some(cause) = record.cause_id().map(|cause| trace.record(cause)) else {
            return;
        };
        match record.kind {
            RecordKind::Link if cause.kind == RecordKind::Send && cause.node == record.node => {
                let peer = run.link_peer(id);
                if let Some(message) = cause
                    .sent_messages()
                    .find(|&message| Some(trace.message(message).to) == peer)
                {
                    self.attempts.entry(message).or_default().surviving.push(id);
                }
            }
            RecordKind::Drop if let Some(message) = record.message_id() => {
                let attempts = self.attempts.entry(message).or_default();
                attempts.is_original_lost |= cause.kind == RecordKind::Send;
                attempts
                    .surviving
                    .retain(|&attempt| attempt != record.cause);
            }
            RecordKind::Receive => {
                let attempts = self.attempts.remove(&record.message);
                if let Some(attempts) = attempts
                    && attempts.is_original_lost
                    && let Some(&retransmission) = attempts.surviving.first()
                {
                    self.by_arrival.insert(id, retransmission);
                }
            }
            _ => {}
        }
    }

    /// The first retransmission that was not lost, if the original of a received message was.
    pub(crate) fn of_arrival(&self, receive: RecordId) -> Option<RecordId> {
        self.by_arrival.get(&receive).copied()
    }
}
