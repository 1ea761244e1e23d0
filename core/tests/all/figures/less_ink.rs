//! A figure draws the lesson and folds the rest, and it says each thing once and in one wording.

use super::effects::with_joined_servers;
use super::effects::{
    DOWN, HALF, RIGHT, all_words, heights, places, scene, scripted, shaded_boxes,
};
use super::paper::{PAGE, count_straight_arrows, figure};
use crate::common::{run_builtin_with_index, scene_texts};
use lightcone_core::engine::Run;
use lightcone_core::spec::ClockLabels;
use lightcone_core::trace::RecordKind;
use lightcone_core::trace::hints::Hue;
use lightcone_diagram::Choices;
use lightcone_diagram::DetailLevel;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Scene, Shape, ShapeOwner};
use lightcone_diagram::{fit_figure, lay_out};
use std::collections::BTreeSet;

/// The different texts that `is_wanted` accepts, sorted.
fn wordings(scene: &Scene, is_wanted: impl Fn(&str) -> bool) -> Vec<&str> {
    let texts = scene_texts(scene).into_iter();
    Vec::from_iter(BTreeSet::from_iter(texts.filter(|text| is_wanted(text))))
}

/// The labels in the trace of the messages that are drawn.
fn drawn_messages(run: &Run, scene: &Scene) -> Vec<String> {
    let mut arrows = Vec::from_iter(scene.arrows.iter().map(|arrow| arrow.message));
    arrows.sort_unstable();
    Vec::from_iter(
        arrows
            .into_iter()
            .map(|id| run.message_label(id).to_string()),
    )
}

#[test]
fn the_messages_of_clients_stay_arrows_on_half_a_page() {
    let scene = scene(
        "lab zk-lock; set clients=2; c1 increment & c2 increment",
        HALF,
    );
    assert_eq!(scene.ballots, []);
    assert_eq!(
        wordings(&scene, |text| text.starts_with("write ")),
        ["write 1", "write 2"]
    );
}

#[test]
fn a_nack_has_no_internal_id() {
    let scene = scene(
        "lab queue; set auto_ack=false; p1 produce jobs invoice; w1 consume jobs; wait 60; w1 nack",
        PAGE,
    );
    assert_eq!(wordings(&scene, |text| text.starts_with("nack")), ["nack"]);
}

#[test]
fn waiting_has_one_wording() {
    let scene = scene(
        "lab total-order; P2 multicast \"deposit 200\" & P3 multicast \"add 5%\"",
        DOWN,
    );
    // A tag may take two lines.
    let tags = scene_texts(&scene).join(" ");
    assert!(
        tags.contains("+200.00 waits") && tags.contains("+200.00 and +5 % wait"),
        "{tags}"
    );
    assert!(!tags.contains("Waiting"), "{tags}");
}

#[test]
fn the_parent_node_is_folded_and_every_event_shows_it() {
    let (run, index) = scripted("lab zk-lock; c1 lock");
    let scene = figure(&run, &index, PAGE).scene;
    assert_eq!(
        (scene.arrows.len(), heights(&scene, "create").len()),
        (2, 1)
    );
    let text = all_words(&scene);
    assert!(
        text.contains("connecting (3), creating the parent node (4), getChildren (2)"),
        "{text}"
    );

    let base = Choices {
        detail: DetailLevel::EveryEvent,
        ..Choices::of(&run, &index)
    };
    let view = fit_figure(&run, &index, &base, RIGHT);
    let every_event = lay_out(&run, &index, &view, &run.frame());
    let messages = drawn_messages(&run, &every_event);
    assert!(
        messages.iter().any(|label| label == "children?"),
        "{messages:?}"
    );
}

#[test]
fn on_one_lane_a_redirect_is_left_out() {
    let scene = with_joined_servers(
        "lab raft-lock; set servers=3 clients=2; client_A acquire printer; \
         client_B acquire printer; client_A release printer",
    );
    let text = all_words(&scene);
    assert!(
        !text.contains("ask S") && text.contains("redirects (2)"),
        "{text}"
    );
    assert_eq!(heights(&scene, "acquire printer").len(), 2);
}

