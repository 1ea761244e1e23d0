//! Runs a memory trace through caches, classifies each miss, and seeks to any access.
//!
//! A miss is classified by how the line left the cache (Culler & Singh 1999, §5.4): never loaded (cold), evicted
//! (replaced) or invalidated. After an invalidation, it is *true sharing* if another processor has since written the
//! accessed word, and *false sharing* if only other words were written (Eggers & Jeremiassen, "Eliminating False
//! Sharing", ICPP 1991). Words are identified by address, since traces give no access sizes.
//!
//! Invalidations are remembered forever here. Caches on the simulated bus can classify a sharing miss only until the
//! line's slot is reused.

use super::{
    ACCESSES_MAX, Access, Accesses, Counters, Does, Escape, Event, Geometry, Held, Outcome, PROCESSORS_MAX, Rules,
    State, System, Transaction, table,
};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use strum::VariantArray;

/// Maximum number of slots in all caches together, to fit into a browser's memory.
const PLACES_MAX: usize = 1 << 20;
/// Memory budget for snapshots, in cache slots.
const SNAPSHOT_PLACES: usize = 1 << 20;
/// Minimum number of accesses between snapshots.
const SPACING_MIN: usize = 4_096;

/// The cause of a miss.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub enum Cause {
    /// It was never in this cache.
    Cold,
    /// It was evicted.
    Replaced,
    /// Another processor wrote the same word.
    TrueSharing,
    /// Other processors wrote other words of the line only.
    FalseSharing,
}

impl Cause {
    pub const ALL: [Cause; Cause::VARIANTS.len()] = *Cause::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        match self {
            Cause::Cold => "cold",
            Cause::Replaced => "replaced",
            Cause::TrueSharing => "true sharing",
            Cause::FalseSharing => "false sharing",
        }
    }

    /// An explanation for the user.
    pub const fn says(self) -> &'static str {
        match self {
            Cause::Cold => "This cache has never held the line.",
            Cause::Replaced => {
                "The line was evicted to make room for another line in its set, or the cache was flushed."
            }
            Cause::TrueSharing => {
                "Another processor's write invalidated the line, and the requested word has been written by another \
                 processor since this cache last held it."
            }
            Cause::FalseSharing => {
                "Another processor's write invalidated the line, but only other words in it have been written, not the \
                 requested one."
            }
        }
    }
}

/// The outcome of an access, packed into a byte.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Course(u8);

impl Course {
    const CAUSE: u8 = 0b111;
    const UPGRADE: u8 = 1 << 3;
    const WRITE_BACK: u8 = 1 << 4;
    const FLUSH: u8 = 1 << 5;
    const TAKES: u8 = 1 << 6;

    fn new(cause: Option<Cause>, flags: [(u8, bool); 4]) -> Course {
        let set = flags.into_iter().filter(|(_, is)| *is).map(|(flag, _)| flag).sum::<u8>();
        Course(cause.map_or(0, |cause| cause as u8 + 1) | set)
    }

    /// The cause of the miss; `None` for a hit.
    pub fn cause(self) -> Option<Cause> {
        usize::from(self.0 & Course::CAUSE).checked_sub(1).map(|i| Cause::ALL[i])
    }

    /// Whether the access matches a filter.
    pub fn is(self, sort: Sort) -> bool {
        match sort {
            Sort::Any => true,
            Sort::Miss => self.cause().is_some(),
            Sort::FalseSharing => self.cause() == Some(Cause::FalseSharing),
            Sort::TrueSharing => self.cause() == Some(Cause::TrueSharing),
            Sort::Upgrade => self.0 & Course::UPGRADE != 0,
            Sort::Invalidation => self.0 & Course::TAKES != 0,
            Sort::WriteBack => self.0 & (Course::WRITE_BACK | Course::FLUSH) != 0,
        }
    }
}

/// Kinds of accesses to search for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sort {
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

impl Sort {
    /// All kinds, with their names.
    pub const ALL: [(Sort, &'static str); 7] = [
        (Sort::Any, "any access"),
        (Sort::Miss, "miss"),
        (Sort::FalseSharing, "false sharing"),
        (Sort::TrueSharing, "true sharing"),
        (Sort::Upgrade, "upgrade"),
        (Sort::Invalidation, "invalidation"),
        (Sort::WriteBack, "write-back"),
    ];
}

/// A search filter for accesses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wanted {
    pub sort: Sort,
    /// An address in the line to match; `None` matches all lines.
    pub line: Option<u64>,
}

