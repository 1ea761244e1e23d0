//! Executes a job in small steps.

use super::{FailingRunSummary, Job, ShrinkProgress, TestJob, WorkerMessage};
use crate::features::export::RecordSelection;
use crate::features::history_check::MultiLevelCheck;
use lightcone_analysis::violation_summary;
use lightcone_engine::explore::systematic::{DEFAULT_DEPTH, StepResult, SystematicSearch};
use lightcone_engine::explore::{
    BATCH_SIZE, FailingRun, Limits, RunResult, Search, run_and_settle,
};
use lightcone_engine::shrink::{DEFAULT_BUDGET, MinimisedRun, Pass, Shrinker};
use lightcone_engine::{Run, ViolationReport};
use lightcone_export::ExportFormat;
use lightcone_grading::{InputError, TestRunner};
use lightcone_scenario::{Labs, Scenario};
use lightcone_script::experiment::{self, Experiment};

const RECORDS_PER_STEP: u32 = 2_000;

const STATES_PER_STEP: usize = 512;
/// Each state takes up to 32 bytes.
const STATES_MAX: u64 = 8_000_000;

/// A job in progress.
pub struct JobRunner(JobState);

enum JobState {
    RandomSearch {
        search: Box<Search>,
        batch: Vec<RunResult>,
        runs_tried: u64,
        max_runs: u64,
    },
    /// Trying every order of a run.
    SystematicSearch(Box<SystematicSearch>),
    /// The failing run, runs tried, coverage and the search's limits.
    FoundFailure(Box<FailingRun>, u64, u64, Limits),
    /// A failing run that is about to be shrunk.
    ReadyToShrink(Scenario, Limits),
    Shrinking(Box<Shrinker>),
    ExportingRecords {
        run: Box<Run>,
        record_count: u32,
        format: ExportFormat,
        selection: RecordSelection,
    },
    CheckingHistory(Box<MultiLevelCheck>),
    Testing(Box<TestRunner>),
    /// With the number of the next run.
    Measuring(Box<experiment::Runner>, usize),
    Failed(String),
    Done,
}

impl JobRunner {
    /// Parses a job. The first step reports any parse error.
    pub fn from_json(labs: Labs, text: &str) -> JobRunner {
        let state = Job::from_json(labs, text).map_or_else(
            |e| JobState::Failed(e.to_string()),
            |job| initial_state(labs, job),
        );
        JobRunner(state)
    }

    /// Does a little work. Returns `None` after the final answer.
    pub fn step(&mut self) -> Option<WorkerMessage> {
        // Take the state out, so that each arm can move its parts into the next state.
        let state = std::mem::replace(&mut self.0, JobState::Done);
        let (next, message) = match state {
            JobState::RandomSearch {
                search,
                batch,
                runs_tried,
                max_runs,
            } => step_random_search(search, batch, runs_tried, max_runs),
            JobState::SystematicSearch(systematic) => step_systematic_search(systematic),
            JobState::FoundFailure(failing_run, runs_tried, coverage, limits) => {
                report_failing_run(*failing_run, runs_tried, coverage, limits)
            }
            JobState::ReadyToShrink(scenario, limits) => {
                match Shrinker::with_limits(&scenario, limits, DEFAULT_BUDGET) {
                    Some(shrinker) => report_shrink_progress(Box::new(shrinker)),
                    None => (
                        JobState::Done,
                        WorkerMessage::Error(
                            "This run violates no rule, so there is nothing to minimise.".into(),
                        ),
                    ),
                }
            }
            JobState::Shrinking(mut shrinker) => {
                if shrinker.step() {
                    report_shrink_progress(shrinker)
                } else {
                    (
                        JobState::Done,
                        report_minimised_run(&shrinker.best_so_far()),
                    )
                }
            }
            JobState::ExportingRecords {
                run,
                record_count,
                format,
                selection,
            } => step_record_export(run, record_count, format, selection),
            JobState::CheckingHistory(mut check) => {
                if check.step() {
                    let (done, total) = check.progress();
                    (
                        JobState::CheckingHistory(check),
                        WorkerMessage::Progress(done, total),
                    )
                } else {
                    (JobState::Done, WorkerMessage::Text(check.results_json()))
                }
            }
            JobState::Testing(mut runner) => {
                let has_more = runner.step();
                let report = runner.report().clone();
                if has_more {
                    (JobState::Testing(runner), WorkerMessage::Testing(report))
                } else {
                    (JobState::Done, WorkerMessage::Tested(report))
                }
            }
            JobState::Measuring(mut runner, next) if next < runner.experiment().run_count() => {
                let message = WorkerMessage::Measured(next, runner.run(next));
                (JobState::Measuring(runner, next + 1), message)
            }
            JobState::Measuring(..) => (JobState::Done, WorkerMessage::Finished),
            JobState::Failed(error) => (JobState::Done, WorkerMessage::Error(error)),
            JobState::Done => return None,
        };
        self.0 = next;
        Some(message)
    }
}

