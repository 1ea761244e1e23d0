//! A summary hides bookkeeping and says so, tells the whole story, and is never false.

use crate::common::{
    for_sampled_scenarios, framed_view, preset_figure, run_builtin_with_index, run_with_index,
    scaled_cases, scaled_minimum, scene_texts,
};
use lightcone_core::engine::Run;
use lightcone_core::engine::explore::random_scenario;
use lightcone_core::labs::LABS;
use lightcone_core::scenario::Scenario;
use lightcone_core::spec::Setup;
use lightcone_core::trace::causality::happened_before;
use lightcone_core::trace::{RecordId, RecordKind};
use lightcone_diagram::Pointer;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::{DiagramIndex, DiagramView, FigurePreset, ResolvedSteps, lay_out};

fn page_scene(run: &Run, index: &DiagramIndex, change: impl FnOnce(&mut DiagramView)) -> Scene {
    let mut view = framed_view(run, index, 1_080.0);
    change(&mut view);
    lay_out(run, index, &view, &run.frame())
}

/// Checks the arrows and the order of the marks, and returns the number of arrows.
fn assert_truthful(name: &str, run: &Run, scene: &Scene) -> usize {
    let trace = run.trace();
    let row_height = scene.clip.expect("a diagram is clipped").h / (scene.rows.len() + 1) as f32;
    // A figure without room sideways runs down the page.
    let time = |at: (f32, f32)| scene.along(at).0;
    let row = |(_, y): (f32, f32)| ((y / row_height) as usize).min(scene.rows.len());
    for arrow in scene.arrows.iter().filter(|arrow| !arrow.link) {
        let message = trace.message(arrow.message);
        assert_eq!(
            trace.record(arrow.origin).node,
            message.from,
            "{name}: {arrow:?}"
        );
        assert!(
            arrow
                .end
                .is_none_or(|end| trace.record(end).message == arrow.message),
            "{name}: {arrow:?}"
        );
        assert!(
            time(arrow.from) <= time(arrow.to),
            "{name}: {arrow:?} points backwards"
        );
        if scene.rows.is_empty()
            && arrow
                .end
                .is_some_and(|end| trace.record(end).kind == RecordKind::Receive)
        {
            for (node, at) in [(message.from, arrow.from), (message.to, arrow.to)] {
                let nearest = scene.nearest_lane(at).expect("a lane");
                let [own, hit] = [node, nearest].map(|node| scene.lanes[usize::from(node)]);
                assert_eq!(own, hit, "{name}: {arrow:?} misses its lane");
            }
        }
    }
    let marks: Vec<_> = scene
        .events
        .iter()
        .filter(|event| !event.folded)
        .take(300)
        .collect();
    for (earlier, later) in marks.iter().flat_map(|a| marks.iter().map(move |b| (a, b))) {
        let is_backwards =
            (row(later.at), time(later.at) + 0.01) < (row(earlier.at), time(earlier.at));
        assert!(
            !(is_backwards && happened_before(trace, earlier.id, later.id)),
            "{name}: {later:?} before {earlier:?}"
        );
    }
    scene.arrows.len()
}

fn assert_truthful_everywhere(name: &str, run: &Run, index: &DiagramIndex) -> usize {
    let figures = FigurePreset::ALL.map(|preset| preset_figure(run, index, preset).1);
    figures
        .iter()
        .chain([&page_scene(run, index, |_| {})])
        .map(|scene| assert_truthful(name, run, scene))
        .sum()
}

#[test]
fn arrows_are_real_and_marks_follow_happened_before() {
    let mut arrows = 0;
    for_sampled_scenarios(|name, run, index| {
        arrows += assert_truthful_everywhere(name, run, index)
    });
    for lab in LABS {
        for seed in 0..scaled_cases(2) {
            let (run, index) =
                run_with_index(&random_scenario(*lab, &Setup::default(), seed).to_json());
            arrows +=
                assert_truthful_everywhere(&format!("{} {seed}", lab.spec().id), &run, &index);
        }
    }
    assert!(arrows > scaled_minimum(10_000), "{arrows}");
}

