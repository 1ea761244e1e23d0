//! The end of a search, random or systematic: minimises the failing run and writes it out.

use super::deadline::Deadline;
use super::{Options, report};
use crate::output::{is_stdout, write_file};
use crate::terminal::{Failure, print_message, shell_quote, warn};
use lightcone_analysis::violation_summary;
use lightcone_base::json::JsonObject;
use lightcone_engine::explore::{FailingRun, Limits, make_self_contained};
use lightcone_engine::shrink::{DEFAULT_BUDGET, MinimisedRun, Shrinker};
use lightcone_scenario::Scenario;
use lightcone_trace::explanation::Explanation;
use std::io::IsTerminal;

/// What a search found. The default is "nothing".
#[derive(Default)]
pub(super) struct SearchOutcome {
    failing_run: Option<FailingRun>,
    /// With the three steps that lead to its violation.
    minimised: Option<(MinimisedRun, [Explanation; 3])>,
    reproducer: Option<Reproducer>,
}

/// The smallest scenario that shows the violation.
struct Reproducer {
    scenario: Scenario,
    /// Whether the violation appears only with `--settle`.
    needs_settling: bool,
}

impl SearchOutcome {
    pub(super) fn new(failing_run: Option<FailingRun>) -> SearchOutcome {
        let reproducer = failing_run.as_ref().map(|failing_run| {
            let (scenario, needs_settling) = make_self_contained(
                &failing_run.scenario,
                failing_run.violation.rule,
                failing_run.liveness,
            );
            Reproducer {
                scenario,
                needs_settling,
            }
        });
        SearchOutcome {
            failing_run,
            minimised: None,
            reproducer,
        }
    }

    /// Minimises the failing run. After an interruption, the smallest run so far is kept.
    pub(super) fn minimise(&mut self, options: &Options, limits: &Limits, deadline: &Deadline) {
        let failing_run = if options.no_shrink {
            None
        } else {
            self.failing_run.as_ref()
        };
        if let Some(mut shrinker) = failing_run.and_then(|failing_run| {
            Shrinker::with_limits(&failing_run.scenario, limits.clone(), DEFAULT_BUDGET)
        }) {
            while deadline.signal().is_none() && shrinker.step() {}
            let minimised = shrinker.best_so_far();
            self.reproducer = Some(Reproducer {
                scenario: minimised.scenario.clone(),
                needs_settling: minimised.settle,
            });
            let steps = violation_summary::summary_steps(&minimised.replay(), &minimised.violation);
            self.minimised = Some((minimised, steps));
        }
    }

    pub(super) fn failing_scenario(&self) -> Option<&Scenario> {
        self.reproducer
            .as_ref()
            .map(|reproducer| &reproducer.scenario)
    }

    /// Adds the violation and the result of minimising it to a JSON object.
    pub(super) fn add_to_json(&self, object: &mut JsonObject) {
        object.raw(
            "violation",
            &self
                .failing_run
                .as_ref()
                .map_or("null".into(), report::violation_json),
        );
        if let Some((minimised, _)) = &self.minimised {
            object.raw("shrunk", &report::minimised_json(minimised));
        }
    }

    /// Writes the failing scenario and returns the result of the command.
    pub(super) fn finish(&self, options: &Options, deadline: &Deadline) -> Result<(), Failure> {
        let Some(Reproducer {
            scenario,
            needs_settling,
        }) = &self.reproducer
        else {
            let Some(signal) = deadline.signal() else {
                return Ok(());
            };
            warn(if options.resume.is_some() {
                "interrupted; run the same command to continue"
            } else {
                "interrupted"
            });
            return Err(Failure::Interrupted(signal));
        };
        // Scripts find the steps in the JSON.
        if let Some((_, steps)) = self.minimised.as_ref()
            && std::io::stderr().is_terminal()
        {
            for (number, step) in (1..).zip(steps) {
                print_message(format!("{number}. {}", step.sentence));
            }
        }
        if let Some(path) = &options.output {
            write_file(path, scenario.to_json().as_bytes())?;
            if *needs_settling || !is_stdout(path) {
                let settle = if *needs_settling { " --settle" } else { "" };
                print_message(format!(
                    "To reproduce: lightcone run{settle} {}",
                    shell_quote(&path.to_string_lossy())
                ));
            }
        }
        Err(Failure::Violated)
    }
}
