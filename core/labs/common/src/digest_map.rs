//! A map for state that grows, and that many messages carry whole: it is cheap to copy, to compare
//! and to hash.

use borsh::BorshSerialize;
use lightcone_base::shared_map::SharedMap;
use std::io::{Result, Write};
use std::ops::Deref;
use xxhash_rust::xxh64::xxh64;

/// The trace hash takes a larger map by its digest.
const HASHED_ENTRIES_MAX: usize = 64;

/// Without `SENDS_KEYS`, a message carries only the values, in the order of their keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DigestMap<K, V, const SENDS_KEYS: bool = false> {
    /// The sum of the entries' hashes, which a change can update.
    digest: u64,
    entries: SharedMap<K, V>,
}

impl<K, V, const SENDS_KEYS: bool> Default for DigestMap<K, V, SENDS_KEYS> {
    fn default() -> Self {
        DigestMap {
            digest: 0,
            entries: SharedMap::default(),
        }
    }
}

impl<K, V, const SENDS_KEYS: bool> Deref for DigestMap<K, V, SENDS_KEYS> {
    type Target = SharedMap<K, V>;

    fn deref(&self) -> &SharedMap<K, V> {
        &self.entries
    }
}

fn hash(entry: &impl BorshSerialize) -> u64 {
    xxh64(&borsh::to_vec(entry).expect("a Vec takes any bytes"), 0)
}

impl<K, V, const SENDS_KEYS: bool> DigestMap<K, V, SENDS_KEYS>
where
    K: Ord + Clone + BorshSerialize,
    V: Clone + PartialEq + BorshSerialize,
{
    /// Equal maps have the same digest, whatever the order of their changes.
    pub fn digest(&self) -> u64 {
        self.digest
    }

    /// Sets a key's value, or removes the key.
    pub fn set(&mut self, key: &K, value: Option<V>) {
        let old = self.entries.get(key);
        if old == value.as_ref() {
            return;
        }
        let entry_hash = |value: Option<&V>| value.map_or(0, |value| hash(&(key, value)));
        self.digest = (self.digest)
            .wrapping_sub(entry_hash(old))
            .wrapping_add(entry_hash(value.as_ref()));
        match value {
            Some(value) => self.entries.insert(key.clone(), value),
            None => self.entries.remove(key),
        };
    }

    pub fn retain(&mut self, keeps: impl Fn(&V) -> bool) {
        let dropped = self.entries.iter().filter(|(_, value)| !keeps(value));
        for key in Vec::from_iter(dropped.map(|(key, _)| key.clone())) {
            self.set(&key, None);
        }
    }

    pub fn clear(&mut self) {
        *self = DigestMap::default();
    }
}

/// As a list.
impl<V: Clone + PartialEq + BorshSerialize> DigestMap<u32, V> {
    pub fn push(&mut self, value: V) {
        self.set(&(self.len() as u32), Some(value));
    }
}

impl<V: Clone + PartialEq + BorshSerialize> FromIterator<V> for DigestMap<u32, V> {
    fn from_iter<I: IntoIterator<Item = V>>(values: I) -> Self {
        let mut list = DigestMap::default();
        values.into_iter().for_each(|value| list.push(value));
        list
    }
}

impl<K: BorshSerialize, V: BorshSerialize, const SENDS_KEYS: bool> BorshSerialize
    for DigestMap<K, V, SENDS_KEYS>
{
    fn serialize<W: Write>(&self, writer: &mut W) -> Result<()> {
        (self.len() as u32).serialize(writer)?;
        if self.len() > HASHED_ENTRIES_MAX {
            return self.digest.serialize(writer);
        }
        for (key, value) in self.iter() {
            if SENDS_KEYS {
                key.serialize(writer)?;
            }
            value.serialize(writer)?;
        }
        Ok(())
    }
}
