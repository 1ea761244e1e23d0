//! Commands for the search for a run that breaks a rule.

use lightcone_core::engine::explore::Fault;

/// What a search tries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    Random,
    Seeds,
    Orders,
}

impl Source {
    pub(crate) const ALL: [(Source, &'static str); 3] = [
        (Source::Random, "random requests and faults"),
        (Source::Seeds, "the current run with other seeds"),
        (Source::Orders, "all message orders of the current run"),
    ];
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ExploreCommand {
    /// Toggles checking a rule.
    Watch(&'static str),
    /// Toggles breaking a rule on purpose.
    Break(&'static str),
    /// Toggles a kind of fault.
    Allow(Fault),
    /// Maximum faults per run; `None` leaves it to chance.
    Most(Option<u32>),
    /// Maximum number of runs.
    Runs(u64),
    Source(Source),
    /// A custom condition that replaces the rules, unless it is empty.
    Condition(String),
    Start,
    /// Shrinks the open run.
    Shrink,
    Pause,
    Resume,
    Stop,
    Open(Found),
    /// Highlights a step of the minimised run, which is opened if necessary.
    Step(usize),
    /// Shows the minimised run beside the same run with all rules in force.
    Compare,
}

/// The two versions of a run that the search has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Found {
    Shrunk,
    Original,
}
