//! The event queue.

use lightcone_trace::NodeId;
use std::cmp::Ordering;
use std::collections::BinaryHeap;

/// The kind of a scheduled event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Due {
    /// A message in transit, by its slot.
    Flight(u32),
    /// An armed timer: process and slot.
    Timer(NodeId, u16),
    /// The next request of a workload.
    Workload(u32),
    /// A retransmission timeout, by channel index.
    Resend(u32),
}

/// A queue entry (24 bytes). Ordered in reverse by time, then insertion, so that the max-heap pops the earliest.
#[derive(Clone, Copy, Debug)]
pub(super) struct Event {
    pub(super) at_us: u64,
    pub(super) order: u64,
    pub(super) due: Due,
}

impl Event {
    /// Packs time and order into one number, so that comparisons avoid an unpredictable branch.
    fn rank(&self) -> u128 {
        !(u128::from(self.at_us) << 64 | u128::from(self.order))
    }
}

impl Ord for Event {
    fn cmp(&self, other: &Event) -> Ordering {
        self.rank().cmp(&other.rank())
    }
}

impl PartialOrd for Event {
    fn partial_cmp(&self, other: &Event) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Event {
    fn eq(&self, other: &Event) -> bool {
        self.rank() == other.rank()
    }
}

impl Eq for Event {}

/// A priority queue of future events.
#[derive(Clone, Default)]
pub(super) struct Queue {
    events: BinaryHeap<Event>,
    /// Number of entries ever added.
    count: u64,
}

impl Queue {
    /// Adds an entry and returns its order, which is never 0.
    #[inline]
    pub(super) fn put(&mut self, at_us: u64, due: Due) -> u64 {
        self.count += 1;
        self.events.push(Event { at_us, order: self.count, due });
        self.count
    }

    /// When the next entry is due, in microseconds.
    #[inline]
    pub(super) fn next_us(&self) -> Option<u64> {
        self.events.peek().map(|event| event.at_us)
    }

    #[inline]
    pub(super) fn take(&mut self) -> Option<Event> {
        self.events.pop()
    }
}
