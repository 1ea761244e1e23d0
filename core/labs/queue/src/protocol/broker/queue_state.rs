//! One broker's state for one queue: its messages, their deliveries, and the copies on other
//! brokers.

use super::delivery::OwnerState;
use super::request::RequestId;
use crate::protocol::note::{DeliveryState, MoveReason, TransitionNote};
use crate::protocol::{
    ClientRequest, Delivery, Effects, FetchId, Id, MemberStatus, MessagePhase, MessageStage, Note,
    Queue, SafeCopy, Setup, StoredMessage, Version,
};
use lightcone_base::shared_map::{SharedMap, SharedSet};
use lightcone_base::sort::set_of;
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// One broker's state for one queue.
#[derive(Clone, Debug, Default)]
pub(crate) struct QueueState {
    pub(crate) name: Rc<str>,
    /// Messages and tombstones on this broker's disk or, with shared storage, known to be in the
    /// store.
    pub(crate) items: SharedMap<Id, StoredMessage>,
    /// Number of live items. Cached because there may be many tombstones to scan.
    pub(super) live_count: u64,
    /// The messages known to be committed. Empty unless `Setup::needs_commit`.
    pub(super) committed: SharedSet<Id>,
    /// The brokers of the current ring, in order from the queue's position.
    pub(crate) ring_order: Vec<NodeId>,
    /// Brokers that must have a message before any copy is deleted: the first R of the current and
    /// the next ring.
    pub(crate) required_replicas: Vec<NodeId>,
    /// The owner, in this broker's view.
    pub(crate) owner: Option<NodeId>,
    /// Brokers that should have a copy now: the first R unsuspected ones of the current and the
    /// next ring.
    pub(crate) target_replicas: Vec<NodeId>,
    /// Replication state of each broker that this one sends copies to.
    pub(super) replication: BTreeMap<NodeId, ReplicaProgress>,
    /// Present while this broker serves the queue.
    pub(crate) owner_state: Option<OwnerState>,
    /// Messages being written to disk as acknowledged or as dead letters. Such a write continues
    /// if this broker loses the queue, and may still be unfinished when it regains it. The value
    /// is the delivery that is ending.
    pub(crate) retiring: BTreeMap<Id, Option<Delivery>>,
    /// With shared storage: the queue has been fetched from the store.
    pub(super) is_loaded: bool,
    /// Another broker may have served the queue since, so the next request fetches it again.
    pub(super) is_distrusted: bool,
    /// Increases when a fetch is answered and when this broker starts or stops serving the queue.
    pub(super) fetch_number: u32,
    /// The fetch completed in this step.
    pub(super) just_loaded: bool,
    /// Requests waiting for the fetch.
    pub(super) deferred_requests: Vec<(RequestId, ClientRequest)>,
}

/// What this broker knows of another one's copies of a queue.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplicaProgress {
    pub(super) copies: SharedMap<Id, CopyStatus>,
    /// Messages that the other broker has yet to confirm.
    pub(super) unconfirmed: BTreeSet<Id>,
}

/// What this broker knows about one message at another broker.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CopyStatus {
    /// The stage on that broker's disk; `None` if the message is not known to be there.
    pub(super) stage: Option<MessageStage>,
    /// Confirmed under the current membership table.
    pub(super) is_confirmed: bool,
    /// The latest delivery confirmed under the current table.
    pub(super) confirmed_delivery: Option<Delivery>,
    /// The version that, as the owner reports, all required replicas have on disk under the current
    /// table.
    pub(super) safe: Option<Version>,
    /// When the message was last offered or copied; 0 makes it due at once.
    pub(super) sent_us: u64,
}

impl CopyStatus {
    /// Whether the local copy may be deleted: it holds nothing that the replicas lack.
    fn makes_safe(&self, item: &StoredMessage) -> bool {
        self.safe.is_some_and(|safe| safe.covers(item))
    }
}

impl ReplicaProgress {
    /// Invalidates the confirmations given under the previous table.
    pub(super) fn invalidate_confirmations(&mut self) {
        for copy_status in self.copies.values_mut() {
            copy_status.is_confirmed = false;
            copy_status.confirmed_delivery = None;
            copy_status.safe = None;
            copy_status.sent_us = 0;
        }
    }

    /// Called when the other broker has restarted and lost its volatile state.
    pub(super) fn reset(&mut self) {
        self.copies.clear();
    }

    /// Whether the other broker has all `items`, in the same or a later stage.
    pub(super) fn has_all(&self, items: &SharedMap<Id, StoredMessage>) -> bool {
        self.unconfirmed.iter().all(|id| {
            items
                .get(id)
                .is_none_or(|item| self.stage(*id) >= Some(item.stage()))
        })
    }

