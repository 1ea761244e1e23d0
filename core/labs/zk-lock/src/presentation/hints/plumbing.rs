//! Marks what a summary folds: connecting, creating a lock's parent node, listing its queue,
//! reading the file, and retries.

use super::{Cx, is_lock_node, lock_of};
use crate::presentation::episodes::push_of;
use crate::protocol::Zxid;
use crate::protocol::file::{AccessResult, FileOp, FileRequest};
use crate::protocol::tree::Op;
use crate::protocol::{Message, OpError, OpResult, Push, ToClient, ToServer, Zab};
use lightcone_protocol::SummaryHint;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

const CONNECTING: &str = "connecting";
const PARENT: &str = "creating the parent node";
const LISTING: &str = "getChildren";
const READING: &str = "reads of the file";

// The streams of a client's requests.
const TO_SERVER: u16 = 0;
const TO_FILE: u16 = 1;
const CONNECTION: u16 = 2;

#[derive(Clone, Default)]
pub(super) struct Plumbing {
    /// Those of the latest record.
    pub(super) hints: Vec<SummaryHint>,
    clients: BTreeMap<NodeId, Client>,
    /// The round trip of each transaction that creates a parent node or a session.
    parents: BTreeMap<Zxid, MessageId>,
    /// The clients that create their node in a lock's queue.
    joining: BTreeSet<NodeId>,
    /// The round trips that may yet turn out to be plumbing, by their first messages: a first
    /// connection, the creation of a node before any lock is used, and the replication of a request to join a queue.
    preparations: BTreeMap<MessageId, Preparation>,
    has_used_lock: bool,
}

#[derive(Clone, Default)]
struct Preparation {
    /// The node that the user creates, if any.
    path: String,
    request: Option<RecordId>,
    messages: Vec<MessageId>,
}

#[derive(Clone, Default)]
struct Client {
    connections: u32,
    /// Its latest request to connect, until it has had a session.
    connect: Option<MessageId>,
    /// The number and the first message of its latest listing of a queue.
    listing: Option<(u32, MessageId)>,
    /// The answer that its lock has no node yet, until it has asked to join the queue again.
    missing_parent: Option<MessageId>,
    /// Its latest request, and the first message of the preparation that it waits for.
    request: Option<RecordId>,
    preparation: Option<MessageId>,
}

impl Plumbing {
    pub(super) fn observe(&mut self, cx: &Cx<'_>) {
        self.hints.clear();
        for (id, message) in cx.sent() {
            self.mark_attempt(cx, id, message);
            self.mark_listing(cx, id, message);
            self.mark_validation(cx, id, message);
            self.mark_read(cx, id, message);
            if let Some(first) = self.parent_trip(cx, id, message) {
                match self.preparations.get_mut(&first) {
                    Some(preparation) => preparation.messages.push(id),
                    None => self.mark(id, first, PARENT),
                }
            }
        }

        let node = cx.record.node;
        if let Some(Message::ToClient {
            says: ToClient::Connected { .. },
            ..
        }) = cx.received()
        {
            // A reconnection is part of the story.
            let client = self.clients.entry(node).or_default();
            client.connections += 1;
            if let Some(connect) = client.connect.take() {
                client.preparation = None;
                self.mark_connection(connect, cx.record.message);
            }
        } else if cx.record.kind == RecordKind::Crash {
            self.joining.remove(&node);
            let client = self.clients.entry(node).or_default();
            client.missing_parent = None;
            client.preparation = None;
        } else if cx.record.kind == RecordKind::Request {
            self.clients.entry(node).or_default().request = Some(cx.id);
        }
    }

    /// Whether a message of the latest record is only sent because a lock has no node yet.
    pub(super) fn is_about_parent(&self, id: MessageId) -> bool {
        self.hints.iter().any(|hint| {
            matches!(*hint, SummaryHint::Plumbing { message, name: PARENT, .. } if message == id)
        })
    }

    fn mark(&mut self, message: MessageId, first: MessageId, name: &'static str) {
        self.hints.push(SummaryHint::Plumbing {
            message,
            first,
            name,
            request: None,
        });
    }

