//! Dialogues of the ensemble: Zab, sessions, connections.

use super::helpers::{
    self, TranscriptScope, client_request, grants, heal, link, lock, metric, node_action,
    partition, results, run_golden, unlock,
};
use super::trace_lines;

#[test]
fn a_leader_is_elected_and_synchronises_its_followers() {
    run_golden(
        "election",
        TranscriptScope::Servers(0),
        "\"clients\":1",
        &[],
        300,
    );
}

#[test]
fn the_highest_zxid_beats_the_highest_server_id() {
    // zk3 was down when /b was created: zk2 has the higher zxid, and leads.
    let actions = [
        (500, node_action("crash", "zk3")),
        (2_600, client_request(1, "create", "\"path\":\"/b\"")),
        (3_000, node_action("crash", "zk2")),
        (3_100, node_action("restart", "zk3")),
        (3_100, node_action("restart", "zk2")),
    ];
    let run = run_golden(
        "knows-most",
        TranscriptScope::Servers(3_090),
        "\"clients\":1,\"snapshot_every\":0",
        &actions,
        3_700,
    );
    let leader_line = trace_lines(&run)
        .into_iter()
        .rfind(|l| l["data"]["role"] == "leading")
        .expect("somebody leads");
    assert_ne!(leader_line["node"], "zk3", "zk3 lacks /b");
    let applies_b = |l: &&serde_json::Value| l["node"] == "zk3" && l["data"]["txn"]["path"] == "/b";
    assert_eq!(
        trace_lines(&run).iter().filter(applies_b).count(),
        1,
        "zk3 gets it"
    );
}

#[test]
fn uncommitted_transactions_are_truncated() {
    // The leader zk3 is isolated with a proposal that no other server has. It drops the proposal
    // when it rejoins.
    let actions = [
        (500, partition(&["zk3", "c3"])),
        (520, client_request(3, "create", "\"path\":\"/lost\"")),
        (1_500, client_request(1, "create", "\"path\":\"/kept\"")),
        (2_000, heal()),
    ];
    let run = run_golden(
        "truncate",
        TranscriptScope::Servers(1_995),
        "\"snapshot_every\":0",
        &actions,
        2_500,
    );
    assert!(
        trace_lines(&run)
            .iter()
            .any(|l| l["data"].get("truncated_to").is_some()),
        "TRUNC"
    );
    assert_eq!(
        results(&run, "c3", "create"),
        ["ConnectionLoss"],
        "nobody was told that it exists"
    );
}

#[test]
fn a_follower_missing_compacted_entries_gets_a_snapshot() {
    let actions = [
        (450, node_action("crash", "zk1")),
        (500, client_request(2, "increment", "\"times\":3")),
        (2_400, node_action("restart", "zk1")),
    ];
    run_golden(
        "snapshot",
        TranscriptScope::Servers(2_390),
        "\"snapshot_every\":8",
        &actions,
        2_600,
    );
}

#[test]
fn a_lost_proposal_is_resent_on_a_later_tick() {
    let drop_action = "{\"message\":{\"from\":\"zk3\",\"to\":\"zk1\",\"n\":NN,\"drop\":true}}";
    // A first run finds the proposal's number on the link, which depends on earlier traffic.
    let actions = [(500, client_request(3, "create", "\"path\":\"/a\""))];
    let run = helpers::run_actions("", &actions, 700);
    let sent: Vec<serde_json::Value> = trace_lines(&run)
        .into_iter()
        .filter(|l| l["kind"] == "send" && l["node"] == "zk3")
        .flat_map(|l| l["messages"].as_array().cloned().unwrap_or_default())
        .filter(|m| m["to"] == "zk1")
        .collect();
    let n = 1 + sent
        .iter()
        .position(|m| m["label"] == "PROPOSAL 1:4")
        .expect("it was sent to zk1");
    let actions = [
        (500, client_request(3, "create", "\"path\":\"/a\"")),
        (511, drop_action.replace("NN", &n.to_string())),
    ];
    run_golden(
        "missed-proposal",
        TranscriptScope::Servers(499),
        "",
        &actions,
        800,
    );
}

#[test]
fn a_minority_refuses_writes() {
    let actions = [
        (500, partition(&["zk3", "c3"])),
        (510, client_request(3, "create", "\"path\":\"/a\"")),
        (1_200, client_request(1, "create", "\"path\":\"/b\"")),
    ];
    let run = run_golden("minority", TranscriptScope::Clients, "", &actions, 2_600);
    assert_eq!(results(&run, "c1", "create"), ["ok"]);
    assert_eq!(results(&run, "c3", "create"), ["ConnectionLoss"]);
}

