//! Consistency checking for histories of operations.
//!
//! A [`History`] lists operations with their calls and returns. [`read()`] parses one from text. [`judge()`] searches
//! for an order that a [`Model`] allows and that respects real time (linearizability, Herlihy and Wing 1990), program
//! order (sequential consistency, Lamport 1979) or, per process, causality (causal memory, Ahamad et al. 1995).
//!
//! This crate does no I/O and depends on neither the simulator nor the labs.
#![cfg_attr(not(test), deny(clippy::float_arithmetic, reason = "results must be the same on every platform"))]

mod causal;
mod judge;
mod model;
mod operation;
mod queue;
mod read;
mod report;
mod search;
mod verdict;

pub use judge::{Judging, judge};
pub use model::{KNOSSOS_DIFFERENCES, Model};
pub use operation::{Call, Fault, Held, History, Mark, Mode, Operation, Value};
pub use read::{LineError, guess, is_history, read};
pub use report::{in_words, named, report, sentence};
pub use verdict::{Consistency, Judgement, Limits, STATES_DEFAULT, Verdict};
