//! A lock manager on Raft (Ongaro & Ousterhout 2014, "In Search of an Understandable Consensus
//! Algorithm"). Section numbers refer to that paper; "thesis" is Ongaro's dissertation of the same
//! year.
//!
//! **Terms and elections** (§5.2). Time is divided into numbered terms, each with at most one
//! leader. A follower starts an election if it hears from no leader within a randomised timeout.
//! Each server has one vote per term and persists it before replying. It votes only for a candidate
//! whose log is at least as up-to-date as its own (§5.4.1), so the winner has all committed
//! entries. With PreVote (thesis 9.6), a server asks whether it would win before it increments its
//! term. With CheckQuorum (thesis 6.2, 4.2.3), a leader steps down if no majority responds, and a
//! server that recently heard from a leader does not vote.
//!
//! **Replication** (§5.3). The leader appends a client's command to its log and sends it to all
//! followers, with the index and term of the preceding entry. A follower with a different term at
//! that index rejects the append and reports where that term begins. A follower truncates its log
//! only at a conflicting entry, because the append may be stale. Once a majority has an entry of
//! the leader's term, that entry and all earlier ones are committed. Entries of earlier terms are
//! never committed by counting replicas (§5.4.2, Figure 8). Every server applies committed entries
//! in order.
//!
//! **Snapshots** (§7) replace a prefix of the log. A follower that needs compacted entries gets the
//! snapshot instead.
//!
//! **Reads** (thesis 6.4). The leader notes its commit index, confirms its leadership with a
//! majority, and replies once it has applied that index.
//!
//! **Leadership transfer** (thesis 3.10). The leader brings the target up to date and tells it to
//! start an election.
//!
//! **Membership changes** (§6, thesis chapter 4) are log entries. A server uses the latest
//! configuration in its log, committed or not. The steps are in [`server::membership`];
//! [`server::removal`] goes beyond the thesis.
//!
//! **Clients** (§8, thesis 6.3) have sessions and number their commands. A duplicate command has no
//! effect and returns the current status of the original.
//!
//! **The state machine** is in [`locks`], and deadlock detection in [`locks::deadlock`].
//!
//! **Leases.** When a client's lease expires on the leader's clock, the leader ends the session
//! with a log entry. Like a read, a renewal requires the leader to confirm its leadership. A client
//! whose keep-alive gets no reply tries another server. The lease expires first on the client,
//! which counts from when it *sent* the acknowledged message (Gray & Cheriton 1989). Every reply
//! lists the session's locks, so any single message may be lost.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod checks;
mod client;
mod episodes;
mod explain;
mod hints;
mod labels;
mod locks;
mod log;
mod meter;
mod note;
mod panels;
mod reasons;
mod scenarios;
mod script;
mod server;
mod setup;
mod situations;
mod spec;
#[cfg(test)]
mod tests;

use borsh::BorshSerialize;
use client::{Client, Job};
use lightcone_base::json::JsonObject;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, Capabilities, Context, DiagramHints, DynamicRole, Extensions, Input, InvalidValue,
    LabFor, Meter, Out, PastSearch, Presentation, ProcessInfo, ProcessView, Protocol, RuleCheck,
    ScriptProfile, Situation, TimingAdvice, TracePrefix,
};
use lightcone_spec::{LabSpec, LinkSettings, Value, Values};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Badge, Ballot, Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
use locks::{LockTable, Mode, Outcome};
use log::config::Config;
use log::{Conflict, Entry, Log};
pub use note::Note;
use note::{
    AppendNote, AppendResult, AppliedEntry, BootNote, ClientReplyNote, PersistNote, Role,
    ServerReplyNote, StatusNote, VoteNote, VoteReason,
};
use server::Server;
pub use setup::Setup;
use spec::SPEC;
use std::rc::Rc;

/// The Raft lock manager protocol.
#[derive(Clone, Copy, Debug)]
pub struct RaftLock;

/// This lab's entry in the list of labs.
pub static LAB: LabFor<RaftLock> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});

#[cfg(test)]
fn parse(text: &str) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}

type Ctx = Context<RaftLock>;
type Effects = Out<RaftLock>;

/// Number of a term, counted from 1; 0 before the first.
pub type Term = u32;
/// Position in the log, counted from 1.
pub type Index = u32;

/// Maximum number of servers. Keeps the diagram readable and lets votes fit in a 16-bit mask.
const SERVERS_MAX: usize = 9;

/// Identifies a client's command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct CommandId {
    client: NodeId,
    session: u32,
    serial: u32,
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
    index: Index,
    term: Term,
    machine: LockTable,
    /// The last configuration entry up to `index`. The trace hash already covers it as a log entry.
    #[borsh(skip)]
    config: Option<(Index, Config)>,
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
fn as_server<'a>(process: &ProcessView<'a, RaftLock>) -> Option<&'a Server> {
    match process.state {
        Some(State(Process::Server(server))) => Some(server),
        _ => None,
    }
}

