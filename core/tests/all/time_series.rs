//! Checks delivery latency and hold-back time against values derived in the comments.

use crate::common::parse_scenario;
use lightcone_analysis::time_series::{Chart, charts, csv};
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::find;

fn run_lab(lab: &str, rest: &str) -> Run {
    run(parse_scenario(&format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"{lab}\",{rest}}}"
    )))
}

fn all_charts(run: &Run) -> Vec<Chart> {
    charts(run, run.scenario().until_us)
}

/// A chart line's values in time order, skipping gaps.
fn line_values(run: &Run, title: &str, line: &str) -> Vec<u64> {
    let charts = all_charts(run);
    let chart = charts
        .iter()
        .find(|c| c.title == title)
        .unwrap_or_else(|| panic!("there is a chart {title}"));
    let line = chart
        .lines
        .iter()
        .find(|l| l.name == line)
        .unwrap_or_else(|| panic!("it has a line {line}"));
    line.values.iter().copied().flatten().collect()
}

const LATENCY: &str = "From sending to delivery";
const HELD: &str = "Held back";
const WAITING: &str = "Waiting at one process";

#[test]
fn charts_and_csv_of_every_lab_that_delivers_have_latencies() {
    for lab in ["total-order", "causal-multicast", "causal-kv"] {
        for builtin in find(lab)
            .expect("the lab is registered")
            .spec()
            .scenarios
            .iter()
            .take(3)
        {
            let run = run(parse_scenario(&builtin.json()));
            assert!(
                !line_values(&run, LATENCY, "median").is_empty(),
                "{lab}/{}",
                builtin.id
            );
            assert!(
                !line_values(&run, HELD, "95 %").is_empty(),
                "{lab}/{}",
                builtin.id
            );
            let text = csv(&all_charts(&run), run.scenario().until_us);
            let column = text
                .lines()
                .next()
                .expect("a head")
                .split(',')
                .position(|h| h.starts_with(LATENCY));
            let column = column.expect("the CSV has the latency, too");
            let filled = text
                .lines()
                .skip(1)
                .filter(|l| l.split(',').nth(column).is_some_and(|v| !v.is_empty()));
            assert!(filled.count() > 0, "{lab}/{}", builtin.id);
        }
    }
}

/// Every delay is 10 ms. P1 sends at 5; P2 and P3 have it at 15 and acknowledge; everybody has the
/// last acknowledgement at 25 and delivers: 20 ms at all three, the sender included, which waits
/// like the others. P2 and P3 have held it for 10 ms.
#[test]
fn a_total_order_costs_two_delays_for_everybody() {
    let run = run_lab(
        "total-order",
        r#""network":{"delay_ms":10},"until_ms":60,"acts":[
        {"at_ms":5,"act":{"request":{"node":"P1","op":"multicast","args":{"payload":"m"}}}}]"#,
    );
    assert_eq!(
        run.metrics()
            .iter()
            .find(|(name, _)| *name == "deliveries")
            .map(|(_, n)| *n),
        Some(3)
    );
    assert_eq!(
        (
            line_values(&run, LATENCY, "median"),
            line_values(&run, LATENCY, "95 %")
        ),
        (vec![20_000], vec![20_000])
    );
    assert_eq!(
        (
            line_values(&run, HELD, "median"),
            line_values(&run, HELD, "95 %")
        ),
        (vec![10_000], vec![10_000])
    );
    let waiting = line_values(&run, WAITING, "most");
    // The message waits at its sender from 5 to 25 ms, and each of the 60 buckets is 1 ms long.
    assert!(waiting.len() > 26);
    assert!(
        (0..waiting.len()).all(|ms| waiting[ms] == u64::from((5..=25).contains(&ms))),
        "{waiting:?}"
    );
}

