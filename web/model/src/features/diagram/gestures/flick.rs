//! Detects flicks. A finger lifted at speed means to scroll, not to drop something.

use lightcone_diagram::scene::Point;

/// Resting this long before lifting is not a flick.
const REST_MS: f64 = 60.0;
/// Minimum speed of a flick, in pixels per millisecond.
const FLICK_SPEED_MIN: f64 = 0.5;

/// A pointer's latest movement.
#[derive(Clone, Copy, Default)]
pub struct PointerVelocity {
    at_ms: f64,
    speed: f64,
}

impl PointerVelocity {
    pub fn record_move(&mut self, from: Point, to: Point, now_ms: f64) {
        let distance = f64::from((to.0 - from.0).hypot(to.1 - from.1));
        if distance >= 1.0 {
            self.speed = distance / (now_ms - self.at_ms).max(1.0);
            self.at_ms = now_ms;
        }
    }

    pub fn is_flick(&self, now_ms: f64) -> bool {
        now_ms - self.at_ms < REST_MS && self.speed > FLICK_SPEED_MIN
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_fast_recent_movement_is_a_flick() {
        let mut velocity = PointerVelocity::default();
        velocity.record_move((0.0, 0.0), (0.0, 1.0), 1_000.0);
        assert!(!velocity.is_flick(1_005.0));
        velocity.record_move((0.0, 1.0), (0.0, 40.0), 1_016.0);
        assert!(velocity.is_flick(1_030.0));
        velocity.record_move((0.0, 40.0), (0.0, 40.2), 1_070.0);
        assert!(!velocity.is_flick(1_080.0));
    }
}
