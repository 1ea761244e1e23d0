//! An append-only list whose clones share their common prefix.
//!
//! A branch of a run shares everything up to the fork, at the cost of one pointer per full block. Snapshots store
//! positions in the run's logs instead of their contents.

use std::collections::BTreeSet;
use std::rc::Rc;

/// Block size of logs that are cloned with every snapshot. A clone copies the last block; with 2,048 items that took a
/// quarter of a long run's time. Tests use smaller blocks to exercise the boundaries.
const SHORT: usize = if cfg!(test) { 64 } else { 256 };
/// Block size of logs that are cloned only when a run branches.
const LONG: usize = if cfg!(test) { 64 } else { 2048 };

/// A log with large blocks, for data that is not part of snapshots.
pub type RunLog<T> = Log<T, LONG>;

/// An append-only list in shared blocks.
#[derive(Debug)]
pub struct Log<T, const BLOCK: usize = SHORT> {
    full: Vec<Rc<Vec<T>>>,
    tail: Vec<T>,
    /// Number of leading blocks that were discarded and are now empty.
    gone: usize,
    /// Items kept from discarded blocks, sorted by position. A map per item type would bloat the binary.
    needed: Vec<(usize, T)>,
}

impl<T, const BLOCK: usize> Default for Log<T, BLOCK> {
    fn default() -> Self {
        Log { full: Vec::new(), tail: Vec::new(), gone: 0, needed: Vec::new() }
    }
}

impl<T: Clone, const BLOCK: usize> Clone for Log<T, BLOCK> {
    fn clone(&self) -> Self {
        Log { full: self.full.clone(), tail: self.tail.clone(), gone: self.gone, needed: self.needed.clone() }
    }
}

