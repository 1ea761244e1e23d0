//! The steps that are told for a run.

use super::random::random_membership_scenario;
use super::{play, trace_lines};
use crate::LAB;
use crate::spec::SPEC;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_protocol::episodes::Prominence;
use lightcone_scenario::Scenario;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{assert_golden, sampled_cases, scaled_cases, timed_actions_json};
use std::collections::BTreeMap;

/// Checks that each new leader and each change of the lock table is told, with the facts of the
/// JSON trace.
fn check_facts(run: &Run) {
    let (story, lines, scenario) = (
        checked_story(run),
        trace_lines(run),
        run.scenario().to_json(),
    );
    let (mut roles, mut wins, mut committed) = (BTreeMap::new(), Vec::new(), 0);
    for (id, line) in (0..story.log.record_count()).zip(&lines) {
        let (node, data) = (line["node"].as_str().unwrap_or_default(), &line["data"]);
        let assert_told = |words: &str| {
            let step = &story.steps[story
                .step_of(id)
                .unwrap_or_else(|| panic!("no step for {line} in {scenario}"))];
            assert!(
                step.is_folded || step.text.contains(words),
                "{:?} lacks {words:?} in {scenario}",
                step.text
            );
        };
        if line["kind"] == "state"
            && roles.insert(node, &data["role"]) != Some(&data["role"])
            && data["role"] == "leader"
        {
            assert_told(node);
            assert_told(&format!("wins term {}", data["term"]));
            wins.push((node, data["term"].to_string()));
        }
        if line["kind"] == "deliver"
            && data["index"] == committed + 1
            && run.violations().is_empty()
        {
            committed += 1;
            for effect in data["effects"]
                .as_array()
                .expect("an entry lists its effects")
            {
                assert_told(
                    effect["client_id"]
                        .as_str()
                        .expect("an effect has a client"),
                );
                assert_told(match effect["result"].as_str() {
                    Some("aborted") => "aborted",
                    Some("released") => "release",
                    _ => "lock",
                });
            }
        }
    }
    for step in &story.steps {
        for words in step
            .text
            .split([' ', ',', '.'])
            .collect::<Vec<_>>()
            .windows(8)
        {
            if let [server, "wins", "term", term, "with", votes, "of", _] = *words {
                assert!(
                    wins.contains(&(server, term.into())),
                    "{:?} in {scenario}",
                    step.text
                );
                let label = format!("vote yes term {term}");
                let received = lines
                    .iter()
                    .filter(|line| line["node"] == server && line["label"] == *label)
                    .count();
                assert!(
                    votes
                        .parse()
                        .is_ok_and(|votes: usize| votes <= received + 1),
                    "{:?} in {scenario}",
                    step.text
                );
            }
        }
    }
}

#[test]
fn the_stories_of_built_in_scenarios_agree_with_their_traces() {
    for builtin in sampled_cases(SPEC.scenarios) {
        check_facts(&play(&builtin.json()));
    }
}

fn random_lock_scenario(seed: u64) -> Scenario {
    let policy = ["detect", "wait-die", "wound-wait", "timeout"][seed as usize % 4];
    let (servers, lease_ms) = (1 + seed % 5, [2000, 300, 60][seed as usize % 3]);
    let text = format!(
        r#"{{"format":"lightcone/1","lab":"raft-lock","setup":{{"servers":{servers},"deadlock":"{policy}",
        "lease_ms":{lease_ms},"wait_ms":100}}}}"#
    );
    let mut setup = super::parse(&text).expect("the scenario is valid").setup;
    if seed % 7 < 3 {
        setup.toggle_switch(SPEC.switches[seed as usize % SPEC.switches.len()].name);
    }
    let mut scenario = random_scenario(&LAB, &setup, seed);
    // Leave time for the requests that pile up before the first election.
    scenario.until_us += 1_500_000;
    scenario
}

#[test]
fn the_stories_of_random_runs_agree_with_their_traces() {
    for seed in 0..scaled_cases(12) {
        check_facts(&run(if seed % 11 == 1 {
            random_membership_scenario(seed)
        } else {
            random_lock_scenario(seed)
        }));
    }
}

fn request(client: char, operation: &str, lock: &str) -> String {
    format!(
        r#"{{"request":{{"node":"client_{client}","op":"{operation}","args":{{"resource_id":"{lock}"}}}}}}"#
    )
}

fn fault(kind: &str, node: &str) -> String {
    match kind {
        "partition" => format!(r#"{{"partition":{{"groups":[["{node}"]]}}}}"#),
        "heal" => r#"{"heal":{}}"#.into(),
        _ => format!(r#"{{"{kind}":{{"node":"{node}"}}}}"#),
    }
}

/// Runs three servers until a second after the last action.
fn play_actions(setup: &str, actions: &[(u64, String)]) -> Run {
    let (until_ms, actions) = (
        actions[actions.len() - 1].0 + 1000,
        timed_actions_json(actions),
    );
    play(&format!(
        r#"{{"format":"lightcone/1","lab":"raft-lock","seed":1,"setup":{{"servers":3,{setup}}},
        "network":{{"delay_ms":10}},"acts":[{actions}],"until_ms":{until_ms}}}"#
    ))
}

