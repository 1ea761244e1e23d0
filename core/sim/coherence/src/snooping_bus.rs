//! Caches on a shared bus that serve one access at a time. Models no timing, messages or data.

use super::{
    Access, Cache, CacheAction, CacheEvent, CacheGeometry, CoherenceConfig, Counters, DataSource,
    DineroEscape, LineState, Transaction, lookup_transition, supplies_line,
};

/// Caches on a bus that is always free.
#[derive(Clone, Debug)]
pub struct SnoopingBus {
    geometry: CacheGeometry,
    config: CoherenceConfig,
    caches: Vec<Cache<u64, ()>>,
    counters: Vec<Counters>,
}

/// A line stored in a cache slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CachedLine {
    /// Its first address.
    pub line: u64,
    /// An invalid line stays until its slot is reused.
    pub state: LineState,
    /// LRU rank in the set: 0 is the most recently used.
    pub rank: usize,
}

/// The result of an access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BusOutcome {
    /// The bus transaction, if any, not counting a write-back to make room.
    pub asked: Option<Transaction>,
    /// The second bus transaction: the write-through or update after a write miss has fetched the
    /// line.
    pub then: Option<Transaction>,
    /// Line number and state of the evicted line.
    pub evicted: Option<(u64, LineState)>,
    /// The cache that supplied the line; `None` if memory did or no data was needed.
    pub from: Option<usize>,
}

/// The outcome of an access that does not use the bus.
const HIT: BusOutcome = BusOutcome {
    asked: None,
    then: None,
    evicted: None,
    from: None,
};

/// The result of snooping the other caches.
#[derive(Clone, Copy, Debug, Default)]
struct SnoopResult {
    /// Whether another cache had the line.
    is_shared: bool,
    /// The supplier. A cache that must supply the line takes precedence over one that may.
    supplier: Option<usize>,
}

impl SnoopingBus {
    /// One empty cache per processor. If `config` is just a family, it has its usual supplier.
    pub fn new(
        processors: usize,
        geometry: CacheGeometry,
        config: impl Into<CoherenceConfig>,
    ) -> SnoopingBus {
        let empty = Cache::new(geometry.sets(), geometry.ways());
        let caches = vec![empty; processors];
        let counters = vec![Counters::default(); processors];
        SnoopingBus {
            geometry,
            config: config.into(),
            caches,
            counters,
        }
    }

    pub fn rules(&self) -> CoherenceConfig {
        self.config
    }

    /// The first address of a line.
    pub fn base(&self, line: u64) -> u64 {
        self.geometry.base_address(line)
    }

    /// The counters of each cache.
    pub fn counters(&self) -> &[Counters] {
        &self.counters
    }

    pub fn processors(&self) -> usize {
        self.caches.len()
    }

    /// The state of the line that an address is in.
    pub fn state(&self, processor: usize, address: u64) -> LineState {
        let line = self.geometry.line(address);
        let cache = &self.caches[processor];
        cache
            .find(self.geometry.set(line), &line)
            .map_or(LineState::I, |slot| cache.at(slot).state)
    }

    /// The ways of a cache set; `None` for a way that was never used.
    pub fn set(&self, processor: usize, set: usize) -> Vec<Option<CachedLine>> {
        let cache = &self.caches[processor];
        let ways = self.geometry.ways();
        let cached_line = |slot: usize| {
            let way = cache.at(slot);
            let cached_line = CachedLine {
                line: self.geometry.base_address(way.key),
                state: way.state,
                rank: cache.lru_rank(slot),
            };
            cache.was_used(slot).then_some(cached_line)
        };
        (set * ways..(set + 1) * ways).map(cached_line).collect()
    }

    /// Carries out one record of a trace.
    #[inline]
    pub fn serve(
        &mut self,
        Access {
            processor,
            write,
            address,
            escape,
        }: Access,
    ) -> BusOutcome {
        match escape {
            None => self.access(processor, write, address),
            Some(DineroEscape::Misc) => {
                // Perform the access as a read, but leave it out of the counters of reads.
                let Counters {
                    reads, read_misses, ..
                } = self.counters[processor];
                let outcome = self.access(processor, false, address);
                self.counters[processor] = Counters {
                    reads,
                    read_misses,
                    ..self.counters[processor]
                };
                outcome
            }
            Some(DineroEscape::Flush) => {
                let was_dirty = self
                    .flush(processor)
                    .iter()
                    .any(|(_, state)| state.is_dirty());
                BusOutcome {
                    asked: was_dirty.then_some(Transaction::WriteBack),
                    ..HIT
                }
            }
        }
    }

    /// Evicts every line of a cache, and returns the lines with the states they had.
    pub fn flush(&mut self, processor: usize) -> Vec<(u64, LineState)> {
        (0..self.caches[processor].slot_count())
            .filter_map(|slot| self.evict(processor, slot))
            .collect()
    }

