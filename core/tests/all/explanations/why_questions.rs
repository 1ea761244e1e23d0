//! "Why?" and the three steps of a violation, over all built-in scenarios.

use crate::common::builtin_scenario;
use lightcone_analysis::violation_summary;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::{self, LABS};
use lightcone_core::trace::RecordKind;
use lightcone_core::trace::explanation::{Explanation, Question, Topic};
use lightcone_core::trace::frame::{Cell, CellStyle, Chip, ChipStyle, Highlight, Panel};
use lightcone_diagram::index::tooltips::describe_message;
use lightcone_trace::explanation::{ARROWS_MAX, first_sentence};
use lightcone_trace::frame::Ballot;
use std::collections::BTreeSet;

/// Records to check per scenario, and moments at which to check its views.
const RECORDS_MAX: u32 = 1_500;
const SAMPLED_POSITIONS: u32 = 40;

fn run_builtin(name: &str) -> Run {
    let (lab, id) = name.split_once('/').expect("lab/scenario");
    let mut run = Run::new(builtin_scenario(lab, id));
    run.seek_time(run.scenario().until_us, RECORDS_MAX);
    run
}

fn builtin_scenario_names() -> impl Iterator<Item = String> {
    let specs = LABS.iter().map(|lab| lab.spec());
    specs.flat_map(|spec| {
        spec.scenarios
            .iter()
            .map(|builtin| format!("{}/{}", spec.id, builtin.id))
    })
}

/// Everything in a view: its text, whether it looks as if it were waiting, elected or rejected, and
/// its question.
fn panel_items(panel: &Panel) -> Vec<(String, bool, Option<Question>)> {
    let cell = |c: &Cell| {
        (
            c.text.clone(),
            matches!(c.mark, Highlight::Held | Highlight::Missing)
                && !["down", "out"].contains(&&*c.text),
            c.why,
        )
    };
    match panel {
        Panel::Table { rows, .. } | Panel::Lists { lists: rows, .. } => {
            rows.iter().flat_map(|row| &row.1).map(cell).collect()
        }
        Panel::Things { rows, .. } => rows.iter().flat_map(|row| &row.cells).map(cell).collect(),
        Panel::Graph { nodes, .. } => nodes
            .iter()
            .map(|n| {
                (
                    n.label.clone(),
                    matches!(n.mark, Highlight::Held | Highlight::Bad),
                    n.why,
                )
            })
            .collect(),
        Panel::Matrix { title, rows, .. } => {
            let waits = |style| {
                title.starts_with("Queue")
                    && !matches!(style, CellStyle::Empty | CellStyle::Hatched)
            };
            let cells = rows
                .iter()
                .flat_map(|row| &row.cells)
                .map(|c| (c.word.clone(), waits(c.look), c.why));
            rows.iter()
                .map(|row| (row.says.clone(), row.says.starts_with("lead"), row.why))
                .chain(cells)
                .collect()
        }
        Panel::Caches { caches, bus, .. } => {
            let queued = bus
                .queue
                .iter()
                .map(|request| (request.by.clone(), true, request.why));
            caches
                .iter()
                .map(|cache| (cache.name.clone(), cache.waits.is_some(), cache.why))
                .chain(queued)
                .collect()
        }
        Panel::Chips { title, rows, .. } => {
            let is_queue = ["Hold-back queues", "Held back", "Buffers"].contains(&title.as_str());
            let waits = |chip: &Chip| {
                is_queue && chip.style == ChipStyle::Soft
                    || ["Leader", "Rejected", "Invisible"].contains(&&*chip.text)
            };
            rows.iter()
                .flat_map(|row| &row.cells)
                .flatten()
                .map(|chip| (chip.text.clone(), waits(chip), chip.why))
                .collect()
        }
        Panel::Ring { .. } => Vec::new(),
    }
}

