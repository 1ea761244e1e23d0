//! Marks the differences between two compared branches.

use crate::model::branches::Difference;
use lightcone_core::engine::Run;
use lightcone_core::trace::RecordId;
use lightcone_core::views::diagram::scene::{Item, Point, Rect, Scene, Shape};
use lightcone_core::views::diagram::theme::Ink;
use lightcone_core::views::diagram::{Axis, Index, LOGICAL_STEP, View};
use std::collections::BTreeSet;

/// Opacity of the tint after the first difference.
const TINT: f32 = 0.08;
/// Half the side of the square around a differing event.
const SQUARE_PX: f32 = 8.5;

/// Tints the background from the first difference on, and boxes the events that only this branch has.
pub(crate) fn mark_difference(
    scene: &mut Scene,
    run: &Run,
    index: &Index,
    view: &View,
    first: Difference,
    alone: &BTreeSet<RecordId>,
) {
    let Some(plot) = scene.plot else { return };
    let units = match view.axis {
        Axis::Time => first.at_us as f64,
        axis if first.record < run.trace().len() => {
            let half = if axis == Axis::Logical { LOGICAL_STEP / 2.0 } else { 0.0 };
            index.units(axis, run.trace(), first.record) - half
        }
        axis => index.end(axis, first.at_us as f64),
    };
    let share = (units - view.from) / (view.to - view.from);
    // Spans all lanes in either orientation.
    let (start, length) = scene.stretch();
    let (near, far) = (scene.along((plot.x, plot.y)).1, scene.along((plot.x + plot.w, plot.y + plot.h)).1);
    let across = |x: f32| (scene.along((x, near)), scene.along((x, far)));
    let x = start + (share * f64::from(length)) as f32;
    let end = start + length;
    let put = |shape: Shape, alpha: f32| Item { shape, ink: Ink::Future, alpha, clipped: true, part: None };
    let (first, last) = (across(x.clamp(start, end)), across(end));
    if x < end {
        let ((left, top), (right, bottom)) = (first.0, last.1);
        let ground = Rect { x: left, y: top, w: right - left, h: bottom - top };
        scene.items.insert(0, put(Shape::Fill(ground), TINT));
    }
    if x >= start && x < end {
        let line = Shape::Line { from: first.0, to: first.1, width: 1.6, dash: Some((5.0, 4.0)) };
        scene.items.insert(1, put(line, 1.0));
    }
    let square = |at: Point| {
        let (l, r, t, b) = (at.0 - SQUARE_PX, at.0 + SQUARE_PX, at.1 - SQUARE_PX, at.1 + SQUARE_PX);
        Shape::Path { points: vec![(l, t), (r, t), (r, b), (l, b), (l, t)], width: 1.5 }
    };
    let own = scene.events.iter().filter(|e| !e.folded && alone.contains(&e.id));
    let squares: Vec<Item> = own.map(|e| put(square(e.at), 0.9)).collect();
    scene.items.extend(squares);
}
