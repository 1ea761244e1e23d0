//! Consistency levels, search limits and verdicts.

use std::rc::Rc;

/// The consistency level to check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Consistency {
    /// A total order that respects real time (Herlihy and Wing 1990).
    Linearizable,
    /// A total order that respects program order (Lamport 1979).
    Sequential,
    /// For each process, an order of all writes and its own reads that respects program order and
    /// reads-from (causal memory: Ahamad, Neiger, Burns, Kohli and Hutto 1995).
    Causal,
    /// No order at all: a queue loses nothing and delivers nothing unexpected. The model
    /// `total-queue` always checks this.
    TotalQueue,
    /// No value of a set is lost, as in Jepsen's checker of this name. For the models `broadcast`
    /// and `g-set`.
    SetFull,
    /// The final reads of a counter return a possible sum.
    Counter,
    /// No id is generated twice.
    UniqueIds,
}

impl Consistency {
    /// The orders that a user can ask for.
    pub const ALL: [Consistency; 3] = [
        Consistency::Linearizable,
        Consistency::Sequential,
        Consistency::Causal,
    ];

    /// Whether it is the check of one of Maelstrom's workloads.
    pub const fn is_workload(self) -> bool {
        matches!(
            self,
            Consistency::SetFull | Consistency::Counter | Consistency::UniqueIds
        )
    }

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// A one-sentence definition for beginners.
    pub const fn definition(self) -> &'static str {
        match self {
            Consistency::Linearizable => {
                "Each operation takes effect at one instant between its call and its return, as if \
                 there were only one copy of the data."
            }
            Consistency::Sequential => {
                "A single order of all operations explains every reply and preserves the order of \
                 each client's operations. It need not match real time."
            }
            Consistency::Causal => {
                "A client that sees a write also sees every write that led to it. Different \
                 clients may see concurrent writes in different orders."
            }
            Consistency::TotalQueue => {
                "A total queue may reorder and duplicate values, but must not lose or invent any."
            }
            Consistency::SetFull => {
                "Reads may be stale, but the last one must return every acknowledged value."
            }
            Consistency::Counter => {
                "Reads may be stale, but each client's final read must return the sum of the adds."
            }
            Consistency::UniqueIds => "No id may be returned twice.",
        }
    }

    /// The adjective for a history that passes.
    pub const fn adjective(self) -> &'static str {
        match self {
            Consistency::Linearizable => "linearizable",
            Consistency::Sequential => "sequentially consistent",
            Consistency::Causal => "causally consistent",
            Consistency::TotalQueue
            | Consistency::SetFull
            | Consistency::Counter
            | Consistency::UniqueIds => "valid",
        }
    }
}

/// Default state limit. A history of 1,000 operations then needs at most about 700 MB.
pub const STATES_DEFAULT: usize = 5_000_000;
/// Default memory limit.
const BYTES_DEFAULT: usize = 2 << 30;

/// Resource limits of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchLimits {
    /// Maximum number of stored states, per part of the history.
    pub states: usize,
    /// Approximate memory limit.
    pub bytes: usize,
}

impl Default for SearchLimits {
    fn default() -> SearchLimits {
        SearchLimits {
            states: STATES_DEFAULT,
            bytes: BYTES_DEFAULT,
        }
    }
}

/// Whether a history is consistent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Yes,
    No,
    /// The search reached a limit before it could decide, or a workload has no operations that
    /// could.
    Unknown,
}

/// The verdict on one part of a history, with evidence. Operations are indices into the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckResult {
    pub verdict: Verdict,
    pub consistency: Consistency,
    /// The part's key or lock, if the history was split.
    pub part: Option<Rc<str>>,
    /// For causal consistency: the process that saw a contradiction.
    pub process: Option<Rc<str>>,
    /// The part's operations.
    pub operations: Vec<usize>,
    /// A valid order of the operations, or the longest valid prefix.
    pub order: Vec<usize>,
    /// The operation that cannot be placed. For sequential consistency, the next one of each
    /// unfinished process.
    pub breaks: Vec<usize>,
    /// The results that the first of `breaks` could have had. For a workload, the evidence as one
    /// sentence.
    pub instead: Vec<String>,
    /// The conflicting operations, if known: the last change before it, or the write that it should
    /// have seen.
    pub against: Vec<usize>,
}

impl CheckResult {
    /// A result without evidence.
    pub(crate) fn new(verdict: Verdict, consistency: Consistency, operations: Vec<usize>) -> Self {
        CheckResult {
            verdict,
            consistency,
            part: None,
            process: None,
            operations,
            order: Vec::new(),
            breaks: Vec::new(),
            instead: Vec::new(),
            against: Vec::new(),
        }
    }
}
