//! Implements [`DynWords`] for any lab.

use super::ProtocolAdapter;
use crate::erased::DynWords;
use crate::erased::{DynState, RecordsView};
use crate::{Context, PastSearch, Presentation};
use crate::{MessageFacts, NoteFacts};
use lightcone_base::json::JsonObject;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{MessageId, NodeId, NoteId, RecordId, RecordKind};

impl<P: Presentation> DynWords for ProtocolAdapter<P> {
    fn display_names(&self) -> &[String] {
        &self.display_ctx().names
    }

    fn set_display_names(&mut self, names: Vec<String>) {
        self.named_ctx = (names != self.ctx.names).then(|| Context {
            names,
            ..self.ctx.clone()
        });
        self.sentence_ctx.take();
    }

    fn describe_message(&self, message: MessageId, data: &mut JsonObject) -> String {
        P::describe_message(&self.ctx, self.message(message), data)
    }

    fn describe_note(
        &self,
        kind: RecordKind,
        note: NoteId,
        data: &mut JsonObject,
    ) -> Option<String> {
        P::describe_note(&self.ctx, kind, self.note(note), data)
    }

    fn display_message_label(&self, message: MessageId) -> String {
        P::describe_message(
            self.display_ctx(),
            self.message(message),
            &mut JsonObject::new(),
        )
    }

    fn display_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String> {
        P::describe_note(
            self.display_ctx(),
            kind,
            self.note(note),
            &mut JsonObject::new(),
        )
    }

    fn quoted_message_label(&self, message: MessageId) -> String {
        P::describe_message(
            self.sentence_ctx(),
            self.message(message),
            &mut JsonObject::new(),
        )
    }

    fn quoted_note_label(&self, kind: RecordKind, note: NoteId) -> Option<String> {
        P::describe_note(
            self.sentence_ctx(),
            kind,
            self.note(note),
            &mut JsonObject::new(),
        )
    }

    fn message_facts(&self, message: MessageId) -> MessageFacts {
        P::message_facts(self.message(message))
    }

    fn note_facts(&self, note: NoteId) -> NoteFacts<'_> {
        P::note_facts(self.note(note))
    }

    fn message_payloads(&self, message: MessageId) -> Vec<String> {
        P::message_payloads(&self.ctx, self.message(message))
    }

    fn observed(&self, node: NodeId, stamp: Vec<u32>) -> Vec<u32> {
        (P::EXTENSIONS.offset_stamp)(&self.ctx, node, stamp)
    }

    fn clock_from_past(
        &self,
        records: RecordsView<'_>,
        id: RecordId,
    ) -> Option<(Vec<u32>, Vec<u32>)> {
        (P::EXTENSIONS.clock_from_past)(&PastSearch {
            ctx: &self.ctx,
            id,
            typed_trace: &self.history(records),
        })
    }

    fn why(&self, kind: RecordKind, node: NodeId, note: NoteId) -> Option<(String, &'static str)> {
        P::rule_for_event(self.display_ctx(), kind, node, self.note(note))
    }

    fn explain(&self, records: RecordsView<'_>, id: RecordId) -> Option<Explanation> {
        P::explain_event(&PastSearch {
            ctx: self.display_ctx(),
            id,
            typed_trace: &self.history(records),
        })
    }

    fn answer(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        id: RecordId,
        question: Question,
    ) -> Option<Explanation> {
        P::explain_panel_item(
            &PastSearch {
                ctx: self.display_ctx(),
                id,
                typed_trace: &self.history(records),
            },
            &Self::process_views(protocol_state),
            question,
        )
    }
}
