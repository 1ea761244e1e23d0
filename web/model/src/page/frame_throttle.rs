//! Measures the time between frames and throttles the rendering of panels.

use super::Message;
use crate::platform::{Guard, Platform};
use std::rc::Rc;

/// Minimum interval between panel renders while the diagram moves. Nobody reads faster.
const PANEL_RENDER_INTERVAL_MS: f64 = 90.0;

/// The same during playback, when they cost more than the diagram.
pub(crate) const PLAYBACK_RENDER_INTERVAL_MS: f64 = 200.0;

pub(crate) struct FrameThrottle {
    platform: Rc<dyn Platform>,
    /// Time of the previous frame, while playing.
    last_frame_ms: Option<f64>,
    /// When the panels were last rendered.
    panels_rendered_ms: f64,
    panels_timer: Option<Guard>,
    frames_until_laid_out: u8,
}

impl FrameThrottle {
    pub(crate) fn new(platform: Rc<dyn Platform>) -> FrameThrottle {
        FrameThrottle {
            platform,
            last_frame_ms: None,
            panels_rendered_ms: 0.0,
            panels_timer: None,
            frames_until_laid_out: 2,
        }
    }

    /// Returns the seconds since the previous frame, at most 1.
    pub(crate) fn take_elapsed_seconds(&mut self, ms: f64, playing: bool) -> f64 {
        let last = std::mem::replace(&mut self.last_frame_ms, playing.then_some(ms));
        last.map_or(0.0, |last| ((ms - last) / 1000.0).clamp(0.0, 1.0))
    }

    pub(crate) fn restart_clock(&mut self) {
        self.last_frame_ms = None;
    }

    pub(crate) fn is_laying_out(&self) -> bool {
        self.frames_until_laid_out > 0
    }

    /// Returns whether the layout is now complete.
    pub(crate) fn count_layout_frame(&mut self) -> bool {
        self.frames_until_laid_out -= 1;
        !self.is_laying_out()
    }

    pub(crate) fn is_render_due(&self, ms: f64, interval_ms: f64) -> bool {
        ms - self.panels_rendered_ms >= interval_ms
    }

    pub(crate) fn mark_rendered(&mut self, ms: f64) {
        self.panels_rendered_ms = ms;
    }

    /// Whether the panels may render now. If not, schedules a render.
    pub(crate) fn try_render_panels(&mut self) -> bool {
        let remaining_ms =
            PANEL_RENDER_INTERVAL_MS - (self.platform.now_ms() - self.panels_rendered_ms);
        if remaining_ms <= 0.0 {
            self.panels_rendered_ms = self.platform.now_ms();
            self.panels_timer = None;
            return true;
        }
        self.panels_timer.get_or_insert_with(|| {
            self.platform
                .set_timeout(remaining_ms as u32 + 1, Message::RenderPanels)
        });
        false
    }

    pub(crate) fn on_timer_expired(&mut self) -> bool {
        self.panels_timer = None;
        self.try_render_panels()
    }
}
