//! Small figures in which an effect once lacked its cause, or a shape said something false.
//! [`figure`] checks the causes in each.

use super::paper::{PAGE, count_straight_arrows, figure};
use crate::common::scene_texts;
use lightcone_core::engine::{Run, run};
use lightcone_core::script::compile;
use lightcone_core::trace::hints::Hue;
use lightcone_diagram::layout::painter::wrap_text;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Scene, Shape};
use lightcone_diagram::{
    Caption, Choices, DiagramIndex, FigureRequest, Orientation, RunFigure, fit_figure,
};

pub(super) const HALF: FigureRequest = FigureRequest {
    height_max_mm: FigureRequest::HALF_PAGE_HEIGHT_MM,
    ..PAGE
};
pub(super) const DOWN: FigureRequest = FigureRequest {
    orientation: Some(Orientation::Down),
    ..PAGE
};
pub(super) const RIGHT: FigureRequest = FigureRequest {
    orientation: Some(Orientation::Right),
    ..PAGE
};
const OVERTAKEN: &str = "lab causal-multicast; delay P1->P3 70; at 0: P1 multicast question; \
                         at 20: P2 multicast answer; at 40: P1 multicast thanks";

pub(super) fn scripted(script: &str) -> (Run, DiagramIndex) {
    let run = run(compile(&script.replace("; ", "\n"), None).unwrap().scenario);
    let index = DiagramIndex::of(&run);
    (run, index)
}

pub(super) fn scene(script: &str, request: FigureRequest) -> Scene {
    let (run, index) = scripted(script);
    figure(&run, &index, request).scene
}

/// The figure of a Raft run after the user has given its servers one lane.
pub(super) fn with_joined_servers(script: &str) -> Scene {
    let (run, index) = scripted(script);
    let choices = Choices {
        toggled_groups: vec![0],
        ..Choices::of(&run, &index)
    };
    let view = fit_figure(&run, &index, &choices, PAGE);
    let caption = Caption::of(&run, None);
    RunFigure::new(&run, &index, &view, &run.frame(), Some(&caption)).scene
}

/// Where the texts stand that `is_wanted` accepts, from the top.
pub(super) fn places(scene: &Scene, is_wanted: impl Fn(&str) -> bool) -> Vec<Point> {
    let texts = scene.items.iter().filter_map(|item| match &item.shape {
        Shape::Text { at, text, .. } if is_wanted(text) => Some(*at),
        _ => None,
    });
    let mut places = Vec::from_iter(texts);
    places.sort_by(|a, b| a.1.total_cmp(&b.1));
    places
}

pub(super) fn heights(scene: &Scene, wanted: &str) -> Vec<f32> {
    let places = places(scene, |text| text == wanted);
    places.into_iter().map(|(_, y)| y).collect()
}

fn bottom(area: &Rect) -> f32 {
    area.y + area.h
}

fn right(area: &Rect) -> f32 {
    area.x + area.w
}

fn bars(scene: &Scene) -> Vec<Rect> {
    let boxes = scene.ballots.iter().map(|(area, _)| *area);
    boxes.filter(|area| area.h < 12.0).collect()
}

pub(super) fn shaded_boxes(scene: &Scene) -> Vec<Rect> {
    let boxes = scene.items.iter().filter_map(|item| match item.shape {
        Shape::Fill(area) if item.ink == ColourRole::tint(Hue::Purple) => Some(area),
        _ => None,
    });
    boxes.collect()
}

#[test]
fn a_write_is_applied_after_the_message_that_brings_it() {
    let scene = scene(
        "lab causal-kv; client1 put node1 a 1; client2 get node2 a; crash node3; \
         client2 put node2 b 2; client1 get node1 b; restart node3; client1 put node3 c 3; \
         client2 get node1 c",
        HALF,
    );
    let chips = heights(&scene, "a");
    assert_eq!(chips.len(), 3);
    let mut heads = Vec::from_iter(scene.arrows.iter().map(|arrow| arrow.to.1));
    heads.sort_by(f32::total_cmp);
    // The request, and its copies to the two other nodes.
    assert!(
        chips.iter().zip(heads).all(|(chip, head)| head <= *chip),
        "{chips:?}"
    );
}

#[test]
fn copies_are_drawn_when_they_happen() {
    let scene = scene(
        "lab queue; set replicas=3; p1 produce orders book; partition b2; p1 produce orders lamp; \
         heal; w1 consume orders; w2 consume orders",
        DOWN,
    );
    let healed = bottom(&shaded_boxes(&scene)[0]);
    let mut states = places(&scene, |text| text.starts_with("lamp:")).into_iter();
    let stored = states.find(|&(_, y)| y > healed);
    let copies = heights(&scene, "copy");
    assert!(
        copies
            .iter()
            .any(|y| (healed..stored.unwrap().1).contains(y))
    );
}

