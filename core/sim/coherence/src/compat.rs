//! The names that methods had in released versions, for code outside this repository.

use crate::{
    Access, AccessRow, BusOutcome, Cache, CacheEvent, CacheGeometry, CacheSlot, CoherenceProtocol,
    Counters, DataSource, LineState, SnoopingBus, Transaction,
};

#[doc(hidden)]
impl AccessRow {
    pub fn of_access(
        snooping_bus: &SnoopingBus,
        number: u64,
        access: Access,
        outcome: BusOutcome,
    ) -> AccessRow {
        Self::from_access(snooping_bus, number, access, outcome)
    }
}

#[doc(hidden)]
impl CacheGeometry {
    pub const fn base(&self, line: u64) -> u64 {
        self.base_address(line)
    }
}

#[doc(hidden)]
impl CoherenceProtocol {
    pub const fn shared(self) -> LineState {
        self.shared_state()
    }
    pub const fn updates(self) -> bool {
        self.is_write_update()
    }
}

#[doc(hidden)]
impl Counters {
    pub fn asked(&mut self, transaction: Transaction) {
        self.record_request(transaction)
    }
    pub fn fetched(&mut self, source: DataSource) {
        self.record_fetch(source)
    }
    pub fn named(&self) -> [(&'static str, u64); 12] {
        self.named_values()
    }
    pub fn named_in(&self, protocol: CoherenceProtocol) -> Vec<(&'static str, u64)> {
        self.named_values_for(protocol)
    }
    pub fn served(&mut self, write: bool, miss: Option<DataSource>) {
        self.record_access(write, miss)
    }
    pub fn snooped(&mut self, from: LineState, to: LineState, flushed: bool) {
        self.record_snoop(from, to, flushed)
    }
}

#[doc(hidden)]
impl LineState {
    pub const fn is_only(self) -> bool {
        self.is_exclusive()
    }
    pub fn of_letter(letter: &str) -> Option<LineState> {
        Self::from_letter(letter)
    }
}

#[doc(hidden)]
impl Transaction {
    pub const fn snooped(self) -> Option<CacheEvent> {
        self.snoop_event()
    }
}

#[doc(hidden)]
impl<K: Clone + Default + PartialEq, V: Clone + Default> Cache<K, V> {
    pub fn places(&self) -> usize {
        self.slot_count()
    }
    pub fn rank(&self, slot: usize) -> usize {
        self.lru_rank(slot)
    }
    pub fn valid(&self) -> impl Iterator<Item = &CacheSlot<K, V>> {
        self.valid_lines()
    }
}
