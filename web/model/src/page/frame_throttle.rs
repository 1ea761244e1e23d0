//! Measures the time between frames and throttles the rendering of panels.

use super::Message;
use super::platform::{Guard, Platform};
use crate::session::Session;
use lightcone_trace::RecordId;
use std::rc::Rc;

/// Minimum interval between panel renders while the diagram moves. Nobody reads faster.
const PANEL_RENDER_INTERVAL_MS: f64 = 90.0;

/// The interval during playback, when the panels cost more than the diagram. News does not wait
/// for it, unless it comes faster than anyone could watch.
const PLAYBACK_RENDER_INTERVAL_MS: f64 = 200.0;

/// The interval while a live run has only heartbeats, which change little but the clock.
const IDLE_RENDER_INTERVAL_MS: f64 = 600.0;

/// A live diagram advances by about a pixel in a frame, so every second frame at 60 Hz is enough.
const LIVE_PAINT_INTERVAL_MS: f64 = 28.0;

/// Below another main picture the diagram is only glanced at, so it gets one in this many paints.
const SIDELINED_PAINT_PERIOD: u8 = 5;

pub(crate) struct FrameThrottle {
    platform: Rc<dyn Platform>,
    /// Time of the previous frame, while playing.
    last_frame_ms: Option<f64>,
    /// When the panels were last rendered.
    panels_rendered_ms: f64,
    panels_timer: Option<Guard>,
    frames_until_laid_out: u8,
    /// When a live diagram was last painted. `None` if the user has done something since.
    live_painted_ms: Option<f64>,
    /// Counts those paints, up to [`SIDELINED_PAINT_PERIOD`].
    live_paint_phase: u8,
    /// The latest record other than a heartbeat that the panels have shown during playback.
    rendered_news: Option<RecordId>,
    /// The frames until the panels show an action, if they wait for the picture.
    frames_until_render: Option<u8>,
}

impl FrameThrottle {
    pub(crate) fn new(platform: Rc<dyn Platform>) -> FrameThrottle {
        FrameThrottle {
            platform,
            last_frame_ms: None,
            panels_rendered_ms: 0.0,
            panels_timer: None,
            frames_until_laid_out: 2,
            live_painted_ms: None,
            live_paint_phase: 0,
            rendered_news: None,
            frames_until_render: None,
        }
    }

    /// Returns the seconds since the previous frame, at most 1.
    pub(crate) fn take_elapsed_seconds(&mut self, ms: f64, playing: bool) -> f64 {
        let last = std::mem::replace(&mut self.last_frame_ms, playing.then_some(ms));
        last.map_or(0.0, |last| ((ms - last) / 1000.0).clamp(0.0, 1.0))
    }

    pub(crate) fn restart_clock(&mut self) {
        self.last_frame_ms = None;
        self.live_painted_ms = None;
    }

    /// Returns whether to paint a live run in this frame. If so, starts the next interval.
    pub(crate) fn take_live_paint(&mut self, ms: f64) -> bool {
        let is_due = self
            .live_painted_ms
            .is_none_or(|last| ms - last >= LIVE_PAINT_INTERVAL_MS);
        if is_due {
            self.live_paint_phase = match self.live_painted_ms.replace(ms) {
                Some(_) => (self.live_paint_phase + 1) % SIDELINED_PAINT_PERIOD,
                None => 0,
            };
        }
        is_due
    }

    /// Whether this paint includes a diagram that is not the main picture.
    pub(crate) fn is_sidelined_paint_due(&self) -> bool {
        self.live_paint_phase == 0
    }

    /// Whether something has happened that the panels do not show, at a pace at which one would
    /// notice.
    pub(crate) fn has_news_to_watch(&self, s: &Session) -> bool {
        s.player.playback.is_watchable() && s.document.latest_news() != self.rendered_news
    }

    /// Returns whether to render the panels in this frame of playback. If so, remembers the news
    /// that they show.
    pub(crate) fn take_playback_render(&mut self, ms: f64, s: &Session) -> bool {
        let news = s.document.latest_news();
        let is_idle = s.player.is_growing(&s.document) && news == self.rendered_news;
        let interval_ms = if is_idle {
            IDLE_RENDER_INTERVAL_MS
        } else {
            PLAYBACK_RENDER_INTERVAL_MS
        };
        let is_due = self.has_news_to_watch(s) || self.is_render_due(ms, interval_ms);
        if is_due {
            self.rendered_news = news;
        }
        is_due
    }

    /// Lets the next frame show an action in the picture alone. The panels take longer than the
    /// picture, and follow in the frame after that.
    pub(crate) fn defer_render(&mut self) {
        self.frames_until_render = Some(1);
    }

    pub(crate) fn is_render_deferred(&self) -> bool {
        self.frames_until_render.is_some()
    }

    /// Whether this frame renders the panels, if their render is deferred.
    pub(crate) fn take_deferred_render(&mut self) -> Option<bool> {
        self.frames_until_render = self.frames_until_render?.checked_sub(1);
        Some(self.frames_until_render.is_none())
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
