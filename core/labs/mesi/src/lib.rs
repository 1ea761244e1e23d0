//! MESI caches on a snooping bus (Papamarcos & Patel 1984; Culler & Singh 1999, §5.3.2; transient
//! states as in Sorin, Hill & Wood 2011, §7), and the variants MSI, MOSI, MOESI, MESIF, Firefly and
//! write-through. [`lightcone_coherence`] defines the states, transition table and counters; this
//! crate runs them as a message-passing protocol.
//!
//! **Caches** serve one access at a time. A hit is served at once. A miss, or a write to a shared
//! line, waits for a bus transaction. If the set is full, the least recently used line is evicted
//! first, with a write-back if it is dirty.
//!
//! **The bus** serves one transaction at a time and queues further requests. All other caches snoop
//! the transaction, apply the table and respond, with the data if they have it. Memory then stores
//! any flushed line, and the requester gets its grant. The transaction ends when the requester
//! confirms. A paused cache does not respond and so stalls the bus.
//!
//! **Races.** The losing cache snoops the winner's transaction. A pending BusUpgr whose line is
//! invalidated becomes a BusRdX, since the data is gone. A line awaiting its write-back is flushed
//! like any modified line, and the write-back is cancelled. The snoop response reports both
//! changes, so the bus always learns of them in time.
//!
//! **Write-through.** A BusWr writes a word to memory, after which the cache updates its own copy.
//! A write miss fetches the line first or, without allocation, not at all. If the line is
//! invalidated while the BusWr waits, the word still goes to memory.
//!
//! **Write-update (Firefly).** A BusUpd carries a word to all sharers and to memory. Each sharer
//! sees the write when it snoops it, so until the transaction commits, one may read the new value
//! while another still reads the old one.
//!
//! **Message loss** is handled by retries. Requests carry serial numbers; snoops and grants carry
//! transaction numbers. A duplicate gets the same response again and an outdated message is
//! ignored, so loss never produces two writers.
//!
//! **Crashes.** A crashed cache loses its lines, including the latest value of a modified one. The
//! trace reports that value as lost, or as in doubt during a write-back, which the bus may still
//! complete. The bus detects a crash at once, as hardware would detect a dead board. It continues
//! without that cache and recognises its old messages by their boot count (`life`). If a MOESI
//! owner crashes, memory takes the line from a sharer (see [`bus`]). Memory and bus are durable:
//! for them a crash is a pause during which incoming messages are lost.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod bus;
mod cache;
mod checks;
mod episodes;
mod explain;
mod from_memory_trace;
mod hints;
mod labels;
mod line;
mod meter;
mod note;
mod panels;
mod reasons;
mod scenarios;
mod script;
mod setup;
mod spec;
#[cfg(test)]
mod tests;
mod workloads;

use borsh::BorshSerialize;
use bus::Bus;
use cache::CacheState;
use lightcone_base::json::{JsonObject, Payload};
use lightcone_coherence::{Counters, LineState, Transaction};
use lightcone_lab_common::labels::Quoting;
use lightcone_protocol::episodes::Narrator;
use lightcone_protocol::{
    BandFn, Capabilities, Context, CrashDetector, DiagramHints, Extensions, Input, InvalidValue,
    LabFor, Meter, Out, PastSearch, Presentation, ProcessInfo, ProcessView, Protocol, RuleCheck,
    ScriptProfile, TracePrefix,
};
use lightcone_spec::{LabSpec, Sample, Value, Values};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::frame::{Field, Panel};
use lightcone_trace::{NodeId, RecordKind};
use line::{Line, LineContent};
pub use note::Note;
pub use setup::Setup;
use spec::SPEC;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

/// The cache coherence lab.
#[derive(Clone, Copy, Debug)]
pub struct Mesi;

/// This lab's entry in the list of labs.
pub static LAB: LabFor<Mesi> = LabFor::with(Capabilities {
    memory_trace: Some(from_memory_trace::scenario_json),
    ..Capabilities::NONE
});

#[cfg(test)]
fn parse(text: &str) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}

type Ctx = Context<Mesi>;
type Effects = Out<Mesi>;

/// Number of a transaction, counted from 1.
pub type Txn = u32;

/// Volatile state. `None` for the bus, whose state is all durable.
#[derive(Clone, Debug)]
pub struct State(Option<Box<CacheState>>);

/// Durable state: a cache's boot count and counters, or the entire state of the bus and memory.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    incarnation: u32,
    cache_stats: CacheStats,
    bus: Bus,
    bus_stats: BusStats,
    /// The most recently committed transactions, oldest first.
    log: VecDeque<Rc<bus::TransactionLogEntry>>,
    memory: Rc<BTreeMap<Rc<str>, LineContent>>,
}

