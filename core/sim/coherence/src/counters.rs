//! Per-cache statistics.

use super::{CoherenceProtocol, LineState, Transaction};
use lightcone_base::json::JsonObject;

/// The counters of one cache.
///
/// The requesting cache counts accesses, misses, cache-to-cache transfers, memory transactions and
/// bus requests. The snooping cache counts interventions, invalidations and flushes.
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
pub enum DataSource {
    Cache,
    Memory,
    /// Not fetched: the write went straight to memory.
    No,
}

impl Counters {
    /// Counts an access. `miss` is `None` for a hit.
    #[inline]
    pub fn record_access(&mut self, write: bool, miss: Option<DataSource>) {
        self.reads += u64::from(!write);
        self.writes += u64::from(write);
        if let Some(source) = miss {
            self.read_misses += u64::from(!write);
            self.write_misses += u64::from(write);
            self.record_fetch(source);
        }
    }

    /// Counts the transfer of a line. Without BusUpgr, even a write hit can cause one.
    #[inline]
    pub fn record_fetch(&mut self, source: DataSource) {
        self.cache_to_cache += u64::from(source == DataSource::Cache);
        self.memory += u64::from(source == DataSource::Memory);
    }

    /// Counts a completed bus request of this cache.
    pub fn record_request(&mut self, transaction: Transaction) {
        match transaction {
            // BusRd is already counted as a miss, and a rescue belongs to no cache.
            Transaction::BusRd | Transaction::Rescue => {}
            Transaction::BusRdX => self.rdx += 1,
            Transaction::BusUpgr => self.upgr += 1,
            Transaction::WriteBack => self.record_write_back(),
            Transaction::BusWr | Transaction::BusUpd => {
                self.through += 1;
                self.memory += 1;
            }
        }
    }

    /// Counts the effect of another cache's transaction on this one.
    pub fn record_snoop(&mut self, from: LineState, to: LineState, flushed: bool) {
        self.interventions += u64::from(from.is_exclusive() && to.is_valid());
        self.invalidations += u64::from(from.is_valid() && to == LineState::I);
        if flushed {
            self.flushes += 1;
            self.record_write_back();
        }
    }

    fn record_write_back(&mut self) {
        self.write_backs += 1;
        self.memory += 1;
    }

    /// Short names and values, in the order in which they are printed.
    pub fn named_values(&self) -> [(&'static str, u64); 12] {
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

    /// The column heading for a name from [`Counters::named_values_for`].
    pub fn heading(name: &str) -> &str {
        match name {
            "reads" => "Reads",
            "rm" => "Read misses",
            "writes" => "Writes",
            "wm" => "Write misses",
            "wb" => "Write-backs",
            "c2c" => "Cache transfers",
            "mem" => "Memory transactions",
            "interv" => "Interventions",
            "inv" => "Invalidations",
            "flush" => "Flushes",
            "rdx" => "BusRdX",
            "upgr" => "BusUpgr",
            "wt" => "Words written through",
            other => other,
        }
    }

    /// Like [`Counters::named_values`], plus `wt` (words written through) for write-through and
    /// Firefly.
    pub fn named_values_for(&self, protocol: CoherenceProtocol) -> Vec<(&'static str, u64)> {
        let mut values = self.named_values().to_vec();
        if protocol.writes_through() || protocol.is_write_update() {
            values.push(("wt", self.through));
        }
        values
    }

    /// [`Counters::named_values_for`] as a JSON object.
    pub fn json(&self, protocol: CoherenceProtocol) -> String {
        let mut object = JsonObject::new();
        for (name, value) in self.named_values_for(protocol) {
            object.int(name, value);
        }
        object.end()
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
