//! What the page says at the cursor. In a user's run, that is only what has happened so far.

use super::{ScenarioCacheKey, Session};
use lightcone_diagram::StepHeading;
use lightcone_engine::story::{Story, StoryBuilder, StoryStep};
use lightcone_trace::RecordId;
use std::cell::RefCell;
use std::ops::Range;
use std::sync::Arc;

/// Stands for a step that has begun, but has nothing to tell yet.
const UNTOLD: &str = "…";
/// Each listed step is measured whenever the page renders. A pause lists them all.
const LIVE_STEPS_MAX: usize = 12;

/// The end of the story as it was at the cursor.
#[derive(Default)]
pub(super) struct PresentCache(RefCell<Option<Present>>);

struct Present {
    scenario: ScenarioCacheKey,
    /// Heartbeats do not change the story.
    last_news: Option<RecordId>,
    builder: StoryBuilder,
    story: Arc<Story>,
}

impl Session {
    /// Whether an author has chosen the run and its words.
    pub(super) fn is_prepared(&self) -> bool {
        let is_example = self.story.is_builtin() && !self.live.has_started;
        is_example || self.overview.has_guide()
    }

    /// It may lack all but its last steps.
    pub(super) fn story_at_cursor(&self) -> Arc<Story> {
        let whole = self.story.episodes();
        let position = self.run.position();
        if position >= whole.log.record_count() || !self.is_story_current() {
            return Arc::clone(whole);
        }
        let scenario = self.scenario_cache_key();
        let last_news = self.index.last_in_foreground(position);
        let mut cache = self.present.0.borrow_mut();
        cache.take_if(|present| present.scenario != scenario);
        if let Some(present) = cache
            .as_ref()
            .filter(|present| present.last_news == last_news)
        {
            return Arc::clone(&present.story);
        }

        let mut builder = cache
            .take()
            .map_or_else(|| StoryBuilder::new(&self.run), |present| present.builder);
        let begun = whole.steps.partition_point(|step| step.first < position);
        let latest = &whole.steps[begun.saturating_sub(StoryBuilder::OPEN_STEPS + 1)..begun];
        let story = Arc::new(builder.extend(&self.run, latest.to_vec(), position));
        *cache = Some(Present {
            scenario,
            last_news,
            builder,
            story: Arc::clone(&story),
        });
        story
    }

    /// The number of steps that may be shown. Someone who has paused and gone back also gets those
    /// that they have seen, in order to return to them.
    pub fn revealed_step_count(&self) -> usize {
        let steps = self.story.steps();
        if self.is_prepared() {
            steps.len()
        } else if self.playback.is_playing() {
            steps.partition_point(|step| step.event.id < self.run.position())
        } else {
            steps.partition_point(|step| step.event.id < self.run.trace().len())
        }
    }

    /// The indices of the steps under "What happens".
    pub fn listed_steps(&self) -> Range<usize> {
        let count = self.revealed_step_count();
        if self.playback.is_live() {
            count.saturating_sub(LIVE_STEPS_MAX)..count
        } else {
            0..count
        }
    }

    /// What has happened of a step, if it is automatic and the user has not seen its end.
    fn unfinished_step(&self, index: usize) -> Option<Vec<StoryStep>> {
        let step = self.story.automatic_step(index)?;
        let last = step.clauses.last()?.record;
        let is_current = (step.first + 1..=last).contains(&self.run.position());
        if self.is_prepared() || !(is_current || last >= self.run.trace().len()) {
            return None;
        }
        let mut parts = self.story_at_cursor().steps.clone();
        parts.retain(|part| {
            part.clauses
                .iter()
                .any(|clause| clause.record >= step.first)
        });
        Some(parts)
    }

    pub fn step_text(&self, index: usize) -> String {
        match self.unfinished_step(index) {
            Some(parts) if !self.story.has_own_text(index) => {
                // A repetition begins as steps of its own.
                let text = parts.last().map_or(UNTOLD, |part| &part.text);
                self.run.scenario().replacements().apply(text)
            }
            _ => self.story.steps()[index].event.step.says.clone(),
        }
    }

    pub(super) fn heading_at_cursor(&self, index: usize) -> StepHeading {
        if index >= self.revealed_step_count() {
            return self.story.heading_from(index, None);
        }
        match self.unfinished_step(index) {
            Some(parts) => self.story.heading_from(index, parts.last()),
            None => self.story.heading(index),
        }
    }
}
