//! A set-associative cache with LRU replacement.

use super::{Family, Rules, State, Supplier};

/// A slot for one cache line.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Way<K, V> {
    /// Identifies the line. Kept after invalidation, until the slot is reused.
    pub key: K,
    /// I if the slot was never used.
    pub state: State,
    pub value: V,
    /// The cache's use counter at the last access; 0 if never used.
    used: u64,
}

/// A set-associative cache. Slots are numbered `set * ways + way`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Cache<K, V> {
    ways: usize,
    slots: Vec<Way<K, V>>,
    uses: u64,
}

impl<K: Clone + Default + PartialEq, V: Clone + Default> Cache<K, V> {
    /// An empty cache. Panics if `sets` or `ways` is 0.
    pub fn new(sets: usize, ways: usize) -> Cache<K, V> {
        assert!(sets > 0 && ways > 0, "a cache has a place for one line at least");
        let empty = Way { key: K::default(), state: State::I, value: V::default(), used: 0 };
        Cache { ways, slots: vec![empty; sets * ways], uses: 0 }
    }

    pub fn sets(&self) -> impl Iterator<Item = &[Way<K, V>]> {
        self.slots.chunks(self.ways)
    }

    /// The slot that holds a valid copy of the line.
    #[inline]
    pub fn find(&self, set: usize, key: &K) -> Option<usize> {
        let first = set * self.ways;
        let here = self.slots[first..first + self.ways].iter().position(|w| w.key == *key && w.state.is_valid());
        here.map(|way| first + way)
    }

    /// The slot for a new line: its own invalidated slot, else any invalid one, else the least recently used.
    pub fn victim(&self, set: usize, key: &K) -> usize {
        let first = set * self.ways;
        let ways = &self.slots[first..first + self.ways];
        let free = |w: &Way<K, V>| !w.state.is_valid();
        let own = ways.iter().position(|w| free(w) && w.used > 0 && w.key == *key);
        let oldest = || (0..ways.len()).min_by_key(|&way| ways[way].used).expect("a set has a way");
        first + own.or_else(|| ways.iter().position(free)).unwrap_or_else(oldest)
    }

    #[inline]
    pub fn at(&self, slot: usize) -> &Way<K, V> {
        &self.slots[slot]
    }

    #[inline]
    pub fn set_state(&mut self, slot: usize, state: State) {
        self.slots[slot].state = state;
    }

    pub fn set_value(&mut self, slot: usize, value: V) {
        self.slots[slot].value = value;
    }

    /// Stores a line and marks it as most recently used.
    #[inline]
    pub fn put(&mut self, slot: usize, key: K, state: State, value: V) {
        self.slots[slot] = Way { key, state, value, used: self.slots[slot].used };
        self.touch(slot);
    }

    /// Marks a slot as most recently used.
    #[inline]
    pub fn touch(&mut self, slot: usize) {
        self.uses += 1;
        self.slots[slot].used = self.uses;
    }

    /// Whether the slot has ever held a line.
    pub fn was_used(&self, slot: usize) -> bool {
        self.slots[slot].used > 0
    }

    /// The slot's LRU rank in its set: 0 is the most recently used.
    pub fn rank(&self, slot: usize) -> usize {
        let set = slot / self.ways * self.ways;
        let used = self.slots[slot].used;
        self.slots[set..set + self.ways].iter().filter(|w| w.state.is_valid() && w.used > used).count()
    }

    /// All valid lines.
    pub fn valid(&self) -> impl Iterator<Item = &Way<K, V>> {
        self.slots.iter().filter(|w| w.state.is_valid())
    }

    /// Total number of slots.
    pub fn places(&self) -> usize {
        self.slots.len()
    }
}

/// Maximum cache size.
pub const SIZE_BYTES_MAX: u64 = 1 << 30;
/// Maximum lines per cache (64 MB with 64-byte lines), so that 64 simulated caches fit into memory.
pub const LINES_MAX: u64 = 1 << 20;

/// The size and protocol shared by all caches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Shape {
    /// Bytes per cache.
    pub size: u64,
    /// Lines per set.
    pub ways: u64,
    /// Bytes per line.
    pub line: u64,
    pub family: Family,
    pub supplier: Supplier,
}

impl Shape {
    /// Validates the sizes with [`Geometry::new`].
    pub fn geometry(&self) -> Result<Geometry, String> {
        Geometry::new(self.size, self.ways, self.line)
    }

    pub const fn rules(&self) -> Rules {
        Rules { family: self.family, supplier: self.supplier }
    }
}

/// Maps addresses to lines and sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Geometry {
    line_bits: u32,
    sets: u64,
    ways: u64,
}

impl Geometry {
    /// `size` and `line` are in bytes. Fails if the cache is too large, or the line size or set count is not a power of
    /// two.
    pub fn new(size: u64, ways: u64, line: u64) -> Result<Geometry, String> {
        if !line.is_power_of_two() {
            return Err(format!("the line size must be a power of two, not {line}"));
        }
        if ways == 0 || size == 0 || size > SIZE_BYTES_MAX {
            return Err(format!("a cache needs at least one way and a size of 1 to {SIZE_BYTES_MAX} bytes"));
        }
        let set = ways.checked_mul(line).filter(|set| size.is_multiple_of(*set) && (size / set).is_power_of_two());
        let Some(set) = set else {
            return Err(format!(
                "the number of sets must be a power of two, but size / (ways × line) is {size} / ({ways} × {line})"
            ));
        };
        if size / line > LINES_MAX {
            return Err(format!("a cache can have at most {LINES_MAX} lines, not {}", size / line));
        }
        Ok(Geometry { line_bits: line.trailing_zeros(), sets: size / set, ways })
    }

    /// Number of sets.
    pub const fn sets(&self) -> usize {
        self.sets as usize
    }

    /// Lines per set.
    pub const fn ways(&self) -> usize {
        self.ways as usize
    }

    /// The number of the line that an address is in.
    #[inline]
    pub const fn line(&self, address: u64) -> u64 {
        address >> self.line_bits
    }

    /// The first address of a line.
    pub const fn base(&self, line: u64) -> u64 {
        line << self.line_bits
    }

    /// The set of a line.
    #[inline]
    pub const fn set(&self, line: u64) -> usize {
        (line & (self.sets - 1)) as usize
    }
}
