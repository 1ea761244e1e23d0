//! The panel that shows the nodes of each lock, including those that are gone.

use super::lock_queues::find_attempt;
use super::{hold_count_suffix, most_applied_server};
use crate::protocol::client::recipe::{AttemptPhase, LockAttempt};
use crate::protocol::note::LockStatus;
use crate::protocol::tree::{
    Path, SessionId, Tree, TreeChange, node_name, parent, parse_queue_position,
};
use crate::protocol::{Ctx, Note, ZkLock, Zxid};
use lightcone_lab_common::chips::{ROWS_MAX, dash, omission_note};
use lightcone_lab_common::labels::join_names;
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Chip, ChipRow, ChipStyle, Panel};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordId};
use std::collections::BTreeMap;

/// Why a node is gone.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Removal {
    Deleted,
    SessionExpired,
    SessionClosed,
}

/// A node that is or was in the queue of a lock.
struct LockNode<'a> {
    path: &'a Path,
    czxid: Zxid,
    session: SessionId,
    client: Option<NodeId>,
    was_granted: bool,
    removal: Option<Removal>,
    /// The record that created it, granted it the lock or removed it, whichever is latest.
    record: Option<RecordId>,
}

fn sequence_number(path: &str) -> Option<i64> {
    parse_queue_position(node_name(path)).map(|position| position.seq)
}

/// The lock nodes in the order of their creation. A change counts once the first server has applied
/// it.
fn lock_nodes<'a>(prefix: &TracePrefix<'a, ZkLock>, tree: Option<&'a Tree>) -> Vec<LockNode<'a>> {
    let mut nodes = BTreeMap::<Zxid, LockNode<'a>>::new();
    let mut applied = Zxid::default();
    let new_node = |path, czxid, session, client, record| LockNode {
        path,
        czxid,
        session,
        client,
        was_granted: false,
        removal: None,
        record,
    };
    // The tree also has the nodes that are older than the recent records.
    for (tree, (path, node)) in tree
        .into_iter()
        .flat_map(|tree| tree.nodes.iter().map(move |node| (tree, node)))
    {
        if sequence_number(path).is_some() {
            let client = tree.sessions.get(&node.owner).map(|session| session.client);
            nodes.insert(
                node.czxid,
                new_node(path, node.czxid, node.owner, client, None),
            );
        }
    }
    for (id, _, note) in prefix.recent() {
        let mut update = |path: &Path, change: &dyn Fn(&mut LockNode<'a>)| {
            let mut existing = nodes.range_mut(..=applied).map(|(_, node)| node);
            if let Some(node) = existing.rfind(|node| node.path == path && node.removal.is_none()) {
                change(node);
                node.record = Some(id);
            }
        };
        match note {
            Some(Note::Lock(lock)) if lock.status == LockStatus::Granted => {
                update(&lock.node, &|node| node.was_granted = true)
            }
            Some(Note::Applied(entry)) if entry.zxid > applied => {
                match &entry.txn.change {
                    TreeChange::Create { path, owner, .. } if sequence_number(path).is_some() => {
                        let client = entry.txn.origin.map(|origin| origin.client);
                        nodes.insert(
                            entry.zxid,
                            new_node(path, entry.zxid, *owner, client, Some(id)),
                        );
                    }
                    TreeChange::Delete { path } => {
                        update(path, &|node| node.removal = Some(Removal::Deleted))
                    }
                    TreeChange::Close {
                        deleted, expired, ..
                    } => {
                        let removal = if *expired {
                            Removal::SessionExpired
                        } else {
                            Removal::SessionClosed
                        };
                        deleted
                            .iter()
                            .for_each(|path| update(path, &|node| node.removal = Some(removal)));
                    }
                    _ => {}
                }
                applied = entry.zxid;
            }
            _ => {}
        }
    }
    nodes.into_values().collect()
}

