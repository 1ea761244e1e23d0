//! A ZooKeeper ensemble, and clients that guard a shared file with its lock recipe.
//!
//! **The ensemble** runs ZooKeeper's variant of Zab (Junqueira, Reed & Serafini 2011, "Zab:
//! High-performance broadcast for primary-backup systems"). Section numbers marked "Zab" refer to
//! that paper.
//!
//! 1. *Election.* A server without a leader votes for itself and adopts any vote with a higher
//!    (epoch, zxid, id). A candidate wins if a majority votes for it and no better vote arrives
//!    within a short wait.
//! 2. *Discovery* (Zab §4.1). Followers report their accepted epochs. Once a majority has reported,
//!    the leader picks a higher epoch. It continues if a majority accepts that epoch and none of
//!    them has a newer history.
//! 3. *Synchronisation* (Zab §4.2). Each follower receives its missing transactions (DIFF), drops
//!    those the leader lacks (TRUNC), or receives a snapshot of the tree (SNAP). The history is
//!    committed once a majority has it on disk.
//! 4. *Broadcast* (Zab §4.3). The leader proposes transactions in order and commits each once a
//!    majority has it on disk. All servers apply them in order. A leader that loses its majority
//!    steps down, and servers without a leader stop serving clients.
//!
//! Zab assumes FIFO channels, but links here may lose, duplicate and reorder messages. The lab
//! therefore does TCP's job explicitly: a proposal names its predecessor, acknowledgements are
//! cumulative, and the leader's tick drives retransmission.
//!
//! **Sessions.** A client connects to one server, sends one request at a time, and pings regularly.
//! Servers report this activity to the leader. When a session times out on the leader's clock, a
//! transaction ends it and deletes its ephemeral nodes. A client that loses its connection resumes
//! its session at the next server; the leader then rejects requests from the old connection. A
//! server refuses a client that has seen a later transaction than it has. Servers answer reads
//! locally and forward writes to the leader. `sync` is also a transaction, because a leader may
//! have been deposed without noticing.
//!
//! **The lock** follows the recipe in ZooKeeper's documentation and client libraries: see
//! [`client`].
//!
//! **The file** rejects any token lower than the highest it has seen: see [`file`]. This cannot
//! stop a late append that arrives before the new holder's first access.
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
mod file;
mod hints;
mod labels;
mod log;
mod message;
mod note;
mod panels;
mod queues;
mod reasons;
mod scenarios;
mod script;
mod server;
mod setup;
mod situations;
mod spec;
#[cfg(test)]
mod tests;
mod tree;

use client::Client;
use file::File;
use lightcone_base::json::JsonObject;
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, Capabilities, Context, DiagramHints, DynamicRole, Input, InvalidValue, LabFor, Meter,
    Out, PastSearch, Presentation, ProcessInfo, ProcessView, Protocol, RuleCheck, ScriptProfile,
    Situation, TimingAdvice, TracePrefix,
};
use lightcone_spec::{LabSpec, LinkSettings, Sample, Value, Values};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Badge, Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
use log::{Entry, Snapshot, TxnLog, Zxid};
pub use message::{
    Message, OpResult, Push, ServerState, SessionVerdict, SyncData, SyncMode, ToClient, ToServer,
    Vote, Zab,
};
pub use note::Note;
use server::Server;
use setup::Job;
pub use setup::Setup;
use spec::SPEC;
use std::rc::Rc;
use tree::{OpError, Origin};

/// The ZooKeeper lock protocol.
#[derive(Clone, Copy, Debug)]
pub struct ZkLock;

/// This lab's entry in the list of labs.
pub static LAB: LabFor<ZkLock> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});

#[cfg(test)]
fn parse(text: &str) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}

type Ctx = Context<ZkLock>;
type Effects = Out<ZkLock>;

/// A process's volatile state.
#[derive(Clone, Debug)]
pub struct State(Process);

#[derive(Clone, Debug)]
enum Process {
    Server(Box<Server>),
    Client(Box<Client>),
    File(Box<File>),
}

/// The state of a process if it is a running server.
fn as_server<'a>(process: &ProcessView<'a, ZkLock>) -> Option<&'a Server> {
    match process.state {
        Some(State(Process::Server(server))) => Some(server),
        _ => None,
    }
}

/// The state of a process if it is a running client.
fn as_client<'a>(process: &ProcessView<'a, ZkLock>) -> Option<&'a Client> {
    match process.state {
        Some(State(Process::Client(client))) => Some(client),
        _ => None,
    }
}

/// The persistent state of a server, a client or the file.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// Servers only: the highest epoch accepted.
    accepted_epoch: u32,
    /// Servers only: the last epoch in which the server completed synchronisation.
    current_epoch: u32,
    log: TxnLog,
    snapshot: Option<Rc<Snapshot>>,
    /// Clients only: the last number used for a connection or a guid.
    serial: u32,
    /// Only for the file's process.
    file: Option<Rc<File>>,
}

