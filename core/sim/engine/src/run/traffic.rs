//! What "Keep sending requests" needs to know about a run.

use super::Run;
use crate::story::handler_of;
use lightcone_protocol::{ReplyStatus, TrafficRequest};
use lightcone_trace::{NodeId, RecordId, RecordKind};

/// The lab's [pattern](lightcone_protocol::Presentation::traffic_pattern) at the cursor.
pub fn traffic_pattern(run: &Run, running: &[NodeId], turn: usize) -> Option<Vec<TrafficRequest>> {
    let state = &*run.cursor().protocol_state;
    run.store.machine.traffic_pattern(state, running, turn)
}

/// Whether a program has at most printed something or reported a failure in response to a request.
/// Other protocols do not say whether a request has changed their memory, so they ignore none.
pub fn is_ignored_request(run: &Run, request: RecordId) -> bool {
    let has_effect = |id| {
        let record = run.trace().record(id);
        match record.kind {
            RecordKind::Request => {
                let note = run.store.note(record);
                note.is_some_and(|note| run.store.machine.note_facts(note).is_progress)
            }
            RecordKind::Reply => run.reply_status(record) == ReplyStatus::Succeeded,
            RecordKind::Local => false,
            _ => true,
        }
    };
    run.is_program() && !handler_of(run.trace(), request).any(has_effect)
}