    /// Marks a first connection, with the transaction that creates its session.
    fn mark_connection(&mut self, connect: MessageId, answer: MessageId) {
        self.parents.retain(|_, first| *first != connect);
        let replication = self.preparations.remove(&connect).unwrap_or_default();
        for message in [connect]
            .into_iter()
            .chain(replication.messages)
            .chain([answer])
        {
            self.mark(message, connect, CONNECTING);
        }
    }

    /// Marks the round trip in which the user has created the first lock's node, if nothing had to
    /// be sent twice for it.
    fn mark_preparation(&mut self, lock: &str) {
        self.has_used_lock = true;
        let is_finished = |first: &MessageId| {
            let mut clients = self.clients.values();
            clients.all(|client| client.preparation != Some(*first))
        };
        for (&first, preparation) in &self.preparations {
            if preparation.path == lock && is_finished(&first) {
                let mark = |&message| SummaryHint::Plumbing {
                    message,
                    first,
                    name: PARENT,
                    request: preparation.request,
                };
                self.hints.extend(preparation.messages.iter().map(mark));
            }
        }
    }

    /// The round trip of a request to create a node that is not in a lock's queue.
    fn creation_trip(&mut self, node: NodeId, id: MessageId, path: &str) -> Option<MessageId> {
        let client = self.clients.entry(node).or_default();
        if client.missing_parent.is_some() || self.has_used_lock {
            return client.missing_parent;
        }
        // A retry shows that a fault has hit the first attempt, which then has to stay.
        if let Some(first) = client.preparation {
            self.preparations.get_mut(&first)?.path.clear();
            return Some(first);
        }
        let preparation = Preparation {
            path: path.into(),
            request: client.request,
            messages: Vec::new(),
        };
        self.preparations.insert(id, preparation);
        Some(*client.preparation.insert(id))
    }

    fn mark_attempt(&mut self, cx: &Cx<'_>, id: MessageId, message: &Message) {
        let (stream, request) = match message {
            Message::ToServer { says, .. } => match says {
                ToServer::Request { cxid, .. } => (TO_SERVER, [*cxid, 0, 0]),
                ToServer::Connect { .. } => {
                    let client = self.clients.entry(cx.record.node).or_default();
                    client.connect = (client.connections == 0).then_some(id);
                    if client.connect.is_some() {
                        client.preparation = Some(id);
                        self.preparations.insert(id, Preparation::default());
                    }
                    (CONNECTION, [client.connections, 0, 0])
                }
                ToServer::Ping { .. } => return,
            },
            Message::Zab(Zab::Forward { origin, .. }) => (TO_SERVER, [origin.cxid, 0, 0]),
            Message::Access(FileRequest { token, seq, .. }) => {
                (TO_FILE, [*seq, token.epoch, token.counter])
            }
            _ => return,
        };
        self.hints.push(SummaryHint::Attempt {
            message: id,
            stream,
            request,
        });
    }

    /// A follower asks its leader whether a session is still valid.
    fn mark_validation(&mut self, cx: &Cx<'_>, id: MessageId, message: &Message) {
        if let Message::Zab(Zab::Answered { .. }) = message
            && let Some((question, Message::Zab(Zab::Validate { .. }))) = cx.trigger()
        {
            self.mark(question, question, CONNECTING);
            self.mark(id, question, CONNECTING);
        }
    }

    /// The file's band shows what a read returns, unless the file refuses it.
    fn mark_read(&mut self, cx: &Cx<'_>, id: MessageId, message: &Message) {
        if let Message::Accessed {
            verdict: AccessResult::Accepted { .. },
            ..
        } = message
            && let Some((read, Message::Access(request))) = cx.trigger()
            && matches!(request.op, FileOp::Read)
        {
            self.mark(read, read, READING);
            self.mark(id, read, READING);
        }
    }

