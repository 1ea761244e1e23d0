//! `lightcone history`, and `run --history` before it.

use crate::common::{lightcone, stderr, stdout, temp_file};

/// The history of a built-in scenario.
fn write_history_file(scenario: &str) -> String {
    let path = temp_file(&format!("{}.jsonl", scenario.replace('/', "-")), "");
    // Ignore the exit status, which is 1 if the scenario violates a rule.
    lightcone(&["run", scenario, "--history", &path]);
    path
}

#[test]
fn the_first_line_and_the_exit_status_give_the_verdict() {
    let good = temp_file(
        "good.edn",
        "[{:process 0, :type :invoke, :f :write, :value 1}\n {:process 0, :type :ok, :f :write, :value 1}]\n",
    );
    let output = lightcone(&["history", &good, "--model", "register"]);
    assert_eq!(
        (stdout(&output).as_str(), output.status.code()),
        ("linearizable\n", Some(0))
    );
    let bad = temp_file(
        "bad.log",
        "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n\
         INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t2\n",
    );
    let output = lightcone(&["history", &bad, "--model", "cas-register"]);
    let text = stdout(&output);
    assert_eq!(
        (text.lines().next(), output.status.code()),
        (Some("not linearizable"), Some(1))
    );
    assert!(
        text.contains("longest linearizable prefix: 1 of 2 operations"),
        "{text}"
    );
    assert!(
        text.contains("cannot be placed: read → 2, by 0 (called on line 3, returned on line 4)"),
        "{text}"
    );
}

#[test]
fn histories_of_the_labs_get_the_expected_verdicts() {
    for (scenario, model, consistency, verdict, status) in [
        (
            "raft-lock/client-crash",
            "lock",
            "linearizable",
            "linearizable",
            0,
        ),
        (
            "raft-lock/broken-reads",
            "lock",
            "linearizable",
            "not linearizable",
            1,
        ),
        (
            "zk-lock/two-believe",
            "lock",
            "linearizable",
            "linearizable",
            0,
        ),
        (
            "zk-lock/broken-fencing",
            "lock",
            "linearizable",
            "not linearizable",
            1,
        ),
        (
            "causal-kv/concurrent",
            "kv",
            "linearizable",
            "not linearizable",
            1,
        ),
        (
            "causal-kv/concurrent",
            "kv",
            "causal",
            "causally consistent",
            0,
        ),
        (
            "causal-kv/broken-no-context",
            "kv",
            "causal",
            "not causally consistent",
            1,
        ),
        (
            "causal-kv/session",
            "kv",
            "sequential",
            "sequentially consistent",
            0,
        ),
        // The first reads return the initial contents of memory.
        ("mesi/all-states", "kv", "linearizable", "linearizable", 0),
        (
            "mesi/start-contents",
            "kv",
            "linearizable",
            "linearizable",
            0,
        ),
        (
            "mesi/broken-no-flush",
            "kv",
            "linearizable",
            "not linearizable",
            1,
        ),
    ] {
        let path = write_history_file(scenario);
        let output = lightcone(&[
            "history",
            &path,
            "--model",
            model,
            "--consistency",
            consistency,
        ]);
        let first = stdout(&output)
            .lines()
            .next()
            .unwrap_or_default()
            .to_string();
        assert_eq!(
            (first.as_str(), output.status.code()),
            (verdict, Some(status)),
            "{scenario}: {}",
            stderr(&output)
        );
    }
}

#[test]
fn reaching_the_state_limit_gives_an_unknown_verdict() {
    let path = write_history_file("raft-lock/deadlock-two");
    let output = lightcone(&["history", &path, "--model", "lock", "--states", "1"]);
    assert_eq!(
        (stdout(&output).as_str(), output.status.code()),
        ("unknown\n", Some(2))
    );
    assert!(stderr(&output).contains("raise it with --states N"));
}

#[test]
fn errors_are_reported_in_one_line() {
    let broken = temp_file(
        "broken.edn",
        "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :write}\n",
    );
    let appends = temp_file(
        "appends.edn",
        "{:process 0, :type :invoke, :f :append, :key 1, :value \"a\"}\n",
    );
    for (args, expected) in [
        (&["history"][..], "needs a file"),
        (&["history", &broken], "line 2: process 0 called :read"),
        (
            &[
                "history",
                "causal-kv/concurrent",
                "--model",
                "kv",
                "-o",
                "chart.bmp",
            ],
            "the file extension must be one of .svg .png",
        ),
        (
            &["history", &broken, "--model", "stack"],
            "expected one of register, cas-register, kv, lock",
        ),
        (
            &["history", &broken, "--model", "register"],
            "line 2: process 0 called :read",
        ),
        (
            &["history", &broken, "--model", "register", "--states", "0"],
            "from 1 to",
        ),
        (
            &[
                "history",
                &broken,
                "--model",
                "register",
                "--consistency",
                "strong",
            ],
            "expected one of linearizable",
        ),
        (
            &[
                "history",
                &appends,
                "--model",
                "kv",
                "--consistency",
                "causal",
            ],
            "line 1: causal consistency applies only to",
        ),
        (
            &["history", "no-such-file", "--model", "kv"],
            "no-such-file",
        ),
    ] {
        let output = lightcone(args);
        let message = stderr(&output);
        assert!(
            output.status.code() == Some(2) && message.contains(expected),
            "{args:?}: {message}"
        );
        assert_eq!(message.trim_end().lines().count(), 1, "{message}");
    }
}

