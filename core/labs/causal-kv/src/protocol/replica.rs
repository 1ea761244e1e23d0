//! A node's data: the versions of each key, and conflict resolution between concurrent ones.

use borsh::BorshSerialize;
use lightcone_base::json::Payload;
use lightcone_base::shared_map::SharedMap;
use lightcone_base::shared_vec::SharedVec;
use lightcone_lab_common::labels::shorten;
use lightcone_trace::NodeId;
use std::sync::Arc;

/// A write's origin and its sequence number there, starting at 1.
pub type VersionId = (NodeId, u32);

/// A write to a key.
#[derive(Clone, Debug, BorshSerialize)]
pub struct Version {
    /// The node that accepted the write from a client.
    pub(crate) origin: NodeId,
    /// Sequence number among the origin's writes.
    pub(crate) seq: u32,
    pub(crate) key: Arc<str>,
    /// `None` for a delete.
    pub(crate) value: Option<Payload>,
    /// How many writes of each node happened before this one.
    pub(crate) deps: Arc<[u32]>,
    /// The client and its request number.
    pub(crate) client: NodeId,
    pub(crate) request_number: u32,
}

impl Version {
    pub(crate) fn id(&self) -> VersionId {
        (self.origin, self.seq)
    }

    /// Whether it comes from `replicate`, and so has no client.
    pub(crate) fn is_injected(&self) -> bool {
        self.client == self.origin
    }

    /// The value, shortened for display.
    pub(crate) fn value_label(&self) -> String {
        self.value
            .as_ref()
            .map_or_else(|| "deleted".into(), |value| shorten(&value.display_text()))
    }

    /// A vector clock covering this write and its dependencies.
    pub(crate) fn vector(&self) -> Vec<u32> {
        let mut vector = self.deps.to_vec();
        let own = &mut vector[usize::from(self.origin)];
        *own = (*own).max(self.seq);
        vector
    }

    /// The sort key for conflict resolution. Causally earlier writes have smaller sums, so this
    /// total order extends happened-before. The origin breaks ties.
    pub(crate) fn rank(&self) -> (u64, NodeId) {
        (
            self.vector().iter().map(|&n| u64::from(n)).sum(),
            self.origin,
        )
    }

    /// Whether `other` happened before this write.
    pub(crate) fn is_after(&self, other: &Version) -> bool {
        self.deps[usize::from(other.origin)] >= other.seq
    }
}

/// The versions of one key that no later one has replaced.
#[derive(Clone, Debug)]
pub(crate) struct KeyVersions {
    /// What a reader gets.
    pub(crate) winner: Arc<Version>,
    /// Versions concurrent with the winner.
    pub(crate) losers: Vec<Arc<Version>>,
}

/// The clock and store that result from a log.
#[derive(Clone, Debug)]
pub(crate) struct Replica {
    /// How many writes of each node are in the store.
    pub(crate) clock: Vec<u32>,
    pub(crate) store: SharedMap<Arc<str>, KeyVersions>,
    me: NodeId,
    /// Switch `origin-tiebreak`.
    origin_tiebreak: bool,
}

impl Replica {
    pub(crate) fn new(nodes: usize, me: NodeId, origin_tiebreak: bool) -> Replica {
        Replica {
            clock: vec![0; nodes],
            store: SharedMap::default(),
            me,
            origin_tiebreak,
        }
    }

    /// Replays a log.
    pub(crate) fn from_log(
        nodes: usize,
        me: NodeId,
        origin_tiebreak: bool,
        log: &SharedVec<Arc<Version>>,
    ) -> Replica {
        let mut replica = Replica::new(nodes, me, origin_tiebreak);
        for version in log.iter_from(0) {
            replica.apply(version);
        }
        replica
    }

    /// The components of `deps` that exceed the clock; all others are 0.
    pub(crate) fn missing(&self, deps: &[u32]) -> Vec<u32> {
        deps.iter()
            .zip(&self.clock)
            .map(|(&need, &have)| if need > have { need } else { 0 })
            .collect()
    }

    /// Whether all writes in `deps` have been applied.
    pub(crate) fn covers(&self, deps: &[u32]) -> bool {
        deps.iter()
            .zip(&self.clock)
            .all(|(need, have)| need <= have)
    }

    /// Whether a version is in the store, or was and has been replaced.
    pub(crate) fn has_applied(&self, version: &Version) -> bool {
        version.seq <= self.clock[usize::from(version.origin)]
    }

    /// Whether a peer's write can be applied: it is next from its origin and its dependencies are
    /// covered.
    pub(crate) fn is_ready(&self, version: &Version) -> bool {
        version.seq == self.clock[usize::from(version.origin)] + 1 && self.covers(&version.deps)
    }

    /// Stores a version and advances the clock.
    pub(crate) fn apply(&mut self, version: &Arc<Version>) {
        let applied = &mut self.clock[usize::from(version.origin)];
        *applied = (*applied).max(version.seq);

        let Some(slot) = self.store.get_mut(&version.key) else {
            let slot = KeyVersions {
                winner: Arc::clone(version),
                losers: Vec::new(),
            };
            self.store.insert(Arc::clone(&version.key), slot);
            return;
        };

        slot.losers.retain(|old| !version.is_after(old));
        if self.origin_tiebreak {
            let wins = version.origin == self.me || version.origin >= slot.winner.origin;
            slot.merge_by_origin(version, wins);
        } else {
            slot.merge(version);
        }
    }
}

