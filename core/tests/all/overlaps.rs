//! Finds text that cannot be read in a scene. The tests of the page's model use this file too.

use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor};

/// Overlap allowed for rounding, in pixels.
const TOLERANCE: f32 = 0.6;

/// The bounding boxes of a text's letters.
pub(crate) fn text_boxes(item: &SceneItem) -> Vec<(Rect, &str)> {
    let Shape::Text {
        at,
        size,
        bold,
        anchor,
        text,
        along,
        ..
    } = &item.shape
    else {
        return Vec::new();
    };
    let w = text_width(text, *size, *bold);
    let x = match anchor {
        TextAnchor::Start => at.0,
        TextAnchor::Middle => at.0 - w / 2.0,
        TextAnchor::End => at.0 - w,
    };
    // From the height of a capital down to the tail of a comma.
    let up = size * 0.72;
    let down = size * 0.16;
    let Some((dx, dy)) = *along else {
        return vec![(
            inset_by_tolerance(Rect {
                x,
                y: at.1 - up,
                w,
                h: up + down,
            }),
            text,
        )];
    };
    // Approximate rotated text by small squares inside its letters, which avoids false overlaps.
    let count = (w / 4.0).ceil();
    let letter = |i: usize| {
        let off = (i as f32 + 0.5) * w / count - w / 2.0;
        let height = (up + down) * 0.6;
        let middle = (
            at.0 + dx * off + dy * size * 0.28,
            at.1 + dy * off - dx * size * 0.28,
        );
        Rect {
            x: middle.0 - height / 2.0,
            y: middle.1 - height / 2.0,
            w: height,
            h: height,
        }
    };
    (0..count as usize)
        .map(|i| (letter(i), text.as_str()))
        .collect()
}

fn inset_by_tolerance(r: Rect) -> Rect {
    Rect {
        x: r.x + TOLERANCE,
        y: r.y + TOLERANCE,
        w: r.w - 2.0 * TOLERANCE,
        h: r.h - 2.0 * TOLERANCE,
    }
}

/// Points one pixel apart on the outline of a mark or arrowhead. Empty for shapes that text may
/// cover.
fn outline_points(item: &SceneItem) -> Vec<Point> {
    if !item.clipped {
        return Vec::new();
    }
    let circle = |at: Point, r: f32| {
        let turn = |i: usize| (i as f32 / 24.0 * std::f32::consts::TAU).sin_cos();
        (0..24)
            .map(|i| (at.0 + r * turn(i).0, at.1 + r * turn(i).1))
            .chain([at])
            .collect()
    };
    match &item.shape {
        // Bands, partitions, chips and numbered discs have their text inside, and an invisible mark
        // covers nothing.
        _ if item.alpha == 0.0 => Vec::new(),
        Shape::Polygon(points) if points.len() > 4 || item.part.is_none() => Vec::new(),
        Shape::Polygon(points) | Shape::Outline { points, .. } => {
            let next = points.iter().cycle().skip(1);
            points
                .iter()
                .zip(next)
                .flat_map(|(a, b)| points_on_segment(*a, *b))
                .collect()
        }
        // Labels would jump about if they avoided the dots of messages in transit.
        Shape::Disc { .. } if matches!(item.part, Some(ShapeOwner::Arrow(_))) => Vec::new(),
        Shape::Disc { at, r } => circle(*at, *r),
        Shape::Ring {
            at,
            r,
            filled: true,
            ..
        } => circle(*at, *r),
        _ => Vec::new(),
    }
}

/// The corners of the points' bounding box.
pub(crate) fn bounding_box(points: &[Point]) -> (Point, Point) {
    let none = ((f32::MAX, f32::MAX), (f32::MIN, f32::MIN));
    points.iter().fold(none, |(min, max), p| {
        (
            (min.0.min(p.0), min.1.min(p.1)),
            (max.0.max(p.0), max.1.max(p.1)),
        )
    })
}

/// Whether a bounding box intersects `rect`. A cheap filter, since most marks are far from most
/// texts.
fn intersects(rect: &Rect, (min, max): (Point, Point)) -> bool {
    min.0 <= rect.x + rect.w && max.0 >= rect.x && min.1 <= rect.y + rect.h && max.1 >= rect.y
}

fn points_on_segment(a: Point, b: Point) -> Vec<Point> {
    let steps = ((a.0 - b.0).hypot(a.1 - b.1)).ceil().max(1.0);
    let at = |i: f32| (a.0 + (b.0 - a.0) * i / steps, a.1 + (b.1 - a.1) * i / steps);
    (0..=steps as usize).map(|i| at(i as f32)).collect()
}

/// Whether a shape is the circle around a step's number or a question mark.
fn is_badge_of(shape: &Shape, text: &Rect) -> bool {
    let (Shape::Disc { at, r } | Shape::Ring { at, r, .. }) = *shape else {
        return false;
    };
    let offset = (text.x + text.w / 2.0 - at.0).hypot(text.y + text.h / 2.0 - at.1);
    offset < 1.0 && 2.0 * r > text.w.hypot(text.h)
}

/// Describes all overlaps in a scene.
pub(crate) fn find_overlaps(scene: &Scene) -> Vec<String> {
    let texts: Vec<(Rect, &str)> = scene.items.iter().flat_map(text_boxes).collect();
    let mut found = Vec::new();
    for (i, (a, text)) in texts.iter().enumerate() {
        for (b, other) in &texts[i + 1..] {
            // The boxes of one rotated text may overlap each other.
            if a.overlaps(b) && !std::ptr::eq(*text, *other) {
                found.push(format!("“{text}” {a:?} lies on “{other}” {b:?}"));
            }
        }
        let outside = a.x < -1.0
            || a.y < -1.0
            || a.x + a.w > scene.width + 1.0
            || a.y + a.h > scene.height + 1.0;
        if outside {
            found.push(format!("“{text}” {a:?} is cut off"));
        }
    }
    for item in &scene.items {
        let outline = outline_points(item);
        let bounds = bounding_box(&outline);
        for (rect, text) in texts.iter().filter(|(rect, _)| intersects(rect, bounds)) {
            if !is_badge_of(&item.shape, rect)
                && let Some(point) = outline.iter().find(|point| rect.contains(**point))
            {
                found.push(format!(
                    "“{text}” {rect:?} lies on {:?} at {point:?}",
                    item.shape
                ));
            }
        }
    }
    found
}
