//! Keeps arrows off foreign marks along an axis. A chip gives way first, and only then does an arrow
//! curve. Marks keep their places, which may be their times.

use super::{ROUTED_ARROWS_MAX, RunRow};
use crate::Orientation;
use crate::layout::ArrowLine;
use crate::layout::footprint::{Footprint, FootprintIndex};
use crate::layout::routing::{CLEARANCE, route};
use crate::scene::{ArrowHitbox, Point, Rect};

/// The places that a chip tries, nearest first: pixels along its lane, and shares of its height
/// across it. At 0.4 it still touches the lane. It never moves back, where it would precede its
/// cause.
const CHIP_SHIFTS: [(f32, f32); 11] = [
    (8.0, 0.0),
    (0.0, 0.4),
    (16.0, 0.0),
    (8.0, 0.4),
    (0.0, 0.7),
    (24.0, 0.0),
    (16.0, 0.4),
    (8.0, 0.7),
    (24.0, 0.4),
    (16.0, 0.7),
    (24.0, 0.7),
];

impl RunRow<'_> {
    pub(super) fn keep_arrows_off_marks(&mut self, lines: &mut [ArrowLine]) {
        // This is too slow for a run that plays on screen, which is laid out for each frame. A run
        // whose messages are all held moves only when the user acts.
        let is_still = self.view.now_us.is_none() || self.run.scenario().setup.is_always_holding();
        if is_still && lines.len() <= ROUTED_ARROWS_MAX {
            let homes = self.spot_areas();
            self.move_chips_off_arrows(lines, &homes);
            self.route_around_marks(lines);
            // A curve around an event may have had to cross a chip instead.
            if lines.iter().any(|line| !line.bends.is_empty()) {
                self.move_chips_off_arrows(lines, &homes);
            }
        }
    }

    fn spot_areas(&self) -> Vec<Rect> {
        Vec::from_iter(self.spots.iter().map(|spot| self.painter.spot_rect(spot)))
    }

    /// `homes` are the areas of the marks before any has moved.
    fn move_chips_off_arrows(&mut self, lines: &[ArrowLine], homes: &[Rect]) {
        let mut arrows = FootprintIndex::new(Orientation::Right);
        for ArrowLine { hitbox, bends, .. } in lines {
            let path = [&[hitbox.from], &bends[..], &[hitbox.to]].concat();
            for piece in path.windows(2) {
                arrows.insert(Footprint::of_segment(piece[0], piece[1], CLEARANCE), ());
            }
        }
        let mut areas = self.spot_areas();
        for (i, mark) in self.content.marks.iter().enumerate() {
            if self.spots[i].chip.is_none() || mark.bar.is_some() {
                continue;
            }
            let area = areas[i];
            let is_crossed =
                |place: &Rect| arrows.any_overlapping(&Footprint::of_rect(*place), |_, ()| true);
            if !is_crossed(&area) {
                continue;
            }
            let is_free = |place: &Rect| {
                let mut others = areas.iter().enumerate().filter(|(other, _)| *other != i);
                (self.plot.x..=self.painter.placer.bounds.right() - place.w).contains(&place.x)
                    && !is_crossed(place)
                    && others.all(|(_, other)| !other.overlaps(place))
            };
            let mut shifted = CHIP_SHIFTS.iter().flat_map(|&(along, across)| {
                [-across, across].map(|share| Rect {
                    x: homes[i].x + along,
                    y: homes[i].y + share * area.h,
                    ..area
                })
            });
            if let Some(place) = shifted.find(is_free) {
                self.spots[i].at.0 += place.x - area.x;
                self.spots[i].at.1 += place.y - area.y;
                self.painter.placer.reserve(place);
                areas[i] = place;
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
                let count_touched = |path: &[Point]| weigh_collisions(&marks, path, from, to);
                let (_, path) = route(from, to, 1.0, &count_touched);
                line.bends = path[1..path.len() - 1].to_vec();
            }
        }
    }
}

/// How bad it is that a path comes close to marks other than those at the arrow's ends. An event
/// counts twice, because it would seem to relay the message. An event is stored with its centre, and
/// a chip with `None`.
fn weigh_collisions(
    marks: &FootprintIndex<Option<Point>>,
    path: &[Point],
    from: Point,
    to: Point,
) -> usize {
    let touches = |is_event: bool| {
        path.windows(2).any(|piece| {
            let corridor = Footprint::of_segment(piece[0], piece[1], CLEARANCE);
            marks.any_overlapping(&corridor, |mark, at| match at {
                Some(at) => is_event && at != from && at != to,
                // A chip at the end of the arrow cannot be avoided.
                None => !is_event && mark.distance_to(from).min(mark.distance_to(to)) > CLEARANCE,
            })
        })
    };
    if touches(true) {
        2
    } else {
        usize::from(touches(false))
    }
}
