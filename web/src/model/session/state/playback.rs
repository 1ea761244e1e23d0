//! The playback clock: its time, its speed and where it stops.

use crate::model::session::SPEEDS;
use crate::model::session::consequence::Consequence;
use lightcone_core::trace::RecordId;

/// Target duration of a scenario at its initial speed, in seconds.
const PLAY_S: f64 = 9.0;

#[derive(Default)]
pub(crate) struct Playback {
    pub playing: bool,
    /// Index into [`SPEEDS`].
    pub speed: usize,
    pub view_us: f64,
    /// The scenario's key moment in µs. Playback stops there once.
    pub rests_at: Option<f64>,
    /// The last violation that stopped playback.
    pub stopped_at: Option<RecordId>,
    /// The first effect of an action in the past. Playback stops there.
    pub awaited: Option<Consequence>,
    /// Target in µs of a seek that takes several frames.
    pub ahead: Option<f64>,
}

impl Playback {
    /// Starts playing at a speed that suits the length of the run.
    pub(crate) fn new(until_us: f64) -> Playback {
        let wanted = until_us / 1e6 / PLAY_S;
        let speed = SPEEDS.iter().rposition(|&s| s <= wanted * 1.3).unwrap_or(0);
        Playback { playing: true, speed, ..Playback::default() }
    }

    pub(crate) fn change_speed(&mut self, up: bool) {
        self.speed = if up { (self.speed + 1).min(SPEEDS.len() - 1) } else { self.speed.saturating_sub(1) };
    }

    /// The time in µs to play to after `seconds` of real time, without passing a stop.
    pub(crate) fn next_goal(&mut self, seconds: f64, until_us: f64) -> f64 {
        let speed = SPEEDS[self.speed];
        let goal = if speed.is_finite() { self.view_us + seconds * speed * 1e6 } else { until_us.max(self.view_us) };
        let goal = if self.view_us < until_us { goal.min(until_us) } else { goal };
        let goal = self.awaited.as_ref().map_or(goal, |c| goal.min(c.at_us as f64).max(self.view_us));
        self.rests_at = self.rests_at.filter(|&at| self.view_us < at);
        self.rests_at.map_or(goal, |at| goal.min(at))
    }

    pub(crate) fn is_at_rest(&self) -> bool {
        self.rests_at.is_some_and(|at| self.view_us >= at)
    }

    /// Each violation stops playback only once.
    pub(crate) fn stops_for(&self, violation: RecordId) -> bool {
        self.stopped_at.is_none_or(|last| violation > last)
    }

    pub(crate) fn forget_stops_from(&mut self, position: RecordId) {
        self.stopped_at = self.stopped_at.filter(|&id| id < position);
    }

    pub(crate) fn reached_consequence(&self) -> Option<&Consequence> {
        self.awaited.as_ref().filter(|c| self.view_us >= c.at_us as f64)
    }

    pub(crate) fn take_consequence(&mut self) -> Option<String> {
        if self.playing || self.reached_consequence().is_none() {
            return None;
        }
        self.awaited.take().map(|c| c.words)
    }
}