#[test]
fn a_redirect_stays_if_another_request_overtakes_it() {
    let script = "lab raft-lock; set servers=3; client_A acquire db & client_B acquire db";
    let scene = scene(script, PAGE);
    assert_eq!(heights(&scene, "ask S2").len(), 1, "{}", all_words(&scene));
}

#[test]
fn a_pause_is_named_once_for_all_lines_of_a_cache() {
    let script = "lab mesi; C1 read x; C1 read y; C2 write x 1; C2 write y 1; pause C1; \
                  C2 read x; C2 read y; C2 read x; resume C1";
    assert_eq!(heights(&scene(script, DOWN), "Paused").len(), 1);
}

#[test]
fn a_delay_before_the_first_request_is_a_setting() {
    let (run, index) =
        scripted("lab causal-multicast; delay P1->P3 70; P1 multicast q; wait 15; P2 multicast r");
    let figure = figure(&run, &index, PAGE);
    assert!(
        figure.text.steps[0].1.contains("P1 multicasts q"),
        "{:?}",
        figure.text.steps
    );
    assert!(
        all_words(&figure.scene).contains("70 ms"),
        "{}",
        all_words(&figure.scene)
    );
}

#[test]
fn all_steps_have_their_number_in_the_drawing_or_none() {
    let (run, index) =
        scripted("lab vector-clocks; P1 send P2 m1; P2 send P3 m2; drop P2->P3#1; P3 local");
    let figure = figure(&run, &index, PAGE);
    let numbers = 1..=figure.text.steps.len();
    let count_discs = |number: &String| {
        let items = figure.scene.items.iter();
        let numbers = items.filter(|item| item.ink == ColourRole::Paper);
        numbers
            .filter(|item| matches!(&item.shape, Shape::Text { text, .. } if text == number))
            .count()
    };
    let counts = BTreeSet::from_iter(numbers.map(|number| count_discs(&number.to_string())));
    assert_eq!(counts.len(), 1, "{counts:?}");
}

#[test]
fn a_write_does_not_depend_on_a_value_that_was_replaced() {
    let script =
        "lab causal-kv; client1 put node3 y 1; client1 put node1 y 2; client1 put node1 x 3";
    let text = all_words(&scene(script, PAGE));
    assert!(
        text.contains("x = 3") && !text.contains("x = 3, after y=1"),
        "{text}"
    );
}

#[test]
fn each_of_two_racing_requests_has_a_label() {
    let (run, index) =
        scripted("lab mesi; set caches=2; C1 read n; C2 read n; C1 write n 1 & C2 write n 2");
    let scene = figure(&run, &index, DOWN).scene;
    let labelled = scene.labels.iter().map(|label| label.of.0);
    let upgrades = labelled.filter(|&id| run.message_label(id).contains("BusUpgr"));
    let senders = BTreeSet::from_iter(upgrades.map(|id| run.trace().message(id).from));
    assert!(senders.is_superset(&BTreeSet::from([0, 1])), "{senders:?}");
}

#[test]
fn a_chip_names_only_its_key_while_that_has_one_value() {
    let script =
        "lab causal-kv; client1 put node3 y 1; client1 put node1 y 2; client1 put node1 x 3";
    let scene = scene(script, PAGE);
    let counts = ["y=1", "y=2", "x", "x=3"].map(|chip| heights(&scene, chip).len());
    assert_eq!(counts, [3, 3, 3, 0]);
}

#[test]
fn racing_writes_have_straight_arrows() {
    let scene = scene(
        "lab causal-kv; client1 put node1 colour red & client2 put node3 colour blue; \
         client1 get node2 colour; client2 get node1 colour",
        PAGE,
    );
    let [arrows, straight] = count_straight_arrows(&scene);
    assert_eq!((arrows > 0, arrows), (true, straight));
}

