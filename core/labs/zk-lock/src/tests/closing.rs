//! Closing a client, in every state and with every kind of request pending.

use super::helpers::{
    client_request, grants, link, lock, node_action, results, run_actions, unlock,
};
use super::{labels, trace_lines};
use lightcone_engine::Run;

fn close(client: u64) -> String {
    client_request(client, "close", "")
}

fn violated_rules(mut run: Run) -> Vec<&'static str> {
    run.settle();
    run.violations()
        .iter()
        .map(|violation| violation.rule)
        .collect()
}

/// Asserts that c2 answered every request once, got no lock after it was closed, and opened no
/// second session.
fn assert_closed(run: &Run, case: &str) {
    let client_lines: Vec<_> = trace_lines(run)
        .into_iter()
        .filter(|line| line["node"] == "c2")
        .collect();
    for request in client_lines.iter().filter(|line| line["kind"] == "request") {
        let replies = client_lines
            .iter()
            .filter(|line| line["kind"] == "reply" && line["data"]["request"] == request["id"]);
        assert_eq!(replies.count(), 1, "{case}: {request}");
    }
    let mut after = client_lines
        .iter()
        .skip_while(|line| line["data"]["op"] != "close");
    assert!(
        after.all(|line| line["data"]["lock"] != "granted"),
        "{case}"
    );
    let ended = client_lines
        .iter()
        .position(|line| line["data"]["connection"] == "closed")
        .expect(case);
    assert!(
        client_lines[ended..]
            .iter()
            .all(|line| line["kind"] != "send"),
        "{case}"
    );
    assert_eq!(run.violations(), [], "{case}");
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn closing_ends_every_kind_of_request_at_every_stage() {
    let requests = [
        ("lock", ""),
        ("lock", r#""mode":"shared","timeout_ms":100"#),
        ("lock", r#""blocking":false"#),
        ("increment", r#""times":2"#),
        ("append", ""),
        ("read", ""),
        ("create", ""),
    ];
    for (op, args) in requests {
        for at_ms in (700..1_050).step_by(19) {
            let request = (700, client_request(2, op, args));
            let actions = [
                (500, lock(1)),
                request.clone(),
                request,
                (800, unlock(1)),
                (at_ms, close(2)),
            ];
            assert_closed(
                &run_actions("", &actions, 1_400),
                &format!("{op} {args}, closed at {at_ms} ms"),
            );
        }
    }
}

#[test]
fn closing_works_in_every_state_of_the_connection() {
    let cases = [
        (
            "before the first session",
            vec![(1, lock(2)), (2, close(2))],
        ),
        (
            "twice at once",
            vec![(500, close(2)), (500, lock(2)), (500, close(2))],
        ),
        (
            "already closed",
            vec![
                (500, close(2)),
                (700, close(2)),
                (800, unlock(2)),
                (900, client_request(2, "cancel", "")),
            ],
        ),
        (
            "server down",
            vec![
                (500, node_action("crash", "zk2")),
                (510, lock(2)),
                (520, close(2)),
            ],
        ),
        (
            "answer lost",
            vec![(500, link("zk2", "c2", true, 10)), (510, close(2))],
        ),
        (
            "file down",
            vec![
                (500, node_action("crash", "file")),
                (500, client_request(2, "append", "")),
                (900, close(2)),
            ],
        ),
        (
            "cancelling",
            vec![
                (500, lock(2)),
                (600, client_request(2, "cancel", "")),
                (600, close(2)),
            ],
        ),
        (
            "expired",
            vec![
                (500, node_action("pause", "c2")),
                (1_800, node_action("resume", "c2")),
                (1_800, client_request(2, "create", "")),
                (1_800, lock(2)),
                (1_800, close(2)),
            ],
        ),
    ];
    for (case, actions) in cases {
        assert_closed(&run_actions(r#""session_ms":900"#, &actions, 3_000), case);
    }
}

#[test]
fn earlier_requests_fail_and_later_ones_get_a_new_session() {
    let append = || (900, client_request(2, "append", ""));
    let actions = [
        (500, lock(1)),
        (700, lock(2)),
        append(),
        (900, close(2)),
        (900, lock(2)),
        append(),
        (1_000, unlock(1)),
    ];
    let run = run_actions("", &actions, 1_500);
    assert_eq!(results(&run, "c2", "lock"), ["closed", "granted"]);
    assert_eq!(results(&run, "c2", "append"), ["closed", "ok"]);
    assert!(labels(&run, "c2", "receive").contains(&"session closed".into()));
    assert!(
        trace_lines(&run)
            .iter()
            .all(|line| !line["label"].to_string().contains("expired"))
    );
    assert_eq!(violated_rules(run), [""; 0]);
}

#[test]
fn cancelling_a_non_blocking_request_is_always_answered() {
    for at_ms in (700..800).step_by(10) {
        let actions = [
            (500, lock(1)),
            (700, client_request(2, "lock", r#""blocking":false"#)),
            (at_ms, client_request(2, "cancel", "")),
        ];
        assert_eq!(
            results(&run_actions("", &actions, 1_000), "c2", "cancel").len(),
            1,
            "at {at_ms} ms"
        );
    }
}

#[test]
fn a_lock_unknown_to_its_holder_violates_a_rule() {
    let actions = [
        (500, lock(1)),
        (700, lock(2)),
        (900, close(2)),
        (1_200, unlock(1)),
    ];
    let run = run_actions(r#""broken":["close-keeps-waiting"]"#, &actions, 1_500);
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock"]);
    assert_eq!(violated_rules(run), ["no-orphan-lock"]);

    let no_guid = crate::spec::SPEC
        .scenario("broken-guid")
        .expect("a built-in scenario");
    assert!(violated_rules(super::play(&no_guid.json())).contains(&"no-orphan-lock"));

    let by_hand = client_request(
        1,
        "create",
        r#""path":"/lock-","ephemeral":true,"sequential":true"#,
    );
    assert_eq!(
        violated_rules(run_actions("", &[(500, by_hand)], 700)),
        [""; 0]
    );
}
