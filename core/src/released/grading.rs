//! The released form of a program's test results, in which a test that has left a rule unchecked is
//! a failed one.

use lightcone_grading::{self as current, FailingRun, InputError};
use lightcone_spec::ProgramError;
use serde::{Deserialize, Serialize};

/// Starts the explanation of a test that has left a rule unchecked.
const NOT_CHECKED: &str = "Not checked. ";

/// The results so far, in the order of the tests.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TestReport {
    pub tests: Vec<TestResult>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TestResult {
    pub name: String,
    pub description: String,
    pub max_points: f64,
    /// Runs so far, without those for minimising.
    pub runs: u32,
    pub max_runs: u32,
    pub status: TestStatus,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum TestStatus {
    Pending,
    /// `notes` are sentences about what was left out.
    Passed {
        notes: Vec<String>,
    },
    /// There is no run if the program does not load, lacks an operation, fails by not violating a
    /// rule, or leaves one unchecked.
    Failed {
        explain: String,
        run: Option<Box<FailingRun>>,
    },
}

impl TestStatus {
    fn from_current(status: current::TestStatus) -> TestStatus {
        match status {
            current::TestStatus::Pending => TestStatus::Pending,
            current::TestStatus::Passed { notes } => TestStatus::Passed { notes },
            current::TestStatus::Unchecked { notes } => TestStatus::Failed {
                explain: format!("{NOT_CHECKED}{}", notes.join(" ")),
                run: None,
            },
            current::TestStatus::Failed { explain, run } => TestStatus::Failed { explain, run },
        }
    }

    fn into_current(self) -> current::TestStatus {
        match self {
            TestStatus::Pending => current::TestStatus::Pending,
            TestStatus::Passed { notes } => current::TestStatus::Passed { notes },
            TestStatus::Failed { explain, run } => match explain.strip_prefix(NOT_CHECKED) {
                Some(note) => current::TestStatus::Unchecked {
                    notes: vec![note.into()],
                },
                None => current::TestStatus::Failed { explain, run },
            },
        }
    }
}

impl TestResult {
    fn from_current(test: &current::TestResult) -> TestResult {
        TestResult {
            name: test.name.clone(),
            description: test.description.clone(),
            max_points: test.max_points,
            runs: test.runs,
            max_runs: test.max_runs,
            status: TestStatus::from_current(test.status.clone()),
        }
    }

    fn to_current(&self) -> current::TestResult {
        current::TestResult {
            name: self.name.clone(),
            description: self.description.clone(),
            max_points: self.max_points,
            runs: self.runs,
            max_runs: self.max_runs,
            status: self.status.clone().into_current(),
        }
    }

    /// Whether it earns its points.
    pub fn passed(&self) -> bool {
        self.to_current().passed()
    }

    /// Whether it has ended without an exception, but also without checking any rule.
    pub fn is_unchecked(&self) -> bool {
        self.to_current().is_unchecked()
    }

    pub fn points(&self) -> f64 {
        self.to_current().points()
    }
}

impl TestReport {
    fn from_current(report: &current::TestReport) -> TestReport {
        let tests = report.tests.iter().map(TestResult::from_current).collect();
        TestReport { tests }
    }

    fn to_current(&self) -> current::TestReport {
        let tests = self.tests.iter().map(TestResult::to_current).collect();
        current::TestReport { tests }
    }

    pub fn points(&self) -> f64 {
        self.to_current().points()
    }

    pub fn max_points(&self) -> f64 {
        self.to_current().max_points()
    }

    /// Such as "1 of 3 tests passed, 1 not checked".
    pub fn summary(&self) -> String {
        self.to_current().summary()
    }

    pub fn all_passed(&self) -> bool {
        self.to_current().all_passed()
    }
}

/// Runs all tests of one program.
pub struct TestRunner {
    runner: current::TestRunner,
    /// The runner's report, converted after every change.
    report: TestReport,
}

impl TestRunner {
    fn from_current(runner: current::TestRunner) -> TestRunner {
        let report = TestReport::from_current(runner.report());
        TestRunner { runner, report }
    }

    /// `processes` is `setup.processes` of an anysystem program without a tests file.
    pub fn new(
        program: &str,
        processes: Option<&str>,
        tests: Option<&str>,
    ) -> Result<TestRunner, InputError> {
        current::TestRunner::new(program, processes, tests).map(TestRunner::from_current)
    }

    /// Sets the number of runs that minimising a failing run may take.
    pub fn with_shrink_budget(self, runs: u32) -> TestRunner {
        TestRunner::from_current(self.runner.with_shrink_budget(runs))
    }

    /// Shortens each search to this many runs, for a quicker but weaker verdict.
    pub fn with_run_limit(self, runs: u32) -> TestRunner {
        TestRunner::from_current(self.runner.with_run_limit(runs))
    }

    /// The results so far.
    pub fn report(&self) -> &TestReport {
        &self.report
    }

    /// Runs the remaining tests.
    pub fn finish(self) -> TestReport {
        TestReport::from_current(&self.runner.finish())
    }

    /// Makes one run. Returns false when all tests are done.
    pub fn step(&mut self) -> bool {
        let has_more = self.runner.step();
        self.report = TestReport::from_current(self.runner.report());
        has_more
    }
}

/// Lists the tests of a tests file, all pending.
pub fn list_tests(tests: &str) -> Result<TestReport, ProgramError> {
    current::list_tests(tests).map(|report| TestReport::from_current(&report))
}
