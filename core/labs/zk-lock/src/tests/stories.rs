//! Stories say what the trace says.

use super::{play, trace_lines};
use crate::{LAB, SPEC, parse};
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{assert_golden, json_string, sampled_cases, scaled_cases};
use std::collections::BTreeSet;

#[test]
fn small_runs_are_told_exactly() {
    let stories = ["counter", "holder-crash", "leader-crash", "sleeper", "broken-fencing", "herd", "data-watch"]
        .map(|id| story_text(&play(&SPEC.scenario(id).expect("the scenario is built in").json())));
    assert_golden(env!("CARGO_MANIFEST_DIR"), "stories", &stories.join("\n"));
}

fn check_against_trace(run: &Run) {
    let (story, mut expired, mut has_leader) = (checked_story(run), BTreeSet::new(), false);
    for (id, line) in (0..).zip(trace_lines(run)).filter(|(_, line)| line["kind"] == "state") {
        let (node, label) = (json_string(&line["node"]), json_string(&line["label"]));
        let expected = match label.split(' ').collect::<Vec<_>>()[..] {
            ["leads", "epoch", epoch] if std::mem::replace(&mut has_leader, true) => {
                [node, format!("is elected leader for epoch {epoch}")]
            }
            ["granted", ..] => [node, "lock".into()],
            ["session", session, "of", client, "expired"] if expired.insert(session.to_string()) => {
                [client.into(), "expires".into()]
            }
            ["accepted:", "write", _, "by", client, ..] => [client.trim_end_matches(',').into(), "writes".into()],
            ["rejected:", ..] => [json_string(&line["data"]["client"]), "the file refuses".into()],
            _ => continue,
        };
        let step = &story.steps[story.step_of(id).unwrap_or_else(|| panic!("{line} has no step"))];
        let told = if step.is_folded { &expected[..1] } else { &expected };
        assert!(told.iter().all(|part| step.text.contains(part)), "{line} is not in {:?}", step.text);
    }
}

#[test]
fn every_leader_grant_expiry_and_write_is_told_in_its_step() {
    for builtin in sampled_cases(SPEC.scenarios) {
        check_against_trace(&play(&builtin.json()));
    }
    // The built-in scenarios cover the settings and the switches.
    for (seed, builtin) in (0..scaled_cases(80)).zip(SPEC.scenarios.iter().cycle().step_by(11)) {
        let setup = parse(&builtin.json()).expect("the scenario is valid").setup;
        check_against_trace(&run(random_scenario(&LAB, &setup, seed)));
    }
}
