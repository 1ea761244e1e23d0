//! The misses along a memory trace, as bars that are stacked by cause.

use crate::drawing::{Drawing, largest};
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Rect, Shape};
use lightcone_trace::hints::Hue;

/// The colours of cold misses, replacements, true sharing and false sharing.
pub const CAUSE_HUES: [Hue; 4] = [Hue::Grey, Hue::Blue, Hue::Green, Hue::Amber];
/// Narrower bars distinguish false sharing without relying on colour.
const CAUSE_WIDTHS: [f32; 4] = [1.0, 1.0, 1.0, 0.6];
/// The other causes differ in lightness. `static/styles/memory.css` has the same values for the legend.
const CAUSE_ALPHAS: [f32; 4] = [0.35, 0.6, 1.0, 1.0];
const HEIGHT: f32 = 54.0;

/// `cursor` is the share of the trace that has been played.
pub fn draw_misses(buckets: &[[u32; 4]], cursor: f32, width: f32) -> Drawing {
    let mut drawing = Drawing::new(width, HEIGHT + 1.0);
    let sum = |counts: &[u32]| counts.iter().sum::<u32>() as f32;
    let misses_max = largest(buckets.iter().map(|bucket| sum(bucket)));

    // Whole pixels leave no seams between the bars, and keep a single miss visible.
    let x_of = |bucket: usize| (width * bucket as f32 / buckets.len() as f32).round();
    let y_of = |counts: &[u32]| HEIGHT - (HEIGHT * sum(counts) / misses_max).ceil();
    for (cause, hue) in CAUSE_HUES.into_iter().enumerate() {
        for (i, bucket) in buckets
            .iter()
            .enumerate()
            .filter(|(_, bucket)| bucket[cause] > 0)
        {
            let x = x_of(i);
            let y = y_of(&bucket[..=cause]);
            let w = (x_of(i + 1) - x) * CAUSE_WIDTHS[cause];
            let h = y_of(&bucket[..cause]) - y;
            let bar = Shape::Fill(Rect { x, y, w, h });
            drawing.add_translucent(bar, ColourRole::ink(hue), CAUSE_ALPHAS[cause]);
        }
    }

    drawing.line((0.0, HEIGHT), (width, HEIGHT), 1.0, ColourRole::Lane);
    let x = 1.0 + (width - 2.0) * cursor;
    drawing.line((x, 0.0), (x, HEIGHT), 2.0, ColourRole::Text);
    drawing
}
