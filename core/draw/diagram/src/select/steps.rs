//! Finds a scenario's steps in its run.

use super::drawing::verdict_on;
use crate::index::DiagramIndex;
use lightcone_base::format::{pluralize, shorten};
use lightcone_base::sort::sort_by_key;
use lightcone_engine::event_ref::find_step_event;
use lightcone_engine::story::Story;
use lightcone_engine::{Attribution, Run};
use lightcone_scenario::{Remark, Step};
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};
use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::ops::Range;

/// A step and the record that it refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyEvent {
    pub id: RecordId,
    pub step: Step,
    /// Its number wherever the run is shown, from 1. A step that figures leave out has none.
    pub number: Option<usize>,
}

impl KeyEvent {
    /// It has no reference to its event, because making one reads the whole trace.
    pub(crate) fn automatic(id: RecordId, text: &str) -> KeyEvent {
        KeyEvent {
            id,
            step: Step {
                event: String::new(),
                says: text.into(),
                notes: String::new(),
                figure: true,
            },
            number: None,
        }
    }

    /// Whether the step comes from the run's episodes, and not from an author.
    pub fn is_automatic(&self) -> bool {
        self.step.event.is_empty()
    }

    /// The name beside the step's event, or beside the one that its request causes.
    pub(crate) fn drawn_name<'a>(&self, run: &Run, index: &'a DiagramIndex) -> Option<&'a str> {
        let trace = run.trace();
        let mut records = (self.id..trace.len())
            .take_while(|id| *id == self.id || trace.record(*id).cause == self.id);
        index.drawn_name(records.find(|id| trace.record(*id).kind.ticks())?)
    }

    /// Whether the event happens at a process, is a loss on the way to it, isolates it, or has an
    /// author's sentence that names it.
    pub fn concerns(&self, run: &Run, node: NodeId) -> bool {
        let record = run.trace().record(self.id);
        let is_loss = record.kind == RecordKind::Drop && record.message_id().is_some();
        let isolates = match run.action_of(self.id) {
            Some(Action::Partition(sides)) => sides.contains(&vec![node]),
            _ => false,
        };
        record.node == node
            || isolates
            || (is_loss && run.trace().message(record.message).to == node)
            || self.names(run, node)
    }

    /// Whether an author's sentence names a process.
    pub(crate) fn names(&self, run: &Run, node: NodeId) -> bool {
        let text = &self.step.says;
        let name = &run.display_names()[usize::from(node)];
        let is_in_word = |c: char| c.is_alphanumeric() || c == '_';
        !self.is_automatic()
            && text.match_indices(name).any(|(at, _)| {
                !text[..at].ends_with(is_in_word)
                    && !text[at + name.len()..].starts_with(is_in_word)
            })
    }
}

pub(crate) fn reword_steps(run: &Run, events: &mut [KeyEvent]) {
    let replacements = run.scenario().replacements();
    for event in events {
        event.step.says = replacements.apply(&event.step.says);
    }
}

/// The steps of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ResolvedSteps {
    /// In the order of the run.
    pub events: Vec<KeyEvent>,
    /// One sentence for each step that cannot be shown.
    pub problems: Vec<String>,
}

/// Who has written a step's sentence in place of the automatic or the author's one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rewriting {
    /// The script, for what happens at this time in µs.
    Script(u64),
    Remark,
}

/// The steps before the user's replacements, and what the user has said about them.
#[non_exhaustive]
pub struct ScriptedSteps {
    pub steps: ResolvedSteps,
    /// By the steps' events.
    pub rewritten: BTreeMap<RecordId, Rewriting>,
    /// The event of each of the scenario's remarks, if the run has it.
    pub remark_events: Vec<Option<RecordId>>,
}

impl ScriptedSteps {
    pub fn of(run: &Run, story: &Story) -> ScriptedSteps {
        let remarks = run.scenario().remarks();
        let attribution = LazyCell::new(|| Attribution::of(run));
        let remark_events =
            Vec::from_iter(remarks.iter().map(|remark| attribution.event_of(remark)));
        let attached = remarks.iter().zip(&remark_events);
        let mut attached =
            Vec::from_iter(attached.filter_map(|(remark, id)| Some(((*id)?, remark))));
        sort_by_key(&mut attached, |(id, _)| *id);

        let with_sentence = attached
            .iter()
            .filter(|(_, remark)| !remark.says.is_empty());
        let breaks = Vec::from_iter(with_sentence.map(|(id, _)| *id));
        let mut steps = ResolvedSteps::before_sentences(run, story, &breaks);
        let mut rewritten = BTreeMap::new();
        for (at_us, text) in run.scenario().sentences() {
            if let Some(id) = steps.replace_sentence(run, at_us, &text) {
                rewritten.insert(id, Rewriting::Script(at_us));
            }
        }
        rewritten.extend(breaks.into_iter().map(|id| (id, Rewriting::Remark)));

        let mut steps = steps.with_violation(run);
        // An edit may have brought several remarks to one event.
        for remarks in attached.chunk_by(|a, b| a.0 == b.0) {
            steps.apply_remarks(remarks);
        }
        // Notes go to the step that covers their event, so all steps must be there first.
        for (id, remark) in attached {
            steps.add_notes(id, &remark.notes);
        }
        let drawn = steps.events.iter_mut().filter(|event| event.step.figure);
        for (number, event) in (1..).zip(drawn) {
            event.number = Some(number);
        }
        ScriptedSteps {
            steps,
            rewritten,
            remark_events,
        }
    }
}

