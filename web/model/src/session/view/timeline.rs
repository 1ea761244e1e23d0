//! Shows a user's run on a scrolling timeline if it is live, or too long to draw whole.

use super::forecast::Forecast;
use crate::session::{
    DetailSettings, Document, LIVE_RECORDS_MAX, LaneSettings, Session, View, Viewer,
};
use lightcone_diagram::{Axis, Background, DetailLevel, DiagramView, Framing, Mode, Timeline};
use lightcone_trace::NodeId;
use lightcone_trace::RecordId;
use std::ops::Range;

/// What the positions on a timeline depend on, apart from its records.
#[derive(PartialEq)]
pub(super) struct TimelineKey {
    run_generation: u32,
    detail: DetailSettings,
    level: DetailLevel,
    lanes: LaneSettings,
    joined: Vec<NodeId>,
}

impl Session {
    /// An author's short run, a drawing and a homework diagram are made to be seen whole.
    pub(super) fn may_use_timeline(&self) -> bool {
        let is_long = self.view.forecast.as_ref().is_some_and(Forecast::is_long);
        let is_composed = (self.is_prepared() && (!is_long || self.player.has_guide()))
            || self.document.is_guide_acting()
            || self.view.question.is_open()
            || self.view.drawing
            || self.run().scenario().setup.is_always_holding();
        !is_composed
            && self.view.viewport.axis() == Axis::Story
            && self.document.comparison().is_none()
    }

    /// Adds only the steps in view, so that a frame costs the same however long the run is.
    pub(super) fn add_steps_to_timeline(&self, view: &mut DiagramView, records: Range<RecordId>) {
        let mut headings = Vec::new();
        view.selection.excerpt.events.clear();
        for step in self.view.story.numbered_steps_among(records) {
            view.selection
                .excerpt
                .events
                .push(self.view.story.steps()[step].event.clone());
            headings.push(self.heading_at_cursor(step));
        }
        view.mode = Mode::Timeline(headings);
    }
}

impl View {
    pub fn has_timeline(&self, document: &Document) -> bool {
        self.timeline.is_some() && self.framing(document).is_some()
    }
}

impl Viewer<'_> {
    /// Draws the run whole if it fits, and otherwise extends its timeline. `None` if it is too long
    /// for either.
    pub(super) fn frame_users_run(&mut self) -> Option<Framing> {
        let previous = self.view_mut().timeline.take();
        let mut view = self.view_for_framing();
        // A live run passes its limit by one frame, but a seek can take it much further.
        let is_live =
            self.player.has_been_live() && self.run().trace().len() < 2 * LIVE_RECORDS_MAX;
        if !is_live {
            let forecast = self.view.forecast.as_ref()?;
            if let Some(framing) = Framing::fit(forecast.run(), forecast.index(), &view) {
                return Some(framing);
            }
        }

        // A click keeps the idle lanes for later edits, which must move no mark.
        let mut lanes = self.view.lane_settings.clone();
        lanes.kept = None;
        let key = TimelineKey {
            run_generation: self.document.scenario_cache_key().run_generation,
            detail: self.view.detail.clone(),
            lanes,
            level: self.drawn_detail(),
            joined: view.selection.lanes.joined.clone(),
        };
        let mut timeline = match previous {
            Some((previous_key, timeline)) if previous_key == key => timeline,
            _ => Timeline::default(),
        };
        let (run, index) = self.whole_run().unwrap_or((self.run(), self.index()));
        let mut headings = Vec::new();
        view.selection.lit = run.cited_records();
        view.selection.background = Background::Skipped;
        view.selection.excerpt.events.clear();
        for step in self
            .view
            .story
            .numbered_steps_among(timeline.context_start()..run.trace().len())
        {
            view.selection
                .excerpt
                .events
                .push(self.view.story.steps()[step].event.clone());
            headings.push(self.view.story.heading(step));
        }
        headings.extend(self.view.story.replaced_headings(timeline.context_start()));
        view.mode = Mode::Timeline(headings);
        let framing = timeline.extend(run, index, &view, self.player.has_been_live());
        self.view_mut().timeline = Some((key, timeline));
        Some(framing)
    }

    /// Call this before an action changes what follows the cursor.
    pub(in crate::session) fn forget_future(&mut self) {
        let position = self.run().position();
        let view = self.view_mut();
        view.story.forget_from(position);
        if let Some((_, timeline)) = &mut view.timeline {
            timeline.truncate(position);
        }
    }
}
