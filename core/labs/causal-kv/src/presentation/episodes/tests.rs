//! Exact stories of small runs, and the facts of random ones against their JSON traces.

use crate::protocol::CausalKv;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_protocol::Protocol;
use lightcone_spec::Setup;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{TraceLine, scaled_cases, transcript};

lightcone_test_support::define_assert_story!("causal-kv", crate::tests::parse);

fn request(client: &str, operation: &str, node: &str, more: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{client}","op":"{operation}","args":{{"node":"{node}","key":"x"{more}}}}}}}"#
    )
}

#[test]
fn a_partition_leads_to_a_stale_read_and_a_conflict() {
    assert_story(
        "conflict",
        "{}",
        &[
            (1, r#"{"partition":{"groups":[["node3","client2"]]}}"#),
            (5, &request("client1", "put", "node1", r#","value":1"#)),
            (50, &request("client2", "get", "node3", "")),
            (90, &request("client2", "put", "node3", r#","value":2"#)),
            (150, r#"{"heal":{}}"#),
        ],
    );
}

#[test]
fn a_retry_is_told_after_the_restart() {
    assert_story(
        "retry",
        "{}",
        &[
            (1, r#"{"crash":{"node":"node1"}}"#),
            (5, &request("client1", "put", "node1", r#","value":1"#)),
            (50, r#"{"restart":{"node":"node1"}}"#),
        ],
    );
}

#[test]
fn a_write_without_an_answer_may_have_taken_effect() {
    assert_story(
        "unanswered",
        "{}",
        &[
            (
                1,
                r#"{"link":{"from":"node1","to":"client1","blocked":true}}"#,
            ),
            (5, &request("client1", "delete", "node1", "")),
            (
                7,
                r#"{"message":{"from":"client1","to":"node1","n":1,"duplicate":true}}"#,
            ),
        ],
    );
}

/// Compares a step's text with its records. Returns the claim that is wrong or missing.
fn check_step(run: &Run, text: &str, lines: &[TraceLine]) -> Result<(), String> {
    // A conflict's step takes the record at which it is found.
    let is_next_to_conflict =
        |name: &String| story_text(run).contains(&format!("{name} finds that"));
    for sentence in text
        .split(". ")
        .filter(|sentence| !sentence.contains("which"))
    {
        let Some((subject, _)) = sentence
            .split_once(" apply it")
            .or(sentence.split_once(" applies it"))
        else {
            continue;
        };
        for name in run.names().iter().filter(|name| {
            subject == "All nodes" && name.starts_with("node") || subject.contains(*name)
        }) {
            let mut deliveries = lines
                .iter()
                .filter(|line| line.node == *name && line.kind == "deliver");
            if deliveries.next().is_none() && !is_next_to_conflict(name) {
                return Err(format!("{name}: {sentence}"));
            }
        }
    }
    for (_, rest) in text
        .split(". ")
        .filter_map(|sentence| sentence.split_once(" gets \""))
    {
        let value = rest.split('"').next().unwrap_or_default();
        if !lines.iter().any(|line| {
            line.kind == "reply" && line.data.to_string().contains(&format!("\"{value}\""))
        }) {
            return Err(value.into());
        }
    }
    Ok(())
}

#[test]
fn random_stories_agree_with_their_traces() {
    let switches = CausalKv::spec().switches;
    for seed in 0..scaled_cases(150) {
        let switch = (seed % 2 == 1).then(|| switches[seed as usize / 2 % switches.len()].name);
        let setup = Setup {
            broken: switch.into_iter().collect(),
            ..Setup::default()
        };
        let run = run(random_scenario(&crate::LAB, &setup, seed));
        let story = checked_story(&run);
        let mut lines = vec![Vec::new(); story.steps.len()];
        transcript(&run, |line| {
            match story.step_of(line.id as u32) {
                Some(step) => lines[step].push(line.clone()),
                None => assert!(
                    line.kind != "deliver",
                    "seed {seed}: record {} has no step",
                    line.id
                ),
            }
            None
        });
        for (step, lines) in story
            .steps
            .iter()
            .zip(&lines)
            .filter(|(step, _)| !step.is_folded)
        {
            assert_eq!(
                check_step(&run, &step.text, lines),
                Ok(()),
                "seed {seed}: {}",
                step.text
            );
        }
    }
}
