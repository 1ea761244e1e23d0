//! Jepsen's `set-full`, which Maelstrom uses for broadcasts and grow-only sets.
//!
//! A value is *known* once it is acknowledged or read. It is *lost* if it was known before the last
//! read began and that read lacks it, and *stable* if all reads from some point on return it. Stale
//! reads, duplicates and values that nobody added are allowed.

use super::{Finding, excerpt, return_line};
use crate::operation::{Call, Operation, Value};
use crate::verdict::Verdict;
use lightcone_base::format::pluralize;
use std::collections::{BTreeMap, BTreeSet};

struct Read<'a> {
    operation: usize,
    invoked: usize,
    returned: usize,
    values: &'a [Value],
    is_final: bool,
}

struct Element {
    /// Its latest add: Jepsen forgets a value's past when it is added again.
    add: usize,
    /// The place of the first return that shows it to exist, and that operation.
    known: Option<(usize, usize)>,
    /// Index of the last read that has it.
    last_present: Option<usize>,
}

impl Element {
    fn learn(&mut self, place: usize, operation: usize) {
        self.known = Some(
            self.known
                .unwrap_or((place, operation))
                .min((place, operation)),
        );
    }
}

/// The reads that returned.
fn completed_reads(operations: &[Operation]) -> Vec<Read<'_>> {
    let mut reads = Vec::new();
    for (n, operation) in operations.iter().enumerate() {
        if let Call::ReadSet { values, is_final } = &operation.call
            && let Some(returned) = operation.returned
        {
            reads.push(Read {
                operation: n,
                invoked: operation.invoked.place,
                returned: returned.place,
                values,
                is_final: *is_final,
            });
        }
    }
    reads
}

pub(super) fn check(operations: &[Operation]) -> Finding {
    let reads = completed_reads(operations);
    let Some(last) = reads.last() else {
        return Finding::new(Verdict::Unknown, "No read returned");
    };
    let elements = track_elements(operations, &reads);

    // A value is lost if the last read lacks it, although it was known before that read began.
    let is_lost = |element: &Element| {
        element.last_present != Some(reads.len() - 1)
            && element.known.is_some_and(|(place, _)| place < last.invoked)
    };
    let mut lost: Vec<_> = elements
        .iter()
        .filter(|(_, element)| is_lost(element))
        .collect();
    lost.sort_by_key(|(_, element)| element.add);
    if let Some((value, element)) = lost.first()
        && let Some((_, witness)) = element.known
    {
        let witness = &operations[witness];
        let is_add = witness.call == operations[element.add].call;
        let verb = if is_add { "acknowledged" } else { "read" };
        let mut evidence = format!(
            "The value {} was {verb} on line {}, but the last read, on line {}, lacks it",
            excerpt(value),
            return_line(witness),
            return_line(&operations[last.operation]),
        );
        if lost.len() > 1 {
            evidence += &format!(
                " and {}",
                pluralize(lost.len() as u64 - 1, "other value", "other values")
            );
        }
        let against = lost.iter().map(|(_, element)| element.add).collect();
        return Finding {
            breaks: vec![last.operation],
            against,
            ..Finding::new(Verdict::No, evidence)
        };
    }

    // Reads that returned before a value's add began say nothing about it.
    let mut latest_returns = vec![0; reads.len() + 1];
    for n in (0..reads.len()).rev() {
        latest_returns[n] = latest_returns[n + 1].max(reads[n].returned);
    }
    let is_stable = |element: &&Element| {
        element
            .last_present
            .is_some_and(|n| latest_returns[n + 1] <= operations[element.add].invoked.place)
    };
    match elements.values().filter(is_stable).count() as u64 {
        0 => Finding::new(
            Verdict::Unknown,
            "No value is lost, but the last read returns none of those that clients sent",
        ),
        stable => {
            let remark = stale_final_read(operations, &reads, &elements).unwrap_or_default();
            Finding::new(
                Verdict::Yes,
                format!(
                    "Of {}, none is lost{remark}",
                    pluralize(stable, "value", "values")
                ),
            )
        }
    }
}

fn track_elements<'a>(
    operations: &'a [Operation],
    reads: &[Read<'_>],
) -> BTreeMap<&'a Value, Element> {
    let adds = || {
        operations
            .iter()
            .enumerate()
            .filter_map(|(n, operation)| match &operation.call {
                Call::Broadcast(value) | Call::AddElement(value) => Some((n, value)),
                _ => None,
            })
    };
    let mut elements = BTreeMap::new();
    elements.extend(adds().map(|(add, value)| {
        (
            value,
            Element {
                add,
                known: None,
                last_present: None,
            },
        )
    }));
    let mut observe = |value: &Value, returned: usize, operation: usize, read: Option<usize>| {
        if let Some(element) = elements
            .get_mut(value)
            .filter(|e| operations[e.add].invoked.place < returned)
        {
            element.learn(returned, operation);
            element.last_present = element.last_present.max(read);
        }
    };
    for (n, value) in adds() {
        operations[n]
            .returned
            .into_iter()
            .for_each(|returned| observe(value, returned.place, n, None));
    }
    for (n, read) in reads.iter().enumerate() {
        read.values
            .iter()
            .for_each(|value| observe(value, read.returned, read.operation, Some(n)));
    }
    elements
}

/// Mentions a node that has not converged. Maelstrom accepts that, unless this node happens to be
/// read last.
fn stale_final_read(
    operations: &[Operation],
    reads: &[Read<'_>],
    elements: &BTreeMap<&Value, Element>,
) -> Option<String> {
    let known: Vec<(&Value, usize)> = elements
        .iter()
        .filter_map(|(value, e)| Some((*value, e.known?.0)))
        .collect();
    reads.iter().filter(|read| read.is_final).find_map(|read| {
        let values: BTreeSet<&Value> = read.values.iter().collect();
        let (missing, _) = known
            .iter()
            .find(|(value, place)| *place < read.invoked && !values.contains(value))?;
        let line = return_line(&operations[read.operation]);
        Some(format!(
            "; the final read on line {line} lacks {}, but only the very last read counts",
            excerpt(missing)
        ))
    })
}
