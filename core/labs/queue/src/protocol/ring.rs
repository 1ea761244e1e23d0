//! The consistent-hash ring (Karger et al. 1997, §4), with virtual nodes (DeCandia et al. 2007,
//! §4.2).
//!
//! Every broker has many points, its virtual nodes, on a circle of 2⁶⁴ positions. A key belongs to
//! the first point at or after its own position, wrapping around. Its replicas are the next
//! distinct brokers. Keys therefore move only to a joining broker or from a leaving one.
//!
//! The hash is XXH64, which is stable, published and uniform. Names are hashed rather than numbers,
//! so positions do not depend on the order in which brokers joined.

use super::positions::Positions;
use lightcone_base::sort::{set_of, sort};
use lightcone_trace::NodeId;
use std::sync::Arc;
use xxhash_rust::xxh64::xxh64;

pub(crate) fn hash_position(salt: u64, key: &str) -> u64 {
    xxh64(key.as_bytes(), salt)
}

/// A consistent-hash ring of brokers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ring {
    /// Virtual nodes, sorted by position and then by broker.
    points: Vec<(u64, NodeId)>,
    salt: u64,
    /// Replaces the hash.
    given: Option<Arc<Positions>>,
}

impl Ring {
    /// Builds a ring from the brokers' ids and names. Rings with different salts are independent.
    pub fn new<'a>(
        salt: u64,
        virtual_nodes: usize,
        brokers: impl IntoIterator<Item = (NodeId, &'a str)>,
    ) -> Ring {
        let mut points = Vec::new();
        for (broker, name) in brokers {
            points.extend(
                (0..virtual_nodes).map(|v| (hash_position(salt, &format!("{name}#{v}")), broker)),
            );
        }
        points.sort_unstable();
        Ring {
            points,
            salt,
            given: None,
        }
    }

    pub(crate) fn with_positions(
        given: &Arc<Positions>,
        brokers: impl Iterator<Item = NodeId>,
    ) -> Ring {
        let points_of = |broker| {
            given
                .of_broker(broker)
                .map(move |position| (given.scaled(position), broker))
        };
        let mut points: Vec<_> = brokers.flat_map(points_of).collect();
        points.sort_unstable();
        Ring {
            points,
            salt: 0,
            given: Some(Arc::clone(given)),
        }
    }

    /// The virtual nodes, sorted by position.
    pub fn points(&self) -> &[(u64, NodeId)] {
        &self.points
    }

    /// The position of a key.
    pub fn position(&self, key: &str) -> u64 {
        self.given.as_ref().map_or_else(
            || hash_position(self.salt, key),
            |given| given.scaled(given.of_queue(key)),
        )
    }

    /// The index of the first point at or after `position`, wrapping around.
    pub fn first_point_index(&self, position: u64) -> usize {
        let after = self.points.partition_point(|(point, _)| *point < position);
        if after == self.points.len() { 0 } else { after }
    }

    /// The broker that owns `position`; `None` on an empty ring.
    pub fn owner(&self, position: u64) -> Option<NodeId> {
        self.points
            .get(self.first_point_index(position))
            .map(|(_, broker)| *broker)
    }

    /// All points in ring order, starting at `position`.
    pub fn points_from(&self, position: u64) -> impl Iterator<Item = (u64, NodeId)> + '_ {
        let first = self.first_point_index(position);
        self.points[first..]
            .iter()
            .chain(&self.points[..first])
            .copied()
    }

    /// The distinct brokers in ring order, starting at `position`.
    pub fn brokers_from(&self, position: u64) -> Vec<NodeId> {
        let mut brokers = Vec::new();
        for (_, broker) in self.points_from(position) {
            if !brokers.contains(&broker) {
                brokers.push(broker);
            }
        }
        brokers
    }

    /// The brokers of the next `count` points, including duplicates. Used by the
    /// `points-not-brokers` switch.
    pub fn next_points(&self, position: u64, count: usize) -> Vec<NodeId> {
        self.points_from(position)
            .take(count)
            .map(|(_, broker)| broker)
            .collect()
    }

    /// How much of the circle each broker has, in parts per million.
    pub fn shares_ppm(&self) -> Vec<(NodeId, u64)> {
        let brokers = set_of(self.points.iter().map(|(_, broker)| *broker));
        let mut shares: Vec<(NodeId, u128)> =
            brokers.into_iter().map(|broker| (broker, 0)).collect();
        // Each point owns the arc since the previous point. A single broker needs a special case,
        // since a whole circle wraps around to 0.
        if let [(_, only)] = shares.as_mut_slice() {
            *only = 1 << 64;
        } else {
            let previous_points = self
                .points
                .iter()
                .cycle()
                .skip(self.points.len().saturating_sub(1));
            for ((point, broker), (previous, _)) in self.points.iter().zip(previous_points) {
                let (_, share) = shares
                    .iter_mut()
                    .find(|(b, _)| b == broker)
                    .expect("every broker with a point has a share");
                *share += u128::from(point.wrapping_sub(*previous));
            }
        }

        // Convert from fractions of 2⁶⁴ to parts per million.
        shares
            .into_iter()
            .map(|(broker, share)| (broker, ((share * 1_000_000) >> 64) as u64))
            .collect()
    }

    /// The largest share over the mean share, in percent: 100 is a perfect balance.
    pub fn balance_percent(&self) -> u64 {
        let shares = self.shares_ppm();
        let largest = shares.iter().map(|(_, ppm)| *ppm).max().unwrap_or(0);
        // Shares are rounded down, so three exact thirds would give 99. With given positions, add
        // one part per million to make up for that.
        let largest_ppm = largest + u64::from(self.given.is_some());
        largest_ppm * shares.len() as u64 / 10_000
    }

    /// The fraction of the circle that has a different owner in `other`, in parts per million.
    pub fn moved_ppm(&self, other: &Ring) -> u64 {
        let mut positions: Vec<u64> = self
            .points
            .iter()
            .chain(&other.points)
            .map(|(point, _)| *point)
            .collect();
        sort(&mut positions);
        positions.dedup();

        let previous = positions
            .iter()
            .cycle()
            .skip(positions.len().saturating_sub(1));
        // On either ring, the arc between two adjacent points has the same owner as its end.
        let moved_arcs = positions
            .iter()
            .zip(previous)
            .filter(|(end, _)| self.owner(**end) != other.owner(**end));
        let moved: u128 = moved_arcs
            .map(|(end, start)| u128::from(end.wrapping_sub(*start)))
            .sum();
        ((moved * 1_000_000) >> 64) as u64
    }
}
