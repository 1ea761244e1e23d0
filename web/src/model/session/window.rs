//! What of a run is in sight: the stretch of the axis, where it begins and how it goes with the cursor.

use super::look;
use super::{SPAN_MIN, Session};
use lightcone_core::trace::Kind;
use lightcone_core::views::diagram::Axis;

/// What takes room on a lane, and how much of it in one instant can be told apart.
const PILED: [Kind; 8] =
    [Kind::Local, Kind::Send, Kind::Receive, Kind::Deliver, Kind::Timeout, Kind::Crash, Kind::Restart, Kind::Drop];
const PILE_MAX: usize = 2;

impl Session {
    /// What is in sight at first: on a bent axis as much as can be read.
    pub(super) fn first_window(&self) -> (f64, f64) {
        let until_us = self.run.scenario().until_us as f64;
        self.viewport.first_window(until_us, self.lab().spec().diagram.span_us as f64)
    }

    /// Whether the diagram has another width than it had.
    pub(crate) fn is_narrower_or_wider(&self, wide: f64) -> bool {
        (wide - self.viewport.width_px).abs() >= 1.0
    }

    /// Takes in how wide the diagram is. A story stays as large as it was: of a narrower one less is in sight.
    pub(crate) fn fit_to(&mut self, wide: f64) {
        let (untouched, ratio) = (self.viewport.window == self.first_window(), wide / self.viewport.width_px.max(1.0));
        self.viewport.width_px = wide;
        // A link or the last visit says what was in sight, and not how wide the diagram was.
        let given = std::mem::take(&mut self.viewport.window_given);
        if given {
            return;
        }
        let seen = self.viewport.contains(self.now_units());
        if untouched {
            self.viewport.window = self.first_window();
        } else if self.viewport.axis == Axis::Story && self.viewport.follow {
            let now = self.now_units();
            self.viewport.window =
                (now - (now - self.viewport.window.0) * ratio, now + (self.viewport.window.1 - now) * ratio);
        }
        if seen {
            self.turn_to_now();
        }
    }

    /// Where one has gone by oneself is in sight, also of somebody who had looked elsewhere.
    pub(super) fn show_now(&mut self) {
        self.viewport.follow |= self.turn_to_now();
        self.keep_in_view();
    }

    /// Brings the moment into sight; whether it was out of it.
    fn turn_to_now(&mut self) -> bool {
        self.viewport.reveal(self.now_units(), self.playback.view_us < self.end_us())
    }

    /// While time goes on the cursor stays in sight, for those who follow it.
    pub(super) fn keep_in_view(&mut self) {
        if self.viewport.follow {
            self.viewport.scroll_with(self.now_units(), self.run.scenario().until_us as f64);
        }
    }

    /// The view clock in units of the axis.
    pub(crate) fn now_units(&self) -> f64 {
        self.index.units_now(self.viewport.axis, self.run.trace(), self.frame.event, self.playback.view_us)
    }

    /// Whether what only keeps the system going is folded.
    pub(crate) fn folds(&self) -> bool {
        self.viewport.axis == Axis::Story && !self.detail.routine
    }

    /// Brings out what only keeps the system going, or folds it.
    pub(crate) fn toggle_routine(&mut self) {
        self.detail.routine = !self.detail.routine;
    }

    /// End of the run in units of the axis.
    pub(crate) fn end_units(&self) -> f64 {
        self.index.end(self.viewport.axis, self.end_us())
    }

    /// Changes the axis and shows everything; of a story as much as can be read.
    pub(crate) fn set_axis(&mut self, axis: Axis) {
        let before = std::mem::replace(&mut self.viewport.axis, axis);
        look::keep_cut(self, before);
        self.fit();
        if axis == Axis::Story {
            let (_, end) = self.viewport.window;
            self.viewport.window = self.first_window();
            if self.viewport.window.1 > end {
                self.fit();
            }
            self.keep_in_view();
        }
    }

    /// Where much has been done in one instant, its marks would hide one another: then the axis is bent, and they stand apart.
    pub(super) fn open_pile(&mut self) {
        let trace = self.run.trace();
        let (end, now_us) = (self.run.position(), self.run.now_us());
        let here = (trace.first_at(now_us)..end).map(|id| trace.record(id));
        let mut marks = vec![0; trace.width()];
        for record in here.filter(|record| PILED.contains(&record.kind)) {
            marks.get_mut(usize::from(record.node)).into_iter().for_each(|count| *count += 1);
        }
        if self.viewport.axis == Axis::Time && marks.into_iter().any(|count| count > PILE_MAX) {
            self.set_axis(Axis::Story);
        }
    }

    /// Shows the whole run.
    pub(crate) fn fit(&mut self) {
        self.index.update(&self.run);
        let end = self.end_units();
        self.viewport.window = (-0.02 * end, (1.03 * end).max(SPAN_MIN));
        self.viewport.follow = true;
    }

    /// Zooms by a factor around a place of the window (0 its left edge, 1 its right).
    pub(crate) fn zoom(&mut self, factor: f64, place: f64) {
        self.viewport.zoom(factor, place, self.end_us().max(1e6) * 4.0);
    }
}
