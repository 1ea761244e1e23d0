//! Golden tests: each runs a scenario for one behaviour and compares the messages exchanged.
//!
//! The expected output is in `golden/`. `UPDATE_EXPECT=1 cargo test` regenerates it; review any
//! changes against the protocol described in `lib.rs`.

use crate::LAB;
use crate::protocol::CausalKv;
use lightcone_base::json::quote;
use lightcone_engine::{Run, run};
use lightcone_protocol::Protocol;
use lightcone_test_support::{TraceLine, json_items, json_string, valid_scenario};
use serde_json::Value;

/// A clock from `data`: the counts of node1, node2 and so on.
fn format_clock(value: &Value) -> String {
    let mut parts = Vec::new();
    while let Some(count) = value.get(format!("node{}", parts.len() + 1)) {
        parts.push(count.to_string());
    }
    format!("({})", parts.join(","))
}

fn format_held(data: &Value) -> String {
    let format_entry = |h: &Value| {
        format!(
            ", holds {}/{} for {}",
            json_string(&h["write"]["origin"]),
            h["write"]["seq"],
            h["missing"]
        )
    };
    let mut text: String = json_items(&data["held"]).map(format_entry).collect();
    if data["missing"].as_object().is_some_and(|m| !m.is_empty()) && data.get("ok").is_none() {
        text += &format!(", waits for {}", data["missing"]);
    }
    if data["copy_of_question"] == true {
        text += ", known";
    }
    text
}

/// The run's dialogue, without periodic timers.
fn transcript(run: &Run) -> String {
    lightcone_test_support::transcript(run, |line| {
        let TraceLine {
            node,
            peer,
            label,
            data,
            ..
        } = line;
        Some(match line.kind.as_str() {
            "timeout" if data["timer"] == "anti-entropy" || data["timer"] == "check" => {
                return None;
            }
            "send" => {
                let deps = if data["deps"].is_object() {
                    format!(" {}", format_clock(&data["deps"]))
                } else {
                    String::new()
                };
                format!(
                    "{node}→{} {}{deps}",
                    line.recipients(),
                    json_string(&line.messages[0]["label"])
                )
            }
            "receive" => format!("{node}←{peer} {label}{}", format_held(data)),
            "deliver" => {
                let id = |id: &Value| format!(" ∥ {}/{}", json_string(&id["origin"]), id["seq"]);
                let concurrent: String = json_items(&data["concurrent"]).map(id).collect();
                format!(
                    "{node} ◆ {label}{concurrent} {}",
                    format_clock(&data["clock"])
                )
            }
            "reply" => format!("{node} = {label} {}", format_clock(&data["context"])),
            _ => return line.default_text(),
        })
    })
}

/// Runs `actions` and compares the dialogue with `golden/NAME.txt`.
fn assert_transcript(name: &str, setup: &str, actions: &[(&str, String)]) {
    let when = |when: &str| match when.strip_prefix('#') {
        Some(id) => format!("\"after_event\":{id}"),
        None => format!("\"at_ms\":{when}"),
    };
    let actions: Vec<String> = actions
        .iter()
        .map(|(at, action)| format!("{{{},\"act\":{action}}}", when(at)))
        .collect();
    let quiet = if setup.contains("anti_entropy_ms") {
        ""
    } else {
        ",\"anti_entropy_ms\":1000"
    };
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"causal-kv\",\"network\":{{\"delay_ms\":10}},\
         \"setup\":{{\"check_ms\":50{quiet}{setup}}},\"acts\":[{}],\"until_ms\":600}}",
        actions.join(",")
    );
    let scenario = valid_scenario(parse, &text);
    assert_golden(name, &transcript(&run(scenario)));
}

fn assert_golden(name: &str, actual: &str) {
    lightcone_test_support::assert_golden(env!("CARGO_MANIFEST_DIR"), name, actual);
}

fn request_action(client: &str, op: &str, args: &str) -> String {
    format!("{{\"request\":{{\"node\":\"{client}\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}")
}

fn put(client: &str, node: &str, key: &str, value: &str) -> String {
    request_action(
        client,
        "put",
        &format!(
            "\"node\":\"{node}\",\"key\":\"{key}\",\"value\":{}",
            quote(value)
        ),
    )
}

fn get(client: &str, node: &str, key: &str) -> String {
    request_action(
        client,
        "get",
        &format!("\"node\":\"{node}\",\"key\":\"{key}\""),
    )
}

