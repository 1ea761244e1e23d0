//! Caches on a shared bus that serve one access at a time. Models no timing, messages or data.

use super::{
    Access, Cache, Counters, Does, Escape, Event, Fetched, Geometry, Rules, State, Transaction, supplies, table,
};

/// Caches on a bus that is always free.
#[derive(Clone, Debug)]
pub struct System {
    geometry: Geometry,
    rules: Rules,
    caches: Vec<Cache<u64, ()>>,
    counters: Vec<Counters>,
}

/// A line stored in a cache slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Held {
    /// Its first address.
    pub line: u64,
    /// An invalid line stays until its slot is reused.
    pub state: State,
    /// LRU rank in the set: 0 is the most recently used.
    pub rank: usize,
}

/// The result of an access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The bus transaction, if any, not counting a write-back to make room.
    pub asked: Option<Transaction>,
    /// The second bus transaction: the write-through or update after a write miss has fetched the line.
    pub then: Option<Transaction>,
    /// Line number and state of the evicted line.
    pub evicted: Option<(u64, State)>,
    /// The cache that supplied the line; `None` if memory did or no data was needed.
    pub from: Option<usize>,
}

const HIT: Outcome = Outcome { asked: None, then: None, evicted: None, from: None };

/// The result of snooping the other caches.
#[derive(Clone, Copy, Debug, Default)]
struct Others {
    had_it: bool,
    /// The supplier. A cache that must supply the line takes precedence over one that may.
    from: Option<usize>,
}

impl System {
    /// One empty cache per processor. If `rules` is just a family, caches supply clean lines.
    pub fn new(processors: usize, geometry: Geometry, rules: impl Into<Rules>) -> System {
        let empty = Cache::new(geometry.sets(), geometry.ways());
        let (caches, counters) = (vec![empty; processors], vec![Counters::default(); processors]);
        System { geometry, rules: rules.into(), caches, counters }
    }

    pub fn rules(&self) -> Rules {
        self.rules
    }

    /// The first address of a line.
    pub fn base(&self, line: u64) -> u64 {
        self.geometry.base(line)
    }

    /// The counters of each cache.
    pub fn counters(&self) -> &[Counters] {
        &self.counters
    }

    pub fn processors(&self) -> usize {
        self.caches.len()
    }

    /// The state of the line that an address is in.
    pub fn state(&self, processor: usize, address: u64) -> State {
        let line = self.geometry.line(address);
        let cache = &self.caches[processor];
        cache.find(self.geometry.set(line), &line).map_or(State::I, |slot| cache.at(slot).state)
    }

    /// The ways of a cache set; `None` for a way that was never used.
    pub fn set(&self, processor: usize, set: usize) -> Vec<Option<Held>> {
        let cache = &self.caches[processor];
        let ways = self.geometry.ways();
        let held = |slot: usize| {
            let way = cache.at(slot);
            let held = Held { line: self.geometry.base(way.key), state: way.state, rank: cache.rank(slot) };
            cache.was_used(slot).then_some(held)
        };
        (set * ways..(set + 1) * ways).map(held).collect()
    }

    /// Carries out one record of a trace.
    #[inline]
    pub fn serve(&mut self, Access { processor, write, address, escape }: Access) -> Outcome {
        match escape {
            None => self.access(processor, write, address),
            Some(Escape::Misc) => {
                let Counters { reads, read_misses, .. } = self.counters[processor];
                let outcome = self.access(processor, false, address);
                self.counters[processor] = Counters { reads, read_misses, ..self.counters[processor] };
                outcome
            }
            Some(Escape::Flush) => {
                let was_dirty = self.flush(processor).iter().any(|(_, state)| state.is_dirty());
                Outcome { asked: was_dirty.then_some(Transaction::WriteBack), ..HIT }
            }
        }
    }

    /// Evicts every line of a cache, and returns the lines with the states they had.
    pub(super) fn flush(&mut self, processor: usize) -> Vec<(u64, State)> {
        (0..self.caches[processor].places()).filter_map(|slot| self.evict(processor, slot)).collect()
    }

