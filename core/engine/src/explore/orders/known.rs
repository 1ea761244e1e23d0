//! A set of hashes that is only ever asked whether something is in it.

/// Places at first; a power of two, as ever after.
const PLACES: usize = 1 << 10;

/// Hashes in a table with open addressing: their own bits say where they stand.
#[derive(Clone, Debug, Default)]
pub(super) struct Known {
    /// 0 where nothing stands.
    places: Vec<u64>,
    taken: usize,
}

impl Known {
    /// Puts a hash in. False when it was there.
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
