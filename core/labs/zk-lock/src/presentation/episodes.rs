//! Finds requests, turns at a lock, elections and ends of sessions.
//!
//! An episode is a list of [`Fact`]s, each true at its record, and each fact becomes one clause.

mod clients;
mod messages;
mod servers;
mod summary;
mod switches;
mod wording;

pub(super) use messages::push_of;

use super::queues::{QueueNode, Queues};
use crate::protocol::note::{LockNote, LockStatus, StatusNote};
use crate::protocol::tree::Path;
use crate::protocol::{Ctx, Note, ZkLock, Zxid};
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, Narrator, Wording, sentences,
};
use lightcone_trace::{
    Action, DropReason, MessageId, NodeId, Record, RecordId, RecordKind, RequestAction,
};
use std::collections::VecDeque;

type Cx<'a> = CheckContext<'a, ZkLock>;

static REQUEST: EpisodeKind = EpisodeKind::new("request", "requests");
static SEQUEL: EpisodeKind = EpisodeKind::new("delayed request", "delayed requests");
/// A further increment under a lock that the user holds.
static WRITE: EpisodeKind = EpisodeKind::new("write", "writes").folded_after(0);
static TURN: EpisodeKind = EpisodeKind::new("turn", "turns");
/// The client that had the last turn has another, and nobody waits.
static REPEATED_TURN: EpisodeKind = EpisodeKind::new("turn", "turns").folded_after(0);
static NOTIFICATION: EpisodeKind = EpisodeKind::new("notification", "notifications");
static FIRST_ELECTION: EpisodeKind = EpisodeKind::new("first election", "first elections");
static ELECTION: EpisodeKind = EpisodeKind::new("election", "elections").expanding_group();
static SEARCH: EpisodeKind = EpisodeKind::new("search for a leader", "searches for a leader");
static RECONNECTION: EpisodeKind = EpisodeKind::new("lost connection", "lost connections");
static CATCH_UP: EpisodeKind = EpisodeKind::new("catch-up", "catch-ups");
static EXPIRY: EpisodeKind = EpisodeKind::new("expired session", "expired sessions").headline();
static SESSION_LOSS: EpisodeKind = EpisodeKind::new("lost session", "lost sessions");
static REFUSED_WRITE: EpisodeKind = EpisodeKind::new("refused write", "refused writes").headline();
static REFUSED_READ: EpisodeKind = EpisodeKind::new("refused read", "refused reads");
static STALE_WRITE: EpisodeKind = EpisodeKind::new("stale write", "stale writes").headline();
static STALE_READ: EpisodeKind = EpisodeKind::new("stale read", "stale reads")
    .headline()
    .expanding_group();

fn is_turn(kind: &EpisodeKind) -> bool {
    *kind == TURN || *kind == REPEATED_TURN
}

/// Something that goes on across episodes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Activity {
    /// A client's work with locks and the file.
    Locking(NodeId),
    /// A client's oldest unanswered operation on the tree.
    TreeOp(NodeId),
    Election,
    Reconnection,
}

/// "down", "paused" or "cut off".
type Obstacle = Option<&'static str>;

