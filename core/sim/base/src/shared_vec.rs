//! An append-only list whose clones share their common prefix.
//!
//! A branch of a run shares everything up to the fork, at the cost of one pointer per full block.
//! Snapshots store positions in the run's logs instead of their contents.

use std::collections::BTreeSet;
use std::sync::Arc;

/// Block size of logs that are cloned with every snapshot. A clone copies the last block; with
/// 2,048 items that took a quarter of a long run's time.
const SMALL_BLOCK_LEN: usize = 256;
/// Block size of logs that are cloned only when a run branches.
const LARGE_BLOCK_LEN: usize = 2048;

/// A log with large blocks, for data that is not part of snapshots.
pub type LargeSharedVec<T> = SharedVec<T, LARGE_BLOCK_LEN>;

/// An append-only list in shared blocks.
#[derive(Clone, Debug)]
pub struct SharedVec<T, const BLOCK: usize = SMALL_BLOCK_LEN> {
    full_blocks: Vec<Arc<Vec<T>>>,
    tail: Vec<T>,
    /// Number of leading blocks that were discarded and are now empty.
    discarded_blocks: usize,
    /// Items kept from discarded blocks, sorted by position. A map per item type would bloat the
    /// binary.
    retained: Vec<(usize, T)>,
}

impl<T, const BLOCK: usize> Default for SharedVec<T, BLOCK> {
    fn default() -> Self {
        SharedVec {
            full_blocks: Vec::new(),
            tail: Vec::new(),
            discarded_blocks: 0,
            retained: Vec::new(),
        }
    }
}

impl<T: Clone, const BLOCK: usize> SharedVec<T, BLOCK> {
    #[inline]
    pub fn len(&self) -> usize {
        self.full_blocks.len() * BLOCK + self.tail.len()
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
        self.full_blocks.push(Arc::new(block));
    }

    /// Appends several items.
    #[inline]
    pub fn extend(&mut self, items: &[T]) {
        if self.tail.len() + items.len() <= BLOCK {
            self.tail.extend(items.iter().cloned());
        } else {
            self.extend_across_blocks(items);
        }
    }

    /// Slow path of `extend`, for items that do not fit into the last block.
    fn extend_across_blocks(&mut self, mut items: &[T]) {
        while !items.is_empty() {
            if self.tail.len() == BLOCK {
                self.close_block();
            }
            let (fitting, rest) = items.split_at(items.len().min(BLOCK - self.tail.len()));
            self.tail.extend_from_slice(fitting);
            items = rest;
        }
    }

    /// Up to `len` items from `start`, stopping at the end of the block.
    pub fn slice_in_block(&self, start: usize, len: usize) -> &[T] {
        let block = start / BLOCK;
        let offset = start % BLOCK;
        let items = self
            .full_blocks
            .get(block)
            .map_or(self.tail.as_slice(), |b| b.as_slice());
        items
            .get(offset..items.len().min(offset + len))
            .unwrap_or_default()
    }

    /// The item at `position`. Panics if it is out of bounds or was discarded.
    #[inline]
    pub fn at(&self, position: usize) -> &T {
        let block = position / BLOCK;
        if block < self.full_blocks.len() {
            self.full_blocks[block]
                .get(position % BLOCK)
                .unwrap_or_else(|| self.retained_item(position))
        } else {
            &self.tail[position - self.full_blocks.len() * BLOCK]
        }
    }

    #[cold]
    fn retained_item(&self, position: usize) -> &T {
        let index = self
            .retained
            .binary_search_by_key(&position, |(position, _)| *position);
        index.map_or_else(
            |_| panic!("item {position} is needed but was discarded"),
            |index| &self.retained[index].1,
        )
    }

    pub fn get(&self, position: usize) -> Option<&T> {
        (position < self.len()).then(|| self.at(position))
    }

    /// The first position after the discarded blocks.
    pub fn first_position(&self) -> usize {
        self.discarded_blocks * BLOCK
    }

    /// Discards the full blocks before `before`, except for the items in `retain`. Items kept by an
    /// earlier call are dropped unless they are listed again.
    pub fn discard_before(&mut self, before: usize, retain: &BTreeSet<usize>) {
        let blocks = (before / BLOCK).clamp(self.discarded_blocks, self.full_blocks.len());
        self.retained = retain
            .range(..blocks * BLOCK)
            .map(|position| (*position, self.at(*position).clone()))
            .collect();
        self.full_blocks[self.discarded_blocks..blocks].fill(Arc::default());
        self.discarded_blocks = blocks;
    }

    /// Keeps the first `len` items. Clones are not affected.
    pub fn truncate(&mut self, len: usize) {
        if len >= self.len() {
            return;
        }
        let block = len / BLOCK;
        if block < self.full_blocks.len() {
            self.tail = self.full_blocks[block][..len % BLOCK].to_vec();
            self.full_blocks.truncate(block);
        } else {
            self.tail.truncate(len % BLOCK);
        }
    }

    /// Iterates from `start`, skipping discarded blocks.
    pub fn iter_from(&self, start: usize) -> impl DoubleEndedIterator<Item = &T> {
        (start.max(self.first_position())..self.len()).map(move |i| self.at(i))
    }

    /// Like [`slice::partition_point`]. The predicate is assumed to hold for discarded items.
    pub fn partition_point(&self, predicate: impl Fn(&T) -> bool) -> usize {
        let mut low = self.first_position();
        let mut high = self.len();
        while low < high {
            let middle = low + (high - low) / 2;
            if predicate(self.at(middle)) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        low
    }
}
