//! The steps that the screen tells: the scenario's own, and automatic ones where those do not
//! apply.

use super::{ScenarioCacheKey, Session};
use lightcone_diagram::{KeyEvent, ResolvedSteps, step_at};
use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryBuilder};
use lightcone_protocol::episodes::EpisodeKind;
use lightcone_scenario::{Scenario, Step, TITLE_BYTES_MAX};
use lightcone_trace::{RecordId, RecordKind};
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq)]
pub struct StoryStep {
    pub event: KeyEvent,
    /// The time at which playback rests, and the record there.
    pub at_us: u64,
    stop: RecordId,
    /// The event that "Why?" explains: an author's, a fault or repair, or the one that decides the
    /// outcome.
    pub explained: RecordId,
}

/// The steps of a run, in its order.
#[derive(Default)]
pub(super) struct StoryState {
    pub episodes: Arc<Story>,
    pub steps: Vec<StoryStep>,
    /// One sentence for each step of the scenario that cannot be shown.
    problems: Vec<String>,
    /// Whether the run is a built-in scenario.
    is_builtin: bool,
    /// The scenario and its end.
    key: Option<(ScenarioCacheKey, u64)>,
    /// How many records were known, if the run was too long to simulate in advance.
    known_records: Option<u32>,
    /// Continues the story as such a run grows.
    builder: Option<StoryBuilder>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum StepEdit {
    /// Adds a step at the selected event.
    Add,
    SetText(usize, String),
    SetNotes(usize, String),
    /// Exchanges the events of a step and the next one. Steps are always in the order of their
    /// events.
    SwapWithNext(usize),
    MoveToSelection(usize),
    Delete(usize),
    SetTitle(String),
    SetSubtitle(String),
}

/// What decides the step that begins at `first`: its last round, or else its first episode. `None`
/// for a fault.
fn deciding_record(story: &Story, first: RecordId, stop: RecordId) -> Option<RecordId> {
    let step = story
        .steps
        .get(story.step_of(first)?)
        .filter(|step| step.first == first)?;
    let episodes = step.episodes.iter().map(|&id| story.log.episode(id));
    let cause = episodes
        .clone()
        .next()
        .filter(|episode| *episode.kind != EpisodeKind::ACTION)?;
    let round = episodes
        .rev()
        .find(|episode| episode.round.is_some() && episode.deciding <= stop);
    Some(round.unwrap_or(cause).deciding).filter(|deciding| *deciding <= stop)
}

impl Session {
    pub fn steps(&self) -> &[StoryStep] {
        &self.story.steps
    }

    pub fn step_problems(&self) -> &[String] {
        &self.story.problems
    }

    /// Playback may pass the scenario's end, and a link then does too.
    pub(super) fn story_end_us(&self) -> u64 {
        self.run.scenario().until_us.max(self.run.now_us())
    }

    /// What a built-in scenario is about, or how any other run ends.
    pub fn subtitle(&self) -> &str {
        let scenario = self.run.scenario();
        if self.is_holding() && self.lists_held_messages() && scenario.subtitle().is_none() {
            return "Messages are held. Nothing arrives, and no timer fires, until you choose it.";
        }
        let is_prepared = self.story.is_builtin || self.has_guide() || self.steps().is_empty();
        let description = self
            .builtin()
            .map_or(self.lab().spec().says, |builtin| builtin.watch);
        scenario.subtitle().unwrap_or(if is_prepared {
            description
        } else {
            &self.story.episodes.outcome
        })
    }

    fn story_key(&self) -> Option<(ScenarioCacheKey, u64)> {
        Some((self.scenario_cache_key(), self.story_end_us()))
    }

    pub(super) fn is_story_current(&self) -> bool {
        self.story
            .key
            .is_some_and(|(scenario, _)| scenario == self.scenario_cache_key())
    }

    pub(super) fn needs_story(&self) -> bool {
        let is_busy = self.playback.playing
            || self.long_seek_progress().is_some()
            || self.is_load_test_running();
        let has_grown = self
            .story
            .known_records
            .is_some_and(|known| self.run.trace().len() > known);
        self.story.key != self.story_key() || (has_grown && !is_busy)
    }

