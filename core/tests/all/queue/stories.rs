//! The steps of runs, and their facts checked against the trace.

use super::random::busy_scenario;
use super::scenarios::scenario;
use lightcone_core::protocol::Lab;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_labs::queue::LAB;
use lightcone_spec::Setup;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{scaled_cases, valid_scenario};
use lightcone_trace::RecordKind;
use lightcone_trace::frame::Panel;
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[test]
fn stories_of_faults_and_ring_changes() {
    let story = |id| story_text(&run(scenario(id)));
    let stories = [
        "consumer-crash",
        "owner-crash-before",
        "partition",
        "comeback",
        "poison",
        "join",
        "minority",
    ]
    .map(story);
    lightcone_test_support::assert_golden(
        &lightcone_test_support::lab_folder("queue"),
        "stories",
        &stories.join("\n"),
    );
}

/// Produces "tea", whose owner is b2, and then crashes some brokers.
fn run_with_crashes(brokers: &[&str], loss: f32, until_ms: u32) -> Run {
    let crashes = brokers
        .iter()
        .map(|node| json!({"at_ms": 300, "act": {"crash": {"node": node}}}));
    let request = |at_ms, node, op, args| json!({"at_ms": at_ms, "act": {"request": {"node": node, "op": op, "args": args}}});
    let mut actions = vec![request(
        100,
        "p1",
        "produce",
        json!({"queue": "orders", "message": "tea"}),
    )];
    actions.extend(crashes);
    actions.push(request(
        310,
        "p1",
        "produce",
        json!({"queue": "orders", "message": "rice"}),
    ));
    actions.push(request(320, "w1", "drain", json!({"queue": "orders"})));
    let scenario = json!({
        "format": "lightcone/1", "lab": "queue", "network": {"loss": loss}, "acts": actions, "until_ms": until_ms
    });
    run(valid_scenario(
        lightcone_core::labs::parse,
        &scenario.to_string(),
    ))
}

#[test]
fn stories_of_lost_replicas_and_lost_transmissions() {
    let runs = [
        run_with_crashes(&["b2", "b3"], 0.0, 1200),
        run_with_crashes(&[], 0.25, 2000),
    ];
    let stories = runs.each_ref().map(story_text);
    lightcone_test_support::assert_golden(
        &lightcone_test_support::lab_folder("queue"),
        "stories-losses",
        &stories.join("\n"),
    );
}

#[test]
fn the_ring_view_calls_a_crashed_owner_down_until_the_takeover() {
    let holders = |panels: Vec<Panel>| {
        let Panel::Ring { members, keys, .. } = &panels[0] else {
            panic!("the ring comes first")
        };
        keys[0]
            .walk
            .iter()
            .map(|(member, _)| &members[usize::from(*member)])
            .map(|member| format!("{} {}", member.name, member.says))
            .collect::<Vec<_>>()
    };
    let [before, after] = [350, 1200].map(|until_ms| run_with_crashes(&["b2"], 0.0, until_ms));
    assert_eq!(holders(before.views()), ["b2 down", "b3 member"]);
    assert_eq!(holders(after.views()), ["b3 member", "b1 member"]);
    assert_eq!(holders(after.panels()), ["b2 down", "b3 member"]);
}

fn check_facts(run: &Run) {
    let story = checked_story(run);
    let mut acknowledged = BTreeSet::new();
    for id in
        (0..story.log.record_count()).filter(|&id| run.trace().record(id).kind == RecordKind::State)
    {
        let line: Value = serde_json::from_str(&run.json_line(id)).expect("a trace line is JSON");
        let (data, node) = (
            &line["data"],
            line["node"].as_str().expect("a state belongs to a process"),
        );
        let expected = match data["because"].as_str() {
            Some("expired") => format!("expires at {node}"),
            Some("delivered too often") if data["to"] == "dead" => format!("{node} moves"),
            Some("delivered") => data["consumer"]
                .as_str()
                .expect("a delivery has a consumer")
                .into(),
            Some("acknowledged") => {
                acknowledged.insert(data["message_id"].to_string());
                " ack".into()
            }
            _ if run.label(id).starts_with("serves") => node.into(),
            _ => continue,
        };
        let step = &story.steps[story
            .step_of(id)
            .unwrap_or_else(|| panic!("{line} has no step"))];
        assert!(
            step.is_folded || step.text.contains(&expected),
            "{line}: {}",
            step.text
        );
    }
    assert_eq!(
        story.outcome.contains(" acknowledged"),
        !acknowledged.is_empty(),
        "{}",
        story.outcome
    );
    if acknowledged.len() >= 10 {
        assert!(
            story
                .outcome
                .starts_with(&format!("{} messages are", acknowledged.len())),
            "{}",
            story.outcome
        );
    }
}

#[test]
fn stories_of_random_runs_agree_with_their_traces() {
    for seed in 0..scaled_cases(12).max(10) {
        let mut setup = Setup::default();
        setup.toggle_switch(LAB.spec().switches[seed as usize % LAB.spec().switches.len()].name);
        check_facts(&run(random_scenario(&LAB, &setup, seed)));
        check_facts(&run(busy_scenario(seed)));
    }
}
