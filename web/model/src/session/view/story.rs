//! The steps that the screen shows: the scenario's own, and automatic ones where those do not
//! apply.
//!
//! The engine's [`Story`] groups a run's records into episodes and writes an *automatic step* for
//! them. A scenario's *own steps* are those that an author has written. Each step begins at an
//! event, and has a *stop*: the record at which playback rests.

use crate::session::{ScenarioCacheKey, completed_run};
use lightcone_diagram::{KeyEvent, Rewriting, ScriptedSteps, StepHeading};
use lightcone_engine::Run;
use lightcone_engine::story::{self, Story, StoryBuilder, builder_for_clocks};
use lightcone_protocol::episodes::EpisodeKind;
use lightcone_spec::ClockLabels;
use lightcone_trace::{RecordId, RecordKind};
use std::ops::Range;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq)]
pub struct StoryStep {
    pub event: KeyEvent,
    /// Its text before the user's replacements.
    pub(in crate::session) original_text: String,
    /// Set if that text is the user's, in place of another.
    pub rewriting: Option<Rewriting>,
    /// The time at which playback rests.
    pub at_us: u64,
    /// The record at which playback rests.
    pub(in crate::session) stop: RecordId,
    /// The event that "Why?" explains: an author's, a fault or repair, or the one that decides the
    /// outcome.
    pub explained: RecordId,
}

/// The steps of a run, in its order.
#[derive(Default)]
pub struct StoryState {
    /// The run's episodes and all its automatic steps, including those that an author has replaced.
    episodes: Arc<Story>,
    /// The steps that the screen shows.
    steps: Vec<StoryStep>,
    /// One sentence for each step of the scenario that cannot be shown.
    problems: Vec<String>,
    /// The event of each of the scenario's remarks, if the run has it.
    remark_events: Vec<Option<RecordId>>,
    /// Whether the run is a built-in scenario.
    is_builtin: bool,
    /// The scenario that the steps were written for, and the [time](story_end_us) that they cover.
    key: Option<(ScenarioCacheKey, u64)>,
    /// How many records were known, if the run was too long to simulate in advance.
    known_records: Option<u32>,
    /// Continues the story when the run grows, without reading all its records again.
    builder: Option<StoryBuilder>,
    /// Whether the last update wrote only the story's last steps again, as in a live run.
    is_provisional: bool,
    /// The clocks of the diagram beside the steps, which their sentences give.
    labels: Option<ClockLabels>,
}

impl StoryState {
    pub fn steps(&self) -> &[StoryStep] {
        &self.steps
    }

    pub fn problems(&self) -> &[String] {
        &self.problems
    }

    pub(in crate::session) fn remark_events(&self) -> &[Option<RecordId>] {
        &self.remark_events
    }

    pub(super) fn episodes(&self) -> &Arc<Story> {
        &self.episodes
    }

    pub(in crate::session) fn is_builtin(&self) -> bool {
        self.is_builtin
    }

    /// Whether the run was too long to simulate in advance.
    pub(in crate::session) fn is_partial(&self) -> bool {
        self.known_records.is_some()
    }

    pub(super) fn is_for(&self, key: ScenarioCacheKey) -> bool {
        self.key.is_some_and(|(scenario, _)| scenario == key)
    }

    /// Whether the story needs an update. While the page is busy, new records alone are no reason.
    pub(super) fn is_outdated(&self, run: &Run, key: ScenarioCacheKey, is_busy: bool) -> bool {
        let has_grown = self
            .known_records
            .is_some_and(|known| run.trace().len() > known);
        self.key != Some((key, story_end_us(run))) || (has_grown && !is_busy) || self.is_provisional
    }

    pub(super) fn is_for_clocks(&self, labels: ClockLabels) -> bool {
        self.labels == Some(labels)
    }

    /// Whether the story does not cover a record yet.
    pub(super) fn lacks(&self, id: RecordId) -> bool {
        id >= self.episodes.log.record_count()
    }

    /// Drops the builder if it has read the record at `position`, so that the next update starts
    /// from the beginning.
    pub(in crate::session) fn forget_from(&mut self, position: RecordId) {
        if !self.lacks(position) {
            self.builder = None;
        }
    }

    /// The builder, if all that it has read is still part of the run.
    fn take_builder(&mut self, key: ScenarioCacheKey, labels: ClockLabels) -> Option<StoryBuilder> {
        let builder = self.builder.take();
        let (previous, _) = self.key?;
        if previous.run_generation == key.run_generation && self.is_for_clocks(labels) {
            builder
        } else {
            None
        }
    }