    /// `whole_run` is the run simulated to its end, unless it is too long for that.
    pub(super) fn update_story(&mut self, whole_run: Option<Run>) {
        let has_own_steps = || !self.run.scenario().effective_steps().is_empty();
        let known_records = whole_run.is_none().then(|| self.run.trace().len());
        let mut run = whole_run.unwrap_or_else(|| {
            if has_own_steps() {
                self.completed_run()
            } else {
                self.run.fork()
            }
        });
        run.extend(self.story_end_us());
        let earlier = self
            .story
            .builder
            .take()
            .filter(|_| self.is_story_current());
        let mut builder = earlier.unwrap_or_else(|| StoryBuilder::new(&run));
        let story = builder.build(&run);
        let resolved = ResolvedSteps::with_story(&run, &story);
        let step = |(stop, event): (RecordId, KeyEvent)| {
            let decision = event
                .is_automatic()
                .then(|| deciding_record(&story, event.id, stop))
                .flatten();
            let explained = decision.unwrap_or(event.id);
            StoryStep {
                at_us: run.trace().record(stop).at_us,
                stop,
                explained,
                event,
            }
        };
        self.story = StoryState {
            steps: resolved
                .stops(&story)
                .into_iter()
                .zip(resolved.events)
                .map(step)
                .collect(),
            episodes: Arc::new(story),
            problems: resolved.problems,
            is_builtin: self.builtin_id.is_some()
                && run.scenario().builtin().is_some()
                && !run.scenario().has_user_names(),
            key: self.story_key(),
            known_records,
            builder: Some(builder),
        };
    }

    /// Makes an action at the cursor get a step, although the scenario has steps of its own.
    pub(super) fn continue_own_steps(&mut self) {
        if !self.run.scenario().own_steps().is_empty() {
            let (mut scenario, now_us) =
                (self.run.scenario().clone(), self.playback.view_us as u64);
            scenario.set_automatic_steps_from_us(Some(
                scenario
                    .automatic_steps_from_us()
                    .map_or(now_us, |us| us.min(now_us)),
            ));
            self.run.set_steps(scenario.steps);
        }
    }

    /// The index of the last step that the cursor has reached.
    pub fn current_step(&self) -> Option<usize> {
        self.story
            .steps
            .partition_point(|step| step.event.id < self.run.position())
            .checked_sub(1)
    }

