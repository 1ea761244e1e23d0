//! A distinct shape for each kind of event, recognisable without colour.
//!
//! No mark at the end of a message is a triangle, which would look like a second arrowhead.

use crate::scene::geometry::{direction, distance, lerp};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, Shape};
use lightcone_trace::RecordKind;

/// A quarter of a circle of radius 1, clockwise from its top.
const QUARTER: [Point; 5] = [
    (0.0, -1.0),
    (0.383, -0.924),
    (0.707, -0.707),
    (0.924, -0.383),
    (1.0, 0.0),
];

/// The shapes of a mark, each with its colour if that is not the mark's own.
pub fn mark_shapes(kind: RecordKind, at: Point, r: f32) -> Vec<(Shape, Option<ColourRole>)> {
    let (x, y) = at;
    let own = |shape| (shape, None);
    let line = |from, to, width| Shape::Line {
        from,
        to,
        width,
        dash: None,
    };
    let diamond = || {
        Shape::Polygon(vec![
            (x, y - r * 1.3),
            (x + r * 1.3, y),
            (x, y + r * 1.3),
            (x - r * 1.3, y),
        ])
    };

    match kind {
        RecordKind::Send => vec![own(Shape::Disc { at, r })],
        RecordKind::Receive => vec![own(Shape::Ring {
            at,
            r: r - 0.6,
            width: 1.5,
            filled: true,
        })],
        RecordKind::Local => vec![own(diamond())],
        RecordKind::Timeout => vec![
            own(diamond()),
            (Shape::Disc { at, r: r * 0.35 }, Some(ColourRole::Paper)),
        ],
        RecordKind::Deliver => vec![own(rounded_rect(
            Rect::around(at, 2.2 * r, 2.2 * r),
            r / 2.0,
        ))],
        RecordKind::Request | RecordKind::Reply => {
            // A flag on a pole: hollow for a request, and filled for a reply.
            let left = x - r * 0.7;
            let right = x + r * 0.9;
            let top = y - r * 1.2;
            let points = vec![(left, top), (right, top), (right, y), (left, y)];
            let flag = if kind == RecordKind::Reply {
                Shape::Polygon(points)
            } else {
                Shape::Outline { points, width: 1.2 }
            };
            vec![own(line((left, top), (left, y + r * 1.2), 1.2)), own(flag)]
        }
        RecordKind::State => vec![own(Shape::Outline {
            points: square(at, r * 0.65),
            width: 1.3,
        })],
        RecordKind::Persist => vec![own(Shape::Polygon(square(at, r * 0.6)))],
        RecordKind::Crash => cross(at, r * 1.25, 2.6)
            .map(|stroke| (stroke, Some(ColourRole::Bad)))
            .to_vec(),
        RecordKind::Restart => {
            vec![
                own(Shape::Ring {
                    at,
                    r: r * 1.1,
                    width: 1.6,
                    filled: true,
                }),
                own(Shape::Disc { at, r: r * 0.5 }),
            ]
        }
        // The "pause" and "play" symbols of a media player.
        RecordKind::Pause => {
            let bar = |x: f32| own(line((x, y - r * 1.1), (x, y + r * 1.1), 2.2));
            vec![bar(x - r * 0.5), bar(x + r * 0.5)]
        }
        RecordKind::Resume => {
            vec![own(Shape::Outline {
                points: vec![(x - r * 0.7, y - r), (x + r, y), (x - r * 0.7, y + r)],
                width: 1.5,
            })]
        }
        RecordKind::Link => vec![own(Shape::Disc { at, r: r * 0.45 })],
        RecordKind::Boot => vec![own(line((x, y - r), (x, y + r), 2.0))],
        _ => Vec::new(),
    }
}

fn square(centre: Point, r: f32) -> Vec<Point> {
    let (x, y) = centre;
    vec![
        (x - r, y - r),
        (x + r, y - r),
        (x + r, y + r),
        (x - r, y + r),
    ]
}

/// The two strokes of a cross that reaches `r` pixels from its centre.
pub fn cross(centre: Point, r: f32, width: f32) -> [Shape; 2] {
    let (x, y) = centre;
    [r, -r].map(|rise| Shape::Line {
        from: (x - r, y - rise),
        to: (x + r, y + rise),
        width,
        dash: None,
    })
}

/// A filled rectangle with round corners. It is a polygon, so that every output format draws it
/// alike.
pub fn rounded_rect(rect: Rect, radius: f32) -> Shape {
    let r = radius.min(rect.w / 2.0).min(rect.h / 2.0);
    let Rect { x, y, w, h } = rect.padded(-r, -r);
    let mut points = Vec::with_capacity(4 * QUARTER.len());
    let mut arc = QUARTER;
    for centre in [(x + w, y), (x + w, y + h), (x, y + h), (x, y)] {
        points.extend(arc.map(|(dx, dy)| (centre.0 + r * dx, centre.1 + r * dy)));
        arc = arc.map(|(dx, dy)| (-dy, dx));
    }
    Shape::Polygon(points)
}

/// An arrowhead pointing from `from` to `tip`.
pub fn arrowhead(from: Point, tip: Point, size: f32) -> Shape {
    let (ux, uy) = direction(from, tip);
    let base = (tip.0 - ux * size, tip.1 - uy * size);
    let half = size * 0.42;
    Shape::Polygon(vec![
        tip,
        (base.0 - uy * half, base.1 + ux * half),
        (base.0 + uy * half, base.1 - ux * half),
    ])
}

/// The point `pixels` before the end of a line.
pub fn point_before_end(from: Point, to: Point, pixels: f32) -> Point {
    let length = distance(from, to);
    if length <= pixels {
        return from;
    }
    lerp(from, to, (length - pixels) / length)
}

/// A closed path around a rectangle with round corners.
pub fn outline_points(rect: Rect, radius: f32) -> Vec<Point> {
    let Shape::Polygon(mut points) = rounded_rect(rect, radius) else {
        unreachable!("a rounded rectangle is a polygon")
    };
    points.push(points[0]);
    points
}
