//! Replication: every replica gets each message, and no broker deletes one too early.
//!
//! One mechanism handles new messages, joins, catching up after a crash, and merging after a
//! partition: the owner of a queue pushes its messages to its targets, and every other broker
//! pushes its messages to the owner. A new message is sent at once. A bulk transfer sends the ids
//! first (`Offer`), then only the messages that the receiver lacks (`Copy`). Anything unconfirmed
//! is sent again.
//!
//! A delivery is reported once, in a `Mark`. Every `Offer` and `Copy` repeats the latest one, so a
//! handover passes it on even if that report was lost.

use super::journal::AfterWrite;
use super::queue_state::{CopyStatus, QueueState, ReplicaProgress};
use super::{commit, owner};
use crate::protocol::note::MoveReason;
use crate::protocol::{
    Broker, Delivery, DiskChange, Effects, Id, Message, MessagePhase, MessageStage, Note, Queue,
    SafeCopy, StoredMessage, Version, Write,
};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Maximum number of messages per `Copy`: the batch size of a handover.
const COPY_BATCH_MAX: usize = 64;
/// Maximum number of ids per `Offer`.
const OFFER_BATCH_MAX: usize = 2_000;

/// Replicates every queue that has unconfirmed messages.
pub(super) fn replicate_all(cx: StepContext<'_, Queue>, broker: &mut Broker, out: &mut Effects) {
    let names = Vec::from_iter(broker.queues.active().map(|queue| Rc::clone(&queue.name)));
    for name in &names {
        replicate_queue(cx, broker, name, false, out);
    }
}

/// Replicates a queue's unconfirmed messages. Unless `send_directly` is set, their ids are offered
/// first.
pub(super) fn replicate_queue(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    name: &Rc<str>,
    send_directly: bool,
    out: &mut Effects,
) {
    let status = broker.membership.status(cx.me);
    let resend_us = cx.ctx.setup.retry_us;
    let Some(queue_state) = broker.queues.get_mut(name) else {
        return;
    };

    // Take the map out while it is updated, because `is_settled` borrows the whole queue.
    let mut replication = std::mem::take(&mut queue_state.replication);
    for (to, progress) in &mut replication {
        let mut copies = Vec::new();
        let mut offers = Vec::new();
        let ReplicaProgress {
            copies: statuses,
            unconfirmed,
        } = progress;
        unconfirmed.retain(|id| {
            // Stop tracking messages that are deleted here or fully confirmed there.
            let Some(item) = queue_state.items.get(id) else {
                return false;
            };
            if statuses
                .get(id)
                .is_some_and(|copy_status| queue_state.is_settled(cx, status, *id, copy_status))
            {
                return false;
            }

            let is_first = !statuses.contains_key(id);
            let copy_status = statuses.get_or_insert_with(*id, CopyStatus::default);
            let is_due = is_first
                || copy_status.sent_us == 0
                || cx.now_us >= copy_status.sent_us + resend_us;
            if !is_due {
                return true;
            }

            // An offer is enough if the recipient has the message and only has to confirm it.
            // `sent_us` is at least 1, because 0 means that the message is due at once.
            let is_up_to_date = copy_status.stage >= Some(item.stage());
            let is_bulk_transfer = is_first && !send_directly;
            let should_offer = is_up_to_date || is_bulk_transfer;
            if should_offer && offers.len() < OFFER_BATCH_MAX {
                offers.push((*id, item.version()));
                copy_status.sent_us = cx.now_us.max(1);
            } else if !is_up_to_date && copies.len() < COPY_BATCH_MAX {
                copies.push(item.clone());
                copy_status.sent_us = cx.now_us.max(1);
            }
            true
        });

        if !offers.is_empty() {
            out.send(
                *to,
                Message::Offer {
                    queue: Rc::clone(name),
                    ids: offers.into(),
                },
            );
        }
        if !copies.is_empty() {
            out.send(
                *to,
                Message::Copy {
                    queue: Rc::clone(name),
                    items: copies.into(),
                    fetch: None,
                },
            );
        }
    }
    queue_state.replication = replication;
}

