//! The state that a cache loses in a crash.

use super::{CacheState, PendingRequest, SentResponse, blank_change};
use crate::protocol::note::{ChangeCause, LineChange};
use crate::protocol::{Line, LineContent, Note, SnoopResponse};
use lightcone_coherence::{LineState, Transaction};
use std::collections::BTreeMap;
use std::rc::Rc;

impl CacheState {
    /// Notes for the lines lost in a crash. Changes in `unrecorded` never reached the trace, so
    /// they are undone first.
    pub(crate) fn lost_state(&self, unrecorded: &[&Note]) -> Vec<Note> {
        let mut lines: BTreeMap<Line, (LineState, LineContent)> = BTreeMap::new();
        for (set, ways) in self.lines.sets().enumerate() {
            for way in ways.iter().filter(|way| way.state.is_valid()) {
                let name = Rc::clone(&way.key);
                lines.insert(Line { name, set }, (way.state, way.value.clone()));
            }
        }

        // Undo the unrecorded changes, newest first.
        let mut response_was_sent = true;
        for note in unrecorded.iter().rev() {
            match note {
                Note::Changed(change) => {
                    lines.insert(change.line.clone(), (change.from, change.before.clone()));
                    response_was_sent &= !change.flushed && !change.supplied_dirty;
                }
                // A write hit without a state change has no `Changed` note.
                Note::Served(served) if served.is_write && !served.write_recorded => {
                    if let (Some((_, content)), Some(before)) =
                        (lines.get_mut(&served.line), &served.before)
                    {
                        *content = before.clone();
                    }
                }
                _ => {}
            }
        }

        let mut notes = Vec::new();
        for (line, (from, content)) in lines {
            if !from.is_valid() {
                continue;
            }
            // A pending write-back may still reach memory.
            let is_write_back =
                |p: &PendingRequest| p.transaction == Transaction::WriteBack && p.line == line;
            let in_doubt = self.pending.as_ref().is_some_and(is_write_back);
            let change = LineChange {
                line,
                from,
                to: LineState::I,
                in_doubt,
                ..blank_change(ChangeCause::Crash, content)
            };
            notes.push(Note::Changed(Box::new(change)));
        }

        // A dirty line in the response to the latest transaction may or may not reach the bus.
        if let Some(SentResponse {
            txn,
            line,
            response:
                SnoopResponse {
                    content: Some(content),
                    flush,
                    ..
                },
        }) = &self.last_response
            && (*flush || self.dirty_handover_txn == Some(*txn))
            && response_was_sent
            && *txn == self.highest_txn
        {
            notes.push(Note::Doubt {
                line: line.clone(),
                txn: *txn,
                content: content.clone(),
            });
        }
        notes
    }
}
