//! Finds the parts of a picture that differ from the previous one.
//!
//! During playback, that is mostly a strip at the cursor. A live diagram also scrolls. Its finished
//! part then stays as it is, so the page moves those pixels and paints only the two ends.

use crate::scene::geometry::Orientation;
use crate::scene::text::text_width;
use crate::scene::{Point, Rect, Scene, SceneItem, Shape, TextAnchor};

/// How many removed items in a row are recognised as such. With more, the area is only larger than
/// necessary.
const LOOKAHEAD: usize = 24;
/// Covers anti-aliasing, hatch lines and the halo of a text.
const MARGIN_PX: f32 = 3.0;
/// Positions that differ by less are rounding errors.
const TOLERANCE_PX: f32 = 0.002;
/// The width of the strips across the time axis in which damage is collected.
const STRIP_PX: f32 = 8.0;
/// How much wider than ours a browser's own font may be, which it uses until ours has arrived.
const FALLBACK_FONT_FACTOR: f32 = 1.3;

fn union(a: Rect, b: Rect) -> Rect {
    let (x, y) = (a.x.min(b.x), a.y.min(b.y));
    Rect {
        x,
        y,
        w: a.right().max(b.right()) - x,
        h: a.bottom().max(b.bottom()) - y,
    }
}

fn around_points(points: &[Point], width: f32) -> Rect {
    points
        .iter()
        .map(|point| Rect::around(*point, width, width))
        .reduce(union)
        .unwrap_or_default()
}

impl Shape {
    /// A rectangle outside which the shape paints nothing, if lines have round joins.
    pub fn painted_bounds(&self) -> Rect {
        let bounds = match self {
            Shape::Line {
                from, to, width, ..
            } => around_points(&[*from, *to], *width),
            Shape::Fill(r) | Shape::Hatched(r) => {
                around_points(&[(r.x, r.y), (r.right(), r.bottom())], 0.0)
            }
            Shape::Polygon(points) => around_points(points, 0.0),
            Shape::Outline { points, width } | Shape::Path { points, width } => {
                around_points(points, *width)
            }
            Shape::Disc { at, r } => around_points(&[*at], 2.0 * r),
            Shape::Ring { at, r, width, .. } => around_points(&[*at], 2.0 * r + width),
            Shape::Text {
                at,
                size,
                anchor,
                text,
                along,
                bold,
                ..
            } => {
                // Our font may lack other characters, so those get one em for each byte.
                let w = if text.is_ascii() {
                    FALLBACK_FONT_FACTOR * text_width(text, *size, *bold)
                } else {
                    size * text.len() as f32
                };
                let h = 3.0 * size;
                match (along, anchor) {
                    (Some(_), _) => around_points(&[*at], 2.0 * w + h),
                    (None, TextAnchor::Start) => Rect::around((at.0 + w / 2.0, at.1), w, h),
                    (None, TextAnchor::Middle) => Rect::around(*at, w, h),
                    (None, TextAnchor::End) => Rect::around((at.0 - w / 2.0, at.1), w, h),
                }
            }
        };
        bounds.padded(MARGIN_PX, MARGIN_PX)
    }
}

/// How to turn a canvas that shows one scene into the next.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Repaint {
    /// What to move first.
    pub scroll: Option<Scroll>,
    /// The areas to paint after that. They do not overlap.
    pub areas: Vec<Rect>,
}

/// A move of the pixels between two vertical edges, which stay where they are.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Scroll {
    pub left: f32,
    pub right: f32,
    /// Negative if the picture moves to the left.
    pub distance_px: f32,
}

impl Repaint {
    /// `scale` is the device's pixels per pixel of the scene.
    pub fn between(earlier: &Scene, scene: &Scene, scale: f32) -> Repaint {
        if !has_same_frame(earlier, scene) {
            return Repaint {
                scroll: None,
                areas: vec![whole(scene)],
            };
        }
        let scroll = Scroll::between(earlier, scene, scale);
        let turned = |rect: Rect| scene.orientation.rect_time_first(rect);
        let all = turned(whole(scene));
        let mut is_damaged = vec![false; (all.w / STRIP_PX) as usize + 1];
        let mut add = |rect: Rect| {
            let rect = turned(rect);
            let first = (rect.x / STRIP_PX) as usize;
            let end = (rect.right() / STRIP_PX).ceil() as usize;
            for strip in is_damaged.iter_mut().take(end).skip(first) {
                *strip = true;
            }
        };
        if let Some(Scroll {
            left,
            right,
            distance_px,
        }) = scroll
        {
            // Nothing moves into one of these, and the clip may cut a pixel at either.
            for edge in [left, right] {
                add(Rect::around(
                    (edge, 0.0),
                    2.0 * (distance_px.abs() + 1.0),
                    0.0,
                ));
            }
        }
        find_differences(earlier, scene, scroll, &mut add);

        let mut areas = Vec::new();
        let mut x = 0.0;
        for strips in is_damaged.chunk_by(|a, b| a == b) {
            let w = STRIP_PX * strips.len() as f32;
            if strips[0] {
                areas.push(turned(Rect { x, w, ..all }));
            }
            x += w;
        }
        Repaint { scroll, areas }
    }
}

