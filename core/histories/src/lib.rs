//! Histories of operations, and whether an object that acts at one instant could have made them.
//!
//! A [`History`] is a list of operations with the places of their calls and returns. [`read()`] makes one out of a text, whatever
//! program wrote it; [`judge()`] looks for an order in which a [`Model`] allows all of them: one that keeps real time
//! (linearizability, Herlihy and Wing 1990), one that keeps only each process's own order (sequential consistency, Lamport
//! 1979), or one for each process that keeps causality (causal memory, Ahamad et al. 1995).
//!
//! Deliberately knows no simulator, no lab and no file: a history comes as text and leaves as a verdict with words.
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
