//! The random search: tries runs in numerical order, in batches. It reports the failing run with
//! the lowest number, however many threads there are.

use super::deadline::Deadline;
use super::outcome::SearchOutcome;
use super::report::{self, SearchInputs};
use super::{Options, Shard};
use crate::input::read_text;
use crate::output::{ResultStream, replace_file};
use crate::terminal::{Context, Failure, show_progress};
use lightcone_base::json::JsonObject;
use lightcone_engine::explore::{BATCH_SIZE, FailingRun, RunResult, Search};
use rayon_core::ThreadPool;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

struct Explorer<'a> {
    options: &'a Options,
    inputs: SearchInputs<'a>,
    shard: Shard,
    search: Search,
    /// Runs tried so far, including those before the search was resumed.
    run_count: u64,
    /// Of the runs since the start or resumption, those that broke an assumption.
    outside_count: usize,
}

pub(super) fn explore(
    options: &Options,
    inputs: SearchInputs<'_>,
    stream: ResultStream,
) -> Result<(), Failure> {
    let mut explorer = Explorer::new(options, inputs)?;
    let mut deadline = Deadline::start(options)?;
    let jobs = options
        .jobs
        .unwrap_or_else(|| std::thread::available_parallelism().map_or(1, |n| n.get() as u64));
    // The threads live as long as the search, since each may start a Python interpreter.
    let threads = crate::threads::pool(jobs.min(BATCH_SIZE) as usize).context("--jobs")?;
    let initial_run_count = explorer.run_count;
    let mut failing_run = None;
    while failing_run.is_none()
        && options.runs.is_none_or(|runs| explorer.run_count < runs)
        && !deadline.must_stop()
    {
        deadline.save_if_due(|deadline| {
            explorer.save_state()?;
            explorer.save_report(
                options.interim_report(),
                deadline.rate_per_second(explorer.run_count - initial_run_count),
                &SearchOutcome::default(),
            )
        });
        failing_run = explorer.try_batch(&threads);
        show_progress(&format!(
            "{} runs, coverage {}",
            explorer.run_count,
            explorer.search.coverage().len()
        ));
    }
    show_progress("");
    let rate = deadline.rate_per_second(explorer.run_count - initial_run_count);
    let mut outcome = SearchOutcome::new(failing_run);
    outcome.minimise(options, inputs.limits, &deadline);
    // Not before minimising: if the program is killed there, the resumed search has to find the
    // failing run again.
    explorer.save_state()?;
    stream.print(&report::format_result(
        explorer.result_json(rate, &outcome),
        outcome.failing_scenario(),
    ))?;
    explorer.save_report(options.report.as_deref(), rate, &outcome)?;
    outcome.finish(options, &deadline)
}

impl<'a> Explorer<'a> {
    fn new(options: &'a Options, inputs: SearchInputs<'a>) -> Result<Self, Failure> {
        let shard = options.shard.unwrap_or(Shard {
            number: 1,
            count: 1,
        });
        let (search, run_count) = match &options.resume {
            Some(path) if path.exists() => {
                report::read_state(&read_text(path)?, inputs, shard).in_file(path)?
            }
            _ => {
                let mut search = Search::new(inputs.base.clone());
                search.skip((shard.number - 1) * BATCH_SIZE);
                (search, 0)
            }
        };
        let search = search.with_limits(inputs.limits.clone());
        Ok(Explorer {
            options,
            inputs,
            shard,
            search: if options.unguided {
                search.unguided()
            } else {
                search
            },
            run_count,
            outside_count: 0,
        })
    }

    fn try_batch(&mut self, threads: &ThreadPool) -> Option<FailingRun> {
        // A resumed search may be in the middle of a batch.
        let left_in_batch = BATCH_SIZE - self.search.next_run_number() % BATCH_SIZE;
        let count = self.options.runs.map_or(left_in_batch, |runs| {
            (runs - self.run_count).min(left_in_batch)
        });
        let batch = run_batch(&self.search, count, threads);
        self.run_count += batch.len() as u64;
        self.outside_count += batch
            .iter()
            .filter(|result| result.is_outside_assumptions)
            .count();
        let failing_run = self.search.merge_batch(batch);
        if failing_run.is_none() && count == left_in_batch {
            self.search.skip((self.shard.count - 1) * BATCH_SIZE);
        }
        failing_run
    }

    fn result_json(&self, rate: f64, outcome: &SearchOutcome) -> JsonObject {
        let mut o = JsonObject::new();
        o.int("runs", self.run_count)
            .raw("runs_per_s", &format!("{rate:.0}"));
        o.int("coverage", self.search.coverage().len() as u64);
        if self.outside_count > 0 {
            o.int("runs_outside_assumptions", self.outside_count as u64);
        }
        outcome.add_to_json(&mut o);
        o
    }

    fn save_state(&self) -> Result<(), Failure> {
        let Some(path) = &self.options.resume else {
            return Ok(());
        };
        replace_file(
            path,
            report::state_json(&self.search, self.inputs, self.shard, self.run_count).as_bytes(),
        )
    }

    fn save_report(
        &self,
        path: Option<&Path>,
        rate: f64,
        outcome: &SearchOutcome,
    ) -> Result<(), Failure> {
        let Some(path) = path else { return Ok(()) };
        let text = report::random_report_json(
            self.result_json(rate, outcome),
            self.inputs,
            self.shard,
            self.search.coverage(),
            outcome.failing_scenario(),
        );
        replace_file(path, text.as_bytes())
    }
}

/// One thread's share of a batch: takes run numbers from `next` until they reach `end`. A failing
/// run lowers `end`, so that no thread starts a later one.
fn attempt_runs(search: &Search, next: &AtomicU64, end: &AtomicU64) -> Vec<RunResult> {
    let mut results = Vec::new();
    loop {
        let number = next.fetch_add(1, Ordering::Relaxed);
        if number >= end.load(Ordering::Relaxed) {
            return results;
        }
        let result = search.attempt(number);
        if result.found.is_some() {
            end.fetch_min(number, Ordering::Relaxed);
        }
        results.push(result);
    }
}

/// Tries the next runs of a search in parallel, up to the first one that fails.
fn run_batch(search: &Search, runs: u64, threads: &ThreadPool) -> Vec<RunResult> {
    let from = search.next_run_number();
    let next = AtomicU64::new(from);
    let end = AtomicU64::new(from + runs);
    let mut all: Vec<RunResult> = threads
        .broadcast(|_| attempt_runs(search, &next, &end))
        .into_iter()
        .flatten()
        .collect();

    // Drop the runs after the first failing one, since thread timing decides which were tried.
    let first = all
        .iter()
        .filter(|t| t.found.is_some())
        .map(|t| t.number)
        .min()
        .unwrap_or(u64::MAX);
    all.retain(|t| t.number <= first);
    all
}
