//! Panels for the lock table and the wait-for graph.

use super::hold_count_suffix;
use crate::protocol::locks::deadlock::{self, WaitEdge};
use crate::protocol::locks::{Age, Deadlock, Holder, LockEffect, LockEffectKind, Resource, Waiter};
use crate::protocol::{AppliedEntry, Ctx, Index, Note, RaftLock, most_applied_server};
use lightcone_lab_common::display::{mark_if, table_panel};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, GraphEdge, GraphNode, Highlight, Panel};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// Maximum number of rows in the lock table panel.
const LOCKS_MAX: usize = 60;
/// An empty view looks this far back for its last state, which bounds the cost of a frame.
const SEARCHED_RECORDS_MAX: usize = 5_000;
/// Number of palette colours that clients cycle through.
const TONES: NodeId = 7;

pub(crate) fn lock_table_panel(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Panel {
    let locks = most_applied_server(servers)
        .into_iter()
        .flat_map(|server| server.machine.resources.iter())
        .take(LOCKS_MAX);
    let rows: Vec<_> = locks
        .map(|(name, lock)| (cell_text(name), lock_cells(ctx, lock)))
        .collect();
    if rows.is_empty() {
        return table_panel("Locks", "Nobody holds a lock.", &[], rows);
    }
    table_panel(
        "Locks",
        "The lock table on the most up-to-date server. Holders are shown with their fencing \
               token and any repeat acquisitions. Waiting clients are listed in queue order.",
        &["Held by", "Waiting"],
        rows,
    )
}

/// A lock's holders and its queue.
fn lock_cells(ctx: &Ctx, lock: &Resource) -> Vec<Cell> {
    let holders: Vec<String> = lock.holders.iter().map(|h| holder_text(ctx, h)).collect();
    let queue: Vec<String> = lock.queue.iter().map(|w| waiter_text(ctx, w)).collect();
    let queue_mark = mark_if(!queue.is_empty(), Highlight::Held);
    let why = lock
        .queue
        .front()
        .map(|first| Topic::Waiting.about(first.client, 0));
    vec![
        Cell::marked(holders.join(", "), Highlight::Own),
        Cell::marked(queue.join(" → "), queue_mark).with_question(why),
    ]
}

fn waiter_text(ctx: &Ctx, waiter: &Waiter) -> String {
    let upgrade = if waiter.upgrade { " upgrade" } else { "" };
    format!(
        "{} {}{upgrade}",
        ctx.name(waiter.client),
        waiter.mode.name()
    )
}

fn holder_text(ctx: &Ctx, holder: &Holder) -> String {
    format!(
        "{} {} ({}){}",
        ctx.name(holder.client),
        holder.mode.name(),
        holder.token,
        hold_count_suffix(holder.count)
    )
}

/// The current wait-for graph or, if the last applied entry closed a cycle, the graph just before
/// it was broken.
pub(crate) fn wait_for_panel(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Panel {
    let Some(server) = most_applied_server(servers) else {
        return graph_panel(ctx, &WaitGraphData::default());
    };
    let locks = &server.machine;
    let data = match locks
        .last_deadlock
        .as_ref()
        .filter(|cycle| cycle.index == server.applied)
    {
        Some(cycle) => WaitGraphData::from_deadlock(ctx, cycle),
        None => {
            let graph = deadlock::wait_for_graph(locks, false);
            let cycle = graph
                .keys()
                .next()
                .and_then(|first| deadlock::find_cycle(&graph, *first));
            let description = match cycle {
                Some(_) => "Deadlock: no client in this cycle will ever get its lock.",
                None if graph.is_empty() => "No client is waiting.",
                None => {
                    "Arrows point from each waiting client to the holders and earlier waiters that \
                     block it."
                }
            };
            let members = cycle.unwrap_or_default();
            WaitGraphData {
                description: description.into(),
                edges: deadlock::wait_edges(locks),
                cycle: members,
                victim: None,
                ages: locks.ages(),
                is_past: false,
            }
        }
    };
    graph_panel(ctx, &data)
}

/// The entries that leaders have recently committed in their own terms, newest first, with the time
/// in milliseconds.
fn recent_commits<'a>(
    prefix: &TracePrefix<'a, RaftLock>,
) -> impl Iterator<Item = (u64, &'a AppliedEntry)> {
    prefix
        .records()
        .rev()
        .take(SEARCHED_RECORDS_MAX)
        .filter_map(|(_, record, note)| match note? {
            Note::Applied(applied) => applied
                .metrics?
                .commit_latency_us
                .map(|_| (record.at_us / 1000, &**applied)),
            _ => None,
        })
}

fn ends_grant(effect: &LockEffect) -> bool {
    effect.token > 0 && effect.kind != LockEffectKind::Granted
}

/// The locks that were held last, if none is held now.
pub(super) fn last_holder_panel(
    prefix: &TracePrefix<'_, RaftLock>,
    servers: &[ProcessView<'_, RaftLock>],
) -> Option<Panel> {
    let server = most_applied_server(servers)
        .filter(|server| server.machine.resources.is_empty() && server.machine.last_token > 0)?;
    let (at_ms, applied) = recent_commits(prefix)
        .find(|(_, applied)| applied.index <= server.applied && !applied.effects.is_empty())?;
    let row = |effect: &LockEffect| {
        let holder = format!(
            "{} {} ({})",
            prefix.ctx.name(effect.client),
            effect.mode.name(),
            effect.token
        );
        (cell_text(&effect.resource), vec![Cell::plain(holder)])
    };
    applied.effects.iter().all(ends_grant).then(|| {
        table_panel(
            "Locks",
            &format!("Nobody holds a lock. This was the last holder, until {at_ms} ms."),
            &["Was held by"],
            applied.effects.iter().take(LOCKS_MAX).map(row),
        )
    })
}

/// The last deadlock or else the last wait for a lock, if nobody waits now.
pub(super) fn last_wait_panel(
    prefix: &TracePrefix<'_, RaftLock>,
    servers: &[ProcessView<'_, RaftLock>],
) -> Option<Panel> {
    let locks = &most_applied_server(servers)?.machine;
    if locks.sessions.len() < 2 || locks.resources.values().any(|lock| !lock.queue.is_empty()) {
        return None;
    }
    let Some(deadlock) = &locks.last_deadlock else {
        let data = recent_commits(prefix)
            .find_map(|(at_ms, applied)| WaitGraphData::from_handover(at_ms, applied))?;
        return Some(graph_panel(prefix.ctx, &data));
    };
    let commit = recent_commits(prefix).find(|(_, applied)| applied.index == deadlock.index);
    let time = commit
        .map(|(at_ms, _)| format!(", at {at_ms} ms"))
        .unwrap_or_default();
    let mut data = WaitGraphData::from_deadlock(prefix.ctx, deadlock);
    data.description = format!("The last deadlock{time}. {}", data.description);
    data.is_past = deadlock.index < most_applied_server(servers)?.applied;
    Some(graph_panel(prefix.ctx, &data))
}

/// What the graph is drawn from.
#[derive(Default)]
struct WaitGraphData {
    description: String,
    edges: Vec<WaitEdge>,
    cycle: Vec<NodeId>,
    victim: Option<NodeId>,
    ages: BTreeMap<NodeId, Index>,
    /// Whether the waits have ended, so that there is nothing to ask about them.
    is_past: bool,
}

impl WaitGraphData {
    fn from_deadlock(ctx: &Ctx, last_deadlock: &Deadlock) -> WaitGraphData {
        let Deadlock {
            index,
            victim,
            members,
            edges: waits,
            ages,
        } = last_deadlock.clone();
        let reason = if !members.contains(&victim) {
            "although it is not in the cycle"
        } else if ctx.setup.locks.timestamps.is_empty() {
            "as it is the youngest in the cycle: its transaction started last"
        } else {
            "as it is the youngest in the cycle"
        };
        let description = format!(
            "Entry {index} closed a cycle: {} was aborted, {reason}.",
            ctx.name(victim)
        );
        WaitGraphData {
            description,
            edges: waits,
            cycle: members,
            victim: Some(victim),
            ages,
            is_past: false,
        }
    }

    /// The waits that an entry ends by passing on a lock.
    fn from_handover(at_ms: u64, applied: &AppliedEntry) -> Option<WaitGraphData> {
        let edge = |grant: &LockEffect| {
            let previous = applied
                .effects
                .iter()
                .find(|effect| ends_grant(effect) && effect.resource == grant.resource)?;
            Some(WaitEdge {
                waiter: grant.client,
                blocker: previous.client,
                lock: Rc::clone(&grant.resource),
            })
        };
        let grants = applied
            .effects
            .iter()
            .filter(|effect| effect.kind == LockEffectKind::Granted);
        let edges: Vec<WaitEdge> = grants.filter_map(edge).collect();
        if edges.is_empty() {
            return None;
        }
        let description = format!(
            "The last wait that ended with a grant, at {at_ms} ms. No client is waiting now."
        );
        Some(WaitGraphData {
            description,
            edges,
            is_past: true,
            ..WaitGraphData::default()
        })
    }

    fn is_in_cycle(&self, edge: &WaitEdge) -> bool {
        let next = |i: usize| self.cycle[(i + 1) % self.cycle.len()];
        self.cycle
            .iter()
            .enumerate()
            .any(|(i, member)| *member == edge.waiter && next(i) == edge.blocker)
    }
}

fn graph_panel(ctx: &Ctx, data: &WaitGraphData) -> Panel {
    // Draw no nodes if no client is waiting.
    let mut clients: BTreeSet<NodeId> = BTreeSet::new();
    if !data.edges.is_empty() {
        clients.extend(data.ages.keys().copied());
    }
    if data.is_past {
        clients.extend(
            data.edges
                .iter()
                .flat_map(|wait| [wait.waiter, wait.blocker]),
        );
    }

    let position = |client: NodeId| clients.iter().position(|c| *c == client);
    let edge = |wait: &WaitEdge| {
        let from = position(wait.waiter)?;
        let to = position(wait.blocker)?;
        let mark = mark_if(data.is_in_cycle(wait), Highlight::Bad);
        Some(GraphEdge {
            from: from as u16,
            to: to as u16,
            label: cell_text(&wait.lock),
            mark,
        })
    };
    Panel::Graph {
        title: "Who waits for whom".into(),
        says: data.description.clone(),
        nodes: clients
            .iter()
            .map(|&client| graph_node(ctx, data, client))
            .collect(),
        edges: data.edges.iter().filter_map(edge).collect(),
        machine: None,
    }
}

fn graph_node(ctx: &Ctx, data: &WaitGraphData, client: NodeId) -> GraphNode {
    let start = data.ages.get(&client);
    let age = match start.map(|start| ctx.setup.locks.age(client, *start)) {
        Some(Age::Timestamp(timestamp)) => format!("timestamp {timestamp}"),
        Some(Age::SinceEntry(index)) => format!("since entry {index}"),
        None => String::new(),
    };
    let (mark, description) = if data.victim == Some(client) {
        (Highlight::Bad, format!("{age}, victim"))
    } else if data.cycle.contains(&client) {
        (Highlight::Held, age)
    } else {
        (Highlight::Plain, age)
    };

    let is_waiting = !data.is_past && data.edges.iter().any(|wait| wait.waiter == client);
    GraphNode {
        label: ctx.name(client).into(),
        says: description,
        tone: Some((client % TONES) as u8),
        mark,
        at: None,
        why: is_waiting.then_some(Topic::Waiting.about(client, 0)),
    }
}