fn assert_story(name: &str, setup: &str, actions: &[(u64, String)]) {
    let run = play_actions(setup, actions);
    check_facts(&run);
    assert_golden(env!("CARGO_MANIFEST_DIR"), name, &story_text(&run));
}

#[test]
fn an_isolated_leader_disrupts_its_successor() {
    let actions = [
        (400, fault("partition", "S2")),
        (420, request('B', "acquire", "a")),
        (2500, fault("heal", "")),
    ];
    assert_story("story-isolated-leader", r#""prevote":false"#, &actions);
}

#[test]
fn a_stuck_request_is_granted_in_a_later_step() {
    let actions = [
        (400, fault("crash", "S1")),
        (410, fault("pause", "S3")),
        (420, request('B', "acquire", "a")),
        (1500, fault("resume", "S3")),
    ];
    assert_story("story-no-majority", r#""clients":2"#, &actions);
}

#[test]
fn paused_clients_learn_late_what_happened() {
    let actions = [
        (400, request('A', "acquire", "a")),
        (500, request('B', "acquire", "a")),
        (700, fault("pause", "client_A")),
        (2000, fault("resume", "client_A")),
        (2200, request('A', "acquire", "a")),
        (2400, fault("partition", "client_A")),
        (2410, request('B', "release", "a")),
        (2500, fault("heal", "")),
        (3000, fault("crash", "client_A")),
        (3100, fault("restart", "client_A")),
    ];
    assert_story("story-expiry", r#""lease_ms":1000"#, &actions);
}

#[test]
fn a_dropped_request_and_an_unnoticed_grant_are_told_in_order() {
    let mut actions = vec![(400, request('A', "acquire", "a"))];
    let lines = trace_lines(&play_actions(r#""clients":2"#, &actions));
    let send = lines.iter().find(|line| {
        line["at_us"] == 400_000
            && line["node"] == "client_A"
            && line["messages"][0]["label"] == "acquire a exclusive"
    });
    let message = &send.expect("the client has a session")["messages"][0]["id"];
    actions.extend([
        (
            401,
            format!(r#"{{"message":{{"id":{message},"drop":true}}}}"#),
        ),
        (900, request('B', "acquire", "a")),
        (1100, fault("pause", "client_B")),
        (1200, request('A', "release", "a")),
    ]);
    assert_story("story-dropped-request", r#""clients":2"#, &actions);
}

#[test]
fn a_request_that_reaches_nobody_features_its_first_loss() {
    let run = play_actions(
        r#""clients":2"#,
        &[
            (400, fault("partition", "client_A")),
            (410, request('A', "acquire", "a")),
        ],
    );
    let log = checked_story(&run).log;
    let featured = (0..log.record_count()).filter(|&id| log.prominence(id) == Prominence::Featured);
    assert_eq!(
        featured
            .map(|id| run.trace().record(id).kind.name())
            .collect::<Vec<_>>(),
        ["partition", "drop"]
    );
}

#[test]
fn each_policy_says_why_it_aborts() {
    let actions = [
        (400, 'A', "a"),
        (500, 'B', "b"),
        (600, 'A', "b"),
        (700, 'B', "a"),
    ]
    .map(|(ms, client, lock)| (ms, request(client, "acquire", lock)));
    for policy in ["detect", "wait-die", "wound-wait", "timeout"] {
        assert_story(
            &format!("story-{policy}"),
            &format!(r#""deadlock":"{policy}","wait_ms":400"#),
            &actions,
        );
    }
}

#[test]
fn a_deadlock_features_its_request_and_both_answers() {
    let run = play(
        &SPEC
            .scenario("deadlock-two")
            .expect("the lab has this scenario")
            .json(),
    );
    let story = checked_story(&run);
    let deadlock = story
        .steps
        .iter()
        .position(|step| step.heading == "Deadlock");
    let records = (0..story.log.record_count()).filter(|&id| story.step_of(id) == deadlock);
    let labels = |prominence| -> Vec<String> {
        records
            .clone()
            .filter(|&id| story.log.prominence(id) == prominence)
            .map(|id| run.label(id))
            .collect()
    };
    assert_eq!(
        labels(Prominence::Featured),
        ["acquire a exclusive", "granted, token 3", "aborted"]
    );
    assert_eq!(labels(Prominence::Cited), ["ok 5"]);
}

#[test]
fn empty_views_keep_their_last_state() {
    for (scenario, text) in [
        ("deadlock-two", "The last deadlock, at 430 ms."),
        ("deadlock-two", "the last holder, until 730 ms."),
        ("re-entrant", "The last wait"),
    ] {
        let views = format!(
            "{:?}",
            play(
                &SPEC
                    .scenario(scenario)
                    .expect("the lab has this scenario")
                    .json()
            )
            .views()
        );
        assert!(views.contains(text), "{text}");
    }
}
