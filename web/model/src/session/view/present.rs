//! What the page says at the cursor. In a user's run, that is only what has happened so far.

use crate::session::{Document, ScenarioCacheKey, Session, View};
use lightcone_diagram::StepHeading;
use lightcone_engine::story::{Story, StoryBuilder, StoryStep, builder_for_clocks};
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use std::cell::RefCell;
use std::ops::Range;
use std::sync::Arc;

/// Stands for a step that has begun, but has nothing to tell yet.
const UNTOLD: &str = "…";
/// Keeps the cost of rendering a live run constant. A pause lists all steps.
const LIVE_STEPS_MAX: usize = 12;

/// The end of the story as it was at the cursor.
#[derive(Default)]
pub(super) struct PresentCache(RefCell<Option<Present>>);

struct Present {
    scenario: ScenarioCacheKey,
    labels: ClockLabels,
    /// Heartbeats do not change the story.
    last_news: Option<RecordId>,
    builder: StoryBuilder,
    story: Arc<Story>,
}

impl Session {
    /// The scenario's title or, for a changed run, one that says what happens.
    pub fn title(&self) -> String {
        let uses_story_title = self.view.is_story_current(&self.document)
            && !self.player.has_guide()
            && !self.document.is_guide_acting();
        let title = if uses_story_title {
            &self.view.story.episodes().title
        } else {
            self.run().scenario().name()
        };
        title.to_string()
    }

    /// The title above the diagram, in the user's words. A scenario's title often answers a guide's
    /// question, so the lab's stands in for it meanwhile.
    pub fn shown_title(&self) -> String {
        if self.view.question.is_open() {
            return self.lab().spec().title.into();
        }
        self.run().scenario().replacements().apply(&self.title())
    }

    /// What a built-in scenario is about, or how things stand at the cursor in any other run.
    pub fn subtitle(&self) -> String {
        let scenario = self.run().scenario();
        if let Some(subtitle) = scenario.subtitle() {
            return subtitle.into();
        }
        if self.is_holding() && self.lists_held_messages() {
            return "Messages are held. Nothing arrives, and no timer fires, until you choose it."
                .into();
        }
        if self.is_prepared() || self.view.story.current_step(self.run()).is_none() {
            let builtin = self.document.builtin();
            return builtin
                .map_or(self.lab().spec().says, |builtin| builtin.watch)
                .into();
        }
        self.view.story_at_cursor(&self.document).outcome.clone()
    }

    /// Whether the subtitle changes as a long run plays.
    pub fn has_running_subtitle(&self) -> bool {
        self.view.has_timeline(&self.document) || (self.shows_rows() && !self.is_prepared())
    }

    /// The subtitle of the whole run, wherever the cursor is.
    pub fn closing_subtitle(&self) -> String {
        if self.is_prepared() || self.run().scenario().subtitle().is_some() {
            self.subtitle()
        } else {
            self.view.story.episodes().outcome.clone()
        }
    }

    /// Whether an author has chosen the run and its words.
    pub(super) fn is_prepared(&self) -> bool {
        let is_example = self.view.story.is_builtin() && !self.player.has_been_live();
        is_example || self.player.has_guide()
    }

    /// The number of steps that may be shown. Someone who has paused and gone back also gets those
    /// that they have seen, in order to return to them.
    pub fn revealed_step_count(&self) -> usize {
        let steps = self.view.story.steps();
        if self.is_prepared() || (self.shows_rows() && !self.playback_rules().hides_future) {
            steps.len()
        } else if self.player.playback.is_playing() {
            steps.partition_point(|step| step.event.id < self.run().position())
        } else {
            steps.partition_point(|step| step.event.id < self.run().trace().len())
        }
    }

    /// The indices of the steps under "What happens".
    pub fn listed_steps(&self) -> Range<usize> {
        let count = self.revealed_step_count();
        if self.player.playback.is_live() {
            count.saturating_sub(LIVE_STEPS_MAX)..count
        } else {
            0..count
        }
    }

