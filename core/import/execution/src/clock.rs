//! A compact vector clock, since a log can have hundreds of thousands.

/// A sparse vector clock: (host, entry) pairs sorted by host, without zero entries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VectorClock(Entries);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Entries {
    /// The common case: all entries fit into 32 bits.
    U32(Box<[(u32, u32)]>),
    /// Boxed twice, so that the enum needs no extra space for its tag.
    U64(Box<Box<[(u32, u64)]>>),
}

impl VectorClock {
    /// A clock of entries that stand in the order of the hosts.
    pub fn new(entries: &[(u32, u64)]) -> VectorClock {
        if entries.iter().any(|(_, entry)| *entry > u32::MAX.into()) {
            return VectorClock(Entries::U64(Box::new(entries.into())));
        }
        VectorClock(Entries::U32(
            entries
                .iter()
                .map(|(host, entry)| (*host, *entry as u32))
                .collect(),
        ))
    }

    pub fn len(&self) -> usize {
        match &self.0 {
            Entries::U32(entries) => entries.len(),
            Entries::U64(entries) => entries.len(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn entry_at(&self, index: usize) -> (u32, u64) {
        match &self.0 {
            Entries::U32(entries) => (entries[index].0, entries[index].1.into()),
            Entries::U64(entries) => entries[index],
        }
    }

    /// Hosts with their entries.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (u32, u64)> + '_ {
        (0..self.len()).map(|index| self.entry_at(index))
    }

    /// A host's entry; 0 if absent.
    pub fn entry(&self, host: u32) -> u64 {
        let index = match &self.0 {
            Entries::U32(entries) => entries.binary_search_by_key(&host, |(host, _)| *host),
            Entries::U64(entries) => entries.binary_search_by_key(&host, |(host, _)| *host),
        };
        index.map_or(0, |index| self.entry_at(index).1)
    }
}
