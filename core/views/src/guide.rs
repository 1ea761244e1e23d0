//! The language in which guides refer to a run: events, commands and queries.
//!
//! A question stores a [`Query`] instead of an answer, so the answer always comes from the run. The crate
//! `lightcone-guides` reads whole guides.

mod moves;
mod query;
#[cfg(test)]
mod tests;
mod words;

pub use moves::{CLUSTER, Move, PANELS, Place};
pub use query::{Answer, Query};
pub use words::EventRef;

use lightcone_engine::Run;

/// A copy of a run simulated to its end, for resolving queries and cursor positions.
pub fn whole(run: &Run) -> Run {
    let mut whole = run.fork();
    let until_us = whole.scenario().until_us;
    whole.seek_time(until_us.max(whole.now_us()), u32::MAX);
    whole
}
