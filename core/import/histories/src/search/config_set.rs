//! A hash set of search configurations: sets of placed operations, each with its resulting state.
//!
//! An open-addressing table indexes two flat vectors, so entries need no separate allocations.

pub(super) struct ConfigSet {
    /// 0, or the number of an entry plus one. The length is a power of two.
    slots: Vec<u32>,
    entries: Vec<Entry>,
    sets: Vec<u64>,
}

struct Entry {
    hash: u64,
    state: u32,
    /// Where its set ends in `sets`. It starts at the end of the previous entry's.
    set_end: u32,
}

impl ConfigSet {
    pub(super) fn new() -> ConfigSet {
        ConfigSet {
            slots: vec![0; 1 << 10],
            entries: Vec::new(),
            sets: Vec::new(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Memory use.
    pub(super) fn memory_bytes(&self) -> usize {
        4 * self.slots.len()
            + size_of::<Entry>() * self.entries.capacity()
            + 8 * self.sets.capacity()
    }

    /// Adds a configuration. Returns false if it was already present.
    pub(super) fn insert(&mut self, hash: u64, set: &[u64], state: u32) -> bool {
        if (self.entries.len() + 1) * 2 > self.slots.len() {
            self.grow();
        }
        let Some(slot) = self.free_slot(hash, set, state) else {
            return false;
        };
        self.sets.extend_from_slice(set);
        self.entries.push(Entry {
            hash,
            state,
            set_end: self.sets.len() as u32,
        });
        self.slots[slot] = self.entries.len() as u32;
        true
    }

    /// The slot for a new entry, or `None` if the entry exists.
    pub(super) fn free_slot(&self, hash: u64, set: &[u64], state: u32) -> Option<usize> {
        let mask = self.slots.len() - 1;
        let mut slot = hash as usize & mask;
        while let Some(n) = (self.slots[slot] as usize).checked_sub(1) {
            let entry = &self.entries[n];
            let start = || {
                n.checked_sub(1)
                    .map_or(0, |before| self.entries[before].set_end as usize)
            };
            if entry.hash == hash
                && entry.state == state
                && self.sets[start()..entry.set_end as usize] == *set
            {
                return None;
            }
            slot = (slot + 1) & mask;
        }
        Some(slot)
    }

    fn grow(&mut self) {
        let mask = self.slots.len() * 2 - 1;
        self.slots = vec![0; mask + 1];
        for (n, entry) in self.entries.iter().enumerate() {
            let mut slot = entry.hash as usize & mask;
            while self.slots[slot] != 0 {
                slot = (slot + 1) & mask;
            }
            self.slots[slot] = n as u32 + 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_configuration_is_inserted_once_despite_hash_collisions() {
        let mut configs = ConfigSet::new();
        for is_new in [true, false] {
            for n in 0..5_000u64 {
                // Entries with colliding hashes stay distinct.
                assert_eq!(configs.insert(n % 7, &[n], (n % 3) as u32), is_new, "{n}");
            }
        }
        assert_eq!(configs.len(), 5_000);
        assert!(
            configs.insert(0, &[0], 9) && configs.insert(1, &[0], 9),
            "another state, another hash"
        );
    }
}
