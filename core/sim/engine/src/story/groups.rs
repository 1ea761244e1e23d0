//! Whether the members of a group, such as Raft's servers, need their own lanes.
//!
//! A sentence names a member by the same rule, so that the reader finds it in the figure.

use crate::Run;
use lightcone_trace::{Action, NodeId, PlannedAction};
use std::collections::BTreeSet;

/// With fewer clients, nobody competes, and a run is about the lab's main processes.
pub const COMPETING_CLIENTS_MIN: usize = 2;

/// Whether a partition has `members` on different sides.
pub fn divides(sides: &[Vec<NodeId>], members: &[NodeId]) -> bool {
    sides.iter().any(|side| {
        let inside = members.iter().filter(|member| side.contains(member));
        (1..members.len()).contains(&inside.count())
    })
}

/// The processes outside a group that get requests.
pub fn clients_of(run: &Run, members: &[NodeId]) -> BTreeSet<NodeId> {
    let mut clients = BTreeSet::new();
    for planned in &run.scenario().acts {
        match &planned.act {
            Action::Request(request) => clients.extend([request.node]),
            Action::Workload(workload) => clients.extend(workload.nodes.iter().copied()),
            _ => {}
        }
    }
    clients.retain(|node| !members.contains(node));
    clients
}

/// Whether, at any time, messages are held, a member stops or a partition divides the group, or
/// whether the group has fewer than `clients_min` clients.
pub fn needs_own_lanes(run: &Run, members: &[NodeId], clients_min: usize) -> bool {
    let scenario = run.scenario();
    let disturbs = |planned: &PlannedAction| match &planned.act {
        Action::Crash(node) | Action::Pause(node) => members.contains(node),
        Action::Partition(sides) => divides(sides, members),
        _ => false,
    };
    !scenario.setup.hold_periods().is_empty()
        || scenario.acts.iter().any(disturbs)
        || clients_of(run, members).len() < clients_min
}

/// The same for the processes that have the lab's first role.
pub(super) fn main_group_needs_own_lanes(run: &Run) -> bool {
    let nodes = 0..run.names().len() as NodeId;
    let members = Vec::from_iter(nodes.filter(|&node| run.role(node) == run.role(0)));
    needs_own_lanes(run, &members, COMPETING_CLIENTS_MIN)
}
