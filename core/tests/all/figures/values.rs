//! A value that decides a step is on the arrow or the lane that carries it.

use super::effects::{DOWN, RIGHT, heights, scene, scripted};
use super::paper::figure;
use crate::common::{run_builtin_with_index, scene_texts};
use lightcone_core::engine::Run;
use lightcone_core::trace::hints::Hue;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Scene, SceneItem, Shape};
use lightcone_diagram::{DiagramIndex, FigureRequest};

/// A label may take two lines. The sentences are left out, because they name the values too.
fn labels(run: &Run, index: &DiagramIndex, request: FigureRequest) -> String {
    let request = FigureRequest {
        has_caption: false,
        ..request
    };
    scene_texts(&figure(run, index, request).scene).join(" ")
}

#[track_caller]
fn assert_drawn((run, index): (Run, DiagramIndex), values: &[&str]) {
    for request in [RIGHT, DOWN] {
        let text = labels(&run, &index, request);
        for value in values {
            assert!(
                text.contains(value),
                "{value}, {:?}: {text}",
                request.orientation
            );
        }
    }
}

#[track_caller]
fn assert_example_has(example: &str, values: &[&str]) {
    let (lab, id) = example.split_once('/').unwrap();
    assert_drawn(run_builtin_with_index(lab, id), values);
}

#[test]
fn raft_shows_the_logs_that_decide_and_the_heartbeat_that_stopped() {
    assert_example_has(
        "raft-lock/figure-8-safe",
        &["last entry 2, term 3", "last entry 3, term 4"],
    );
    assert_example_has(
        "raft-lock/figure-8-d",
        &["(after 2, term 3)", "entry 2: term 2"],
    );
    assert_example_has("raft-lock/new-leader", &["Heartbeat"]);
}

#[test]
fn raft_shows_the_voters_of_each_change() {
    let (run, index) = run_builtin_with_index("raft-lock", "two-changes");
    for request in [RIGHT, DOWN] {
        let scene = figure(&run, &index, request).scene;
        let texts = scene_texts(&scene);
        assert!(
            texts.join(" ").contains("voters S1, S2") && texts.contains(&"voters S1"),
            "{texts:?}"
        );
    }
}

#[test]
fn a_violation_names_receipts_as_their_arrows_do() {
    let (run, index) = run_builtin_with_index("queue", "any-nack");
    let text = labels(&run, &index, RIGHT);
    let said = "b1 accepted the stale receipt 1 for “tea”, which is in flight with receipt 2.";
    assert!(text.contains(said), "{text}");
}

#[test]
fn an_opening_election_is_folded_if_the_run_is_about_requests() {
    let words = |actions: &str| {
        let (run, index) = scripted(&format!("lab raft-lock; {actions}"));
        labels(&run, &index, super::paper::PAGE)
    };
    let requests = words("client_A acquire a; client_B acquire a; client_A release a");
    assert!(
        requests.contains("Election") && !requests.contains("RequestVote"),
        "{requests}"
    );
    assert!(words("wait 300").contains("RequestVote"));
}

#[test]
fn the_name_of_a_fold_is_inside_its_strip() {
    let scene = scene(
        "lab raft-lock; client_A acquire a; client_B acquire a; client_A release a",
        DOWN,
    );
    let [baseline] = heights(&scene, "Election")[..] else {
        panic!("one fold is the election")
    };
    let has_name = |item: &SceneItem| match item.shape {
        Shape::Fill(strip) if item.ink == ColourRole::tint(Hue::Grey) => {
            strip.w > 100.0 && strip.y + 10.0 < baseline && baseline < strip.y + strip.h
        }
        _ => false,
    };
    assert!(scene.items.iter().any(has_name));
}

#[test]
fn mesi_shows_values_and_an_ignored_snoop() {
    assert_example_has(
        "mesi/no-invalidation",
        &["snoop ignored", "x = new", "hit: x = old"],
    );
    assert_drawn(scripted("lab mesi; C1 write x 5; C2 read x"), &["x = 5"]);
}

