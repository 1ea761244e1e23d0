//! Sets of numbers with few gaps.

use std::collections::BTreeSet;

/// A set of positive integers.
#[derive(Clone, Debug, Default)]
pub struct Numbers {
    /// The set contains all of `1..=all_to`.
    all_to: u64,
    above: BTreeSet<u64>,
}

impl Numbers {
    pub fn has(&self, number: u64) -> bool {
        number <= self.all_to || self.above.contains(&number)
    }

    /// Adds a number. Returns false if it was already there.
    pub fn insert(&mut self, number: u64) -> bool {
        if number <= self.all_to || !self.above.insert(number) {
            return false;
        }
        while self.above.remove(&(self.all_to + 1)) {
            self.all_to += 1;
        }
        true
    }
}
