//! Places labels in a figure with as little overlap as possible.

use lightcone_diagram::scene::{Point, Rect};

/// Cost of covering a line.
const LINE_OVERLAP_COST: usize = 30;

/// The bounds of a figure and what it already contains.
#[derive(Default)]
pub(crate) struct Obstacles {
    bounds: Rect,
    rects: Vec<Rect>,
    lines: Vec<(Point, Point)>,
    marks: Vec<Point>,
    misplaced: usize,
}

impl Obstacles {
    /// Cost of a place that covers a text or a mark, or that seems to belong to something else.
    pub(crate) const MISPLACED_COST: usize = 1_000;

    pub(crate) fn new(bounds: Rect) -> Obstacles {
        Obstacles {
            bounds,
            ..Obstacles::default()
        }
    }

    pub(crate) fn add_rect(&mut self, rect: Rect) {
        self.rects.push(rect);
    }

    pub(crate) fn add_line(&mut self, from: Point, to: Point) {
        self.lines.push((from, to));
    }

    pub(crate) fn add_mark(&mut self, at: Point, radius: f32) {
        self.marks.push(at);
        self.add_rect(centred_rect(at, 2.0 * radius, 2.0 * radius));
    }

    /// How badly the labels so far are placed; 0 if each has a place of its own.
    pub(crate) fn misplaced(&self) -> usize {
        self.misplaced
    }

    /// Takes a place for the label of the mark at `at`, nearer to it than to any other mark.
    pub(crate) fn place_beside_mark(&mut self, at: Point, w: f32, h: f32) -> Rect {
        let mut candidates = Vec::new();
        for (offset, cost) in [(6.0, 0), (10.0, 8), (17.0, 24)] {
            for shift in [0.0, -0.2, 0.2, -0.4, 0.4, -0.6, 0.6_f32] {
                for side in [-1.0, 1.0] {
                    let centre = (at.0 + shift * w, at.1 + side * (offset + h / 2.0));
                    let is_competing_mark = |mark: &Point| {
                        *mark != at
                            && point_distance(*mark, centre) < point_distance(at, centre) + 1.5
                    };
                    let ambiguity_cost = if self.marks.iter().any(is_competing_mark) {
                        Obstacles::MISPLACED_COST
                    } else {
                        0
                    };
                    candidates.push((
                        centred_rect(centre, w, h),
                        cost + ambiguity_cost + (shift.abs() * 15.0) as usize,
                    ));
                }
            }
        }
        self.place_cheapest(&candidates)
    }

    /// Takes the cheapest candidate. Each comes with a cost, to which that of its overlaps is
    /// added.
    pub(crate) fn place_cheapest(&mut self, candidates: &[(Rect, usize)]) -> Rect {
        let mut best = (Rect::default(), usize::MAX);
        for &(rect, cost) in candidates {
            if cost >= best.1 {
                continue;
            }
            let inside = self.bounds.contains((rect.x, rect.y))
                && self.bounds.contains((rect.x + rect.w, rect.y + rect.h));
            let covered = self
                .rects
                .iter()
                .filter(|taken| taken.overlaps(&rect))
                .count()
                + usize::from(!inside);
            let crossed = self
                .lines
                .iter()
                .filter(|(a, b)| line_crosses_rect(*a, *b, &rect))
                .count();
            let cost = cost + 2 * covered * Obstacles::MISPLACED_COST + crossed * LINE_OVERLAP_COST;
            best = std::cmp::min_by_key(best, (rect, cost), |(_, cost)| *cost);
        }
        self.misplaced += best.1 / Obstacles::MISPLACED_COST;
        self.add_rect(best.0);
        best.0
    }
}

/// The rectangle with this centre and size.
pub(crate) fn centred_rect(centre: Point, w: f32, h: f32) -> Rect {
    let (x, y) = centre;
    Rect {
        x: x - w / 2.0,
        y: y - h / 2.0,
        w,
        h,
    }
}

pub(crate) fn point_distance(a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    (dx * dx + dy * dy).sqrt()
}

/// Distance from a point to a line segment.
pub(crate) fn distance_to_segment(p: Point, a: Point, b: Point) -> f32 {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    let fraction =
        (((p.0 - a.0) * dx + (p.1 - a.1) * dy) / (dx * dx + dy * dy).max(0.01)).clamp(0.0, 1.0);
    point_distance(p, (a.0 + fraction * dx, a.1 + fraction * dy))
}

pub(crate) fn distance_to_path(p: Point, path: &[Point]) -> f32 {
    path.windows(2)
        .map(|pair| distance_to_segment(p, pair[0], pair[1]))
        .fold(f32::MAX, f32::min)
}

/// Whether a line runs through a rectangle (Liang and Barsky 1984).
fn line_crosses_rect(a: Point, b: Point, r: &Rect) -> bool {
    let (dx, dy) = (b.0 - a.0, b.1 - a.1);
    let (mut first, mut last) = (0.0f32, 1.0f32);
    for (step, slack) in [
        (-dx, a.0 - r.x),
        (dx, r.x + r.w - a.0),
        (-dy, a.1 - r.y),
        (dy, r.y + r.h - a.1),
    ] {
        if step == 0.0 && slack < 0.0 {
            return false;
        }
        if step < 0.0 {
            first = first.max(slack / step);
        } else if step > 0.0 {
            last = last.min(slack / step);
        }
    }
    first < last
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_avoids_lines_and_never_lies_on_another_where_there_is_room() {
        let mut obstacles = Obstacles::new(centred_rect((50.0, 50.0), 100.0, 100.0));
        obstacles.add_line((0.0, 0.0), (100.0, 100.0));
        let at = |x: f32, y: f32| Rect {
            x,
            y,
            w: 10.0,
            h: 10.0,
        };
        assert!(line_crosses_rect(
            (0.0, 0.0),
            (100.0, 100.0),
            &at(45.0, 45.0)
        ));
        assert!(!line_crosses_rect(
            (0.0, 0.0),
            (100.0, 100.0),
            &at(60.0, 10.0)
        ));
        assert!(!line_crosses_rect((0.0, 0.0), (20.0, 0.0), &at(60.0, -5.0)));
        assert_eq!(
            obstacles.place_cheapest(&[(at(45.0, 45.0), 0), (at(60.0, 10.0), 1)]),
            at(60.0, 10.0)
        );
        assert_eq!(
            obstacles.place_cheapest(&[(at(60.0, 10.0), 0), (at(45.0, 45.0), 1)]),
            at(45.0, 45.0)
        );
    }
}
