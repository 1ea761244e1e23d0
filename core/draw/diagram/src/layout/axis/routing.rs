//! Keeps arrows off foreign marks along an axis. A chip gives way first, and only then does an arrow
//! curve. Marks keep their places, which may be their times.

use super::{ROUTED_ARROWS_MAX, RunRow};
use crate::layout::painter::ArrowLine;
use crate::layout::painter::footprint::{Footprint, FootprintIndex};
use crate::layout::painter::routing::{CLEARANCE, bends_around};
use crate::scene::geometry::Orientation;
use crate::scene::{ArrowHitbox, Rect};
use lightcone_base::sort::sort_by_key;

/// The distance between the places that chips try along their lane.
const CHIP_SHIFT_STEP: f32 = 4.0;
/// How far they may move across it as a share of their height, the distance along the lane that is
/// as bad, and how far they may then move along it. At 0.4 they still touch the lane. Chips that
/// have left it must stay near their event.
const CHIP_LIFTS: [(f32, f32, f32); 4] = [
    (0.0, 0.0, 120.0),
    (0.4, 12.0, 64.0),
    (0.7, 24.0, 32.0),
    (1.0, 50.0, 32.0),
];
/// The first two for chips that hang from their event, just above or below it.
const CHIP_HANG: (f32, f32) = (1.0, 36.0);

impl RunRow<'_> {
    pub(super) fn keep_arrows_off_marks(&mut self, lines: &mut [ArrowLine]) {
        // A live run is laid out for each frame, and so only gets what its axis has made room for.
        let is_framed = self.projection.scale.is_some() && !self.view.is_timeline();
        let is_still = self.view.cursor.now_us.is_none() || self.times.is_only_order();
        if (is_framed || is_still) && lines.len() <= ROUTED_ARROWS_MAX {
            self.move_chips_off_arrows(lines);
            self.route_around_marks(lines);
        }
    }

    fn spot_areas(&self) -> Vec<Rect> {
        Vec::from_iter(self.spots.iter().map(|spot| self.painter.spot_rect(spot)))
    }

    /// The chips of one event move together, so that they stay in a row.
    fn move_chips_off_arrows(&mut self, lines: &[ArrowLine]) {
        let mut arrows = FootprintIndex::new(Orientation::Right);
        for ArrowLine { hitbox, .. } in lines {
            arrows.insert(
                Footprint::of_segment(hitbox.from, hitbox.to, 2.0 * CLEARANCE),
                (),
            );
        }
        let is_crossed =
            |place: &Rect| arrows.any_overlapping(&Footprint::of_rect(*place), |_, ()| true);

        let marks = &self.drawing.marks;
        let mut areas = self.spot_areas();
        let mut chips = Vec::from_iter(0..marks.len());
        chips.retain(|&i| self.spots[i].chip.is_some());
        for row in chips.chunk_by(|&a, &b| marks[a].step == marks[b].step) {
            let [first, last] = [row[0], row[row.len() - 1]];
            let home = Rect {
                w: areas[last].right() - areas[first].x,
                ..areas[first]
            };
            if !is_crossed(&home) {
                continue;
            }

            // They must not reach the lane's next event, whose effect they would seem to be.
            let mut later = (last + 1..marks.len()).filter(|&i| marks[i].lane == marks[last].lane);
            let next_x = later
                .find(|&i| marks[i].step != marks[last].step)
                .map(|i| areas[i].x);
            let is_free = |place: &Rect| {
                let mut others = areas.iter().enumerate().filter(|(i, _)| !row.contains(i));
                place.x >= self.plot.x
                    && place.right() <= self.painter.placer.bounds.right()
                    && next_x.is_none_or(|x| place.right() <= x + CHIP_SHIFT_STEP)
                    && !is_crossed(place)
                    && others.all(|(_, other)| !other.overlaps(place))
            };
            if let Some(place) = places_around(home).into_iter().find(is_free) {
                for &i in row {
                    self.spots[i].at.0 += place.x - home.x;
                    self.spots[i].at.1 += place.y - home.y;
                    areas[i] = self.painter.spot_rect(&self.spots[i]);
                }
            }
        }
    }

    fn route_around_marks(&self, lines: &mut [ArrowLine]) {
        let mut marks = FootprintIndex::new(Orientation::Right);
        for spot in &self.spots {
            let area = self.painter.spot_rect(spot);
            if spot.chip.is_some() {
                marks.insert(Footprint::of_rect(area), None);
            } else if !self.is_in_box(spot.x, spot.lane) {
                marks.insert(Footprint::disc(spot.at, 0.42 * area.w), Some(spot.at));
            }
        }

        for line in lines {
            let ArrowHitbox { from, to, .. } = line.hitbox;
            // The painter gives a message to the sender's own lane its loop.
            let is_growing = line.hitbox.in_flight && self.x_of_now().is_some();
            if (from.1 - to.1).abs() >= 1.0 && !is_growing {
                line.bends = bends_around(&marks, from, to);
            }
        }
    }
}

/// The places to which a row of chips may move, best first.
fn places_around(home: Rect) -> Vec<Rect> {
    let mut places = Vec::new();
    for (lift, price, along_max) in CHIP_LIFTS {
        for step in 0..=(along_max / CHIP_SHIFT_STEP) as u32 {
            let along = CHIP_SHIFT_STEP * step as f32;
            let x = home.x + along;
            let ys = [-lift, lift].map(|share| home.y + share * home.h);
            places.extend(ys.map(|y| (price + along, Rect { x, y, ..home })));
        }
    }
    // They move back only as far as they still reach over their event.
    let (lift, price) = CHIP_HANG;
    for step in 1..=((home.w + CHIP_SHIFT_STEP) / CHIP_SHIFT_STEP) as u32 {
        let back = CHIP_SHIFT_STEP * step as f32;
        let x = home.x - back;
        let ys = [lift, -lift].map(|share| home.y + share * home.h);
        places.extend(ys.map(|y| (price + back / 4.0, Rect { x, y, ..home })));
    }
    // A price is never negative, so its bits have its order.
    sort_by_key(&mut places, |(price, _)| price.to_bits());
    places.into_iter().map(|(_, place)| place).collect()
}
