//! Building blocks for labs: process names, the client side of a request, text helpers and generic
//! checks.
//!
//! All parts are optional. None depends on a particular lab: checks take the lab-specific parts as
//! functions. `docs/adding-a-lab.md` explains when to use each part.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

pub mod chips;
pub mod client;
mod compat;
pub mod deliveries;
pub mod delivery_log;
pub mod episodes;
pub mod exclusion;
pub mod held_back;
pub mod labels;
pub mod lock_band;
pub mod number_set;
pub mod peers;
pub mod process_names;
pub mod same_prefix;
pub mod step;

// For the built-in labs only, and free to change.
#[doc(hidden)]
pub mod cards;
#[doc(hidden)]
pub mod display;
#[doc(hidden)]
pub mod lab_names;
#[doc(hidden)]
pub mod situations;
#[doc(hidden)]
pub mod traffic;
#[doc(hidden)]
pub mod user_text;

pub use compat::{former_names, legacy_moment_names};
