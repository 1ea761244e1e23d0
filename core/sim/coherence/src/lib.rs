//! Snooping cache coherence, independent of the simulator: states, transitions, caches and
//! counters.
//!
//! MESI follows Papamarcos & Patel 1984 ("A Low-Overhead Coherence Solution for Multiprocessors
//! with Private Cache Memories"), with the names of Culler & Singh 1999, §5.3.2. It includes the
//! bus upgrade: a write to a shared line invalidates the other copies without fetching data.
//! [`CoherenceProtocol`] lists the variants, and [`Supplier`] selects the source of clean lines.
//!
//! The simulated bus and `lightcone-memory-trace` share the same [`lookup_transition`], [`Cache`]
//! and [`Counters`].
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod access_table;
mod accesses;
mod cache;
mod counters;
mod snooping_bus;
mod transitions;

pub use access_table::{AccessRow, access_table, describe_eviction};
pub use accesses::{
    ACCESSES_MAX, Access, AccessList, DineroEscape, PROCESSORS_MAX, parse_decimal_address,
    parse_hex_address,
};
pub use cache::{Cache, CacheConfig, CacheGeometry, CacheSlot, LINES_MAX, SIZE_BYTES_MAX};
pub use counters::{Counters, DataSource};
pub use snooping_bus::{BusOutcome, CachedLine, SnoopingBus};
pub use transitions::{
    CacheAction, CoherenceConfig, CoherenceProtocol, PROTOCOLS, SUPPLIERS, Supplier, Transition,
    WRITE_POLICIES, config_from_names, lookup_transition, supplies_line,
};

use borsh::BorshSerialize;
use strum::VariantArray;

/// State of a line in a cache.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    BorshSerialize,
    strum::IntoStaticStr,
)]
#[strum(const_into_str)]
pub enum LineState {
    /// Invalid: not in the cache.
    #[default]
    I,
    /// Shared: read-only; other caches may have copies.
    S,
    /// Exclusive: clean, and the only copy.
    E,
    /// Modified: dirty, and the only copy.
    M,
    /// Owned (MOSI, MOESI): dirty and possibly shared. This cache supplies it and writes it back.
    O,
    /// Forward (MESIF): clean and possibly shared. This cache supplies it.
    F,
    /// Valid (write-through): clean and possibly shared.
    V,
}

impl LineState {
    pub const COUNT: usize = 7;

    /// All states, in the order of the table.
    pub const ALL: [LineState; LineState::COUNT] = [
        LineState::M,
        LineState::O,
        LineState::E,
        LineState::F,
        LineState::S,
        LineState::V,
        LineState::I,
    ];

    pub const fn letter(self) -> &'static str {
        self.into_str()
    }

    pub const fn name(self) -> &'static str {
        match self {
            LineState::M => "modified",
            LineState::O => "owned",
            LineState::F => "forward",
            LineState::V => "valid",
            LineState::E => "exclusive",
            LineState::S => "shared",
            LineState::I => "invalid",
        }
    }

    /// Whether the cache has the line.
    pub const fn is_valid(self) -> bool {
        !matches!(self, LineState::I)
    }

    pub fn from_letter(letter: &str) -> Option<LineState> {
        LineState::ALL
            .into_iter()
            .find(|state| state.letter() == letter)
    }

    /// Whether it is newer than memory.
    pub const fn is_dirty(self) -> bool {
        matches!(self, LineState::M | LineState::O)
    }

    /// Whether this must be the only copy.
    pub const fn is_exclusive(self) -> bool {
        matches!(self, LineState::M | LineState::E)
    }
}

/// An input to a line's state machine: a processor access, a snooped transaction or an eviction.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    BorshSerialize,
    VariantArray,
    strum::IntoStaticStr,
)]
#[strum(const_into_str)]
pub enum CacheEvent {
    /// The processor reads.
    PrRd,
    /// The processor writes.
    PrWr,
    /// Another cache wants to read.
    BusRd,
    /// Another cache wants to write, and needs the data.
    BusRdX,
    /// Another cache wants to write, and has the data.
    BusUpgr,
    /// Another cache writes a word through to memory.
    BusWr,
    /// Another line needs the slot.
    #[strum(serialize = "evict")]
    Evict,
    /// Another cache broadcasts a word that it writes.
    BusUpd,
}

impl CacheEvent {
    /// All events, in the order of the table.
    pub const ALL: [CacheEvent; CacheEvent::VARIANTS.len()] =
        *CacheEvent::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A bus transaction.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    BorshSerialize,
    VariantArray,
    strum::IntoStaticStr,
)]
#[strum(const_into_str)]
pub enum Transaction {
    /// Fetches a line for reading.
    BusRd,
    /// Fetches a line for writing and invalidates other copies.
    BusRdX,
    /// Invalidates other copies without fetching data.
    BusUpgr,
    /// Writes a dirty line to memory.
    WriteBack,
    /// Writes a word to memory and invalidates other copies.
    BusWr,
    /// Issued by the bus after a line's owner has crashed, to find a surviving copy.
    Rescue,
    /// Writes a word to memory and to all other copies.
    BusUpd,
}

impl Transaction {
    pub const ALL: [Transaction; Transaction::VARIANTS.len()] =
        *Transaction::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// The event that other caches see; `None` for a write-back.
    pub const fn snoop_event(self) -> Option<CacheEvent> {
        match self {
            // In a rescue, the other holders keep their state; only an owner would change, and
            // there is none.
            Transaction::BusRd | Transaction::Rescue => Some(CacheEvent::BusRd),
            Transaction::BusWr => Some(CacheEvent::BusWr),
            Transaction::BusRdX => Some(CacheEvent::BusRdX),
            Transaction::BusUpgr => Some(CacheEvent::BusUpgr),
            Transaction::BusUpd => Some(CacheEvent::BusUpd),
            Transaction::WriteBack => None,
        }
    }

    /// Whether the transaction writes a single word to memory.
    pub const fn writes_word(self) -> bool {
        matches!(self, Transaction::BusWr | Transaction::BusUpd)
    }

    /// Whether the transaction fetches the line.
    pub const fn needs_data(self) -> bool {
        matches!(
            self,
            Transaction::BusRd | Transaction::BusRdX | Transaction::Rescue
        )
    }
}
