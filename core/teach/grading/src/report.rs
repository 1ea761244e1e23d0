//! The results of a program's tests.

use lightcone_base::format::pluralize;
use lightcone_scenario::Shared;
use serde::{Deserialize, Serialize};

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
    /// No rule was violated, but one was skipped, or there is none. The first note says which.
    Unchecked {
        notes: Vec<String>,
    },
    /// There is no run if the program does not load, lacks an operation, or fails by not violating
    /// a rule.
    Failed {
        explain: String,
        run: Option<Box<FailingRun>>,
    },
}

/// The smallest run that fails a test.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FailingRun {
    /// One line of JSON, with the source of the tests. It reaches the violation without further
    /// settling.
    pub scenario: String,
    /// The same run with only the recorded verdict of the tests, for those who must not see them.
    pub public_scenario: Shared,
    pub rule: String,
    /// The record of the violation.
    pub record: u32,
    /// How it happens, in three sentences.
    pub story: Vec<String>,
}

impl TestResult {
    /// Whether it earns its points.
    pub fn passed(&self) -> bool {
        matches!(self.status, TestStatus::Passed { .. })
    }

    /// Whether it has ended without a violation, but has not checked every rule.
    pub fn is_unchecked(&self) -> bool {
        matches!(self.status, TestStatus::Unchecked { .. })
    }

    /// The sentences about what a test that has not failed left out.
    pub fn notes(&self) -> Vec<String> {
        match &self.status {
            TestStatus::Passed { notes } | TestStatus::Unchecked { notes } => notes.clone(),
            TestStatus::Pending | TestStatus::Failed { .. } => Vec::new(),
        }
    }

    pub fn points(&self) -> f64 {
        if self.passed() { self.max_points } else { 0.0 }
    }
}

/// Adds points without the noise of binary fractions, so that 0.1 and 0.2 give 0.3.
fn total(points: impl Iterator<Item = f64>) -> f64 {
    (points.fold(0.0, |sum, points| sum + points) * 1e6).round() / 1e6
}

/// Whole points have no decimals, and a sum such as 0.1 + 0.2 has no rounding error.
pub fn format_points(points: f64) -> String {
    // Adding zero turns the -0 of an empty sum into 0.
    format!("{:.6}", points + 0.0)
        .trim_end_matches('0')
        .trim_end_matches('.')
        .into()
}

impl TestReport {
    pub fn points(&self) -> f64 {
        total(self.tests.iter().map(TestResult::points))
    }

    pub fn max_points(&self) -> f64 {
        total(self.tests.iter().map(|test| test.max_points))
    }

    /// Such as "1 of 3 tests passed, 1 not checked".
    pub fn summary(&self) -> String {
        let unchecked = self.tests.iter().filter(|test| test.is_unchecked()).count();
        let passed = self.tests.iter().filter(|test| test.passed()).count();
        let tests = pluralize(self.tests.len() as u64, "test", "tests");
        match unchecked {
            0 => format!("{passed} of {tests} passed"),
            _ if unchecked == self.tests.len() => format!("{tests} not checked"),
            _ => format!("{passed} of {tests} passed, {unchecked} not checked"),
        }
    }

    pub fn all_passed(&self) -> bool {
        self.tests.iter().all(TestResult::passed)
    }
}
