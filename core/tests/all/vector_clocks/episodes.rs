//! Exact stories of small runs, and the facts of random ones against their JSON traces.

use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_protocol::Protocol;
use lightcone_spec::Setup;
use lightcone_test_support::stories::checked_story;
use lightcone_test_support::{TraceLine, format_vector, scaled_cases, transcript};

lightcone_test_support::define_assert_story!("vector-clocks", lightcone_core::labs::parse);

fn send(from: &str, to: &str, text: &str) -> String {
    format!(
        r#"{{"request":{{"node":"{from}","op":"send","args":{{"to":"{to}","message":"{text}"}}}}}}"#
    )
}

#[test]
fn a_resumption_tells_the_messages_that_waited() {
    assert_story(
        "pause",
        "{}",
        &[
            (1, r#"{"pause":{"node":"P2"}}"#),
            (5, &send("P1", "P2", "m1")),
            (20, &send("P3", "P2", "m2")),
            (50, r#"{"resume":{"node":"P2"}}"#),
        ],
    );
}

#[test]
fn a_partition_loses_only_what_arrives_during_it() {
    assert_story(
        "partition",
        "{}",
        &[
            (1, &send("P1", "P2", "m1")),
            (5, r#"{"partition":{"groups":[["P2"]]}}"#),
            (45, &send("P1", "P2", "m2")),
            (50, r#"{"heal":{}}"#),
        ],
    );
}

#[test]
fn a_rescheduled_message_arrives_in_a_later_step() {
    assert_story(
        "rescheduled",
        "{}",
        &[
            (1, &send("P1", "P2", "m1")),
            (
                3,
                r#"{"message":{"from":"P1","to":"P2","n":1,"deliver_in_ms":90}}"#,
            ),
            (20, &send("P1", "P2", "m2")),
            (100, &send("P1", "P3", "m3")),
            (
                102,
                r#"{"message":{"from":"P1","to":"P3","n":1,"deliver_in_ms":90}}"#,
            ),
            (150, r#"{"pause":{"node":"P3"}}"#),
        ],
    );
}

/// Compares a step's text with its records. Returns the claim that is wrong or missing.
fn check_step(run: &Run, text: &str, lines: &[TraceLine]) -> Result<(), String> {
    let events = lines.iter().filter(|line| line.data.get("after").is_some());
    let clocks: Vec<(&TraceLine, String)> = events
        .map(|line| (line, format_vector(run, &line.data["after"])))
        .collect();
    if let Some((_, clock)) = clocks
        .iter()
        .find(|(line, clock)| line.kind != "receive" && !text.contains(clock))
    {
        return Err(clock.clone());
    }
    for sentence in text
        .split(". ")
        .filter(|sentence| sentence.contains("its clock is now"))
    {
        if !clocks
            .iter()
            .any(|(line, clock)| sentence.starts_with(&line.node) && sentence.contains(clock))
        {
            return Err(sentence.into());
        }
    }
    Ok(())
}

#[test]
fn random_stories_agree_with_their_traces() {
    let switches = lightcone_labs::vector_clocks::VectorClocks::spec().switches;
    for seed in 0..scaled_cases(150) {
        let switch = (seed % 2 == 1).then(|| switches[seed as usize / 2 % switches.len()].name);
        let setup = Setup {
            broken: switch.into_iter().collect(),
            ..Setup::default()
        };
        let run = run(random_scenario(
            &lightcone_labs::vector_clocks::LAB,
            &setup,
            seed,
        ));
        let story = checked_story(&run);
        let mut lines = vec![Vec::new(); story.steps.len()];
        transcript(&run, |line| {
            match story.step_of(line.id as u32) {
                Some(step) => lines[step].push(line.clone()),
                None => assert!(
                    line.kind != "receive",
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
