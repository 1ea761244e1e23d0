//! Answers "Why?". The lab explains its protocol, and this module explains the network.

use super::Run;
use lightcone_base::format::format_ms;
use lightcone_trace::causality::{related_message, step_input};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{DropReason, LAYER_LINK, RecordId, RecordKind, drop_reason};

impl Run {
    /// Why something waits, or is rejected, elected or lost, at a record; `None` for ordinary
    /// records. May search the whole past.
    pub fn explain(&self, id: RecordId) -> Option<Explanation> {
        let record = self.trace().record(id);
        if let Some(violation) = self.store.violation(record) {
            let arrows: Vec<_> = self
                .shown_records(id, violation)
                .iter()
                .rev()
                .map(|&event| related_message(self.trace(), event))
                .collect();
            return Some(Explanation::new(
                id,
                self.explain_violation(violation),
                &arrows,
            ));
        }
        match record.kind {
            RecordKind::Drop => Some(self.explain_loss(id)),
            RecordKind::Link => None,
            _ if record.node_id().is_none() => None,
            _ => self
                .lab_explanation(id)
                .or_else(|| self.explain_rejection(id))
                .or_else(|| self.explain_pause_delay(id)),
        }
    }

    /// Answers a question from the [`views`](Run::views) or [`panels`](Run::panels) at the cursor.
    pub fn explain_panel_item(&self, question: Question) -> Option<Explanation> {
        let last = self.position().checked_sub(1)?;
        if usize::from(question.node) >= self.names().len() {
            return None;
        }
        self.store.machine.answer(
            &*self.cursor().protocol_state,
            self.store.records(),
            last,
            question,
        )
    }

    fn lab_explanation(&self, id: RecordId) -> Option<Explanation> {
        self.store.machine.explain(self.store.records(), id)
    }

    /// For the reply to a rejected message: why it was rejected.
    fn explain_rejection(&self, id: RecordId) -> Option<Explanation> {
        let trace = self.trace();
        let has_message = matches!(
            trace.record(id).kind,
            RecordKind::Send | RecordKind::Receive | RecordKind::Reply
        );
        let reply = related_message(trace, id)?;
        if !has_message {
            return None;
        }
        let send = trace.message(reply).send;
        let input = step_input(trace, send)?;
        if trace.message(related_message(trace, input)?).from != trace.message(reply).to {
            return None;
        }
        let step =
            (input..send).filter(|&other| trace.record(other).node == trace.record(send).node);
        let found = step
            .filter_map(|other| self.lab_explanation(other))
            .find(|found| found.rejection)?;
        Some(found.with_arrow(reply).at(Some(id)))
    }

    /// For a message that waited for a paused process.
    fn explain_pause_delay(&self, id: RecordId) -> Option<Explanation> {
        let trace = self.trace();
        let record = self.trace().record(id);
        let is_late = record.kind == RecordKind::Receive
            && trace.message(record.message).due_us < record.at_us;
        if !is_late {
            return None;
        }

        // The pause is the cause if the process resumed earlier in the same instant.
        let is_resume = |other| {
            let other = trace.record(other);
            other.kind == RecordKind::Resume && other.node == record.node
        };
        if !(trace.first_at(record.at_us)..id).any(is_resume) {
            return None;
        }

        let name = &self.display_names()[usize::from(record.node)];
        let until = format_ms(record.at_us);
        let sentence = format!("The message had to wait because {name} was paused until {until}.");
        Some(Explanation::new(id, sentence, &[Some(record.message)]))
    }

    fn explain_loss(&self, id: RecordId) -> Explanation {
        let trace = self.trace();
        let record = self.trace().record(id);
        let message = record.message_id();
        let sender = trace.record(record.cause).node;
        let receiver = message
            .map(|message| trace.message(message).to)
            .or_else(|| self.link_peer(record.cause));
        let from = &self.display_names()[usize::from(sender)];
        let to = receiver.map_or("its receiver", |node| {
            &self.display_names()[usize::from(node)]
        });
        let reason = match drop_reason(record) {
            DropReason::Loss => "this link loses messages at random".into(),
            DropReason::Partition => {
                format!("a partition or a blocked link separates {from} from {to}")
            }
            DropReason::Crashed => format!("{to} is down when it arrives"),
            DropReason::Act => "an action in this run drops it".into(),
        };
        let resent = message.is_some() && record.code & LAYER_LINK != 0;
        let consequence = if resent {
            ", so the link layer has to send it again"
        } else {
            ""
        };
        let subject = if message.is_some() {
            "message"
        } else {
            "link-layer acknowledgement"
        };
        let triggering_message = message.and_then(|message| {
            related_message(trace, step_input(trace, trace.message(message).send)?)
        });
        Explanation::new(
            id,
            format!("{from}'s {subject} to {to} is lost because {reason}{consequence}."),
            &[message, triggering_message],
        )
    }
}
