//! Figures attribute partitions, losses, delays and violations to the right lanes and arrows.

use crate::common::{preset_figure, run_builtin_with_index, scene_texts};
use lightcone_core::engine::run;
use lightcone_core::script::compile;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Scene, Shape};
use lightcone_diagram::{DiagramIndex, FigurePreset};

fn figure(lines: &[&str]) -> Scene {
    let run = run(compile(&lines.join("\n"), None).unwrap().scenario);
    preset_figure(&run, &DiagramIndex::of(&run), FigurePreset::Page).1
}

fn places_of(scene: &Scene, wanted: &str) -> Vec<Point> {
    let places = scene.items.iter().filter_map(|item| match &item.shape {
        Shape::Text { at, text, .. } if text == wanted => Some(*at),
        _ => None,
    });
    places.collect()
}

#[test]
fn each_side_but_the_largest_has_a_box_and_a_name() {
    let scene = figure(&[
        "lab total-order",
        "set processes=6",
        "P1 multicast A",
        "partition P1 P3 | P5",
    ]);
    for (name, expected) in [("Side 1", &[0, 2][..]), ("Side 2", &[4]), ("Side 3", &[])] {
        let places = places_of(&scene, name).into_iter();
        let lanes = Vec::from_iter(places.filter_map(|at| scene.nearest_lane(at)));
        assert_eq!(lanes, expected, "{name}");
    }
    assert_eq!(super::effects::shaded_boxes(&scene).len(), 3);
}

#[test]
fn each_violation_has_a_row_below_the_lanes_that_says_what_went_wrong() {
    let scene = figure(&[
        "lab mesi",
        "break no-invalidate",
        "C1 read x",
        "C2 read x",
        "C1 write x 7",
        "C2 read x",
        "C3 read x",
    ]);
    let ys = ["single writer", "read last write", "clean equals memory"]
        .map(|rule| places_of(&scene, &format!("rule “{rule}” violated"))[0].1);
    let plot = scene.plot.unwrap();
    assert!(
        plot.y + plot.h < ys[0] && ys[0] < ys[1] && ys[1] < ys[2],
        "{ys:?}"
    );
    let explanation = places_of(
        &scene,
        "C1 holds x in state M while C2 holds it in state S.",
    )[0];
    assert!((ys[0]..ys[1]).contains(&explanation.1), "{explanation:?}");
}

#[test]
fn the_line_of_a_violation_leads_from_its_event_to_its_row() {
    let scene = super::effects::scene(
        "lab mesi; break no-invalidate; C1 read x; C2 read x; C1 write x 7",
        super::effects::RIGHT,
    );
    let ends = scene.items.iter().filter_map(|item| match item.shape {
        Shape::Line {
            from,
            to,
            dash: Some(_),
            ..
        } if item.ink == ColourRole::Bad => Some([from.1, to.1]),
        _ => None,
    });
    let ys = Vec::from_iter(ends.flatten());
    let plot = scene.plot.unwrap();
    assert_eq!(
        (ys[0], ys[ys.len() - 1]),
        (scene.lanes[0], plot.y + plot.h + 1.0)
    );
}

#[test]
fn a_cross_stays_off_a_delivered_arrow() {
    let scene = figure(&[
        "lab vector-clocks",
        "hold",
        "P3 send P2 c",
        "P2 send P3 d",
        "P2 lose c",
        "P3 receive d",
    ]);
    let arrow = |id| {
        scene
            .arrows
            .iter()
            .find(|arrow| arrow.message == id)
            .unwrap()
    };
    let cross = arrow(0).to;
    let from = arrow(1).from;
    let to = arrow(1).to;
    let y_of_arrow = from.1 + (to.1 - from.1) * (cross.0 - from.0) / (to.0 - from.0);
    assert!((cross.1 - y_of_arrow).abs() > 7.0);
}

#[test]
fn only_the_offending_event_has_a_red_ring() {
    let scene = figure(&[
        "lab vector-clocks",
        "break no-tick-on-receive",
        "P1 send P2 a",
    ]);
    let ringed = scene.items.iter().filter_map(|item| match item.shape {
        Shape::Ring { at, .. } if item.clipped && item.ink == ColourRole::Bad => {
            scene.nearest_lane(at)
        }
        _ => None,
    });
    assert_eq!(Vec::from_iter(ringed), [1]);
}

#[test]
fn a_message_is_called_delayed_only_if_it_arrives_later() {
    for (ms, label) in [(60, "a (delayed)"), (2, "a")] {
        let action = format!("deliver P1->P2#1 in {ms}");
        let scene = figure(&["lab vector-clocks", "P1 send P2 a", &action, "P1 send P3 b"]);
        let texts = scene_texts(&scene);
        assert!(texts.contains(&label) && texts.contains(&"b"), "{texts:?}");
    }
}

#[test]
fn brokers_keep_their_order_whoever_owns_the_queue() {
    let builtin = &lightcone_core::labs::LABS
        .iter()
        .find(|lab| lab.spec().id == "queue")
        .unwrap()
        .spec()
        .scenarios[0];
    let (run, index) = run_builtin_with_index("queue", builtin.id);
    assert!(index.lane_order(run.names().len(), &[]).is_sorted());
}

#[test]
fn a_narrow_band_has_its_word_beside_it() {
    let (run, index) = run_builtin_with_index("raft-lock", "figure-8");
    let (_, scene) = preset_figure(&run, &index, FigurePreset::Page);
    assert!(
        !scene_texts(&scene)
            .iter()
            .any(|text| ["C", "L"].contains(text))
    );
    let is_beside = |shape: &Shape| matches!(shape, Shape::Text { text, halo: true, .. } if text.starts_with("Candidate"));
    assert!(scene.items.iter().any(|item| is_beside(&item.shape)));
}