fn node_action(action: &str, node: &str) -> String {
    format!("{{\"{action}\":{{\"node\":\"{node}\"}}}}")
}

fn link_action(from: &str, to: &str, change: &str) -> String {
    format!("{{\"link\":{{\"from\":\"{from}\",\"to\":\"{to}\",{change}}}}}")
}

const SLOW: &str = "\"delay_ms\":100";
const TOTAL_LOSS: &str = "\"loss\":1";
const NO_LOSS: &str = "\"loss\":0";

#[test]
fn a_put_is_applied_then_replicated_and_answered() {
    assert_transcript(
        "put",
        "",
        &[
            ("1", put("client1", "node1", "x", "1")),
            ("40", get("client2", "node3", "x")),
        ],
    );
}

#[test]
fn a_write_that_overtakes_its_cause_is_held_until_the_cause_arrives() {
    let actions = [
        ("0", link_action("node1", "node3", SLOW)),
        ("1", put("client1", "node1", "x", "question")),
        ("30", get("client1", "node2", "x")),
        ("55", put("client1", "node2", "y", "answer")),
    ];
    assert_transcript("write-held-until-cause-arrives", "", &actions);
}

#[test]
fn a_put_with_a_future_vector_is_buffered_and_released() {
    let ahead = request_action(
        "client1",
        "put",
        r#""node":"node2","key":"y","value":"effect","vector":{"node1":1}"#,
    );
    assert_transcript(
        "by-hand",
        "",
        &[("1", ahead), ("50", put("client2", "node1", "x", "cause"))],
    );
}

#[test]
fn a_put_with_an_unmet_vector_is_refused_and_so_is_its_duplicate() {
    let ahead = request_action(
        "client1",
        "put",
        r#""node":"node2","key":"y","value":"never","vector":{"node1":1}"#,
    );
    let actions = [
        ("1", ahead),
        (
            "5",
            r#"{"message":{"from":"client1","to":"node2","n":1,"duplicate":true}}"#.to_string(),
        ),
        (
            "6",
            r#"{"message":{"from":"client1","to":"node2","n":1,"deliver_in_ms":200}}"#.to_string(),
        ),
        ("100", put("client2", "node1", "x", "too late")),
    ];
    assert_transcript("by-hand-refused", ",\"wait_ms\":50", &actions);
}

#[test]
fn a_lagging_node_waits_and_then_reports_the_missing_writes() {
    let actions = [
        ("0", link_action("node1", "node2", TOTAL_LOSS)),
        ("1", put("client1", "node1", "x", "1")),
        ("30", get("client1", "node2", "x")),
        ("30", get("client2", "node2", "x")),
    ];
    assert_transcript("missing", ",\"wait_ms\":60", &actions);
}

#[test]
fn a_waiting_get_is_answered_when_its_dependencies_arrive() {
    let actions = [
        ("0", link_action("node1", "node2", SLOW)),
        ("1", put("client1", "node1", "x", "1")),
        ("30", get("client1", "node2", "x")),
    ];
    assert_transcript("get-waits-for-dependencies", "", &actions);
}

#[test]
fn concurrent_writes_are_marked_and_the_same_one_wins_everywhere() {
    let actions = [
        ("1", put("client1", "node1", "x", "left")),
        ("1", put("client2", "node3", "x", "right")),
        ("50", get("client1", "node2", "x")),
        ("80", put("client1", "node1", "x", "both seen")),
    ];
    assert_transcript("concurrent", "", &actions);
}

#[test]
fn the_larger_sum_wins_over_the_larger_origin() {
    // node1's second write has the vector (2,0,0), node3's first one (0,0,1).
    let actions = [
        ("0", link_action("node1", "node3", SLOW)),
        ("0", link_action("node3", "node1", SLOW)),
        ("1", put("client1", "node1", "x", "one")),
        ("25", put("client1", "node1", "x", "two")),
        ("26", put("client2", "node3", "x", "three")),
    ];
    assert_transcript("larger-sum-wins", "", &actions);
}

#[test]
fn a_put_whose_reply_is_lost_is_resent_and_applied_once() {
    let actions = [
        ("0", link_action("node1", "client1", TOTAL_LOSS)),
        ("1", put("client1", "node1", "x", "once")),
        ("50", link_action("node1", "client1", NO_LOSS)),
    ];
    assert_transcript("resent-put-applied-once", "", &actions);
}