#[test]
fn the_marks_of_a_process_keep_their_order_across_its_tracks() {
    // A cache answers two requests for one address and then one for another, all in one instant.
    let (run, index) = run_builtin_with_index("mesi", "mix");
    assert_truthful("mesi/mix", &run, &page_scene(&run, &index, |_| {}));
}

#[test]
fn no_text_is_smaller_than_12_px() {
    for_sampled_scenarios(|name, run, index| {
        for item in page_scene(run, index, |_| {}).items {
            assert!(
                !matches!(item.shape, Shape::Text { size, .. } if size < 12.0),
                "{name}: {item:?}"
            );
        }
    });
}

#[test]
fn the_note_names_what_is_hidden_and_every_event_shows_it() {
    for (lab, id, hidden) in [
        ("raft-lock", "first-election", "heartbeats"),
        ("queue", "happy-path", "disk writes"),
        ("mesi", "intro", "timers"),
    ] {
        let (run, index) = run_builtin_with_index(lab, id);
        let summary = page_scene(&run, &index, |_| {});
        assert!(
            summary
                .footer
                .note
                .hidden
                .iter()
                .any(|entry| entry.text.starts_with(&format!("{hidden} ("))),
            "{lab}: {:?}",
            summary.footer.note
        );
        let whole = DiagramView::whole(
            4_000.0,
            run.names().len(),
            -1.0,
            run.scenario().until_us as f64 + 1.0,
        );
        let all = lay_out(&run, &index, &whole, &run.frame());
        assert_eq!(
            (all.footer.note.hidden_text(), all.arrows.len() as u32),
            (None, run.trace().message_count()),
            "{lab}"
        );
        assert!(summary.arrows.len() * 3 < all.arrows.len() * 2, "{lab}");
    }
}

#[test]
fn a_selected_event_is_drawn_even_if_it_is_bookkeeping() {
    for lab in LABS {
        let (run, index) = run_builtin_with_index(lab.spec().id, "intro");
        let view = framed_view(&run, &index, 1_080.0);
        let frame = run.frame();
        let is_on_lane =
            |id: &RecordId| usize::from(run.trace().record(*id).node) < run.names().len();
        for id in run
            .trace()
            .ids()
            .filter(is_on_lane)
            .step_by(1 + run.trace().len() as usize / 150)
        {
            let scene = lay_out(
                &run,
                &index,
                &DiagramView {
                    pointer: Pointer {
                        chosen: [Some(id), None],
                        ..Pointer::default()
                    },
                    ..view.clone()
                },
                &frame,
            );
            assert!(
                scene.position_of(id).is_some(),
                "{}: {}",
                lab.spec().id,
                run.json_line(id)
            );
        }
    }
}

#[test]
fn of_the_heartbeats_only_the_last_before_a_crash_is_drawn() {
    let (run, index) = run_builtin_with_index("raft-lock", "intro-crash");
    let trace = run.trace();
    let scene = page_scene(&run, &index, |_| {});
    let crash = trace
        .ids_of(RecordKind::Crash)
        .next()
        .expect("the leader crashes");
    let last = (0..crash)
        .rfind(|&id| trace.record(id).kind == RecordKind::Send && trace.record(id).count == 4);
    let routine = scene
        .arrows
        .iter()
        .filter(|arrow| index.is_routine_message(arrow.message));
    // It is the one whose receiver times out.
    let ends = routine.map(|arrow| {
        (
            Some(arrow.origin),
            run.names()[usize::from(trace.message(arrow.message).to)].to_string(),
        )
    });
    assert_eq!(Vec::from_iter(ends), [(last, "S5".into())]);
    assert!(scene_texts(&scene).contains(&"One election"));
}

