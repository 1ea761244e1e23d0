//! Runs a memory trace through caches, classifies each miss, and seeks to any access.
//!
//! A miss is classified by how the line left the cache (Culler & Singh 1999, §5.4): never loaded
//! (cold), evicted (replaced) or invalidated. After an invalidation, it is *true sharing* if
//! another processor has since written the accessed word, and *false sharing* if only other words
//! were written (Eggers & Jeremiassen, "Eliminating False Sharing", ICPP 1991). Words are
//! identified by address, since traces give no access sizes.
//!
//! Invalidations are remembered forever here. Caches on the simulated bus can classify a sharing
//! miss only until the line's slot is reused.

use lightcone_coherence::{
    ACCESSES_MAX, Access, AccessList, BusOutcome, CacheAction, CacheEvent, CacheGeometry,
    CachedLine, CoherenceConfig, Counters, DineroEscape, LineState, PROCESSORS_MAX, SnoopingBus,
    Transaction, lookup_transition,
};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use strum::VariantArray;

/// Maximum number of slots in all caches together, to fit into a browser's memory.
const SLOTS_MAX: usize = 1 << 20;
/// Memory budget for snapshots, in cache slots.
const SNAPSHOT_BUDGET_SLOTS: usize = 1 << 20;
/// Minimum number of accesses between snapshots.
const SNAPSHOT_INTERVAL_MIN: usize = 4_096;

/// The cause of a miss.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub enum MissCause {
    /// It was never in this cache.
    Cold,
    /// It was evicted.
    Replaced,
    /// Another processor wrote the same word.
    TrueSharing,
    /// Other processors wrote other words of the line only.
    FalseSharing,
}

impl MissCause {
    pub const ALL: [MissCause; MissCause::VARIANTS.len()] =
        *MissCause::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        match self {
            MissCause::Cold => "cold",
            MissCause::Replaced => "replaced",
            MissCause::TrueSharing => "true sharing",
            MissCause::FalseSharing => "false sharing",
        }
    }

    /// An explanation for the user.
    pub const fn description(self) -> &'static str {
        match self {
            MissCause::Cold => "This cache has never held the line.",
            MissCause::Replaced => {
                "The line was evicted to make room for another line in its set, or the cache was \
                 flushed."
            }
            MissCause::TrueSharing => {
                "Another processor's write invalidated the line, and the requested word has been \
                 written by another processor since this cache last held it."
            }
            MissCause::FalseSharing => {
                "Another processor's write invalidated the line, but only other words in it have \
                 been written, not the requested one."
            }
        }
    }
}

/// The outcome of an access, packed into a byte.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AccessOutcome(u8);

impl AccessOutcome {
    const CAUSE_MASK: u8 = 0b111;
    const UPGRADE: u8 = 1 << 3;
    const WRITE_BACK: u8 = 1 << 4;
    const FLUSH: u8 = 1 << 5;
    const INVALIDATES: u8 = 1 << 6;

    fn new(cause: Option<MissCause>, flags: [(u8, bool); 4]) -> AccessOutcome {
        let flag_bits = flags
            .into_iter()
            .filter(|(_, is_set)| *is_set)
            .map(|(flag, _)| flag)
            .sum::<u8>();
        AccessOutcome(cause.map_or(0, |cause| cause as u8 + 1) | flag_bits)
    }

    /// The cause of the miss; `None` for a hit.
    pub fn cause(self) -> Option<MissCause> {
        usize::from(self.0 & AccessOutcome::CAUSE_MASK)
            .checked_sub(1)
            .map(|i| MissCause::ALL[i])
    }

    /// Whether the access matches a filter.
    pub fn is(self, kind: AccessKind) -> bool {
        match kind {
            AccessKind::Any => true,
            AccessKind::Miss => self.cause().is_some(),
            AccessKind::FalseSharing => self.cause() == Some(MissCause::FalseSharing),
            AccessKind::TrueSharing => self.cause() == Some(MissCause::TrueSharing),
            AccessKind::Upgrade => self.0 & AccessOutcome::UPGRADE != 0,
            AccessKind::Invalidation => self.0 & AccessOutcome::INVALIDATES != 0,
            AccessKind::WriteBack => {
                self.0 & (AccessOutcome::WRITE_BACK | AccessOutcome::FLUSH) != 0
            }
        }
    }
}

