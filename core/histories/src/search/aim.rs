//! What a search aims at: the next read, in the order of the returns, that is not placed.
//!
//! Whoever places appends in a wrong order learns of it only at the next read, and by then there are many wrong orders. But that read
//! has found what it has found: a state from which nothing leads there is of no use, and can be left at once.
//!
//! So a search for an order ends sooner, and so does one that finds none. But then it has not seen how far one comes, which people want to know:
//! up to the furthest read that was given up. Then it begins again and aims only at reads before that one.

use crate::operation::{Call, Operation};

/// So many calls and returns are looked at for a write that saves a state; behind them there may be one.
pub(super) const NODES_MAX: usize = 512;

pub(super) struct Aim {
    /// Reads that have returned, in the order of their returns, each with the place of its return.
    reads: Vec<(usize, usize)>,
    /// For each operation where it stands among the reads, if it does.
    ranks: Vec<Option<u32>>,
    /// All reads before this one are placed.
    first: usize,
    /// Only reads before this one count.
    end: usize,
    /// The furthest read that was given up, and one more.
    given_up: usize,
}

impl Aim {
    pub(super) fn new(operations: &[Operation]) -> Aim {
        let read = |(n, operation): (usize, &Operation)| match operation.call {
            Call::Read(_) => Some((n, operation.returned?.place)),
            _ => None,
        };
        let mut reads: Vec<(usize, usize)> = operations.iter().enumerate().filter_map(read).collect();
        reads.sort_by_key(|(_, place)| *place);
        let mut ranks = vec![None; operations.len()];
        for (rank, (n, _)) in reads.iter().enumerate() {
            ranks[*n] = Some(rank as u32);
        }
        Aim { first: 0, end: reads.len(), given_up: 0, reads, ranks }
    }

    /// An operation is placed, or taken back. What is placed now stands no earlier than the first read that was not.
    pub(super) fn flip(&mut self, operation: usize) {
        if let Some(rank) = self.ranks.get(operation).copied().flatten() {
            self.first = self.first.min(rank as usize);
        }
    }

    /// The next read other than this operation.
    pub(super) fn next(&mut self, chosen: usize, is_placed: impl Fn(usize) -> bool) -> Option<usize> {
        while self.first < self.end && is_placed(self.reads[self.first].0) {
            self.first += 1;
        }
        let mut reads = self.reads[self.first..self.end].iter().map(|(read, _)| *read);
        reads.find(|read| *read != chosen && !is_placed(*read))
    }

    /// A state is left because it cannot lead to this read.
    pub(super) fn give_up(&mut self, read: usize) {
        self.given_up = self.given_up.max(self.ranks[read].map_or(0, |rank| rank as usize + 1));
    }

    /// Where the read returns that nothing leads to, once that is known.
    pub(super) fn furthest(&self) -> Option<usize> {
        self.reads.get(self.end).map(|(_, place)| *place)
    }

    /// Whether a search that has found no order, and has come so far, must begin again to tell how far one comes.
    pub(super) fn is_to_be_told(&mut self, reached: usize) -> bool {
        let Some(furthest) = self.given_up.checked_sub(1) else { return false };
        (self.end, self.given_up, self.first) = (furthest, 0, 0);
        self.reads[furthest].1 >= reached
    }
}