    /// Performs a read or write. Panics if the processor is out of range.
    #[inline]
    pub fn access(&mut self, processor: usize, write: bool, address: u64) -> Outcome {
        let line = self.geometry.line(address);
        let set = self.geometry.set(line);
        let event = if write { Event::PrWr } else { Event::PrRd };
        let cache = &mut self.caches[processor];
        let Some(slot) = cache.find(set, &line) else { return self.miss(processor, write, line, set) };
        let cell = table(self.rules.family, cache.at(slot).state, event).expect(ANY);
        cache.set_state(slot, cell.to);
        cache.touch(slot);
        self.counters[processor].served(write, None);
        match cell.does {
            Does::Ask(transaction) => {
                let Others { had_it, from } = self.snoop(processor, transaction, line, set);
                self.caches[processor].set_state(slot, self.rules.family.after_write(cell.to, had_it));
                self.counters[processor].asked(transaction);
                if transaction.needs_data() {
                    self.counters[processor].fetched(from.map_or(Fetched::Memory, |_| Fetched::Cache));
                }
                Outcome { asked: Some(transaction), from, ..HIT }
            }
            _ => HIT,
        }
    }

    fn miss(&mut self, processor: usize, write: bool, line: u64, set: usize) -> Outcome {
        let event = if write { Event::PrWr } else { Event::PrRd };
        let cell = table(self.rules.family, State::I, event).expect(ANY);
        let Does::Ask(transaction) = cell.does else { unreachable!("a miss asks the bus") };
        if !cell.to.is_valid() {
            // No write-allocate: write the word to memory without fetching the line.
            self.snoop(processor, transaction, line, set);
            self.counters[processor].served(write, Some(Fetched::No));
            self.counters[processor].asked(transaction);
            return Outcome { asked: Some(transaction), ..HIT };
        }
        let evicted = self.evict(processor, self.caches[processor].victim(set, &line));
        let Others { had_it, from } = self.snoop(processor, transaction, line, set);
        let family = self.rules.family;
        let to = if write { family.after_write(cell.to, had_it) } else { family.after_read(had_it) };
        let cache = &mut self.caches[processor];
        let slot = cache.victim(set, &line);
        cache.put(slot, line, to, ());
        let fetched = if from.is_some() { Fetched::Cache } else { Fetched::Memory };
        self.counters[processor].served(write, Some(fetched));
        self.counters[processor].asked(transaction);
        let mut then = None;
        if write && let Some(Does::Ask(second)) = table(self.rules.family, to, event).map(|cell| cell.does) {
            self.snoop(processor, second, line, set);
            self.counters[processor].asked(second);
            then = Some(second);
        }
        Outcome { asked: Some(transaction), then, evicted, from }
    }

    fn evict(&mut self, processor: usize, slot: usize) -> Option<(u64, State)> {
        let cache = &mut self.caches[processor];
        let old = (cache.at(slot).key, cache.at(slot).state);
        if !old.1.is_valid() {
            return None;
        }
        let cell = table(self.rules.family, old.1, Event::Evict).expect("any line can be evicted");
        cache.set_state(slot, cell.to);
        if let Does::Ask(transaction) = cell.does {
            self.counters[processor].asked(transaction);
        }
        Some(old)
    }

    /// Lets all other caches see a transaction.
    fn snoop(&mut self, processor: usize, transaction: Transaction, line: u64, set: usize) -> Others {
        let event = transaction.snooped().expect("a write-back is not snooped");
        let mut others = Others::default();
        let mut must = false;
        for other in (0..self.caches.len()).filter(|&other| other != processor) {
            let cache = &mut self.caches[other];
            let Some(slot) = cache.find(set, &line) else { continue };
            others.had_it = true;
            let from = cache.at(slot).state;
            let cell = table(self.rules.family, from, event)
                .expect("the requester of an upgrade or update has a copy, so no other is exclusive");
            if matches!(cell.does, Does::Flush | Does::Supply) && !must {
                (others.from, must) = (Some(other), true);
            } else if others.from.is_none() && supplies(self.rules, from, event) {
                others.from = Some(other);
            }
            cache.set_state(slot, cell.to);
            self.counters[other].snooped(from, cell.to, cell.does == Does::Flush);
        }
        others
    }
}

const ANY: &str = "the processor may always read and write";
