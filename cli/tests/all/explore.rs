//! `lightcone explore`, `run --settle` and `run --history`.

use crate::common::{lightcone, stdout_json, temp_file, temp_path};
use serde_json::Value;

#[test]
fn a_violation_is_found_and_the_written_scenario_reproduces_it() {
    let broken = r#"{"format":"lightcone/1","lab":"vector-clocks","setup":{"broken":["no-tick-on-receive"]}}"#;
    let scenario = temp_file("broken.json", broken);
    let failing = temp_file("bad.json", "");
    let args = [
        "explore",
        scenario.as_str(),
        "--runs",
        "200",
        "-o",
        failing.as_str(),
    ];
    let one = lightcone(&[&args[..], &["--jobs", "1"]].concat());
    assert_eq!(one.status.code(), Some(1));
    let found = stdout_json(&one)["violation"].clone();
    assert_eq!(found["rule"], "clock-matches-causality");
    let again = lightcone(&["run", failing.as_str()]);
    assert_eq!(again.status.code(), Some(1));
    assert_eq!(stdout_json(&again)["violations"][0]["rule"], found["rule"]);
    let four = lightcone(&[&args[..], &["--jobs", "4"]].concat());
    assert_eq!(
        stdout_json(&four)["violation"],
        found,
        "the answer does not depend on the number of jobs"
    );
    let minimised = &stdout_json(&one)["shrunk"];
    let same = &stdout_json(&four)["shrunk"];
    assert_eq!(minimised, same, "nor does what it is shrunk to");
    assert_eq!(minimised["rule"], found["rule"]);
    assert_eq!(
        stdout_json(&again)["violations"][0]["id"],
        minimised["record"]
    );
    for key in ["acts", "processes", "events"] {
        assert!(
            minimised["after"][key].as_u64() <= minimised["before"][key].as_u64(),
            "{minimised}"
        );
    }
    assert_eq!(
        minimised["after"]["acts"], 1,
        "one message is enough: {minimised}"
    );
    let unminimised = lightcone(&[&args[..], &["--no-shrink"]].concat());
    assert!(
        stdout_json(&unminimised)["shrunk"].is_null()
            && stdout_json(&unminimised)["violation"] == found
    );
}

