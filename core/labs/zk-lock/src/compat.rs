//! The panels in their released form. The page shows the lab's views instead, but scripts read
//! these through `Run::panels` and `frame().panels`, so their titles, order, kinds, columns and
//! rows must not change.

use crate::presentation::labels::describe_file_op;
use crate::presentation::panels::file::{contents_panel, find_file, has_stale_access, is_stale};
use crate::presentation::panels::lock_queues::{find_attempt, tree_panel};
use crate::presentation::panels::{ensemble, hold_count_suffix, most_applied_server, sessions};
use crate::protocol::client::recipe::AttemptPhase;
use crate::protocol::file::AccessLogEntry;
use crate::protocol::tree::{Path, Tree, Znode, node_name, parent, parse_queue_position};
use crate::protocol::{Ctx, ZkLock, as_client};
use lightcone_base::json::JsonObject;
use lightcone_lab_common::display::mark_if;
use lightcone_lab_common::former_names::with_former_headings;
use lightcone_lab_common::labels::{Quoting, shorten};
use lightcone_protocol::ProcessView;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, GraphEdge, GraphNode, Highlight, Panel};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Maximum number of accesses shown.
const ACCESSES_MAX: usize = 16;
/// Maximum number of locks drawn. Each queue wraps after `NODES_PER_ROW` nodes.
const LOCKS_MAX: usize = 3;
const NODES_PER_ROW: usize = 5;
/// Maximum number of nodes drawn per lock, from the front of the queue.
const QUEUE_NODES_MAX: usize = 15;

