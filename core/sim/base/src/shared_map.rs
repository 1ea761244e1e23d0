//! An ordered map and set whose clones share what has not changed.
//!
//! Snapshots and lookaheads clone a protocol's whole state, so whatever grows with the run has to be
//! shared. Entries lie in sorted blocks, and a change copies only its own block. Most runs fit one
//! block, where a persistent tree would allocate for every entry.

use borsh::BorshSerialize;
use std::borrow::Borrow;
use std::fmt;
use std::io;
use std::sync::Arc;

/// Larger blocks make the first change after a clone slower, and smaller ones the clone itself.
const BLOCK_LEN_MAX: usize = 128;

/// Has the methods of `BTreeMap` that the labs use.
#[derive(Clone)]
pub struct SharedMap<K, V> {
    /// No block is empty.
    blocks: Vec<Arc<Vec<(K, V)>>>,
    len: usize,
}

impl<K, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        SharedMap {
            blocks: Vec::new(),
            len: 0,
        }
    }
}

impl<K, V> SharedMap<K, V> {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        *self = SharedMap::default();
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + Clone {
        let entries = self.blocks.iter().flat_map(|block| block.iter());
        entries.map(|(key, value)| (key, value))
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }
}

impl<K: Ord + Clone, V: Clone> SharedMap<K, V> {
    /// The block in which a key belongs, and the result of a binary search there.
    fn locate<Q: Ord + ?Sized>(&self, key: &Q) -> (usize, Result<usize, usize>)
    where
        K: Borrow<Q>,
    {
        let Some((_, later)) = self.blocks.split_first() else {
            return (0, Err(0));
        };
        let block = later.partition_point(|block| block[0].0.borrow() <= key);
        let place = self.blocks[block].binary_search_by(|(other, _)| other.borrow().cmp(key));
        (block, place)
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.get_key_value(key).map(|(_, value)| value)
    }

    pub fn get_key_value<Q: Ord + ?Sized>(&self, key: &Q) -> Option<(&K, &V)>
    where
        K: Borrow<Q>,
    {
        let (block, place) = self.locate(key);
        let (key, value) = place.ok().map(|index| &self.blocks[block][index])?;
        Some((key, value))
    }

    /// The keys that are greater than one.
    pub fn keys_after<Q: Ord + ?Sized>(
        &self,
        key: &Q,
    ) -> impl Iterator<Item = &K> + use<'_, K, V, Q>
    where
        K: Borrow<Q>,
    {
        let (block, place) = self.locate(key);
        let entries = self.blocks[block..].iter().flat_map(|block| block.iter());
        entries
            .skip(place.map_or_else(|index| index, |index| index + 1))
            .map(|(key, _)| key)
    }

    /// The entries that `other` lacks or has with another value. Blocks that both share cost nothing.
    pub fn entries_not_in<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a (K, V)>
    where
        V: PartialEq,
    {
        let is_shared = |block: &Arc<Vec<(K, V)>>| {
            let (index, _) = other.locate(&block[0].0);
            (other.blocks.get(index)).is_some_and(|same| Arc::ptr_eq(block, same))
        };
        let blocks = self.blocks.iter().filter(move |block| !is_shared(block));
        blocks
            .flat_map(|block| block.iter())
            .filter(|(key, value)| other.get(key) != Some(value))
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.get(key).is_some()
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let (block, place) = self.locate(key);
        Some(self.value_mut(block, place.ok()?))
    }

    fn value_mut(&mut self, block: usize, index: usize) -> &mut V {
        &mut Arc::make_mut(&mut self.blocks[block])[index].1
    }

    /// The key's value, which `default` makes if there is none.
    pub fn get_or_insert_with(&mut self, key: K, default: impl FnOnce() -> V) -> &mut V {
        match self.locate(&key) {
            (block, Ok(index)) => self.value_mut(block, index),
            (block, Err(index)) => self.insert_at(block, index, (key, default())),
        }
    }

    /// Returns the previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.locate(&key) {
            (block, Ok(index)) => Some(std::mem::replace(self.value_mut(block, index), value)),
            (block, Err(index)) => {
                self.insert_at(block, index, (key, value));
                None
            }
        }
    }

    fn insert_at(&mut self, mut block: usize, mut index: usize, entry: (K, V)) -> &mut V {
        const HALF: usize = BLOCK_LEN_MAX / 2;
        if self.blocks.is_empty() {
            self.blocks.push(Arc::default());
        } else if self.blocks[block].len() == BLOCK_LEN_MAX {
            let first_half = Arc::make_mut(&mut self.blocks[block]);
            let second_half = first_half.split_off(HALF);
            // Keys mostly grow, so this half will stay as it is.
            first_half.shrink_to_fit();
            self.blocks.insert(block + 1, Arc::new(second_half));
            if index > HALF {
                block += 1;
                index -= HALF;
            }
        }
        self.len += 1;
        Arc::make_mut(&mut self.blocks[block]).insert(index, entry);
        self.value_mut(block, index)
    }

    pub fn remove(&mut self, key: &K) -> Option<V> {
        let (block, place) = self.locate(key);
        let index = place.ok()?;
        let (_, value) = Arc::make_mut(&mut self.blocks[block]).remove(index);
        if self.blocks[block].is_empty() {
            self.blocks.remove(block);
        }
        self.len -= 1;
        Some(value)
    }

    pub fn retain(&mut self, keeps: impl Fn(&K, &V) -> bool) {
        for block in &mut self.blocks {
            if !block.iter().all(|(key, value)| keeps(key, value)) {
                Arc::make_mut(block).retain(|(key, value)| keeps(key, value));
            }
        }
        self.blocks.retain(|block| !block.is_empty());
        self.len = self.blocks.iter().map(|block| block.len()).sum();
    }

    /// This copies every block that is shared.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        let entries = self.blocks.iter_mut().flat_map(Arc::make_mut);
        entries.map(|(_, value)| value)
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for SharedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = SharedMap::default();
        for (key, value) in entries {
            map.insert(key, value);
        }
        map
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for SharedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<K: Eq, V: Eq> Eq for SharedMap<K, V> {}

/// The same bytes as for a `BTreeMap`.
impl<K: BorshSerialize, V: BorshSerialize> BorshSerialize for SharedMap<K, V> {
    fn serialize<W: io::Write>(&self, writer: &mut W) -> io::Result<()> {
        (self.len as u32).serialize(writer)?;
        self.iter().try_for_each(|entry| entry.serialize(writer))
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SharedMap<K, V> {
    // Equal maps may have different blocks.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

/// The keys of a [`SharedMap`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct SharedSet<K>(SharedMap<K, ()>);

impl<K> Default for SharedSet<K> {
    fn default() -> Self {
        SharedSet(SharedMap::default())
    }
}

impl<K: Ord + Clone> SharedSet<K> {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn contains(&self, key: &K) -> bool {
        self.0.contains_key(key)
    }

    pub fn iter(&self) -> impl Iterator<Item = &K> {
        self.0.keys()
    }

    /// Returns whether the key is new.
    pub fn insert(&mut self, key: K) -> bool {
        self.0.insert(key, ()).is_none()
    }

    /// Returns whether the key was there.
    pub fn remove(&mut self, key: &K) -> bool {
        self.0.remove(key).is_some()
    }
}

impl<K: Ord + Clone> Extend<K> for SharedSet<K> {
    fn extend<I: IntoIterator<Item = K>>(&mut self, keys: I) {
        for key in keys {
            self.insert(key);
        }
    }
}
