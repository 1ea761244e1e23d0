//! A ZooKeeper ensemble, and clients that guard a shared file with its lock recipe.
//!
//! **The ensemble** runs ZooKeeper's variant of Zab (Junqueira, Reed & Serafini 2011, "Zab:
//! High-performance broadcast for primary-backup systems"). Section numbers marked "Zab" refer to
//! that paper.
//!
//! 1. *Election.* A server without a leader votes for itself and adopts any vote with a higher
//!    (epoch, zxid, id). A candidate wins if a majority votes for it and no better vote arrives
//!    within a short wait.
//! 2. *Discovery* (Zab §4.1). Followers report their accepted epochs. Once a majority has reported,
//!    the leader picks a higher epoch. It continues if a majority accepts that epoch and none of
//!    them has a newer history.
//! 3. *Synchronisation* (Zab §4.2). Each follower receives its missing transactions (DIFF), drops
//!    those the leader lacks (TRUNC), or receives a snapshot of the tree (SNAP). The history is
//!    committed once a majority has it on disk.
//! 4. *Broadcast* (Zab §4.3). The leader proposes transactions in order and commits each once a
//!    majority has it on disk. All servers apply them in order. A leader that loses its majority
//!    steps down, and servers without a leader stop serving clients.
//!
//! Zab assumes FIFO channels, but links here may lose, duplicate and reorder messages. The lab
//! therefore does TCP's job explicitly: a proposal names its predecessor, acknowledgements are
//! cumulative, and the leader's tick drives retransmission.
//!
//! **Sessions.** A client connects to one server, sends one request at a time, and pings regularly.
//! Servers report this activity to the leader. When a session times out on the leader's clock, a
//! transaction ends it and deletes its ephemeral nodes. A client that loses its connection resumes
//! its session at the next server; the leader then rejects requests from the old connection. A
//! change of leader closes all connections, and no late message reopens one, so no write is applied
//! twice. A server refuses a client that has seen a later transaction than it has. Servers answer
//! reads locally and forward writes to the leader. `sync` is also a transaction, because a leader
//! may have been deposed without noticing. If a server crashes before it has reported a ping, the
//! session may expire just before its client has moved.
//!
//! **The lock** follows the recipe in ZooKeeper's documentation and client libraries: see
//! [`protocol::client`]. A node takes part if its name ends in `lock-` or `read-` and a sequence
//! number. The rules assume that ZooKeeper has chosen that number.
//!
//! **The file** rejects any token lower than the highest it has seen: see [`protocol::file`]. This
//! cannot stop a late append that arrives before the new holder's first access.
//!
//! **The code.** Zab is in `protocol/server`, and the lock in `protocol/client/recipe.rs`. `checks`
//! tests the rules, `presentation` shows a run, and `spec` lists the settings and operations.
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
    ConnectionId, Disk, Message, Note, OpResult, Push, ServerState, SessionVerdict, Setup, State,
    SyncData, SyncMode, Timer, ToClient, ToServer, Vote, Write, Zab, ZkLock,
};

pub const SUMMARY: lightcone_spec::LabSummary = spec::SPEC.summary();

/// This lab's entry in the list of labs.
pub static LAB: LabFor<ZkLock> = LabFor::with(Capabilities {
    history: true,
    ..Capabilities::NONE
});
