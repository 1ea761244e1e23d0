//! Runs each example in `docs/logs.md` and `docs/examples`, and imports its output.
//!
//! Tests that need another language are ignored. `cargo xtask test` runs them if it is installed.

use lightcone_log_import::{Corrections, LogFormat, import_log, read_with_format};
use std::path::Path;
use std::process::Command;

const DOCUMENT: &str = include_str!("../../../docs/logs.md");

/// The page shows the logger in Python, and links to the others.
fn example_source(language: &str, file: &str) -> String {
    if let Some((_, rest)) = DOCUMENT.split_once(&format!("```{language}\n")) {
        return rest.split("```").next().expect("its end").to_string();
    }
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/examples");
    std::fs::read_to_string(folder.join(file)).expect("the example exists")
}

fn run_command(program: &str, args: &[&str], folder: &Path) -> String {
    let result = Command::new(program)
        .args(args)
        .current_dir(folder)
        .output();
    let result = result.unwrap_or_else(|e| panic!("cannot start {program}: {e}"));
    assert!(
        result.status.success(),
        "{program}: {}",
        String::from_utf8_lossy(&result.stderr)
    );
    String::from_utf8(result.stdout).expect("the output is UTF-8")
}

/// Runs an example and checks its log.
fn assert_prints_a_log(language: &str, file: &str, steps: &[(&str, &[&str])]) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("logs-{language}"));
    std::fs::create_dir_all(&folder).expect("a folder");
    std::fs::write(folder.join(file), example_source(language, file)).expect("a file");
    let mut log = String::new();
    for (program, args) in steps {
        log = run_command(program, args, &folder);
    }
    let read = read_with_format(&log, 1, LogFormat::detect(&log).expect("a known form"));
    assert_eq!((read.executions.len(), read.left_over), (1, None), "{log}");
    let execution = &read.executions[0];
    assert!(
        execution.gaps.is_empty() && execution.impossible.is_empty(),
        "{log}"
    );
    let texts: Vec<&str> = execution.events.iter().map(|event| &*event.text).collect();
    assert_eq!(texts, ["sends a request", "receives the request"]);
    assert!(
        execution.hosts == ["A", "B"] && execution.is_before(0, 1),
        "{log}"
    );
}

#[test]
#[ignore = "needs python3"]
fn python_prints_a_log() {
    assert_prints_a_log("python", "log.py", &[("python3", &["log.py"])]);
}

#[test]
#[ignore = "needs node"]
fn javascript_prints_a_log() {
    assert_prints_a_log("js", "log.js", &[("node", &["log.js"])]);
}

#[test]
#[ignore = "needs javac"]
fn java_prints_a_log() {
    assert_prints_a_log(
        "java",
        "Main.java",
        &[("javac", &["Main.java"]), ("java", &["-cp", ".", "Main"])],
    );
}

#[test]
#[ignore = "needs go"]
fn go_prints_a_log() {
    assert_prints_a_log("go", "main.go", &[("go", &["run", "main.go"])]);
}

#[test]
fn rust_prints_a_log() {
    let program = if cfg!(windows) { "log.exe" } else { "./log" };
    assert_prints_a_log(
        "rust",
        "log.rs",
        &[
            ("rustc", &["--edition", "2024", "-o", program, "log.rs"]),
            (program, &[]),
        ],
    );
}

#[test]
fn example_logs_in_the_help_are_parsed() {
    let examples: Vec<&str> = DOCUMENT
        .split("```text\n")
        .skip(1)
        .map(|block| block.split("```").next().unwrap())
        .collect();
    assert_eq!(examples.len(), 6);
    for example in examples {
        let log = import_log(example, &[], &Corrections::default())
            .expect("a known form")
            .log;
        assert!(
            log.left_over.is_none() && log.executions[0].impossible.is_empty(),
            "{example}: {log:?}"
        );
        assert!(
            log.executions[0].events.len() >= 2 && log.executions[0].hosts == ["A", "B"],
            "{example}"
        );
    }
}
