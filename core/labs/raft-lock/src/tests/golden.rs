//! Golden tests: each runs a scenario for one behaviour and compares the dialogue with a file in
//! `golden/`. Routine heartbeats are omitted.
//!
//! `UPDATE_EXPECT=1 cargo test` rewrites the files. Check any changes against the crate
//! documentation.

use super::{play, trace_lines};
use lightcone_engine::Run;
use lightcone_test_support::{TraceLine, json_items, json_string, timed_actions_json};
use serde_json::Value;
use std::collections::BTreeSet;

fn transcript(run: &Run) -> String {
    let mut routine_records: BTreeSet<u64> = BTreeSet::new();
    let mut routine_messages: BTreeSet<u64> = BTreeSet::new();
    lightcone_test_support::transcript(run, |line| {
        let TraceLine {
            node, label, data, ..
        } = line;
        let message_id = line.json["message"].as_u64();
        // Omit routine timers, accepted heartbeats and their replies.
        let is_routine = match line.kind.as_str() {
            "timeout" => data["timer"] != "election" && data["timer"] != "lease",
            "send" => {
                let is_routine_reply = line.json["cause"]
                    .as_u64()
                    .is_some_and(|cause| routine_records.contains(&cause));
                if is_routine_reply {
                    routine_messages.extend(line.messages.iter().filter_map(|m| m["id"].as_u64()));
                }
                is_routine_reply
                    || line
                        .messages
                        .iter()
                        .all(|m| json_string(&m["label"]).starts_with("heartbeat"))
            }
            "receive" if label.starts_with("heartbeat") => {
                if data["accepted"] == true && data["new"] == 0 {
                    routine_records.insert(line.id);
                }
                data["accepted"] == true
            }
            "receive" | "drop" => {
                label.contains("heartbeat")
                    || message_id.is_some_and(|message| routine_messages.contains(&message))
            }
            "state" => data["term"] == 0,
            _ => false,
        };
        match line.kind.as_str() {
            _ if is_routine => None,
            "state" => Some(format!("{node} is {label}")),
            "persist" => Some(format!("{node} writes {label}")),
            "deliver" => {
                let format_effect = |e: &Value| {
                    format!(
                        "; {} {} {}",
                        json_string(&e["client_id"]),
                        json_string(&e["result"]),
                        json_string(&e["resource_id"])
                    )
                };
                Some(format!(
                    "{node} ◆ {label}{}",
                    json_items(&data["effects"])
                        .map(format_effect)
                        .collect::<String>()
                ))
            }
            _ => {
                let held = |held: &Value| {
                    format!("{} ({})", json_string(&held["resource_id"]), held["token"])
                };
                let held = data
                    .get("believes")
                    .map(|all| json_items(all).map(held).collect::<Vec<_>>().join(", "));
                let held = held.map(|held| {
                    format!(
                        " | holds {}",
                        if held.is_empty() { "nothing" } else { &held }
                    )
                });
                line.default_text()
                    .map(|text| text + &held.unwrap_or_default())
            }
        }
    })
}

/// Runs the acts and compares the dialogue with `golden/NAME.txt`.
fn run_golden(name: &str, setup: &str, actions: &[(u64, String)], until_ms: u64) -> Run {
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"raft-lock\",\"network\":{{\"delay_ms\":10}},\
         \"setup\":{{\"election_ms\":[1000,1400],\"retry_ms\":300{setup}}},\"acts\":[{}],\"until_ms\":{until_ms}}}",
        timed_actions_json(actions)
    );
    let run = play(&text);
    let said = transcript(&run);
    lightcone_test_support::assert_golden(env!("CARGO_MANIFEST_DIR"), name, &said);
    run
}

fn elect(node: &str) -> String {
    format!("{{\"timeout\":{{\"node\":\"{node}\",\"timer\":\"election\"}}}}")
}

fn node_action(action: &str, node: &str) -> String {
    format!("{{\"{action}\":{{\"node\":\"{node}\"}}}}")
}

fn client_request(client: &str, op: &str, args: &str) -> String {
    format!("{{\"request\":{{\"node\":\"client_{client}\",\"op\":\"{op}\",\"args\":{{{args}}}}}}}")
}

fn acquire(client: &str, resource: &str) -> String {
    client_request(
        client,
        "acquire",
        &format!("\"resource_id\":\"{resource}\",\"via\":\"S1\""),
    )
}

fn acquire_shared(client: &str, resource: &str) -> String {
    client_request(
        client,
        "acquire",
        &format!("\"resource_id\":\"{resource}\",\"lock_type\":\"shared\",\"via\":\"S1\""),
    )
}

fn release(client: &str, resource: &str) -> String {
    client_request(
        client,
        "release",
        &format!("\"resource_id\":\"{resource}\""),
    )
}

fn partition(side: &[&str]) -> String {
    let side: Vec<String> = side.iter().map(|s| format!("\"{s}\"")).collect();
    format!("{{\"partition\":{{\"groups\":[[{}]]}}}}", side.join(","))
}