#[test]
fn a_stale_upgrade_has_its_ignored_snoop_and_is_no_hit() {
    assert_example_has(
        "mesi/stale-upgrade",
        &["snoop ignored", "x = 2", "hit: x = 1"],
    );
    let (run, index) = run_builtin_with_index("mesi", "stale-upgrade");
    assert!(!labels(&run, &index, RIGHT).contains("hit: x = 2"));
}

#[test]
fn mesi_shows_a_flush_and_what_a_crash_loses() {
    assert_example_has("mesi/intro", &["data from memory", "flush from C1"]);
    assert_example_has("mesi/dirty-loss", &["x = new", "x = old"]);
}

#[test]
fn the_tokens_of_a_violation_stand_at_their_grants() {
    assert_example_has("zk-lock/requeued", &["token 1:4", "token 1:5"]);
}

#[test]
fn rows_name_the_violated_rule_beside_an_authors_step() {
    let (run, index) = run_builtin_with_index("mesi", "stale-upgrade");
    let text = scene_texts(&figure(&run, &index, DOWN).scene).join(" ");
    assert!(
        text.contains("now in M. The rule “single writer” is violated."),
        "{text}"
    );
}

#[test]
fn the_state_in_which_a_run_ends_is_named_even_if_another_lane_has_had_it() {
    let (run, index) = scripted("lab zk-lock; c1 lock; c2 lock; crash c1");
    let text = labels(&run, &index, RIGHT);
    assert_eq!(text.matches("Holds").count(), 2, "{text}");
}

#[test]
fn an_introduction_does_without_the_values_that_its_author_does_not_tell() {
    let (run, index) = run_builtin_with_index("mesi", "intro");
    assert!(!labels(&run, &index, RIGHT).contains("x = "));
}

#[test]
fn the_queue_shows_receipts_and_copies() {
    for example in ["queue/old-receipt", "queue/any-receipt"] {
        assert_example_has(
            example,
            &[
                "tea (receipt 1)",
                "tea again (receipt 2)",
                "ack (receipt 1)",
            ],
        );
    }
    assert_example_has("queue/alone", &["confirmed (1 of 2 copies)"]);
}

#[test]
fn zookeeper_shows_the_watched_node_and_an_outdated_token() {
    assert_example_has("zk-lock/fencing", &["watch #0", "(token 1:4 < 1:5)"]);
}

#[test]
fn a_hold_count_is_written_in_full_within_one_gap_in_time() {
    let (run, index) = run_builtin_with_index("zk-lock", "no-count");
    let text = labels(&run, &index, RIGHT);
    assert!(text.contains("hold count 1"), "{text}");
    // The gaps before and after it last 65 and 90 ms.
    assert!(text.contains("155 ms pass"), "{text}");
}

#[test]
fn a_put_shows_its_value_once_its_key_has_two() {
    let script = "lab causal-kv; client1 put node1 cart milk; client2 put node2 cart eggs";
    assert_drawn(scripted(script), &["put cart = milk", "put cart = eggs"]);
}

fn inks_of(scene: &Scene, start: &str) -> Vec<ColourRole> {
    let items = scene.items.iter();
    let labels = items
        .filter(|item| matches!(&item.shape, Shape::Text { text, .. } if text.starts_with(start)));
    labels.map(|item| item.ink).collect()
}

#[test]
fn a_message_that_is_called_by_a_colour_has_that_colour() {
    let scene = scene(
        "lab causal-multicast; P1 multicast red; P2 multicast green",
        RIGHT,
    );
    assert_eq!(inks_of(&scene, "red ("), [ColourRole::ink(Hue::Red)]);
    assert_eq!(inks_of(&scene, "green ("), [ColourRole::ink(Hue::Green)]);
}
