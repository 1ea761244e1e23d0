//! What belongs to each step of a drawing: its records, its sentences and its place among the lanes.

use super::{Drawing, Mark};
use crate::select::steps::KeyEvent;
use lightcone_spec::ClockLabels;
use lightcone_trace::causality::step_input;
use lightcone_trace::{Action, RecordId, RecordKind, Trace};

impl Drawing<'_> {
    /// Whether an author has chosen the steps.
    pub(crate) fn is_authored(&self) -> bool {
        self.selection.excerpt.is_authored(self.run)
    }

    /// The first record that belongs to a step, given the event of the `previous` one.
    pub(crate) fn start_of_step(&self, event: &KeyEvent, previous: RecordId) -> RecordId {
        after_simultaneous_requests(self.trace, event.id, previous)
            .unwrap_or_else(|| first_record(self, event, previous))
    }

    /// A step's sentences, each with the record that it tells. Empty if an author, a script or the user
    /// has replaced the story's text.
    pub(crate) fn sentences_of(&self, event: &KeyEvent) -> Vec<(RecordId, String)> {
        let story = self.selection.story();
        let step = story.step_at(event.id).map(|step| &story.steps[step]);
        let sentences = step.into_iter().flat_map(|step| &step.sentences);
        let sentences =
            Vec::from_iter(sentences.map(|said| (said.record, self.words.apply(&said.text))));
        let texts = Vec::from_iter(sentences.iter().map(|(_, text)| text.as_str()));
        match texts.join(" ") == event.step.says {
            true => sentences,
            false => Vec::new(),
        }
    }

    /// Whether a step is about a violation. An author may leave out those that follow from the first.
    pub(crate) fn tells_violation(&self, event: &KeyEvent, violation: RecordId) -> bool {
        let story = self.selection.story();
        let step = story.step_at(violation).map(|step| &story.steps[step]);
        let is_cited = step.is_some_and(|step| step.first == event.id && step.cites(violation));
        event.id == violation || (is_cited && event.is_automatic())
    }

    /// Whether a step's sentence or the user points at a record.
    pub(crate) fn is_cited(&self, id: RecordId) -> bool {
        let story = self.selection.story();
        let step = story.step_at(id).map(|step| &story.steps[step]);
        step.is_some_and(|step| step.cites(id)) || self.is_pinned(id)
    }

    /// Whether a record is a fault or a request, to which no earlier event has led.
    pub(crate) fn is_action(&self, id: RecordId) -> bool {
        self.index.changes().contains(&id) || self.kind_of(id) == RecordKind::Request
    }

    /// The lane of a step without a mark, if it concerns only one.
    pub(crate) fn lane_of_step(&self, id: RecordId) -> Option<usize> {
        match self.run.action_of(id) {
            // A request that is refused, or has to wait.
            Some(Action::Request(request)) => self.lanes.of_node(request.node),
            // A message within a group.
            _ if self.kind_of(id).ticks() => self.lanes.of_node(self.node_of(id)),
            _ => None,
        }
    }

    /// The position of the step that is the request of a mark's column, or the reply to it.
    pub(crate) fn step_of_column(&self, mark: &Mark) -> Option<usize> {
        mark.column.as_ref()?;
        let is_request = |id| id == mark.step.start;
        self.selection.excerpt.events.iter().position(|event| {
            let record = self.trace.record(event.id);
            let is_reply = record.kind == RecordKind::Reply && is_request(record.cause);
            is_request(event.id) || is_reply
        })
    }

    /// Whether the steps' sentences name their events. A number beside an event is then not needed,
    /// and would look like a Lamport clock. Only a figure puts the name before an author's sentence.
    ///
    /// A step without a name, such as a partition or a loss, needs its number. Then all get theirs.
    pub(crate) fn steps_name_events(&self) -> bool {
        let events = self.selection.excerpt.events.iter();
        let mut events = events.filter(|event| event.step.figure && !self.is_violation(event.id));
        self.index.hints.run.features_clocks
            && self.selection.folded
            && (self.selection.labels != ClockLabels::None || self.run.has_event_names())
            && events.all(|event| event.drawn_name(self.run, self.index).is_some())
    }

    /// Whether a mark's callout tells what a group does unasked, such as an expiry. The group's lane
    /// hides the timeout that caused it.
    pub(crate) fn is_groups_own_doing(&self, mark: &Mark) -> bool {
        let log = &self.selection.story().log;
        let is_unasked = |id| {
            let episode = log.owner(id).map(|id| log.episode(id));
            self.hints(id).is_some_and(|hints| hints.callout.is_some())
                && episode.is_some_and(|episode| episode.request.is_none())
        };
        self.lanes.all[mark.lane].is_group && mark.step.clone().any(is_unasked)
    }
}

