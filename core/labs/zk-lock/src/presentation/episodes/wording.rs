//! The clauses and the heading of one episode.

use super::messages::{op_of, push_of};
use super::{Cx, Fact, Grant, RECONNECTION, REQUEST, SEARCH, SEQUEL};
use crate::presentation::queues::QueueNode;
use crate::protocol::file::FileOp;
use crate::protocol::note::{AccessNote, CLOSED_REASON, ClientReplyNote, LockNote, LockStatus};
use crate::protocol::setup::{self, DEFAULT_LOCK_PATH, LockMode};
use crate::protocol::tree::{Op, TreeChange, WatchEvent};
use crate::protocol::{Job, Message, Note, OpResult, Push, ToClient, ToServer, Zab};
use lightcone_base::format::{capitalised, quoted};
use lightcone_lab_common::user_text::{whole, whole_name};
use lightcone_protocol::episodes::{
    Clause, EpisodeKind, NamedValue, Wording, count_in_words, loss_reason, short_list,
};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind, RequestAction};

pub(super) fn lock_name(path: &str) -> String {
    if path == DEFAULT_LOCK_PATH {
        "the lock".into()
    } else {
        format!("lock {}", whole_name(path))
    }
}

pub(super) fn note_at<'a>(cx: &Cx<'a>, id: RecordId) -> Option<&'a Note> {
    cx.history.note(cx.history.trace.record(id))
}

/// The process that a fact is about.
pub(super) fn subject_of(cx: &Cx<'_>, id: RecordId, fact: &Fact) -> NodeId {
    match (fact, note_at(cx, id)) {
        (Fact::Queued(node, ..), _) => node.client,
        (Fact::Expired(client, _) | Fact::UnusedExpired(client), _) => *client,
        (_, Some(Note::Accessed(access))) => access.client,
        _ => cx.history.trace.record(id).node,
    }
}

fn quote(text: &str) -> String {
    quoted(&whole(text))
}

pub(super) fn message_noun(message: &Message) -> &'static str {
    match message {
        Message::ToServer {
            says: ToServer::Ping { .. },
            ..
        }
        | Message::Zab(Zab::Ping { .. }) => "heartbeat",
        Message::ToServer { .. } | Message::Zab(Zab::Forward { .. }) => match op_of(message) {
            Some(Op::Create { .. }) => "create request",
            Some(Op::Delete { .. }) => "delete request",
            Some(Op::List { .. }) => "list request",
            Some(_) => "request",
            None => "connection request",
        },
        Message::ToClient { says, .. } => match says {
            ToClient::Push {
                what: Push::Event { .. },
                ..
            } => "watch notification",
            ToClient::Push { .. } | ToClient::SessionClosed => "reply",
            ToClient::Connected { .. } => "session confirmation",
            ToClient::Refused { .. } => "refusal",
            ToClient::Expired => "notice of expiry",
            ToClient::Closed => "notice of disconnection",
            ToClient::Pong { .. } => "heartbeat reply",
        },
        Message::Access(request) if request.op.is_read() => "read",
        Message::Access(_) => "write",
        Message::Accessed { .. } => "reply",
        Message::Notification { .. } => "vote",
        Message::Zab(Zab::FollowerInfo { .. }) => "request to follow",
        Message::Zab(Zab::LeaderInfo { .. }) => "new epoch",
        Message::Zab(Zab::AckEpoch { .. } | Zab::AckLeader { .. } | Zab::Ack { .. }) => {
            "acknowledgement"
        }
        Message::Zab(Zab::Sync(_)) => "leader's history",
        Message::Zab(Zab::UpToDate { .. }) => "permission to serve",
        Message::Zab(Zab::Proposal { .. }) => "proposal",
        Message::Zab(Zab::Commit { .. }) => "commit",
        Message::Zab(Zab::Pong { .. }) => "heartbeat reply",
        Message::Zab(Zab::Validate { .. }) => "session request",
        Message::Zab(Zab::Answered { .. }) => "verdict on a session",
    }
}

pub(super) fn job_of(cx: &Cx<'_>, record: &Record) -> Option<Job> {
    parse_job(cx.history.request(record)?)
}

