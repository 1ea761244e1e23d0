//! Cuts a scene's shapes to its clip, so that several scenes can share a page.

use crate::scene::geometry::lerp;
use crate::scene::{Point, Rect, Scene, SceneItem, Shape};

impl Scene {
    /// The same picture without a clip. A text or a dot on the border stays whole.
    #[must_use]
    pub fn with_clip_applied(&self) -> Scene {
        let mut items = Vec::new();
        for item in &self.items {
            let shapes = match self.clip {
                Some(clip) if item.clipped => parts_within(item.shape.clone(), clip),
                _ => vec![item.shape.clone()],
            };
            items.extend(shapes.into_iter().map(|shape| SceneItem {
                alpha: item.alpha,
                ..SceneItem::new(shape, item.ink)
            }));
        }
        Scene {
            width: self.width,
            height: self.height,
            millimetres: self.millimetres,
            items,
            breaks: self.breaks.clone(),
            ..Scene::default()
        }
    }
}

pub(crate) fn parts_within(mut shape: Shape, clip: Rect) -> Vec<Shape> {
    let clamped = |(x, y): Point| {
        (
            x.clamp(clip.x, clip.right()),
            y.clamp(clip.y, clip.bottom()),
        )
    };
    let is_visible = match &mut shape {
        Shape::Line { from, to, .. } => segment_within(*from, *to, clip)
            .map(|ends| (*from, *to) = ends)
            .is_some(),
        Shape::Path { points, width } if !points.iter().all(|at| clip.contains(*at)) => {
            let segments = points
                .windows(2)
                .filter_map(|pair| segment_within(pair[0], pair[1], clip));
            return Vec::from_iter(segments.map(|(from, to)| Shape::Line {
                from,
                to,
                width: *width,
                dash: None,
            }));
        }
        Shape::Path { .. } => true,
        Shape::Fill(rect) | Shape::Hatched(rect) => {
            let (x, y) = clamped((rect.x, rect.y));
            let (right, bottom) = clamped((rect.right(), rect.bottom()));
            *rect = Rect {
                x,
                y,
                w: right - x,
                h: bottom - y,
            };
            rect.w > 0.0 && rect.h > 0.0
        }
        // These are convex, and either upright or tiny, so moving their corners is exact enough.
        Shape::Polygon(points) | Shape::Outline { points, .. } => {
            points.iter_mut().for_each(|at| *at = clamped(*at));
            points.iter().any(|at| at.0 != points[0].0)
                && points.iter().any(|at| at.1 != points[0].1)
        }
        Shape::Disc { at, .. } | Shape::Ring { at, .. } | Shape::Text { at, .. } => {
            clip.contains(*at)
        }
    };
    Vec::from_iter(is_visible.then_some(shape))
}

fn segment_within(from: Point, to: Point, clip: Rect) -> Option<(Point, Point)> {
    // The visible part, as shares of the way.
    let mut start = 0.0_f32;
    let mut end = 1.0_f32;
    for (a, b, low, high) in [
        (from.0, to.0, clip.x, clip.right()),
        (from.1, to.1, clip.y, clip.bottom()),
    ] {
        if a.max(b) < low || a.min(b) > high {
            return None;
        }
        if a != b {
            let [first, second] = [low, high].map(|border| (border - a) / (b - a));
            start = start.max(first.min(second));
            end = end.min(first.max(second));
        }
    }
    (start <= end).then(|| (lerp(from, to, start), lerp(from, to, end)))
}
