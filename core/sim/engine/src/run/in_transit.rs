//! The messages and timers among which a user chooses while they are held.

use super::Run;
use crate::sim::Flight;
use lightcone_base::sort::sort_by_key;
use lightcone_trace::frame::Status;
use lightcone_trace::{Message, MessageId, MessageSelector, NONE, NodeId, Record, RecordKind};
use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct MessageInTransit {
    pub id: MessageId,
    /// Counted from 1.
    pub copy: u16,
    pub from: NodeId,
    pub to: NodeId,
}

/// Why a message cannot arrive next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Obstacle {
    /// The receiver is down or paused.
    Receiver(Status),
    Partition,
    /// The link delivers this message first.
    Earlier(MessageId),
}

impl Run {
    /// The messages to a process whose arrival no action has chosen yet, oldest first.
    pub fn in_transit_to(&self, to: NodeId) -> Vec<MessageInTransit> {
        self.in_transit_among(to, 0..NONE)
    }

    /// Like [`Run::in_transit_to`], but only within a range of ids.
    pub fn in_transit_among(&self, to: NodeId, ids: Range<MessageId>) -> Vec<MessageInTransit> {
        let world = self.cursor();
        let is_waiting = |flight: &&Flight| {
            flight.to == to
                && !world.is_released(flight)
                && !world.is_delivered_by_link(self.trace().message(flight.message))
        };
        let message = |flight: &Flight| MessageInTransit {
            id: flight.message,
            copy: flight.copy,
            from: flight.from,
            to,
        };
        let mut messages: Vec<MessageInTransit> = world
            .in_flight()
            .filter(|flight| ids.contains(&flight.message))
            .filter(is_waiting)
            .map(message)
            .collect();
        sort_by_key(&mut messages, |&entry| entry);
        // A retransmission is the same message.
        messages.dedup();
        messages
    }

    /// Whether a record is the arrival or the loss of a held message.
    pub fn is_chosen_by_hand(&self, record: &Record) -> bool {
        matches!(record.kind, RecordKind::Receive | RecordKind::Drop)
            && record.message_id().is_some()
            && self
                .scenario
                .setup
                .is_holding_at(record.at_us.saturating_sub(1))
    }

    /// The message that an action means, if it has been sent.
    pub fn selected_message(&self, which: MessageSelector) -> Option<MessageId> {
        let trace = self.trace();
        match which {
            MessageSelector::Id(id) | MessageSelector::Copy(id, _) => {
                (id < trace.message_count()).then_some(id)
            }
            MessageSelector::OnLink { from, to, n } => {
                let is_meant =
                    |message: &Message| (message.from, message.to, message.n) == (from, to, n);
                (0..trace.message_count()).rfind(|id| is_meant(trace.message(*id)))
            }
        }
    }

    pub fn obstacle_for(&self, message: MessageInTransit) -> Option<Obstacle> {
        let world = self.cursor();
        let machine = &self.store.machine;
        let from = usize::from(message.from);
        let to = usize::from(message.to);
        if world.processes[to].status != Status::Up {
            return Some(Obstacle::Receiver(world.processes[to].status));
        }
        if !world.network.is_reachable(from, to) {
            return Some(Obstacle::Partition);
        }

        // On a link that keeps the order of messages, an earlier one has to arrive first.
        let first = if machine.reliable_links() && !machine.reliable_links_reorder() {
            let is_released = |id| {
                world
                    .in_flight()
                    .any(|flight| flight.message == id && world.is_released(flight))
            };
            world
                .undelivered_frames(message.from, message.to)
                .find(|id| !is_released(*id))
        } else if world.network.is_fifo(from, to) {
            self.in_transit_to(message.to)
                .iter()
                .find(|other| other.from == message.from)
                .map(|other| other.id)
        } else {
            None
        };
        first
            .filter(|first| *first < message.id)
            .map(Obstacle::Earlier)
    }

    /// The deadlines in µs and the names of a process's timers, with the next one first.
    pub fn running_timers(&self, node: NodeId) -> Vec<(u64, &'static str)> {
        let armed = self.cursor().processes[usize::from(node)].armed_timers();
        let mut timers: Vec<_> = armed
            .map(|slot| (slot.due_us, self.store.machine.timer_name(slot.timer)))
            .collect();
        sort_by_key(&mut timers, |&timer| timer);
        timers
    }

    /// A process's status at the cursor.
    pub fn status(&self, node: NodeId) -> Status {
        self.cursor().processes[usize::from(node)].status
    }
}
