//! Sorts messages into episodes, and picks those that tell the story.

use super::{Activity, Episodes, Event, Fact, NOTIFICATION, REQUEST};
use crate::protocol::file::AccessResult;
use crate::protocol::note::LockStatus;
use crate::protocol::tree::{self, Op, Watch};
use crate::protocol::{Message, Push, ToClient, ToServer, Zab};
use lightcone_protocol::episodes::EpisodeId;
use lightcone_trace::frame::Status;
use lightcone_trace::{DropReason, NodeId, Record, RecordKind, drop_reason};

/// Where the records of a message belong.
enum Owner {
    Activity(Activity),
    Cause,
    Nobody,
}

fn is_random_loss(record: &Record) -> bool {
    record.kind == RecordKind::Drop && drop_reason(record) == DropReason::Loss
}

impl Episodes {
    pub(super) fn requesting_activity(&self, client: NodeId) -> Activity {
        if self.clients[usize::from(client)].is_tree_op {
            Activity::TreeOp(client)
        } else {
            Activity::Locking(client)
        }
    }

    fn owner_of(&self, message: &Message, from: NodeId, to: NodeId) -> Owner {
        let request = |client: NodeId, cxid: u32| {
            let is_current = self.clients[usize::from(client)].cxid == cxid;
            if is_current {
                Owner::Activity(self.requesting_activity(client))
            } else {
                Owner::Nobody
            }
        };
        let connection = |client: NodeId| match &self.clients[usize::from(client)] {
            client if client.is_connected || client.session == 0 => Owner::Cause,
            _ => Owner::Activity(Activity::Reconnection),
        };
        match message {
            Message::Zab(Zab::Ping { .. } | Zab::Pong { .. })
            | Message::ToServer {
                says: ToServer::Ping { .. },
                ..
            }
            | Message::ToClient {
                says: ToClient::Pong { .. } | ToClient::Closed,
                ..
            } => Owner::Nobody,
            Message::Zab(Zab::Forward { origin, .. }) => request(origin.client, origin.cxid),
            Message::ToServer {
                says: ToServer::Request { cxid, .. },
                ..
            } => request(from, *cxid),
            Message::ToClient {
                says:
                    ToClient::Push {
                        what: Push::Answer { cxid, .. },
                        ..
                    },
                ..
            } => request(to, *cxid),
            Message::Zab(Zab::Proposal { .. } | Zab::Ack { .. } | Zab::Commit { .. })
            | Message::Zab(Zab::Validate { .. } | Zab::Answered { .. })
            | Message::ToClient {
                says: ToClient::Push { .. },
                ..
            } => Owner::Cause,
            Message::Notification { .. } | Message::Zab(_) => Owner::Activity(Activity::Election),
            Message::ToServer { .. } => connection(from),
            Message::ToClient { .. } => connection(to),
            Message::Access(_) => Owner::Activity(Activity::Locking(from)),
            Message::Accessed { .. } => Owner::Activity(Activity::Locking(to)),
        }
    }

    pub(super) fn on_message(&mut self, event: &mut Event<'_, '_>) {
        let (history, record) = (&event.cx.history, event.record);
        let Some(message) = history.message(record) else {
            return;
        };
        let envelope = history.trace.message(record.message);
        if record.kind == RecordKind::Send && !event.cx.ctx.setup.servers.has(record.node) {
            self.on_client_send(event);
        }
        if let Message::ToClient {
            conn,
            says:
                ToClient::Push {
                    seq,
                    what:
                        Push::Event {
                            watch, since_us, ..
                        },
                    ..
                },
        } = message
            && (*conn, *seq) > self.client(envelope.to).last_push
        {
            if record.kind == RecordKind::Receive {
                self.client(envelope.to).last_push = (*conn, *seq);
                self.on_notification(event, watch, *since_us);
            } else if record.kind == RecordKind::Drop {
                let cause = event
                    .log
                    .owner(event.id)
                    .filter(|cause| Some(*cause) > self.last_fault);
                let episode =
                    cause.unwrap_or_else(|| self.extend(event, Activity::Locking(envelope.to)));
                self.add_fact(event, episode, Fact::MessageLost);
                event.log.feature(event.id);
            }
            return;
        }
        self.track_heartbeat(record, message, envelope.from, envelope.to);
        let activity = match self.owner_of(message, envelope.from, envelope.to) {
            Owner::Activity(activity) => activity,
            Owner::Cause => return,
            Owner::Nobody => return event.log.assign(event.id, None),
        };
        // A finished turn gains no losses once another request has been told.
        if let (RecordKind::Drop, Activity::Locking(node)) = (record.kind, activity) {
            let client = &mut self.clients[usize::from(node)];
            client
                .episode
                .take_if(|episode| client.is_between_turns && Some(*episode) < self.last_request);
        }
        let episode = self.extend(event, activity);
        let is_timed = record.kind == RecordKind::Send
            && history.trace.record(self.input).kind == RecordKind::Timeout;
        if is_timed && record.cause == self.input && event.log.owner(self.input).is_none() {
            event.log.assign(self.input, Some(episode));
        }
        match activity {
            Activity::Locking(client) | Activity::TreeOp(client) => {
                self.on_client_message(event, message, client, episode)
            }
            Activity::Reconnection if is_random_loss(record) => {
                self.add_fact(event, episode, Fact::MessageLost)
            }
            _ => {}
        }
    }

