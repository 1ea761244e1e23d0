//! Closing a client, in every state and with every kind of request pending.

use super::dialogue::{act, ask, grants, link, lock, on, results, unlock};
use super::{labels, lines};
use lightcone_engine::Run;

fn close(client: u64) -> String {
    ask(client, "close", "")
}

fn violated(mut run: Run) -> Vec<&'static str> {
    run.settle();
    run.violations().iter().map(|violation| violation.rule).collect()
}

/// Asserts that c2 answered every request once, got no lock after it was closed, and opened no second session.
fn assert_closed(run: &Run, case: &str) {
    let own: Vec<_> = lines(run).into_iter().filter(|line| line["node"] == "c2").collect();
    for request in own.iter().filter(|line| line["kind"] == "request") {
        let replies = own.iter().filter(|line| line["kind"] == "reply" && line["data"]["request"] == request["id"]);
        assert_eq!(replies.count(), 1, "{case}: {request}");
    }
    let mut after = own.iter().skip_while(|line| line["data"]["op"] != "close");
    assert!(after.all(|line| line["data"]["lock"] != "granted"), "{case}");
    let ended = own.iter().position(|line| line["data"]["connection"] == "closed").expect(case);
    assert!(own[ended..].iter().all(|line| line["kind"] != "send"), "{case}");
    assert_eq!(run.violations(), [], "{case}");
}

#[test]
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
            let request = (700, ask(2, op, args));
            let acts = [(500, lock(1)), request.clone(), request, (800, unlock(1)), (at_ms, close(2))];
            assert_closed(&act("", &acts, 1_400), &format!("{op} {args}, closed at {at_ms} ms"));
        }
    }
}

#[test]
fn closing_works_in_every_state_of_the_connection() {
    let cases = [
        ("before the first session", vec![(1, lock(2)), (2, close(2))]),
        ("twice at once", vec![(500, close(2)), (500, lock(2)), (500, close(2))]),
        ("already closed", vec![(500, close(2)), (700, close(2)), (800, unlock(2)), (900, ask(2, "cancel", ""))]),
        ("server down", vec![(500, on("crash", "zk2")), (510, lock(2)), (520, close(2))]),
        ("answer lost", vec![(500, link("zk2", "c2", true, 10)), (510, close(2))]),
        ("file down", vec![(500, on("crash", "file")), (500, ask(2, "append", "")), (900, close(2))]),
        ("cancelling", vec![(500, lock(2)), (600, ask(2, "cancel", "")), (600, close(2))]),
        (
            "expired",
            vec![
                (500, on("pause", "c2")),
                (1_800, on("resume", "c2")),
                (1_800, ask(2, "create", "")),
                (1_800, lock(2)),
                (1_800, close(2)),
            ],
        ),
    ];
    for (case, acts) in cases {
        assert_closed(&act(r#""session_ms":900"#, &acts, 3_000), case);
    }
}

#[test]
fn earlier_requests_fail_and_later_ones_get_a_new_session() {
    let append = || (900, ask(2, "append", ""));
    let acts =
        [(500, lock(1)), (700, lock(2)), append(), (900, close(2)), (900, lock(2)), append(), (1_000, unlock(1))];
    let run = act("", &acts, 1_500);
    assert_eq!(results(&run, "c2", "lock"), ["closed", "granted"]);
    assert_eq!(results(&run, "c2", "append"), ["closed", "ok"]);
    assert!(labels(&run, "c2", "receive").contains(&"session closed".into()));
    assert!(lines(&run).iter().all(|line| !line["label"].to_string().contains("expired")));
    assert_eq!(violated(run), [""; 0]);
}

#[test]
fn cancelling_a_non_blocking_request_is_always_answered() {
    for at_ms in (700..800).step_by(10) {
        let acts = [(500, lock(1)), (700, ask(2, "lock", r#""blocking":false"#)), (at_ms, ask(2, "cancel", ""))];
        assert_eq!(results(&act("", &acts, 1_000), "c2", "cancel").len(), 1, "at {at_ms} ms");
    }
}

#[test]
fn a_lock_that_its_holder_does_not_know_about_violates_a_rule() {
    let acts = [(500, lock(1)), (700, lock(2)), (900, close(2)), (1_200, unlock(1))];
    let run = act(r#""broken":["close-keeps-waiting"]"#, &acts, 1_500);
    assert_eq!(grants(&run), ["c1 /lock", "c2 /lock"]);
    assert_eq!(violated(run), ["no-orphan-lock"]);

    let no_guid = super::super::SPEC.scenario("broken-guid").expect("a built-in scenario");
    assert!(violated(super::play(&no_guid.json())).contains(&"no-orphan-lock"));

    let by_hand = ask(1, "create", r#""path":"/lock-","ephemeral":true,"sequential":true"#);
    assert_eq!(violated(act("", &[(500, by_hand)], 700)), [""; 0]);
}
