//! The messages and durable state. The handlers are in [`cache`] and [`bus`].

pub(crate) mod bus;
pub(crate) mod cache;
pub(crate) mod line;
pub(crate) mod note;
pub(crate) mod setup;
pub(crate) mod stats;

use crate::spec::SPEC;
use borsh::BorshSerialize;
pub(crate) use bus::Bus;
pub(crate) use cache::CacheState;
use lightcone_base::json::Payload;
use lightcone_base::shared_map::SharedMap;
use lightcone_coherence::{LineState, Transaction};
use lightcone_protocol::{Context, Input, InvalidValue, Out, ProcessInfo, Protocol};
use lightcone_spec::{LabSpec, Values};
use lightcone_trace::NodeId;
pub(crate) use line::{Line, LineContent};
pub use note::Note;
pub use setup::Setup;
use stats::{BusStats, CacheStats};
use std::collections::VecDeque;
use std::rc::Rc;

/// The cache coherence lab.
#[derive(Clone, Copy, Debug)]
pub struct Mesi;

pub(crate) type Ctx = Context<Mesi>;
pub(crate) type Effects = Out<Mesi>;

/// Number of a transaction, counted from 1.
pub type Txn = u32;

/// Volatile state. `None` for the bus, whose state is all durable.
#[derive(Clone, Debug)]
pub struct State(pub(crate) Option<Box<CacheState>>);

/// Durable state: a cache's boot count and counters, or the entire state of the bus and memory.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// Caches only: the boot count, which messages carry as `life`.
    pub(crate) incarnation: u32,
    pub(crate) cache_stats: CacheStats,
    pub(crate) bus: Bus,
    pub(crate) bus_stats: BusStats,
    /// The most recently committed transactions, oldest first.
    pub(crate) log: VecDeque<Rc<bus::TransactionLogEntry>>,
    /// The bus only: the contents of memory, by line name.
    pub(crate) memory: SharedMap<Rc<str>, LineContent>,
}

/// An update to the durable state.
#[derive(Clone, Debug)]
pub struct Write(pub(crate) DiskChange);

#[derive(Clone, Debug)]
pub(crate) enum DiskChange {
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
    pub(crate) previous_state: LineState,
    /// The line's data, if this cache can supply it.
    pub(crate) content: Option<LineContent>,
    /// Memory must store the data.
    pub(crate) flush: bool,
    /// This cache must supply the data, without updating memory.
    pub(crate) must_supply: bool,
    /// Serial number of the write-back that this snoop cancelled.
    pub(crate) cancelled_serial: Option<u32>,
    /// Serial number of the BusRdX that replaces this cache's pending BusUpgr.
    pub(crate) replacement_serial: Option<u32>,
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
    pub(crate) line: Line,
    pub(crate) key: Rc<str>,
    /// The value to write; `None` for a read.
    pub(crate) value: Option<Payload>,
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
        let memory = ctx.setup.memory.iter().cloned().collect();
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
                    disk.memory.insert(line, content);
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

/// Notes for the lines that a cache loses in a crash. The bus loses nothing.
pub(crate) fn lost_state(state: &State, unrecorded: &[&Note]) -> Vec<Note> {
    state
        .0
        .as_ref()
        .map(|cache_state| cache_state.lost_state(unrecorded))
        .unwrap_or_default()
}
