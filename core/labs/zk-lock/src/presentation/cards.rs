//! Cards: each server's role and log, the leader's queues, the clients' locks, and the file.

use super::panels::ensemble::epoch_tone;
use super::panels::{as_file, most_applied_server};
use crate::protocol::client::ConnectionState;
use crate::protocol::client::recipe::{LockAttempt, LockNode};
use crate::protocol::server::Role;
use crate::protocol::setup::{DEFAULT_LOCK_PATH, LockMode};
use crate::protocol::tree::{Tree, node_name, parent, parse_queue_position};
use crate::protocol::{Client, Ctx, File, Server, TxnLog, ZkLock, Zxid, as_client, as_server};
use lightcone_base::format::pluralize;
use lightcone_base::sort::sort_by_key;
use lightcone_lab_common::cards::{Lock, LockClient, holder_hue, log_entry};
use lightcone_lab_common::user_text::cell_name;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::cards::{Arrangement, Card, CardItem, CardRow, Cards, ItemStyle};
use lightcone_trace::hints::Hue;

const SERVER_WIDTH_EM: u8 = 11;
const FILE_WIDTH_EM: u8 = 7;

pub(super) fn cards(ctx: &Ctx, processes: &[ProcessView<'_, ZkLock>]) -> Cards {
    let clients = Vec::from_iter(ctx.setup.servers.count() as NodeId..ctx.setup.file_node());
    let most_applied = most_applied_server(processes);
    let cards = Vec::from_iter((0..).zip(processes).map(|(me, process)| {
        if ctx.setup.servers.has(me) {
            server_card(ctx, process)
        } else if let Some(file) = as_file(process) {
            file_card(ctx, file, &clients)
        } else if let Some(client) = as_client(process) {
            client_card(client, most_applied)
        } else {
            LockClient::empty_card()
        }
    }));

    let arrangement = Arrangement::Sides {
        left: clients,
        right: vec![ctx.setup.file_node()],
    };
    let first = Zxid {
        epoch: 1,
        counter: 1,
    };
    Cards::new(arrangement, cards)
        .with_legend(CardItem::new("", ItemStyle::Filled, Hue::Green), "granted")
        .with_legend(CardItem::new("", ItemStyle::Soft, Hue::Amber), "waits")
        .with_legend(transaction(first, true), "committed")
        .with_legend(transaction(first, false), "not known committed")
}

fn value_row(label: &str, value: &str) -> CardRow {
    CardRow::values(label, vec![CardItem::bold(value)])
}

fn server_card(ctx: &Ctx, process: &ProcessView<'_, ZkLock>) -> Card {
    let server = as_server(process);
    let epoch = server.map_or(process.durable.current_epoch, |server| server.current_epoch);
    let mut card = Card::new(SERVER_WIDTH_EM, 2).with_summary(&[&format!("epoch {epoch}")]);
    let Some(server) = server else {
        // The commit point is not on disk.
        return card
            .with_row(value_row("epoch", &epoch.to_string()))
            .with_row(log_row(&process.durable.log, Zxid::default()));
    };

    card = match &server.role {
        Role::Looking(_) => card
            .with_state(Hue::Amber, &["Looking"])
            .with_row(value_row("vote", ctx.name(server.vote.leader))),
        Role::Following(following) if server.is_serving() => card
            .with_state(Hue::Grey, &["Following"])
            .with_row(value_row("leader", ctx.name(following.leader))),
        Role::Following(following) => card
            .with_state(Hue::Amber, &["Syncing"])
            .with_row(value_row("leader", ctx.name(following.leader))),
        Role::Leading(_) if server.is_serving() => {
            card.is_leader = true;
            card.with_state(Hue::Green, &[&format!("Leading, epoch {epoch}"), "Leading"])
                .with_row(queue_row(ctx, &server.tree))
        }
        Role::Leading(_) => card
            .with_state(Hue::Amber, &["Syncing"])
            .with_row(value_row("leader", "itself")),
    };
    card.with_row(log_row(&server.log, server.committed))
}

fn transaction(zxid: Zxid, is_committed: bool) -> CardItem {
    let hue = Hue::of_entry(epoch_tone(zxid.epoch));
    log_entry(&zxid.to_string(), hue, is_committed)
}

/// The transactions in a snapshot are only counted.
fn log_row(log: &TxnLog, committed: Zxid) -> CardRow {
    let entries = (1..=log.last_index())
        .rev()
        .map_while(|index| log.entry(index));
    let items = entries.map(|entry| transaction(entry.zxid, entry.zxid <= committed));
    CardRow::log("log", log.last_index() as usize, items)
}

/// A node in the queue of a lock.
struct QueueEntry<'a> {
    lock: &'a str,
    seq: i64,
    is_shared: bool,
    /// `None` for a persistent node.
    client: Option<NodeId>,
}

