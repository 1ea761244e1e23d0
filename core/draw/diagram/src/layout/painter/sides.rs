//! The shaded box around a side of a partition.

use super::Painter;
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Shape};
use lightcone_trace::hints::Hue;

/// Pale enough for a band of the same hue to show on it.
const TINT_ALPHA: f32 = 0.7;
/// The outline of each side, so that they differ in greyscale.
const DASHES: [Option<(f32, f32)>; 3] = [Some((5.0, 3.0)), None, Some((1.2, 2.4))];

impl Painter {
    pub(crate) fn shade_side(&mut self, area: Rect) {
        self.add(Shape::Fill(area), ColourRole::tint(Hue::Purple), TINT_ALPHA);
    }

    /// `number` is the side's position among those that are marked.
    pub(crate) fn outline_side(&mut self, area: Rect, number: usize) {
        let corners = [
            (area.x, area.y),
            (area.right(), area.y),
            (area.right(), area.bottom()),
            (area.x, area.bottom()),
            (area.x, area.y),
        ];
        let dash = DASHES[number % DASHES.len()];
        for &ends in corners.array_windows() {
            self.line(ends, 1.3, dash, ColourRole::ink(Hue::Purple), 0.9);
        }
    }
}