/// The misses and invalidations of one line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LineTally {
    /// Indexed by [`Cause`].
    pub misses: [u32; 4],
    pub invalidations: u32,
}

impl LineTally {
    pub fn of(&self, cause: Cause) -> u32 {
        self.misses[cause as usize]
    }

    pub fn all(&self) -> u32 {
        self.misses.iter().sum()
    }
}

/// One processor's access counts for one word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WordUse {
    pub address: u64,
    pub processor: usize,
    pub reads: u32,
    pub writes: u32,
}

/// What an access did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub access: Access,
    /// The first address of its line.
    pub line: u64,
    pub set: usize,
    /// Hit or miss.
    pub course: Course,
    /// The bus transaction, if one was needed.
    pub asked: Option<Transaction>,
    /// The second bus transaction, if one was needed.
    pub then: Option<Transaction>,
    /// The cache that supplied the line; `None` if memory did or no data was needed.
    pub from: Option<usize>,
    /// Base address and state of the evicted line.
    pub evicted: Option<(u64, State)>,
    /// Caches whose line changed, with its state before and after.
    pub changes: Vec<(usize, State, State)>,
}

/// The access at which a line left a cache, and whether it was invalidated.
#[derive(Clone, Copy, Debug)]
struct Left {
    at: u32,
    taken: bool,
}

/// The last write to a word, and the last one by a different processor. Without write-allocate, the processor that
/// misses may itself be the last writer.
#[derive(Clone, Copy, Debug, Default)]
struct Written {
    last: Option<(u32, u8)>,
    by_another: Option<u32>,
}

impl Written {
    fn note(&mut self, index: u32, processor: usize) {
        if let Some((before, _)) = self.last.filter(|(_, by)| usize::from(*by) != processor) {
            self.by_another = Some(before);
        }
        self.last = Some((index, processor as u8));
    }

    /// Whether another processor wrote the word at access `at` or later.
    fn since(self, at: u32, processor: usize) -> bool {
        let index = match self.last {
            Some((index, by)) if usize::from(by) != processor => Some(index),
            _ => self.by_another,
        };
        index.is_some_and(|index| index >= at)
    }
}

/// A trace run through caches.
#[derive(Clone, Debug)]
pub struct Study {
    geometry: Geometry,
    /// The state after all accesses run so far.
    system: System,
    courses: Vec<Course>,
    /// Per processor: how each absent line left its cache.
    left: Vec<BTreeMap<u64, Left>>,
    /// When each word was last written, and by whom.
    written: BTreeMap<u64, Written>,
    lines: BTreeMap<u64, LineTally>,
    spacing: usize,
    /// States after 0, `spacing`, 2 × `spacing`… accesses.
    snapshots: Vec<System>,
    /// The cursor. `there` is the state at the cursor.
    position: usize,
    there: System,
}

impl Study {
    /// Starts with empty caches. Fails if there are too many lines or processors.
    pub fn new(processors: usize, geometry: Geometry, rules: impl Into<Rules>) -> Result<Study, String> {
        let places = processors.max(1) * geometry.sets() * geometry.ways();
        if processors > PROCESSORS_MAX || places > PLACES_MAX {
            return Err(format!(
                "the caches are too large or too many ({processors} × {} lines): at most {PLACES_MAX} lines in total \
                 and {PROCESSORS_MAX} caches are supported",
                places / processors.max(1)
            ));
        }
        let system = System::new(processors, geometry, rules);
        // The product does not fit into the 32 bits of a `usize` in the browser.
        let spacing = ((places as u64 * ACCESSES_MAX as u64 / SNAPSHOT_PLACES as u64) as usize).max(SPACING_MIN);
        Ok(Study {
            geometry,
            courses: Vec::new(),
            left: vec![BTreeMap::new(); processors],
            written: BTreeMap::new(),
            lines: BTreeMap::new(),
            spacing,
            snapshots: vec![system.clone()],
            position: 0,
            there: system.clone(),
            system,
        })
    }

    /// Runs up to `budget` more accesses, and returns true when all are done.
    ///
    /// # Panics
    /// If an access's processor is out of range.
    pub fn run(&mut self, accesses: &Accesses, budget: usize) -> bool {
        let end = accesses.len().min(self.courses.len() + budget);
        for index in self.courses.len()..end {
            if index > 0 && index.is_multiple_of(self.spacing) {
                self.snapshots.push(self.system.clone());
            }
            let course = self.serve(index as u32, accesses.get(index));
            self.courses.push(course);
        }
        end == accesses.len()
    }

