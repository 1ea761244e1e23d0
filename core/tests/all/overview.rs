//! The overview draws a run's story, and is never false.

use crate::common::choices;
use crate::common::{
    parse_scenario, run_builtin_with_index, run_with_index, scaled_cases, scene_texts,
};
use lightcone_core::engine::explore::random_scenario;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::LABS;
use lightcone_core::protocol::episodes::Prominence;
use lightcone_core::spec::Setup;
use lightcone_core::trace::{ActionTime, PlannedAction, RecordId, RecordKind};
use lightcone_diagram::Choices;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::scene::{Scene, Shape, ShapeOwner};
use lightcone_diagram::write::svg;
use lightcone_diagram::{
    Caption, DetailLevel, DiagramIndex, DiagramView, FigurePreset, FigureRequest, FigureSize,
    ResolvedSteps, RunFigure, fit_figure, lay_out, round_trip_of,
};
use lightcone_engine::event_ref::find_step_event;
use lightcone_engine::story::Story;
use lightcone_trace::causality::step_input;

/// A lab's introduction with further console lines, each at a time in milliseconds.
fn continued(lab: &str, lines: &[(u64, &str)], until_ms: u64) -> (Run, DiagramIndex) {
    let mut scenario = run_builtin_with_index(lab, "intro").0.scenario().clone();
    for &(at_ms, line) in lines {
        let act = scenario.read_line(line).expect(line);
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(at_ms * 1_000),
            act,
        });
    }
    scenario.until_us = until_ms * 1_000;
    run_with_index(&scenario.to_json())
}

const FIVE_ACTIONS: [(u64, &str); 5] = [
    (214, "crash S1"),
    (514, "client_A acquire a"),
    (823, "restart S1"),
    (2_784, "partition S2"),
    (8_360, "heal"),
];

fn overview(run: &Run, index: &DiagramIndex, open: Vec<RecordId>) -> Scene {
    let choices = Choices {
        open,
        ..choices(run, index, DetailLevel::Overview)
    };
    let request = FigureRequest::story(FigureSize::Growing, None);
    let view = fit_figure(run, index, &choices, request);
    lay_out(run, index, &view, &run.frame())
}

/// Each bar's deciding record, and the processes that it marks.
fn bars(scene: &Scene) -> Vec<(RecordId, Vec<u16>)> {
    let members = |id: RecordId| {
        let own = scene
            .items
            .iter()
            .filter(|item| item.part == Some(ShapeOwner::Event(id)) && item.alpha > 0.0);
        own.filter_map(|item| {
            if let Shape::Disc { at, .. }
            | Shape::Ring {
                at, filled: true, ..
            } = item.shape
            {
                scene.nearest_lane(at)
            } else {
                None
            }
        })
        .collect()
    };
    scene
        .ballots
        .iter()
        .map(|&(_, id)| (id, members(id)))
        .filter(|(_, members): &(_, Vec<u16>)| members.len() > 1)
        .collect()
}

fn page_view(run: &Run, index: &DiagramIndex) -> DiagramView {
    let request = FigureRequest {
        has_caption: true,
        ..FigureRequest::story(FigureSize::Preset(FigurePreset::Page), None)
    };
    fit_figure(run, index, &Choices::of(run, index), request)
}

#[test]
fn the_default_figure_of_a_changed_run_tells_its_story() {
    let (run, index) = continued("raft-lock", &FIVE_ACTIONS, 10_000);
    let view = page_view(&run, &index);
    let scene = lay_out(&run, &index, &view, &run.frame());
    assert!(view.selection.plan.is_some() && view.selection.excerpt.events.len() == 13);
    let plot = scene.plot.expect("a diagram has a plot");
    assert!(
        scene
            .arrows
            .iter()
            .all(|arrow| plot.contains(arrow.from) && plot.contains(arrow.to)),
        "an arrow leaves the lanes"
    );
    let caption = Caption::of(&run, None);
    let scene = RunFigure::new(&run, &index, &view, &run.frame(), Some(&caption)).scene;
    let texts = scene_texts(&scene);
    for text in [
        "A crash and a partition",
        "Raft lock manager. Network: delays of 8 to 16 ms. Seed 4.",
        "23 failed elections",
        "No: term is 25",
    ] {
        assert!(texts.contains(&text), "{text} is not among {texts:?}");
    }
    // A state may be written on two lines.
    assert!(texts.join(" ").contains("Leader, term 27"), "{texts:?}");
    assert!(texts.contains(&"Five servers. S5 leads in term 27, and client_A holds lock a."));
}

