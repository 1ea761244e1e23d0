//! Raft's messages and persistent state. The handlers are in [`server`] and [`client`].

pub(crate) mod client;
pub(crate) mod locks;
pub(crate) mod log;
pub(crate) mod note;
pub(crate) mod routine;
pub(crate) mod server;
pub(crate) mod setup;

use crate::spec::SPEC;
use borsh::BorshSerialize;
use client::Client;
pub(crate) use client::Job;
use lightcone_protocol::{Context, Input, InvalidValue, Out, ProcessInfo, ProcessView, Protocol};
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::NodeId;
pub(crate) use locks::{LockTable, Mode, Outcome};
pub(crate) use log::config::Config;
pub(crate) use log::{Conflict, Entry, Log};
pub use note::Note;
pub(crate) use note::{
    AppendNote, AppendResult, AppliedEntry, BootNote, ClientReplyNote, PersistNote, Role,
    ServerReplyNote, StatusNote, VoteNote, VoteReason,
};
pub(crate) use server::Server;
pub use setup::Setup;
use std::rc::Rc;

/// The Raft lock manager protocol.
#[derive(Clone, Copy, Debug)]
pub struct RaftLock;

pub(crate) type Ctx = Context<RaftLock>;
type Effects = Out<RaftLock>;

/// Number of a term, counted from 1; 0 before the first.
pub type Term = u32;
/// Position in the log, counted from 1.
pub type Index = u32;

/// Maximum number of servers. Keeps the diagram readable and lets votes fit in a 16-bit mask.
pub(crate) const SERVERS_MAX: usize = 9;

/// Identifies a client's command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct CommandId {
    pub(crate) client: NodeId,
    pub(crate) session: u32,
    pub(crate) serial: u32,
}

/// What an entry does to the state machine.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Command {
    /// Gives a new leader an entry of its own term, so that it can commit earlier entries (§8).
    Noop,
    /// Opens a client's session and ends its previous one (thesis 6.3).
    Register {
        client: NodeId,
        session: u32,
    },
    Acquire {
        call: CommandId,
        resource: Rc<str>,
        mode: Mode,
    },
    Release {
        call: CommandId,
        resource: Rc<str>,
    },
    /// Ends a session whose lease has expired.
    Expire {
        client: NodeId,
        session: u32,
    },
    /// Aborts a client whose request has waited too long (`deadlock: timeout`).
    Withdraw {
        call: CommandId,
    },
    /// Changes the membership. Takes effect when it is appended, not when it is applied (§6).
    Configure(Config),
}

/// The state machine after applying the entry at `index` (§7).
#[derive(Clone, Debug, BorshSerialize)]
pub struct Snapshot {
    pub(crate) index: Index,
    pub(crate) term: Term,
    pub(crate) machine: LockTable,
    /// The last configuration entry up to `index`. The trace hash already covers it as a log entry.
    #[borsh(skip)]
    pub(crate) config: Option<(Index, Config)>,
}

/// A process's volatile state.
#[derive(Clone, Debug)]
pub struct State(Process);

#[derive(Clone, Debug)]
enum Process {
    Server(Box<Server>),
    Client(Box<Client>),
}

/// The state of a process if it is a running server.
pub(crate) fn as_server<'a>(process: &ProcessView<'a, RaftLock>) -> Option<&'a Server> {
    match process.state {
        Some(State(Process::Server(server))) => Some(server),
        _ => None,
    }
}

/// The state of a process if it is a running client.
pub(crate) fn as_client<'a>(process: &ProcessView<'a, RaftLock>) -> Option<&'a Client> {
    match process.state {
        Some(State(Process::Client(client))) => Some(client),
        _ => None,
    }
}

/// The persistent state of a server (Figure 2, "persistent state on all servers") or a client.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    pub(crate) term: Term,
    pub(crate) voted_for: Option<NodeId>,
    pub(crate) log: Log,
    pub(crate) snapshot: Option<Rc<Snapshot>>,
    /// Only clients use `session` and `serial`, the number of their last command.
    pub(crate) session: u32,
    pub(crate) serial: u32,
    /// The metrics as of the last write.
    metrics: Metrics,
}

