//! What the engine needs to know about a message or a note, besides its label.
//!
//! These are asked for every record, so they hold only what is cheap to find.

use crate::{MarkedRequests, ReplyStatus};
use lightcone_trace::NodeId;
use lightcone_trace::frame::Ballot;

/// Start from [`MessageFacts::PLAIN`].
#[derive(Clone, Copy, Debug)]
pub struct MessageFacts {
    /// One word, such as heartbeat. Users can hide messages by kind in the diagram.
    pub kind: &'static str,
    /// Its name in the paper, such as `RequestVote`, if that is not its kind. Scripts use it, so it
    /// never changes.
    pub name: Option<&'static str>,
    /// The application message inside it, as origin and sequence number. Delivery latency and
    /// hold-back time are measured for these.
    pub item: Option<(NodeId, u64)>,
    /// Its part in an election.
    pub ballot: Option<Ballot>,
    /// Whether such messages never stop, although they are not routine. A script's command waits
    /// only for their effects.
    pub is_background: bool,
    /// Whether it hands a consumer an item, whose id a call of curl may cite.
    pub is_delivery: bool,
}

impl MessageFacts {
    pub const PLAIN: MessageFacts = MessageFacts {
        kind: "message",
        name: None,
        item: None,
        ballot: None,
        is_background: false,
        is_delivery: false,
    };
}

/// Start from [`NoteFacts::PLAIN`].
#[derive(Clone, Copy, Debug)]
pub struct NoteFacts<'a> {
    /// The protocol's own clock before and after the event; a scalar clock has one component. Unless
    /// [`LabSpec::own_clock`](lightcone_spec::LabSpec::own_clock) names it, it is a vector clock that
    /// must equal the observer's.
    pub own_clock: Option<(&'a [u32], &'a [u32])>,
    /// The [`MessageFacts::item`] that a `deliver` record refers to.
    pub delivered_item: Option<(NodeId, u64)>,
    /// Whether a `receive` record's item is discarded, so that it joins no hold-back queue.
    pub discards_item: bool,
    /// A short name for a notable event, such as a rejected write or a deadlock. The first
    /// occurrence of each is a key moment of the run.
    pub milestone: Option<&'static str>,
    /// Whether a receive or timeout with this note counts as progress while a run settles.
    pub is_progress: bool,
    /// The line of the user's program that produced the record.
    pub source_line: Option<u32>,
    /// A program's own words for the handler that ends with this record.
    pub narration: Option<&'a Narration>,
    /// A program's requests that end at this record, although they get no reply. A request keeps its
    /// first outcome.
    pub request_marks: &'a [(MarkedRequests, ReplyStatus)],
}

impl NoteFacts<'_> {
    pub const PLAIN: NoteFacts<'static> = NoteFacts {
        own_clock: None,
        delivered_item: None,
        discards_item: false,
        milestone: None,
        is_progress: false,
        source_line: None,
        narration: None,
        request_marks: &[],
    };
}

/// What a program's handler says about itself.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Narration {
    /// Empty if it has nothing to say, although other handlers do.
    pub sentences: Vec<String>,
    pub heading: Option<String>,
}
