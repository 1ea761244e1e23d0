//! Finds the part of a picture that differs from the previous one. During playback, that is mostly
//! a strip at the cursor.

use crate::scene::{Point, Rect, Scene, SceneItem, Shape, TextAnchor};

/// How many removed items in a row are recognised as such. With more, the area is only larger than
/// necessary.
const LOOKAHEAD: usize = 24;
/// Covers anti-aliasing, hatch lines and the halo of a text.
const MARGIN_PX: f32 = 3.0;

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
                ..
            } => {
                // The browser may use another font, so this allows one em for each byte.
                let (w, h) = (size * text.len() as f32, 3.0 * size);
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

fn looks_same(a: &SceneItem, b: &SceneItem) -> bool {
    (a.ink, a.alpha, a.clipped, &a.shape) == (b.ink, b.alpha, b.clipped, &b.shape)
}

impl Scene {
    /// The area to paint again on a canvas that shows `earlier`; `None` if it already shows this
    /// scene.
    pub fn damage_since(&self, earlier: &Scene) -> Option<Rect> {
        let whole = Rect {
            x: 0.0,
            y: 0.0,
            w: self.width,
            h: self.height,
        };
        if (self.width, self.height, self.clip) != (earlier.width, earlier.height, earlier.clip) {
            return Some(whole);
        }
        let mut damage: Option<Rect> = None;
        let mut rest = &earlier.items[..];
        let add = |damage, items: &[SceneItem]| {
            items
                .iter()
                .map(|item| item.shape.painted_bounds())
                .chain(damage)
                .reduce(union)
        };
        // Matching in order keeps track of which item lies on top.
        for item in &self.items {
            match rest
                .iter()
                .take(LOOKAHEAD)
                .position(|old| looks_same(old, item))
            {
                Some(found) => (damage, rest) = (add(damage, &rest[..found]), &rest[found + 1..]),
                None => damage = add(damage, std::slice::from_ref(item)),
            }
            if damage.is_some_and(|damage| damage.w >= whole.w && damage.h >= whole.h / 2.0) {
                return Some(whole);
            }
        }
        add(damage, rest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::theme::ColourRole;

    fn discs(xs: &[f32]) -> Scene {
        let disc = |x: &f32| SceneItem {
            shape: Shape::Disc {
                at: (*x, 50.0),
                r: 2.0,
            },
            ink: ColourRole::Paper,
            alpha: 1.0,
            clipped: false,
            part: None,
        };
        Scene {
            width: 200.0,
            height: 100.0,
            items: xs.iter().map(disc).collect(),
            ..Scene::default()
        }
    }

    #[test]
    fn the_damage_covers_added_removed_and_reordered_items() {
        let span = |xs: &[f32]| {
            discs(xs)
                .damage_since(&discs(&[10.0, 50.0, 90.0]))
                .map(|r| (r.x, r.x + r.w))
        };
        assert_eq!(span(&[10.0, 50.0, 90.0]), None);
        assert_eq!(span(&[10.0, 30.0, 50.0, 90.0]), Some((25.0, 35.0)));
        assert_eq!(span(&[10.0, 90.0]), Some((45.0, 55.0)));
        assert_eq!(span(&[10.0, 50.0]), Some((85.0, 95.0)));
        assert_eq!(span(&[10.0, 60.0, 90.0]), Some((45.0, 65.0)));
        assert_eq!(span(&[50.0, 10.0, 90.0]), Some((5.0, 15.0)));
    }

    #[test]
    fn another_size_damages_everything() {
        let wider = Scene {
            width: 300.0,
            ..discs(&[10.0])
        };
        assert_eq!(
            wider.damage_since(&discs(&[10.0])),
            Some(Rect {
                x: 0.0,
                y: 0.0,
                w: 300.0,
                h: 100.0
            })
        );
    }
}