#[test]
fn a_lost_heartbeat_that_causes_a_timeout_is_drawn() {
    let (run, index) = run_builtin_with_index("raft-lock", "disruptive");
    let scene = page_scene(&run, &index, |_| {});
    assert!(
        scene
            .arrows
            .iter()
            .any(|arrow| index.was_missed(arrow.message))
    );
}

#[test]
fn a_group_shares_one_lane_until_it_is_expanded() {
    let (run, index) = run_builtin_with_index("zk-lock", "intro");
    let is_between_servers = |scene: &Scene| {
        let mut messages = scene
            .arrows
            .iter()
            .map(|arrow| run.trace().message(arrow.message));
        messages.any(|message| message.from < 3 && message.to < 3)
    };
    let grouped = page_scene(&run, &index, |_| {});
    assert_eq!(grouped.lanes[1..3], [grouped.lanes[0]; 2]);
    assert!(grouped.names[0].toggles_group && !is_between_servers(&grouped));
    assert!(
        grouped
            .footer
            .note
            .text()
            .contains("messages between servers")
    );
    let expanded = page_scene(&run, &index, |view| view.selection.lanes.joined.clear());
    assert_eq!(expanded.names.len(), grouped.names.len() + 2);
    assert!(is_between_servers(&expanded));
}

#[test]
fn every_lab_has_a_short_introduction_that_is_not_its_default() {
    for lab in LABS {
        let spec = lab.spec();
        let (run, _) = run_builtin_with_index(spec.id, "intro");
        assert!(
            (3..=6).contains(&ResolvedSteps::of(&run).events.len()),
            "{}",
            spec.id
        );
        assert_eq!(
            spec.scenarios_for_menu().next().map(|scenario| scenario.id),
            Some("intro")
        );
        assert_ne!(
            spec.scenarios[0].id, "intro",
            "a link that names only {} keeps its run",
            spec.id
        );
    }
}

#[test]
fn a_run_without_steps_is_told_in_the_words_of_its_protocol() {
    let stories: [(&str, &[&str]); 7] = [
        (
            "raft-lock",
            &[
                "RequestVote",
                "Vote",
                "Candidate, term 1",
                "Leader, term 1",
                "3 of 5 votes",
            ],
        ),
        (
            "mesi",
            &[
                "E",
                "M",
                "S",
                "I",
                "BusRd",
                "BusUpgr",
                "BusRdX",
                "C3 writes",
            ],
        ),
        ("total-order", &["A, timestamp 1", "A and B wait", "A", "B"]),
        ("causal-multicast", &["question (1,0,0)", "reply waits"]),
        ("causal-kv", &["put x", "y waits for x", "no value"]),
        (
            "zk-lock",
            &[
                "ZooKeeper",
                "Holds",
                "Crashed",
                "Waits for c2",
                "watch fires",
            ],
        ),
        ("queue", &["owner", "tea: ready", "Crashed", "tea again"]),
    ];
    for (lab, words) in stories {
        let (intro, _) = run_builtin_with_index(lab, "intro");
        let own = Scenario {
            title: String::new(),
            steps: Vec::new(),
            ..intro.scenario().clone()
        };
        let (run, index) = run_with_index(&own.to_json());
        assert_eq!(ResolvedSteps::of(&run), ResolvedSteps::default());
        let (_, scene) = preset_figure(&run, &index, FigurePreset::Slide);
        let texts = scene_texts(&scene);
        let is_shown = |word: &str| texts.iter().any(|text| text.starts_with(word));
        let missing: Vec<_> = words.iter().filter(|word| !is_shown(word)).collect();
        assert!(
            missing.is_empty(),
            "{lab} lacks {missing:?} among {texts:?}"
        );
    }
}

#[test]
fn a_band_that_names_a_held_message_ends_when_it_is_delivered() {
    let (run, index) = run_builtin_with_index("causal-multicast", "to-one");
    let scene = page_scene(&run, &index, |_| {});
    assert_eq!(
        scene_texts(&scene)
            .iter()
            .filter(|text| text.contains("waits"))
            .count(),
        1
    );
}
