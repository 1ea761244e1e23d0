//! What a person can ask of the search for a run that breaks a rule.

use lightcone_core::engine::explore::Fault;

/// What a search tries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// Random requests and faults.
    Random,
    /// The open run with other seeds.
    Seeds,
    /// Every order of the open run's messages and requests.
    Orders,
}

impl Source {
    /// All of them, with their names.
    pub(crate) const ALL: [(Source, &'static str); 3] = [
        (Source::Random, "random requests and faults"),
        (Source::Seeds, "the open run with other seeds"),
        (Source::Orders, "every order of the open run’s messages"),
    ];
}

/// Something about a search that a person can ask for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ExploreCommand {
    /// A rule is watched or not.
    Watch(&'static str),
    /// A rule is broken on purpose or not.
    Break(&'static str),
    /// A sort of fault is allowed or not.
    Allow(Fault),
    /// So many faults in one run at most; `None` leaves it to chance.
    Most(Option<u32>),
    /// So many runs at most.
    Runs(u64),
    /// What is tried.
    Source(Source),
    /// A condition of one's own, as text, in place of the rules; none where it is empty.
    Condition(String),
    /// It begins.
    Start,
    /// The open run, which breaks a rule, is made small.
    Shrink,
    /// It stands still.
    Pause,
    /// It goes on.
    Resume,
    /// It ends.
    Stop,
    /// What was found is opened: made small, or as it was found.
    Open(Found),
}

/// The two versions of a run that the search has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Found {
    Shrunk,
    Original,
}
