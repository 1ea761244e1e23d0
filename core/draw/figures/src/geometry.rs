//! Nodes, the lines between them, and places for their labels. Lengths are in pixels.

use lightcone_diagram::layout::painter;
use lightcone_diagram::layout::painter::FORBIDDEN;
pub use lightcone_diagram::scene::geometry::{direction, distance, distance_to_segment, lerp};
use lightcone_diagram::scene::{Point, Rect};

/// Sample points per quarter of the ring.
const SAMPLES_PER_QUARTER: usize = 48;
const SAMPLES: usize = 4 * SAMPLES_PER_QUARTER;
/// Gap between a node and the end of a message's path.
const MESSAGE_GAP_PX: f32 = 3.0;
/// Offset of messages to the right of their link.
const MESSAGE_OFFSET_PX: f32 = 4.5;
/// Width of the strip along a line that labels avoid.
const LINE_CLEARANCE_PX: f32 = 5.0;
/// Margin around a label.
const LABEL_MARGIN_PX: f32 = 1.0;

/// The box of a node, whose ends are round.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct NodeBox {
    /// The centre.
    pub centre: Point,
    /// Half the width and height.
    pub half_size: (f32, f32),
}

impl NodeBox {
    pub(crate) fn rect(&self) -> Rect {
        Rect::around(self.centre, 2.0 * self.half_size.0, 2.0 * self.half_size.1)
    }
}

/// Twice the area of a triangle. Its sign tells the side of the line `a`–`b` on which `p` lies.
pub(crate) fn signed_area(p: Point, a: Point, b: Point) -> f32 {
    (b.0 - a.0) * (p.1 - a.1) - (b.1 - a.1) * (p.0 - a.0)
}

pub fn is_left_of_line(p: Point, a: Point, b: Point) -> bool {
    signed_area(p, a, b) < 0.0
}

/// Points along a cubic Bézier curve, including both ends.
pub(crate) fn bezier([a, b, c, d]: [Point; 4], segment_count: u8) -> Vec<Point> {
    let point = |step: u8| {
        let t = f32::from(step) / f32::from(segment_count);
        let middle = lerp(b, c, t);
        let first = lerp(lerp(a, b, t), middle, t);
        let second = lerp(middle, lerp(c, d, t), t);
        lerp(first, second, t)
    };
    (0..=segment_count).map(point).collect()
}

/// One of [`SAMPLES`] points on the unit circle, clockwise from the top.
fn unit_circle_sample(index: usize) -> Point {
    // Rational parametrisation of a quarter circle.
    let t = (index % SAMPLES_PER_QUARTER) as f32 / SAMPLES_PER_QUARTER as f32;
    let denominator = 1.0 + t * t;
    let sin = 2.0 * t / denominator;
    let cos = (1.0 - t * t) / denominator;
    match index / SAMPLES_PER_QUARTER % 4 {
        0 => (sin, -cos),
        1 => (cos, sin),
        2 => (-sin, cos),
        _ => (-cos, -sin),
    }
}

