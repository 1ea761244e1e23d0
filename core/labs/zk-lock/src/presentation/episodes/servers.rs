//! Follows the ensemble: its elections and transactions, and what a fault means for it.

use super::{Activity, ELECTION, EXPIRY, Episodes, Event, FIRST_ELECTION, Fact, Standing};
use crate::presentation::queues::QueueNode;
use crate::protocol::note::StatusNote;
use crate::protocol::tree::TreeChange;
use crate::protocol::{Entry, ServerState};
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordKind};

impl Event<'_, '_> {
    fn reachable_servers(&self, node: NodeId) -> u32 {
        self.cx
            .ctx
            .setup
            .servers
            .all()
            .filter(|&server| self.log.faults().obstacle(server, node).is_none())
            .count() as u32
    }

    fn reaches_majority(&self, server: NodeId) -> bool {
        self.reachable_servers(server) >= self.cx.ctx.setup.servers.majority()
    }
}

impl Episodes {
    /// The leader of the latest epoch, if it still serves.
    pub(super) fn leader(&self) -> Option<NodeId> {
        let leads = |status: &StatusNote| {
            status.state == ServerState::Leading && status.epoch == self.epoch
        };
        self.serving
            .iter()
            .flatten()
            .find(|status| leads(status))?
            .leader
    }

    pub(super) fn on_status(&mut self, event: &mut Event<'_, '_>, status: &StatusNote) {
        let server = event.record.node;
        let before = std::mem::replace(
            &mut self.serving[usize::from(server)],
            status.serving.then_some(*status),
        );
        let has_fact = |fact| {
            self.election
                .is_some_and(|episode| self.facts(episode).iter().any(|(_, known)| *known == fact))
        };
        let is_new_leader = status.serving && status.state == ServerState::Leading;
        let is_over = has_fact(Fact::Leading) || has_fact(Fact::Following);
        let has_only_late_votes = self
            .election
            .is_some_and(|episode| self.facts(episode).is_empty());
        if before.is_some() && (is_over || has_only_late_votes) || is_new_leader && is_over {
            self.election = None;
        }
        let episode = self.extend(event, Activity::Election);
        if is_new_leader {
            self.add_fact(event, episode, Fact::Leading);
            let election = event.log.episode_mut(episode);
            election.kind = if self.epoch == 0 {
                &FIRST_ELECTION
            } else {
                &ELECTION
            };
            election.round = Some(Hue::Amber);
            self.epoch = self.epoch.max(status.epoch);
            // What the new leader commits is told after its election.
            self.clients
                .iter_mut()
                .filter(|client| client.held_claim().is_none())
                .for_each(|client| client.episode = None);
        } else if status.serving && event.log.episode(episode).round.is_none() {
            self.add_fact(event, episode, Fact::Following);
            self.feature_input(event, episode);
        } else if let Some(before) = before {
            let was_leader = before.state == ServerState::Leading;
            self.add_fact(
                event,
                episode,
                Fact::Looking {
                    was_leader,
                    has_majority: event.reaches_majority(server),
                },
            );
        }
    }

    fn on_queued(&mut self, event: &mut Event<'_, '_>, node: &QueueNode) {
        let (client, activity) = (node.client, self.requesting_activity(node.client));
        let episode = self.extend(event, activity);
        self.client(client).queued_request = self
            .client(client)
            .jobs
            .front()
            .and_then(|&request| event.log.owner(request));
        let ahead = self.queues.predecessor(node).map(|ahead| ahead.client);
        let obstacle =
            ahead.and_then(|ahead| event.log.faults().obstacle(ahead, event.record.node));
        let is_first = self
            .queues
            .of_lock(&node.lock)
            .next()
            .is_some_and(|first| first.path == node.path);
        // "First in the queue" would be read before the turn that has emptied the queue.
        let follows_later_turn = is_first && self.last_turn.is_some_and(|(turn, _)| turn > episode);
        let is_routine = obstacle
            .or(event.log.faults().obstacle(client, event.record.node))
            .is_none();
        if follows_later_turn || self.client(client).is_between_turns && is_routine {
            return;
        }
        let is_overtaken =
            ahead.is_some_and(|ahead| self.client(ahead).queued_request > Some(episode));
        self.add_fact(
            event,
            episode,
            Fact::Queued {
                client,
                ahead,
                obstacle,
                is_first,
                is_overtaken,
            },
        );
    }

