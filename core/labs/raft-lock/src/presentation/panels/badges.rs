//! Badges in a frame: candidates' votes and clients' queue positions.

use crate::protocol::log::config;
use crate::protocol::{Ctx, RaftLock, Role, Server, as_server, most_applied_server};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Badge, BadgeStatus};
use std::collections::BTreeMap;

/// Whether to show a server's votes: it is campaigning or has just won.
pub(super) fn should_show_votes(server: &Server) -> bool {
    match server.role {
        Role::PreCandidate | Role::Candidate => true,
        Role::Leader => server
            .leader_state
            .as_ref()
            .is_some_and(|lead| server.commit < lead.term_start_index),
        Role::Follower => false,
    }
}

/// Bit mask of the votes that a server has received. For a leader, it includes votes granted after
/// it won.
fn granted_votes(server: &Server, me: NodeId, servers: &[ProcessView<'_, RaftLock>]) -> u16 {
    let has_voted = |other: &ProcessView<'_, RaftLock>| {
        other.durable.term == server.term && other.durable.voted_for == Some(me)
    };
    let late = servers
        .iter()
        .enumerate()
        .filter(|(_, other)| server.role == Role::Leader && has_voted(other));
    late.fold(server.votes.granted, |mask, (i, _)| mask | 1 << i)
}

/// One badge per voter for each candidate, and the queue position for each waiting client.
pub(crate) fn badges(
    ctx: &Ctx,
    processes: &[ProcessView<'_, RaftLock>],
) -> Vec<(NodeId, Vec<Badge>)> {
    let servers = &processes[..ctx.setup.servers.count()];
    let mut all = Vec::new();
    for (me, process) in (0..).zip(servers) {
        if let Some(server) = as_server(process)
            && should_show_votes(server)
        {
            all.push((me, vote_badges(ctx, server, me, servers)));
        }
    }
    all.extend(queue_position_badges(servers));
    all
}

/// A badge for each voter, with its vote for `server`.
fn vote_badges(
    ctx: &Ctx,
    server: &Server,
    me: NodeId,
    servers: &[ProcessView<'_, RaftLock>],
) -> Vec<Badge> {
    let granted = granted_votes(server, me, servers);
    let mut badges = Vec::new();
    for voter in config::servers_in(server.config(ctx).all_voters()).map(usize::from) {
        let bit = 1 << voter;
        let disk = servers[voter].durable;
        // The voter's disk reveals a vote that is still in transit. PreVotes are not persisted.
        let has_voted = disk.term == server.term && disk.voted_for == Some(me);
        let sign = if granted & bit != 0 {
            BadgeStatus::Have
        } else if server.votes.denied & bit != 0 {
            BadgeStatus::Refused
        } else if has_voted && server.role == Role::Candidate {
            BadgeStatus::Coming
        } else {
            BadgeStatus::Open
        };
        badges.push(Badge {
            sign,
            name: ctx.names[voter].clone(),
            says: format!("vote from {}", ctx.names[voter]),
        });
    }
    badges
}

/// Each waiting client's queue position, according to the most up-to-date server.
fn queue_position_badges(servers: &[ProcessView<'_, RaftLock>]) -> BTreeMap<NodeId, Vec<Badge>> {
    let mut all = BTreeMap::<NodeId, Vec<Badge>>::new();
    for (lock, resource) in most_applied_server(servers)
        .into_iter()
        .flat_map(|server| server.machine.resources.iter())
    {
        for (i, waiter) in resource.queue.iter().enumerate() {
            let name = (i + 1).to_string();
            let tooltip = format!("position {name} in the queue for {}", cell_text(lock));
            all.entry(waiter.client).or_default().push(Badge {
                sign: BadgeStatus::Open,
                name,
                says: tooltip,
            });
        }
    }
    all
}
