//! The trace of a run: all the data that views can use.
//!
//! A [`Record`] is a small fixed-size struct, a [`Detail`] holds its extra data, and an [`Action`]
//! is a user's intervention. [`causality`] derives happened-before from the stamps, and a
//! [`frame::Frame`] is the state at one moment.
//!
//! This crate depends on neither the engine nor protocols; higher layers render labels and `data`.
//! Only the engine writes traces.
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod action;
pub mod cards;
pub mod causality;
pub mod debugger;
mod detail;
pub mod explanation;
pub mod frame;
pub mod hints;
mod record;
pub mod replicated_log;

pub use action::{
    Action, ActionTime, MessageChange, MessageSelector, PlannedAction, RequestAction, Workload,
};
pub use detail::{Detail, LAYER_LINK, LinkEvent, LinkNote, Refusal, Violation, drop_reason};
pub use lightcone_base::ids::{MessageId, NO_NODE, NONE, NodeId, NoteId, RecordId, TimerId};
pub use record::{BandChange, DropReason, Message, Record, RecordKind, Trace};
