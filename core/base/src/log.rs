//! An append-only list whose copies share what they have in common.
//!
//! A branch of a run keeps everything up to the fork and costs one pointer for each full block; a snapshot
//! of the world holds positions in such lists and never their content.

use std::collections::BTreeSet;
use std::rc::Rc;

/// Items in a block of a log that belongs to a moment. Whoever copies a log copies its last block and the list of the others, and a snapshot
/// copies many: with 2,048 that took a quarter of the time of a long run. Tests have shorter ones, to come to their ends.
const SHORT: usize = if cfg!(test) { 64 } else { 256 };
/// Items in a block of a log that belongs to a run: only a branch copies it.
const LONG: usize = if cfg!(test) { 64 } else { 2048 };

/// A log that belongs to a run.
pub type RunLog<T> = Log<T, LONG>;

/// An append-only list in shared blocks.
#[derive(Debug)]
pub struct Log<T, const BLOCK: usize = SHORT> {
    full: Vec<Rc<Vec<T>>>,
    tail: Vec<T>,
    /// So many full blocks were let go and are empty.
    gone: usize,
    /// What was in them and is still needed, with its position, in order. A map for each sort of item would be a good part of the program.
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
    /// Number of items.
    #[inline]
    pub fn len(&self) -> usize {
        self.full.len() * BLOCK + self.tail.len()
    }

    /// True when nothing was appended yet.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Appends an item and returns its position.
    // Else a record that was just put together is written, read and written again.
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

    /// The same, where they do not fit into the last block.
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

    /// Items from a position on that stand side by side in memory: at most `len` of them, at least one if
    /// there is one.
    pub fn run(&self, start: usize, len: usize) -> &[T] {
        let (block, offset) = (start / BLOCK, start % BLOCK);
        let items = self.full.get(block).map_or(self.tail.as_slice(), |b| b.as_slice());
        items.get(offset..items.len().min(offset + len)).unwrap_or_default()
    }

    /// The item at a position.
    ///
    /// # Panics
    /// When there is none.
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
        place.map_or_else(|_| panic!("item {position} was let go, and is needed again"), |place| &self.needed[place].1)
    }

    /// The item at a position, if there is one.
    pub fn get(&self, position: usize) -> Option<&T> {
        (position < self.len()).then(|| self.at(position))
    }

    /// The position from which on everything is there.
    pub fn first(&self) -> usize {
        self.gone * BLOCK
    }

    /// Lets go of what stands before a position, as far as that are whole blocks, but for items that are still needed. What was needed at
    /// the last time and is not any more goes, too.
    pub fn discard_before(&mut self, before: usize, needed: &BTreeSet<usize>) {
        let blocks = (before / BLOCK).clamp(self.gone, self.full.len());
        self.needed = needed.range(..blocks * BLOCK).map(|place| (*place, self.at(*place).clone())).collect();
        self.full[self.gone..blocks].fill(Rc::default());
        self.gone = blocks;
    }

    /// Forgets everything from a position on. Blocks that a copy still uses stay as they are.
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

    /// All items from a position on, without those that were let go.
    pub fn iter_from(&self, start: usize) -> impl Iterator<Item = &T> {
        (start.max(self.first())..self.len()).map(move |i| self.at(i))
    }

    /// First position whose item does not satisfy the predicate, which must hold for a prefix only, and for what was let go.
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
