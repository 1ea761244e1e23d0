//! Liveness checks, run once all faults have ended and the system is idle.

use super::replies::Service;
use crate::protocol::locks::Age;
use crate::protocol::locks::deadlock::{self, WaitForGraph};
use crate::protocol::server::read_index;
use crate::protocol::{Ctx, RaftLock, Role, Server, as_client, as_server};
use lightcone_base::sort::set_of;
use lightcone_lab_common::labels::quoted;
use lightcone_protocol::{Check, CheckContext, ProcessView, RuleViolation, table_as};
use lightcone_trace::{NodeId, RecordId};
use std::any::Any;

/// The leader with the highest term.
fn current_leader<'a>(processes: &[ProcessView<'a, RaftLock>]) -> Option<&'a Server> {
    processes
        .iter()
        .filter_map(as_server)
        .filter(|s| s.role == Role::Leader)
        .max_by_key(|s| s.term)
}

/// In the end every holder in the lock table knows about its lock. Otherwise nobody would ever
/// release it.
#[derive(Clone, Debug)]
pub(super) struct NoOrphanLock;

impl Check<RaftLock> for NoOrphanLock {
    fn settled(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        processes: &[ProcessView<'_, RaftLock>],
    ) -> Option<RuleViolation> {
        let locks = &current_leader(processes)
            .filter(|leader| knows_commit_index(cx.ctx, leader))?
            .machine
            .resources;
        (0..).zip(processes).find_map(|(me, process)| {
            // A client that still expects an answer may yet learn of its grant, so skip it. The
            // rule `stuck` reports it if the answer never comes.
            let client = as_client(process).filter(|c| {
                c.is_registered() && c.active_job.as_ref().is_none_or(|job| job.queued)
            })?;
            let (resource, holder) = locks
                .iter()
                .filter(|(resource, _)| !client.held.contains_key(*resource))
                .find_map(|(resource, lock)| Some((resource, lock.holder(me)?)))?;
            let explain = format!(
                "{} holds {} with token {}, but was never told about it.",
                cx.ctx.name(me),
                quoted(resource),
                holder.token
            );
            Some(RuleViolation {
                explain,
                events: Vec::new(),
            })
        })
    }
}

/// Once the run has settled, the wait-for graph has no cycle.
#[derive(Clone, Debug)]
pub(super) struct NoDeadlock;

impl Check<RaftLock> for NoDeadlock {
    fn settled_with_table(
        &mut self,
        table: &dyn Any,
        cx: &CheckContext<'_, RaftLock>,
        _processes: &[ProcessView<'_, RaftLock>],
    ) -> Option<RuleViolation> {
        let model = &table_as::<Service>(table).model;
        // Any cycle counts, so set no limit on the ages of its members.
        let members = (model.clients.iter())
            .filter(|(client, _)| model.is_in_cycle(**client, Age::SinceEntry(u32::MAX)));
        let names: Vec<&str> = members.clone().map(|(c, _)| cx.ctx.name(*c)).collect();
        if names.is_empty() {
            return None;
        }
        let explain = format!(
            "These clients are still deadlocked at the end of the run: {}.",
            names.join(", ")
        );
        let waits = members.filter_map(|(_, known)| known.waiting());
        let mut events: Vec<RecordId> = waits.map(|wait| wait.record).collect();
        events.sort_unstable();
        Some(RuleViolation { explain, events })
    }
}

/// Once the run has settled, there is a leader, all members have applied the same entries, and no
/// client is stuck.
#[derive(Clone, Debug)]
pub(super) struct NotStuck;

impl NotStuck {
    /// Describes the first sign that the servers are stuck, if there is one.
    fn check_servers(ctx: &Ctx, processes: &[ProcessView<'_, RaftLock>]) -> Option<String> {
        let servers: Vec<&Server> = processes.iter().filter_map(as_server).collect();
        let Some(leader) = current_leader(processes) else {
            return Some("There is no leader at the end of the run.".into());
        };
        // Without a no-op, a leader cannot commit entries from earlier terms until a command
        // arrives. Until then, the followers may differ from it.
        let knows_commit = knows_commit_index(ctx, leader);
        let has_uncommitted = ctx.setup.noop && leader.commit < leader.log.last_index();
        if has_uncommitted {
            return Some(format!(
                "The leader never commits the entries after index {}.",
                leader.commit
            ));
        }
        let config = leader.config(ctx);
        if config.is_joint()
            || leader
                .leader_state
                .as_ref()
                .is_some_and(|leader_state| leader_state.membership_change.is_some())
        {
            return Some("A membership change never finishes.".into());
        }
        for (i, server) in servers
            .iter()
            .enumerate()
            .filter(|(i, _)| config.is_member(*i as NodeId))
        {
            let name = &ctx.names[i];
            if server.applied != leader.applied && knows_commit {
                let server_applied = server.applied;
                let leader_applied = leader.applied;
                return Some(format!(
                    "{name} has applied up to index {server_applied}, but the leader is at \
                     {leader_applied}."
                ));
            }
            // A follower's extra entries are removed only when the leader overwrites them with a
            // new entry.
            if server.log.last_index() != leader.log.last_index() && knows_commit {
                return Some(format!(
                    "{name}'s log and the leader's log end at different indexes."
                ));
            }
            if server.leader_state.as_ref().is_some_and(|leader_state| {
                leader_state
                    .unconfirmed
                    .iter()
                    .any(read_index::UnconfirmedRequest::is_read)
            }) {
                return Some(format!("{name} still has an unanswered read."));
            }
        }
        None
    }

    /// Describes the first sign that a client is stuck, if there is one.
    fn check_clients(ctx: &Ctx, processes: &[ProcessView<'_, RaftLock>]) -> Option<String> {
        let leader = current_leader(processes)?;
        if !knows_commit_index(ctx, leader) {
            // The leader's lock table may be stale, but any pending request should have made it
            // commit an entry.
            let has_request = |(i, processes): (usize, &ProcessView<'_, RaftLock>)| {
                as_client(processes)
                    .filter(|c| c.active_job.is_some())
                    .map(|_| i as NodeId)
            };
            let requester = processes.iter().enumerate().find_map(has_request)?;
            return Some(format!(
                "{} has a pending request, but the leader has committed nothing in its term.",
                ctx.name(requester)
            ));
        }
        let machine = &leader.machine;
        let graph = deadlock::wait_for_graph(machine, false);
        for (i, process) in processes.iter().enumerate() {
            let (Some(client), me) = (as_client(process), i as NodeId) else {
                continue;
            };
            let name = ctx.name(me);
            if !client.is_registered() {
                return Some(format!("{name} could not open its session."));
            }
            let is_queued = graph.contains_key(&me);
            let has_request = client.active_job.is_some();
            if has_request && !is_queued {
                return Some(format!(
                    "{name} is still waiting for a reply but is not in any queue."
                ));
            }
            if is_queued && !has_request {
                return Some(format!("{name} is queued for a lock without knowing it."));
            }
            if is_queued && !reaches_unblocked_client(&graph, me) {
                return Some(format!(
                    "{name} is waiting only for clients that are themselves blocked."
                ));
            }
        }
        None
    }
}

/// Whether a leader knows the commit index. Without a no-op, it must first commit a command in its
/// own term.
fn knows_commit_index(ctx: &Ctx, leader: &Server) -> bool {
    ctx.setup.noop || leader.log.term_at(leader.commit) == Some(leader.term)
}

/// Whether `client` waits, directly or indirectly, for a client that is not blocked.
fn reaches_unblocked_client(graph: &WaitForGraph, client: NodeId) -> bool {
    let mut visited = set_of([client]);
    let mut stack = vec![client];
    while let Some(from) = stack.pop() {
        let Some(to) = graph.get(&from) else {
            return true;
        };
        stack.extend(to.iter().copied().filter(|other| visited.insert(*other)));
    }
    false
}

impl Check<RaftLock> for NotStuck {
    fn settled(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        processes: &[ProcessView<'_, RaftLock>],
    ) -> Option<RuleViolation> {
        let explain = NotStuck::check_servers(cx.ctx, processes)
            .or_else(|| NotStuck::check_clients(cx.ctx, processes))?;
        Some(RuleViolation {
            explain,
            events: Vec::new(),
        })
    }
}
