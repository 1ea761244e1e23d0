//! A ZooKeeper ensemble, and clients that guard a shared file with its lock recipe.
//!
//! **The ensemble** runs Zab (Junqueira, Reed & Serafini 2011, "Zab: High-performance broadcast for primary-backup systems";
//! section numbers with "Zab" are that paper's) as ZooKeeper does it.
//!
//! 1. *Election.* A server that looks for a leader votes for itself and takes over every better vote that it hears of:
//!    the higher (epoch, zxid, id). When a majority votes alike, and nothing better comes for a moment, that one leads.
//! 2. *Discovery* (Zab §4.1). Followers say which epoch they have accepted; the leader takes one above all of a majority's,
//!    and goes on when a majority has accepted it and nobody of those knows more than it does.
//! 3. *Synchronisation* (Zab §4.2). Each follower gets what it lacks (DIFF), drops what the leader does not have (TRUNC), or
//!    gets the whole tree with its zxid (SNAP). When a majority has all of it on disk, it is committed.
//! 4. *Broadcast* (Zab §4.3). The leader proposes transactions in order, commits what a majority has on disk, and all apply
//!    it in order. It gives up when no majority answers any more; then nobody there answers clients either.
//!
//! Zab wants FIFO channels. Here links may lose, double and reorder, so what TCP does is done in the open: a proposal names the
//! one before it, acknowledgements count up, and what is missing is sent again with the leader's tick.
//!
//! **Sessions.** A client talks to one server on a connection, asks one thing at a time, and says from time to time that it
//! lives. Servers pass that on to the leader, on whose clock a session expires: through the log, and its ephemeral nodes with
//! it. When a connection is lost, the client takes the next server and keeps its session; the leader then refuses whatever
//! still comes from the old one. A server that has seen less than the client refuses it. Reads are answered by the server
//! alone, writes go to the leader; `sync` is a transaction too, since a leader may not know yet that it is none any more.
//!
//! **The lock** is the recipe of ZooKeeper's documentation, as its client libraries have it: see [`client`]. **The file**
//! takes an access only with a token that is no lower than any before: see [`file`]. What that cannot stop is a late append
//! that comes before the new holder's first access.
#![cfg_attr(not(test), deny(clippy::float_arithmetic, reason = "results must be the same on every platform"))]

mod checks;
mod client;
mod file;
mod log;
mod message;
mod note;
mod scenarios;
mod server;
mod setup;
mod tables;
#[cfg(test)]
mod tests;
mod tree;
mod views;
mod words;

use client::Client;
use file::File;
use lightcone_base::json::JsonObject;
use lightcone_kit::words::Quoting;
use lightcone_protocol::{
    BandOf, Capabilities, Context, Guard, Input, LabFor, Misfit, Out, Outlook, ProcessInfo, Protocol, Seen, Situation,
    Story,
};
use lightcone_tables::{LabSpec, LinkRule, Sample, Value, Values};
use lightcone_trace::frame::{Badge, Field, Panel};
use lightcone_trace::{Kind, NodeId};
use log::{Entry, History, Snapshot, Zxid};
pub use message::{Answer, How, Message, Push, Standing, Sync, ToClient, ToServer, Vote, Word, Zab};
pub use note::Note;
use server::Server;
use setup::Job;
pub use setup::Setup;
use std::rc::Rc;
use tables::SPEC;
use tree::{Fault, Origin};

/// The lab.
#[derive(Clone, Copy, Debug)]
pub struct ZkLock;

/// This lab's entry in the list of labs.
pub static LAB: LabFor<ZkLock> = LabFor::with(Capabilities { history: true, ..Capabilities::NONE });

#[cfg(test)]
fn parse(text: &str) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}

type Ctx = Context<ZkLock>;
type Effects = Out<ZkLock>;

/// What a process holds in memory.
#[derive(Clone, Debug)]
pub struct State(Role);

#[derive(Clone, Debug)]
enum Role {
    Server(Box<Server>),
    Client(Box<Client>),
    File(Box<File>),
}

/// What is on a process's disk.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// A server's: the highest epoch that it has promised itself to.
    accepted: u32,
    /// The epoch whose leader it has followed all through synchronisation.
    current: u32,
    log: History,
    snapshot: Option<Rc<Snapshot>>,
    /// A client's: the last number that it used, for connections and nodes.
    serial: u32,
    /// The file itself.
    file: Option<Rc<File>>,
}

/// A change of what is on disk.
#[derive(Clone, Debug)]
pub enum Write {
    /// An epoch is accepted.
    Accepted(u32),
    /// An epoch's leader is followed.
    Current(u32),
    /// More transactions.
    Append(Rc<[Entry]>),
    /// What is above a zxid goes.
    Truncate(Zxid),
    /// A snapshot, of the server's own or come from the leader.
    Snapshot {
        /// It.
        snapshot: Rc<Snapshot>,
        /// It came from the leader, and the log begins anew behind it.
        installed: bool,
    },
    /// A client's last number.
    Serial(u32),
    /// The file.
    File(Rc<File>),
}

/// Timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// A server that looks for a leader says its vote again.
    Election,
    /// It has a majority for its vote and waits for a better one.
    Decide,
    /// A server's patience with its leader, or with those who should follow it.
    Patience,
    /// A server's tick.
    Tick,
    /// A leader waits for the end of a session that it does not hear of.
    Expiry,
    /// A client asks again.
    Retry,
    /// A client says that it lives.
    Ping,
    /// A client has heard nothing of its server.
    Silence,
    /// A client's own clock says that its session must be over.
    Session,
    /// Somebody has waited for a lock for long enough.
    Timeout,
    /// A client asks the file again.
    File,
    /// A client works between reading and writing.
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

    fn setup(given: Values<'_>, broken: &[&'static str]) -> Result<Setup, Misfit> {
        setup::read(given, broken)
    }

    fn processes(setup: &Setup) -> Vec<ProcessInfo> {
        setup::processes(setup)
    }

    fn request(_ctx: &Ctx, _node: NodeId, operation: &str, args: Values<'_>) -> Result<Job, Misfit> {
        setup::request(operation, args)
    }

    fn format(ctx: &Ctx, me: NodeId) -> Disk {
        let file = (me == ctx.setup.file_node()).then(|| Rc::new(File::new(&ctx.setup)));
        Disk { file, ..Disk::default() }
    }

    fn write(disk: &mut Disk, write: Write) {
        match write {
            Write::Accepted(epoch) => disk.accepted = epoch,
            Write::Current(epoch) => disk.current = epoch,
            Write::Append(entries) => entries.iter().for_each(|entry| disk.log.push(entry.clone())),
            Write::Truncate(zxid) => disk.log.truncate(zxid),
            Write::Snapshot { snapshot, installed: true } => {
                disk.log.install(&snapshot);
                disk.snapshot = Some(snapshot);
            }
            Write::Snapshot { snapshot, installed: false } => {
                disk.log.compact(&snapshot);
                disk.snapshot = Some(snapshot);
            }
            Write::Serial(serial) => disk.serial = serial,
            Write::File(file) => disk.file = Some(file),
        }
    }

    fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> State {
        State(if ctx.setup.servers.has(me) {
            Role::Server(Box::new(server::boot(ctx, me, disk, out)))
        } else if let Some(file) = &disk.file {
            Role::File(Box::new(File::clone(file)))
        } else {
            Role::Client(Box::new(client::boot(ctx, me, disk, out)))
        })
    }

    fn step(ctx: &Ctx, me: NodeId, state: &mut State, _disk: &Disk, input: Input<'_, Self>, out: &mut Effects) {
        match &mut state.0 {
            Role::Server(server) => server::step(ctx, me, server, input, out),
            Role::Client(client) => client::step(ctx, me, client, input, out),
            Role::File(file) => file::step(ctx, file, input, out),
        }
    }

    fn is_periodic(timer: Timer) -> bool {
        !matches!(timer, Timer::Decide | Timer::Expiry | Timer::Timeout | Timer::Work)
    }

    fn timer_name(timer: Timer) -> &'static str {
        timer.name()
    }
}

impl Story for ZkLock {
    fn random_argument(_ctx: &Ctx, operation: &'static str, param: &'static str, bits: u64) -> Option<Value> {
        setup::random_argument(operation, param, bits)
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        words::message(ctx, message, data)
    }

    fn quoted_label(_ctx: &Ctx, message: &Message) -> Option<String> {
        words::quoted_label(message)
    }

    fn message_kind(message: &Message) -> &'static str {
        words::sort(message)
    }

    fn describe_note(ctx: &Ctx, _kind: Kind, note: &Note, data: &mut JsonObject) -> Option<String> {
        words::notes::note(ctx, note, data, Quoting::Off)
    }

    fn quoted_note_label(ctx: &Ctx, _kind: Kind, note: &Note) -> Option<String> {
        words::notes::note(ctx, note, &mut JsonObject::new(), Quoting::On)
    }

    fn why(ctx: &Ctx, _kind: Kind, node: NodeId, note: &Note) -> Option<(String, &'static str)> {
        words::why::why(ctx, node, note)
    }

    fn fields(ctx: &Ctx, _me: NodeId, seen: &Seen<'_, Self>) -> Vec<Field> {
        views::fields(ctx, seen)
    }

    const BAND: Option<BandOf<Self>> = Some(|_, _, seen| views::band(seen));

    fn badges(ctx: &Ctx, seen: &[Seen<'_, Self>]) -> Vec<(NodeId, Vec<Badge>)> {
        views::badges(ctx, seen)
    }

    fn panels(ctx: &Ctx, seen: &[Seen<'_, Self>]) -> Vec<Panel> {
        views::panels(ctx, seen)
    }

    fn situations(ctx: &Ctx, seen: &[Seen<'_, Self>]) -> Vec<Situation> {
        views::situations::situations(ctx, seen)
    }

    fn outlook(ctx: &Ctx, rule: LinkRule) -> Option<Outlook> {
        Some(views::situations::outlook(&ctx.setup, rule))
    }

    fn guards(ctx: &Ctx) -> Vec<Guard<Self>> {
        checks::all(ctx)
    }

    fn milestone(note: &Note) -> Option<&'static str> {
        note.milestone()
    }

    fn samples(note: &Note) -> Vec<Sample> {
        views::charts::samples(note)
    }

    fn metrics(ctx: &Ctx, seen: &[Seen<'_, Self>], _now_us: u64) -> Vec<(&'static str, u64)> {
        views::charts::metrics(ctx, seen)
    }
}
