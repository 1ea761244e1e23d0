//! The bar that stands for a round of messages.

use super::Painter;
use crate::scene::marks::{outline_points, rounded_rect};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Rect, Shape};
use lightcone_trace::hints::Hue;

pub(crate) const BAR_THICKNESS: f32 = 11.0;
/// How far a bar reaches beyond its outer lanes.
pub(crate) const BAR_OVERHANG: f32 = 9.0;
pub(crate) const BAR_DOT_RADIUS: f32 = 3.0;

impl Painter {
    /// Draws a bar through its `members`, which are in one line across the lanes. The one that has
    /// started the round gets a dot, and the others rings. Returns the bar's area.
    pub(crate) fn draw_bar(
        &mut self,
        members: &[Point],
        initiator: Option<Point>,
        hue: Hue,
    ) -> Rect {
        let (first, last) = (members[0], members[members.len() - 1]);
        let extent = |from: f32, to: f32| match to - from {
            0.0 => BAR_THICKNESS,
            length => length + 2.0 * BAR_OVERHANG,
        };
        let middle = (
            f32::midpoint(first.0, last.0),
            f32::midpoint(first.1, last.1),
        );
        let area = Rect::around(middle, extent(first.0, last.0), extent(first.1, last.1));
        let radius = BAR_THICKNESS / 2.0;
        self.add(rounded_rect(area, radius), ColourRole::tint(hue), 1.0);
        let points = outline_points(area, radius);
        self.add(
            Shape::Path { points, width: 1.1 },
            ColourRole::ink(hue),
            1.0,
        );

        for &at in members {
            let r = BAR_DOT_RADIUS;
            let shape = if Some(at) == initiator {
                Shape::Disc { at, r: r + 0.6 }
            } else {
                Shape::Ring {
                    at,
                    r,
                    width: 1.2,
                    filled: true,
                }
            };
            self.add(shape, ColourRole::ink(hue), 1.0);
        }
        area
    }
}
