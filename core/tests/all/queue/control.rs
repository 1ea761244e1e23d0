//! Nacks, extensions, dead letters, scheduling and the minimum number of replicas, through their
//! HTTP forms.

use lightcone_engine::Run;
use lightcone_engine::explore::run_and_settle;
use lightcone_scenario::Scenario;
use lightcone_trace::RecordKind;
use serde_json::{Value, json};

const PRODUCE: &str = r#"POST b2 /produce {"queue":"orders","message":"tea"}"#;
const CONSUME: &str = r#"POST b3 /consume {"queue":"orders"}"#;
const NACK: &str = "POST b3 /nack {}";
const LIST_DEAD_LETTERS: &str = "GET b3 /dead_letters?queue=orders";
const REDRIVE: &str = r#"POST b3 /redrive {"queue":"orders"}"#;

/// Steps are 100 ms apart: an HTTP request, a fault such as `crash b2`, or nothing. Every message
/// is duplicated.
fn scenario(setup: &Value, steps: &[&str]) -> Result<Scenario, String> {
    let action = |(i, step): (usize, &&str)| {
        let (fault, node) = step.split_once(' ')?;
        let action = if step.contains('/') {
            json!({"http": step})
        } else {
            json!({fault: {"node": node}})
        };
        Some(json!({"at_ms": 10 + 100 * i, "act": action}))
    };
    let actions: Vec<Value> = steps.iter().enumerate().filter_map(action).collect();
    let network = json!({"delay_ms": 5, "duplicate": 1});
    let mut all = json!({"format": "lightcone/1", "lab": "queue", "setup": setup, "network": network, "acts": actions});
    all["until_ms"] = json!(100 * steps.len() + 100);
    lightcone_core::labs::parse(&all.to_string()).map_err(|e| e.to_string())
}

fn play(setup: &Value, steps: &[&str]) -> Run {
    let run = run_and_settle(scenario(setup, steps).expect("the scenario is valid"));
    assert_eq!(run.violations(), []);
    run
}

/// The replies to consumers, which must be the same with both kinds of storage.
fn consumer_replies(max_receives: u32, steps: &[&str]) -> String {
    let [replicated, shared] = ["replicated", "shared"].map(|storage| {
        let run = play(
            &json!({"auto_ack": false, "max_receives": max_receives, "storage": storage}),
            steps,
        );
        let ids = run.trace().ids_of(RecordKind::Reply);
        ids.map(|id| run.label(id))
            .filter(|label| !label.ends_with("confirmed"))
            .collect::<Vec<_>>()
            .join("; ")
    });
    assert_eq!(replicated, shared);
    shared
}

/// nats-io/nats-streaming-server#1049: a failed task should not have to wait for the timeout.
#[test]
fn a_returned_message_is_ready_at_once_or_after_its_delay() {
    let delayed_nack = r#"POST b3 /nack {"delay_ms":150}"#;
    assert_eq!(
        consumer_replies(
            0,
            &[
                PRODUCE,
                NACK,
                CONSUME,
                NACK,
                CONSUME,
                delayed_nack,
                CONSUME,
                CONSUME
            ]
        ),
        "no such delivery; p1-1 tea; returned; p1-1 tea; returned; orders is empty; p1-1 tea"
    );
}

/// nats-io/nats-server#4956: a delayed nack of the last allowed delivery should retire the message
/// at once.
#[test]
fn the_last_nack_makes_a_dead_letter_despite_its_delay() {
    let delayed_nack = r#"POST b3 /nack {"delay_ms":60000}"#;
    assert!(
        consumer_replies(
            3,
            &[
                PRODUCE,
                CONSUME,
                NACK,
                CONSUME,
                NACK,
                CONSUME,
                delayed_nack,
                LIST_DEAD_LETTERS
            ]
        )
        .ends_with("; 1 dead letter")
    );
}

#[test]
fn an_extension_expires_too() {
    let extend = r#"POST b3 /extend {"visibility_ms":350}"#;
    assert_eq!(
        consumer_replies(
            0,
            &[PRODUCE, CONSUME, extend, "", "", CONSUME, extend, CONSUME]
        ),
        "p1-1 tea; extended; orders is empty; extend refused; p1-1 tea"
    );
}

