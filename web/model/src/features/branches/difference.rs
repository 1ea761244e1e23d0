//! Marks the differences between two compared branches.

use crate::session::FirstDifference;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape};
use lightcone_diagram::{Axis, DiagramIndex, DiagramView, LOGICAL_STEP};
use lightcone_engine::Run;
use lightcone_trace::RecordId;
use std::collections::BTreeSet;

/// Opacity of the tint after the first difference.
const TINT_OPACITY: f32 = 0.08;
/// Half the side of the square around a differing event.
const BOX_HALF_SIDE_PX: f32 = 8.5;

/// Tints the background from the first difference on, and boxes the events that only this branch
/// has.
pub(crate) fn mark_difference(
    scene: &mut Scene,
    run: &Run,
    index: &DiagramIndex,
    view: &DiagramView,
    first: &FirstDifference,
    unique_records: &BTreeSet<RecordId>,
) {
    let Some(plot) = scene.plot else { return };
    let (start, length) = scene.plot_span();
    let end = start + length;
    let units = difference_units(run, index, view.axis, first);
    let fraction = (units - view.from) / (view.to - view.from);
    let difference_px = start + (fraction * f64::from(length)) as f32;

    // The ends of a line that crosses all lanes at `px` on the time axis, in either orientation.
    let (_, near) = scene.along((plot.x, plot.y));
    let (_, far) = scene.along((plot.x + plot.w, plot.y + plot.h));
    let across = |px: f32| (scene.along((px, near)), scene.along((px, far)));
    let (line_start, line_end) = across(difference_px.clamp(start, end));
    let (_, (right, bottom)) = across(end);

    // Insert the tint and its dashed edge first, so that they lie behind the diagram.
    let item = |shape: Shape, alpha: f32| SceneItem {
        shape,
        ink: ColourRole::Future,
        alpha,
        clipped: true,
        part: None,
    };
    if difference_px < end {
        let (left, top) = line_start;
        let background = Rect {
            x: left,
            y: top,
            w: right - left,
            h: bottom - top,
        };
        scene
            .items
            .insert(0, item(Shape::Fill(background), TINT_OPACITY));
    }
    if (start..end).contains(&difference_px) {
        let line = Shape::Line {
            from: line_start,
            to: line_end,
            width: 1.6,
            dash: Some((5.0, 4.0)),
        };
        scene.items.insert(1, item(line, 1.0));
    }

    let unique_events = scene
        .events
        .iter()
        .filter(|e| !e.folded && unique_records.contains(&e.id));
    let outline = |((l, t), (r, b)): Corners| Shape::Path {
        points: vec![(l, t), (r, t), (r, b), (l, b), (l, t)],
        width: 1.5,
    };
    let boxes = merged_boxes(unique_events.map(|e| e.at));
    scene
        .items
        .extend(boxes.into_iter().map(|corners| item(outline(corners), 0.9)));
}

/// Where the first difference lies on an axis.
fn difference_units(run: &Run, index: &DiagramIndex, axis: Axis, first: &FirstDifference) -> f64 {
    if axis == Axis::Time {
        return first.at_us as f64;
    }
    if first.record >= run.trace().len() {
        return index.end(axis, first.at_us as f64);
    }

    // On the logical axis, the difference begins halfway between two events.
    let lead = if axis == Axis::Logical {
        LOGICAL_STEP / 2.0
    } else {
        0.0
    };
    index.units(axis, run.trace(), first.record) - lead
}

/// The top left and the bottom right.
type Corners = (Point, Point);

fn overlap((a_min, a_max): Corners, (b_min, b_max): Corners) -> bool {
    a_min.0 < b_max.0 && b_min.0 < a_max.0 && a_min.1 < b_max.1 && b_min.1 < a_max.1
}

/// A box around each point. Boxes that would overlap become one, so that they hide nothing.
fn merged_boxes(points: impl Iterator<Item = Point>) -> Vec<Corners> {
    let mut boxes: Vec<Corners> = Vec::new();
    for (x, y) in points {
        let mut min = (x - BOX_HALF_SIDE_PX, y - BOX_HALF_SIDE_PX);
        let mut max = (x + BOX_HALF_SIDE_PX, y + BOX_HALF_SIDE_PX);
        // Each merge enlarges the box, which may then overlap another one.
        while let Some(i) = boxes.iter().position(|other| overlap(*other, (min, max))) {
            let (other_min, other_max) = boxes.swap_remove(i);
            min = (min.0.min(other_min.0), min.1.min(other_min.1));
            max = (max.0.max(other_max.0), max.1.max(other_max.1));
        }
        boxes.push((min, max));
    }
    boxes
}

#[test]
fn overlapping_boxes_merge_and_distant_ones_do_not() {
    let points = [(10.0, 10.0), (40.0, 10.0), (10.0, 50.0), (25.0, 12.0)];
    assert_eq!(
        merged_boxes(points.into_iter()),
        [((1.5, 41.5), (18.5, 58.5)), ((1.5, 1.5), (48.5, 20.5))]
    );
}
