//! Detects flicks. A finger lifted at speed means to scroll, not to drop something.

use lightcone_core::views::diagram::scene::Point;

/// Resting this long before lifting is not a flick.
const REST_MS: f64 = 60.0;
/// Minimum speed of a flick, in pixels per millisecond.
const SLOW: f64 = 0.5;

/// A pointer's latest movement.
#[derive(Clone, Copy, Default)]
pub(super) struct Pace {
    at_ms: f64,
    speed: f64,
}

impl Pace {
    pub(super) fn moves(&mut self, from: Point, to: Point, now_ms: f64) {
        let way = f64::from((to.0 - from.0).hypot(to.1 - from.1));
        if way >= 1.0 {
            self.speed = way / (now_ms - self.at_ms).max(1.0);
            self.at_ms = now_ms;
        }
    }

    pub(super) fn is_flick(&self, now_ms: f64) -> bool {
        now_ms - self.at_ms < REST_MS && self.speed > SLOW
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_rests_or_is_slow_lets_go_and_who_flies_does_not() {
        let mut pace = Pace::default();
        pace.moves((0.0, 0.0), (0.0, 1.0), 1_000.0);
        assert!(!pace.is_flick(1_005.0));
        pace.moves((0.0, 1.0), (0.0, 40.0), 1_016.0);
        assert!(pace.is_flick(1_030.0));
        pace.moves((0.0, 40.0), (0.0, 40.2), 1_070.0);
        assert!(!pace.is_flick(1_080.0));
    }
}
