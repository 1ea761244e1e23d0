//! Turns pointer positions into commands that place the cut.

use super::canvas_state::SceneRef;
use crate::session::{Session, ViewCommand};
use lightcone_diagram::scene::{Point, Scene};
use lightcone_trace::{NodeId, RecordId};

/// Hit distance of a lane.
const LANE_HIT_DISTANCE_PX: f32 = 8.0;

/// Toggles the cut. A new one goes to the pointer, else the visible cursor, else the middle.
pub(crate) fn toggle_cut_command(s: &Session, scene: &SceneRef) -> ViewCommand {
    if s.view.cut.is_some() {
        return ViewCommand::RemoveCut;
    }
    let pointer = scene.pointer_position();
    let scene = scene.painted.borrow();
    if let Some(pointer) = pointer
        && scene.plot.is_some_and(|plot| plot.contains(pointer))
    {
        return straight_cut_through(s, &scene, pointer);
    }

    let is_cursor_visible = (0.0..=1.0).contains(&s.cursor_fraction());
    if is_cursor_visible {
        let at_cursor = (s.cursor_units(), s.run().position());
        return ViewCommand::PlaceCut(vec![at_cursor; s.run().names().len()]);
    }

    // Keep the cut inside the visible range.
    let middle = scene
        .plot
        .map(|plot| (plot.x + plot.w / 2.0, plot.y + plot.h / 2.0));
    straight_cut_through(s, &scene, middle.unwrap_or_default())
}

/// The axis position of a point.
fn axis_units_at(s: &Session, scene: &Scene, p: Point) -> f64 {
    let (start, length) = scene.plot_span();
    s.view
        .viewport
        .units_at_fraction(f64::from((scene.along(p).0 - start) / length))
}

/// A lane's first record after a point. Simultaneous events are split as they are drawn.
fn first_record_after(s: &Session, scene: &Scene, node: NodeId, p: Point) -> RecordId {
    let by_axis = s
        .view
        .record_bound_at(&s.document, axis_units_at(s, scene, p));
    let later = scene
        .events
        .iter()
        .filter(|e| s.run().trace().record(e.id).node == node);
    let later = later.filter(|e| scene.along(e.at).0 > scene.along(p).0 && e.id < by_axis);
    later.map(|e| e.id).min().unwrap_or(by_axis)
}

/// A straight cut through a point.
pub fn straight_cut_through(s: &Session, scene: &Scene, p: Point) -> ViewCommand {
    let at = axis_units_at(s, scene, p);
    ViewCommand::PlaceCut(
        (0..s.run().names().len())
            .map(|node| (at, first_record_after(s, scene, node as NodeId, p)))
            .collect(),
    )
}

/// Moves the cut on one lane to a point.
pub fn move_cut_on_lane(s: &Session, scene: &Scene, node: NodeId, p: Point) -> ViewCommand {
    ViewCommand::MoveCutHandle(
        node,
        axis_units_at(s, scene, p),
        first_record_after(s, scene, node, p),
    )
}

/// Moves the cut on each lane that the pointer has crossed or is on.
pub fn move_cut_on_crossed_lanes(
    s: &Session,
    scene: &Scene,
    before: Point,
    at: Point,
) -> Vec<ViewCommand> {
    let (_, from_px) = scene.along(before);
    let (_, to_px) = scene.along(at);
    let mut commands = Vec::new();
    for (node, &lane_px) in scene.lanes.iter().enumerate() {
        let is_on_lane = (to_px - lane_px).abs() <= LANE_HIT_DISTANCE_PX;
        let has_crossed = (from_px < lane_px) != (to_px < lane_px);
        if is_on_lane {
            commands.push(move_cut_on_lane(s, scene, node as NodeId, at));
        } else if has_crossed {
            // Find where the straight line between the two pointer positions meets the lane.
            let fraction = (lane_px - from_px) / (to_px - from_px);
            let crossing = (
                before.0 + (at.0 - before.0) * fraction,
                before.1 + (at.1 - before.1) * fraction,
            );
            commands.push(move_cut_on_lane(s, scene, node as NodeId, crossing));
        }
    }
    commands
}
