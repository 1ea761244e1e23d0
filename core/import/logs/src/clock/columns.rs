//! Works out which position of a list clock such as `[1,2,0]` belongs to which host.

use std::collections::{BTreeMap, BTreeSet};

/// An event whose clock is a list without host names.
#[derive(Clone, Copy)]
pub(crate) struct ListClockEvent<'a> {
    pub(crate) host: &'a str,
    pub(crate) counters: &'a [u64],
}

impl<'a> ListClockEvent<'a> {
    pub(crate) fn own_counter(self, columns: &BTreeMap<&str, usize>) -> Option<(&'a str, u64)> {
        let column = *columns.get(self.host)?;
        Some((self.host, *self.counters.get(column)?))
    }
}

/// Measures how well the hosts' own counters tick: 2 points for each step of one, and 1 point for
/// each larger step.
pub(crate) fn tick_score<'a>(own_counters: impl Iterator<Item = (&'a str, u64)>) -> usize {
    let mut last = BTreeMap::new();
    let points = |(host, own): (&'a str, u64)| match own
        .saturating_sub(last.insert(host, own).unwrap_or(0))
    {
        0 => 0,
        1 => 2,
        _ => 1,
    };
    own_counters.map(points).sum()
}

/// The position of each host that has one, and the [`tick_score`] of that assignment.
///
/// Causality decides it for a complete and correct log. Names and the order of first events cover
/// excerpts and faulty clocks.
pub(crate) fn assign_columns<'a>(
    events: &[ListClockEvent<'a>],
) -> (BTreeMap<&'a str, usize>, usize) {
    let width = events
        .iter()
        .map(|event| event.counters.len())
        .max()
        .unwrap_or(0);
    let mut seen = BTreeSet::new();
    let by_first_event: Vec<&str> = events
        .iter()
        .map(|event| event.host)
        .filter(|host| seen.insert(*host))
        .collect();
    let mut by_name = by_first_event.clone();
    by_name.sort_by_key(|host| (trailing_number(host), *host));
    let by_number = |first: usize| {
        by_name
            .iter()
            .filter_map(|host| Some((trailing_number(host)?.checked_sub(first)?, *host)))
            .collect()
    };
    let in_order = |hosts: &[&'a str]| hosts.iter().copied().enumerate().collect();
    let candidates: [BTreeMap<usize, &str>; 5] = [
        owners_by_causality(events),
        in_order(&by_first_event),
        in_order(&by_name),
        by_number(0),
        by_number(1),
    ];
    let scored = candidates.into_iter().map(|owners| {
        let columns: BTreeMap<&str, usize> = owners
            .range(..width)
            .map(|(column, host)| (*host, *column))
            .collect();
        let own = events
            .iter()
            .filter_map(|event| event.own_counter(&columns));
        let score = tick_score(own);
        (columns, score)
    });
    scored
        .max_by_key(|(columns, score)| (*score, columns.len()))
        .unwrap_or_default()
}

/// The number at the end of a name such as `P3`.
fn trailing_number(host: &str) -> Option<usize> {
    host[host.trim_end_matches(|c: char| c.is_ascii_digit()).len()..]
        .parse()
        .ok()
}

/// Only its owner increments a position, so the smallest clock with the position's highest value is
/// the owner's.
fn owners_by_causality<'a>(events: &[ListClockEvent<'a>]) -> BTreeMap<usize, &'a str> {
    let mut owners = BTreeMap::new();
    for ListClockEvent { host, counters } in events {
        let sum: u128 = counters.iter().copied().map(u128::from).sum();
        for (column, counter) in counters
            .iter()
            .enumerate()
            .filter(|(_, counter)| **counter > 0)
        {
            let claim = (std::cmp::Reverse(*counter), sum, *host);
            let best = owners.entry(column).or_insert(claim);
            *best = claim.min(*best);
        }
    }
    owners
        .into_iter()
        .map(|(column, (.., host))| (column, host))
        .collect()
}
