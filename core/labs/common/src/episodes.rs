//! Episodes for labs that spread *items*: messages, multicasts or writes.
//!
//! An item's episode tells how far it gets. If a lost or waiting message arrives after another
//! episode has begun, a [`CATCH_UP`] tells what that releases. So steps can be read in order, and a
//! repair rewrites no earlier one.

mod facts;
mod phrases;
mod summaries;
mod tracker;
mod writer;

pub use facts::{Blocker, Fact, FactKind, ItemIndex, NodeSet, Route, TrackedItem};
pub use phrases::{agree, group_nodes, name_in_sentence, sentences, short_list, vector_remark};
pub use tracker::ItemTracker;
pub use writer::{ItemWriter, Vocabulary};

use lightcone_protocol::episodes::EpisodeKind;

pub static MULTICAST: EpisodeKind = EpisodeKind::new("multicast", "multicasts");
pub static MESSAGE: EpisodeKind = EpisodeKind::new("message", "messages");
pub static LOCAL_EVENT: EpisodeKind = EpisodeKind::new("local event", "local events");
pub static CATCH_UP: EpisodeKind = EpisodeKind::new("catch-up", "catch-ups");
