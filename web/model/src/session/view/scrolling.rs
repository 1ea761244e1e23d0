//! Chooses the axis, and the part of it that is in view.

use super::viewport::WINDOW_SPAN_MIN;
use crate::session::{Session, Viewer};
use lightcone_diagram::{Axis, range_with_margins};
use lightcone_engine::Run;
use lightcone_trace::RecordKind;

/// Records with a mark on their lane. More than [`SIMULTANEOUS_MARKS_MAX`] at one instant are
/// unreadable.
const MARKED_KINDS: [RecordKind; 8] = [
    RecordKind::Local,
    RecordKind::Send,
    RecordKind::Receive,
    RecordKind::Deliver,
    RecordKind::Timeout,
    RecordKind::Crash,
    RecordKind::Restart,
    RecordKind::Drop,
];
const SIMULTANEOUS_MARKS_MAX: usize = 2;
/// The part of the window that shows what leads up to the first difference.
const LEAD_FRACTION: f64 = 0.2;

impl Session {
    pub(crate) fn end_units(&self) -> f64 {
        self.index().end(self.view.viewport.axis(), self.end_us())
    }

    /// Where the cursor lies in the window.
    pub fn cursor_fraction(&self) -> f64 {
        match self.view.viewport.scale() {
            Some(scale) => self.view.viewport.fraction_of_px(scale.px_of_cursor(
                self.run().trace(),
                self.frame().event,
                self.player.playback.now_us(),
            )),
            None => self.view.viewport.fraction_of_units(self.cursor_units()),
        }
    }

    /// Where a time lies on the time slider, from 0 to 1. The slider is spaced like a fitted axis.
    pub fn slider_fraction(&self, us: f64) -> f64 {
        if us >= self.end_us() {
            return 1.0;
        }
        match self.time_scale() {
            Some(scale) if us > 0.0 => scale.px_at_time(us) / scale.px_at_time(self.end_us()),
            _ => us / self.end_us(),
        }
    }

    pub fn time_at_slider_fraction(&self, fraction: f64) -> f64 {
        match self.time_scale() {
            Some(scale) if 0.0 < fraction && fraction < 1.0 => scale
                .time_at(fraction * scale.px_at_time(self.end_us()))
                .min(self.end_us()),
            _ => fraction.clamp(0.0, 1.0) * self.end_us(),
        }
    }

    /// The cursor's position on the axis.
    pub(crate) fn cursor_units(&self) -> f64 {
        self.index().cursor_units(
            self.view.viewport.axis(),
            self.run().trace(),
            self.frame().event,
            self.player.playback.view_us(),
        )
    }
}

