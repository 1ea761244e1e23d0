//! The key moments that stored links name.

use crate::protocol::Note;
use crate::protocol::note::{DeliveryState, MoveReason};

/// The name by which a link finds the first note of this kind.
pub(crate) fn milestone(note: &Note) -> Option<&'static str> {
    match note {
        Note::Moved(transition) if matches!(transition.to, DeliveryState::Dead) => {
            Some("dead letter")
        }
        Note::Moved(transition) if matches!(transition.reason, MoveReason::Expired) => {
            Some("visibility timeout expired")
        }
        _ => None,
    }
}
