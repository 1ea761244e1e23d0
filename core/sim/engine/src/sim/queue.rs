//! The event queue.

use lightcone_trace::NodeId;
use std::cmp::Ordering;
use std::collections::BinaryHeap;

/// The kind of a scheduled event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EventKind {
    /// A message in transit, by its slot.
    Flight(u32),
    /// An armed timer: process and slot.
    Timer(NodeId, u16),
    /// The next request of a workload.
    Workload(u32),
    /// A retransmission timeout, by channel index.
    Resend(u32),
}

/// A queue entry (24 bytes). Ordered in reverse by time, then insertion, so that the max-heap pops
/// the earliest.
#[derive(Clone, Copy, Debug)]
pub(super) struct Event {
    pub(super) at_us: u64,
    pub(super) seq: u64,
    pub(super) kind: EventKind,
}

impl Event {
    /// Packs time and order into one number, so that comparisons avoid an unpredictable branch.
    fn priority(&self) -> u128 {
        !(u128::from(self.at_us) << 64 | u128::from(self.seq))
    }
}

impl Ord for Event {
    fn cmp(&self, other: &Event) -> Ordering {
        self.priority().cmp(&other.priority())
    }
}

impl PartialOrd for Event {
    fn partial_cmp(&self, other: &Event) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Event {
    fn eq(&self, other: &Event) -> bool {
        self.priority() == other.priority()
    }
}

impl Eq for Event {}

/// A priority queue of future events.
#[derive(Clone, Default)]
pub(super) struct EventQueue {
    events: BinaryHeap<Event>,
    /// Number of entries ever added.
    last_seq: u64,
}

impl EventQueue {
    /// Adds an entry and returns its order, which is never 0.
    #[inline]
    pub(super) fn push(&mut self, at_us: u64, kind: EventKind) -> u64 {
        self.last_seq += 1;
        self.events.push(Event {
            at_us,
            seq: self.last_seq,
            kind,
        });
        self.last_seq
    }

    /// Like [`EventQueue::push`], but the entry comes after all ordinary ones of its time.
    pub(super) fn push_last(&mut self, at_us: u64, kind: EventKind) -> u64 {
        self.last_seq += 1;
        let seq = self.last_seq | 1 << 63;
        self.events.push(Event { at_us, seq, kind });
        seq
    }

    /// Empties the queue, and returns its entries in no particular order.
    pub(super) fn take_all(&mut self) -> Vec<Event> {
        std::mem::take(&mut self.events).into_vec()
    }

    /// Puts an entry back with its order.
    pub(super) fn restore(&mut self, event: Event) {
        self.events.push(event);
    }

    /// When the next entry is due, in microseconds.
    #[inline]
    pub(super) fn next_us(&self) -> Option<u64> {
        self.events.peek().map(|event| event.at_us)
    }

    #[inline]
    pub(super) fn pop(&mut self) -> Option<Event> {
        self.events.pop()
    }
}