#[test]
fn a_history_is_drawn_in_every_format() {
    for (extension, prefix) in [
        ("svg", "<svg"),
        ("pdf", "%PDF"),
        ("tex", "\\documentclass"),
        ("typ", "#set"),
        ("png", "\u{89}PNG"),
    ] {
        let path = temp_file(&format!("chart.{extension}"), "");
        let output = lightcone(&["history", "raft-lock/broken-reads", "-o", &path]);
        assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
        assert!(
            stderr(&output).contains("the lock model"),
            "{}",
            stderr(&output)
        );
        let bytes = std::fs::read(&path).expect("it was written");
        let head: String = bytes
            .iter()
            .take(400)
            .map(|byte| char::from(*byte))
            .collect();
        assert!(head.contains(prefix), "{extension}: {head}");
        if extension == "svg" {
            let text = String::from_utf8(bytes).expect("the output is UTF-8");
            for expected in [
                "linearizable up to here",
                "cannot be placed",
                "data-operation=\"0\"",
            ] {
                assert!(text.contains(expected), "{expected}");
            }
        }
    }
}

#[test]
fn no_command_overwrites_its_input() {
    let run = r#"{"format":"lightcone/1","lab":"vector-clocks"}"#;
    let history = "{:process 0, :type :invoke, :f :read, :value nil}";
    let calls: [(&str, &str, &[&str]); 4] = [
        ("run.json", run, &["render"]),
        ("found.json", run, &["explore", "--runs", "1"]),
        ("log.svg", "P1 {\"P1\":1}\na\n", &["import"]),
        ("history.svg", history, &["history"]),
    ];
    for (name, text, call) in calls {
        let path = temp_file(&format!("apart-{name}"), text);
        let output = lightcone(&[call, &[&path, "-o", &path]].concat());
        assert_eq!(output.status.code(), Some(2), "{call:?}");
        assert!(
            stderr(&output).contains("already an input or output"),
            "{call:?}: {}",
            stderr(&output)
        );
        assert_eq!(
            std::fs::read_to_string(&path).expect("the file exists and is UTF-8"),
            text,
            "{call:?}"
        );
    }
}

#[test]
fn textbook_rows_are_checked_without_real_time() {
    // Each with whether it is sequentially and causally consistent.
    for (rows, sequential, causal) in [
        ("P1: W(x)a\nP2:       R(x)NIL R(x)a", true, true),
        ("P1: R(x)1\nP2:       W(x)1", true, true),
        (
            "P1: W(x)a\nP2: W(x)b\nP3: R(x)b R(x)a\nP4: R(x)b R(x)a",
            true,
            true,
        ),
        (
            "P1: W(x)a\nP2: W(x)b\nP3: R(x)b R(x)a\nP4: R(x)a R(x)b",
            false,
            true,
        ),
        (
            "P1: W(x)1\nP2: R(x)1 W(x)2\nP3: R(x)2\nP3: R(x)1",
            false,
            false,
        ),
        (
            "# Dekker\nP1: w(x, 1); r(y)=0.\nP2: W2(y=1), read(x) -> 0",
            false,
            true,
        ),
        ("P1: R(x)1 W(y)1\nP2: R(y)1 W(x)1", false, false),
    ] {
        let file = temp_file("rows.txt", rows);
        let output = lightcone(&["history", &file]);
        let not = if sequential { "" } else { "not " };
        assert!(
            stdout(&output).starts_with(&format!("{not}sequentially consistent")),
            "{rows}"
        );
        assert!(stderr(&output).contains("not for linearizability"));
        let output = lightcone(&["history", &file, "--consistency", "causal"]);
        assert_eq!(output.status.code(), Some(i32::from(!causal)), "{rows}");
        assert!(!stdout(&output).contains("never written"), "{rows}");
    }
}

#[test]
fn textbook_rows_are_not_misread() {
    let file = temp_file("rows.lightcone", "P1: W(x)1\nP2: R(x)1 W(x)2");
    let broken = temp_file("no-value.txt", "P1: W(x)1\nP2: R(x) W(x)2");
    for (args, message) in [
        (&["run", &file][..], "check it with lightcone history"),
        (&["import", &file], "check it with lightcone history"),
        (
            &["history", &file, "--consistency", "linearizable"],
            "needs the times",
        ),
        (
            &["history", &broken],
            "line 2: expected an operation with its value",
        ),
    ] {
        let output = lightcone(args);
        assert_eq!(output.status.code(), Some(2), "{args:?}");
        assert!(stderr(&output).contains(message), "{}", stderr(&output));
    }
}

#[test]
fn a_causal_failure_lists_no_order_of_operations() {
    let history = "P1: W(y)4 W(y)5 W(y)6\nP2: R(y)6 R(y)4";
    let output =
        crate::common::lightcone_with_stdin(&["history", "-", "--consistency", "causal"], history);
    let text = stdout(&output);
    assert!(
        text.starts_with("not causally consistent\ncannot be placed: read y → 4, by P2"),
        "{text}"
    );
}

#[test]
fn a_key_cannot_be_taken_for_a_process() {
    let operation = |f, key, argument, result| {
        let event = |kind, value| {
            format!("{{:process 0, :type :{kind}, :f :{f}, :key {key}, :value {value}}}\n")
        };
        event("invoke", argument) + &event("ok", result)
    };
    let text = operation("put", 0, "5", "5")
        + &operation("put", 1, "6", "6")
        + &operation("get", 1, "nil", "7");
    let figure = temp_file("numeric-keys.svg", "");
    let output = lightcone(&[
        "history",
        &temp_file("numeric-keys.edn", &text),
        "-o",
        &figure,
    ]);
    assert!(
        stdout(&output).contains("prefix for key 1:"),
        "{}",
        stdout(&output)
    );
    let svg = std::fs::read_to_string(figure).unwrap();
    assert!(
        svg.contains(">key 1 fails the check<") && svg.contains(">key 0<"),
        "{svg}"
    );
}
