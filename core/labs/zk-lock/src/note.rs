//! Notes on events, from which labels, `data` and explanations are derived.

use super::file::{Access, Verdict};
use super::log::{Entry, Zxid};
use super::setup::{Job, LockMode};
use super::tree::{Origin, Path, SessionId};
use super::{Answer, Standing, Vote, Word};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Details of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    Stands(Box<Stands>),
    Heard(Heard),
    /// The new leader steps down because follower `by` has a newer history.
    Outdone {
        by: NodeId,
    },
    Saved(Saved),
    Applied(Box<Entry>),
    /// A server applied the start or end of a session.
    Session {
        session: SessionId,
        client: NodeId,
        event: SessionEvent,
    },
    /// The leader's verdict on a client's session.
    Ruled(Origin, Word),
    /// A server rejected a client's message.
    TurnedAway(Turned),
    /// Watches fire.
    Notified {
        /// The path of the first affected node.
        path: Path,
        /// Number of notifications sent.
        count: u32,
    },
    Connection(Box<Connection>),
    Lock(Box<LockState>),
    Accessed(Box<FileAccess>),
    Replied(Box<Replied>),
    Nested(Box<Nested>),
}

impl Note {
    /// The milestone's name, if this event is one that users may want to jump to.
    pub(super) const fn milestone(&self) -> Option<&'static str> {
        match self {
            Note::Accessed(access) if !access.accepted => Some("rejected"),
            Note::Session { event: SessionEvent::Expired, .. } => Some("expired"),
            _ => None,
        }
    }
}

/// A server's status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Stands {
    pub(super) standing: Standing,
    /// The last epoch in which the server completed synchronisation.
    pub(super) epoch: u32,
    /// The last logged transaction.
    pub(super) last: Zxid,
    pub(super) leader: Option<NodeId>,
    /// Whether the server serves clients.
    pub(super) serves: bool,
    /// The reason for the status change.
    pub(super) because: &'static str,
}

/// A vote received during an election, and its effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Heard {
    pub(super) vote: Vote,
    /// The receiver's own vote before this one arrived.
    pub(super) before: Vote,
    pub(super) after: Vote,
    /// The election rounds of the sender and the receiver.
    pub(super) rounds: (u32, u32),
}

/// What a server wrote to disk.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Saved {
    /// The accepted epoch.
    Accepted(u32),
    /// The current epoch.
    Current(u32),
    Entries(Rc<[Entry]>),
    /// All entries after this zxid were removed.
    Truncated(Zxid),
    /// A snapshot: the last transaction in it, and whether it came from the leader.
    Snapshot(Zxid, bool),
}

/// A change in a session's lifecycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum SessionEvent {
    Opened,
    /// Its client was silent for too long.
    Expired,
    /// Its client has ended it.
    Closed,
}

impl SessionEvent {
    /// The name in the trace format.
    pub(super) const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// Why a server rejects a client's message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Turned {
    NoLeader,
    /// The client has seen a later transaction than the server has applied.
    Behind {
        seen: Zxid,
        applied: Zxid,
    },
    /// The server does not know the connection.
    NoConnection,
}

/// The connection state that a client reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum Linked {
    Connected,
    /// The connection is lost, but the session may still be alive.
    Suspended,
    /// The session has expired.
    Lost,
    /// The client has closed the session.
    Closed,
}

impl Linked {
    /// The state's name, as in the Python client kazoo.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Linked::Connected => "connected",
            Linked::Suspended => "suspended",
            Linked::Lost => "lost",
            Linked::Closed => "closed",
        }
    }
}

/// A client's connection has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Connection {
    pub(super) linked: Linked,
    pub(super) server: NodeId,
    pub(super) session: SessionId,
    pub(super) because: &'static str,
}

/// The lock status that a client reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum LockWord {
    /// The node is in the queue.
    Waiting,
    Granted,
    /// The client has sent the delete.
    Released,
    /// The node is gone, normally because its session ended.
    Lost,
}

impl LockWord {
    /// The name in the trace format.
    pub(super) const fn name(self) -> &'static str {
        match self {
            LockWord::Waiting => "waiting",
            LockWord::Granted => "granted",
            LockWord::Released => "released",
            LockWord::Lost => "lost",
        }
    }
}

/// The reply to a lock or unlock that changed only the hold count of a reentrant lock.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Nested {
    pub(super) path: Path,
    pub(super) mode: LockMode,
    pub(super) token: Zxid,
    /// The new hold count.
    pub(super) holds: u32,
    pub(super) acquired: bool,
    pub(super) result: &'static str,
}

/// The reason given when the read lock of a downgrade is queued or granted.
pub(super) const DOWNGRADE: &str = "it holds the write lock";

/// A change in the status of a client's lock.
#[derive(Clone, Debug, BorshSerialize)]
pub struct LockState {
    pub(super) word: LockWord,
    pub(super) path: Path,
    pub(super) mode: LockMode,
    /// The path of the client's lock node.
    pub(super) node: Path,
    pub(super) token: Zxid,
    pub(super) seq: i64,
    pub(super) session: SessionId,
    /// True if the lock has been granted at some point.
    pub(super) held: bool,
    /// Time from request to grant. `held_us` runs from grant to end, and `handover_us` from the transaction that freed
    /// the lock to the grant.
    pub(super) waited_us: Option<u64>,
    pub(super) held_us: Option<u64>,
    pub(super) handover_us: Option<u64>,
    /// The reason for the change.
    pub(super) because: &'static str,
}

/// A file access and the file's resulting state.
#[derive(Clone, Debug, BorshSerialize)]
pub struct FileAccess {
    pub(super) by: NodeId,
    pub(super) access: Access,
    pub(super) accepted: bool,
    pub(super) counter: u64,
    pub(super) lines: u32,
    /// The highest token after this access.
    pub(super) highest: Zxid,
}

/// The result of a user's request to a client.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Replied {
    pub(super) job: Job,
    pub(super) result: &'static str,
    pub(super) ok: bool,
    /// Token and sequence number of the lock node.
    pub(super) lock: Option<(Zxid, i64)>,
    /// The result of a file access.
    pub(super) verdict: Option<Verdict>,
    /// The result of a tree operation.
    pub(super) answer: Option<Answer>,
}
