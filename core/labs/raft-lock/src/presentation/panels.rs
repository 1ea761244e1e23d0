//! Process fields, lane bands and panels.

pub(crate) mod badges;
pub(crate) mod configs;
pub(crate) mod locks;
pub(crate) mod logs;
mod servers;

use crate::protocol::client::HeldLock;
use crate::protocol::log::config;
use crate::protocol::server::Votes;
use crate::protocol::{Ctx, Disk, Job, RaftLock, Role, as_client, as_server};
use lightcone_base::inline_string::InlineString;
use lightcone_lab_common::display::{list_or_dash, mark_if, names_or_dash, table_panel};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Band, Cell, Field, Highlight, Panel};

/// A short description of a job.
pub(crate) fn job_text(job: &Job) -> String {
    match job {
        Job::Acquire(resource, mode) => format!("acquire {} {}", cell_text(resource), mode.name()),
        Job::Release(resource) => format!("release {}", cell_text(resource)),
        Job::Locks => "read locks".into(),
        Job::Work { resources, .. } => {
            format!(
                "work with {}",
                resources
                    .iter()
                    .map(|r| cell_text(r))
                    .collect::<Vec<_>>()
                    .join(", ")
            )
        }
    }
}

/// A suffix such as ` ×2` for a lock acquired more than once.
fn hold_count_suffix(count: u32) -> String {
    if count > 1 {
        format!(" ×{count}")
    } else {
        String::new()
    }
}

pub(crate) fn fields(ctx: &Ctx, process: &ProcessView<'_, RaftLock>) -> Vec<Field> {
    if let Some(client) = as_client(process) {
        let held: Vec<String> = client
            .held
            .iter()
            .map(|(name, HeldLock { mode, token, count })| {
                format!(
                    "{} {} ({token}){}",
                    cell_text(name),
                    mode.name(),
                    hold_count_suffix(*count)
                )
            })
            .collect();
        let mut fields = vec![Field::new("holds", list_or_dash(held))];
        fields.push(Field::new("server", ctx.name(client.leader.server)));
        if let Some(active_job) = &client.active_job {
            fields.push(Field::new("request", job_text(&active_job.job)));
        }
        if !client.jobs.is_empty() {
            fields.push(Field::new("pending", format!("{} more", client.jobs.len())));
        }
        return fields;
    }
    let Some(server) = as_server(process) else {
        if process.durable.session > 0 {
            return Vec::new();
        }
        return vec![
            Field::new("term on disk", process.durable.term.to_string()),
            Field::new(
                "votedFor on disk",
                names_or_dash(ctx, process.durable.voted_for),
            ),
            Field::new(
                "log on disk",
                format!("up to {}", process.durable.log.last_index()),
            ),
        ];
    };
    vec![
        Field::new("role", server.role.name()),
        Field::new("currentTerm", server.term.to_string()),
        Field::new("votedFor", names_or_dash(ctx, server.voted_for)),
        Field::new("leader", names_or_dash(ctx, server.leader)),
        Field::new("log", format!("up to {}", server.log.last_index())),
        Field::new("commitIndex", server.commit.to_string()),
        Field::new("lastApplied", server.applied.to_string()),
    ]
}

/// The band of a lane: role and term, or what a client holds.
pub(crate) fn band(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, RaftLock>) -> Option<Band> {
    if let Some(client) = as_client(process) {
        if let Some(active_job) = client
            .active_job
            .as_ref()
            .filter(|active_job| active_job.queued)
        {
            return Some(Band {
                word: "waits for",
                about: InlineString::new(active_job.current_lock().unwrap_or_default()),
                number: None,
                tone: 1,
            });
        }
        let subject = InlineString::list(client.held.keys().map(|name| &**name));
        return (!subject.is_empty()).then_some(Band {
            word: "holds",
            about: subject,
            number: None,
            tone: 2,
        });
    }
    let server = as_server(process)?;
    let config = server.config(ctx);
    if server.role == Role::Follower && (!config.is_voter(me) || server.is_retired(me)) {
        let (word, tone) = if config.learners & (1 << me) != 0 {
            ("learner", 3)
        } else {
            ("non-voter", 6)
        };
        return Some(Band {
            word,
            number: Some(server.term),
            tone,
            ..Band::default()
        });
    }
    let tone = match server.role {
        Role::Follower => 0,
        Role::PreCandidate => 4,
        Role::Candidate => 1,
        Role::Leader => 2,
    };
    Some(Band {
        word: server.role.name(),
        number: Some(server.term),
        tone,
        ..Band::default()
    })
}

