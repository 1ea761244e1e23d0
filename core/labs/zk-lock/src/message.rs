//! The messages between servers, clients and the file.

use super::file::{Access, Verdict};
use super::log::{Entry, Snapshot, Zxid};
use super::tree::{Fault, Happened, Op, Origin, Path, SessionId, Watch};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// A vote: the current epoch and the last transaction of somebody, and who that is. The best one wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct Vote {
    pub(super) epoch: u32,
    pub(super) zxid: Zxid,
    pub(super) leader: NodeId,
}

/// What a server says of itself in an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Standing {
    /// It looks for a leader.
    Looking,
    /// It follows one.
    Following,
    /// It leads.
    Leading,
}

/// What travels.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Message {
    /// Between servers: a vote.
    Notification {
        /// The sender's round of elections.
        round: u32,
        /// Its vote.
        vote: Vote,
        /// How it stands.
        stands: Standing,
    },
    /// Between a leader and its followers.
    Zab(Zab),
    /// To a server, from a client on a connection.
    ToServer {
        /// The connection.
        conn: u32,
        /// What it says.
        says: ToServer,
    },
    /// To a client, on its connection.
    ToClient {
        /// The connection.
        conn: u32,
        /// What it says.
        says: ToClient,
    },
    /// A client wants to read or write the file.
    Access(Access),
    /// What the file says to that.
    Accessed {
        /// Under this token.
        token: Zxid,
        /// Its so-many-th access.
        n: u32,
        /// What became of it.
        verdict: Verdict,
    },
}

/// What a leader and its followers say to each other, in the order of the phases.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Zab {
    /// FOLLOWERINFO: whom the sender wants to follow, and the epoch that it has accepted (CEPOCH in the paper).
    FollowerInfo {
        /// That epoch.
        accepted: u32,
    },
    /// LEADERINFO: the new epoch (NEWEPOCH).
    LeaderInfo {
        /// That.
        epoch: u32,
    },
    /// ACKEPOCH: it is accepted.
    AckEpoch {
        /// That epoch.
        epoch: u32,
        /// It was accepted now, and not before: only then it counts.
        fresh: bool,
        /// The epoch that the sender has followed last.
        current: u32,
        /// Its last transaction.
        last: Zxid,
    },
    /// What the follower lacks, and NEWLEADER.
    Sync(Rc<Sync>),
    /// ACK of NEWLEADER: all of that is on disk.
    AckLeader {
        /// The epoch.
        epoch: u32,
        /// The follower's last transaction.
        last: Zxid,
    },
    /// UPTODATE: a majority has it; clients may be served.
    UpToDate {
        /// The epoch.
        epoch: u32,
        /// What is committed.
        committed: Zxid,
    },
    /// PROPOSAL, of one transaction or of several that were not acknowledged.
    Proposal {
        /// The leader's epoch.
        epoch: u32,
        /// The transaction before.
        prev: Zxid,
        /// The new ones.
        entries: Rc<[Entry]>,
        /// What is committed.
        committed: Zxid,
    },
    /// ACK: everything up to here is on disk.
    Ack {
        /// The leader's epoch.
        epoch: u32,
        /// Up to here.
        last: Zxid,
    },
    /// COMMIT.
    Commit {
        /// The leader's epoch.
        epoch: u32,
        /// Up to here.
        committed: Zxid,
    },
    /// PING of the leader, with each tick.
    Ping {
        /// Its epoch.
        epoch: u32,
        /// What is committed.
        committed: Zxid,
    },
    /// The answer, with the sessions that the follower has heard of.
    Pong {
        /// The leader's epoch.
        epoch: u32,
        /// The follower's last transaction.
        last: Zxid,
        /// Sessions, each with the time since, in microseconds.
        sessions: Rc<[(SessionId, u64)]>,
    },
    /// REQUEST: a client's write, to the leader.
    Forward {
        /// The leader's epoch.
        epoch: u32,
        /// Who asks.
        origin: Origin,
        /// For what.
        op: Op,
    },
    /// A client wants a session, or to go on with one (0 is a new one).
    Validate {
        /// The leader's epoch.
        epoch: u32,
        /// Who, on which connection; the request's number is of no use here.
        origin: Origin,
    },
    /// The leader's word on one of the two.
    Answered {
        /// The leader's epoch.
        epoch: u32,
        /// To whose.
        origin: Origin,
        /// What it says.
        word: Word,
    },
}