/// Kinds of accesses to search for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccessKind {
    Any,
    Miss,
    FalseSharing,
    TrueSharing,
    /// A write to a shared line.
    Upgrade,
    /// An access that invalidated another cache's copy.
    Invalidation,
    /// An access that made any cache write a dirty line to memory.
    WriteBack,
}

impl AccessKind {
    /// All kinds, with their names.
    pub const ALL: [(AccessKind, &'static str); 7] = [
        (AccessKind::Any, "any access"),
        (AccessKind::Miss, "miss"),
        (AccessKind::FalseSharing, "false sharing"),
        (AccessKind::TrueSharing, "true sharing"),
        (AccessKind::Upgrade, "upgrade"),
        (AccessKind::Invalidation, "invalidation"),
        (AccessKind::WriteBack, "write-back"),
    ];
}

/// A search filter for accesses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AccessFilter {
    /// The kind of access to match.
    pub sort: AccessKind,
    /// An address in the line to match; `None` matches all lines.
    pub line: Option<u64>,
}

/// The misses and invalidations of one line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LineStats {
    /// Indexed by [`MissCause`].
    pub misses: [u32; 4],
    pub invalidations: u32,
}

impl LineStats {
    pub fn miss_count(&self, cause: MissCause) -> u32 {
        self.misses[cause as usize]
    }

    pub fn total_misses(&self) -> u32 {
        self.misses.iter().sum()
    }
}

/// One processor's access counts for one word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WordAccessCounts {
    pub address: u64,
    pub processor: usize,
    pub reads: u32,
    pub writes: u32,
}

/// What an access did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessDetails {
    pub access: Access,
    /// The first address of its line.
    pub line: u64,
    pub set: usize,
    /// Hit or miss.
    pub course: AccessOutcome,
    /// The bus transaction, if one was needed.
    pub asked: Option<Transaction>,
    /// The second bus transaction, if one was needed.
    pub then: Option<Transaction>,
    /// The cache that supplied the line; `None` if memory did or no data was needed.
    pub from: Option<usize>,
    /// Base address and state of the evicted line.
    pub evicted: Option<(u64, LineState)>,
    /// Caches whose line changed, with its state before and after.
    pub changes: Vec<(usize, LineState, LineState)>,
}

/// The access at which a line left a cache, and whether it was invalidated.
#[derive(Clone, Copy, Debug)]
struct LineRemoval {
    access_index: u32,
    invalidated: bool,
}

/// The last write to a word, and the last one by a different processor. Without write-allocate, the
/// processor that misses may itself be the last writer.
#[derive(Clone, Copy, Debug, Default)]
struct LastWrites {
    last: Option<(u32, u8)>,
    last_by_another: Option<u32>,
}

impl LastWrites {
    fn record(&mut self, index: u32, processor: usize) {
        if let Some((before, _)) = self
            .last
            .filter(|(_, writer)| usize::from(*writer) != processor)
        {
            self.last_by_another = Some(before);
        }
        self.last = Some((index, processor as u8));
    }

    /// Whether another processor wrote the word at access `start` or later.
    fn by_another_since(self, start: u32, processor: usize) -> bool {
        let index = match self.last {
            Some((index, writer)) if usize::from(writer) != processor => Some(index),
            _ => self.last_by_another,
        };
        index.is_some_and(|index| index >= start)
    }
}

/// A trace run through caches.
#[derive(Clone, Debug)]
pub struct TraceAnalysis {
    geometry: CacheGeometry,
    /// The state after all accesses run so far.
    bus: SnoopingBus,
    outcomes: Vec<AccessOutcome>,
    /// Per processor: how each absent line left its cache.
    removals: Vec<BTreeMap<u64, LineRemoval>>,
    /// When each word was last written, and by whom.
    last_writes: BTreeMap<u64, LastWrites>,
    line_stats: BTreeMap<u64, LineStats>,
    snapshot_interval: usize,
    /// States after 0, `snapshot_interval`, 2 × `snapshot_interval`… accesses.
    snapshots: Vec<SnoopingBus>,
    /// The cursor.
    position: usize,
    bus_at_cursor: SnoopingBus,
}

