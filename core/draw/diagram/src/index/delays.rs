//! The messages that an action has delayed.

use crate::index::DiagramIndex;
use lightcone_engine::Run;
use lightcone_engine::story::is_drawing;
use lightcone_trace::{Action, MessageChange, MessageId, MessageSelector, RecordId, RecordKind};

/// With more delays than this, they are the run's schedule, and none of them stands out.
const DELAYS_MAX: usize = 8;

#[derive(Clone, Debug, Default)]
pub(super) struct Delays {
    /// The delayed messages, each with the number of its copy.
    messages: Vec<(MessageId, u16)>,
    /// The number of messages that the indexed records have sent.
    sent_count: MessageId,
    /// In a drawing, no message is late.
    is_drawing: bool,
}

impl Delays {
    pub(super) fn add_record(&mut self, run: &Run, id: RecordId) {
        let trace = run.trace();
        let record = run.trace().record(id);
        self.sent_count = self.sent_count.max(record.sent_messages().end);
        if record.kind != RecordKind::Act || self.messages.len() > DELAYS_MAX {
            return;
        }
        let Some(&Action::Message {
            which,
            surgery: MessageChange::DeliverIn(wait_us),
        }) = run.action_of(id)
        else {
            return;
        };
        let (message, copy) = match which {
            MessageSelector::Id(message) => (message, 1),
            MessageSelector::Copy(message, copy) => (message, copy),
            MessageSelector::OnLink { from, to, n } => {
                let found = (0..self.sent_count).rfind(|&message| {
                    let sent = trace.message(message);
                    (sent.from, sent.to, sent.n) == (from, to, n)
                });
                (found.expect("a rescheduled message has been sent"), 1)
            }
        };
        // An action replaces any earlier one on the same copy. It counts as a delay only if the
        // message now arrives later than it was due.
        self.messages.retain(|known| *known != (message, copy));
        if message < self.sent_count && record.at_us + wait_us > trace.message(message).due_us {
            self.messages.push((message, copy));
            self.is_drawing = is_drawing(run.scenario());
        }
    }
}

impl DiagramIndex {
    /// The delayed messages that stand out, each with the number of its copy.
    pub(crate) fn delayed(&self) -> &[(MessageId, u16)] {
        match &self.delays.messages {
            messages if messages.len() > DELAYS_MAX || self.delays.is_drawing => &[],
            messages => messages,
        }
    }
}
