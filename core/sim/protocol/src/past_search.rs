//! Searches a run's past for the messages that explain an event or a state.

use crate::{Context, Presentation, TypedTrace};
use lightcone_trace::causality::{receive_or_drop_record, related_message};
use lightcone_trace::explanation::{Explanation, first_sentence};
use lightcone_trace::{
    DropReason, Message, MessageId, NodeId, Record, RecordId, RecordKind, drop_reason,
};

/// Selects messages by their envelope and content. A trait object, so that each search is compiled
/// once per lab.
pub type MessageFilter<'a, M> = &'a dyn Fn(&Message, &M) -> bool;

/// A run up to and including one record. All searches go from that record backwards.
#[derive(Clone, Copy, Debug)]
pub struct PastSearch<'a, P: Presentation> {
    pub ctx: &'a Context<P>,
    /// The record to explain, or the last one before the cursor.
    pub id: RecordId,
    pub(crate) typed_trace: &'a TypedTrace<'a, P>,
}

impl<'a, P: Presentation> PastSearch<'a, P> {
    /// The same run up to another record.
    pub fn until(&self, id: RecordId) -> Self {
        PastSearch { id, ..*self }
    }

    /// The record `id`.
    pub fn record(&self) -> &'a Record {
        self.typed_trace.trace.record(self.id)
    }

    /// The record's note.
    pub fn note(&self) -> Option<&'a P::Note> {
        self.typed_trace.note(self.record())
    }

    /// The message that the record sends or receives, or whose arrival led to it.
    pub fn arrow(&self) -> Option<MessageId> {
        related_message(self.typed_trace.trace, self.id)
    }

    /// A message's envelope and content.
    pub fn message(&self, id: MessageId) -> (&'a Message, &'a P::Message) {
        (
            self.typed_trace.trace.message(id),
            self.typed_trace.messages.at(id as usize),
        )
    }

    fn records(&self) -> impl Iterator<Item = (RecordId, &'a Record)> + use<'a, P> {
        let trace = self.typed_trace.trace;
        (trace.first()..=self.id)
            .rev()
            .map(move |id| (id, trace.record(id)))
    }

    /// All notes with their records and processes, newest first.
    pub fn notes(&self) -> impl Iterator<Item = (RecordId, NodeId, &'a P::Note)> + use<'a, P> {
        let typed_trace = self.typed_trace;
        self.records()
            .filter_map(move |(id, record)| Some((id, record.node, typed_trace.note(record)?)))
    }

    /// The newest record of a process with such a note.
    pub fn last_note(&self, node: NodeId, filter: &dyn Fn(&P::Note) -> bool) -> Option<RecordId> {
        self.notes()
            .find(|(_, note_node, note)| *note_node == node && filter(note))
            .map(|(id, ..)| id)
    }

    /// The record of a process's latest crash.
    pub fn last_crash(&self, node: NodeId) -> Option<RecordId> {
        self.records()
            .find(|(_, record)| (record.kind, record.node) == (RecordKind::Crash, node))
            .map(|(id, _)| id)
    }

    /// All messages sent, newest first.
    pub fn messages(&self) -> impl Iterator<Item = MessageId> + use<'a, P> {
        let all = &self.typed_trace.trace.messages;
        (all.first_position() as MessageId
            ..all.partition_point(|message| message.send <= self.id) as MessageId)
            .rev()
    }

    fn message_matches(&self, id: MessageId, filter: MessageFilter<'_, P::Message>) -> bool {
        let (envelope, content) = self.message(id);
        filter(envelope, content)
    }

    /// The last such message that was sent.
    pub fn last_sent(&self, filter: MessageFilter<'_, P::Message>) -> Option<MessageId> {
        self.messages().find(|&id| self.message_matches(id, filter))
    }

    /// The last such message that was received.
    pub fn last_received(&self, filter: MessageFilter<'_, P::Message>) -> Option<MessageId> {
        let receives = self
            .records()
            .filter(|(_, record)| record.kind == RecordKind::Receive);
        receives
            .map(|(_, record)| record.message)
            .find(|&id| self.message_matches(id, filter))
    }

    /// The record that first received a message.
    pub fn arrival(&self, message: Option<MessageId>) -> Option<RecordId> {
        receive_or_drop_record(self.typed_trace.trace, message?, self.id + 1)
            .filter(|&id| self.typed_trace.trace.record(id).kind == RecordKind::Receive)
    }

    /// What has become of a message, as the end of a sentence: "is still in transit".
    pub fn delivery_status(&self, message: Option<MessageId>) -> String {
        let Some(message) = message else {
            return "has not been sent".into();
        };
        let trace = self.typed_trace.trace;
        let to = self.message(message).0.to;
        let name = self.ctx.name(to);
        let Some(end) =
            receive_or_drop_record(trace, message, self.id + 1).map(|id| trace.record(id))
        else {
            let mut kinds = self
                .records()
                .filter(|(_, record)| record.node == to)
                .map(|(_, record)| record.kind);
            return match kinds.find(|kind| {
                kind.ticks()
                    || matches!(
                        kind,
                        RecordKind::Pause | RecordKind::Resume | RecordKind::Crash
                    )
            }) {
                Some(RecordKind::Pause) => format!("cannot be received while {name} is paused"),
                _ => "is still in transit".into(),
            };
        };
        if end.kind == RecordKind::Receive {
            return "has arrived".into();
        }
        match drop_reason(end) {
            DropReason::Crashed => format!("was lost while {name} was down"),
            DropReason::Partition => "was lost in a partition".into(),
            DropReason::Loss | DropReason::Act => "was lost".into(),
        }
    }

    /// An explanation of the record. List the most important arrows first.
    pub fn explanation(&self, sentence: String, arrows: &[Option<MessageId>]) -> Explanation {
        Explanation::new(self.id, sentence, arrows)
    }

    /// An explanation with the first sentence of the record's [`Presentation::why`].
    pub fn rule_explanation(&self, arrows: &[Option<MessageId>]) -> Option<Explanation> {
        let (text, _) = P::rule_for_event(
            self.ctx,
            self.record().kind,
            self.record().node,
            self.note()?,
        )?;
        Some(self.explanation(first_sentence(&text).into(), arrows))
    }
}