    /// Performs a read or write. Panics if the processor is out of range.
    #[inline]
    pub fn access(&mut self, processor: usize, write: bool, address: u64) -> BusOutcome {
        let line = self.geometry.line(address);
        let set = self.geometry.set(line);
        let event = if write {
            CacheEvent::PrWr
        } else {
            CacheEvent::PrRd
        };
        let cache = &mut self.caches[processor];
        let Some(slot) = cache.find(set, &line) else {
            return self.handle_miss(processor, write, line, set);
        };
        let entry = lookup_transition(self.config.family, cache.at(slot).state, event)
            .expect(ACCESS_ALWAYS_DEFINED);
        cache.set_state(slot, entry.to);
        cache.touch(slot);
        self.counters[processor].record_access(write, None);
        match entry.does {
            CacheAction::Ask(transaction) => {
                let SnoopResult {
                    is_shared,
                    supplier,
                } = self.snoop(processor, transaction, line, set);
                self.caches[processor]
                    .set_state(slot, self.config.family.after_write(entry.to, is_shared));
                self.counters[processor].record_request(transaction);
                if transaction.needs_data() {
                    self.counters[processor]
                        .record_fetch(supplier.map_or(DataSource::Memory, |_| DataSource::Cache));
                }
                BusOutcome {
                    asked: Some(transaction),
                    from: supplier,
                    ..HIT
                }
            }
            _ => HIT,
        }
    }

    fn handle_miss(&mut self, processor: usize, write: bool, line: u64, set: usize) -> BusOutcome {
        let event = if write {
            CacheEvent::PrWr
        } else {
            CacheEvent::PrRd
        };
        let entry = lookup_transition(self.config.family, LineState::I, event)
            .expect(ACCESS_ALWAYS_DEFINED);
        let CacheAction::Ask(transaction) = entry.does else {
            unreachable!("the transition for a miss starts a bus transaction")
        };
        if !entry.to.is_valid() {
            // No write-allocate: write the word to memory without fetching the line.
            self.snoop(processor, transaction, line, set);
            self.counters[processor].record_access(write, Some(DataSource::No));
            self.counters[processor].record_request(transaction);
            return BusOutcome {
                asked: Some(transaction),
                ..HIT
            };
        }
        let evicted = self.evict(processor, self.caches[processor].victim(set, &line));
        let SnoopResult {
            is_shared,
            supplier,
        } = self.snoop(processor, transaction, line, set);
        let protocol = self.config.family;
        let to = if write {
            protocol.after_write(entry.to, is_shared)
        } else {
            protocol.after_read(is_shared)
        };
        let cache = &mut self.caches[processor];
        let slot = cache.victim(set, &line);
        cache.put(slot, line, to, ());
        let source = if supplier.is_some() {
            DataSource::Cache
        } else {
            DataSource::Memory
        };
        self.counters[processor].record_access(write, Some(source));
        self.counters[processor].record_request(transaction);

        // In some protocols a write miss only fetches the line, and a second transaction then
        // writes through or updates the other copies.
        let mut follow_up = None;
        if write
            && let Some(CacheAction::Ask(second)) =
                lookup_transition(self.config.family, to, event).map(|entry| entry.does)
        {
            self.snoop(processor, second, line, set);
            self.counters[processor].record_request(second);
            follow_up = Some(second);
        }
        BusOutcome {
            asked: Some(transaction),
            then: follow_up,
            evicted,
            from: supplier,
        }
    }

    /// Evicts the line in a slot. Returns its number and old state, or `None` if it was invalid.
    fn evict(&mut self, processor: usize, slot: usize) -> Option<(u64, LineState)> {
        let cache = &mut self.caches[processor];
        let line = cache.at(slot).key;
        let state = cache.at(slot).state;
        if !state.is_valid() {
            return None;
        }
        let entry = lookup_transition(self.config.family, state, CacheEvent::Evict)
            .expect("every valid state has a transition for eviction");
        cache.set_state(slot, entry.to);
        if let CacheAction::Ask(transaction) = entry.does {
            self.counters[processor].record_request(transaction);
        }
        Some((line, state))
    }

    /// Lets all other caches see a transaction.
    fn snoop(
        &mut self,
        processor: usize,
        transaction: Transaction,
        line: u64,
        set: usize,
    ) -> SnoopResult {
        let event = transaction
            .snoop_event()
            .expect("a write-back is not snooped");
        let mut result = SnoopResult::default();
        let mut has_required_supplier = false;
        for other in (0..self.caches.len()).filter(|&other| other != processor) {
            let cache = &mut self.caches[other];
            let Some(slot) = cache.find(set, &line) else {
                continue;
            };
            result.is_shared = true;
            let old_state = cache.at(slot).state;
            let entry = lookup_transition(self.config.family, old_state, event).expect(
                "the requester of an upgrade or update has a copy, so no other is exclusive",
            );
            if matches!(entry.does, CacheAction::Flush | CacheAction::Supply)
                && !has_required_supplier
            {
                result.supplier = Some(other);
                has_required_supplier = true;
            } else if result.supplier.is_none() && supplies_line(self.config, old_state, event) {
                result.supplier = Some(other);
            }
            cache.set_state(slot, entry.to);
            self.counters[other].record_snoop(
                old_state,
                entry.to,
                entry.does == CacheAction::Flush,
            );
        }
        result
    }
}

const ACCESS_ALWAYS_DEFINED: &str = "the processor may always read and write";
