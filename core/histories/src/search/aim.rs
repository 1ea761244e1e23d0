//! Prunes the search using the next unplaced read, in order of return.
//!
//! A wrong order of appends normally fails only at the next read, after many permutations have been tried. But that
//! read's result is known, so a state that cannot lead to it can be dropped at once.
//!
//! Pruning can hide the longest valid prefix, which a failure report needs. That prefix may extend to the furthest read
//! that caused pruning, so the search runs again and prunes only with earlier reads.

use crate::operation::{Call, Operation};

/// Maximum number of calls and returns to look ahead. If the read is further away, the state is kept.
pub(super) const NODES_MAX: usize = 512;

pub(super) struct Aim {
    /// Completed reads in order of return: operation index and position of the return.
    reads: Vec<(usize, usize)>,
    /// Each operation's index in `reads`, if it has one.
    ranks: Vec<Option<u32>>,
    /// All reads before this one are placed.
    first: usize,
    /// Only reads before this index are used for pruning.
    end: usize,
    /// One past the index of the furthest read that caused pruning; 0 if none did.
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

    /// Keeps `first` valid when an operation is placed or taken back.
    pub(super) fn flip(&mut self, operation: usize) {
        if let Some(rank) = self.ranks.get(operation).copied().flatten() {
            self.first = self.first.min(rank as usize);
        }
    }

    /// The next unplaced read other than `chosen`.
    pub(super) fn next(&mut self, chosen: usize, is_placed: impl Fn(usize) -> bool) -> Option<usize> {
        while self.first < self.end && is_placed(self.reads[self.first].0) {
            self.first += 1;
        }
        let mut reads = self.reads[self.first..self.end].iter().map(|(read, _)| *read);
        reads.find(|read| *read != chosen && !is_placed(*read))
    }

    /// Records that a state was pruned because of this read.
    pub(super) fn give_up(&mut self, read: usize) {
        self.given_up = self.given_up.max(self.ranks[read].map_or(0, |rank| rank as usize + 1));
    }

    /// The return position of the read that no order can satisfy, once known.
    pub(super) fn furthest(&self) -> Option<usize> {
        self.reads.get(self.end).map(|(_, place)| *place)
    }

    /// Whether a failed search that got to position `reached` must rerun to find the longest prefix. Also limits
    /// pruning for that rerun.
    pub(super) fn is_to_be_told(&mut self, reached: usize) -> bool {
        let Some(furthest) = self.given_up.checked_sub(1) else { return false };
        (self.end, self.given_up, self.first) = (furthest, 0, 0);
        self.reads[furthest].1 >= reached
    }
}
