//! Moves the cursor: playing, stepping and seeking. A long seek runs a few milliseconds per frame.

use super::playback::Course;
use crate::session::lookahead::{
    LOOKAHEAD_RECORDS_MAX, blocking_interruption, last_significant_arrival_us,
};
use crate::session::{OpenQuestion, Session, SessionCommand};
use lightcone_analysis::violation_summary;
use lightcone_protocol::InterruptionKind;
use lightcone_trace::RecordId;

/// Keeps frames short at any speed.
const RECORDS_PER_FRAME: u32 = 6_000;
/// How far playback continues past the end while messages are in flight, as a fraction of the
/// window.
const OVERRUN_FRACTION: f64 = 1.0;
/// Records simulated synchronously: tens of milliseconds in the busiest lab.
pub(in crate::session) const SYNCHRONOUS_RECORDS_MAX: u32 = 10_000;
/// A step skips hidden records only this far past the end, because retransmissions may never stop.
const STEP_OVERRUN_US_MAX: u64 = 3_000_000;
/// Records between deadline checks.
const RECORDS_PER_DEADLINE_CHECK: u32 = 64;
/// A seek stops at this many records, which take a few hundred megabytes.
pub const RECORDS_MAX: u32 = 1_000_000;

/// The state of a long seek.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SeekProgress {
    InProgress,
    Arrived,
    /// The run has [`RECORDS_MAX`] records and goes no further.
    RecordLimitReached,
}

impl Session {
    pub fn handle(&mut self, command: SessionCommand) {
        match command {
            SessionCommand::TogglePlay => self.toggle_play(),
            SessionCommand::Step { forward } => self.step(forward),
            SessionCommand::SeekEdge { end } => self.seek_edge(end),
            SessionCommand::SeekStep { forward } => self.seek_step(forward),
            SessionCommand::GoToStep(index) => self.go_to_step(index),
            SessionCommand::Seek(us) => self.start_long_seek(us),
            SessionCommand::Skip(fraction) => {
                let to = (self.playback.view_us() + fraction * self.end_us())
                    .min(self.end_us())
                    .max(0.0);
                self.start_long_seek(to);
            }
            SessionCommand::SeekEvent(id) => self.seek_event(id),
            SessionCommand::Hover(event) => self.selection.set_hover(event),
            SessionCommand::HoverMessage(message) => self.selection.point_at_message(message),
            SessionCommand::Select(event) => self.select_event(event),
            SessionCommand::CompareWith(event) => self.select_second_event(event),
            SessionCommand::SelectNext { forward, extend } => self.select_next(forward, extend),
            SessionCommand::ZoomAtCursor(factor) => {
                self.zoom(factor, self.viewport.fraction_of(self.cursor_units()))
            }
            SessionCommand::Zoom { factor, centre } => self.zoom(factor, centre),
            SessionCommand::Pan(fraction) => self.viewport.pan(fraction),
            SessionCommand::Fit => self.show_whole_run(),
            SessionCommand::FollowCursor if self.has_timeline() => self.fit(),
            SessionCommand::FollowCursor => self.viewport.resume_following(self.cursor_units()),
            SessionCommand::SetClockLabels(labels) => self.detail.set_clock_labels(labels),
            SessionCommand::SetAxis(axis) => self.set_axis(axis),
            SessionCommand::ToggleMessageKind(kind) => self.detail.toggle_hidden(kind),
            SessionCommand::Settle => self.settle(),
            SessionCommand::KeepRunning => self.keep_running(),
            SessionCommand::SendRequests(is_on) => self.set_sending_requests(is_on),
            SessionCommand::RestartTraffic => self.restart_traffic(),
            SessionCommand::Speed { faster } => self.playback.change_pace(faster),
            SessionCommand::SetPace(pace) => self.playback.set_pace(pace),
        }
    }

    /// Updates derived state after the cursor has moved.
    pub(in crate::session) fn on_cursor_moved(&mut self) {
        self.hide_future();
        self.index.update(&self.run);
        self.frame = self.run.frame();
        self.panels.take();
        self.refresh_tools();
        if let Some(comparison) = &mut self.comparison {
            comparison.seek(self.playback.now_us());
        }
    }

