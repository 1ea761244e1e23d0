//! Episodes for labs that spread *items*: messages, multicasts or writes.
//!
//! An item's episode has a fact for each loss, arrival, hold-back and delivery, however late. Each
//! fact is told at its record.

mod clauses;
mod facts;
mod phrases;
mod summaries;
mod tracker;
mod writer;

pub use facts::{Blocker, Fact, FactKind, ItemIndex, NodeSet, Route, TrackedItem};
pub use phrases::{
    agree, because_of_switch, group_nodes, name_in_sentence, peer_request_purpose, sentences,
    short_list, vector_remark,
};
pub use tracker::ItemTracker;
pub use writer::{ItemWriter, Vocabulary};

use lightcone_protocol::episodes::EpisodeKind;

pub static MULTICAST: EpisodeKind = EpisodeKind::new("multicast", "multicasts");
pub static MESSAGE: EpisodeKind = EpisodeKind::new("message", "messages");
pub static LOCAL_EVENT: EpisodeKind = EpisodeKind::new("local event", "local events");
/// An item that no request has caused.
pub static CATCH_UP: EpisodeKind = EpisodeKind::new("catch-up", "catch-ups");