/// If a step's `event` is a request in the same instant as the `previous` step's, the first record
/// after all such requests. They then share the upper row, and so one height.
fn after_simultaneous_requests(
    trace: &Trace,
    event: RecordId,
    previous: RecordId,
) -> Option<RecordId> {
    let at_us = trace.record(event).at_us;
    let is_of_request = |id: RecordId| {
        let input = trace.record(step_input(trace, id).unwrap_or(id));
        (input.kind, input.at_us) == (RecordKind::Request, at_us)
    };
    let is_simultaneous = (previous..=event).all(is_of_request);
    is_simultaneous.then(|| {
        (event..trace.len())
            .find(|&id| !is_of_request(id))
            .unwrap_or(trace.len())
    })
}

/// The first record in the row of a step's `event`.
///
/// An automatic step begins with its event, or with the send of a message that it receives or
/// misses. The event of an author's step is the outcome, so its row also covers what led to that
/// outcome since the `previous` step's event.
fn first_record(drawing: &Drawing, event: &KeyEvent, previous: RecordId) -> RecordId {
    let story = drawing.selection.story();
    let mark = drawing.mark_of(event.id).map(|mark| drawing.marks[mark].id);
    let mut starts = vec![event.id];
    starts.extend(mark);
    let cause = drawing.trace.record(mark.unwrap_or(event.id)).cause_id();
    if event.is_automatic() {
        let told_until = story
            .step_at(previous)
            .map(|step| story.steps[step].told_until);
        let plan = drawing.plan;
        let section = plan.and_then(|plan| plan.section_at(event.id));
        let causes = [cause, section.and_then(|section| section.first_cause)];
        starts.extend(
            causes
                .into_iter()
                .flatten()
                .filter(|cause| Some(*cause) > told_until),
        );
    } else {
        let episode = story.log.owner(event.id).map(|id| story.log.episode(id));
        starts.extend(episode.map(|episode| episode.first));
        starts.extend(cause);
        starts.extend(last_message_before(drawing, event.id));
    }
    // A mark that stands for the previous event has to stay in that row.
    let previous_mark = drawing.mark_of(previous).map(|mark| drawing.marks[mark].id);
    starts.retain(|start| *start > previous && Some(*start) > previous_mark);
    starts.into_iter().min().unwrap_or(event.id)
}

/// The marks at both ends of the message whose handler has made a record. For a violation, that is
/// the handler of the event that completes it.
fn last_message_before(drawing: &Drawing, id: RecordId) -> Vec<RecordId> {
    let trace = drawing.trace;
    let mut violations = drawing.violations().into_iter();
    let violation = violations.find(|violation| violation.id == Some(id));
    let culprit = violation.and_then(|violation| violation.culprit);
    let Some(input) = step_input(trace, culprit.unwrap_or(id)) else {
        return Vec::new();
    };
    let record = trace.record(input);
    let send = (record.kind == RecordKind::Receive).then(|| trace.message(record.message).send);
    let drawn_at = |id: RecordId| drawing.marked_record(id);
    Vec::from_iter(send.into_iter().chain([input]).map(drawn_at))
}
