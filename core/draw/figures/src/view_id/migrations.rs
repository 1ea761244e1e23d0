//! Reads the titles by which stored layouts, guides and commands name a view.

use super::{ViewId, slug};
use lightcone_protocol::Lab;

/// The former title of [`ViewId::System`].
pub(crate) const SYSTEM_FORMER_TITLE: &str = "Cluster";

/// The view of a layout that an earlier page has stored with titles in place of keys.
pub(super) fn from_stored_title(lab: &dyn Lab, title: &str) -> ViewId {
    // Each id was made from the title that its view had then.
    ViewId::common_titled(title)
        .or_else(|| ViewId::listed(lab, &slug(title)))
        .unwrap_or_else(|| ViewId::own(lab, title))
}
