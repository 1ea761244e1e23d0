//! The steps of runs, and their facts checked against the trace.

use super::random::busy_scenario;
use super::scenarios::scenario;
use crate::common::assert_told_in_order;
use lightcone_core::protocol::Lab;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_labs::queue::LAB;
use lightcone_spec::Setup;
use lightcone_test_support::stories::{
    checked_story, overlapping_runs, story_text, with_single_requests,
};
use lightcone_test_support::{json_string, valid_scenario};
use lightcone_trace::frame::Panel;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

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
}

#[test]
fn a_duplicate_request_is_not_what_is_stored() {
    assert_told_in_order(
        "lab queue\np1 produce orders tea\nduplicate p1->b1#1",
        &[
            "b2 is already writing “tea”, so it ignores the repeated request.",
            "b2 stores “tea”. b3 stores “tea”.",
        ],
    );
}

#[test]
fn an_ack_for_a_dead_letter_is_refused_for_that_reason() {
    assert_told_in_order(
        "lab queue\nset process_ms=400 max_receives=1\np1 produce orders tea\nw1 consume orders",
        &[
            "b2 moves “tea” to the dead-letter queue",
            "b2 refuses w1's ack for “tea”, because the message is already a dead letter.",
        ],
    );
}

#[test]
fn a_message_that_the_owner_lacks_is_not_called_waiting() {
    assert_told_in_order(
        "lab queue\nbreak no-replication\ncrash b2\np1 produce orders rice\nrestart b2\n\
         w1 consume orders\nb2 status",
        &[
            "b3 confirms “rice” without a replica (broken on purpose).",
            "b2 lacks “rice”, which is on b3.",
            "b2 reports that it holds no open messages",
            "“rice” is only on b3, not on the queue's owner.",
        ],
    );
}

#[test]
fn a_takeover_names_an_owner_that_never_handled_a_request() {
    assert_told_in_order(
        "lab queue\npause b2 & p1 produce orders tea\nwait 1000",
        &["b3 suspects b2. b3 takes over orders."],
    );
}

#[test]
fn an_owner_that_resumes_takes_nothing_over() {
    let scenario = json!({"format": "lightcone/1", "lab": "queue", "until_ms": 1500, "acts": [
        {"at_ms": 10, "act": {"pause": {"node": "b2"}}},
        {"at_ms": 10, "act": {"request": {"node": "p1", "op": "produce"}}},
        {"at_ms": 1000, "act": {"resume": {"node": "b2"}}},
    ]});
    let scenario = valid_scenario(lightcone_core::labs::parse, &scenario.to_string());
    let text = story_text(&run(scenario));
    assert!(text.contains("recognises b2 as the owner"), "{text}");
    assert!(!text.contains("orders from b3"), "{text}");
}

#[test]
fn the_latest_receipt_of_a_deleted_message_is_not_called_stale() {
    assert_told_in_order(
        "lab queue\nbreak stale-ack-accepted\nset process_ms=450\np1 produce orders tea\n\
         w1 consume\nwait 370\nw2 consume",
        &["refuses w2's ack for “tea”, because the message is already deleted."],
    );
}

#[test]
fn a_violation_names_its_message_by_the_body() {
    assert_told_in_order(
        "lab queue\nbreak no-replication\np1 produce orders tea",
        &["“tea” was confirmed to its producer, but it is stored only on b2."],
    );
    for builtin in LAB.spec().scenarios {
        if builtin.id.starts_with("broken-") {
            let text = story_text(&run(scenario(builtin.id)));
            assert!(!text.contains("p1-"), "{text}");
        }
    }
}

/// The messages that a record sends.
fn sent_messages(line: &Value) -> impl Iterator<Item = &Value> {
    line["messages"].as_array().into_iter().flatten()
}

/// Compares a clause with its record. `bodies` has the quoted text of each message by its id.
fn check_clause(text: &str, line: &Value, bodies: &BTreeMap<String, String>) {
    let data = &line["data"];
    let node = json_string(&line["node"]);
    let names = |item: &Value| {
        bodies
            .get(&json_string(&item["message_id"]))
            .is_none_or(|body| text.contains(body))
    };
    let mut sent = sent_messages(line);
    let (subject, rest) = text.split_once(' ').expect("a clause has a verb");
    let agrees = match rest.split(' ').next().unwrap_or_default() {
        "stores" => data["stored"]
            .as_array()
            .is_some_and(|items| items.iter().any(names)),
        "delivers" | "redelivers" => sent.any(|message| {
            names(&message["data"])
                && text.contains(&format!(" to {}", json_string(&message["to"])))
        }),
        "polls" => sent.any(|message| text.contains(&json_string(&message["data"]["queue"]))),
        "sends" | "resends" | "confirms" => line["kind"] == "send",
        "processes" => names(data),
        "records" => data["because"] == "acknowledged" && names(data),
        "moves" if text.contains("dead-letter") => data["to"] == "dead" && names(data),
        "takes" if line["kind"] == "state" => json_string(&line["label"]).starts_with("serves"),
        "visibility" => {
            let is_expiry = data["because"] == "expired" && text.contains(&format!("at {node}"));
            return assert!(is_expiry && names(data), "{line}: {text}");
        }
        _ => return,
    };
    assert!(agrees && subject == node, "{line}: {text}");
}

fn check_facts(run: &Run) {
    let story = checked_story(run);
    let is_complete = story.steps.iter().all(|step| !step.is_folded);
    let mut bodies = BTreeMap::new();
    let mut acknowledged = BTreeSet::new();
    for id in 0..story.log.record_count() {
        let line: Value = serde_json::from_str(&run.json_line(id)).expect("a trace line is JSON");
        for data in sent_messages(&line).map(|message| &message["data"]) {
            let body = &data["message"];
            if data["ask"] == "produce" && (body.is_string() || body.is_number()) {
                let id = format!("{}-{}", json_string(&line["node"]), data["n"]);
                bodies.insert(id, format!("“{}”", body.to_string().trim_matches('"')));
            }
        }
        let step = story.step_at(id).map(|step| &story.steps[step]);
        let clauses = step
            .filter(|step| !step.is_folded)
            .map_or(&[][..], |step| &step.clauses);
        let cited: Vec<_> = clauses.iter().filter(|told| told.record == id).collect();
        for clause in &cited {
            check_clause(&clause.text(), &line, &bodies);
        }
        let reason = &line["data"]["because"];
        if is_complete && (reason == "expired" || reason == "acknowledged") {
            assert!(!cited.is_empty(), "{line} is not told");
        }
        if reason == "acknowledged" {
            acknowledged.insert(line["data"]["message_id"].to_string());
        }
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
    let lines = [
        "p1 produce orders tea#",
        "p1 produce orders rice#",
        "w1 consume orders",
        "w2 consume orders",
        "w2 drain orders",
        "w1 ack",
        "w1 nack",
        "w2 redrive orders",
        "b2 leave",
    ];
    let runs = overlapping_runs(|seed| {
        let mut setup = Setup::default();
        let switches = &LAB.spec().switches;
        if seed % 2 == 0 {
            setup = busy_scenario(seed / 2).setup;
        } else {
            setup.toggle_switch(switches[seed as usize / 2 % switches.len()].name);
        }
        with_single_requests(random_scenario(&LAB, &setup, seed), &lines)
    });
    runs.for_each(|run| check_facts(&run));
    check_facts(&run(busy_scenario(0)));
}
