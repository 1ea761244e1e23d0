//! Points and lines, in pixels.

use crate::scene::{Point, Rect};

pub fn distance(a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    (dx * dx + dy * dy).sqrt()
}

/// Linear interpolation.
pub fn lerp(a: Point, b: Point, fraction: f32) -> Point {
    (a.0 + (b.0 - a.0) * fraction, a.1 + (b.1 - a.1) * fraction)
}

/// The unit vector from one point to another.
pub fn direction(from: Point, to: Point) -> Point {
    let length = distance(from, to).max(0.001);
    ((to.0 - from.0) / length, (to.1 - from.1) / length)
}

pub fn distance_to_segment(p: Point, a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    let square = (dx * dx + dy * dy).max(0.001);
    let fraction = ((p.0 - a.0) * dx + (p.1 - a.1) * dy) / square;
    distance(p, lerp(a, b, fraction.clamp(0.0, 1.0)))
}

pub fn centre(rect: Rect) -> Point {
    (rect.x + rect.w / 2.0, rect.y + rect.h / 2.0)
}

/// The point of a path at which `progress` has a value, clamped to the path's ends. `progress` must
/// not decrease along the path.
pub(crate) fn point_on_path(path: &[Point], value: f32, progress: impl Fn(Point) -> f32) -> Point {
    let next = path[1..].partition_point(|&point| progress(point) < value) + 1;
    let next = next.min(path.len() - 1);
    let [from, to] = [path[next - 1], path[next]];
    let fraction = (value - progress(from)) / (progress(to) - progress(from)).max(1e-6);
    lerp(from, to, fraction.clamp(0.0, 1.0))
}
