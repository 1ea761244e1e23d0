//! Long pieces of work: what they are, told as JSON between the page and its helper in the background.
//!
//! The helper is the page's own program, started once more where there is no window. It is loaded when the first piece
//! of work begins and ended with the last word of it, or when the person stops it. It does its [`Task`] in slices, so it
//! hears when it shall pause.

pub(crate) mod challenge;
pub(crate) mod embed;
pub(crate) mod exercise;
pub(crate) mod explore;
pub(crate) mod judge;
pub(crate) mod picture;
mod records;
mod task;
mod tell;
#[cfg(test)]
mod tests;
mod wire;

pub(crate) use records::Chosen;
pub(crate) use task::Task;
pub(crate) use tell::Told;

use lightcone_core::engine::explore::{CONDITION, Limits};
use lightcone_core::engine::shrink::{Pass, Size};
use lightcone_core::histories::Model;
use lightcone_core::scenario::Scenario;
use lightcone_core::views::export::Form;
use serde::{Deserialize, Serialize};

/// Most runs of one search.
pub(crate) const RUNS_MAX: u64 = 10_000_000;
/// Most faults that can be asked for in one run.
pub(crate) const FAULTS_MAX: u32 = 24;

/// A piece of work.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Job {
    /// Look for a run that breaks a rule, and make it small.
    Explore {
        /// What to vary.
        scenario: Scenario,
        /// How many runs to try; 0 for every order of this one.
        runs: u64,
        /// What the search keeps to.
        limits: Limits,
    },
    /// Make a run that breaks a rule small.
    Shrink {
        /// The run.
        scenario: Scenario,
    },
    /// Write records of a run as a text for other programs.
    Records {
        /// The run.
        scenario: Scenario,
        /// So many records of it are known.
        known: u32,
        /// The form.
        form: Form,
        /// Those that are written.
        chosen: Chosen,
    },
    /// Judge a history.
    Judge {
        /// In any notation that is read.
        text: String,
        /// What it is held against.
        model: Model,
    },
}

/// A run that breaks a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Bad {
    /// Its scenario, as text.
    pub scenario: String,
    /// The rule.
    pub rule: String,
    /// Why, in a sentence.
    pub explain: String,
    /// Number of the record at which it breaks.
    pub record: u32,
    /// Whether only settling shows it.
    pub settle: bool,
    /// Acts, a workload counting as one.
    pub acts: u32,
    /// Processes.
    pub processes: u32,
    /// Records until the rule breaks.
    pub events: u32,
    /// When it breaks, in microseconds.
    pub at_us: u64,
}

/// How small a bad run is by now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Step {
    /// What was done last, in a few words.
    pub says: String,
    /// Runs made for it so far.
    pub runs: u32,
    /// Acts.
    pub acts: u32,
    /// Processes.
    pub processes: u32,
    /// Records until the rule breaks.
    pub events: u32,
}

impl Bad {
    /// What happens in it, in a few words.
    pub(crate) fn says(&self) -> String {
        if self.rule == CONDITION { self.explain.clone() } else { format!("{} breaks. {}", self.rule, self.explain) }
    }

    /// Plays a scenario to its end; `None` where no rule breaks.
    pub(crate) fn of(scenario: Scenario) -> Option<Bad> {
        let run = lightcone_core::engine::run(scenario);
        let violation = run.violations().into_iter().next()?;
        let at_us = run.trace().record(violation.id).at_us;
        let size = Size { acts: run.scenario().acts.len(), processes: run.names().len(), events: violation.id + 1 };
        Some(task::described(
            run.scenario(),
            (violation.rule, violation.explain.as_str(), violation.id),
            false,
            size,
            at_us,
        ))
    }
}

impl Step {
    fn of(pass: Pass, runs: u32, size: Size) -> Step {
        let acts = u32::try_from(size.acts).unwrap_or(u32::MAX);
        let processes = u32::try_from(size.processes).unwrap_or(u32::MAX);
        Step { says: pass.says().into(), runs, acts, processes, events: size.events }
    }
}

/// What is told of a piece of work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Word {
    /// So much of so much is done.
    Progress(u64, u64),
    /// So many runs were tried, and have seen so much.
    Tried(u64, u64),
    /// After so many runs, which have seen so much, one that breaks a rule; it will be made small.
    Found(u64, u64, Bad),
    /// It gets smaller.
    Shrinking(Step),
    /// As small as it gets, and what each pass came to.
    Small(Bad, Vec<Step>),
    /// None of so many runs, which have seen so much, breaks a rule.
    Nothing(u64, u64),
    /// No order of a run breaks a rule: states, events that led to known ones, and what was and was not covered.
    Covered(u64, u64, String),
    /// The text asked for.
    Text(String),
    /// It could not be done.
    Error(String),
}

impl Job {
    /// What it is, for people.
    pub(crate) fn says(&self) -> &'static str {
        match self {
            Job::Explore { .. } => "Looking for a run that breaks a rule",
            Job::Shrink { .. } => "Making a bad run small",
            Job::Records { form: Form::JsonLines, .. } => "Writing the trace",
            Job::Records { .. } => "Writing the file",
            Job::Judge { .. } => "Looking for an order",
        }
    }
}

impl Word {
    /// Whether it is the last one.
    pub(crate) fn is_answer(&self) -> bool {
        !matches!(self, Word::Progress(..) | Word::Tried(..) | Word::Found(..) | Word::Shrinking(_))
    }

    /// Whether it may be left out where another one follows at once.
    pub(crate) fn is_passing(&self) -> bool {
        matches!(self, Word::Progress(..) | Word::Tried(..) | Word::Shrinking(_))
    }
}
