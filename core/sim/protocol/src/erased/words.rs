//! The labels, facts and explanations of records.

use super::{DynState, RecordsView};
use crate::{MessageFacts, NoteFacts};
use lightcone_base::json::JsonObject;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{MessageId, NodeId, NoteId, RecordId, RecordKind};

/// A part of [`DynProtocol`](super::DynProtocol).
pub trait DynWords {
    /// What people read for each process. Explanations, hints, episodes, fields and views use
    /// these.
    fn display_names(&self) -> &[String];
    /// Violations get the names only in states that are created afterwards.
    fn set_display_names(&mut self, names: Vec<String>);
    /// Returns a message's label and writes its fields to `data`.
    fn describe_message(&self, message: MessageId, data: &mut JsonObject) -> String;
    /// Writes a note's fields to `data` and returns its label, if it has one.
    fn describe_note(
        &self,
        kind: RecordKind,
        note: NoteId,
        data: &mut JsonObject,
    ) -> Option<String>;
    /// The label of [`DynWords::describe_message`], with display names.
    fn display_message_label(&self, message: MessageId) -> String;
    /// The label of [`DynWords::describe_note`], with display names.
    fn display_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String>;
    /// Like [`DynWords::display_message_label`], with the user's text in quotes.
    fn quoted_message_label(&self, message: MessageId) -> String;
    /// Like [`DynWords::display_note_label`], with the user's text in quotes.
    fn quoted_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String>;
    fn message_facts(&self, message: MessageId) -> MessageFacts;
    fn note_facts(&self, note: NoteId) -> NoteFacts<'_>;
    /// See [`Presentation::message_payloads`](crate::Presentation::message_payloads).
    fn message_payloads(&self, message: MessageId) -> Vec<String>;
    /// Offsets the observer's stamp by the initial values of the lab's clocks.
    fn observed(&self, node: NodeId, stamp: Vec<u32>) -> Vec<u32>;
    /// See [`Extensions::clock_from_past`](crate::Extensions::clock_from_past).
    fn clock_from_past(
        &self,
        records: RecordsView<'_>,
        id: RecordId,
    ) -> Option<(Vec<u32>, Vec<u32>)>;
    /// An explanation of an event's outcome, and a literature reference.
    fn why(&self, kind: RecordKind, node: NodeId, note: NoteId) -> Option<(String, &'static str)>;
    /// See [`Presentation::explain_event`](crate::Presentation::explain_event).
    fn explain(&self, records: RecordsView<'_>, id: RecordId) -> Option<Explanation>;
    /// Answers a question about `protocol_state`, the state after record `id`.
    fn answer(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        id: RecordId,
        question: Question,
    ) -> Option<Explanation>;
}
