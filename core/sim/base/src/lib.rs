//! General utilities that do not depend on protocols, runs or views.
//!
//! - [`json`]: strict parsing and canonical writing
//! - [`random`]: randomness as a pure function
//! - [`shared_vec`]: append-only lists with cheap clones
//! - [`shared_map`]: ordered maps and sets with cheap clones
//! - [`clock`]: Lamport and vector clocks
//! - [`format`]: formatting for labels
//! - [`inline_string`]: short `Copy` strings
//! - [`table`]: text tables and CSV
//! - [`decode`]: decoding files to text
//! - [`ids`]: numeric ids
//! - [`sort`]: sorting with little code
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

pub mod clock;
pub mod decode;
pub mod format;
pub mod ids;
pub mod inline_string;
pub mod json;
pub mod random;
pub mod shared_map;
pub mod shared_vec;
pub mod sort;
pub mod table;
