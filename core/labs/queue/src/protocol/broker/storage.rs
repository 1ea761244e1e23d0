//! Writing messages to stable storage: the local disk or the shared store.

use super::journal::{AfterWrite, JournalEntry};
use super::state::PendingStoreWrite;
use crate::protocol::{Broker, Disk, DiskChange, Effects, Message, Queue, StoredMessage, Timer};
use lightcone_base::json::Payload;
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::rc::Rc;

impl Broker {
    /// Writes a message to stable storage: the local disk or the shared store.
    pub(super) fn save(
        &mut self,
        cx: StepContext<'_, Queue>,
        item: StoredMessage,
        after_write: AfterWrite,
        out: &mut Effects,
    ) {
        if let Some(store) = cx.ctx.setup.store() {
            return save_remote(cx, self, store, item, after_write, out);
        }
        self.journal.enqueue(JournalEntry { item, after_write });
    }

    /// Starts the next batch if the disk is idle. Called at the end of a step, so that its writes
    /// share a batch.
    pub(super) fn begin_write(&mut self, cx: StepContext<'_, Queue>, out: &mut Effects) {
        let batch = self.journal.begin_batch();
        if !batch.is_empty() {
            self.input_writes.extend(batch);
            out.arm(Timer::Disk, cx.ctx.setup.disk_us, cx.ctx.setup.disk_us);
        }
    }

    /// With `no-checksum`, accepts torn writes as messages with truncated bodies. Returns whether
    /// any were accepted.
    pub(super) fn accept_torn_writes(&mut self, cx: StepContext<'_, Queue>, disk: &Disk) -> bool {
        if !cx.ctx.setup.broken.no_checksum {
            return false;
        }
        let truncate_body = |item: &StoredMessage| {
            let text = item.body.as_ref().map(Payload::display_text)?;
            let prefix: String = text.chars().take(text.chars().count() / 2).collect();
            Some(StoredMessage {
                body: Some(Payload::from_text(&prefix)),
                ..item.clone()
            })
        };
        let torn: Vec<StoredMessage> = disk
            .unfinished_writes
            .iter()
            .filter_map(truncate_body)
            .collect();
        if torn.is_empty() {
            return false;
        }

        for item in &torn {
            let queue_state = self.queue_mut(cx, &item.queue);
            if !queue_state.items.contains_key(&item.id) {
                queue_state.insert_or_merge(item);
            }
        }
        self.input_writes.push(DiskChange::Saved(torn.into()));
        true
    }

    /// Merges a message that has reached stable storage into its queue and schedules its
    /// replication.
    pub(super) fn merge_stored(&mut self, cx: StepContext<'_, Queue>, item: &StoredMessage) {
        if self
            .membership_request
            .is_some_and(|request| request.is_join)
        {
            self.stored_since_join += 1;
        }

        let status = self.membership.status(cx.me);
        let queue_state = self.queue_mut(cx, &item.queue);
        let known = queue_state.items.get(&item.id);
        let known_count = known.map_or(0, StoredMessage::receive_count);
        queue_state.insert_or_merge(item);
        queue_state.follow_later_delivery(cx, item.id, known_count);
        queue_state.update_recipients(cx);

        let mut replication = std::mem::take(&mut queue_state.replication);
        for progress in replication.values_mut() {
            // Send a new stage at once, even if an older one was sent recently.
            if let Some(copy_status) = progress
                .copies
                .get_mut(&item.id)
                .filter(|copy_status| copy_status.stage < Some(item.stage()))
            {
                copy_status.sent_us = 0;
            }
            let copy_status = progress.copies.get(&item.id).copied().unwrap_or_default();
            if !queue_state.is_settled(cx, status, item.id, &copy_status) {
                progress.unconfirmed.insert(item.id);
            }
        }
        queue_state.replication = replication;
    }
}

/// Sends a write to the shared store. `retry_store_requests` repeats it until it is confirmed.
fn save_remote(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    store: NodeId,
    item: StoredMessage,
    after_write: AfterWrite,
    out: &mut Effects,
) {
    let key = (Rc::clone(&item.queue), item.id);
    let entry = broker
        .remote_writes
        .entry(key)
        .or_insert_with(|| PendingStoreWrite {
            item: item.clone(),
            after_write: Vec::new(),
            sent_us: 0,
        });
    entry.item.merge(&item);
    entry.after_write.push(after_write);
    entry.send(cx, store, out);
}

impl PendingStoreWrite {
    fn send(&mut self, cx: StepContext<'_, Queue>, store: NodeId, out: &mut Effects) {
        self.sent_us = cx.now_us;
        let copy = Message::Copy {
            queue: Rc::clone(&self.item.queue),
            items: Rc::new([self.item.clone()]),
            fetch: None,
        };
        out.send(store, copy);
    }
}

/// Retries unconfirmed writes and unanswered fetches.
pub(super) fn retry_store_requests(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    out: &mut Effects,
) {
    let Some(store) = cx.ctx.setup.store() else {
        return;
    };
    for remote in broker
        .remote_writes
        .values_mut()
        .filter(|r| cx.now_us >= r.sent_us + cx.ctx.setup.retry_us)
    {
        remote.send(cx, store, out);
    }

    for queue_state in broker
        .queues
        .active()
        .filter(|queue_state| queue_state.owner_state.is_some() && !queue_state.is_loaded)
    {
        out.send(
            store,
            Message::Fetch {
                queue: Rc::clone(&queue_state.name),
                fetch: queue_state.fetch_id(broker.incarnation),
            },
        );
    }
}
