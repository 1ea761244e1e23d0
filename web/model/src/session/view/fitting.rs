//! Keeps the forecast, the story and the framing up to date with the run and the settings.

use super::forecast::Forecast;
use super::framing::{FramingKey, FramingState};
use crate::session::{Document, Session, View, Viewer};
use lightcone_diagram::{Axis, AxisScale, DiagramIndex, DiagramView, Framing};
use lightcone_engine::Run;

impl Session {
    pub(crate) fn needs_framing(&self) -> bool {
        needs_story(self)
            || !self.view.framing.is_for(framing_key(self))
            || self
                .view
                .forecast
                .as_ref()
                .is_some_and(|forecast| forecast.is_behind(self.run()))
    }

    /// The run to its end, unless it is too long to simulate in advance or a question hides its
    /// future.
    pub(crate) fn whole_run(&self) -> Option<(&Run, &DiagramIndex)> {
        self.forecast_of_run()
            .filter(|_| !self.view.question.is_open())
    }

    pub(super) fn forecast_of_run(&self) -> Option<(&Run, &DiagramIndex)> {
        let forecast = self.view.forecast.as_ref()?;
        let is_current = forecast.is_for(self.run(), self.run_key());
        is_current.then_some((forecast.run(), forecast.index()))
    }

    /// The view from which a framing is made. It points at nothing, so that selecting an event moves
    /// nothing.
    pub(super) fn view_for_framing(&self) -> DiagramView {
        let length = self.view.viewport.width_px() as f32;
        let planned = self.view.planned(&self.document).cloned();
        let mut view = DiagramView {
            selection: planned.unwrap_or_else(|| self.selection_for_frame()),
            height: length,
            axis: self.view.viewport.axis(),
            ..DiagramView::whole(length, 0, 0.0, 1.0)
        };
        // The lanes' names need room for their chevrons.
        view.cursor.now_us = Some(0);
        view
    }

    /// The spacing of the slider, if it is not linear in the time.
    pub(super) fn time_scale(&self) -> Option<&AxisScale> {
        let of_rows = self.rows().map(|rows| rows.scale());
        of_rows.or_else(|| self.view.viewport.scale())
    }
}

fn framing_key(s: &Session) -> FramingKey {
    FramingKey {
        scenario: s.document.scenario_cache_key(),
        until_us: s.run().scenario().until_us,
        trace_revision: s.run().trace().revision(),
        record_count: (s.player.has_been_live() && s.view.forecast.is_none())
            .then(|| s.run().trace().len()),
        is_growing: s.player.is_growing(&s.document),
        may_use_timeline: s.may_use_timeline(),
        length_px: s.view.viewport.width_px(),
        axis: s.view.viewport.axis(),
        is_drawing: s.view.drawing,
        shows_rows: s.shows_rows(),
        drawn_detail: s.drawn_detail(),
        is_comparing: s.document.comparison().is_some(),
        detail: s.view.detail.clone(),
        lanes: s.view.lane_settings.clone(),
        expanded_gaps: s.index().expanded_gaps().collect(),
    }
}

/// `None` if the run is long, or is being compared.
fn frame_forecast(s: &Session) -> Option<Framing> {
    let forecast = s.view.forecast.as_ref()?;
    if forecast.is_long() || s.document.comparison().is_some() {
        return None;
    }
    Some(Framing::of(
        forecast.run(),
        forecast.index(),
        &s.view_for_framing(),
    ))
}

fn needs_story(s: &Session) -> bool {
    if !s.view.story.is_for_clocks(s.view.detail.clock_labels()) {
        return true;
    }

    if s.player.is_growing(&s.document) {
        let news = s.document.latest_news();
        return !s.view.is_story_current(&s.document)
            || news.is_some_and(|id| s.view.story.lacks(id));
    }
    let is_busy =
        s.player.playback.is_playing() || s.player.playback.long_seek_target_us().is_some();
    s.view
        .story
        .is_outdated(s.run(), s.document.scenario_cache_key(), is_busy)
}

impl View {
    /// The framing, unless the run has changed since it was made.
    pub(super) fn framing(&self, document: &Document) -> Option<&Framing> {
        if document.comparison().is_none() {
            self.framing
                .get(document.scenario_cache_key(), self.viewport.axis())
        } else {
            None
        }
    }

