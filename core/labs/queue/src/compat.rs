//! The names that methods had in released versions, for code outside this repository.

pub(crate) mod panels;

use crate::protocol::members::MemberEntry;
use crate::protocol::{Delivery, MemberStatus, MembershipTable, Ring, StoredMessage};
use lightcone_base::ids::NodeId;

#[doc(hidden)]
impl MemberStatus {
    pub const fn is_on(self) -> bool {
        self.is_on_ring()
    }
    pub const fn stays(self) -> bool {
        self.is_on_next_ring()
    }
}

#[doc(hidden)]
impl MembershipTable {
    pub fn changed(&self, broker: NodeId, status: MemberStatus) -> MembershipTable {
        self.with_status(broker, status)
    }
    pub fn seats(&self) -> &[MemberEntry] {
        self.entries()
    }
    pub fn standing(&self, broker: NodeId) -> MemberStatus {
        self.status(broker)
    }
    pub fn with(&self, predicate: fn(MemberStatus) -> bool) -> impl Iterator<Item = NodeId> + '_ {
        self.brokers_where(predicate)
    }
}

#[doc(hidden)]
impl Ring {
    pub fn first_at(&self, position: u64) -> usize {
        self.first_point_index(position)
    }
    pub fn place(&self, key: &str) -> u64 {
        self.position(key)
    }
    pub fn walk(&self, position: u64) -> Vec<NodeId> {
        self.brokers_from(position)
    }
}

#[doc(hidden)]
impl StoredMessage {
    pub fn acked(&self, delivery: Option<Delivery>) -> StoredMessage {
        self.to_tombstone(delivery)
    }
    pub fn receives(&self) -> u32 {
        self.receive_count()
    }
}
