//! Tests that the lab avoids bugs reported against real lock recipes and client libraries. The
//! comments cite the reports. Bugs that a switch can reproduce also have a `broken-…` scenario.

use super::helpers::{
    TranscriptScope, client_request, grants, heal, link, lock, metric, node_action, partition,
    results, run_actions, run_golden, unlock,
};
use super::trace_lines;
use lightcone_engine::explore::run_and_settle;
use lightcone_test_support::{timed_actions_json, valid_scenario};

/// Runs the acts until the run settles and asserts that no rule is violated.
fn assert_no_violations(setup: &str, actions: &[(u64, String)], until_ms: u64) {
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"zk-lock\",\"network\":{{\"delay_ms\":10}},\"setup\":{{{setup}}},\
         \"acts\":[{}],\"until_ms\":{until_ms}}}",
        timed_actions_json(actions)
    );
    assert_eq!(
        run_and_settle(valid_scenario(super::parse, &text)).violations(),
        []
    );
}

/// samuel/go-zookeeper#229, zk-ruby/zk#54, CURATOR-45: a create succeeds but its reply is lost, so
/// the client queues a second node behind its first. Scenarios `connection-loss` and, without
/// guids, `broken-guid`.
#[test]
fn a_node_is_found_again_after_its_create_reply_is_lost() {
    let actions = [
        (500, lock(1)),
        (720, lock(2)),
        (830, lock(1)),
        (875, node_action("crash", "zk1")),
        (1_000, unlock(1)),
        (2_600, unlock(2)),
    ];
    let run = run_golden(
        "report-created-twice",
        TranscriptScope::Clients,
        "\"session_ms\":1500",
        &actions,
        3_000,
    );
    let nodes: Vec<String> = trace_lines(&run)
        .into_iter()
        .filter(|l| {
            l["node"] == "zk3"
                && l["data"]["txn"]["type"] == "create"
                && l["data"]["txn"]["content"] == "c1"
        })
        .map(|l| l["data"]["txn"]["path"].to_string())
        .collect();
    assert_eq!(
        nodes.len(),
        2,
        "one for each time that c1 wanted the lock: {nodes:?}"
    );
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock", "c1 /lock"]);
    assert_no_violations("\"session_ms\":1500", &actions, 3_000);
}

/// shayhatsor/zookeeper#26, python-zk/kazoo#490, apache/helix#44, CURATOR-527: the predecessor is
/// deleted between the listing and the watch, so the client waits forever. Scenario `broken-check`.
#[test]
fn a_predecessor_deleted_before_the_watch_is_noticed() {
    let actions = [(500, lock(1)), (700, lock(2)), (730, unlock(1))];
    let run = run_golden(
        "report-gone-before-watched",
        TranscriptScope::Clients,
        "",
        &actions,
        1_000,
    );
    assert!(
        trace_lines(&run)
            .iter()
            .any(|l| l["kind"] == "receive" && l["label"] == "not there"),
        "the watch comes too late"
    );
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock"]);
}

/// python-zk/kazoo#151: watches are lost with the connection although the session survives.
/// Scenario `broken-watches`.
#[test]
fn a_watch_fires_for_a_change_missed_while_reconnecting() {
    let actions = [
        (500, lock(3)),
        (700, lock(1)),
        (900, node_action("crash", "zk1")),
        (1_000, unlock(3)),
    ];
    let run = run_golden(
        "report-watch-reconnect",
        TranscriptScope::Clients,
        "\"session_ms\":1200",
        &actions,
        2_300,
    );
    assert_eq!(grants(&run), ["c3 /lock", "c1 /lock"]);
}

/// apache/zookeeper#413 (ZOOKEEPER-2931): the queue is sorted by full names, which start with the
/// session id, so two clients get the lock. Scenario `broken-sort`.
#[test]
fn the_queue_is_sorted_by_sequence_number_not_by_name() {
    let actions = [(500, lock(2)), (800, lock(1)), (1_000, unlock(2))];
    let run = run_actions("", &actions, 1_300);
    assert_eq!(grants(&run), ["c2 /lock", "c1 /lock"]);
    assert_eq!(metric(&run, "double_beliefs"), 0);
}

/// python-zk/kazoo#606 and #730, go-zookeeper/zk#65: the signed 32-bit sequence number overflows.
/// Here it does so only with the switch in scenario `broken-wrap`.
#[test]
fn a_lock_stays_fair_past_32_bit_sequence_numbers() {
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (1_000, lock(3)),
        (1_200, unlock(1)),
        (1_400, unlock(2)),
        (1_600, unlock(3)),
    ];
    let run = run_actions("\"first_sequence\":2147483646", &actions, 1_900);
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock", "c3 /lock"]);
}

