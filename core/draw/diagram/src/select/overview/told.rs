//! Selects what the steps of an overview tell, and adds all its causes.

use super::{OverviewPlan, StepDetail};
use crate::index::DiagramIndex;
use crate::index::causes::{send_of, trigger_of};
use crate::index::folding::{Unfolded, round_trip_of};
use lightcone_engine::Run;
use lightcone_engine::story::handler_of;
use lightcone_protocol::episodes::{Episode, EpisodeId, Prominence};
use lightcone_trace::causality::{happened_before, step_input};
use lightcone_trace::hints::Stroke;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind, Trace};
use std::collections::{BTreeMap, BTreeSet};

/// How a selected message may be drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Form {
    /// Nothing depends on it, but it is drawn unless a bar stands for the rest of its multicast.
    Copy,
    ArrowOrBar,
    Arrow,
}

pub(super) struct Told<'a> {
    pub(super) run: &'a Run,
    pub(super) trace: &'a Trace,
    pub(super) index: &'a DiagramIndex,
    /// It has its sections, but nothing to draw yet.
    pub(super) plan: &'a OverviewPlan,
    /// The receives and losses of the selected messages.
    pub(super) ends: BTreeMap<RecordId, Form>,
    /// The selected messages that have no end.
    pub(super) unreceived: BTreeSet<MessageId>,
    /// The selected records that are no part of a message.
    pub(super) events: BTreeSet<RecordId>,
    /// Selected records whose causes have not been added yet.
    pending: Vec<RecordId>,
    /// The receives of each episode at each process that no effect has asked for yet, in order.
    unclaimed: BTreeMap<(EpisodeId, NodeId), Vec<RecordId>>,
}

