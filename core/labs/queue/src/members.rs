//! Ring membership: a table with one seat per broker, which only that broker changes.
//!
//! There is no coordinator. A broker that joins or leaves increments its seat's version. Heartbeats carry the table,
//! and the receiver keeps the newer version of each seat, so all tables converge.

use super::Ctx;
use super::ring::Ring;
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// A broker's membership status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Standing {
    /// Not on the ring.
    Out,
    /// Enters the ring once it has received its share of the messages.
    Joining,
    /// On the ring.
    Member,
    /// Leaves the ring once it has handed over its messages.
    Leaving,
}

impl Standing {
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Whether the broker is on the current ring.
    pub const fn is_on(self) -> bool {
        matches!(self, Standing::Member | Standing::Leaving)
    }

    /// Whether the broker will be on the ring once pending joins and departures are complete.
    pub const fn stays(self) -> bool {
        matches!(self, Standing::Member | Standing::Joining)
    }
}

/// A broker's entry in the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct Seat {
    /// Incremented with every change.
    pub version: u32,
    pub standing: Standing,
}

/// The membership table.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Table(Rc<[Seat]>);

impl Table {
    /// A table in which the first `members` brokers are on the ring.
    pub fn new(brokers: usize, members: usize) -> Table {
        let standing = |i| if i < members { Standing::Member } else { Standing::Out };
        Table((0..brokers).map(|i| Seat { version: 0, standing: standing(i) }).collect())
    }

    pub fn standing(&self, broker: NodeId) -> Standing {
        self.0[usize::from(broker)].standing
    }

    /// The brokers whose standing satisfies `fits`.
    pub fn with(&self, fits: fn(Standing) -> bool) -> impl Iterator<Item = NodeId> + '_ {
        self.0.iter().enumerate().filter(move |(_, seat)| fits(seat.standing)).map(|(i, _)| i as NodeId)
    }

    /// The table after a broker has changed its own seat.
    pub fn changed(&self, broker: NodeId, standing: Standing) -> Table {
        let mut seats = self.0.to_vec();
        let seat = &mut seats[usize::from(broker)];
        *seat = Seat { version: seat.version + 1, standing };
        Table(seats.into())
    }

    /// Combines two tables, keeping the newer version of each seat.
    pub fn merged(&self, other: &Table) -> Table {
        Table(self.0.iter().zip(other.0.iter()).map(|(a, b)| *a.max(b)).collect())
    }

    /// All seats in the order of brokers.
    pub fn seats(&self) -> &[Seat] {
        &self.0
    }
}

/// The current ring, and the ring after all pending joins and departures.
#[derive(Clone, Debug)]
pub(super) struct Rings {
    /// Members and leaving brokers.
    pub(super) now: Ring,
    /// Members and joining brokers.
    pub(super) next: Ring,
}

impl Rings {
    pub(super) fn of(ctx: &Ctx, table: &Table) -> Rings {
        let ring = |fits| {
            let brokers = table.with(fits).map(|broker| (broker, ctx.name(broker)));
            Ring::new(0, ctx.setup.virtual_nodes, brokers)
        };
        Rings { now: ring(Standing::is_on), next: ring(Standing::stays) }
    }
}
