//! The level of detail, and which steps of an overview are open.

use super::Session;
use lightcone_diagram::{Axis, AxisScale, DetailLevel, LINK_LAYER};
use lightcone_trace::RecordId;

/// Playback opens this many earlier steps besides the current one, if their messages are still in
/// flight.
const OVERLAPPING_STEPS_MAX: usize = 2;
/// Playback passes over a repetition of more episodes than this. A click opens it.
const PLAYED_EPISODES_MAX: usize = 6;

#[derive(Default)]
pub(super) struct OverviewState {
    /// The steps that the user has opened, each by a record. This holds while the cursor stays at
    /// that position.
    chosen: Option<(u32, Vec<RecordId>)>,
    /// The first record of the user's latest action.
    pub latest_action: Option<RecordId>,
    /// A guide's text is about single messages, and about the scenario under its own title.
    pub has_guide: bool,
}

impl Session {
    pub fn is_overview(&self) -> bool {
        self.viewport.scale().is_some_and(AxisScale::is_overview)
    }

    /// The level that the user has chosen; `None` for every event.
    pub(super) fn chosen_detail(&self) -> Option<DetailLevel> {
        self.is_summary().then_some(self.detail_level.level)
    }

    pub(super) fn toggle_overview(&mut self) {
        self.detail_level.level = if self.is_overview() {
            DetailLevel::Summary
        } else {
            DetailLevel::Overview
        };
        self.detail_level.shows_routine = false;
        self.set_axis(Axis::Story);
    }

    /// Tools that work on single events need the summary.
    pub(crate) fn effective_detail(&self) -> DetailLevel {
        let shows_link_layer = !self.detail_level.hidden_kinds.contains(&LINK_LAYER);
        let has_tool = shows_link_layer
            || self.view_state.cut.is_some()
            || self.view_state.search_state.is_some();
        match self.detail_level.level {
            _ if self.drawing || self.question.is_some() => DetailLevel::Summary,
            DetailLevel::Automatic if has_tool || self.has_guide() || self.is_guide_acting => {
                DetailLevel::Summary
            }
            level => level,
        }
    }

    pub(crate) fn has_guide(&self) -> bool {
        self.overview.has_guide
    }

    pub(crate) fn set_has_guide(&mut self, has_guide: bool) {
        self.overview.has_guide = has_guide;
    }

    /// A record of each step that is open in an overview.
    pub fn open_steps(&self) -> Vec<RecordId> {
        let (story, position) = (&self.story.episodes, self.run.position());
        if let Some((_, chosen)) = self
            .overview
            .chosen
            .as_ref()
            .filter(|(at, _)| *at == position && !self.is_playing())
        {
            return chosen.clone();
        }
        let Some(current) = story.step_at(position.saturating_sub(1)) else {
            return Vec::new();
        };
        let reached = story.steps[..=current].iter().rev();
        if self.is_at_end() {
            let mut results = reached.take_while(|step| {
                self.overview
                    .latest_action
                    .is_some_and(|action| action <= step.end)
            });
            return results
                .find(|step| !step.is_folded)
                .map(|step| step.first)
                .into_iter()
                .collect();
        }
        let under_way = reached
            .take(1 + OVERLAPPING_STEPS_MAX)
            .filter(|step| step.end >= story.steps[current].first);
        under_way
            .filter(|step| !step.is_folded || step.episodes.len() <= PLAYED_EPISODES_MAX)
            .map(|step| step.first)
            .collect()
    }

    /// Keeps exactly these steps open until the cursor moves.
    pub(super) fn set_open_steps(&mut self, records: Vec<RecordId>) {
        self.overview.chosen = Some((self.run.position(), records));
    }

    /// What to open when an event is selected. If it is drawn already, the picture must not move
    /// under the pointer.
    pub(super) fn open_steps_showing(&self, id: RecordId) -> Vec<RecordId> {
        let is_closed = self
            .viewport
            .scale()
            .is_some_and(|scale| scale.representative(id).is_some());
        if is_closed {
            vec![id]
        } else {
            self.open_steps()
        }
    }

    /// Opens or closes one of the story's steps, or else the current one.
    pub(super) fn toggle_step(&mut self, step: Option<usize>) {
        let story = std::sync::Arc::clone(&self.story.episodes);
        let open: Vec<usize> = self
            .open_steps()
            .iter()
            .filter_map(|&id| story.step_of(id).or(story.step_at(id)))
            .collect();
        let step = step
            .or(open.first().copied())
            .or(story.step_at(self.run.position().saturating_sub(1)));
        let Some((step, found)) = step.and_then(|step| Some((step, story.steps.get(step)?))) else {
            return;
        };
        self.pause();
        self.selection.selected = [None; 2];
        if open.contains(&step) {
            return self.set_open_steps(Vec::new());
        }
        match self
            .steps()
            .iter()
            .position(|told| told.event.id == found.first)
        {
            Some(told) => self.go_to_step(told),
            None => self.seek_event(found.end),
        }
        self.set_open_steps(vec![found.first]);
    }
}