pub(super) fn parse_job(request: &RequestAction) -> Option<Job> {
    setup::parse_request(
        request.operation.name,
        Values::new(request.operation.args, &request.args),
    )
    .ok()
}

/// What follows "asks" or "fails".
pub(super) fn describe_job(job: &Job) -> String {
    let watching = |watch: bool| if watch { " with a watch" } else { "" };
    match job {
        Job::Lock {
            path,
            mode: LockMode::Shared,
            ..
        } => format!("to share {}", lock_name(path)),
        Job::Lock { path, .. } => format!("to get {}", lock_name(path)),
        Job::Cancel(path) => format!("to stop waiting for {}", lock_name(path)),
        Job::Unlock(path, _) => format!("to release {}", lock_name(path)),
        Job::Increment { times: 1, .. } => "to increment the counter".into(),
        Job::Increment { times: 2, .. } => "to increment the counter twice".into(),
        Job::Increment { times, .. } => format!(
            "to increment the counter {}",
            count_in_words(*times as usize, "time", "times")
        ),
        Job::Append { text, .. } => format!("to append {}", quote(text)),
        Job::Write { text, .. } => format!("to write {}", quote(text)),
        Job::Read { .. } => "to read the file".into(),
        Job::Tree(Op::Create { path, .. }) => format!("to create {}", whole_name(path)),
        Job::Tree(Op::Delete { path, .. }) => format!("to delete {}", whole_name(path)),
        Job::Tree(Op::Set { path, data, .. }) => {
            format!("to set {} to {}", whole_name(path), quote(data))
        }
        Job::Tree(Op::List { path, watch }) => {
            format!("to list {}{}", whole_name(path), watching(*watch))
        }
        Job::Tree(Op::Exists { path, watch }) => {
            format!("to check {}{}", whole_name(path), watching(*watch))
        }
        Job::Tree(Op::Get { path }) => format!("to read {}", whole_name(path)),
        Job::Tree(Op::GetAndWatch { path }) => {
            format!("to read {}{}", whole_name(path), watching(true))
        }
        Job::Tree(Op::Sync) => "to sync with the leader".into(),
        Job::Tree(Op::Close) => "to close its session".into(),
    }
}

/// Words for the `result` of a failed request.
fn failure_reason(result: &str) -> &str {
    match result {
        "NoNode" => "a node on that path does not exist",
        "NodeExists" => "the node already exists",
        "NotEmpty" => "the node has children",
        "BadVersion" => "the node has another version",
        "NoChildrenForEphemerals" => "its parent is ephemeral",
        "BadArguments" => "the arguments are invalid",
        "SessionExpired" => "its session has expired",
        "not-held" => "it has no such lock to release",
        "not-waiting" => "it has no request to cancel",
        "held-shared" => "its lock is only shared",
        "lost" => "it no longer holds the lock",
        "rejected" => "the file has refused its token",
        "refused" => "the lock is not available",
        "cancelled" => "the request is cancelled",
        "timeout" => "the request times out",
        "closed" => "the client is closing",
        other => other,
    }
}

/// Words the facts of one record.
struct Writer<'a, 'b> {
    cx: &'b Cx<'a>,
    id: RecordId,
    record: &'b Record,
    subject: NodeId,
}

impl Writer<'_, '_> {
    fn name(&self, node: NodeId) -> &str {
        if node == self.cx.ctx.setup.file_node() {
            "the file"
        } else {
            self.cx.ctx.name(node)
        }
    }

    fn says(&self, verb: &'static str, rest: impl Into<String>) -> Clause {
        Clause::new(self.id, self.name(self.subject), verb, rest)
    }

    fn sentence(&self, text: impl Into<String>) -> Clause {
        Clause::sentence(self.id, text)
    }