/// Handles `Copy`. New messages are confirmed once they are on disk, known ones immediately.
pub(super) fn on_copy(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    from: NodeId,
    queue: &Rc<str>,
    items: &[StoredMessage],
    out: &mut Effects,
) {
    let mut already_stored = Vec::new();
    for item in items.iter() {
        learn_delivery(
            cx,
            broker,
            queue,
            item.id,
            item.version().live_delivery(),
            out,
        );
        let queue_state = broker.queue_mut(cx, queue);
        note_peer_has(queue_state, from, item.id, item.stage());
        let local = queue_state.items.get(&item.id);
        if local.is_some_and(|local| local.stage() >= item.stage()) {
            already_stored.push(item.id);
            continue;
        }

        // A resent copy needs no second write, since the first one will be confirmed.
        let confirm = AfterWrite::ConfirmCopy(from);
        let is_being_written = broker
            .journal
            .pending_writes_of(item.id)
            .any(|entry| entry.item.stage() >= item.stage() && entry.after_write == confirm);
        if !is_being_written {
            broker.save(cx, item.clone(), confirm, out);
        }
    }

    broker.input_note = Some(Note::Copied {
        new: (items.len() - already_stored.len()) as u32,
        known: already_stored.len() as u32,
    });
    if !already_stored.is_empty() {
        send_storage_status(cx, broker, from, queue, &already_stored, out);
    }
}

/// Handles `Offer` by reporting which of the messages this broker has.
pub(super) fn on_offer(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    from: NodeId,
    queue: &Rc<str>,
    ids: &[(Id, Version)],
    out: &mut Effects,
) {
    let mut new_count = 0;
    for (id, version) in ids.iter() {
        learn_delivery(cx, broker, queue, *id, version.live_delivery(), out);
        let queue_state = broker.queue_mut(cx, queue);
        note_peer_has(queue_state, from, *id, version.stage);
        queue_state.reconfirm_delivery(cx, *id, version.live_delivery());
        let local = queue_state.items.get(id);
        if local.is_none_or(|local| local.stage() < version.stage) {
            new_count += 1;
        }
    }
    broker.input_note = Some(Note::Copied {
        new: new_count,
        known: ids.len() as u32 - new_count,
    });
    let ids: Vec<Id> = ids.iter().map(|(id, _)| *id).collect();
    send_storage_status(cx, broker, from, queue, &ids, out);
}

/// Records that `from` has a message on its disk.
fn note_peer_has(queue_state: &mut QueueState, from: NodeId, id: Id, stage: MessageStage) {
    if let Some(progress) = queue_state.replication.get_mut(&from) {
        let copy_status = progress.copies.get_or_insert_with(id, CopyStatus::default);
        copy_status.stage = copy_status.stage.max(Some(stage));
        if queue_state
            .items
            .get(&id)
            .is_some_and(|local| local.stage() > stage)
        {
            progress.unconfirmed.insert(id);
        }
    }
}

/// Sends `Stored`: which of `ids` are on this disk, which are missing and which are safe.
pub(super) fn send_storage_status(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    to: NodeId,
    queue: &Rc<str>,
    ids: &[Id],
    out: &mut Effects,
) {
    let table = broker.membership.clone();
    let queue_state = broker.queue_mut(cx, queue);
    let stored: Vec<(Id, Version)> = ids
        .iter()
        .filter_map(|id| Some((*id, queue_state.items.get(id)?.version())))
        .collect();
    let missing: Vec<Id> = ids
        .iter()
        .copied()
        .filter(|id| !queue_state.items.contains_key(id))
        .collect();
    let safe: Vec<SafeCopy> = ids
        .iter()
        .filter_map(|id| queue_state.safe_copy(cx, *id))
        .collect();

    let queue = Rc::clone(queue);
    out.send(
        to,
        Message::Stored {
            queue,
            has: stored.into(),
            lacks: missing.into(),
            safe: safe.into(),
            table,
        },
    );
}

