//! The key moments that stored links name.

use crate::protocol::note::{LockChange, ReconfigureResult};
use crate::protocol::{Note, ServerReplyNote};

/// The name by which a link finds the first note of this kind.
pub(crate) fn milestone(note: &Note) -> Option<&'static str> {
    match note {
        Note::Applied(applied) if !applied.cycles.is_empty() => Some("deadlock"),
        Note::Believes(note) if matches!(note.change, LockChange::LeaseExpired { .. }) => {
            Some("lease expired")
        }
        Note::Served(served)
            if matches!(
                **served,
                ServerReplyNote::Members {
                    result: ReconfigureResult::Done,
                    ..
                }
            ) =>
        {
            Some("membership changed")
        }
        _ => None,
    }
}
