//! Golden tests: each runs a scenario for one behaviour and compares the messages exchanged,
//! omitting heartbeats.
//!
//! The expected output is in `golden/`. `UPDATE_EXPECT=1 cargo test` regenerates it; review any
//! changes against the protocol described in `lib.rs`.

use lightcone_engine::{Run, run};
use lightcone_test_support::{TraceLine, json_items, json_string, valid_scenario};

fn transcript(run: &Run) -> String {
    lightcone_test_support::transcript(run, |line| {
        let TraceLine {
            node,
            peer,
            label,
            data,
            ..
        } = line;
        let names = |key: &str| {
            json_items(&data[key])
                .map(json_string)
                .collect::<Vec<_>>()
                .join(",")
        };
        Some(match line.kind.as_str() {
            "timeout" if data["timer"] == "heartbeat" => return None,
            "send" => {
                let mut rest = line.clone();
                rest.messages
                    .retain(|m| !json_string(&m["label"]).starts_with("heartbeat"));
                if rest.messages.is_empty() {
                    return None;
                }
                return rest.default_text();
            }
            "receive" if label.starts_with("heartbeat") => return None,
            "drop" if label.starts_with("heartbeat") => return None,
            "receive" if data["fate"].is_string() => {
                format!("{node}←{peer} {label}: {}", json_string(&data["fate"]))
            }
            "receive" if data["late"] == true => format!("{node}←{peer} {label}: late"),
            "receive" if data["safe"].as_array().is_some_and(|safe| !safe.is_empty()) => {
                format!("{node}←{peer} {label}, safe {}", names("safe"))
            }
            "state" if data["to"].is_string() => {
                format!(
                    "· {node} {label} ({}): {}",
                    data["receive_count"],
                    json_string(&data["because"])
                )
            }
            "state" if data["serves"].is_boolean() && data["queue"].is_string() => {
                format!(
                    "· {node} {label}: {} ready, {} in flight",
                    data["ready"], data["in_flight"]
                )
            }
            "reply" if data["receive_count"].is_number() => {
                format!(
                    "{node} = {label}, receipt {}, no. {}",
                    json_string(&data["receipt"]),
                    data["receive_count"]
                )
            }
            "reply" if data["reason"].is_string() => {
                format!("{node} = {label}: {}", json_string(&data["reason"]))
            }
            _ => return line.default_text(),
        })
    })
}

/// Runs `actions` and compares the dialogue with `golden/NAME.txt`. Links take 5 ms, disks 3 ms.
fn run_golden(name: &str, setup: &str, actions: &[(&str, String)], until_ms: u32) -> String {
    let when = |when: &str| match when.strip_prefix('#') {
        Some(id) => format!("\"after_event\":{id}"),
        None => format!("\"at_ms\":{when}"),
    };
    let actions: Vec<String> = actions
        .iter()
        .map(|(at, action)| format!("{{{},\"act\":{action}}}", when(at)))
        .collect();
    let defaults = [("process_ms", 20), ("visibility_ms", 100)]
        .iter()
        .filter(|(name, _)| !setup.contains(name));
    let defaults: String = defaults
        .map(|(name, value)| format!(",\"{name}\":{value}"))
        .collect();
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"queue\",\"network\":{{\"delay_ms\":5}},\
         \"setup\":{{\"disk_ms\":3{defaults}{setup}}},\"acts\":[{}],\"until_ms\":{until_ms}}}",
        actions.join(",")
    );
    let scenario = valid_scenario(lightcone_core::labs::parse, &text);
    let actual = transcript(&run(scenario));
    lightcone_test_support::assert_golden(
        &lightcone_test_support::lab_folder("queue"),
        name,
        &actual,
    );
    actual
}

fn request_action(node: &str, op: &str, args: &str) -> String {
    format!("{{\"request\":{{\"node\":\"{node}\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}")
}