    fn clause(&self, fact: &Fact) -> Option<Clause> {
        let cx = self.cx;
        let record = self.record;
        Some(match (fact, cx.history.note(record)) {
            (Fact::Requested, _) => match job_of(cx, record)? {
                Job::Lock {
                    path,
                    mode: LockMode::Exclusive,
                    ..
                } => self
                    .says("ask", format!("for {}", lock_name(&path)))
                    .shared(),
                job @ Job::Tree(Op::Close) => self.says("ask", describe_job(&job)),
                job => self.says("ask", describe_job(&job)).shared(),
            },
            (Fact::Resumed, _) => {
                let job = describe_job(&job_of(cx, record)?);
                self.says("now handle", format!("the request {job}"))
            }
            (Fact::Busy, _) => self.says("have", "to finish its earlier work first"),
            (Fact::Disconnected, _) => self.says("wait", "for a connection").shared(),
            (Fact::Replied, Some(Note::Replied(reply))) => self.reply(reply),
            (Fact::Replied, Some(Note::Nested(nested))) => {
                let verb = if nested.acquired { "re-enter" } else { "keep" };
                let lock = lock_name(&nested.path);
                let count = nested.hold_count;
                let value = NamedValue::AtEvent(self.id, format!("hold count {count}"));
                self.says(verb, format!("{lock}, with a hold count of {count}"))
                    .naming([value])
            }

            (Fact::Queued(node, obstacle, ahead), _) => {
                let place = match *ahead {
                    Some((ahead, _)) if ahead == node.client => " behind its own node".into(),
                    Some((ahead, Some(obstacle))) => {
                        format!(" behind {}, which is {obstacle}", self.name(ahead))
                    }
                    Some((ahead, None)) => format!(" behind {}", self.name(ahead)),
                    None => String::new(),
                };
                // A client that is out of action did its part earlier.
                let subject =
                    self.name(node.client).to_string() + obstacle.map_or("", |_| "'s node");
                Clause::new(self.id, subject, "join", queue_name(node) + &place).shared()
            }
            (Fact::Woken(None), _) => self.says("be", "notified by a watch").shared(),
            (Fact::Woken(_), _) if cx.ctx.setup.watch_all => self
                .says("wake", "up out of turn: the herd effect")
                .shared(),
            (Fact::Woken(Some(ahead)), _) => {
                let ahead = self.name(*ahead);
                self.says(
                    "be",
                    format!("notified by a watch, but {ahead} is still ahead"),
                )
            }
            (Fact::WatchedInVain, _) => self.says("wait", "for a node that is already gone"),
            (Fact::Granted(grant), Some(Note::Lock(lock))) => self.grant(*grant, lock),
            (Fact::Left, Some(Note::Lock(lock))) => {
                let name = lock_name(&lock.path);
                match (lock.status, lock.was_granted, lock.mode) {
                    (LockStatus::Lost, true, _) => self.says("give", format!("up {name}")),
                    (LockStatus::Lost, false, _) => self.says("lose", "its place in the queue"),
                    (_, false, _) => self.says("withdraw", "from the queue"),
                    (_, true, LockMode::Shared) => {
                        self.says("release", format!("its share of {name}"))
                    }
                    (_, true, LockMode::Exclusive) => self.says("release", name),
                }
            }
            (Fact::Accessed { is_late }, Some(Note::Accessed(access))) => {
                self.access(access, *is_late)
            }
            (Fact::IncrementLost, _) => self
                .sentence("The counter had already reached that value, so an increment is lost."),
            (Fact::Broken(text), _) => self.sentence(*text),
            (_, note) => match cx.history.message(record) {
                Some(message) => self.message_clause(fact, message)?,
                None => self.ensemble_clause(fact, note?)?,
            },
        })
    }

