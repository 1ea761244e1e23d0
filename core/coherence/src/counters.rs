//! Per-cache statistics.

use super::{Family, State, Transaction};
use lightcone_base::json::JsonObject;

/// The counters of one cache.
///
/// The requesting cache counts accesses, misses, cache-to-cache transfers, memory transactions and bus requests. The
/// snooping cache counts interventions, invalidations and flushes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Counters {
    pub reads: u64,
    pub read_misses: u64,
    pub writes: u64,
    /// A write to a shared line is not a miss.
    pub write_misses: u64,
    /// Flushes, and evictions of dirty lines.
    pub write_backs: u64,
    /// Misses served by another cache. Includes clean lines if caches supply them.
    pub cache_to_cache: u64,
    /// Misses that memory served, write-backs, and words that were written through.
    pub memory: u64,
    /// Downgrades of an exclusive line: M or E → S, or M → O.
    pub interventions: u64,
    /// Lines invalidated by another cache's write.
    pub invalidations: u64,
    /// Modified lines flushed in response to a snoop.
    pub flushes: u64,
    /// BusRdX requests issued.
    pub rdx: u64,
    /// BusUpgr requests issued.
    pub upgr: u64,
    /// Words written through to memory.
    pub through: u64,
}

/// The source of the data on a miss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fetched {
    Cache,
    Memory,
    /// Not fetched: the write went straight to memory.
    No,
}

impl Counters {
    /// Counts an access. `miss` is `None` for a hit.
    #[inline]
    pub fn served(&mut self, write: bool, miss: Option<Fetched>) {
        self.reads += u64::from(!write);
        self.writes += u64::from(write);
        if let Some(fetched) = miss {
            self.read_misses += u64::from(!write);
            self.write_misses += u64::from(write);
            self.fetched(fetched);
        }
    }

    /// Counts the transfer of a line. Without BusUpgr, even a write hit can cause one.
    #[inline]
    pub fn fetched(&mut self, fetched: Fetched) {
        self.cache_to_cache += u64::from(fetched == Fetched::Cache);
        self.memory += u64::from(fetched == Fetched::Memory);
    }

    /// Counts a completed bus request of this cache.
    pub fn asked(&mut self, transaction: Transaction) {
        match transaction {
            // BusRd is already counted as a miss, and a rescue belongs to no cache.
            Transaction::BusRd | Transaction::Rescue => {}
            Transaction::BusRdX => self.rdx += 1,
            Transaction::BusUpgr => self.upgr += 1,
            Transaction::WriteBack => self.wrote_back(),
            Transaction::BusWr | Transaction::BusUpd => {
                self.through += 1;
                self.memory += 1;
            }
        }
    }

    /// Counts the effect of another cache's transaction on this one.
    pub fn snooped(&mut self, from: State, to: State, flushed: bool) {
        self.interventions += u64::from(from.is_only() && to.is_valid());
        self.invalidations += u64::from(from.is_valid() && to == State::I);
        if flushed {
            self.flushes += 1;
            self.wrote_back();
        }
    }

    fn wrote_back(&mut self) {
        self.write_backs += 1;
        self.memory += 1;
    }

    /// Short names and values, in the order in which they are printed.
    pub fn named(&self) -> [(&'static str, u64); 12] {
        [
            ("reads", self.reads),
            ("rm", self.read_misses),
            ("writes", self.writes),
            ("wm", self.write_misses),
            ("wb", self.write_backs),
            ("c2c", self.cache_to_cache),
            ("mem", self.memory),
            ("interv", self.interventions),
            ("inv", self.invalidations),
            ("flush", self.flushes),
            ("rdx", self.rdx),
            ("upgr", self.upgr),
        ]
    }

    /// Like [`Counters::named`], plus `wt` (words written through) for write-through and Firefly.
    pub fn named_in(&self, family: Family) -> Vec<(&'static str, u64)> {
        let mut named = self.named().to_vec();
        if family.writes_through() || family.updates() {
            named.push(("wt", self.through));
        }
        named
    }

    /// [`Counters::named_in`] as a JSON object.
    pub fn json(&self, family: Family) -> String {
        let mut o = JsonObject::new();
        for (name, value) in self.named_in(family) {
            o.int(name, value);
        }
        o.end()
    }

    /// Adds another cache's counters.
    pub fn add(&mut self, other: &Counters) {
        self.reads += other.reads;
        self.read_misses += other.read_misses;
        self.writes += other.writes;
        self.write_misses += other.write_misses;
        self.write_backs += other.write_backs;
        self.cache_to_cache += other.cache_to_cache;
        self.memory += other.memory;
        self.interventions += other.interventions;
        self.invalidations += other.invalidations;
        self.flushes += other.flushes;
        self.rdx += other.rdx;
        self.upgr += other.upgr;
        self.through += other.through;
    }
}
