//! The diagram on a laptop's screen has its causes too, and few defects.

use super::causes::CauseCheck;
use super::overlapping_runs::{LAB_IDS, overlapping_scenario_json};
use crate::common::{
    framed_view, run_builtin_with_index, run_with_index, scaled_cases, scene_texts,
};
use lightcone_core::engine::Run;
use lightcone_core::labs::LABS;
use lightcone_core::trace::RecordId;
use lightcone_diagram::scene::{Scene, Shape, ShapeOwner};
use lightcone_diagram::{Choices, plan_run};
use lightcone_diagram::{Defects, DiagramIndex, DiagramView, Rows, lay_out};
use lightcone_engine::story::Story;
use lightcone_test_support::LAPTOP_DIAGRAM_SIZES;

/// A run with more steps is too long for one screen.
const STEPS_MAX: usize = 20;
/// The share of screens on which nothing lies on an arrow, and no arrow passes through an event.
const PREPARED_PERCENT_MIN: usize = 85;
const OVERLAPPING_PERCENT_MIN: usize = 60;
/// What the panes leave for the rows, as a share of the horizontal diagram's width.
const ROWS_WIDTH_SHARE: f32 = 0.74;
/// The share of prepared runs that may have a bar other than a pre-vote's.
const BARS_PERCENT_MAX: usize = 5;

/// One row if that is clean, and otherwise the rows. Also checks that every effect has its causes.
fn screen(run: &Run, index: &DiagramIndex, (width, height): (f32, f32)) -> Scene {
    let selection = plan_run(run, index, &Choices::of(run, index));
    let rows = (selection.wants_rows)
        .then(|| Rows::fit(run, index, selection, ROWS_WIDTH_SHARE * width, true));
    let view = match rows.flatten() {
        Some(rows) => rows.view().clone(),
        None => DiagramView {
            height,
            ..framed_view(run, index, width)
        },
    };
    let scene = lay_out(run, index, &view, &run.frame());
    let missing = CauseCheck::new(run, index, &view, &scene).missing_causes();
    assert_eq!(missing, [""; 0], "{}", run.scenario().to_json());
    scene
}

/// The records of the bars, which have a dot on each of several lanes.
fn bars(scene: &Scene) -> Vec<RecordId> {
    let dots = |id| {
        let own = scene
            .items
            .iter()
            .filter(|item| item.part == Some(ShapeOwner::Event(id)));
        own.filter(|item| {
            matches!(
                item.shape,
                Shape::Disc { .. } | Shape::Ring { filled: true, .. }
            )
        })
        .count()
    };
    let ids = scene.ballots.iter().map(|&(_, id)| id);
    ids.filter(|&id| dots(id) > 1).collect()
}

fn assert_mostly_clear(runs: impl Iterator<Item = (String, Run, DiagramIndex)>, percent: usize) {
    let mut judged = 0;
    let mut faulty = Vec::new();
    for (name, run, index) in runs {
        let is_judged = Story::of(&run).steps.len() <= STEPS_MAX;
        for size in LAPTOP_DIAGRAM_SIZES {
            let defects = Defects::of(&screen(&run, &index, size), &[]);
            judged += usize::from(is_judged);
            if is_judged && defects.misleading() > 0 {
                faulty.push(format!("{name} at {size:?}: {defects:?}"));
            }
        }
    }
    println!("{} of {judged} screens mislead", faulty.len());
    assert!(judged >= 2 * LAB_IDS.len());
    assert!(
        100 * (judged - faulty.len()) >= percent * judged,
        "of {judged}: {faulty:#?}"
    );
}

#[test]
fn overlapping_runs_have_their_causes_and_few_defects_on_a_laptop() {
    let seeds = 0..scaled_cases(10).max(3);
    let runs = seeds.flat_map(|seed| {
        LAB_IDS.map(|lab| {
            let (run, index) = run_with_index(&overlapping_scenario_json(lab, seed));
            (format!("{lab}, seed {seed}"), run, index)
        })
    });
    assert_mostly_clear(runs, OVERLAPPING_PERCENT_MIN);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn built_in_scenarios_have_their_causes_and_few_defects_on_a_laptop() {
    let runs = LABS.iter().map(|lab| lab.spec()).flat_map(|spec| {
        spec.scenarios.iter().map(|builtin| {
            let (run, index) = run_builtin_with_index(spec.id, builtin.id);
            (format!("{}/{}", spec.id, builtin.id), run, index)
        })
    });
    assert_mostly_clear(runs, PREPARED_PERCENT_MIN);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn few_built_in_scenarios_have_a_bar_on_a_laptop() {
    let mut count = 0;
    let mut with_bars = Vec::new();

    for spec in LABS.iter().map(|lab| lab.spec()) {
        for builtin in spec.scenarios {
            let (run, index) = run_builtin_with_index(spec.id, builtin.id);
            count += 1;
            let scene = screen(&run, &index, LAPTOP_DIAGRAM_SIZES[0]);
            let texts = scene_texts(&scene).into_iter();
            let pre_votes = texts.filter(|text| text.starts_with("pre-vote")).count();
            if bars(&scene).len() > pre_votes {
                with_bars.push(format!("{}/{}", spec.id, builtin.id));
            }
        }
    }
    assert!(
        100 * with_bars.len() <= BARS_PERCENT_MAX * count,
        "of {count}: {with_bars:#?}"
    );
}

#[test]
fn no_arrow_of_the_textbook_run_passes_through_an_event() {
    let (run, index) = run_builtin_with_index("vector-clocks", "textbook");
    for size in LAPTOP_DIAGRAM_SIZES {
        assert_eq!(Defects::of(&screen(&run, &index, size), &[]).total(), 0);
    }
}

#[test]
fn what_no_step_tells_is_one_named_fold() {
    let (run, index) = run_builtin_with_index("queue", "join");
    let scene = screen(&run, &index, LAPTOP_DIAGRAM_SIZES[0]);
    let texts = scene_texts(&scene);
    assert!(texts.contains(&"12 messages are produced"), "{texts:?}");
    assert!(
        !texts.iter().any(|text| text.starts_with("produce")),
        "{texts:?}"
    );
}

#[test]
fn retries_are_counted() {
    for (lab, id) in [("raft-lock", "minority-leader"), ("zk-lock", "late-append")] {
        let (run, index) = run_builtin_with_index(lab, id);
        let scene = screen(&run, &index, LAPTOP_DIAGRAM_SIZES[1]);
        let texts = scene_texts(&scene);
        assert!(
            texts.iter().any(|text| text.ends_with(" retries")),
            "{texts:?}"
        );
    }
}