    /// Whether the scenario has ended and its messages have arrived.
    pub fn is_at_end(&self) -> bool {
        let until = self.playback_end_us();
        if self.playback.view_us() < until || self.playback.is_live() {
            return false;
        }
        // A live run ends exactly where it was paused.
        if self.live.has_started {
            return true;
        }
        last_significant_arrival_us(&self.run, &self.frame, &self.index).is_none()
            || self.playback.view_us() >= until + self.viewport.span() * OVERRUN_FRACTION
    }

    /// Goes to the first violation. With `settle`, includes those that appear only after settling.
    pub(crate) fn go_to_violation(&mut self, settle: bool) {
        self.run.seek_time(self.run.scenario().until_us, u32::MAX);
        if settle {
            self.run.settle();
        }
        self.on_cursor_moved();
        self.stop_at_violation();
        self.fit();
    }

    /// Moves by one record, skipping hidden ones.
    pub fn step(&mut self, forward: bool) {
        self.playback.pause();
        self.playback.take_awaited_effect();
        self.cancel_long_seek();

        let end_us = self.end_us() as u64 + STEP_OVERRUN_US_MAX;
        loop {
            let before = self.run.position();
            if forward {
                self.run.step();
            } else {
                self.run
                    .seek(before.saturating_sub(1).max(self.first_position()));
            }

            let position = self.run.position();
            let is_at_limit = position == before
                || self.run.now_us() > end_us
                || position <= self.first_position();
            if is_at_limit || !self.detail.hides(&self.run, position - 1) {
                break;
            }
        }

        self.show_run_time();
        self.viewport.follow_cursor();
        self.keep_cursor_in_view();
    }

    /// The earliest cursor position: just after all processes have booted.
    pub fn first_position(&self) -> u32 {
        self.run.names().len() as u32
    }

    /// Pauses just after a record.
    pub fn seek_event(&mut self, id: RecordId) {
        self.playback.pause();
        self.playback.forget_targets();
        self.run
            .seek(id.saturating_add(1).max(self.first_position()));
        self.show_run_time();
        self.scroll_to_cursor();
    }

    pub fn seek_time(&mut self, at_us: f64) {
        let at_us = at_us.max(0.0);
        self.playback.forget_targets();
        self.run.seek_time(at_us as u64, u32::MAX);
        self.playback.set_view_us(at_us);
        self.on_cursor_moved();
        self.scroll_to_cursor();
    }

    fn select_next(&mut self, forward: bool, extend: bool) {
        match self
            .selection
            .neighbour(&self.run, &self.frame, forward, extend)
        {
            Some(id) if extend => self.select_second_event(id),
            Some(id) => self.select_event(Some(id)),
            None => {}
        }
    }

    /// Plays and follows the cursor, without resting at steps.
    pub(crate) fn play_and_follow(&mut self) {
        self.playback.play_without_rests();
        self.viewport.follow_cursor();
    }

    /// Removes a guide's circles, and shows what its question hides.
    pub(crate) fn leave_guide_step(&mut self) {
        self.selection.set_highlighted(Vec::new());
        self.question.set_open(None);
    }

    /// Simulates up to a time without moving the cursor.
    pub(crate) fn simulate_until(&mut self, until_us: u64) {
        let position = self.run.position();
        self.run.seek_time(until_us, u32::MAX);
        self.run.seek(position);
        self.index.update(&self.run);
    }

    /// Selects the next event that runs a line, starting again from the beginning if necessary.
    pub fn go_to_line(&mut self, line: u32) -> bool {
        let Some(id) = self
            .run
            .next_event_on_line(line, self.run.position())
            .or_else(|| self.run.next_event_on_line(line, 0))
        else {
            return false;
        };
        self.seek_event(id);
        self.selection.select(Some(id));
        self.selection.set_highlighted(Vec::new());
        true
    }

    /// Where the cursor lies in the window.
    pub fn cursor_fraction(&self) -> f64 {
        match self.viewport.scale() {
            Some(scale) => self.viewport.fraction_of_px(scale.px_of_cursor(
                self.run.trace(),
                self.frame.event,
                self.playback.now_us(),
            )),
            None => self.viewport.fraction_of_units(self.cursor_units()),
        }
    }