    pub(super) fn on_applied(&mut self, event: &mut Event<'_, '_>, entry: &Entry) {
        let Some(nodes) = self.queues.apply(entry) else {
            return;
        };
        let server = event.record.node;
        let (episode, session) = match (&entry.txn.change, nodes.first()) {
            (TreeChange::Create { .. }, Some(node)) => return self.on_queued(event, node),
            (
                &TreeChange::Close {
                    session,
                    client,
                    expired: true,
                    ..
                },
                _,
            ) => {
                let episode = self.begin(event, &EXPIRY);
                let obstacle = event.log.faults().obstacle(client, server);
                let is_old = self.client(client).session != session
                    && event.log.faults().status(client) != Status::Crashed;
                self.add_fact(
                    event,
                    episode,
                    Fact::Expired {
                        client,
                        obstacle,
                        is_old,
                    },
                );
                (episode, Some(session))
            }
            (
                &TreeChange::Close {
                    session, client, ..
                },
                _,
            ) => (self.extend(event, Activity::TreeOp(client)), Some(session)),
            (TreeChange::Delete { .. }, Some(node)) => {
                let client = entry.txn.origin.map_or(node.client, |origin| origin.client);
                let episode = self.extend(event, self.requesting_activity(client));
                // Only a delete that was held up, or made by hand, needs telling.
                if self
                    .facts(episode)
                    .iter()
                    .rev()
                    .any(|(_, fact)| *fact == Fact::Left)
                {
                    return;
                }
                (episode, None)
            }
            _ => return,
        };
        for node in nodes {
            let next = self
                .queues
                .of_lock(&node.lock)
                .next()
                .filter(|next| next.seq > node.seq)
                .map(|next| next.client);
            self.add_fact(
                event,
                episode,
                Fact::NodeDeleted {
                    client: node.client,
                    seq: node.seq,
                    next,
                },
            );
        }
        if let Some(node) = self
            .queues
            .nodes
            .iter()
            .find(|node| Some(node.session) == session)
        {
            self.add_fact(event, episode, Fact::NodeStays(node.seq));
        }
    }

    /// The diagram marks an expiry at the note that follows its transaction.
    pub(super) fn on_session_note(&self, event: &mut Event<'_, '_>) {
        let previous = event.id - 1;
        let episode = event.log.owner(previous);
        if episode
            .map(|episode| event.log.episode(episode))
            .is_some_and(|found| found.first == previous && *found.kind == EXPIRY)
        {
            event.log.assign(event.id, episode);
            event.log.feature(event.id);
        }
    }

    fn client_standing(&self, client: NodeId) -> Standing {
        match self.clients[usize::from(client)].held_claim() {
            Some(claim) if self.queues.find(&claim.node).is_some() => Standing::Holder,
            Some(_) => Standing::FormerHolder,
            None if self.queues.nodes.iter().any(|node| node.client == client) => Standing::Queued,
            None => Standing::Idle,
        }
    }

    /// The processes that an action affects.
    pub(super) fn standings_after(&self, event: &Event<'_, '_>) -> Vec<(NodeId, Standing)> {
        let (node, setup, faults) = (event.record.node, &event.cx.ctx.setup, event.log.faults());
        let clients = setup.servers.count() as NodeId..setup.file_node();
        match event.record.kind {
            RecordKind::Crash | RecordKind::Pause if setup.servers.has(node) => {
                let has_majority = setup
                    .servers
                    .all()
                    .any(|server| event.reaches_majority(server));
                vec![(
                    node,
                    Standing::Server {
                        is_leader: self.leader() == Some(node),
                        has_majority,
                    },
                )]
            }
            RecordKind::Crash | RecordKind::Pause | RecordKind::Resume
                if clients.contains(&node) =>
            {
                let client = &self.clients[usize::from(node)];
                let is_interrupted = event.record.kind == RecordKind::Crash
                    && client.jobs.len() + client.tree_ops.len() > 0;
                [(node, self.client_standing(node))]
                    .into_iter()
                    .chain(is_interrupted.then_some((node, Standing::Interrupted)))
                    .collect()
            }
            RecordKind::Partition => {
                let splits_servers = setup
                    .servers
                    .all()
                    .any(|server| !faults.is_connected(0, server));
                let leader = self.leader().filter(|_| splits_servers);
                let leader = leader.map(|node| {
                    (
                        node,
                        Standing::Server {
                            is_leader: true,
                            has_majority: event.reaches_majority(node),
                        },
                    )
                });
                let isolated = clients.filter(|&client| event.reachable_servers(client) == 0);
                leader
                    .into_iter()
                    .chain(isolated.map(|client| (client, self.client_standing(client))))
                    .collect()
            }
            _ => Vec::new(),
        }
    }
}