impl ResolvedSteps {
    /// Looks up the steps among the known records. A step may be missing because the user has
    /// changed the run.
    pub fn of(run: &Run) -> ResolvedSteps {
        let mut resolved = ResolvedSteps::default();
        for (i, step) in run.scenario().effective_steps().into_iter().enumerate() {
            let problem = match find_step_event(&step.event, run) {
                Ok(id) if resolved.events.iter().any(|earlier| earlier.id == id) => {
                    "an earlier step has the same event".into()
                }
                Ok(id) => {
                    resolved.events.push(KeyEvent {
                        id,
                        step,
                        number: None,
                    });
                    continue;
                }
                Err(problem) => problem,
            };
            resolved
                .problems
                .push(format!("Step {} is skipped: {problem}.", i + 1));
        }
        sort_by_key(&mut resolved.events, |event| event.id);
        resolved
    }

    /// The steps that every part of Lightcone shows: an author's, or else those of the story, in
    /// the user's words.
    pub fn with_story(run: &Run, story: &Story) -> ResolvedSteps {
        let mut resolved = ResolvedSteps::before_replacements(run, story);
        reword_steps(run, &mut resolved.events);
        resolved
    }

    /// The same without the scenario's [replacements](lightcone_scenario::Replacements).
    pub fn before_replacements(run: &Run, story: &Story) -> ResolvedSteps {
        ScriptedSteps::of(run, story).steps
    }

    /// An author's steps and the story's, without the sentences of the script and the user. The latter
    /// begin at the sorted records `breaks`.
    fn before_sentences(run: &Run, story: &Story, breaks: &[RecordId]) -> ResolvedSteps {
        let mut resolved = ResolvedSteps::of(run);
        let from_us = if resolved.events.is_empty() {
            Some(0)
        } else {
            run.scenario().automatic_steps_from_us()
        };
        let from = from_us.map_or(RecordId::MAX, |us| run.trace().first_at(us));
        for step in story.steps.iter().filter(|step| step.first >= from) {
            if let Err(position) = resolved
                .events
                .binary_search_by_key(&step.first, |event| event.id)
            {
                // An author's or the user's step takes over from its event on.
                let authored = resolved.events.get(position).map(|next| next.id);
                let remarked = breaks.get(breaks.partition_point(|id| *id <= step.first));
                let next = authored.into_iter().chain(remarked.copied()).min();
                let end = next.map_or(step.end, |next| next - 1);
                let text = step.text_until(end);
                if !text.is_empty() {
                    let mut event = KeyEvent::automatic(step.first, &text);
                    event.step.figure = !step.is_condition;
                    resolved.events.insert(position, event);
                }
            }
        }
        resolved
    }

    /// Hides, adds or rewrites the step at one event. The user's notes take the place of its own.
    fn apply_remarks(&mut self, remarks: &[(RecordId, &Remark)]) {
        let (id, first) = remarks[0];
        let remarks = remarks.iter().map(|(_, remark)| remark);
        let sentences = remarks.clone().map(|remark| remark.says.as_str());
        let says = Vec::from_iter(sentences.filter(|says| !says.is_empty())).join(" ");

        let position = match self.events.binary_search_by_key(&id, |event| event.id) {
            Ok(position) => position,
            Err(_) if says.is_empty() => return,
            Err(position) => {
                let mut added = KeyEvent::automatic(id, "");
                added.step.event.clone_from(&first.event);
                self.events.insert(position, added);
                position
            }
        };
        let step = &mut self.events[position].step;
        if remarks.clone().any(|remark| !remark.notes.is_empty()) {
            step.notes.clear();
        }
        if !says.is_empty() {
            step.says = says;
            step.figure = true;
        } else if remarks.clone().any(|remark| remark.is_hidden) {
            self.events.remove(position);
        }
    }

    /// Appends notes to those of the step that covers an event. The first step covers the start-up too.
    fn add_notes(&mut self, id: RecordId, notes: &str) {
        let covering = self.count_before(id + 1).saturating_sub(1);
        if !notes.is_empty()
            && let Some(KeyEvent { step, .. }) = self.events.get_mut(covering)
        {
            if !step.notes.is_empty() {
                step.notes.push('\n');
            }
            step.notes.push_str(notes);
        }
    }

