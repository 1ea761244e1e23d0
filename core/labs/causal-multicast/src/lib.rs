//! Causally ordered multicast (Birman, Schiper and Stephenson 1991, "Lightweight causal and atomic
//! group multicast", §5.1: the CBCAST protocol for one group).
//!
//! Every process keeps a vector V that counts only *multicasts*: `V[k]` is the number it has
//! delivered from process k.
//!
//! 1. To multicast m, process i increments `V[i]` and sends m with V as its timestamp Vm. It
//!    delivers m to itself immediately.
//! 2. When m from i arrives at j, j delays it until `Vm[i] = Vj[i] + 1` (m is the next multicast
//!    from i) and `Vm[k] ≤ Vj[k]` for every other k (j has delivered everything that i had
//!    delivered when it sent m).
//! 3. When j delivers m, Vj becomes the component-wise maximum of Vj and Vm. Then j rescans its
//!    buffer until no more messages can be delivered.
//!
//! A reply is therefore never delivered before its question. Concurrent multicasts may be delivered
//! in any order: causal order is weaker than total order.
//!
//! A point-to-point message (`send`) carries the sender's V but does not increment it. The receiver
//! delays it until it has delivered everything that the sender had. Dependencies on such messages
//! are not tracked; that would need a matrix clock.
//!
//! V, the buffer and the deliveries are written to disk atomically with each event. After a crash,
//! a process delivers its own interrupted multicast and any buffered messages that are ready. Links
//! are reliable: they retransmit messages lost to crashes and partitions. Incrementing V at
//! receives or local events, as a vector clock does, would make other processes wait for multicasts
//! that do not exist. Two switches demonstrate this.
//!
//! **The code.** `protocol.rs` has the whole algorithm. `checks` tests the rules, `presentation`
//! shows a run, and `spec` lists the settings and operations.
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

use lightcone_protocol::LabFor;
pub use protocol::{CausalMulticast, Disk, Message, Note, Request, Setup, Write};

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<CausalMulticast> = LabFor::NEW;