/// The state of a process if it is a running client.
fn as_client<'a>(process: &ProcessView<'a, RaftLock>) -> Option<&'a Client> {
    match process.state {
        Some(State(Process::Client(client))) => Some(client),
        _ => None,
    }
}

/// The persistent state of a server (Figure 2, "persistent state on all servers") or a client.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    term: Term,
    voted_for: Option<NodeId>,
    log: Log,
    snapshot: Option<Rc<Snapshot>>,
    /// Only clients use `session` and `serial`, the number of their last command.
    session: u32,
    serial: u32,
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
    index: Index,
    /// Send time, on the client's clock, of the last message for which this leader renewed the
    /// lease.
    renewed_us: Option<u64>,
    /// Token and acquisition count of each lock held. `None` if withheld (broken on purpose).
    held_locks: Option<Rc<[(u32, u32)]>>,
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
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
                (disk.session, disk.serial) = (session, serial)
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
        match timer {
            Timer::Election => "election",
            Timer::Heartbeat => "heartbeat",
            Timer::Quorum => "quorum",
            Timer::Transfer => "transfer",
            Timer::Retry => "retry",
            Timer::KeepAlive => "keepalive",
            Timer::Lease => "lease",
            Timer::Hold => "hold",
            Timer::CatchUp => "catchup",
        }
    }
}

fn is_progress(timer: Timer) -> bool {
    matches!(
        timer,
        Timer::Transfer | Timer::Hold | Timer::CatchUp | Timer::Lease
    )
}

fn ballot(message: &Message) -> Option<Ballot> {
    match message {
        // PreVotes do not count as ballots.
        Message::RequestVote { pre: false, .. } => Some(Ballot::Stands),
        Message::Vote {
            granted,
            pre: false,
            ..
        } => Some(if *granted { Ballot::Yes } else { Ballot::No }),
        _ => None,
    }
}

impl Presentation for RaftLock {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        ballot,
        is_progress,
        ..Extensions::NONE
    };

    fn random_argument(
        ctx: &Ctx,
        _operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        setup::random_argument(ctx, param, bits)
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data)
    }

    fn message_kind(message: &Message) -> &'static str {
        labels::message_kind(message)
    }

    fn message_name(message: &Message) -> &'static str {
        script::message_name(message)
    }

    fn message_payloads(_ctx: &Ctx, message: &Message) -> Vec<String> {
        script::message_payloads(message)
    }

    fn processes_in_role(
        _ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        role: DynamicRole,
    ) -> Vec<NodeId> {
        (0..)
            .zip(processes)
            .filter(|(_, process)| script::has_role(process, role))
            .map(|(node, _)| node)
            .collect()
    }

    fn describe_note(
        ctx: &Ctx,
        kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, kind, note, data)
    }

    fn rule_for_event(
        ctx: &Ctx,
        _kind: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        reasons::rule_for_event(ctx, node, note)
    }

    fn explain_event(past: &PastSearch<'_, Self>) -> Option<Explanation> {
        explain::explain_event(past)
    }

    fn explain_panel_item(
        past: &PastSearch<'_, Self>,
        processes: &[ProcessView<'_, Self>],
        question: Question,
    ) -> Option<Explanation> {
        explain::explain_panel_item(past, processes, question)
    }

    fn fields(ctx: &Ctx, _me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, process)
    }

    const BAND: Option<BandFn<Self>> = Some(panels::band);

    fn badges(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<(NodeId, Vec<Badge>)> {
        panels::badges::badges(ctx, processes)
    }

    fn is_timeout(timer: Timer) -> bool {
        !matches!(timer, Timer::Heartbeat | Timer::KeepAlive | Timer::Hold)
    }

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::RaftNarrator::new(ctx)))
    }

    fn panels(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::released::panels(ctx, processes)
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn situations(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Situation> {
        situations::situations(ctx, processes)
    }

    fn setup_warnings(ctx: &Ctx) -> Vec<String> {
        let voters = Log::default().config_at(ctx, 0).voters.count_ones() as usize;
        setup::initial_state::impossible_election(&ctx.setup.initial_states[..voters])
            .into_iter()
            .collect()
    }

    fn timing_advice(ctx: &Ctx, link: LinkSettings) -> Option<TimingAdvice> {
        Some(situations::timing_advice(&ctx.setup, link))
    }

    const PROCESS_LIST_ARGS: &[&str] = &["voters"];

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::rule_checks(ctx)
    }

    fn milestone(note: &Note) -> Option<&'static str> {
        note.milestone()
    }

    fn meter(ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(meter::ClusterMeter::new(&ctx.setup)))
    }

    lightcone_protocol::former_hooks!(
        rule_for_event,
        explain_event,
        explain_panel_item,
        timing_advice,
        checks
    );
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