    fn stage(&self, id: Id) -> Option<MessageStage> {
        self.copies
            .get(&id)
            .and_then(|copy_status| copy_status.stage)
    }
}

impl QueueState {
    /// Starts or stops serving the queue.
    pub(super) fn set_serving(&mut self, cx: StepContext<'_, Queue>, serves: bool) -> Note {
        let mut owner_state = self.owner_state.take().unwrap_or_default();
        self.fetch_number += 1;
        // A write that the store confirms after the end of a term must not be cached for the next.
        if cx.ctx.setup.shared_storage {
            self.items.clear();
            self.live_count = 0;
            self.deferred_requests.clear();
        }
        if serves {
            self.is_loaded = false;
            owner_state = OwnerState::default();
            for item in self.items.values() {
                let is_retiring = self.retiring.contains_key(&item.id);
                owner_state.track_message(cx, item, self.is_committed(cx, item), is_retiring);
            }
        }
        let note = Note::Serves {
            queue: Rc::clone(&self.name),
            from_now: serves,
            ready: owner_state.ready.len() as u32,
            in_flight: owner_state.in_flight.len() as u32,
            instead: self.owner.filter(|owner| *owner != cx.me),
        };
        self.owner_state = serves.then_some(owner_state);
        note
    }

    /// The only fetch whose answer counts now.
    pub(super) fn fetch_id(&self, incarnation: u32) -> FetchId {
        FetchId {
            incarnation,
            number: self.fetch_number,
        }
    }

    /// Inserts a message, or merges it into the existing copy.
    pub(crate) fn insert_or_merge(&mut self, item: &StoredMessage) {
        let existing = self.items.get_or_insert_with(item.id, || {
            self.live_count += u64::from(item.phase == MessagePhase::Live);
            item.clone()
        });
        let before = existing.phase;
        existing.merge(item);
        self.live_count = self.live_count + u64::from(existing.phase == MessagePhase::Live)
            - u64::from(before == MessagePhase::Live);
    }

    pub(crate) fn remove_message(&mut self, id: Id) {
        let removed = self.items.remove(&id);
        if removed.is_some_and(|item| item.phase == MessagePhase::Live) {
            self.live_count -= 1;
        }
    }

    pub(crate) fn live_count(&self) -> u64 {
        self.live_count
    }

    /// The note that records a message's change of state.
    pub(super) fn transition_note(&self, id: Id, to: DeliveryState, reason: MoveReason) -> Note {
        let item = self.items.get(&id);
        Note::Moved(Box::new(TransitionNote {
            id,
            queue: Rc::clone(&self.name),
            to,
            receive_count: item.map_or(0, StoredMessage::receive_count),
            delivery: item.and_then(|item| item.last),
            reason,
        }))
    }

    /// Whether consumers may see a message. One that has been delivered was committed before.
    pub(super) fn is_committed(&self, cx: StepContext<'_, Queue>, item: &StoredMessage) -> bool {
        !cx.ctx.setup.needs_commit || !is_undelivered(item) || self.committed.contains(&item.id)
    }

    /// Whether too few replicas are in sync to accept a message (Kafka's `NotEnoughReplicas`).
    pub(crate) fn refuses_messages(&self, setup: &Setup) -> bool {
        let is_checked = setup.needs_commit && setup.acks_all && !setup.broken.points_not_brokers;
        is_checked && self.in_sync_count(setup) < setup.min_replicas
    }

    /// Ends an unacknowledged delivery. If it was the last one allowed, returns the dead letter to
    /// be saved.
    pub(super) fn end_delivery(
        &mut self,
        cx: StepContext<'_, Queue>,
        id: Id,
        delay_us: u64,
        reason: MoveReason,
        out: &mut Effects,
    ) -> Option<StoredMessage> {
        let owner_state = self.owner_state.as_mut()?;
        owner_state.in_flight.remove(&id);
        let item = self.items.get(&id)?;
        let max_receives = cx.ctx.setup.max_receives;
        if max_receives > 0 && item.attempts() >= max_receives {
            self.retiring.insert(id, item.last);
            return Some(StoredMessage {
                phase: MessagePhase::Dead,
                ..item.clone()
            });
        }
        let new_state = owner_state.enqueue(cx, item, cx.now_us + delay_us);
        out.state(self.transition_note(id, new_state, reason));
        None
    }
}

// Replication progress.
impl QueueState {
    /// The brokers to which this one pushes its messages.
    fn recipients(&self, cx: StepContext<'_, Queue>) -> Vec<NodeId> {
        if cx.ctx.setup.shared_storage || cx.ctx.setup.broken.no_replication {
            return Vec::new();
        }
        match self.owner {
            Some(owner) if owner == cx.me => self
                .target_replicas
                .iter()
                .copied()
                .filter(|t| *t != cx.me)
                .collect(),
            Some(owner) => vec![owner],
            None => Vec::new(),
        }
    }