    /// Gives a script's sentence to the step of the action at a time, or else to what happens
    /// before the next action. Returns the event of that step.
    fn replace_sentence(&mut self, run: &Run, at_us: u64, text: &str) -> Option<RecordId> {
        let trace = run.trace();
        let instant = trace.first_at(at_us)..trace.count_until(at_us);
        let is_action = |id: &RecordId| {
            let record = trace.record(*id);
            let is_fault = matches!(
                record.kind,
                RecordKind::Crash | RecordKind::Restart | RecordKind::Pause | RecordKind::Resume
            );
            let is_forced = record.kind == RecordKind::Timeout && record.code == 1;
            is_fault || is_forced || run.action_of(*id).is_some() || run.is_chosen_by_hand(record)
        };
        let action = instant.clone().find(is_action);
        let end = if action.is_some() {
            instant.end
        } else {
            (instant.end..trace.len())
                .find(is_action)
                .unwrap_or(trace.len())
        };
        let steps = self.count_before(instant.start)..self.count_before(end);
        let is_setting = |i: &usize| {
            matches!(
                trace.record(self.events[*i].id).kind,
                RecordKind::Act | RecordKind::Network
            )
        };
        let event =
            action.or_else(|| (instant.start..end).find(|id| trace.record(*id).kind.ticks()));
        match (steps.clone().min_by_key(is_setting), event) {
            (Some(i), _) if self.events[i].is_automatic() => {
                self.events[i].step.says = text.into();
                self.events[i].step.figure = true;
                return Some(self.events[i].id);
            }
            (None, Some(id)) => {
                self.events
                    .insert(steps.start, KeyEvent::automatic(id, text));
                return Some(id);
            }
            // A long run may not have got there yet.
            _ if trace.last_us() < at_us && run.has_pending_events() => {}
            _ => self.problems.push(format!(
                "The sentence “{}” is skipped: its line has no automatic step.",
                shorten(text, 40)
            )),
        }
        None
    }

    /// Adds the run's first violation, unless a step already describes one.
    pub fn with_violation(mut self, run: &Run) -> ResolvedSteps {
        let violations = run.violations();
        let is_described = violations
            .iter()
            .any(|violation| self.events.iter().any(|event| event.id == violation.id));
        if let Some(first) = violations.first()
            && !is_described
        {
            let rule = run.scenario().lab.spec().plain_name(first.rule);
            let sentence = format!("{} {}", verdict_on(&rule), first.explain);
            let step = Step {
                event: "violation".into(),
                says: sentence,
                notes: String::new(),
                figure: true,
            };
            self.events.insert(
                self.count_before(first.id),
                KeyEvent {
                    id: first.id,
                    step,
                    number: None,
                },
            );
        }
        self
    }

    /// The record at which to stop for each step: an author's event, or as much of an automatic
    /// step as precedes the next.
    pub fn stops(&self, story: &Story) -> Vec<RecordId> {
        let stop = |(i, event): (usize, &KeyEvent)| {
            let end = match story.step_at(event.id) {
                Some(step) if event.is_automatic() => story.steps[step].end.max(event.id),
                _ => event.id,
            };
            self.events
                .get(i + 1)
                .map_or(end, |next| end.min(next.id - 1))
        };
        self.events.iter().enumerate().map(stop).collect()
    }

    /// The position of the step with a number.
    ///
    /// # Errors
    /// If there is no such step.
    pub fn position_of(&self, number: u32) -> Result<usize, String> {
        let mut numbers = self.events.iter().map(|event| event.number);
        let count = numbers.clone().flatten().count() as u64;
        numbers
            .position(|own| own == Some(number as usize))
            .ok_or_else(|| {
                let count = pluralize(count, "step", "steps");
                format!("there is no step {number}; the run has {count}")
            })
    }

    /// The records of the steps from the number `first` to `last`.
    ///
    /// # Errors
    /// If it has no such steps.
    pub fn records_of(
        &self,
        run: &Run,
        story: &Story,
        (first, last): (u32, u32),
    ) -> Result<Range<RecordId>, String> {
        let start = self.position_of(first)?;
        let end = self.position_of(last)? + 1;
        if start >= end {
            return Err(format!("step {first} comes after step {last}"));
        }
        let stops = self.stops(story);
        Ok(self.start_of(run, &stops, start)..self.start_of(run, &stops, end))
    }

    /// Where the step at a position begins. An author's names its outcome, so it begins when the
    /// previous one has had its effects.
    fn start_of(&self, run: &Run, stops: &[RecordId], position: usize) -> RecordId {
        let trace = run.trace();
        match self.events.get(position) {
            _ if position == 0 => 0,
            None => trace.len(),
            Some(event) if event.is_automatic() => event.id,
            Some(event) => {
                let previous = trace.record(stops[position - 1]);
                trace.count_until(previous.at_us).min(event.id)
            }
        }
    }

    /// The number of steps before a record.
    pub fn count_before(&self, id: RecordId) -> usize {
        self.events.partition_point(|event| event.id < id)
    }
}
