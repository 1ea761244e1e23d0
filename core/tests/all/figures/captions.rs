//! A caption says what was run.

use super::effects::{DOWN, HALF, all_words, heights, scene, scripted};
use crate::common::{assert_told_in_order, builtin_scenario, parse_scenario};
use lightcone_core::engine::run;
use lightcone_core::script::compile;
use lightcone_core::spec::ClockLabels;
use lightcone_diagram::Choices;
use lightcone_diagram::{Caption, RunFigure, fit_figure};

fn caption(script: &str) -> String {
    Caption::of(&run(compile(script, None).unwrap().scenario), None).in_one_line()
}

#[test]
fn a_caption_names_the_variant_the_switches_and_an_unusual_network() {
    for (script, expected) in [
        ("lab mesi", "MESI caches. Seed 1."),
        (
            "lab mesi\nset protocol=moesi\nbreak no-invalidate",
            "MOESI caches. Broken on purpose: no invalidate. Seed 1.",
        ),
        (
            "lab total-order\nset algorithm=sequencer",
            "Totally ordered multicast. Algorithm: sequencer. Seed 1.",
        ),
        (
            "lab vector-clocks\nset network.loss=0.025 network.delay=80",
            "Vector clocks. Network: 2.5% loss, delays of 80 ms. No message was lost. Seed 1.",
        ),
    ] {
        assert_eq!(caption(script), expected);
    }
}

#[test]
fn only_an_inherited_title_is_replaced() {
    let mut edited = builtin_scenario("vector-clocks", "textbook");
    edited.acts.pop();
    assert!(edited.has_outdated_title());
    let title = edited.title;
    let script = format!("lab vector-clocks\ntitle {title}\nP1 send P2");
    assert_eq!(caption(&script), format!("{title}. Vector clocks. Seed 1."));
    let file = format!(r#"{{"format":"lightcone/1","lab":"vector-clocks","title":"{title}"}}"#);
    assert!(!parse_scenario(&file).has_outdated_title());
}

#[test]
fn a_partition_names_only_the_processes_that_have_lanes() {
    assert_told_in_order(
        "lab raft-lock\ntimeout S1\npartition S1 S2 client_A | S3 S4 S5 client_B\nclient_B acquire a",
        &[
            "S1 and S2 are cut off from S3, S4, S5 and client_B.",
            "S1 and S2 are still cut off from S3, S4, S5 and client_B.",
        ],
    );
}

#[test]
fn the_sentences_beside_lamport_clocks_give_lamport_clocks() {
    let (run, index) = scripted("A: a, b send m1; B: c recv m1, d send m2; C: e recv m2");
    let mut base = Choices::of(&run, &index);
    base.labels = ClockLabels::Lamport;
    let view = fit_figure(&run, &index, &base, HALF);
    let caption = Caption::of(&run, None);
    let figure = RunFigure::new(&run, &index, &view, &run.frame(), Some(&caption));
    let words = all_words(&figure.scene);
    for part in [
        "with timestamp 2",
        "clock is now 3.",
        "2 at A, 4 at B and 5 at C",
    ] {
        assert!(words.contains(part), "{part}: {words}");
    }
    assert!(!words.contains("(2,"), "{words}");
}

#[test]
fn a_commit_is_told_by_the_lock_manager_unless_a_server_matters() {
    let two_clients = "client_A acquire a; client_B acquire b";
    for (script, subject) in [
        (two_clients.to_string(), "The lock manager"),
        (format!("{two_clients}; crash client_B"), "The lock manager"),
        (
            format!("{two_clients}; isolate client_B"),
            "The lock manager",
        ),
        (format!("{two_clients}; crash S1"), "S5"),
        ("client_A acquire a".into(), "S5"),
    ] {
        let script = format!("lab raft-lock; {script}").replace("; ", "\n");
        assert_told_in_order(&script, &[&format!("{subject} commits client_A's request")]);
        let figure = scene(&script, DOWN);
        assert!(!heights(&figure, "S5").is_empty(), "{script}");
    }
}

#[test]
fn simultaneous_requests_are_at_one_height_although_they_take_two_steps() {
    let (run, index) =
        scripted("lab total-order; P1 multicast a & P2 multicast b & P3 multicast c");
    let figure = super::paper::figure(&run, &index, DOWN);
    assert!(!figure.text.steps[0].1.contains("P3 multicasts"));
    let mut arrows = figure.scene.arrows.clone();
    arrows.retain(|arrow| arrow.message < 6);
    let heights = Vec::from_iter(arrows.iter().map(|arrow| arrow.from.1));
    assert_eq!(heights, [heights[0]; 6]);
}

#[test]
fn a_brokers_band_has_the_torn_body_that_it_delivers() {
    let (run, index) = crate::common::run_builtin_with_index("queue", "torn-record");
    let figure = super::paper::figure(&run, &index, super::effects::RIGHT);
    let words = all_words(&figure.scene);
    assert!(words.contains("twelv: invisible"), "{words}");
}
