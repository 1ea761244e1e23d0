//! Decides for each message and each record whether it is drawn.

use super::Drawing;
use crate::index::changes_status;
use crate::index::message_kinds::{LINK_LAYER, listed_kind};
use lightcone_trace::{MessageId, Record, RecordId, RecordKind};
use std::ops::Range;

impl Drawing<'_> {
    /// The first rule that applies decides.
    pub(crate) fn shows_message(&self, id: MessageId) -> bool {
        let message = self.trace.message(id);
        // Even a pinned message needs a lane at each end.
        let [Some(from), Some(to)] = [message.from, message.to].map(|end| self.lanes.of_node(end))
        else {
            return false;
        };
        let is_within_group = from == to && message.from != message.to;

        if self.is_hidden_by_user(id) && !self.pointer.evidence.contains(&id) {
            return false;
        }
        if self.is_shown_message(id) && !is_within_group {
            return true;
        }
        if self.fold_of(id).is_some() && from != to {
            return false;
        }
        if self.pinned_messages.binary_search(&id).is_ok() {
            return true;
        }
        let hidden = &self.selection.hidden;
        let hides_some_kinds = hidden.iter().any(|kind| *kind != LINK_LAYER);
        if is_within_group || (hides_some_kinds && hidden.contains(&self.run.message_kind(id))) {
            return false;
        }
        if self.causes.contains(&id) {
            return true;
        }

        // A plan has already chosen its messages, so the rules of a summary do not apply.
        if let Some(plan) = self.plan {
            return plan.shows_message(id);
        }
        let is_bookkeeping = self.selection.folded && self.index.hints.is_hidden(id);
        !is_bookkeeping || self.is_in_tail(id) || self.index.hidden_causes.contains(&id)
    }

    pub(super) fn is_hidden_by_user(&self, id: MessageId) -> bool {
        let overrides = &self.selection.overrides;
        let is_of_hidden_kind = || {
            overrides.hides_kind(listed_kind(self.run, self.index, id))
                || overrides.hides_kind(self.run.message_kind(id))
        };
        overrides.hidden_messages.contains_key(&id)
            || (!overrides.hidden_kinds.is_empty() && is_of_hidden_kind())
    }

    /// Whether a record is the request for a message that the user has hidden. A mark for it would look
    /// like a local event.
    pub(super) fn asks_for_hidden_message(&self, id: RecordId, step: &Range<RecordId>) -> bool {
        let mut sent = step
            .clone()
            .flat_map(|id| self.trace.record(id).sent_messages());
        self.trace.record(id).kind == RecordKind::Request
            && sent.any(|message| self.is_hidden_by_user(message))
    }

    fn is_shown_message(&self, id: MessageId) -> bool {
        let overrides = &self.selection.overrides;
        !overrides.shown_kinds.is_empty()
            && overrides.shows_kind(listed_kind(self.run, self.index, id))
    }

    /// Whether the user has asked for the kind of a record that is no message.
    pub(super) fn is_shown_event(&self, id: RecordId) -> bool {
        let overrides = &self.selection.overrides;
        !overrides.shown_kinds.is_empty()
            && self
                .kind_of_event(id)
                .is_some_and(|kind| overrides.shows_kind(kind))
    }

    /// Adds what the user has asked for to the candidates of a plan.
    pub(super) fn add_shown_kinds(&mut self) {
        if self.plan.is_none() || self.selection.overrides.shown_kinds.is_empty() {
            return;
        }
        let Drawing { trace, index, .. } = *self;
        for id in self.records.clone() {
            if self.is_shown_event(id) {
                self.additions.push(id);
            }
            let record = trace.record(id);
            let received = record
                .message_id()
                .filter(|_| record.kind == RecordKind::Receive);
            for message in record.sent_messages().chain(received) {
                if self.is_shown_message(message) {
                    self.additions.push(trace.message(message).send);
                    self.additions.extend(index.ends_of(trace, message));
                }
            }
        }
    }

    /// Whether a record is drawn for its own sake. If it is not, it may still get a mark from
    /// [`Self::place_unmarked`].
    pub(super) fn shows_record(&self, id: RecordId, record: &Record) -> bool {
        match record.kind {
            RecordKind::Send => record.sent_messages().any(|id| self.shows_message(id)),
            _ if self.is_left_out(id) => false,
            _ if self.is_shown_event(id) => true,
            RecordKind::Receive => self.shows_message(record.message),
            RecordKind::Link => !self.selection.hidden.contains(&LINK_LAYER) || self.is_pinned(id),
            _ if !self.selection.folded => true,
            RecordKind::Local | RecordKind::Deliver => {
                (self.is_pinned(id) && record.kind.ticks())
                    || self.index.hints.bookkeeping(id).is_none()
            }
            RecordKind::State => {
                // Without hints or bands, nothing else would show a change of state.
                let is_plain = !self.index.hints.is_from_lab() && self.trace.bands.is_empty();
                is_plain && self.run.scenario().lab.spec().diagram.mark_states
            }
            kind => changes_status(kind),
        }
    }
}
