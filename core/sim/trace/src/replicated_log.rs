//! Chooses which indices a table of replicated logs shows, if it has no room for all.
//!
//! A *column* is one index, or a *gap* that stands for several. Two logs *part* at the first index
//! at which their entries conflict, or else after the end of the shorter one.

use std::ops::Range;

/// What a gap shows in its heading, and for a log that has entries there.
pub const GAP_SIGN: &str = "…";

/// A log whose indices start at 1. Equal neighbours are stored once, so a long one stays small.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompactLog<T> {
    last_index: usize,
    stretches: Vec<(Range<usize>, T)>,
}

impl<T: PartialEq> CompactLog<T> {
    /// `entries` are the latest ones, up to `last_index`. A snapshot may have replaced the others.
    pub fn new(last_index: usize, entries: impl DoubleEndedIterator<Item = T>) -> Self {
        let mut stretches: Vec<(Range<usize>, T)> = Vec::new();
        for (index, entry) in (1..=last_index).rev().zip(entries.rev()) {
            match stretches.last_mut() {
                Some((indices, later)) if *later == entry => indices.start = index,
                _ => stretches.push((index..index + 1, entry)),
            }
        }
        stretches.reverse();
        CompactLog {
            last_index,
            stretches,
        }
    }

    pub fn last_index(&self) -> usize {
        self.last_index
    }

    pub fn get(&self, index: usize) -> Option<&T> {
        let position = self.stretches.partition_point(|(at, _)| at.end <= index);
        let (indices, entry) = self.stretches.get(position)?;
        indices.contains(&index).then_some(entry)
    }

    /// The index of the last entry that satisfies a condition.
    pub fn last_index_where(&self, is_wanted: impl Fn(&T) -> bool) -> Option<usize> {
        let (indices, _) = self.stretches.iter().rfind(|(_, entry)| is_wanted(entry))?;
        Some(indices.end - 1)
    }

    pub fn map<U>(&self, convert: impl Fn(&T) -> U) -> CompactLog<U> {
        let stretches = self.stretches.iter();
        CompactLog {
            last_index: self.last_index,
            stretches: Vec::from_iter(stretches.map(|(at, entry)| (at.clone(), convert(entry)))),
        }
    }

    pub fn entries_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.stretches.iter_mut().map(|(_, entry)| entry)
    }

    fn first_conflict(&self, other: &CompactLog<T>) -> Option<usize> {
        let stretches = self.stretches.iter().chain(&other.stretches);
        let conflicts = |&index: &usize| {
            let entries = self.get(index).zip(other.get(index));
            entries.is_some_and(|(own, others)| own != others)
        };
        stretches.map(|(at, _)| at.start).filter(conflicts).min()
    }

    /// The first index of the equal entries at the end, if another entry precedes them.
    fn latest_change(&self) -> Option<usize> {
        let (_, last) = self.stretches.last()?;
        Some(self.last_index_where(|entry| entry != last)? + 1)
    }
}

/// At most `count` columns. They show where the logs part and end, and then the latest entries.
pub fn choose_columns<T: PartialEq>(logs: &[CompactLog<T>], count: usize) -> Vec<Range<usize>> {
    let Some(longest) = logs.iter().max_by_key(|log| log.last_index) else {
        return Vec::new();
    };
    let end = longest.last_index.max(count);
    let pairs = (0..logs.len()).flat_map(|i| logs[..i].iter().map(move |other| (&logs[i], other)));
    let conflicts = pairs.filter_map(|(log, other)| log.first_conflict(other));
    let with_previous = |index: usize| [index, index - 1];

    // The most important index comes first.
    let mut wanted = vec![end];
    wanted.extend(conflicts.flat_map(with_previous));
    wanted.extend(logs.iter().map(|log| log.last_index));
    wanted.extend(logs.iter().map(|log| log.last_index + 1));
    // A repair ends the conflict, but its place should stay in view.
    wanted.extend(longest.latest_change().into_iter().flat_map(with_previous));
    wanted.extend((1..=end).rev().take(count));

    let lengths = logs.iter().map(|log| log.last_index);
    let shortest = lengths.filter(|&length| length > 0).min().unwrap_or(end);
    let mut shown = Vec::new();
    for index in wanted.into_iter().filter(|index| (1..=end).contains(index)) {
        if let Err(position) = shown.binary_search(&index) {
            shown.insert(position, index);
            if columns_for(&shown, shortest).len() > count {
                shown.remove(position);
            }
        }
    }
    columns_for(&shown, shortest)
}

/// The indices, with gaps between them. A gap comes first too if the `shortest` log would otherwise
/// look empty.
fn columns_for(indices: &[usize], shortest: usize) -> Vec<Range<usize>> {
    let mut columns = Vec::new();
    let reached = indices.first().filter(|&&first| first <= shortest);
    let mut next = reached.copied().unwrap_or(1);
    for &index in indices {
        columns.extend((next < index).then_some(next..index));
        columns.push(index..index + 1);
        next = index + 1;
    }
    columns
}

/// The index of a column, or the sign of a gap.
pub fn column_heading(column: &Range<usize>) -> String {
    match column.len() {
        1 => column.start.to_string(),
        _ => GAP_SIGN.into(),
    }
}
