//! General utilities that do not depend on protocols, runs or views.
//!
//! - [`json`]: strict parsing and canonical writing
//! - [`random`]: randomness as a pure function
//! - [`log`]: append-only lists with cheap clones
//! - [`clock`]: Lamport and vector clocks
//! - [`words`]: formatting for labels
//! - [`tag`]: short `Copy` strings
//! - [`sheet`]: text tables and CSV
//! - [`text`]: decoding files to text
//! - [`ids`]: numeric ids
#![cfg_attr(not(test), deny(clippy::float_arithmetic, reason = "results must be the same on every platform"))]

pub mod clock;
pub mod ids;
pub mod json;
pub mod log;
pub mod random;
pub mod sheet;
pub mod tag;
pub mod text;
pub mod words;

// Labs outside this repository use this name.
#[doc(hidden)]
pub use random as draw;