#[test]
fn a_receipt_identifies_its_message() {
    let [unknown, old, new] = [9, 1, 2].map(|n| format!(r#"POST b3 /ack {{"receipt":"b2-{n}"}}"#));
    assert_eq!(
        consumer_replies(0, &[PRODUCE, CONSUME, "POST b3 /ack {}"]),
        "p1-1 tea; p1-1 acked"
    );
    let foreign = r#"POST b3 /nack {"message_id":"p1-1","receipt":"b2-2"}"#;
    let other = r#"POST b3 /consume {"queue":"orders","consumer_id":"w2"}"#;
    assert!(
        consumer_replies(0, &[PRODUCE, CONSUME, NACK, other, foreign]).ends_with("nack refused")
    );
    assert!(
        consumer_replies(0, &[PRODUCE, CONSUME, NACK, CONSUME, &unknown, &old, &new])
            .ends_with("no such delivery; p1-1 ack refused; p1-1 acked")
    );
}

#[test]
fn a_redrive_survives_a_takeover_and_restarts_the_limit() {
    let fail = [CONSUME, NACK, CONSUME, NACK];
    let steps = [
        &[PRODUCE][..],
        &fail,
        &[REDRIVE, "crash b2", "", "", "", "", LIST_DEAD_LETTERS],
        &fail,
        &[LIST_DEAD_LETTERS],
    ]
    .concat();
    let failed = "p1-1 tea; returned; p1-1 tea; returned";
    assert_eq!(
        consumer_replies(2, &steps),
        format!("{failed}; 1 dead letter moved; 0 dead letters; {failed}; 1 dead letter")
    );
}

#[test]
fn delay_and_priority_survive_a_takeover() {
    let [late, urgent] = [r#","delay_ms":1050,"priority":9}"#, r#","priority":1}"#]
        .map(|end| PRODUCE.replace('}', end));
    let steps = [
        &late, PRODUCE, &urgent, "crash b2", "", "", "", "", CONSUME, CONSUME, CONSUME, CONSUME,
    ];
    assert_eq!(
        consumer_replies(0, &steps),
        "p1-3 tea; p1-2 tea; orders is empty; p1-1 tea"
    );
}

/// apache/kafka#19973: the minimum is no shortcut; all in-sync replicas must confirm.
/// thomhurst/Dekaf#2252: below the minimum, a write succeeds only after recovery.
#[test]
fn a_producer_waits_for_all_unsuspected_replicas_and_for_the_minimum() {
    let steps = [
        "crash b1",
        PRODUCE,
        "",
        "",
        "",
        "crash b3",
        "",
        "",
        "",
        "",
        PRODUCE,
        "",
        "restart b3",
        "",
        "",
        "",
        "",
    ];
    let mut run = play(&json!({"replicas": 3, "min_replicas": 2}), &steps);
    assert!(
        run.trace()
            .ids()
            .filter_map(|id| run.rule_for_event(id))
            .any(|why| why.0.contains("none can go to b1 or b3"))
    );
    for (ms, produced, sentence) in [
        (
            300,
            0,
            "p1-1 needs 3 copies, but has no confirmation from b1.",
        ),
        (500, 1, ""),
        (1_200, 1, "fewer than 2 replicas are in sync."),
        (1_700, 2, ""),
    ] {
        run.seek_time(ms * 1_000, u32::MAX);
        assert!(run.metrics().contains(&("produced", produced)), "{ms}");
        assert!(format!("{:?}", run.panels()).contains(sentence), "{ms}");
    }
}

/// The replies to producers and consumers, with three replicas and a minimum of two. An empty step
/// waits for 500 ms, which is long enough to suspect a broker or to catch up.
fn replies_with_minimum(acks: &str, steps: &[&str]) -> String {
    let steps: Vec<&str> = steps
        .iter()
        .flat_map(|step| vec![*step; if step.is_empty() { 5 } else { 1 }])
        .collect();
    let run = play(
        &json!({"replicas": 3, "min_replicas": 2, "acks": acks}),
        &steps,
    );
    let end_us = 100_000 * steps.len() as u64;
    let is_reply = |id: &u32| {
        run.trace().record(*id).kind == RecordKind::Reply && run.trace().record(*id).at_us < end_us
    };
    run.trace()
        .ids()
        .filter(is_reply)
        .map(|id| run.label(id))
        .collect::<Vec<_>>()
        .join("; ")
}

const CONSUME_AT_B2: &str = r#"POST b2 /consume {"queue":"orders"}"#;

#[test]
fn below_the_minimum_a_message_is_neither_confirmed_nor_delivered() {
    let refused = ["crash b1", "crash b3", "", PRODUCE, CONSUME_AT_B2, ""];
    assert_eq!(replies_with_minimum("all", &refused), "orders is empty");
    // The owner stores the message before it suspects the replicas, and restarts with the only
    // copy.
    let stored = [
        "crash b1",
        "crash b3",
        PRODUCE,
        "crash b2",
        "restart b2",
        "",
        "",
        CONSUME_AT_B2,
        "",
    ];
    assert_eq!(replies_with_minimum("all", &stored), "orders is empty");
    assert_eq!(
        replies_with_minimum("leader", &refused),
        "p1-1 confirmed; orders is empty"
    );
}

#[test]
fn after_recovery_only_stored_or_retried_messages_are_delivered() {
    let recovery = |producer| {
        [
            "crash b1",
            "crash b3",
            "",
            PRODUCE,
            producer,
            "restart b3",
            "",
            "",
            CONSUME_AT_B2,
            "",
        ]
    };
    assert_eq!(
        replies_with_minimum("all", &recovery("")),
        "p1-1 confirmed; p1-1 tea"
    );
    assert_eq!(
        replies_with_minimum("all", &recovery("crash p1")),
        "orders is empty"
    );
    assert_eq!(
        replies_with_minimum("leader", &recovery("crash p1")),
        "p1-1 confirmed; p1-1 tea"
    );
}

#[test]
fn a_lone_replica_still_delivers_committed_messages() {
    let steps = [
        PRODUCE,
        "crash b1",
        "crash b2",
        "crash b3",
        "restart b3",
        "",
        "",
        CONSUME,
        "",
    ];
    assert_eq!(
        replies_with_minimum("all", &steps),
        "p1-1 confirmed; p1-1 tea"
    );
}

#[test]
fn impossible_input_is_refused() {
    assert!(
        scenario(&json!({"min_replicas": 3}), &[])
            .unwrap_err()
            .contains("$.setup.min_replicas")
    );
    assert!(
        scenario(&json!({}), &[r#"POST b1 /nack {"receipt":"w1-1"}"#])
            .unwrap_err()
            .contains("expected a receipt")
    );
}