fn initial_state(labs: Labs, job: Job) -> JobState {
    match job {
        Job::Experiment(job) => {
            match Experiment::parse(labs, &job.text, labs.parse(&job.base).ok().as_ref()) {
                Ok(parsed) => {
                    JobState::Measuring(Box::new(experiment::Runner::new(parsed)), job.first_run)
                }
                Err(error) => JobState::Failed(error.to_string()),
            }
        }
        Job::Explore {
            scenario,
            runs: 0,
            limits,
        } => match SystematicSearch::new(&scenario, limits, DEFAULT_DEPTH) {
            Ok(systematic) => JobState::SystematicSearch(Box::new(systematic)),
            Err(error) => JobState::Failed(error),
        },
        Job::Explore {
            scenario,
            runs: max_runs,
            limits,
        } => start_random_search(scenario, max_runs, limits),
        Job::Shrink { scenario } => JobState::ReadyToShrink(scenario, Limits::default()),
        Job::ExportRecords {
            scenario,
            record_count,
            format,
            selection,
        } => JobState::ExportingRecords {
            run: Box::new(Run::new(scenario)),
            record_count,
            format,
            selection,
        },
        Job::CheckHistory { text, model } => match MultiLevelCheck::parse(&text, model) {
            Ok(check) => JobState::CheckingHistory(Box::new(check)),
            Err(e) => JobState::Failed(e.to_string()),
        },
        Job::Test(TestJob {
            program,
            processes,
            tests,
        }) => match TestRunner::new(&program, processes.as_deref(), tests.as_deref()) {
            Ok(runner) => JobState::Testing(Box::new(runner)),
            Err(InputError::Program(error)) => {
                JobState::Failed(format!("The program has an error on {error}"))
            }
            Err(InputError::Tests(error)) => {
                JobState::Failed(format!("The tests have an error on {error}"))
            }
        },
    }
}

fn start_random_search(scenario: Scenario, max_runs: u64, limits: Limits) -> JobState {
    let search = Box::new(Search::new(scenario).with_limits(limits));
    JobState::RandomSearch {
        search,
        batch: Vec::new(),
        runs_tried: 0,
        max_runs,
    }
}

/// Visits the next states of an exhaustive search.
fn step_systematic_search(mut systematic: Box<SystematicSearch>) -> (JobState, WorkerMessage) {
    for _ in 0..STATES_PER_STEP {
        let next = systematic.step();
        let stats = systematic.stats();
        if let StepResult::Found(failing_run) = next {
            return (
                JobState::FoundFailure(
                    failing_run,
                    stats.states,
                    stats.again,
                    systematic.limits().clone(),
                ),
                WorkerMessage::SearchProgress(stats.states, stats.again),
            );
        }
        if systematic.is_finished() || stats.states >= STATES_MAX {
            let is_exhaustive = systematic.is_finished() && stats.cut == 0;
            return (
                JobState::Done,
                WorkerMessage::AllOrdersChecked(
                    stats.states,
                    stats.again,
                    stats.summary(is_exhaustive, DEFAULT_DEPTH),
                ),
            );
        }
    }
    let stats = systematic.stats();
    (
        JobState::SystematicSearch(systematic),
        WorkerMessage::SearchProgress(stats.states, stats.again),
    )
}

