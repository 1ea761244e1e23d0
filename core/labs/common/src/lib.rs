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

pub mod cards;
pub mod chips;
pub mod client;
pub mod deliveries;
pub mod delivery_log;
pub mod digest_map;
pub mod display;
pub mod episodes;
pub mod exclusion;
pub mod held_back;
pub mod lab_names;
pub mod labels;
pub mod lock_band;
pub mod migrations;
pub mod number_set;
pub mod peers;
pub mod process_names;
pub mod same_prefix;
pub mod situations;
pub mod step;
pub mod traffic;
pub mod user_text;
