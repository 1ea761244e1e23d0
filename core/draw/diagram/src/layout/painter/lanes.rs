//! Where lanes lie across the time axis.

use super::LANE_SPACING_MAX;
use crate::scene::Rect;
use crate::scene::geometry::Orientation;

/// Room beyond the outer lanes for step numbers and clocks.
pub(crate) const LANE_MARGIN: f32 = 38.0;
/// The same in a tall pane, as a share of the distance between lanes.
const TALL_MARGIN_SHARE: f32 = 0.3;
/// Room for a collapsed lane, with time to the right and downwards.
pub(crate) const THIN_LANE_SPACING: [f32; 2] = [18.0, 36.0];

/// How much room a lane asks for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Strip {
    Open,
    Thin,
    /// A further track of the open lane before it.
    Track,
}

/// The positions of lanes, given that of the first and the distance from each to the next.
pub fn stack_lanes(first: f32, distances: impl IntoIterator<Item = f32>) -> Vec<f32> {
    let mut positions = Vec::new();
    let mut next = first;
    for distance in distances {
        positions.push(next);
        next += distance;
    }
    positions
}

/// Spreads lanes over a plot. Returns their positions, and the distance between two open ones.
pub(crate) fn fit_lanes(
    strips: &[Strip],
    orientation: Orientation,
    plot: Rect,
    track_spacing: f32,
) -> (Vec<f32>, f32) {
    let is_vertical = orientation == Orientation::Down;
    let count = |kind: Strip| strips.iter().filter(|strip| **strip == kind).count() as f32;
    let open = count(Strip::Open);
    let thin = count(Strip::Thin);

    // Thin lanes and tracks have fixed sizes. The open lanes share the rest.
    let thin_spacing =
        THIN_LANE_SPACING[usize::from(is_vertical)].min(plot.h / (thin + open).max(1.0));
    let room = plot.h - thin_spacing * thin - track_spacing * count(Strip::Track);

    // Each lane is in the middle of its strip. The outer halves of the outer strips need only the
    // margin.
    let even_spacing = room / open.max(1.0);
    let inner = if !is_vertical && open > 1.0 && thin == 0.0 {
        (room - 2.0 * LANE_MARGIN.min(even_spacing * 0.62)) / (open - 1.0)
    } else {
        even_spacing
    };
    let mut spacing_max = LANE_SPACING_MAX[usize::from(is_vertical)];
    if !is_vertical && open > 1.0 {
        // In a tall pane, the margins grow with the lanes instead of taking all the spare height.
        spacing_max = spacing_max.max(room / (open - 1.0 + 2.0 * TALL_MARGIN_SHARE));
    }
    let spacing = inner.min(spacing_max);

    // Centre the lanes in the room that they do not need.
    let mut end = plot.y + (room - spacing * open) / 2.0;
    let mut positions = Vec::with_capacity(strips.len());
    for strip in strips {
        let (advance, breadth) = match strip {
            Strip::Open => (spacing, spacing),
            Strip::Thin => (thin_spacing, thin_spacing),
            Strip::Track => (track_spacing, spacing),
        };
        end += advance;
        positions.push(end - breadth / 2.0);
    }
    (positions, spacing)
}
