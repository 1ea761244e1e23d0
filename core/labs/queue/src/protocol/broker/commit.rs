//! Committing messages, as Kafka does with `min.insync.replicas`.
//!
//! Replicas store which messages are committed, like Kafka's high watermark, so that a lone
//! survivor can still deliver them. `Commit` is not retransmitted: a new owner that has missed it
//! commits the message again.

use super::owner;
use super::queue_state::{QueueState, is_undelivered};
use crate::protocol::note::MoveReason;
use crate::protocol::{
    Broker, DiskChange, Effects, Id, Message, Note, Queue, StoredMessage, Version,
};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Commits the messages that enough replicas have, makes them visible and informs the replicas.
pub(super) fn commit_replicated(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    out: &mut Effects,
) {
    let mut visible: Vec<StoredMessage> = Vec::new();
    let mut announcements = Vec::new();
    broker.queues.update_active(|queue_state| {
        let mut newly_committed = Vec::new();
        let uncommitted = queue_state
            .owner_state
            .iter()
            .flat_map(|owner_state| &owner_state.uncommitted);
        for item in uncommitted.filter_map(|id| queue_state.items.get(id)) {
            if !queue_state.is_committed(cx, item) {
                if queue_state.copy_count(cx, item.id) < queue_state.copies_needed(&cx.ctx.setup) {
                    continue;
                }
                newly_committed.push(item.id);
            }
            visible.push(item.clone());
        }

        if !newly_committed.is_empty() {
            queue_state
                .committed
                .extend(newly_committed.iter().copied());
            let ids: Rc<[Id]> = newly_committed.into();
            broker.input_writes.push(DiskChange::Committed(
                Rc::clone(&queue_state.name),
                Rc::clone(&ids),
            ));
            let commit = Message::Commit {
                queue: Rc::clone(&queue_state.name),
                ids,
            };
            for &to in &queue_state.target_replicas {
                if to != cx.me {
                    announcements.push((to, commit.clone()));
                }
            }
        }
    });

    for item in &visible {
        owner::update_delivery_state(cx, broker, item, MoveReason::Committed, out);
    }
    for (to, commit) in announcements {
        out.send(to, commit);
    }
}

/// Tells a replica that has caught up which of the messages that it has just confirmed are
/// committed.
pub(super) fn send_commits_to_replica(
    queue_state: &QueueState,
    replica: NodeId,
    stored: &[(Id, Version)],
    out: &mut Effects,
) {
    let is_needed = |id: &Id| {
        queue_state.committed.contains(id) && queue_state.items.get(id).is_some_and(is_undelivered)
    };
    let ids: Vec<Id> = stored.iter().map(|(id, _)| *id).filter(is_needed).collect();
    if !ids.is_empty() {
        out.send(
            replica,
            Message::Commit {
                queue: Rc::clone(&queue_state.name),
                ids: ids.into(),
            },
        );
    }
}

/// Records another broker's commits. The write is instantaneous and is not confirmed.
pub(super) fn on_commit(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    ids: &Rc<[Id]>,
) {
    broker.input_note = Some(Note::Nothing);
    broker
        .queue_mut(cx, queue)
        .committed
        .extend(ids.iter().copied());
    broker
        .input_writes
        .push(DiskChange::Committed(Rc::clone(queue), Rc::clone(ids)));
}