    /// Adds what has happened in a live run.
    pub(in crate::session) fn extend(
        &mut self,
        run: &Run,
        key: ScenarioCacheKey,
        labels: ClockLabels,
    ) {
        self.forget_from(run.trace().len());
        let earlier = Arc::unwrap_or_clone(std::mem::take(&mut self.episodes)).steps;
        let (mut builder, earlier) = match self.take_builder(key, labels) {
            Some(builder) => (builder, earlier),
            None => (builder_for_clocks(run, labels), Vec::new()),
        };
        let story = builder.extend(run, earlier, RecordId::MAX);
        *self = StoryState {
            key: Some((key, story_end_us(run))),
            builder: Some(builder),
            labels: Some(labels),
            is_provisional: true,
            ..StoryState::of(run, story)
        };
    }

    /// Writes all steps again. `whole_run` is the run simulated to its end, unless it is too long
    /// for that.
    pub(in crate::session) fn update(
        &mut self,
        current: &Run,
        key: ScenarioCacheKey,
        whole_run: Option<Run>,
        began_as_builtin: bool,
        labels: ClockLabels,
    ) {
        let has_own_steps = || {
            let scenario = current.scenario();
            !scenario.effective_steps().is_empty() || !scenario.remarks().is_empty()
        };
        let known_records = whole_run.is_none().then(|| current.trace().len());
        let mut run = whole_run.unwrap_or_else(|| {
            if has_own_steps() {
                completed_run(current)
            } else {
                current.fork()
            }
        });
        run.extend(story_end_us(current));

        let earlier = self.take_builder(key, labels);
        let mut builder = earlier.unwrap_or_else(|| builder_for_clocks(&run, labels));
        let story = builder.build(&run);

        let scenario = run.scenario();
        // An example no longer counts as built-in once the user has kept it running.
        let is_unchanged = !scenario.has_user_names()
            && (scenario.automatic_steps_from_us().is_none() || !scenario.own_steps().is_empty());
        *self = StoryState {
            is_builtin: began_as_builtin && is_unchanged && scenario.builtin().is_some(),
            key: Some((key, story_end_us(current))),
            known_records,
            builder: Some(builder),
            labels: Some(labels),
            ..StoryState::of(&run, story)
        };
    }

    fn of(run: &Run, story: Story) -> StoryState {
        let scripted = ScriptedSteps::of(run, &story);
        let resolved = scripted.steps;
        let replacements = run.scenario().replacements();

        let mut steps = Vec::new();
        for (end, mut event) in resolved.stops(&story).into_iter().zip(resolved.events) {
            // Only routine work follows what a step tells, such as a keep-alive.
            let told_until = story
                .step_at(event.id)
                .map_or(end, |step| story.steps[step].told_until);
            let stop = told_until.clamp(event.id, end.max(event.id));
            let reworded = replacements.apply(&event.step.says);
            let explained = if event.is_automatic() {
                deciding_record(&story, event.id, stop).unwrap_or(event.id)
            } else {
                event.id
            };
            steps.push(StoryStep {
                at_us: run.trace().record(stop).at_us,
                stop,
                explained,
                rewriting: scripted.rewritten.get(&event.id).copied(),
                original_text: std::mem::replace(&mut event.step.says, reworded),
                event,
            });
        }

        StoryState {
            steps,
            episodes: Arc::new(story),
            problems: resolved.problems,
            remark_events: scripted.remark_events,
            ..StoryState::default()
        }
    }

    /// The story's own version of a step, unless an author has chosen its event.
    pub(super) fn automatic_step(&self, index: usize) -> Option<&story::StoryStep> {
        let event = &self.steps[index].event;
        let step = &self.episodes.steps[self.episodes.step_at(event.id)?];
        (event.is_automatic() && step.first == event.id).then_some(step)
    }

    /// Whether the scenario or its script has a sentence for a step.
    pub(super) fn has_own_text(&self, index: usize) -> bool {
        self.steps[index].rewriting.is_some() || self.automatic_step(index).is_none()
    }

    pub(super) fn heading(&self, index: usize) -> StepHeading {
        self.heading_from(index, self.automatic_step(index))
    }

    /// Without `words`, the heading is only a number.
    pub(super) fn heading_from(
        &self,
        index: usize,
        words: Option<&story::StoryStep>,
    ) -> StepHeading {
        StepHeading {
            id: self.steps[index].event.id,
            number: self.steps[index].event.number.unwrap_or_default(),
            text: words.map(|step| step.heading.clone()).unwrap_or_default(),
            short_text: words
                .map(|step| step.short_heading.clone())
                .unwrap_or_default(),
        }
    }