/// A cache's statistics.
#[derive(Clone, Debug, Default)]
struct CacheStats {
    counters: Counters,
    /// The last transition of the displayed line.
    last_transition: Option<LineTransition>,
    /// Transition counts, indexed by `[from][to]`.
    transition_counts: [[u64; LineState::COUNT]; LineState::COUNT],
    coherence_misses: CoherenceMisses,
}

/// Coherence misses: misses on lines that another cache's write had invalidated.
#[derive(Clone, Copy, Debug, Default)]
struct CoherenceMisses {
    /// The total.
    total: u64,
    /// The word accessed was written by another cache meanwhile.
    true_sharing: u64,
    /// Only other words of the line were written.
    false_sharing: u64,
}

impl CacheStats {
    /// Counts a coherence miss.
    fn count_coherence_miss(&mut self, miss: &note::CoherenceMiss) {
        self.coherence_misses.total += 1;
        self.coherence_misses.true_sharing +=
            u64::from(miss.sharing == Some(note::SharingKind::True));
        self.coherence_misses.false_sharing += u64::from(miss.is_false_sharing());
    }
}

/// A transition of a line; `from` may equal `to`.
#[derive(Clone, Debug)]
struct LineTransition {
    line: Line,
    from: LineState,
    to: LineState,
    cause: note::ChangeCause,
    transaction: Option<Transaction>,
    flushed: bool,
    at_us: u64,
}

/// The bus's statistics.
#[derive(Clone, Copy, Debug, Default)]
struct BusStats {
    transactions: [u64; Transaction::ALL.len()],
    busy_us: u64,
}

/// An update to the durable state.
#[derive(Clone, Debug)]
pub struct Write(DiskChange);

#[derive(Clone, Debug)]
enum DiskChange {
    Incarnation(u32),
    CacheStats(Box<CacheStats>),
    Bus(Box<(Bus, BusStats)>),
    /// A committed transaction, with its memory update, if any.
    Commit {
        bus: Box<(Bus, BusStats)>,
        /// The line that memory stores, with its name.
        memory_update: Option<(Rc<str>, LineContent)>,
        log_entry: Rc<bus::TransactionLogEntry>,
    },
}

/// What a cache answers to a snoop.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub struct SnoopResponse {
    /// The line's state before the snoop.
    previous_state: LineState,
    /// The line's data, if this cache can supply it.
    content: Option<LineContent>,
    /// Memory must store the data.
    flush: bool,
    /// This cache must supply the data, without updating memory.
    must_supply: bool,
    /// Serial number of the write-back that this snoop cancelled.
    cancelled_serial: Option<u32>,
    /// Serial number of the BusRdX that replaces this cache's pending BusUpgr.
    replacement_serial: Option<u32>,
}

impl SnoopResponse {
    const NO_COPY: SnoopResponse = SnoopResponse {
        previous_state: LineState::I,
        content: None,
        flush: false,
        must_supply: false,
        cancelled_serial: None,
        replacement_serial: None,
    };
}

/// A message between a cache and the bus. `life` is always the cache's boot count.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub enum Message {
    /// A cache requests a transaction.
    Request {
        life: u32,
        /// Numbers the cache's requests since its last boot.
        serial: u32,
        transaction: Transaction,
        line: Line,
        /// The line for a write-back, or the word for a BusWr or BusUpd.
        content: Option<LineContent>,
    },
    /// The bus announces a transaction to another cache.
    Snoop {
        txn: Txn,
        transaction: Transaction,
        line: Line,
    },
    /// The response to a snoop.
    Answer {
        txn: Txn,
        life: u32,
        answer: SnoopResponse,
    },
    /// The bus completes a request.
    Grant {
        txn: Txn,
        life: u32,
        /// The request's serial number.
        serial: u32,
        transaction: Transaction,
        line: Line,
        /// The line's data, if the transaction needs it.
        content: Option<LineContent>,
        /// Whether another cache had the line.
        shared: bool,
        /// The supplying cache; `None` for memory.
        from: Option<NodeId>,
    },
    /// The requester confirms the grant.
    Done { txn: Txn, life: u32 },
    /// The snoop of a BusUpd, which carries the written word.
    Update {
        txn: Txn,
        line: Line,
        word: LineContent,
    },
}

/// The timers of the caches and the bus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// Resend an unanswered message.
    Retry,
    /// Arbitration or a data transfer completes.
    Turn,
}

/// A read or write by the processor.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Access {
    line: Line,
    key: Rc<str>,
    /// The value to write; `None` for a read.
    value: Option<Payload>,
}

/// A user's request to a cache.
#[derive(Clone, Debug)]
pub enum Request {
    Access(Rc<Access>),
    /// List the cache's lines.
    Status,
    /// Report the cache's counters.
    Metrics,
}

