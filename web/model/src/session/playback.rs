//! The pace of playback, and where it rests and stops.

use super::actions::FirstEffect;
use super::{RECORDS_PER_FRAME, Session};
use lightcone_protocol::InterruptionKind;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;

/// Multiples of the normal pace. The last means "as fast as possible".
pub const PACES: [f64; 8] = [0.1, 0.25, 0.5, 1.0, 2.0, 4.0, 10.0, f64::INFINITY];
/// Simulated seconds per real second. The link key `p` is an index into these.
pub(super) const SPEEDS: [f64; 11] = [
    0.01,
    0.02,
    0.05,
    0.1,
    0.2,
    0.5,
    1.0,
    2.0,
    5.0,
    10.0,
    f64::INFINITY,
];
/// Seconds in which a run on a linear axis should play.
const TARGET_DURATION_S: f64 = 9.0;
/// Seconds in which the cursor crosses a fitted axis, without its rests.
const CROSSING_DURATION_S: f64 = 7.0;
/// A run that scrolls through a narrow diagram would otherwise take too long.
const CROSSING_PX_MIN: f64 = 600.0;
/// Seconds of rest at a step.
const REST_S: f64 = 1.0;
/// Room on either side of the steps when playback ends, as a fraction of their distance.
const STORY_MARGIN_FRACTION: f64 = 0.06;

#[derive(Default)]
pub(super) struct Playback {
    pub playing: bool,
    /// A multiple of the normal pace.
    pub pace: f64,
    /// Simulated seconds per real second at the normal pace on a linear axis.
    pub normal_speed: f64,
    pub view_us: f64,
    /// Whether playback rests at steps. Guides and presentations have their own stops.
    pub tells_story: bool,
    /// The remaining rest, in seconds at the normal pace.
    rest_s: f64,
    /// A time and where on a fitted axis playback has got within it, since one instant can be wide.
    pub axis_position: Option<(f64, f64)>,
    /// The last violation that stopped playback.
    pub last_violation_stop: Option<RecordId>,
    /// The first effect of a script's action in the past. Playback stops there.
    pub awaited_effect: Option<FirstEffect>,
    /// Target in µs of a seek that takes several frames.
    pub long_seek_target_us: Option<f64>,
}

impl Playback {
    /// Starts playing at a speed that suits the length of the run.
    pub(super) fn new(until_us: f64) -> Playback {
        let ideal_speed = until_us / 1e6 / TARGET_DURATION_S;
        let normal_speed = SPEEDS
            .into_iter()
            .rfind(|&speed| speed <= ideal_speed * 1.3)
            .unwrap_or(SPEEDS[0]);
        Playback {
            playing: true,
            pace: 1.0,
            normal_speed,
            tells_story: true,
            ..Playback::default()
        }
    }

    pub(super) fn change_pace(&mut self, faster: bool) {
        let mut paces = PACES.into_iter();
        let next = if faster {
            paces.find(|pace| *pace > self.pace)
        } else {
            paces.rfind(|pace| *pace < self.pace)
        };
        self.pace = next.unwrap_or(self.pace);
    }

    /// Each violation stops playback only once.
    pub(super) fn should_stop_at(&self, violation: RecordId) -> bool {
        self.last_violation_stop.is_none_or(|last| violation > last)
    }

    pub(super) fn forget_stops_from(&mut self, position: RecordId) {
        self.last_violation_stop = self.last_violation_stop.filter(|&id| id < position);
    }

    pub(super) fn reached_effect(&self) -> Option<&FirstEffect> {
        self.awaited_effect
            .as_ref()
            .filter(|effect| self.view_us >= effect.at_us as f64)
    }

    pub(super) fn take_effect_description(&mut self) -> Option<String> {
        if self.playing || self.reached_effect().is_none() {
            return None;
        }
        self.awaited_effect.take().map(|effect| effect.description)
    }
}

impl Session {
    /// Plays or pauses. At the end, plays the run again.
    pub(crate) fn toggle_play(&mut self) {
        self.playback.awaited_effect = None;
        if self.playback.long_seek_target_us.is_some() {
            return self.cancel_long_seek();
        }
        if self.playback.playing {
            return self.pause();
        }
        if self.is_at_end() {
            self.seek_time(0.0);
            self.viewport.follows_cursor = true;
            self.playback.last_violation_stop = None;
        }
        self.play_story();
    }

    pub(super) fn play_story(&mut self) {
        (
            self.playback.playing,
            self.playback.tells_story,
            self.playback.rest_s,
        ) = (true, true, 0.0);
        // "Why?" follows the steps again.
        self.selection.selected = [None; 2];
    }

    /// Advances playback by `seconds` of real time. Returns whether to repaint.
    pub fn tick(&mut self, seconds: f64) -> bool {
        if !self.playback.playing {
            return false;
        }
        match self.blocking_interruption() {
            None | Some(InterruptionKind::Yielded) => {}
            Some(InterruptionKind::Pending) => return false,
            Some(InterruptionKind::NotStarted | InterruptionKind::Stopped) => {
                self.playback.playing = false;
                return true;
            }
        }
        let (target_us, before) = (self.next_target_us(seconds), self.run.position());
        let has_arrived = self.run.seek_time(target_us as u64, RECORDS_PER_FRAME)
            && self.blocking_interruption() != Some(InterruptionKind::Yielded);
        self.playback.view_us = if has_arrived {
            target_us
        } else {
            self.run.now_us() as f64
        };
        if self.run.position() != before {
            self.on_cursor_moved();
            self.stop_at_violation();
        }
        self.stop_at_first_effect();
        self.keep_cursor_in_view();
        if self.is_at_end() {
            self.playback.playing = false;
            self.show_whole_story();
        }
        true
    }