fn crowded_run() -> (Run, DiagramIndex) {
    let lines = [
        "C1 write x 1",
        "C2 read x",
        "C3 write y 2",
        "pause C1",
        "C2 read y",
        "resume C1",
    ];
    let timed: Vec<_> = (300..).step_by(7).zip(lines.repeat(3)).collect();
    continued("mesi", &timed, 2_000)
}

#[test]
fn a_crowded_figure_numbers_every_step() {
    let (run, index) = crowded_run();
    let view = page_view(&run, &index);
    assert!(view.selection.plan.is_some());
    let scene = lay_out(&run, &index, &view, &run.frame());
    let mut texts = scene_texts(&scene).into_iter();
    for number in 1..=Story::of(&run).steps.len() {
        assert!(texts.any(|text| text == number.to_string()), "{number}");
    }
}

#[test]
fn a_bar_leaves_out_who_is_down_or_cut_off() {
    let (run, index) = continued("raft-lock", &FIVE_ACTIONS, 5_000);
    let members: Vec<Vec<u16>> = bars(&overview(&run, &index, Vec::new()))
        .into_iter()
        .map(|(_, members)| members)
        .collect();
    assert_eq!(
        members,
        [&[0, 1, 2, 3, 4][..], &[1, 2, 3, 4], &[0, 2, 3, 4]]
    );
    let (run, index) = run_builtin_with_index("zk-lock", "minority");
    let mut bars = bars(&overview(&run, &index, Vec::new())).into_iter();
    let after_partition = bars.find(|(id, _)| *id > index.changes()[0]);
    assert_eq!(after_partition.unwrap().1, [0, 1]);
}

#[test]
fn in_random_runs_bars_stand_at_events_of_their_rounds_and_open_steps_show_what_decided_them() {
    let mut bar_count = 0;
    let mut cited_count = 0;
    for (lab, seed) in LABS
        .iter()
        .flat_map(|lab| (0..scaled_cases(3)).map(move |seed| (lab, seed)))
    {
        let (run, index) =
            run_with_index(&random_scenario(*lab, &Setup::default(), seed).to_json());
        let story = Story::of(&run);
        let trace = run.trace();
        let name = format!("{} {seed}", lab.spec().id);
        let scene = overview(&run, &index, Vec::new());
        let file = svg::write(&scene, &run, &index, Theme::Light, "", "");
        for (id, members) in bars(&scene) {
            // A bar stands at the record that decides its episode, or at a receive of its own round.
            // That is a round among peers.
            let is_deciding = story
                .log
                .episodes()
                .iter()
                .any(|episode| episode.deciding == id);
            let place = if is_deciding {
                step_input(trace, id).unwrap()
            } else {
                id
            };
            let receive = trace.record(place);
            assert_eq!(receive.kind, RecordKind::Receive, "{name}: {id}");
            let message = trace.message(receive.message);
            assert!(
                scene.arrows.iter().all(|arrow| arrow.end != Some(place)),
                "{name}: {id}"
            );
            let lanes = Vec::from_iter(members.iter().map(|&node| scene.lanes[usize::from(node)]));
            for node in [message.from, message.to] {
                assert!(
                    lanes.contains(&scene.lanes[usize::from(node)]),
                    "{name}: {id}"
                );
            }
            let is_peer = |&node: &u16| run.role(node) == run.role(message.to);
            assert!(members.iter().all(is_peer), "{name}: {id}");

            // What its episode decides follows it, unless an arrow, a fold or another bar has that.
            let episode = story
                .log
                .owner(id)
                .map(|episode| story.log.episode(episode));
            if let Some(input) = episode.and_then(|episode| step_input(trace, episode.deciding))
                && input < place
                && trace.record(input).kind == RecordKind::Receive
                && trace.record(input).node == receive.node
            {
                let is_arrow = scene.arrows.iter().any(|arrow| arrow.end == Some(input));
                let mut others = bars(&scene).into_iter();
                let is_closed = others
                    .any(|(other, _)| other < id && story.log.owner(other) == story.log.owner(id));
                let is_folded = story
                    .step_at(input)
                    .is_some_and(|i| story.steps[i].is_folded);
                assert!(
                    is_arrow || is_closed || is_folded,
                    "{name}: {id} follows {input}"
                );
            }
            let attributes = format!(
                "data-event=\"{id}\" data-at-us=\"{}\"",
                trace.record(id).at_us
            );
            assert_eq!(file.matches(&attributes).count(), 1, "{name}: {id}");
            bar_count += 1;
        }
        let scene = overview(
            &run,
            &index,
            story
                .steps
                .iter()
                .filter(|step| !step.is_folded)
                .map(|step| step.first)
                .collect(),
        );
        for id in trace.ids().filter(|&id| {
            trace.record(id).kind == RecordKind::Receive
                && story.log.prominence(id) >= Prominence::Cited
        }) {
            let message = trace.message(trace.record(id).message);
            let is_within_lane =
                scene.lanes[usize::from(message.from)] == scene.lanes[usize::from(message.to)];
            if story
                .step_of(id)
                .is_some_and(|step| !story.steps[step].is_folded)
                && !is_within_lane
                && round_trip_of(&index, trace.record(id).message).is_none()
            {
                assert!(
                    scene.arrows.iter().any(|arrow| arrow.end == Some(id)),
                    "{name}: {id}"
                );
                cited_count += 1;
            }
        }
    }
    assert!(bar_count > 0 && cited_count > 0);
}

