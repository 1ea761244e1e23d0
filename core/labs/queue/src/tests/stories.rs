//! The steps of runs, and their facts checked against the trace.

use super::random::busy_scenario;
use super::scenarios::scenario;
use crate::LAB;
use crate::spec::SPEC;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_spec::Setup;
use lightcone_test_support::scaled_cases;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_trace::RecordKind;
use serde_json::Value;
use std::collections::BTreeSet;

#[test]
fn stories_of_faults_and_ring_changes() {
    let story = |id| story_text(&run(scenario(id)));
    let stories = ["consumer-crash", "owner-crash-before", "partition", "comeback", "poison", "join"].map(story);
    lightcone_test_support::assert_golden(env!("CARGO_MANIFEST_DIR"), "stories", &stories.join("\n"));
}

fn check_facts(run: &Run) {
    let story = checked_story(run);
    let mut acknowledged = BTreeSet::new();
    for id in (0..story.log.record_count()).filter(|&id| run.trace().record(id).kind == RecordKind::State) {
        let line: Value = serde_json::from_str(&run.json_line(id)).expect("a trace line is JSON");
        let (data, node) = (&line["data"], line["node"].as_str().expect("a state belongs to a process"));
        let expected = match data["because"].as_str() {
            Some("expired") => format!("expires at {node}"),
            Some("delivered too often") if data["to"] == "dead" => format!("{node} moves"),
            Some("delivered") => data["consumer"].as_str().expect("a delivery has a consumer").into(),
            Some("acknowledged") => {
                acknowledged.insert(data["message_id"].to_string());
                " ack".into()
            }
            _ if run.label(id).starts_with("serves") => node.into(),
            _ => continue,
        };
        let step = &story.steps[story.step_of(id).unwrap_or_else(|| panic!("{line} has no step"))];
        assert!(step.is_folded || step.text.contains(&expected), "{line}: {}", step.text);
    }
    assert_eq!(story.outcome.contains(" acknowledged"), !acknowledged.is_empty(), "{}", story.outcome);
    if acknowledged.len() >= 10 {
        assert!(story.outcome.starts_with(&format!("{} messages are", acknowledged.len())), "{}", story.outcome);
    }
}

#[test]
fn stories_of_random_runs_agree_with_their_traces() {
    for seed in 0..scaled_cases(12).max(10) {
        let mut setup = Setup::default();
        setup.toggle_switch(SPEC.switches[seed as usize % SPEC.switches.len()].name);
        check_facts(&run(random_scenario(&LAB, &setup, seed)));
        check_facts(&run(busy_scenario(seed)));
    }
}
