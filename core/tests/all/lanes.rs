//! When lanes are reordered, everything on a lane moves with it.

use lightcone_core::engine::{Run, run};
use lightcone_core::labs;
use lightcone_core::trace::NodeId;
use lightcone_core::trace::hints::Hue;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::{CutLine, DiagramIndex, DiagramView, Orientation, lane_order, lay_out};

const PARTITION_SCENARIO: &str = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":10},"until_ms":100,
    "acts":[{"at_ms":5,"act":{"request":{"node":"P1","op":"send","args":{"to":"P2"}}}},
            {"at_ms":40,"act":{"partition":{"groups":[["P1","P2"],["P3"]]}}}]}"#;

fn scene_with_lane_order(
    run: &Run,
    order: &[NodeId],
    change: impl FnOnce(&mut DiagramView),
) -> Scene {
    let mut index = DiagramIndex::default();
    index.update(run);
    let mut view = DiagramView::whole(900.0, 3, 0.0, 100_000.0);
    view.selection.lanes.order = order.to_vec();
    change(&mut view);
    lay_out(run, &index, &view, &run.frame())
}

#[test]
fn a_partial_or_invalid_lane_order_is_completed() {
    assert_eq!(lane_order(3, &[]), [0, 1, 2]);
    assert_eq!(lane_order(3, &[2]), [2, 0, 1]);
    assert_eq!(lane_order(3, &[1, 9, 1, 0]), [1, 0, 2]);
    assert_eq!(lane_order(0, &[1]), [0; 0]);
}

#[test]
fn events_arrows_and_names_go_with_their_lanes() {
    let run = run(labs::parse(PARTITION_SCENARIO).expect("the scenario is valid"));
    for orientation in [Orientation::Right, Orientation::Down] {
        let default = scene_with_lane_order(&run, &[], |v| v.orientation = orientation);
        let reordered = scene_with_lane_order(&run, &[2, 0, 1], |v| v.orientation = orientation);
        assert_eq!(
            reordered.lanes,
            [default.lanes[1], default.lanes[2], default.lanes[0]]
        );
        for event in &reordered.events {
            assert_eq!(
                reordered.nearest_lane(event.at),
                Some(run.trace().record(event.id).node),
                "{event:?}"
            );
        }
        let arrow = reordered.arrows[0];
        assert_eq!(
            [arrow.from, arrow.to].map(|end| reordered.nearest_lane(end)),
            [Some(0), Some(1)],
            "from P1 to P2"
        );
        let name = |scene: &Scene, node: usize| {
            let rect = scene.names[node].rect;
            scene
                .along((rect.x + rect.w / 2.0, rect.y + rect.h / 2.0))
                .1
        };
        assert!((name(&reordered, 2) - reordered.lanes[2]).abs() < 1.0);
    }
}

#[test]
fn the_smaller_side_of_a_partition_and_cut_lines_follow_the_lane_order() {
    let run = run(labs::parse(PARTITION_SCENARIO).expect("the scenario is valid"));
    for order in [&[][..], &[0, 2, 1], &[2, 0, 1]] {
        let scene = scene_with_lane_order(&run, order, |_| {});
        let tint = scene
            .items
            .iter()
            .find(|item| item.ink == ColourRole::tint(Hue::Purple))
            .expect("a tint");
        let area = tint.shape.painted_bounds();
        let is_tinted: Vec<bool> = scene
            .lanes
            .iter()
            .map(|&y| area.contains((area.x, y)))
            .collect();
        assert_eq!(is_tinted, [false, false, true], "{order:?}");
    }
    let handles = vec![(20_000.0, 0); 3];
    let cut = scene_with_lane_order(&run, &[2, 0, 1], |view| {
        view.pointer.cut = Some(CutLine {
            handles,
            chosen: None,
            backwards: Vec::new(),
        });
    });
    let path = cut.items.iter().find_map(|item| match &item.shape {
        Shape::Path { points, .. } if item.ink == ColourRole::Accent => Some(points.clone()),
        _ => None,
    });
    let down: Vec<f32> = path.expect("a line").iter().map(|p| p.1).collect();
    assert!(down.is_sorted(), "the line goes one way: {down:?}");
}

#[test]
fn records_without_a_process_can_be_selected_and_focused() {
    let run = run(labs::parse(PARTITION_SCENARIO).expect("the scenario is valid"));
    let len = run.trace().len();
    let nowhere =
        (0..len).find(|&id| usize::from(run.trace().record(id).node) >= run.names().len());
    assert!(nowhere.is_some(), "the partition happens at no process");
    for a in 0..=len {
        for b in [None, nowhere, Some(len - 1)] {
            let scene = scene_with_lane_order(&run, &[], |v| {
                (v.pointer.focus, v.pointer.chosen) = (Some(a), [Some(a), b])
            });
            assert_eq!(scene.lanes.len(), 3);
        }
    }
}
