//! Places the labels of an exercise's picture with as little overlap as possible.

use crate::diagram::scene::{Point, Rect};

/// Costs of covering a text or mark, and a line. Each candidate also costs its index.
const ON_TEXT: usize = 1_000;
const ON_LINE: usize = 12;

/// The horizontal bounds and the occupied areas.
pub(super) struct Ground {
    sides: (f32, f32),
    whole: Vec<Rect>,
    lines: Vec<(Point, Point)>,
}

impl Ground {
    pub(super) fn new(left: f32, right: f32) -> Ground {
        Ground { sides: (left, right), whole: Vec::new(), lines: Vec::new() }
    }

    pub(super) fn take(&mut self, rect: Rect) {
        self.whole.push(rect);
    }

    pub(super) fn take_line(&mut self, from: Point, to: Point) {
        self.lines.push((from, to));
    }

    /// Takes the cheapest candidate, after moving each within the bounds.
    pub(super) fn best(&mut self, places: impl Iterator<Item = Rect>) -> Option<Rect> {
        let (left, right) = self.sides;
        let places = places.map(|rect| Rect { x: rect.x.min(right - rect.w).max(left), ..rect });
        let cost = |(i, rect): &(usize, Rect)| {
            let on = self.whole.iter().filter(|taken| taken.overlaps(rect)).count();
            let crossed = self.lines.iter().filter(|(a, b)| crosses(*a, *b, rect)).count();
            on * ON_TEXT + crossed * ON_LINE + i
        };
        let (_, best) = places.enumerate().min_by_key(cost)?;
        self.take(best);
        Some(best)
    }
}

/// Whether a line runs through a rectangle (Liang and Barsky 1984).
fn crosses(a: Point, b: Point, r: &Rect) -> bool {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    let (mut first, mut last) = (0.0f32, 1.0f32);
    for (step, room) in [(-dx, a.0 - r.x), (dx, r.x + r.w - a.0), (-dy, a.1 - r.y), (dy, r.y + r.h - a.1)] {
        if step == 0.0 && room < 0.0 {
            return false;
        }
        if step < 0.0 {
            first = first.max(room / step);
        } else if step > 0.0 {
            last = last.min(room / step);
        }
    }
    first < last
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_avoids_lines_and_never_lies_on_another_where_there_is_room() {
        let mut ground = Ground::new(0.0, 100.0);
        ground.take_line((0.0, 0.0), (100.0, 100.0));
        let at = |x: f32, y: f32| Rect { x, y, w: 10.0, h: 10.0 };
        assert!(crosses((0.0, 0.0), (100.0, 100.0), &at(45.0, 45.0)));
        assert!(!crosses((0.0, 0.0), (100.0, 100.0), &at(60.0, 10.0)));
        assert!(!crosses((0.0, 0.0), (20.0, 0.0), &at(60.0, -5.0)));
        assert_eq!(ground.best([at(45.0, 45.0), at(60.0, 10.0)].into_iter()), Some(at(60.0, 10.0)));
        assert_eq!(ground.best([at(60.0, 10.0), at(45.0, 45.0)].into_iter()), Some(at(45.0, 45.0)));
    }
}