fn produce(message: &str, via: &str) -> String {
    request_action(
        "p1",
        "produce",
        &format!("\"queue\":\"orders\",\"message\":{message},\"via\":\"{via}\""),
    )
}

fn consume(consumer: &str, via: &str) -> String {
    request_action(
        consumer,
        "consume",
        &format!("\"queue\":\"orders\",\"via\":\"{via}\""),
    )
}

fn ack(consumer: &str, receipt: &str) -> String {
    request_action(
        consumer,
        "ack",
        &format!("\"message_id\":\"p1-1\",\"receipt\":{receipt}"),
    )
}

fn node_action(action: &str, node: &str) -> String {
    format!("{{\"{action}\":{{\"node\":\"{node}\"}}}}")
}

fn link_action(from: &str, to: &str, change: &str) -> String {
    format!("{{\"link\":{{\"from\":\"{from}\",\"to\":\"{to}\",{change}}}}}")
}

const FULL_LOSS: &str = "\"loss\":1";
const NO_LOSS: &str = "\"loss\":0";

// With three brokers, b2 owns "orders" and b3 is next on the ring.

#[test]
fn any_broker_accepts_a_message_and_it_is_confirmed_once_on_two_disks() {
    run_golden("produce", "", &[("1", produce("\"tea\"", "b1"))], 60);
}

#[test]
fn with_acks_leader_the_owners_disk_is_enough() {
    run_golden(
        "acks-leader",
        ",\"acks\":\"leader\"",
        &[("1", produce("\"tea\"", "b2"))],
        60,
    );
}

#[test]
fn a_message_that_was_acknowledged_becomes_a_tombstone_on_all_replicas() {
    run_golden(
        "consume",
        "",
        &[("1", produce("\"tea\"", "b2")), ("50", consume("w1", "b2"))],
        150,
    );
}

#[test]
fn without_an_acknowledgement_a_message_becomes_visible_again() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", consume("w1", "b2")),
        ("60", node_action("crash", "w1")),
        ("80", consume("w2", "b2")),
        ("170", consume("w2", "b2")),
    ];
    run_golden("visibility", "", &actions, 260);
}

#[test]
fn a_late_acknowledgement_does_not_end_the_next_delivery() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", consume("w1", "b2")),
        ("170", consume("w2", "b2")),
        ("180", ack("w1", "null")),
        ("210", ack("w2", "\"b2-1\"")),
        ("240", ack("w2", "\"b2-2\"")),
    ];
    run_golden("stale-ack", ",\"auto_ack\":false", &actions, 290);
}

#[test]
fn a_fifo_queue_refuses_the_newest_receipt_after_the_timeout() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", consume("w1", "b2")),
        ("200", ack("w1", "null")),
    ];
    run_golden(
        "receipt-refused-after-timeout",
        ",\"late_ack\":\"refuse\",\"auto_ack\":false",
        &actions,
        230,
    );
}

#[test]
fn an_acknowledgement_from_another_consumer_is_refused() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", consume("w1", "b2")),
        ("70", ack("w2", "\"b2-1\"")),
        ("90", ack("w1", "\"b2-1\"")),
    ];
    run_golden("not-processed", ",\"auto_ack\":false", &actions, 140);
}

#[test]
fn an_acknowledgement_whose_answer_is_lost_is_sent_again_and_counts_once() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", consume("w1", "b2")),
        ("60", link_action("b2", "w1", FULL_LOSS)),
        ("120", link_action("b2", "w1", NO_LOSS)),
    ];
    run_golden("ack-again", ",\"retry_ms\":60", &actions, 330);
}

#[test]
fn a_message_that_was_delivered_too_often_goes_to_the_dead_letter_queue_once() {
    let actions = [
        ("1", produce("{\"poison\":true}", "b2")),
        ("50", consume("w1", "b2")),
        ("160", consume("w2", "b2")),
        ("280", consume("w1", "b2")),
    ];
    run_golden("dead-letter", ",\"max_receives\":2", &actions, 330);
}

