//! Extra data attached to records.

use super::action::Action;
use super::record::{DropReason, Record};
use borsh::BorshSerialize;
use lightcone_base::format::rewrite_by_template;
use lightcone_base::ids::{MessageId, NONE, NodeId, NoteId, RecordId, TimerId};
use lightcone_base::shared_vec::LargeSharedVec;
use std::sync::Arc;

/// Data that does not fit into a fixed-size [`Record`]. Notes are indices into the machine's log.
#[derive(Clone, Debug)]
pub enum Detail {
    Note(NoteId),
    /// A timer expired.
    Timer(TimerId, NoteId),
    Request(Arc<Action>, NoteId),
    Link(LinkNote),
    /// An accepted action.
    Act(Arc<Action>),
    /// An action that could not be applied.
    Refused(Arc<Refusal>),
    Violation(Arc<Violation>),
}

/// An action that could not be applied, and why.
#[derive(Debug)]
pub struct Refusal {
    /// The refused action.
    pub act: Arc<Action>,
    pub reason: String,
}

/// Reasons as they are shown, and as they are hashed. Add a row when you reword one, in the engine
/// or in a lab.
const STABLE_REASONS: &[(&str, &str)] = &[
    ("the network is not partitioned", "nothing is cut"),
    (
        "the link from a process to itself cannot be changed",
        "a process's way to itself is no link that can change",
    ),
    ("{} is already down", "{} is down already"),
    (
        "{} crashed before it handled this request",
        "{} crashed before it took this in",
    ),
    (
        "this message is not in transit",
        "this message is not under way",
    ),
    (
        "no value can be generated for the argument {} of {}",
        "nothing fits the argument {} of {}",
    ),
    ("the key {} appears twice", "the key {} stands there twice"),
    ("expected 1 to {} keys", "name 1 to {} keys"),
    (
        "expected an object that maps nodes to write counts, such as {}",
        "expected an object from nodes to numbers of writes, such as {}",
    ),
    (
        "there is no node {} (available: {})",
        "there is no node {}; there are {}",
    ),
    (
        "the key must not be empty",
        "a key has a character at least",
    ),
    (
        "expected a message id (producer and sequence number) such as {}",
        "a message is named by its producer and its number there, such as {}",
    ),
    (
        "expected a receipt (broker and delivery number) such as {}",
        "a receipt is named by the broker and the number of its delivery, such as {}",
    ),
    ("only a server can become leader", "only a server can lead"),
    ("expected 1 to {} resource names", "name 1 to {} resources"),
    (
        "expected a path such as \"/lock\", found {}",
        "a path such as \"/lock\" is needed here, and {} is none",
    ),
    (
        "expected a whole number or \"any\", found {}",
        "a whole number or \"any\" is needed here, and {} is neither",
    ),
];

impl Refusal {
    /// The reason for the trace hash and the record's `data`, which must not change when the text
    /// is reworded.
    pub fn stable_reason(&self) -> String {
        let stable = STABLE_REASONS
            .iter()
            .find_map(|(shown, stable)| rewrite_by_template(&self.reason, shown, stable));
        stable.unwrap_or_else(|| self.reason.clone())
    }
}

/// A rule violation, with a one-sentence explanation.
#[derive(Debug, BorshSerialize)]
pub struct Violation {
    pub rule: &'static str,
    /// The explanation. Not hashed, so that rewording it does not change the trace hash.
    #[borsh(skip)]
    pub explain: String,
    /// The records that show it, the offending one last.
    pub events: Vec<RecordId>,
}

impl Detail {
    /// The detail of a record, if it has one.
    pub fn for_record<'a>(
        details: &'a LargeSharedVec<Detail>,
        record: &Record,
    ) -> Option<&'a Detail> {
        (record.detail != NONE).then(|| details.at(record.detail as usize))
    }

    /// The protocol's note, if it attached one.
    pub fn note(&self) -> Option<NoteId> {
        match self {
            Detail::Note(note) | Detail::Timer(_, note) | Detail::Request(_, note) => {
                (*note != NONE).then_some(*note)
            }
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
