//! What a broker holds in memory.

use super::journal::{AfterWrite, Journal};
use super::queues::Queues;
use crate::protocol::members::Rings;
use crate::protocol::note::{RingMovement, StatusNote};
use crate::protocol::{
    DiskChange, Effects, Id, MemberStatus, MembershipTable, Note, Queue, Receipt, StoredMessage,
};
use lightcone_lab_common::step::StepContext;
use lightcone_trace::{NodeId, RecordId};
use std::collections::BTreeMap;
use std::rc::Rc;

/// What a broker holds in memory.
#[derive(Clone, Debug)]
pub(crate) struct Broker {
    pub(crate) membership: MembershipTable,
    pub(crate) rings: Rc<Rings>,
    /// All brokers, including this one, indexed by node id.
    pub(crate) peers: Vec<Peer>,
    /// False after a restart, until the broker has caught up with its peers or given up waiting.
    pub(crate) is_serving: bool,
    pub(super) incarnation: u32,
    pub(super) boot_us: u64,
    pub(crate) queues: Queues,
    pub(crate) journal: Journal,
    /// With shared storage: what the store has not confirmed yet.
    pub(super) remote_writes: BTreeMap<(Rc<str>, Id), PendingStoreWrite>,
    /// Number of deliveries made, counted across restarts.
    pub(super) delivery_count: u32,
    /// Each consumer's last delivery, with its request number, so that a retry gets the same
    /// delivery.
    pub(super) last_deliveries: BTreeMap<NodeId, LastDelivery>,
    /// The number of each consumer's latest `Consume` or `Ack`.
    pub(super) latest_requests: BTreeMap<NodeId, u32>,
    pub(super) last_step_us: u64,
    /// The pending join or leave request.
    pub(super) membership_request: Option<MembershipRequest>,
    /// Number of messages stored since the join request.
    pub(super) stored_since_join: u32,
    /// How much of the ring the last membership change moved.
    pub(crate) ring_movement: Option<RingMovement>,
    /// When the visibility timer expires.
    pub(super) visibility_timer_us: Option<u64>,
    /// When the delay timer expires.
    pub(super) delay_timer_us: Option<u64>,
    /// Contents of the last `state` record.
    pub(super) last_status: Option<RecordedStatus>,
    /// The note and the writes to attach to this step's input record.
    pub(super) input_note: Option<Note>,
    pub(super) input_writes: Vec<DiskChange>,
}

/// A consumer's last delivery.
#[derive(Clone, Copy, Debug)]
pub(super) struct LastDelivery {
    pub(super) request_number: u32,
    pub(super) id: Id,
    pub(super) receipt: Receipt,
}

/// A user's join or leave request.
#[derive(Clone, Copy, Debug)]
pub(super) struct MembershipRequest {
    pub(super) id: RecordId,
    pub(super) is_join: bool,
}

/// The part of a broker's state that `state` records report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RecordedStatus {
    status: MemberStatus,
    is_serving: bool,
    suspects: Vec<NodeId>,
    table: MembershipTable,
}

/// A write to the shared store that is not confirmed.
#[derive(Clone, Debug)]
pub(super) struct PendingStoreWrite {
    pub(super) item: StoredMessage,
    pub(super) after_write: Vec<AfterWrite>,
    pub(super) sent_us: u64,
}

/// What a broker knows of another one.
#[derive(Clone, Debug, Default)]
pub(crate) struct Peer {
    pub(super) last_heard_us: u64,
    pub(crate) suspected: bool,
    /// The peer's boot count; 0 if unknown.
    pub(super) incarnation: u32,
    /// The peer has caught up and serves its queues.
    pub(crate) is_serving: bool,
    /// The peer reports that this broker has caught up.
    pub(super) reports_caught_up: bool,
    /// The peer has the same membership table.
    pub(super) has_same_table: bool,
}

impl Peer {
    /// A peer is assumed to be healthy at first.
    pub(super) fn new(now_us: u64) -> Peer {
        Peer {
            last_heard_us: now_us,
            is_serving: true,
            ..Peer::default()
        }
    }

    /// Invalidates what the peer reported under the previous table.
    pub(super) fn invalidate_reports(&mut self) {
        self.reports_caught_up = false;
        self.has_same_table = false;
    }
}

impl Broker {
    pub(crate) fn suspects(&self) -> Vec<NodeId> {
        let suspected = (0..).zip(&self.peers).filter(|(_, peer)| peer.suspected);
        suspected.map(|(node, _)| node).collect()
    }

    /// Emits a `state` record if anything has changed since the last one.
    pub(super) fn record_status(&mut self, cx: StepContext<'_, Queue>, out: &mut Effects) {
        let status = self.membership.status(cx.me);
        let suspects: Vec<NodeId> = self.suspects();
        let current = RecordedStatus {
            status,
            is_serving: self.is_serving,
            suspects: suspects.clone(),
            table: self.membership.clone(),
        };
        if self.last_status.as_ref() == Some(&current) {
            return;
        }

        // The initial state needs no record.
        let is_initial = self.last_status.is_none() && self.incarnation == 1;
        let new_table = self
            .last_status
            .as_ref()
            .is_some_and(|last| last.table != self.membership);
        self.last_status = Some(current);
        if !is_initial {
            out.state(Note::Stands(Box::new(StatusNote {
                status,
                is_serving: self.is_serving,
                suspects,
                table: self.membership.clone(),
                table_changed: new_table,
                balance_percent: self.rings.current.balance_percent(),
                ring_movement: self.ring_movement,
            })));
        }
    }

    /// Adopts a new membership table and rebuilds the rings.
    pub(super) fn adopt_membership(&mut self, cx: StepContext<'_, Queue>, table: MembershipTable) {
        let rings = Rings::from_table(cx.ctx, &table);
        let old = next_ring_size(&self.membership);
        let new = next_ring_size(&table);
        if self.rings.next != rings.next {
            // If all shares were equal, only the shares of the added or removed brokers would move:
            // a quarter of the ring when a fourth broker joins.
            let ideal_ppm = 1_000_000 * old.abs_diff(new) as u64 / old.max(new).max(1) as u64;
            self.ring_movement = Some(RingMovement {
                actual_ppm: self.rings.next.moved_ppm(&rings.next),
                ideal_ppm,
            });
        }

        self.rings = Rc::new(rings);
        self.membership = table.clone();
        self.input_writes.push(DiskChange::Membership(table));

        self.peers.iter_mut().for_each(Peer::invalidate_reports);
        for progress in self
            .queues
            .values_mut()
            .flat_map(|queue_state| queue_state.replication.values_mut())
        {
            progress.invalidate_confirmations();
        }
    }

    /// Whether a broker is up, as far as this one knows.
    pub(super) fn is_alive(&self, cx: StepContext<'_, Queue>, broker: NodeId) -> bool {
        broker == cx.me || !self.peers[usize::from(broker)].suspected
    }
}

pub(super) fn next_ring_size(table: &MembershipTable) -> usize {
    table.brokers_where(MemberStatus::is_on_next_ring).count()
}
