//! Finds a way for an arrow that touches no marks except those at its ends: a straight line, or
//! else one gentle curve.

use super::footprint::{Footprint, FootprintIndex};
use crate::scene::Point;
use crate::scene::geometry::{distance, lerp};

/// The free room between an arrow and a foreign mark.
pub(crate) const CLEARANCE: f32 = 3.0;
/// The price of touching a mark, in the pixels along the axis that avoiding it is worth.
pub(crate) const COLLISION_COST: f32 = 500.0;
/// How far the control point of a curve lies from the middle of its arrow, as a share of the arrow's
/// width and height. Below a half, the arrow never turns back.
const BULGES: [f32; 6] = [0.14, -0.14, 0.24, -0.24, 0.36, -0.36];
/// A curve has a piece for about each stretch of this length, within these limits. Fewer would show
/// their corners, and more would slow down the search.
const PIECE_PX: f32 = 16.0;
const CURVE_PIECES: (f32, f32) = (6.0, 16.0);
/// How far a message to the sender's own lane swings out.
const LOOP_WIDTHS: [f32; 4] = [39.0, -39.0, 66.0, -66.0];
/// What it adds for each loop inside it. Half of that is room for the inner loop's label.
const NESTING_PX: f32 = 90.0;

/// The cheapest path with its cost. It includes both ends. `count_touched` gives the number of
/// foreign marks that a path comes too close to.
pub(crate) fn route(
    from: Point,
    to: Point,
    curve_price: f32,
    count_touched: &dyn Fn(&[Point]) -> usize,
) -> (f32, Vec<Point>) {
    let straight = vec![from, to];
    let mut best = (COLLISION_COST * count_touched(&straight) as f32, straight);
    for bulge in BULGES {
        if best.0 <= curve_price {
            break;
        }
        let control = (lerp(from, to, 0.5 + bulge).0, lerp(from, to, 0.5 - bulge).1);
        let path = curve(from, control, to);
        let cost = curve_price + COLLISION_COST * count_touched(&path) as f32;
        if cost < best.0 {
            best = (cost, path);
        }
    }
    best
}

/// The inner points of an arrow among marks that cannot move. It has none if it is straight.
pub(crate) fn bends_around(
    marks: &FootprintIndex<Option<Point>>,
    from: Point,
    to: Point,
) -> Vec<Point> {
    let (_, path) = route(from, to, 1.0, &|path| {
        weigh_collisions(marks, path, from, to)
    });
    path[1..path.len() - 1].to_vec()
}

/// How bad it is that a path comes close to marks other than those at the arrow's ends. An event
/// counts twice, because it would seem to relay the message. An event is stored with its centre, and
/// a chip with `None`.
fn weigh_collisions(
    marks: &FootprintIndex<Option<Point>>,
    path: &[Point],
    from: Point,
    to: Point,
) -> usize {
    let touches = |is_event: bool| {
        path.windows(2).any(|piece| {
            let corridor = Footprint::of_segment(piece[0], piece[1], CLEARANCE);
            marks.any_overlapping(&corridor, |mark, at| match at {
                Some(at) => is_event && at != from && at != to,
                // A chip at the end of the arrow cannot be avoided.
                None => !is_event && mark.distance_to(from).min(mark.distance_to(to)) > CLEARANCE,
            })
        })
    };
    if touches(true) {
        2
    } else {
        usize::from(touches(false))
    }
}

/// Like [`route`], for a message to the sender's own lane while time runs down. It needs a loop to
/// be visible. `depth` is the number of other loops that end during it, and that it swings around.
pub(crate) fn route_loop(
    from: Point,
    to: Point,
    depth: usize,
    count_touched: &dyn Fn(&[Point]) -> usize,
) -> (f32, Vec<Point>) {
    let loops = LOOP_WIDTHS.map(|width| {
        let width = width + (depth as f32 * NESTING_PX).copysign(width);
        let path = curve(from, (from.0 + width, f32::midpoint(from.1, to.1)), to);
        (count_touched(&path), path)
    });
    let best = loops.into_iter().min_by_key(|(count, _)| *count);
    let (count, path) = best.unwrap_or_default();
    (COLLISION_COST * count as f32, path)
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