pub(super) fn panel(
    prefix: &TracePrefix<'_, ZkLock>,
    processes: &[ProcessView<'_, ZkLock>],
) -> Panel {
    let ctx = prefix.ctx;
    let tree = most_applied_server(processes).map(|server| &server.tree);
    let mut nodes = lock_nodes(prefix, tree);

    // Keep all live nodes, but only the last `ROWS_MAX` removed ones.
    let removed_count = nodes.iter().filter(|node| node.removal.is_some()).count();
    let mut removed_so_far = 0;
    nodes.retain(|node| {
        removed_so_far += usize::from(node.removal.is_some());
        node.removal.is_none() || removed_so_far + ROWS_MAX > removed_count
    });

    let has_several_locks = nodes
        .iter()
        .any(|node| parent(node.path) != parent(nodes[0].path));
    let latest = nodes.iter().filter_map(|node| node.record).max();
    let mut rows = Vec::new();
    let mut holders = Vec::new();
    for node in &nodes {
        let attempt = find_attempt(processes, node.path, node.czxid);
        let believer = attempt
            .filter(|(_, attempt)| attempt.is_held())
            .map(|(client, _)| client);
        let is_live = node.removal.is_none();
        if is_live
            && let Some(holder) = believer
            && !holders.contains(&holder)
        {
            holders.push(holder);
        }

        let (state, detail) = match (node.removal, attempt) {
            (Some(removal), _) => describe_removal(node, removal, believer.is_some()),
            (None, Some((_, attempt))) => describe_attempt(ctx, node, attempt, &nodes),
            (None, None) => describe_unclaimed(node, processes, tree),
        };
        let item = tree.and_then(|tree| tree.nodes.keys().position(|path| path == node.path));
        let question = match item {
            Some(i) if is_live && believer.is_none() => Some(Topic::Waiting.about(0, i)),
            _ => None,
        };

        let lock = if has_several_locks {
            parent(node.path).map(|lock| Chip::muted(cell_text(lock)))
        } else {
            None
        };
        let number = Chip::bold(format!(
            "#{}",
            sequence_number(node.path).unwrap_or_default()
        ));
        let client = node
            .client
            .map_or_else(dash, |client| vec![Chip::text(ctx.name(client))]);
        let cells = vec![
            lock.into_iter().chain([number]).collect(),
            client,
            vec![state.with_question(question)],
            vec![detail],
        ];
        rows.push(ChipRow {
            cells,
            is_current: latest.is_some() && node.record == latest,
            event: node.record,
        });
    }

    let conclusion = describe_holders(ctx, &holders, &nodes, has_several_locks)
        + omission_note(removed_count > ROWS_MAX || prefix.is_truncated());
    Panel::chips(
        "Queue",
        "The lowest number holds the lock.",
        &["Node", "Client", "State", "Detail"],
        rows,
        conclusion,
    )
}

fn describe_holders(
    ctx: &Ctx,
    holders: &[NodeId],
    nodes: &[LockNode<'_>],
    has_several_locks: bool,
) -> String {
    match holders {
        [] if nodes.iter().all(|node| node.removal.is_some()) => "The queue is empty.".into(),
        [] => "Nobody holds the lock.".into(),
        [holder] => {
            let article = if has_several_locks { "a" } else { "the" };
            format!("{} holds {article} lock.", ctx.name(*holder))
        }
        _ => {
            let locks = if has_several_locks {
                "locks"
            } else {
                "the lock"
            };
            format!("{} hold {locks}.", join_names(ctx, holders, "and"))
        }
    }
}

fn describe_removal(node: &LockNode<'_>, removal: Removal, is_believed_held: bool) -> (Chip, Chip) {
    let (hue, reason) = match removal {
        Removal::SessionExpired if is_believed_held => (Hue::Red, "Expired; still thinks it holds"),
        _ if is_believed_held => (Hue::Red, "Still thinks it holds"),
        Removal::SessionExpired => (Hue::Red, "Session expired"),
        Removal::SessionClosed => (Hue::Grey, "Session closed"),
        Removal::Deleted if node.was_granted => (Hue::Grey, "Released"),
        Removal::Deleted => (Hue::Grey, "Deleted"),
    };
    (
        Chip::new("Gone", ChipStyle::Dashed, hue),
        Chip::new(reason, ChipStyle::Text, hue),
    )
}

fn describe_attempt(
    ctx: &Ctx,
    node: &LockNode<'_>,
    attempt: &LockAttempt,
    nodes: &[LockNode<'_>],
) -> (Chip, Chip) {
    let is_shared =
        parse_queue_position(node_name(node.path)).is_some_and(|position| position.shared);
    let waits = Chip::new(
        if is_shared { "Waits to read" } else { "Waits" },
        ChipStyle::Soft,
        Hue::Amber,
    );
    match (&attempt.phase, &attempt.node) {
        (AttemptPhase::Held, Some(held)) if attempt.is_held() => {
            let word = format!(
                "{}{}",
                if is_shared { "Shares" } else { "Holds" },
                hold_count_suffix(attempt)
            );
            let hue = if is_shared { Hue::Blue } else { Hue::Green };
            (
                Chip::new(word, ChipStyle::Soft, hue),
                Chip::text(format!("Token {}", held.token)),
            )
        }
        _ if attempt.end.is_some() => (
            Chip::new("Leaves", ChipStyle::Soft, Hue::Grey),
            Chip::muted("Deletes its node"),
        ),
        (AttemptPhase::Wait(watched), _) => {
            let is_removed = !nodes
                .iter()
                .any(|other| other.path == watched && other.removal.is_none());
            let text = match sequence_number(watched) {
                // The client may have lost its watch without knowing it.
                Some(number) if ctx.setup.broken.watches_forgotten => {
                    format!("Waits for #{number}")
                }
                Some(number) if is_removed => format!("Watches #{number}, which is gone"),
                Some(number) => format!("Watches #{number}"),
                None => "Watches all nodes".into(),
            };
            (waits, Chip::new(text, ChipStyle::Text, Hue::Magenta))
        }
        _ => (waits, Chip::muted("Checks the queue")),
    }
}

/// A node whose client is down, has forgotten it, or has not had the reply to its create yet.
fn describe_unclaimed(
    node: &LockNode<'_>,
    processes: &[ProcessView<'_, ZkLock>],
    tree: Option<&Tree>,
) -> (Chip, Chip) {
    let has_session =
        node.session != 0 && tree.is_none_or(|tree| tree.sessions.contains_key(&node.session));
    if node
        .client
        .is_some_and(|client| processes[usize::from(client)].state.is_none())
    {
        let detail = if has_session {
            "Session still open"
        } else {
            "No session removes it"
        };
        return (
            Chip::new("Crashed", ChipStyle::Soft, Hue::Red),
            Chip::text(detail),
        );
    }
    (
        Chip::new("Queued", ChipStyle::Soft, Hue::Grey),
        Chip::muted("Unknown to its client"),
    )
}
