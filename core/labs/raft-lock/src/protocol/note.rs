//! Notes on events, from which labels, `data` and explanations are derived.

use super::client::HeldLocks;
use super::locks::{CommandReply, LockEffect};
use super::log::LogEnd;
use super::{Config, Conflict, Entry, Index, Job, Outcome, Snapshot, Term};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Details of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    /// A server started and read its disk.
    Booted(Box<BootNote>),
    /// A server handled a vote request.
    Voted(VoteNote),
    /// A server handled an append or a snapshot.
    Appended(AppendNote),
    /// The leader handled a rejected append.
    SteppedBack {
        /// The follower's new next index.
        next: Index,
    },
    /// A server wrote to its disk.
    Saved(Box<PersistNote>),
    /// A server reported its status: role, term, commit index, leader and suspects.
    Stands(Box<StatusNote>),
    /// A server applied a committed entry to its lock table.
    Applied(Box<AppliedEntry>),
    /// A client answered a user's request.
    Replied(Box<ClientReplyNote>),
    /// A server answered a user's request.
    Served(Box<ServerReplyNote>),
    /// The locks that a client thinks it holds have changed.
    Believes(Box<HeldLocksNote>),
    /// A period in which a majority is known to have followed the leader. The note is kept because
    /// removing it would change the trace hash.
    Led { from_us: u64, to_us: u64 },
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

/// The locks that a client thinks it holds, recorded whenever they change.
#[derive(Clone, Debug, BorshSerialize)]
pub struct HeldLocksNote {
    pub(crate) held: HeldLocks,
    pub(crate) change: LockChange,
    /// The time from request to grant. `change` lacks it if the client releases a lock in the same
    /// step.
    #[borsh(skip)]
    pub(crate) acquisition_us: Option<u64>,
}

/// Why a client's view of its locks changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum LockChange {
    /// A lock was granted, `us` microseconds after the request.
    Granted { us: u64 },
    /// The client sent a release.
    Released,
    /// The leader reported that a lock is no longer held as of `index`.
    Revoked { index: Index },
    /// The leader reported that the session has ended.
    SessionEnded,
    /// The lease, measured from `sent_us`, expired on the client's clock.
    LeaseExpired { sent_us: Option<u64> },
}

/// What a server found on its disk.
#[derive(Clone, Debug, BorshSerialize)]
pub struct BootNote {
    pub(crate) term: Term,
    pub(crate) voted_for: Option<NodeId>,
    /// The last entry that the snapshot covers; `None` without a snapshot.
    pub(crate) snapshot: Option<(Index, Term)>,
    pub(crate) entries: Vec<(Index, Term)>,
}

/// A server's decision on a vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct VoteNote {
    /// Whether the request was a PreVote.
    pub(crate) pre: bool,
    pub(crate) candidate: NodeId,
    pub(crate) reason: VoteReason,
}

/// Why a vote was granted or denied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum VoteReason {
    Granted,
    StaleTerm {
        current: Term,
        proposed: Term,
    },
    /// The server has already voted for this candidate in the term.
    AlreadyVoted(NodeId),
    LogOutdated {
        current: LogEnd,
        proposed: LogEnd,
    },
    /// The server still recognises this leader.
    HasLeader(NodeId),
    NotVoter,
}

/// How a server responded to an append or a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum AppendResult {
    StaleTerm {
        current: Term,
    },
    Rejected {
        prev_index: Index,
        prev_term: Term,
        conflict: Conflict,
    },
    Accepted {
        new: u32,
        dropped: u32,
        commit: Index,
    },
    Snapshot {
        index: Index,
        needed: bool,
    },
}

/// The result of an append or a snapshot at its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct AppendNote {
    pub(crate) result: AppendResult,
}

/// A snapshot that a server has written to disk.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(crate) struct SavedSnapshot {
    /// The last entry that it covers.
    pub(crate) index: Index,
    pub(crate) term: Term,
    /// True if it came from the leader.
    pub(crate) installed: bool,
}