pub(super) fn on_stored(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    from: NodeId,
    message: &Message,
    out: &mut Effects,
) {
    let Message::Stored {
        queue,
        has: stored,
        lacks: missing,
        safe,
        table,
    } = message
    else {
        return;
    };

    let same_table = *table == broker.membership;
    let Some(queue_state) = broker.queues.get_mut(queue) else {
        return;
    };
    let Some(progress) = queue_state.replication.get_mut(&from) else {
        return;
    };

    for (id, version) in stored.iter() {
        let copy_status = progress.copies.get_or_insert_with(*id, CopyStatus::default);
        // Replies may be reordered, but the stage on a disk only advances.
        copy_status.stage = copy_status.stage.max(Some(version.stage));
        copy_status.is_confirmed |= same_table;
        if same_table {
            copy_status.confirmed_delivery = copy_status.confirmed_delivery.max(version.last);
        }
        // The sender has an older stage, so send the newer one at once.
        if queue_state
            .items
            .get(id)
            .is_some_and(|local| Some(local.stage()) > copy_status.stage)
        {
            copy_status.sent_us = 0;
            progress.unconfirmed.insert(*id);
        }
    }
    for id in missing.iter() {
        // The sender has deleted the message or never had it.
        progress.copies.insert(*id, CopyStatus::default());
        progress.unconfirmed.insert(*id);
    }
    // Under a different membership table, the sender may require different replicas.
    if same_table {
        for SafeCopy { id, version } in safe.iter() {
            let copy_status = progress.copies.get_or_insert_with(*id, CopyStatus::default);
            copy_status.safe = copy_status.safe.max(Some(*version));
        }
    }

    commit::send_commits_to_replica(queue_state, from, stored, out);
    replicate_queue(cx, broker, queue, true, out);
    drop_surplus_copies(cx, broker, queue, out);
    owner::confirm_to_producers(cx, broker, queue, out);
}

/// If this broker is not a replica of the queue, deletes the copies that the owner has declared
/// safe.
pub(super) fn drop_surplus_copies(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    out: &mut Effects,
) {
    let Some(queue_state) = broker.queues.get_mut(queue) else {
        return;
    };
    if !queue_state.holds_surplus_copies(cx) {
        return;
    }

    let is_safe = |item: &&StoredMessage| queue_state.is_declared_safe(item);
    let ids: Rc<[Id]> = queue_state
        .items
        .values()
        .filter(is_safe)
        .map(|item| item.id)
        .collect();
    if ids.is_empty() {
        return;
    }

    for id in ids.iter() {
        queue_state.remove_message(*id);
        for progress in queue_state.replication.values_mut() {
            progress.copies.remove(id);
            progress.unconfirmed.remove(id);
        }
    }
    out.persist(
        Note::Dropped(Rc::clone(queue), Rc::clone(&ids)),
        Write(vec![DiskChange::Dropped(Rc::clone(queue), ids)]),
    );
}

/// Handles `Mark`, which is not confirmed.
pub(super) fn on_delivery_mark(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    id: Id,
    delivery: Delivery,
    out: &mut Effects,
) {
    broker.input_note = Some(Note::Nothing);
    learn_delivery(cx, broker, queue, id, Some(delivery), out);
}

/// Records another broker's delivery on the local copy. The write is instantaneous, so it precedes
/// any answer.
fn learn_delivery(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    queue: &Rc<str>,
    id: Id,
    delivery: Option<Delivery>,
    out: &mut Effects,
) {
    let Some((delivery, queue_state)) = delivery.zip(broker.queues.get_mut(queue)) else {
        return;
    };
    // The message itself may still be on its way to the disk.
    broker.journal.record_delivery(id, delivery);
    let is_behind =
        |item: &&mut StoredMessage| item.phase != MessagePhase::Acked && item.last < Some(delivery);
    let Some(item) = queue_state.items.get_mut(&id).filter(is_behind) else {
        return;
    };
    let known_count = item.receive_count();
    item.record_delivery(delivery);
    let item = item.clone();
    queue_state.follow_later_delivery(cx, id, known_count);
    // What the owner has declared safe no longer covers this copy.
    for progress in queue_state.replication.values_mut() {
        progress.unconfirmed.insert(id);
    }
    broker
        .input_writes
        .push(DiskChange::DeliveryMark(Rc::clone(queue), id, delivery));
    owner::update_delivery_state(cx, broker, &item, MoveReason::Copied, out);
}