fn heal() -> String {
    "{\"heal\":{}}".into()
}

fn results(run: &Run) -> Vec<(String, String)> {
    let replies = trace_lines(run)
        .into_iter()
        .filter(|l| l["kind"] == "reply");
    replies
        .map(|l| (json_string(&l["node"]), json_string(&l["data"]["result"])))
        .collect()
}

const BASIC_RAFT_SETUP: &str = ",\"servers\":3,\"prevote\":false,\"check_quorum\":false";

#[test]
fn dueling_candidates() {
    // S3 cannot reach the leader S1 and starts an election. Its higher term disrupts the cluster
    // (thesis 9.6).
    let link = |blocked: bool| {
        let one = |from: &str, to: &str| {
            format!("{{\"link\":{{\"from\":\"{from}\",\"to\":\"{to}\",\"blocked\":{blocked}}}}}")
        };
        [one("S1", "S3"), one("S3", "S1")]
    };
    let [a, b] = link(true);
    let actions = [(1, a), (1, b), (10, elect("S1")), (100, elect("S3"))];
    run_golden("dueling", BASIC_RAFT_SETUP, &actions, 200);
    let setup = ",\"servers\":3,\"prevote\":true,\"check_quorum\":false";
    run_golden("dueling-prevote", setup, &actions, 200);
}

#[test]
fn an_old_term_entry_commits_only_with_a_current_term_entry() {
    // S1 and S2 have an uncommitted entry of term 1. They are a majority, but the new leader S2
    // commits the entry only together with its own no-op (§5.4.2).
    let setup = format!("{BASIC_RAFT_SETUP},\"logs\":{{\"S1\":[1],\"S2\":[1]}}");
    let run = run_golden("old-term", &setup, &[(10, elect("S2"))], 110);
    let first = trace_lines(&run)
        .into_iter()
        .find(|l| l["kind"] == "deliver")
        .expect("both are applied");
    assert_eq!(
        (
            first["data"]["index"].as_u64(),
            first["data"]["commit"].as_u64()
        ),
        (Some(1), Some(2))
    );
    let setup = format!("{setup},\"noop\":false");
    let run = run_golden("old-term-alone", &setup, &[(10, elect("S2"))], 200);
    assert!(
        !trace_lines(&run).iter().any(|l| l["kind"] == "deliver"),
        "an entry of an old term is never counted"
    );
}

#[test]
fn a_stale_append_does_not_truncate_the_log() {
    // The append with entry 2 is delayed and arrives after entry 3. It must not remove entry 3.
    let slow =
        |ms: u64| format!("{{\"link\":{{\"from\":\"S1\",\"to\":\"S2\",\"delay_ms\":{ms}}}}}");
    let actions = [
        (10, elect("S1")),
        (60, slow(150)),
        (65, acquire("A", "a")),
        (85, slow(10)),
        (130, acquire("B", "b")),
    ];
    let run = run_golden("stale-append", BASIC_RAFT_SETUP, &actions, 300);
    let writes = trace_lines(&run)
        .into_iter()
        .filter(|l| l["kind"] == "persist" && l["node"] == "S2");
    let from: Vec<u64> = writes.filter_map(|l| l["data"]["from"].as_u64()).collect();
    assert!(
        from.windows(2).all(|w| w[0] <= w[1]),
        "S2's log is never written backwards: {from:?}"
    );
}

#[test]
fn a_follower_is_caught_up_by_a_snapshot() {
    let setup = ",\"servers\":3,\"snapshot_every\":3";
    let actions = [
        (10, elect("S1")),
        (80, node_action("crash", "S3")),
        (90, acquire("A", "a")),
        (130, acquire("B", "b")),
        (180, acquire("C", "c")),
        (240, node_action("restart", "S3")),
    ];
    run_golden("snapshot", setup, &actions, 400);
}

#[test]
fn entries_of_an_isolated_leader_are_discarded() {
    let actions = [
        (10, elect("S1")),
        (70, partition(&["S1", "client_A", "client_B", "client_C"])),
        (80, acquire("A", "a")),
        (80, acquire("B", "b")),
        (80, acquire("C", "c")),
        (130, elect("S2")),
        (200, heal()),
    ];
    let run = run_golden("discarded", BASIC_RAFT_SETUP, &actions, 330);
    assert!(
        trace_lines(&run)
            .iter()
            .any(|l| l["data"]["dropped"].as_u64() == Some(3)),
        "three entries go"
    );
}

#[test]
fn a_duplicate_command_takes_effect_once() {
    let copy = "{\"message\":{\"from\":\"client_A\",\"to\":\"S1\",\"n\":1,\"duplicate\":true}}"
        .to_string();
    let late = "{\"message\":{\"from\":\"client_A\",\"to\":\"S1\",\"n\":1,\"deliver_in_ms\":90}}"
        .to_string();
    let actions = [
        (10, elect("S1")),
        (80, acquire("A", "a")),
        (81, copy),
        (82, late),
        (120, release("A", "a")),
    ];
    let run = run_golden("duplicate-command", ",\"servers\":3", &actions, 300);
    let granted = |l: &Value| {
        l["node"] == "S1"
            && l["kind"] == "deliver"
            && l["data"]["effects"][0]["result"] == "granted"
    };
    assert_eq!(trace_lines(&run).iter().filter(|l| granted(l)).count(), 1);
}

