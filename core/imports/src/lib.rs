//! Logs of other programs, with a clock at each event, as ShiViz and GoVector have them, or with the
//! ids of messages.
//!
//! [`Expression`] says how to read a text, [`read()`] makes [`Execution`]s of it, and [`Execution::pairs`] counts what happened before
//! what, by the clocks as the log gives them (Fidge 1988; Mattern 1989). What a log has that cannot be is told, each with its
//! line, and everything else holds all the same. A [`Form`] is read by hand; where a browser runs an expression, it hands over what it
//! has [`Found`].
//!
//! Deliberately knows no simulator, no lab and no file.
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
