//! What "Why?" says about an event that its lab does not explain.

use crate::helpers::{record_id, records, request};
use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_labs::BUILT_IN;
use lightcone_model::features::inspector::event_facts::general_reason;
use lightcone_model::page::command::Command;
use lightcone_model::session::Session;
use lightcone_model::session::descriptions::event_description;
use lightcone_model::session::requests::options_for_node;
use lightcone_trace::{Action, NodeId, RecordKind};
use serde_json::json;
use std::collections::BTreeSet;

/// The heading and the general reason of the latest record of a kind.
fn why(tab: &Tab, kind: &str) -> (String, Option<String>) {
    let id = record_id(records(tab, kind).last().unwrap());
    let s = tab.session();
    (event_description(&s, id), general_reason(s.run(), id))
}

#[test]
fn a_request_its_messages_and_its_result_are_told_in_plain_words() {
    let mut tab = Tab::at_end("zk-lock", "intro");
    request(&mut tab, "c2", "lock", &json!({}));
    let (heading, reason) = why(&tab, "request");
    assert_eq!(heading, "c2 gets a request to get the lock");
    assert!(
        reason
            .unwrap()
            .starts_with("The operation is “lock”. Acquire and hold a lock.")
    );
    assert_eq!(
        why(&tab, "send").1.unwrap(),
        "This is caused by c2's request to get the lock."
    );
    tab.wait_until_paused();
    assert_eq!(
        why(&tab, "reply").1.unwrap(),
        "This is the result of c2's request to get the lock."
    );
}

#[test]
fn refusals_and_violations_show_neither_json_nor_ids() {
    let mut tab = Tab::at_end("zk-lock", "intro");
    let text = tab.session().script_text() + "c1 unlock /lock";
    tab.run(lightcone_model::features::script::ScriptCommand::Edit(text).into());
    assert_eq!(
        why(&tab, "refused").0,
        "c1's request to release the lock is refused: c1 is down"
    );
    let tab = Tab::at_end("causal-multicast", "broken-no-buffer");
    assert_eq!(
        why(&tab, "violation").0,
        "The rule “causal order” is violated"
    );
}

#[test]
fn every_operation_of_every_lab_has_its_own_words() {
    for spec in LABS.iter().map(|lab| lab.spec()) {
        let mut tab = Tab::at_end(spec.id, "intro");
        let mut described = BTreeSet::new();
        let process_count = tab.session().run().names().len() as NodeId;
        for node in (0..process_count).rev() {
            let options = options_for_node(&tab.session(), node);
            for option in options {
                let Action::Request(request) = &option.action else {
                    panic!("{} is no request", option.label);
                };
                if !described.insert(request.operation.name) {
                    continue;
                }
                let count = records(&tab, "request").len();
                tab.run(Command::Action(option.action));
                assert_eq!(
                    records(&tab, "request").len(),
                    count + 1,
                    "{}",
                    option.label
                );
                let (heading, _) = why(&tab, "request");
                assert!(heading.contains(" gets a request "), "{heading}");
            }
        }
        assert_eq!(described.len(), spec.operations.len(), "{described:?}");
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_event_of_every_built_in_scenario_has_a_plain_heading_and_a_reason() {
    // Later events of the long scenarios are of the same kinds.
    const CHECKED_US_MAX: u64 = 3_000_000;
    const CHECKED_RECORDS_MAX: usize = 1_500;
    for spec in LABS.iter().map(|lab| lab.spec()) {
        for builtin in spec.scenarios {
            let scenario = BUILT_IN.parse(&builtin.json()).unwrap();
            let until_us = scenario.until_us.min(CHECKED_US_MAX);
            let mut s = Session::new(BUILT_IN, scenario);
            s.viewer().seek_time(until_us as f64);
            let run = s.run();
            for id in run.trace().ids().take(CHECKED_RECORDS_MAX) {
                let heading = event_description(&s, id);
                let place = format!("{}/{}: {heading}", spec.id, builtin.id);
                assert!(!heading.contains("gets a request:"), "{place}");
                if run.trace().record(id).kind == RecordKind::Refused {
                    assert!(!heading.contains("{\""), "{place}");
                }
                let has_reason = general_reason(run, id).is_some()
                    || !run.reasons(id).is_empty()
                    || run.explain(id).is_some();
                assert!(has_reason, "{place}");
            }
        }
    }
}

#[test]
fn why_calls_a_message_what_the_diagram_calls_it() {
    for (lab, id, expected) in [
        ("queue", "dead-letter", "“tea” is a dead letter"),
        (
            "total-order",
            "no-tiebreak",
            "P1 delivered A first, but P2 delivered B first.",
        ),
    ] {
        let tab = Tab::at_end(lab, id);
        let s = tab.session();
        let answer = s.explanation(s.explained_event().unwrap()).unwrap();
        let sentence = s.view.story.with_names(s.run(), &answer.sentence);
        assert!(sentence.starts_with(expected), "{sentence}");
    }
}
