//! Vector clocks (Fidge 1988; Mattern 1989).
//!
//! Each of n processes keeps a vector of n counters. Process i increments component i at every
//! local event, send and receive. A message carries the sender's vector. The receiver first takes
//! the component-wise maximum of the two vectors, then increments its own component. Event a
//! happened before event b if and only if V(a) < V(b).
//!
//! Clocks may start above zero, for exercises that begin mid-run. A message from a process to
//! itself is an ordinary send and receive.
//!
//! The vector is written to disk atomically with each event, so it stays accurate across crashes.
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

use lightcone_protocol::{Capabilities, LabFor};
pub use protocol::{ClockChange, Message, Request, Setup, VectorClocks};
use spec::from_log;

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<VectorClocks> = LabFor::with(Capabilities {
    log: Some(from_log::scenario_json),
    drawing: true,
    ..Capabilities::NONE
});
