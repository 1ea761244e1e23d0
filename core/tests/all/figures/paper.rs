//! Figures for a page or a column choose their direction, fit, and have no defects.

use super::causes::CauseCheck;
use super::overlapping_runs::{LAB_IDS, overlapping_scenario_json};
use crate::common::choices;
use crate::common::{
    for_sampled_scenarios, run_builtin_with_index, run_with_index, scaled_cases, scene_texts,
};
use lightcone_core::engine::{Run, run};
use lightcone_core::script::compile;
use lightcone_core::spec::ClockLabels;
use lightcone_core::trace::{RecordId, RecordKind};
use lightcone_diagram::Choices;
use lightcone_diagram::scene::footer::HiddenEntry;
use lightcone_diagram::scene::{Scene, SceneItem, Shape, ShapeOwner};
use lightcone_diagram::{
    Caption, DetailLevel, DiagramIndex, FigurePreset, FigureRequest, FigureSize, Orientation,
    RunFigure, fit_figure,
};
use lightcone_engine::story::Story;

pub(super) const PAGE: FigureRequest = FigureRequest {
    has_caption: true,
    ..FigureRequest::story(FigureSize::Preset(FigurePreset::Page), None)
};
/// A run with more steps may need a second page.
const STEPS_MAX: usize = 20;
/// The others need a third page, or lack a word.
const CLEAN_PERCENT_MIN: usize = 90;
/// The messages of clients stay arrows, even if these need a second page.
const ONE_PAGE_PERCENT_MIN: usize = 80;
const STRAIGHT_PERCENT_MIN: usize = 95;

/// Also checks that every effect in it has its causes.
pub(super) fn figure(run: &Run, index: &DiagramIndex, request: FigureRequest) -> RunFigure {
    let mut choices = Choices::of(run, index);
    // These tests are about words and arrows. A protocol's own clocks have theirs.
    if choices.labels == ClockLabels::Own {
        choices.labels = ClockLabels::None;
    }
    let view = fit_figure(run, index, &choices, request);
    let caption = request.has_caption.then(|| Caption::of(run, None));
    let figure = RunFigure::new(run, index, &view, &run.frame(), caption.as_ref());
    let missing = CauseCheck::new(run, index, &view, &figure.scene).missing_causes();
    assert_eq!(
        missing,
        [""; 0],
        "{}: {request:?}",
        run.scenario().to_json()
    );
    figure
}

/// The number of arrows between two lanes, and of those that are straight.
pub(super) fn count_straight_arrows(scene: &Scene) -> [usize; 2] {
    let mut counts = [0, 0];
    for (number, arrow) in scene.arrows.iter().enumerate() {
        let is_own = |item: &&_| matches!(item, SceneItem { part: Some(ShapeOwner::Arrow(own)), .. } if *own == number);
        let first_piece = scene
            .items
            .iter()
            .filter(is_own)
            .find_map(|item| match item.shape {
                Shape::Line { from, to, .. } => Some((to.0 - from.0, to.1 - from.1)),
                _ => None,
            });
        let whole = (arrow.to.0 - arrow.from.0, arrow.to.1 - arrow.from.1);
        if let Some(piece) = first_piece
            && scene.along(whole).1 != 0.0
        {
            let turn = piece.1.atan2(piece.0) - whole.1.atan2(whole.0);
            counts[0] += 1;
            counts[1] += usize::from(turn.sin().abs() < 0.002);
        }
    }
    counts
}

fn scripted(script: &str) -> (Run, Scene) {
    let run = run(compile(script, None).unwrap().scenario);
    let figure = figure(&run, &DiagramIndex::of(&run), PAGE);
    assert_eq!(figure.defects().total(), 0, "{script}");
    (run, figure.scene)
}

fn height_mm(scene: &Scene) -> f32 {
    scene.millimetres.unwrap() * scene.height / scene.width
}

/// A scene's words, whatever lines they are on.
fn words(scene: &Scene) -> String {
    scene_texts(scene).join(" ")
}