impl TraceAnalysis {
    /// Starts with empty caches. Fails if there are too many lines or processors.
    pub fn new(
        processors: usize,
        geometry: CacheGeometry,
        config: impl Into<CoherenceConfig>,
    ) -> Result<TraceAnalysis, String> {
        let slots = processors.max(1) * geometry.sets() * geometry.ways();
        if processors > PROCESSORS_MAX || slots > SLOTS_MAX {
            return Err(format!(
                "the caches are too large or too many ({processors} × {} lines): at most \
                 {SLOTS_MAX} lines in total and {PROCESSORS_MAX} caches are supported",
                slots / processors.max(1)
            ));
        }
        let bus = SnoopingBus::new(processors, geometry, config);
        // The product does not fit into the 32 bits of a `usize` in the browser.
        let snapshot_interval =
            ((slots as u64 * ACCESSES_MAX as u64 / SNAPSHOT_BUDGET_SLOTS as u64) as usize)
                .max(SNAPSHOT_INTERVAL_MIN);
        Ok(TraceAnalysis {
            geometry,
            outcomes: Vec::new(),
            removals: vec![BTreeMap::new(); processors],
            last_writes: BTreeMap::new(),
            line_stats: BTreeMap::new(),
            snapshot_interval,
            snapshots: vec![bus.clone()],
            position: 0,
            bus_at_cursor: bus.clone(),
            bus,
        })
    }

    /// Runs up to `budget` more accesses, and returns true when all are done.
    ///
    /// # Panics
    /// If an access's processor is out of range.
    pub fn run(&mut self, accesses: &AccessList, budget: usize) -> bool {
        let end = accesses.len().min(self.outcomes.len() + budget);
        for index in self.outcomes.len()..end {
            if index > 0 && index.is_multiple_of(self.snapshot_interval) {
                self.snapshots.push(self.bus.clone());
            }
            let outcome = self.serve(index as u32, accesses.get(index));
            self.outcomes.push(outcome);
        }
        end == accesses.len()
    }

    fn serve(&mut self, index: u32, access: Access) -> AccessOutcome {
        let Access {
            processor,
            write,
            address,
            escape,
        } = access;
        if escape == Some(DineroEscape::Flush) {
            let lines = self.bus.flush(processor);
            self.removals[processor].extend(lines.iter().map(|(line, _)| {
                (
                    *line,
                    LineRemoval {
                        access_index: index,
                        invalidated: false,
                    },
                )
            }));
            return AccessOutcome(if lines.iter().any(|(_, state)| state.is_dirty()) {
                AccessOutcome::WRITE_BACK
            } else {
                0
            });
        }
        let own_state = self.bus.state(processor, address);
        let event = if write {
            CacheEvent::PrWr
        } else {
            CacheEvent::PrRd
        };
        let is_local_hit = lookup_transition(self.bus.rules().family, own_state, event)
            .is_some_and(|entry| entry.does == CacheAction::Hit);
        let others = if is_local_hit {
            OtherCopies::default()
        } else {
            self.other_copies(processor, address, write)
        };
        let outcome = self.bus.serve(access);
        let result = if is_local_hit {
            AccessOutcome::default()
        } else {
            self.classify_access(index, access, own_state, others, outcome)
        };
        if write {
            self.last_writes
                .entry(address)
                .or_default()
                .record(index, processor);
        }
        result
    }

