//! Programming tasks: the student edits the starter code until it passes the tests.

use lightcone_base::format::pluralize;
use lightcone_grading::{InputError, TestReport, TestRunner, TestStatus};
use lightcone_program::PYTHON;
use lightcone_scenario::Scenario;
use lightcone_spec::{Program, ProgramError};
use lightcone_split::split_point;

/// The Python sources of a task with `until: tests`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProgrammingTask {
    pub starter: &'static str,
    pub tests: &'static str,
}

impl ProgrammingTask {
    /// Whether a program is loaded under this task's tests.
    pub fn shares_tests_with(&self, program: Program) -> bool {
        program.tests == Some(self.tests)
    }

    /// Whether the grader would test exactly this program. It gets only the source, and not
    /// `setup.processes`.
    pub fn is_graded_as(&self, program: Program) -> bool {
        let with_default_processes =
            || (PYTHON.load_with_tests)(program.source, None, Some(self.tests));
        self.shares_tests_with(program)
            && (program.processes.is_none()
                || with_default_processes().is_ok_and(|lab| lab.spec().program == Some(program)))
    }

    /// Runs all tests, which may take minutes. The error says which of them fail.
    #[split_point("tools", ProgrammingTask)]
    pub fn run_tests(&self, source: &str) -> Result<(), String> {
        let runner =
            TestRunner::new(source, None, Some(self.tests)).map_err(|error| match error {
                InputError::Program(error) => format!("The program cannot be loaded: {error}."),
                InputError::Tests(error) => format!("The tests cannot be loaded: {error}."),
            })?;
        // Nobody looks at the failing runs.
        let mut runner = runner.with_shrink_budget(0);
        while runner.step() {}
        let report = runner.finish();
        if report.all_passed() {
            Ok(())
        } else {
            Err(describe_failures(&report))
        }
    }
}

/// The JSON of the first scenario of a program under tests.
pub(crate) fn first_scenario_json(source: &str, tests: &str) -> Result<String, ProgramError> {
    let lab = (PYTHON.load_with_tests)(source, None, Some(tests))?;
    Ok(lab.spec().scenarios.first().map_or_else(
        || Scenario::empty(lab).to_json_line(),
        |first| first.json().into(),
    ))
}

/// Names the failed tests, and explains the first.
fn describe_failures(report: &TestReport) -> String {
    let failed: Vec<_> = report.tests.iter().filter(|test| !test.passed()).collect();
    let names: Vec<&str> = failed.iter().map(|test| test.name.as_str()).collect();
    let total = pluralize(report.tests.len() as u64, "test", "tests");
    let summary = format!(
        "The program fails {} of {total}: {}.",
        failed.len(),
        names.join(", ")
    );
    let reason = match &failed[0].status {
        TestStatus::Failed { explain, .. } => explain.clone(),
        _ => failed[0].notes().join(" "),
    };
    if failed.len() == 1 {
        format!("{summary} {reason}")
    } else {
        format!("{summary} In {}: {reason}", names[0])
    }
}