    /// Simulates to the end, or [`LOOKAHEAD_RECORDS_MAX`] records, without moving the cursor.
    pub(crate) fn simulate_ahead(&mut self) {
        let position = self.run.position();
        self.run
            .seek_time(self.run.scenario().until_us, LOOKAHEAD_RECORDS_MAX);
        self.run.seek(position);
        self.index.update(&self.run);
    }

    /// Stops just after a record and clears the selection, so that the inspector explains this
    /// record.
    pub(crate) fn inspect_record(&mut self, id: RecordId) {
        self.selection.select(None);
        self.seek_event(id);
    }

    /// Seeks and pauses.
    pub(crate) fn pause_at(&mut self, at_us: f64) {
        self.playback.pause();
        self.seek_time(at_us);
    }

    /// Seeks in order to act there. A live run stays live.
    pub(crate) fn go_to_action_time(&mut self, at_us: f64) {
        if !self.playback.is_live() {
            self.playback.pause();
        }
        self.seek_time(at_us);
    }

    /// Plays or pauses. At the end, plays the run again.
    pub(crate) fn toggle_play(&mut self) {
        self.playback.take_awaited_effect();
        if self.playback.long_seek_target_us().is_some() {
            return self.cancel_long_seek();
        }
        if self.playback.is_playing() {
            return self.playback.pause();
        }
        if self.is_at_end() {
            self.seek_time(0.0);
            self.viewport.follow_cursor();
            self.playback.set_last_violation_stop(None);
        }
        self.play_story();
    }

    pub(in crate::session) fn play_story(&mut self) {
        self.playback.play_story();
        // A step of a presentation has played through any violation.
        if self.is_presented() {
            self.playback.forget_stops_from(self.run.position());
        }
        // "Why?" follows the steps again.
        self.selection.select(None);
    }

    /// Advances playback by `seconds` of real time. Returns whether to repaint.
    pub fn tick(&mut self, seconds: f64) -> bool {
        if !self.playback.is_playing() {
            return false;
        }

        match blocking_interruption(&self.run) {
            None | Some(InterruptionKind::Yielded) => {}
            Some(InterruptionKind::Pending) => return false,
            Some(InterruptionKind::NotStarted | InterruptionKind::Stopped) => {
                self.playback.pause();
                return true;
            }
        }

        // Simulate up to the target. If the frame's budget runs out first, show the time that the
        // run has reached.
        let before = self.run.position();
        let is_growing = self.is_growing();
        let target_us = self.next_target_us(seconds);
        let has_arrived = self.run.seek_time(target_us as u64, RECORDS_PER_FRAME)
            && blocking_interruption(&self.run) != Some(InterruptionKind::Yielded);
        let view_us = if has_arrived {
            target_us
        } else {
            self.run.now_us() as f64
        };
        self.playback.set_view_us(view_us);

        if self.run.position() != before {
            self.on_cursor_moved();
            self.stop_at_violation();
        }
        self.stop_at_first_effect();

        if is_growing {
            self.grow(seconds);
        }
        self.keep_cursor_in_view();
        if self.is_at_end() {
            self.playback.pause();
        }
        true
    }

    fn next_target_us(&mut self, seconds: f64) -> f64 {
        // Without a forecast, the timeline has no room yet that the cursor could cross.
        let lacks_room = self.has_timeline() && self.forecast.is_none() && !self.is_in_the_past();
        // The class has to follow each message of what the speaker improvises.
        if self.is_growing() || lacks_room || self.improvised_from_us().is_some() {
            return self.next_live_target_us(seconds);
        }
        let course = Course {
            until_us: self.playback_end_us(),
            last_arrival_us: last_significant_arrival_us(&self.run, &self.frame, &self.index),
            steps: self.story.steps(),
            fitted_axis: self.viewport.scale().zip(self.axis_px()),
        };
        self.playback.next_target_us(seconds, &course)
    }

    pub(in crate::session) fn stop_at_violation(&mut self) {
        let Some(first) = self
            .run
            .violations()
            .into_iter()
            .find(|v| self.playback.should_stop_at(v.id))
        else {
            return;
        };
        self.playback.set_last_violation_stop(Some(first.id));
        self.run.seek(first.id + 1);
        self.playback.pause();
        self.selection.select(first.events.last().copied());
        self.show_run_time();
    }