/// Equally spaced points on an ellipse, clockwise from the top. Two points go left and right.
pub(crate) fn points_on_ellipse(count: usize, centre: Point, radii: Point) -> Vec<Point> {
    if count == 1 {
        return vec![centre];
    }

    // Two points go left and right, so they start three quarters of a turn from the top.
    let first = if count == 2 {
        3 * SAMPLES_PER_QUARTER
    } else {
        0
    };
    let point = |i: usize| {
        let (x, y) = unit_circle_sample(first + i);
        (centre.0 + x * radii.0, centre.1 + y * radii.1)
    };

    // Equal angles give unequal arcs on an ellipse, so measure the length along a polygon.
    let mut lengths = vec![0.0];
    for i in 1..=SAMPLES {
        lengths.push(lengths[i - 1] + distance(point(i - 1), point(i)));
    }

    // Interpolate each point between the two samples around its share of the length.
    let total = lengths[SAMPLES];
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
pub(crate) fn message_path(a: &NodeBox, b: &NodeBox) -> (Point, Point) {
    let total = distance(a.centre, b.centre).max(0.001);
    let (ux, uy) = direction(a.centre, b.centre);

    // The path starts and ends just outside the nodes, but neither end passes the middle.
    let inset = |node: &NodeBox| {
        let (half_width, radius) = node.half_size;
        let to_round_end = radius + (half_width - radius) * ux.abs();
        let to_flat_side = radius / uy.abs().max(0.001);
        to_round_end.min(to_flat_side) + MESSAGE_GAP_PX
    };
    let start = inset(a).min(total / 2.0);
    let end = inset(b).min(total / 2.0);

    // The offset keeps the paths in the two directions apart.
    let offset_x = -uy * MESSAGE_OFFSET_PX;
    let offset_y = ux * MESSAGE_OFFSET_PX;
    (
        (
            a.centre.0 + ux * start + offset_x,
            a.centre.1 + uy * start + offset_y,
        ),
        (
            b.centre.0 - ux * end + offset_x,
            b.centre.1 - uy * end + offset_y,
        ),
    )
}

/// Places labels so that they cover no process or other label.
pub(crate) struct LabelPlacer(painter::LabelPlacer);

impl LabelPlacer {
    pub(crate) fn new(boxes: &[NodeBox], (w, h): Point) -> LabelPlacer {
        let mut placer = painter::LabelPlacer::new(Rect {
            x: 0.0,
            y: 0.0,
            w,
            h,
        });
        for node in boxes {
            placer.reserve(node.rect());
        }
        LabelPlacer(placer)
    }

    /// Keeps labels off a line where possible.
    pub(crate) fn avoid_line(&mut self, a: Point, b: Point) {
        let steps = (distance(a, b) / LINE_CLEARANCE_PX).ceil().max(1.0);
        for step in 0..=steps as usize {
            let at = lerp(a, b, step as f32 / steps);
            self.0
                .add_area(Rect::around(at, LINE_CLEARANCE_PX, LINE_CLEARANCE_PX), 1.0);
        }
    }

    /// Reserves the first candidate centre where a slanted text fits. The text is approximated by a
    /// row of small squares, because the placer knows only upright rectangles.
    pub(crate) fn place_along(
        &mut self,
        (w, h): Point,
        (dx, dy): Point,
        candidates: &[Point],
    ) -> Option<Point> {
        let squares = |(x, y): Point| {
            let offsets = (0..=w as usize).step_by(3).map(|px| px as f32 - w / 2.0);
            offsets.map(move |px| Rect::around((x + dx * px, y + dy * px), 0.7 * h, 0.7 * h))
        };
        let is_free = |square: Rect| self.0.cover(&square) < FORBIDDEN;
        let centre = *candidates.iter().find(|at| squares(**at).all(is_free))?;
        for square in squares(centre) {
            self.0.reserve(square);
        }
        Some(centre)
    }

    /// Takes the first candidate centre where a box fits.
    pub(crate) fn place_box(
        &mut self,
        (w, h): Point,
        candidates: impl IntoIterator<Item = Point>,
    ) -> Option<Point> {
        let centres = Vec::from_iter(candidates);
        let rect = |at: &Point| Rect::around(*at, w, h).padded(LABEL_MARGIN_PX, LABEL_MARGIN_PX);
        let mut places = centres.iter().map(|at| (rect(at), 0.0));
        let (place, _) = self.0.cheapest(&mut places, FORBIDDEN)?;
        self.0.reserve(place);
        centres.into_iter().find(|at| rect(at) == place)
    }
}

/// The centre of a box that lies just to the right of a line, at a fraction of its length.
pub(crate) fn beside_line(from: Point, to: Point, fraction: f32, (width, height): Point) -> Point {
    let (x, y) = lerp(from, to, fraction);
    let (dx, dy) = direction(from, to);
    let reach = (dy.abs() * width + dx.abs() * height) / 2.0 + 4.0;
    (x - dy * reach, y + dx * reach)
}
