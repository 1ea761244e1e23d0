//! The round trips that a lab has marked as plumbing, and which of them have to stay.

use lightcone_base::shared_map::{SharedMap, SharedSet};
use lightcone_trace::{MessageId, NodeId, RecordId, Trace};

/// Messages that lead from a lane back to that lane, and change nothing visible on the way.
#[derive(Clone, Debug)]
pub(crate) struct RoundTrip {
    pub(crate) name: &'static str,
    /// The sender of its first message.
    pub(crate) home: NodeId,
    /// Whether it returns to another member of the home's group.
    pub(crate) is_redirect: bool,
    /// Whether a fault has hit it, or something visible has happened on its way.
    pub(crate) stays: bool,
    pub(crate) messages: Vec<MessageId>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Plumbing {
    /// By their first messages.
    trips: SharedMap<MessageId, RoundTrip>,
    /// The first message of each message's round trip.
    firsts: SharedMap<MessageId, MessageId>,
    /// The first message of the round trip that each of some requests consists of.
    pub(crate) by_request: SharedMap<RecordId, MessageId>,
    /// The messages that have not been received, which a fault can still hit.
    in_transit: SharedSet<MessageId>,
}

impl Plumbing {
    /// Adds a message to the round trip that begins with `first`.
    pub(super) fn add(
        &mut self,
        trace: &Trace,
        message: MessageId,
        first: MessageId,
        name: &'static str,
    ) -> &mut RoundTrip {
        self.firsts.insert(message, first);
        let trip = self.trips.get_or_insert_with(first, || RoundTrip {
            name,
            home: trace.message(first).from,
            is_redirect: false,
            stays: false,
            messages: Vec::new(),
        });
        trip.messages.push(message);
        trip
    }

    pub(super) fn note_send(&mut self, message: MessageId) {
        if self.firsts.contains_key(&message) {
            self.in_transit.insert(message);
        }
    }

    pub(super) fn note_end(&mut self, message: MessageId) {
        self.in_transit.remove(&message);
    }

    /// The plumbing that is on its way to a process.
    pub(super) fn in_transit_to(&self, trace: &Trace, node: NodeId) -> Vec<MessageId> {
        let messages = self.in_transit.iter().copied();
        Vec::from_iter(messages.filter(|&id| trace.message(id).to == node))
    }

    /// Lets a message's round trip stay. Returns its messages, unless it has stayed before.
    pub(super) fn keep(&mut self, message: MessageId) -> Vec<MessageId> {
        let first = self.firsts.get(&message);
        match first.and_then(|first| self.trips.get_mut(first)) {
            Some(trip) if !trip.stays => {
                trip.stays = true;
                trip.messages.clone()
            }
            _ => Vec::new(),
        }
    }

    /// The message that begins a message's round trip, and so identifies it.
    pub(crate) fn first_of(&self, message: MessageId) -> Option<MessageId> {
        self.firsts.get(&message).copied()
    }

    pub(crate) fn trip_of(&self, message: MessageId) -> Option<&RoundTrip> {
        self.trips.get(&self.first_of(message)?)
    }

    /// Whether a message leads back to the lane on which its round trip began.
    pub(crate) fn returns(&self, trace: &Trace, message: MessageId) -> bool {
        self.trip_of(message).is_some_and(|trip| {
            let is_redirected = trip.is_redirect && message != trip.messages[0];
            is_redirected || trace.message(message).to == trip.home
        })
    }
}