    /// The headings of the automatic steps after `from` that an author has replaced. They keep
    /// their room, because the next action brings them back.
    pub(super) fn replaced_headings(&self, from: RecordId) -> Vec<StepHeading> {
        let mut headings = Vec::new();
        let all = &self.episodes.steps;
        for (index, step) in all
            .iter()
            .enumerate()
            .skip(all.partition_point(|step| step.first < from))
        {
            let shown = self
                .steps
                .binary_search_by_key(&step.first, |shown| shown.event.id);
            if !shown.is_ok_and(|shown| self.steps[shown].event.is_automatic()) {
                headings.push(StepHeading {
                    id: step.first,
                    number: index + 1,
                    text: step.heading.clone(),
                    short_text: step.short_heading.clone(),
                });
            }
        }
        headings
    }

    /// The indices of the numbered steps that cover some records.
    pub(super) fn numbered_steps_among(
        &self,
        records: Range<RecordId>,
    ) -> impl Iterator<Item = usize> {
        let count_before = |id: RecordId| self.steps.partition_point(|step| step.event.id < id);
        let covering = count_before(records.start).saturating_sub(1)..count_before(records.end);
        covering.filter(|&index| self.steps[index].event.number.is_some())
    }

    /// The index of the last step that the cursor has reached.
    pub fn current_step(&self, run: &Run) -> Option<usize> {
        self.steps
            .partition_point(|step| step.event.id < run.position())
            .checked_sub(1)
    }

    /// The step that Forward or Back leads to.
    pub(in crate::session) fn adjacent_step(
        &self,
        run: &Run,
        now_us: u64,
        forward: bool,
    ) -> Option<usize> {
        let Some(current) = self.current_step(run) else {
            return (forward && !self.steps.is_empty()).then_some(0);
        };

        // The current step comes first if the cursor has yet to reach its stop, or has left it.
        let step = &self.steps[current];
        if forward {
            if step.stop >= run.position() {
                return Some(current);
            }
            (current + 1 < self.steps.len()).then_some(current + 1)
        } else if step.at_us < now_us {
            Some(current)
        } else {
            current.checked_sub(1)
        }
    }

    /// An explanation with the names that the steps and the diagram give to messages.
    pub fn with_names(&self, run: &Run, text: &str) -> String {
        match &self.builder {
            Some(builder) => story::with_names_of_steps(builder, run, text),
            None => text.into(),
        }
    }

    /// Why a step happens, if its event has no explanation of its own. A step stands for all that
    /// its process does in that instant, but lies at one record: the message that starts it, or the
    /// disk write where a band changes.
    pub fn reason_for_step(&self, run: &Run, id: RecordId) -> Option<String> {
        let trace = run.trace();
        let record = run.trace().record(id);
        if !self.steps().iter().any(|step| step.explained == id) {
            return None;
        }

        let input = match record.kind {
            RecordKind::Receive => id,
            RecordKind::Persist => record.cause,
            _ => return self.reason_for_outcome(run, id),
        };
        let is_reaction = |other: &RecordId| {
            let other = trace.record(*other);
            other.cause == input && other.kind != RecordKind::Persist
        };
        // Try a received message first, and then what the process did about it in that instant.
        let own = (input == id).then_some(id);
        let mut candidates = own
            .into_iter()
            .chain((id..trace.count_until(record.at_us)).filter(is_reaction));
        candidates
            .find_map(|other| run.rule_for_event(other))
            .map(|(reason, _)| reason)
    }

    /// The nearest reason in a record's episode: that of a consequence, or else of a cause.
    fn reason_for_outcome(&self, run: &Run, id: RecordId) -> Option<String> {
        let log = &self.episodes.log;
        let owner = log.owner(id)?;
        if !run.reasons(id).is_empty() {
            return None;
        }
        let episode = log.episode(owner);
        let later = id..run.position().min(episode.end + 1);
        let earlier = (episode.first..id).rev();
        let nearest = later.chain(earlier);
        let mut records = nearest.filter(|&other| log.owner(other) == Some(owner));
        records
            .find_map(|other| run.reasons(other).into_iter().next())
            .map(|(_, reason, _)| reason)
    }
}

/// The time up to which the story is told. That is the scenario's end, or the run's time if
/// playback or a link has gone past it.
fn story_end_us(run: &Run) -> u64 {
    run.scenario().until_us.max(run.now_us())
}

/// What decides the step that begins at `first`: its last round, its first episode, or else its
/// last clause. `None` for a fault.
fn deciding_record(story: &Story, first: RecordId, stop: RecordId) -> Option<RecordId> {
    let step = &story.steps[story.step_at(first)?];
    if step.first != first {
        return None;
    }
    let episodes = step.episodes.iter().map(|&id| story.log.episode(id));
    if *episodes.clone().next()?.kind == EpisodeKind::ACTION {
        return None;
    }

    let mut decided = episodes.filter(|episode| (first..=stop).contains(&episode.deciding));
    let round = decided.clone().rfind(|episode| episode.round.is_some());
    let deciding = round.or(decided.next()).map(|episode| episode.deciding);
    deciding.or(Some(step.clauses.last()?.record.min(stop)))
}
