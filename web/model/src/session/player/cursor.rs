//! Moves the cursor: playing, stepping and seeking. A long seek runs a few milliseconds per frame.

use super::live_speed::running_timeouts_us;
use super::playback::Course;
use crate::session::document::acting::CATCH_UP_RECORDS_MAX;
use crate::session::lookahead::{
    LOOKAHEAD_RECORDS_MAX, blocking_interruption, last_significant_arrival_us,
};
use crate::session::{OpenQuestion, PlayerCommand, Session, Viewer};
use lightcone_analysis::violation_summary;
use lightcone_engine::Run;
use lightcone_protocol::InterruptionKind;
use lightcone_spec::BuiltinScenario;
use lightcone_trace::RecordId;
use lightcone_trace::causality::is_event;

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

/// A request that takes longer is stuck behind a fault, and the next one does not wait for it.
const EARLIER_REQUEST_INSTANTS_MAX: usize = 200;
/// The pause before a request that has waited for earlier ones, so that it gets its own instant.
const BETWEEN_REQUESTS_US: u64 = 1_000;

impl Session {
    /// End of the time slider.
    pub fn end_us(&self) -> f64 {
        let end_us = self
            .document
            .branch_end_us()
            .max(self.document.playback_end_us());
        end_us.max(self.player.playback.view_us())
    }

    /// Whether the scenario has ended and its messages have arrived.
    pub fn is_at_end(&self) -> bool {
        let until = self.document.playback_end_us();
        if self.player.playback.view_us() < until || self.player.playback.is_live() {
            return false;
        }
        // A live run ends exactly where it was paused.
        if self.player.live.has_started {
            return true;
        }
        last_significant_arrival_us(self.run(), self.frame(), self.index()).is_none()
            || self.player.playback.view_us()
                >= until + self.view.viewport.span() * OVERRUN_FRACTION
    }

    /// Advances playback by `seconds` of real time. Returns whether to repaint.
    pub fn tick(&mut self, seconds: f64) -> bool {
        if !self.player.playback.is_playing() {
            return false;
        }

        match blocking_interruption(self.run()) {
            None | Some(InterruptionKind::Yielded) => {}
            Some(InterruptionKind::Pending) => return false,
            Some(InterruptionKind::NotStarted | InterruptionKind::Stopped) => {
                self.player.playback.pause();
                return true;
            }
        }

        // Simulate up to the target. If the frame's budget runs out first, show the time that the
        // run has reached.
        let before = self.run().position();
        let is_growing = self.player.is_growing(&self.document);
        let limit_us = self.wait_for_caption(seconds);
        let target_us = next_target_us(self, seconds, limit_us);
        let has_arrived = self
            .viewer()
            .cursor()
            .seek_time(target_us as u64, RECORDS_PER_FRAME)
            && blocking_interruption(self.run()) != Some(InterruptionKind::Yielded);
        let view_us = if has_arrived {
            target_us
        } else {
            self.run().now_us() as f64
        };
        let has_moved = view_us > self.player.playback.view_us();
        self.player.playback.set_view_us(view_us);

        if self.run().position() != before {
            self.viewer().on_cursor_moved();
            self.viewer().stop_at_violation();
        }
        self.viewer().stop_at_first_effect();

        if is_growing {
            self.grow(seconds);
        }
        self.viewer().keep_cursor_in_view();
        if self.is_at_end() || (has_moved && is_at_last_told_event(self)) {
            self.player.playback.pause();
        }
        true
    }
}

/// Whether the playback of an example has reached the end of its story. What follows is only
/// routine, after which the panes would have nothing left to show. A lesson is written to end
/// with its story.
fn is_at_last_told_event(s: &Session) -> bool {
    let is_example = s.view.story.is_builtin()
        && s.document
            .builtin()
            .is_some_and(|builtin| !builtin.is_lesson());
    let now_us = s.player.playback.view_us();
    let is_followed = |(run, _): (&Run, _)| run.trace().last_us() as f64 > now_us;
    let last = s.view.story.steps().last();
    is_example
        && s.whole_run().is_some_and(is_followed)
        && s.player.playback.tells_story()
        && !s.player.playback.is_live()
        && s.document.comparison().is_none()
        && last.is_some_and(|step| step.at_us as f64 == now_us)
}

