//! The durable store that all brokers use with `storage: shared`.
//!
//! Two brokers can serve a queue at once, each with an outdated copy. So the store checks every
//! delivery and acknowledgement against its own, as BullMQ's scripts check a job's lock in Redis.

use super::journal::{AfterWrite, Journal, JournalEntry};
use crate::protocol::note::{BootNote, PhaseCounts, SaveNote};
use crate::protocol::{
    Ctx, Delivery, Disk, DiskChange, Effects, FetchId, Id, MembershipTable, Message, MessagePhase,
    Note, Queue, StoredMessage, Timer, Write, save_in,
};
use lightcone_base::shared_map::SharedMap;
use lightcone_protocol::Input;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// What the store holds in memory.
#[derive(Clone, Debug)]
pub(crate) struct SharedStore {
    pub(crate) log: SharedMap<Rc<str>, SharedMap<Id, StoredMessage>>,
    /// The number of live messages in the log. Cached because there may be many tombstones.
    live_count: u64,
    journal: Journal,
    /// Only fills the `table` field of replies; the store ignores membership.
    table: MembershipTable,
}

/// Starts from what is on disk.
pub(crate) fn boot(disk: &Disk, out: &mut Effects) -> SharedStore {
    let booted = BootNote {
        incarnation: disk.incarnation + 1,
        phase_counts: PhaseCounts::of(disk.log.values().flat_map(SharedMap::values)),
        torn_writes: disk.unfinished_writes.len() as u32,
        torn_accepted: false,
        balance_percent: 100,
    };
    out.annotate_input(
        Some(Note::Booted(Box::new(booted))),
        Some(Write(vec![DiskChange::Incarnation(disk.incarnation + 1)])),
    );
    let items = disk.log.values().flat_map(SharedMap::values);
    SharedStore {
        live_count: items
            .filter(|item| item.phase == MessagePhase::Live)
            .count() as u64,
        log: disk.log.clone(),
        journal: Journal::default(),
        table: disk.membership.clone(),
    }
}

pub(crate) fn step(ctx: &Ctx, store: &mut SharedStore, input: Input<'_, Queue>, out: &mut Effects) {
    match input {
        Input::Message {
            from,
            message: Message::Copy { items, .. },
        } => on_copy(ctx, store, from, items, out),
        Input::Message {
            from,
            message: Message::Fetch { queue, fetch },
        } => on_fetch(store, from, queue, *fetch, out),
        Input::Message {
            from,
            message:
                Message::Mark {
                    queue,
                    id,
                    delivery,
                },
        } => on_mark(store, from, queue, *id, *delivery, out),
        Input::Timeout(Timer::Disk) => on_written(ctx, store, out),
        Input::Message { .. } | Input::Timeout(_) | Input::Request { .. } => {
            unreachable!("the store gets only Copy, Fetch, Mark and its disk timer")
        }
    }
}

/// Records a delivery, unless the store has the same one or a later one from another owner.
fn on_mark(
    store: &mut SharedStore,
    from: NodeId,
    queue: &Rc<str>,
    id: Id,
    delivery: Delivery,
    out: &mut Effects,
) {
    let receipt = delivery.receipt;
    let Some(item) = store.log.get_mut(queue).and_then(|log| log.get_mut(&id)) else {
        return;
    };
    let is_new = item.phase == MessagePhase::Live && item.receive_count() < delivery.count;
    if !is_new && item.last != Some(delivery) {
        let item = item.clone();
        return out.send(from, Message::Rejected { item, receipt });
    }
    // A tombstone that is being written is no answer yet. The broker will ask again.
    let mut pending = store.journal.pending_writes_of(id);
    if is_new && pending.any(|entry| entry.item.phase == MessagePhase::Acked) {
        return;
    }

    item.record_delivery(delivery);
    let change = DiskChange::DeliveryMark(Rc::clone(queue), id, delivery);
    out.annotate_input(None, Some(Write(vec![change])));
    let queue = Rc::clone(queue);
    out.send(from, Message::Marked { queue, id, receipt });
}

/// Writes new messages to disk and confirms known ones at once. Rejects the acknowledgement of any
/// but the latest delivery.
fn on_copy(
    ctx: &Ctx,
    store: &mut SharedStore,
    from: NodeId,
    items: &[StoredMessage],
    out: &mut Effects,
) {
    for item in items {
        let stored = store.log.get(&item.queue).and_then(|log| log.get(&item.id));
        if let Some(stored) = stored
            && item.phase == MessagePhase::Acked
            && let Some(acked) = item.last
            && acked.count < stored.receive_count()
        {
            let rejected = Message::Rejected {
                item: stored.clone(),
                receipt: acked.receipt,
            };
            out.send(from, rejected);
        } else if stored.map(StoredMessage::stage) >= Some(item.stage()) {
            send_storage_status(store, from, item, out);
        } else {
            store.journal.enqueue(JournalEntry {
                item: item.clone(),
                after_write: AfterWrite::ConfirmCopy(from),
            });
        }
    }
    begin_write(ctx, store, out);
}

/// Starts the next batch if the disk is idle.
fn begin_write(ctx: &Ctx, store: &mut SharedStore, out: &mut Effects) {
    let batch = store.journal.begin_batch();
    if !batch.is_empty() {
        out.annotate_input(None, Some(Write(batch)));
        out.arm(Timer::Disk, ctx.setup.disk_us, ctx.setup.disk_us);
    }
}

/// Sends a whole queue to the broker that serves it.
fn on_fetch(store: &SharedStore, from: NodeId, queue: &Rc<str>, fetch: FetchId, out: &mut Effects) {
    let items: Rc<[StoredMessage]> = store
        .log
        .get(queue)
        .into_iter()
        .flat_map(SharedMap::values)
        .cloned()
        .collect();
    out.send(
        from,
        Message::Copy {
            queue: Rc::clone(queue),
            items,
            fetch: Some(fetch),
        },
    );
}

/// Handles the completion of a batch.
fn on_written(ctx: &Ctx, store: &mut SharedStore, out: &mut Effects) {
    let written = store.journal.finish_batch();
    let before = store.live_count;
    for JournalEntry { item, .. } in &written {
        let log = store
            .log
            .get_or_insert_with(Rc::clone(&item.queue), SharedMap::default);
        let is_live = |stored: &StoredMessage| stored.phase == MessagePhase::Live;
        store.live_count -= u64::from(log.get(&item.id).is_some_and(is_live));
        save_in(log, item);
        store.live_count += u64::from(log.get(&item.id).is_some_and(is_live));
    }
    let items: Rc<[StoredMessage]> = written.iter().map(|entry| entry.item.clone()).collect();
    let saved = SaveNote {
        items: Rc::clone(&items),
        live_before: before,
        live_after: store.live_count,
    };
    out.persist(
        Note::Saved(Box::new(saved)),
        Write(vec![DiskChange::Saved(items)]),
    );
    for JournalEntry { item, after_write } in &written {
        if let AfterWrite::ConfirmCopy(from) = after_write {
            send_storage_status(store, *from, item, out);
        }
    }
    begin_write(ctx, store, out);
}

fn send_storage_status(store: &SharedStore, to: NodeId, item: &StoredMessage, out: &mut Effects) {
    let version = store
        .log
        .get(&item.queue)
        .and_then(|log| log.get(&item.id))
        .map_or(item.version(), StoredMessage::version);
    let table = store.table.clone();
    let queue = Rc::clone(&item.queue);
    out.send(
        to,
        Message::Stored {
            queue,
            has: Rc::new([(item.id, version)]),
            lacks: Rc::new([]),
            safe: Rc::new([]),
            table,
        },
    );
}