fn assert_time_runs_down(run: &Run, scene: &Scene, name: &str) {
    let mut marks = Vec::from_iter(
        scene
            .events
            .iter()
            .map(|event| (run.trace().record(event.id).at_us, event.at.1)),
    );
    marks.sort_by(|a, b| a.1.total_cmp(&b.1));
    assert!(
        marks.is_sorted_by_key(|(at_us, _)| *at_us),
        "{name}: {marks:?}"
    );
    for arrow in &scene.arrows {
        assert!(arrow.from.1 < arrow.to.1, "{name}: {arrow:?}");
    }
}

#[test]
fn overlapping_runs_fit_a_page_with_straight_arrows() {
    let mut judged = 0;
    let mut one_page = 0;
    let mut faulty = Vec::new();
    // Arrows and straight ones, in all labs and in those with chips.
    let mut totals = [[0, 0]; 2];
    for lab in LAB_IDS {
        for seed in 0..scaled_cases(25).max(5) {
            let name = format!("{lab}, seed {seed}");
            let (run, index) = run_with_index(&overlapping_scenario_json(lab, seed));
            let figure = figure(&run, &index, PAGE);
            let defects = figure.defects();
            assert_eq!(defects.misplaced_labels, 0, "{name}");
            if figure.scene.orientation == Orientation::Down {
                assert_time_runs_down(&run, &figure.scene, &name);
            }
            let counts = count_straight_arrows(&figure.scene);
            let has_chips = ["total-order", "causal-multicast", "causal-kv"].contains(&lab);
            for total in &mut totals[..=usize::from(has_chips)] {
                *total = [total[0] + counts[0], total[1] + counts[1]];
            }
            if Story::of(&run).steps.len() <= STEPS_MAX {
                judged += 1;
                let height = height_mm(&figure.scene);
                one_page += usize::from(height <= 240.01);
                if defects.total() > 0 || height > 480.0 {
                    faulty.push(format!("{name}: {height:.0} mm, {defects:?}"));
                }
            }
        }
    }
    println!(
        "arrows and straight ones: {totals:?}; of {judged} runs, {one_page} on one page: {faulty:#?}"
    );
    for [arrows, straight] in totals {
        assert!(
            100 * straight >= STRAIGHT_PERCENT_MIN * arrows,
            "{totals:?}"
        );
    }
    assert!(judged >= 2 * LAB_IDS.len());
    assert!(
        100 * one_page >= ONE_PAGE_PERCENT_MIN * judged,
        "{one_page} of {judged}"
    );
    assert!(
        100 * (judged - faulty.len()) >= CLEAN_PERCENT_MIN * judged,
        "of {judged}: {faulty:#?}"
    );
}

/// The requests for each size, and for each direction that it has.
fn all_requests() -> Vec<FigureRequest> {
    let preset = |preset| FigureRequest {
        size: FigureSize::Preset(preset),
        ..PAGE
    };
    let half = FigureRequest {
        height_max_mm: FigureRequest::HALF_PAGE_HEIGHT_MM,
        ..PAGE
    };
    let mut requests = vec![preset(FigurePreset::Slide)];
    for orientation in [Orientation::Right, Orientation::Down] {
        requests.extend(
            [PAGE, half, preset(FigurePreset::Column)].map(|request| FigureRequest {
                orientation: Some(orientation),
                ..request
            }),
        );
    }
    requests
}