/// Tries one run. The first failing run ends its batch.
fn step_random_search(
    mut search: Box<Search>,
    mut batch: Vec<RunResult>,
    runs_tried: u64,
    max_runs: u64,
) -> (JobState, WorkerMessage) {
    let result = search.attempt(search.next_run_number() + batch.len() as u64);
    let has_failed = result.found.is_some();
    batch.push(result);
    let runs_tried = runs_tried + 1;
    let is_last_run = runs_tried >= max_runs;
    if has_failed || is_last_run || batch.len() as u64 == BATCH_SIZE {
        if let Some(failing_run) = search.merge_batch(std::mem::take(&mut batch)) {
            let coverage = search.coverage().len() as u64;
            let limits = search.limits().clone();
            return (
                JobState::FoundFailure(Box::new(failing_run), runs_tried, coverage, limits),
                WorkerMessage::SearchProgress(runs_tried, coverage),
            );
        }
        if is_last_run {
            return (
                JobState::Done,
                WorkerMessage::NoViolationFound(runs_tried, search.coverage().len() as u64),
            );
        }
    }
    let message = WorkerMessage::SearchProgress(runs_tried, search.coverage().len() as u64);
    (
        JobState::RandomSearch {
            search,
            batch,
            runs_tried,
            max_runs,
        },
        message,
    )
}

/// Reports a failing run before it is shrunk.
fn report_failing_run(
    failing_run: FailingRun,
    runs_tried: u64,
    coverage: u64,
    limits: Limits,
) -> (JobState, WorkerMessage) {
    let run = run_and_settle(failing_run.scenario.clone());
    let summary = summarise_failure(
        &failing_run.scenario,
        &run,
        &failing_run.violation,
        failing_run.liveness,
    );
    (
        JobState::ReadyToShrink(failing_run.scenario, limits),
        WorkerMessage::ViolationFound(runs_tried, coverage, summary),
    )
}

fn report_shrink_progress(shrinker: Box<Shrinker>) -> (JobState, WorkerMessage) {
    let pass = shrinker
        .pass_results()
        .last()
        .map_or(Pass::Start, |stage| stage.pass);
    let message =
        WorkerMessage::Shrinking(ShrinkProgress::new(pass, shrinker.runs(), shrinker.size()));
    (JobState::Shrinking(shrinker), message)
}

fn report_minimised_run(minimised: &MinimisedRun) -> WorkerMessage {
    let run = minimised.replay();
    let mut summary = summarise_failure(
        &minimised.scenario,
        &run,
        &minimised.violation,
        minimised.settle,
    );
    summary.acts = minimised.after.acts as u32;
    summary.processes = minimised.after.processes as u32;
    summary.events = minimised.after.events;
    summary.steps = violation_summary::summary_steps(&run, &minimised.violation).into();
    let steps = minimised
        .stages
        .iter()
        .map(|s| ShrinkProgress::new(s.pass, s.tried, s.size))
        .collect();
    WorkerMessage::Shrunk(summary, steps)
}

pub(super) fn summarise_failure(
    scenario: &Scenario,
    run: &Run,
    violation: &ViolationReport,
    settle: bool,
) -> FailingRunSummary {
    let record = violation.id;
    let at_us = if record < run.trace().len() {
        run.trace().record(record).at_us
    } else {
        run.now_us()
    };
    FailingRunSummary {
        scenario: scenario.to_json(),
        rule: violation.rule.into(),
        explain: violation.explain.clone(),
        record,
        settle,
        acts: scenario.acts.len() as u32,
        processes: run.names().len() as u32,
        events: record.saturating_add(1),
        at_us,
        broken: !scenario.setup.broken.is_empty(),
        steps: Vec::new(),
    }
}

/// Rebuilds the run, then writes the selected records.
fn step_record_export(
    mut run: Box<Run>,
    record_count: u32,
    format: ExportFormat,
    selection: RecordSelection,
) -> (JobState, WorkerMessage) {
    let before = run.trace().len();
    if before < record_count {
        run.seek(before.saturating_add(RECORDS_PER_STEP).min(record_count));
        let simulated = run.trace().len();
        // No new records: the run ended before `record_count`.
        let record_count = if simulated == before {
            simulated
        } else {
            record_count
        };
        return (
            JobState::ExportingRecords {
                run,
                record_count,
                format,
                selection,
            },
            WorkerMessage::Progress(u64::from(simulated), u64::from(record_count)),
        );
    }
    let text = format.write_records_with_steps(&run, &selection.ids(&run));
    let message = text.map_or_else(
        || WorkerMessage::Error(format!("records cannot be exported as {}", format.title())),
        WorkerMessage::Text,
    );
    (JobState::Done, message)
}