#[test]
fn an_upgrade_deadlock_aborts_the_younger() {
    let actions = [
        (10, elect("S1")),
        (80, acquire_shared("A", "a")),
        (130, acquire_shared("B", "a")),
        (180, acquire("A", "a")),
        (230, acquire("B", "a")),
        (300, release("A", "a")),
    ];
    let run = run_golden("upgrade", ",\"servers\":3", &actions, 400);
    let b = ("client_B".to_string(), "aborted".to_string());
    assert_eq!(results(&run).iter().filter(|r| **r == b).count(), 1);
}

#[test]
fn a_deadlock_through_queue_order_alone_is_found() {
    let actions = [
        (10, elect("S1")),
        (80, acquire_shared("A", "a")),
        (130, acquire("C", "b")),
        (180, acquire("B", "a")),
        (230, acquire_shared("C", "a")),
        (280, acquire("A", "b")),
        (350, release("C", "b")),
        (355, release("C", "a")),
        (450, release("A", "b")),
        (455, release("A", "a")),
    ];
    run_golden("queue-order", ",\"servers\":3", &actions, 550);
}

/// `n` clients each hold a lock and request the next client's. Exactly one is aborted; the others
/// finish.
fn assert_cycle_aborts_one(n: u8) {
    let client = |i: u8| char::from(b'A' + i % n).to_string();
    let mut actions = vec![(10, elect("S1"))];
    for i in 0..n {
        actions.push((100 + 30 * u64::from(i), acquire(&client(i), &client(i))));
    }
    for i in 0..n {
        actions.push((500 + 30 * u64::from(i), acquire(&client(i), &client(i + 1))));
        actions.push((510 + 30 * u64::from(i), release(&client(i), &client(i + 1))));
        actions.push((515 + 30 * u64::from(i), release(&client(i), &client(i))));
    }
    let run = play(&format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"raft-lock\",\"network\":{{\"delay_ms\":10}},\"setup\":{{\"servers\":3,\
         \"clients\":{n},\"election_ms\":[1000,1400]}},\"acts\":[{}],\"until_ms\":3000}}",
        timed_actions_json(&actions)
    ));
    assert_eq!(run.violations(), [], "{n}");
    let results = results(&run);
    let aborted: Vec<&String> = results
        .iter()
        .filter(|(_, r)| r == "aborted")
        .map(|(who, _)| who)
        .collect();
    assert_eq!(
        aborted,
        [&format!("client_{}", client(n - 1))],
        "the youngest of {n}, and nobody else"
    );
    let granted = results.iter().filter(|(_, r)| r == "granted").count();
    assert_eq!(
        granted,
        2 * usize::from(n) - 1,
        "all others get both of their locks"
    );
    assert_eq!(results.len(), 4 * usize::from(n), "every request ends");
}

#[test]
fn cycles_of_two_three_and_eight_abort_exactly_one_client() {
    [2, 3, 8].into_iter().for_each(assert_cycle_aborts_one);
}

#[test]
fn an_isolated_holder_drops_its_lock_before_it_is_granted_again() {
    let setup = ",\"servers\":3,\"clients\":2,\"lease_ms\":600";
    let actions = [
        (1, elect("S1")),
        (100, acquire("A", "a")),
        (200, acquire("B", "a")),
        (300, partition(&["client_A"])),
        (1_100, heal()),
    ];
    let run = run_golden("lease", setup, &actions, 1_500);
    assert!(run.violations().is_empty(), "{:?}", run.violations());
}

#[test]
fn a_lost_abort_notice_is_repeated_in_the_next_reply() {
    let setup = ",\"servers\":3,\"clients\":2,\"deadlock\":\"wound-wait\",\"lease_ms\":1200";
    let drop = r#"{"message":{"from":"S1","to":"client_B","n":2,"drop":true}}"#;
    let actions = [
        (1, elect("S1")),
        (100, acquire("A", "a")),
        (150, acquire("B", "b")),
        (200, acquire("A", "b")),
        (235, drop.into()),
    ];
    let run = run_golden("lost-abort-notice-repeated", setup, &actions, 600);
    assert!(run.violations().is_empty(), "{:?}", run.violations());
}

#[test]
fn a_lock_acquired_twice_needs_two_releases() {
    let setup = ",\"servers\":3,\"clients\":2,\"release\":\"one\"";
    let actions = [
        (1, elect("S1")),
        (100, acquire("A", "a")),
        (150, acquire("A", "a")),
        (200, acquire("B", "a")),
        (250, release("A", "a")),
        (300, release("A", "a")),
    ];
    let run = run_golden("re-entrant", setup, &actions, 400);
    assert!(run.violations().is_empty(), "{:?}", run.violations());
}
