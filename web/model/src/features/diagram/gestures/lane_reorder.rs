//! Reorders lanes by dragging or with the keyboard.

use crate::session::{Session, ViewCommand};
use lightcone_diagram::scene::{Point, Scene};
use lightcone_trace::NodeId;

/// The other lanes' positions, and how many precede a point.
pub fn other_lane_positions(
    s: &Session,
    scene: &Scene,
    node: NodeId,
    at: Point,
) -> (Vec<f32>, usize) {
    let across = scene.along(at).1;
    let lanes = s.lanes().into_iter().filter(|lane| *lane != node);
    let positions: Vec<f32> = lanes
        .filter_map(|lane| scene.lanes.get(usize::from(lane)).copied())
        .collect();
    let before = positions
        .iter()
        .filter(|position| **position < across)
        .count();
    (positions, before)
}

/// The command for dropping a lane at a point.
pub fn drop_command(s: &Session, scene: &Scene, node: NodeId, at: Point) -> ViewCommand {
    ViewCommand::MoveLane(node, other_lane_positions(s, scene, node, at).1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::page::command::move_lane_command;
    use crate::session::default_session;
    use lightcone_diagram::lay_out;

    #[test]
    fn a_lane_moves_to_where_it_is_dropped_and_its_menu_moves_it_by_one() {
        let mut s = default_session();
        let scene =
            |s: &Session| lay_out(s.run(), s.index(), &s.diagram_view(800.0, 400.0), s.frame());
        let before = scene(&s);
        // P1 between P2 and P3.
        let command = drop_command(&s, &before, 0, (20.0, before.lanes[1] + 3.0));
        s.viewer().handle_view_command(command);
        assert_eq!(s.lanes(), [1, 0, 2]);
        let after = scene(&s);
        assert_eq!(
            after.lanes,
            [before.lanes[1], before.lanes[0], before.lanes[2]]
        );
        // Dropping a lane in place changes nothing.
        let command = drop_command(&s, &after, 0, (20.0, after.lanes[0]));
        s.viewer().handle_view_command(command);
        assert_eq!(s.lanes(), [1, 0, 2]);
        let (command, disabled_reason) = move_lane_command(&s.lanes(), 0, false);
        assert_eq!(disabled_reason, None);
        s.viewer().handle_view_command(command);
        assert!(
            s.view.lane_settings.order().is_empty(),
            "the order in which they are numbered is none"
        );
        let lanes = s.lanes();
        assert!(
            move_lane_command(&lanes, 0, false).1.is_some()
                && move_lane_command(&lanes, 2, true).1.is_some()
        );
    }
}