    /// Classifies an access that used the bus. Call it before recording the access's own write.
    fn classify_access(
        &mut self,
        index: u32,
        access: Access,
        own_state: LineState,
        others: OtherCopies,
        outcome: BusOutcome,
    ) -> AccessOutcome {
        let Access {
            processor,
            write,
            address,
            ..
        } = access;
        let line = self.geometry.line(address);
        let cause = (!own_state.is_valid()).then(|| self.miss_cause(processor, line, address));
        if let Some(cause) = cause {
            // Without write-allocate the line stays absent, so keep the entry for the next miss.
            if self.bus.state(processor, address).is_valid() {
                self.removals[processor].remove(&line);
            }
            self.line_stats.entry(line).or_default().misses[cause as usize] += 1;
        }
        if let Some((evicted, _)) = outcome.evicted {
            self.removals[processor].insert(
                evicted,
                LineRemoval {
                    access_index: index,
                    invalidated: false,
                },
            );
        }
        let invalidates =
            write && others.holders != 0 && !self.bus.rules().family.is_write_update();
        if invalidates {
            for (other, removals) in self
                .removals
                .iter_mut()
                .enumerate()
                .filter(|(p, _)| others.holders >> p & 1 == 1)
            {
                debug_assert_ne!(
                    other, processor,
                    "a write never invalidates the writer's own copy"
                );
                removals.insert(
                    line,
                    LineRemoval {
                        access_index: index,
                        invalidated: true,
                    },
                );
            }
            self.line_stats.entry(line).or_default().invalidations += others.holders.count_ones();
        }
        AccessOutcome::new(
            cause,
            [
                (
                    AccessOutcome::UPGRADE,
                    outcome.asked == Some(Transaction::BusUpgr),
                ),
                (
                    AccessOutcome::WRITE_BACK,
                    outcome.evicted.is_some_and(|(_, state)| state.is_dirty()),
                ),
                (AccessOutcome::FLUSH, others.flushes),
                (AccessOutcome::INVALIDATES, invalidates),
            ],
        )
    }

    fn other_copies(&self, processor: usize, address: u64, write: bool) -> OtherCopies {
        let others = (0..self.removals.len()).filter(|&p| p != processor);
        let protocol = self.bus.rules().family;
        let event = if write && !protocol.is_write_update() {
            CacheEvent::BusRdX
        } else {
            CacheEvent::BusRd
        };
        let mut copies = OtherCopies::default();
        for p in others {
            let state = self.bus.state(p, address);
            copies.holders |= u64::from(state.is_valid()) << p;
            copies.flushes |= lookup_transition(protocol, state, event)
                .is_some_and(|entry| entry.does == CacheAction::Flush);
        }
        copies
    }

    fn miss_cause(&self, processor: usize, line: u64, address: u64) -> MissCause {
        match self.removals[processor].get(&line) {
            None => MissCause::Cold,
            Some(LineRemoval {
                invalidated: false, ..
            }) => MissCause::Replaced,
            Some(LineRemoval {
                access_index: at, ..
            }) if self
                .last_writes
                .get(&address)
                .is_some_and(|writes| writes.by_another_since(*at, processor)) =>
            {
                MissCause::TrueSharing
            }
            Some(_) => MissCause::FalseSharing,
        }
    }

    /// How many accesses were run.
    pub fn len(&self) -> usize {
        self.outcomes.len()
    }

    pub fn is_empty(&self) -> bool {
        self.outcomes.is_empty()
    }

    pub fn geometry(&self) -> CacheGeometry {
        self.geometry
    }

    /// Each cache's counters after all accesses run so far.
    pub fn counters(&self) -> &[Counters] {
        self.bus.counters()
    }

    /// The outcome of an access, counted from 0.
    pub fn outcome(&self, index: usize) -> AccessOutcome {
        self.outcomes[index]
    }

    /// Miss counts by cause in `count` roughly equal parts of the trace.
    pub fn miss_histogram(&self, count: usize) -> Vec<[u32; 4]> {
        let mut sums = vec![[0; 4]; count];
        let total = self.len().max(1);
        for (index, outcome) in self.outcomes.iter().enumerate() {
            if let Some(cause) = outcome.cause() {
                sums[index * count / total][cause as usize] += 1;
            }
        }
        sums
    }

    /// The `limit` costliest lines with their base addresses, ranked by sharing misses, then by all
    /// misses.
    pub fn costliest_lines(&self, limit: usize) -> Vec<(u64, LineStats)> {
        let mut lines: Vec<(u64, LineStats)> = self
            .line_stats
            .iter()
            .map(|(line, stats)| (*line, *stats))
            .collect();
        let sharing_misses = |t: &LineStats| {
            t.miss_count(MissCause::TrueSharing) + t.miss_count(MissCause::FalseSharing)
        };
        lines.sort_by_key(|(line, stats)| {
            (
                Reverse((sharing_misses(stats), stats.total_misses())),
                *line,
            )
        });
        lines.truncate(limit);
        lines
            .iter()
            .map(|(line, stats)| (self.geometry.base_address(*line), *stats))
            .collect()
    }