/// A leader's word on a client's session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Word {
    /// It lives, and belongs to this connection now.
    Valid,
    /// It is over.
    Expired,
    /// It belongs to another connection now.
    Moved,
}

/// What brings a follower to where its leader is.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Sync {
    /// The leader's epoch.
    pub(super) epoch: u32,
    /// The last transaction of the follower for whom this is.
    pub(super) basis: Zxid,
    /// What is to be done first.
    pub(super) how: How,
    /// Then these follow.
    pub(super) entries: Vec<Entry>,
}

/// What a follower does before it takes what it lacks.
#[derive(Clone, Debug, BorshSerialize)]
pub enum How {
    /// Nothing.
    Diff,
    /// It drops what is above.
    Trunc(Zxid),
    /// It takes this in the place of all that it has.
    Snap(Rc<Snapshot>),
}

/// What a client says to a server.
#[derive(Clone, Debug, BorshSerialize)]
pub enum ToServer {
    /// It wants to connect.
    Connect {
        /// With this session; 0 is a new one.
        session: SessionId,
        /// It has seen this.
        zxid: Zxid,
        /// What it watches (ZooKeeper sends that as `setWatches` right behind).
        watches: Rc<[Watch]>,
    },
    /// It asks for something.
    Request {
        /// Number of the request.
        cxid: u32,
        /// Up to here it has all answers and events of this connection.
        seen: u32,
        /// What.
        op: Op,
    },
    /// It lives.
    Ping {
        /// Up to here it has all answers and events of this connection.
        seen: u32,
        /// By its own clock, in microseconds.
        at_us: u64,
    },
}

/// What a server says to a client.
#[derive(Clone, Debug, BorshSerialize)]
pub enum ToClient {
    /// The session is this one, and goes on here.
    Connected {
        /// It.
        session: SessionId,
        /// What the server has applied.
        zxid: Zxid,
    },
    /// Not here: there is no leader, or the client has seen more.
    Refused {
        /// What the server has applied, where that is less than the client has seen.
        behind: Option<Zxid>,
    },
    /// The session is over.
    Expired,
    /// The connection is over, the session may live.
    Closed,
    /// An answer or an event.
    Push {
        /// Number on this connection, from 1 on.
        seq: u32,
        /// What the server had applied then.
        zxid: Zxid,
        /// It.
        what: Push,
    },
    /// The answer to a ping.
    Pong {
        /// The client's clock in that.
        at_us: u64,
    },
    /// The session was closed, as the client requested.
    SessionClosed,
}

/// What a server pushes to a client.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Push {
    /// The answer to a request.
    Answer {
        /// Its number.
        cxid: u32,
        /// What came of it.
        result: Answer,
    },
    /// What was watched has happened, once.
    Event {
        /// What was watched.
        watch: Watch,
        /// What happened.
        happened: Happened,
        /// When its transaction was proposed, in microseconds; unknown where it was found at a reconnect.
        since_us: Option<u64>,
    },
}

/// What came of a request.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Answer {
    /// A node was created, by this transaction.
    Created(Path, Zxid),
    /// Done.
    Done,
    /// Names of children.
    Children(Rc<[Path]>),
    /// When a node was created; none if it is not there.
    Stat(Option<Zxid>),
    /// Data and version.
    Data(Rc<str>, u32),
    /// It failed.
    Failed(Fault),
}