#[test]
fn every_effect_has_its_causes_in_both_directions_and_at_each_size() {
    for seed in 0..scaled_cases(10).max(1) {
        for lab in LAB_IDS {
            let (run, index) = run_with_index(&overlapping_scenario_json(lab, seed));
            for request in all_requests() {
                figure(&run, &index, request);
            }
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn built_in_scenarios_have_their_causes_and_all_their_steps() {
    for_sampled_scenarios(|name, run, index| {
        for request in all_requests() {
            let told = figure(run, index, request).text.steps;
            for step in run.scenario().effective_steps() {
                assert!(
                    told.iter().any(|(_, text)| text.ends_with(&step.says)),
                    "{name}: {}",
                    step.says
                );
            }
        }
    });
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn built_in_scenarios_stay_inside_a_page_and_a_column() {
    let column = FigureRequest {
        size: FigureSize::Preset(FigurePreset::Column),
        ..PAGE
    };
    for_sampled_scenarios(|name, run, index| {
        for request in [PAGE, column] {
            let figure = figure(run, index, request);
            assert_eq!(super::overflowing_texts(&figure.scene), [""; 0], "{name}");
            assert!(
                figure.pages().iter().all(|page| height_mm(page) <= 240.01),
                "{name}"
            );
            if figure.scene.orientation == Orientation::Down {
                assert_time_runs_down(run, &figure.scene, name);
            }
        }
    });
}

#[test]
fn a_run_that_is_clean_in_one_row_stays_horizontal() {
    let (run, index) = run_builtin_with_index("vector-clocks", "textbook");
    let chosen = figure(&run, &index, PAGE);
    assert_eq!(chosen.scene.orientation, Orientation::Right);
    assert_eq!(chosen.defects().total(), 0);

    let down = FigureRequest {
        orientation: Some(Orientation::Down),
        ..PAGE
    };
    assert_eq!(
        figure(&run, &index, down).scene.orientation,
        Orientation::Down
    );
}

#[test]
fn a_longer_run_goes_down_the_page_with_all_its_sentences() {
    let (run, index) = run_with_index(&overlapping_scenario_json("raft-lock", 1));
    let scene = figure(&run, &index, PAGE).scene;
    assert_eq!(scene.orientation, Orientation::Down);
    let text = words(&scene);
    let story = Story::of(&run);
    for sentence in story.steps.iter().flat_map(|step| &step.sentences) {
        assert!(text.contains(&sentence.text), "{}: {text}", sentence.text);
    }

    let right = FigureRequest {
        orientation: Some(Orientation::Right),
        ..PAGE
    };
    assert_eq!(
        figure(&run, &index, right).scene.orientation,
        Orientation::Right
    );
}

#[test]
fn a_server_that_only_takes_part_in_bars_keeps_its_lane() {
    let (run, index) = run_builtin_with_index("raft-lock", "leader-crash");
    let request = FigureRequest {
        orientation: Some(Orientation::Down),
        ..PAGE
    };
    let bars = choices(&run, &index, DetailLevel::Overview);
    let view = fit_figure(&run, &index, &bars, request);
    let scene = RunFigure::new(&run, &index, &view, &run.frame(), None).scene;
    assert!(!scene.ballots.is_empty());
    assert_eq!(
        scene_texts(&scene)
            .into_iter()
            .filter(|text| ["S3", "S5"].contains(text))
            .count(),
        2
    );
}

#[test]
fn half_a_page_gives_up_the_sentences_last() {
    let half = FigureRequest {
        height_max_mm: FigureRequest::HALF_PAGE_HEIGHT_MM,
        ..PAGE
    };
    let (run, index) = run_builtin_with_index("vector-clocks", "textbook");
    let scene = figure(&run, &index, half).scene;
    assert!(height_mm(&scene) <= 120.0);
    assert!(words(&scene).contains("sets its clock"));

    let (run, index) = run_with_index(&overlapping_scenario_json("vector-clocks", 0));
    let sentence = &Story::of(&run).steps[0].sentences[0].text;
    assert!(words(&figure(&run, &index, PAGE).scene).contains(sentence));
    let scene = figure(&run, &index, half).scene;
    assert!(height_mm(&scene) <= 120.0, "{}", height_mm(&scene));
    assert!(!words(&scene).contains(sentence));
}

#[test]
fn pages_repeat_the_names_and_lose_no_text() {
    let (run, index) = run_with_index(&overlapping_scenario_json("causal-kv", 1));
    let request = FigureRequest {
        height_max_mm: 70.0,
        ..PAGE
    };
    let figure = figure(&run, &index, request);
    let overflow = figure.overflow().unwrap();
    let height = height_mm(&figure.scene).round();
    assert!(
        overflow.starts_with(&format!(
            "the figure is {height} mm tall, which is more than 70 mm; steps 1 to"
        )),
        "{overflow}"
    );

    let pages = figure.pages();
    assert!(pages.len() > 1);
    let mut printed = Vec::new();
    for page in &pages {
        assert!(height_mm(page) <= 70.01);
        assert!(scene_texts(page).contains(&"node2"));
        printed.extend(scene_texts(page));
    }
    for text in scene_texts(&figure.scene) {
        let position = printed.iter().position(|other| *other == text);
        printed.swap_remove(position.unwrap_or_else(|| panic!("no page has \"{text}\"")));
    }
}

#[test]
fn the_losses_before_an_expiry_are_drawn_and_the_others_are_counted() {
    let (run, scene) = scripted(
        "lab raft-lock\nseed 6\nset servers=3 lease_ms=600 network.loss=0.1\n\
         client_A acquire a\nclient_B acquire a\nwait 4s",
    );
    let ends = scene.arrows.iter().filter_map(|arrow| arrow.end);
    let is_loss = |&id: &RecordId| run.trace().record(id).kind == RecordKind::Drop;
    assert_eq!(ends.filter(is_loss).count(), 5);
    let text = words(&scene);
    for expected in ["keep alive", "lease renewed"] {
        assert!(text.contains(expected), "{expected}: {text}");
    }

    let lost = |entry: &HiddenEntry| -> Option<usize> {
        let (_, count) = entry.text.strip_suffix(" lost)")?.rsplit_once(' ')?;
        count.parse().ok()
    };
    let counted: usize = scene.footer.note.hidden.iter().filter_map(lost).sum();
    assert_eq!(5 + counted, run.trace().ids().filter(is_loss).count());
}

#[test]
fn a_write_that_loses_says_so() {
    let (_, scene) = scripted(
        "lab causal-kv\nclient1 put node1 cart empty\npartition node3 client2\n\
         client1 put node1 cart milk & client2 put node3 cart eggs\nheal",
    );
    assert!(scene_texts(&scene).contains(&"cart=milk loses"));
}

#[test]
fn a_step_is_headed_by_its_outcome() {
    let (run, _) = scripted("lab raft-lock\nset servers=5\ncrash S5");
    let steps = Story::of(&run).steps;
    let wins = steps.iter().filter(|step| {
        let mut sentences = step.sentences.iter();
        sentences.any(|sentence| sentence.text.contains("wins with"))
    });
    assert_eq!(
        Vec::from_iter(wins.map(|step| step.heading.as_str())).first(),
        Some(&"Election")
    );
}

#[test]
fn steps_use_the_names_of_events() {
    let (_, scene) = scripted("lab vector-clocks\nP1 send P2 m");
    let text = words(&scene);
    assert!(text.contains("Event a1: P1 sends m"), "{text}");
    assert!(text.contains("Event b1: P2 receives"), "{text}");
}

/// Labels that have no room would each search among all the others, for minutes.
#[test]
fn a_very_long_run_takes_many_rows_on_paper_and_drops_its_labels_on_a_slide() {
    let requests = (0..110).map(|i| format!("p1 produce orders m{i}\nw1 consume orders\n"));
    let script = format!("lab queue\n{}", String::from_iter(requests));
    let run = run(compile(&script, None).unwrap().scenario);
    let index = DiagramIndex::of(&run);
    let labels = |size| {
        let request = FigureRequest {
            orientation: Some(Orientation::Right),
            ..FigureRequest::story(FigureSize::Preset(size), None)
        };
        let view = fit_figure(&run, &index, &Choices::of(&run, &index), request);
        let scene = RunFigure::new(&run, &index, &view, &run.frame(), None).scene;
        // An arrow that wraps may have its label in both rows.
        let mut texts = std::collections::BTreeSet::from_iter(scene_texts(&scene));
        texts.retain(|text| text.starts_with("produce m"));
        (view.rows, texts.len())
    };
    let (rows, on_paper) = labels(FigurePreset::Page);
    assert!(rows > 40, "{rows}");
    assert_eq!([on_paper, labels(FigurePreset::Slide).1], [110, 0]);
}