    /// Pauses at the start or the end.
    pub(crate) fn seek_edge(&mut self, end: bool) {
        self.playback.pause();
        self.viewport.follow_cursor();
        self.start_long_seek(if end { self.end_us() } else { 0.0 });
        if end {
            self.show_last_compared_events();
        }
    }

    /// Where a time lies on the time slider, from 0 to 1. The slider is spaced like a fitted axis.
    pub fn slider_fraction(&self, us: f64) -> f64 {
        if us >= self.end_us() {
            return 1.0;
        }
        match self.slider_scale() {
            Some(scale) if us > 0.0 => scale.px_at_time(us) / scale.px_at_time(self.end_us()),
            _ => us / self.end_us(),
        }
    }

    pub fn time_at_slider_fraction(&self, fraction: f64) -> f64 {
        match self.slider_scale() {
            Some(scale) if 0.0 < fraction && fraction < 1.0 => scale
                .time_at(fraction * scale.px_at_time(self.end_us()))
                .min(self.end_us()),
            _ => fraction.clamp(0.0, 1.0) * self.end_us(),
        }
    }

    /// Pauses at the start if the run is playing or at its end. A run that was opened live, or at
    /// another time, stays as it is.
    pub(crate) fn wait_at_start(&mut self) {
        if (self.playback.is_playing() || self.is_at_end()) && !self.playback.is_live() {
            self.pause_at(0.0);
        }
    }

    /// Continues an interrupted run up to the time that is shown.
    pub(crate) fn resume_interrupted(&mut self) {
        let position = self.run.position();
        let was_blocked = blocking_interruption(&self.run).is_some();
        if self
            .run
            .interruption()
            .is_some_and(|interruption| interruption.kind != InterruptionKind::Yielded)
        {
            // The event may lie after that time, if the page was looking ahead.
            self.run.seek(self.run.trace().len() + 1);
            self.run.seek(position);
            self.on_cursor_moved();
        }
        if self.is_open_ended {
            self.run.extend_until_settled();
        }
        if was_blocked {
            let target_us = self.playback.long_seek_target_us();
            self.start_long_seek(target_us.unwrap_or(self.playback.view_us()));
        }
    }

    pub(crate) fn set_question(&mut self, question: Option<OpenQuestion>) {
        self.question.set_open(question);
        self.on_cursor_moved();
    }

    /// Forgets what has been simulated after the cursor, if it would give something away.
    fn hide_future(&mut self) {
        let position = self.run.position();
        let is_secret = self.question.is_open() || self.hides_later_steps();
        if is_secret && position != self.run.trace().len() {
            self.run.discard_future();
            self.selection.forget_from(position);
        }
    }

    /// Lets time pass up to the next event, so that its message is drawn as about to arrive.
    pub(crate) fn approach_during_question(&mut self, next_event_us: u64) {
        if self.question.is_open() {
            self.playback.set_view_us(next_event_us as f64);
            self.scroll_to_cursor();
        }
    }

    /// Goes to the end of a step's instant, where its consequences are drawn, unless the next step
    /// is there too.
    pub fn go_to_step(&mut self, index: usize) {
        let Some(step) = self.story.steps().get(index).cloned() else {
            return;
        };
        self.selection.select(None);
        self.pause_at(step.at_us as f64);
        if self
            .story
            .steps()
            .get(index + 1)
            .is_some_and(|next| next.event.id < self.run.position())
        {
            self.seek_event(step.stop);
        }
        self.overview.set_open_steps(&self.run, vec![step.event.id]);
    }

    /// Goes to the next or previous step. The run's start and end come before and after them.
    pub(crate) fn seek_step(&mut self, forward: bool) {
        self.playback.pause();
        if forward && self.story.is_partial() {
            self.simulate_ahead();
        }
        self.update_framing();
        let target = self
            .story
            .adjacent_step(&self.run, self.playback.now_us(), forward);
        match target {
            Some(index) => self.go_to_step(index),
            None => {
                self.selection.select(None);
                self.seek_edge(forward);
            }
        }
    }