/// A server's own counters, for its `metrics` operation.
#[derive(Clone, Copy, Debug, Default)]
struct Metrics {
    elections: u64,
    commits: u64,
    commit_latency_us: u64,
    /// Number of requests sent to other servers, excluding replies.
    requests_sent: u64,
}

/// An update to the persistent state.
#[derive(Clone, Debug)]
pub struct Write {
    change: DiskChange,
    metrics: Metrics,
}

#[derive(Clone, Debug)]
enum DiskChange {
    Server {
        term: Option<Term>,
        voted_for: Option<NodeId>,
        log: LogChange,
    },
    Client {
        session: u32,
        serial: u32,
    },
}

#[derive(Clone, Debug)]
enum LogChange {
    Unchanged,
    /// Replaces the log from this index on.
    ReplaceFrom(Index, Rc<[Entry]>),
    /// A snapshot was taken.
    Compacted(Rc<Snapshot>),
    /// A snapshot came from the leader.
    Installed(Rc<Snapshot>),
}

/// A message between servers, or between a client and a server.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Message {
    /// A candidate asks for a vote, or whether it would get it (`pre`).
    RequestVote {
        /// The candidate's term or, with `pre`, the term it would start.
        term: Term,
        last_index: Index,
        last_term: Term,
        /// PreVote (thesis 9.6).
        pre: bool,
        /// True if the election is part of a leadership transfer (thesis 3.10).
        transfer: bool,
    },
    /// The reply to `RequestVote`.
    Vote {
        /// The voter's term or, for a granted PreVote, the requested term.
        term: Term,
        granted: bool,
        pre: bool,
        /// The term in the request. The trace hash already covers it there.
        #[borsh(skip)]
        request_term: Term,
    },
    /// Replicates entries. Without entries, it is a heartbeat.
    AppendEntries {
        term: Term,
        /// Index of the entry before the new ones.
        prev_index: Index,
        prev_term: Term,
        entries: Vec<Entry>,
        commit: Index,
        /// The leader's current confirmation round, for reads and leases.
        round: u32,
        /// Bit mask of the servers that the leader suspects.
        suspects: u16,
    },
    /// The reply to `AppendEntries` or `InstallSnapshot`.
    AppendReply {
        term: Term,
        /// The last index that matches the leader's log, or the conflict.
        result: Result<Index, Conflict>,
        /// Echoes the request's round.
        round: u32,
        /// The term in the request. The trace hash already covers it there.
        #[borsh(skip)]
        request_term: Term,
    },
    /// Sent to a follower that needs entries the leader has compacted.
    InstallSnapshot {
        term: Term,
        snapshot: Rc<Snapshot>,
        /// The leader's current confirmation round, for reads and leases.
        round: u32,
    },
    /// Tells the target of a leadership transfer to start an election now.
    TimeoutNow { term: Term },
    /// A client's request.
    Ask {
        session: u32,
        serial: u32,
        /// Send time on the client's clock.
        sent_us: u64,
        ask: ClientRequest,
    },
    /// A server's reply to a client.
    Answer {
        session: u32,
        /// The request's serial number, or 0 if it had none.
        serial: u32,
        /// The session's status. Only a leader includes it.
        told: Option<SessionStatus>,
        answer: ClientReply,
    },
    /// Renews the lease of a client that holds or waits for a lock.
    KeepAlive {
        session: u32,
        /// Send time on the client's clock.
        sent_us: u64,
    },
    /// Tells a candidate that it is no longer a voter.
    Removed(server::removal::RemovalNotice),
}

/// The session status that a leader attaches to every reply.
#[derive(Clone, Debug, BorshSerialize)]
pub struct SessionStatus {
    /// Log index this answer reflects; ignore answers with a lower one.
    pub(crate) index: Index,
    /// Send time, on the client's clock, of the last message for which this leader renewed the
    /// lease.
    pub(crate) renewed_us: Option<u64>,
    /// `None` if withheld (broken on purpose).
    pub(crate) held_locks: Option<locks::Grants>,
}

/// The body of a client's request.
#[derive(Clone, Debug, BorshSerialize)]
pub enum ClientRequest {
    Register,
    Acquire(Rc<str>, Mode),
    Release(Rc<str>),
    /// Reads the lock table.
    Locks,
}