    fn track_heartbeat(&mut self, record: &Record, message: &Message, from: NodeId, to: NodeId) {
        match message {
            Message::ToServer {
                says: ToServer::Ping { .. },
                ..
            } if is_random_loss(record) => self.client(from).has_lost_heartbeat = true,
            Message::ToClient {
                says: ToClient::Pong { .. } | ToClient::Connected { .. } | ToClient::Closed,
                ..
            } if record.kind == RecordKind::Receive => self.client(to).has_lost_heartbeat = false,
            Message::ToClient {
                says: ToClient::Pong { .. },
                ..
            } if is_random_loss(record) => self.client(to).has_lost_heartbeat = true,
            _ => {}
        }
    }

    fn on_client_message(
        &mut self,
        event: &mut Event<'_, '_>,
        message: &Message,
        client: NodeId,
        episode: EpisodeId,
    ) {
        let (record, envelope) = (
            event.record,
            event.cx.history.trace.message(event.record.message),
        );
        let has_fact = |fact: Fact| {
            self.facts(episode)
                .iter()
                .rev()
                .any(|(_, known)| *known == fact)
        };
        let is_featured = match (record.kind, message) {
            (RecordKind::Send, _) if event.log.faults().status(envelope.to) == Status::Paused => {
                if envelope.to != client && !has_fact(Fact::Stalled(envelope.to)) {
                    self.add_fact(event, episode, Fact::Stalled(envelope.to));
                }
                false
            }
            (RecordKind::Drop, _) => {
                let is_first = !has_fact(Fact::MessageLost);
                self.add_fact(event, episode, Fact::MessageLost);
                is_first
            }
            (
                RecordKind::Receive,
                Message::ToServer {
                    says: ToServer::Request { cxid, op, .. },
                    ..
                },
            ) => {
                let is_new =
                    std::mem::replace(&mut self.client(client).arrived_cxid, *cxid) != *cxid;
                let joins = matches!(op, Op::Create { kind, .. } if kind.sequential)
                    && !self.client(client).is_between_turns
                    && self.client(client).featured_create.replace(episode) != Some(episode);
                joins
                    || is_new && (self.client(client).is_tree_op || matches!(op, Op::Delete { .. }))
            }
            (RecordKind::Receive, Message::Accessed { verdict, .. }) => {
                matches!(verdict, AccessResult::Rejected { .. })
            }
            _ => false,
        };
        if is_featured {
            event.log.feature(event.id);
        }
    }

    fn on_client_send(&mut self, event: &mut Event<'_, '_>) {
        let (record, client) = (event.record, self.client(event.record.node));
        for id in record.message..record.message + u32::from(record.count) {
            if let Message::ToServer {
                says: ToServer::Request { cxid, .. },
                ..
            } = event.cx.history.messages.at(id as usize)
                && *cxid != client.cxid
            {
                // A client sends its operations on the tree before those of the recipe.
                (client.cxid, client.is_tree_op) = (*cxid, !client.tree_ops.is_empty());
            }
        }
    }

    fn on_notification(&mut self, event: &mut Event<'_, '_>, watch: &Watch, since_us: Option<u64>) {
        let (node, cause) = (event.record.node, event.log.owner(event.id));
        let client = &self.clients[usize::from(node)];
        let mut waiting = client
            .claims
            .iter()
            .filter(|claim| claim.status == LockStatus::Waiting);
        let claim = waiting.find(|claim| {
            claim.path == watch.path || tree::parent(&watch.path) == Some(&claim.path)
        });
        let is_waiter = claim.is_some();
        if !is_waiter && !client.has_used_tree {
            return;
        }
        let ahead = claim.and_then(|claim| {
            Some(
                self.queues
                    .predecessor(self.queues.find(&claim.node)?)?
                    .client,
            )
        });
        let shared = self.handover.filter(|(at_us, episode)| {
            Some(*at_us) == since_us && Some(*episode) > self.last_fault
        });
        let episode = shared.map_or_else(
            || event.log.begin(&NOTIFICATION, event.id),
            |(_, episode)| episode,
        );
        self.handover = since_us.map(|at_us| (at_us, episode));
        self.add_fact(event, episode, Fact::Notified { is_waiter });
        event.log.feature(event.id);
        if let Some(ahead) = ahead {
            self.add_fact(event, episode, Fact::StillBehind(ahead));
            // A wake-up that changes nothing needs no step of its own.
            if *event.log.episode(episode).kind == NOTIFICATION {
                event.log.episode_mut(episode).joined_to = episode
                    .checked_sub(1)
                    .filter(|&previous| *event.log.episode(previous).kind == REQUEST);
            }
        }
        if is_waiter {
            self.client(node).episode = Some(episode);
        } else {
            event.log.episode_mut(episode).joined_to = cause;
        }
    }
}
