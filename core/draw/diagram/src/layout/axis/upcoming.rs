//! Points out where an event will happen, without showing anything about it.

use super::projection::Projection;
use crate::layout::defects::footprint_of;
use crate::layout::painter::{Font, SMALL_FONT};
use crate::layout::view::DiagramView;
use crate::scene::theme::ColourRole;
use crate::scene::{Rect, Scene, SceneItem, Shape};
use crate::select::times::Times;
use lightcone_trace::{NodeId, RecordId};

const RADIUS: f32 = 8.5;

/// The record `id` will happen on a process at a time.
pub(crate) fn ring_upcoming_event(
    scene: &mut Scene,
    times: Times,
    view: &DiagramView,
    id: RecordId,
    node: NodeId,
    at_us: u64,
) {
    let Some(&across) = scene.lanes.get(usize::from(node)) else {
        return;
    };
    let (start, length) = scene.plot_span();
    let along = Projection::new(times, view, start, length, None).x_of_upcoming(id, at_us);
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
