//! The note under a figure follows from what the figure draws.

use super::effects::{DOWN, scripted};
use super::overlapping_runs::overlapping_scenario_json;
use super::paper::{PAGE, figure};
use crate::common::{for_sampled_scenarios, run_builtin_with_index, run_with_index};
use lightcone_core::engine::Run;
use lightcone_core::trace::{RecordId, RecordKind};
use lightcone_diagram::scene::{Scene, Shape, ShapeOwner};
use lightcone_diagram::{Choices, DetailLevel, DiagramIndex, fit_figure, lay_out, listed_kind};
use std::collections::BTreeSet;

/// An entry such as "heartbeats (46 of 48)" leaves two to be drawn, and "heartbeats (48)" none.
#[track_caller]
fn assert_counts_add_up(run: &Run, index: &DiagramIndex, scene: &Scene, name: &str) {
    let drawn = BTreeSet::from_iter(scene.arrows.iter().map(|arrow| arrow.message));
    for entry in &scene.footer.note.hidden {
        let Some((kind, counts)) = entry.text.split_once(" (") else {
            continue;
        };
        let counts = counts.split(", ").next().unwrap().replace([',', ')'], "");
        let (hidden, total) = counts.split_once(" of ").unwrap_or((&counts, &counts));
        let [hidden, total] = [hidden, total].map(|count| count.parse::<usize>().unwrap());
        let arrows = drawn
            .iter()
            .filter(|&&id| listed_kind(run, index, id) == kind);
        // A bar or a fold may stand for the others.
        assert!(hidden + arrows.count() <= total, "{name}: {}", entry.text);
    }
}

#[test]
fn nothing_is_listed_as_hidden_that_is_drawn() {
    let check = |run: &Run, index: &DiagramIndex, name: &str| {
        assert_counts_add_up(run, index, &figure(run, index, PAGE).scene, name);
    };
    for (lab, id) in [("zk-lock", "late-watch"), ("raft-lock", "pre-vote")] {
        let (run, index) = run_builtin_with_index(lab, id);
        check(&run, &index, id);
        let hidden = figure(&run, &index, PAGE).scene.footer.note.hidden;
        assert!(hidden.iter().any(|entry| entry.text.contains(" of ")));
    }
    for_sampled_scenarios(|name, run, index| check(run, index, name));
}

#[test]
fn a_kind_of_message_is_never_both_an_arrow_and_a_bar() {
    let mut closed_count = 0;
    let mut check = |name: &str, run: &Run, index: &DiagramIndex| {
        let view = fit_figure(run, index, &Choices::of(run, index), DOWN);
        let Some(plan) = &view.selection.plan else {
            return;
        };
        let scene = lay_out(run, index, &view, &run.frame());
        let trace = run.trace();
        let is_receive = |&id: &RecordId| trace.record(id).kind == RecordKind::Receive;
        let kind = |id| run.message_kind(trace.record(id).message);
        // A cross shows a loss, for which no bar can stand.
        let ends = scene.arrows.iter().filter_map(|arrow| arrow.end);
        let arrows = BTreeSet::from_iter(ends.filter(is_receive).map(kind));
        for id in trace.ids().filter(is_receive) {
            if plan.is_in_bar(id) {
                assert!(!arrows.contains(kind(id)), "{name}: {}", kind(id));
                closed_count += 1;
            }
        }
    };
    for_sampled_scenarios(&mut check);
    let (run, index) = scripted(
        "lab total-order; set processes=4; P1 multicast A; P2 multicast B; P3 multicast C",
    );
    check("three multicasts", &run, &index);
    let (run, index) = run_with_index(&overlapping_scenario_json("zk-lock", 3));
    check("overlapping locks", &run, &index);
    assert!(closed_count > 0);
}

#[test]
fn the_dot_of_a_bar_is_on_the_sender() {
    let (run, index) = scripted(
        r#"lab raft-lock; set noop=false logs={"S1":[1,1,3],"S2":[1,1],"S3":[1,1],"S4":[1],"S5":[1]}; crash S4; crash S5; timeout S1; wait; S1 noop"#,
    );
    let choices = Choices {
        detail: DetailLevel::Overview,
        ..Choices::of(&run, &index)
    };
    let view = fit_figure(&run, &index, &choices, DOWN);
    let scene = lay_out(&run, &index, &view, &run.frame());
    let dot = |&(_, id)| {
        let mut own = (scene.items.iter()).filter(|item| item.part == Some(ShapeOwner::Event(id)));
        own.find_map(|item| match item.shape {
            Shape::Disc { at, .. } if item.alpha > 0.0 => scene.nearest_lane(at),
            _ => None,
        })
    };
    let dots = Vec::from_iter(scene.ballots.iter().map(dot));
    assert!(
        !dots.is_empty() && dots.iter().all(|&lane| lane == Some(0)),
        "{dots:?}"
    );
}

#[test]
fn bars_are_explained_only_if_one_is_drawn() {
    for (lab, id, has_bars) in [
        ("zk-lock", "counter", false),
        ("raft-lock", "new-leader", true),
    ] {
        let (run, index) = run_builtin_with_index(lab, id);
        let choices = Choices {
            detail: DetailLevel::Overview,
            ..Choices::of(&run, &index)
        };
        let view = fit_figure(&run, &index, &choices, DOWN);
        let scene = lay_out(&run, &index, &view, &run.frame());
        assert_eq!(scene.footer.note.text().contains("Bar:"), has_bars, "{id}");
    }
}
