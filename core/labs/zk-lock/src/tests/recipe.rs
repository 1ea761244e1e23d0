//! Golden tests of the lock recipe and the file, based on the lock tests of the Python client
//! kazoo.

use super::helpers::{
    TranscriptScope, client_request, grants, link, lock, metric, node_action, partition, results,
    run_golden, unlock,
};
use super::trace_lines;

#[test]
fn five_contenders_get_the_lock_in_request_order() {
    let mut actions = vec![];
    for i in 1..=5 {
        actions.push((500 + 150 * (i - 1), lock(i)));
        actions.push((1_400 + 200 * (i - 1), unlock(i)));
    }
    let run = run_golden(
        "five-contenders",
        TranscriptScope::Clients,
        "\"clients\":5",
        &actions,
        2_400,
    );
    assert_eq!(
        grants(&run),
        ["c1 /lock", "c2 /lock", "c3 /lock", "c4 /lock", "c5 /lock"]
    );
}

#[test]
fn the_lock_is_not_re_entrant() {
    let actions = [
        (500, lock(1)),
        (800, lock(1)),
        (1_000, unlock(1)),
        (1_200, unlock(1)),
    ];
    let run = run_golden(
        "not-re-entrant",
        TranscriptScope::Clients,
        "",
        &actions,
        1_400,
    );
    assert_eq!(
        grants(&run),
        ["c1 /lock", "c1 /lock"],
        "the second only after the first was given back"
    );
}

#[test]
fn a_non_blocking_request_for_a_held_lock_is_refused() {
    let actions = [
        (500, lock(1)),
        (800, client_request(2, "lock", "\"blocking\":false")),
        (1_000, unlock(1)),
        (1_100, client_request(2, "lock", "\"blocking\":false")),
    ];
    let run = run_golden("refused", TranscriptScope::Clients, "", &actions, 1_400);
    assert_eq!(results(&run, "c2", "lock"), ["refused", "granted"]);
}

#[test]
fn a_cancelled_request_leaves_no_node() {
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (900, lock(3)),
        (1_000, client_request(2, "cancel", "")),
        (1_200, unlock(1)),
    ];
    let run = run_golden("cancel", TranscriptScope::Clients, "", &actions, 1_500);
    assert_eq!(results(&run, "c2", "lock"), ["cancelled"]);
    assert_eq!(grants(&run), ["c1 /lock", "c3 /lock"]);
}

#[test]
fn a_holder_whose_session_expires_passes_the_lock_on() {
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (900, partition(&["c1"])),
        (2_200, "{\"heal\":{}}".into()),
    ];
    let run = run_golden(
        "expiry",
        TranscriptScope::Clients,
        "\"session_ms\":900",
        &actions,
        2_700,
    );
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock"]);
    assert_eq!(metric(&run, "session_expiries"), 1);
    assert!(
        metric(&run, "double_belief_us") > 0,
        "c1 cannot know, and learns of it when it is back"
    );
}

#[test]
fn readers_share_and_a_writer_waits_for_all_of_them() {
    let lock_shared = |client| client_request(client, "lock", "\"mode\":\"shared\"");
    let actions = [
        (500, lock_shared(1)),
        (700, lock_shared(2)),
        (800, lock(3)),
        (900, lock_shared(4)),
        (1_100, unlock(1)),
        (1_200, unlock(2)),
        (1_400, unlock(3)),
    ];
    let run = run_golden(
        "readers-writer",
        TranscriptScope::Clients,
        "\"clients\":4",
        &actions,
        1_600,
    );
    assert_eq!(
        grants(&run),
        ["c1 /lock", "c2 /lock", "c3 /lock", "c4 /lock"],
        "who came before the writer goes first"
    );
}

#[test]
fn an_increment_is_lock_read_write_unlock() {
    run_golden(
        "increment",
        TranscriptScope::Clients,
        "",
        &[(500, client_request(1, "increment", "\"times\":2"))],
        1_100,
    );
}

#[test]
fn a_paused_holders_late_write_is_rejected() {
    let actions = [
        (500, client_request(1, "increment", "")),
        (780, node_action("pause", "c1")),
        (800, client_request(2, "increment", "")),
        (2_400, node_action("resume", "c1")),
    ];
    let run = run_golden(
        "sleeper",
        TranscriptScope::Clients,
        "\"session_ms\":1000,\"work_ms\":200",
        &actions,
        3_000,
    );
    assert_eq!(metric(&run, "accesses_rejected"), 1);
    assert_eq!(
        results(&run, "c1", "increment"),
        ["ok"],
        "with a new lock it counts once more"
    );
    let last = trace_lines(&run)
        .into_iter()
        .rfind(|l| l["data"].get("access").is_some())
        .expect("an access");
    assert_eq!(last["data"]["value"], 2);
}

#[test]
fn a_duplicate_access_takes_effect_once() {
    let copy =
        "{\"message\":{\"from\":\"c1\",\"to\":\"file\",\"n\":1,\"duplicate\":true}}".to_string();
    let actions = [
        (500, client_request(1, "append", "\"text\":\"once\"")),
        (721, copy),
    ];
    let run = run_golden(
        "duplicate-access",
        TranscriptScope::Clients,
        "",
        &actions,
        900,
    );
    let accesses = trace_lines(&run)
        .into_iter()
        .filter(|l| l["data"].get("access").is_some())
        .count();
    assert_eq!(accesses, 1);
    let copies = trace_lines(&run)
        .into_iter()
        .filter(|l| l["kind"] == "receive" && l["node"] == "file")
        .count();
    assert_eq!(copies, 2, "it did come twice");
}

#[test]
fn a_fenced_out_reader_succeeds_with_a_new_token() {
    // The second reader reads first, so its higher token fences out the first. That is the cost of
    // a single fence.
    let actions = [
        (500, client_request(1, "lock", "\"mode\":\"shared\"")),
        (700, client_request(2, "lock", "\"mode\":\"shared\"")),
        (900, client_request(2, "read", "")),
        (1_000, client_request(1, "read", "")),
        (1_100, unlock(1)),
        (1_200, client_request(1, "read", "")),
    ];
    let run = run_golden(
        "overtaken-reader",
        TranscriptScope::Clients,
        "",
        &actions,
        1_500,
    );
    assert_eq!(results(&run, "c1", "read"), ["rejected", "ok"]);
}

#[test]
fn a_late_append_is_accepted_before_the_next_holders_first_access() {
    let actions = [
        (500, lock(1)),
        (800, lock(2)),
        (900, link("c1", "file", false, 1_200)),
        (910, client_request(1, "append", "\"text\":\"late\"")),
        (940, partition(&["c1", "file"])),
        (2_500, client_request(2, "append", "\"text\":\"next\"")),
    ];
    let run = run_golden(
        "late-append",
        TranscriptScope::Clients,
        "\"session_ms\":900",
        &actions,
        2_450,
    );
    assert_eq!(metric(&run, "late_accesses_accepted"), 1);
    assert_eq!(run.violations(), []);
}
