//! The simulator: turns a scenario into a run.
//!
//! The world (`sim`) pops the next event, runs a process's step and applies its effects one by one.
//! The network decides each message's fate, and the record store keeps the results. A [`Run`] adds
//! a cursor to seek, apply actions and fork. [`explore`] searches many runs for a violation, and
//! [`shrink`] minimises a failing run.
//!
//! This crate depends on no lab or view. Protocol-specific types stay behind
//! [`DynProtocol`](lightcone_protocol::erased::DynProtocol) and
//! [`DynState`](lightcone_protocol::erased::DynState).
#![deny(
    clippy::float_arithmetic,
    reason = "results must be the same on every platform"
)]

mod attribution;
mod event_pattern;
pub mod event_ref;
pub mod explore;
mod hash;
pub mod measure;
mod network;
mod record_store;
mod run;
pub mod shrink;
mod sim;
pub mod story;

pub use attribution::Attribution;
pub use event_pattern::EventPattern;
pub use lightcone_protocol::erased::HintedRecord;
pub use network::{Network, SendResult};
pub use run::{
    HintSource, MessageInTransit, NOT_SETTLED, Obstacle, PlayedOut, RulesVerdict, Run,
    ScenarioBuilder, UncheckedReason, ViolationReport, WaitReason, eventual_violation,
    is_ignored_request, play_in_batches, raised_error, run, traffic_pattern, unchecked_reasons,
    with_snapshot_interval,
};
pub use sim::RECORDS_MAX;
