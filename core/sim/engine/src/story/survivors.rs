//! Finds the messages that outlast a partition.
//!
//! A partition loses a message only on arrival. So one that a request has sent across it, or just
//! before it, may still get through.

use crate::Run;
use lightcone_protocol::episodes::{EpisodeLog, FaultState};
use lightcone_trace::{Action, MessageId, NodeId, RecordId, RecordKind};

/// How many records before a partition are searched for messages that outlast it.
const SENDS_SEARCHED_MAX: RecordId = 500;

/// The requests' messages that are on their way across the latest partition when it heals.
///
/// The log must end at `heal`. A narrator may later move a routine message into a request's
/// episode, and naming that message here would need hindsight.
pub(super) fn find_survivors(run: &Run, log: &EpisodeLog, heal: RecordId) -> Vec<MessageId> {
    let trace = run.trace();
    let start = (0..heal).rfind(|&id| trace.record(id).kind == RecordKind::Partition);
    let Some(start) = start else {
        return Vec::new();
    };
    let Some(Action::Partition(groups)) = run.action_of(start) else {
        return Vec::new();
    };
    let sides = FaultState::sides_of(groups, run.names().len());
    let side_of = |node: NodeId| sides.iter().position(|side| side.contains(&node));

    let mut survivors = Vec::new();
    for id in start.saturating_sub(SENDS_SEARCHED_MAX)..heal {
        let record = trace.record(id);
        let episode = log.owner(id).map(|owner| log.episode(owner));
        let is_requested = episode.is_some_and(|episode| episode.request.is_some());
        match record.kind {
            RecordKind::Send if is_requested => survivors.extend(record.sent_messages()),
            RecordKind::Receive | RecordKind::Drop => {
                survivors.retain(|message| *message != record.message);
            }
            _ => {}
        }
    }
    survivors.retain(|&id| {
        let message = trace.message(id);
        side_of(message.from) != side_of(message.to) && message.due_us >= trace.record(heal).at_us
    });
    survivors
}
