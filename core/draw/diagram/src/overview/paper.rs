//! What a plan for paper adds and leaves out, so that the drawing and the sentences agree.

use super::losses::explaining_losses;
use super::{OverviewPlan, StepDetail};
use crate::DiagramIndex;
use lightcone_engine::Run;
use lightcone_engine::story::StoryStep;
use lightcone_protocol::episodes::Prominence;
use lightcone_trace::causality::{happened_before, step_input};
use lightcone_trace::hints::Stroke;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A server may ask others before it replies. Its request is looked for this many messages back.
const HOPS_MAX: usize = 6;

impl OverviewPlan {
    pub(super) fn add_what_sentences_need(&mut self, run: &Run, index: &DiagramIndex) {
        let story = Arc::clone(&self.story);
        self.messages.sort_unstable();
        let landmarks = index.landmarks().iter().map(|&id| run.trace().record(id));
        let asking = landmarks.filter(|record| record.kind == RecordKind::Request);
        let clients = BTreeSet::from_iter(asking.map(|record| record.node));

        let mut requests = Vec::new();
        let mut replies = Vec::new();
        for (position, step) in story.steps.iter().enumerate() {
            if self.sections[position].detail == StepDetail::Folded {
                self.sections[position].members = self.members_of(run, step);
            } else {
                requests.extend(self.undrawn_requests(run, index, step));
                replies.extend(self.undrawn_replies(run, step, &clients));
            }
        }
        for message in replies {
            self.add_message(run, message);
        }
        requests.extend(self.requests_of_replies(run, index, &clients));
        for message in requests {
            self.add_message(run, message);
        }

        for (step, loss) in explaining_losses(run, &story) {
            let lost = run.trace().record(loss);
            self.records.push(loss);
            self.add_message(run, lost.message);
            let first_cause = &mut self.sections[step].first_cause;
            *first_cause = Some(first_cause.map_or(lost.cause, |send| send.min(lost.cause)));
        }
        self.add_ends_of_messages(run, index);
    }

    fn add_message(&mut self, run: &Run, message: MessageId) {
        self.records.push(run.trace().message(message).send);
        self.messages.push(message);
    }

    /// The processes that handle an input in one of a step's episodes.
    fn members_of(&self, run: &Run, step: &StoryStep) -> Vec<NodeId> {
        use RecordKind::{Receive, Request, Timeout};
        let episodes = BTreeSet::from_iter(step.episodes.iter().copied());
        let mut members = BTreeSet::new();
        for id in step.first..=step.told_until {
            let record = run.trace().record(id);
            let owner = self.story.log.owner(id);
            if matches!(record.kind, Receive | Request | Timeout)
                && owner.is_some_and(|owner| episodes.contains(&owner))
            {
                members.insert(record.node);
            }
        }
        Vec::from_iter(members)
    }

    /// The messages with which a step's clients ask for something, if the step draws no other
    /// message of theirs.
    fn undrawn_requests(
        &self,
        run: &Run,
        index: &DiagramIndex,
        step: &StoryStep,
    ) -> Vec<MessageId> {
        let trace = run.trace();
        let log = &self.story.log;
        let mut requests = Vec::new();
        for clause in &step.clauses {
            let Some(episode) = log.owner(clause.record).map(|owner| log.episode(owner)) else {
                continue;
            };
            let record = trace.record(clause.record);
            let is_clients = episode
                .request
                .is_some_and(|id| trace.record(id).node == record.node);
            let is_bar = self.bar_of(clause.record).is_some()
                && self.detail_at(clause.record, Some(episode)) == Some(StepDetail::Bars);
            if !is_clients
                || is_bar
                || !matches!(record.kind, RecordKind::Request | RecordKind::Send)
            {
                continue;
            }

            let sends = (clause.record..=step.told_until.max(clause.record)).filter(|&id| {
                let send = trace.record(id);
                send.kind == RecordKind::Send
                    && send.node == record.node
                    && log.owner(id) == log.owner(clause.record)
            });
            let mut sent = sends
                .clone()
                .flat_map(|id| trace.record(id).sent_messages());
            if sent.any(|message| self.shows_message(message)) {
                continue;
            }
            let mut own =
                sends.filter(|&id| id == clause.record || !index.is_bookkeeping(trace, id));
            if let Some(send) = own.next().map(|id| trace.record(id))
                && send.at_us == record.at_us
            {
                requests.extend(send.sent_messages());
            }
        }
        requests
    }

