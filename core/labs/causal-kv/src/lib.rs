//! A causally consistent, replicated key-value store.
//!
//! Every node serves reads and writes locally, without a quorum. Its vector clock counts how many
//! writes of each node it has applied. A write's dependencies are its origin's clock at the time. A
//! peer buffers the write until it is the next one from that origin and its dependencies are
//! applied (Ahamad, Neiger, Burns, Kohli & Hutto 1995, §3.3). A reader that sees a write can
//! therefore see everything that happened before it.
//!
//! Clients move between nodes. Each request carries the client's context: the writes it has made or
//! read, and their dependencies. A node that lacks some of them waits for up to `wait_ms`, then
//! answers `ok: false` with the missing writes rather than return stale data (Terry et al. 1994). A
//! clock supplied by the user (`put … vector`) is merged into the request's dependencies and delays
//! the write in the same way. A refused write is never applied later.
//!
//! Two writes to one key are concurrent if neither saw the other. Both are kept and marked, and all
//! nodes pick the same winner: the larger vector sum, then the larger origin. A write's sum exceeds
//! that of every write it saw, so this order extends causality, as Lloyd et al. 2011, §4.3
//! requires.
//!
//! A delete is an ordinary write that leaves a *tombstone*. A client that reads the deleted key
//! depends on the delete, and a concurrent put competes with it. A multi-key read is a snapshot of
//! one node. That node has the dependencies of every write it stores, so the values are mutually
//! consistent; separate reads need not be.
//!
//! Messages may be lost, duplicated or reordered. A client resends an unanswered put to the same
//! node, which deduplicates by `(client, n)`. If no answer arrives, the result is `unknown`.
//! [`anti_entropy`] repairs lost replication. A restarted node recovers its clock, counter, store
//! and answered puts from its durable log.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod anti_entropy;
mod checks;
mod client;
mod clocks;
mod episodes;
mod explain;
mod hints;
mod labels;
mod node;
mod note;
mod panels;
mod reasons;
mod replica;
mod scenarios;
mod script;
mod setup;
mod spec;
#[cfg(test)]
mod tests;

use borsh::BorshSerialize;
use client::Client;
pub use client::Request;
use lightcone_base::json::{JsonObject, Payload};
use lightcone_lab_common::labels::Quoting;
use lightcone_lab_common::process_names::{self};
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, Capabilities, Context, DiagramHints, Input, InvalidValue, LabFor, Out, PastSearch,
    Presentation, ProcessInfo, ProcessView, Protocol, RuleCheck, ScriptProfile, TracePrefix,
};
use lightcone_spec::{LabSpec, Value, Values};
use lightcone_trace::explanation::{self, Explanation};
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
use node::Node;
pub use note::{ArrivalResult, Note, Reply};
use replica::Replica;
pub use replica::{Version, VersionId};
pub use setup::Setup;
use setup::{parse_keys, parse_vector};
use spec::SPEC;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The causal key-value store lab.
#[derive(Clone, Copy, Debug)]
pub struct CausalKv;

/// This lab's entry in the list of labs.
pub static LAB: LabFor<CausalKv> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});

#[cfg(test)]
fn parse(text: &str) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}

type Ctx = Context<CausalKv>;
type Effects = Out<CausalKv>;

/// What a process holds in memory.
#[derive(Clone, Debug)]
pub struct State(Process);

#[derive(Clone, Debug)]
enum Process {
    Node(Box<Node>),
    Client(Client),
}

/// Number of log entries between two marks.
const CHECKPOINT_INTERVAL: usize = if cfg!(test) { 4 } else { 256 };

/// Durable state: a node's log, or a client's request counter.
#[derive(Clone, Debug)]
pub struct Disk {
    /// All applied writes, in order of application.
    log: Vec<Arc<Version>>,
    /// The clock after every [`CHECKPOINT_INTERVAL`] writes, so that anti-entropy need not scan the
    /// whole log.
    clock_checkpoints: Vec<Arc<[u32]>>,
    /// Each client's last refused write.
    refused: BTreeMap<NodeId, Refusal>,
    /// The result of replaying the log, for views and checks.
    replica: Replica,
    last_request_number: u32,
}

#[derive(Clone, Debug)]
struct Refusal {
    n: u32,
    missing: Arc<[u32]>,
}

/// An update to the durable state.
#[derive(Clone, Debug)]
pub struct DiskWrite(DiskChange);

#[derive(Clone, Debug)]
enum DiskChange {
    Applied(Arc<Version>),
    Refused { client: NodeId, refusal: Refusal },
    RequestSent(u32),
}

