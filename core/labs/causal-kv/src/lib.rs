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
//! node, which deduplicates by `(client, n)`. If no answer arrives, the result is `unknown`. Such a
//! write is not part of the session: it may still be accepted, and win against a later one at
//! another node. The guarantees also assume that a clock given to `replicate` counts the
//! dependencies of every write that it counts.
//!
//! [`protocol::anti_entropy`] repairs lost replication. A restarted node recovers its clock,
//! counter, store and answered puts from its durable log. A write is on its origin's disk before
//! any peer can see it, so its id is never used again.
//!
//! **The code.** `protocol.rs` has the messages, and `protocol/node.rs` buffers and applies writes.
//! `checks` tests the rules, `presentation` shows a run, and `spec` lists the settings and
//! operations.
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
    ArrivalResult, CausalKv, ClientRequest, Disk, DiskWrite, Message, Note, Outcome, Reply,
    Request, Setup, State, Timer, Version, VersionId, Versions,
};

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<CausalKv> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});
