//! Finds a way for an arrow that touches no marks except those at its ends: a straight line, a
//! curve, or a detour between two lanes.
//!
//! Here x runs across the lanes, and y with time.

use crate::geometry::{distance, lerp};
use crate::scene::Point;

/// The free room between an arrow and a foreign mark.
pub(crate) const CLEARANCE: f32 = 3.0;
/// The price of touching a mark, in the pixels along the axis that avoiding it is worth.
pub(crate) const COLLISION_COST: f32 = 200.0;
/// The prices of a curve and of a detour, in the same unit.
const CURVE_PRICE: f32 = 14.0;
const DETOUR_PRICE: f32 = 34.0;
/// The control points of cubic curves, as shares of an arrow's width and height. Some leave from
/// the side, some arrive from the side, and some do both.
const CURVES: [[Point; 2]; 8] = [
    [(0.4, 0.2), (0.73, 0.53)],
    [(0.27, 0.47), (0.6, 0.8)],
    [(0.55, 0.0), (0.88, 0.33)],
    [(0.12, 0.67), (0.45, 1.0)],
    [(0.55, 0.0), (0.45, 1.0)],
    [(0.9, 0.0), (0.8, 0.5)],
    [(0.2, 0.5), (0.1, 1.0)],
    [(0.3, 0.55), (0.7, 0.45)],
];
/// A curve has a piece for about each stretch of this length, within these limits. Fewer would show
/// their corners, and more would slow down the search.
const PIECE_PX: f32 = 11.0;
const CURVE_PIECES: (f32, f32) = (8.0, 28.0);
/// How far a message to the sender's own lane swings out.
const LOOP_WIDTHS: [f32; 4] = [26.0, -26.0, 44.0, -44.0];
/// Where a detour runs, in lanes from one end of its arrow.
const DETOUR_OFFSETS: [f32; 3] = [0.5, 0.68, 0.32];
/// The length of each of its bends along the axis.
const DETOUR_BEND_PX: f32 = 26.0;

pub(crate) struct Router<'a> {
    pub(crate) lane_spacing: f32,
    /// The factor on the price of a curve. With room to spare, moving the arrow's end is better.
    pub(crate) height_price: f32,
    /// The number of foreign marks that a path comes too close to.
    pub(crate) count_touched: &'a dyn Fn(&[Point]) -> usize,
}

impl Router<'_> {
    /// The cheapest path with its cost. It includes both ends.
    pub(crate) fn route(&self, from: Point, to: Point) -> (f32, Vec<Point>) {
        let mut best = (f32::MAX, Vec::new());
        // A path costs at least its price, so it is built and tested only if it could win.
        let mut consider = |price: f32, path: &dyn Fn() -> Vec<Point>| {
            if price < best.0 {
                let path = path();
                let cost = price + COLLISION_COST * (self.count_touched)(&path) as f32;
                if cost < best.0 {
                    best = (cost, path);
                }
            }
        };

        // A message to the sender's own lane needs a loop to be visible.
        if (to.0 - from.0).abs() < 1.0 {
            for width in LOOP_WIDTHS {
                consider(0.0, &|| {
                    curve(from, (from.0 + width, from.1), (to.0 + width, to.1), to)
                });
            }
            return best;
        }

        // Try the straight line, then curves, and then detours if there is room for two bends.
        consider(0.0, &|| vec![from, to]);
        for (rank, shares) in CURVES.into_iter().enumerate() {
            let [first, second] = shares.map(|share| between(from, to, share));
            let price = CURVE_PRICE * self.height_price + 0.5 * rank as f32;
            consider(price, &|| curve(from, first, second, to));
        }
        if to.1 - from.1 > 2.0 * DETOUR_BEND_PX {
            let lane = self.lane_spacing.copysign(to.0 - from.0);
            for offset in DETOUR_OFFSETS {
                for x in [from.0 + offset * lane, to.0 - offset * lane] {
                    consider(DETOUR_PRICE * self.height_price, &|| detour(from, x, to));
                }
            }
        }
        best
    }
}

/// The point at these shares of the width and the height between two others.
fn between(from: Point, to: Point, shares: Point) -> Point {
    (lerp(from, to, shares.0).0, lerp(from, to, shares.1).1)
}

/// A cubic Bézier curve as a line through some of its points.
fn curve(from: Point, first: Point, second: Point, to: Point) -> Vec<Point> {
    let length = distance(from, first) + distance(first, second) + distance(second, to);
    let pieces = (length / PIECE_PX).clamp(CURVE_PIECES.0, CURVE_PIECES.1) as usize;
    let point = |piece: usize| {
        let t = piece as f32 / pieces as f32;
        let middle = lerp(first, second, t);
        let start = lerp(lerp(from, first, t), middle, t);
        let end = lerp(middle, lerp(second, to, t), t);
        lerp(start, end, t)
    };
    (0..=pieces).map(point).collect()
}

/// A path that bends to `x`, runs along the axis there, and bends to its end.
fn detour(from: Point, x: f32, to: Point) -> Vec<Point> {
    let bend = |start: Point, corner: Point, end: Point| {
        curve(
            start,
            lerp(start, corner, 0.67),
            lerp(end, corner, 0.67),
            end,
        )
    };
    let mut path = bend(from, (x, from.1), (x, from.1 + DETOUR_BEND_PX));
    path.extend(bend((x, to.1 - DETOUR_BEND_PX), (x, to.1), to));
    path
}
