//! Reads, generates and analyses memory traces, with the caches of `lightcone-coherence`.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod analysis;
mod generate;
mod trace_file;
mod trace_parser;

pub use analysis::{
    AccessDetails, AccessFilter, AccessKind, AccessOutcome, LineStats, MissCause, TraceAnalysis,
    WordAccessCounts,
};
pub use generate::{SharingPattern, TraceGenerator};
pub use trace_file::{TraceError, TraceFile};
pub use trace_parser::{LINE_BYTES_MAX, TraceLineError, TraceReader};
