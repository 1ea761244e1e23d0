//! Process fields, lane bands and panels.

pub(crate) mod charts;
pub(crate) mod ensemble;
pub(crate) mod file;
pub(crate) mod lock_queues;
mod queue;
pub(crate) mod sessions;

use super::labels::server_state_name;
use crate::protocol::client::ConnectionState;
use crate::protocol::client::file_jobs::JobPhase;
use crate::protocol::client::recipe::{AttemptPhase, EndReason, LockAttempt};
use crate::protocol::server::Role;
use crate::protocol::tree::{self, Path};
use crate::protocol::{
    Client, Ctx, File, Process, Server, ServerState, ZkLock, as_client, as_server,
};
use lightcone_base::inline_string::InlineString;
use lightcone_lab_common::display::{list_or_dash, without_empty_columns};
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Badge, BadgeStatus, Band, Field, Panel};

/// The file, read from disk if its process is down.
pub(super) fn as_file<'a>(process: &'a ProcessView<'_, ZkLock>) -> Option<&'a File> {
    match process.state.map(|state| &state.0) {
        Some(Process::File(file)) => Some(file),
        _ => process.durable.file.as_deref(),
    }
}

/// The established leader with the highest epoch.
pub(crate) fn current_leader<'a>(
    ctx: &Ctx,
    processes: &'a [ProcessView<'_, ZkLock>],
) -> Option<(NodeId, &'a Server)> {
    let servers = (0..)
        .zip(&processes[..ctx.setup.servers.count()])
        .filter_map(|(i, process)| Some((i, as_server(process)?)));
    servers
        .filter(|(_, s)| s.state() == ServerState::Leading && s.is_serving())
        .max_by_key(|(_, s)| s.current_epoch)
}

/// The server with the highest applied index, and therefore the latest tree.
pub(crate) fn most_applied_server<'a>(
    processes: &'a [ProcessView<'_, ZkLock>],
) -> Option<&'a Server> {
    processes
        .iter()
        .filter_map(as_server)
        .max_by_key(|server| server.applied)
}

/// A short description of a lock attempt's phase.
fn phase_text(phase: &AttemptPhase) -> &'static str {
    match phase {
        AttemptPhase::Deferred => "waiting for an earlier request",
        AttemptPhase::Create => "creating its node",
        AttemptPhase::CreateAncestor(_) => "creating the path",
        AttemptPhase::Sync => "syncing",
        AttemptPhase::FindOwnNode | AttemptPhase::Stat(_) => "searching for its guid",
        AttemptPhase::List => "listing the queue",
        AttemptPhase::Watch(_) => "setting its watch",
        AttemptPhase::Wait(_) => "waiting",
        AttemptPhase::Held => "holding",
    }
}

pub(crate) fn fields(ctx: &Ctx, process: &ProcessView<'_, ZkLock>) -> Vec<Field> {
    if let Some(server) = as_server(process) {
        return server_fields(ctx, server);
    }
    if let Some(client) = as_client(process) {
        return client_fields(ctx, client);
    }
    if let Some(file) = as_file(process) {
        return vec![
            Field::new("counter", file.counter.to_string()),
            Field::new("lines", file.lines.len().to_string()),
            Field::new("highest token", file.fence.to_string()),
        ];
    }
    vec![
        Field::new(
            "accepted epoch on disk",
            process.durable.accepted_epoch.to_string(),
        ),
        Field::new(
            "current epoch on disk",
            process.durable.current_epoch.to_string(),
        ),
        Field::new(
            "log on disk",
            format!("up to {}", process.durable.log.last_zxid()),
        ),
    ]
}

fn server_fields(ctx: &Ctx, server: &Server) -> Vec<Field> {
    vec![
        Field::new("role", server_state_name(server.state())),
        Field::new(
            "leader",
            match &server.role {
                Role::Looking(_) => format!("votes for {}", ctx.name(server.vote.leader)),
                Role::Following(following) => ctx.name(following.leader).into(),
                Role::Leading(_) => "itself".into(),
            },
        ),
        Field::new("current epoch", server.current_epoch.to_string()),
        Field::new("log", format!("up to {}", server.log.last_zxid())),
        Field::new("committed", server.committed.to_string()),
        Field::new("applied", server.applied.zxid.to_string()),
        Field::new("clients", server.connections.len().to_string()),
    ]
}

/// A suffix for a lock that is held more than once.
pub(crate) fn hold_count_suffix(attempt: &LockAttempt) -> String {
    if attempt.hold_count > 1 {
        format!(" ×{}", attempt.hold_count)
    } else {
        String::new()
    }
}

fn client_fields(ctx: &Ctx, client: &Client) -> Vec<Field> {
    let held = client.locks.values().filter(|a| a.is_held()).map(|a| {
        let token = a
            .node
            .as_ref()
            .map_or_else(String::new, |node| format!(" ({})", node.token));
        format!(
            "{} {}{token}{}",
            a.path,
            a.mode.name(),
            hold_count_suffix(a)
        )
    });

    let mut fields = vec![
        Field::new(
            "session",
            if client.session == 0 {
                "–".into()
            } else {
                client.session.to_string()
            },
        ),
        Field::new(
            "server",
            match client.state {
                ConnectionState::Connected => ctx.name(client.picker.server).to_string(),
                ConnectionState::Connecting => format!("trying {}", ctx.name(client.picker.server)),
                ConnectionState::Disconnected | ConnectionState::Closed => "–".into(),
            },
        ),
        Field::new("last zxid", client.last_zxid.to_string()),
        Field::new("holds", list_or_dash(held)),
    ];
    for attempt in client.locks.values().filter(|a| !a.is_held()) {
        fields.push(Field::new(
            "wants",
            format!("{}: {}", attempt.path, phase_text(&attempt.phase)),
        ));
    }
    if let Some(active_job) = &client.active_job {
        let step = match active_job.phase {
            JobPhase::Lock => "waiting for its lock",
            JobPhase::Read => "reading",
            JobPhase::Work => "working",
            JobPhase::Write => "writing",
            JobPhase::Unlock | JobPhase::UnlockForRetry => "unlocking",
            JobPhase::Backoff => "backing off",
        };
        fields.push(Field::new(
            "request",
            format!("{}: {step}", active_job.job.name()),
        ));
    }
    if !client.jobs.is_empty() {
        fields.push(Field::new("pending", format!("{} more", client.jobs.len())));
    }
    fields
}

