//! Follows the clients: their requests, turns, connections and accesses to the file.

use super::{
    Activity, Cx, Episodes, Event, Fact, Grant, NOTIFICATION, REFUSED_READ, REFUSED_WRITE,
    REPEATED_TURN, REQUEST, SESSION_LOSS, STALE_WRITE, TURN, WRITE,
};
use crate::protocol::file::FileOp;
use crate::protocol::note::{
    AccessNote, CLOSED_REASON, ConnectionNote, ConnectionStatus, LockNote, LockStatus,
};
use crate::protocol::setup::LockMode;
use crate::protocol::{Note, OpResult};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordId};
use std::collections::VecDeque;

fn operation(cx: &Cx<'_>, request: RecordId) -> &'static str {
    cx.history
        .request(cx.history.trace.record(request))
        .map_or("", |request| request.operation.name)
}

fn uses_file(operation: &str) -> bool {
    matches!(operation, "increment" | "append" | "read" | "write")
}

impl Episodes {
    pub(super) fn on_request(&mut self, event: &mut Event<'_, '_>) {
        self.hide_first_election(event.log);
        let cx = event.cx;
        let name = operation(event.cx, event.id);
        let episode = event.log.begin(&REQUEST, event.id);

        // Operations on the tree and jobs wait in separate queues.
        let client = self.client(event.record.node);
        let is_tree_op = !uses_file(name) && !matches!(name, "lock" | "unlock" | "cancel");
        let is_busy = if is_tree_op {
            !client.tree_ops.is_empty()
        } else {
            uses_file(name) && client.jobs.iter().any(|&job| uses_file(operation(cx, job)))
        };
        if is_tree_op {
            client.tree_ops.push_back(event.id);
            client.has_used_tree = true;
        } else {
            client.jobs.push_back(event.id);
        }
        let starts_at_once = !is_tree_op && !is_busy;
        if starts_at_once || name == "close" {
            client.episode = Some(episode);
            client.is_between_turns = false;
        }

        let is_holder = client.claim(LockStatus::Granted).is_some();
        let needs_server = match name {
            "unlock" => is_holder && !cx.ctx.setup.reentrant,
            "cancel" => client.claim(LockStatus::Waiting).is_some(),
            // A holder goes straight to the file.
            _ => is_tree_op || !is_holder,
        };
        let is_stuck = needs_server && !client.is_connected && !client.is_closed;

        let fact = if client.paused_request_count > 0 {
            client.paused_request_count -= 1;
            event.join_fault(episode, event.record.node);
            Fact::Resumed
        } else {
            Fact::Requested
        };
        self.add_fact(event, episode, fact);
        if is_busy {
            self.add_fact(event, episode, Fact::Busy);
        } else if is_stuck {
            self.add_fact(event, episode, Fact::Disconnected);
        }
    }

    pub(super) fn on_reply(&mut self, event: &mut Event<'_, '_>) {
        let node = event.record.node;
        let request = event.record.cause;
        let remove_request = |pending: &mut VecDeque<RecordId>| {
            pending.remove(pending.binary_search(&request).ok()?)
        };
        let removed_job = remove_request(&mut self.client(node).jobs);
        remove_request(&mut self.client(node).tree_ops);

        let reply = match event.cx.history.note(event.record) {
            Some(Note::Replied(reply)) => Some(reply),
            _ => None,
        };
        if removed_job.is_some() && reply.is_some_and(|reply| reply.ok) {
            // Add no fact, because the job's grant, access or release has been reported already.
            self.extend(event, Activity::Locking(node));
            return;
        }
        let episode = event.log.owner(request).expect("a request has an episode");
        self.add_fact(event, episode, Fact::Replied);
        event.log.feature(event.id);
        if let Some(result) = reply.and_then(|reply| reply.tree_result.as_ref()) {
            self.feature_input(event, episode);
            if matches!(result, OpResult::Failed(_)) {
                event.log.episode_mut(episode).round = Some(Hue::Red);
            }
        }
    }

    pub(super) fn on_lock(&mut self, event: &mut Event<'_, '_>, lock: &LockNote) {
        let node = event.record.node;
        self.has_locks = true;
        let client = self.client(node);
        client.claims.retain(|claim| claim.node != lock.node);
        if lock.status != LockStatus::Waiting {
            client.is_between_turns = lock.status == LockStatus::Released && lock.was_granted;
        }
        match lock.status {
            LockStatus::Waiting => client.claims.push(lock.clone()),
            LockStatus::Granted => {
                client.claims.push(lock.clone());
                self.on_grant(event, lock);
            }
            LockStatus::Released | LockStatus::Lost => {
                let episode = self.extend(event, Activity::Locking(node));
                // An unlock that takes effect at once is told only as the release.
                if operation(event.cx, self.input) == "unlock"
                    && let Some(facts) = self.facts.get_mut(episode)
                {
                    facts.clear();
                }
                self.add_fact(event, episode, Fact::Left);
                let can_commit = self
                    .leader()
                    .is_some_and(|leader| event.reaches_majority(leader))
                    || event.cx.ctx.setup.broken.commit_without_quorum;
                if !can_commit
                    && lock.status == LockStatus::Released
                    && self.queues.find(&lock.node).is_some()
                {
                    self.add_fact(event, episode, Fact::NodeStays);
                }
            }
        }
    }

    fn classify_grant(&self, node: NodeId, lock: &LockNote) -> Grant {
        if self.queues.find(&lock.node).is_none() {
            return Grant::NodeGone;
        }
        let conflicts = |claim: &LockNote| {
            claim.status == LockStatus::Granted
                && claim.path == lock.path
                && [claim.mode, lock.mode].contains(&LockMode::Exclusive)
        };
        let mut others = (0..).zip(&self.clients).filter(|(other, _)| *other != node);
        if let Some((rival, _)) = others.find(|(_, client)| client.claims.iter().any(conflicts)) {
            return Grant::Rival(rival);
        }
        let waiters = self.queues.of_lock(&lock.path).filter(|other| {
            other.client != node
                && !self.clients[usize::from(other.client)].jobs.is_empty()
                && (lock.mode == LockMode::Exclusive || self.queues.predecessor(other).is_some())
        });
        Grant::AheadOf(waiters.fold(0, |bits, other| bits | 1 << other.client))
    }

    fn on_grant(&mut self, event: &mut Event<'_, '_>, lock: &LockNote) {
        let node = event.record.node;
        let grant = self.classify_grant(node, lock);
        let current = self.client(node).episode;
        let is_alone = grant == Grant::AheadOf(0);

        // A turn begins with its notification, which several readers may share.
        let is_own_grant = |(id, fact): &(RecordId, Fact)| {
            matches!(fact, Fact::Granted(_)) && event.cx.history.trace.record(*id).node == node
        };
        let notification = current.filter(|&episode| {
            [&NOTIFICATION, &TURN].contains(&event.log.episode(episode).kind)
                && !self.facts(episode).iter().any(is_own_grant)
        });
        let episode = notification.unwrap_or_else(|| event.log.begin(&TURN, event.id));

        let previous = self.last_turn.replace((episode, node));
        let is_repeated = is_alone
            && previous.is_some_and(|(last, client)| (last + 1, client) == (episode, node));
        let request = current.filter(|&episode| *event.log.episode(episode).kind == REQUEST);
        let clients_with_work = self
            .clients
            .iter()
            .filter(|client| client.has_work())
            .count();
        let turn = event.log.episode_mut(episode);
        turn.kind = if is_repeated { &REPEATED_TURN } else { &TURN };
        turn.joined_to = if clients_with_work == 1 {
            request
        } else {
            None
        };
        self.client(node).episode = Some(episode);
        self.add_fact(event, episode, Fact::Granted(grant));
    }

    pub(super) fn on_access(&mut self, event: &mut Event<'_, '_>, access: &AccessNote) {
        let node = access.client;
        let op = &access.request.op;
        let is_increment = access.accepted && matches!(op, FileOp::SetCounter(_));
        let loses_increment = is_increment && access.counter <= self.counter;
        let token = access.request.token;
        let claims = &self.clients[usize::from(node)].claims;
        let is_late = !self.queues.nodes.iter().any(|queued| queued.token == token)
            && !claims
                .iter()
                .any(|claim| claim.token == token && self.queues.find(&claim.node).is_some());

        self.counter = access.counter;
        self.increment_count += u64::from(is_increment);
        if access.accepted && matches!(op, FileOp::Append(_) | FileOp::Replace(_)) {
            self.line_count = Some(access.line_count);
        }

        // An unusual or repeated access begins an episode. Others continue the client's turn.
        let client = &self.clients[usize::from(node)];
        let mut jobs = client.jobs.iter().map(|&job| operation(event.cx, job));
        let is_repeated =
            self.has_fact(client.episode, |fact| matches!(fact, Fact::Accessed { .. }));
        let kind = match (access.accepted, op.is_read()) {
            // Do not report the read that is part of an increment.
            (true, true) if !is_late && jobs.find(|name| uses_file(name)) != Some("read") => return,
            (true, false) if is_late || loses_increment => Some(&STALE_WRITE),
            (true, _) => (is_increment && is_repeated).then_some(&WRITE),
            (false, true) => Some(&REFUSED_READ),
            (false, false) => Some(&REFUSED_WRITE),
        };
        if let Some(kind) = kind {
            self.client(node).episode = Some(event.log.begin(kind, event.id));
        }

        let episode = self.tell(event, Activity::Locking(node), Fact::Accessed { is_late });
        self.feature_input(event, episode);
        if loses_increment {
            self.add_fact(event, episode, Fact::IncrementLost);
        }
        if !access.accepted {
            // Colour the bar red, or it would take the green of the write.
            event.log.episode_mut(episode).round = Some(Hue::Red);
        }
    }

    pub(super) fn on_connection(&mut self, event: &mut Event<'_, '_>, connection: &ConnectionNote) {
        let node = event.record.node;
        let history = &event.cx.history;
        let client = self.client(node);
        client.is_connected = connection.status == ConnectionStatus::Connected;
        client.is_closed = connection.status == ConnectionStatus::Closed;
        client.is_between_turns = false;

        let episode = match connection.status {
            ConnectionStatus::Connected if client.session != 0 => {
                self.tell(event, Activity::Reconnection, Fact::Reconnected)
            }
            ConnectionStatus::Connected => {
                client.session = connection.session;
                let is_first_session = !client.has_had_session;
                client.has_had_session = true;
                // Do not report a first session that no request waits for. It is only setup.
                if is_first_session && !client.has_work() {
                    return;
                }
                let episode = self.tell(event, Activity::TreeOp(node), Fact::SessionOpened);
                event.join_fault(episode, node);
                episode
            }
            ConnectionStatus::Suspended => {
                // Connections that break together share an episode. Begin a new one if a client has
                // reconnected or another episode has begun since.
                let is_over = self.has_fact(self.reconnection, |fact| *fact == Fact::Reconnected);
                let is_outdated = self
                    .reconnection
                    .is_some_and(|episode| episode as usize + 1 < event.log.episodes().len());
                if is_over || is_outdated {
                    self.reconnection = None;
                }
                let episode = self.tell(event, Activity::Reconnection, Fact::Suspended);
                event.join_fault(episode, node);
                event.join_fault(episode, connection.server);
                if connection.reason != CLOSED_REASON {
                    return;
                }
                // A server that starts an election closes its connections.
                if self.serving[usize::from(connection.server)].is_none() {
                    event.log.episode_mut(episode).joined_to = self.election;
                }
                episode
            }
            ConnectionStatus::Lost => {
                client.session = 0;
                client.episode = Some(event.log.begin(&SESSION_LOSS, event.id));
                let is_told = history.message(history.trace.record(self.input)).is_some();
                self.tell(
                    event,
                    Activity::Locking(node),
                    Fact::SessionLost { is_told },
                )
            }
            ConnectionStatus::Closed => {
                client.session = 0;
                self.extend(event, Activity::TreeOp(node))
            }
        };
        self.feature_input(event, episode);
    }
}
