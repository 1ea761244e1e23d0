//! Exact stories of small runs, and the facts of random ones against their JSON traces.

use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_protocol::Protocol;
use lightcone_spec::Setup;
use lightcone_test_support::stories::checked_story;
use lightcone_test_support::{TraceLine, scaled_cases, transcript};

lightcone_test_support::define_assert_story!("total-order", lightcone_core::labs::parse);

fn multicast(node: &str, payload: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{node}","op":"multicast","args":{{"payload":"{payload}"}}}}}}"#
    )
}

#[test]
fn a_restart_releases_what_waited_for_the_process() {
    assert_story(
        "crash",
        "{}",
        &[
            (1, &multicast("P1", "A")),
            (50, r#"{"crash":{"node":"P3"}}"#),
            (60, &multicast("P2", "B")),
            (90, &multicast("P1", "C")),
            (150, r#"{"restart":{"node":"P3"}}"#),
        ],
    );
}

#[test]
fn the_outcome_says_what_waits_for_the_sequencer() {
    assert_story(
        "sequencer",
        r#"{"algorithm":"sequencer"}"#,
        &[
            (1, &multicast("P2", "A")),
            (50, r#"{"pause":{"node":"P1"}}"#),
            (60, &multicast("P3", "B")),
        ],
    );
}

#[test]
fn a_single_process_waits_for_nobody() {
    assert_story("alone", r#"{"processes":1}"#, &[(1, &multicast("P1", "A"))]);
}

#[test]
fn a_buffered_message_is_not_lost_with_its_retransmission() {
    assert_story(
        "buffered",
        "{}",
        &[
            (1, &multicast("P2", "A")),
            (
                15,
                r#"{"message":{"from":"P1","to":"P3","n":1,"drop":true}}"#,
            ),
            (30, &multicast("P1", "B")),
            (70, r#"{"partition":{"groups":[["P1"]]}}"#),
            (200, r#"{"heal":{}}"#),
        ],
    );
}

#[test]
fn a_resumption_tells_the_acknowledgements_that_waited() {
    assert_story(
        "pause",
        "{}",
        &[
            (1, &multicast("P1", "A")),
            (
                3,
                r#"{"message":{"from":"P1","to":"P3","n":1,"duplicate":true}}"#,
            ),
            (15, r#"{"pause":{"node":"P1"}}"#),
            (50, r#"{"resume":{"node":"P1"}}"#),
        ],
    );
}

#[test]
fn a_long_backlog_is_counted() {
    assert_story(
        "load",
        "{}",
        &[
            (1, r#"{"crash":{"node":"P3"}}"#),
            (
                2,
                r#"{"workload":{"op":"multicast","nodes":["P1"],"count":12,"every_ms":5}}"#,
            ),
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
                .filter(|line| line.node == *name && line.kind == "deliver");
            if !deliveries.any(|line| {
                !sentence.ends_with("no")
                    || text.contains(&format!("{sentence}. {}", line.data["position"]))
            }) {
                return Err(format!("{name}: {sentence}"));
            }
        }
    }

    Ok(())
}

#[test]
fn random_stories_agree_with_their_traces() {
    let switches = lightcone_labs::total_order::TotalOrder::spec().switches;
    for seed in 0..scaled_cases(150) {
        let switch = (seed % 2 == 1).then(|| switches[seed as usize / 2 % switches.len()].name);
        let setup = Setup {
            broken: switch.into_iter().collect(),
            ..Setup::default()
        };
        let run = run(random_scenario(
            &lightcone_labs::total_order::LAB,
            &setup,
            seed,
        ));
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
