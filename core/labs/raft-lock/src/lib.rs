//! A lock manager on Raft (Ongaro & Ousterhout 2014, "In Search of an Understandable Consensus
//! Algorithm"). Section numbers refer to that paper; "thesis" is Ongaro's dissertation of the same
//! year.
//!
//! **Terms and elections** (§5.2). Time is divided into numbered terms, each with at most one
//! leader. A follower starts an election if it hears from no leader within a randomised timeout.
//! Each server has one vote per term and persists it before replying. It votes only for a candidate
//! whose log is at least as up-to-date as its own (§5.4.1), so the winner has all committed
//! entries. With PreVote (thesis 9.6), a server asks whether it would win before it increments its
//! term. With CheckQuorum (thesis 6.2, 4.2.3), a leader steps down if no majority responds, and a
//! server that recently heard from a leader does not vote.
//!
//! **Replication** (§5.3). The leader appends a client's command to its log and sends it to all
//! followers, with the index and term of the preceding entry. A follower with a different term at
//! that index rejects the append and reports where that term begins. A follower truncates its log
//! only at a conflicting entry, because the append may be stale. Once a majority has an entry of
//! the leader's term, that entry and all earlier ones are committed. Entries of earlier terms are
//! never committed by counting replicas (§5.4.2, Figure 8). Every server applies committed entries
//! in order.
//!
//! **Snapshots** (§7) replace a prefix of the log. A follower that needs compacted entries gets the
//! snapshot instead.
//!
//! **Reads** (thesis 6.4). The leader notes its commit index, confirms its leadership with a
//! majority, and replies once it has applied that index. Here and in elections, a reply counts only
//! for the term of its request.
//!
//! **Leadership transfer** (thesis 3.10). The leader brings the target up to date and tells it to
//! start an election.
//!
//! **Membership changes** (§6, thesis chapter 4) are log entries. A server uses the latest
//! configuration in its log, committed or not. The steps are in [`protocol::server::membership`];
//! [`protocol::server::removal`] goes beyond the thesis.
//!
//! **Clients** (§8, thesis 6.3) have sessions and number their commands. A duplicate command has no
//! effect and returns the current status of the original.
//!
//! **The state machine** is in [`protocol::locks`], and deadlock detection in
//! [`protocol::locks::deadlock`].
//!
//! **Leases.** When a client's lease expires on the leader's clock, the leader ends the session
//! with a log entry. Like a read, a renewal requires the leader to confirm its leadership. A client
//! sends three keep-alives within a lease, each to another server if the last got no reply, so it
//! can lose its locks although a fourth would have answered. The lease expires first on the client,
//! which counts from when it *sent* the acknowledged message (Gray & Cheriton 1989). That needs a
//! punctual timer, which a script's `hold` delays. Every reply lists the session's locks, so any
//! single message may be lost.
//!
//! **The code.** `protocol.rs` has the messages. Continue with `election.rs` and `replication.rs`
//! in `protocol/server`. `checks` tests the rules, `presentation` shows a run, and `spec` lists the
//! settings and operations.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod checks;
mod migrations;
mod presentation;
mod protocol;
mod scenarios;
mod spec;
#[cfg(test)]
mod tests;

use lightcone_protocol::{Capabilities, LabFor};
pub use protocol::{
    ClientReply, ClientRequest, Command, CommandId, Disk, Index, Message, Note, RaftLock, Request,
    SessionStatus, Setup, Snapshot, State, Term, Timer, Write,
};

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<RaftLock> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});