/// A lane's band: a server's role and epoch, a client's lock status, or the file's counter.
pub(crate) fn band(process: &ProcessView<'_, ZkLock>) -> Option<Band> {
    if let Some(client) = as_client(process) {
        return client_band(client);
    }
    if let Some(server) = as_server(process) {
        let state = server.state();
        let tone = match state {
            ServerState::Following => 0,
            ServerState::Looking => 1,
            ServerState::Leading => 2,
        };
        return Some(Band {
            word: server_state_name(state),
            number: Some(server.current_epoch),
            tone,
            ..Band::default()
        });
    }
    let file = as_file(process)?;
    Some(Band {
        word: "counter",
        number: u32::try_from(file.counter).ok(),
        tone: 5,
        ..Band::default()
    })
}

/// Shows the held locks if there are any, otherwise the first pending attempt.
fn client_band(client: &Client) -> Option<Band> {
    let number = |seq: i64| u32::try_from(seq).ok();
    let lock = |path: &Path| InlineString::new(tree::node_name(path));
    let mut held = client.locks.values().filter(|a| a.is_held());
    if let Some((attempt, node)) = held.find_map(|a| Some((a, a.node.as_ref()?))) {
        let others = held
            .map(|other| &other.path)
            .filter(|path| **path != attempt.path);
        let number = if others.clone().next().is_none() {
            number(node.seq)
        } else {
            None
        };
        let about = InlineString::list(
            [&attempt.path]
                .into_iter()
                .chain(others)
                .map(|path| tree::node_name(path)),
        );
        return Some(Band {
            word: "holds",
            about,
            number,
            tone: 2,
        });
    }
    if let Some(attempt) = client.locks.values().next() {
        let number = attempt.node.as_ref().and_then(|node| number(node.seq));
        let (word, tone) = match attempt.end {
            None => ("waits for", 1),
            Some(EndReason::Unlock(_)) => ("releases", 4),
            Some(_) => ("gives up", 4),
        };
        return Some(Band {
            word,
            about: lock(&attempt.path),
            number,
            tone,
        });
    }
    let disconnected = client.session == 0 || client.state != ConnectionState::Connected;
    disconnected.then_some(Band {
        word: "away",
        tone: 4,
        ..Band::default()
    })
}

/// One badge per server. A leader shows which servers have logged all proposals; a looking server
/// shows the votes.
pub(crate) fn badges(
    ctx: &Ctx,
    processes: &[ProcessView<'_, ZkLock>],
) -> Vec<(NodeId, Vec<Badge>)> {
    let servers = &processes[..ctx.setup.servers.count()];
    let mut all = Vec::new();
    for (me, process) in (0..).zip(servers) {
        if let Some(server) = as_server(process)
            && let Some(badges) = server_badges(ctx, me, server)
        {
            all.push((me, badges));
        }
    }
    all
}

fn server_badges(ctx: &Ctx, me: NodeId, server: &Server) -> Option<Vec<Badge>> {
    let mut badges = Vec::new();
    match &server.role {
        Role::Following(_) => return None,
        Role::Looking(looking) => {
            for other in ctx.setup.servers.all() {
                let sign = match looking.votes.get(&other) {
                    Some(vote) if *vote == server.vote => BadgeStatus::Have,
                    Some(_) => BadgeStatus::Refused,
                    None => BadgeStatus::Open,
                };
                let name = ctx.name(other).to_string();
                let says = format!("{name} votes for {} too", ctx.name(server.vote.leader));
                badges.push(Badge { sign, name, says });
            }
        }
        Role::Leading(leader_state) => {
            // Show no badges while all proposals are committed.
            let last_zxid = server.log.last_zxid();
            if server.is_serving() && server.committed == last_zxid {
                return None;
            }
            for other in ctx.setup.servers.all() {
                let sign = match leader_state.followers.get(&other) {
                    _ if other == me => BadgeStatus::Have,
                    Some(follower) if follower.acked >= last_zxid && server.is_serving() => {
                        BadgeStatus::Have
                    }
                    Some(_) => BadgeStatus::Coming,
                    None => BadgeStatus::Open,
                };
                let name = ctx.name(other).to_string();
                let says = format!("{name} has {last_zxid} on disk");
                badges.push(Badge { sign, name, says });
            }
        }
    }
    Some(badges)
}

pub(crate) fn views(
    prefix: &TracePrefix<'_, ZkLock>,
    processes: &[ProcessView<'_, ZkLock>],
) -> Vec<Panel> {
    let ctx = prefix.ctx;
    let mut panels = vec![
        queue::panel(prefix, processes),
        without_empty_columns(lock_queues::tree_panel(ctx, processes)),
        file::contents_panel(ctx, processes),
        sessions::panel(ctx, processes),
        ensemble::logs_panel(ctx, processes),
        ensemble::epochs_panel(ctx, processes),
    ];
    // A rejection must be visible without scrolling.
    let position = if file::has_stale_access(ctx, processes) {
        0
    } else {
        2
    };
    panels.insert(position, file::access_log_panel(prefix, processes));
    panels
}
