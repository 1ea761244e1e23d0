//! Drops each message of a short run in turn and checks that the protocol recovers.

use super::trace_lines;
use lightcone_engine::Run;
use lightcone_engine::explore::run_and_settle;
use lightcone_test_support::{sampled_cases, valid_scenario};
use serde_json::Value;

/// Covers an election, sessions, two increments, an explicit lock and a follower's restart.
const BASE_ACTIONS: &str = r#"
    {"at_ms":400,"act":{"crash":{"node":"zk1"}}},
    {"at_ms":420,"act":{"request":{"node":"c2","op":"increment"}}},
    {"at_ms":430,"act":{"request":{"node":"c3","op":"increment"}}},
    {"at_ms":700,"act":{"restart":{"node":"zk1"}}},
    {"at_ms":760,"act":{"request":{"node":"c1","op":"lock"}}},
    {"at_ms":1400,"act":{"request":{"node":"c1","op":"unlock"}}}"#;

fn run_with_extra_actions(extra: &str) -> Run {
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"zk-lock\",\"seed\":7,\"network\":{{\"delay_ms\":10}},\
         \"setup\":{{\"session_ms\":900,\"snapshot_every\":6}},\"acts\":[{BASE_ACTIONS}{extra}],\"until_ms\":1600}}"
    );
    run_and_settle(valid_scenario(super::parse, &text))
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_protocol_recovers_from_any_single_lost_message() {
    let baseline = run_with_extra_actions("");
    assert_eq!(baseline.violations(), []);
    let mut messages: Vec<(u64, u64)> = Vec::new();
    for line in trace_lines(&baseline)
        .iter()
        .filter(|l| l["kind"] == "send" && l["at_us"].as_u64() < Some(1_600_000))
    {
        let id = |value: &Value| value["id"].as_u64().expect("the id is a number");
        messages.extend(
            line["messages"]
                .as_array()
                .into_iter()
                .flatten()
                .map(|m| (id(line), id(m))),
        );
    }
    assert!(messages.len() > 200, "{} messages", messages.len());
    for (record, message) in sampled_cases(messages) {
        let run = run_with_extra_actions(&format!(
            ",{{\"after_event\":{record},\"act\":{{\"message\":{{\"id\":{message},\"drop\":true}}}}}}"
        ));
        assert_eq!(
            run.violations(),
            [],
            "message {message}, sent by record {record}: {}",
            baseline.json_line(record as u32)
        );
        let replies = trace_lines(&run)
            .into_iter()
            .filter(|l| l["kind"] == "reply")
            .count();
        assert_eq!(replies, 4, "message {message}: every request ends");
        let dropped = trace_lines(&run)
            .into_iter()
            .any(|l| l["kind"] == "drop" && l["data"]["reason"] == "act");
        let refused = trace_lines(&run)
            .into_iter()
            .any(|l| l["kind"] == "refused");
        assert!(dropped && !refused, "message {message} was lost");
    }
}
