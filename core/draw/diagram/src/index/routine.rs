//! Detects routine traffic, which takes no room on the compressed axis: heartbeats, keep-alives,
//! the link layer.
//!
//! Each lab lists its routine messages; a reply is routine if the message it answers is. A lost
//! routine message is still shown if its receiver's next input is a non-routine timeout.

use crate::index::message_kinds::{LINK_LAYER, message_kind_of_record};
use lightcone_engine::Run;
use lightcone_trace::{MessageId, Record, RecordId, RecordKind};
use std::collections::BTreeSet;

/// Which records and messages are routine.
#[derive(Clone, Debug, Default)]
pub(crate) struct RoutineClassifier {
    /// Whether each record is routine, by record id.
    records: Vec<bool>,
    /// Whether each message is routine, by message id.
    messages: Vec<bool>,
    /// Routine messages whose loss caused a timeout.
    pub(super) missed: BTreeSet<MessageId>,
    /// Per process: whether its last input was routine.
    last_input_is_routine: Vec<bool>,
    /// Per process: the routine messages to it that were lost since its last input.
    lost: Vec<Vec<MessageId>>,
}

impl RoutineClassifier {
    /// Classifies the next record and returns whether it is routine.
    pub(super) fn add_record(&mut self, run: &Run, record: &Record) -> bool {
        let is_routine = self.classify(run, record);
        self.records.push(is_routine);
        self.track_inputs_and_losses(run, record, is_routine);
        is_routine
    }

    fn classify(&mut self, run: &Run, record: &Record) -> bool {
        let spec = run.scenario().lab.spec();
        match record.kind {
            RecordKind::Link | RecordKind::Violation => true,
            // While messages are held, the user chooses each timeout, so none is routine.
            RecordKind::Timeout if run.scenario().setup.is_holding_at(record.at_us) => false,
            RecordKind::Timeout => run
                .timer_of(record)
                .is_some_and(|timer| spec.diagram.routine_timers.contains(&timer)),
            RecordKind::Receive | RecordKind::Drop if let Some(message) = record.message_id() => {
                self.is_routine_message(message)
            }
            RecordKind::Send => self.classify_send(run, record),
            _ => message_kind_of_record(run, record)
                .is_some_and(|kind| kind == LINK_LAYER || spec.diagram.routine.contains(&kind)),
        }
    }

    /// Classifies the messages of a send and returns whether all are routine.
    fn classify_send(&mut self, run: &Run, send: &Record) -> bool {
        let spec = run.scenario().lab.spec();
        let is_held = run.scenario().setup.is_holding_at(send.at_us);
        let answers_routine = self
            .last_input_is_routine
            .get(usize::from(send.node))
            .copied()
            .unwrap_or_default();
        self.messages.extend(send.sent_messages().map(|message| {
            let kind = run.message_kind(message);
            !is_held
                && (spec.diagram.routine.contains(&kind)
                    || (answers_routine && spec.diagram.routine_replies.contains(&kind)))
        }));
        send.sent_messages()
            .all(|message| self.is_routine_message(message))
    }

    fn track_inputs_and_losses(&mut self, run: &Run, record: &Record, is_routine: bool) {
        let processes = run.names().len();
        self.last_input_is_routine.resize(processes, false);
        self.lost.resize(processes, Vec::new());
        // A loss is a record of the network, so look up the receiver in the message.
        if record.kind == RecordKind::Drop
            && is_routine
            && let Some(message) = record.message_id()
        {
            let to = usize::from(run.trace().message(message).to);
            self.lost[to].push(message);
        }
        if record.node_id().is_none() {
            return;
        }
        let node = usize::from(record.node);
        if matches!(record.kind, RecordKind::Receive | RecordKind::Timeout) {
            self.last_input_is_routine[node] = is_routine;
        }
        match record.kind {
            RecordKind::Timeout if !is_routine => self.missed.extend(self.lost[node].drain(..)),
            RecordKind::Receive | RecordKind::Timeout | RecordKind::Crash => {
                self.lost[node].clear()
            }
            _ => {}
        }
    }

    pub(crate) fn is_routine(&self, id: RecordId) -> bool {
        self.records.get(id as usize).copied().unwrap_or_default()
    }

    pub(crate) fn is_routine_message(&self, message: MessageId) -> bool {
        self.messages
            .get(message as usize)
            .copied()
            .unwrap_or_default()
    }
}
