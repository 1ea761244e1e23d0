//! The language in which guides refer to a run: events, commands and queries.
//!
//! A question stores a [`Query`] instead of an answer, so the answer always comes from the run.

mod commands;
mod query;

pub use commands::{CLUSTER_VIEW, PANELS, SeekTarget, StepCommand};
pub use lightcone_engine::event_ref::EventRef;
pub use query::{Answer, Query};

use lightcone_engine::Run;

/// A copy of a run simulated to its end, for resolving queries and cursor positions.
pub fn simulate_to_end(run: &Run) -> Run {
    let mut complete_run = run.fork();
    let until_us = complete_run.scenario().until_us;
    complete_run.seek_time(until_us.max(complete_run.now_us()), u32::MAX);
    complete_run
}
