//! Reliable links on which a message may overtake an earlier one.

use super::parse;
use lightcone_engine::explore::systematic::{DEFAULT_DEPTH, StepResult, SystematicSearch};
use lightcone_engine::explore::{Limits, random_scenario};
use lightcone_engine::{Run, run};
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{assert_golden, run_lines, scaled_cases};
use lightcone_trace::RecordKind;
use std::collections::BTreeMap;

const UNORDERED: &str = r#"{"processes":2,"links":"unordered"}"#;

/// P1's first message takes 60 ms, and its second 10 ms.
fn overtaking(setup: &str, first: &str, second: &str, later: &[(u32, &str)]) -> Run {
    let lines = [
        (0, "link P1 P2 delay=60"),
        (1, first),
        (2, "link P1 P2 delay=10"),
        (3, second),
    ];
    run_lines(parse, "causal-multicast", setup, &[&lines, later].concat())
}

#[test]
fn steps_and_explanations_of_overtaking() {
    let mut text = String::new();
    for (first, second, later) in [
        ("P1 multicast a", "P1 multicast b", &[][..]),
        ("P1 multicast a", "P1 send P2 b", &[]),
        ("P1 send P2 a", "P1 multicast b", &[]),
        ("P1 send P2 a", "P1 send P2 b", &[]),
        (
            "P1 multicast a",
            "P1 multicast b",
            &[(20, "crash P2"), (80, "restart P2")],
        ),
    ] {
        let mut run = overtaking(UNORDERED, first, second, later);
        text += &story_text(&run);
        for id in run.trace().ids_of(RecordKind::Receive) {
            text.extend(
                run.rule_for_event(id)
                    .map(|(rule, _)| format!("Rule: {rule}\n")),
            );
            text.extend(
                run.explain(id)
                    .map(|explanation| format!("Why: {}\n", explanation.sentence)),
            );
        }
        text.push('\n');
        run.settle();
        assert!(!run.is_violated(), "{first}, {second}");
    }
    assert_golden(env!("CARGO_MANIFEST_DIR"), "unordered-links", &text);
}

#[test]
fn without_a_buffer_only_unordered_links_break_one_senders_order() {
    for (links, is_violated) in [("fifo", false), ("unordered", true)] {
        let setup = format!(r#"{{"processes":2,"links":"{links}","broken":["no-buffer"]}}"#);
        for second in ["P1 multicast b", "P1 send P2 b"] {
            assert_eq!(
                overtaking(&setup, "P1 multicast a", second, &[]).is_violated(),
                is_violated
            );
            let in_order = run_lines(
                parse,
                "causal-multicast",
                &setup,
                &[(1, "P1 multicast a"), (3, second)],
            );
            let mut search =
                SystematicSearch::new(in_order.scenario(), Limits::default(), DEFAULT_DEPTH)
                    .unwrap();
            let result = std::iter::repeat_with(|| search.step())
                .find(|result| !matches!(result, StepResult::More));
            assert_eq!(
                matches!(result, Some(StepResult::Found(_))),
                is_violated,
                "{links}: {second}"
            );
        }
    }
}

#[test]
fn each_message_is_received_once_despite_loss_duplicates_and_crashes() {
    let setup = super::scenario(r#""links":"unordered""#, &[]).setup;
    let mut reordered_links = 0;
    let mut crashes = 0;
    for seed in 0..scaled_cases(200).max(40) {
        let mut scenario = random_scenario(&crate::LAB, &setup, seed);
        scenario.network.loss_ppm = 200_000;
        scenario.network.duplicate_ppm = 200_000;
        let mut run = run(scenario);
        checked_story(&run);
        run.settle();
        assert!(!run.is_violated(), "seed {seed}: {:?}", run.violations());
        let mut sent = Vec::new();
        let mut received = BTreeMap::<_, Vec<_>>::new();
        for record in run.trace().records() {
            match record.kind {
                RecordKind::Send => sent.extend(record.sent_messages()),
                RecordKind::Receive => {
                    let link = (run.trace().message(record.message).from, record.node);
                    received.entry(link).or_default().push(record.message);
                }
                RecordKind::Crash => crashes += 1,
                _ => {}
            }
        }
        reordered_links += received
            .values()
            .filter(|messages| !messages.is_sorted())
            .count();
        let mut received: Vec<_> = received.into_values().flatten().collect();
        received.sort_unstable();
        assert_eq!(received, sent, "seed {seed}");
    }
    assert!(reordered_links > 0 && crashes > 0);
}
