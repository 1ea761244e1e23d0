//! Keeps arrows off foreign marks along an axis. A chip gives way first, and only then does an arrow
//! curve. Marks keep their places, which may be their times.

use super::{ROUTED_ARROWS_MAX, RunRow};
use crate::Orientation;
use crate::layout::ArrowLine;
use crate::layout::footprint::{Footprint, FootprintIndex};
use crate::layout::routing::{CLEARANCE, route};
use crate::scene::{ArrowHitbox, Point};

/// How far a chip that gives way still reaches over its lane.
const CHIP_OVERLAP: f32 = 2.0;

impl RunRow<'_> {
    pub(super) fn keep_arrows_off_marks(&mut self, lines: &mut [ArrowLine]) {
        // This is too slow for a run that plays on screen, which is laid out for each frame. A run
        // whose messages are all held moves only when the user acts.
        let is_still = self.view.now_us.is_none() || self.run.scenario().setup.is_always_holding();
        if is_still && lines.len() <= ROUTED_ARROWS_MAX {
            self.move_chips_off_arrows(lines);
            self.route_around_marks(lines);
        }
    }

    fn move_chips_off_arrows(&mut self, lines: &[ArrowLine]) {
        let mut arrows = FootprintIndex::new(Orientation::Right);
        for ArrowLine { hitbox, .. } in lines {
            arrows.insert(Footprint::of_segment(hitbox.from, hitbox.to, CLEARANCE), ());
        }
        for (mark, spot) in self.content.marks.iter().zip(&mut self.spots) {
            if spot.chip.is_none() || mark.bar.is_some() {
                continue;
            }
            let area = self.painter.spot_rect(spot);
            let reach = area.h / 2.0 - CHIP_OVERLAP;
            let moved = |shift: f32| {
                let mut area = area;
                area.y += shift;
                area
            };
            let is_free = |&shift: &f32| {
                !arrows.any_overlapping(&Footprint::of_rect(moved(shift)), |_, ()| true)
            };
            if let Some(shift) = [0.0, -reach, reach].into_iter().find(is_free) {
                spot.at.1 += shift;
                self.painter.placer.reserve(moved(shift));
            }
        }
    }

    fn route_around_marks(&self, lines: &mut [ArrowLine]) {
        let mut marks = FootprintIndex::new(Orientation::Right);
        for (mark, spot) in self.content.marks.iter().zip(&self.spots) {
            let area = self.painter.spot_rect(spot);
            if spot.chip.is_some() {
                marks.insert(Footprint::of_rect(area), None);
            } else if mark.bar.is_none() && !self.is_in_box(spot.x, spot.lane) {
                marks.insert(Footprint::disc(spot.at, 0.42 * area.w), Some(spot.at));
            }
        }

        for line in lines {
            let ArrowHitbox { from, to, .. } = line.hitbox;
            // The painter gives a message to the sender's own lane its loop.
            let is_growing = line.hitbox.in_flight && self.x_of_now().is_some();
            if (from.1 - to.1).abs() >= 1.0 && !is_growing {
                let count_touched =
                    |path: &[Point]| usize::from(touches_mark(&marks, path, from, to));
                let (_, path) = route(from, to, 1.0, &count_touched);
                line.bends = path[1..path.len() - 1].to_vec();
            }
        }
    }
}

/// Whether a path comes too close to a mark other than those at the arrow's ends. A round mark is
/// stored with its centre, and a chip with `None`.
fn touches_mark(
    marks: &FootprintIndex<Option<Point>>,
    path: &[Point],
    from: Point,
    to: Point,
) -> bool {
    path.windows(2).any(|piece| {
        let corridor = Footprint::of_segment(piece[0], piece[1], CLEARANCE);
        marks.any_overlapping(&corridor, |mark, at| match at {
            Some(at) => at != from && at != to,
            // A chip at the end of the arrow cannot be avoided.
            None => mark.distance_to(from).min(mark.distance_to(to)) > CLEARANCE,
        })
    })
}
