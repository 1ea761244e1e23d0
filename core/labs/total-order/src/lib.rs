//! Totally ordered multicast (Lamport 1978; Tanenbaum & van Steen, "Totally ordered multicasting").
//!
//! Every process delivers the same messages in the same order, so replicas of an account stay
//! equal. There is no leader; Lamport clocks define the order:
//!
//! 1. A process increments its clock C at every local event and send. A receive sets C to max(C,
//!    timestamp) + 1. A message's timestamp is the sender's clock at the send.
//! 2. Each receiver puts the message into its *hold-back queue*, sorted by (timestamp, sender) in
//!    ascending order.
//! 3. The receiver multicasts an *acknowledgement*, whose timestamp is necessarily higher than the
//!    message's.
//! 4. The head of the queue, with timestamp T, is delivered once every other process has been heard
//!    from with a timestamp of at least T. This happens at the latest when all have acknowledged
//!    it. The message itself counts as its sender's acknowledgement.
//!
//! Step 4 is safe because links are FIFO and no process reuses a timestamp: after a message with
//! timestamp T, all further messages from that process are later than T. (Lamport requires "later
//! than T". Exactly T is enough: if that message sorts before the head, it is already queued or
//! delivered.) The argument fails if an acknowledgement can overtake an earlier message, so the lab
//! uses reliable FIFO links.
//!
//! A point-to-point message (`send`) advances clocks and counts for step 4, but is not ordered
//! itself.
//!
//! The clock, the queue, the latest timestamps received and the deliveries are written to disk
//! atomically with each event. A crash therefore acts like a long pause, after which the links
//! retransmit lost messages. A crash in mid-step can leave one acknowledgement unsent and some
//! messages undelivered. On restart, the process detects both from its disk and completes them.
//!
//! The `algorithm` setting replaces steps 2 to 4 with a [`protocol::sequencer`].
//!
//! **The code.** `protocol.rs` has these steps. `checks` tests the rules, `presentation` shows a
//! run, and `spec` lists the settings and operations.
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

use lightcone_protocol::LabFor;
pub use protocol::{
    Durable, Message, Multicast, Order, QueueKey, Request, Setup, TotalOrder, Write,
};

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<TotalOrder> = LabFor::NEW;
