//! Maelstrom's `g-counter` and `pn-counter`: each final read is the sum of all acknowledged adds
//! and of any of those whose outcome is unknown. Earlier reads may return anything.

use super::{Finding, return_line};
use crate::operation::{Call, Operation};
use crate::verdict::Verdict;
use lightcone_base::format::pluralize;
use std::collections::BTreeMap;

/// Maximum number of ranges to merge. Maelstrom's small deltas need a few dozen, but large ones
/// could need 2ⁿ.
const WORK_MAX: usize = 4_000_000;

pub(super) fn check(operations: &[Operation]) -> Finding {
    // An acknowledged add surely counts. The others may count, and are grouped by their amount.
    let mut certain = 0;
    let mut uncertain = BTreeMap::<i128, i128>::new();
    let mut reads = Vec::new();
    for (n, operation) in operations.iter().enumerate() {
        match (&operation.call, operation.returned) {
            (Call::Add(delta), Some(_)) => certain += i128::from(*delta),
            (Call::Add(delta), None) => *uncertain.entry(i128::from(*delta)).or_default() += 1,
            (
                Call::ReadSum {
                    sum,
                    is_final: true,
                },
                Some(_),
            ) => reads.push((n, i128::from(*sum))),
            _ => {}
        }
    }
    if reads.is_empty() {
        return Finding::new(
            Verdict::Unknown,
            "No final read returned, and earlier reads may have any value",
        );
    }

    let Some(ranges) = possible_sums(certain, &uncertain) else {
        return Finding::new(
            Verdict::Unknown,
            "The adds with unknown outcomes allow too many different sums",
        );
    };
    let is_possible = |sum: i128| {
        let index = ranges.partition_point(|&(_, high)| high < sum);
        ranges.get(index).is_some_and(|&(low, _)| low <= sum)
    };
    let wrong: Vec<(usize, i128)> = reads
        .iter()
        .copied()
        .filter(|(_, sum)| !is_possible(*sum))
        .collect();

    let unknown_count = uncertain.values().sum::<i128>() as u64;
    let unknown = pluralize(
        unknown_count,
        "add with an unknown outcome",
        "adds with unknown outcomes",
    );
    let Some(&(first, sum)) = wrong.first() else {
        let evidence = match unknown_count {
            0 => format!("Every final read returns {certain}, the sum of the acknowledged adds"),
            _ => format!(
                "Every final read is possible: the acknowledged adds sum to {certain}, without \
                 {unknown}"
            ),
        };
        return Finding::new(Verdict::Yes, evidence);
    };

    let line = return_line(&operations[first]);
    let mut evidence = format!(
        "The final read on line {line} returns {sum}, but the acknowledged adds sum to {certain}"
    );
    if unknown_count > 0 {
        evidence += &format!(", and {unknown} cannot explain the difference");
    }
    Finding {
        breaks: wrong.into_iter().map(|(n, _)| n).collect(),
        ..Finding::new(Verdict::No, evidence)
    }
}

/// The sums of `certain` and any of the uncertain deltas, which come with their counts, as sorted
/// inclusive ranges.
fn possible_sums(certain: i128, uncertain: &BTreeMap<i128, i128>) -> Option<Vec<(i128, i128)>> {
    let mut ranges = vec![(certain, certain)];
    let mut work = 0;
    for (delta, &count) in uncertain {
        // Batches of 1, 2, 4, … and the rest can form every count.
        let mut done = 0;
        while done < count {
            let batch = (done + 1).min(count - done);
            done += batch;
            work += ranges.len();
            if work > WORK_MAX {
                return None;
            }
            let shifted: Vec<_> = ranges
                .iter()
                .map(|(low, high)| (low + batch * delta, high + batch * delta))
                .collect();
            ranges.extend(shifted);
            ranges.sort();
            ranges.dedup_by(|next, kept| {
                let touches = next.0 <= kept.1 + 1;
                kept.1 = if touches { kept.1.max(next.1) } else { kept.1 };
                touches
            });
        }
    }
    Some(ranges)
}