/// The link from P1 to P3 takes 90 ms, all others 15 ms. The question, sent at 10, reaches P2 at 25
/// (15 ms) and P3 at 100 (90 ms). The reply, sent at 40, reaches P1 and P3 at 55 (15 ms), but P3
/// holds it for 45 ms until 100 (60 ms). A sender's immediate delivery to itself is not counted.
#[test]
fn a_held_reply_counts_its_wait() {
    let run = run_lab(
        "causal-multicast",
        r#""network":{"delay_ms":15},"until_ms":150,"acts":[
        {"at_ms":5,"act":{"link":{"from":"P1","to":"P3","delay_ms":90}}},
        {"at_ms":10,"act":{"request":{"node":"P1","op":"multicast","args":{"payload":"question"}}}},
        {"at_ms":40,"act":{"request":{"node":"P2","op":"multicast","args":{"payload":"reply"}}}}]"#,
    );
    assert_eq!(
        line_values(&run, LATENCY, "median"),
        [15_000, 15_000, 60_000]
    );
    assert_eq!(line_values(&run, LATENCY, "95 %"), [15_000, 15_000, 90_000]);
    assert_eq!(line_values(&run, HELD, "median"), [0, 0, 0]);
    assert_eq!(line_values(&run, HELD, "95 %"), [0, 0, 45_000]);
}

/// The same triangle in the store. node1 applies client1's write of x at 15. It reaches node2 at 25
/// and node3, 90 ms away, at 105. client2 reads x at node2 and writes y, which is applied at 60. It
/// reaches node1 and node3 at 70, but node3 holds it for 35 ms until 105 (a latency of 45 ms).
const TRIANGLE_SCENARIO_PREFIX: &str = r#"
    "setup":{"wait_ms":500,"anti_entropy_ms":1000,"retry_ms":1000,"answer_ms":1000},
    "network":{"delay_ms":10},"acts":[
    {"at_ms":1,"act":{"link":{"from":"node1","to":"node3","delay_ms":90}}},
    {"at_ms":5,"act":{"request":{"node":"client1","op":"put","args":{"node":"node1","key":"x","value":1}}}},
    {"at_ms":30,"act":{"request":{"node":"client2","op":"get","args":{"node":"node2","key":"x"}}}},
    {"at_ms":50,"act":{"request":{"node":"client2","op":"put","args":{"node":"node2","key":"y","value":2}}}}"#;

#[test]
fn a_write_counts_from_its_own_node_to_each_peer() {
    let run = run_lab(
        "causal-kv",
        &format!("{TRIANGLE_SCENARIO_PREFIX}],\"until_ms\":150"),
    );
    assert_eq!(
        line_values(&run, LATENCY, "median"),
        [10_000, 10_000, 45_000]
    );
    assert_eq!(line_values(&run, LATENCY, "95 %"), [10_000, 10_000, 90_000]);
    assert_eq!(line_values(&run, HELD, "median"), [0, 0, 0]);
    assert_eq!(line_values(&run, HELD, "95 %"), [0, 0, 35_000]);
}

/// node3 crashes, losing the buffered y and missing x. Anti-entropy repairs both. Their latency
/// counts from the original writes, and the lost buffer entry no longer counts as waiting.
#[test]
fn anti_entropy_latency_counts_from_the_original_write() {
    let actions = r#",{"at_ms":80,"act":{"crash":{"node":"node3"}}},{"at_ms":120,"act":{"restart":{"node":"node3"}}}]"#;
    let run = run_lab(
        "causal-kv",
        &format!("{TRIANGLE_SCENARIO_PREFIX}{actions},\"until_ms\":4000"),
    );
    let at: Vec<u64> = run
        .trace()
        .ids()
        .map(|id| *run.trace().record(id))
        .filter(|r| r.kind.name() == "deliver" && run.names()[usize::from(r.node)] == "node3")
        .map(|r| r.at_us)
        .collect();
    let [x_us, y_us] = at[..] else {
        panic!("node3 applies x and y, not at {at:?}")
    };
    assert!(x_us > 120_000 && x_us == y_us, "one repair brings both");
    // With two samples in a bucket, the nearest-rank median is the smaller one.
    assert_eq!(
        line_values(&run, LATENCY, "median").last(),
        Some(&(y_us - 60_000))
    );
    assert_eq!(
        line_values(&run, LATENCY, "95 %").last(),
        Some(&(x_us - 15_000))
    );
    assert_eq!(line_values(&run, WAITING, "most").last(), Some(&0));
    assert!(
        line_values(&run, HELD, "95 %").iter().all(|&us| us == 0),
        "what was held is forgotten with the memory"
    );
}

/// Every delay is 10 ms. S1 is made to start an election at 10 and, without PreVote, is elected one
/// round trip later, at 30. Its no-op and each command take one round trip to commit.
#[test]
fn a_lab_with_samples_has_its_own_charts() {
    let run = run_lab(
        "raft-lock",
        r#""setup":{"servers":3,"prevote":false},"network":{"delay_ms":10},"until_ms":600,"acts":[
        {"at_ms":10,"act":{"timeout":{"node":"S1","timer":"election"}}},
        {"at_ms":100,"act":{"request":{"node":"client_A","op":"acquire","args":{"resource_id":"a"}}}}]"#,
    );
    assert_eq!(
        line_values(&run, "Without a leader until elected", "median"),
        [30_000]
    );
    assert_eq!(
        line_values(&run, "From append to commit", "95 %")[0],
        20_000
    );
    // The client's round trip plus one round trip among the servers.
    assert_eq!(
        line_values(&run, "From asking for a lock to the grant", "median"),
        [40_000]
    );
    let followed = line_values(&run, "Followed by a majority", "share");
    assert_eq!((followed[0], followed[20]), (0, 100));
    let none: Vec<Chart> = all_charts(&run)
        .into_iter()
        .filter(|c| c.title == "Deadlocks found")
        .collect();
    assert_eq!(none, [], "what has no samples is not drawn");
}