fn next_target_us(s: &mut Session, seconds: f64, limit_us: f64) -> f64 {
    // Without a forecast, the timeline has no room yet that the cursor could cross.
    let lacks_room =
        s.view.has_timeline(&s.document) && !s.view.has_forecast() && !s.document.is_in_the_past();
    if s.player.is_growing(&s.document) || lacks_room || s.playback_rules().follows_each_message {
        return s.next_live_target_us(seconds, limit_us);
    }
    let rows = s.rows().cloned();
    let scale = rows
        .as_ref()
        .map(|rows| rows.scale())
        .or(s.view.viewport.scale());
    let course = Course {
        until_us: s.document.playback_end_us(),
        last_arrival_us: last_significant_arrival_us(s.run(), s.frame(), s.index()),
        steps: s.view.story.steps(),
        fitted_axis: scale.map(|scale| (scale, s.view.axis_px(&s.document).unwrap_or(0.0))),
    };
    s.player
        .playback
        .next_target_us(seconds, &course)
        .min(limit_us)
}

impl Viewer<'_> {
    pub fn handle_player_command(&mut self, command: PlayerCommand) {
        match command {
            PlayerCommand::TogglePlay => self.toggle_play(),
            PlayerCommand::Step { forward } => self.step(forward),
            PlayerCommand::SeekEdge { end } => self.seek_edge(end),
            PlayerCommand::SeekStep { forward } => self.seek_step(forward),
            PlayerCommand::GoToStep(index) => self.go_to_step(index),
            PlayerCommand::Seek(us) => self.start_long_seek(us),
            PlayerCommand::Skip(fraction) => {
                let to = (self.player.playback.view_us() + fraction * self.end_us())
                    .min(self.end_us())
                    .max(0.0);
                self.start_long_seek(to);
            }
            PlayerCommand::SeekEvent(id) => self.seek_event(id),
            PlayerCommand::Speed { faster } => self.player_mut().playback.change_pace(faster),
            PlayerCommand::SetPace(pace) => self.player_mut().playback.set_pace(pace),
        }
    }

    /// Updates derived state after the cursor has moved.
    pub(in crate::session) fn on_cursor_moved(&mut self) {
        self.hide_future();
        let now_us = self.player.playback.now_us();
        self.cursor().update_frame(now_us);
        self.update_commentary();
        self.refresh_tools();
    }

    /// Moves by one record, skipping hidden ones.
    pub fn step(&mut self, forward: bool) {
        self.player_mut().playback.pause();
        self.player_mut().playback.take_awaited_effect();
        self.cancel_long_seek();

        let end_us = self.end_us() as u64 + STEP_OVERRUN_US_MAX;
        loop {
            let before = self.run().position();
            if forward {
                self.cursor().step();
            } else {
                let previous = before.saturating_sub(1).max(self.document.first_position());
                self.cursor().seek(previous);
            }

            let position = self.run().position();
            let is_at_limit = position == before
                || self.run().now_us() > end_us
                || position <= self.document.first_position();
            if is_at_limit || !self.view.detail.hides(self.run(), position - 1) {
                break;
            }
        }

        self.show_run_time();
        self.view_mut().viewport.follow_cursor();
        self.keep_cursor_in_view();
    }

    /// Pauses just after a record.
    pub fn seek_event(&mut self, id: RecordId) {
        self.player_mut().playback.pause();
        self.player_mut().playback.forget_targets();
        let position = id.saturating_add(1).max(self.document.first_position());
        self.cursor().seek(position);
        self.show_run_time();
        self.scroll_to_cursor();
    }

    pub fn seek_time(&mut self, at_us: f64) {
        let at_us = at_us.max(0.0);
        self.player_mut().playback.forget_targets();
        self.cursor().seek_time(at_us as u64, u32::MAX);
        self.player_mut().playback.set_view_us(at_us);
        self.on_cursor_moved();
        self.scroll_to_cursor();
    }

    /// Plays and follows the cursor, without resting at steps.
    pub(crate) fn play_and_follow(&mut self) {
        self.player_mut().playback.play_without_rests();
        self.view_mut().viewport.follow_cursor();
    }

    /// Removes a guide's circles, and shows what its question hides.
    pub(crate) fn leave_guide_step(&mut self) {
        self.view_mut().selection.set_highlighted(Vec::new());
        self.view_mut().question.set_open(None);
    }

    /// Simulates up to a time without moving the cursor.
    pub(crate) fn simulate_until(&mut self, until_us: u64) {
        self.cursor().look_ahead(until_us, u32::MAX);
    }

    /// Selects the next event that runs a line, starting again from the beginning if necessary.
    pub fn go_to_line(&mut self, line: u32) -> bool {
        let Some(id) = self
            .run()
            .next_event_on_line(line, self.run().position())
            .or_else(|| self.run().next_event_on_line(line, 0))
        else {
            return false;
        };
        self.seek_event(id);
        self.view_mut().selection.select(Some(id));
        self.view_mut().selection.set_highlighted(Vec::new());
        true
    }

    /// Simulates to the end, or [`LOOKAHEAD_RECORDS_MAX`] records, without moving the cursor.
    pub(crate) fn simulate_ahead(&mut self) {
        let until_us = self.run().scenario().until_us;
        self.cursor().look_ahead(until_us, LOOKAHEAD_RECORDS_MAX);
    }

    /// Stops just after a record and clears the selection, so that the inspector explains this
    /// record.
    pub(crate) fn inspect_record(&mut self, id: RecordId) {
        self.view_mut().selection.select(None);
        self.seek_event(id);
    }

    /// Goes to the end of the time slider.
    pub fn seek_end(&mut self) {
        self.seek_time(self.end_us());
    }

    /// Seeks and pauses.
    pub(crate) fn pause_at(&mut self, at_us: f64) {
        self.player_mut().playback.pause();
        self.seek_time(at_us);
    }

    /// Seeks in order to act there. A live run stays live.
    pub(crate) fn go_to_action_time(&mut self, at_us: f64) {
        if !self.player.playback.is_live() {
            self.player_mut().playback.pause();
        }
        self.seek_time(at_us);
    }

    /// Plays or pauses. At the end, plays the run again.
    pub(crate) fn toggle_play(&mut self) {
        self.player_mut().playback.take_awaited_effect();
        if self.player.playback.long_seek_target_us().is_some() {
            return self.cancel_long_seek();
        }
        if self.player.playback.is_playing() {
            return self.player_mut().playback.pause_for_user();
        }
        if self.is_at_end() {
            self.seek_time(0.0);
            self.view_mut().viewport.follow_cursor();
            self.player_mut().playback.set_last_violation_stop(None);
        }
        self.play_story();
    }

    pub(in crate::session) fn play_story(&mut self) {
        self.player_mut().playback.play_story();
        if self.playback_rules().repeats_stops {
            let position = self.run().position();
            self.player_mut().playback.forget_stops_from(position);
        }
        // "Why?" follows the steps again.
        self.view_mut().selection.select(None);
    }

    pub(in crate::session) fn stop_at_violation(&mut self) {
        let Some(first) = self
            .run()
            .violations()
            .into_iter()
            .find(|v| self.player.playback.should_stop_at(v.id) && !self.plays_lesson())
        else {
            return;
        };
        self.player_mut()
            .playback
            .set_last_violation_stop(Some(first.id));
        self.cursor().seek(first.id + 1);
        self.player_mut().playback.pause();
        self.view_mut()
            .selection
            .select(first.events.last().copied());
        self.show_run_time();
    }

    /// A lesson is short, and its picture is complete only at its end.
    fn plays_lesson(&self) -> bool {
        let is_lesson = self
            .document
            .builtin()
            .is_some_and(BuiltinScenario::is_lesson);
        is_lesson && self.view.story.is_builtin() && !self.player.playback.is_live()
    }

    /// Pauses at the start or the end.
    pub(crate) fn seek_edge(&mut self, end: bool) {
        self.player_mut().playback.pause();
        self.view_mut().viewport.follow_cursor();
        self.start_long_seek(if end { self.end_us() } else { 0.0 });
        if end {
            self.show_last_compared_events();
        }
    }

    /// Pauses at the start if the run is playing or at its end. A run that was opened live, or at
    /// another time, stays as it is.
    pub(crate) fn wait_at_start(&mut self) {
        if (self.player.playback.is_playing() || self.is_at_end())
            && !self.player.playback.is_live()
        {
            self.pause_at(0.0);
        }
    }

    pub(crate) fn set_question(&mut self, question: Option<OpenQuestion>) {
        self.view_mut().question.set_open(question);
        self.on_cursor_moved();
    }

    /// Forgets what has been simulated after the cursor, if it would give something away.
    fn hide_future(&mut self) {
        let position = self.run().position();
        let is_secret = self.view.question.is_open() || self.playback_rules().hides_future;
        if is_secret && position != self.run().trace().len() {
            self.cursor().discard_future();
            self.view_mut().selection.forget_from(position);
        }
    }

    /// Lets time pass up to the next event, so that its message is drawn as about to arrive.
    pub(crate) fn approach_during_question(&mut self, next_event_us: u64) {
        if self.view.question.is_open() {
            self.player_mut().playback.set_view_us(next_event_us as f64);
            self.scroll_to_cursor();
        }
    }

    /// Goes to the end of a step's instant, where its consequences are drawn, unless the next step
    /// is there too.
    pub fn go_to_step(&mut self, index: usize) {
        let Some(step) = self.view.story.steps().get(index).cloned() else {
            return;
        };
        self.view_mut().selection.select(None);
        self.pause_at(step.at_us as f64);
        if self
            .view
            .story
            .steps()
            .get(index + 1)
            .is_some_and(|next| next.event.id < self.run().position())
        {
            self.seek_event(step.stop);
        }
    }

    /// Goes to the next or previous step. The run's start and end come before and after them.
    pub(crate) fn seek_step(&mut self, forward: bool) {
        self.player_mut().playback.pause();
        if forward && self.view.story.is_partial() {
            self.simulate_ahead();
        }
        self.update_framing();
        let target =
            self.view
                .story
                .adjacent_step(self.run(), self.player.playback.now_us(), forward);
        let has_number = |index: &usize| self.step_number(*index).is_some();
        let target = target.and_then(|index| match forward {
            true => (index..self.view.story.steps().len()).find(has_number),
            false => (0..=index).rfind(has_number),
        });
        match target {
            Some(index) => self.go_to_step(index),
            None => {
                self.view_mut().selection.select(None);
                self.seek_edge(forward);
            }
        }
    }

    /// Seeks immediately if that is quick. Otherwise [`Viewer::continue_long_seek`] continues in
    /// each frame.
    pub(crate) fn start_long_seek(&mut self, at_us: f64) {
        // If playback was started only to reach an action's effect, it ends with this seek.
        let awaited = self.player_mut().playback.take_awaited_effect();
        if awaited.is_some_and(|effect| effect.started_playback) {
            self.player_mut().playback.pause();
        }
        self.player_mut().playback.set_long_seek_target_us(None);

        let has_arrived = self
            .cursor()
            .seek_time(at_us.max(0.0) as u64, SYNCHRONOUS_RECORDS_MAX);
        if has_arrived {
            self.seek_time(at_us);
            return;
        }

        self.player_mut().playback.pause();
        self.player_mut()
            .playback
            .set_long_seek_target_us(Some(at_us));
        self.show_long_seek_progress();
    }

    /// Pauses and seeks synchronously. Returns false if it stopped at [`RECORDS_MAX`].
    pub fn run_until(&mut self, at_us: f64) -> bool {
        self.player_mut().playback.pause();
        let remaining = RECORDS_MAX.saturating_sub(self.run().trace().len());
        let has_arrived = self.cursor().seek_time(at_us.max(0.0) as u64, remaining);
        let reached_us = if has_arrived {
            at_us
        } else {
            self.run().now_us() as f64
        };
        self.seek_time(reached_us);
        has_arrived
    }

    /// Continues the seek until `should_yield` returns true.
    pub(crate) fn continue_long_seek(
        &mut self,
        mut should_yield: impl FnMut() -> bool,
    ) -> SeekProgress {
        let Some(target_us) = self.player.playback.long_seek_target_us() else {
            return SeekProgress::Arrived;
        };
        loop {
            let has_arrived = self
                .cursor()
                .seek_time(target_us as u64, RECORDS_PER_DEADLINE_CHECK);
            if has_arrived {
                self.seek_time(target_us);
                return SeekProgress::Arrived;
            }
            if self.run().trace().len() >= RECORDS_MAX {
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
        if self.player.playback.long_seek_target_us().is_some() {
            self.player_mut().playback.set_long_seek_target_us(None);
            self.show_long_seek_progress();
        }
    }

    /// Shows a minimised run to its end, where its arrows are complete, with the lanes of a
    /// violation's events adjacent.
    pub(crate) fn present_violation(&mut self, record: RecordId) {
        self.player_mut().playback.pause();
        self.seek_time(self.run().scenario().until_us as f64);
        self.select_event(None);
        if let Some(violation) = self
            .run()
            .violations()
            .iter()
            .find(|violation| violation.id == record)
        {
            self.set_lane_order(violation_summary::violation_lane_order(
                self.run(),
                violation,
            ));
        }
    }

    /// Moves the view to the time that the run has reached.
    fn show_run_time(&mut self) {
        let now_us = self.run().now_us();
        self.player_mut().playback.set_view_us(now_us as f64);
        self.on_cursor_moved();
    }

    fn stop_at_first_effect(&mut self) {
        let Some(effect) = self.player.playback.reached_effect() else {
            return;
        };
        let happened =
            |&id: &RecordId| id < self.run().position() && is_event(self.run().trace().record(id));
        let event = effect.record.filter(happened);
        self.view_mut().selection.select(event);
        self.player_mut().playback.pause();
    }

    /// In a lab whose requests are a sequence, skips to the end of those that are still playing.
    /// Does nothing if the user has paused or gone back, and so has chosen the request's time.
    pub(crate) fn finish_earlier_requests(&mut self) {
        let is_sequential = self.lab().script_profile().has_sequential_requests;
        if !is_sequential || !self.player.playback.is_playing() || self.document.is_in_the_past() {
            return;
        }

        // Simulate a copy, one instant at a time, until no message or timeout is pending.
        let mut ahead = self.run().fork();
        for _ in 0..EARLIER_REQUEST_INSTANTS_MAX {
            let frame = ahead.frame();
            let is_busy = frame.in_flight.iter().any(|flight| !flight.link)
                || running_timeouts_us(&frame).next().is_some();
            let next_us = ahead.next_us();
            match next_us {
                Some(next_us) if is_busy => ahead.seek_time(next_us, CATCH_UP_RECORDS_MAX),
                _ => {
                    let free_us = ahead.now_us() + BETWEEN_REQUESTS_US;
                    return self.seek_time(self.player.playback.view_us().max(free_us as f64));
                }
            };
        }
    }
}