    /// Seeks immediately if that is quick. Otherwise [`Session::continue_long_seek`] continues in
    /// each frame.
    pub(crate) fn start_long_seek(&mut self, at_us: f64) {
        // If playback was started only to reach an action's effect, it ends with this seek.
        let awaited = self.playback.take_awaited_effect();
        if awaited.is_some_and(|effect| effect.started_playback) {
            self.playback.pause();
        }
        self.playback.set_long_seek_target_us(None);

        let has_arrived = self
            .run
            .seek_time(at_us.max(0.0) as u64, SYNCHRONOUS_RECORDS_MAX);
        if has_arrived {
            self.seek_time(at_us);
            return;
        }

        self.playback.pause();
        self.playback.set_long_seek_target_us(Some(at_us));
        self.show_long_seek_progress();
    }

    /// Pauses and seeks synchronously. Returns false if it stopped at [`RECORDS_MAX`].
    pub fn run_until(&mut self, at_us: f64) -> bool {
        self.playback.pause();
        let remaining = RECORDS_MAX.saturating_sub(self.run.trace().len());
        let has_arrived = self.run.seek_time(at_us.max(0.0) as u64, remaining);
        let reached_us = if has_arrived {
            at_us
        } else {
            self.run.now_us() as f64
        };
        self.seek_time(reached_us);
        has_arrived
    }

    /// Continues the seek until `should_yield` returns true.
    pub(crate) fn continue_long_seek(
        &mut self,
        mut should_yield: impl FnMut() -> bool,
    ) -> SeekProgress {
        let Some(target_us) = self.playback.long_seek_target_us() else {
            return SeekProgress::Arrived;
        };
        loop {
            let has_arrived = self
                .run
                .seek_time(target_us as u64, RECORDS_PER_DEADLINE_CHECK);
            if has_arrived {
                self.seek_time(target_us);
                return SeekProgress::Arrived;
            }
            if self.run.trace().len() >= RECORDS_MAX {
                self.cancel_long_seek();
                return SeekProgress::RecordLimitReached;
            }
            if should_yield() {
                return SeekProgress::InProgress;
            }
        }
    }

    /// Updates the view to the seek's progress.
    pub(crate) fn show_long_seek_progress(&mut self) {
        self.show_run_time();
        self.keep_cursor_in_view();
    }

    pub(crate) fn cancel_long_seek(&mut self) {
        if self.playback.long_seek_target_us().is_some() {
            self.playback.set_long_seek_target_us(None);
            self.show_long_seek_progress();
        }
    }

    /// Shows a minimised run to its end, where its arrows are complete, with the lanes of a
    /// violation's events adjacent.
    pub(crate) fn present_violation(&mut self, record: RecordId) {
        self.playback.pause();
        self.seek_time(self.run.scenario().until_us as f64);
        self.select_event(None);
        if let Some(violation) = self
            .run
            .violations()
            .iter()
            .find(|violation| violation.id == record)
        {
            self.set_lane_order(violation_summary::violation_lane_order(
                &self.run, violation,
            ));
        }
    }

    /// Scrolls to the cursor after a seek, even if the user had scrolled away.
    pub(in crate::session) fn scroll_to_cursor(&mut self) {
        if self.reveal_cursor() {
            self.viewport.follow_cursor();
        }
        self.keep_cursor_in_view();
    }

    pub(in crate::session) fn reveal_cursor(&mut self) -> bool {
        self.viewport
            .reveal(self.cursor_units(), self.playback.view_us() < self.end_us())
    }

    pub(in crate::session) fn keep_cursor_in_view(&mut self) {
        let glides = self.is_growing() && self.timeline.is_some();
        if self.viewport.follows_cursor() && !glides {
            self.viewport
                .scroll_with_cursor(self.cursor_units(), self.run.scenario().until_us as f64);
        }
    }

    /// The cursor's position on the axis.
    pub(crate) fn cursor_units(&self) -> f64 {
        self.index.cursor_units(
            self.viewport.axis(),
            self.run.trace(),
            self.frame.event,
            self.playback.view_us(),
        )
    }

    /// Moves the view to the time that the run has reached.
    pub(in crate::session) fn show_run_time(&mut self) {
        self.playback.set_view_us(self.run.now_us() as f64);
        self.on_cursor_moved();
    }
}