    fn message_clause(&self, fact: &Fact, message: &Message) -> Option<Clause> {
        let trace = self.cx.history.trace;
        let noun = message_noun(message);
        let envelope = trace.message(self.record.message);
        let from = self.name(envelope.from);
        let to = self.name(envelope.to);
        Some(match (fact, push_of(message)) {
            (Fact::MessageLost(_), _) => {
                let reason = loss_reason(trace, &self.cx.ctx.names, self.record);
                self.sentence(format!("A {noun} from {from} to {to} is lost {reason}."))
            }
            (Fact::RetryLost, _) => {
                let reason = loss_reason(trace, &self.cx.ctx.names, self.record);
                self.sentence(format!(
                    "A retry of the {noun} from {from} to {to} is lost {reason}; the original has arrived."
                ))
            }
            (Fact::Stalled(_), _) => {
                self.says("send", format!("a {noun} to {to}, which is paused"))
            }
            (Fact::Behind(path), _) => self.sentence(format!(
                "{from} answers {to} from its own copy, which is behind: it lacks a \
                 committed change to {}.",
                whole_name(path)
            )),
            (
                Fact::Notified,
                Some(Push::Event {
                    watch, happened, ..
                }),
            ) => {
                let change = match happened {
                    WatchEvent::Created => "was created",
                    WatchEvent::Deleted => "was deleted",
                    WatchEvent::Changed => "has changed",
                    WatchEvent::Children => "has different children",
                };
                let path = whole_name(&watch.path);
                self.says("be", format!("notified that {path} {change}"))
                    .shared()
            }
            _ => return None,
        })
    }

    /// Words sessions, transactions and elections.
    fn ensemble_clause(&self, fact: &Fact, note: &Note) -> Option<Clause> {
        let name = self.name(self.subject);
        Some(match (fact, note) {
            (_, Note::Connection(connection)) => {
                let server = self.name(connection.server);
                match (fact, connection.reason) {
                    (Fact::SessionOpened, _) => {
                        self.says("open", format!("a session at {server}")).shared()
                    }
                    (Fact::Reconnected, _) => {
                        self.says("resume", format!("its session at {server}"))
                    }
                    (Fact::Suspended, CLOSED_REASON) => {
                        self.says("lose", format!("its connection to {server}"))
                    }
                    (Fact::Suspended, _) => self.says(
                        "drop",
                        format!("its connection to {server} after a timeout"),
                    ),
                    (Fact::SessionLost { is_told: true }, _) => {
                        self.says("learn", "of its session's expiry")
                    }
                    _ => self.says("see", "its session time out on its own clock"),
                }
            }
            (Fact::Expired(_, Some(obstacle)), _) => {
                self.sentence(format!("{name}'s session expires while it is {obstacle}."))
            }
            (Fact::Expired(..), _) => self.sentence(format!(
                "{name}'s session expires, as the leader has not heard from it in time."
            )),
            (Fact::UnusedExpired(_), _) => {
                self.sentence(format!("A session that {name} is not using expires."))
            }
            (Fact::NodesDeleted(nodes, next), _) => {
                let owner = self.name(nodes[0].client);
                let queue = queue_name(&nodes[0]);
                let nodes = match &nodes[..] {
                    [node] => format!("node #{} is", node.seq),
                    _ => count_in_words(nodes.len(), "", "lock nodes are"),
                };
                let next = next.map(|next| format!(", so {} is first in {queue}", self.name(next)));
                self.sentence(format!(
                    "{owner}'s {nodes} deleted{}.",
                    next.unwrap_or_default()
                ))
            }
            (Fact::Inherited(epoch), _) => self.says(
                "commit",
                format!("a request that it logged in epoch {epoch}"),
            ),
            (Fact::NodeStays, _) => self.sentence("Its node stays until a majority can delete it."),
            (Fact::Committed | Fact::CaughtUp, Note::Applied(entry)) => {
                let change = match &entry.txn.change {
                    TreeChange::Create { path, .. } => {
                        format!("the creation of {}", whole_name(path))
                    }
                    TreeChange::Delete { path } => format!("the deletion of {}", whole_name(path)),
                    TreeChange::Set { path, data } => {
                        format!("{} = {}", whole_name(path), quote(data))
                    }
                    TreeChange::Close { client, .. } => {
                        format!("the end of {}'s session", self.name(*client))
                    }
                    _ => return None,
                };
                let verb = if *fact == Fact::Committed {
                    "commit"
                } else {
                    "now apply"
                };
                self.says(verb, change)
            }
            (Fact::Looking(leader), Note::Stands(status)) if *leader == self.subject => {
                self.says("step", format!("down because {}", status.reason))
            }
            (Fact::Looking(leader), _) => self
                .says(
                    "start",
                    format!("an election to replace {}", self.name(*leader)),
                )
                .shared(),
            (Fact::InMinority, _) => self.says("cannot", "reach a majority").shared(),
            (Fact::Leading, Note::Stands(status)) => {
                self.says("be", format!("elected leader for epoch {}", status.epoch))
            }
            (Fact::Following, Note::Stands(status)) => {
                let leader = self.name(status.leader?);
                self.says("follow", format!("{leader} in epoch {}", status.epoch))
                    .briefly(leader)
                    .shared()
            }
            _ => return None,
        })
    }

