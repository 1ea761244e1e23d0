//! A set-associative cache with LRU replacement.

use super::{CoherenceConfig, CoherenceProtocol, LineState, Supplier};

/// A slot for one cache line.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CacheSlot<K, V> {
    /// Identifies the line. Kept after invalidation, until the slot is reused.
    pub key: K,
    /// I if the slot was never used.
    pub state: LineState,
    pub value: V,
    /// The cache's use counter at the last access; 0 if never used.
    last_used: u64,
}

/// A set-associative cache. Slots are numbered `set * ways + way`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Cache<K, V> {
    ways: usize,
    slots: Vec<CacheSlot<K, V>>,
    use_counter: u64,
}

impl<K: Clone + Default + PartialEq, V: Clone + Default> Cache<K, V> {
    /// An empty cache. Panics if `sets` or `ways` is 0.
    pub fn new(sets: usize, ways: usize) -> Cache<K, V> {
        assert!(
            sets > 0 && ways > 0,
            "a cache has a place for one line at least"
        );
        Cache {
            ways,
            slots: vec![CacheSlot::default(); sets * ways],
            use_counter: 0,
        }
    }

    pub fn sets(&self) -> impl Iterator<Item = &[CacheSlot<K, V>]> {
        self.slots.chunks(self.ways)
    }

    /// The slot that holds a valid copy of the line.
    #[inline]
    pub fn find(&self, set: usize, key: &K) -> Option<usize> {
        let first = set * self.ways;
        let found = self.slots[first..first + self.ways]
            .iter()
            .position(|w| w.key == *key && w.state.is_valid());
        found.map(|way| first + way)
    }

    /// The slot for a new line: its own invalidated slot, else any invalid one, else the least
    /// recently used.
    pub fn victim(&self, set: usize, key: &K) -> usize {
        let first = set * self.ways;
        let ways = &self.slots[first..first + self.ways];
        let is_free = |w: &CacheSlot<K, V>| !w.state.is_valid();
        let same_line = ways
            .iter()
            .position(|w| is_free(w) && w.last_used > 0 && w.key == *key);
        let oldest = || {
            (0..ways.len())
                .min_by_key(|&way| ways[way].last_used)
                .expect("a set has a way")
        };
        first
            + same_line
                .or_else(|| ways.iter().position(is_free))
                .unwrap_or_else(oldest)
    }

    #[inline]
    pub fn at(&self, slot: usize) -> &CacheSlot<K, V> {
        &self.slots[slot]
    }

    #[inline]
    pub fn set_state(&mut self, slot: usize, state: LineState) {
        self.slots[slot].state = state;
    }

    pub fn set_value(&mut self, slot: usize, value: V) {
        self.slots[slot].value = value;
    }

    /// Stores a line and marks it as most recently used.
    #[inline]
    pub fn put(&mut self, slot: usize, key: K, state: LineState, value: V) {
        self.slots[slot] = CacheSlot {
            key,
            state,
            value,
            last_used: self.slots[slot].last_used,
        };
        self.touch(slot);
    }

    /// Marks a slot as most recently used.
    #[inline]
    pub fn touch(&mut self, slot: usize) {
        self.use_counter += 1;
        self.slots[slot].last_used = self.use_counter;
    }

    /// Whether the slot has ever held a line.
    pub fn was_used(&self, slot: usize) -> bool {
        self.slots[slot].last_used > 0
    }

    /// The slot's LRU rank in its set: 0 is the most recently used.
    pub fn lru_rank(&self, slot: usize) -> usize {
        let set_start = slot / self.ways * self.ways;
        let last_used = self.slots[slot].last_used;
        self.slots[set_start..set_start + self.ways]
            .iter()
            .filter(|w| w.state.is_valid() && w.last_used > last_used)
            .count()
    }

    /// All valid lines.
    pub fn valid_lines(&self) -> impl Iterator<Item = &CacheSlot<K, V>> {
        self.slots.iter().filter(|w| w.state.is_valid())
    }

    /// Total number of slots.
    pub fn slot_count(&self) -> usize {
        self.slots.len()
    }
}

/// Maximum cache size.
pub const SIZE_BYTES_MAX: u64 = 1 << 30;
/// Maximum lines per cache (64 MB with 64-byte lines), so that 64 simulated caches fit into memory.
pub const LINES_MAX: u64 = 1 << 20;

/// The size and protocol shared by all caches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CacheConfig {
    /// Bytes per cache.
    pub size: u64,
    /// Lines per set.
    pub ways: u64,
    /// Bytes per line.
    pub line: u64,
    /// The coherence protocol, such as MESI.
    pub family: CoherenceProtocol,
    pub supplier: Supplier,
}

impl CacheConfig {
    /// Validates the sizes with [`CacheGeometry::new`].
    pub fn geometry(&self) -> Result<CacheGeometry, String> {
        CacheGeometry::new(self.size, self.ways, self.line)
    }

    pub const fn rules(&self) -> CoherenceConfig {
        CoherenceConfig {
            family: self.family,
            supplier: self.supplier,
        }
    }
}

/// Maps addresses to lines and sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CacheGeometry {
    line_bits: u32,
    sets: u64,
    ways: u64,
}

impl CacheGeometry {
    /// `size` and `line` are in bytes. Fails if the cache is too large, or the line size or set
    /// count is not a power of two.
    pub fn new(size: u64, ways: u64, line: u64) -> Result<CacheGeometry, String> {
        if !line.is_power_of_two() {
            return Err(format!("the line size must be a power of two, not {line}"));
        }
        if ways == 0 || size == 0 || size > SIZE_BYTES_MAX {
            return Err(format!(
                "a cache needs at least one way and a size of 1 to {SIZE_BYTES_MAX} bytes"
            ));
        }
        let set_bytes = ways.checked_mul(line).filter(|set_bytes| {
            size.is_multiple_of(*set_bytes) && (size / set_bytes).is_power_of_two()
        });
        let Some(set_bytes) = set_bytes else {
            return Err(format!(
                "the number of sets must be a power of two, but size / (ways × line) is {size} / \
                 ({ways} × {line})"
            ));
        };
        if size / line > LINES_MAX {
            return Err(format!(
                "a cache can have at most {LINES_MAX} lines, not {}",
                size / line
            ));
        }
        Ok(CacheGeometry {
            line_bits: line.trailing_zeros(),
            sets: size / set_bytes,
            ways,
        })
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
    pub const fn base_address(&self, line: u64) -> u64 {
        line << self.line_bits
    }

    /// The set of a line.
    #[inline]
    pub const fn set(&self, line: u64) -> usize {
        (line & (self.sets - 1)) as usize
    }
}