    /// Stops tracking former recipients and starts tracking new ones.
    pub(super) fn update_recipients(&mut self, cx: StepContext<'_, Queue>) {
        let recipients = self.recipients(cx);
        self.replication
            .retain(|broker, _| recipients.contains(broker));
        for recipient in recipients {
            self.replication
                .entry(recipient)
                .or_insert_with(|| ReplicaProgress {
                    unconfirmed: set_of(self.items.keys().copied()),
                    ..ReplicaProgress::default()
                });
        }
    }

    /// Rebuilds every recipient's `unconfirmed` set from all messages of the queue.
    pub(super) fn rebuild_unconfirmed(&mut self, cx: StepContext<'_, Queue>, status: MemberStatus) {
        self.update_recipients(cx);
        let mut replication = std::mem::take(&mut self.replication);
        for progress in replication.values_mut() {
            let is_unsettled = |id: &&Id| {
                let copy_status = progress.copies.get(id).copied().unwrap_or_default();
                !self.is_settled(cx, status, **id, &copy_status)
            };
            progress.unconfirmed = self.items.keys().filter(is_unsettled).copied().collect();
        }
        self.replication = replication;
    }

    /// Whether this broker needs the owner to declare its copies safe, because it is leaving or is
    /// not a replica.
    fn needs_safety_confirmation(&self, cx: StepContext<'_, Queue>, status: MemberStatus) -> bool {
        self.owner != Some(cx.me)
            && (status == MemberStatus::Leaving || self.holds_surplus_copies(cx))
    }

    pub(super) fn holds_surplus_copies(&self, cx: StepContext<'_, Queue>) -> bool {
        self.owner != Some(cx.me)
            && !self.required_replicas.contains(&cx.me)
            && !self.target_replicas.contains(&cx.me)
    }

    /// Reacts if a message has more deliveries than `known_count`, which another owner has made.
    /// Only the latest receipt is valid, and the message stays invisible for a whole timeout.
    pub(super) fn follow_later_delivery(
        &mut self,
        cx: StepContext<'_, Queue>,
        id: Id,
        known_count: u32,
    ) {
        let item = self.items.get(&id);
        let is_live = item.is_some_and(|item| item.phase == MessagePhase::Live);
        let latest = item.and_then(|item| item.last.filter(|last| last.count > known_count));
        let Some((latest, owner_state)) = latest.zip(self.owner_state.as_mut()) else {
            return;
        };
        match owner_state.in_flight.get_mut(&id) {
            Some(flight) if flight.is_sent() => {
                let until_us = cx.now_us + cx.ctx.setup.visibility_us;
                flight.delivery = latest;
                flight.invisible_until_us = flight.invisible_until_us.max(until_us);
            }
            // The store's answer will end this broker's own delivery.
            Some(_) => {}
            // The caller's `update_delivery_state` tracks it anew, as after a takeover.
            None if is_live => owner_state.remove(id),
            None => {}
        }
    }

    /// Makes the replicas confirm a message again if they may lack `delivery`, which another broker
    /// is handing over. A `Mark` is not confirmed.
    pub(super) fn reconfirm_delivery(
        &mut self,
        cx: StepContext<'_, Queue>,
        id: Id,
        delivery: Option<Delivery>,
    ) {
        let is_acked = self
            .items
            .get(&id)
            .is_some_and(|item| item.phase == MessagePhase::Acked);
        if self.owner != Some(cx.me) || is_acked {
            return;
        }
        for progress in self.replication.values_mut() {
            if let Some(copy_status) = progress.copies.get_mut(&id)
                && copy_status.confirmed_delivery < delivery
            {
                copy_status.is_confirmed = false;
                progress.unconfirmed.insert(id);
            }
        }
    }

    /// Whether all required replicas have a message on disk under the current table. Only the owner
    /// knows.
    pub(super) fn is_fully_replicated(&self, cx: StepContext<'_, Queue>, id: Id) -> bool {
        let Some(item) = self.items.get(&id) else {
            return false;
        };
        let has_copy = |replica: &NodeId| {
            let copy_status = self
                .replication
                .get(replica)
                .and_then(|progress| progress.copies.get(&id));
            *replica == cx.me
                || copy_status.is_some_and(|copy_status| {
                    copy_status.is_confirmed && copy_status.stage >= Some(item.stage())
                })
        };
        self.owner == Some(cx.me)
            && self.required_replicas.len() >= cx.ctx.setup.replicas
            && self.required_replicas.iter().all(has_copy)
    }