/// What a server wrote to disk.
#[derive(Clone, Debug, BorshSerialize)]
pub struct PersistNote {
    /// `None` if the term is not persisted (broken on purpose).
    pub(crate) term: Option<Term>,
    pub(crate) voted_for: Option<NodeId>,
    /// The index of the first of `entries`. They replace the log from there on.
    pub(crate) from: Index,
    pub(crate) entries: Rc<[Entry]>,
    pub(crate) snapshot: Option<SavedSnapshot>,
}

/// A server's status.
#[derive(Clone, Debug, BorshSerialize)]
pub struct StatusNote {
    pub(crate) role: Role,
    pub(crate) term: Term,
    pub(crate) commit: Index,
    pub(crate) leader: Option<NodeId>,
    /// Suspected servers, each with the time in microseconds when the suspicion began.
    pub(crate) suspects: Vec<(NodeId, u64)>,
    /// Set only just after this server is elected. The value, which includes its own earlier time
    /// as leader, is kept because removing it would change the trace hash.
    pub(crate) leaderless_us: Option<u64>,
    #[borsh(skip)]
    pub(crate) config: Config,
}

/// A server's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

impl Role {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Role::Follower => "follower",
            Role::PreCandidate => "precandidate",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
        }
    }
}

/// An entry that was applied.
#[derive(Clone, Debug, BorshSerialize)]
pub struct AppliedEntry {
    pub(crate) index: Index,
    pub(crate) entry: Entry,
    pub(crate) commit: Index,
    /// The entry's changes to the lock table.
    pub(crate) effects: Rc<[LockEffect]>,
    /// The clients in each deadlock that the entry broke, with the victim first.
    pub(crate) cycles: Vec<Vec<NodeId>>,
    pub(crate) reply: Option<CommandReply>,
    /// Set only on the leader. Used only by the charts.
    pub(crate) metrics: Option<CommitMetrics>,
}

/// The leader's measurements for one entry.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(crate) struct CommitMetrics {
    /// From the append to the commit, in microseconds; unknown for entries of earlier terms.
    pub(crate) commit_latency_us: Option<u64>,
    /// Number of requests sent to other servers since the previous entry was applied. It is kept
    /// because removing it would change the trace hash.
    pub(crate) requests_sent: u64,
}

/// The result of a user's request to a client.
#[derive(Clone, Debug, BorshSerialize)]
pub struct ClientReplyNote {
    pub(crate) client: NodeId,
    pub(crate) job: Job,
    pub(crate) session: u32,
    pub(crate) serial: u32,
    /// `None` for a read.
    pub(crate) outcome: Option<Outcome>,
    pub(crate) token: u32,
    /// The result of a read.
    pub(crate) table: Option<Rc<Snapshot>>,
}

/// The result of a user's request to a server.
#[derive(Clone, Debug, BorshSerialize)]
pub enum ServerReplyNote {
    Transfer {
        to: NodeId,
        /// The outcome in a word or two.
        result: &'static str,
    },
    Metrics(Vec<(&'static str, String)>),
    Members {
        result: ReconfigureResult,
        config: Config,
        leader: Option<NodeId>,
    },
}

/// The results of a successful transfer. They are strings rather than an enum, because the trace
/// hashes contain them as strings.
impl ServerReplyNote {
    pub(crate) const STEPPED_DOWN: &'static str = "stepped down";
    pub(crate) const LEADS_ALREADY: &'static str = "it leads already";
}

/// How a request for a membership change ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum ReconfigureResult {
    Done,
    NotLeader,
    Busy,
    LastVoter,
    TooSlow,
    Unknown,
}

impl ReconfigureResult {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            ReconfigureResult::Done => "done",
            ReconfigureResult::NotLeader => "not the leader",
            ReconfigureResult::Busy => "busy",
            ReconfigureResult::LastVoter => "last voter",
            ReconfigureResult::TooSlow => "timed out",
            ReconfigureResult::Unknown => "unknown",
        }
    }
}