#[test]
fn a_server_behind_the_client_refuses_it() {
    let actions = [
        (500, link("zk3", "zk1", true, 10)),
        (510, client_request(3, "create", "\"path\":\"/seen\"")),
        (600, link("c3", "zk3", true, 10)),
        (600, link("zk3", "c3", true, 10)),
    ];
    let run = run_golden(
        "behind",
        TranscriptScope::Clients,
        "\"session_ms\":900,\"tick_ms\":250",
        &actions,
        1_700,
    );
    assert!(
        trace_lines(&run)
            .iter()
            .any(|l| l["data"]["turned_away"] == "behind")
    );
}

#[test]
fn a_request_from_a_moved_session_is_refused() {
    // c1's create is delayed between zk1 and the leader. Meanwhile, c1 moves to zk2.
    let actions = [
        (500, link("zk1", "zk3", false, 900)),
        (505, client_request(1, "create", "\"path\":\"/late\"")),
        (520, link("c1", "zk1", true, 10)),
        (520, link("zk1", "c1", true, 10)),
        (530, link("zk1", "zk3", false, 10)),
    ];
    let run = run_golden(
        "moved-session-refused",
        TranscriptScope::Servers(499),
        "\"session_ms\":700,\"tick_ms\":250",
        &actions,
        1_500,
    );
    assert!(metric(&run, "requests_of_moved_sessions") > 0);
}

#[test]
fn a_session_resumes_on_another_server() {
    let actions = [
        (500, lock(1)),
        (800, node_action("crash", "zk1")),
        (2_000, unlock(1)),
    ];
    let run = run_golden(
        "reconnect",
        TranscriptScope::Clients,
        "\"session_ms\":1200",
        &actions,
        2_300,
    );
    assert_eq!(results(&run, "c1", "unlock"), ["released"]);
    assert_eq!(metric(&run, "session_expiries"), 0);
}

#[test]
fn a_node_that_is_not_ephemeral_survives_its_client() {
    let actions = [
        (500, client_request(1, "create", "\"path\":\"/stays\"")),
        (
            600,
            client_request(1, "create", "\"path\":\"/goes\",\"ephemeral\":true"),
        ),
        (700, node_action("crash", "c1")),
        (1_900, client_request(2, "stat", "\"path\":\"/stays\"")),
        (2_000, client_request(2, "stat", "\"path\":\"/goes\"")),
    ];
    let run = run_golden(
        "persistent",
        TranscriptScope::Clients,
        "\"session_ms\":900",
        &actions,
        2_100,
    );
    let czxid: Vec<bool> = trace_lines(&run)
        .into_iter()
        .filter(|l| l["kind"] == "reply" && l["data"]["op"] == "stat")
        .map(|l| l["data"]["czxid"].is_u64())
        .collect();
    assert_eq!(czxid, [true, false]);
}

#[test]
fn nodes_have_versions_and_watches_fire_once() {
    let actions = [
        (
            500,
            client_request(1, "create", "\"path\":\"/v\",\"data\":\"one\""),
        ),
        (
            600,
            client_request(2, "stat", "\"path\":\"/v\",\"watch\":true"),
        ),
        (
            700,
            client_request(
                1,
                "set",
                "\"path\":\"/v\",\"data\":\"two\",\"version\":\"0\"",
            ),
        ),
        (
            800,
            client_request(
                1,
                "set",
                "\"path\":\"/v\",\"data\":\"three\",\"version\":\"0\"",
            ),
        ),
        (
            900,
            client_request(1, "set", "\"path\":\"/v\",\"data\":\"four\""),
        ),
        (1_000, client_request(2, "get", "\"path\":\"/v\"")),
        (
            1_100,
            client_request(1, "delete", "\"path\":\"/v\",\"version\":\"1\""),
        ),
    ];
    let run = run_golden("versions", TranscriptScope::Clients, "", &actions, 1_300);
    assert_eq!(results(&run, "c1", "set"), ["ok", "BadVersion", "ok"]);
    assert_eq!(results(&run, "c1", "delete"), ["BadVersion"]);
    assert_eq!(
        metric(&run, "watch_notifications"),
        1,
        "the second change tells nobody"
    );
}

#[test]
fn closing_deletes_ephemeral_nodes_and_the_next_request_opens_a_session() {
    let actions = [
        (500, lock(1)),
        (700, lock(2)),
        (900, client_request(1, "close", "")),
        (1_200, lock(1)),
        (1_400, unlock(2)),
    ];
    let run = run_golden("close", TranscriptScope::Clients, "", &actions, 1_700);
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock", "c1 /lock"]);
}