#[test]
fn the_leader_takes_part_in_a_commit() {
    let scene = scene(
        "lab zk-lock; c1 lock; partition zk3; c2 lock; c1 unlock; heal",
        PAGE,
    );
    let leader_x = scene.lanes[2];
    let granted_y = heights(&scene, "Holds")[0];
    let is_in_bar = |bar: &Rect| bar.y < granted_y && (bar.x..right(bar)).contains(&leader_x);
    let mut arrows = scene.arrows.iter();
    assert!(
        bars(&scene).iter().any(is_in_bar)
            || arrows.any(|arrow| arrow.from.0 == leader_x && arrow.to.1 < granted_y)
    );
}

#[test]
fn a_reply_has_its_request_and_a_retry_its_reason() {
    let scene = scene(
        "lab raft-lock; set servers=3; timeout S1; client_A acquire a; \
         partition client_A & client_A release a; wait 30; heal; client_B acquire a",
        PAGE,
    );
    let redirect = heights(&scene, "ask S1")[0];
    let releases = heights(&scene, "release a");
    // The first one is lost.
    assert_eq!(releases.iter().filter(|y| **y < redirect).count(), 2);
}

#[test]
fn lost_copies_go_towards_their_receivers_and_end() {
    let scene = scene(
        "lab causal-multicast; P1 multicast hello; partition P2; \
         P2 multicast alone & P3 multicast news; wait 50; heal; P1 multicast bye",
        DOWN,
    );
    let side = shaded_boxes(&scene)[0];
    let inside = scene
        .arrows
        .iter()
        .filter(|arrow| side.contains(arrow.from));
    let ends = Vec::from_iter(inside.map(|arrow| arrow.to.0.round()));
    assert_eq!(ends, [side.x.round(), right(&side).round()]);
    let [arrows, straight] = count_straight_arrows(&scene);
    assert_eq!(arrows, straight);
}

#[test]
fn chips_give_way_to_straight_arrows() {
    assert_eq!(count_straight_arrows(&scene(OVERTAKEN, PAGE)), [6, 6]);
}

#[test]
fn a_message_that_waits_arrives_before_the_partition() {
    for request in [DOWN, RIGHT] {
        let scene = scene(
            "lab vector-clocks; at 0: pause P3; at 5: P1 send P3 note; at 30: partition P3; \
             at 50: resume P3; at 80: heal",
            request,
        );
        let side = shaded_boxes(&scene)[0];
        let arrow = scene.arrows.iter().find(|arrow| !arrow.link).unwrap();
        assert!(scene.along(arrow.to).0 <= scene.along((side.x, side.y)).0);
        assert!(scene_texts(&scene).contains(&"waits"));
    }
}

#[test]
fn a_partition_is_a_box_in_both_directions() {
    for request in [DOWN, RIGHT] {
        let scene = scene(
            "lab vector-clocks; set processes=4; P1 send P3 a; partition P1 P2 | P3 P4; \
             P2 send P3 b; heal",
            request,
        );
        let [side] = shaded_boxes(&scene)[..] else {
            panic!("one side is marked")
        };
        let across = |corner: Point| scene.along(corner).1;
        let span = across((side.x, side.y))..across((right(&side), bottom(&side)));
        let inside = [0, 1, 2].map(|node| span.contains(&scene.lanes[node]));
        assert_eq!(inside, [true, true, false]);
        assert!(!scene_texts(&scene).contains(&"X"));
    }
}

#[test]
fn nothing_waits_below_its_delivery() {
    let scene = scene(
        "lab total-order; delay P1 P3 40; at 0: P1 multicast \"deposit 50\"; \
         at 5: P3 multicast \"add 10% interest\"",
        DOWN,
    );
    let tags = places(&scene, |text| {
        (text.ends_with("waits") && !text.contains(':')) || text == "Waiting"
    });
    assert!(!tags.is_empty());
    for tag in tags {
        let lane = scene.nearest_lane(tag);
        let mut chips = scene.ballots.iter().map(|(area, _)| area);
        let first = chips.find(|chip| scene.nearest_lane((chip.x + chip.w / 2.0, chip.y)) == lane);
        assert!(tag.1 < bottom(first.unwrap()), "{tag:?}");
    }
}

#[test]
fn an_earlier_send_comes_in_from_the_edge() {
    let start_and_plot = |orientation| {
        let excerpt = FigureRequest {
            steps: Some((2, 4)),
            orientation: Some(orientation),
            ..HALF
        };
        let scene = scene(OVERTAKEN, excerpt);
        let question = scene.arrows.iter().find(|arrow| arrow.message == 1);
        (question.unwrap().from, scene.plot.unwrap())
    };
    let (start, plot) = start_and_plot(Orientation::Down);
    assert_eq!(start.1, plot.y);
    // Along an axis, the plot clips the arrow.
    let (start, plot) = start_and_plot(Orientation::Right);
    assert!(start.0 <= plot.x, "{start:?}");
}

