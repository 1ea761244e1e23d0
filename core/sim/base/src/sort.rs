//! A stable sort that is compiled once, and ordered collections that need none.
//!
//! The standard sorts are compiled again for each closure and type, at up to 3 kB of the page's
//! first download each. Use those for plain numbers, and where speed matters. `collect` sorts too, if
//! it makes a set or a map.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// Like `collect`, but inserts the items one by one.
pub fn set_of<T: Ord>(items: impl IntoIterator<Item = T>) -> BTreeSet<T> {
    let mut set = BTreeSet::new();
    set.extend(items);
    set
}

/// Like `collect`, but inserts the entries one by one. A later one replaces an earlier one.
pub fn map_of<K: Ord, V>(entries: impl IntoIterator<Item = (K, V)>) -> BTreeMap<K, V> {
    let mut map = BTreeMap::new();
    map.extend(entries);
    map
}

/// Gives the same order as [`slice::sort`].
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, T::cmp);
}

/// Gives the same order as [`slice::sort_by_key`].
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |a, b| key(a).cmp(&key(b)));
}

/// Gives the same order as [`slice::sort_by`].
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let compare = |a: usize, b: usize| compare(&items[a], &items[b]);
    for (a, b) in sorting_swaps(items.len(), &compare) {
        items.swap(a, b);
    }
}

#[inline(never)]
fn sorting_swaps(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    if (1..len).all(|i| compare(i - 1, i).is_le()) {
        return Vec::new();
    }
    let mut sources = Vec::from_iter(0..len);
    sources.sort_by(|&a, &b| compare(a, b));

    // Each cycle of the permutation is followed once. A finished position is its own source.
    let mut swaps = Vec::new();
    for start in 0..len {
        let mut position = start;
        loop {
            let source = std::mem::replace(&mut sources[position], position);
            if source == start {
                break;
            }
            swaps.push((position, source));
            position = source;
        }
    }
    swaps
}