#[test]
fn a_new_action_leaves_the_earlier_steps_alone() {
    let all = Story::of(&continued("raft-lock", &FIVE_ACTIONS, 10_000).0).steps;
    for (count, (next_ms, _)) in FIVE_ACTIONS.iter().enumerate() {
        let earlier = Story::of(&continued("raft-lock", &FIVE_ACTIONS[..count], *next_ms).0).steps;
        let finished = earlier.len() - 1;
        assert_eq!(earlier[..finished], all[..finished]);
    }
}

#[test]
fn refusals_and_changes_of_the_network_give_their_details() {
    let run = run(parse_scenario(
        r#"{"format":"lightcone/1","lab":"total-order","acts":[
            {"at_ms":1,"act":{"network":{"delay_ms":{"uniform":[8,16]},"loss":0.125}}},
            {"at_ms":2,"act":{"restart":{"node":"P1"}}}]}"#,
    ));
    let steps = ResolvedSteps::with_story(&run, &Story::of(&run)).events;
    assert_eq!(
        steps.iter().map(|step| &step.step.says).collect::<Vec<_>>(),
        [
            "The network changes: messages take 8 to 16 ms and 12.5% of messages are lost.",
            "The action “restart P1” is refused: P1 is not down."
        ]
    );
    for step in steps {
        assert_eq!(
            find_step_event(
                &lightcone_engine::event_ref::EventRef::to_record(&run, step.id).to_string(),
                &run
            ),
            Ok(step.id)
        );
        assert_eq!(run.reasons(step.id).len(), 1);
    }
}

/// The words on the track with a label, from left to right.
fn track<'a>(scene: &'a Scene, label: &str) -> Vec<&'a str> {
    let texts = || {
        scene.items.iter().filter_map(|item| {
            if let Shape::Text { at, text, .. } = &item.shape {
                Some((*at, text.as_str()))
            } else {
                None
            }
        })
    };
    let ((x, y), _) = texts().find(|(_, text)| *text == label).expect(label);
    let mut words: Vec<_> = texts()
        .filter(|(at, text)| at.0 > x && (at.1 - y).abs() < 4.0 && !text.starts_with("hit"))
        .collect();
    words.sort_by(|a, b| a.0.0.total_cmp(&b.0.0));
    words.into_iter().map(|(_, text)| text).collect()
}

