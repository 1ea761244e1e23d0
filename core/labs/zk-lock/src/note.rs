//! Notes on events, from which labels, `data` and explanations are derived.

use super::file::{AccessResult, FileRequest};
use super::log::{Entry, Zxid};
use super::setup::{Job, LockMode};
use super::tree::{Origin, Path, SessionId};
use super::{OpResult, ServerState, SessionVerdict, Vote};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Details of an event.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Note {
    Stands(Box<StatusNote>),
    Heard(VoteNote),
    /// The new leader steps down because follower `by` has a newer history.
    Outdone {
        by: NodeId,
    },
    Saved(PersistNote),
    Applied(Box<Entry>),
    /// A server applied the start or end of a session.
    Session {
        session: SessionId,
        client: NodeId,
        event: SessionEvent,
    },
    /// The leader's verdict on a client's session.
    Ruled(Origin, SessionVerdict),
    /// A server rejected a client's message.
    TurnedAway(RejectReason),
    /// Watches fire.
    Notified {
        /// The path of the first affected node.
        path: Path,
        /// Number of notifications sent.
        count: u32,
    },
    Connection(Box<ConnectionNote>),
    Lock(Box<LockNote>),
    Accessed(Box<AccessNote>),
    Replied(Box<ClientReplyNote>),
    Nested(Box<HoldCountNote>),
}

impl Note {
    /// The milestone's name, if this event is one that users may want to jump to.
    pub(super) const fn milestone(&self) -> Option<&'static str> {
        match self {
            Note::Accessed(access) if !access.accepted => Some("rejected"),
            Note::Session {
                event: SessionEvent::Expired,
                ..
            } => Some("expired"),
            _ => None,
        }
    }
}

/// A server's status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct StatusNote {
    pub(super) state: ServerState,
    /// The last epoch in which the server completed synchronisation.
    pub(super) epoch: u32,
    /// The last logged transaction.
    pub(super) last_zxid: Zxid,
    pub(super) leader: Option<NodeId>,
    /// Whether the server serves clients.
    pub(super) serving: bool,
    /// The reason for the status change.
    pub(super) reason: &'static str,
}

/// A vote received during an election, and its effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct VoteNote {
    pub(super) received: Vote,
    /// The receiver's own vote before this one arrived.
    pub(super) before: Vote,
    pub(super) after: Vote,
    /// The election round of the sender.
    pub(super) sender_round: u32,
    /// The election round of the receiver before the vote arrived.
    pub(super) own_round: u32,
}

/// What a server wrote to disk.
#[derive(Clone, Debug, BorshSerialize)]
pub enum PersistNote {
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
pub enum RejectReason {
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
pub(super) enum ConnectionStatus {
    Connected,
    /// The connection is lost, but the session may still be alive.
    Suspended,
    /// The session has expired.
    Lost,
    /// The client has closed the session.
    Closed,
}

impl ConnectionStatus {
    /// The state's name, as in the Python client kazoo.
    pub(super) const fn name(self) -> &'static str {
        match self {
            ConnectionStatus::Connected => "connected",
            ConnectionStatus::Suspended => "suspended",
            ConnectionStatus::Lost => "lost",
            ConnectionStatus::Closed => "closed",
        }
    }
}

/// A client's connection has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct ConnectionNote {
    pub(super) status: ConnectionStatus,
    pub(super) server: NodeId,
    pub(super) session: SessionId,
    pub(super) reason: &'static str,
}

/// The lock status that a client reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum LockStatus {
    /// The node is in the queue.
    Waiting,
    Granted,
    /// The client has sent the delete.
    Released,
    /// The node is gone, normally because its session ended.
    Lost,
}

impl LockStatus {
    /// The name in the trace format.
    pub(super) const fn name(self) -> &'static str {
        match self {
            LockStatus::Waiting => "waiting",
            LockStatus::Granted => "granted",
            LockStatus::Released => "released",
            LockStatus::Lost => "lost",
        }
    }
}

/// The reply to a lock or unlock that changed only the hold count of a reentrant lock.
#[derive(Clone, Debug, BorshSerialize)]
pub struct HoldCountNote {
    pub(super) path: Path,
    pub(super) mode: LockMode,
    pub(super) token: Zxid,
    /// The new hold count.
    pub(super) hold_count: u32,
    pub(super) acquired: bool,
    pub(super) result: &'static str,
}

/// The reason given when the read lock of a downgrade is queued or granted.
pub(super) const DOWNGRADE_REASON: &str = "it holds the write lock";

/// A change in the status of a client's lock.
#[derive(Clone, Debug, BorshSerialize)]
pub struct LockNote {
    pub(super) status: LockStatus,
    pub(super) path: Path,
    pub(super) mode: LockMode,
    /// The path of the client's lock node.
    pub(super) node: Path,
    pub(super) token: Zxid,
    pub(super) seq: i64,
    pub(super) session: SessionId,
    /// True if the lock has been granted at some point.
    pub(super) was_granted: bool,
    /// Time from request to grant. `held_us` runs from grant to end, and `handover_us` from the
    /// transaction that freed the lock to the grant.
    pub(super) waited_us: Option<u64>,
    pub(super) held_us: Option<u64>,
    pub(super) handover_us: Option<u64>,
    /// The reason for the change.
    pub(super) reason: &'static str,
}

/// A file access and the file's resulting state.
#[derive(Clone, Debug, BorshSerialize)]
pub struct AccessNote {
    pub(super) client: NodeId,
    pub(super) request: FileRequest,
    pub(super) accepted: bool,
    pub(super) counter: u64,
    pub(super) line_count: u32,
    /// The highest token after this access.
    pub(super) fence: Zxid,
}

/// The result of a user's request to a client.
#[derive(Clone, Debug, BorshSerialize)]
pub struct ClientReplyNote {
    pub(super) job: Job,
    pub(super) result: &'static str,
    pub(super) ok: bool,
    /// Token and sequence number of the lock node.
    pub(super) lock: Option<(Zxid, i64)>,
    /// The result of a file access.
    pub(super) file_result: Option<AccessResult>,
    /// The result of a tree operation.
    pub(super) tree_result: Option<OpResult>,
}
