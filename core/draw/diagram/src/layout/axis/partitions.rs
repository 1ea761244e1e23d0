//! Partitions. The lanes of each side but the largest get a shaded box. There is no wall, since
//! arrows between other lanes would seem to cross it.

use super::RunRow;
use crate::layout::painter::NO_ROUND;
use crate::layout::painter::{FORBIDDEN, Font, Size};
use crate::scene::{Point, Rect};
use crate::select::drawing::Side;
use lightcone_trace::RecordId;
use lightcone_trace::hints::Hue;

/// The largest distance between a lane and the edge of its box.
const PADDING_MAX: f32 = 30.0;
/// A partition that has only just begun must be seen too.
const NEW_BOX_WIDTH: f32 = 28.0;
/// The cost for a word of lying on the edge of a box.
const EDGE_COST: f32 = 0.5;
/// How far a name may move along its box to avoid marks.
const NAME_SHIFTS: [f32; 5] = [4.0, 16.0, 32.0, 56.0, 88.0];

impl RunRow<'_> {
    pub(super) fn draw_partitions(&mut self) {
        for side in self.drawing.sides() {
            let from = self.projection.x_of(side.start);
            let to = match (side.end, self.x_of_known_end()) {
                (Some(end), _) => self.projection.x_of(end),
                (None, Some(x)) if self.has_unknown_future() => x.max(from + NEW_BOX_WIDTH),
                (None, _) => f32::MAX,
            };
            let left = from.max(self.plot.x);
            let right = to.min(self.plot.right());
            if left < right {
                let [top, bottom] = self.edges_of(&side);
                let area = Rect {
                    x: left,
                    y: top,
                    w: right - left,
                    h: bottom - top,
                };
                self.painter.shade_side(area);
                self.sides.push((side, area));
            }
        }
    }

    /// The outlines lie on top of the bands, which would otherwise hide much of a box.
    pub(super) fn outline_partitions(&mut self) {
        for (side, area) in &self.sides {
            self.painter.outline_side(*area, side.number);
            let placer = &mut self.painter.placer;
            for x in [area.x, area.right()] {
                placer.add_line((x, area.y), (x, area.bottom()), EDGE_COST, NO_ROUND);
            }
            for y in [area.y, area.bottom()] {
                placer.add_line((area.x, y), (area.right(), y), EDGE_COST, NO_ROUND);
            }
        }
    }

    /// The upper and the lower edge of a side's box.
    pub(super) fn edges_of(&self, side: &Side) -> [f32; 2] {
        let padding = (self.painter.lane_spacing * 0.38)
            .min(PADDING_MAX)
            .max(self.painter.band_half() + 2.0);
        [
            self.lane_y(side.lanes.start) - padding,
            self.lane_y(side.lanes.end - 1) + padding,
        ]
    }

    /// The top of the edge at which a box begins or ends with a record.
    pub(super) fn partition_corner(&self, id: RecordId) -> Option<Point> {
        let mut sides = self.sides.iter();
        let (_, area) = sides.find(|(side, _)| side.start == id || side.end == Some(id))?;
        Some((self.projection.x_of(id), area.y))
    }

    /// Writes the names of the sides that have one, at the upper or the lower edge of their boxes.
    pub(super) fn label_partitions(&mut self) {
        let font = Font::SMALL.in_hue(Hue::Purple).with_halo();
        for (side, area) in &self.sides {
            let Some(name) = &side.name else { continue };
            let Size { w, h } = self.painter.text_size(name, font);
            // A box at the end of the picture may be narrower than its name.
            let places = NAME_SHIFTS
                .into_iter()
                .chain([-w - NAME_SHIFTS[0]])
                .flat_map(|shift| {
                    let x = area.x + shift;
                    [area.y + 1.0, area.bottom() - h - 1.0]
                        .map(|y| (Rect { x, y, w, h }, 0.03 * shift.abs()))
                });
            self.painter.write_cheapest(places, FORBIDDEN, name, font);
        }
    }
}