    /// Access counts per word and processor for one line, sorted by address. Scans the whole trace.
    pub fn word_counts(&self, accesses: &AccessList, base: u64) -> Vec<WordAccessCounts> {
        let line = self.geometry.line(base);
        let mut words: BTreeMap<(u64, usize), (u32, u32)> = BTreeMap::new();
        for access in accesses
            .iter()
            .take(self.len())
            .filter(|a| a.escape.is_none() && self.geometry.line(a.address) == line)
        {
            let (reads, writes) = words.entry((access.address, access.processor)).or_default();
            *if access.write { writes } else { reads } += 1;
        }
        let word = |((address, processor), (reads, writes))| WordAccessCounts {
            address,
            processor,
            reads,
            writes,
        };
        words.into_iter().map(word).collect()
    }

    /// The nearest matching access after or before access `from`. Accesses are counted from 1.
    pub fn find(
        &self,
        accesses: &AccessList,
        from: usize,
        forward: bool,
        filter: AccessFilter,
    ) -> Option<usize> {
        let is_in_line = |base: u64, index: usize| {
            self.geometry.line(accesses.get(index).address) == self.geometry.line(base)
        };
        let is_match = |index: &usize| {
            self.outcomes[*index].is(filter.sort)
                && filter.line.is_none_or(|base| is_in_line(base, *index))
        };
        let index = if forward {
            (from.min(self.len())..self.len()).find(is_match)
        } else {
            (0..from.min(self.len()).saturating_sub(1))
                .rev()
                .find(is_match)
        };
        index.map(|index| index + 1)
    }

    /// Number of accesses before the cursor.
    pub fn position(&self) -> usize {
        self.position
    }

    /// Moves the cursor to just after the first `position` accesses, clamped to those run so far.
    pub fn seek(&mut self, accesses: &AccessList, position: usize) {
        let position = position.min(self.len());
        let snapshot_index = (position / self.snapshot_interval).min(self.snapshots.len() - 1);
        if position < self.position || self.position < snapshot_index * self.snapshot_interval {
            self.bus_at_cursor = self.snapshots[snapshot_index].clone();
            self.position = snapshot_index * self.snapshot_interval;
        }
        for index in self.position..position {
            self.bus_at_cursor.serve(accesses.get(index));
        }
        self.position = position;
    }

    /// Seeks to just after access `number` (from 1) and describes it. Returns `None` for 0 or past
    /// the end.
    pub fn step_to(&mut self, accesses: &AccessList, number: usize) -> Option<AccessDetails> {
        let index = number.checked_sub(1).filter(|index| *index < self.len());
        let Some(index) = index else {
            self.seek(accesses, number);
            return None;
        };
        self.seek(accesses, index);
        let access = accesses.get(index);
        let states = |bus: &SnoopingBus| -> Vec<LineState> {
            (0..bus.processors())
                .map(|p| bus.state(p, access.address))
                .collect()
        };
        let before = states(&self.bus_at_cursor);
        let BusOutcome {
            asked,
            then,
            evicted,
            from,
        } = self.bus_at_cursor.serve(access);
        self.position = number;
        let changes = before
            .into_iter()
            .zip(states(&self.bus_at_cursor))
            .enumerate();
        let line = self.geometry.line(access.address);
        Some(AccessDetails {
            access,
            line: self.geometry.base_address(line),
            set: self.geometry.set(line),
            course: self.outcomes[index],
            asked,
            then,
            from,
            evicted: evicted.map(|(line, state)| (self.geometry.base_address(line), state)),
            changes: changes
                .filter(|(_, (from, to))| from != to)
                .map(|(p, (from, to))| (p, from, to))
                .collect(),
        })
    }

    /// Each cache's counters at the cursor.
    pub fn counters_at_cursor(&self) -> &[Counters] {
        self.bus_at_cursor.counters()
    }

    /// The ways of a cache set at the cursor; `None` for a way that was never used.
    pub fn set(&self, processor: usize, set: usize) -> Vec<Option<CachedLine>> {
        self.bus_at_cursor.set(processor, set)
    }
}

/// The other caches' copies of a line. `holders` has one bit per cache.
#[derive(Clone, Copy, Debug, Default)]
struct OtherCopies {
    holders: u64,
    /// Whether one of them flushes the line to memory.
    flushes: bool,
}
