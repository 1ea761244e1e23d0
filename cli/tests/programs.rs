//! Python programs on the command line.
#![cfg(feature = "python")]

mod common;

use common::{complaint, file, lightcone, said};
use serde_json::Value;

fn example(name: &str) -> String {
    format!("{}/../programs/{name}.py", env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn the_first_scenario_is_the_default() {
    let first = example("first");
    let status = |more: &[&str]| lightcone(&[&["run", first.as_str()], more].concat()).status.code();
    let options: [&[&str]; 4] = [&[], &["--scenario", "two-balls"], &["--break", "keep-it"], &["--scenario", "x"]];
    assert_eq!(options.map(status), [0, 1, 1, 2].map(Some));
}

#[test]
fn a_syntax_error_names_the_file_and_the_line() {
    let path = file("colon.py", "\u{feff}PROCESSES = 2\r\nclass Process\r\n    pass\r\n");
    let output = lightcone(&["run", &path]);
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(complaint(&output), format!("lightcone: {path}: line 2: SyntaxError: expected ':'\n"));
}

/// It needs a process of its own, because the memory limit measures the whole process.
#[test]
fn a_value_that_keeps_doubling_is_stopped() {
    let path = file("double.py", "s = 'x'\nwhile True: s += s\n");
    assert!(complaint(&lightcone(&["run", &path])).contains("line 2: TimeoutError"));
}

#[test]
fn a_figure_and_a_minimal_example_contain_the_program() {
    let (first, figure, small) = (example("first"), file("ball.svg", ""), file("ball.json", ""));
    lightcone(&["render", &first, "--scenario", "two-balls", "-o", &figure]);
    lightcone(&["explore", &first, "--break", "keep-it", "--random-actions", "--runs", "50", "-o", &small]);
    for path in [figure, small] {
        let result: Value = serde_json::from_str(&said(&lightcone(&["run", &path]))).expect("JSON");
        assert_eq!(result["violations"][0]["rule"], "one-ball");
    }
}

#[test]
fn declared_histories_are_checked_for_linearizability() {
    let queue = file(
        "queue.py",
        "HISTORY = 'queue'
BREAK = {'stack': ''}
items = []
class Process:
    def produce(self, message):
        items.append(message)
        reply(message)
    def consume(self):
        reply(items.pop(-broken('stack')) if items else None)
def scenario_fifo():
    at(1, 'P1', 'produce', 'a')
    at(2, 'P1', 'produce', 'b')
    at(3, ['P1'] * 3, 'consume')
def scenario_lifo():
    switch('stack')
    scenario_fifo()",
    );
    let cases = [
        (example("abd"), "write-then-read", "register", 0),
        (example("abd"), "new-then-old", "register", 1),
        (example("central-lock"), "two-clients", "lock", 0),
        (example("central-lock"), "no-queue", "lock", 1),
        (example("chain-replication"), "put-then-get", "kv", 0),
        (queue.clone(), "fifo", "queue", 0),
        (queue, "lifo", "queue", 1),
    ];
    for (program, scenario, model, status) in cases {
        let history = file(&format!("program-{scenario}.jsonl"), "");
        lightcone(&["run", &program, "--scenario", scenario, "--history", &history]);
        assert_eq!(lightcone(&["history", &history, "--model", model]).status.code(), Some(status), "{scenario}");
    }
}

#[test]
fn exercises_can_be_about_a_program() {
    for kind in ["clocks", "cut", "order", "relation"] {
        let output = lightcone(&["exercise", &example("ricart-agrawala"), "--kind", kind, "--json"]);
        let exercise: Value = serde_json::from_str(&said(&output)).expect("JSON");
        assert!(exercise["questions"].as_array().is_some_and(|questions| !questions.is_empty()), "{kind}");
    }
}
