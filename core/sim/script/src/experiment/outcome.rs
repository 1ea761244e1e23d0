//! Simulates and measures one run of an experiment.

use super::{Experiment, Outcome};
use crate::parse::Script;
use crate::schedule::{Ending, schedule_to_completion};
use crate::{CompiledScript, Result, compile_script};
use lightcone_base::format::with_thousands;
use lightcone_base::json::millis_text;
use lightcone_engine::measure::{Measure, Measurements};
use lightcone_engine::{Run, UncheckedReason, unchecked_reasons};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

/// A few seconds and a few hundred megabytes for each run.
const RECORDS_MAX: u32 = 2_000_000;
/// How far a program that never comes to rest is followed.
const PROGRAM_RECORDS_MAX: u32 = 100_000;
/// How many groups keep their parsed script. This limits memory, because each may hold a loaded
/// program. The script of any other group is parsed again for each run.
const KEPT_SCRIPTS_MAX: usize = 64;

/// Simulates the runs of an experiment on one thread. The runs of a group differ only in their
/// seed, so it parses their script once.
#[non_exhaustive]
pub struct Runner {
    experiment: Experiment,
    /// By group.
    scripts: BTreeMap<usize, Script>,
}

impl Runner {
    pub fn new(experiment: Experiment) -> Runner {
        Runner {
            experiment,
            scripts: BTreeMap::new(),
        }
    }

    pub fn experiment(&self) -> &Experiment {
        &self.experiment
    }

    /// Gives the same as [`Experiment::run`].
    pub fn run(&mut self, number: usize) -> Outcome {
        let compiled = self.compile(number);
        self.experiment.measure(compiled)
    }

    fn compile(&mut self, run: usize) -> Result<CompiledScript> {
        let experiment = &self.experiment;
        let group = run % experiment.group_count();
        if group >= KEPT_SCRIPTS_MAX {
            return experiment.compile(run);
        }
        let script = match self.scripts.entry(group) {
            Entry::Occupied(kept) => kept.into_mut(),
            Entry::Vacant(slot) => slot.insert(experiment.parse_run(run)?),
        };
        script.scenario.seed = experiment.seed(run);
        schedule_to_completion(script, experiment.lookahead_records_max())
    }
}

impl Experiment {
    fn lookahead_records_max(&self) -> u32 {
        match self.base.lab.spec().program {
            Some(_) => PROGRAM_RECORDS_MAX,
            None => RECORDS_MAX,
        }
    }

    fn parse_run(&self, run: usize) -> Result<Script> {
        Script::parse(self.labs, &self.script(run), Some(&self.base))
    }

    fn compile(&self, run: usize) -> Result<CompiledScript> {
        schedule_to_completion(&self.parse_run(run)?, self.lookahead_records_max())
    }

    /// Like [`Experiment::script_of`], with an `until` line if the script alone would end
    /// elsewhere. This simulates the run.
    pub fn complete_script_of(&self, run: usize) -> String {
        let text = self.script_of(run);
        if let Ok(complete) = self.compile(run)
            && let Ok(plain) = compile_script(self.labs, &text, Some(&self.base))
            && plain.scenario.until_us != complete.scenario.until_us
        {
            return format!(
                "{}\nuntil {}\n",
                text.trim_end(),
                millis_text(complete.scenario.until_us)
            );
        }
        text
    }

    /// Simulates and measures one run. A [`Runner`] is faster for many.
    pub fn run(&self, number: usize) -> Outcome {
        self.measure(self.compile(number))
    }