#[test]
fn an_unanswered_put_is_unknown_and_the_next_request_proceeds() {
    let actions = [
        ("0", node_action("crash", "node1")),
        ("1", put("client1", "node1", "x", "perhaps")),
        ("2", get("client1", "node2", "x")),
    ];
    assert_transcript(
        "unknown",
        ",\"wait_ms\":20,\"answer_ms\":100,\"retry_ms\":50",
        &actions,
    );
}

#[test]
fn a_put_logged_before_a_crash_is_kept_and_its_retry_is_deduplicated() {
    // Records: 0 to 4 boots, 5 request, 6 send, 7 receive, 8 deliver. After 8 the write is logged
    // but not yet sent.
    let actions = [
        ("1", put("client1", "node1", "x", "once")),
        ("#8", node_action("crash", "node1")),
        ("30", node_action("restart", "node1")),
    ];
    assert_transcript("crash-in-step", ",\"anti_entropy_ms\":200", &actions);
}

#[test]
fn a_node_that_was_down_recovers_its_counter_and_catches_up() {
    let actions = [
        ("1", put("client1", "node2", "x", "1")),
        ("30", node_action("crash", "node2")),
        ("31", put("client1", "node1", "x", "2")),
        ("60", node_action("restart", "node2")),
        ("330", put("client2", "node2", "y", "3")),
    ];
    assert_transcript("crash", ",\"anti_entropy_ms\":200", &actions);
}

#[test]
fn a_lost_write_is_repaired_in_both_directions() {
    let actions = [
        ("0", link_action("node1", "node2", TOTAL_LOSS)),
        ("0", link_action("node2", "node1", TOTAL_LOSS)),
        ("1", put("client1", "node1", "x", "left")),
        ("1", put("client2", "node2", "y", "right")),
        ("20", link_action("node1", "node2", NO_LOSS)),
        ("20", link_action("node2", "node1", NO_LOSS)),
    ];
    assert_transcript("repair", ",\"nodes\":2,\"anti_entropy_ms\":100", &actions);
}

#[test]
fn a_clients_crash_ends_its_session() {
    let actions = [
        ("0", link_action("node1", "node2", TOTAL_LOSS)),
        ("1", put("client1", "node1", "x", "1")),
        ("30", node_action("crash", "client1")),
        ("40", node_action("restart", "client1")),
        ("50", get("client1", "node2", "x")),
    ];
    assert_transcript("session", "", &actions);
}

#[test]
fn any_rotates_through_the_nodes() {
    let actions = [
        ("1", put("client1", "any", "x", "1")),
        ("30", get("client1", "any", "x")),
        ("60", request_action("client1", "status", "")),
    ];
    assert_transcript("any-rotates-through-nodes", "", &actions);
}

#[test]
fn broken_no_buffer_is_caught_where_an_effect_comes_before_its_cause() {
    let actions = [
        ("0", link_action("node1", "node3", SLOW)),
        ("1", put("client1", "node1", "x", "question")),
        ("30", put("client1", "node2", "y", "answer")),
    ];
    assert_transcript("broken-no-buffer", ",\"broken\":[\"no-buffer\"]", &actions);
}

#[test]
fn broken_no_client_context_returns_stale_reads() {
    let actions = [
        ("0", link_action("node1", "node2", SLOW)),
        ("1", put("client1", "node1", "x", "mine")),
        ("30", get("client1", "node2", "x")),
        ("55", get("client1", "node1", "x")),
        ("78", get("client1", "node2", "x")),
    ];
    assert_transcript(
        "broken-no-context",
        ",\"broken\":[\"no-client-context\"]",
        &actions,
    );
}

#[test]
fn broken_origin_tiebreak_leaves_equal_clocks_with_unequal_stores() {
    let actions = [
        ("1", put("client1", "node3", "x", "a")),
        ("30", put("client1", "node1", "x", "c")),
    ];
    assert_transcript(
        "broken-tiebreak",
        ",\"broken\":[\"origin-tiebreak\"]",
        &actions,
    );
}

