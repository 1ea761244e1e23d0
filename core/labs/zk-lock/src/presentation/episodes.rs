//! Finds requests, turns at a lock, elections and ends of sessions.
//!
//! An episode is a list of [`Fact`]s, each true when it was observed. It belongs to an
//! [`Activity`], which continues in a new episode after every fault or repair, because steps are
//! read in order.

mod clauses;
mod clients;
mod messages;
mod servers;
mod summary;
mod wording;

use super::queues::Queues;
use crate::protocol::note::{LockNote, LockStatus, StatusNote};
use crate::protocol::{Ctx, Note, ZkLock};
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{
    EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, Narrator, Wording,
};
use lightcone_trace::{Action, MessageId, NodeId, Record, RecordId, RecordKind};
use std::collections::VecDeque;

type Cx<'a> = CheckContext<'a, ZkLock>;

static REQUEST: EpisodeKind = EpisodeKind::new("request", "requests");
static BATCH: EpisodeKind = EpisodeKind::new("batch of requests", "batches of requests");
static SEQUEL: EpisodeKind = EpisodeKind::new("delayed request", "delayed requests");
static FAILURE: EpisodeKind = EpisodeKind::new("failed request", "failed requests");
static TURN: EpisodeKind = EpisodeKind::new("turn", "turns");
/// The client that had the last turn has another, and nobody waits.
static REPEATED_TURN: EpisodeKind = EpisodeKind::new("turn", "turns").folded_after(0);
static NOTIFICATION: EpisodeKind = EpisodeKind::new("notification", "notifications");
static FIRST_ELECTION: EpisodeKind = EpisodeKind::new("first election", "first elections");
static ELECTION: EpisodeKind = EpisodeKind::new("election", "elections").expanding_group();
static SEARCH: EpisodeKind = EpisodeKind::new("search for a leader", "searches for a leader");
static RECONNECTION: EpisodeKind = EpisodeKind::new("reconnection", "reconnections");
static EXPIRY: EpisodeKind = EpisodeKind::new("expired session", "expired sessions").headline();
static SESSION_LOSS: EpisodeKind = EpisodeKind::new("lost session", "lost sessions");
static REFUSED_WRITE: EpisodeKind = EpisodeKind::new("refused write", "refused writes").headline();
static REFUSED_READ: EpisodeKind = EpisodeKind::new("refused read", "refused reads");
static STALE_WRITE: EpisodeKind = EpisodeKind::new("stale write", "stale writes").headline();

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
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fact {
    Requested,
    /// The request cannot start yet.
    Busy,
    Disconnected,
    Replied,
    Queued {
        client: NodeId,
        ahead: Option<NodeId>,
        obstacle: Obstacle,
        is_first: bool,
        /// Whether the client ahead asked later.
        is_overtaken: bool,
    },
    Notified {
        is_waiter: bool,
    },
    /// A waiter that was notified watches this client's node.
    StillBehind(NodeId),
    /// `rival` believes that it holds a conflicting lock. `waiters` has a bit for each client that
    /// waits.
    Granted {
        rival: Option<NodeId>,
        is_node_gone: bool,
        waiters: u64,
    },
    /// The client releases the lock, leaves the queue or finds its node gone.
    Left,
    Accessed {
        is_late: bool,
        loses_increment: bool,
    },
    MessageLost,
    /// A message is sent to this paused process.
    Stalled(NodeId),
    Connected {
        previous: Option<NodeId>,
        is_new_session: bool,
    },
    Suspended {
        obstacle: Obstacle,
        has_lost_heartbeat: bool,
    },
    SessionLost {
        is_told: bool,
    },
    Expired {
        client: NodeId,
        obstacle: Obstacle,
        is_old: bool,
    },
    NodeDeleted {
        client: NodeId,
        seq: i64,
        next: Option<NodeId>,
    },
    NodeStays(i64),
    Looking {
        was_leader: bool,
        has_majority: bool,
    },
    Leading,
    Following,
}

/// How a process stands just after an action that affects it.
#[derive(Clone, Copy)]
enum Standing {
    Server {
        is_leader: bool,
        has_majority: bool,
    },
    Holder,
    FormerHolder,
    Queued,
    Idle,
    /// It has crashed with unanswered requests.
    Interrupted,
}

#[derive(Clone, Default)]
struct ClientState {
    /// The current episode of [`Activity::Locking`].
    episode: Option<EpisodeId>,
    /// Its unanswered requests for locks and for the file.
    jobs: VecDeque<RecordId>,
    /// Its unanswered operations on the tree, each with its current episode.
    tree_ops: VecDeque<(RecordId, Option<EpisodeId>)>,
    /// The episode of the request that it last queued for.
    queued_request: Option<EpisodeId>,
    has_used_tree: bool,
    /// The latest note on each node that it holds or waits with.
    claims: Vec<LockNote>,
    /// The number of its latest request to a server, and whether that is a user's operation on the
    /// tree.
    cxid: u32,
    is_tree_op: bool,
    /// The latest request that has reached a server.
    arrived_cxid: u32,
    /// The latest episode that features a create. The first client creates twice, since the lock's
    /// own node is missing.
    featured_create: Option<EpisodeId>,
    /// The connection and the number of the latest notification.
    last_push: (u32, u32),
    server: Option<NodeId>,
    session: u32,
    is_connected: bool,
    is_closed: bool,
    /// Whether the network has lost a heartbeat since the last one was answered.
    has_lost_heartbeat: bool,
    /// Whether it has just ended a turn. Queueing for the next one goes without saying.
    is_between_turns: bool,
    /// The latest fault or repair that may have affected it.
    last_fault: Option<EpisodeId>,
    has_crashed: bool,
}

