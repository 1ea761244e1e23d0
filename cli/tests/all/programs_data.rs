//! The table of programs in the external test data, row by row.
#![cfg(feature = "python")]

use crate::common::{lightcone, shared_data, stderr, stdout, stdout_json, temp_file};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::process::Output;

fn path(name: &str) -> String {
    shared_data(&format!("programs/{name}.py"))
        .display()
        .to_string()
}

fn run(name: &str) -> Output {
    lightcone(&["run", &path(name)])
}

/// What the processes pass to `send_local`, each as the process, the type and the data.
fn outputs(name: &str) -> Value {
    let output = run(name);
    assert_eq!(output.status.code(), Some(0), "{name}: {}", stderr(&output));
    let result = stdout_json(&output);
    let all = ["replies", "deliveries"]
        .into_iter()
        .flat_map(|key| result[key].as_array().expect("a list"));
    all.map(|one| {
        json!([
            one["node"],
            one["data"]["value"]["type"],
            one["data"]["value"]["data"]
        ])
    })
    .collect()
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn homework_gives_its_output() {
    let code = |process| json!([process, "CODE", {"text": "a2V5"}]);
    let rows = [
        ("list-payload", json!([["1", "SUM", {"sum": 9}]])),
        ("empty-type", json!([["0", "HEARD", {"n": 7}]])),
        ("more-modules", json!(["0", "1", "2"].map(code))),
        (
            "operations-in-a-list",
            json!([["0", "LEVEL", {"level": 2}]]),
        ),
        (
            "field-read-by-receiver",
            json!([["1", "STORED", {"title": "Emma", "year": 1815}]]),
        ),
    ];
    for (name, expected) in rows {
        assert_eq!(outputs(name), expected, "{name}");
    }
    assert_eq!(stdout_json(&run("integer-id"))["metrics"]["messages"], 6);
    assert!(stderr(&run("invented-argument")).contains(r#"at(10, "0", "CALL", peer="0")"#));
    let search = lightcone(&[
        "explore",
        &path("invented-argument"),
        "--random-actions",
        "--runs",
        "30",
    ]);
    assert_eq!(search.status.code(), Some(0), "{}", stdout(&search));
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn mistakes_get_their_status_and_sentence() {
    let rows = [
        ("wrong-reads", 1, "linearizable violated"),
        (
            "curly-quotes",
            2,
            "line 3: SyntaxError: invalid character '“' (U+201C)",
        ),
        ("endless-regex", 2, "line 5 exceeded the limit of 3 s"),
        (
            "growing-memory",
            1,
            "line 6: MemoryError: self.history cannot be kept",
        ),
        ("huge-allocation", 2, "line 5 exceeded the limit of 256 MB"),
        (
            "maelstrom-node",
            2,
            "Maelstrom nodes cannot run here, but Lightcone can open their logs and histories",
        ),
    ];
    for (name, status, sentence) in rows {
        let output = run(name);
        assert_eq!(output.status.code(), Some(status), "{name}");
        assert!(
            stderr(&output).contains(sentence) && stderr(&output).lines().count() == 1,
            "{}",
            stderr(&output)
        );
    }
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn results_depend_only_on_the_program() {
    let trace = temp_file("seed-and-hash.jsonl", "");
    lightcone(&["run", &path("seed-and-hash"), "--trace", &trace]);
    let records = std::fs::read_to_string(trace).expect("the trace was written");
    let records = records
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("each line is JSON"));
    let printed: Vec<String> = records
        .filter_map(|record| Some(record["data"]["text"].as_str()?.into()))
        .collect();
    assert_eq!(printed, [printed[0].as_str(); 3]);
    let (_, numbers) = printed[0].split_once('[').expect("it prints a list");
    assert!(
        BTreeSet::from_iter(numbers.matches(char::is_numeric)).len() > 1,
        "{numbers}"
    );

    // The two runs compete for the processor.
    let [first, second] = [(); 2]
        .map(|()| std::thread::spawn(|| run("slow-handler")))
        .map(|run| run.join().unwrap());
    assert_eq!(
        (first.status.code(), stdout(&first)),
        (Some(0), stdout(&second))
    );
}
