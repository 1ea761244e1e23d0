//! Follows a run's faults from its records.

use lightcone_base::sort::sort_by_key;
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, NodeId, Record, RecordKind};
use std::collections::BTreeSet;

/// The faults in force after a record.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct FaultState {
    statuses: Vec<Status>,
    sides: Vec<Vec<NodeId>>,
    blocked_links: BTreeSet<(NodeId, NodeId)>,
}

impl FaultState {
    pub(super) fn new(processes: usize) -> FaultState {
        FaultState {
            statuses: vec![Status::Up; processes],
            ..FaultState::default()
        }
    }

    pub(super) fn apply(&mut self, record: &Record, action: Option<&Action>) {
        let node = usize::from(record.node);
        match (record.kind, action) {
            (RecordKind::Crash, _) => self.statuses[node] = Status::Crashed,
            (RecordKind::Pause, _) => self.statuses[node] = Status::Paused,
            (RecordKind::Restart | RecordKind::Resume, _) => self.statuses[node] = Status::Up,
            (_, Some(Action::Partition(groups))) => {
                self.sides = FaultState::sides_of(groups, self.statuses.len())
            }
            (_, Some(Action::Heal | Action::Settle)) => {
                self.sides.clear();
                self.blocked_links.clear();
            }
            (_, Some(&Action::Link { from, to, change })) => match change.blocked {
                Some(true) => {
                    self.blocked_links.insert((from, to));
                }
                None if !change.reset => {}
                Some(false) | None => {
                    self.blocked_links.remove(&(from, to));
                }
            },
            _ => {}
        }
    }

    /// The sides of a partition, including that of the processes it does not list. The largest
    /// comes last.
    pub fn sides_of(groups: &[Vec<NodeId>], processes: usize) -> Vec<Vec<NodeId>> {
        let rest = (0..processes as NodeId)
            .filter(|node| !groups.iter().any(|group| group.contains(node)));
        let mut sides: Vec<Vec<NodeId>> = groups.iter().cloned().chain([rest.collect()]).collect();
        sides.retain(|side| !side.is_empty());
        sort_by_key(&mut sides, Vec::len);
        sides
    }

    /// The sides of the current partition, with the largest last. Empty without one.
    pub fn sides(&self) -> &[Vec<NodeId>] {
        &self.sides
    }

    /// The sender and the receiver of each blocked link.
    pub fn blocked_links(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        self.blocked_links.iter().copied()
    }

    pub fn status(&self, node: NodeId) -> Status {
        self.statuses[usize::from(node)]
    }

    /// Whether neither a partition nor a blocked link stops messages in this direction.
    pub fn is_connected(&self, from: NodeId, to: NodeId) -> bool {
        self.sides
            .iter()
            .all(|side| side.contains(&from) == side.contains(&to))
            && !self.blocked_links.contains(&(from, to))
    }

    /// Why `node` cannot answer `peer`: "down", "paused" or "cut off". `None` if it can.
    pub fn obstacle(&self, node: NodeId, peer: NodeId) -> Option<&'static str> {
        match self.status(node) {
            Status::Crashed => Some("down"),
            Status::Paused => Some("paused"),
            Status::Up => (!self.is_connected(node, peer) || !self.is_connected(peer, node))
                .then_some("cut off"),
        }
    }
}
