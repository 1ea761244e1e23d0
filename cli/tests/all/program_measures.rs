//! The gallery's programs count failed and unanswered requests in experiments.

use crate::common::{lightcone_with_stdin, stderr, stdout};

/// The table's rows without its header, and the warnings.
fn experiment(script: &str) -> (Vec<String>, String) {
    let script = format!("lab program/{script}");
    let output = lightcone_with_stdin(&["run", "-", "--table", "-"], script);
    let rows = stdout(&output).lines().skip(1).map(String::from).collect();
    (rows, stderr(&output))
}

#[test]
fn a_call_that_returns_an_error_fails() {
    let (rows, _) = experiment(
        "rpc\nset semantics=maybe\nvary network.loss 0 1\nmeasure success-share failed\n\
         workload put count=20 every=500",
    );
    assert_eq!(rows, ["0,1,100,0", "1,1,0,20"]);
}

#[test]
fn requests_that_a_crash_blocks_are_reported() {
    let (rows, warnings) = experiment(
        "ricart-agrawala\nmeasure latency succeeded failed unanswered\n\
         workload enter count=20 rate=5\nwait 700\ncrash P2",
    );
    assert_eq!(rows, ["1,30,3,11,6"]);
    assert!(
        warnings.contains("some requests get no answer"),
        "{warnings}"
    );
}

#[test]
fn ignored_requests_fail() {
    let (rows, warnings) = experiment(
        "ricart-agrawala\nset processes=5\nmeasure succeeded failed\n\
         workload enter count=50 rate=1000",
    );
    assert_eq!(rows, ["1,5,45"]);
    assert!(warnings.contains("some requests fail"), "{warnings}");
}

#[test]
fn a_commit_succeeds_and_an_abort_fails() {
    let (rows, _) = experiment(
        "two-phase-commit\nvary network.loss 0 1\nmeasure success-share latency failed\n\
         workload commit count=1 every=1",
    );
    assert_eq!(rows, ["0,1,100,30,0", "1,1,0,,1"]);
}

#[test]
fn a_suspicion_is_false_if_the_process_is_running() {
    for (fault, row) in [("set network.loss=1", "1,6"), ("crash P3", "1,0")] {
        let (rows, _) = experiment(&format!(
            "failure-detector\nmeasure false_suspicions\n{fault}\nuntil 2000"
        ));
        assert_eq!(rows, [row], "{fault}");
    }
}
