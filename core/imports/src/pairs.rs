//! What happened before what, counted.

use super::execution::{Clocks, Event, Execution};

/// Most events of which clocks that cannot be are compared pair by pair: about a second.
pub const PAIRS_EVENTS_MAX: usize = 5_000;

/// Numbers of pairs of events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pairs {
    /// Pairs of which one happened before the other.
    pub happens_before: u64,
    /// Pairs of which neither did.
    pub concurrent: u64,
    /// Pairs of which Lamport clocks do not say it: all others.
    pub open: u64,
}

/// How two events stand.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The first happened before the second.
    Before,
    /// The second happened before the first.
    After,
    /// Neither did.
    Concurrent,
    /// The second did not happen before the first: more does a Lamport clock not say.
    NotAfter,
    /// The first did not happen before the second.
    NotBefore,
}

impl Execution {
    /// Counts the pairs: one event happened before another when its clock is smaller.
    ///
    /// Where all clocks can be, an event knows exactly the events before it, so it is enough to count those for each host. Where
    /// some cannot, all pairs are compared, unless there are more than [`PAIRS_EVENTS_MAX`] events: then, too, an event counts as
    /// before another when that one's clock has at least its own entry.
    pub fn pairs(&self) -> Pairs {
        let among = |n: u64| n * n.saturating_sub(1) / 2;
        let all = among(self.events.len() as u64);
        if self.clocks == Clocks::Lamport {
            return self.pairs_by_lamport(all, among);
        }
        let happens_before = if self.impossible.is_empty() || self.events.len() > PAIRS_EVENTS_MAX {
            self.by_entries().min(all)
        } else {
            self.by_comparison()
        };
        Pairs { happens_before, concurrent: all - happens_before, open: 0 }
    }

    /// Events of one host are in order; equal clocks at different hosts are those of concurrent events.
    fn pairs_by_lamport(&self, all: u64, among: impl Fn(u64) -> u64) -> Pairs {
        let happens_before = self.by_host().iter().map(|list| among(list.len() as u64)).sum::<u64>();
        let mut stamps: Vec<(u64, u32)> =
            self.lamport.iter().zip(&self.events).map(|(value, event)| (*value, event.host)).collect();
        stamps.sort_unstable();
        let equal = |stamps: &[(u64, u32)]| {
            let own = stamps.chunk_by(|a, b| a == b).map(|same| among(same.len() as u64)).sum::<u64>();
            among(stamps.len() as u64) - own
        };
        let concurrent = stamps.chunk_by(|a, b| a.0 == b.0).map(equal).sum::<u64>();
        Pairs { happens_before, concurrent, open: all - happens_before - concurrent }
    }

    /// How two events stand, as far as the clocks say it.
    pub fn relation(&self, one: u32, other: u32) -> Relation {
        if self.is_before(one, other) {
            return Relation::Before;
        }
        if self.is_before(other, one) {
            return Relation::After;
        }
        let stamp = |n: u32| self.lamport.get(n as usize);
        match stamp(one).cmp(&stamp(other)) {
            _ if self.clocks != Clocks::Lamport => Relation::Concurrent,
            std::cmp::Ordering::Less => Relation::NotAfter,
            std::cmp::Ordering::Equal => Relation::Concurrent,
            std::cmp::Ordering::Greater => Relation::NotBefore,
        }
    }

    /// Whether one event happened before another, by the clock of the latter: it knows at least as many events of the host of the
    /// former. Of one host it is the order of the log.
    pub fn is_before(&self, one: u32, other: u32) -> bool {
        let (a, b) = (&self.events[one as usize], &self.events[other as usize]);
        if a.host == b.host { one < other } else { a.own() > 0 && a.own() <= b.entry(a.host) }
    }

    fn by_entries(&self) -> u64 {
        let own: Vec<Vec<u64>> = self
            .by_host()
            .into_iter()
            .map(|list| {
                let mut own: Vec<u64> = list.into_iter().map(|n| self.events[n as usize].own()).collect();
                own.sort_unstable();
                own
            })
            .collect();
        let before = |event: &Event| {
            let known = event.clock.iter().map(|(host, entry)| own[host as usize].partition_point(|own| *own <= entry));
            // Itself is among them.
            known.sum::<usize>().saturating_sub(1) as u64
        };
        self.events.iter().map(before).sum()
    }

    fn by_comparison(&self) -> u64 {
        let mut pairs = 0;
        for (n, a) in self.events.iter().enumerate() {
            for b in &self.events[n + 1..] {
                // Of one host it is the order of the log, whatever its clocks say.
                pairs += u64::from(a.host == b.host || is_within(a, b) != is_within(b, a));
            }
        }
        pairs
    }
}

/// Whether each entry of one clock is at most that of another.
fn is_within(one: &Event, other: &Event) -> bool {
    one.clock.iter().all(|(host, entry)| entry <= other.entry(host))
}
