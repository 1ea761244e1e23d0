//! The happened-before relation between a log's events.

use crate::{ClockKind, Execution, LogEvent};

/// Maximum number of events to compare pairwise if the clocks are inconsistent. Takes about a
/// second.
pub const PAIRS_EVENTS_MAX: usize = 5_000;

/// Counts of event pairs by causal relation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PairCounts {
    pub happens_before: u64,
    pub concurrent: u64,
    /// Pairs that Lamport clocks or inferred messages leave undecided.
    pub open: u64,
}

/// The causal relation between two events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The first happened before the second.
    Before,
    /// The second happened before the first.
    After,
    Concurrent,
    /// Before or concurrent: Lamport clocks cannot tell which.
    NotAfter,
    /// After or concurrent.
    NotBefore,
    /// The log has no clocks, and no inferred message links them.
    Unknown,
}

fn pair_count<T>(items: &[T]) -> u64 {
    let count = items.len() as u64;
    count * count.saturating_sub(1) / 2
}

impl Execution {
    /// Counts ordered and concurrent pairs of events.
    ///
    /// With consistent clocks, an event's entries give the number of its predecessors at each host.
    /// With inconsistent clocks, all pairs are compared, unless there are more than
    /// [`PAIRS_EVENTS_MAX`] events: then the entries are used anyway.
    pub fn pairs(&self) -> PairCounts {
        let total = pair_count(&self.events);
        let happens_before = if self.clocks == ClockKind::Lamport {
            self.by_host().iter().map(|list| pair_count(list)).sum()
        } else if self.impossible.is_empty() || self.events.len() > PAIRS_EVENTS_MAX {
            self.count_ordered_by_entries().min(total)
        } else {
            self.count_ordered_by_comparison()
        };
        let concurrent = match self.clocks {
            ClockKind::Lamport => self.count_lamport_ties(),
            ClockKind::Inferred => 0,
            ClockKind::Vector | ClockKind::Messages => total - happens_before,
        };
        PairCounts {
            happens_before,
            concurrent,
            open: total - happens_before - concurrent,
        }
    }

    /// Events of different hosts with equal clocks are concurrent.
    fn count_lamport_ties(&self) -> u64 {
        let hosts = self.events.iter().map(|event| event.host);
        let mut stamps = Vec::from_iter(self.lamport.iter().zip(hosts));
        stamps.sort_unstable();
        let ties: u64 = stamps
            .chunk_by(|(a, _), (b, _)| a == b)
            .map(pair_count)
            .sum();
        let within_hosts: u64 = stamps.chunk_by(|a, b| a == b).map(pair_count).sum();
        ties - within_hosts
    }

    /// The relation between two events, as far as the clocks determine it.
    pub fn relation(&self, one: u32, other: u32) -> Relation {
        if self.is_before(one, other) {
            return Relation::Before;
        }
        if self.is_before(other, one) {
            return Relation::After;
        }
        if self.clocks == ClockKind::Inferred {
            return Relation::Unknown;
        }
        if self.clocks != ClockKind::Lamport {
            return Relation::Concurrent;
        }

        // Lamport clocks can only rule out an order: no event precedes one with a smaller or equal
        // clock.
        let stamp = |n: u32| self.lamport.get(n as usize);
        match stamp(one).cmp(&stamp(other)) {
            std::cmp::Ordering::Less => Relation::NotAfter,
            std::cmp::Ordering::Equal => Relation::Concurrent,
            std::cmp::Ordering::Greater => Relation::NotBefore,
        }
    }

    /// Whether `one` happened before `other`: by log order on the same host, otherwise by the clock
    /// of `other`.
    pub fn is_before(&self, one: u32, other: u32) -> bool {
        let a = &self.events[one as usize];
        let b = &self.events[other as usize];
        if a.host == b.host {
            one < other
        } else {
            a.own_entry() > 0 && a.own_entry() <= b.entry(a.host)
        }
    }

    fn count_ordered_by_entries(&self) -> u64 {
        let own: Vec<Vec<u64>> = self
            .by_host()
            .into_iter()
            .map(|list| {
                let mut own: Vec<u64> = list
                    .into_iter()
                    .map(|n| self.events[n as usize].own_entry())
                    .collect();
                own.sort_unstable();
                own
            })
            .collect();
        let predecessor_count = |event: &LogEvent| {
            let known = event
                .clock
                .iter()
                .map(|(host, entry)| own[host as usize].partition_point(|own| *own <= entry));
            // Exclude the event itself.
            known.sum::<usize>().saturating_sub(1) as u64
        };
        self.events.iter().map(predecessor_count).sum()
    }

    fn count_ordered_by_comparison(&self) -> u64 {
        let mut pairs = 0;
        for (n, a) in self.events.iter().enumerate() {
            for b in &self.events[n + 1..] {
                // Events of one host are always ordered, whatever their clocks.
                pairs +=
                    u64::from(a.host == b.host || is_clock_at_most(a, b) != is_clock_at_most(b, a));
            }
        }
        pairs
    }
}

/// Whether each entry of one clock is at most that of another.
fn is_clock_at_most(one: &LogEvent, other: &LogEvent) -> bool {
    one.clock
        .iter()
        .all(|(host, entry)| entry <= other.entry(host))
}
