//! Nodes, the lines between them, and places for their labels. Lengths are in pixels.

use lightcone_diagram::scene::{Point, Rect};

/// Sample points per quarter of the ring.
const SAMPLES_PER_QUARTER: usize = 48;
/// Offset of messages to the right of their link.
const MESSAGE_OFFSET_PX: f32 = 4.5;
/// Width of the strip along a line that labels avoid.
const LINE_CLEARANCE_PX: f32 = 5.0;
/// Margin around a label.
const LABEL_MARGIN_PX: f32 = 1.0;

/// The box of a node, whose ends are round.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NodeBox {
    /// The centre.
    pub centre: Point,
    /// Half the width and height.
    pub half_size: (f32, f32),
}

impl NodeBox {
    pub fn rect(&self) -> Rect {
        Rect {
            x: self.centre.0 - self.half_size.0,
            y: self.centre.1 - self.half_size.1,
            w: 2.0 * self.half_size.0,
            h: 2.0 * self.half_size.1,
        }
    }

    pub fn contains(&self, p: Point) -> bool {
        (p.0 - self.centre.0).abs() <= self.half_size.0
            && (p.1 - self.centre.1).abs() <= self.half_size.1
    }
}

pub fn distance(a: Point, b: Point) -> f32 {
    ((a.0 - b.0).powi(2) + (a.1 - b.1).powi(2)).sqrt()
}

/// Linear interpolation.
pub fn lerp(a: Point, b: Point, fraction: f32) -> Point {
    (a.0 + (b.0 - a.0) * fraction, a.1 + (b.1 - a.1) * fraction)
}

/// Distance from a point to a line segment.
pub fn distance_to_segment(p: Point, a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    let square = (dx * dx + dy * dy).max(0.001);
    let fraction = (((p.0 - a.0) * dx + (p.1 - a.1) * dy) / square).clamp(0.0, 1.0);
    distance(p, lerp(a, b, fraction))
}

pub fn is_left_of_line(p: Point, a: Point, b: Point) -> bool {
    (b.0 - a.0) * (p.1 - a.1) - (b.1 - a.1) * (p.0 - a.0) < 0.0
}

/// Equally spaced points on an ellipse, clockwise from the top. Two points go left and right.
pub(crate) fn points_on_ellipse(count: usize, centre: Point, radii: Point) -> Vec<Point> {
    if count == 1 {
        return vec![centre];
    }
    // Rational parametrisation of a quarter circle.
    let quarter = |i: usize| {
        let t = i as f32 / SAMPLES_PER_QUARTER as f32;
        let d = 1.0 + t * t;
        (2.0 * t / d, (1.0 - t * t) / d)
    };
    let unit = |i: usize| {
        let (s, c) = quarter(i % SAMPLES_PER_QUARTER);
        match i / SAMPLES_PER_QUARTER % 4 {
            0 => (s, -c),
            1 => (c, s),
            2 => (-s, c),
            _ => (-c, -s),
        }
    };
    let first = if count == 2 {
        3 * SAMPLES_PER_QUARTER
    } else {
        0
    };
    let point = |i: usize| {
        let (x, y) = unit(first + i);
        (centre.0 + x * radii.0, centre.1 + y * radii.1)
    };
    let mut lengths = vec![0.0];
    for i in 1..=4 * SAMPLES_PER_QUARTER {
        lengths.push(lengths[i - 1] + distance(point(i - 1), point(i)));
    }
    let total = lengths[4 * SAMPLES_PER_QUARTER];
    let place = |k: usize| {
        let goal = total * k as f32 / count as f32;
        let after = lengths.partition_point(|&length| length < goal).max(1);
        let fraction =
            (goal - lengths[after - 1]) / (lengths[after] - lengths[after - 1]).max(0.001);
        lerp(point(after - 1), point(after), fraction)
    };
    (0..count).map(place).collect()
}