/// What a record means for the story. Its note or message has the details.
#[derive(Clone, PartialEq, Eq)]
enum Fact {
    Requested,
    /// A client starts on a request that was made while it was paused.
    Resumed,
    /// The request cannot start yet.
    Busy,
    Disconnected,
    /// A user's change to the tree is applied for the first time.
    Committed,
    /// A server answers a read without a committed change to this path.
    Behind(Path),
    /// That server applies the change.
    CaughtUp,
    Replied,
    /// With its client's obstacle, and the client that it has to wait for.
    Queued(Box<QueueNode>, Obstacle, Option<(NodeId, Obstacle)>),
    /// A watch that the user has set fires.
    Notified,
    /// A waiter's watch fires. With the client that is still ahead of it.
    Woken(Option<NodeId>),
    /// A waiter has set its watch on a node that no longer exists.
    WatchedInVain,
    Granted(Grant),
    /// The client releases the lock, leaves the queue or finds its node gone.
    Left,
    /// No leader can commit the delete for now.
    NodeStays,
    Accessed {
        is_late: bool,
    },
    IncrementLost,
    MessageLost(DropReason),
    /// The lost message repeats a request that a leader has already received.
    RetryLost,
    /// A new leader commits a request that was logged in this earlier epoch.
    Inherited(u32),
    /// A message is sent to this paused process.
    Stalled(NodeId),
    SessionOpened,
    Reconnected,
    Suspended,
    SessionLost {
        is_told: bool,
    },
    Expired(NodeId, Obstacle),
    /// The session is not the one that this client uses.
    UnusedExpired(NodeId),
    /// With the client that this makes the first in the queue.
    NodesDeleted(Box<[QueueNode]>, Option<NodeId>),
    /// A server leaves this leader, which may be the server itself.
    Looking(NodeId),
    InMinority,
    Leading,
    Following,
    /// The sentence about a switch that takes effect.
    Broken(&'static str),
}

/// What is most notable about a grant.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Grant {
    NodeGone,
    /// This client believes that it holds a conflicting lock.
    Rival(NodeId),
    /// Has a bit for each client that waits.
    AheadOf(u64),
}

#[derive(Clone, Default)]
struct ClientState {
    /// The current episode of [`Activity::Locking`].
    episode: Option<EpisodeId>,
    /// Its unanswered requests for locks and for the file.
    jobs: VecDeque<RecordId>,
    /// Its unanswered operations on the tree.
    tree_ops: VecDeque<RecordId>,
    /// The requests that wait for it to resume.
    paused_request_count: usize,
    has_used_tree: bool,
    /// The latest note on each node that it holds or waits with.
    claims: Vec<LockNote>,
    /// The number of its latest request to a server, and whether that is a user's operation on the
    /// tree.
    cxid: u32,
    is_tree_op: bool,
    /// The latest request that has reached a server.
    arrived_cxid: u32,
    /// The latest request that has reached a leader.
    led_cxid: Option<u32>,
    /// The latest of a user's operations on the tree that a server has answered.
    answered_cxid: u32,
    /// The latest episode that features a create. The first client creates twice, since the lock's
    /// own node is missing.
    featured_create: Option<EpisodeId>,
    /// The connection and the number of the latest notification.
    last_push: (u32, u32),
    session: u32,
    is_connected: bool,
    is_closed: bool,
    /// Whether it has just ended a turn. Queueing for the next one goes without saying.
    is_between_turns: bool,
    has_had_session: bool,
}

impl ClientState {
    fn claim(&self, status: LockStatus) -> Option<&LockNote> {
        self.claims.iter().find(|claim| claim.status == status)
    }

    fn has_work(&self) -> bool {
        !self.jobs.is_empty() || !self.tree_ops.is_empty()
    }
}

#[derive(Clone, Default)]
pub(crate) struct Episodes {
    facts: EpisodeMap<Vec<(RecordId, Fact)>>,
    /// What each fault means at its moment.
    effects: EpisodeMap<String>,
    /// By process. Only those of clients are used.
    clients: Vec<ClientState>,
    /// The status of each server that serves clients.
    serving: Vec<Option<StatusNote>>,
    queues: Queues,
    /// The record at which each transaction was first applied.
    commits: Vec<RecordId>,
    /// The server of the latest stale read, and the transaction that it lacked.
    lagging: Option<(NodeId, Zxid)>,
    election: Option<EpisodeId>,
    /// The latest epoch that has had a leader.
    epoch: u32,
    reconnection: Option<EpisodeId>,
    /// The latest episode that a notification began, with the time of the transaction that fired
    /// the watch.
    handover: Option<(u64, EpisodeId)>,
    has_actions: bool,
    has_locks: bool,
    /// The latest turn, with its client.
    last_turn: Option<(EpisodeId, NodeId)>,
    /// The latest receive, timeout or request.
    input: RecordId,
    counter: u64,
    increment_count: u64,
    /// The number of lines in the file, once a client has written text.
    line_count: Option<u32>,
}