    fn reply(&self, reply: &ClientReplyNote) -> Clause {
        let job = match reply.job {
            Job::Increment { times: 2.., .. } => "to finish its increments".into(),
            _ => describe_job(&reply.job),
        };
        let is_read = matches!(&reply.job, Job::Tree(op) if op.is_read());
        let answer = match (reply.result, &reply.tree_result) {
            ("ConnectionLoss", _) if is_read => "no answer".into(),
            ("unknown" | "ConnectionLoss", _) => {
                return self.says(
                    "cannot",
                    format!("tell whether its request {job} took effect"),
                );
            }
            (result, _) if !reply.ok => {
                let reason = failure_reason(result);
                return self
                    .says("fail", format!("{job}: {reason}"))
                    .briefly(format!(": {reason}"));
            }
            (_, Some(OpResult::Children(names))) => {
                count_in_words(names.len(), "child", "children")
            }
            (_, Some(OpResult::Stat(Some(_)))) => "word that the node exists".into(),
            (_, Some(OpResult::Stat(None))) => "word that there is no such node".into(),
            (_, Some(OpResult::Data(data, _))) => quote(data),
            _ => "a confirmation".into(),
        };
        self.says("get", format!("{answer} for its request {job}"))
            .briefly(answer)
    }

    fn grant(&self, grant: Grant, lock: &LockNote) -> Clause {
        let remark = match grant {
            Grant::NodeGone => ", although its node is gone".into(),
            Grant::Rival(rival) => format!(", which {} still believes it holds", self.name(rival)),
            Grant::AheadOf(0) => String::new(),
            Grant::AheadOf(bits) => {
                let waiters =
                    (0..self.cx.ctx.setup.file_node()).filter(|node| bits >> node & 1 == 1);
                let names: Vec<_> = waiters.map(|node| self.name(node).into()).collect();
                format!(" ahead of {}", short_list(&mut names.into_iter()))
            }
        };
        let rest = lock_name(&lock.path) + &remark;
        let clause = match lock.mode {
            LockMode::Shared => self.says("get", format!("a share of {rest}")).shared(),
            LockMode::Exclusive => self.says("get", rest),
        };
        // The rules about the order of the queue compare tokens.
        let broken = self.cx.ctx.setup.broken;
        let is_disordered =
            broken.sort_by_name || broken.sequence_wraps || broken.downgrade_requeues;
        let token = || NamedValue::AtEvent(self.id, format!("token {}", lock.token));
        clause.naming(is_disordered.then(token))
    }

    /// The token of an access, if the file has seen a newer one.
    fn outdated_token(&self, access: &AccessNote) -> Option<NamedValue> {
        let token = access.request.token;
        let receipt = self.cx.history.trace.record(self.record.cause);
        let text = format!("token {token} < {}", access.fence);
        (token < access.fence && receipt.kind == RecordKind::Receive)
            .then_some(NamedValue::OnArrow(receipt.message, text))
    }

    fn access(&self, access: &AccessNote, is_late: bool) -> Clause {
        let (verb, object) = match &access.request.op {
            FileOp::Read => ("read", "the file".into()),
            FileOp::SetCounter(value) => ("write", value.to_string()),
            FileOp::Append(text) => ("append", quote(text)),
            FileOp::Replace(text) => ("write", quote(text)),
        };
        if !access.accepted {
            let reason = format!(
                "token {} is older than {}",
                access.request.token, access.fence
            );
            self.says(
                "try",
                format!("to {verb} {object}, but the file refuses: {reason}"),
            )
            .naming(self.outdated_token(access))
        } else if is_late {
            self.says(
                verb,
                object + " without holding the lock, and the file accepts it",
            )
            .naming(self.outdated_token(access))
        } else {
            self.says(verb, object)
        }
    }
}

