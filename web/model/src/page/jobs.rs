//! Long jobs, and the messages that a worker sends back.
//!
//! A worker is a second instance of this program. It starts with its job and ends when it answers
//! or is cancelled. It runs its [`JobRunner`] in slices, so that it can be paused.

mod runner;
#[cfg(test)]
mod tests;
mod wire;

pub use runner::JobRunner;
pub use wire::to_json;

use crate::features::export::RecordSelection;
use lightcone_base::format::identifier_to_words;
use lightcone_consistency::Model;
use lightcone_engine::explore::{CONDITION_RULE_NAME, Limits};
use lightcone_engine::shrink::{Pass, RunSize};
use lightcone_export::ExportFormat;
use lightcone_grading::TestReport;
use lightcone_scenario::Scenario;
use lightcone_script::experiment::Outcome;
use lightcone_trace::explanation::Explanation;
use serde::{Deserialize, Serialize};

pub(crate) const RUNS_MAX: u64 = 10_000_000;
pub const FAULTS_MAX: u32 = 24;

/// Work for a worker.
#[derive(Clone, Debug, PartialEq)]
pub enum Job {
    /// Finds a run that breaks a rule and shrinks it.
    Explore {
        /// What to vary.
        scenario: Scenario,
        /// Number of runs to try; 0 tries every order of this run.
        runs: u64,
        limits: Limits,
    },
    Shrink {
        scenario: Scenario,
    },
    /// Exports records as text.
    ExportRecords {
        scenario: Scenario,
        /// Number of records to simulate.
        record_count: u32,
        format: ExportFormat,
        selection: RecordSelection,
    },
    /// Checks the consistency of a history.
    CheckHistory {
        /// In any supported notation.
        text: String,
        model: Model,
    },
    Test(TestJob),
    Experiment(ExperimentJob),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExperimentJob {
    pub text: String,
    /// A scenario as JSON, which brings the user's program.
    pub base: String,
    pub first_run: usize,
}

/// Runs the tests of a program. The fields are the arguments of `TestRunner::new`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TestJob {
    pub program: String,
    pub processes: Option<String>,
    pub tests: Option<String>,
}

/// A run that breaks a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailingRunSummary {
    /// As JSON.
    pub scenario: String,
    pub rule: String,
    pub explain: String,
    /// Id of the violating record.
    pub record: u32,
    /// Whether the violation appears only after settling.
    pub settle: bool,
    /// A workload counts as one action.
    pub acts: u32,
    pub processes: u32,
    /// Records until the rule breaks.
    pub events: u32,
    pub at_us: u64,
    /// Whether a switch is on, so that there is a correct protocol to compare with.
    pub broken: bool,
    /// The three steps to the violation; empty unless the run is minimised.
    pub steps: Vec<Explanation>,
}

/// The progress of shrinking.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShrinkProgress {
    /// Describes the latest pass.
    pub says: String,
    /// Runs tried so far.
    pub runs: u32,
    pub acts: u32,
    pub processes: u32,
    /// Records until the rule breaks.
    pub events: u32,
}

impl FailingRunSummary {
    pub fn description(&self) -> String {
        if self.rule == CONDITION_RULE_NAME {
            self.explain.clone()
        } else {
            format!(
                "The rule “{}” is violated. {}",
                identifier_to_words(&self.rule),
                self.explain
            )
        }
    }

    /// Runs a scenario to its end; `None` if no rule breaks.
    pub(crate) fn from_scenario(scenario: Scenario) -> Option<FailingRunSummary> {
        let run = lightcone_engine::run(scenario);
        let violation = run.violations().into_iter().next()?;
        Some(runner::summarise_failure(
            run.scenario(),
            &run,
            &violation,
            false,
        ))
    }
}

impl ShrinkProgress {
    fn new(pass: Pass, runs: u32, size: RunSize) -> ShrinkProgress {
        let actions = u32::try_from(size.acts).unwrap_or(u32::MAX);
        let processes = u32::try_from(size.processes).unwrap_or(u32::MAX);
        ShrinkProgress {
            says: pass.description().into(),
            runs,
            acts: actions,
            processes,
            events: size.events,
        }
    }
}

/// A message from a worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum WorkerMessage {
    /// Done and total.
    Progress(u64, u64),
    /// Runs tried and coverage.
    SearchProgress(u64, u64),
    /// Runs tried, coverage and the failing run, which is shrunk next.
    ViolationFound(u64, u64, FailingRunSummary),
    Shrinking(ShrinkProgress),
    /// The shrunk run and the result of each pass.
    Shrunk(FailingRunSummary, Vec<ShrinkProgress>),
    /// No violation: runs tried and coverage.
    NoViolationFound(u64, u64),
    /// No order breaks a rule: states, revisits and a description of what was covered.
    AllOrdersChecked(u64, u64, String),
    /// The results so far.
    Testing(TestReport),
    Tested(TestReport),
    /// A run of an experiment, by its number.
    Measured(usize, Outcome),
    Finished,
    Text(String),
    Error(String),
}

impl Job {
    /// The label of the progress bar.
    pub fn description(&self) -> &'static str {
        match self {
            Job::Explore { .. } => "Searching for a failing run",
            Job::Shrink { .. } => "Minimising the failing run",
            Job::ExportRecords {
                format: ExportFormat::JsonLines,
                ..
            } => "Writing the trace",
            Job::ExportRecords { .. } => "Writing the file",
            Job::CheckHistory { .. } => "Checking the history",
            Job::Test(_) => "Running the tests",
            Job::Experiment(_) => "Running the experiment",
        }
    }
}

impl WorkerMessage {
    /// Whether this is the worker's last message.
    pub fn is_final(&self) -> bool {
        !matches!(
            self,
            WorkerMessage::Progress(..)
                | WorkerMessage::SearchProgress(..)
                | WorkerMessage::ViolationFound(..)
                | WorkerMessage::Measured(..)
                | WorkerMessage::Shrinking(_)
                | WorkerMessage::Testing(_)
        )
    }

    /// Whether this is a progress report that may be skipped.
    pub fn is_skippable(&self) -> bool {
        matches!(
            self,
            WorkerMessage::Progress(..)
                | WorkerMessage::SearchProgress(..)
                | WorkerMessage::Shrinking(_)
                | WorkerMessage::Testing(_)
        )
    }
}