/// The record that is being observed.
struct Event<'a, 'b> {
    cx: &'b Cx<'a>,
    id: RecordId,
    record: &'b Record,
    log: &'b mut EpisodeLog,
}

impl Event<'_, '_> {
    /// Tells an episode with the latest fault or repair, if that has hit `node`, or has cut it off
    /// from the current process.
    fn join_fault(&mut self, episode: EpisodeId, node: NodeId) {
        let Some(action) = self.log.current_action() else {
            return;
        };
        let fault = self.cx.history.trace.record(self.log.episode(action).first);
        let is_cause = match fault.kind {
            RecordKind::Partition => !self.log.faults().is_connected(node, self.record.node),
            RecordKind::Act | RecordKind::Drop => false,
            _ => fault.node == node,
        };
        if is_cause {
            self.log.join(episode, action);
        }
    }
}

impl Episodes {
    pub(crate) fn new(ctx: &Ctx) -> Episodes {
        Episodes {
            clients: vec![ClientState::default(); ctx.names.len()],
            serving: vec![None; ctx.setup.servers.count()],
            counter: ctx.setup.initial_counter,
            ..Episodes::default()
        }
    }

    fn client(&mut self, node: NodeId) -> &mut ClientState {
        &mut self.clients[usize::from(node)]
    }

    fn facts(&self, episode: EpisodeId) -> &[(RecordId, Fact)] {
        self.facts.get(episode).map_or(&[], Vec::as_slice)
    }

    fn has_fact(&self, episode: Option<EpisodeId>, test: impl Fn(&Fact) -> bool) -> bool {
        episode.is_some_and(|episode| self.facts(episode).iter().any(|(_, fact)| test(fact)))
    }

    /// Puts the record into an activity's episode. A new one is told only once it has a fact.
    fn extend(&mut self, event: &mut Event<'_, '_>, activity: Activity) -> EpisodeId {
        let (slot, kind) = match activity {
            Activity::Election => (&mut self.election, &SEARCH),
            Activity::Reconnection => (&mut self.reconnection, &RECONNECTION),
            Activity::Locking(node) => (&mut self.client(node).episode, &SEQUEL),
            Activity::TreeOp(node) => match self.client(node).tree_ops.front() {
                Some(&request) => (&mut event.log.owner(request), &SEQUEL),
                None => (&mut self.client(node).episode, &SEQUEL),
            },
        };
        let episode = *slot.get_or_insert_with(|| {
            let episode = event.log.begin(kind, event.id);
            event.log.episode_mut(episode).is_trivial = true;
            episode
        });
        event.log.assign(event.id, Some(episode));
        episode
    }

    fn add_fact(&mut self, event: &mut Event<'_, '_>, episode: EpisodeId, fact: Fact) {
        event.log.assign(event.id, Some(episode));
        event.log.cite(event.id);
        let told = event.log.episode_mut(episode);
        told.is_trivial = false;
        told.end = event.id;
        if told.round.is_none() && !matches!(fact, Fact::MessageLost(_) | Fact::RetryLost) {
            told.deciding = event.id;
        }
        let switch = self.switch_behind(event, &fact);
        let facts = match self.facts.get_mut(episode) {
            Some(facts) => facts,
            None => self.facts.insert(episode, Vec::new()),
        };
        facts.push((event.id, fact));
        facts.extend(switch.map(|sentence| (event.id, Fact::Broken(sentence))));
    }

    fn tell(&mut self, event: &mut Event<'_, '_>, activity: Activity, fact: Fact) -> EpisodeId {
        let episode = self.extend(event, activity);
        self.add_fact(event, episode, fact);
        episode
    }