fn queue_name(node: &QueueNode) -> String {
    match &*node.lock {
        DEFAULT_LOCK_PATH => "the queue".into(),
        path => format!("the queue for {}", whole_name(path)),
    }
}

/// The heading of a part of an episode that ends with this fact.
fn part_heading(cx: &Cx<'_>, id: RecordId, fact: &Fact) -> Option<String> {
    let heading = match fact {
        Fact::Requested | Fact::Resumed => "Request",
        Fact::Granted(_) | Fact::Accessed { is_late: false } => {
            return Some(format!("{}'s turn", cx.ctx.name(subject_of(cx, id, fact))));
        }
        Fact::Committed => "Commit",
        Fact::Behind(_) => "Stale read",
        Fact::Replied => "Result",
        Fact::Queued(..) => "Queueing",
        Fact::Notified | Fact::Woken(_) => "Notification",
        Fact::NodesDeleted(..) => "Deletion",
        Fact::Stalled(_) | Fact::WatchedInVain => "Waiting",
        Fact::SessionOpened => "New session",
        Fact::Reconnected => "Reconnection",
        Fact::Suspended => "Disconnection",
        Fact::Looking(_) => "Leader search",
        Fact::Leading => "Election",
        Fact::Following => "New follower",
        _ => return None,
    };
    Some(heading.into())
}

pub(super) fn describe(cx: &Cx<'_>, kind: &EpisodeKind, facts: &[(RecordId, Fact)]) -> Wording {
    let mut heading = capitalised(kind.singular);
    let mut clauses = Vec::new();
    for (id, fact) in facts {
        let id = *id;
        let record = cx.history.trace.record(id);
        let subject = subject_of(cx, id, fact);
        let mut clause = Writer {
            cx,
            id,
            record,
            subject,
        }
        .clause(fact)
        .expect("a fact has the record that its clause needs");
        clause.heading = part_heading(cx, id, fact);

        let takes_clause_heading =
            matches!(fact, Fact::Granted(_)) || [&SEQUEL, &SEARCH, &RECONNECTION].contains(&kind);
        if matches!(fact, Fact::Left) && *kind == REQUEST && clauses.is_empty() {
            heading = "Unlock".into();
        } else if takes_clause_heading {
            heading = clause.heading.clone().unwrap_or(heading);
        }
        if let Some(job @ (Job::Tree(_) | Job::Cancel(_))) = job_of(cx, record)
            && *kind == REQUEST
        {
            let verb = match job {
                Job::Tree(Op::List { .. }) => "list",
                _ => job.name(),
            };
            heading = capitalised(verb);
        }
        clauses.push(clause);
    }
    Wording::of(heading, clauses)
}

/// What a process does with a message that leads to no fact.
pub(super) fn describe_arrival(cx: &Cx<'_>, receive: RecordId) -> Option<Clause> {
    let trace = cx.history.trace;
    let record = trace.record(receive);
    let effects = (receive + 1..trace.len())
        .map(|id| trace.record(id))
        .take_while(|effect| effect.cause == receive);
    let mut earlier = (record.cause..receive).map(|id| trace.record(id));
    let is_copy =
        earlier.any(|other| other.kind == RecordKind::Receive && other.message == record.message);
    let only_sends = effects
        .clone()
        .all(|effect| effect.kind == RecordKind::Send);
    let text = match cx.history.message(record)? {
        Message::Access(_) if only_sends => {
            "It has already seen this access, and does not apply it again.".into()
        }
        message if is_copy && only_sends && op_of(message).is_some() => {
            "It does not carry out the request again.".into()
        }
        _ if is_copy && only_sends => "The copy brings nothing new.".into(),
        _ => {
            let send = effects
                .filter(|effect| effect.kind == RecordKind::Send)
                .last()?;
            let noun = message_noun(cx.history.message(send)?);
            let messages = send.sent_messages();
            let receivers =
                short_list(&mut messages.map(|id| cx.ctx.name(trace.message(id).to).into()));
            format!("It sends the {noun} to {receivers}.")
        }
    };
    Some(Clause::sentence(receive, text))
}
