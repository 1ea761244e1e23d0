//! Badges in the cluster view: candidates' votes and clients' queue positions.

use crate::protocol::log::config;
use crate::protocol::{Ctx, RaftLock, Role, Server, as_server, most_applied_server};
use lightcone_lab_common::labels::shorten;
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
    let vote_badges = |(me, processes): (usize, &ProcessView<'_, RaftLock>)| {
        let server = as_server(processes).filter(|server| should_show_votes(server))?;
        let me = me as NodeId;
        let granted = granted_votes(server, me, servers);
        let vote = |other: usize| {
            let bit = 1 << other;
            let disk = servers[other].durable;
            // The voter's disk reveals a vote that is still in transit. PreVotes are not persisted.
            let has_voted = disk.term == server.term && disk.voted_for == Some(me);
            let sign = match server.votes.denied {
                _ if granted & bit != 0 => BadgeStatus::Have,
                denied if denied & bit != 0 => BadgeStatus::Refused,
                _ if has_voted && server.role == Role::Candidate => BadgeStatus::Coming,
                _ => BadgeStatus::Open,
            };
            Badge {
                sign,
                name: ctx.names[other].clone(),
                says: format!("vote from {}", ctx.names[other]),
            }
        };
        Some((
            me,
            config::servers_in(server.config(ctx).all_voters())
                .map(usize::from)
                .map(vote)
                .collect(),
        ))
    };
    let mut all: Vec<(NodeId, Vec<Badge>)> =
        servers.iter().enumerate().filter_map(vote_badges).collect();
    all.extend(queue_position_badges(servers));
    all
}

/// Each waiting client's queue position, according to the most up-to-date server.
fn queue_position_badges(servers: &[ProcessView<'_, RaftLock>]) -> BTreeMap<NodeId, Vec<Badge>> {
    let mut all = BTreeMap::<NodeId, Vec<Badge>>::new();
    for (lock, resource) in most_applied_server(servers)
        .into_iter()
        .flat_map(|server| &server.machine.resources)
    {
        for (i, waiter) in resource.queue.iter().enumerate() {
            let name = (i + 1).to_string();
            let tooltip = format!("position {name} in the queue for {}", shorten(lock));
            all.entry(waiter.client).or_default().push(Badge {
                sign: BadgeStatus::Open,
                name,
                says: tooltip,
            });
        }
    }
    all
}