/// python-zk/kazoo#649: a woken reader also waits for writers queued behind it, which causes a
/// deadlock.
#[test]
fn a_reader_does_not_wait_for_a_writer_behind_it() {
    let actions = [
        (500, lock(1)),
        (800, client_request(2, "lock", "\"mode\":\"shared\"")),
        (950, lock(3)),
        (1_100, unlock(1)),
        (1_300, unlock(2)),
    ];
    let run = run_golden(
        "report-reader-behind",
        TranscriptScope::Clients,
        "",
        &actions,
        1_500,
    );
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock", "c3 /lock"]);
}

/// python-zk/kazoo#309, samuel/go-zookeeper#64: unrelated children with dashes in their names are
/// mistaken for contenders, so no client gets the lock.
#[test]
fn unrelated_children_do_not_block_the_lock() {
    let actions = [
        (500, client_request(1, "create", "\"path\":\"/lock\"")),
        (
            600,
            client_request(1, "create", "\"path\":\"/lock/a-content\""),
        ),
        (
            700,
            client_request(1, "create", "\"path\":\"/lock/block-list\""),
        ),
        (800, lock(2)),
    ];
    let run = run_golden(
        "report-siblings",
        TranscriptScope::Clients,
        "",
        &actions,
        1_000,
    );
    assert_eq!(grants(&run), ["c2 /lock"]);
}

/// zk-ruby/zk#49, micro-fan/aiozk#34: a client that times out leaves its node behind, which blocks
/// the lock.
#[test]
fn a_timed_out_request_leaves_no_node() {
    let actions = [
        (500, lock(1)),
        (800, client_request(2, "lock", "\"timeout_ms\":200")),
        (900, lock(3)),
        (1_200, unlock(1)),
    ];
    let run = run_golden(
        "report-timeout",
        TranscriptScope::Clients,
        "",
        &actions,
        1_500,
    );
    assert_eq!(results(&run, "c2", "lock"), ["timeout"]);
    assert_eq!(grants(&run), ["c1 /lock", "c3 /lock"]);
}

/// The timeout runs on the client, so it fires even if no server is reachable.
#[test]
fn an_isolated_clients_request_times_out_on_time() {
    let actions = [
        (500, lock(1)),
        (800, client_request(2, "lock", "\"timeout_ms\":300")),
        (900, partition(&["c2"])),
        (1_800, heal()),
    ];
    let run = run_actions("", &actions, 2_500);
    let reply = trace_lines(&run)
        .into_iter()
        .find(|l| l["kind"] == "reply" && l["node"] == "c2")
        .expect("an answer");
    assert_eq!(
        (reply["at_us"].as_u64(), &reply["data"]["result"]),
        (Some(1_100_000), &"timeout".into())
    );
    assert_no_violations("", &actions, 2_500);
}

/// Each rejected client takes a new token, which fences out the other. Without backoff, they would
/// livelock.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn clients_using_different_locks_for_one_file_both_finish() {
    let increment = |client: u64, path: &str| {
        client_request(
            client,
            "increment",
            &format!("\"path\":\"{path}\",\"times\":3"),
        )
    };
    let actions = [(600, increment(1, "/a")), (770, increment(2, "/b"))];
    let run = run_actions("\"work_ms\":300", &actions, 120_000);
    assert_eq!(
        [
            results(&run, "c1", "increment"),
            results(&run, "c2", "increment")
        ],
        [["ok"], ["ok"]]
    );
    assert!(metric(&run, "accesses_rejected") > 2);
}

/// A job reuses the client's pending lock request instead of queueing behind it.
#[test]
fn a_job_reuses_a_pending_lock_request() {
    let run = run_actions(
        "",
        &[(500, lock(1)), (501, client_request(1, "increment", ""))],
        2_000,
    );
    assert_eq!(results(&run, "c1", "increment"), ["ok"]);
    assert_eq!(grants(&run), ["c1 /lock"]);
}

/// CURATOR-604 (apache/curator#1121): a client adopts a node from its previous session, and loses
/// the lock when that node is deleted.
#[test]
fn a_client_does_not_adopt_a_node_from_its_old_session() {
    // c1's session expires on its own clock before the leader ends it.
    let setup = "\"session_ms\":900,\"local_expiry\":true";
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (850, link("zk1", "c1", true, 10)),
        (850, link("zk2", "c1", true, 10)),
        (850, link("zk3", "c1", true, 10)),
        (1_700, lock(1)),
        (1_750, heal()),
        (1_760, link("zk1", "c1", false, 10)),
        (1_760, link("zk2", "c1", false, 10)),
        (1_760, link("zk3", "c1", false, 10)),
    ];
    let run = run_golden(
        "report-old-node",
        TranscriptScope::Clients,
        setup,
        &actions,
        3_000,
    );
    assert_eq!(
        grants(&run),
        ["c1 /lock", "c2 /lock"],
        "c1 is behind c2 now"
    );
}

