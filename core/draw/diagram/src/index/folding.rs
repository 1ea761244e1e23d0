//! The one rule for what a summary folds without hiding a cause.
//!
//! A round trip of plumbing goes as a whole, because what follows it also follows what came before
//! it on the same lane. A retry goes unless it had an effect, because it has no other cause than a
//! timer. Either stays if a step tells it, or the user points at it.

use crate::index::DiagramIndex;
use crate::index::causes::trigger_of;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind, Trace};
use std::collections::BTreeSet;

/// What the legend calls these folds. The lab names the others.
pub(crate) const RETRIES: &str = "retries";
pub(crate) const REDIRECTS: &str = "redirects";

/// The round trips and the retries that stay in one view, by their first messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Unfolded {
    round_trips: BTreeSet<MessageId>,
    retries: BTreeSet<MessageId>,
}

impl Unfolded {
    pub(crate) fn add_message(&mut self, index: &DiagramIndex, message: MessageId) {
        self.add_round_trip(index, message);
        self.retries
            .extend(index.hints.summary.retries.first_of(message));
    }

    /// Adds the round trip that a message is part of, if any.
    pub(crate) fn add_round_trip(&mut self, index: &DiagramIndex, message: MessageId) {
        self.round_trips.extend(round_trip_of(index, message));
    }

    /// Adds what a sentence about a record tells, or needs as its cause.
    pub(crate) fn add_told(&mut self, trace: &Trace, index: &DiagramIndex, id: RecordId) {
        let record = trace.record(id);
        self.round_trips
            .extend(index.hints.summary.plumbing.by_request.get(&id));
        if let Some(message) = record.message_id()
            && record.kind != RecordKind::Link
        {
            self.add_message(index, message);
        }
        if let Some(message) = trigger_of(trace, id).map(|id| trace.record(id).message) {
            let table = &index.hints.summary;
            self.retries.extend(table.retries.first_of(message));
            if !table.plumbing.returns(trace, message) {
                self.add_round_trip(index, message);
            }
        }
    }

    /// All messages of the round trips that stay.
    pub(crate) fn plumbing(&self, index: &DiagramIndex) -> Vec<MessageId> {
        let firsts = self.round_trips.iter();
        let trips = firsts.filter_map(|&first| index.hints.summary.plumbing.trip_of(first));
        Vec::from_iter(trips.flat_map(|trip| &trip.messages).copied())
    }

    /// Whether a message is part of a round trip or a retry that stays.
    pub(crate) fn contains(&self, index: &DiagramIndex, message: MessageId) -> bool {
        let table = &index.hints.summary;
        let is_in = |first: Option<MessageId>, all: &BTreeSet<MessageId>| {
            first.is_some_and(|first| all.contains(&first))
        };
        is_in(table.plumbing.first_of(message), &self.round_trips)
            || is_in(table.retries.first_of(message), &self.retries)
    }

    pub(crate) fn extend(&mut self, other: &Unfolded) {
        self.round_trips.extend(&other.round_trips);
        self.retries.extend(&other.retries);
    }

    /// If a message is folded, what the legend calls it. `is_grouped` says whether a process shares
    /// its lane.
    pub(crate) fn fold_of(
        &self,
        index: &DiagramIndex,
        message: MessageId,
        is_grouped: &dyn Fn(NodeId) -> bool,
    ) -> Option<&'static str> {
        let table = &index.hints.summary;
        let retry = table.retries.futile(message);
        if retry.is_some_and(|first| !self.retries.contains(&first)) {
            return Some(RETRIES);
        }

        let trip = table.plumbing.trip_of(message)?;
        let stays = trip.stays
            || self
                .round_trips
                .contains(&table.plumbing.first_of(message)?);
        let returns_to_lane = !trip.is_redirect || is_grouped(trip.home);
        (returns_to_lane && !stays).then_some(trip.name)
    }
}

/// If a lab has marked a message as plumbing, the first message of its round trip.
pub fn round_trip_of(index: &DiagramIndex, message: MessageId) -> Option<MessageId> {
    index.hints.summary.plumbing.first_of(message)
}
