//! Shows a user's run on a scrolling timeline if it is live, or too long to draw whole.

use crate::session::{DetailSettings, LIVE_RECORDS_MAX, LaneSettings, Session};
use lightcone_diagram::{Axis, DetailLevel, DiagramView, Framing, LaneChoice, Mode, Timeline};
use lightcone_trace::NodeId;

/// What the positions on a timeline depend on, apart from its records.
#[derive(PartialEq)]
pub(in crate::session) struct TimelineKey {
    run_generation: u32,
    detail: DetailSettings,
    lanes: LaneSettings,
    expanded: Vec<NodeId>,
}

impl Session {
    /// An author's run, a drawing and a homework diagram are made to be seen whole.
    pub(in crate::session) fn may_use_timeline(&self) -> bool {
        let is_composed = self.is_prepared()
            || self.is_guide_acting
            || self.question.is_open()
            || self.drawing
            || self.run.scenario().setup.is_always_holding();
        !is_composed
            && self.viewport.axis() == Axis::Story
            && self.comparison.is_none()
            && self.effective_detail() != DetailLevel::Overview
    }

    /// Draws the run whole if it fits, and otherwise extends its timeline. `None` if it is too long
    /// for either.
    pub(in crate::session) fn frame_users_run(&mut self) -> Option<Framing> {
        let previous = self.timeline.take();
        let mut view = self.view_for_framing();
        // A live run passes its limit by one frame, but a seek can take it much further.
        let lanes = if self.live.has_started && self.run.trace().len() < 2 * LIVE_RECORDS_MAX {
            LaneChoice::all(&self.index)
        } else {
            let forecast = self.forecast.as_ref()?;
            let mut whole = view.clone();
            if !forecast.is_long() {
                whole.excerpt.events = self.drawn_steps().collect();
            }
            match Framing::fit(
                forecast.run(),
                forecast.index(),
                whole,
                self.story.episodes(),
            ) {
                Ok(framing) => return Some(framing),
                Err(lanes) => lanes,
            }
        };

        let key = TimelineKey {
            run_generation: self.run_generation,
            detail: self.detail.clone(),
            lanes: self.lane_settings.clone(),
            expanded: lanes.expanded.clone(),
        };
        let mut timeline = match previous {
            Some((previous_key, timeline)) if previous_key == key => timeline,
            _ => Timeline::default(),
        };
        let (run, index) = self.whole_run().unwrap_or((&self.run, &self.index));
        let mut headings = Vec::new();
        view.lit = run.cited_records();
        view.left_out = lanes.idle;
        view.expanded = view.expanded_after_toggling(&lanes.expanded);
        for step in self
            .story
            .steps_among(timeline.context_start()..run.trace().len())
        {
            view.excerpt
                .events
                .push(self.story.steps()[step].event.clone());
            headings.push(self.story.heading(step));
        }
        headings.extend(self.story.replaced_headings(timeline.context_start()));
        view.mode = Mode::Timeline(headings);
        let framing = timeline.extend(run, index, &view, self.live.has_started);
        self.timeline = Some((key, timeline));
        Some(Framing {
            expanded: lanes.expanded,
            ..framing
        })
    }

    pub fn has_timeline(&self) -> bool {
        self.timeline.is_some() && self.framing().is_some()
    }

    /// Adds only the steps in view, so that a frame costs the same however long the run is.
    pub(in crate::session) fn add_steps_to_timeline(&self, view: &mut DiagramView) {
        let (first, end) = lightcone_diagram::visible_records(self.run.trace(), &self.index, view);
        let mut headings = Vec::new();
        for step in self.story.steps_among(first..end) {
            view.excerpt
                .events
                .push(self.story.steps()[step].event.clone());
            headings.push(self.heading_at_cursor(step));
        }
        view.mode = Mode::Timeline(headings);
    }

    /// Call this before an action changes what follows the cursor.
    pub(in crate::session) fn forget_future(&mut self) {
        self.story.forget_from(self.run.position());
        if let Some((_, timeline)) = &mut self.timeline {
            timeline.truncate(self.run.position());
        }
    }
}