/// The body of a server's reply.
#[derive(Clone, Debug, BorshSerialize)]
pub enum ClientReply {
    /// The command's current status.
    Outcome(Outcome),
    /// The result of a read.
    Table(Rc<Snapshot>),
    /// A redirect to the leader, if one is known.
    NotLeader(Option<NodeId>),
    /// Acknowledges a keep-alive.
    Alive,
    /// Tokens of the grants revoked by an abort while the client had no pending request.
    Gone(Rc<[u32]>),
    /// The server is not a voter and knows no leader, so the client should try this server next.
    NotVoter(NodeId),
}

/// The timers of servers and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Timer {
    Election,
    Heartbeat,
    /// The leader checks that a majority still responds (CheckQuorum).
    Quorum,
    /// The leader abandons a leadership transfer.
    Transfer,
    /// The client resends its request.
    Retry,
    KeepAlive,
    /// The lease expires on the client's clock.
    Lease,
    /// The hold phase of a `Work` job ends.
    Hold,
    /// The leader stops waiting for learners to catch up.
    CatchUp,
}

/// A user's request to a process.
#[derive(Clone, Debug)]
pub enum Request {
    /// A job for a client, with an optional server to try first.
    Client(Job, Option<NodeId>),
    /// Asks the leader to transfer leadership to this server.
    Transfer(NodeId),
    /// Asks a server for its metrics.
    Metrics,
    /// Asks the leader to change the membership.
    Members(server::membership::MembershipEdit),
    /// Asks the leader to append an empty entry.
    Noop,
}

impl Protocol for RaftLock {
    type Setup = Setup;
    type State = State;
    type Durable = Disk;
    type Write = Write;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Note = Note;

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    fn setup(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        setup::parse(values, broken)
    }

    fn processes(setup: &Setup) -> Vec<ProcessInfo> {
        setup::processes(setup)
    }

    fn request(
        ctx: &Ctx,
        node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Request, InvalidValue> {
        setup::parse_request(ctx, node, operation, args)
    }

    fn format(ctx: &Ctx, me: NodeId) -> Disk {
        setup::initial_disk(ctx, me)
    }

    fn write(disk: &mut Disk, write: Write) {
        disk.metrics = write.metrics;
        match write.change {
            DiskChange::Client { session, serial } => {
                disk.session = session;
                disk.serial = serial;
            }
            DiskChange::Server {
                term,
                voted_for,
                log,
            } => {
                disk.term = term.unwrap_or(disk.term);
                disk.voted_for = voted_for;
                disk.write_log(log);
            }
        }
    }

    fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> State {
        State(if ctx.setup.servers.has(me) {
            Process::Server(Box::new(server::boot(ctx, me, disk, out)))
        } else {
            Process::Client(Box::new(client::boot(ctx, me, disk, out)))
        })
    }

    fn step(
        ctx: &Ctx,
        me: NodeId,
        state: &mut State,
        _disk: &Disk,
        input: Input<'_, Self>,
        out: &mut Effects,
    ) {
        match &mut state.0 {
            Process::Server(server) => server::step(ctx, me, server, input, out),
            Process::Client(client) => client::step(ctx, me, client, input, out),
        }
    }

    fn is_periodic(timer: Timer) -> bool {
        !matches!(timer, Timer::Transfer | Timer::Hold | Timer::CatchUp)
    }

    fn timer_name(timer: Timer) -> &'static str {
        timer.into()
    }
}

impl Disk {
    fn write_log(&mut self, change: LogChange) {
        match change {
            LogChange::Unchanged => {}
            LogChange::ReplaceFrom(from, entries) => {
                self.log.truncate_from(from);
                for entry in entries.iter() {
                    self.log.push(entry.clone());
                }
            }
            LogChange::Compacted(snapshot) => {
                self.log.compact(snapshot.index, snapshot.term);
                self.snapshot = Some(snapshot);
            }
            LogChange::Installed(snapshot) => {
                self.log
                    .install(snapshot.index, snapshot.term, snapshot.config);
                self.snapshot = Some(snapshot);
            }
        }
    }
}

/// The server with the highest applied index.
pub(crate) fn most_applied_server<'a>(
    processes: &[ProcessView<'a, RaftLock>],
) -> Option<&'a Server> {
    processes
        .iter()
        .filter_map(as_server)
        .max_by_key(|server| server.applied)
}
