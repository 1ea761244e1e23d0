//! An insert-only set of state hashes.

/// Initial capacity. The capacity is always a power of two.
const PLACES: usize = 1 << 10;

/// An open-addressing table, indexed by the low bits of each hash.
#[derive(Clone, Debug, Default)]
pub(super) struct Known {
    /// 0 marks an empty slot.
    places: Vec<u64>,
    taken: usize,
}

impl Known {
    /// Returns false if the hash was already present.
    pub(super) fn insert(&mut self, hash: u64) -> bool {
        if self.taken * 2 >= self.places.len() {
            let size = (self.places.len() * 2).max(PLACES);
            let before = std::mem::replace(&mut self.places, vec![0; size]);
            for hash in before.into_iter().filter(|hash| *hash != 0) {
                self.put(hash);
            }
        }
        let is_new = self.put(hash.max(1));
        self.taken += usize::from(is_new);
        is_new
    }

    fn put(&mut self, hash: u64) -> bool {
        let mask = self.places.len() - 1;
        let mut place = hash as usize & mask;
        loop {
            match self.places[place] {
                0 => {
                    self.places[place] = hash;
                    return true;
                }
                there if there == hash => return false,
                _ => place = (place + 1) & mask,
            }
        }
    }
}
