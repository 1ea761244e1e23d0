//! The groups of processes that may share a lane, and the lab's order of lanes.

use super::DiagramIndex;
use lightcone_trace::NodeId;
use lightcone_trace::hints::LaneGroup;

impl DiagramIndex {
    /// The group that a process belongs to, if it has others.
    pub fn group_of(&self, node: NodeId) -> Option<&LaneGroup> {
        let mut groups = self.hints.run.groups.iter();
        groups.find(|group| group.members.len() > 1 && group.members.contains(&node))
    }

    /// The first member of a process's group, or the process itself.
    pub fn group_leader(&self, node: NodeId) -> NodeId {
        self.group_of(node).map_or(node, |group| group.members[0])
    }

    /// The first member of each group.
    pub fn group_leaders(&self) -> Vec<NodeId> {
        let groups = self.hints.run.groups.iter();
        Vec::from_iter(groups.filter_map(|group| group.members.first().copied()))
    }

    /// All `count` lanes in display order: those in `first`, or else in the order that the lab
    /// suggests.
    pub fn lane_order(&self, count: usize, first: &[NodeId]) -> Vec<NodeId> {
        lane_order(
            count,
            if first.is_empty() {
                &self.hints.run.order
            } else {
                first
            },
        )
    }
}

/// All `count` lanes in display order, starting with those in `first`.
pub fn lane_order(count: usize, first: &[NodeId]) -> Vec<NodeId> {
    let mut all: Vec<NodeId> = Vec::with_capacity(count);
    for node in first.iter().copied().chain(0..count as NodeId) {
        if usize::from(node) < count && !all.contains(&node) {
            all.push(node);
        }
    }
    all
}