    fn serve(&mut self, index: u32, access: Access) -> Course {
        let Access { processor, write, address, escape } = access;
        if escape == Some(Escape::Flush) {
            let lines = self.system.flush(processor);
            self.left[processor].extend(lines.iter().map(|(line, _)| (*line, Left { at: index, taken: false })));
            return Course(if lines.iter().any(|(_, state)| state.is_dirty()) { Course::WRITE_BACK } else { 0 });
        }
        let own = self.system.state(processor, address);
        let event = if write { Event::PrWr } else { Event::PrRd };
        let silent = table(self.system.rules().family, own, event).is_some_and(|cell| cell.does == Does::Hit);
        let others = if silent { Others::default() } else { self.others(processor, address, write) };
        let outcome = self.system.serve(access);
        let course = if silent { Course::default() } else { self.note(index, access, own, others, outcome) };
        if write {
            self.written.entry(address).or_default().note(index, processor);
        }
        course
    }

    /// Classifies an access that used the bus. Call it before recording the access's own write.
    fn note(&mut self, index: u32, access: Access, own: State, others: Others, outcome: Outcome) -> Course {
        let Access { processor, write, address, .. } = access;
        let line = self.geometry.line(address);
        let cause = (!own.is_valid()).then(|| self.cause(processor, line, address));
        if let Some(cause) = cause {
            // Without write-allocate the line stays absent, so keep the entry for the next miss.
            if self.system.state(processor, address).is_valid() {
                self.left[processor].remove(&line);
            }
            self.lines.entry(line).or_default().misses[cause as usize] += 1;
        }
        if let Some((evicted, _)) = outcome.evicted {
            self.left[processor].insert(evicted, Left { at: index, taken: false });
        }
        let invalidates = write && others.holders != 0 && !self.system.rules().family.updates();
        if invalidates {
            for (other, left) in self.left.iter_mut().enumerate().filter(|(p, _)| others.holders >> p & 1 == 1) {
                debug_assert_ne!(other, processor, "who writes keeps the line");
                left.insert(line, Left { at: index, taken: true });
            }
            self.lines.entry(line).or_default().invalidations += others.holders.count_ones();
        }
        Course::new(
            cause,
            [
                (Course::UPGRADE, outcome.asked == Some(Transaction::BusUpgr)),
                (Course::WRITE_BACK, outcome.evicted.is_some_and(|(_, state)| state.is_dirty())),
                (Course::FLUSH, others.flushes),
                (Course::TAKES, invalidates),
            ],
        )
    }

    fn others(&self, processor: usize, address: u64, write: bool) -> Others {
        let others = (0..self.left.len()).filter(|&p| p != processor);
        let family = self.system.rules().family;
        let event = if write && !family.updates() { Event::BusRdX } else { Event::BusRd };
        others.fold(Others::default(), |all, p| {
            let state = self.system.state(p, address);
            let holders = all.holders | u64::from(state.is_valid()) << p;
            let flushes = table(family, state, event).is_some_and(|cell| cell.does == Does::Flush);
            Others { holders, flushes: all.flushes || flushes }
        })
    }

    fn cause(&self, processor: usize, line: u64, address: u64) -> Cause {
        match self.left[processor].get(&line) {
            None => Cause::Cold,
            Some(Left { taken: false, .. }) => Cause::Replaced,
            Some(Left { at, .. })
                if self.written.get(&address).is_some_and(|written| written.since(*at, processor)) =>
            {
                Cause::TrueSharing
            }
            Some(_) => Cause::FalseSharing,
        }
    }

    /// How many accesses were run.
    pub fn len(&self) -> usize {
        self.courses.len()
    }

    pub fn is_empty(&self) -> bool {
        self.courses.is_empty()
    }

    pub fn geometry(&self) -> Geometry {
        self.geometry
    }

    /// Each cache's counters after all accesses run so far.
    pub fn counters(&self) -> &[Counters] {
        self.system.counters()
    }

    /// The outcome of an access, counted from 0.
    pub fn course(&self, index: usize) -> Course {
        self.courses[index]
    }

    /// Miss counts by cause in `count` roughly equal parts of the trace.
    pub fn stretches(&self, count: usize) -> Vec<[u32; 4]> {
        let mut sums = vec![[0; 4]; count];
        let all = self.len().max(1);
        for (index, course) in self.courses.iter().enumerate() {
            if let Some(cause) = course.cause() {
                sums[index * count / all][cause as usize] += 1;
            }
        }
        sums
    }