#[test]
fn a_retried_produce_is_stored_once() {
    let actions = [
        ("0", link_action("b2", "p1", FULL_LOSS)),
        ("1", produce("\"tea\"", "b2")),
        ("60", link_action("b2", "p1", NO_LOSS)),
        ("200", consume("w1", "b2")),
        ("210", consume("w2", "b2")),
    ];
    run_golden("produce-again", ",\"retry_ms\":60", &actions, 300);
}

#[test]
fn a_consume_whose_answer_is_lost_gets_the_same_delivery_again() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("45", link_action("b2", "w1", FULL_LOSS)),
        ("50", consume("w1", "b2")),
        ("70", link_action("b2", "w1", NO_LOSS)),
    ];
    run_golden("consume-again", ",\"retry_ms\":30", &actions, 200);
}

#[test]
fn a_torn_write_is_lost_and_its_producer_retries() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("7", node_action("crash", "b2")),
        ("30", node_action("restart", "b2")),
        ("520", consume("w1", "b2")),
    ];
    run_golden("crash-in-write", "", &actions, 600);
}

#[test]
fn the_successor_of_a_crashed_owner_takes_over_with_its_copies() {
    // w1's delivery is in flight when b2 dies: b3 knows its receipt, so the acknowledgement counts
    // there.
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("40", produce("\"milk\"", "b2")),
        ("90", consume("w1", "b2")),
        ("103", node_action("crash", "b2")),
        ("520", consume("w2", "b3")),
    ];
    run_golden(
        "take-over",
        ",\"process_ms\":400,\"visibility_ms\":900",
        &actions,
        700,
    );
}

#[test]
fn a_restarted_owner_catches_up_before_serving() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", node_action("crash", "b2")),
        ("520", consume("w1", "b3")),
        ("600", node_action("restart", "b2")),
        ("605", consume("w2", "b2")),
    ];
    run_golden("comeback", ",\"retry_ms\":100", &actions, 1_050);
}

#[test]
fn a_joining_broker_gets_its_copies_before_others_delete_theirs() {
    // With four brokers, b4 replaces b3 as the second replica of "orders".
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", request_action("b4", "join", "")),
    ];
    run_golden("join", ",\"brokers\":4,\"members\":3", &actions, 440);
}

#[test]
fn a_leaving_broker_serves_until_its_handover_is_complete() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("50", request_action("b2", "leave", "")),
        ("55", produce("\"milk\"", "b2")),
        ("300", consume("w1", "b2")),
    ];
    run_golden("leave", "", &actions, 420);
}

#[test]
fn leaving_is_refused_if_too_few_brokers_would_remain() {
    let actions = [
        ("10", request_action("b1", "leave", "")),
        ("20", request_action("b2", "leave", "")),
        ("30", request_action("b2", "join", "")),
    ];
    run_golden("leave-refused", ",\"brokers\":2", &actions, 60);
}

#[test]
fn concurrent_leaves_are_both_refused_if_too_few_brokers_would_remain() {
    let actions = [
        ("10", request_action("b1", "leave", "")),
        ("10", request_action("b2", "leave", "")),
    ];
    run_golden("leave-both", "", &actions, 300);
}

#[test]
fn a_side_with_too_few_brokers_delivers_and_leaves_producers_unanswered() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        (
            "50",
            "{\"partition\":{\"groups\":[[\"b2\",\"p1\",\"w1\"]]}}".into(),
        ),
        ("500", produce("\"milk\"", "b2")),
        ("510", consume("w1", "b2")),
        ("700", "{\"heal\":{}}".into()),
    ];
    run_golden("minority", ",\"retry_ms\":400", &actions, 900);
}

