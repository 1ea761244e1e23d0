//! A long search saves its work while it runs and when it is interrupted.
#![cfg(unix)]

use crate::common::{lightcone, lightcone_command, stdout, temp_file};
use serde_json::Value;
use std::process::{Command, Stdio};

const SCENARIO: &str = r#"{"format":"lightcone/1","lab":"vector-clocks"}"#;

fn read_json(path: &str) -> Option<Value> {
    serde_json::from_slice(&std::fs::read(path).ok()?).ok()
}

/// Starts a search, signals it after its first periodic save, and returns its status, its result
/// and its report.
fn interrupt_search(signal: &str, args: &[&str]) -> (Option<i32>, Value, Value) {
    let report = temp_file(&format!("report{signal}.json"), "");
    let mut search = lightcone_command();
    search
        .args([
            "explore",
            "--for",
            "2m",
            "--save-every",
            "1s",
            "--report",
            &report,
        ])
        .args(args);
    let mut search = search
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .expect("the program starts");
    while read_json(&report).is_none() {
        assert!(
            search.try_wait().expect("a status").is_none(),
            "the search ended without saving"
        );
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    Command::new("sh")
        .args(["-c", &format!("kill {signal} {}", search.id())])
        .status()
        .expect("a shell");
    let output = search.wait_with_output().expect("the program ends");
    (
        output.status.code(),
        serde_json::from_str(&stdout(&output)).expect("the text is valid JSON"),
        read_json(&report).expect("a report"),
    )
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn an_interrupted_search_resumes_as_if_it_had_never_stopped() {
    let scenario = temp_file("interrupted.json", SCENARIO);
    let states = ["resumed.state", "straight.state"].map(|name| temp_file(name, ""));
    states
        .iter()
        .for_each(|path| std::fs::remove_file(path).expect("it was just created"));
    let (status, result, report) = interrupt_search("-INT", &[&scenario, "--resume", &states[0]]);
    assert_eq!((status, &report["runs"]), (Some(130), &result["runs"]));
    assert_eq!(
        read_json(&states[0]).expect("a state")["tried"],
        result["runs"]
    );
    let runs = (result["runs"].as_u64().expect("the field is a number") + 20).to_string();
    for state in &states {
        assert!(
            lightcone(&["explore", &scenario, "--runs", &runs, "--resume", state])
                .status
                .success()
        );
    }
    assert!(read_json(&states[0]) == read_json(&states[1]));
}

#[test]
fn a_terminated_systematic_search_saves_its_report() {
    let (status, result, report) = interrupt_search(
        "-TERM",
        &[&temp_file("terminated.json", SCENARIO), "--systematic"],
    );
    assert_eq!((status, &report["states"]), (Some(143), &result["states"]));
}