impl Viewer<'_> {
    pub(in crate::session) fn reset_window(&mut self) {
        let (view, document) = self.view_and_document();
        view.viewport.reset_window(document.run());
    }

    /// Adapts to the diagram's width. The logical axis keeps its scale, so a narrower diagram shows
    /// less.
    pub fn set_diagram_length(&mut self, width_px: f64) {
        let now = self.cursor_units();
        let was_cursor_visible = self.view.viewport.contains(now);
        let (view, document) = self.view_and_document();
        if !view.viewport.resize(document.run(), width_px, now) {
            self.update_framing();
            self.view_mut().viewport.release_window();
        } else if was_cursor_visible {
            self.reveal_cursor();
        }
    }

    /// Changes the axis and fits the run, or as much of the logical axis as stays readable.
    pub(crate) fn set_axis(&mut self, axis: Axis) {
        let (view, document) = self.view_and_document();
        if let Some(cut) = &mut view.cut {
            cut.change_axis(document.run(), document.index(), view.viewport.axis(), axis);
        }
        view.viewport.set_axis(axis);
        view.viewport.set_returns_to_story(false);

        self.update_framing();
        self.fit();
        if axis == Axis::Story {
            let (_, end) = self.view.viewport.window();
            self.reset_window();
            if self.view.viewport.window().1 > end {
                self.fit();
            }
            self.keep_cursor_in_view();
        }
    }

    /// Switches to the story axis if the marks at this instant would overlap.
    pub(in crate::session) fn switch_axis_if_marks_overlap(&mut self) {
        if self.view.viewport.axis() == Axis::Time && has_overlapping_marks(self.run()) {
            self.set_axis(Axis::Story);
        }
    }

    /// Shows all of the run, as rows if it does not fit one.
    pub(super) fn show_whole_run(&mut self) {
        if !self.has_other_direction() {
            self.fit();
        } else if !self.shows_rows() {
            self.toggle_rows();
        }
    }

    /// Shows as much of the run as stays readable.
    pub fn fit(&mut self) {
        self.cursor().update_index();
        self.update_framing();
        let end = self.end_units();
        let now = self.cursor_units();
        // Neither clocks nor a timeline are ever squeezed.
        let scrolls = self.view.detail.has_clocks() || self.view.has_timeline(&self.document);
        let (view, document) = self.view_and_document();
        view.viewport.fit(document.run(), end, now, scrolls);
    }

    /// Zooms around `centre`, which is 0 for the left edge and 1 for the right.
    pub fn zoom(&mut self, factor: f64, centre: f64) {
        // Only a time axis can zoom.
        if self.shows_rows() {
            self.toggle_rows();
        }
        let span_max = self.end_us().max(1e6) * 4.0;
        self.view_mut().viewport.zoom(factor, centre, span_max);
    }

    /// Scrolls to the cursor after a seek, even if the user had scrolled away.
    pub(in crate::session) fn scroll_to_cursor(&mut self) {
        if self.reveal_cursor() {
            self.view_mut().viewport.follow_cursor();
        }
        self.keep_cursor_in_view();
    }

    fn reveal_cursor(&mut self) -> bool {
        let now = self.cursor_units();
        let has_future = self.player.playback.view_us() < self.end_us();
        self.view_mut().viewport.reveal(now, has_future)
    }

    pub(in crate::session) fn keep_cursor_in_view(&mut self) {
        let glides = self.player.is_growing(&self.document) && self.view.timeline.is_some();
        if self.view.viewport.follows_cursor() && !glides {
            let now = self.cursor_units();
            let until_us = self.run().scenario().until_us as f64;
            self.view_mut().viewport.scroll_with_cursor(now, until_us);
        }
    }

    pub(in crate::session) fn show_first_difference(&mut self) {
        let Some(first) = self.document.first_difference() else {
            return;
        };
        // A window with nearly all of a run would only cut its first arrows.
        let is_short = self.end_us() <= 1.25 * first.span_us;
        let span = if is_short {
            self.end_us()
        } else {
            first.span_us
        }
        .max(WINDOW_SPAN_MIN);
        let from = first.at_us as f64 - span * LEAD_FRACTION;
        let from = from.min(self.end_us() - span).max(0.0);
        let had_story =
            self.view.viewport.axis() == Axis::Story || self.view.viewport.returns_to_story();
        // Time is the only axis that two runs have in common.
        self.set_axis(Axis::Time);
        self.view_mut().viewport.set_returns_to_story(had_story);
        self.view_mut().selection.select(None);
        let (start, end) = range_with_margins(span);
        self.view_mut()
            .viewport
            .set_window((from + start, from + end));
        self.view_mut().viewport.set_follows_cursor(false);
    }

    /// Scrolls back over the silence in which both runs end. Their common axis does not fold it.
    pub(in crate::session) fn show_last_compared_events(&mut self) {
        let Some(other) = &self.document.comparison() else {
            return;
        };
        if self.view.viewport.axis() != Axis::Time {
            return;
        }
        let sides = [(self.run(), self.index()), (&other.run, &other.index)];
        let news_us = sides.map(|(run, index)| {
            let news = index.last_in_foreground(run.position());
            news.map_or(0, |id| run.trace().record(id).at_us)
        });
        let span = self.view.viewport.span();
        let from = news_us[0].max(news_us[1]) as f64 - span * (1.0 - LEAD_FRACTION);
        let from = from.max(range_with_margins(span).0);
        if from < self.view.viewport.window().0 {
            self.view_mut().viewport.set_window((from, from + span));
            self.view_mut().viewport.set_follows_cursor(false);
        }
    }

    pub(crate) fn go_to_first_difference(&mut self) {
        if let Some(first) = self.document.first_difference() {
            self.pause_at(first.at_us as f64);
            self.show_first_difference();
            self.view_mut().viewport.follow_cursor();
        }
    }
}

/// Whether a lane has too many marks at the cursor's instant for the time axis.
fn has_overlapping_marks(run: &Run) -> bool {
    let trace = run.trace();
    let mut marks_per_lane = vec![0; trace.width()];
    for id in trace.first_at(run.now_us())..run.position() {
        let record = trace.record(id);
        if MARKED_KINDS.contains(&record.kind)
            && let Some(count) = marks_per_lane.get_mut(usize::from(record.node))
        {
            *count += 1;
        }
    }
    marks_per_lane
        .into_iter()
        .any(|count| count > SIMULTANEOUS_MARKS_MAX)
}
