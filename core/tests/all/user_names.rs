//! The user's names appear wherever people read, and nowhere else.

use crate::common::choices;
use crate::common::{
    builtin_scenario, for_sampled_scenarios, preset_figure, scene_texts, trace_lines,
};
use lightcone_analysis::violation_summary::summary_steps;
use lightcone_core::engine::{Run, run};
use lightcone_core::scenario::Scenario;
use lightcone_core::trace::Action;
use lightcone_diagram::index::tooltips;
use lightcone_diagram::{
    DetailLevel, DiagramIndex, FigurePreset, FigureRequest, FigureSize, ResolvedSteps, fit_figure,
    lay_out,
};
use lightcone_engine::story::Story;
use lightcone_export::{csv, mermaid, plantuml, shiviz};
use std::collections::BTreeSet;

/// In these, payloads mention processes, and must keep doing so.
const WITH_IDS_IN_PAYLOADS: [&str; 13] = [
    "vector-clocks/concurrent",
    "causal-multicast/question",
    "causal-multicast/middle",
    "causal-multicast/broken-no-buffer",
    "causal-kv/by-hand",
    "causal-kv/clock-ahead",
    "zk-lock/text-file",
    "zk-lock/late-append",
    "zk-lock/late-append-local",
    "zk-lock/behind",
    "queue/load",
    "mesi/two-upgrades",
    "mesi/broken-upgrade",
];

fn renamed(mut scenario: Scenario, name: impl Fn(usize) -> String) -> Run {
    scenario.set_user_names(
        scenario
            .names()
            .into_iter()
            .enumerate()
            .map(|(i, id)| (id, name(i)))
            .collect(),
    );
    run(scenario)
}

fn shown_texts(run: &Run) -> BTreeSet<String> {
    let story = Story::of(run);
    let (_, scene) = preset_figure(run, &DiagramIndex::of(run), FigurePreset::Slide);
    let mut texts = BTreeSet::from_iter(scene_texts(&scene).into_iter().map(String::from));
    texts.extend(
        ResolvedSteps::with_story(run, &story)
            .events
            .into_iter()
            .map(|event| event.step.says),
    );
    texts.extend(
        story
            .steps
            .iter()
            .map(|step| step.heading.clone())
            .chain([story.outcome.clone()]),
    );
    texts.extend(format!("{:#?}", run.views()).lines().map(String::from));
    texts.extend(
        run.frame()
            .processes
            .into_iter()
            .flat_map(|process| process.fields)
            .map(|field| field.value),
    );
    texts.extend(
        run.violations()
            .iter()
            .flat_map(|violation| summary_steps(run, violation))
            .map(|step| step.sentence),
    );
    for id in 0..run.trace().len().min(500) {
        texts.extend([run.display_label(id), tooltips::describe_event(run, id)]);
        texts.extend(run.explain(id).map(|explanation| explanation.sentence));
        texts.extend(run.reasons(id).into_iter().map(|(_, text, _)| text));
    }
    texts
}

