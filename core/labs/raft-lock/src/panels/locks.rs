//! Panels for the lock table and the wait-for graph.

use super::{hold_count_suffix, most_applied_server};
use crate::locks::deadlock::{self, WaitEdge};
use crate::locks::{Deadlock, Holder, Resource};
use crate::{Ctx, Index, RaftLock};
use lightcone_lab_common::labels::shorten;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, GraphEdge, GraphNode, Highlight, Panel};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Maximum number of rows in the lock table panel.
const LOCKS_MAX: usize = 60;

pub(super) fn lock_table_panel(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Panel {
    let rows =
        most_applied_server(servers).into_iter().flat_map(|server| server.machine.resources.iter()).take(LOCKS_MAX);
    let row = |(name, lock): (&Rc<str>, &Resource)| {
        let holders: Vec<String> = lock.holders.iter().map(|h| holder_text(ctx, h)).collect();
        let queue: Vec<String> = lock
            .queue
            .iter()
            .map(|w| format!("{} {}{}", ctx.name(w.client), w.mode.name(), if w.upgrade { " upgrade" } else { "" }))
            .collect();
        let queue_cell =
            Cell::marked(queue.join(" → "), if queue.is_empty() { Highlight::Plain } else { Highlight::Held });
        let why = lock.queue.front().map(|first| Topic::Waiting.about(first.client, 0));
        (shorten(name), vec![Cell::marked(holders.join(", "), Highlight::Own), queue_cell.with_question(why)])
    };
    let rows: Vec<_> = rows.map(row).collect();
    if rows.is_empty() {
        return Panel::Table { title: "Locks".into(), says: "Nobody holds a lock.".into(), columns: Vec::new(), rows };
    }
    Panel::Table {
        title: "Locks".into(),
        says: "The lock table on the most up-to-date server. Holders are shown with their fencing token and any repeat acquisitions. Waiting clients are listed in queue order."
            .into(),
        columns: vec!["Held by".into(), "Waiting".into()],
        rows,
    }
}

fn holder_text(ctx: &Ctx, holder: &Holder) -> String {
    format!("{} {} ({}){}", ctx.name(holder.client), holder.mode.name(), holder.token, hold_count_suffix(holder.count))
}

/// The current wait-for graph or, if the last applied entry closed a cycle, the graph just before it was broken.
pub(super) fn wait_for_panel(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Panel {
    let Some(server) = most_applied_server(servers) else { return graph_panel(ctx, &WaitGraphData::default()) };
    let locks = &server.machine;
    let data = match locks.last_deadlock.as_ref().filter(|cycle| cycle.index == server.applied) {
        Some(cycle) => WaitGraphData::from_deadlock(ctx, cycle),
        None => {
            let graph = deadlock::wait_for_graph(locks, false);
            let cycle = graph.keys().next().and_then(|first| deadlock::find_cycle(&graph, *first));
            let description = match cycle {
                Some(_) => "Deadlock: no client in this cycle will ever get its lock.",
                None if graph.is_empty() => "No client is waiting.",
                None => "Arrows point from each waiting client to the holders and earlier waiters that block it.",
            };
            let members = cycle.unwrap_or_default();
            WaitGraphData {
                description: description.into(),
                edges: deadlock::wait_edges(locks),
                cycle: members,
                victim: None,
                ages: locks.ages(),
            }
        }
    };
    graph_panel(ctx, &data)
}

/// What the graph is drawn from.
#[derive(Default)]
struct WaitGraphData {
    description: String,
    edges: Vec<WaitEdge>,
    cycle: Vec<NodeId>,
    victim: Option<NodeId>,
    ages: BTreeMap<NodeId, Index>,
}

impl WaitGraphData {
    fn from_deadlock(ctx: &Ctx, last_deadlock: &Deadlock) -> WaitGraphData {
        let Deadlock { index, victim, members, edges: waits, ages } = last_deadlock.clone();
        let reason = if members.contains(&victim) {
            "as it is the youngest in the cycle: its transaction started last"
        } else {
            "although it is not in the cycle"
        };
        let description = format!("Entry {index} closed a cycle: {} was aborted, {reason}.", ctx.name(victim));
        WaitGraphData { description, edges: waits, cycle: members, victim: Some(victim), ages }
    }

    fn is_in_cycle(&self, edge: &WaitEdge) -> bool {
        let next = |i: usize| self.cycle[(i + 1) % self.cycle.len()];
        self.cycle.iter().enumerate().any(|(i, member)| *member == edge.waiter && next(i) == edge.blocker)
    }
}

fn graph_panel(ctx: &Ctx, data: &WaitGraphData) -> Panel {
    // Draw no nodes if no client is waiting.
    let clients: Vec<NodeId> = if data.edges.is_empty() { Vec::new() } else { data.ages.keys().copied().collect() };
    let node = |client: &NodeId| {
        let start = format!("since entry {}", data.ages[client]);
        let (mark, description) = match data.victim {
            Some(victim) if victim == *client => (Highlight::Bad, format!("{start}, victim")),
            _ if data.cycle.contains(client) => (Highlight::Held, start),
            _ => (Highlight::Plain, start),
        };
        let tone = Some((client % 7) as u8);
        let why = data.edges.iter().any(|wait| wait.waiter == *client).then_some(Topic::Waiting.about(*client, 0));
        GraphNode { label: ctx.name(*client).into(), says: description, tone, mark, at: None, why }
    };
    let position = |client: NodeId| clients.iter().position(|c| *c == client);
    let edge = |wait: &WaitEdge| {
        let (from, to) = (position(wait.waiter)?, position(wait.blocker)?);
        let mark = if data.is_in_cycle(wait) { Highlight::Bad } else { Highlight::Plain };
        Some(GraphEdge { from: from as u16, to: to as u16, label: shorten(&wait.lock), mark })
    };
    Panel::Graph {
        title: "Who waits for whom".into(),
        says: data.description.clone(),
        nodes: clients.iter().map(node).collect(),
        edges: data.edges.iter().filter_map(edge).collect(),
    }
}