    /// The replies that change a client's state, if the step draws no other message to that client.
    fn undrawn_replies(
        &self,
        run: &Run,
        step: &StoryStep,
        clients: &BTreeSet<NodeId>,
    ) -> Vec<MessageId> {
        let trace = run.trace();
        let mut replies = Vec::new();
        for clause in &step.clauses {
            let record = trace.record(clause.record);
            let is_clients_change =
                record.kind == RecordKind::State && clients.contains(&record.node);
            if !is_clients_change || self.bar_of(clause.record).is_some() {
                continue;
            }
            let is_receive = |id: &RecordId| {
                trace.record(*id).kind == RecordKind::Receive
                    && trace.record(*id).node == record.node
            };
            let mut earlier = (step.first..clause.record).filter(is_receive);
            if !earlier.any(|id| self.shows_message(trace.record(id).message))
                && let Some(input) = step_input(trace, clause.record).filter(is_receive)
            {
                replies.push(trace.record(input).message);
            }
        }
        replies
    }

    fn requests_of_replies(
        &self,
        run: &Run,
        index: &DiagramIndex,
        clients: &BTreeSet<NodeId>,
    ) -> Vec<MessageId> {
        let trace = run.trace();
        let log = &self.story.log;
        let receive_before = |send: RecordId| {
            step_input(trace, send).filter(|&id| trace.record(id).kind == RecordKind::Receive)
        };

        let mut found = Vec::new();
        for &id in &self.messages {
            let reply = trace.message(id);
            // A client's next request also follows a message, but does not answer it.
            let hops = match (clients.contains(&reply.from), is_faint(index, id)) {
                (false, _) => HOPS_MAX,
                (true, true) => 1,
                (true, false) => continue,
            };
            let earlier = |&receive: &RecordId| receive_before(trace.record(receive).cause);
            let mut chain = std::iter::successors(receive_before(reply.send), earlier).take(hops);
            let sender = |receive: RecordId| trace.message(trace.record(receive).message).from;
            if let Some(receive) = chain.find(|&receive| sender(receive) == reply.to)
                && log.owner(receive) == log.owner(reply.send)
                && self.fold_at(receive).is_none()
            {
                found.push(trace.record(receive).message);
            }
        }
        found
    }

    /// A message that is drawn gets its end, even if that lies in a step that does not tell it.
    fn add_ends_of_messages(&mut self, run: &Run, index: &DiagramIndex) {
        let drawn = BTreeSet::from_iter(self.records.iter().copied());
        for &message in &self.messages {
            let ends = Vec::from_iter(index.ends_of(run.trace(), message));
            if !ends.iter().any(|end| drawn.contains(end)) {
                let is_receive =
                    |end: &&RecordId| run.trace().record(**end).kind == RecordKind::Receive;
                self.records
                    .extend(ends.iter().find(is_receive).or(ends.first()));
            }
        }
    }

    /// Whether no sentence needs a minor message: it only shares its send with one that matters, or
    /// it arrives in a later step and changes nothing there.
    pub(super) fn is_stray(&self, run: &Run, index: &DiagramIndex, message: MessageId) -> bool {
        let is_bookkeeping = |message: MessageId| {
            let hint = index.hints.message(message);
            hint.is_some_and(|hint| hint.bookkeeping.is_some())
        };
        if !is_bookkeeping(message) && !is_faint(index, message) {
            return false;
        }
        let Some(end) = index.ends_of(run.trace(), message).next() else {
            return false;
        };
        if self
            .story
            .log
            .prominence(end)
            .max(self.prominence_in_text(end))
            > Prominence::Ordinary
        {
            return false;
        }

        let send = run.trace().message(message).send;
        let is_passenger = is_bookkeeping(message)
            && !run.trace().record(send).sent_messages().all(is_bookkeeping);
        let is_late = self.story.step_at(send) != self.story.step_at(end)
            && self.prominence(run, send) == Prominence::Ordinary;
        is_passenger || is_late
    }

    /// Whether a send, a receive or a loss is part of a round, but the step of its send does not
    /// tell that round, or the send does not lead to its outcome.
    pub(super) fn is_aside(&self, run: &Run, id: RecordId) -> bool {
        let record = run.trace().record(id);
        let send = match record.message_id() {
            Some(message) if record.kind != RecordKind::Send => run.trace().message(message).send,
            _ => id,
        };
        let log = &self.story.log;
        let Some(owner) = log
            .owner(send)
            .filter(|owner| log.episode(*owner).round.is_some())
        else {
            return false;
        };
        let round = log.episode(owner);
        let step = self.story.step_at(send).map(|step| &self.story.steps[step]);
        let is_told = step.is_some_and(|step| step.episodes.contains(&owner));
        let is_undecided = round.deciding == round.first;
        let leads_to_outcome = [round.deciding, round.end]
            .into_iter()
            .any(|outcome| send == outcome || happened_before(run.trace(), send, outcome));
        let matters_to_round = is_undecided || leads_to_outcome;
        !is_told || !matters_to_round
    }
}

fn is_faint(index: &DiagramIndex, message: MessageId) -> bool {
    let hint = index.hints.message(message);
    hint.is_some_and(|hint| hint.stroke == Stroke::Faint)
}
