//! Points out where an event will happen, without showing anything about it.

use super::projection::Projection;
use crate::index::DiagramIndex;
use crate::layout::defects::footprint_of;
use crate::layout::painter::{Font, SMALL_FONT};
use crate::layout::view::DiagramView;
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Scene, SceneItem, Shape};
use lightcone_engine::Run;
use lightcone_trace::{Record, RecordId};

const RADIUS: f32 = 8.5;

/// Adds a circled question mark to the scene of a view, at a record that the run has not simulated
/// yet.
pub fn ring_upcoming_event(
    scene: &mut Scene,
    run: &Run,
    index: &DiagramIndex,
    view: &DiagramView,
    id: RecordId,
    record: &Record,
) {
    let Some(&across) = scene.lanes.get(usize::from(record.node)) else {
        return;
    };
    let (start, length) = scene.plot_span();
    let along = Projection::new(run.trace(), index, view, start, length, None)
        .x_of_upcoming(id, record.at_us);
    let at = scene.along((along, across));
    // The words of bands and arrows were placed before the ring was known. Remove any that it
    // overlaps.
    let ring = Rect::around(at, 2.0 * RADIUS, RADIUS);
    scene.items.retain(|item| {
        let is_word = matches!(item.shape, Shape::Text { along: None, .. })
            && item.clipped
            && item.ink != ColourRole::Paper;
        !is_word || !footprint_of(&item.shape).bounds().overlaps(&ring)
    });
    let ink = ColourRole::Accent;
    let shapes = [
        Shape::Ring {
            at,
            r: RADIUS,
            width: 2.0,
            filled: true,
        },
        Font::SMALL
            .bold()
            .centred()
            .shape((at.0, at.1 + SMALL_FONT * 0.35), "?".into()),
    ];
    scene.items.extend(shapes.map(|shape| SceneItem {
        shape,
        ink,
        alpha: 1.0,
        clipped: true,
        part: None,
    }));
}
