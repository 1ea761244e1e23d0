//! Notes on events, from which labels, `data` and explanations are derived.

use super::client::{HeldLock, Job};
use super::locks::{CommandReply, LockEffect, Outcome};
use super::log::{Conflict, Entry, LogEnd};
use super::{Config, Index, Snapshot, Term};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Details of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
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
    Saved(Box<PersistNote>),
    Stands(Box<StatusNote>),
    Applied(Box<AppliedEntry>),
    Replied(Box<ClientReplyNote>),
    Served(Box<ServerReplyNote>),
    Believes(Box<HeldLocksNote>),
    /// A period in which a majority is known to have followed the leader. It remains for the trace
    /// hash.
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
            Note::Believes(note) if matches!(note.change, LockChange::LeaseExpired { .. }) => {
                Some("lease expired")
            }
            Note::Served(served)
                if matches!(
                    **served,
                    ServerReplyNote::Members {
                        result: ReconfigureResult::Done,
                        ..
                    }
                ) =>
            {
                Some("membership changed")
            }
            _ => None,
        }
    }
}

/// The locks that a client thinks it holds, recorded whenever they change.
#[derive(Clone, Debug, BorshSerialize)]
pub struct HeldLocksNote {
    pub(super) held: Vec<(Rc<str>, HeldLock)>,
    pub(super) change: LockChange,
    /// The time from request to grant. `change` lacks it if the client releases a lock in the same
    /// step.
    #[borsh(skip)]
    pub(super) acquisition_us: Option<u64>,
}

/// Why a client's view of its locks changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum LockChange {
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
    pub(super) term: Term,
    pub(super) voted_for: Option<NodeId>,
    pub(super) snapshot: Option<(Index, Term)>,
    pub(super) entries: Vec<(Index, Term)>,
}

/// A server's decision on a vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct VoteNote {
    pub(super) pre: bool,
    pub(super) candidate: NodeId,
    pub(super) reason: VoteReason,
}

/// Why a vote was granted or denied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum VoteReason {
    Granted,
    StaleTerm { current: Term, proposed: Term },
    AlreadyVoted(NodeId),
    LogOutdated { current: LogEnd, proposed: LogEnd },
    HasLeader(NodeId),
    NotVoter,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum AppendResult {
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
    pub(super) result: AppendResult,
}

/// A snapshot that a server has written to disk.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(super) struct SavedSnapshot {
    /// The last entry that it covers.
    pub(super) index: Index,
    pub(super) term: Term,
    /// True if it came from the leader.
    pub(super) installed: bool,
}

/// What a server wrote to disk.
#[derive(Clone, Debug, BorshSerialize)]
pub struct PersistNote {
    /// `None` if the term is not persisted (broken on purpose).
    pub(super) term: Option<Term>,
    pub(super) voted_for: Option<NodeId>,
    pub(super) from: Index,
    pub(super) entries: Rc<[Entry]>,
    pub(super) snapshot: Option<SavedSnapshot>,
}

/// A server's status.
#[derive(Clone, Debug, BorshSerialize)]
pub struct StatusNote {
    pub(super) role: Role,
    pub(super) term: Term,
    pub(super) commit: Index,
    pub(super) leader: Option<NodeId>,
    /// Suspected servers, each with the time in microseconds when the suspicion began.
    pub(super) suspects: Vec<(NodeId, u64)>,
    /// Set only just after this server is elected. The value, which includes its own earlier time
    /// as leader, remains for the trace hash.
    pub(super) leaderless_us: Option<u64>,
    #[borsh(skip)]
    pub(super) config: Config,
}

/// A server's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum Role {
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

impl Role {
    pub(super) const fn name(self) -> &'static str {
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
    pub(super) index: Index,
    pub(super) entry: Entry,
    pub(super) commit: Index,
    pub(super) effects: Rc<[LockEffect]>,
    pub(super) cycles: Vec<Vec<NodeId>>,
    pub(super) reply: Option<CommandReply>,
    /// Set only on the leader. Used only by the charts.
    pub(super) metrics: Option<CommitMetrics>,
}

/// The leader's measurements for one entry.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub(super) struct CommitMetrics {
    /// From the append to the commit, in microseconds; unknown for entries of earlier terms.
    pub(super) commit_latency_us: Option<u64>,
    /// Number of requests sent to other servers since the previous entry was applied. It remains
    /// for the trace hash.
    pub(super) requests_sent: u64,
}

/// The result of a user's request to a client.
#[derive(Clone, Debug, BorshSerialize)]
pub struct ClientReplyNote {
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
    pub(super) const fn name(self) -> &'static str {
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
