//! Mutual exclusion by a token on a ring (G. Le Lann, "Distributed systems – towards a formal
//! approach", IFIP Congress 1977, pp. 155–160).
//!
//! Processes share something that only one of them may use at a time: they enter its *critical
//! section* in turn. There is no server to ask. The processes form a ring, R1 → R2 → … → Rn → R1,
//! and one *token* goes round:
//!
//! 1. Only the process with the token may enter.
//! 2. A process with a waiting request enters once, and passes the token on when it leaves. So
//!    every process gets a turn in every round, and none starves.
//! 3. A process without a request passes the token on after a short rest.
//! 4. A process that waits too long raises an alarm. In the paper, this detects a lost token: the
//!    processes then elect one of them to make a new one.
//!
//! Here the token cannot get lost, so nobody needs to make a new one. It is on disk wherever it
//! rests, leaves that disk in the same instant in which it is sent, and travels over reliable FIFO
//! links. Requests wait on disk too. A crash only ends the critical section: the process still has
//! the token when it restarts.
//!
//! **The code.** `protocol.rs` has the whole algorithm. `checks` tests the rules, `presentation`
//! shows a run, and `spec` lists the settings and operations.

mod checks;
mod presentation;
mod protocol;
mod scenarios;
mod spec;

use lightcone_core::protocol::LabFor;
pub use protocol::{ClientRequest, Durable, Note, Setup, State, Timer, Token, TokenRing, Write};

/// This lab's entry in a list of labs.
pub static LAB: LabFor<TokenRing> = LabFor::NEW;