impl ClientState {
    fn held_claim(&self) -> Option<&LockNote> {
        self.claims
            .iter()
            .find(|claim| claim.status == LockStatus::Granted)
    }
}

#[derive(Clone, Default)]
pub(crate) struct Episodes {
    facts: EpisodeMap<Vec<(RecordId, Fact)>>,
    standings: EpisodeMap<Vec<(NodeId, Standing)>>,
    /// By process. Only those of clients are used.
    clients: Vec<ClientState>,
    /// The status of each server that serves clients.
    serving: Vec<Option<StatusNote>>,
    queues: Queues,
    election: Option<EpisodeId>,
    /// The latest epoch that has had a leader.
    epoch: u32,
    reconnection: Option<EpisodeId>,
    /// The latest episode that a notification began, with the time of the transaction that fired
    /// the watch.
    handover: Option<(u64, EpisodeId)>,
    last_fault: Option<EpisodeId>,
    last_request: Option<EpisodeId>,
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

    /// Begins an episode at the current record, which is told with the latest fault if no step
    /// comes between them.
    fn begin(&mut self, event: &mut Event<'_, '_>, kind: &'static EpisodeKind) -> EpisodeId {
        let episode = event.log.begin(kind, event.id);
        event.log.episode_mut(episode).joined_to = self.last_fault;
        episode
    }

    /// Puts the record into an activity's episode. A new one is told only once it has a fact.
    fn extend(&mut self, event: &mut Event<'_, '_>, activity: Activity) -> EpisodeId {
        let last_fault = match activity {
            Activity::Locking(node) => self.client(node).last_fault,
            _ => self.last_fault,
        };
        let (slot, kind) = match activity {
            Activity::Election => (&mut self.election, &SEARCH),
            Activity::Reconnection => (&mut self.reconnection, &RECONNECTION),
            Activity::Locking(node) | Activity::TreeOp(node) => {
                let client = &mut self.clients[usize::from(node)];
                let tree_op = client
                    .tree_ops
                    .front_mut()
                    .filter(|_| activity == Activity::TreeOp(node));
                (
                    tree_op.map_or(&mut client.episode, |(_, episode)| episode),
                    &SEQUEL,
                )
            }
        };
        slot.take_if(|episode| Some(*episode) < last_fault);
        let episode = *slot.get_or_insert_with(|| {
            let episode = event.log.begin(kind, event.id);
            let new = event.log.episode_mut(episode);
            (new.is_trivial, new.joined_to) = (true, self.last_fault);
            episode
        });
        event.log.assign(event.id, Some(episode));
        episode
    }

    fn add_fact(&mut self, event: &mut Event<'_, '_>, episode: EpisodeId, fact: Fact) {
        match self.facts.get_mut(episode) {
            Some(facts) => facts.push((event.id, fact)),
            None => self
                .facts
                .insert(episode, Vec::with_capacity(4))
                .push((event.id, fact)),
        }
        event.log.assign(event.id, Some(episode));
        event.log.episode_mut(episode).is_trivial = false;
        if fact != Fact::MessageLost && event.log.episode(episode).round.is_none() {
            event.log.decide(episode, event.id);
        }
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
        }
    }

    fn on_action(&mut self, event: &mut Event<'_, '_>, action: EpisodeId) {
        let (record, node) = (event.record, usize::from(event.record.node));
        self.hide_first_election(event.log);
        if !matches!(
            event.cx.history.action(record),
            Some(Action::Request(_) | Action::Workload(_))
        ) {
            self.last_fault = Some(action);
            for node in 0..self.clients.len() as NodeId {
                if !self.is_turn_undisturbed(event, node) {
                    self.client(node).last_fault = Some(action);
                }
            }
        } else {
            self.last_request = Some(action);
        }
        let standings = self.standings_after(event);
        self.standings.insert(action, standings);
        if record.kind == RecordKind::Crash {
            match self.serving.get_mut(node) {
                Some(status) => *status = None,
                None => {
                    self.clients[node] = ClientState {
                        has_crashed: true,
                        last_fault: Some(action),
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
            .copied()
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
        cx: &Cx<'_>,
        log: &EpisodeLog,
        action: EpisodeId,
        has_sequel: bool,
    ) -> Option<String> {
        let record = cx.history.trace.record(log.episode(action).first);
        summary::describe_effect(cx, record, self.standings.get(action)?, has_sequel)
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        wording::message_noun(cx.history.messages.at(message as usize))
            .map(|noun| format!("the {noun}"))
    }

    fn outcome(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        format!(
            "{} {}",
            self.describe_locks(cx),
            self.describe_file_and_leader(cx, log)
        )
        .trim_start()
        .into()
    }
}
