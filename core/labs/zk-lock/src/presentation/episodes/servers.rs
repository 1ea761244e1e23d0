//! Follows the ensemble: its elections and transactions.

use super::switches::PERSISTENT_NODES;
use super::{Activity, CATCH_UP, ELECTION, EXPIRY, Episodes, Event, FIRST_ELECTION, Fact, is_turn};
use crate::presentation::queues::QueueNode;
use crate::protocol::note::{LockStatus, StatusNote};
use crate::protocol::tree::{SessionId, TreeChange};
use crate::protocol::{Entry, ServerState};
use lightcone_protocol::episodes::EpisodeId;
use lightcone_trace::NodeId;
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;

impl Event<'_, '_> {
    pub(super) fn reachable_servers(&self, node: NodeId) -> u32 {
        self.cx
            .ctx
            .setup
            .servers
            .all()
            .filter(|&server| self.log.faults().obstacle(server, node).is_none())
            .count() as u32
    }

    pub(super) fn reaches_majority(&self, server: NodeId) -> bool {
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

    /// Ends the election's episode once it is decided, so that a server that joins later gets its
    /// own. Also ends one that has only late votes, because they begin no election.
    pub(super) fn end_decided_election(&mut self) {
        let is_decided = self.has_fact(self.election, |fact| {
            matches!(fact, Fact::Leading | Fact::Following)
        });
        let has_only_late_votes = self.epoch > 0 && !self.has_fact(self.election, |_| true);
        if is_decided || has_only_late_votes {
            self.election = None;
        }
    }

    pub(super) fn on_status(&mut self, event: &mut Event<'_, '_>, status: &StatusNote) {
        let server = event.record.node;
        let before = self.serving[usize::from(server)];
        self.serving[usize::from(server)] = status.serving.then_some(*status);

        if status.serving && status.state == ServerState::Leading {
            if self.has_fact(self.election, |fact| *fact == Fact::Leading) {
                self.election = None;
            }
            let episode = self.tell(event, Activity::Election, Fact::Leading);
            let election = event.log.episode_mut(episode);
            election.kind = if self.epoch == 0 {
                &FIRST_ELECTION
            } else {
                &ELECTION
            };
            election.round = Some(Hue::Amber);
            self.epoch = self.epoch.max(status.epoch);
        } else if status.serving {
            let episode = self.tell(event, Activity::Election, Fact::Following);
            if event.log.episode(episode).round.is_none() {
                event.join_fault(episode, server);
                self.feature_input(event, episode);
            }
        } else if let Some(leader) = before.and_then(|before| before.leader) {
            self.end_decided_election();
            let episode = self.tell(event, Activity::Election, Fact::Looking(leader));
            event.join_fault(episode, leader);
            if leader != server && !event.reaches_majority(server) {
                self.add_fact(event, episode, Fact::InMinority);
            }
        } else {
            self.extend(event, Activity::Election);
        }
    }

    fn on_queued(&mut self, event: &mut Event<'_, '_>, node: &QueueNode) {
        let episode = self.extend(event, self.requesting_activity(node.client));
        let obstacle = |client| event.log.faults().obstacle(client, event.record.node);
        let ahead = self
            .queues
            .predecessor(node)
            .map(|ahead| (ahead.client, obstacle(ahead.client)));
        let is_routine = self.client(node.client).is_between_turns
            && is_turn(event.log.episode(episode).kind)
            && obstacle(node.client).is_none()
            && ahead.is_none_or(|(_, obstacle)| obstacle.is_none());

        // If the node arrives during a turn for which it competed, report it in that turn.
        let turn = self.last_turn.filter(|&(turn, holder)| {
            let claim = self.client(holder).claim(LockStatus::Granted);
            turn > episode && claim.is_some_and(|claim| claim.path == node.lock)
        });
        let episode = turn.map_or(episode, |(turn, _)| turn);
        if !is_routine {
            let fact = Fact::Queued(Box::new(node.clone()), obstacle(node.client), ahead);
            self.add_fact(event, episode, fact);
        }
    }

    fn on_expiry(
        &mut self,
        event: &mut Event<'_, '_>,
        client: NodeId,
        session: SessionId,
    ) -> EpisodeId {
        let episode = event.log.begin(&EXPIRY, event.id);
        event.join_fault(episode, client);
        let faults = event.log.faults();
        let fact =
            if self.client(client).session == session || faults.status(client) == Status::Crashed {
                Fact::Expired(client, faults.obstacle(client, event.record.node))
            } else {
                Fact::UnusedExpired(client)
            };
        self.add_fact(event, episode, fact);
        episode
    }

    pub(super) fn on_applied(&mut self, event: &mut Event<'_, '_>, entry: &Entry) {
        if self.lagging == Some((event.record.node, entry.zxid)) {
            self.lagging = None;
            let episode = event.log.begin(&CATCH_UP, event.id);
            self.add_fact(event, episode, Fact::CaughtUp);
            self.feature_input(event, episode);
        }

        // The rest happens only at the first server that applies the transaction.
        let Some(nodes) = self.queues.apply(entry) else {
            return;
        };
        self.commits.push(event.id);
        let change = &entry.txn.change;
        let origin = entry.txn.origin;
        let episode = match (change, nodes.first(), origin) {
            (TreeChange::Create { .. }, Some(node), _) => return self.on_queued(event, node),
            (
                &TreeChange::Close {
                    session,
                    client,
                    expired: true,
                    ..
                },
                ..,
            ) => self.on_expiry(event, client, session),
            (TreeChange::Close { client, .. }, ..) => {
                self.tell(event, Activity::TreeOp(*client), Fact::Committed)
            }
            (TreeChange::Delete { .. }, Some(_), Some(origin)) => {
                let episode = self.extend(event, self.requesting_activity(origin.client));
                // Report the delete that ends a turn only if something happened after the release.
                let is_prompt = matches!(self.facts(episode).last(), Some((_, Fact::Left)))
                    && event.log.current_action() < Some(episode);
                if is_prompt && is_turn(event.log.episode(episode).kind) {
                    return;
                }
                episode
            }
            // The recipe creates the lock's own node. That is plumbing, which no step tells.
            (TreeChange::Create { .. }, _, Some(origin))
                if !self.client(origin.client).is_tree_op
                    && self.client(origin.client).has_work() =>
            {
                self.extend(event, self.requesting_activity(origin.client));
                return;
            }
            (
                TreeChange::Create { .. } | TreeChange::Delete { .. } | TreeChange::Set { .. },
                _,
                Some(origin),
            ) => self.tell(event, Activity::TreeOp(origin.client), Fact::Committed),
            _ => return,
        };

        if let Some(node) = nodes.first() {
            if entry.zxid.epoch < self.epoch {
                self.add_fact(event, episode, Fact::Inherited(entry.zxid.epoch));
            }
            let first = self.queues.of_lock(&node.lock).next();
            let next = first
                .filter(|next| next.seq > node.seq)
                .map(|next| next.client);
            self.add_fact(event, episode, Fact::NodesDeleted(nodes.into(), next));
        }

        if let TreeChange::Close { session, .. } = change
            && event.cx.ctx.setup.broken.persistent_nodes
            && self
                .queues
                .nodes
                .iter()
                .any(|node| node.session == *session)
        {
            self.add_fact(event, episode, Fact::Broken(PERSISTENT_NODES));
        }
    }

    /// Adds the note that follows an expiry's transaction to its episode, because the diagram marks
    /// the expiry at that note.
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
}