#[test]
fn the_line_to_a_violation_starts_at_its_ring() {
    let scene = scene(
        "lab raft-lock; set servers=3; break vote-not-persisted; hold; timeout S1; timeout S3; \
         S2 receive RequestVote from S1; S1 receive from S2; crash S2; restart S2; \
         S2 receive RequestVote from S3; S3 receive from S2",
        DOWN,
    );
    let red = scene
        .items
        .iter()
        .filter(|item| item.ink == ColourRole::Bad && item.clipped);
    let mut rings = Vec::new();
    let mut lines = Vec::new();
    for item in red {
        match item.shape {
            Shape::Ring { at, .. } => rings.push(at.1),
            Shape::Line {
                from,
                to,
                dash: Some(_),
                ..
            } if from.1 == to.1 => lines.push(from.1),
            _ => {}
        }
    }
    assert_eq!((rings.len(), &rings), (2, &lines));
}

#[test]
fn a_request_that_reaches_a_busy_bus_has_its_own_label() {
    let scene = scene("lab mesi; C1 write x 1 & C3 read y", RIGHT);
    // The others are in their boxes.
    assert_eq!(heights(&scene, "BusRd y waits").len(), 1);
    assert_eq!(heights(&scene, "BusRd y").len(), 1);
    assert_eq!(heights(&scene, "BusRdX x").len(), 1);
}

#[test]
fn a_delivery_without_an_acknowledgement_is_explained_once() {
    let words = |script| scene_texts(&scene(script, DOWN)).join(" ");
    let text = words("lab total-order; P1 multicast A & P3 multicast B");
    assert!(
        text.contains("At P2, a late enough timestamp from P3 counts as an acknowledgement of A."),
        "{text}"
    );
    assert_eq!(text.matches("counts as").count(), 1);
    assert!(!words("lab total-order; P1 multicast A; P3 multicast B").contains("counts as"));
}

#[test]
fn an_arrow_that_leaves_a_partition_is_explained() {
    for request in [DOWN, RIGHT] {
        for (heal_ms, is_received) in [(15, true), (25, false)] {
            let script = format!(
                "lab vector-clocks; at 5: partition P1; at 10: P1 send P2 a; at {heal_ms}: heal"
            );
            let text = scene_texts(&scene(&script, request)).join(" ");
            assert_eq!(
                text.contains("heals before it arrives"),
                is_received,
                "{text}"
            );
        }
    }
}

pub(super) fn all_words(scene: &Scene) -> String {
    scene_texts(scene).join(" ")
}

#[test]
fn a_figure_says_what_no_request_explains() {
    for (script, words) in [
        (
            "lab raft-lock; set servers=3 clients=2; seed 11; client_A acquire printer; \
             isolate leader; client_B acquire printer; heal",
            "discards its uncommitted expiry of client_A's lease",
        ),
        (
            "lab zk-lock; c1 lock; c2 lock; crash c1",
            "c1’s session expires",
        ),
        ("lab zk-lock; c1 lock", "creating the parent node"),
        ("lab zk-lock; c1 lock", "ZooKeeper: zk1, zk2, zk3."),
    ] {
        let text = all_words(&scene(script, DOWN));
        assert!(text.contains(words), "{words}: {text}");
    }

    // On their own lanes, the servers' messages stand beside the sentence about the expiry.
    let text = all_words(&with_joined_servers(
        "lab raft-lock; seed 5; client_A acquire a; client_B acquire a; crash client_A",
    ));
    assert!(text.contains("client_A's lease expires"), "{text}");
}

#[test]
fn a_line_does_not_break_within_a_value() {
    for width in 60..160 {
        let lines = wrap_text(
            "node1 keeps x = 2 and adds 10 % in term 3.",
            12.0,
            width as f32,
        );
        for phrase in ["x = 2", "10 %", "term 3."] {
            assert!(lines.iter().any(|line| line.contains(phrase)), "{lines:?}");
        }
    }
}

#[test]
fn a_message_that_arrives_during_a_disk_write_is_not_its_cause() {
    // The replica's "stored" for the first ack arrives while the owner writes the second.
    let (run, index) = crate::common::run_builtin_with_index("queue", "happy-path");
    let scene = figure(&run, &index, PAGE).scene;
    let labels = scene
        .arrows
        .iter()
        .map(|arrow| run.message_label(arrow.message));
    let replies = labels.filter(|label| label.starts_with("stored"));
    assert_eq!(Vec::from_iter(replies), ["stored p1-1", "stored p1-2"]);
}

#[test]
fn a_figure_of_few_steps_keeps_the_arrows_that_they_tell() {
    for (scenario, label) in [("snapshot", "SNAP"), ("counter", "write 30")] {
        let (run, index) = crate::common::run_builtin_with_index("zk-lock", scenario);
        let text = all_words(&figure(&run, &index, PAGE).scene);
        assert!(text.contains(label), "{scenario}: {text}");
    }
}

#[test]
fn the_snoop_of_an_owner_is_drawn_although_its_state_stays() {
    let scene = scene(
        "lab mesi; set protocol=moesi; C1 write x 4; C2 read x; C3 read x",
        RIGHT,
    );
    // Each access has a request and a grant, and each read a snoop at C1.
    assert_eq!(scene.arrows.len(), 8);
}