impl Scroll {
    /// `None` unless the events have moved along a horizontal axis by whole pixels of the device.
    fn between(earlier: &Scene, scene: &Scene, scale: f32) -> Option<Scroll> {
        let clip = scene.clip?;
        let event = scene.events.get(scene.events.len() / 2)?;
        let before = earlier.events.iter().find(|other| other.id == event.id)?;
        let distance_px = ((event.at.0 - before.at.0) * scale).round() / scale;
        let is_scroll = scene.orientation == Orientation::Right
            && distance_px != 0.0
            && distance_px.abs() < clip.w / 2.0
            && is_near(before.at, distance_px, event.at);
        is_scroll.then_some(Scroll {
            left: clip.x,
            right: clip.right(),
            distance_px,
        })
    }

    /// How far it moves an item's pixels; `None` if it tears the item apart.
    fn distance_of(self, item: &SceneItem) -> Option<f32> {
        if item.clipped {
            return Some(self.distance_px);
        }
        let bounds = item.shape.painted_bounds();
        if bounds.right() <= self.left || self.right <= bounds.x {
            return Some(0.0);
        }
        let reach = bounds.padded(self.distance_px.abs(), 0.0);
        (self.left <= reach.x && reach.right() <= self.right).then_some(self.distance_px)
    }
}

impl Scene {
    /// The area to paint again on a canvas that shows `earlier`; `None` if it already shows this
    /// scene.
    pub fn damage_since(&self, earlier: &Scene) -> Option<Rect> {
        if !has_same_frame(earlier, self) {
            return Some(whole(self));
        }
        let mut damage: Option<Rect> = None;
        find_differences(earlier, self, None, &mut |rect| {
            damage = Some(damage.map_or(rect, |damage| union(damage, rect)));
        });
        damage
    }
}

fn whole(scene: &Scene) -> Rect {
    Rect {
        x: 0.0,
        y: 0.0,
        w: scene.width,
        h: scene.height,
    }
}

fn has_same_frame(a: &Scene, b: &Scene) -> bool {
    (a.width, a.height, a.clip, a.orientation) == (b.width, b.height, b.clip, b.orientation)
}

/// An item of the earlier scene, with how far its pixels have moved since.
struct Moved<'a> {
    item: &'a SceneItem,
    distance_px: f32,
    orientation: Orientation,
}

/// Reports areas outside which the two scenes look the same, once the earlier one has scrolled.
fn find_differences(
    earlier: &Scene,
    scene: &Scene,
    scroll: Option<Scroll>,
    add: &mut dyn FnMut(Rect),
) {
    let mut olds = Vec::with_capacity(earlier.items.len());
    for item in &earlier.items {
        match scroll.map_or(Some(0.0), |scroll| scroll.distance_of(item)) {
            Some(distance_px) => olds.push(Moved {
                item,
                distance_px,
                orientation: scene.orientation,
            }),
            None => {
                let reach_px = scroll.map_or(0.0, |scroll| scroll.distance_px.abs());
                add(item.shape.painted_bounds().padded(reach_px, 0.0));
            }
        }
    }

    // Matching in order keeps track of which item lies on top.
    let mut rest = &olds[..];
    for item in &scene.items {
        let next = &rest[..rest.len().min(LOOKAHEAD)];
        let same = next.iter().position(|old| old.looks_like(item));
        let Some(found) = same.or_else(|| next.iter().position(|old| old.stretches_to(item)))
        else {
            add(item.shape.painted_bounds());
            continue;
        };
        for removed in &rest[..found] {
            add(removed.bounds());
        }
        if same.is_none() {
            rest[found].add_stretched_ends(item, add);
        }
        rest = &rest[found + 1..];
    }
    for removed in rest {
        add(removed.bounds());
    }
}

