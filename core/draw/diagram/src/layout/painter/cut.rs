//! A cut that the user moves, drawn as a line across the lanes. Events before it are inside.

use super::Painter;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Shape};

const HANDLE_RADIUS: f32 = 6.5;
const LINE_WIDTH: f32 = 2.4;

/// Where a cut crosses a lane: as near to `wanted_x` as the marks that it separates allow. `marks`
/// yields the position of each mark on the lane, and whether that mark is inside the cut.
pub(crate) fn cut_position(
    wanted_x: f32,
    marks: impl Iterator<Item = (f32, bool)>,
    clearance: f32,
) -> f32 {
    let mut last_inside = f32::MIN;
    let mut first_outside = f32::MAX;
    for (x, is_inside) in marks {
        if is_inside {
            last_inside = last_inside.max(x);
        } else {
            first_outside = first_outside.min(x);
        }
    }

    // Between two marks that are too close for the clearance, the cut passes in the middle.
    let clearance = clearance.min((first_outside - last_inside) / 2.0).max(0.0);
    wanted_x
        .max(last_inside + clearance)
        .min(first_outside - clearance)
}

impl Painter {
    /// The line of a cut, which runs straight from the outer lanes to the edges of the plot.
    pub(crate) fn cut_path(&self, crossings: &[Point]) -> Vec<Point> {
        let top = crossings.first().map(|at| (at.0, self.plot.y));
        let bottom = crossings.last().map(|at| (at.0, self.plot.bottom()));
        [top.as_slice(), crossings, bottom.as_slice()].concat()
    }

    /// `crossings` are in the order of the lanes, and `handles` in that of the processes. The
    /// keyboard moves the `chosen` one.
    pub(crate) fn draw_cut(
        &mut self,
        crossings: &[Point],
        handles: &[Point],
        is_consistent: bool,
        chosen: Option<usize>,
    ) {
        let points = self.cut_path(crossings);
        if points.is_empty() {
            return;
        }
        let ink = if is_consistent {
            ColourRole::Accent
        } else {
            ColourRole::Bad
        };

        if is_consistent {
            self.add(
                Shape::Path {
                    points,
                    width: LINE_WIDTH,
                },
                ink,
                0.9,
            );
        } else {
            for &ends in points.array_windows() {
                self.line(ends, LINE_WIDTH, Some((7.0, 4.0)), ink, 0.9);
            }
        }

        // A process without a lane has its handle off the screen.
        for (node, &at) in handles.iter().enumerate().filter(|(_, at)| at.1 > 0.0) {
            self.add(
                Shape::Ring {
                    at,
                    r: HANDLE_RADIUS,
                    width: LINE_WIDTH,
                    filled: true,
                },
                ink,
                1.0,
            );
            if chosen == Some(node) {
                self.add(
                    Shape::Disc {
                        at,
                        r: HANDLE_RADIUS - 3.0,
                    },
                    ink,
                    1.0,
                );
            }
        }
        self.scene.handles = handles.to_vec();
    }
}
