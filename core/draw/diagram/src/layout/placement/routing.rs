//! Finds a way for an arrow that touches no marks except those at its ends: a straight line, or
//! else one gentle curve.

use crate::scene::Point;
use crate::scene::geometry::{distance, lerp};

/// The free room between an arrow and a foreign mark.
pub(super) const CLEARANCE: f32 = 3.0;
/// How far the control point of a curve lies from the middle of its arrow, as a share of the arrow's
/// width and height. Below a half, the arrow never turns back.
const BULGES: [f32; 6] = [0.14, -0.14, 0.24, -0.24, 0.36, -0.36];
/// A curve has a piece for about each stretch of this length, within these limits. Fewer would show
/// their corners, and more would slow down the search.
const PIECE_PX: f32 = 16.0;
const CURVE_PIECES: (f32, f32) = (6.0, 16.0);
/// The factors by which a loop may swing out further, or to the other side.
const SWINGS: [f32; 4] = [1.0, -1.0, 1.7, -1.7];

/// The path that touches the fewest marks, with both its ends. `count_touched` gives the number of
/// foreign marks that a path comes too close to.
pub(super) fn route(
    from: Point,
    to: Point,
    count_touched: &dyn Fn(&[Point]) -> usize,
) -> Vec<Point> {
    let curves = BULGES.into_iter().map(|bulge| {
        let control = (lerp(from, to, 0.5 + bulge).0, lerp(from, to, 0.5 - bulge).1);
        curve(from, control, to)
    });
    clearest(
        &mut std::iter::once(vec![from, to]).chain(curves),
        count_touched,
    )
}

/// The same for a message to the sender's own lane, which needs a loop to be visible.
pub(super) fn route_loop(
    from: Point,
    to: Point,
    swing: f32,
    count_touched: &dyn Fn(&[Point]) -> usize,
) -> Vec<Point> {
    let control = |factor: f32| (f32::midpoint(from.0, to.0), from.1 + factor * swing);
    let mut loops = SWINGS
        .into_iter()
        .map(|factor| curve(from, control(factor), to));
    clearest(&mut loops, count_touched)
}

fn clearest(
    paths: &mut dyn Iterator<Item = Vec<Point>>,
    count_touched: &dyn Fn(&[Point]) -> usize,
) -> Vec<Point> {
    let mut best = (usize::MAX, Vec::new());
    while best.0 > 0
        && let Some(path) = paths.next()
    {
        let count = count_touched(&path);
        if count < best.0 {
            best = (count, path);
        }
    }
    best.1
}

/// A quadratic Bézier curve as a line through some of its points.
fn curve(from: Point, control: Point, to: Point) -> Vec<Point> {
    let length = distance(from, control) + distance(control, to);
    let pieces = (length / PIECE_PX).clamp(CURVE_PIECES.0, CURVE_PIECES.1) as usize;
    let point = |piece: usize| {
        let t = piece as f32 / pieces as f32;
        lerp(lerp(from, control, t), lerp(control, to, t), t)
    };
    (0..=pieces).map(point).collect()
}
