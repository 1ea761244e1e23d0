//! The steps that the screen tells: the scenario's own, and automatic ones where those do not apply.

use super::{ScenarioCacheKey, Session};
use crate::branches::first_difference;
use lightcone_core::diagram::{DiagramIndex, KeyEvent, ResolvedSteps, automatic_steps, step_at};
use lightcone_core::engine::Run;
use lightcone_core::engine::event_ref::EventRef;
use lightcone_core::scenario::Step;
use lightcone_core::trace::{RecordId, RecordKind};

#[derive(Clone, Debug, PartialEq)]
pub struct StoryStep {
    pub event: KeyEvent,
    pub at_us: u64,
}

/// The steps of a run, in its order.
#[derive(Default)]
pub(super) struct Story {
    pub steps: Vec<StoryStep>,
    /// One sentence for each step of the scenario that cannot be shown.
    problems: Vec<String>,
    /// The first step after the user has changed the run, or else 0.
    pub first_of_change: usize,
    /// The scenario and its end.
    key: Option<(ScenarioCacheKey, u64)>,
    /// How many records were known, if the run was too long to simulate in advance.
    known_records: Option<u32>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum StepEdit {
    /// Adds a step at the selected event.
    Add,
    SetText(usize, String),
    SetNotes(usize, String),
    /// Exchanges the events of a step and the next one. Steps are always in the order of their events.
    SwapWithNext(usize),
    MoveToSelection(usize),
    Delete(usize),
}

impl Session {
    pub fn steps(&self) -> &[StoryStep] {
        &self.story.steps
    }

    pub fn step_problems(&self) -> &[String] {
        &self.story.problems
    }

    fn story_key(&self) -> Option<(ScenarioCacheKey, u64)> {
        Some((self.scenario_cache_key(), self.run.scenario().until_us))
    }

    pub(super) fn is_story_current(&self) -> bool {
        self.story.key.is_some_and(|(scenario, _)| scenario == self.scenario_cache_key())
    }

    pub(super) fn needs_story(&self) -> bool {
        let is_busy = self.playback.playing || self.long_seek_progress().is_some() || self.is_load_test_running();
        let has_grown = self.story.known_records.is_some_and(|known| self.run.trace().len() > known);
        self.story.key != self.story_key() || (has_grown && !is_busy)
    }

    /// `whole_run` is the run simulated to its end, unless it is too long for that.
    pub(super) fn update_story(&mut self, whole_run: Option<(&Run, &DiagramIndex)>) {
        let scenario = self.run.scenario();
        let has_steps = !scenario.steps.is_empty() || !scenario.effective_steps().is_empty();
        let completed = (whole_run.is_none() && has_steps).then(|| self.completed_run());
        let (run, index) = whole_run.unwrap_or((&self.run, &self.index));
        let (ResolvedSteps { mut events, problems }, automatic_from) = match has_steps {
            true => (ResolvedSteps::of(completed.as_ref().unwrap_or(run)), self.first_record_after_user_action(run)),
            false => self.steps_shared_with_original(run),
        };
        let kept_count = events.len();
        if let Some(from) = automatic_from {
            let from = from.max(events.last().map_or(0, |last| last.id + 1));
            events.extend(automatic_steps(run, index, from..run.trace().len(), events.len()));
        }
        let trace = completed.as_ref().unwrap_or(run).trace();
        self.story = Story {
            first_of_change: if kept_count < events.len() { kept_count } else { 0 },
            steps: events.into_iter().map(|event| StoryStep { at_us: trace.record(event.id).at_us, event }).collect(),
            problems,
            key: self.story_key(),
            known_records: (whole_run.is_none() && !has_steps).then(|| run.trace().len()),
        };
    }

    /// Where the user has changed a run since its steps were written.
    fn first_record_after_user_action(&self, run: &Run) -> Option<RecordId> {
        let actions = &run.scenario().acts;
        let planned = actions.iter().zip(self.tree.user_added_flags(actions)).filter(|(_, is_added)| *is_added);
        let has_own_steps = self.steps_edited_for.as_ref() == Some(actions);
        let first_us =
            planned.filter_map(|(planned, _)| self.action_time_us(planned.when)).min().filter(|_| !has_own_steps)?;
        Some(run.trace().first_at(first_us))
    }

    /// The steps of the scenario that this run began with, up to the record where the two differ, and that record.
    fn steps_shared_with_original(&self, run: &Run) -> (ResolvedSteps, Option<RecordId>) {
        if self.tree.original_scenario.effective_steps().is_empty() {
            return (ResolvedSteps::default(), Some(0));
        }
        let mut original = Run::new((*self.tree.original_scenario).clone());
        original.seek_time(original.scenario().until_us, super::framing::RECORDS_MAX);
        let shared = first_difference(&original, run).map_or(run.trace().len(), |first| first.record);
        let mut events = ResolvedSteps::of(&original).events;
        events.retain(|event| event.id < shared);
        // A reference such as `reply A last` may mean another event in the changed run.
        events.iter_mut().for_each(|event| event.step.event = EventRef::to_record(run, event.id).to_string());
        (ResolvedSteps { events, problems: Vec::new() }, Some(shared))
    }

    /// The index of the last step that the cursor has reached.
    pub fn current_step(&self) -> Option<usize> {
        self.story.steps.partition_point(|step| step.event.id < self.run.position()).checked_sub(1)
    }

