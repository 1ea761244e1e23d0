//! "Keep sending requests": the requests that a live run gets by itself.
//!
//! Wall time decides only when a pattern starts. Within it, actions have fixed simulated times, at
//! which playback stops for a frame.

mod plan;

use super::live_speed::has_drawn_message_in_transit;
use crate::session::{Document, Player, Session};
use lightcone_scenario::Scenario;
use lightcone_trace::Action;
use plan::{Plan, TimedAction, next_plan};

/// Seconds of quiet between patterns, in which to read the result.
const PAUSE_S: f64 = 1.5;
/// Seconds after which the next pattern starts even if the system is still busy.
const INTERVAL_S_MAX: f64 = 12.0;
/// Seconds of quiet after which the user is told why no request comes. A timer within a pattern
/// runs down sooner.
const UNEXPLAINED_QUIET_S_MAX: f64 = 6.0;
/// The length of a fresh run before it grows. Its processes boot in that time.
const FRESH_RUN_US: u64 = 1_000;

/// Why "Keep sending requests" sends none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TrafficHalt {
    /// The switch stays on, because a repair or a timeout may help.
    Blocked,
    /// The switch has turned itself off.
    Finished,
}

impl TrafficHalt {
    pub fn sentence(self) -> &'static str {
        match self {
            TrafficHalt::Blocked => "No request would help right now.",
            TrafficHalt::Finished => "The protocol has finished, so no more requests are sent.",
        }
    }
}

#[derive(Clone, Default)]
pub(super) struct TrafficState {
    is_on: bool,
    /// The turn of the next pattern.
    turn: usize,
    /// Seconds since the last attempt to start a pattern.
    waited_s: f64,
    /// Seconds since the system was last busy.
    quiet_s: f64,
    /// What is left of the current pattern.
    remaining: Vec<TimedAction>,
    halt: Option<TrafficHalt>,
    /// The run that `remaining` and `halt` are valid for.
    planned_for: RunVersion,
}

/// Changes with every action, and when the run is replaced.
#[derive(Clone, Copy, Default, PartialEq)]
struct RunVersion {
    generation: u32,
    action_count: usize,
}

impl Player {
    pub fn sends_requests(&self) -> bool {
        self.live.traffic.is_on
    }
}

impl Session {
    pub(in crate::session) fn set_sending_requests(&mut self, is_on: bool) {
        self.player.live.traffic = TrafficState {
            is_on,
            turn: self.player.live.traffic.turn,
            // The first pattern needs no pause.
            waited_s: PAUSE_S,
            quiet_s: PAUSE_S,
            ..TrafficState::default()
        };
        if is_on {
            self.keep_running();
        }
    }

    /// Replaces the run by a live one with the same settings and only generated requests. The
    /// patterns go on, so that it differs from the last fresh run.
    pub(super) fn restart_traffic(&mut self) {
        let current = self.run().scenario();
        let mut scenario = Scenario {
            seed: current.seed,
            setup: current.setup.clone(),
            network: current.network,
            until_us: FRESH_RUN_US,
            ..Scenario::empty(current.lab)
        };
        scenario.setup.hold_periods_mut().clear();
        scenario.set_user_names(current.user_names());
        for planned in &current.acts {
            if let Action::Network(change) = &planned.act {
                scenario.network = change.apply(scenario.network);
            }
        }

        let mut next = self.restarted_with(scenario);
        next.player.live.traffic.turn = self.player.live.traffic.turn;
        next.resume_live();
        next.set_sending_requests(true);
        self.replace(next, "start a fresh run".into());
    }

    /// Continues the current pattern, or starts the next once the last one has played out.
    pub(super) fn send_request_if_due(&mut self, seconds: f64) {
        if !self.player.sends_requests() || self.is_caption_unread() {
            return;
        }
        if self.player.next_traffic_us(&self.document).is_none() {
            self.player.live.traffic.remaining.clear();
            if has_waited_for_pattern(self, seconds) {
                plan_pattern(self);
            }
        }
        if self.player.next_traffic_us(&self.document) == Some(self.player.playback.now_us()) {
            perform_due_actions(self);
        }
    }
}

impl Player {
    pub fn traffic_halt(&self, document: &Document) -> Option<TrafficHalt> {
        let traffic = &self.live.traffic;
        if traffic.planned_for == document.run_version() {
            traffic.halt
        } else {
            None
        }
    }

    /// The time of the current pattern's next action. The user's own action ends a pattern.
    pub(super) fn next_traffic_us(&self, document: &Document) -> Option<u64> {
        let traffic = &self.live.traffic;
        let at_us = traffic.remaining.first()?.at_us;
        let is_valid =
            traffic.planned_for == document.run_version() && at_us >= self.playback.now_us();
        is_valid.then_some(at_us)
    }
}

impl Document {
    fn run_version(&self) -> RunVersion {
        RunVersion {
            generation: self.scenario_cache_key().run_generation,
            action_count: self.run().scenario().acts.len(),
        }
    }
}

fn has_waited_for_pattern(s: &mut Session, seconds: f64) -> bool {
    let is_busy = if s.lab().script_profile().has_sequential_requests {
        s.run().has_pending_events()
    } else {
        has_drawn_message_in_transit(s.run(), s.index(), s.frame())
    };

    let traffic = &mut s.player.live.traffic;
    traffic.waited_s += seconds;
    traffic.quiet_s = if is_busy {
        0.0
    } else {
        traffic.quiet_s + seconds
    };
    traffic.waited_s.min(traffic.quiet_s) >= PAUSE_S || traffic.waited_s >= INTERVAL_S_MAX
}

fn plan_pattern(s: &mut Session) {
    let plan = next_plan(s, s.player.live.traffic.turn);
    let version = s.document.run_version();
    let traffic = &mut s.player.live.traffic;
    traffic.planned_for = version;
    traffic.waited_s = 0.0;
    traffic.halt = None;
    match plan {
        Plan::Send { turn, actions } => {
            traffic.turn = turn + 1;
            traffic.remaining = actions;
            traffic.quiet_s = 0.0;
        }
        Plan::Wait if traffic.quiet_s < UNEXPLAINED_QUIET_S_MAX => {}
        Plan::Wait => traffic.halt = Some(TrafficHalt::Blocked),
        Plan::Finished => {
            traffic.is_on = false;
            traffic.halt = Some(TrafficHalt::Finished);
        }
    }
}

/// They are ordinary actions, but get no undo step.
fn perform_due_actions(s: &mut Session) {
    let now_us = s.player.playback.now_us();
    s.viewer().forget_future();
    let remaining = &mut s.player.live.traffic.remaining;
    let due_count = remaining.partition_point(|timed| timed.at_us <= now_us);
    for timed in remaining.drain(..due_count) {
        s.document.apply_generated_action(timed.action, now_us);
    }
    s.player.live.traffic.planned_for = s.document.run_version();
    s.after_action();
    s.viewer().on_cursor_moved();
    s.viewer().stop_at_violation();
}