    /// Goes to the end of a step's instant, where its consequences are drawn, unless the next step
    /// is there too.
    pub fn go_to_step(&mut self, index: usize) {
        let Some(step) = self.story.steps.get(index).cloned() else {
            return;
        };
        self.selection.selected = [None; 2];
        self.pause_at(step.at_us as f64);
        if self
            .story
            .steps
            .get(index + 1)
            .is_some_and(|next| next.event.id < self.run.position())
        {
            self.seek_event(step.stop);
        }
        self.set_open_steps(vec![step.event.id]);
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
            Some(current) if forward && self.steps()[current].stop >= self.run.position() => {
                Some(current)
            }
            _ if forward => Some(current.map_or(0, |current| current + 1))
                .filter(|next| *next < self.steps().len()),
            Some(current) if self.steps()[current].at_us < self.playback.view_us as u64 => {
                Some(current)
            }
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

    /// The event that "Why?" explains. Unless the user has pointed at one or gone to one, it is the
    /// current step's.
    pub fn explained_event(&self) -> Option<RecordId> {
        let step = self
            .current_step()
            .map(|index| &self.story.steps[index])
            .filter(|step| {
                let is_end_of_instant =
                    self.run.trace().count_until(step.at_us) == self.run.position();
                let is_there = step.at_us == self.playback.view_us as u64 && is_end_of_instant;
                self.selection.inspected().is_none()
                    && (is_there || self.playback.playing || self.is_at_end())
            });
        let reached = |step: &StoryStep| {
            if step.explained < self.run.position() {
                step.explained
            } else {
                step.event.id
            }
        };
        step.map(reached).or_else(|| self.inspected_event())
    }

    /// Why a step happens, if its event has no explanation of its own. A step stands for all that
    /// its process does in that instant, but lies at one record: the message that starts it, or the
    /// disk write where a band changes.
    pub fn reason_for_step(&self, id: RecordId) -> Option<String> {
        let (trace, record) = (self.run.trace(), self.run.trace().record(id));
        self.steps().iter().find(|step| step.explained == id)?;
        let input = match record.kind {
            RecordKind::Receive => id,
            RecordKind::Persist => record.cause,
            _ => return self.reason_for_outcome(id),
        };
        let is_reaction = |other: &RecordId| {
            let other = trace.record(*other);
            other.cause == input && other.kind != RecordKind::Persist
        };
        let own = (input == id).then_some(id);
        let mut candidates = own
            .into_iter()
            .chain((id..trace.count_until(record.at_us)).filter(is_reaction));
        candidates
            .find_map(|other| self.run.rule_for_event(other))
            .map(|(reason, _)| reason)
    }

    /// The nearest reason in a record's episode: that of a consequence, or else of a cause.
    fn reason_for_outcome(&self, id: RecordId) -> Option<String> {
        let log = &self.story.episodes.log;
        let owner = log.owner(id).filter(|_| self.run.reasons(id).is_empty())?;
        let episode = log.episode(owner);
        let nearest =
            (id..self.run.position().min(episode.end + 1)).chain((episode.first..id).rev());
        let mut records = nearest.filter(|&other| log.owner(other) == Some(owner));
        records
            .find_map(|other| self.run.reasons(other).into_iter().next())
            .map(|(_, reason, _)| reason)
    }

    /// The text of the step at an event, with its number.
    pub fn step_text_at(&self, is_there: &dyn Fn(RecordId) -> bool) -> Option<String> {
        let (number, step) = (1..)
            .zip(self.steps())
            .find(|(_, step)| is_there(step.event.id))?;
        Some(format!("Step {number}: {}", step.event.step.says))
    }

    /// The steps on the screen as a scenario stores them, followed by those that cannot be shown.
    fn steps_to_store(&self) -> Result<Vec<Step>, String> {
        let is_skipped = |own: &Step| self.steps().iter().all(|step| step.event.step != *own);
        let skipped: Vec<Step> = self
            .run
            .scenario()
            .own_steps()
            .into_iter()
            .filter(is_skipped)
            .collect();
        if self.steps().len() + skipped.len() > Step::COUNT_MAX {
            return Err(format!(
                "This run has more than {} steps, so they cannot be edited.",
                Step::COUNT_MAX
            ));
        }
        let run = self.completed_run();
        Ok(self
            .steps()
            .iter()
            .map(|step| step.event.to_stored(&run))
            .chain(skipped)
            .collect())
    }

    /// An empty title brings back the automatic one.
    fn set_title(&mut self, title: &str) {
        let title = title.trim();
        let title = title[..title.floor_char_boundary(TITLE_BYTES_MAX)].into();
        self.store_texts(
            "change the title",
            Scenario {
                title,
                ..self.run.scenario().clone()
            },
        );
    }

    /// An empty subtitle brings back the closing sentence.
    fn set_subtitle(&mut self, subtitle: &str) {
        let mut scenario = self.run.scenario().clone();
        scenario.set_subtitle(Some(subtitle.trim().to_string()).filter(|text| !text.is_empty()));
        self.store_texts("change the subtitle", scenario);
    }

    fn store_texts(&mut self, undo_label: &str, edited: Scenario) {
        self.push_undo_step(undo_label.into());
        self.run.set_title(edited.title);
        self.run.set_steps(edited.steps);
        self.run_generation += 1;
        self.after_action();
        self.update_framing();
    }

    /// The selected event, unless it has a step already.
    pub fn event_for_new_step(&self) -> Option<RecordId> {
        self.selection.selected[0].filter(|id| self.steps().iter().all(|step| step.event.id != *id))
    }

    pub(crate) fn edit_steps(&mut self, edit: StepEdit) -> Result<(), String> {
        match edit {
            StepEdit::SetTitle(title) => self.set_title(&title),
            StepEdit::SetSubtitle(subtitle) => self.set_subtitle(&subtitle),
            _ => return self.store_steps(edit),
        }
        Ok(())
    }

    /// Stores all steps on the screen in the scenario, with one change.
    fn store_steps(&mut self, edit: StepEdit) -> Result<(), String> {
        let (mut steps, shown) = (self.steps_to_store()?, self.steps().len());
        let at_selection = self
            .event_for_new_step()
            .map(|id| step_at(&self.run, &self.index, id).step);
        let no_event = "Select an event that has no step yet.";
        let label = match edit {
            StepEdit::Add if steps.len() >= Step::COUNT_MAX => {
                return Err(format!(
                    "A scenario can have at most {} steps.",
                    Step::COUNT_MAX
                ));
            }
            StepEdit::Add => {
                steps.insert(
                    self.current_step().map_or(0, |current| current + 1),
                    at_selection.ok_or(no_event)?,
                );
                "add a step"
            }
            StepEdit::SetText(index, text) if text.trim().is_empty() => {
                return Err(format!(
                    "Step {} needs a text. To remove it, press Delete.",
                    index + 1
                ));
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
        let mut scenario = self.run.scenario().clone();
        scenario.set_own_steps(steps);
        scenario.set_automatic_steps_from_us(None);
        self.store_texts(label, scenario);
        Ok(())
    }
}

#[cfg(test)]
mod tests;
