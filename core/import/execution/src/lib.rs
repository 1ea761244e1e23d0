//! An execution of another program, as its log describes it: events, clocks, messages and what
//! follows from them.
//!
//! Labs and diagrams need only this, so a change to the readers in `lightcone-log-import` does not
//! rebuild them.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod bands;
mod clock;
mod diff;
mod execution;
mod happened_before;
mod pattern;
mod placement;
mod roles;
mod search;
pub mod text;

pub use bands::{Band, BandTone};
pub use clock::VectorClock;
pub use execution::{
    CLOCK_FIELD, ClockKind, EventOrder, Execution, INFERRED_HOSTS_MAX, InferredMessage, LogEvent,
    PREFIX_FIELD, UNJOINED_FIELD, Warning,
};
pub use happened_before::{PAIRS_EVENTS_MAX, PairCounts, Relation};
pub use pattern::PATTERN_LANES_MAX;
pub use placement::EventPlacement;
