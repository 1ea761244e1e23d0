//! Partitions. The lanes of each side but the largest get a shaded box. There is no wall, since
//! arrows between other lanes would seem to cross it.

use super::RunRow;
use crate::layout::painter::{Font, SMALL_FONT, Sketch};
use crate::layout::placement::{Anchor, Need, Stretch};
use crate::scene::{Point, Rect};
use crate::select::drawing::Side;
use lightcone_trace::RecordId;
use lightcone_trace::hints::Hue;

/// The largest distance between a lane and the edge of its box.
const PADDING_MAX: f32 = 30.0;
/// A partition that has only just begun must be seen too.
const NEW_BOX_WIDTH: f32 = 28.0;

impl RunRow<'_> {
    pub(super) fn collect_sides(&mut self) {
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
                self.sides.push((side, area));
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

    /// Adds the edges of the boxes, and the names of the sides that have one.
    pub(super) fn add_partitions(&self, sketch: &mut Sketch) {
        for (side, area) in &self.sides {
            if !self.is_draft {
                for y in [area.y, area.bottom()] {
                    sketch.add_line([(area.x, y), (area.right(), y)]);
                }
            }
            let Some(name) = &side.name else { continue };
            // The name stands at the upper edge. A box may be narrower than that.
            let font = Font::SMALL.in_hue(Hue::Purple);
            let y = area.y + 1.0 + self.painter.upright(font.width(name), SMALL_FONT + 2.0).h / 2.0;
            let start = self
                .drawing
                .records
                .contains(&side.start)
                .then_some(side.start);
            let anchor = Anchor::Band(Stretch {
                y,
                span: [start.map(|id| sketch.node_at((area.x, y), Some(id))), None],
                sides: [true, false],
                follows_axis: false,
            });
            sketch.chart.add_note(anchor, Need::Essential, name, font);
        }
    }
}
