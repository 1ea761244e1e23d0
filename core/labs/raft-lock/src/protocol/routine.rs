//! Recognises a cluster in which only heartbeats and keep-alives remain.
//!
//! Such a cluster is in its *routine*. Every condition errs on the safe side, because missing a
//! routine only costs a script a longer lookahead.

use super::client::Client;
use super::server::Server;
use super::setup::Setup;
use super::{Ctx, RaftLock, Timer, as_client, as_server};
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;

/// The leader's state and the times against which each server and client is checked.
struct Cluster<'a> {
    setup: &'a Setup,
    leader_id: NodeId,
    leader: &'a Server,
    /// A bit for each server that is down.
    crashed: u16,
    now_us: u64,
    /// The longest time until the next heartbeat is answered: one interval and one round trip.
    round_us: u64,
}

/// See [`Extensions::routine_period_us`](lightcone_protocol::Extensions::routine_period_us).
pub(crate) fn period_us(
    ctx: &Ctx,
    processes: &[ProcessView<'_, RaftLock>],
    timers: &[Timer],
    now_us: u64,
    delay_us_max: u64,
) -> Option<u64> {
    let setup = &ctx.setup;
    let is_work = |timer: &Timer| {
        matches!(
            timer,
            Timer::Transfer | Timer::Retry | Timer::Hold | Timer::CatchUp
        )
    };
    if timers.iter().any(is_work) {
        return None;
    }

    let (servers, clients) = processes.split_at(processes.len() - setup.clients);
    let running = || {
        (0..)
            .zip(servers)
            .filter_map(|(id, process)| Some((id, as_server(process)?)))
    };
    let (leader_id, leader) = running().find(|(_, server)| server.leader_state.is_some())?;
    let up_mask: u16 = running().map(|(id, _)| 1 << id).sum();
    let all_mask = (1 << servers.len()) - 1;
    let config = leader.config(ctx);
    if config.voters != all_mask || config.is_joint() || !config.is_quorum(up_mask) {
        return None;
    }

    let cluster = Cluster {
        setup,
        leader_id,
        leader,
        crashed: all_mask & !up_mask,
        now_us,
        round_us: setup.heartbeat_us + 2 * delay_us_max,
    };
    let mut clients = (servers.len() as NodeId..).zip(clients);
    let is_routine = running().all(|(id, server)| cluster.is_in_step(id, server))
        && clients.all(|(id, process)| {
            as_client(process).is_some_and(|client| cluster.is_idle(id, client))
        });
    if !is_routine {
        return None;
    }
    // If a server is down, the leader sends it its missing entries with every heartbeat, so the
    // period is the heartbeat interval.
    Some(if up_mask == all_mask {
        0
    } else {
        setup.heartbeat_us
    })
}

impl Cluster<'_> {
    /// Whether a server knows all that the leader does, and no timeout can come between them.
    fn is_in_step(&self, id: NodeId, server: &Server) -> bool {
        let Some(progress) = &self.leader.leader_state else {
            return false;
        };
        let last = self.leader.log.last_index();
        let knows_all = server.term == self.leader.term
            && server.log.last_index() == last
            && server.applied == last
            && server.detector.suspect_mask() == self.crashed;
        if id == self.leader_id {
            return knows_all
                && progress.unconfirmed.is_empty()
                && progress.membership_change.is_none();
        }
        // The follower must hear from the leader, and the leader from the follower, before an
        // election timeout can pass. The older of the two contacts decides.
        let contact_us = server
            .leader_heard_us
            .min(progress.last_response_us[usize::from(id)]);
        knows_all
            && server.leader == Some(self.leader_id)
            && progress.match_index[usize::from(id)] == last
            && self.now_us + self.round_us < contact_us + self.setup.election_min_us
    }

    /// Whether a client waits for nothing, and will renew its lease in time.
    fn is_idle(&self, id: NodeId, client: &Client) -> bool {
        let session = self.leader.machine.sessions.get(&id);
        let claims = session
            .into_iter()
            .flat_map(|session| session.claims.iter());
        if client.active_job.is_some() || !claims.eq(client.held.keys()) {
            return false;
        }
        // A keep-alive is due every quarter of the lease, and waits for a round of heartbeats.
        let lease_us = self.setup.lease_us;
        let renews_in_time = client.leader.server == self.leader_id
            && !client.keep_alive_unanswered
            && 2 * self.round_us < lease_us / 4
            && client
                .renewed_us
                .is_some_and(|us| self.now_us < us + lease_us / 2);
        client.held.is_empty() || renews_in_time
    }
}