#[test]
fn the_majority_chart_falls_only_if_the_leader_is_gone() {
    let last = |until_ms: u32, actions: &str| {
        let run = run_lab(
            "raft-lock",
            &format!(r#""setup":{{"servers":2}},"until_ms":{until_ms},"acts":[{actions}]"#),
        );
        line_values(&run, "Followed by a majority", "share").pop()
    };
    for until_ms in [900, 1_000, 1_013, 2_345] {
        assert_eq!(last(until_ms, ""), Some(100), "{until_ms}");
    }
    assert_eq!(
        last(2_000, r#"{"at_ms":1000,"act":{"crash":{"node":"S1"}}}"#),
        Some(0)
    );
}

#[test]
fn no_chart_has_values_after_the_cursor() {
    for lab in lightcone_core::labs::LABS {
        let mut run = Run::new(parse_scenario(&lab.spec().scenarios[0].json()));
        run.seek_time(run.scenario().until_us / 2, u32::MAX);
        for chart in all_charts(&run) {
            let is_empty = chart
                .lines
                .iter()
                .all(|line| line.values[31..].iter().all(Option::is_none));
            assert!(is_empty, "{}: {}", lab.spec().id, chart.title);
        }
    }
}

/// c1 crashes at 900 while holding a lock, and its session expires about 900 ms later. Servers then
/// crash, restart and replay their logs. The leader is zk3.
#[test]
fn an_expiry_counts_once_whoever_applies_it_and_however_often() {
    let run = run_lab(
        "zk-lock",
        r#""setup":{"session_ms":900,"snapshot_every":0},"network":{"delay_ms":10},"until_ms":4500,"acts":[
        {"at_ms":500,"act":{"request":{"node":"c1","op":"lock"}}},
        {"at_ms":900,"act":{"crash":{"node":"c1"}}},
        {"at_ms":2200,"act":{"crash":{"node":"zk3"}}},
        {"at_ms":2600,"act":{"restart":{"node":"zk3"}}},
        {"at_ms":3200,"act":{"crash":{"node":"zk2"}}},
        {"at_ms":3300,"act":{"restart":{"node":"zk2"}}}]"#,
    );
    let applied = run
        .trace()
        .ids()
        .filter(|id| run.json_line(*id).contains("\"event\":\"expired\""))
        .count();
    assert!(applied > 3, "it is applied {applied} times");
    assert_eq!(
        run.metrics()
            .iter()
            .find(|(name, _)| *name == "session_expiries")
            .map(|(_, n)| *n),
        Some(1)
    );
    let values = line_values(&run, "Session expiries", "each");
    assert_eq!(values.iter().filter(|n| **n > 0).collect::<Vec<_>>(), [&1]);
}
