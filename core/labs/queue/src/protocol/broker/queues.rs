//! A broker's queues. Most are idle at any time, so the work of every step and heartbeat looks only
//! at the active ones.

use super::queue_state::QueueState;
use crate::protocol::Queue;
use lightcone_base::shared_map::{SharedMap, SharedSet};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// Every iterator is in the order of the queues' names.
#[derive(Clone, Debug, Default)]
pub(crate) struct Queues {
    states: SharedMap<Rc<str>, Rc<QueueState>>,
    /// The queues that have pending work, or may have changed in this step.
    active: BTreeSet<Rc<str>>,
    /// The number of idle queues that this broker serves.
    idle_served_count: usize,
    /// For each peer, the idle queues on which it has not caught up.
    idle_behind: BTreeMap<NodeId, SharedSet<Rc<str>>>,
}

impl Queues {
    pub(crate) fn get(&self, name: &str) -> Option<&QueueState> {
        self.states.get(name).map(Rc::as_ref)
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &Rc<str>> {
        self.states.keys()
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &QueueState> {
        self.states.values().map(Rc::as_ref)
    }

    pub(crate) fn served_count(&self) -> usize {
        let served = self.active().filter(|queue| queue.owner_state.is_some());
        self.idle_served_count + served.count()
    }

    pub(super) fn active(&self) -> impl Iterator<Item = &QueueState> {
        self.active.iter().filter_map(|name| self.get(name))
    }

    /// Whether `peer` is known to have all the messages that it should have.
    pub(super) fn is_caught_up(&self, cx: StepContext<'_, Queue>, peer: NodeId) -> bool {
        self.idle_behind.get(&peer).is_none_or(SharedSet::is_empty)
            && self.active().all(|queue| queue.is_caught_up(cx, peer))
    }

    pub(super) fn insert(&mut self, queue: QueueState) {
        self.activate(&queue.name);
        self.active.insert(Rc::clone(&queue.name));
        self.states.insert(Rc::clone(&queue.name), Rc::new(queue));
    }

    pub(super) fn get_mut(&mut self, name: &Rc<str>) -> Option<&mut QueueState> {
        self.activate(name);
        self.states.get_mut(name).map(Rc::make_mut)
    }

    /// This activates every queue.
    pub(super) fn values_mut(&mut self) -> impl Iterator<Item = &mut QueueState> {
        self.active.extend(self.states.keys().cloned());
        self.idle_served_count = 0;
        self.idle_behind.clear();
        self.states.values_mut().map(Rc::make_mut)
    }

    pub(super) fn update_active(&mut self, mut update: impl FnMut(&mut QueueState)) {
        for name in &self.active {
            if let Some(queue) = self.states.get_mut(name) {
                update(Rc::make_mut(queue));
            }
        }
    }

    fn activate(&mut self, name: &Rc<str>) {
        if let Some(queue) = self.states.get(name)
            && self.active.insert(Rc::clone(name))
        {
            self.idle_served_count -= usize::from(queue.owner_state.is_some());
            for behind in self.idle_behind.values_mut() {
                behind.remove(name);
            }
        }
    }

    /// Makes the queues without pending work idle.
    pub(super) fn finish_step(&mut self, cx: StepContext<'_, Queue>) {
        self.active.retain(|name| {
            let Some(queue) = (self.states.get(name)).filter(|queue| !queue.has_pending_work(cx))
            else {
                return true;
            };
            self.idle_served_count += usize::from(queue.owner_state.is_some());
            let peers = cx.ctx.setup.brokers.all_except(cx.me);
            for peer in peers.filter(|peer| !queue.is_caught_up(cx, *peer)) {
                let behind = self.idle_behind.entry(peer).or_default();
                behind.insert(Rc::clone(name));
            }
            false
        });
    }
}

impl QueueState {
    /// Whether anything waits for a deadline, a confirmation or the store.
    fn has_pending_work(&self, cx: StepContext<'_, Queue>) -> bool {
        let is_replicating = (self.replication.values()).any(|peer| !peer.unconfirmed.is_empty());
        is_replicating
            || self.owner_state.as_ref().is_some_and(|owner| {
                !owner.in_flight.is_empty()
                    || !owner.uncommitted.is_empty()
                    || !owner.delayed.is_empty()
                    || (cx.ctx.setup.shared_storage && !self.is_loaded)
            })
    }
}