#[test]
fn awkward_values_and_keys_arrive_unchanged() {
    let awkward = [
        "",
        "\"quoted\" \\ \n",
        "שלום עולם",
        &"long ".repeat(2_000),
        "∥ · –",
    ];
    for value in awkward {
        let key: String = value.chars().take(20).collect();
        let key = quote(&key);
        let text = quote(value);
        let args = format!("\"node\":\"node1\",\"key\":{key}");
        let actions = format!(
            "{{\"at_ms\":1,\"act\":{}}},{{\"at_ms\":50,\"act\":{}}}",
            request_action("client1", "put", &format!("{args},\"value\":{text}")),
            request_action("client2", "get", &args)
        );
        let scenario =
            format!("{{\"format\":\"lightcone/1\",\"lab\":\"causal-kv\",\"acts\":[{actions}]}}");
        let run = run(parse(&scenario).unwrap_or_else(|e| panic!("{e}")));
        let lines: Vec<Value> = run
            .trace()
            .ids()
            .map(|id| serde_json::from_str(&run.json_line(id)).expect("the text is valid JSON"))
            .collect();
        let read = lines
            .iter()
            .rfind(|line| line["kind"] == "reply")
            .expect("an answer");
        assert_eq!(
            (&read["data"]["value"], &read["data"]["ok"]),
            (&Value::from(value), &Value::Bool(true))
        );
        let short = |line: &Value| json_string(&line["label"]).chars().count() < 120;
        assert!(lines.iter().all(short), "labels stay short");
        assert!(!run.views().is_empty());
    }
}

#[test]
fn invalid_arguments_are_rejected_with_their_path() {
    let invalid = [
        ("put", r#""node":"client1""#, "node"),
        ("put", r#""node":"node9""#, "node"),
        ("put", r#""key":7"#, "key"),
        ("put", r#""vector":7"#, "vector"),
        ("put", r#""vector":[1,0]"#, "vector"),
        ("put", r#""vector":{"node4":1}"#, "vector"),
        ("put", r#""vector":{"client1":1}"#, "vector"),
        ("put", r#""vector":{"node1":-1}"#, "vector"),
        ("put", r#""vector":{"node1":1.5}"#, "vector"),
        ("put", r#""vector":{"node1":1,"node1":2}"#, "vector"),
        ("put", r#""vector":{"node1":4000000000}"#, "vector"),
        ("get", r#""value":1"#, "value"),
        ("status", r#""key":"x""#, "key"),
        ("rename", "", "op"),
        ("get_all", r#""keys":[]"#, "keys"),
        ("get_all", r#""keys":7"#, "keys"),
    ];
    let empty =
        parse(r#"{"format":"lightcone/1","lab":"causal-kv"}"#).expect("the scenario is valid");
    for (op, args, path) in invalid {
        let error = empty
            .read_action(&request_action("client1", op, args))
            .expect_err(args)
            .to_string();
        assert!(error.contains(path), "{op} {args}: {error}");
    }
    let at_a_node = empty
        .read_action(&request_action("node1", "get", ""))
        .expect_err("nodes take no requests")
        .to_string();
    assert!(at_a_node.contains("node1"), "{at_a_node}");
    let slow =
        r#"{"format":"lightcone/1","lab":"causal-kv","setup":{"nodes":7,"anti_entropy_ms":400}}"#;
    let error = parse(slow).expect_err("too slow").to_string();
    assert!(
        error.contains("$.setup.anti_entropy_ms") && error.contains("333"),
        "{error}"
    );
}

#[test]
fn a_single_node_serves_reads_and_writes() {
    assert_transcript(
        "alone",
        ",\"nodes\":1,\"clients\":1",
        &[
            ("1", put("client1", "any", "x", "1")),
            ("30", get("client1", "node1", "x")),
        ],
    );
}

#[test]
fn every_delivery_and_reply_in_the_built_in_scenarios_has_a_reason() {
    for builtin in CausalKv::spec().scenarios {
        let scenario = parse(&builtin.json()).unwrap_or_else(|e| panic!("{}: {e}", builtin.id));
        assert!(
            builtin.stop_us <= scenario.until_us,
            "{}: the stop is in the run",
            builtin.id
        );
        let run = run(scenario);
        for id in run.trace().ids() {
            let kind = run.trace().record(id).kind.name();
            if kind == "deliver" || kind == "reply" {
                assert!(
                    run.rule_for_event(id)
                        .is_some_and(|(text, _)| text.ends_with('.')),
                    "{}: record {id}",
                    builtin.id
                );
            }
            assert_ne!(kind, "refused", "{}: record {id}", builtin.id);
        }
    }
}

pub(crate) fn parse(
    text: &str,
) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}