impl Moved<'_> {
    fn bounds(&self) -> Rect {
        let bounds = self.item.shape.painted_bounds();
        Rect {
            x: bounds.x + self.distance_px,
            ..bounds
        }
    }

    fn has_style_of(&self, new: &SceneItem) -> bool {
        let old = self.item;
        (old.ink, old.alpha, old.clipped) == (new.ink, new.alpha, new.clipped)
            && std::mem::discriminant(&old.shape) == std::mem::discriminant(&new.shape)
    }

    fn looks_like(&self, new: &SceneItem) -> bool {
        if !self.has_style_of(new) {
            return false;
        }
        let near = |old: &Point, new: &Point| is_near(*old, self.distance_px, *new);
        let all_near = |old: &[Point], new: &[Point]| {
            old.len() == new.len() && old.iter().zip(new).all(|(old, new)| near(old, new))
        };
        match (&self.item.shape, &new.shape) {
            (
                Shape::Line {
                    from,
                    to,
                    width,
                    dash,
                },
                Shape::Line {
                    from: new_from,
                    to: new_to,
                    width: new_width,
                    dash: new_dash,
                },
            ) => near(from, new_from) && near(to, new_to) && (width, dash) == (new_width, new_dash),
            (Shape::Fill(old), Shape::Fill(new)) => all_near(&corners(old), &corners(new)),
            // The lines of a hatching are aligned to the canvas, so it cannot move.
            (Shape::Hatched(old), Shape::Hatched(new)) => self.distance_px == 0.0 && old == new,
            (Shape::Polygon(old), Shape::Polygon(new)) => all_near(old, new),
            (
                Shape::Outline { points, width },
                Shape::Outline {
                    points: new_points,
                    width: new_width,
                },
            )
            | (
                Shape::Path { points, width },
                Shape::Path {
                    points: new_points,
                    width: new_width,
                },
            ) => width == new_width && all_near(points, new_points),
            (Shape::Disc { at, .. }, Shape::Disc { at: new_at, .. })
            | (Shape::Ring { at, .. }, Shape::Ring { at: new_at, .. })
            | (Shape::Text { at, .. }, Shape::Text { at: new_at, .. }) => {
                near(at, new_at) && placed_at(&self.item.shape, *new_at) == new.shape
            }
            _ => false,
        }
    }

    /// Whether only the corners of a band, a lane or the veil have moved along the time axis.
    fn stretches_to(&self, new: &SceneItem) -> bool {
        if !self.has_style_of(new) {
            return false;
        }
        let (Some((old, old_width)), Some((new, new_width))) = (
            self.stretchable_outline(&self.item.shape),
            self.stretchable_outline(&new.shape),
        ) else {
            return false;
        };
        old_width == new_width
            && old.len() == new.len()
            && old.iter().zip(&new).all(|(old, new)| old.1 == new.1)
    }

    /// Between its ends, a stretched shape looks as before.
    fn add_stretched_ends(&self, new: &SceneItem, add: &mut dyn FnMut(Rect)) {
        let (Some((old, width)), Some((new, _))) = (
            self.stretchable_outline(&self.item.shape),
            self.stretchable_outline(&new.shape),
        ) else {
            return;
        };
        let old = Vec::from_iter(old.iter().map(|(x, y)| (x + self.distance_px, *y)));
        let mut add_points = |points: &[Point]| {
            let area = around_points(points, width).padded(MARGIN_PX, MARGIN_PX);
            add(self.orientation.rect_time_first(area));
        };
        for i in 0..old.len() {
            let next = (i + 1) % old.len();
            let has_moved = |i: usize| !is_near(old[i], 0.0, new[i]);
            let is_level = old[i].1 == old[next].1;
            if !is_level && (has_moved(i) || has_moved(next)) {
                add_points(&[old[i], new[i], old[next], new[next]]);
            } else if has_moved(i) {
                add_points(&[old[i], new[i]]);
            }
        }
    }

    /// The corners, each with its time first, and the line width of a shape that is filled evenly.
    fn stretchable_outline(&self, shape: &Shape) -> Option<(Vec<Point>, f32)> {
        let turned = |point: &Point| self.orientation.time_first(*point);
        let (points, width) = match shape {
            Shape::Line {
                from,
                to,
                width,
                dash: None,
            } if turned(from).1 == turned(to).1 => (&[*from, *to][..], *width),
            Shape::Fill(rect) => (&corners(rect)[..], 0.0),
            Shape::Polygon(points) => (&points[..], 0.0),
            _ => return None,
        };
        Some((points.iter().map(turned).collect(), width))
    }
}

/// Whether a point is at `new` after moving sideways.
fn is_near(old: Point, distance_px: f32, new: Point) -> bool {
    (old.0 + distance_px - new.0).abs() < TOLERANCE_PX && (old.1 - new.1).abs() < TOLERANCE_PX
}

fn corners(r: &Rect) -> [Point; 4] {
    [
        (r.x, r.y),
        (r.right(), r.y),
        (r.right(), r.bottom()),
        (r.x, r.bottom()),
    ]
}

/// A disc, a ring or a text at another place.
fn placed_at(shape: &Shape, place: Point) -> Shape {
    let mut shape = shape.clone();
    if let Shape::Disc { at, .. } | Shape::Ring { at, .. } | Shape::Text { at, .. } = &mut shape {
        *at = place;
    }
    shape
}
