//! The wait-for graph: who waits for whom, and the cycles in it.
//!
//! An edge goes from a waiter to each incompatible holder and to each incompatible waiter before it
//! in the queue: the queue is FIFO, so it waits for those too, and some deadlocks exist through
//! queue order alone.

use super::LockTable;
use borsh::BorshSerialize;
use lightcone_base::sort::set_of;
use lightcone_trace::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// Maps each waiting client to the clients that block it.
pub(crate) type WaitForGraph = BTreeMap<NodeId, BTreeSet<NodeId>>;

/// The graph of a lock table. `holders_only` leaves out the waiters (broken on purpose).
pub(crate) fn wait_for_graph(locks: &LockTable, holders_only: bool) -> WaitForGraph {
    let mut graph = WaitForGraph::new();
    for lock in locks.resources.values() {
        for (position, waiter) in lock.queue.iter().enumerate() {
            let position = if holders_only { 0 } else { position };
            let to = graph.entry(waiter.client).or_default();
            to.extend(lock.blockers(position, waiter.client, waiter.mode));
        }
    }
    graph
}

/// An edge of the wait-for graph.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct WaitEdge {
    pub(crate) waiter: NodeId,
    pub(crate) blocker: NodeId,
    pub(crate) lock: Rc<str>,
}

/// All edges of the wait-for graph.
pub(crate) fn wait_edges(locks: &LockTable) -> Vec<WaitEdge> {
    let mut all_edges = Vec::new();
    for (name, lock) in locks.resources.iter() {
        for (position, waiter) in lock.queue.iter().enumerate() {
            let to = set_of(lock.blockers(position, waiter.client, waiter.mode));
            all_edges.extend(to.into_iter().map(|blocker| WaitEdge {
                waiter: waiter.client,
                blocker,
                lock: Rc::clone(name),
            }));
        }
    }
    all_edges
}

/// Finds a cycle, preferably one through `newest_waiter`.
pub(crate) fn find_cycle(graph: &WaitForGraph, newest_waiter: NodeId) -> Option<Vec<NodeId>> {
    let others = graph.keys().copied().filter(|c| *c != newest_waiter);
    std::iter::once(newest_waiter)
        .chain(others)
        .find_map(|start| find_cycle_through(graph, start))
}

/// Finds a path from `start` back to itself by depth-first search.
fn find_cycle_through(graph: &WaitForGraph, start: NodeId) -> Option<Vec<NodeId>> {
    let mut visited = set_of([start]);
    let mut path = vec![start];
    let mut stack: Vec<Vec<NodeId>> = vec![graph.get(&start)?.iter().rev().copied().collect()];
    while let Some(successors) = stack.last_mut() {
        let Some(to) = successors.pop() else {
            stack.pop();
            path.pop();
            continue;
        };
        if to == start {
            return Some(path);
        }
        if visited.insert(to) {
            path.push(to);
            stack.push(
                graph
                    .get(&to)
                    .map(|t| t.iter().rev().copied().collect())
                    .unwrap_or_default(),
            );
        }
    }
    None
}