    /// What all required replicas have of a message, if it is fully replicated.
    pub(super) fn safe_copy(&self, cx: StepContext<'_, Queue>, id: Id) -> Option<SafeCopy> {
        if !self.is_fully_replicated(cx, id) {
            return None;
        }
        let mut version = self.items.get(&id)?.version();
        for replica in self.required_replicas.iter().filter(|b| **b != cx.me) {
            let copy_status = self.replication.get(replica)?.copies.get(&id)?;
            version.last = version.last.min(copy_status.confirmed_delivery);
        }
        Some(SafeCopy { id, version })
    }

    /// Whether all local messages are known to be safe, so that this broker may leave.
    pub(super) fn is_handed_over(&self, cx: StepContext<'_, Queue>) -> bool {
        if self.owner == Some(cx.me) {
            return self
                .items
                .keys()
                .all(|id| self.is_fully_replicated(cx, *id));
        }
        self.items.values().all(|item| self.is_declared_safe(item))
    }

    /// Whether the owner has declared the local copy safe.
    pub(super) fn is_declared_safe(&self, item: &StoredMessage) -> bool {
        self.owner
            .and_then(|owner| self.replication.get(&owner)?.copies.get(&item.id))
            .is_some_and(|copy_status| copy_status.makes_safe(item))
    }

    /// Whether `broker` is known to have all the messages of this queue that it should have.
    pub(super) fn is_caught_up(&self, cx: StepContext<'_, Queue>, broker: NodeId) -> bool {
        if cx.ctx.setup.shared_storage || cx.ctx.setup.broken.no_replication {
            return true;
        }

        // Only the owner pushes messages to the replicas. Any other broker pushes them to the
        // owner, so it can only tell whether the owner has them all.
        let tracked_broker = if self.owner == Some(cx.me) {
            Some(broker)
        } else {
            self.owner
        };
        let is_relevant = self.required_replicas.contains(&broker)
            || self.target_replicas.contains(&broker)
            || tracked_broker == self.owner;
        let progress = tracked_broker.and_then(|b| self.replication.get(&b));

        // A suspected broker has no entry in `replication`, so it does not count as caught up.
        !is_relevant
            || self.items.is_empty()
            || progress.is_some_and(|progress| progress.has_all(&self.items))
    }

    /// How many brokers of the ring have a message on disk, this one included.
    pub(super) fn copy_count(&self, cx: StepContext<'_, Queue>, id: Id) -> usize {
        let has_copy = |b: &&NodeId| {
            **b != cx.me
                && self
                    .replication
                    .get(b)
                    .and_then(|progress| progress.stage(id))
                    .is_some()
        };
        1 + self.ring_order.iter().filter(has_copy).count()
    }

    /// The number of unsuspected replicas, the owner included.
    pub(super) fn in_sync_count(&self, setup: &Setup) -> usize {
        self.ring_order
            .iter()
            .filter(|broker| self.target_replicas.contains(broker))
            .take(setup.replicas)
            .count()
    }

    /// The copies needed to confirm a message: one on every unsuspected replica, and at least
    /// `min_replicas`.
    pub(crate) fn copies_needed(&self, setup: &Setup) -> usize {
        if setup.broken.points_not_brokers {
            return self.target_replicas.len();
        }
        let in_sync = self.in_sync_count(setup);
        if setup.broken.no_min_replicas {
            in_sync
        } else {
            in_sync.max(setup.min_replicas)
        }
    }

    /// The replicas, suspected or not, that have not confirmed a message to the owner.
    pub(crate) fn missing_replicas(&self, id: Id) -> Vec<NodeId> {
        let is_replica = |b: &NodeId| {
            Some(*b) != self.owner
                && (self.required_replicas.contains(b) || self.target_replicas.contains(b))
        };
        let is_missing_message = |b: &NodeId| {
            self.replication
                .get(b)
                .and_then(|progress| progress.stage(id))
                .is_none()
        };
        self.ring_order
            .iter()
            .copied()
            .filter(is_replica)
            .filter(is_missing_message)
            .collect()
    }

    /// Whether a recipient has nothing left to confirm about a message.
    pub(super) fn is_settled(
        &self,
        cx: StepContext<'_, Queue>,
        status: MemberStatus,
        id: Id,
        copy_status: &CopyStatus,
    ) -> bool {
        let Some(item) = self.items.get(&id) else {
            return true;
        };
        let has_confirmation = if self.needs_safety_confirmation(cx, status) {
            copy_status.makes_safe(item)
        } else {
            self.owner != Some(cx.me) || copy_status.is_confirmed
        };
        copy_status.stage >= Some(item.stage()) && has_confirmation
    }
}

pub(super) fn is_undelivered(item: &StoredMessage) -> bool {
    item.phase == MessagePhase::Live && item.receive_count() == 0
}