#[test]
fn each_address_has_a_band_on_which_even_an_instant_has_its_letter() {
    let (run, index) = run_with_index(
        r#"{"format":"lightcone/1","lab":"mesi","acts":[
            {"at_ms":1,"act":{"request":{"node":"C1","op":"read","args":{"key":"x"}}}},
            {"at_ms":1,"act":{"request":{"node":"C1","op":"write","args":{"key":"x","value":1}}}},
            {"at_ms":400,"act":{"request":{"node":"C1","op":"read","args":{"key":"y"}}}}]}"#,
    );
    for detail in [DetailLevel::Automatic, DetailLevel::Summary] {
        let request = FigureRequest::story(FigureSize::Growing, None);
        let view = fit_figure(&run, &index, &choices(&run, &index, detail), request);
        let scene = lay_out(&run, &index, &view, &run.frame());
        assert_eq!(
            [track(&scene, "x"), track(&scene, "y")],
            [&["I", "E", "M"][..], &["I", "E"]]
        );
    }
}

#[test]
fn a_story_about_locks_has_the_servers_in_one_lane_between_the_clients() {
    let (run, index) = run_builtin_with_index("raft-lock", "deadlock-two");
    let scene = overview(&run, &index, Vec::new());
    let [s1, s2, s3, a, b, ..] = scene.lanes[..] else {
        panic!("{:?}", scene.lanes)
    };
    assert!(a < s1 && [s2, s3] == [s1; 2] && s1 < b);
    let texts = scene_texts(&scene).join(" ");
    for state in ["B holds", "A waits", "A holds"] {
        assert!(texts.contains(state), "{state} is not in {texts}");
    }
}

#[test]
fn a_resent_message_starts_after_the_partition_that_stopped_it() {
    let (run, index) = continued(
        "causal-multicast",
        &[
            (200, "partition P1"),
            (210, "P1 multicast late"),
            (400, "heal"),
        ],
        2_000,
    );
    let scene = overview(&run, &index, Vec::new());
    let trace = run.trace();
    let late = scene
        .arrows
        .iter()
        .filter(|arrow| trace.record(arrow.origin).at_us == 210_000);
    let (lost, arrived): (Vec<_>, Vec<_>) = late.copied().partition(|arrow| {
        arrow
            .end
            .is_some_and(|end| trace.record(end).kind == RecordKind::Drop)
    });
    assert_eq!([lost.len(), arrived.len()], [2, 2]);
    assert!(
        arrived
            .iter()
            .all(|arrow| lost.iter().all(|loss| loss.to.1 < arrow.from.1))
    );
    assert!(
        scene_texts(&scene)
            .iter()
            .any(|text| text.ends_with("resent"))
    );
}

#[test]
fn overlapping_episodes_are_told_without_contradiction() {
    for (scenario, expected) in [
        (
            include_str!("../fixtures/stories/crossing-messages.json"),
            "P3 receives m5 and learns of one new event at P1. Its clock is now (5,2,3).",
        ),
        (
            include_str!("../fixtures/stories/resumed-in-time.json"),
            "P1 is still paused.",
        ),
        (
            include_str!("../fixtures/stories/resent-dependency.json"),
            "Retransmission brings C to P4. P4 delivers C. P4 delivers D.",
        ),
        (
            include_str!("../fixtures/stories/lost-delivery.json"),
            "on another attempt",
        ),
        (
            include_str!("../fixtures/stories/cut-off-creator.json"),
            "c1's node joins the queue.",
        ),
        (
            include_str!("../fixtures/stories/stalled-release.json"),
            "sends a delete request to zk1, which is paused",
        ),
        (
            include_str!("../fixtures/stories/restart-with-backlog.json"),
            "P1 restarts. It has yet to catch up.",
        ),
        (
            include_str!("../fixtures/stories/lost-redirects.json"),
            "The redirect from S1 to client_A is lost in the network.",
        ),
    ] {
        let steps: Vec<String> = Story::of(&run(parse_scenario(scenario)))
            .steps
            .into_iter()
            .map(|step| step.text)
            .collect();
        assert!(
            steps.iter().any(|text| text.contains(expected)),
            "{expected} in {steps:#?}"
        );
    }
}
