//! Checks of queues that need no search.

#[cfg(test)]
mod tests;

use crate::operation::{Call, Operation, Value};
use crate::search::{LongestPrefix, SearchResult};
use std::collections::{BTreeMap, BTreeSet};

/// Checks the linearizability of one FIFO queue in O(n log n), or returns `None` if a value is
/// enqueued twice.
///
/// A search would guess the order of concurrent enqueues and learn of a wrong guess only when they
/// reach the head. This sweep over the calls and returns never guesses: a dequeue takes effect as
/// soon as no remaining value must precede its own, and the order of the dequeues then determines
/// the order of the enqueues.
pub(crate) fn check_fifo(operations: &[&Operation]) -> Option<SearchResult> {
    let mut sweep = FifoSweep {
        operations,
        placed: vec![false; operations.len()],
        ..FifoSweep::default()
    };

    // Index the values, and list the calls and returns in the order of time.
    let mut events = Vec::new();
    for (n, operation) in operations.iter().enumerate() {
        match &operation.call {
            Call::Enqueue(value) => {
                let earlier = sweep.enqueues.insert(value, n);
                if earlier.is_some() {
                    return None;
                }
            }
            Call::Dequeue(Some(value)) => {
                sweep.dequeued.insert(value);
            }
            _ => {}
        }
        events.push(SweepEvent {
            time: operation.invoked.place,
            is_return: false,
            operation: n,
        });
        if let Some(returned) = operation.returned {
            events.push(SweepEvent {
                time: returned.place,
                is_return: true,
                operation: n,
            });
        }
    }
    events.sort_unstable();

    for SweepEvent {
        time: now,
        is_return,
        operation: n,
    } in events
    {
        match &operations[n].call {
            _ if sweep.placed[n] => {}
            Call::Enqueue(value) if is_return => {
                sweep.stored.insert(now, StoredValue { enqueue: n, value });
            }
            // A dequeue returns, although it could not take effect at any point since its call.
            _ if is_return => {
                let head = sweep
                    .stored
                    .values()
                    .next()
                    .map_or("an empty queue".into(), |head| head.value.to_string());
                return Some(SearchResult::NoOrder(LongestPrefix {
                    order: sweep.into_order(),
                    unplaceable: vec![n],
                    allowed_results: vec![head],
                }));
            }
            Call::Dequeue(None) => sweep.unanswered_dequeues.push(n),
            Call::Dequeue(Some(Value::Nil)) => sweep.empty_dequeues.push(n),
            Call::Dequeue(Some(value)) => {
                if let Some(&enqueue) = sweep.enqueues.get(value) {
                    sweep.pending_dequeues.insert(PendingDequeue {
                        enqueue_called: operations[enqueue].invoked.place,
                        enqueue,
                        dequeue: n,
                    });
                }
            }
            _ => {}
        }
        sweep.advance(now);
    }
    Some(SearchResult::Order(sweep.into_order()))
}

/// A call or a return. Sorts by time.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SweepEvent {
    time: usize,
    is_return: bool,
    operation: usize,
}

/// A value in the queue.
#[derive(Clone, Copy)]
struct StoredValue<'a> {
    enqueue: usize,
    value: &'a Value,
}

/// A dequeue that has been called and has not taken effect. Sorts by the time at which its value's
/// enqueue is called.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PendingDequeue {
    enqueue_called: usize,
    enqueue: usize,
    dequeue: usize,
}

#[derive(Default)]
struct FifoSweep<'a> {
    operations: &'a [&'a Operation],
    enqueues: BTreeMap<&'a Value, usize>,
    /// The values that some dequeue in the history returns.
    dequeued: BTreeSet<&'a Value>,
    /// Acknowledged enqueues whose values are still in the queue, by the time of their return.
    stored: BTreeMap<usize, StoredValue<'a>>,
    pending_dequeues: BTreeSet<PendingDequeue>,
    /// Pending dequeues that find the queue empty.
    empty_dequeues: Vec<usize>,
    /// Dequeues that never return. Each may remove one value that nobody else gets.
    unanswered_dequeues: Vec<usize>,
    placed: Vec<bool>,
    /// Linearization points with their operations.
    linearization_points: Vec<(usize, usize)>,
    /// The earliest possible linearization point of the next enqueue.
    earliest_enqueue_point: usize,
}