/// A network message.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Message {
    /// A client's `n`th request.
    Ask {
        n: u32,
        question: ClientRequest,
        /// The writes that the node must have applied before it answers.
        deps: Arc<[u32]>,
    },
    /// A node's reply to `Ask`.
    Answer {
        /// The request number.
        n: u32,
        outcome: Outcome,
    },
    /// A new write, sent to each peer.
    Replicate(Arc<Version>),
    /// Anti-entropy: starts a round.
    Digest {
        /// The sender's clock.
        clock: Arc<[u32]>,
    },
    /// Anti-entropy: the writes that the receiver lacks.
    Repair {
        /// Writes, in causal order.
        versions: Arc<[Arc<Version>]>,
        /// The sender's clock, if the sender lacks writes too.
        clock: Option<Arc<[u32]>>,
    },
}

/// A client's request to a node.
#[derive(Clone, Debug, BorshSerialize)]
pub enum ClientRequest {
    Put {
        key: Arc<str>,
        value: Payload,
    },
    Delete {
        key: Arc<str>,
    },
    Get {
        key: Arc<str>,
    },
    /// Reads several keys from one snapshot.
    GetAll {
        keys: Arc<[Arc<str>]>,
    },
    /// Lists all keys.
    Keys,
    Status,
}

impl ClientRequest {
    /// For a write, its key and value. A delete has no value.
    fn as_write(&self) -> Option<(&Arc<str>, Option<&Payload>)> {
        match self {
            ClientRequest::Put { key, value } => Some((key, Some(value))),
            ClientRequest::Delete { key } => Some((key, None)),
            _ => None,
        }
    }
}

/// A key's versions, winner first; `None` if the key was never written.
pub type Versions = Option<Arc<[Arc<Version>]>>;

/// What a node answers.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Outcome {
    /// The put or delete was applied.
    Written(Arc<Version>),
    Found(Versions),
    /// The versions of the requested keys or, for `Keys`, of every key ever written.
    FoundAll(Arc<[(Arc<str>, Versions)]>),
    /// Refused. Holds the clock value required for each node, or 0 if none of its writes are
    /// missing.
    Missing(Arc<[u32]>),
    Status {
        clock: Arc<[u32]>,
        /// Number of keys that have a value.
        keys: u32,
        /// Number of buffered writes and waiting requests.
        held: u32,
    },
}

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// A node compares clocks with a peer.
    AntiEntropy,
    /// A node rechecks its buffered writes and waiting requests.
    Check,
    /// A node refuses a request that has waited too long.
    Wait,
    /// A client resends its request.
    Resend,
    /// A client stops waiting for an answer.
    GiveUp,
}

impl Protocol for CausalKv {
    type Setup = Setup;
    type State = State;
    type Durable = Disk;
    type Write = DiskWrite;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Note = Note;

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    fn setup(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        Setup::new(values, broken)
    }

    fn processes(setup: &Setup) -> Vec<ProcessInfo> {
        let nodes = process_names::numbered("node", "node", setup.nodes.count());
        nodes
            .chain(process_names::numbered("client", "client", setup.clients))
            .collect()
    }

    fn request(
        ctx: &Ctx,
        _node: NodeId,
        operation: &str,
        args: Values<'_>,
    ) -> Result<Request, InvalidValue> {
        let node = args.node_or_none("node");
        let key = || Arc::from(args.text("key"));
        let (client_request, vector) = match operation {
            "put" => {
                let value = args.json("value");
                (
                    ClientRequest::Put { key: key(), value },
                    parse_vector(ctx, &args.json("vector"))?,
                )
            }
            "delete" => (ClientRequest::Delete { key: key() }, None),
            "get" => (ClientRequest::Get { key: key() }, None),
            "get_all" => (
                ClientRequest::GetAll {
                    keys: parse_keys(&args.json("keys"))?,
                },
                None,
            ),
            "keys" => (ClientRequest::Keys, None),
            "status" => (ClientRequest::Status, None),
            other => unreachable!("{other} is not one of the lab's operations"),
        };
        Ok(Request {
            node,
            operation: client_request,
            vector,
        })
    }

    fn format(ctx: &Ctx, me: NodeId) -> Disk {
        let replica = Replica::new(ctx.setup.nodes.count(), me, ctx.setup.origin_tiebreak);
        Disk {
            log: Vec::new(),
            clock_checkpoints: Vec::new(),
            refused: BTreeMap::new(),
            replica,
            last_request_number: 0,
        }
    }

    fn write(disk: &mut Disk, DiskWrite(change): DiskWrite) {
        match change {
            DiskChange::Applied(version) => {
                disk.replica.apply(&version);
                disk.log.push(version);
                if disk.log.len().is_multiple_of(CHECKPOINT_INTERVAL) {
                    disk.clock_checkpoints
                        .push(disk.replica.clock.as_slice().into());
                }
            }
            DiskChange::Refused { client, refusal } => drop(disk.refused.insert(client, refusal)),
            DiskChange::RequestSent(n) => disk.last_request_number = n,
        }
    }

    fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> State {
        State(if ctx.setup.nodes.has(me) {
            Process::Node(Box::new(node::boot(ctx, me, disk, out)))
        } else {
            Process::Client(client::boot(ctx, disk))
        })
    }

    fn step(
        ctx: &Ctx,
        me: NodeId,
        state: &mut State,
        disk: &Disk,
        input: Input<'_, Self>,
        out: &mut Effects,
    ) {
        match &mut state.0 {
            Process::Node(node) => node::step(ctx, me, node, disk, input, out),
            Process::Client(client) => client::step(ctx, me, client, input, out),
        }
    }

    fn is_periodic(timer: Timer) -> bool {
        matches!(timer, Timer::AntiEntropy | Timer::Check)
    }

    fn timer_name(timer: Timer) -> &'static str {
        match timer {
            Timer::AntiEntropy => "anti-entropy",
            Timer::Check => "check",
            Timer::Wait => "wait",
            Timer::Resend => "resend",
            Timer::GiveUp => "give-up",
        }
    }
}

impl Presentation for CausalKv {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    fn random_argument(
        _ctx: &Ctx,
        _operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        match param {
            // Favour one key, so that writes conflict.
            "key" => Some(Value::Text(
                if bits.is_multiple_of(4) { "y" } else { "x" }.into(),
            )),
            "keys" => Payload::from_json(r#"["x","y"]"#).ok().map(Value::Json),
            _ => None,
        }
    }

    fn message_kind(message: &Message) -> &'static str {
        match message {
            Message::Ask { .. } => "request",
            Message::Answer { .. } => "answer",
            Message::Replicate(_) => "replication",
            Message::Digest { .. } | Message::Repair { .. } => "anti-entropy",
        }
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data, Quoting::Off)
    }

    fn quoted_label(ctx: &Ctx, message: &Message) -> Option<String> {
        Some(labels::describe_message(
            ctx,
            message,
            &mut JsonObject::new(),
            Quoting::On,
        ))
    }

    /// Only `Replicate` counts. A repair carries many writes, which are applied on arrival without
    /// waiting.
    fn item_sent(message: &Message) -> Option<(NodeId, u64)> {
        match message {
            Message::Replicate(version) => Some((version.origin, version.seq.into())),
            _ => None,
        }
    }

    fn discards_item(note: &Note) -> bool {
        matches!(note, Note::Arrived { fate, .. } if fate.duplicates > 0)
    }

    fn item_delivered(note: &Note) -> Option<(NodeId, u64)> {
        match note {
            Note::Applied { version, .. } => Some((version.origin, version.seq.into())),
            _ => None,
        }
    }

    fn message_name(message: &Message) -> &'static str {
        script::message_name(message)
    }

    fn message_payloads(_ctx: &Ctx, message: &Message) -> Vec<String> {
        script::message_payloads(message)
    }

    fn describe_note(
        ctx: &Ctx,
        kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, kind, note, data, Quoting::Off)
    }

    fn quoted_note_label(ctx: &Ctx, kind: RecordKind, note: &Note) -> Option<String> {
        labels::describe_note(ctx, kind, note, &mut JsonObject::new(), Quoting::On)
    }

    fn rule_for_event(
        ctx: &Ctx,
        kind: RecordKind,
        node: NodeId,
        note: &Note,
    ) -> Option<(String, &'static str)> {
        reasons::rule_for_event(ctx, kind, node, note)
    }

    fn clock_from_past(past: &PastSearch<'_, Self>) -> Option<(Vec<u32>, Vec<u32>)> {
        clocks::before_and_after(past)
    }

    fn explain_event(past: &PastSearch<'_, Self>) -> Option<Explanation> {
        explain::explain_event(past)
    }

    fn explain_panel_item(
        past: &PastSearch<'_, Self>,
        processes: &[ProcessView<'_, Self>],
        question: explanation::Question,
    ) -> Option<Explanation> {
        explain::explain_panel_item(past, processes, question)
    }

    fn fields(ctx: &Ctx, _me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, process)
    }

    const BAND: Option<BandFn<Self>> = Some(|_, _, processes| panels::band(processes));

    fn is_timeout(timer: Timer) -> bool {
        !matches!(timer, Timer::AntiEntropy | Timer::Check)
    }

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Context<Self>) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx)))
    }

    fn panels(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::released::panels(ctx, processes)
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::all(ctx)
    }

    fn metrics(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        _now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        panels::metrics(ctx, processes)
    }

    lightcone_protocol::former_hooks!(rule_for_event, explain_event, explain_panel_item, checks);
}