impl<T: Clone, const BLOCK: usize> Log<T, BLOCK> {
    #[inline]
    pub fn len(&self) -> usize {
        self.full.len() * BLOCK + self.tail.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Appends an item and returns its position.
    // Inlining avoids an extra copy of a freshly built record.
    #[inline(always)]
    pub fn push(&mut self, item: T) -> usize {
        if self.tail.len() == BLOCK {
            self.close_block();
        }
        self.tail.push(item);
        self.len() - 1
    }

    #[cold]
    fn close_block(&mut self) {
        let block = std::mem::replace(&mut self.tail, Vec::with_capacity(BLOCK));
        self.full.push(Rc::new(block));
    }

    /// Appends several items.
    #[inline]
    pub fn extend(&mut self, items: &[T]) {
        if self.tail.len() + items.len() <= BLOCK {
            self.tail.extend(items.iter().cloned());
        } else {
            self.extend_beyond(items);
        }
    }

    /// Slow path of `extend`, for items that do not fit into the last block.
    fn extend_beyond(&mut self, mut items: &[T]) {
        while !items.is_empty() {
            if self.tail.len() == BLOCK {
                self.close_block();
            }
            let (now, later) = items.split_at(items.len().min(BLOCK - self.tail.len()));
            self.tail.extend_from_slice(now);
            items = later;
        }
    }

    /// Up to `len` items from `start`, stopping at the end of the block.
    pub fn run(&self, start: usize, len: usize) -> &[T] {
        let (block, offset) = (start / BLOCK, start % BLOCK);
        let items = self.full.get(block).map_or(self.tail.as_slice(), |b| b.as_slice());
        items.get(offset..items.len().min(offset + len)).unwrap_or_default()
    }

    /// The item at `position`. Panics if it is out of bounds or was discarded.
    #[inline]
    pub fn at(&self, position: usize) -> &T {
        let block = position / BLOCK;
        if block < self.full.len() {
            self.full[block].get(position % BLOCK).unwrap_or_else(|| self.needed(position))
        } else {
            &self.tail[position - self.full.len() * BLOCK]
        }
    }

    #[cold]
    fn needed(&self, position: usize) -> &T {
        let place = self.needed.binary_search_by_key(&position, |(position, _)| *position);
        place.map_or_else(|_| panic!("item {position} is needed but was discarded"), |place| &self.needed[place].1)
    }

    pub fn get(&self, position: usize) -> Option<&T> {
        (position < self.len()).then(|| self.at(position))
    }

    /// The first position after the discarded blocks.
    pub fn first(&self) -> usize {
        self.gone * BLOCK
    }

    /// Discards the full blocks before `before`, except for the items in `needed`. Items kept by an earlier call are
    /// dropped unless they are listed again.
    pub fn discard_before(&mut self, before: usize, needed: &BTreeSet<usize>) {
        let blocks = (before / BLOCK).clamp(self.gone, self.full.len());
        self.needed = needed.range(..blocks * BLOCK).map(|place| (*place, self.at(*place).clone())).collect();
        self.full[self.gone..blocks].fill(Rc::default());
        self.gone = blocks;
    }

    /// Keeps the first `len` items. Clones are not affected.
    pub fn truncate(&mut self, len: usize) {
        if len >= self.len() {
            return;
        }
        let block = len / BLOCK;
        if block < self.full.len() {
            self.tail = self.full[block][..len % BLOCK].to_vec();
            self.full.truncate(block);
        } else {
            self.tail.truncate(len % BLOCK);
        }
    }

    /// Iterates from `start`, skipping discarded blocks.
    pub fn iter_from(&self, start: usize) -> impl Iterator<Item = &T> {
        (start.max(self.first())..self.len()).map(move |i| self.at(i))
    }

    /// Like [`slice::partition_point`]. The predicate is assumed to hold for discarded items.
    pub fn partition_point(&self, holds: impl Fn(&T) -> bool) -> usize {
        let (mut low, mut high) = (self.first(), self.len());
        while low < high {
            let middle = low + (high - low) / 2;
            if holds(self.at(middle)) { low = middle + 1 } else { high = middle }
        }
        low
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_keeps_its_items_when_the_original_is_cut_and_goes_on() {
        let mut a: Log<u32> = Log::default();
        for i in 0..5000u32 {
            assert_eq!(a.push(i), i as usize);
        }
        let b = a.clone();
        a.truncate(3000);
        a.push(7);
        assert_eq!((a.len(), *a.at(2999), *a.at(3000), a.get(3001)), (3001, 2999, 7, None));
        assert_eq!((b.len(), *b.at(3000), *b.at(4999)), (5000, 3000, 4999));
        assert_eq!(b.partition_point(|&x| x < 4321), 4321);
        a.truncate(4096);
        a.truncate(2048);
        assert_eq!((a.len(), *a.at(2047)), (2048, 2047));
        a.push(1);
        assert_eq!(*a.at(2048), 1);
    }

    #[test]
    fn items_appended_together_are_found_alone_and_in_runs() {
        let mut log: Log<u32> = Log::default();
        for i in 0..1000u32 {
            log.extend(&[i, i + 1, i + 2, i + 3, i + 4]);
        }
        assert_eq!((log.len(), *log.at(2045), *log.at(2051)), (5000, 409, 411));
        assert_eq!(log.run(10, 3), [2, 3, 4]);
        let end = 32 * SHORT;
        assert_eq!(
            log.run(end - 3, 5),
            [*log.at(end - 3), *log.at(end - 2), *log.at(end - 1)],
            "a run ends with its block"
        );
        assert_eq!(log.run(end, 2), [*log.at(end), *log.at(end + 1)]);
        assert_eq!(log.run(4998, 9), [1002, 1003]);
        assert!(log.run(5000, 1).is_empty() && log.run(99_999, 1).is_empty());
    }

    #[test]
    fn what_is_let_go_leaves_what_is_needed_and_every_position() {
        let mut log: Log<u32> = Log::default();
        log.extend(&(0..1000).collect::<Vec<u32>>());
        let whole = log.clone();
        log.discard_before(700, &BTreeSet::from([3, 400, 699, 900]));
        let first = 700 / SHORT * SHORT;
        assert_eq!((log.first(), log.len(), *log.at(3), *log.at(400), *log.at(699)), (first, 1000, 3, 400, 699));
        assert!(log.iter_from(0).copied().eq(first as u32..1000));
        assert_eq!((log.partition_point(|&i| i < 800), log.partition_point(|&i| i < 5)), (800, first));
        log.push(1000);
        log.discard_before(SHORT, &BTreeSet::from([400]));
        assert_eq!((log.first(), *log.at(400), log.needed.len()), (first, 400, 1), "what went does not come back");
        assert_eq!((whole.first(), *whole.at(5)), (0, 5), "a copy keeps its own");
    }
}
