//! The panel for the tree, and lookups of the clients behind its nodes and watches.

use super::most_applied_server;
use crate::protocol::client::recipe::LockAttempt;
use crate::protocol::tree::{Path, Znode, node_name};
use crate::protocol::{Ctx, Server, ZkLock, Zxid, as_client, as_server};
use lightcone_lab_common::display::{list_names, mark_if, table_panel};
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, Highlight, Panel};

/// Maximum number of rows in the tree panel.
const NODES_MAX: usize = 60;

/// The client and attempt that a lock node belongs to.
pub(crate) fn find_attempt<'a>(
    processes: &'a [ProcessView<'_, ZkLock>],
    path: &Path,
    czxid: Zxid,
) -> Option<(NodeId, &'a LockAttempt)> {
    processes.iter().enumerate().find_map(|(i, process)| {
        let owns_node = |a: &&LockAttempt| {
            a.node
                .as_ref()
                .is_some_and(|n| n.path == *path && n.czxid == czxid)
        };
        Some((
            i as NodeId,
            as_client(process)?.locks.values().find(owns_node)?,
        ))
    })
}

/// The names of the clients that have a watch on `path` at any server.
pub(crate) fn watcher_names(
    ctx: &Ctx,
    processes: &[ProcessView<'_, ZkLock>],
    path: &Path,
) -> String {
    let servers = processes.iter().filter_map(as_server);
    let connections = servers.flat_map(|server| &server.connections);
    let watchers =
        connections.filter(|(_, conn)| conn.watches.iter().any(|watch| watch.path == *path));
    list_names(ctx, watchers.map(|(client, _)| client))
}

/// All nodes: owners, numbers, versions and watches.
pub(crate) fn tree_panel(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> Panel {
    let caption = "The tree on the most up-to-date server. For each node: its session, the \
                   transaction that created it, its version, its next sequence number, and the \
                   clients watching it or its children.";
    let Some(server) = most_applied_server(processes) else {
        return table_panel("Tree", "No server is running.", &[], []);
    };
    let row = |(i, (path, node)): (usize, (&Path, &Znode))| {
        let cells = node_cells(ctx, processes, server, i, path, node);
        (indented_name(path), cells)
    };
    let rows: Vec<_> = server
        .tree
        .nodes
        .iter()
        .take(NODES_MAX)
        .enumerate()
        .map(row)
        .collect();
    let columns = ["Session", "Created", "Version", "Next number", "Watched by"];
    table_panel("Tree", caption, &columns, rows)
}

/// A node's name, indented by its depth in the tree.
fn indented_name(path: &Path) -> String {
    let depth = path.matches('/').count();
    if depth == 1 {
        path.to_string()
    } else {
        format!("{}/{}", "  ".repeat(depth - 1), node_name(path))
    }
}

/// The cells of the `i`-th node in the tree of `server`.
fn node_cells(
    ctx: &Ctx,
    processes: &[ProcessView<'_, ZkLock>],
    server: &Server,
    i: usize,
    path: &Path,
    node: &Znode,
) -> Vec<Cell> {
    let owner = match server.tree.sessions.get(&node.owner) {
        Some(session) => Cell::plain(format!("{} ({})", node.owner, ctx.name(session.client))),
        None if node.owner == 0 => Cell::plain("–"),
        None => Cell::marked(format!("{} (ended)", node.owner), Highlight::Bad),
    };
    let watchers = watcher_names(ctx, processes, path);
    let mark = mark_if(!watchers.is_empty(), Highlight::Held);
    let next = match (node.owner, ctx.setup.broken.sequence_wraps) {
        (0, true) => (node.next_sequence as i32).to_string(),
        (0, false) => node.next_sequence.to_string(),
        _ => "–".into(),
    };
    vec![
        owner,
        Cell::plain(node.czxid.to_string()),
        Cell::plain(node.version.to_string()),
        Cell::plain(next),
        Cell::marked(watchers, mark)
            .with_question((mark == Highlight::Held).then_some(Topic::Held.about(0, i))),
    ]
}
