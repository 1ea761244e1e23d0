//! Imports other programs' logs that have clocks (as in ShiViz and GoVector) or message ids.
//!
//! An [`Expression`] describes the format, [`read()`] parses the text into [`Execution`]s, and [`Execution::pairs`]
//! counts happened-before pairs from the logged clocks (Fidge 1988; Mattern 1989). Inconsistencies are reported with
//! line numbers and do not stop the import. Each [`Form`] has a dedicated parser. A browser can run an expression
//! itself and pass in the matches as [`Found`].
//!
//! This crate does no I/O and depends on neither the simulator nor the labs.
#![cfg_attr(not(test), deny(clippy::float_arithmetic, reason = "results must be the same on every platform"))]

mod clock;
mod difference;
mod execution;
mod expression;
mod form;
mod found;
mod messages;
mod names;
mod pairs;
mod pattern;
mod read;
mod search;
mod upload;

pub use clock::VectorClock;
pub use execution::{Clocks, Event, Execution, Remark};
pub use expression::{EXPRESSION_BYTES_MAX, Expression, Regex, groups_of, is_expression};
pub use form::{EVENT_FIRST, Form, GOVECTOR, Layout, ONE_LINE, suggested_expression};
pub use found::{Found, NONE, Part};
pub use messages::Placed;
pub use names::has_json_events;
pub use pairs::{PAIRS_EVENTS_MAX, Pairs, Relation};
pub use pattern::PATTERN_LANES;
pub use read::{Log, is_json_event, read, read_found, read_known, read_parts};
pub use upload::{Upload, usual_form};