impl FifoSweep<'_> {
    /// Places every dequeue that can take effect now.
    fn advance(&mut self, now: usize) {
        loop {
            let oldest = self
                .stored
                .first_key_value()
                .map(|(returned, stored)| (*returned, *stored));
            if let Some(&PendingDequeue {
                enqueue_called,
                enqueue,
                dequeue,
            }) = self.pending_dequeues.first()
                && enqueue_called <= oldest.map_or(now, |(returned, _)| returned)
            {
                self.pending_dequeues.pop_first();
                if !self.placed[enqueue] {
                    self.place_pair(enqueue, dequeue, now);
                }
            } else if let Some((_, StoredValue { enqueue, value })) = oldest
                && !self.dequeued.contains(value)
                && let Some(dequeue) = self.unanswered_dequeues.pop()
            {
                self.place_pair(enqueue, dequeue, now);
            } else if oldest.is_none()
                && let Some(dequeue) = self.empty_dequeues.pop()
            {
                self.earliest_enqueue_point = now;
                self.place(dequeue, now);
            } else {
                return;
            }
        }
    }

    fn place_pair(&mut self, enqueue: usize, dequeue: usize, now: usize) {
        let Operation {
            invoked, returned, ..
        } = self.operations[enqueue];
        if let Some(returned) = returned {
            self.stored.remove(&returned.place);
        }
        self.earliest_enqueue_point = self.earliest_enqueue_point.max(invoked.place);
        self.place(enqueue, self.earliest_enqueue_point);
        self.place(dequeue, now);
    }

    fn place(&mut self, operation: usize, point: usize) {
        self.placed[operation] = true;
        self.linearization_points.push((point, operation));
    }

    fn into_order(mut self) -> Vec<usize> {
        self.linearization_points.extend(
            self.stored
                .iter()
                .map(|(returned, stored)| (*returned, stored.enqueue)),
        );
        self.linearization_points.sort_by_key(|(point, _)| *point);
        self.linearization_points
            .into_iter()
            .map(|(_, operation)| operation)
            .collect()
    }
}

/// Checks Jepsen's total queue: every acknowledged enqueue is dequeued, and nothing is dequeued
/// that nobody tried to enqueue.
///
/// Finds the lost enqueues and unexpected dequeues of one queue. If the history is `undrained`, a
/// value counts as lost only if the last dequeue came after it and found the queue empty.
pub(crate) fn check_total(operations: &[&Operation], undrained: bool) -> SearchResult {
    let mut attempted = BTreeSet::new();
    let mut dequeued: BTreeMap<&Value, usize> = BTreeMap::new();
    let mut empty_since = 0;
    for operation in operations {
        match &operation.call {
            Call::Enqueue(value) => {
                attempted.insert(value);
            }
            Call::Dequeue(Some(Value::Nil)) => empty_since = operation.invoked.place,
            Call::Dequeue(Some(value)) => {
                *dequeued.entry(value).or_default() += 1;
                empty_since = 0;
            }
            _ => {}
        }
    }
    let is_violation = |n: &usize| match (&operations[*n].call, operations[*n].returned) {
        (Call::Enqueue(value), Some(acknowledged)) => match dequeued.get_mut(value) {
            Some(remaining) if *remaining > 0 => {
                *remaining -= 1;
                false
            }
            _ => !undrained || acknowledged.place < empty_since,
        },
        (Call::Dequeue(Some(value)), _) => *value != Value::Nil && !attempted.contains(value),
        _ => false,
    };
    let violations: Vec<usize> = (0..operations.len()).filter(is_violation).collect();
    if violations.is_empty() {
        SearchResult::Order(Vec::new())
    } else {
        SearchResult::NoOrder(LongestPrefix {
            unplaceable: violations,
            ..LongestPrefix::default()
        })
    }
}
