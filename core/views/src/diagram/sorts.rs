//! Sorts of messages, by which a person hides what is not wanted in a picture.

use super::Index;
use lightcone_engine::Run;
use lightcone_trace::{Kind, MessageId, Record};

/// What the frames of the link layer are called.
pub const LINK_LAYER: &str = "link layer";

/// The sort of a message on its way; `link` says whether it is a frame that the link layer added.
pub fn sort_of_message(run: &Run, message: Option<MessageId>, link: bool) -> &'static str {
    message.filter(|_| !link).map_or(LINK_LAYER, |message| run.message_kind(message))
}

/// The sort of messages to which a record belongs; `None` for a record that is not hidden with any.
pub fn sort_of_record(run: &Run, record: &Record) -> Option<&'static str> {
    match record.kind {
        Kind::Link => Some(LINK_LAYER),
        Kind::Drop => (run.trace().record(record.cause).kind == Kind::Link).then_some(LINK_LAYER),
        Kind::Send | Kind::Receive => Some(run.message_kind(record.message)),
        _ => None,
    }
}

/// Which shape and colour a sort of messages has in this lab's pictures, counted from 0: the same in all of its runs.
pub fn look_of_sort(run: &Run, index: &Index, sort: &str) -> usize {
    let declared = run.scenario().lab.spec().sorts;
    let undeclared = || index.kinds().iter().filter(|kind| !declared.contains(kind) && **kind != LINK_LAYER);
    let place = declared.iter().position(|declared| *declared == sort);
    place.unwrap_or_else(|| declared.len() + undeclared().position(|kind| *kind == sort).unwrap_or(0))
}