pub(crate) fn panels(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> Vec<Panel> {
    let mut panels = vec![
        queue_panel(ctx, processes),
        with_former_headings(
            tree_panel(ctx, processes),
            &["session", "created", "version", "next number", "watched by"],
        ),
        with_former_headings(contents_panel(ctx, processes), &["counter", "lines"]),
        sessions::panel(ctx, processes),
        ensemble::logs_panel(ctx, processes),
        ensemble::epochs_panel(ctx, processes),
    ];
    panels.insert(
        if has_stale_access(ctx, processes) {
            0
        } else {
            2
        },
        access_log_panel(ctx, processes),
    );
    panels
}

/// The nodes of each lock, sorted by sequence number.
fn queues_by_lock(tree: &Tree) -> Vec<(&Path, Vec<(&Path, &Znode)>)> {
    let mut locks: BTreeMap<&str, Vec<(&Path, &Znode)>> = BTreeMap::new();
    for (path, node) in &tree.nodes {
        if let (Some(lock_path), Some(_)) = (parent(path), parse_queue_position(node_name(path))) {
            locks.entry(lock_path).or_default().push((path, node));
        }
    }
    locks
        .values_mut()
        .for_each(|nodes| nodes.sort_by_key(|(path, _)| parse_queue_position(node_name(path))));
    let with_tree_path = |(lock_path, nodes)| Some((tree.nodes.get_key_value(lock_path)?.0, nodes));
    locks.into_iter().filter_map(with_tree_path).collect()
}

/// The lock queues, with an arrow from each waiter to the node it watches.
fn queue_panel(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> Panel {
    let title = "Queue".to_string();
    let tree = most_applied_server(processes).map(|server| &server.tree);
    let queues = tree.map(queues_by_lock).unwrap_or_default();
    let tree = match tree {
        Some(tree) if !queues.is_empty() => tree,
        _ => return empty_queue_panel(title, processes),
    };

    let mut graph = QueueGraph::default();
    let mut row = 0;
    for (lock, queue) in queues.into_iter().take(LOCKS_MAX) {
        row = draw_queue(ctx, processes, tree, lock, &queue, row, &mut graph);
    }
    let caption =
        "Each lock's nodes in sequence order. Arrows show what each waiting client watches.".into();
    Panel::Graph {
        title,
        says: caption,
        nodes: graph.nodes,
        edges: graph.edges,
    }
}

fn empty_queue_panel(title: String, processes: &[ProcessView<'_, ZkLock>]) -> Panel {
    let has_attempts = processes
        .iter()
        .filter_map(as_client)
        .any(|client| !client.locks.is_empty());
    let caption = if has_attempts {
        "The queue is empty."
    } else {
        "No client is holding or waiting for a lock."
    };
    Panel::Graph {
        title,
        says: caption.into(),
        nodes: Vec::new(),
        edges: Vec::new(),
    }
}

/// The queues drawn so far.
#[derive(Default)]
struct QueueGraph {
    nodes: Vec<GraphNode>,
    edges: Vec<GraphEdge>,
}

fn draw_queue(
    ctx: &Ctx,
    processes: &[ProcessView<'_, ZkLock>],
    tree: &Tree,
    lock: &Path,
    queue: &[(&Path, &Znode)],
    row: u8,
    graph: &mut QueueGraph,
) -> u8 {
    let QueueGraph { nodes, edges } = graph;
    let first = nodes.len() as u16;
    let columns = queue.len().clamp(1, NODES_PER_ROW) as u8;
    nodes.push(GraphNode {
        label: shorten(lock),
        says: format!("{} in the queue", queue.len()),
        tone: None,
        mark: Highlight::Plain,
        at: Some((columns / 2, row)),
        why: None,
    });
    let shown = &queue[..queue.len().min(QUEUE_NODES_MAX)];
    for (i, (path, node)) in shown.iter().enumerate() {
        let position = parse_queue_position(node_name(path))
            .expect("a queue lists only nodes with a sequence number");
        let at = Some((
            (i % NODES_PER_ROW) as u8,
            row + 1 + (i / NODES_PER_ROW) as u8,
        ));
        let (label, caption, mark) = match find_attempt(processes, path, node.czxid) {
            Some((client, attempt)) => {
                let status = match &attempt.phase {
                    AttemptPhase::Held if attempt.is_held() && position.shared => "shares",
                    AttemptPhase::Held if attempt.is_held() => "holds",
                    AttemptPhase::Held => "unlocks",
                    _ if position.shared => "reader",
                    _ => "waits",
                };
                (
                    ctx.name(client).to_string(),
                    status,
                    if attempt.is_held() {
                        Highlight::Own
                    } else {
                        Highlight::Held
                    },
                )
            }
            // The node's client is down or has forgotten it. The node remains until its session
            // ends.
            None => match tree.sessions.get(&node.owner) {
                Some(session) => (
                    ctx.name(session.client).to_string(),
                    "left behind",
                    Highlight::Bad,
                ),
                None => (node.data.to_string(), "no owner", Highlight::Bad),
            },
        };
        let count = find_attempt(processes, path, node.czxid)
            .map(|(_, attempt)| hold_count_suffix(attempt))
            .unwrap_or_default();
        let caption = format!("{caption} #{}{count}", position.seq);
        let item = if mark != Highlight::Own {
            tree.nodes.keys().position(|other| other == *path)
        } else {
            None
        };
        nodes.push(GraphNode {
            label,
            says: caption,
            tone: None,
            mark,
            at,
            why: item.map(|i| Topic::Waiting.about(0, i)),
        });
        let watched = find_attempt(processes, path, node.czxid).and_then(|(_, a)| match &a.phase {
            AttemptPhase::Wait(watched_path) => Some(Rc::clone(watched_path)),
            _ => None,
        });
        let Some(watched) = watched else { continue };
        let target = shown
            .iter()
            .position(|(other, _)| **other == watched)
            .map(|k| k + 1);
        let target = target.or((watched == *lock).then_some(0));
        let from = first + 1 + i as u16;
        // The watched node is gone, so mark the waiter instead of drawing an arrow.
        let Some(target) = target else {
            if let Some(node) = nodes.last_mut() {
                (node.mark, node.says) =
                    (Highlight::Bad, format!("{}, watched node gone", node.says));
            }
            continue;
        };
        edges.push(GraphEdge {
            from,
            to: first + target as u16,
            label: String::new(),
            mark: Highlight::Plain,
        });
    }
    row + 1 + shown.len().div_ceil(NODES_PER_ROW).max(1) as u8
}

/// The newest accesses. Those with an outdated token come first, because they are what fencing is
/// about.
fn access_log_panel(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> Panel {
    let title = "File access log".to_string();
    let Some(file) = find_file(ctx, processes).filter(|file| !file.access_log.is_empty()) else {
        let caption = "No accesses yet.".into();
        return Panel::Table {
            title,
            says: caption,
            columns: Vec::new(),
            rows: Vec::new(),
        };
    };
    let row = |(i, entry): (usize, _)| ((i + 1).to_string(), access_cells(ctx, i, entry));
    let newest = || {
        (0..file.access_log.len())
            .rev()
            .map(|i| (i, file.access_log.at(i)))
    };
    let stale = newest()
        .filter(|(_, entry)| is_stale(entry))
        .take(ACCESSES_MAX / 2);
    Panel::Table {
        title,
        says: "Accesses with an outdated token are listed first, followed by the most recent ones."
            .into(),
        columns: ["result", "client", "token", "access", "ms"]
            .map(String::from)
            .to_vec(),
        rows: stale
            .chain(newest().filter(|(_, entry)| !is_stale(entry)))
            .take(ACCESSES_MAX)
            .map(row)
            .collect(),
    }
}

/// The cells of the `i`-th access.
fn access_cells(ctx: &Ctx, i: usize, entry: &AccessLogEntry) -> Vec<Cell> {
    let (result, mark) = match entry.accepted {
        true if entry.stale => ("accepted but stale", Highlight::Bad),
        true => ("accepted", Highlight::Plain),
        false => ("rejected", Highlight::Missing),
    };
    vec![
        Cell::marked(result, mark)
            .with_question(is_stale(entry).then_some(Topic::Rejected.about(entry.client, i))),
        Cell::plain(ctx.name(entry.client)),
        Cell::marked(
            entry.access.token.to_string(),
            mark_if(entry.stale, Highlight::Behind),
        ),
        Cell::plain(describe_file_op(
            &entry.access.op,
            &mut JsonObject::new(),
            Quoting::Off,
        )),
        Cell::plain((entry.at_us / 1000).to_string()),
    ]
}
