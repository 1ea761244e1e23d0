//! A stable sort that is compiled once.
//!
//! The standard sorts are compiled again for each closure and type, at about 1.4 kB of the page's
//! first download each. Use those for plain numbers, and where speed matters.

use std::cmp::Ordering;

/// Gives the same order as [`slice::sort_by_key`].
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    let compare = |a: usize, b: usize| key(&items[a]).cmp(&key(&items[b]));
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
