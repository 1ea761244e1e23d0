//! Finds where two executions diverge.

use crate::Execution;
use std::collections::{BTreeMap, BTreeSet};

impl Execution {
    /// The indices of the first differing event in both executions, with `None` for a side that
    /// lacks it.
    ///
    /// Each host's events are compared in order, by text and clock. The difference with the lowest
    /// logical step wins.
    pub fn first_difference(&self, other: &Execution) -> Option<[Option<u32>; 2]> {
        let left = Side::new(self);
        let right = Side::new(other);
        let hosts = BTreeSet::from_iter(self.hosts.iter().chain(&other.hosts));
        let earliest = hosts
            .into_iter()
            .filter_map(|host| difference_at(host, &left, &right))
            .min_by_key(|difference| difference.step)?;
        Some(earliest.events)
    }
}

/// One of the two executions.
struct Side<'a> {
    execution: &'a Execution,
    events_by_host: BTreeMap<&'a str, Vec<u32>>,
    /// The logical step of each event.
    steps: Vec<u32>,
}

impl<'a> Side<'a> {
    fn new(execution: &'a Execution) -> Side<'a> {
        let hosts = execution.hosts.iter().map(String::as_str);
        let placements = execution.placements();
        Side {
            execution,
            events_by_host: hosts.zip(execution.by_host()).collect(),
            steps: placements.iter().map(|placement| placement.step).collect(),
        }
    }

    /// Empty if only the other side has this host.
    fn events_of(&self, host: &str) -> &[u32] {
        self.events_by_host.get(host).map_or(&[], Vec::as_slice)
    }

    /// An event's text and clock. The clock is keyed by name, because each side numbers its hosts
    /// in its own way.
    fn content_of(&self, event: u32) -> (&'a str, BTreeMap<&'a str, u64>) {
        let event = &self.execution.events[event as usize];
        let mut clock = BTreeMap::new();
        for (host, entry) in event.clock.iter() {
            clock.insert(self.execution.hosts[host as usize].as_str(), entry);
        }
        (&event.text, clock)
    }
}

/// The first events of one host that differ.
struct Difference {
    events: [Option<u32>; 2],
    /// The lower of their logical steps.
    step: u32,
}

/// `None` if the host has the same events on both sides.
fn difference_at(host: &str, left: &Side<'_>, right: &Side<'_>) -> Option<Difference> {
    let left_events = left.events_of(host);
    let right_events = right.events_of(host);
    let equal_count = std::iter::zip(left_events, right_events)
        .take_while(|&(&a, &b)| left.content_of(a) == right.content_of(b))
        .count();

    let left_event = left_events.get(equal_count).copied();
    let right_event = right_events.get(equal_count).copied();
    let left_step = left_event.map(|event| left.steps[event as usize]);
    let right_step = right_event.map(|event| right.steps[event as usize]);
    Some(Difference {
        events: [left_event, right_event],
        step: left_step.into_iter().chain(right_step).min()?,
    })
}
