//! Notes on events, from which labels, `data` and explanations are derived.

use super::client::{Held, Job};
use super::locks::{Effect, Outcome};
use super::log::{Conflict, Entry};
use super::{Config, Index, Snapshot, Term};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Details of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    Booted(Box<Booted>),
    /// A server handled a vote request.
    Voted(Voted),
    /// A server handled an append or a snapshot.
    Appended(Appended),
    /// The leader handled a rejected append.
    SteppedBack {
        /// The follower's new next index.
        next: Index,
    },
    Saved(Box<Saved>),
    Stands(Box<Stands>),
    Applied(Box<AppliedEntry>),
    Replied(Box<Replied>),
    Served(Box<Served>),
    Believes(Box<Believes>),
    /// A period in which a majority is known to have followed the leader. Used only by the charts.
    Led {
        from_us: u64,
        to_us: u64,
    },
    /// No further details.
    Nothing,
    /// The leader accepted a membership change but cannot start it yet.
    ChangeDelayed,
    /// The leader's removal is committed, so it steps down.
    HandsOver,
    /// A server learned from a notice that it is no longer a voter.
    Retired,
    /// The election timer expired on a server that is not a voter.
    NoElection,
}

impl Note {
    /// The milestone's name, if this event is one that users may want to jump to.
    pub(super) const fn milestone(&self) -> Option<&'static str> {
        match self {
            Note::Applied(applied) if !applied.cycles.is_empty() => Some("deadlock"),
            Note::Believes(believes) if matches!(believes.became, Became::Over { .. }) => Some("lease expired"),
            Note::Served(served) if matches!(**served, Served::Members { result: Reconfigured::Done, .. }) => {
                Some("membership changed")
            }
            _ => None,
        }
    }
}

/// The locks that a client thinks it holds, recorded whenever they change.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Believes {
    pub(super) held: Vec<(Rc<str>, Held)>,
    pub(super) became: Became,
}

/// Why a client's view of its locks changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum Became {
    /// A lock was granted, `us` microseconds after the request.
    Holder { us: u64 },
    /// The client sent a release.
    GivenBack,
    /// The leader reported that a lock is no longer held as of `index`.
    Taken { index: Index },
    /// The leader reported that the session has ended.
    Ended,
    /// The lease, measured from `sent_us`, expired on the client's clock.
    Over { sent_us: Option<u64> },
}

/// What a server found on its disk.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Booted {
    pub(super) term: Term,
    pub(super) voted_for: Option<NodeId>,
    pub(super) snapshot: Option<(Index, Term)>,
    pub(super) entries: Vec<(Index, Term)>,
}

/// A server's decision on a vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Voted {
    pub(super) pre: bool,
    pub(super) candidate: NodeId,
    pub(super) because: Because,
}

/// Why a vote was granted or denied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum Because {
    Granted,
    OldTerm { mine: Term, asked: Term },
    VotedFor(NodeId),
    Behind { mine: (Term, Index), asked: (Term, Index) },
    HasLeader(NodeId),
    NotVoter,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum Fate {
    OldTerm { mine: Term },
    Refused { prev_index: Index, prev_term: Term, conflict: Conflict },
    Taken { new: u32, dropped: u32, commit: Index },
    Snapshot { index: Index, needed: bool },
}

/// The result of an append or a snapshot at its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Appended {
    pub(super) fate: Fate,
}

/// What a server wrote to disk.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Saved {
    /// `None` if the term is not persisted (broken on purpose).
    pub(super) term: Option<Term>,
    pub(super) voted_for: Option<NodeId>,
    pub(super) from: Index,
    pub(super) entries: Rc<[Entry]>,
    /// Index and term of a snapshot, and whether it came from the leader.
    pub(super) snapshot: Option<(Index, Term, bool)>,
}

/// A server's status.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Stands {
    pub(super) role: Standing,
    pub(super) term: Term,
    pub(super) commit: Index,
    pub(super) leader: Option<NodeId>,
    /// Suspected servers, each with the time in microseconds when the suspicion began.
    pub(super) suspects: Vec<(NodeId, u64)>,
    /// Time without a leader, set only just after this server is elected. Used only by the charts.
    pub(super) leaderless_us: Option<u64>,
}

/// A server's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum Standing {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

impl Standing {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Standing::Follower => "follower",
            Standing::PreCandidate => "precandidate",
            Standing::Candidate => "candidate",
            Standing::Leader => "leader",
        }
    }
}

/// An entry that was applied.
#[derive(Clone, Debug, BorshSerialize)]
pub struct AppliedEntry {
    pub(super) index: Index,
    pub(super) entry: Entry,
    pub(super) commit: Index,
    pub(super) effects: Rc<[Effect]>,
    pub(super) cycles: Vec<Vec<NodeId>>,
    pub(super) answer: Option<(NodeId, u32, Outcome)>,
    /// Set only on the leader. Used only by the charts.
    pub(super) measured: Option<Measured>,
}

/// The leader's measurements for one entry.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(super) struct Measured {
    /// From the append to the commit, in microseconds; unknown for entries of earlier terms.
    pub(super) round_us: Option<u64>,
    /// Number of requests sent to other servers since the previous entry was applied.
    pub(super) asked: u64,
}

/// The result of a user's request to a client.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Replied {
    pub(super) client: NodeId,
    pub(super) job: Job,
    pub(super) session: u32,
    pub(super) serial: u32,
    /// `None` for a read.
    pub(super) outcome: Option<Outcome>,
    pub(super) token: u32,
    /// The result of a read.
    pub(super) table: Option<Rc<Snapshot>>,
}

/// The result of a user's request to a server.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Served {
    Transfer {
        to: NodeId,
        /// The outcome in a word or two.
        result: &'static str,
    },
    Metrics(Vec<(&'static str, String)>),
    Members {
        result: Reconfigured,
        config: Config,
        leader: Option<NodeId>,
    },
}

/// How a request for a membership change ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Reconfigured {
    Done,
    NotLeader,
    Busy,
    LastVoter,
    TooSlow,
    Unknown,
}

impl Reconfigured {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Reconfigured::Done => "done",
            Reconfigured::NotLeader => "not the leader",
            Reconfigured::Busy => "busy",
            Reconfigured::LastVoter => "last voter",
            Reconfigured::TooSlow => "timed out",
            Reconfigured::Unknown => "unknown",
        }
    }
}
