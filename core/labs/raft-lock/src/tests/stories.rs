//! The steps that are told for a run.

use super::random::random_membership_scenario;
use super::{play, trace_lines};
use crate::LAB;
use crate::spec::SPEC;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_scenario::Scenario;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{sampled_cases, scaled_cases};
use std::collections::BTreeMap;

/// Checks that each new leader and each change of the lock table is told, with the facts of the JSON trace.
fn check_facts(run: &Run) {
    let (story, lines, scenario) = (checked_story(run), trace_lines(run), run.scenario().to_json());
    let (mut roles, mut wins, mut committed) = (BTreeMap::new(), Vec::new(), 0);
    for (id, line) in (0..story.log.record_count()).zip(&lines) {
        let (node, data) = (line["node"].as_str().unwrap_or_default(), &line["data"]);
        let assert_told = |words: &str| {
            let step = &story.steps[story.step_of(id).unwrap_or_else(|| panic!("no step for {line} in {scenario}"))];
            assert!(step.is_folded || step.text.contains(words), "{:?} lacks {words:?} in {scenario}", step.text);
        };
        if line["kind"] == "state"
            && roles.insert(node, &data["role"]) != Some(&data["role"])
            && data["role"] == "leader"
        {
            assert_told(node);
            assert_told(&format!("wins term {}", data["term"]));
            wins.push((node, data["term"].to_string()));
        }
        if line["kind"] == "deliver" && data["index"] == committed + 1 && run.violations().is_empty() {
            committed += 1;
            for effect in data["effects"].as_array().expect("an entry lists its effects") {
                assert_told(effect["client_id"].as_str().expect("an effect has a client"));
                assert_told(match effect["result"].as_str() {
                    Some("aborted") => "aborted",
                    Some("released") => "release",
                    _ => "lock",
                });
            }
        }
    }
    for step in &story.steps {
        for words in step.text.split([' ', ',', '.']).collect::<Vec<_>>().windows(8) {
            if let [server, "wins", "term", term, "with", votes, "of", _] = *words {
                assert!(wins.contains(&(server, term.into())), "{:?} in {scenario}", step.text);
                let label = format!("vote yes term {term}");
                let received = lines.iter().filter(|line| line["node"] == server && line["label"] == *label).count();
                assert!(votes.parse().is_ok_and(|votes: usize| votes <= received + 1), "{:?} in {scenario}", step.text);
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
    let mut setup = crate::parse(&text).expect("the scenario is valid").setup;
    if seed % 7 < 3 {
        setup.toggle_switch(SPEC.switches[seed as usize % SPEC.switches.len()].name);
    }
    random_scenario(&LAB, &setup, seed)
}

#[test]
fn the_stories_of_random_runs_agree_with_their_traces() {
    for seed in 0..scaled_cases(24) {
        check_facts(&run(if seed % 11 == 1 { random_membership_scenario(seed) } else { random_lock_scenario(seed) }));
    }
}