#[test]
fn names_replace_ids_and_keep_their_case() {
    let mut wrong = Vec::new();
    for_sampled_scenarios(|scenario, plain, _| {
        let named = renamed(plain.scenario().clone(), |i| {
            format!("{} {i}", ["ωa", "Жa"][i % 2])
        });
        // Ids such as "bus" are ordinary words too.
        let is_id = |word: &str| {
            plain.names().iter().any(|id| id == word) && !word.chars().all(char::is_lowercase)
        };
        // Names of znodes (c1.2-lock) and receipts (b1-2) are data.
        let is_separator = |c: char| !c.is_alphanumeric() && !"_-.…".contains(c);
        let has_id = |text: &&String| {
            text.split(is_separator)
                .any(|word| is_id(word.trim_end_matches('.')))
        };
        let texts = shown_texts(&named);
        let with_id = texts.iter().find(has_id);
        if with_id.is_some() != WITH_IDS_IN_PAYLOADS.contains(&scenario) {
            wrong.push(format!("{scenario}: {with_id:?}"));
        }
        wrong.extend(texts.into_iter().filter(|text| text.contains(['Ω', 'ж'])));
    });
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn names_that_are_other_ids_change_nothing_that_programs_read() {
    for_sampled_scenarios(|scenario, plain, _| {
        let named = renamed(plain.scenario().clone(), |i| {
            plain.names()[(i + 1) % plain.names().len()].clone()
        });
        let data = |run: &Run| (run.hash(), trace_lines(run), run.panels(), run.metrics());
        let texts = |run: &Run| {
            (
                run.frame(),
                run.violations(),
                ResolvedSteps::with_story(run, &Story::of(run)),
            )
        };
        assert!(data(&named) == data(plain), "{scenario}");
        assert_eq!(texts(&named.with_ids()), texts(plain), "{scenario}");
        assert!(
            plain
                .trace()
                .ids()
                .all(|id| plain.display_label(id) == plain.label(id)),
            "{scenario}"
        );
    });
}

#[test]
fn a_refusal_is_shown_with_the_name_and_stored_with_the_id() {
    let mut run = renamed(builtin_scenario("vector-clocks", "intro"), |i| {
        format!("P{i}")
    });
    run.apply_action(Action::Restart(1), run.scenario().until_us);
    let id = run.position() - 1;
    assert_eq!(
        [run.display_label(id), run.label(id)],
        ["refused: P1 is not down", "refused: P2 is not down"]
    );
}

#[test]
fn named_events_are_drawn_at_every_level_of_detail() {
    for lab in lightcone_core::labs::LABS {
        let spec = lab.spec();
        let mut scenario = builtin_scenario(spec.id, spec.scenarios[0].id);
        let names = [((0, 1), "α"), ((0, 2), "β"), ((1, 1), "γ"), ((1, 2), "δ")];
        scenario.set_event_names(names.map(|(event, name)| (event, name.into())).into());
        // With every record of a long run, no text has room.
        let whole = run(scenario.clone());
        let last = whole
            .trace()
            .ids()
            .rfind(|&id| whole.event_name(id).is_some())
            .expect("a named event");
        let run = run(Scenario {
            until_us: whole.trace().record(last).at_us + 30_000,
            ..scenario
        });
        let index = DiagramIndex::of(&run);
        for level in [
            DetailLevel::Overview,
            DetailLevel::Summary,
            DetailLevel::EveryEvent,
        ] {
            let request = FigureRequest::story(FigureSize::Growing, None);
            let view = fit_figure(&run, &index, &choices(&run, &index, level), request);
            let scene = lay_out(&run, &index, &view, &run.frame());
            let texts = scene_texts(&scene);
            assert!(
                names.iter().all(|(_, name)| texts.contains(name)),
                "{} {level:?}: {texts:?}",
                spec.id
            );
            assert!(!texts.contains(&"a1"));
        }
    }
}

#[test]
fn text_exports_escape_names_and_keep_them_apart() {
    let mut scenario = builtin_scenario("vector-clocks", "intro");
    scenario.set_event_names([((1, 1), "x<y".into())].into());
    let run = renamed(scenario, |i| ["a b", "a_b", "\"5%\""][i].into());
    let ids = Vec::from_iter(run.trace().ids());
    for (text, parts) in [
        (mermaid::write(&run, &ids), ["as \"5#37;\"", "x#60;y"]),
        (plantuml::write(&run, &ids), ["\"a b\"", "<U+0022>5"]),
        (
            shiviz::write(&run, &ids),
            ["\na_b_ {", "\nx<y: receive m1 from a b"],
        ),
        (
            csv::write(&run, &ids),
            ["\"vector \"\"5%\"\"\",name,", ",x<y,"],
        ),
    ] {
        assert!(parts.iter().all(|part| text.contains(part)), "{text}");
    }
}
