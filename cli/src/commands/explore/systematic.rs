//! `lightcone explore --systematic`: every order of a small run.

use super::Options;
use super::deadline::Deadline;
use super::outcome::SearchOutcome;
use super::report::{self, SearchInputs};
use crate::output::{ResultStream, replace_file};
use crate::terminal::{Failure, bail, input_error, print_message, show_progress};
use lightcone_base::json::JsonObject;
use lightcone_engine::explore::FailingRun;
use lightcone_engine::explore::systematic::{SearchStats, StepResult, SystematicSearch};
use lightcone_scenario::Scenario;
use std::path::Path;

/// Limit per run. A state takes 16 to 32 bytes.
const STATES_MAX: u64 = 30_000_000;
/// Steps between two checks of the clock.
const STEPS_PER_CHECK: u64 = 4_096;

/// Totals over all runs so far.
#[derive(Default)]
struct SearchTotals {
    runs: u64,
    /// Runs that were explored exhaustively.
    exhaustive_runs: u64,
    stats: SearchStats,
    failing_run: Option<FailingRun>,
}

/// Tries all orders of a scenario's actions. If it has none, uses a few random requests for each
/// successive seed.
pub(super) fn explore(
    options: &Options,
    inputs: SearchInputs<'_>,
    depth: usize,
    stream: ResultStream,
) -> Result<(), Failure> {
    let SearchInputs { base, limits } = inputs;
    if limits.condition.is_some() {
        bail!("--systematic only checks rules and cannot be used with --condition");
    }
    if options.shard.is_some() || options.resume.is_some() {
        bail!("--systematic cannot be used with --shard or --resume");
    }

    let mut deadline = Deadline::start(options)?;
    let save_report =
        |path: Option<&Path>, totals: &SearchTotals, rate: f64, outcome: &SearchOutcome| {
            let Some(path) = path else { return Ok(()) };
            let result = result_json(totals, rate, outcome);
            let json = report::systematic_report_json(result, base, outcome.failing_scenario());
            replace_file(path, json.as_bytes())
        };

    // A scenario with its own actions is searched once. Otherwise each seed gives new requests.
    let default_runs = if options.time_limit.is_some() {
        u64::MAX
    } else {
        1
    };
    let runs = if base.acts.is_empty() {
        options.runs.unwrap_or(default_runs)
    } else {
        1
    };

    let mut totals = SearchTotals::default();
    while totals.runs < runs && totals.failing_run.is_none() && !deadline.must_stop() {
        let scenario = Scenario {
            seed: base.seed.wrapping_add(totals.runs),
            ..base.clone()
        };
        let mut search =
            SystematicSearch::new(&scenario, limits.clone(), depth).map_err(input_error)?;

        let before = totals.stats;
        totals.runs += 1;
        loop {
            let has_more = advance(&mut search, &mut totals);
            totals.stats = merge_stats(before, search.stats());
            show_progress(&format!("{} states", totals.stats.states));
            deadline.save_if_due(|deadline| {
                save_report(
                    options.interim_report(),
                    &totals,
                    deadline.rate_per_second(totals.stats.states),
                    &SearchOutcome::new(totals.failing_run.clone()),
                )
            });
            if !has_more || deadline.must_stop() {
                break;
            }
        }
    }
    show_progress("");

    let is_exhaustive = totals.exhaustive_runs == totals.runs;
    print_message(totals.stats.summary(is_exhaustive, depth));

    // The rate is taken first, so that it excludes the time for minimising.
    let rate = deadline.rate_per_second(totals.stats.states);
    let mut outcome = SearchOutcome::new(totals.failing_run.take());
    outcome.minimise(options, limits, &deadline);

    stream.print(&report::format_result(
        result_json(&totals, rate, &outcome),
        outcome.failing_scenario(),
    ))?;
    save_report(options.report.as_deref(), &totals, rate, &outcome)?;
    outcome.finish(options, &deadline)
}

/// Tries up to [`STEPS_PER_CHECK`] more steps of one run. Returns whether any are left.
fn advance(search: &mut SystematicSearch, totals: &mut SearchTotals) -> bool {
    (0..STEPS_PER_CHECK).all(|_| {
        match search.step() {
            StepResult::More => {}
            StepResult::Found(found) => totals.failing_run = Some(*found),
            StepResult::Over => totals.exhaustive_runs += u64::from(search.stats().cut == 0),
        }
        !search.is_finished() && totals.failing_run.is_none() && search.stats().states < STATES_MAX
    })
}

fn merge_stats(a: SearchStats, b: SearchStats) -> SearchStats {
    SearchStats {
        states: a.states + b.states,
        again: a.again + b.again,
        ends: a.ends + b.ends,
        cut: a.cut + b.cut,
        longest: a.longest.max(b.longest),
        unreal: a.unreal + b.unreal,
    }
}

fn result_json(totals: &SearchTotals, rate: f64, outcome: &SearchOutcome) -> JsonObject {
    let mut o = JsonObject::new();
    let stats = totals.stats;
    o.int("runs", totals.runs)
        .int("whole", totals.exhaustive_runs)
        .int("states", stats.states);
    o.raw("states_per_s", &format!("{rate:.0}"))
        .int("known_again", stats.again);
    o.int("ends", stats.ends)
        .int("cut", stats.cut)
        .int("longest", stats.longest as u64)
        .int("unreal", stats.unreal);
    outcome.add_to_json(&mut o);
    o
}
