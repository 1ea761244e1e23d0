//! Ring membership: a table with one entry per broker, which only that broker changes.
//!
//! There is no coordinator. A broker that joins or leaves increments its entry's version.
//! Heartbeats carry the table, and the receiver keeps the newer version of each entry, so all
//! tables converge.

use super::{Ctx, Ring};
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// A broker's membership status.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, strum::IntoStaticStr,
)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum MemberStatus {
    /// Not on the ring.
    Out,
    /// Enters the ring once it has received its share of the messages.
    Joining,
    /// On the ring.
    Member,
    /// Leaves the ring once it has handed over its messages.
    Leaving,
}

impl MemberStatus {
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Whether the broker is on the current ring.
    pub const fn is_on_ring(self) -> bool {
        matches!(self, MemberStatus::Member | MemberStatus::Leaving)
    }

    /// Whether the broker will be on the ring once pending joins and departures are complete.
    pub const fn is_on_next_ring(self) -> bool {
        matches!(self, MemberStatus::Member | MemberStatus::Joining)
    }
}

/// A broker's entry in the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct MemberEntry {
    /// Incremented with every change.
    pub version: u32,
    pub standing: MemberStatus,
}

/// The membership table.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct MembershipTable(Rc<[MemberEntry]>);

impl MembershipTable {
    /// A table in which the first `members` brokers are on the ring.
    pub fn new(brokers: usize, members: usize) -> MembershipTable {
        let status = |i| {
            if i < members {
                MemberStatus::Member
            } else {
                MemberStatus::Out
            }
        };
        MembershipTable(
            (0..brokers)
                .map(|i| MemberEntry {
                    version: 0,
                    standing: status(i),
                })
                .collect(),
        )
    }

    pub fn status(&self, broker: NodeId) -> MemberStatus {
        self.0[usize::from(broker)].standing
    }

    /// The brokers whose status satisfies `predicate`.
    pub fn brokers_where(
        &self,
        predicate: fn(MemberStatus) -> bool,
    ) -> impl Iterator<Item = NodeId> + '_ {
        self.0
            .iter()
            .enumerate()
            .filter(move |(_, entry)| predicate(entry.standing))
            .map(|(i, _)| i as NodeId)
    }

    /// The table after a broker has changed its own entry.
    pub fn with_status(&self, broker: NodeId, status: MemberStatus) -> MembershipTable {
        let mut entries = self.0.to_vec();
        let entry = &mut entries[usize::from(broker)];
        *entry = MemberEntry {
            version: entry.version + 1,
            standing: status,
        };
        MembershipTable(entries.into())
    }

    /// Combines two tables, keeping the newer version of each entry.
    pub fn merged(&self, other: &MembershipTable) -> MembershipTable {
        MembershipTable(
            self.0
                .iter()
                .zip(other.0.iter())
                .map(|(a, b)| *a.max(b))
                .collect(),
        )
    }

    /// All entries in the order of brokers.
    pub fn entries(&self) -> &[MemberEntry] {
        &self.0
    }
}

/// The current ring, and the ring after all pending joins and departures.
#[derive(Clone, Debug)]
pub(crate) struct Rings {
    /// Members and leaving brokers.
    pub(crate) current: Ring,
    /// Members and joining brokers.
    pub(crate) next: Ring,
}

impl Rings {
    pub(crate) fn from_table(ctx: &Ctx, table: &MembershipTable) -> Rings {
        let ring = |predicate| ctx.setup.ring(table.brokers_where(predicate));
        Rings {
            current: ring(MemberStatus::is_on_ring),
            next: ring(MemberStatus::is_on_next_ring),
        }
    }
}
