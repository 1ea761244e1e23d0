//! The key moments that stored links name.

use crate::protocol::Note;
use crate::protocol::note::SessionEvent;

/// The name by which a link finds the first note of this kind.
pub(crate) fn milestone(note: &Note) -> Option<&'static str> {
    match note {
        Note::Accessed(access) if !access.accepted => Some("rejected"),
        Note::Session {
            event: SessionEvent::Expired,
            ..
        } => Some("expired"),
        _ => None,
    }
}
