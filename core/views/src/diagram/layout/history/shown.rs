//! What of a long history is worth a picture.

use lightcone_histories::{History, Judgement, Verdict};

/// Operations that are shown behind the one that breaks an order.
const BEHIND: usize = 6;

/// The judgements with at most so many operations, and how many are left out: all where there are not more; else the part that says
/// most against the history, and in it what led to the break.
pub fn shown_of_history(history: &History, judgements: &[Judgement], most: usize) -> (Vec<Judgement>, usize) {
    let all: usize = judgements.iter().map(|judgement| judgement.operations.len()).sum();
    let Some(worst) = judgements.first().filter(|_| all > most) else { return (judgements.to_vec(), 0) };
    let mut worst = worst.clone();
    let broken = worst.breaks.iter().filter_map(|n| history.operations[*n].returned).map(|mark| mark.place).max();
    let end = match broken.filter(|_| worst.verdict == Verdict::No) {
        Some(place) => worst.operations.partition_point(|n| history.operations[*n].invoked.place < place) + BEHIND,
        None => most,
    };
    worst.operations.truncate(end);
    let first = worst.operations.len().saturating_sub(most);
    // What breaks it is there, however long ago it was asked for.
    let kept = worst.operations.drain(..first).filter(|n| worst.breaks.contains(n) || worst.against.contains(n));
    let mut operations: Vec<usize> = kept.collect();
    operations.append(&mut worst.operations);
    let left_out = all - operations.len();
    worst.operations = operations;
    (vec![worst], left_out)
}
