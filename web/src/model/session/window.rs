//! What of a run is in sight: the stretch of the axis, where it begins and how it goes with the cursor.

use super::look;
use super::{SPAN_MIN, Session};
use lightcone_core::trace::Kind;
use lightcone_core::views::diagram::{Axis, WHOLE, around};

/// How wide a diagram is where nobody has said it, and how much of that the names of the lanes take, in pixels.
pub(super) const WIDE_PX: f64 = 1_440.0;
const NAMES_PX: f64 = 90.0;
/// Pixels of a unit of the story at which marks stand well apart and messages have room for their names.
const UNIT_PX: f64 = 67.0;
/// What takes room on a lane, and how much of it in one instant can be told apart.
const PILED: [Kind; 8] =
    [Kind::Local, Kind::Send, Kind::Receive, Kind::Deliver, Kind::Timeout, Kind::Crash, Kind::Restart, Kind::Drop];
const PILE_MAX: usize = 2;
/// How much of what is in sight lies before the cursor, where one has gone somewhere else.
const BEFORE: f64 = 0.65;
/// How much lies before it at most while it is followed, and also where nothing is to come.
const BEFORE_MOST: f64 = 0.86;
/// Fewest and most units in sight at first.
const UNITS_LEAST: f64 = 5.0;
const UNITS_MOST: f64 = 30.0;

impl Session {
    /// What is in sight at first: on a bent axis as much as can be read.
    pub(super) fn first_window(&self) -> (f64, f64) {
        let (usual, wide) = self.usual;
        let until_us = self.run.scenario().until_us as f64;
        let span = match self.axis {
            Axis::Story => {
                let units = ((wide - NAMES_PX) / UNIT_PX).clamp(UNITS_LEAST, UNITS_MOST) * usual.unit;
                usual.length.filter(|&length| length <= units * WHOLE).unwrap_or(units)
            }
            _ => until_us.clamp(SPAN_MIN, self.lab().spec().diagram.span_us as f64),
        };
        around(span)
    }

    /// Whether the diagram has another width than it had.
    pub(crate) fn is_narrower_or_wider(&self, wide: f64) -> bool {
        (wide - self.usual.1).abs() >= 1.0
    }

    /// Takes in how wide the diagram is. A story stays as large as it was: of a narrower one less is in sight.
    pub(crate) fn fit_to(&mut self, wide: f64) {
        let (untouched, ratio) = (self.window == self.first_window(), wide / self.usual.1.max(1.0));
        self.usual.1 = wide;
        // A link or the last visit says what was in sight, and not how wide the diagram was.
        let given = std::mem::take(&mut self.window_given);
        if given {
            return;
        }
        let seen = (self.window.0..=self.window.1).contains(&self.now_units());
        if untouched {
            self.window = self.first_window();
        } else if self.axis == Axis::Story && self.follow {
            let now = self.now_units();
            self.window = (now - (now - self.window.0) * ratio, now + (self.window.1 - now) * ratio);
        }
        if seen {
            self.turn_to_now();
        }
    }

    /// Where one has gone by oneself is in sight, also of somebody who had looked elsewhere.
    pub(super) fn show_now(&mut self) {
        self.follow |= self.turn_to_now();
        self.keep_in_view();
    }

    /// Brings the moment into sight; whether it was out of it.
    fn turn_to_now(&mut self) -> bool {
        let (now, span) = (self.now_units(), self.window.1 - self.window.0);
        let is_out = !(self.window.0..=self.window.1).contains(&now);
        if is_out {
            // With what led to it, and something of what follows, if anything does.
            let before = if self.view_us < self.end_us() { BEFORE } else { BEFORE_MOST };
            let from = (now - span * before).max(around(span).0);
            self.window = (from, from + span);
        }
        is_out
    }

    /// While time goes on the cursor stays in sight, for those who follow it.
    pub(super) fn keep_in_view(&mut self) {
        if !self.follow {
            return;
        }
        let now = self.now_units();
        let span = self.window.1 - self.window.0;
        if now > self.window.0 + span * BEFORE_MOST {
            let until = self.run.scenario().until_us as f64;
            if self.axis == Axis::Time && now <= until && until <= self.window.1 {
                return;
            }
            let from = now - span * BEFORE_MOST;
            self.window = (from, from + span);
        } else if now < self.window.0 {
            self.window = (now - span * 0.1, now + span * 0.9);
        }
    }

    /// The view clock in units of the axis.
    pub(crate) fn now_units(&self) -> f64 {
        self.index.units_now(self.axis, self.run.trace(), self.frame.event, self.view_us)
    }

    /// Whether what only keeps the system going is folded.
    pub(crate) fn folds(&self) -> bool {
        self.axis == Axis::Story && !self.routine
    }

    /// Brings out what only keeps the system going, or folds it.
    pub(crate) fn toggle_routine(&mut self) {
        self.routine = !self.routine;
    }

    /// End of the run in units of the axis.
    pub(crate) fn end_units(&self) -> f64 {
        self.index.end(self.axis, self.end_us())
    }

    /// Changes the axis and shows everything; of a story as much as can be read.
    pub(crate) fn set_axis(&mut self, axis: Axis) {
        let before = std::mem::replace(&mut self.axis, axis);
        look::keep_cut(self, before);
        self.fit();
        if axis == Axis::Story {
            let (_, end) = self.window;
            self.window = self.first_window();
            if self.window.1 > end {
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
        if self.axis == Axis::Time && marks.into_iter().any(|count| count > PILE_MAX) {
            self.set_axis(Axis::Story);
        }
    }

    /// Shows the whole run.
    pub(crate) fn fit(&mut self) {
        self.index.update(&self.run);
        let end = self.end_units();
        self.window = (-0.02 * end, (1.03 * end).max(SPAN_MIN));
        self.follow = true;
    }

    /// Zooms by a factor around a place of the window (0 its left edge, 1 its right).
    pub(crate) fn zoom(&mut self, factor: f64, place: f64) {
        let (from, to) = self.window;
        let span = (to - from) * factor;
        let longest = self.end_us().max(1e6) * 4.0;
        if !(SPAN_MIN..=longest).contains(&span) {
            return;
        }
        let centre = from + (to - from) * place;
        self.window = (centre - span * place, centre + span * (1.0 - place));
        self.follow = false;
    }

    /// Where the cursor is in the window, from 0 to 1; its middle where the cursor is out of sight.
    pub(super) fn now_place(&self) -> f64 {
        let place = (self.now_units() - self.window.0) / (self.window.1 - self.window.0);
        if (0.0..=1.0).contains(&place) { place } else { 0.5 }
    }

    /// Moves the window by a share of its width.
    pub(crate) fn pan(&mut self, share: f64) {
        let span = self.window.1 - self.window.0;
        self.window = (self.window.0 + span * share, self.window.1 + span * share);
        self.follow = false;
    }

    /// Back to following the view clock.
    pub(crate) fn follow_now(&mut self) {
        self.follow = true;
        let now = self.now_units();
        if now < self.window.0 || now > self.window.1 {
            let span = self.window.1 - self.window.0;
            self.window = (now - span * 0.7, now + span * 0.3);
        }
    }
}
