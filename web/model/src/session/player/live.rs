//! Live playback: the run grows until the user pauses.
//!
//! Wall time only decides where the scenario ends and when its actions happen, so a live run is an
//! ordinary scenario. It has no forecast.

use super::live_speed::{LiveSpeed, mean_delay_us, running_timeouts_us};
use super::traffic::TrafficState;
use crate::session::{Document, LiveCommand, Player, Session};
use lightcone_diagram::{Axis, DetailLevel};
use lightcone_engine::story::Story;
use lightcone_spec::TIME_US_MAX;

/// A live run pauses where its steps would end.
pub const LIVE_RECORDS_MAX: u32 = Story::RECORDS_MAX;
/// Replaces the pace "as fast as possible", at which a frame of an endless run would never return.
const PACE_MAX: f64 = 100.0;
/// The clock runs for this many message delays after the last event, so that the next action gets
/// its own instant.
const REST_DELAYS: u64 = 1;

#[derive(Clone, Default)]
pub(in crate::session) struct LiveState {
    /// Whether the run has been live. It then keeps its timeline, so that pausing moves nothing.
    pub has_started: bool,
    /// Whether the user began to hold messages while it was live.
    pub is_held: bool,
    pub(super) traffic: TrafficState,
}

impl Player {
    pub fn has_been_live(&self) -> bool {
        self.live.has_started
    }
}

impl Session {
    pub fn handle_live_command(&mut self, command: LiveCommand) {
        match command {
            LiveCommand::Settle => self.settle(),
            LiveCommand::KeepRunning => self.keep_running(),
            LiveCommand::SendRequests(is_on) => self.set_sending_requests(is_on),
            LiveCommand::RestartTraffic => self.restart_traffic(),
        }
    }

    /// Whether the run has ended, and time could pass.
    pub fn can_keep_running(&self) -> bool {
        let has_ended = self.player.playback.view_us() >= self.end_us()
            && self.run().position() == self.run().trace().len();
        // A violation stops a live run just before its last records.
        let is_interrupted = self.player.live.has_started && self.is_at_end();
        let is_directed =
            self.is_holding() || self.view.is_drawing(&self.document) || self.player.has_guide();
        (has_ended || is_interrupted) && !self.player.playback.is_playing() && !is_directed
    }

    /// Plays what is left of the run, and then goes on until the user pauses.
    pub(crate) fn keep_running(&mut self) {
        if self.player.playback.is_live() || self.is_holding() {
            return;
        }
        self.push_undo_step("keep running".into());
        // A violation that the user has jumped over must not pull the run back.
        let last_passed = self.run().position().checked_sub(1);
        self.player.playback.set_last_violation_stop(last_passed);
        if !self.player.live.has_started && self.document.comparison().is_none() {
            self.view.viewport.set_axis(Axis::Story);
        }
        if !self.run().scenario().effective_steps().is_empty() {
            self.document.add_automatic_steps_from(self.end_us() as u64);
        }
        self.resume_live();
    }

    /// Resumes live playback, for example after an action that paused it to go back in time.
    pub(crate) fn resume_live(&mut self) {
        self.player.live.is_held = self.is_holding();
        if !self.player.live.is_held {
            self.player.live.has_started = true;
            self.view.stop_drawing();
            // A live run scrolls.
            if self.view.detail.chosen_level().has_rows() {
                self.view.detail.choose_level(DetailLevel::Automatic);
            }
            self.view.viewport.follow_cursor();
            self.viewer().play_story();
            self.player.playback.go_live();
            self.viewer().update_commentary();
        }
    }

    /// Whether the run is live, or will be again once messages are no longer held.
    pub(crate) fn stays_live(&self) -> bool {
        self.player.playback.is_live() || (self.player.live.is_held && self.is_holding())
    }

    /// Whether an action leaves time where it is. That is so once the user has pressed Pause, and
    /// in any pause of a live run or of a presentation. One can then ask what happens next, or do
    /// two things at once.
    pub fn stands_still(&self) -> bool {
        let is_pause = !self.player.playback.is_playing() && !self.is_holding();
        let is_meant =
            self.player.playback.is_paused_by_user() || self.playback_rules().is_directed_live;
        is_meant && is_pause && self.document.is_user_acting()
    }

    /// Whether a live run stands still until the user acts.
    pub fn awaits_action(&self) -> bool {
        self.player.is_growing(&self.document)
            && !self.player.sends_requests()
            && self
                .document
                .rest_us()
                .is_some_and(|us| self.player.playback.now_us() >= us)
            && !self.view.viewport.is_gliding()
    }

    /// The time to play to after `seconds` of real time, if what comes next is not known.
    pub(super) fn next_live_target_us(&mut self, seconds: f64, limit_us: f64) -> f64 {
        // A run that has an end plays up to it, even through a silence.
        let end_us = if self.player.is_growing(&self.document) {
            let stop_us = self
                .player
                .next_traffic_us(&self.document)
                .or_else(|| self.document.rest_us());
            stop_us.unwrap_or(u64::MAX).min(TIME_US_MAX) as f64
        } else {
            self.document.playback_end_us()
        };

        let now_us = self.player.playback.view_us();
        let pace = self.player.playback.pace().min(PACE_MAX);
        let speed = LiveSpeed::at(self.run(), self.index(), self.frame(), now_us);
        let target_us = (now_us + seconds * pace * speed.us_per_s)
            .min(end_us.min(limit_us))
            .max(now_us);
        if !speed.is_hurrying || !self.player.playback.is_watchable() {
            return target_us;
        }

        // Stop at the next record. At this speed, one frame could otherwise cover a message's whole
        // flight.
        let has_event = !self.viewer().cursor().seek_time(target_us as u64, 1);
        if has_event {
            now_us.max(self.run().now_us() as f64)
        } else {
            target_us
        }
    }

    /// Makes the time that has passed part of the scenario.
    pub(in crate::session) fn grow(&mut self, seconds: f64) {
        self.document.grow(self.player.playback.now_us());
        if self.player.is_at_live_limit(&self.document) {
            self.player.playback.pause();
        }
        if self.player.playback.is_playing() {
            self.send_request_if_due(seconds * self.player.playback.pace().min(PACE_MAX));
        }
        self.viewer().update_framing();
        self.view.viewport.glide(seconds);
    }
}

impl Player {
    /// Whether playback is live, and has passed all that was planned.
    pub fn is_growing(&self, document: &Document) -> bool {
        self.playback.is_live() && self.playback.now_us() >= document.run().scenario().until_us
    }

    pub(crate) fn is_at_live_limit(&self, document: &Document) -> bool {
        document.run().position() >= LIVE_RECORDS_MAX || self.playback.now_us() >= TIME_US_MAX
    }
}

impl Document {
    /// The time at which the clock stops, if nothing is pending.
    fn rest_us(&self) -> Option<u64> {
        if !self.frame().in_flight.is_empty() || running_timeouts_us(self.frame()).next().is_some()
        {
            return None;
        }
        // An undelivered message counts as pending even if its sender is down and cannot resend it.
        let is_idle = !self.run().has_pending_events() || self.run().fork().next_us().is_none();
        is_idle.then(|| self.run().trace().last_us() + REST_DELAYS * mean_delay_us(self.run()))
    }
}
