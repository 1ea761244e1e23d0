//! Numeric ids of processes, records, messages, timers and notes.

/// Index of a process.
pub type NodeId = u16;
/// Position of a record in its trace, counted from 0.
pub type RecordId = u32;
/// Number of a message in its trace, counted from 0.
pub type MessageId = u32;

/// A timer of the protocol, by its number in this run.
pub type TimerId = u32;
/// Index into the log of notes; [`NONE`] if the protocol attached no note.
pub type NoteId = u32;

/// The process id of a record that belongs to no process.
pub const NO_NODE: NodeId = NodeId::MAX;
/// Marks an absent record, message or detail.
pub const NONE: u32 = u32::MAX;