/// The path of messages from `a` to `b`, offset to the right.
pub fn message_path(a: &NodeBox, b: &NodeBox) -> (Point, Point) {
    let total = distance(a.centre, b.centre).max(0.001);
    let (ux, uy) = direction(a.centre, b.centre);
    let edge = |node: &NodeBox| {
        let (half_width, radius) = node.half_size;
        (radius + (half_width - radius) * ux.abs()).min(radius / uy.abs().max(0.001)) + 3.0
    };
    let (start, end) = (edge(a).min(total / 2.0), edge(b).min(total / 2.0));
    let (sx, sy) = (-uy * MESSAGE_OFFSET_PX, ux * MESSAGE_OFFSET_PX);
    (
        (a.centre.0 + ux * start + sx, a.centre.1 + uy * start + sy),
        (b.centre.0 - ux * end + sx, b.centre.1 - uy * end + sy),
    )
}

/// Places labels so that they cover no process or other label.
pub(crate) struct LabelPlacer {
    occupied: Vec<Rect>,
    /// Covered only as a last resort.
    lines: Vec<Rect>,
    size: Point,
}

impl LabelPlacer {
    pub(crate) fn new(boxes: &[NodeBox], size: Point) -> LabelPlacer {
        LabelPlacer {
            occupied: boxes.iter().map(NodeBox::rect).collect(),
            lines: Vec::new(),
            size,
        }
    }

    /// Keeps labels off a line where possible.
    pub(crate) fn avoid_line(&mut self, a: Point, b: Point) {
        let steps = (distance(a, b) / LINE_CLEARANCE_PX).ceil().max(1.0);
        let part = |i: usize| {
            let (x, y) = lerp(a, b, i as f32 / steps);
            Rect {
                x: x - LINE_CLEARANCE_PX / 2.0,
                y: y - LINE_CLEARANCE_PX / 2.0,
                w: LINE_CLEARANCE_PX,
                h: LINE_CLEARANCE_PX,
            }
        };
        self.lines.extend((0..=steps as usize).map(part));
    }

    /// Takes the first candidate centre where a box fits.
    pub(crate) fn place_box(
        &mut self,
        (w, h): Point,
        candidates: impl IntoIterator<Item = Point>,
    ) -> Option<Point> {
        let candidates: Vec<Point> = candidates.into_iter().collect();
        let rect = |(x, y): Point| Rect {
            x: x - w / 2.0 - LABEL_MARGIN_PX,
            y: y - h / 2.0 - LABEL_MARGIN_PX,
            w: w + 2.0 * LABEL_MARGIN_PX,
            h: h + 2.0 * LABEL_MARGIN_PX,
        };
        let inside = |r: &Rect| {
            r.x >= 0.0 && r.y >= 0.0 && r.x + r.w <= self.size.0 && r.y + r.h <= self.size.1
        };
        let free = |p: &&Point| {
            inside(&rect(**p)) && !self.occupied.iter().any(|t| t.overlaps(&rect(**p)))
        };
        let clear = |p: &&Point| !self.lines.iter().any(|l| l.overlaps(&rect(**p)));
        let found = candidates
            .iter()
            .filter(free)
            .find(clear)
            .or_else(|| candidates.iter().find(free))
            .copied()?;
        self.occupied.push(rect(found));
        Some(found)
    }
}

/// The unit vector from one point to another.
pub(crate) fn direction(from: Point, to: Point) -> Point {
    let length = distance(from, to).max(0.001);
    ((to.0 - from.0) / length, (to.1 - from.1) / length)
}

/// The centre of a box that stands just to the right of a line, at a fraction of its length.
pub(crate) fn beside_line(from: Point, to: Point, fraction: f32, (width, height): Point) -> Point {
    let ((x, y), (dx, dy)) = (lerp(from, to, fraction), direction(from, to));
    let reach = (dy.abs() * width + dx.abs() * height) / 2.0 + 4.0;
    (x - dy * reach, y + dx * reach)
}