#[test]
fn a_loss_is_drawn_in_the_row_that_tells_it() {
    let (run, index) = scripted(
        "lab vector-clocks; set network.delay=30; partition P1; P1 send P2 m1; wait 5; \
         P2 send P3 m2; wait 5; P3 local",
    );
    let scene = figure(&run, &index, DOWN).scene;
    let is_loss = |id| run.trace().record(id).kind == RecordKind::Drop;
    let lost = scene
        .arrows
        .iter()
        .find(|arrow| arrow.end.is_some_and(is_loss));
    let local = places(&scene, |text| text.contains("local event"));
    assert!(
        lost.unwrap().to.1 > local.last().unwrap().1,
        "{}",
        all_words(&scene)
    );
}

#[test]
fn a_process_that_missed_nothing_has_nothing_to_catch_up() {
    let script = "lab total-order; pause P1; P3 multicast A; wait 40; crash P2; wait 20; \
                  restart P2; wait 20; resume P1";
    let text = all_words(&scene(script, PAGE));
    assert!(
        text.contains("P2 restarts. It is not missing any multicast."),
        "{text}"
    );
}

#[test]
fn a_heal_says_nothing_of_a_write_that_is_still_open() {
    let script = "lab causal-kv; partition node1; client1 put node1 x 3; wait 30; heal";
    let text = all_words(&scene(script, PAGE));
    assert!(text.contains("All nodes have the same writes."), "{text}");
}

#[test]
fn the_caption_gives_the_size_of_a_cache() {
    let text = all_words(&scene(
        "lab mesi; set lines=2; C1 read x; C1 read y; C1 read z",
        PAGE,
    ));
    assert!(text.contains("Lines per cache: 2"), "{text}");
}

#[test]
fn the_outline_of_a_partition_lies_above_the_bands() {
    let scene = scene(
        "lab causal-multicast; delay P3->P2 200; P3 multicast B; wait 20; P1 multicast C; \
         wait 20; partition P2; wait 20; P2 multicast D; wait 40; heal",
        RIGHT,
    );
    let side = shaded_boxes(&scene)[0];
    let last_of = |ink: ColourRole| {
        let mut items = scene.items.iter();
        items.rposition(|item| {
            item.clipped && item.ink == ink && !matches!(item.shape, Shape::Text { .. })
        })
    };
    let outline = last_of(ColourRole::ink(Hue::Purple));
    let band = last_of(ColourRole::tint(Hue::Amber));
    assert!(band.is_some() && outline > band, "{outline:?} {band:?}");
    // The box is much taller than a band.
    assert!(side.h >= 50.0, "{side:?}");
}

#[test]
fn retries_do_not_fill_the_page() {
    let (run, index) = scripted(
        "lab raft-lock; set servers=3; timeout S1; pause S2 S3; client_A acquire a; wait 5000; \
         resume S2 S3",
    );
    let figure = figure(&run, &index, PAGE);
    assert_eq!(figure.pages().len(), 1);
    assert!(all_words(&figure.scene).contains(" retries"));
}

#[test]
fn nested_loops_do_not_touch() {
    let scene = scene(
        "A: send slow to A, send fast to A, recv fast, recv slow",
        HALF,
    );
    let points = |number: usize| -> Vec<Point> {
        let own = scene
            .items
            .iter()
            .filter(|item| item.part == Some(ShapeOwner::Arrow(number)));
        let ends = own.filter_map(|item| match item.shape {
            Shape::Line { to, .. } => Some(to),
            _ => None,
        });
        ends.collect()
    };
    let (slow, fast) = (points(0), points(1));
    assert!(slow.len() > 2 && fast.len() > 2);
    for a in &slow {
        assert!(
            fast.iter().all(|b| (a.0 - b.0).hypot(a.1 - b.1) > 6.0),
            "{a:?}"
        );
    }
}

#[test]
fn a_delivery_repeats_no_clock() {
    let (run, index) = run_builtin_with_index("causal-multicast", "chain");
    let base = Choices {
        labels: ClockLabels::Own,
        ..Choices::of(&run, &index)
    };
    let view = fit_figure(&run, &index, &base, RIGHT);
    let scene = lay_out(&run, &index, &view, &run.frame());
    // Each of the four processes has each of the four clocks once.
    let clocks = places(&scene, |text| text.starts_with('('));
    assert_eq!((clocks.len(), scene.counts.clockless), (16, 0));
}
