//! A figure contains the steps of its scenario.

use crate::common::{parse_scenario, run_builtin_with_index, run_with_index, sampled_cases};
use lightcone_core::engine::Run;
use lightcone_core::labs::{self, LABS};
use lightcone_core::scenario::Scenario;
use lightcone_core::trace::{RecordId, RecordKind};
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::{
    Axis, Caption, DiagramIndex, FigurePreset, ResolvedSteps, RunFigure, figure_view, lay_out,
};
use lightcone_engine::story::Story;
use lightcone_guides::language::EventRef;

fn figure_svg(run: &Run, index: &DiagramIndex, preset: FigurePreset) -> String {
    let view = figure_view(run, index, Axis::Story, preset, None);
    let scene = RunFigure::new(
        run,
        index,
        &view,
        &run.frame(),
        Some(&Caption::of(run, None)),
    )
    .scene;
    assert!(
        preset != FigurePreset::Slide || (scene.width / scene.height - 16.0 / 9.0).abs() < 0.01
    );
    svg::write(&scene, run, index, Theme::Print, "", "")
}

/// Whether an event is drawn, and inside the clipped area.
fn is_event_visible(svg: &str, id: RecordId) -> bool {
    let number = |text: &str, before: &str| -> Option<f32> {
        text.split_once(before)?
            .1
            .split([' ', '"'])
            .next()?
            .parse()
            .ok()
    };
    let clip = svg.split_once("<clipPath").expect("the plot is clipped").1;
    let [left, width] = [" x=\"", " width=\""].map(|name| number(clip, name).expect("a rectangle"));
    let Some((before, mark)) = svg.split_once(&format!("data-event=\"{id}\"")) else {
        return false;
    };
    // A further row is moved back as a whole.
    let row = before
        .rsplit_once("<g clip-path")
        .map_or("", |(_, row)| row);
    let x = number(mark, "translate(").expect("a position")
        + number(row, "<g transform=\"translate(").unwrap_or(0.0);
    left + 7.0 <= x && x <= left + width - 7.0
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_steps_of_every_scenario_find_their_events_in_order() {
    for lab in LABS {
        for builtin in lab.spec().scenarios {
            let name = format!("{}/{}", lab.spec().id, builtin.id);
            let (run, _) = run_with_index(&builtin.json());
            let resolved = ResolvedSteps::of(&run);
            assert!(
                resolved.problems.is_empty(),
                "{name}: {:?}",
                resolved.problems
            );
            assert!(
                ResolvedSteps::with_story(&run, &Story::of(&run))
                    .events
                    .len()
                    >= 2,
                "{name} has too few steps"
            );
            let in_order: Vec<_> = resolved
                .events
                .iter()
                .map(|event| event.step.clone())
                .collect();
            assert_eq!(in_order, run.scenario().effective_steps(), "{name}");
            assert_eq!(
                resolved.clone().with_violation(&run),
                resolved,
                "{name} does not explain its violation"
            );
        }
    }
}

#[test]
fn every_figure_contains_the_steps_of_its_scenario() {
    for lab in LABS {
        for builtin in sampled_cases(lab.spec().scenarios) {
            let name = format!("{}/{}", lab.spec().id, builtin.id);
            let (run, index) = run_with_index(&builtin.json());
            let resolved = ResolvedSteps::of(&run);
            for preset in FigurePreset::ALL {
                let svg = figure_svg(&run, &index, preset);
                let names_rule = svg.contains("violated</text>");
                assert!(
                    names_rule || run.scenario().setup.broken.is_empty(),
                    "{name} {preset:?} names no rule"
                );
                for event in resolved.events.iter().filter(|event| event.step.figure) {
                    assert!(
                        is_event_visible(&svg, event.id),
                        "{name} {preset:?} lacks {}",
                        event.step.event
                    );
                }
            }
        }
    }
}

#[test]
fn a_figure_shows_the_outcome_that_its_title_promises() {
    for (lab, id, events) in [
        ("queue", "consumer-crash", ["crash w1", r#"reply w2 "tea""#]),
        (
            "raft-lock",
            "leader-crash",
            ["crash S1", r#"state "leader" #2"#],
        ),
        (
            "raft-lock",
            "client-crash",
            ["crash client_A", r#"reply client_B "granted""#],
        ),
        (
            "zk-lock",
            "broken-watches",
            ["crash zk1", r#"state c3 "released""#],
        ),
    ] {
        let (run, index) = run_builtin_with_index(lab, id);
        let svg = figure_svg(&run, &index, FigurePreset::Page);
        for event in events {
            let record = EventRef::parse(event)
                .and_then(|event| event.require(&run))
                .expect(id);
            assert!(is_event_visible(&svg, record), "{id} lacks {event}");
        }
        assert_eq!(
            svg.contains("rule “progress” violated")
                && svg.contains("Waiting longer would not help."),
            id == "broken-watches"
        );
    }
}

#[test]
fn step_numbers_do_not_crowd_out_the_clocks() {
    for (id, clock) in [("textbook", "(1,0,0)"), ("concurrent", "(2,1,0)")] {
        let (run, index) = run_builtin_with_index("vector-clocks", id);
        let svg = figure_svg(&run, &index, FigurePreset::Page);
        let texts: String = svg
            .split('<')
            .filter(|tag| !tag.starts_with("title"))
            .filter_map(|tag| Some(tag.split_once('>')?.1))
            .collect();
        assert!(texts.lines().any(|line| line == clock), "{id}");
    }
}

#[test]
fn a_lost_message_does_not_look_like_a_crash_of_the_lane_that_it_passes() {
    for (lab, id) in [
        ("mesi", "lost-message"),
        ("causal-multicast", "lost"),
        ("raft-lock", "broken-news"),
    ] {
        let (run, index) = run_builtin_with_index(lab, id);
        let view = figure_view(&run, &index, Axis::Story, FigurePreset::Page, None);
        let scene = lay_out(&run, &index, &view, &run.frame());
        let is_loss = |end: RecordId| run.trace().record(end).kind == RecordKind::Drop;
        let losses: Vec<_> = scene
            .arrows
            .iter()
            .filter(|arrow| arrow.end.is_some_and(is_loss))
            .collect();
        assert!(!losses.is_empty(), "{id}");
        for arrow in losses {
            let own = scene.lanes[usize::from(run.trace().record(arrow.origin).node)];
            assert!(
                scene
                    .lanes
                    .iter()
                    .all(|&lane| lane == own || (lane - arrow.to.1).abs() > 6.0),
                "{id}"
            );
        }
    }
}

#[test]
fn a_changed_run_drops_the_built_in_steps_and_still_shows_its_violation() {
    let (run, _) = run_builtin_with_index("zk-lock", "broken-fencing");
    let (run, index) = run_with_index(
        &Scenario {
            title: String::new(),
            ..run.scenario().clone()
        }
        .to_json(),
    );
    assert_eq!(ResolvedSteps::of(&run), ResolvedSteps::default());
    let svg = figure_svg(&run, &index, FigurePreset::Column);
    let violation = &run.violations()[0];
    assert!(
        is_event_visible(&svg, violation.id)
            && svg.contains(&format!(
                ">rule “{}” violated<",
                violation.rule.replace('-', " ")
            ))
    );
}

fn scenario_json_with_steps(steps: &str) -> String {
    let actions = r#"[{"at_ms":5,"act":{"crash":{"node":"P1"}}},{"at_ms":9,"act":{"restart":{"node":"P1"}}}]"#;
    format!(
        r#"{{"format":"lightcone/1","lab":"vector-clocks","acts":{actions},"steps":[{steps}]}}"#
    )
}

#[test]
fn own_steps_are_saved_and_drawn_but_not_hashed() {
    let (run, index) = run_with_index(&scenario_json_with_steps(
        r#"{"event":"restart","says":"Back again","figure":false}, {"event":"crash P2","says":"Never"},
           {"event":"crash P1","says":"<b>Down</b>","notes":"Ask why"}"#,
    ));
    assert_eq!(
        run.hash(),
        run_with_index(&scenario_json_with_steps("")).0.hash()
    );
    assert_eq!(
        parse_scenario(&run.scenario().to_json_line()),
        *run.scenario()
    );
    assert_eq!(
        ResolvedSteps::of(&run).problems,
        ["Step 2 is skipped: there is no event “crash P2” in this run."]
    );
    let svg = figure_svg(&run, &index, FigurePreset::Page);
    assert!(svg.contains("&lt;b&gt;Down") && !svg.contains("Back again") && !svg.contains("Never"));
}

#[test]
fn an_invalid_step_is_rejected_with_its_path() {
    for step in [
        r#"{"event":"crash"}"#,
        r#"{"event":" ","says":"x"}"#,
        r#"{"event":"crash","says":"x","note":""}"#,
    ] {
        let error = labs::parse(&scenario_json_with_steps(step))
            .expect_err(step)
            .to_string();
        assert!(error.contains("steps[0]"), "{error}");
    }
}

#[test]
fn built_in_steps_are_in_a_saved_file_but_not_in_its_link() {
    let saved = parse_scenario(&LABS[0].spec().scenarios[0].json()).to_editable_json();
    assert!(
        saved.contains("\"steps\"") && !parse_scenario(&saved).to_json_line().contains("\"steps\"")
    );
}
