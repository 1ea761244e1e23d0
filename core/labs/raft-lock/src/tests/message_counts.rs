//! Message counts with three servers, no faults, no PreVote and a heartbeat every 50 ms. Only
//! requests between servers are counted.

use super::{play, trace_lines};
use lightcone_engine::Run;

fn run_scenario(actions: &str, until_ms: u64) -> Run {
    play(&format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"raft-lock\",\"seed\":3,\"setup\":{{\"servers\":3,\"clients\":11,\
         \"prevote\":false,\"heartbeat_ms\":50}},\"acts\":[{actions}],\"until_ms\":{until_ms}}}"
    ))
}

/// Counts the requests between servers in `from_us..until_us`.
fn count_requests(run: &Run, from_us: u64, until_us: u64) -> usize {
    let lines = trace_lines(run);
    let within = |line: &&serde_json::Value| {
        (from_us..until_us).contains(&line["at_us"].as_u64().expect("the field is a number"))
    };
    let sends = lines.iter().filter(within).filter(|l| l["kind"] == "send");
    let messages = sends.flat_map(|l| l["messages"].as_array().expect("messages"));
    let is_server_request = |m: &&serde_json::Value| {
        let data = &m["data"];
        let server = m["to"].as_str().is_some_and(|to| to.starts_with('S'));
        server && (data.get("last_log_index").is_some() || data.get("prev_log_index").is_some())
    };
    messages.filter(is_server_request).count()
}

fn last_match_us(run: &Run, predicate: impl Fn(&serde_json::Value) -> bool) -> u64 {
    trace_lines(run)
        .iter()
        .rfind(|l| predicate(l))
        .expect("it happens")["at_us"]
        .as_u64()
        .expect("the field is a number")
}

#[test]
fn electing_a_leader_takes_at_most_30_requests() {
    let run = run_scenario("", 1_000);
    let elected_us = last_match_us(&run, |l| l["data"]["role"] == "leader");
    let count = count_requests(&run, 0, elected_us + 1);
    println!("electing a leader: {count} requests");
    assert!((2..=30).contains(&count), "{count}");
}

#[test]
fn eleven_commands_take_at_most_42_requests() {
    let actions: Vec<String> = (0..11)
        .map(|i| {
            let client = char::from(b'A' + i);
            format!(
                "{{\"at_ms\":1000,\"act\":{{\"request\":{{\"node\":\"client_{client}\",\"op\":\"acquire\",\
                 \"args\":{{\"resource_id\":\"r{i}\"}}}}}}}}"
            )
        })
        .collect();
    let run = run_scenario(&actions.join(","), 2_000);
    let replies = trace_lines(&run)
        .iter()
        .filter(|l| l["kind"] == "reply")
        .count();
    assert_eq!(replies, 11, "all are answered");
    let done_us = last_match_us(&run, |l| l["kind"] == "reply");
    let count = count_requests(&run, 1_000_000, done_us + 1);
    println!("eleven commands: {count} requests");
    assert!(count <= 42, "{count}");
}

#[test]
fn an_idle_second_takes_at_most_60_requests() {
    let run = run_scenario("", 3_000);
    let count = count_requests(&run, 1_500_000, 2_500_000);
    println!("an idle second: {count} requests");
    assert!((20..=60).contains(&count), "{count}");
}

#[test]
fn a_server_that_is_down_gets_few_entries_again_and_catches_up_later() {
    let actions = r#"{"at_ms":0,"act":{"crash":{"node":"S3"}}},
        {"at_ms":500,"act":{"workload":{"nodes":["client_A"],"op":"work","count":60,"every_ms":80}}},
        {"at_ms":6000,"act":{"restart":{"node":"S3"}}}"#;
    let lines = trace_lines(&run_scenario(actions, 7_000));
    let messages = lines
        .iter()
        .filter_map(|line| line["messages"].as_array())
        .flatten();
    let appends = messages.filter(|message| message["to"] == "S3");
    let lengths = appends.filter_map(|message| Some(message["data"]["entries"].as_array()?.len()));
    assert_eq!(lengths.max(), Some(64));

    let applied_by = |server: &str| {
        let own = lines.iter().filter(|line| line["node"] == server);
        own.filter(|line| line["kind"] == "deliver").count()
    };
    assert!(applied_by("S1") > 100);
    assert_eq!(applied_by("S3"), applied_by("S1"));
}