    /// Goes to the end of a step's instant, where its consequences are drawn, unless the next step is there too.
    pub fn go_to_step(&mut self, index: usize) {
        let Some(step) = self.story.steps.get(index).cloned() else { return };
        self.selection.selected = [None; 2];
        self.pause_at(step.at_us as f64);
        if self.story.steps.get(index + 1).is_some_and(|next| next.at_us == step.at_us) {
            self.seek_event(step.event.id);
        }
    }

    /// Goes to the next or previous step. The run's start and end come before and after them.
    pub(crate) fn seek_step(&mut self, forward: bool) {
        self.pause();
        if forward && self.story.known_records.is_some() {
            self.simulate_ahead();
        }
        self.update_framing();
        let current = self.current_step();
        let target = match current {
            _ if forward => Some(current.map_or(0, |current| current + 1)).filter(|next| *next < self.steps().len()),
            Some(current) if self.steps()[current].at_us < self.playback.view_us as u64 => Some(current),
            _ => current.and_then(|current| current.checked_sub(1)),
        };
        match target {
            Some(index) => self.go_to_step(index),
            None => {
                self.selection.selected = [None; 2];
                self.seek_edge(forward);
            }
        }
    }

    /// The event that "Why?" explains. Unless the user has pointed at one or gone to one, it is the current step's.
    pub fn explained_event(&self) -> Option<RecordId> {
        let step = self.current_step().map(|index| &self.story.steps[index]).filter(|step| {
            let is_end_of_instant = self.run.trace().count_until(step.at_us) == self.run.position();
            let is_there = step.at_us == self.playback.view_us as u64 && is_end_of_instant;
            self.selection.inspected().is_none() && (is_there || self.playback.playing || self.is_at_end())
        });
        step.map(|step| step.event.id).or_else(|| self.inspected_event())
    }

    /// Why a step happens, if its event has no explanation of its own. A step stands for all that its process does in
    /// that instant, but lies at one record: the message that starts it, or the disk write where a band changes.
    pub fn reason_for_step(&self, id: RecordId) -> Option<String> {
        let (trace, record) = (self.run.trace(), self.run.trace().record(id));
        self.steps().iter().find(|step| step.event.id == id)?;
        let input = match record.kind {
            RecordKind::Receive => id,
            RecordKind::Persist => record.cause,
            _ => return None,
        };
        let is_reaction = |other: &RecordId| {
            let other = trace.record(*other);
            other.cause == input && other.kind != RecordKind::Persist
        };
        let own = (input == id).then_some(id);
        let mut candidates = own.into_iter().chain((id..trace.count_until(record.at_us)).filter(is_reaction));
        candidates.find_map(|other| self.run.rule_for_event(other)).map(|(reason, _)| reason)
    }

    /// The text of the step at an event, with its number.
    pub fn step_text_at(&self, is_there: &dyn Fn(RecordId) -> bool) -> Option<String> {
        let (number, step) = (1..).zip(self.steps()).find(|(_, step)| is_there(step.event.id))?;
        Some(format!("Step {number}: {}", step.event.step.says))
    }

    /// The steps on the screen as a scenario stores them, followed by those that cannot be shown.
    pub(crate) fn steps_to_store(&self) -> Vec<Step> {
        let mut steps: Vec<Step> = self.steps().iter().map(|step| step.event.step.clone()).collect();
        let skipped: Vec<Step> =
            self.run.scenario().steps.iter().filter(|step| !steps.contains(step)).cloned().collect();
        steps.extend(skipped);
        steps
    }

    /// The selected event, unless it has a step already.
    pub fn event_for_new_step(&self) -> Option<RecordId> {
        self.selection.selected[0].filter(|id| self.steps().iter().all(|step| step.event.id != *id))
    }

    /// Stores all steps on the screen in the scenario, with one change.
    pub(crate) fn edit_steps(&mut self, edit: StepEdit) -> Result<(), String> {
        let (mut steps, shown) = (self.steps_to_store(), self.steps().len());
        let at_selection = self.event_for_new_step().map(|id| step_at(&self.run, &self.index, id).step);
        let no_event = "Select an event that has no step yet.";
        let label = match edit {
            StepEdit::Add if steps.len() >= Step::COUNT_MAX => {
                return Err(format!("A scenario can have at most {} steps.", Step::COUNT_MAX));
            }
            StepEdit::Add => {
                steps.insert(self.current_step().map_or(0, |current| current + 1), at_selection.ok_or(no_event)?);
                "add a step"
            }
            StepEdit::SetText(index, text) if text.trim().is_empty() => {
                return Err(format!("Step {} needs a text. To remove it, press Delete.", index + 1));
            }
            StepEdit::SetText(index, text) if index < shown => {
                steps[index].says = text.trim().into();
                "change a step’s text"
            }
            StepEdit::SetNotes(index, notes) if index < shown => {
                steps[index].notes = notes;
                "change speaker notes"
            }
            StepEdit::SwapWithNext(index) if index + 1 < shown => {
                let events = [index, index + 1].map(|index| steps[index].event.clone());
                steps.swap(index, index + 1);
                [steps[index].event, steps[index + 1].event] = events;
                "reorder steps"
            }
            StepEdit::MoveToSelection(index) if index < shown => {
                steps[index].event = at_selection.ok_or(no_event)?.event;
                "move a step"
            }
            StepEdit::Delete(index) if index < shown => {
                steps.remove(index);
                "delete a step"
            }
            _ => return Err("That step no longer exists.".into()),
        };
        self.push_undo_step(label.into());
        self.run.set_steps(steps);
        self.run_generation += 1;
        self.steps_edited_for = Some(self.run.scenario().acts.clone());
        self.after_action();
        self.update_framing();
        Ok(())
    }
}

#[cfg(test)]
mod tests;
