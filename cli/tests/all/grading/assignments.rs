//! The example assignments accept their solutions and reject classic mistakes.

use super::*;
use lightcone_test_support::{Bug, FailingRuns};
use serde::Deserialize;

const ASSIGNMENTS: [&str; 3] = ["causal-broadcast", "lock", "raft-election"];

#[derive(Deserialize)]
struct Mistake {
    name: String,
    replace: String,
    with: String,
}

pub(super) fn read(assignment: &str, file: &str) -> String {
    let path = format!(
        "{}/../examples/assignments/{assignment}/{file}",
        env!("CARGO_MANIFEST_DIR")
    );
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"))
}

pub(super) fn load(program: &str, tests: &str) -> &'static dyn Lab {
    install_interpreter();
    (PYTHON.load_with_tests)(program, None, Some(tests)).unwrap_or_else(|error| panic!("{error}"))
}

/// The name of each mistake, and the solution with that mistake.
fn wrong_programs(assignment: &str) -> Vec<(String, String)> {
    let solution = read(assignment, "solution.py");
    let mistakes: Vec<Mistake> =
        serde_json::from_str(&read(assignment, "mistakes.json")).expect("a list of mistakes");
    let plant = |Mistake {
                     name,
                     replace,
                     with,
                 }| {
        assert_eq!(
            solution.matches(&replace).count(),
            1,
            "{assignment}: {name}"
        );
        (name, solution.replace(&replace, &with))
    };
    mistakes.into_iter().map(plant).collect()
}

/// The tests that a program fails. They run on demand.
fn failed_tests(program: &str, tests: &str) -> impl Iterator<Item = TestResult> {
    let mut runner = runner(program, Some(tests))
        .expect("the tests load")
        .with_shrink_budget(0);
    let results = (0..runner.report().tests.len()).map(move |index| {
        while runner.report().tests[index].status == TestStatus::Pending {
            runner.step();
        }
        runner.report().tests[index].clone()
    });
    results.filter(|test| !test.passed())
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn each_solution_passes_and_each_starter_fails() {
    for assignment in ASSIGNMENTS {
        let tests = read(assignment, "tests.py");
        let runner =
            runner(&read(assignment, "solution.py"), Some(&tests)).expect("the tests load");
        let report = with_scaled_searches(runner, 1).finish();
        assert!(report.all_passed(), "{assignment}: {report:?}");
        assert!(
            failed_tests(&read(assignment, "starter.py"), &tests)
                .next()
                .is_some(),
            "{assignment}"
        );
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn stored_runs_expose_every_mistake() {
    for assignment in ASSIGNMENTS {
        let tests = read(assignment, "tests.py");
        let correct_lab = load(&read(assignment, "solution.py"), &tests);
        let mut runs = FailingRuns::open(format!(
            "{}/tests/failing_runs/{assignment}.json",
            env!("CARGO_MANIFEST_DIR")
        ));
        for (name, wrong) in wrong_programs(assignment) {
            let broken_lab = load(&wrong, &tests);
            let scenario =
                |test: TestResult| Scenario::parse(&failure(&test).1?.scenario, &[broken_lab]).ok();
            let bug = Bug {
                name: &name,
                rule: None,
                broken_lab,
                correct_lab,
            };
            runs.replay(&bug, failed_tests(&wrong, &tests).filter_map(scenario));
        }
        runs.finish();
    }
}

#[test]
#[ignore = "slow"]
fn the_tests_find_every_mistake() {
    for assignment in ASSIGNMENTS {
        let tests = read(assignment, "tests.py");
        for (name, wrong) in wrong_programs(assignment) {
            assert!(
                failed_tests(&wrong, &tests).next().is_some(),
                "{assignment}: {name}"
            );
            assert_eq!(
                (PYTHON.load)(&wrong, None).err(),
                None,
                "{assignment}: {name}"
            );
        }
    }
}

#[test]
fn each_assignment_file_has_the_current_starter_tests_and_solution() {
    for assignment in ASSIGNMENTS {
        for (tag, file) in [
            ("program", "starter.py"),
            ("tests", "tests.py"),
            ("solution", "solution.py"),
        ] {
            let block = format!("```{tag}\n{}```", read(assignment, file));
            assert!(
                read(assignment, "assignment.md").contains(&block),
                "copy {assignment}/{file} into assignment.md"
            );
        }
    }
}