    /// The visible length of a fitted axis, in pixels.
    pub fn axis_px(&self, document: &Document) -> Option<f64> {
        self.framing(document).map(|framing| framing.axis_px)
    }

    pub(super) fn is_story_current(&self, document: &Document) -> bool {
        self.story.is_for(document.scenario_cache_key())
    }
}

impl Viewer<'_> {
    /// Makes a new framing if the old one is out of date. A window that the user has not zoomed
    /// adapts to it.
    pub(crate) fn update_framing(&mut self) {
        if !self.needs_framing() {
            return;
        }
        if self.document.comparison().is_none() && self.view.viewport.returns_to_story() {
            return self.set_axis(Axis::Story);
        }

        // The framing is made from the forecast and the story, so update those first.
        self.update_forecast_and_story();

        if self.view.framing.was_for_rows() {
            // The window has followed the cursor on an axis that nobody saw.
            self.reset_window();
            self.view_mut().viewport.follow_cursor();
        }
        // The code that plans rows may not have arrived yet.
        if !self.shows_rows() {
            self.update_plan();
        }
        let framing = if self.shows_rows() {
            self.view_mut().timeline = None;
            None
        } else if self.may_use_timeline() {
            self.frame_users_run()
        } else {
            self.view_mut().timeline = None;
            frame_forecast(self)
        };
        self.view_mut().framing = FramingState::new(framing_key(self), framing);
        self.player_mut().playback.forget_axis_position();

        // Adapt the window to the new framing.
        let short_forecast = self
            .view
            .forecast
            .as_ref()
            .filter(|forecast| !forecast.is_long());
        let logical_end =
            short_forecast.map(|forecast| forecast.index().end(Axis::Logical, self.end_us()));
        let (view, document) = self.view_and_document();
        let framing = view
            .framing
            .get(document.scenario_cache_key(), view.viewport.axis());
        let may_adapt = view
            .viewport
            .set_framing(document.run(), framing, logical_end);
        // A window from another screen would squeeze or stretch a timeline.
        let must_adapt = view.timeline.is_some() && view.viewport.follows_cursor();
        if (may_adapt || must_adapt) && document.comparison().is_none() && !view.drawing {
            view.viewport.restore_natural_span(document.run());
            self.keep_cursor_in_view();
        }
    }

    pub(super) fn update_forecast_and_story(&mut self) {
        self.update_forecast();
        if needs_story(self) {
            self.update_story();
        }
    }

    fn update_story(&mut self) {
        let is_growing = self.player.is_growing(&self.document);
        let (view, document) = self.view_and_document();
        let key = document.scenario_cache_key();
        let labels = view.detail.clock_labels();
        if is_growing {
            return view.story.extend(document.run(), key, labels);
        }
        let whole_run = view.forecast.as_ref().map(|forecast| forecast.run().fork());
        let began_as_builtin = document.tree().builtin_id.is_some();
        view.story
            .update(document.run(), key, whole_run, began_as_builtin, labels);
    }

    fn update_forecast(&mut self) {
        if self.player.is_growing(&self.document) {
            self.view_mut().forecast = None;
            return self.cursor().update_index();
        }
        let key = self.run_key();
        let kept = self.view_mut().forecast.take().filter(|forecast| {
            forecast.is_for(self.run(), key)
                && forecast
                    .index()
                    .expanded_gaps()
                    .eq(self.index().expanded_gaps())
        });
        self.cursor().update_index();
        let is_slow = self.document.program().is_some();
        self.view_mut().forecast = kept.or_else(|| {
            Forecast::new(
                self.run(),
                self.index(),
                key,
                is_slow,
                !self.player.has_been_live(),
            )
        });
    }

    /// Two runs cannot share an axis that is fitted to one of them, so a comparison uses the run's
    /// linear axis.
    pub(in crate::session) fn unfit_axis_for_comparison(&mut self) {
        if self.document.comparison().is_some() && self.view.viewport.scale().is_some() {
            let axis = self.view.viewport.default_view().axis;
            self.set_axis(axis);
            self.view_mut()
                .viewport
                .set_returns_to_story(axis != Axis::Story);
        }
    }
}