/// The queues of all locks, one after the other.
fn queue_entries(tree: &Tree) -> Vec<QueueEntry<'_>> {
    let mut entries = Vec::from_iter(tree.nodes.iter().filter_map(|(path, node)| {
        let position = parse_queue_position(node_name(path))?;
        Some(QueueEntry {
            lock: parent(path)?,
            seq: position.seq,
            is_shared: position.shared,
            client: tree.sessions.get(&node.owner).map(|session| session.client),
        })
    }));
    sort_by_key(&mut entries, |entry| (entry.lock, entry.seq));
    entries
}

fn queue_row(ctx: &Ctx, tree: &Tree) -> CardRow {
    let entries = queue_entries(tree);
    let has_several_locks = entries.iter().any(|entry| entry.lock != entries[0].lock);
    let items = entries.iter().map(|entry| {
        let mut text = match entry.client {
            Some(client) => ctx.name(client).into(),
            None => format!("#{}", entry.seq),
        };
        if has_several_locks {
            text = format!("{}: {text}", cell_name(node_name(entry.lock)));
        }

        let is_blocked = entries.iter().any(|other| {
            let is_ahead = other.lock == entry.lock && other.seq < entry.seq;
            is_ahead && !(other.is_shared && entry.is_shared)
        });
        if is_blocked {
            CardItem::new(&text, ItemStyle::Soft, Hue::Amber)
        } else {
            CardItem::new(&text, ItemStyle::Filled, holder_hue(entry.is_shared))
        }
    });
    CardRow::list("queue", entries.len(), items)
}

fn lock(attempt: &LockAttempt) -> Lock {
    let name = cell_name(node_name(&attempt.path));
    Lock {
        phrase: match &*attempt.path {
            DEFAULT_LOCK_PATH => "the lock".into(),
            _ => format!("lock {name}"),
        },
        name,
        is_shared: attempt.mode == LockMode::Shared,
    }
}

/// Whether a server has applied both the creation and the deletion of a node.
fn has_deleted(server: &Server, node: &LockNode) -> bool {
    server.applied.zxid >= node.czxid && !server.tree.nodes.contains_key(&node.path)
}

fn client_card(client: &Client, most_applied: Option<&Server>) -> Card {
    let mut shown = LockClient {
        other_state: match client.state {
            ConnectionState::Disconnected => &["Disconnected", "No server"],
            ConnectionState::Connecting => &["Connects"],
            ConnectionState::Closed => &["Closed"],
            ConnectionState::Connected if client.is_awaiting_reply() => &["Awaits a reply", "Asks"],
            ConnectionState::Connected if client.active_job.is_some() => &["Busy"],
            ConnectionState::Connected => &["Idle"],
        },
        ..LockClient::default()
    };
    for attempt in client.locks.values() {
        match &attempt.node {
            Some(node) if attempt.is_held() => {
                let is_stale = most_applied.is_some_and(|server| has_deleted(server, node));
                shown.held.push(lock(attempt));
                shown.tokens.push(node.token.to_string());
                shown.stale_count += usize::from(is_stale);
            }
            node if attempt.end.is_none() => {
                shown.wanted.push(lock(attempt));
                shown.is_queued |= node.is_some();
            }
            _ if attempt.granted_us.is_some() => shown.releasing.push(lock(attempt)),
            _ => shown.other_state = &["Gives up"],
        }
    }

    let mut card = shown.card();
    let is_connected = client.state == ConnectionState::Connected;
    let needs_server =
        !client.locks.is_empty() || !client.watches.is_empty() || client.is_awaiting_reply();
    card.connection = (is_connected && needs_server).then_some(client.picker.server);
    card
}

fn file_card(ctx: &Ctx, file: &File, clients: &[NodeId]) -> Card {
    let counter = file.counter.to_string();
    let line_count = file.lines.len() as u64;
    let token = (file.fence != Zxid::default()).then(|| CardItem::text(&file.fence.to_string()));
    let mut card = Card::new(FILE_WIDTH_EM, 3)
        .with_row(value_row("counter", &counter))
        .with_row(value_row("lines", &line_count.to_string()))
        .with_row(CardRow::values("token", Vec::from_iter(token)));
    card.peers = clients.to_vec();
    if line_count > 0 && file.counter == ctx.setup.initial_counter {
        card.with_summary(&[&pluralize(line_count, "line", "lines")])
    } else {
        card.with_summary(&[&format!("counter {counter}"), &counter])
    }
}