impl<'a> Told<'a> {
    /// The `kept` records are selected whatever the detail of their steps.
    pub(super) fn new(
        run: &'a Run,
        index: &'a DiagramIndex,
        plan: &'a OverviewPlan,
        kept: &[RecordId],
    ) -> Told<'a> {
        let mut told = Told {
            run,
            trace: run.trace(),
            index,
            plan,
            ends: BTreeMap::new(),
            unreceived: BTreeSet::new(),
            events: BTreeSet::new(),
            pending: Vec::new(),
            unclaimed: BTreeMap::new(),
        };
        // The page simulates a little beyond the story, for the messages that are still in transit.
        let story = 0..plan.story.log.record_count();
        for id in story.clone().filter(|&id| plan.fold_at(id).is_none()) {
            told.list_receive(id);
            if let Some(form) = told.wanted_form(id) {
                told.add(id, form);
            }
        }
        for &id in kept.iter().filter(|&&id| id < run.trace().len()) {
            told.add(id, Form::Arrow);
            // Even a disk write gets a mark if it is kept, and so needs its causes.
            told.pending.extend(told.events.get(&id));
        }
        // Bands are drawn from the first step on, whatever the steps tell.
        let bands = index.band_effects.iter();
        told.pending
            .extend(bands.filter(|&&id| story.contains(&id) && plan.story.step_at(id).is_some()));
        told.add_causes();
        told.add_further_hops();
        told
    }

    fn list_receive(&mut self, id: RecordId) {
        let record = self.trace.record(id);
        if record.kind == RecordKind::Receive
            && let Some(episode) = self.plan.story.log.owner(id)
            && (self.prominence(id) > Prominence::Ordinary
                || !self.index.hints.is_hidden(record.message))
        {
            let receives = self.unclaimed.entry((episode, record.node)).or_default();
            receives.push(id);
        }
    }

    pub(super) fn detail_at(&self, id: RecordId) -> Option<StepDetail> {
        Some(self.plan.section_at(id)?.detail)
    }

    /// Whether a record's step is drawn as a summary would draw it.
    fn is_in_full(&self, id: RecordId) -> bool {
        let section = self.plan.section_of(id);
        // Each receive explains a change of the clocks.
        self.plan.has_clocks || section.is_some_and(|step| step.is_open)
    }

    pub(super) fn has_chip(&self, id: RecordId) -> bool {
        let hints = self.index.hints.record(id);
        hints.is_some_and(|hints| hints.chip.is_some())
            && !self.index.is_bookkeeping(self.trace, id)
    }

    fn is_cited(&self, id: RecordId) -> bool {
        let story = &self.plan.story;
        story
            .step_at(id)
            .is_some_and(|step| story.steps[step].cites(id))
    }

    /// Whether a message is bookkeeping that leaves together with a message that is not. What a step
    /// says about their send is then about that other message.
    fn is_incidental(&self, message: MessageId) -> bool {
        let hints = &self.index.hints;
        let send = self.trace.record(self.trace.message(message).send);
        hints.is_hidden(message) && send.sent_messages().any(|other| !hints.is_hidden(other))
    }

    /// An arrow is as prominent as either of its ends.
    fn prominence(&self, id: RecordId) -> Prominence {
        let log = &self.plan.story.log;
        let record = self.trace.record(id);
        let is_incidental = || record.message_id().is_some_and(|id| self.is_incidental(id));
        match record.kind {
            RecordKind::Receive | RecordKind::Drop if !is_incidental() => {
                log.prominence(id).max(log.prominence(record.cause))
            }
            _ => log.prominence(id),
        }
    }

    /// How a record's step wants it drawn for its own sake, if at all.
    fn wanted_form(&self, id: RecordId) -> Option<Form> {
        let detail = match self.plan.section_of(id) {
            Some(section) => section.detail,
            None => {
                let is_awaited = self.prominence(id) == Prominence::Cited;
                return (is_awaited && self.detail_at(id).is_some()).then_some(Form::ArrowOrBar);
            }
        };
        let prominence = self.prominence(id);
        if self.is_preliminary(id) && (self.plan.is_authored || !self.is_cited(id)) {
            let is_loss = self.trace.record(id).kind == RecordKind::Drop;
            return (detail == StepDetail::Arrows && !is_loss && !self.is_aside(id))
                .then_some(Form::ArrowOrBar);
        }
        if detail == StepDetail::Arrows {
            let is_plain = || {
                let is_aside = !self.is_in_full(id) && self.is_aside(id);
                !self.index.is_bookkeeping(self.trace, id) && !is_aside
            };
            let is_wanted = prominence > Prominence::Ordinary || self.is_cited(id) || is_plain();
            return is_wanted.then_some(Form::Arrow);
        }
        match prominence {
            Prominence::Featured => Some(Form::Arrow),
            Prominence::Cited => Some(Form::ArrowOrBar),
            _ => {
                // Without its chip, a message would seem to be held back.
                let is_told = self.is_cited(id) || self.opens_episode(id) || self.has_chip(id);
                is_told.then_some(Form::ArrowOrBar)
            }
        }
    }

    /// Whether a record sends, receives or loses a message of a preliminary round, and its step is
    /// not open.
    pub(super) fn is_preliminary(&self, id: RecordId) -> bool {
        let preliminaries = &self.index.hints.summary.preliminaries;
        preliminaries.contains_key(&self.trace.record(id).message)
            && self.plan.section_at(id).is_some_and(|step| !step.is_open)
    }

    /// Whether a record is the send with which a request or a timer starts its episode.
    fn opens_episode(&self, id: RecordId) -> bool {
        let record = self.trace.record(id);
        let log = &self.plan.story.log;
        let is_start = |episode: &Episode| {
            record.cause == episode.first
                && self.trace.record(episode.first).kind != RecordKind::Receive
        };
        record.kind == RecordKind::Send
            && !self.index.is_bookkeeping(self.trace, id)
            && log.owner(id).is_some_and(|id| is_start(log.episode(id)))
    }

    /// Whether a message's record adds nothing to its step: it is a minor message that arrives in a
    /// later step, or it is part of a round that is told elsewhere, or whose outcome it misses.
    fn is_aside(&self, id: RecordId) -> bool {
        let story = &self.plan.story;
        let record = self.trace.record(id);
        let send = match record.kind {
            RecordKind::Send => id,
            RecordKind::Receive | RecordKind::Drop if record.message_id().is_some() => {
                send_of(self.trace, id)
            }
            _ => return false,
        };
        if self.is_minor(record.message) && story.step_at(send) != story.step_at(id) {
            return true;
        }
        // What a client is told is the outcome, whichever round has decided it.
        let message = self.trace.message(record.message);
        let is_for_client = self.run.role(message.from) != self.run.role(message.to)
            && !self.is_minor(record.message);
        let Some(owner) = story.log.owner(send).filter(|_| !is_for_client) else {
            return false;
        };
        let round = story.log.episode(owner);
        let step = story.step_at(send).map(|step| &story.steps[step]);
        let is_told = step.is_some_and(|step| step.episodes.contains(&owner));
        let matters = || {
            let leads_to = |outcome| send == outcome || happened_before(self.trace, send, outcome);
            round.deciding == round.first || leads_to(round.deciding) || leads_to(round.end)
        };
        round.round.is_some() && !(is_told && matters())
    }

    pub(super) fn is_minor(&self, message: MessageId) -> bool {
        let hint = self.index.hints.message(message);
        hint.is_some_and(|hint| hint.bookkeeping.is_some() || hint.stroke == Stroke::Faint)
    }

    fn add(&mut self, id: RecordId, form: Form) {
        let record = self.trace.record(id);
        match (record.kind, record.message_id()) {
            (RecordKind::Send, _) => self.add_send(id, form),
            (RecordKind::Receive, _) => self.add_end(id, form),
            // A bar stands for the messages of its round, but not for a loss.
            (RecordKind::Drop, Some(_)) => self.add_end(id, Form::Arrow),
            _ => {
                self.events.insert(id);
                if self.has_own_mark(id) {
                    self.pending.push(id);
                }
            }
        }
    }

    /// Whether a selected record that is no part of a message is seen in the picture or the text.
    pub(super) fn has_own_mark(&self, id: RecordId) -> bool {
        let is_event = matches!(
            self.trace.record(id).kind,
            RecordKind::Deliver | RecordKind::Local
        );
        (is_event && !self.index.is_bookkeeping(self.trace, id))
            || self.is_cited(id)
            || self.index.hints.record(id).is_some()
    }

    /// Adds the messages of a send. A minor one is selected for the sake of its end, unless the
    /// send is told.
    fn add_send(&mut self, id: RecordId, form: Form) {
        let is_told = self.prominence(id) > Prominence::Ordinary || self.is_cited(id);
        let ends_alone = self.trace.record(id).sent_messages().len() == 1;
        for message in self.trace.record(id).sent_messages() {
            if self.is_incidental(message) || (self.index.hints.is_hidden(message) && !is_told) {
                continue;
            }
            let ends = Vec::from_iter(self.index.ends_of(self.trace, message));
            let is_receive = |end: &&RecordId| self.trace.record(**end).kind == RecordKind::Receive;
            match ends.iter().find(is_receive).or(ends.first()) {
                None => {
                    self.unreceived.insert(message);
                    self.pending.push(id);
                }
                Some(_) if self.is_minor(message) && !is_told && !self.is_in_full(id) => {}
                Some(&end) if form == Form::Arrow || ends_alone => self.add(end, form),
                Some(end) if is_receive(&end) => self.add_end(*end, Form::Copy),
                Some(_) => {}
            }
        }

        // No bar can stand for a multicast that reaches nobody, so its losses are drawn.
        let is_loss = |end: RecordId| self.trace.record(end).kind == RecordKind::Drop;
        if self.is_cited(id) && self.copies_of(id).all(is_loss) {
            for loss in self.copies_of(id) {
                self.add(loss, Form::Arrow);
            }
        }
    }

    fn add_end(&mut self, end: RecordId, form: Form) {
        if !self.ends.contains_key(&end) {
            self.pending.push(send_of(self.trace, end));
        }
        let known = self.ends.entry(end).or_insert(form);
        *known = form.max(*known);
    }

    fn add_causes(&mut self) {
        let Told { trace, index, .. } = *self;
        while let Some(effect) = self.pending.pop() {
            // A folded step stands for all that happens in it.
            if self.plan.fold_at(effect).is_some() {
                continue;
            }
            let mut causes = self.claim_awaited(effect);
            index.hints.trace_back(trace, effect, &mut |receive| {
                // Its own causes follow in a later turn of this loop.
                causes.push(receive);
                false
            });
            for receive in causes {
                if !self.ends.contains_key(&receive) {
                    self.add_other_copies(receive);
                    // A retry may have fetched the reply, but a fold leads back to the round trip's start.
                    let first = round_trip_of(index, trace.record(receive).message);
                    self.pending.extend(first.map(|id| trace.message(id).send));
                }
                self.add_end(receive, Form::ArrowOrBar);
            }
        }
    }

    /// A message that is passed on is drawn to its last hop, or it would seem to stop halfway.
    fn add_further_hops(&mut self) {
        let Told { run, trace, .. } = *self;
        let mut receives = Vec::from_iter(self.ends.keys().copied());
        while let Some(receive) = receives.pop() {
            let record = trace.record(receive);
            if record.kind != RecordKind::Receive || self.plan.fold_at(receive).is_some() {
                continue;
            }
            for send in handler_of(trace, receive).map(|id| trace.record(id)) {
                let is_passed_on = send.sent_messages().len() == 1
                    && run.message_kind(send.message) == run.message_kind(record.message)
                    && trace.message(send.message).to != trace.message(record.message).from
                    && !self.index.hints.is_hidden(send.message);
                if is_passed_on
                    && let Some(end) = self.index.ends_of(trace, send.message).next()
                    && !self.ends.contains_key(&end)
                {
                    self.ends.insert(end, Form::ArrowOrBar);
                    receives.push(end);
                }
            }
        }
    }

    /// The round trips and the retries that stay: those that the steps tell, and those on whose way
    /// another selected message is sent.
    pub(super) fn unfolded(&self) -> Unfolded {
        let Told { trace, index, .. } = *self;
        let plumbing = &index.hints.summary.plumbing;
        let mut unfolded = self.plan.unfolded.clone();
        // A round trip that stays may have an earlier one among its own causes.
        for &end in self.ends.keys().rev() {
            let message = trace.record(end).message;
            if unfolded.fold_of(index, message, &|_| false).is_none()
                && let Some(trigger) = trigger_of(trace, send_of(trace, end))
                && let cause = trace.record(trigger).message
                && plumbing.first_of(cause) != plumbing.first_of(message)
                && !plumbing.returns(trace, cause)
            {
                unfolded.add_round_trip(index, cause);
            }
        }
        unfolded
    }

    /// Removes the folded messages.
    pub(super) fn fold(&mut self, unfolded: &Unfolded) {
        let Told { trace, index, .. } = *self;
        let fold_of = |message| unfolded.fold_of(index, message, &|_| false);
        let is_drawn = |message| fold_of(message).is_none();
        self.ends
            .retain(|&end, _| is_drawn(trace.record(end).message));
        self.unreceived.retain(|&message| is_drawn(message));

        // A request that consists of plumbing goes with its result.
        self.events.retain(|&id| {
            let record = trace.record(id);
            if record.kind != RecordKind::Reply {
                return true;
            }
            let request = record.cause_id();
            let first = request.and_then(|id| index.hints.summary.plumbing.by_request.get(&id));
            first.is_none_or(|&first| fold_of(first).is_none())
        });
    }

    /// What an effect has waited for: all that its process has received in its episode before.
    fn claim_awaited(&mut self, effect: RecordId) -> Vec<RecordId> {
        let key = self.plan.story.log.owner(effect);
        let key = key.map(|episode| (episode, self.trace.record(effect).node));
        let Some(receives) = key.and_then(|key| self.unclaimed.get_mut(&key)) else {
            return Vec::new();
        };
        let count = receives.partition_point(|&receive| receive < effect);
        receives.drain(..count).collect()
    }

    /// Adds the copies of a multicast that arrive in the same step, so that it does not look like a
    /// message to only some.
    fn add_other_copies(&mut self, receive: RecordId) {
        let story = &self.plan.story;
        let send = self.trace.record(send_of(self.trace, receive));
        for message in send.sent_messages() {
            if !self.is_minor(message)
                && let Some(end) = self.index.ends_of(self.trace, message).next()
                && self.trace.record(end).kind == RecordKind::Receive
                && story.step_at(end) == story.step_at(receive)
            {
                self.add_end(end, Form::Copy);
            }
        }
    }

    /// The ends of the arrows that have no part in the outcome of their round.
    pub(super) fn minor_arrows(&self) -> Vec<RecordId> {
        let log = &self.plan.story.log;
        let is_minor = |&end: &RecordId| {
            let misses_outcome = |round: &Episode| {
                round.round.is_some()
                    && round.deciding > round.first
                    && step_input(self.trace, round.deciding) != Some(end)
                    && !happened_before(self.trace, end, round.deciding)
            };
            self.trace.record(end).kind == RecordKind::Receive
                && self.prominence(end) == Prominence::Ordinary
                && !self.is_cited(end)
                && log
                    .owner(end)
                    .is_some_and(|id| misses_outcome(log.episode(id)))
        };
        self.ends.keys().copied().filter(is_minor).collect()
    }

    /// The records and the sorted messages to draw.
    pub(super) fn into_lists(self) -> (BTreeSet<RecordId>, Vec<MessageId>) {
        let mut records = self.events;
        let mut messages = self.unreceived;
        for &end in self.ends.keys() {
            records.extend([end, self.trace.record(end).cause]);
            messages.insert(self.trace.record(end).message);
        }
        records.extend(messages.iter().map(|&id| self.trace.message(id).send));
        (records, Vec::from_iter(messages))
    }
}