    /// Draws the message that the current step handles as part of an episode.
    fn feature_input(&self, event: &mut Event<'_, '_>, episode: EpisodeId) {
        if event.cx.history.trace.record(self.input).kind == RecordKind::Receive {
            event.log.assign(self.input, Some(episode));
            event.log.feature(self.input);
        }
    }

    /// An election that is over before the user does anything is only the run's setting.
    fn hide_first_election(&mut self, log: &mut EpisodeLog) {
        if !std::mem::replace(&mut self.has_actions, true)
            && let Some(episode) = self.election
            && *log.episode(episode).kind == FIRST_ELECTION
        {
            log.episode_mut(episode).is_trivial = true;
            self.election = None;
        }
    }

    fn on_action(&mut self, event: &mut Event<'_, '_>, action: EpisodeId) {
        let record = event.record;
        let node = usize::from(event.record.node);
        self.hide_first_election(event.log);
        self.end_decided_election();
        if let Some(Action::Request(request)) = event.cx.history.action(record) {
            self.client(request.node).paused_request_count += 1;
        }
        if let Some(effect) = self.effect_of(event) {
            self.effects.insert(action, effect);
        }
        if record.kind == RecordKind::Crash {
            match self.serving.get_mut(node) {
                Some(status) => *status = None,
                None => {
                    self.clients[node] = ClientState {
                        has_had_session: true,
                        ..ClientState::default()
                    }
                }
            }
        }
    }
}

impl Narrator<ZkLock> for Episodes {
    fn observe(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        if matches!(
            record.kind,
            RecordKind::Receive | RecordKind::Timeout | RecordKind::Request
        ) {
            self.input = id;
        }
        let action = log
            .current_action()
            .filter(|&action| log.episode(action).first == id);
        let event = &mut Event {
            cx,
            id,
            record,
            log,
        };
        if let Some(action) = action {
            return self.on_action(event, action);
        }
        match record.kind {
            RecordKind::Request => self.on_request(event),
            RecordKind::Reply => self.on_reply(event),
            RecordKind::Send | RecordKind::Receive | RecordKind::Drop => self.on_message(event),
            RecordKind::State | RecordKind::Deliver => match cx.history.note(record) {
                Some(Note::Stands(status)) => self.on_status(event, status),
                Some(Note::Applied(entry)) => self.on_applied(event, entry),
                Some(Note::Session { .. }) => self.on_session_note(event),
                Some(Note::Connection(connection)) => self.on_connection(event, connection),
                Some(Note::Lock(lock)) => self.on_lock(event, lock),
                Some(Note::Accessed(access)) => self.on_access(event, access),
                _ => {}
            },
            _ => {}
        }
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        wording::describe(cx, log.episode(episode).kind, self.facts(episode))
    }

    fn describe_repetition(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episodes: &[EpisodeId],
    ) -> Option<Wording> {
        let facts: Vec<_> = episodes
            .iter()
            .flat_map(|&episode| self.facts(episode))
            .collect();
        Some(summary::describe_repetition(
            cx,
            log.episode(episodes[0]).kind,
            episodes.len(),
            &facts,
        ))
    }

    fn describe_effect(
        &self,
        _cx: &Cx<'_>,
        _log: &EpisodeLog,
        action: EpisodeId,
        _has_sequel: bool,
    ) -> Option<String> {
        self.effects.get(action).cloned()
    }

    fn arrival_clauses(
        &self,
        cx: &Cx<'_>,
        _log: &EpisodeLog,
        receive: RecordId,
    ) -> Option<Vec<Clause>> {
        Some(vec![wording::describe_arrival(cx, receive)?])
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        let noun = wording::message_noun(cx.history.messages.at(message as usize));
        Some(format!("the {noun}"))
    }

    fn request_purpose(&self, _cx: &Cx<'_>, request: &RequestAction) -> Option<String> {
        Some(wording::describe_job(&wording::parse_job(request)?))
    }

    fn outcome(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        sentences(&[
            self.describe_locks(cx),
            self.describe_file_and_leader(cx, log),
        ])
    }
}