    /// The `most` costliest lines with their base addresses, ranked by sharing misses, then by all misses.
    pub fn costly(&self, most: usize) -> Vec<(u64, LineTally)> {
        let mut lines: Vec<(u64, LineTally)> = self.lines.iter().map(|(line, tally)| (*line, *tally)).collect();
        let shared = |t: &LineTally| t.of(Cause::TrueSharing) + t.of(Cause::FalseSharing);
        lines.sort_by_key(|(line, tally)| (Reverse((shared(tally), tally.all())), *line));
        lines.truncate(most);
        lines.iter().map(|(line, tally)| (self.geometry.base(*line), *tally)).collect()
    }

    /// Access counts per word and processor for one line, sorted by address. Scans the whole trace.
    pub fn words(&self, accesses: &Accesses, base: u64) -> Vec<WordUse> {
        let line = self.geometry.line(base);
        let mut words: BTreeMap<(u64, usize), (u32, u32)> = BTreeMap::new();
        for access in
            accesses.iter().take(self.len()).filter(|a| a.escape.is_none() && self.geometry.line(a.address) == line)
        {
            let (reads, writes) = words.entry((access.address, access.processor)).or_default();
            *if access.write { writes } else { reads } += 1;
        }
        let word = |((address, processor), (reads, writes))| WordUse { address, processor, reads, writes };
        words.into_iter().map(word).collect()
    }

    /// The nearest matching access after or before access `from`. Accesses are counted from 1.
    pub fn find(&self, accesses: &Accesses, from: usize, forward: bool, wanted: Wanted) -> Option<usize> {
        let on_it =
            |base: u64, index: usize| self.geometry.line(accesses.get(index).address) == self.geometry.line(base);
        let is =
            |index: &usize| self.courses[*index].is(wanted.sort) && wanted.line.is_none_or(|base| on_it(base, *index));
        let index = if forward {
            (from.min(self.len())..self.len()).find(is)
        } else {
            (0..from.min(self.len()).saturating_sub(1)).rev().find(is)
        };
        index.map(|index| index + 1)
    }

    /// Number of accesses before the cursor.
    pub fn position(&self) -> usize {
        self.position
    }

    /// Moves the cursor to just after the first `position` accesses, clamped to those run so far.
    pub fn seek(&mut self, accesses: &Accesses, position: usize) {
        let position = position.min(self.len());
        let kept = (position / self.spacing).min(self.snapshots.len() - 1);
        if position < self.position || self.position < kept * self.spacing {
            self.there = self.snapshots[kept].clone();
            self.position = kept * self.spacing;
        }
        for index in self.position..position {
            self.there.serve(accesses.get(index));
        }
        self.position = position;
    }

    /// Seeks to just after access `number` (from 1) and describes it. Returns `None` for 0 or past the end.
    pub fn step_to(&mut self, accesses: &Accesses, number: usize) -> Option<Step> {
        let index = number.checked_sub(1).filter(|index| *index < self.len());
        let Some(index) = index else {
            self.seek(accesses, number);
            return None;
        };
        self.seek(accesses, index);
        let access = accesses.get(index);
        let states = |system: &System| -> Vec<State> {
            (0..system.processors()).map(|p| system.state(p, access.address)).collect()
        };
        let before = states(&self.there);
        let Outcome { asked, then, evicted, from } = self.there.serve(access);
        self.position = number;
        let changes = before.into_iter().zip(states(&self.there)).enumerate();
        let line = self.geometry.line(access.address);
        Some(Step {
            access,
            line: self.geometry.base(line),
            set: self.geometry.set(line),
            course: self.courses[index],
            asked,
            then,
            from,
            evicted: evicted.map(|(line, state)| (self.geometry.base(line), state)),
            changes: changes.filter(|(_, (from, to))| from != to).map(|(p, (from, to))| (p, from, to)).collect(),
        })
    }

    /// Each cache's counters at the cursor.
    pub fn counters_here(&self) -> &[Counters] {
        self.there.counters()
    }

    /// The ways of a cache set at the cursor; `None` for a way that was never used.
    pub fn set(&self, processor: usize, set: usize) -> Vec<Option<Held>> {
        self.there.set(processor, set)
    }
}

/// The other caches' copies of a line. `holders` has one bit per cache.
#[derive(Clone, Copy, Debug, Default)]
struct Others {
    holders: u64,
    /// Whether one of them flushes the line to memory.
    flushes: bool,
}

#[cfg(test)]
mod tests;
