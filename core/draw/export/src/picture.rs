//! Writes a [`Scene`] in print formats, measured in points (1/72 inch), with the same content as
//! its SVG.
//!
//! This module has what the three writers share: scale, hatching and captions. As in the layout,
//! floats are safe because nothing here affects a run.

mod legibility;
#[cfg(feature = "pdf")]
pub mod pdf;
pub mod png;
pub mod sentences;
pub mod source;
pub mod tex;
mod tex_escape;
pub mod typst;

pub use legibility::{missing_characters_warning, text_warning};
pub use lightcone_diagram::layout::legend::{LegendSymbol, wrap_text};
pub(crate) use tex_escape::alphabet_macros;
pub use tex_escape::tex_escape;

use lightcone_diagram::scene::{Point, Rect, Scene, TextAnchor};

/// Points per pixel if no printed size is set. CSS has 96 pixels per inch.
const POINTS_PER_PIXEL: f32 = 0.75;
/// Distance and thickness of the lines of a hatching, in pixels, as in the SVG.
const HATCH_STEP: f32 = 5.0;
const HATCH_WIDTH: f32 = 1.5;
/// Stroke width of a text's halo, in pixels, as in the SVG.
const HALO_WIDTH: f32 = 3.0;

/// A page and its clickable areas with their addresses.
#[derive(Clone, Debug, PartialEq)]
pub struct Page {
    pub scene: Scene,
    pub links: Vec<(Rect, String)>,
}

impl From<Scene> for Page {
    fn from(scene: Scene) -> Page {
        Page {
            scene,
            links: Vec::new(),
        }
    }
}

/// Points per scene unit.
fn points_per_unit(scene: &Scene) -> f32 {
    scene
        .millimetres
        .map_or(POINTS_PER_PIXEL, |mm| mm / 25.4 * 72.0 / scene.width)
}

/// The lines that hatch a rectangle. They overshoot its edges, so the caller must clip them.
fn hatch_lines(r: &Rect) -> Vec<(Point, Point)> {
    use std::f32::consts::SQRT_2;

    // The lines are diagonal, so each is identified by the sum x + y, which is constant along it.
    let top_left_sum = r.x + r.y;
    let bottom_right_sum = r.x + r.y + r.w + r.h;
    let step = HATCH_STEP * SQRT_2;
    let first_line = (top_left_sum / step).floor() as i64;
    let sums = (first_line..).map(|k| SQRT_2 * (HATCH_STEP * k as f32 + HATCH_WIDTH / 2.0));
    let ends = |sum: f32| {
        let left = (sum - r.y - r.h).max(r.x) - 1.0;
        let right = (sum - r.y).min(r.x + r.w) + 1.0;
        ((left, sum - left), (right, sum - right))
    };
    sums.take_while(|sum| *sum < bottom_right_sum + HATCH_WIDTH)
        .map(ends)
        .filter(|(a, b)| a.0 < b.0)
        .collect()
}

/// The fraction of a text's width that lies before its anchor.
fn anchor_fraction(anchor: TextAnchor) -> f32 {
    match anchor {
        TextAnchor::Start => 0.0,
        TextAnchor::Middle => 0.5,
        TextAnchor::End => 1.0,
    }
}

/// The angle of a direction, in degrees, clockwise.
fn angle_degrees(along: Option<Point>) -> f32 {
    along.map_or(0.0, |(dx, dy)| dy.atan2(dx).to_degrees())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hatching_covers_its_rectangle_and_no_more() {
        let r = Rect {
            x: 7.0,
            y: 11.0,
            w: 40.0,
            h: 9.0,
        };
        let lines = hatch_lines(&r);
        assert!(lines.len() >= 6, "{lines:?}");
        for (a, b) in lines {
            let inside = |p: Point| (6.0..=48.0).contains(&p.0) && (9.0..=22.5).contains(&p.1);
            assert!(
                inside(a) && inside(b) && ((a.0 + a.1) - (b.0 + b.1)).abs() < 0.01,
                "{a:?} {b:?}"
            );
        }
    }
}
