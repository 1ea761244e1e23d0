//! Follows the clients: their requests, turns, connections and accesses to the file.

use super::{
    Activity, BATCH, Cx, Episodes, Event, FAILURE, Fact, NOTIFICATION, REFUSED_READ, REFUSED_WRITE,
    REPEATED_TURN, REQUEST, SESSION_LOSS, STALE_WRITE, TURN, is_turn,
};
use crate::protocol::file::FileOp;
use crate::protocol::note::{AccessNote, ConnectionNote, ConnectionStatus, LockNote, LockStatus};
use crate::protocol::setup::LockMode;
use crate::protocol::{Message, Note, ToClient};
use lightcone_trace::{NodeId, RecordId, RecordKind};

/// An episode with this many facts features no further access.
const FEATURED_FACTS_MAX: usize = 12;

fn operation(cx: &Cx<'_>, request: RecordId) -> &'static str {
    cx.history
        .request(cx.history.trace.record(request))
        .map_or("", |request| request.operation.name)
}

fn uses_file(operation: &str) -> bool {
    matches!(operation, "increment" | "append" | "read" | "write")
}

impl Episodes {
    /// Whether a client is in the middle of a turn that the current action has nothing to do with.
    pub(super) fn is_turn_undisturbed(&self, event: &Event<'_, '_>, node: NodeId) -> bool {
        let client = &self.clients[usize::from(node)];
        let (Some(episode), Some(server)) = (client.episode, client.server) else {
            return false;
        };
        let is_unaffected = |peer: &NodeId| {
            *peer != event.record.node && event.log.faults().obstacle(*peer, node).is_none()
        };
        let is_releasing = self
            .facts(episode)
            .last()
            .is_some_and(|(_, fact)| *fact == Fact::Left)
            && self
                .queues
                .nodes
                .first()
                .is_some_and(|first| first.client == node);
        let is_repair = matches!(
            event.record.kind,
            RecordKind::Resume | RecordKind::Restart | RecordKind::Heal
        );
        !matches!(event.record.kind, RecordKind::Drop | RecordKind::Act)
            && (client.held_claim().is_some() && !client.jobs.is_empty()
                || is_releasing && is_repair)
            && [node, server, event.cx.ctx.setup.file_node()]
                .iter()
                .all(is_unaffected)
            && self.leader().as_ref().is_some_and(is_unaffected)
            && !self
                .facts(episode)
                .iter()
                .any(|(_, fact)| matches!(fact, Fact::MessageLost | Fact::Stalled(_)))
    }

    pub(super) fn on_request(&mut self, event: &mut Event<'_, '_>) {
        self.hide_first_election(event.log);
        let (cx, node, name) = (event.cx, event.record.node, operation(event.cx, event.id));
        let is_tree_op = !uses_file(name) && !matches!(name, "lock" | "unlock" | "cancel");
        let simultaneous = (event.log.episodes().len() as u32)
            .checked_sub(1)
            .filter(|&latest| {
                let first = event.log.episode(latest).first;
                !is_tree_op
                    && cx.history.trace.record(first).at_us == event.record.at_us
                    && operation(cx, first) == name
                    && self.facts(latest).iter().all(|&(id, fact)| {
                        fact != Fact::Busy && cx.history.trace.record(id).node != node
                    })
            });
        let episode = simultaneous.unwrap_or_else(|| event.log.begin(&REQUEST, event.id));
        if simultaneous.is_some() {
            event.log.episode_mut(episode).kind = &BATCH;
        }
        self.add_fact(event, episode, Fact::Requested);
        self.last_request = Some(episode);
        let client = self.client(node);
        let is_busy =
            uses_file(name) && client.jobs.iter().any(|&job| uses_file(operation(cx, job)));
        if is_tree_op {
            client.tree_ops.push_back((event.id, Some(episode)));
            client.has_used_tree = true;
        } else {
            client.jobs.push_back(event.id);
        }
        if !is_tree_op && !is_busy || name == "close" {
            (client.episode, client.is_between_turns) = (Some(episode), false);
        }
        // A holder goes straight to the file.
        let needs_server = !uses_file(name) || client.held_claim().is_none();
        if is_busy || needs_server && !client.is_connected && !client.is_closed {
            self.add_fact(
                event,
                episode,
                if is_busy {
                    Fact::Busy
                } else {
                    Fact::Disconnected
                },
            );
        }
    }

    pub(super) fn on_reply(&mut self, event: &mut Event<'_, '_>) {
        let (node, request) = (event.record.node, event.record.cause);
        let note = event.cx.history.note(event.record);
        let client = self.client(node);
        if let Some(position) = client
            .tree_ops
            .iter()
            .position(|(pending, _)| *pending == request)
        {
            client.tree_ops.swap(0, position);
            let episode = self.tell(event, Activity::TreeOp(node), Fact::Replied);
            if matches!(note, Some(Note::Replied(reply)) if reply.tree_result.is_some()) {
                self.feature_input(event, episode);
            }
            self.client(node).tree_ops.pop_front();
            return;
        }
        if let Some(position) = client.jobs.iter().position(|pending| *pending == request) {
            client.jobs.remove(position);
        }
        if matches!(note, Some(Note::Replied(reply)) if reply.ok) {
            self.extend(event, Activity::Locking(node));
            return;
        }
        let is_latest = client
            .episode
            .is_some_and(|episode| episode as usize + 1 == event.log.episodes().len());
        if !is_latest && matches!(note, Some(Note::Replied(_))) {
            self.client(node).episode = Some(self.begin(event, &FAILURE));
        }
        self.tell(event, Activity::Locking(node), Fact::Replied);
        event.log.feature(event.id);
    }

    pub(super) fn on_lock(&mut self, event: &mut Event<'_, '_>, lock: &LockNote) {
        let node = event.record.node;
        self.has_locks = true;
        self.client(node).is_between_turns =
            lock.status == LockStatus::Released && lock.was_granted;
        let claims = &mut self.client(node).claims;
        claims.retain(|claim| claim.node != lock.node);
        claims.extend(
            matches!(lock.status, LockStatus::Waiting | LockStatus::Granted).then(|| lock.clone()),
        );
        match lock.status {
            LockStatus::Waiting => {}
            LockStatus::Granted => self.on_grant(event, lock),
            LockStatus::Released | LockStatus::Lost => {
                let is_closing = lock.status == LockStatus::Lost && self.client(node).is_closed;
                if !is_closing {
                    self.tell(event, Activity::Locking(node), Fact::Left);
                }
            }
        }
    }

    fn on_grant(&mut self, event: &mut Event<'_, '_>, lock: &LockNote) {
        let node = event.record.node;
        let current = self
            .client(node)
            .episode
            .filter(|episode| Some(*episode) > self.last_fault);
        let facts = current.map_or(&[][..], |episode| self.facts(episode));
        // Readers that are notified together share a turn.
        let own = facts.iter().rfind(|(id, fact)| {
            event.cx.history.trace.record(*id).node == node
                && matches!(fact, Fact::Notified { .. } | Fact::Granted { .. })
        });
        let is_notified = matches!(own, Some((_, Fact::Notified { .. })));
        let is_alone = own.is_none()
            && facts
                .iter()
                .filter(|(_, fact)| *fact == Fact::Requested)
                .count()
                == 1;
        let episode = match current.filter(|&episode| {
            is_notified && [&NOTIFICATION, &TURN].contains(&event.log.episode(episode).kind)
        }) {
            Some(episode) => {
                event.log.episode_mut(episode).joined_to = None;
                episode
            }
            None => {
                let turn = event.log.begin(&TURN, event.id);
                event.log.episode_mut(turn).joined_to = current.filter(|_| is_alone);
                // A grant that follows its request directly implies an empty queue.
                if is_alone
                    && current == turn.checked_sub(1)
                    && let Some(facts) = self.facts.get_mut(turn - 1)
                {
                    facts.retain(|(_, fact)| !matches!(fact, Fact::Queued { is_first: true, .. }));
                }
                turn
            }
        };
        event.log.episode_mut(episode).kind = &TURN;
        self.client(node).episode = Some(episode);
        let conflicts = |claim: &LockNote| {
            claim.status == LockStatus::Granted
                && claim.path == lock.path
                && [claim.mode, lock.mode].contains(&LockMode::Exclusive)
        };
        let rival = (0..)
            .zip(&self.clients)
            .find(|(other, client)| *other != node && client.claims.iter().any(conflicts));
        let rival = rival.map(|(other, _)| other);
        let waiters = self.queues.of_lock(&lock.path).filter(|other| {
            other.client != node
                && Some(other.client) != rival
                && !self.clients[usize::from(other.client)].jobs.is_empty()
                && (lock.mode == LockMode::Exclusive || self.queues.predecessor(other).is_some())
        });
        let waiters = waiters.fold(0, |bits, other| bits | 1 << other.client);
        let is_node_gone = self.queues.find(&lock.node).is_none();
        self.add_fact(
            event,
            episode,
            Fact::Granted {
                rival,
                is_node_gone,
                waiters,
            },
        );
        let follows_own_turn = self
            .last_turn
            .replace((episode, node))
            .is_some_and(|(last, client)| (last + 1, client) == (episode, node));
        if follows_own_turn && waiters == 0 && rival.is_none() && !is_node_gone {
            event.log.episode_mut(episode).kind = &REPEATED_TURN;
        }
    }

    pub(super) fn on_access(&mut self, event: &mut Event<'_, '_>, access: &AccessNote) {
        let (node, op) = (access.client, &access.request.op);
        let is_increment = access.accepted && matches!(op, FileOp::SetCounter(_));
        let loses_increment = is_increment && access.counter <= self.counter;
        let (token, claims) = (
            access.request.token,
            &self.clients[usize::from(node)].claims,
        );
        let is_late = !self.queues.nodes.iter().any(|queued| queued.token == token)
            && !claims
                .iter()
                .any(|claim| claim.token == token && self.queues.find(&claim.node).is_some());
        self.counter = access.counter;
        self.increment_count += u64::from(is_increment);
        if access.accepted && matches!(op, FileOp::Append(_) | FileOp::Replace(_)) {
            self.line_count = Some(access.line_count);
        }
        let mut jobs = self
            .client(node)
            .jobs
            .iter()
            .map(|&job| operation(event.cx, job));
        let kind = match (access.accepted, op.is_read()) {
            // The read of an increment goes without saying.
            (true, true) if jobs.find(|name| uses_file(name)) != Some("read") => return,
            (true, is_read) => (!is_read && (is_late || loses_increment)).then_some(&STALE_WRITE),
            (false, true) => Some(&REFUSED_READ),
            (false, false) => Some(&REFUSED_WRITE),
        };
        if let Some(kind) = kind {
            self.client(node).episode = Some(self.begin(event, kind));
        }
        let episode = self.tell(
            event,
            Activity::Locking(node),
            Fact::Accessed {
                is_late,
                loses_increment,
            },
        );
        if self.facts(episode).len() < FEATURED_FACTS_MAX
            || is_turn(event.log.episode(episode).kind)
        {
            self.feature_input(event, episode);
        }
    }

    pub(super) fn on_connection(&mut self, event: &mut Event<'_, '_>, connection: &ConnectionNote) {
        let (node, history) = (event.record.node, &event.cx.history);
        let client = self.client(node);
        client.is_connected = connection.status == ConnectionStatus::Connected;
        client.is_closed = connection.status == ConnectionStatus::Closed;
        match connection.status {
            ConnectionStatus::Connected => {
                let previous = client.server.replace(connection.server);
                let is_new_session =
                    std::mem::replace(&mut client.session, connection.session) == 0;
                if previous.is_some() || client.has_crashed {
                    // What a request leads to must not be told before the request.
                    let request = client.jobs.back().copied();
                    self.reconnection
                        .take_if(|episode| Some(event.log.episode(*episode).first) < request);
                    let activity = if is_new_session {
                        Activity::TreeOp(node)
                    } else {
                        Activity::Reconnection
                    };
                    let episode = self.tell(
                        event,
                        activity,
                        Fact::Connected {
                            previous,
                            is_new_session,
                        },
                    );
                    self.feature_input(event, episode);
                    let client = self.client(node);
                    if !client.jobs.is_empty() && client.held_claim().is_none() {
                        (client.episode, client.is_between_turns) = (Some(episode), false);
                    }
                }
            }
            ConnectionStatus::Suspended => {
                let (obstacle, has_lost_heartbeat) = (
                    event.log.faults().obstacle(connection.server, node),
                    client.has_lost_heartbeat,
                );
                // Connections that break together are told together.
                let facts = self
                    .reconnection
                    .map_or(&[][..], |episode| self.facts(episode));
                if facts
                    .iter()
                    .all(|(_, fact)| !matches!(fact, Fact::Suspended { .. }))
                    || facts
                        .iter()
                        .any(|(id, _)| history.trace.record(*id).node == node)
                    || facts
                        .iter()
                        .any(|(_, fact)| matches!(fact, Fact::Connected { .. }))
                {
                    self.reconnection = None;
                }
                let episode = self.tell(
                    event,
                    Activity::Reconnection,
                    Fact::Suspended {
                        obstacle,
                        has_lost_heartbeat,
                    },
                );
                // Without a leader, the step of the fault is about the election.
                event
                    .log
                    .episode_mut(episode)
                    .joined_to
                    .take_if(|_| has_lost_heartbeat || self.leader().is_none());
            }
            ConnectionStatus::Lost => {
                client.session = 0;
                let input = history.message(history.trace.record(self.input));
                let is_told = matches!(
                    input,
                    Some(Message::ToClient {
                        says: ToClient::Expired,
                        ..
                    })
                );
                let loss = self.begin(event, &SESSION_LOSS);
                if self
                    .client(node)
                    .episode
                    .replace(loss)
                    .is_some_and(|previous| event.log.episode(previous).kind.is_headline)
                {
                    event.log.episode_mut(loss).joined_to = None;
                }
                let episode = self.tell(
                    event,
                    Activity::Locking(node),
                    Fact::SessionLost { is_told },
                );
                if is_told {
                    self.feature_input(event, episode);
                }
            }
            ConnectionStatus::Closed => client.session = 0,
        }
    }
}