impl Protocol for Mesi {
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
        setup::parse_setup(values, broken)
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
        if me != ctx.setup.bus() {
            return Disk::default();
        }
        let memory = Rc::new(ctx.setup.memory.iter().cloned().collect());
        Disk {
            bus: Bus::new(&ctx.setup),
            memory,
            ..Disk::default()
        }
    }

    fn write(disk: &mut Disk, write: Write) {
        match write.0 {
            DiskChange::Incarnation(incarnation) => disk.incarnation = incarnation,
            DiskChange::CacheStats(stats) => disk.cache_stats = *stats,
            DiskChange::Bus(bus) => (disk.bus, disk.bus_stats) = *bus,
            DiskChange::Commit {
                bus,
                memory_update: change,
                log_entry,
            } => {
                (disk.bus, disk.bus_stats) = *bus;
                if disk.log.len() == bus::LOG_MAX {
                    disk.log.pop_front();
                }
                disk.log.push_back(log_entry);
                if let Some((line, content)) = change {
                    Rc::make_mut(&mut disk.memory).insert(line, content);
                }
            }
        }
    }

    fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> State {
        if me == ctx.setup.bus() {
            bus::boot(ctx, disk, out);
            return State(None);
        }
        State(Some(Box::new(cache::boot(ctx, me, disk, out))))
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
            Some(cache_state) => cache::step(ctx, me, cache_state, disk, input, out),
            None => bus::step(ctx, disk, input, out),
        }
    }

    fn timer_name(timer: Timer) -> &'static str {
        match timer {
            Timer::Retry => "retry",
            Timer::Turn => "turn",
        }
    }
}

fn lost_state(state: &State, unrecorded: &[&Note]) -> Vec<Note> {
    state
        .0
        .as_ref()
        .map(|cache_state| cache_state.lost_state(unrecorded))
        .unwrap_or_default()
}

impl Presentation for Mesi {
    const SCRIPT_PROFILE: ScriptProfile = script::PROFILE;

    const EXTENSIONS: Extensions<Self> = Extensions {
        crash_detector: Some(CrashDetector {
            node: Setup::bus,
            on_crash: bus::on_crash,
            lost_state,
        }),
        initial_values: |setup| setup.initial_values().into_iter().collect(),
        table: Some(panels::access_table::access_table_until),
        ..Extensions::NONE
    };

    fn random_argument(
        ctx: &Ctx,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        setup::random_argument(ctx, operation, param, bits)
    }

    fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
        labels::describe_message(ctx, message, data)
    }

    fn message_kind(message: &Message) -> &'static str {
        match message {
            Message::Request { .. } => "request",
            Message::Snoop { .. } | Message::Update { .. } => "snoop",
            Message::Answer { .. } => "answer",
            Message::Grant { .. } => "grant",
            Message::Done { .. } => "done",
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
        _kind: RecordKind,
        note: &Note,
        data: &mut JsonObject,
    ) -> Option<String> {
        labels::describe_note(ctx, note, data, Quoting::Off)
    }

    fn quoted_note_label(ctx: &Ctx, _kind: RecordKind, note: &Note) -> Option<String> {
        labels::describe_note(ctx, note, &mut JsonObject::new(), Quoting::On)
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

    fn fields(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, Self>) -> Vec<Field> {
        panels::fields(ctx, me, process)
    }

    const BAND: Option<BandFn<Self>> = Some(|ctx, _, process| panels::band(ctx, process));

    fn is_timeout(timer: Timer) -> bool {
        !matches!(timer, Timer::Turn)
    }

    fn diagram_hints(_ctx: &Ctx) -> Option<Box<dyn DiagramHints<Self>>> {
        Some(Box::new(hints::Hints::default()))
    }

    fn narrator(ctx: &Ctx) -> Option<Box<dyn Narrator<Self>>> {
        Some(Box::new(episodes::Episodes::new(ctx.setup.caches)))
    }

    fn panels(ctx: &Ctx, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::released::panels(ctx, processes)
    }

    fn views(prefix: &TracePrefix<'_, Self>, processes: &[ProcessView<'_, Self>]) -> Vec<Panel> {
        panels::views(prefix, processes)
    }

    fn checks(ctx: &Ctx) -> Vec<RuleCheck<Self>> {
        checks::all_checks(ctx)
    }

    fn samples(note: &Note) -> Vec<Sample> {
        panels::charts::samples(note)
    }

    fn meter(ctx: &Ctx) -> Option<Box<dyn Meter<Self>>> {
        Some(Box::new(meter::CacheMeter::new(ctx.setup.protocol())))
    }

    fn metrics(
        ctx: &Ctx,
        processes: &[ProcessView<'_, Self>],
        now_us: u64,
    ) -> Vec<(&'static str, u64)> {
        panels::metrics(ctx, processes, now_us)
    }

    lightcone_protocol::former_hooks!(rule_for_event, explain_event, explain_panel_item, checks);
}