impl KeyVersions {
    /// All versions, winner first.
    pub(crate) fn versions(&self) -> Arc<[Arc<Version>]> {
        std::iter::once(&self.winner)
            .chain(&self.losers)
            .cloned()
            .collect()
    }

    /// Adds a version. The highest-ranked version that has not been superseded wins.
    fn merge(&mut self, version: &Arc<Version>) {
        let mut all = std::mem::take(&mut self.losers);
        if !version.is_after(&self.winner) {
            all.push(Arc::clone(&self.winner));
        }
        if !all.iter().any(|other| other.is_after(version)) {
            all.push(Arc::clone(version));
        }
        all.sort_by_key(|v| v.rank());
        self.winner = all.pop().expect("a key keeps at least one version");
        self.losers = all;
    }

    /// Broken on purpose: a node's own write always wins, and otherwise the larger origin does,
    /// regardless of causality. If node1 overwrites a value from node3, only node1 shows the new
    /// value.
    fn merge_by_origin(&mut self, version: &Arc<Version>, wins: bool) {
        let concurrent = !version.is_after(&self.winner);
        let other = if wins {
            std::mem::replace(&mut self.winner, Arc::clone(version))
        } else {
            Arc::clone(version)
        };
        if concurrent {
            self.losers.push(other);
            self.losers.sort_by_key(|v| v.rank());
        }
    }

    pub(crate) fn loser_ids(&self) -> Vec<VersionId> {
        self.losers.iter().map(|v| v.id()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn version(origin: NodeId, seq: u32, deps: [u32; 3]) -> Arc<Version> {
        let value = Payload::from_text(&format!("{origin}/{seq}"));
        Arc::new(Version {
            origin,
            seq,
            key: "x".into(),
            value: Some(value),
            deps: deps.into(),
            client: 3,
            request_number: 1,
        })
    }

    fn winner(replica: &Replica) -> VersionId {
        replica.store.get("x").unwrap().winner.id()
    }

    /// a and b are concurrent, c comes after a.
    fn three_versions() -> [Arc<Version>; 3] {
        [
            version(2, 1, [0, 0, 0]),
            version(1, 1, [0, 0, 0]),
            version(0, 1, [0, 0, 1]),
        ]
    }

    #[test]
    fn every_causal_order_of_arrival_leaves_the_same_winner_and_the_same_losers() {
        let [a, b, c] = three_versions();
        for order in [[&a, &b, &c], [&b, &a, &c], [&a, &c, &b]] {
            let mut replica = Replica::new(3, 1, false);
            order.into_iter().for_each(|v| replica.apply(v));
            // c has the vector (1,0,1), b has (0,1,0): 2 is more than 1.
            assert_eq!(winner(&replica), (0, 1));
            assert_eq!(replica.store.get("x").unwrap().loser_ids(), [(1, 1)]);
            assert_eq!(replica.clock, [1, 1, 1]);
        }
    }

    #[test]
    fn with_origin_tiebreak_a_later_version_wins_only_at_its_origin() {
        let [a, _, c] = three_versions();
        let winners = [0, 1, 2].map(|me| {
            let mut replica = Replica::new(3, me, true);
            [&a, &c].into_iter().for_each(|v| replica.apply(v));
            winner(&replica)
        });
        assert_eq!(winners, [(0, 1), (2, 1), (2, 1)]);
    }

    #[test]
    fn a_later_version_replaces_all_that_happened_before_it() {
        let mut replica = Replica::new(3, 1, false);
        replica.apply(&version(0, 1, [0, 0, 0]));
        replica.apply(&version(1, 1, [0, 0, 0]));
        assert_eq!(
            (
                winner(&replica),
                replica.store.get("x").unwrap().loser_ids()
            ),
            ((1, 1), vec![(0, 1)])
        );
        replica.apply(&version(0, 2, [1, 1, 0]));
        assert_eq!(
            (
                winner(&replica),
                replica.store.get("x").unwrap().loser_ids()
            ),
            ((0, 2), vec![])
        );
    }

    #[test]
    fn missing_returns_the_required_write_counts() {
        let mut replica = Replica::new(3, 1, false);
        replica.apply(&version(0, 1, [0, 0, 0]));
        assert_eq!(replica.missing(&[2, 0, 1]), [2, 0, 1]);
        assert!(replica.covers(&[1, 0, 0]) && !replica.covers(&[1, 0, 1]));
        assert!(replica.is_ready(&version(0, 2, [1, 0, 0])));
        assert!(
            !replica.is_ready(&version(0, 3, [2, 0, 0]))
                && !replica.is_ready(&version(0, 1, [0, 0, 0]))
        );
        assert!(replica.has_applied(&version(0, 1, [0, 0, 0])));
    }
}
