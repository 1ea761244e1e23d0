//! Exact stories of small runs, and the facts of random ones against their JSON traces.

use crate::protocol::CausalMulticast;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_protocol::Protocol;
use lightcone_spec::Setup;
use lightcone_test_support::stories::checked_story;
use lightcone_test_support::{TraceLine, scaled_cases, transcript};

lightcone_test_support::define_assert_story!("causal-multicast", crate::tests::parse);

fn multicast(node: &str, payload: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{node}","op":"multicast","args":{{"payload":"{payload}"}}}}}}"#
    )
}

#[test]
fn a_retransmission_releases_a_dependent_multicast() {
    assert_story(
        "partition",
        "{}",
        &[
            (1, r#"{"partition":{"groups":[["P3"]]}}"#),
            (5, &multicast("P1", "A")),
            (30, r#"{"heal":{}}"#),
            (40, &multicast("P2", "B")),
        ],
    );
}

#[test]
fn the_outcome_names_the_missing_dependency() {
    assert_story(
        "crash",
        "{}",
        &[
            (1, r#"{"partition":{"groups":[["P3"]]}}"#),
            (5, &multicast("P1", "A")),
            (25, r#"{"crash":{"node":"P1"}}"#),
            (30, r#"{"heal":{}}"#),
            (40, &multicast("P2", "B")),
        ],
    );
}

#[test]
fn an_overtaken_multicast_arrives_in_a_later_step() {
    assert_story(
        "overtaken",
        "{}",
        &[
            (1, r#"{"link":{"from":"P1","to":"P3","delay_ms":80}}"#),
            (5, &multicast("P1", "A")),
            (30, &multicast("P2", "B")),
            (31, &multicast("P3", "C")),
        ],
    );
}

/// Compares a step's text with its records. Returns the claim that is wrong or missing.
fn check_step(run: &Run, text: &str, lines: &[TraceLine]) -> Result<(), String> {
    for sentence in text
        .split(". ")
        .filter(|sentence| !sentence.contains("which"))
    {
        let Some((subject, _)) = sentence
            .split_once(" deliver it")
            .or(sentence.split_once(" delivers it"))
        else {
            continue;
        };
        for name in run
            .names()
            .iter()
            .filter(|name| subject == "All" || subject.contains(*name))
        {
            let mut deliveries = lines
                .iter()
                .filter(|line| line.node == *name && ["deliver", "state"].contains(&&*line.kind));
            if deliveries.next().is_none() {
                return Err(format!("{name}: {sentence}"));
            }
        }
    }
    for name in run.names() {
        let claim = format!("{name} holds it back");
        if text.contains(&claim)
            && !lines
                .iter()
                .any(|line| line.node == *name && line.data.get("held").is_some())
        {
            return Err(claim);
        }
    }
    Ok(())
}

#[test]
fn random_stories_agree_with_their_traces() {
    let switches = CausalMulticast::spec().switches;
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