/// Checks an answer against the first `end` records of the trace.
fn assert_explanation_matches_trace(run: &Run, end: u32, explanation: &Explanation, name: &str) {
    let trace = run.trace();
    let mentions = |words: &str| explanation.sentence.contains(words);
    let ends = |message, kind| {
        (0..end).any(|id| (trace.record(id).message, trace.record(id).kind) == (message, kind))
    };
    let any = |holds: &dyn Fn(u32) -> bool| explanation.arrows.iter().any(|&arrow| holds(arrow));
    let context = format!("{name} at {end}: {explanation:?}");
    assert!(
        explanation.sentence.ends_with('.')
            && first_sentence(&explanation.sentence) == explanation.sentence,
        "{context}"
    );
    assert!(
        explanation.event < end
            && explanation.arrows.len() <= ARROWS_MAX
            && !any(&|m| trace.message(m).send >= end),
        "{context}"
    );
    // A rejection describes the moment at which it was sent.
    assert!(
        !mentions("still in transit")
            || mentions("rejects")
            || any(&|m| !ends(m, RecordKind::Receive) && !ends(m, RecordKind::Drop)),
        "{context}"
    );
    assert!(
        !mentions("was lost") || any(&|m| ends(m, RecordKind::Drop)),
        "{context}"
    );
    if mentions("holds back")
        || mentions("waits for")
        || mentions("is elected") && !mentions("needs no vote")
    {
        let is_subject = |node: u16| {
            explanation
                .sentence
                .starts_with(&run.names()[usize::from(node)])
        };
        assert!(
            any(&|m| is_subject(trace.message(m).from) || is_subject(trace.message(m).to)),
            "{context}"
        );
    }
    if mentions("is elected") {
        let is_named = |m| mentions(&run.names()[usize::from(trace.message(m).from)]);
        assert!(
            !any(&|m| !is_named(m)
                || !ends(m, RecordKind::Receive)
                || run.ballot(m) == Some(Ballot::No)),
            "{context}"
        );
        let is_earlier_vote =
            |m| run.ballot(m) == Some(Ballot::Yes) && trace.message(m).send < explanation.event;
        assert!(
            !mentions("needs no vote") || !(0..trace.message_count()).any(is_earlier_vote),
            "{context}"
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_waiting_panel_item_has_an_explanation() {
    let mut labs = BTreeSet::new();
    for name in builtin_scenario_names() {
        let mut run = run_builtin(&name);
        let len = run.trace().len();
        for end in
            (run.names().len() as u32..=len).step_by(len.div_ceil(SAMPLED_POSITIONS) as usize)
        {
            run.seek(end);
            let is_past = |panel: &&Panel| matches!(panel, Panel::Graph { says, .. } if says.starts_with("The last "));
            for (text, waits, why) in run
                .views()
                .iter()
                .filter(|panel| !is_past(panel))
                .flat_map(panel_items)
            {
                assert!(
                    why.is_some() || !waits,
                    "{name} at {end}: no question on {text}"
                );
                let Some(question) = why else { continue };
                let explanation = run.explain_panel_item(question);
                assert!(
                    explanation.is_some(),
                    "{name} at {end}: no answer on {text}"
                );
                explanation.inspect(|explanation| {
                    assert_explanation_matches_trace(&run, run.position(), explanation, &name)
                });
                labs.insert(run.scenario().lab.spec().id);
            }
        }
    }
    assert_eq!(labs.len(), 8);
}

/// A click can come from a view of an earlier moment, or of the previous run.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_stale_question_refers_only_to_the_past() {
    let topics = [
        Topic::Held,
        Topic::Waiting,
        Topic::Elected,
        Topic::Rejected,
        Topic::Lost,
    ];
    for name in builtin_scenario_names() {
        let mut run = run_builtin(&name);
        let len = run.trace().len();
        let nodes = run.names().len() as u16;
        for end in [1, len / 2, len] {
            run.seek(end);
            let subjects = (0..=nodes).flat_map(|node| [(node, 0), (node, 1), (node, 99)]);
            for question in
                subjects.flat_map(|(node, item)| topics.map(|topic| topic.about(node, item)))
            {
                let event = run
                    .explain_panel_item(question)
                    .map(|explanation| explanation.event);
                assert!(
                    event.is_none_or(|event| event < run.position()),
                    "{name} at {end}: {question:?}"
                );
            }
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_loss_rejection_and_election_has_an_explanation() {
    for name in builtin_scenario_names() {
        let run = run_builtin(&name);
        for id in run
            .trace()
            .ids()
            .filter(|&id| run.trace().record(id).kind != RecordKind::Violation)
        {
            let record = run.trace().record(id);
            let label = run.label(id);
            let words = [
                "vote no",
                "rejected",
                "refused",
                "aborted",
                "not leader",
                "not the leader",
            ];
            let refusal = record.kind == RecordKind::Receive
                && (label.ends_with(" held") && !label.contains('=')
                    || words.iter().any(|word| label.contains(word)));
            let notable = run
                .milestone(record)
                .is_some_and(|word| word != "membership changed");
            let Some(explanation) = run.explain(id) else {
                assert!(
                    !(refusal || notable || record.kind == RecordKind::Drop),
                    "{name}: {id} {label}"
                );
                continue;
            };
            assert_explanation_matches_trace(&run, id + 1, &explanation, &name);
            assert!(
                record.kind != RecordKind::Drop
                    || record.message_id().is_none()
                    || explanation.arrows.contains(&record.message),
                "{name}: {id}"
            );
        }
    }
}

#[test]
fn a_second_delivery_is_explained_by_the_first() {
    let run = run_builtin("queue/consumer-crash");
    let is_second = |id: &u32| {
        run.trace().record(*id).kind == RecordKind::Receive && run.label(*id).contains("(no. 2)")
    };
    let explanation = run
        .explain(
            run.trace()
                .ids()
                .find(is_second)
                .expect("a second delivery"),
        )
        .expect("an answer");
    assert_eq!(
        explanation.sentence,
        "p1-1 is delivered again because w1 has received it but has not acknowledged it."
    );
}

#[test]
fn every_switch_fails_in_three_steps_on_adjacent_lanes() {
    for (spec, switch) in LABS.iter().flat_map(|lab| {
        lab.spec()
            .switches
            .iter()
            .map(|switch| (lab.spec(), switch))
    }) {
        let mut run = run(
            labs::parse(&spec.scenario(switch.scenario).expect(switch.name).json())
                .expect(switch.name),
        );
        if !run.is_violated() {
            run.settle();
        }
        let violation = &run.violations()[0];
        let [a, b, c] = violation_summary::summary_steps(&run, violation);
        assert!(
            a.event <= b.event && b.event <= c.event && a.sentence != b.sentence,
            "{}: {a:?} {b:?}",
            switch.name
        );
        assert!(
            [a, b, c]
                .iter()
                .all(|step| first_sentence(&step.sentence) == step.sentence),
            "{}",
            switch.name
        );
        let lanes = violation_summary::violation_lane_order(&run, violation);
        let cited = |index: &usize| {
            violation
                .events
                .iter()
                .any(|&id| run.trace().record(id).node == lanes[*index])
        };
        let indices: Vec<usize> = (0..run.names().len()).filter(cited).collect();
        assert!(
            indices.windows(2).all(|pair| pair[1] == pair[0] + 1),
            "{}: {lanes:?}",
            switch.name
        );
    }
}

#[test]
fn the_arrows_are_the_ones_that_a_textbook_would_point_at() {
    let cases: [(&str, &str, &[&str]); 10] = [
        ("vector-clocks/lost", "was lost", &["news (P1 → P2)"]),
        (
            "total-order/concurrent",
            "P3 holds back P1#1 because an earlier message could still come from P2: P2's ack",
            &[
                "P1#1 left (P1 → P2)",
                "P1#1 left (P1 → P3)",
                "ack P1#1 (P2 → P3)",
            ],
        ),
        (
            "total-order/sequencer-gap",
            "which is number 1",
            &["P2#1 +100.00 (P2 → P3)", "P2#1 is 1 (P1 → P3)"],
        ),
        (
            "causal-multicast/lost",
            "was lost",
            &["one (P1 → P2)", "one (P1 → P3)", "two (P2 → P3)"],
        ),
        (
            "causal-kv/waits",
            "was lost",
            &[
                "node1/1 x = new (node1 → node2)",
                "ok node1/1 (node1 → client1)",
                "get x (client1 → node2)",
            ],
        ),
        (
            "zk-lock/sleeper",
            "rejects",
            &["write 1 #1:7 (c2 → file)", "write 1 #1:6 (c1 → file)"],
        ),
        (
            "raft-lock/first-election",
            "is elected",
            &["vote yes term 1 (S1 → S2)", "vote yes term 1 (S3 → S2)"],
        ),
        (
            "raft-lock/deadlock-two",
            "is aborted",
            &[
                "acquire b exclusive (client_A → S1)",
                "acquire a exclusive (client_B → S1)",
            ],
        ),
        (
            "queue/consumer-crash",
            "has not acknowledged",
            &["consume orders (w1 → b2)", "p1-1 tea (b2 → w1)"],
        ),
        (
            "mesi/without-e",
            "busy with C1's BusUpgr",
            &["BusUpgr a (C1 → bus)", "BusUpgr b (C2 → bus)"],
        ),
    ];
    for (name, words, expected) in cases {
        let mut run = run_builtin(name);
        let explanation = (1..=run.trace().len()).find_map(|end| {
            run.seek(end);
            run.views()
                .iter()
                .flat_map(panel_items)
                .filter_map(|(.., why)| run.explain_panel_item(why?))
                .find(|explanation| explanation.sentence.contains(words))
        });
        let arrows: Vec<String> = explanation
            .expect(name)
            .arrows
            .iter()
            .map(|&arrow| describe_message(&run, arrow))
            .collect();
        assert_eq!(arrows, expected, "{name}");
    }
}

#[test]
fn a_violation_is_summarised_in_the_words_of_its_story() {
    let text = "lab total-order\nbreak deliver-on-receive\nP1 multicast A & P2 multicast B";
    let run = run(lightcone_core::script::compile(text, None)
        .unwrap()
        .scenario);
    let [first, second, _] = violation_summary::summary_steps(&run, &run.violations()[0]);
    assert!(
        first.sentence.ends_with("P1 delivers A as no. 1."),
        "{first:?}"
    );
    assert!(
        second.sentence.starts_with("Broken on purpose: "),
        "{second:?}"
    );
}
