//! Chooses the part of a long history to draw.

use lightcone_consistency::{CheckResult, History, Verdict};

/// Number of operations shown after the violation.
const OPERATIONS_AFTER_VIOLATION: usize = 6;

/// Trims the judgements to about `max_operations` operations, and also returns the number omitted.
/// A longer history is reduced to its worst part, around the violation.
pub fn trim_judgements(
    history: &History,
    judgements: &[CheckResult],
    max_operations: usize,
) -> (Vec<CheckResult>, usize) {
    let all: usize = judgements
        .iter()
        .map(|judgement| judgement.operations.len())
        .sum();
    let Some(worst) = judgements.first() else {
        return (judgements.to_vec(), 0);
    };
    if all <= max_operations {
        return (judgements.to_vec(), 0);
    }

    // End shortly after the violation, if there is one.
    let mut worst = worst.clone();
    let broken = worst
        .breaks
        .iter()
        .filter_map(|n| history.operations[*n].returned)
        .map(|mark| mark.place)
        .max();
    let end = match broken {
        Some(place) if worst.verdict == Verdict::No => {
            worst
                .operations
                .partition_point(|n| history.operations[*n].invoked.place < place)
                + OPERATIONS_AFTER_VIOLATION
        }
        _ => max_operations,
    };
    worst.operations.truncate(end);

    let first = worst.operations.len().saturating_sub(max_operations);
    // Always keep the operations involved in the violation, however old.
    let kept = worst
        .operations
        .drain(..first)
        .filter(|n| worst.breaks.contains(n) || worst.against.contains(n));
    let mut operations: Vec<usize> = kept.collect();
    operations.append(&mut worst.operations);
    let omitted = all - operations.len();
    worst.operations = operations;
    (vec![worst], omitted)
}