/// An update to the persistent state.
#[derive(Clone, Debug)]
pub enum Write {
    /// Sets the accepted epoch.
    Accepted(u32),
    /// Sets the current epoch.
    Current(u32),
    Append(Rc<[Entry]>),
    /// Removes all transactions after this zxid.
    Truncate(Zxid),
    Snapshot {
        snapshot: Rc<Snapshot>,
        /// True if the snapshot came from the leader and replaces the whole log.
        installed: bool,
    },
    Serial(u32),
    File(Rc<File>),
}

/// The timers of servers and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// A server without a leader resends its vote.
    Election,
    /// A server whose vote has a majority stops waiting for a better one.
    Decide,
    /// A follower gives up on its leader, or a new leader gives up on gathering a majority.
    Patience,
    Tick,
    /// The leader expires a silent session.
    Expiry,
    /// A client resends its request or connection attempt.
    Retry,
    Ping,
    /// A client gives up on a silent server.
    Silence,
    /// The session expires on the client's clock.
    Session,
    /// A lock request times out.
    Timeout,
    /// A client resends a file access.
    File,
    /// A client's work phase or backoff ends.
    Work,
}

impl Protocol for ZkLock {
    type Setup = Setup;
    type State = State;
    type Durable = Disk;
    type Write = Write;
    type Message = Message;
    type Timer = Timer;
    type Request = Job;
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
        _ctx: &Ctx,
        _node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Job, InvalidValue> {
        setup::parse_request(operation, args)
    }

    fn format(ctx: &Ctx, me: NodeId) -> Disk {
        let file = (me == ctx.setup.file_node()).then(|| Rc::new(File::new(&ctx.setup)));
        Disk {
            file,
            ..Disk::default()
        }
    }

    fn write(disk: &mut Disk, write: Write) {
        match write {
            Write::Accepted(epoch) => disk.accepted_epoch = epoch,
            Write::Current(epoch) => disk.current_epoch = epoch,
            Write::Append(entries) => entries
                .iter()
                .for_each(|entry| disk.log.push(entry.clone())),
            Write::Truncate(zxid) => disk.log.truncate(zxid),
            Write::Snapshot {
                snapshot,
                installed: true,
            } => {
                disk.log.install(&snapshot);
                disk.snapshot = Some(snapshot);
            }
            Write::Snapshot {
                snapshot,
                installed: false,
            } => {
                disk.log.compact(&snapshot);
                disk.snapshot = Some(snapshot);
            }
            Write::Serial(serial) => disk.serial = serial,
            Write::File(file) => disk.file = Some(file),
        }
    }

    fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> State {
        State(if ctx.setup.servers.has(me) {
            Process::Server(Box::new(server::boot(ctx, me, disk, out)))
        } else if let Some(file) = &disk.file {
            Process::File(Box::new(File::clone(file)))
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
            Process::File(file) => file::step(ctx, file, input, out),
        }
    }

    fn is_periodic(timer: Timer) -> bool {
        !matches!(
            timer,
            Timer::Decide | Timer::Expiry | Timer::Timeout | Timer::Work
        )
    }

    fn timer_name(timer: Timer) -> &'static str {
        timer.name()
    }
}

impl Presentation for ZkLock {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    fn random_argument(
        _ctx: &Ctx,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        setup::random_argument(operation, param, bits)
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data)
    }

    fn quoted_label(_ctx: &Ctx, message: &Message) -> Option<String> {
        labels::quoted_label(message)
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
        _kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::notes::describe_note(ctx, note, data, Quoting::Off)
    }

    fn quoted_note_label(ctx: &Ctx, _kind: RecordKind, note: &Note) -> Option<String> {
        labels::notes::describe_note(ctx, note, &mut JsonObject::new(), Quoting::On)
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

    const BAND: Option<BandFn<Self>> = Some(|_, _, processes| panels::band(processes));

    fn badges(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<(NodeId, Vec<Badge>)> {
        panels::badges(ctx, processes)
    }

    fn is_timeout(timer: Timer) -> bool {
        !matches!(timer, Timer::Tick | Timer::Ping | Timer::Work)
    }

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx)))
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

    fn timing_advice(ctx: &Ctx, link: LinkSettings) -> Option<TimingAdvice> {
        Some(situations::timing_advice(&ctx.setup, link))
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::rule_checks(ctx)
    }

    fn milestone(note: &Note) -> Option<&'static str> {
        note.milestone()
    }

    fn samples(note: &Note) -> Vec<Sample> {
        panels::charts::samples(note)
    }

    fn meter(_ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(checks::client_view::ClientViewMetrics::default()))
    }

    lightcone_protocol::former_hooks!(
        rule_for_event,
        explain_event,
        explain_panel_item,
        timing_advice,
        checks
    );
}
