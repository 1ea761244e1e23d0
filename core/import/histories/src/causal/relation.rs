//! A precedence relation that maintains its transitive closure.

/// A transitive relation over 0 to n − 1, a bit for each pair.
#[derive(Clone)]
pub(super) struct TransitiveRelation {
    /// A bit set of predecessors for each element.
    predecessor_bits: Vec<Vec<u64>>,
}

impl TransitiveRelation {
    pub(super) fn new(n: usize) -> TransitiveRelation {
        let width = n.div_ceil(64);
        TransitiveRelation {
            predecessor_bits: vec![vec![0; width]; n],
        }
    }

    /// Whether `a` must come before `b`.
    pub(super) fn precedes(&self, a: usize, b: usize) -> bool {
        self.predecessor_bits[b][a / 64] & (1 << (a % 64)) != 0
    }

    /// Adds `a` before `b`, and all pairs that follow by transitivity.
    pub(super) fn add(&mut self, a: usize, b: usize) {
        if self.precedes(a, b) {
            return;
        }
        let mut added = self.predecessor_bits[a].clone();
        added[a / 64] |= 1 << (a % 64);
        for n in 0..self.predecessor_bits.len() {
            if n == b || self.precedes(b, n) {
                self.predecessor_bits[n]
                    .iter_mut()
                    .zip(&added)
                    .for_each(|(own, more)| *own |= more);
            }
        }
    }

    /// All predecessors of `n`.
    pub(super) fn predecessors(&self, n: usize) -> Vec<usize> {
        (0..self.predecessor_bits.len())
            .filter(|&other| self.precedes(other, n))
            .collect()
    }
}
