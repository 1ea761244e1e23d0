//! Consistency checking for histories of operations.
//!
//! A [`History`] lists operations with their calls and returns. [`parse_history`] reads one from
//! text. [`check_history`] searches for an order that a [`Model`] allows and that respects real
//! time (linearizability, Herlihy and Wing 1990), program order (sequential consistency,
//! Lamport 1979) or, per process, causality (causal memory, Ahamad et al. 1995). The models of
//! Maelstrom's workloads are checked as Maelstrom checks them.
//!
//! This crate does no I/O and depends on neither the simulator nor the labs.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod causal;
mod check;
mod model;
mod operation;
mod parse;
mod queue;
mod report;
mod search;
mod verdict;
mod workloads;

pub use check::{IncrementalCheck, check_history};
pub use model::{KNOSSOS_DIFFERENCES, Model};
pub use operation::{Call, Fault, HeldLock, History, HistoryPosition, LockMode, Operation, Value};
pub use parse::{
    LineError, is_history, parse_history, parse_maelstrom_history, parse_with_best_model,
};
pub use report::{
    describe_operation, format_report, format_summary, format_verdict, name_part, operation_label,
};
pub use verdict::{CheckResult, Consistency, STATES_DEFAULT, SearchLimits, Verdict};
pub use workloads::TestVerdict;
