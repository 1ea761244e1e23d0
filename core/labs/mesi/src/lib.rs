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
//! owner crashes, memory takes the line from a sharer (see [`protocol::bus`]). Memory and bus are
//! durable: for them a crash is a pause during which incoming messages are lost.
//!
//! **The code.** `protocol.rs` has the messages, and `protocol/cache.rs` and `protocol/bus.rs`
//! handle them. `checks` tests the rules, `presentation` shows a run, and `spec` lists the settings
//! and operations.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod checks;
mod presentation;
mod protocol;
mod scenarios;
mod spec;
#[cfg(test)]
mod tests;

use lightcone_protocol::{Capabilities, LabFor};
pub use protocol::{
    Access, Disk, Mesi, Message, Note, Request, Setup, SnoopResponse, State, Timer, Txn, Write,
};
use spec::from_memory_trace;

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<Mesi> = LabFor::with(Capabilities {
    memory_trace: Some(from_memory_trace::scenario_json),
    ..Capabilities::NONE
});
