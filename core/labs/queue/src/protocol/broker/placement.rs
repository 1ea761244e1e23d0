//! Placement of a queue on the ring, in one broker's view.

use super::delivery::OwnerState;
use super::queue_state::QueueState;
use crate::protocol::{Broker, Queue, Ring};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::NodeId;
use std::rc::Rc;

impl Broker {
    /// The named queue, created if necessary.
    pub(super) fn queue_mut(
        &mut self,
        cx: StepContext<'_, Queue>,
        name: &Rc<str>,
    ) -> &mut QueueState {
        if self.queues.get(name).is_none() {
            let mut queue_state = QueueState {
                name: Rc::clone(name),
                ..QueueState::default()
            };
            compute_placement(cx, self, &mut queue_state);
            queue_state.update_recipients(cx);
            if queue_state.owner == Some(cx.me) && self.is_serving {
                queue_state.owner_state = Some(OwnerState::default());
            }
            self.queues.insert(queue_state);
        }
        self.queues
            .get_mut(name)
            .expect("the queue was created above if it was missing")
    }
}

/// Computes a queue's ring order, owner, required replicas and target replicas.
pub(super) fn compute_placement(
    cx: StepContext<'_, Queue>,
    broker: &Broker,
    queue_state: &mut QueueState,
) {
    let setup = &cx.ctx.setup;
    let rings = &broker.rings;
    let position = rings.current.position(&queue_state.name);
    let current = rings.current.brokers_from(position);
    let next = rings.next.brokers_from(position);

    let is_alive = |b: &NodeId| broker.is_alive(cx, *b);
    let is_serving = |b: &NodeId| {
        let has_caught_up = if *b == cx.me {
            broker.is_serving
        } else {
            broker.peers[usize::from(*b)].is_serving
        };
        is_alive(b) && has_caught_up
    };
    // Skip brokers that are still catching up. If all are, use the first live one.
    queue_state.owner = current
        .iter()
        .copied()
        .find(is_serving)
        .or_else(|| current.iter().copied().find(is_alive));

    queue_state.required_replicas = union(
        current.iter().copied().take(setup.replicas),
        next.iter().copied().take(setup.replicas),
    );
    let first_live = |ring_order: &[NodeId]| -> Vec<NodeId> {
        ring_order
            .iter()
            .copied()
            .filter(is_alive)
            .take(setup.replicas)
            .collect()
    };
    queue_state.target_replicas = if setup.broken.points_not_brokers {
        brokers_at_next_points(&rings.current, position, setup.replicas, is_alive)
    } else {
        union(first_live(&current), first_live(&next))
    };
    queue_state.ring_order = current;
}

/// Broken on purpose: uses the next R points, even if several belong to one broker.
fn brokers_at_next_points(
    ring: &Ring,
    position: u64,
    count: usize,
    is_alive: impl Fn(&NodeId) -> bool,
) -> Vec<NodeId> {
    union(
        ring.next_points(position, count)
            .into_iter()
            .filter(is_alive),
        [],
    )
}

fn union(a: impl IntoIterator<Item = NodeId>, b: impl IntoIterator<Item = NodeId>) -> Vec<NodeId> {
    let mut all = Vec::new();
    for broker in a.into_iter().chain(b) {
        if !all.contains(&broker) {
            all.push(broker);
        }
    }
    all
}
