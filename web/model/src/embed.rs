//! Embedding a run in another page.

mod parent_messages;
mod snippet;

pub use parent_messages::ParentNotifier;
pub use snippet::embed_html;