    pub fn step_text(&self, index: usize) -> String {
        match start_if_unfinished(self, index) {
            Some(first) if !self.view.story.has_own_text(index) => {
                let step = self.view.step_so_far(&self.document, first);
                let text = step.as_ref().map_or(UNTOLD, |step| &step.text);
                self.run().scenario().replacements().apply(text)
            }
            _ => self.view.story.steps()[index].event.step.says.clone(),
        }
    }

    /// The text of the step at an event, with its number.
    pub fn step_text_at(&self, is_there: &dyn Fn(RecordId) -> bool) -> Option<String> {
        let steps = self.view.story.steps();
        let index = steps.iter().position(|step| is_there(step.event.id))?;
        let number = self.step_number(index)?;
        Some(format!("Step {number}: {}", steps[index].event.step.says))
    }

    /// The different sentences of the last steps that have begun, each with its step's index.
    pub fn latest_sentences(&self) -> Vec<(usize, String)> {
        let end = self
            .view
            .story
            .current_step(self.run())
            .map_or(0, |last| last + 1);
        let mut sentences = Vec::new();
        for index in end.saturating_sub(StoryBuilder::OPEN_STEPS)..end {
            for sentence in self.step_text(index).split_inclusive(". ") {
                let entry = (index, sentence.trim().to_string());
                if entry.1 != UNTOLD && !sentences.contains(&entry) {
                    sentences.push(entry);
                }
            }
        }
        sentences
    }

    pub(super) fn heading_at_cursor(&self, index: usize) -> StepHeading {
        if index >= self.revealed_step_count() {
            return self.view.story.heading_from(index, None);
        }
        match start_if_unfinished(self, index) {
            Some(first) => self
                .view
                .story
                .heading_from(index, self.view.step_so_far(&self.document, first).as_ref()),
            None => self.view.story.heading(index),
        }
    }
}

impl View {
    /// It may lack all but its last steps.
    fn story_at_cursor(&self, document: &Document) -> Arc<Story> {
        let whole = self.story.episodes();
        let position = document.run().position();
        if position >= whole.log.record_count() || !self.is_story_current(document) {
            return Arc::clone(whole);
        }
        let scenario = document.scenario_cache_key();
        let last_news = document.index().last_in_foreground(position);
        let mut cache = self.present.0.borrow_mut();
        let labels = self.detail.clock_labels();
        cache.take_if(|present| (present.scenario, present.labels) != (scenario, labels));
        if let Some(present) = cache
            .as_ref()
            .filter(|present| present.last_news == last_news)
        {
            return Arc::clone(&present.story);
        }

        let mut builder = cache.take().map_or_else(
            || builder_for_clocks(document.run(), labels),
            |present| present.builder,
        );
        let begun = whole.steps.partition_point(|step| step.first < position);
        let latest = &whole.steps[begun.saturating_sub(StoryBuilder::OPEN_STEPS + 1)..begun];
        let story = Arc::new(builder.extend(document.run(), latest.to_vec(), position));
        *cache = Some(Present {
            scenario,
            labels,
            last_news,
            builder,
            story: Arc::clone(&story),
        });
        story
    }

    /// The latest step at the cursor that tells of a record from `first` on. There can be several,
    /// because a repetition begins as separate steps.
    fn step_so_far(&self, document: &Document, first: RecordId) -> Option<StoryStep> {
        let story = self.story_at_cursor(document);
        let mut steps = story.steps.iter();
        steps
            .rfind(|step| step.clauses.iter().any(|clause| clause.record >= first))
            .cloned()
    }
}

/// The first record of a step, if it is automatic and the user has not seen its end.
fn start_if_unfinished(s: &Session, index: usize) -> Option<RecordId> {
    let step = s.view.story.automatic_step(index)?;
    let last = step.clauses.last()?.record;
    let is_current = (step.first + 1..=last).contains(&s.run().position());
    let is_unfinished = is_current || last >= s.run().trace().len();
    (is_unfinished && !s.is_prepared()).then_some(step.first)
}