    fn measure(&self, compiled: Result<CompiledScript>) -> Outcome {
        let compiled = match compiled {
            Ok(compiled) => compiled,
            Err(error) => return failure(&format!("in line {}, {}", error.line, error.message)),
        };
        let until_us = compiled.scenario.until_us;
        let mut run = Run::new(compiled.scenario);
        // Nobody seeks in this run, so it needs no snapshots.
        run.space_out_snapshots(u32::MAX - 1);
        let is_complete = run.seek_time(until_us, RECORDS_MAX);
        if let Some(stop) = run.interruption() {
            return failure(&format!("the program was stopped: {}", stop.message));
        }

        let measured = Measurements::of(&run);
        let mut outcome = check_rules(&run);
        outcome.unanswered = measured.unanswered;
        outcome.failed = measured.failed;
        outcome.requests = measured.requests.len() as u64;
        let limit = match compiled.ending {
            _ if !is_complete => Some(format!(
                "the limit of {} events ends the run",
                with_thousands(RECORDS_MAX.into())
            )),
            Ending::Limit => {
                Some("the limit on events or on retries ends a run that is still busy".into())
            }
            Ending::Stated { cuts_load } if cuts_load || measured.unanswered > 0 => {
                Some("the script ends before its requests do".into())
            }
            _ => None,
        };
        if let Some(limit) = &limit {
            outcome
                .problems
                .push(format!("{limit}, so some values are only bounds"));
        } else if measured.unanswered > 0 {
            outcome.problems.push("some requests get no answer".into());
        }
        if measured.failed > 0 {
            outcome
                .problems
                .push("some requests fail, and count for neither latency nor throughput".into());
        }
        outcome.problems.extend(compiled.notes);
        self.add_values(&mut outcome, &measured, limit.is_some());
        // Whatever still goes on cannot change a request that has its answer.
        if is_complete && compiled.ending == Ending::Limit && measured.unanswered == 0 {
            outcome
                .bounds
                .retain(|&index| !measured.request_keys.contains(&self.measures[index].1.key));
        }
        outcome
    }

    fn add_values(&self, outcome: &mut Outcome, measured: &Measurements, is_cut_short: bool) {
        let own = self.base.lab.script_profile().measures;
        for (
            index,
            (
                _,
                Measure {
                    key, name, unit, ..
                },
            ),
        ) in self.measures.iter().enumerate()
        {
            let is_of_requests = measured.request_keys.contains(key)
                || own.iter().any(|own| own.key == *key && own.needs_requests);
            if is_of_requests && *unit == "ms" && measured.unanswered + measured.failed > 0 {
                outcome.partial.push(index);
            }
            let found = measured.values.iter().find(|(other, _)| other.key == *key);
            let value = found.and_then(|(_, value)| *value);
            if value.is_none() {
                outcome
                    .problems
                    .push(format!("“{name}” has nothing to measure"));
            } else if is_cut_short {
                outcome.bounds.push(index);
            } else if measured.unfinished.contains(key) {
                outcome.bounds.push(index);
                outcome.problems.push(format!(
                    "“{name}” is a lower bound, because the run ends first"
                ));
            }
            outcome.values.push(value);
        }
        if self
            .measures
            .iter()
            .any(|(_, measure)| measured.request_keys.contains(&measure.key))
        {
            for operation in &measured.uncounted_operations {
                outcome.problems.push(format!(
                    "no “{operation}” request gets a reply, so those are not counted"
                ));
            }
        }
    }
}

fn failure(reason: &str) -> Outcome {
    Outcome {
        problems: vec![format!("there is no result, because {reason}")],
        ..Outcome::default()
    }
}

fn check_rules(run: &Run) -> Outcome {
    let spec = run.scenario().lab.spec();
    let mut problems = Vec::new();
    for violation in run.violations() {
        problems.push(format!(
            "the rule “{}” is violated",
            spec.plain_name(violation.rule)
        ));
    }
    for (rule, reason) in unchecked_reasons(run) {
        if reason != UncheckedReason::NotSettled {
            problems.push(format!(
                "the rule “{}” is not checked",
                spec.plain_name(rule)
            ));
        }
    }
    let is_safe = if run.is_violated() {
        Some(false)
    } else {
        problems.is_empty().then_some(true)
    };
    Outcome {
        is_safe,
        problems,
        ..Outcome::default()
    }
}
