//! Chooses among some places for a label, in a picture that has no time axis to make room on: a graph,
//! a history or an exercise.

use crate::layout::placement::footprint::{Footprint, FootprintIndex};
use crate::scene::geometry::Orientation;
use crate::scene::{Point, Rect};

/// The cost of a place that must not be used.
pub const FORBIDDEN: f32 = 1e6;

#[derive(Clone, Copy)]
enum Cost {
    /// Only the dearest area under a place counts.
    Area(f32),
    /// Each line through a place counts.
    Line,
}

/// What is drawn where, and what it costs to cover it.
pub struct LabelPlacer {
    drawn: FootprintIndex<Cost>,
    bounds: Rect,
}

impl LabelPlacer {
    pub fn new(bounds: Rect) -> LabelPlacer {
        LabelPlacer {
            drawn: FootprintIndex::new(Orientation::Right).ending_at(bounds.right()),
            bounds,
        }
    }

    /// Keeps all labels off an area.
    pub fn reserve(&mut self, rect: Rect) {
        self.add_area(rect, FORBIDDEN);
    }

    pub fn add_area(&mut self, rect: Rect, cost: f32) {
        self.drawn
            .insert(Footprint::of_rect(rect), Cost::Area(cost));
    }

    /// A place costs 1 for each line through it.
    pub fn add_line(&mut self, from: Point, to: Point) {
        self.drawn
            .insert(Footprint::of_segment(from, to, 0.01), Cost::Line);
    }

    /// The cost of covering a rectangle; [`FORBIDDEN`] if it sticks out of the bounds.
    pub fn cover(&self, rect: &Rect) -> f32 {
        let corners = [(rect.x, rect.y), (rect.right(), rect.bottom())];
        if !corners
            .into_iter()
            .all(|corner| self.bounds.contains(corner))
        {
            return FORBIDDEN;
        }
        let (mut dearest, mut lines) = (0.0_f32, 0.0);
        self.drawn
            .visit_overlapping(&Footprint::of_rect(*rect), |_, cost| match cost {
                Cost::Area(cost) => dearest = dearest.max(cost),
                Cost::Line => lines += 1.0,
            });
        dearest + lines
    }

    /// The cheapest candidate below `cost_max`, with its cost. Each candidate comes with a penalty
    /// of its own.
    pub fn cheapest(
        &self,
        candidates: &mut dyn Iterator<Item = (Rect, f32)>,
        cost_max: f32,
    ) -> Option<(Rect, f32)> {
        let costs = candidates.map(|(rect, penalty)| (rect, penalty + self.cover(&rect)));
        let allowed = costs.filter(|(_, cost)| *cost < cost_max);
        allowed.min_by(|a, b| a.1.total_cmp(&b.1))
    }
}