    /// The recipe lists a queue to find the client's place in it.
    fn mark_listing(&mut self, cx: &Cx<'_>, id: MessageId, message: &Message) {
        let route = cx.history.trace.message(id);
        let is_in_recipe = cx
            .band
            .is_some_and(|band| matches!(band.word, "holds" | "waits for"));
        let (client, cxid) = match (message, push_of(message)) {
            (
                Message::ToServer {
                    says:
                        ToServer::Request {
                            cxid,
                            op: Op::List { watch: false, .. },
                            ..
                        },
                    ..
                },
                _,
            ) if is_in_recipe => {
                let listing = &mut self.clients.entry(route.from).or_default().listing;
                if listing.is_none_or(|(known, _)| known != *cxid) {
                    *listing = Some((*cxid, id));
                }
                (route.from, *cxid)
            }
            (
                _,
                Some(Push::Answer {
                    cxid,
                    result: OpResult::Children(_),
                }),
            ) => (route.to, *cxid),
            _ => return,
        };
        let listing = self.clients.get(&client).and_then(|client| client.listing);
        if let Some((_, first)) = listing.filter(|(known, _)| *known == cxid) {
            self.mark(id, first, LISTING);
        }
    }

    /// The round trip of a message that is only sent because a lock has no node yet. It leads from
    /// the server's refusal to the client's second request to join the queue.
    fn parent_trip(&mut self, cx: &Cx<'_>, id: MessageId, message: &Message) -> Option<MessageId> {
        let route = cx.history.trace.message(id);
        match (message, push_of(message)) {
            (
                Message::ToServer {
                    says:
                        ToServer::Request {
                            op: Op::Create { path, .. },
                            ..
                        },
                    ..
                },
                _,
            ) => {
                let Some(lock) = lock_of(message) else {
                    return self.creation_trip(route.from, id, path);
                };
                if !self.has_used_lock {
                    self.mark_preparation(lock);
                }
                self.joining.insert(route.from);
                self.clients.get_mut(&route.from)?.missing_parent.take()
            }
            (_, Some(Push::Answer { result, .. })) if self.joining.contains(&route.to) => {
                self.answer_trip(route.to, id, result)
            }
            (_, Some(Push::Answer { .. })) => self.clients.get_mut(&route.to)?.preparation.take(),
            (Message::Zab(zab), _) => self.replication_trip(id, zab),
            _ => None,
        }
    }

    /// The same for the answer to a client that is joining a queue.
    fn answer_trip(&mut self, node: NodeId, id: MessageId, result: &OpResult) -> Option<MessageId> {
        let client = self.clients.get_mut(&node)?;
        let replication = client.preparation.take();
        let replicated = replication.and_then(|first| self.preparations.remove(&first));
        if *result == OpResult::Failed(OpError::NoNode) {
            // Even the refusal is a transaction, so the round trip has begun with its replication.
            let first = *client
                .missing_parent
                .get_or_insert(replication.unwrap_or(id));
            for message in replicated.unwrap_or_default().messages {
                self.mark(message, first, PARENT);
            }
            return Some(first);
        }

        self.parents.retain(|_, first| Some(*first) != replication);
        match result {
            OpResult::Created(path, _) if is_lock_node(path) => {
                self.joining.remove(&node);
                None
            }
            OpResult::Created(..) | OpResult::Failed(OpError::NodeExists) => client.missing_parent,
            _ => None,
        }
    }

    /// The same for a message among the servers.
    fn replication_trip(&mut self, id: MessageId, zab: &Zab) -> Option<MessageId> {
        let mut trip_of = |node: NodeId| {
            let client = self.clients.get_mut(&node)?;
            let known = client.missing_parent.or(client.preparation);
            if known.is_some() || !self.joining.contains(&node) {
                return known;
            }
            self.preparations.insert(id, Preparation::default());
            Some(*client.preparation.insert(id))
        };
        match zab {
            Zab::Forward { origin, .. } => trip_of(origin.client),
            // Without a session, this asks for one.
            Zab::Validate { origin, .. } if origin.session == 0 => trip_of(origin.client),
            Zab::Proposal { entries, .. } => {
                let [entry] = &entries[..] else { return None };
                let first = trip_of(entry.txn.origin?.client)?;
                self.parents.insert(entry.zxid, first);
                Some(first)
            }
            Zab::Ack { last: zxid, .. }
            | Zab::Commit {
                committed: zxid, ..
            } => self.parents.get(zxid).copied(),
            _ => None,
        }
    }
}
