//! Extra data attached to records.

use super::act::Act;
use super::record::{DropReason, Record};
use borsh::BorshSerialize;
use lightcone_base::ids::{MessageId, NONE, NodeId, NoteId, RecordId, TimerId};
use lightcone_base::log::RunLog;
use std::sync::Arc;

/// Data that does not fit into a fixed-size [`Record`]. Notes are indices into the machine's log.
#[derive(Clone, Debug)]
pub enum Detail {
    Note(NoteId),
    /// A timer expired.
    Timer(TimerId, NoteId),
    Request(Arc<Act>, NoteId),
    Link(LinkNote),
    /// An accepted act.
    Act(Arc<Act>),
    /// An act that could not be applied.
    Refused(Arc<Refusal>),
    Violation(Arc<Violation>),
}

/// An act that could not be applied, and why.
#[derive(Debug)]
pub struct Refusal {
    pub act: Arc<Act>,
    pub reason: String,
}

/// A rule violation, with a one-sentence explanation.
#[derive(Debug, BorshSerialize)]
pub struct Violation {
    pub rule: &'static str,
    pub explain: String,
    /// The records that show it, the offending one last.
    pub events: Vec<RecordId>,
}

impl Detail {
    /// The detail of a record, if it has one.
    pub fn of<'a>(details: &'a RunLog<Detail>, record: &Record) -> Option<&'a Detail> {
        (record.detail != NONE).then(|| details.at(record.detail as usize))
    }

    /// The protocol's note, if it attached one.
    pub fn note(&self) -> Option<NoteId> {
        match self {
            Detail::Note(note) | Detail::Timer(_, note) | Detail::Request(_, note) => (*note != NONE).then_some(*note),
            _ => None,
        }
    }
}

/// Flag in [`Record::code`] for the drop of a link-layer frame.
pub const LAYER_LINK: u8 = 0x10;

/// An event of the reliable link layer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum LinkEvent {
    /// A frame was sent again.
    Resent,
    /// A frame that was already delivered arrived again.
    Duplicate,
    /// A frame arrived out of order and is buffered.
    Early,
    /// A cumulative acknowledgement was sent.
    Ack,
    /// The acknowledgement has arrived.
    Acked,
}

/// Details of a `link` record.
#[derive(Clone, Copy, Debug, BorshSerialize)]
pub struct LinkNote {
    pub event: LinkEvent,
    /// The other end.
    pub peer: NodeId,
    /// Number of the frame, or of the last one acknowledged.
    pub n: u32,
    /// The message of the frame; [`NONE`] for acknowledgements.
    pub message: MessageId,
}

/// Why a drop record's message was lost.
pub fn drop_reason(record: &Record) -> DropReason {
    match record.code & !LAYER_LINK {
        0 => DropReason::Loss,
        1 => DropReason::Partition,
        2 => DropReason::Crashed,
        _ => DropReason::Act,
    }
}