#[test]
fn a_search_can_be_sharded_merged_and_resumed() {
    let scenario = temp_file(
        "shared.json",
        r#"{"format":"lightcone/1","lab":"total-order"}"#,
    );
    let path = |name: &str| {
        temp_path(name)
            .to_str()
            .expect("the path is UTF-8")
            .to_string()
    };
    let explore =
        |extra_args: &[&str]| lightcone(&[&["explore", scenario.as_str()], extra_args].concat());
    let a = path("a.report");
    let b = path("b.report");
    let state = path("search.state");
    let first = explore(&["--runs", "32", "--shard", "1/2", "--report", &a]);
    let second = explore(&["--runs", "32", "--shard", "2/2", "--report", &b]);
    assert!(first.status.success() && second.status.success());
    let merged = stdout_json(&lightcone(&["explore", "--merge", &a, &b]));
    assert_eq!(merged["runs"], 64);
    assert!(
        std::fs::read_to_string(&b)
            .unwrap()
            .contains(r#""shard":[2,2]"#)
    );
    let coverage = |v: &Value| v["coverage"].as_u64().expect("the field is a number");
    assert!(
        coverage(&merged) >= coverage(&stdout_json(&first)).max(coverage(&stdout_json(&second)))
    );
    assert!(coverage(&merged) <= coverage(&stdout_json(&first)) + coverage(&stdout_json(&second)));

    drop(std::fs::remove_file(&state));
    let half = explore(&["--runs", "24", "--resume", &state]);
    let rest = explore(&["--runs", "64", "--resume", &state, "--jobs", "1"]);
    assert_eq!(
        (&stdout_json(&half)["runs"], &stdout_json(&rest)["runs"]),
        (&Value::from(24), &Value::from(64))
    );
    assert!(coverage(&stdout_json(&rest)) > coverage(&stdout_json(&half)));
    let other = explore(&["--runs", "64", "--resume", &state, "--shard", "1/3"]);
    assert!(
        other.status.code() == Some(2)
            && String::from_utf8_lossy(&other.stderr).contains("another shard")
    );
    let no_state = lightcone(&[
        "explore",
        "vector-clocks/textbook",
        "--runs",
        "1",
        "--resume",
        &a,
    ]);
    assert_eq!(no_state.status.code(), Some(2));
}

#[test]
fn search_files_do_not_depend_on_the_title() {
    let path = |name: &str| {
        temp_path(name)
            .to_str()
            .expect("the path is UTF-8")
            .to_string()
    };
    let explore = |head: &str, extra_args: &[&str]| {
        let scenario = temp_file(
            "retitled.json",
            &format!(r#"{{"format":"lightcone/1","lab":"vector-clocks",{head}}}"#),
        );
        lightcone(&[&["explore", scenario.as_str(), "--runs"], extra_args].concat())
    };
    let old = r#""title":"Old""#;
    let new = r#""title":"New""#;
    let other = r#""title":"New","seed":99"#;
    let [a, b, c, state] = ["old.report", "new.report", "other.report", "retitled.state"].map(path);
    drop(std::fs::remove_file(&state));
    assert!(
        explore(
            old,
            &["8", "--shard", "1/2", "--report", &a, "--resume", &state]
        )
        .status
        .success()
    );
    let text = std::fs::read_to_string(&state).expect("the state was written");
    assert!(!text.contains("Old"), "{text}");
    // Released versions stored the title.
    std::fs::write(
        &state,
        text.replace(r#""seed":"#, r#""title":"Old","seed":"#),
    )
    .expect("the temporary folder is writable");
    assert_eq!(
        explore(other, &["16", "--shard", "1/2", "--resume", &state])
            .status
            .code(),
        Some(2)
    );
    assert!(
        explore(new, &["16", "--shard", "1/2", "--resume", &state])
            .status
            .success()
    );

    assert!(
        explore(new, &["8", "--shard", "2/2", "--report", &b])
            .status
            .success()
    );
    assert!(
        explore(other, &["8", "--shard", "2/2", "--report", &c])
            .status
            .success()
    );
    assert!(lightcone(&["explore", "--merge", &a, &b]).status.success());
    assert_eq!(
        lightcone(&["explore", "--merge", &a, &c]).status.code(),
        Some(2)
    );
}

#[test]
fn a_systematic_search_tries_every_order_and_writes_a_failing_one() {
    let acts = r#""acts":[{"at_ms":1,"act":{"request":{"node":"P1","op":"multicast","args":{"payload":"a"}}}},
        {"at_ms":2,"act":{"request":{"node":"P2","op":"multicast","args":{"payload":"b"}}}}],"until_ms":200}"#;
    let scenario = |name: &str, setup: &str| {
        temp_file(
            name,
            &format!(
                "{{\"format\":\"lightcone/1\",\"lab\":\"causal-multicast\",\"setup\":{{{setup}}},{acts}"
            ),
        )
    };
    let sound = lightcone(&["explore", &scenario("orders.json", ""), "--systematic"]);
    let result = stdout_json(&sound);
    assert_eq!(
        (sound.status.code(), &result["whole"], &result["cut"]),
        (Some(0), &Value::from(1), &Value::from(0))
    );
    assert!(String::from_utf8_lossy(&sound.stderr).contains("All orders were explored"));
    let failing = temp_file("orders-bad.json", "");
    let report = temp_file("orders.report", "");
    let failing = failing.as_str();
    let report = report.as_str();
    let broken = scenario("orders-broken.json", r#""broken":["no-buffer"]"#);
    let found = lightcone(&[
        "explore",
        &broken,
        "--systematic",
        "-o",
        failing,
        "--report",
        report,
    ]);
    assert_eq!(
        (
            found.status.code(),
            &stdout_json(&found)["violation"]["rule"]
        ),
        (Some(1), &Value::from("causal-order"))
    );
    assert_eq!(
        stdout_json(&lightcone(&["run", failing]))["violations"][0]["rule"],
        "causal-order"
    );
    let report: Value = serde_json::from_str(&std::fs::read_to_string(report).expect("a report"))
        .expect("the text is valid JSON");
    assert_eq!(
        (&report["format"], &report["bad"]["lab"]),
        (&"lightcone-orders/1".into(), &"causal-multicast".into())
    );
    let other = lightcone(&["explore", &broken, "--systematic", "--condition", "2 down"]);
    assert_eq!(other.status.code(), Some(2));
}

#[test]
fn a_condition_search_uses_only_the_allowed_faults() {
    let scenario = temp_file(
        "condition.json",
        r#"{"format":"lightcone/1","lab":"vector-clocks"}"#,
    );
    let path = scenario.as_str();
    let failing = temp_file("condition-bad.json", "");
    let failing = failing.as_str();
    let condition = "2 down and not message over 900 ms";
    let found = lightcone(&[
        "explore",
        path,
        "--runs",
        "300",
        "--condition",
        condition,
        "--faults",
        "crash",
        "-o",
        failing,
    ]);
    assert_eq!(
        (
            found.status.code(),
            &stdout_json(&found)["violation"]["rule"]
        ),
        (Some(1), &Value::from("condition"))
    );
    let written: Value =
        serde_json::from_str(&std::fs::read_to_string(failing).expect("the scenario is valid"))
            .expect("the text is valid JSON");
    let crashes = written["acts"]
        .as_array()
        .expect("acts")
        .iter()
        .filter(|a| a["act"].get("crash").is_some());
    assert_eq!(crashes.count(), 2, "{written}");
    let none = lightcone(&[
        "explore",
        path,
        "--runs",
        "60",
        "--condition",
        "1 down",
        "--faults",
        "none",
    ]);
    assert_eq!(none.status.code(), Some(0));
    for (option, value, expected) in [
        ("--condition", "two down", "unknown condition"),
        ("--faults", "crash,fire", "no fault \"fire\""),
        ("--watch", "peace", "no rule \"peace\""),
    ] {
        let rejected = lightcone(&["explore", path, "--runs", "1", option, value]);
        let stderr = String::from_utf8_lossy(&rejected.stderr).to_string();
        assert!(
            rejected.status.code() == Some(2) && stderr.contains(expected),
            "{option} {value}: {stderr}"
        );
    }
}

#[test]
fn without_a_switch_no_rule_breaks() {
    let scenario = temp_file(
        "fine.json",
        r#"{"format":"lightcone/1","lab":"vector-clocks"}"#,
    );
    let output = lightcone(&["explore", scenario.as_str(), "--runs", "300"]);
    assert_eq!(output.status.code(), Some(0));
    let result = stdout_json(&output);
    assert_eq!(
        (&result["runs"], &result["violation"]),
        (&Value::from(300), &Value::Null)
    );
}

#[test]
fn settling_restarts_and_heals_and_is_kept_in_the_trace() {
    let text = r#"{"format":"lightcone/1","lab":"vector-clocks","acts":[
        {"at_ms":1,"act":{"crash":{"node":"P1"}}},{"at_ms":2,"act":{"pause":{"node":"P2"}}},
        {"at_ms":3,"act":{"partition":{"groups":[["P3"]]}}}],"until_ms":10}"#;
    let scenario = temp_file("faults.json", text);
    let trace = temp_file("faults.jsonl", "");
    let path = trace.as_str();
    let output = lightcone(&["run", scenario.as_str(), "--settle", "--trace", path]);
    assert!(output.status.success());
    let state = stdout_json(&output)["state"].clone();
    for process in ["P1", "P2", "P3"] {
        assert_eq!(state[process]["status"], "up");
    }
    assert!(state.get("partition").is_none());
    let lines = std::fs::read_to_string(trace).expect("the trace");
    assert!(lines.contains(r#""act":{"settle":{}}"#) && lines.contains(r#""kind":"restart""#));
}

#[test]
fn a_history_has_an_invocation_for_each_request() {
    let history = temp_file("history.jsonl", "");
    let output = lightcone(&[
        "run",
        "vector-clocks/textbook",
        "--history",
        history.as_str(),
    ]);
    assert!(output.status.success());
    let lines = std::fs::read_to_string(history).expect("the history");
    let all: Vec<Value> = lines
        .lines()
        .map(|l| serde_json::from_str(l).expect("the text is valid JSON"))
        .collect();
    assert_eq!(all.len(), 9);
    assert!(
        all.iter().all(|l| l["type"] == "invoke"
            && l["process"].is_string()
            && l["data"]["op"].is_string())
    );
}

#[test]
fn invalid_arguments_are_rejected_with_a_message() {
    for (args, expected) in [
        (&["explore"][..], "needs a scenario"),
        (&["explore", "vector-clocks/textbook"], "needs --runs"),
        (
            &["explore", "vector-clocks/textbook", "--runs", "0"],
            "from 1 to",
        ),
        (
            &[
                "explore",
                "vector-clocks/textbook",
                "--runs",
                "1",
                "--jobs",
                "many",
            ],
            "from 1 to",
        ),
        (
            &["explore", "vector-clocks/textbook", "--for", "3"],
            "a time such as",
        ),
        (
            &[
                "explore",
                "vector-clocks/textbook",
                "--runs",
                "1",
                "--shard",
                "3/2",
            ],
            "K from 1 to N",
        ),
        (&["explore", "--merge", "no-such-report"], "no-such-report"),
    ] {
        let output = lightcone(args);
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(
            output.status.code() == Some(2) && stderr.contains(expected),
            "{args:?}: {stderr}"
        );
    }
}