#[test]
fn both_sides_of_a_partition_deliver_and_healing_loses_nothing() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        (
            "50",
            "{\"partition\":{\"groups\":[[\"b2\",\"w1\"]]}}".into(),
        ),
        ("500", consume("w1", "b2")),
        ("500", consume("w2", "b3")),
        ("700", "{\"heal\":{}}".into()),
    ];
    run_golden("partition", ",\"retry_ms\":400", &actions, 950);
}

#[test]
fn with_shared_storage_a_new_owner_fetches_the_queue() {
    let actions = [
        ("1", produce("\"tea\"", "b2")),
        ("60", node_action("crash", "b2")),
        ("520", consume("w1", "b1")),
    ];
    run_golden("shared", ",\"storage\":\"shared\"", &actions, 620);
}

#[test]
fn a_request_is_forwarded_and_the_owner_replies_directly() {
    let actions = [
        (
            "1",
            "{\"http\":\"POST b1 /produce {\\\"queue\\\":\\\"orders\\\",\\\"message\\\":{\\\"n\\\":1}}\"}".to_string(),
        ),
        (
            "60",
            "{\"http\":\"POST b3 /consume {\\\"queue\\\":\\\"orders\\\",\\\"consumer_id\\\":\\\"w2\\\"}\"}".to_string(),
        ),
        (
            "120",
            "{\"http\":\"POST b1 /ack {\\\"message_id\\\":\\\"p1-1\\\",\\\"consumer_id\\\":\\\"w2\\\"}\"}".to_string(),
        ),
        ("160", "{\"http\":\"GET b2 /status\"}".to_string()),
        ("170", "{\"http\":\"GET b1 /\"}".to_string()),
    ];
    run_golden("http", ",\"auto_ack\":false", &actions, 180);
}

#[test]
fn invalid_input_is_refused_with_its_path() {
    let empty = lightcone_core::labs::parse(r#"{"format":"lightcone/1","lab":"queue"}"#)
        .expect("the scenario is valid");
    let invalid_requests = [
        ("p1", "produce", r#""queue":7"#, "queue"),
        ("p1", "produce", r#""via":"w1""#, "via"),
        ("w1", "consume", r#""message":1"#, "message"),
        ("w1", "nack", r#""message_id":"tea""#, "message_id"),
        ("w1", "ack", r#""message_id":"p9-1""#, "message_id"),
        ("w1", "ack", r#""message_id":"b1-1""#, "message_id"),
        ("w1", "ack", r#""message_id":"p1-0""#, "message_id"),
        (
            "w1",
            "ack",
            r#""message_id":"p1-99999999999""#,
            "message_id",
        ),
        ("w1", "ack", r#""message_id":"p1-1","receipt":7"#, "receipt"),
        (
            "w1",
            "ack",
            r#""message_id":"p1-1","receipt":"p1-1""#,
            "receipt",
        ),
        ("p1", "consume", "", "p1"),
        ("b1", "status", r#""queue":"x""#, "queue"),
    ];
    for (node, op, args, path) in invalid_requests {
        let error = empty
            .read_action(&request_action(node, op, args))
            .expect_err(args)
            .to_string();
        assert!(error.contains(path), "{op} {args}: {error}");
    }
    let setups = [
        (r#""members":4"#, "members"),
        (r#""members":1"#, "members"),
        (r#""heartbeat_ms":400"#, "heartbeat_ms"),
        (r#""brokers":9"#, "brokers"),
        (r#""broken":["no-such"]"#, "broken"),
    ];
    for (setup, path) in setups {
        let text =
            format!("{{\"format\":\"lightcone/1\",\"lab\":\"queue\",\"setup\":{{{setup}}}}}");
        let error = lightcone_core::labs::parse(&text)
            .expect_err(setup)
            .to_string();
        assert!(
            error.contains(&format!("$.setup.{path}")),
            "{setup}: {error}"
        );
    }
    // A single broker is a valid setup.
    assert!(
        lightcone_core::labs::parse(
            r#"{"format":"lightcone/1","lab":"queue","setup":{"brokers":1}}"#
        )
        .is_ok()
    );
}
