//! Measures the time between frames and throttles the rendering of panels.

use crate::platform;
use crate::ui::app::{App, Msg, PANELS_EVERY_MS};
use gloo_timers::callback::{Interval, Timeout};
use yew::html::Scope;

const HIDDEN_EVERY_MS: u32 = 250;

pub(crate) struct Pacing {
    link: Scope<App>,
    /// Time of the previous frame, while playing.
    last_ms: Option<f64>,
    /// When the panels were last rendered.
    panels_ms: f64,
    panels_timer: Option<Timeout>,
    frames_until_laid_out: u8,
    /// Drives playback in a hidden tab, which gets no frames.
    _hidden_clock: Interval,
}

impl Pacing {
    pub(crate) fn new(link: Scope<App>) -> Pacing {
        let tick = link.callback(|()| Msg::Hidden);
        let _hidden_clock = Interval::new(HIDDEN_EVERY_MS, move || tick.emit(()));
        Pacing { link, last_ms: None, panels_ms: 0.0, panels_timer: None, frames_until_laid_out: 2, _hidden_clock }
    }

    /// Returns the seconds since the previous frame, at most 1.
    pub(crate) fn advance(&mut self, ms: f64, playing: bool) -> f64 {
        let last = std::mem::replace(&mut self.last_ms, playing.then_some(ms));
        last.map_or(0.0, |last| ((ms - last) / 1000.0).clamp(0.0, 1.0))
    }

    pub(crate) fn restart_clock(&mut self) {
        self.last_ms = None;
    }

    pub(crate) fn is_laying_out(&self) -> bool {
        self.frames_until_laid_out > 0
    }

    /// Returns whether the layout is now complete.
    pub(crate) fn count_layout_frame(&mut self) -> bool {
        self.frames_until_laid_out -= 1;
        !self.is_laying_out()
    }

    pub(crate) fn is_due(&self, ms: f64, interval_ms: f64) -> bool {
        ms - self.panels_ms >= interval_ms
    }

    pub(crate) fn mark_rendered(&mut self, ms: f64) {
        self.panels_ms = ms;
    }

    /// Whether the panels may render now. If not, schedules a render.
    pub(crate) fn panels_are_due(&mut self) -> bool {
        let left_ms = PANELS_EVERY_MS - (platform::now_ms() - self.panels_ms);
        if left_ms <= 0.0 {
            self.panels_ms = platform::now_ms();
            self.panels_timer = None;
            return true;
        }
        let link = self.link.clone();
        self.panels_timer
            .get_or_insert_with(|| Timeout::new(left_ms as u32 + 1, move || link.send_message(Msg::Panels)));
        false
    }

    pub(crate) fn timer_expired(&mut self) -> bool {
        self.panels_timer = None;
        self.panels_are_due()
    }
}
