//! Hints for the diagram: the servers as one lane with a track for each lock, and the recipe's
//! words for messages.

mod file;
mod plumbing;

use super::labels;
use super::queues::{QueueNode, Queues};
use crate::protocol::file::{AccessResult, FileOp};
use crate::protocol::note::{LockNote, LockStatus, SessionEvent};
use crate::protocol::setup::LockMode;
use crate::protocol::tree::{self, Op};
use crate::protocol::{
    Ctx, Entry, Message, Note, OpError, OpResult, Push, SyncMode, ToClient, ToServer, Zab, ZkLock,
};
use file::FileHints;
use lightcone_base::format::capitalised;
use lightcone_base::json::JsonObject;
use lightcone_base::sort::sort;
use lightcone_lab_common::labels::Quoting;
use lightcone_lab_common::lock_band::lock_band;
use lightcone_lab_common::user_text::{diagram_name, diagram_text};
use lightcone_protocol::SummaryHint;
use lightcone_protocol::{DiagramHints, HintContext, TrackHint, TrackOwner};
use lightcone_trace::frame::Band;
use lightcone_trace::hints::{BandHint, Hint, Hue, LaneGroup, MessageHint, RunHints};
use lightcone_trace::{NodeId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

type Cx<'a> = HintContext<'a, ZkLock>;

const UPKEEP: &str = "session upkeep";

#[derive(Clone, Default)]
pub(crate) struct Hints {
    queues: Queues,
    file: FileHints,
    /// The nodes that the current record creates or deletes.
    changed: Vec<QueueNode>,
    /// The client whose node each waiting client watches.
    watched: BTreeMap<NodeId, NodeId>,
    /// The clients that have had a session. Their first connection is bookkeeping; a later one is
    /// part of the story.
    connected: BTreeSet<NodeId>,
    /// The clients whose session has expired, and that have no new one. Every server notes an
    /// expiry.
    expired: BTreeSet<NodeId>,
    /// The servers that serve clients. The others have no established epoch.
    serving: BTreeSet<NodeId>,
    plumbing: plumbing::Plumbing,
    /// The latest note on each lock node that a client holds or waits with.
    claims: BTreeMap<NodeId, Vec<LockNote>>,
}

fn is_lock_node(path: &str) -> bool {
    tree::parse_queue_position(tree::node_name(path)).is_some()
}

/// The lock whose node a message is about.
fn lock_of(message: &Message) -> Option<&str> {
    let path = match message {
        Message::ToServer {
            says:
                ToServer::Request {
                    op: Op::Create { path, .. } | Op::Delete { path, .. } | Op::Exists { path, .. },
                    ..
                },
            ..
        } => path,
        Message::ToClient {
            says: ToClient::Push { what, .. },
            ..
        } => match what {
            Push::Event { watch, .. } => &watch.path,
            Push::Answer {
                result: OpResult::Created(path, _),
                ..
            } => path,
            Push::Answer { .. } => return None,
        },
        _ => return None,
    };
    let is_unnumbered = path.ends_with(tree::WRITE_MARKER) || path.ends_with(tree::READ_MARKER);
    if is_unnumbered || is_lock_node(path) {
        tree::parent(path)
    } else {
        None
    }
}

fn mistaken_band() -> BandHint {
    BandHint::new(Hue::Red, &["Believes it holds the lock", "Stale lock"])
}

fn request_hint(op: &Op) -> MessageHint {
    let change = MessageHint::new(Hue::Blue);
    let watch = MessageHint::new(Hue::Magenta);
    match op {
        Op::Create { kind, .. } if kind.sequential => change.saying(&["create"]),
        Op::Delete { path, .. } if is_lock_node(path) => change.saying(&["delete"]),
        Op::Exists { path, watch: true } | Op::GetAndWatch { path } if is_lock_node(path) => {
            match tree::parse_queue_position(tree::node_name(path)) {
                Some(position) => watch.saying(&[&format!("watch #{}", position.seq)]),
                None => watch.saying(&["watch"]),
            }
        }
        Op::List { watch: true, .. } => watch.saying(&["watch all"]),
        Op::List { .. } => MessageHint::new(Hue::Grey)
            .saying(&["getChildren"])
            .faint()
            .hidden_as("getChildren"),
        Op::Exists { path, .. } if is_lock_node(path) => {
            MessageHint::new(Hue::Black).saying(&["exists?"])
        }
        Op::Exists { watch: true, .. } | Op::GetAndWatch { .. } => watch,
        Op::Create { .. } | Op::Delete { .. } | Op::Set { .. } => change,
        Op::Exists { .. } | Op::Get { .. } | Op::Sync | Op::Close => MessageHint::new(Hue::Black),
    }
}

/// A new node is called by what decides its place in the queue.
fn answer_hint(result: &OpResult, is_sorted_by_name: bool) -> MessageHint {
    let minor = MessageHint::new(Hue::Grey).faint();
    match result {
        OpResult::Created(path, _) => match tree::parse_queue_position(tree::node_name(path)) {
            Some(_) if is_sorted_by_name => {
                MessageHint::new(Hue::Blue).saying(&[tree::node_name(path)])
            }
            Some(position) => MessageHint::new(Hue::Blue)
                .saying(&[
                    &format!("node #{}", position.seq),
                    &format!("#{}", position.seq),
                ])
                .faint(),
            None => minor.hidden_as("other replies"),
        },
        OpResult::Children(_) => minor.hidden_as("getChildren"),
        OpResult::Done => minor.hidden_as("other replies"),
        OpResult::Stat(Some(_)) => minor.saying(&["exists"]).hidden_as("other replies"),
        OpResult::Stat(None) | OpResult::Data(..) => minor,
        OpResult::Failed(_) => MessageHint::new(Hue::Red).faint(),
    }
}

/// The words for creating the parent of a lock's queue. By its name, "create lock" would read as
/// taking the lock. `None` for the repeated request to join the queue.
fn parent_hint(message: &Message) -> Option<MessageHint> {
    let wording = match message {
        Message::ToClient {
            says:
                ToClient::Push {
                    what: Push::Answer { result, .. },
                    ..
                },
            ..
        } => match result {
            OpResult::Failed(OpError::NoNode) => "no parent",
            OpResult::Failed(_) => "parent exists",
            _ => "parent created",
        },
        _ if lock_of(message).is_some() => return None,
        _ => "create parent",
    };
    Some(MessageHint::new(Hue::Grey).faint().saying(&[wording]))
}

fn server_hint(zab: &Zab) -> MessageHint {
    match zab {
        Zab::Ping { .. } | Zab::Pong { .. } => {
            MessageHint::new(Hue::Grey).faint().hidden_as(UPKEEP)
        }
        Zab::Proposal { .. } => MessageHint::new(Hue::Purple).saying(&["PROPOSAL"]),
        Zab::Ack { .. } => MessageHint::new(Hue::Purple).saying(&["ACK"]).faint(),
        Zab::Commit { .. } => MessageHint::new(Hue::Teal).saying(&["COMMIT"]),
        Zab::Forward { .. } => MessageHint::new(Hue::Blue)
            .saying(&["to the leader", "to leader"])
            .faint(),
        Zab::Sync(sync) => match &sync.mode {
            SyncMode::Snap(snapshot) => MessageHint::new(Hue::Teal)
                .saying(&[&format!("SNAP up to {}", snapshot.zxid), "SNAP"]),
            SyncMode::Diff | SyncMode::Trunc(_) => MessageHint::new(Hue::Teal),
        },
        Zab::Validate { .. } | Zab::Answered { .. } => {
            MessageHint::new(Hue::Grey).faint().hidden_as(UPKEEP)
        }
        _ => MessageHint::new(Hue::Teal).faint(),
    }
}

impl Hints {
    fn message(&self, cx: &Cx<'_>, to: NodeId, message: &Message) -> MessageHint {
        let minor = MessageHint::new(Hue::Grey).faint();
        // A client's first connection counts as upkeep. Only reconnections are shown.
        let hide_first_connection = |client: NodeId, hint: MessageHint| {
            if self.connected.contains(&client) {
                hint
            } else {
                hint.hidden_as(UPKEEP)
            }
        };

        match message {
            Message::Notification { vote, .. } => MessageHint::new(Hue::Amber)
                .saying(&[&format!("vote {}", cx.ctx.name(vote.leader)), "vote"]),
            Message::Zab(zab) => server_hint(zab),
            Message::ToServer {
                says: ToServer::Request { op, .. },
                ..
            } => request_hint(op),
            Message::ToServer {
                says: ToServer::Connect { .. },
                ..
            } => hide_first_connection(
                cx.record.node,
                MessageHint::new(Hue::Black).saying(&["connect"]),
            ),
            Message::ToServer {
                says: ToServer::Ping { .. },
                ..
            } => minor.hidden_as(UPKEEP),
            Message::ToClient { says: body, .. } => match body {
                ToClient::Pong { .. } => minor.hidden_as(UPKEEP),
                ToClient::Push {
                    what: Push::Answer { result, .. },
                    ..
                } => answer_hint(result, cx.ctx.setup.broken.sort_by_name),
                ToClient::Push { .. } => MessageHint::new(Hue::Magenta).saying(&["watch fires"]),
                ToClient::Expired => MessageHint::new(Hue::Red)
                    .saying(&["expired"])
                    .faint()
                    .hidden_as(UPKEEP),
                ToClient::Connected { .. } => {
                    hide_first_connection(to, minor.saying(&["connected"]))
                }
                _ => hide_first_connection(to, minor),
            },
            Message::Access(request) => {
                let text = match &request.op {
                    FileOp::Append(line) | FileOp::Replace(line) => {
                        format!("{} {}", request.op.name(), diagram_text(line))
                    }
                    op => labels::describe_file_op(op, &mut JsonObject::new(), Quoting::Off),
                };
                // The token only matters once it is refused.
                MessageHint::new(Hue::Green).saying(&[&text])
            }
            Message::Accessed {
                verdict: AccessResult::Rejected { .. },
                token,
                ..
            } => {
                MessageHint::new(Hue::Red).saying(&[&format!("token {token} rejected"), "rejected"])
            }
            Message::Accessed {
                verdict: AccessResult::Accepted { counter, lines },
                ..
            } => match cx.trigger() {
                Some((_, Message::Access(request))) if matches!(request.op, FileOp::Read) => {
                    self.file.read_reply(*counter, lines)
                }
                // The file's band has the result.
                _ => minor.saying(&["ok"]).hidden_as("other replies"),
            },
        }
    }

    fn client_band(&self, cx: &Cx<'_>, band: Band) -> BandHint {
        let claims = self
            .claims
            .get(&cx.record.node)
            .map_or(&[][..], Vec::as_slice);
        let has_several_locks = self
            .queues
            .nodes
            .iter()
            .any(|node| node.lock != self.queues.nodes[0].lock)
            || claims.iter().any(|claim| claim.path != claims[0].path);
        let describe = |claim: &LockNote| {
            let name = if has_several_locks {
                diagram_name(tree::node_name(&claim.path))
            } else {
                "the lock".into()
            };
            (name, claim.mode == LockMode::Shared)
        };
        // The band changes with the input, just before the note on the grant.
        let is_held = |claim: &&LockNote| {
            band.word == "holds" && (claim.status == LockStatus::Granted || claims.len() == 1)
        };
        let mut held: Vec<(String, bool)> = claims.iter().filter(is_held).map(describe).collect();
        // During a downgrade, the exclusive mode is the one that counts.
        sort(&mut held);
        held.dedup_by(|shared, exclusive| shared.0 == exclusive.0 && shared.1 != exclusive.1);
        let awaited = claims
            .iter()
            .find(|claim| !is_held(claim))
            .zip(self.watched.get(&cx.record.node));
        let awaited =
            awaited.map(|(claim, ahead)| (cx.ctx.name(*ahead), claim.mode == LockMode::Shared));
        let held = held.iter().map(|(name, is_shared)| (&**name, *is_shared));
        lock_band(held, awaited, str::to_owned)
            .unwrap_or_else(|| BandHint::new(Hue::Amber, &["Waits"]))
    }

    fn track_lock(&mut self, cx: &Cx<'_>, lock: &LockNote, hints: &mut Vec<Hint>) {
        let claims = self.claims.entry(cx.record.node).or_default();
        claims.retain(|claim| claim.node != lock.node);
        if matches!(lock.status, LockStatus::Waiting | LockStatus::Granted) {
            claims.push(lock.clone());
        }
        if claims
            .iter()
            .all(|claim| claim.status != LockStatus::Waiting)
        {
            self.watched.remove(&cx.record.node);
        }
        if lock.status == LockStatus::Lost {
            hints.push(Hint::Callout("Lock lost".into()));
        }
        hints.push(Hint::Band(
            cx.record.node,
            cx.band.and_then(|band| self.band(cx, band)),
        ));
    }

    fn band(&self, cx: &Cx<'_>, band: Band) -> Option<BandHint> {
        let word = capitalised(band.word);
        Some(match band.word {
            "holds" if self.is_mistaken(cx.record.node) => mistaken_band(),
            "holds" | "waits for" => self.client_band(cx, band),
            "away" if self.connected.contains(&cx.record.node) => {
                BandHint::new(Hue::Grey, &["Disconnected"])
            }
            "away" | "releases" | "gives up" => return None,
            "counter" => self.file.band(cx.ctx)?,
            "looking" => BandHint::new(Hue::Amber, &[&word]),
            _ if !self.serving.contains(&cx.record.node) => BandHint::new(Hue::Amber, &["Syncing"]),
            // The leader's band has the first epoch, and neighbouring tags need the room.
            "following" if band.number == Some(1) => BandHint::new(Hue::Grey, &[&word]),
            role => {
                let hue = if role == "leading" {
                    Hue::Green
                } else {
                    Hue::Grey
                };
                BandHint::new(hue, &[&format!("{word}, epoch {}", band.number?), &word])
            }
        })
    }

    /// Whether a client believes that it holds a lock although its node is gone.
    fn is_mistaken(&self, client: NodeId) -> bool {
        let mut claims = self.claims.get(&client).into_iter().flatten();
        claims.any(|claim| {
            claim.status == LockStatus::Granted && self.queues.find(&claim.node).is_none()
        })
    }

    fn apply(&mut self, entry: &Entry, hints: &mut Vec<Hint>) {
        self.changed = self.queues.apply(entry).unwrap_or_default();
        let mistaken = self
            .changed
            .iter()
            .filter(|node| self.is_mistaken(node.client));
        hints.extend(mistaken.map(|node| Hint::Band(node.client, Some(mistaken_band()))));
    }

    /// Names the client that a waiting client watches.
    fn track_watch(&mut self, cx: &Cx<'_>, message: &Message, hints: &mut Vec<Hint>) {
        if let Message::ToServer {
            says: ToServer::Request { op, .. },
            ..
        } = message
            && let Op::Exists { path, watch: true } | Op::GetAndWatch { path } = op
            && let Some(ahead) = self.queues.find(path)
            && let Some(band) = cx
                .band
                .filter(|band| matches!(band.word, "holds" | "waits for"))
        {
            self.watched.insert(cx.record.node, ahead.client);
            hints.push(Hint::Band(cx.record.node, self.band(cx, band)));
        }
    }
}

impl DiagramHints<ZkLock> for Hints {
    fn for_run(&self, ctx: &Ctx) -> RunHints {
        let members = (0..ctx.setup.servers.count() as NodeId).collect();
        let groups = vec![LaneGroup {
            name: "ZooKeeper",
            plural: "servers",
            members,
        }];
        RunHints {
            groups,
            faint_meaning: "",
            ..RunHints::default()
        }
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let node = cx.record.node;
        self.file.observe(cx, hints);
        self.plumbing.observe(cx);
        for (id, message) in cx.sent() {
            let to = cx.history.trace.message(id).to;
            let mut hint = self.message(cx, to, message);
            if self.plumbing.is_about_parent(id) && !matches!(message, Message::Zab(_)) {
                hint = parent_hint(message)
                    .unwrap_or(hint)
                    .hidden_as("creating the parent node");
            }
            hints.push(Hint::Message(id, hint));
            self.track_watch(cx, message, hints);
        }
        if let Some(Message::ToClient {
            says: ToClient::Connected { .. },
            ..
        }) = cx.received()
        {
            self.connected.insert(node);
            self.expired.remove(&node);
        }
        // A client that is down or cut off never learns that its session has expired.
        if let Some(Message::ToClient {
            says: ToClient::Expired,
            ..
        }) = cx.received()
        {
            hints.push(Hint::Reveal(cx.record.message));
        }
        match cx.note() {
            Some(Note::Applied(entry)) if cx.record.kind == RecordKind::Deliver => {
                hints.push(Hint::Bookkeeping(cx.id, ""));
                self.apply(entry, hints);
            }
            Some(Note::Session {
                client,
                event: SessionEvent::Expired,
                ..
            }) if self.expired.insert(*client) => {
                hints.push(Hint::Callout(format!(
                    "{}’s session expires",
                    cx.ctx.name(*client)
                )));
            }
            Some(Note::Lock(lock)) => self.track_lock(cx, lock, hints),
            Some(Note::Stands(status)) => {
                let has_changed = if status.serving {
                    self.serving.insert(node)
                } else {
                    self.serving.remove(&node)
                };
                if has_changed {
                    hints.push(Hint::Band(
                        node,
                        cx.band.and_then(|band| self.band(cx, band)),
                    ));
                }
            }
            _ if cx.record.kind == RecordKind::Crash => {
                self.serving.remove(&node);
                self.claims.remove(&node);
                self.watched.remove(&node);
            }
            _ => {}
        }
        if cx.changes_band {
            hints.push(Hint::Band(
                node,
                cx.band.and_then(|band| self.band(cx, band)),
            ));
        }
    }

    fn summary_hints(&self) -> &[SummaryHint] {
        &self.plumbing.hints
    }

    fn observe_tracks(&mut self, cx: &Cx<'_>, hints: &mut Vec<TrackHint>) {
        for QueueNode { lock, .. } in self.changed.drain(..) {
            let names: Vec<&str> = self
                .queues
                .of_lock(&lock)
                .map(|node| cx.ctx.name(node.client))
                .collect();
            let list = names.join(", ");
            let band =
                (!names.is_empty()).then(|| BandHint::new(Hue::Grey, &[&format!("Queue: {list}")]));
            hints.push(TrackHint::Declare(
                TrackOwner::Group,
                Rc::clone(&lock),
                None,
            ));
            hints.push(TrackHint::Band(TrackOwner::Group, lock, band));
        }
        if cx.ctx.setup.servers.has(cx.record.node) {
            hints.extend(
                cx.history
                    .message(cx.record)
                    .and_then(lock_of)
                    .map(|lock| TrackHint::Subject(lock.into())),
            );
        }
    }
}