/// CURATOR-678 (apache/curator#1193): the connection drops during a release, and the client never
/// deletes its node.
#[test]
fn an_unanswered_delete_is_resent() {
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (950, node_action("crash", "zk1")),
        (960, unlock(1)),
    ];
    let run = run_golden(
        "report-delete-lost",
        TranscriptScope::Clients,
        "\"session_ms\":1500",
        &actions,
        2_600,
    );
    assert_eq!(results(&run, "c1", "unlock"), ["released"]);
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock"]);
}

/// twitter-archive/commons#20: a waiter's session expires and its node is deleted, but it is never
/// notified.
#[test]
fn a_waiter_requeues_after_its_session_expires() {
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (900, partition(&["c2"])),
        (2_200, heal()),
        (2_900, unlock(1)),
    ];
    let run = run_golden(
        "report-waiter-expires",
        TranscriptScope::Clients,
        "\"session_ms\":900",
        &actions,
        3_200,
    );
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock"]);
}

/// python-zk/kazoo#412: a holder crashes while releasing the lock, and all other clients wait
/// forever.
#[test]
fn a_crash_during_release_does_not_block_the_lock() {
    let delete = "{\"message\":{\"from\":\"c1\",\"to\":\"zk1\",\"n\":NN,\"drop\":true}}";
    let actions = [(500, lock(1)), (800, lock(2)), (900, unlock(1))];
    let run = run_actions("\"session_ms\":900", &actions, 1_000);
    let sent: Vec<serde_json::Value> = trace_lines(&run)
        .into_iter()
        .filter(|l| l["kind"] == "send" && l["node"] == "c1")
        .flat_map(|l| l["messages"].as_array().cloned().unwrap_or_default())
        .filter(|m| m["to"] == "zk1")
        .collect();
    let is_delete = |m: &serde_json::Value| {
        m["label"]
            .as_str()
            .is_some_and(|label| label.starts_with("delete"))
    };
    let n = 1 + sent.iter().position(is_delete).expect("c1 unlocks");
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (900, unlock(1)),
        (901, delete.replace("NN", &n.to_string())),
        (902, node_action("crash", "c1")),
    ];
    let run = run_golden(
        "report-crash-at-release",
        TranscriptScope::Clients,
        "\"session_ms\":900",
        &actions,
        2_300,
    );
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock"]);
}

/// apache/accumulo#6197, toenuff/PSHZookeeper#2: a process restarts before its old session expires,
/// so its new node queues behind its old one.
#[test]
fn a_restarted_client_waits_until_its_old_session_expires() {
    let actions = [
        (500, lock(1)),
        (800, node_action("crash", "c1")),
        (900, node_action("restart", "c1")),
        (1_000, lock(1)),
    ];
    let run = run_golden(
        "report-restart",
        TranscriptScope::Clients,
        "\"session_ms\":900",
        &actions,
        2_300,
    );
    assert_eq!(grants(&run), ["c1 /lock", "c1 /lock"]);
    assert_eq!(metric(&run, "session_expiries"), 1);
}

/// CURATOR-206 (apache/curator#727): a partition outlasts the session, and two clients think they
/// hold the lock. This is unavoidable, but fencing protects the file. Scenarios `two-believe` and
/// `sleeper`.
#[test]
fn fencing_admits_only_one_of_two_presumed_holders() {
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (900, partition(&["c1"])),
        (2_000, client_request(2, "append", "\"text\":\"c2\"")),
        (2_300, client_request(1, "append", "\"text\":\"c1\"")),
        (2_310, heal()),
    ];
    let run = run_golden(
        "report-two-believe",
        TranscriptScope::Clients,
        "\"session_ms\":900",
        &actions,
        2_900,
    );
    assert!(metric(&run, "double_belief_us") > 300_000);
    assert_eq!(metric(&run, "accesses_rejected"), 1);
    assert_eq!(run.violations(), []);
}

/// docker/libkv#156, twitter-archive/commons#5, python-zk/kazoo#2: a holder is never notified that
/// its session has expired. Scenario `broken-deaf`.
#[test]
fn a_holder_is_told_that_its_lock_is_lost() {
    let actions = [(500, lock(1)), (900, partition(&["c1"])), (2_200, heal())];
    let run = run_actions("\"session_ms\":900", &actions, 2_800);
    let lost = trace_lines(&run)
        .into_iter()
        .find(|l| l["data"]["lock"] == "lost")
        .expect("the client learns that it lost the lock");
    assert_eq!(
        (&lost["node"], &lost["data"]["path"]),
        (&"c1".into(), &"/lock".into())
    );
}