pub(crate) fn views(
    prefix: &TracePrefix<'_, RaftLock>,
    processes: &[ProcessView<'_, RaftLock>],
) -> Vec<Panel> {
    let ctx = prefix.ctx;
    let servers = &processes[..ctx.setup.servers.count()];
    let mut panels = vec![
        logs::view(ctx, servers),
        locks::last_wait_panel(prefix, servers)
            .unwrap_or_else(|| locks::wait_for_panel(ctx, servers)),
        locks::last_holder_panel(prefix, servers)
            .unwrap_or_else(|| locks::lock_table_panel(ctx, servers)),
        votes_panel(ctx, servers),
        failure_detector_panel(ctx, servers),
    ];
    panels.extend(configs::view(ctx, servers));
    panels.push(servers::panel(prefix, servers));
    panels
}

pub(crate) fn votes_panel(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Panel {
    let row = |(i, process): (usize, _)| (ctx.names[i].clone(), vote_cells(ctx, process));
    table_panel(
        "Votes",
        "Each server's term and vote on disk, and the replies each candidate has received.",
        &["Term", "Voted for", "Granted", "Refused"],
        servers.iter().enumerate().map(row),
    )
}

fn vote_cells(ctx: &Ctx, process: &ProcessView<'_, RaftLock>) -> Vec<Cell> {
    let Disk {
        term, voted_for, ..
    } = process.durable;
    let names = |mask| config::format_servers(ctx, mask);
    let Votes { granted, denied } = as_server(process)
        .filter(|s| badges::should_show_votes(s))
        .map_or_else(Votes::default, |server| server.votes);
    vec![
        Cell::plain(term.to_string()),
        Cell::plain(names_or_dash(ctx, *voted_for)),
        Cell::marked(names(granted), mark_if(granted != 0, Highlight::Own)),
        Cell::marked(names(denied), mark_if(denied != 0, Highlight::Bad)),
    ]
}

pub(crate) fn failure_detector_panel(ctx: &Ctx, servers: &[ProcessView<'_, RaftLock>]) -> Panel {
    let row = |(me, process): (usize, _)| {
        let cells =
            (0..ctx.setup.servers.count() as NodeId).map(|peer| detector_cell(process, me, peer));
        (ctx.names[me].clone(), cells.collect())
    };
    Panel::Table {
        title: "Failure detector".into(),
        says: "When each server last heard from each peer or began to suspect it had failed, in \
               ms. Followers hear only from the leader and rely on its reports about the others."
            .into(),
        columns: ctx.names[..ctx.setup.servers.count()].to_vec(),
        rows: servers.iter().enumerate().map(row).collect(),
    }
}

/// When server `me` began to suspect `peer`, or else when it last heard from it.
fn detector_cell(process: &ProcessView<'_, RaftLock>, me: usize, peer: NodeId) -> Cell {
    let Some(server) = as_server(process) else {
        return Cell::plain("");
    };
    if usize::from(peer) == me {
        return Cell::marked("–", Highlight::Own);
    }

    let suspects = server.detector.suspects();
    match suspects.iter().find(|(node, _)| *node == peer) {
        Some((_, since_us)) => Cell::marked((since_us / 1000).to_string(), Highlight::Bad),
        None => Cell::plain((server.detector.heard_us(peer) / 1000).to_string()),
    }
}