    /// The time to play to after `seconds` of real time, without passing a step, a stop or the end.
    fn next_target_us(&mut self, seconds: f64) -> f64 {
        let (now_us, until_us) = (self.playback.view_us, self.run.scenario().until_us as f64);
        let effect_us = self
            .playback
            .awaited_effect
            .as_ref()
            .map_or(f64::MAX, |effect| effect.at_us as f64);
        let limit_us = if now_us < until_us {
            until_us
        } else {
            f64::MAX
        }
        .min(effect_us)
        .max(now_us);
        if self.playback.pace.is_infinite() {
            let arrival_us =
                super::last_significant_arrival_us(&self.run, &self.frame, &self.index)
                    .unwrap_or(0);
            return until_us.max(arrival_us as f64).min(limit_us).max(now_us);
        }
        let rested_s = (seconds * self.playback.pace).min(self.playback.rest_s);
        self.playback.rest_s -= rested_s;
        let moving_s = seconds * self.playback.pace - rested_s;
        if moving_s <= 0.0 {
            return now_us;
        }
        let target_us = self.time_after(moving_s).min(limit_us);
        let next_step_us = self
            .steps()
            .iter()
            .map(|step| step.at_us as f64)
            .find(|at_us| *at_us > now_us);
        match next_step_us.filter(|at_us| *at_us <= target_us && self.playback.tells_story) {
            Some(at_us) => {
                self.playback.rest_s = REST_S;
                at_us
            }
            None => target_us,
        }
    }

    /// On a fitted axis the cursor moves evenly through the picture, so silences pass quickly and
    /// busy parts slowly.
    fn time_after(&mut self, seconds: f64) -> f64 {
        let now_us = self.playback.view_us;
        let linear_us = now_us + seconds * self.playback.normal_speed * 1e6;
        let Some((scale, axis_px)) = self.viewport.scale().zip(self.axis_px()) else {
            return linear_us;
        };
        let resumed = self
            .playback
            .axis_position
            .filter(|(us, _)| *us == now_us)
            .map(|(_, px)| px);
        let from_px = resumed.unwrap_or_else(|| scale.px_at_time(now_us));
        if from_px >= scale.length() {
            return linear_us.max(self.run.scenario().until_us as f64);
        }
        let px = from_px + seconds * axis_px.max(CROSSING_PX_MIN) / CROSSING_DURATION_S;
        let target_us = scale.time_at(px).max(now_us);
        self.playback.axis_position = Some((target_us, px));
        target_us
    }

    /// Shows the steps, or those since the user's change, if the first has scrolled away.
    /// Clocks are never squeezed out for this.
    pub(super) fn show_whole_story(&mut self) {
        let has_clocks = self.detail_level.clock_labels != ClockLabels::None;
        let earlier = self
            .steps()
            .partition_point(|step| Some(step.event.id) < self.overview.latest_action);
        let steps = &self.steps()[earlier..];
        let (Some(scale), Some(first), Some(last)) =
            (self.viewport.scale(), steps.first(), steps.last())
        else {
            return;
        };
        let [from, to] = [first, last].map(|step| scale.px_at_time(step.at_us as f64));
        if self.viewport.follows_cursor
            && !has_clocks
            && !scale.is_overview()
            && self.viewport.fraction_of_px(from) < 0.0
        {
            let span = (to - from) * (1.0 + 2.0 * STORY_MARGIN_FRACTION);
            let span =
                span.max(self.viewport.px_at_fraction(1.0) - self.viewport.px_at_fraction(0.0));
            let start = (from - span * STORY_MARGIN_FRACTION)
                .min(scale.length() - span)
                .max(0.0);
            self.viewport.window = (
                scale.units(start),
                scale.units((start + span).min(scale.length())),
            );
        }
    }

    pub(super) fn stop_at_violation(&mut self) {
        let Some(first) = self
            .run
            .violations()
            .into_iter()
            .find(|v| self.playback.should_stop_at(v.id))
        else {
            return;
        };
        self.playback.last_violation_stop = Some(first.id);
        self.run.seek(first.id + 1);
        self.playback.view_us = self.run.now_us() as f64;
        self.playback.playing = false;
        self.selection.selected = [first.events.last().copied(), None];
        self.on_cursor_moved();
    }

    /// Pauses at the start or the end.
    pub(super) fn seek_edge(&mut self, end: bool) {
        (self.playback.playing, self.viewport.follows_cursor) = (false, true);
        self.start_long_seek(if end { self.end_us() } else { 0.0 });
        if end {
            self.show_whole_story();
        }
    }

    /// Where a time lies on the time slider, from 0 to 1. The slider is spaced like a fitted axis.
    pub fn slider_fraction(&self, us: f64) -> f64 {
        match self.slider_scale() {
            _ if us >= self.end_us() => 1.0,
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
}
