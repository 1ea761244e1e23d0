//! Snooping cache coherence, independent of the simulator: states, transitions, caches and counters.
//!
//! MESI follows Papamarcos & Patel 1984 ("A Low-Overhead Coherence Solution for Multiprocessors with Private Cache
//! Memories"), with the names of Culler & Singh 1999, §5.3.2. It includes the bus upgrade: a write to a shared line
//! invalidates the other copies without fetching data. [`Family`] lists the variants, and [`Supplier`] selects the
//! source of clean lines.
//!
//! The simulated bus and the trace analysis share the same [`table`], [`Cache`] and [`Counters`].
#![cfg_attr(not(test), deny(clippy::float_arithmetic, reason = "results must be the same on every platform"))]

mod accesses;
mod cache;
mod counters;
mod family;
mod mix;
mod study;
mod system;
mod trace;
mod trace_file;
mod walk;

pub use accesses::{ACCESSES_MAX, Accesses, PROCESSORS_MAX};
pub use cache::{Cache, Geometry, LINES_MAX, SIZE_BYTES_MAX, Shape, Way};
pub use counters::{Counters, Fetched};
pub use family::{Cell, Does, Family, PROTOCOLS, Rules, SUPPLIERS, Supplier, WRITES, rules_of, supplies, table};
pub use mix::{Mix, Pattern};
pub use study::{Cause, Course, LineTally, Sort, Step, Study, Wanted, WordUse};
pub use system::{Held, Outcome, System};
pub use trace::{Access, BadLine, Escape, LINE_BYTES_MAX, TraceReader, read_address};
pub use trace_file::{TraceError, TraceFile};
pub use walk::{Row, gone, sheet};

use borsh::BorshSerialize;
use strum::VariantArray;

/// State of a line in a cache.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub enum State {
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

impl State {
    pub const COUNT: usize = 7;

    /// All states, in the order of the table.
    pub const ALL: [State; State::COUNT] = [State::M, State::O, State::E, State::F, State::S, State::V, State::I];

    pub const fn letter(self) -> &'static str {
        match self {
            State::M => "M",
            State::O => "O",
            State::F => "F",
            State::V => "V",
            State::E => "E",
            State::S => "S",
            State::I => "I",
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            State::M => "modified",
            State::O => "owned",
            State::F => "forward",
            State::V => "valid",
            State::E => "exclusive",
            State::S => "shared",
            State::I => "invalid",
        }
    }

    /// Whether the cache has the line.
    pub const fn is_valid(self) -> bool {
        !matches!(self, State::I)
    }

    pub fn of_letter(letter: &str) -> Option<State> {
        State::ALL.into_iter().find(|state| state.letter() == letter)
    }

    /// Whether it is newer than memory.
    pub const fn is_dirty(self) -> bool {
        matches!(self, State::M | State::O)
    }

    /// Whether this must be the only copy.
    pub const fn is_only(self) -> bool {
        matches!(self, State::M | State::E)
    }
}

/// An input to a line's state machine: a processor access, a snooped transaction or an eviction.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, VariantArray, strum::IntoStaticStr,
)]
#[strum(const_into_str)]
pub enum Event {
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

impl Event {
    /// All events, in the order of the table.
    pub const ALL: [Event; Event::VARIANTS.len()] = *Event::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A bus transaction.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, VariantArray, strum::IntoStaticStr,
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
    pub const ALL: [Transaction; Transaction::VARIANTS.len()] = *Transaction::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// The event that other caches see; `None` for a write-back.
    pub const fn snooped(self) -> Option<Event> {
        match self {
            // In a rescue, the other holders keep their state; only an owner would change, and there is none.
            Transaction::BusRd | Transaction::Rescue => Some(Event::BusRd),
            Transaction::BusWr => Some(Event::BusWr),
            Transaction::BusRdX => Some(Event::BusRdX),
            Transaction::BusUpgr => Some(Event::BusUpgr),
            Transaction::BusUpd => Some(Event::BusUpd),
            Transaction::WriteBack => None,
        }
    }

    /// Whether the transaction writes a single word to memory.
    pub const fn writes_word(self) -> bool {
        matches!(self, Transaction::BusWr | Transaction::BusUpd)
    }

    /// Whether the transaction fetches the line.
    pub const fn needs_data(self) -> bool {
        matches!(self, Transaction::BusRd | Transaction::BusRdX | Transaction::Rescue)
    }
}

#[cfg(test)]
mod tests;
