//! What a program says about its own run.

use super::{Run, World};
use crate::story::handler_of;
use lightcone_base::format::replace_ids;
use lightcone_protocol::Narration;
use lightcone_trace::RecordId;

impl Run {
    /// What the handler that made a record has said with `narrate`.
    pub fn narrated_text(&self, id: RecordId) -> Option<String> {
        let sentences = &self.narration(id)?.sentences;
        (!sentences.is_empty()).then(|| self.with_display_names(&sentences.join(" ")))
    }

    /// That of the handler which made a record.
    pub(crate) fn narration(&self, id: RecordId) -> Option<&Narration> {
        handler_of(self.trace(), id).rev().find_map(|id| {
            let note = self.store.note(self.trace().record(id))?;
            self.store.machine.note_facts(note).narration
        })
    }

    /// What the program says about its state before the record `end`.
    pub(crate) fn closing_sentence(&self, end: RecordId) -> Option<String> {
        let ask = |world: &World| {
            // A seek may have been interrupted.
            let state = (world.record_count == end).then_some(&*world.protocol_state)?;
            let text = self
                .store
                .machine
                .closing_sentence(state, self.store.records(), end)?;
            Some(self.with_display_names(&text))
        };
        if self.head.record_count == end || !self.is_program() {
            return ask(&self.head);
        }
        if self.position() == end {
            return ask(self.cursor());
        }
        let mut fork = self.fork();
        fork.seek(end);
        ask(fork.cursor())
    }

    /// A program knows only the ids of its processes.
    pub(crate) fn with_display_names(&self, text: &str) -> String {
        replace_ids(text, |id| {
            let node = self.names().iter().position(|known| known == id)?;
            Some(&self.display_names()[node])
        })
    }
}
