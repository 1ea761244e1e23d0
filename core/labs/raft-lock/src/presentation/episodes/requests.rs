//! Clients' commands, expired leases and wait timeouts. A job with several locks has an episode for
//! each command.

use super::Observer;
use crate::protocol::locks::LockEffectKind;
use crate::protocol::note::{HeldLocksNote, LockChange};
use crate::protocol::{
    AppliedEntry, ClientReply, ClientReplyNote, ClientRequest, Command, Message, Note, Outcome,
    Role,
};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind};
use lightcone_trace::frame::Status;
use lightcone_trace::{DropReason, NodeId, RecordId, RecordKind, drop_reason};
use std::collections::VecDeque;

static REQUEST: EpisodeKind = EpisodeKind::new("request", "requests").folded_after(4);
static DEADLOCK: EpisodeKind = EpisodeKind::new("deadlock", "deadlocks")
    .folded_after(1)
    .headline();
static ABORT: EpisodeKind = EpisodeKind::new("lock conflict", "lock conflicts")
    .folded_after(1)
    .headline();
static EXPIRY: EpisodeKind = EpisodeKind::new("expired lease", "expired leases")
    .folded_after(2)
    .headline();
static SESSION_END: EpisodeKind =
    EpisodeKind::new("ended session", "ended sessions").folded_after(2);
static WAIT_TIMEOUT: EpisodeKind = EpisodeKind::new("wait timeout", "wait timeouts")
    .folded_after(2)
    .headline();
static LATE_ANSWER: EpisodeKind = EpisodeKind::new("late answer", "late answers");

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Topic {
    #[default]
    Request,
    /// A request that the client could not send at first, or a job's later command.
    NextCommand,
    /// The rest of a request that was stuck in an earlier step.
    Retry,
    /// A command that takes effect again, which only a broken protocol allows.
    Duplicate,
    Expiry,
    /// The end of a session after a restart, or after an expiry that an earlier step tells.
    SessionEnd,
    WaitTimeout,
    LateAnswer,
}

/// What delays a request or a keep-alive.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Delay {
    EarlierRequest,
    Lost(RecordId),
    /// A process that is "down", "paused" or "cut off".
    Unavailable(NodeId, &'static str),
    NoLeader,
    NoMajority(NodeId),
    Replication,
}

/// Something that happens to one client's locks.
#[derive(Clone, Default)]
pub(super) struct Operation {
    pub(super) topic: Topic,
    pub(super) client: NodeId,
    /// `None` until it is sent.
    pub(super) ask: Option<ClientRequest>,
    pub(super) delay: Option<Delay>,
    /// The number of lost requests and answers.
    pub(super) losses: u32,
    pub(super) last_loss: Option<RecordId>,
    has_timed_out: bool,
    has_lost_replication: bool,
    /// The last leader that it reached.
    pub(super) leader: Option<NodeId>,
    /// The record that first applies its entry, or answers the read.
    pub(super) commit: Option<RecordId>,
    pub(super) blockers: Vec<NodeId>,
    /// A client that is granted a lock while it is paused.
    pub(super) paused_holder: Option<NodeId>,
    pub(super) lost_answer: Option<RecordId>,
    /// The receipt of the answer to a read, or of one that was lost before.
    pub(super) answer: Option<RecordId>,
    /// The record that lists the locks that the client gives up with its session.
    pub(super) given_up: Option<RecordId>,
    pub(super) fails_request: bool,
}

#[derive(Clone, Default)]
pub(super) struct ClientState {
    /// The first episode of each unfinished job.
    pub(super) jobs: VecDeque<EpisodeId>,
    /// The episode of each command, in the order of their serial numbers.
    commands: Vec<(u32, EpisodeId)>,
    /// Whether the last command belongs to the first unfinished job.
    has_started_job: bool,
    /// The episode whose result the client has yet to learn.
    awaited: Option<EpisodeId>,
    pub(super) expiry: Option<EpisodeId>,
    pub(super) wait_timeout: Option<EpisodeId>,
    /// The last record that lists the locks it believes it holds.
    pub(super) belief: Option<RecordId>,
    lost_keep_alive: Option<RecordId>,
}

impl ClientState {
    fn position(&self, serial: u32) -> Option<usize> {
        self.commands
            .iter()
            .rposition(|(known, _)| *known <= serial)
            .filter(|&i| self.commands[i].0 == serial)
    }

    pub(super) fn command(&self, serial: u32) -> Option<EpisodeId> {
        Some(self.commands[self.position(serial)?].1)
    }

    pub(super) fn current_command(&self) -> Option<EpisodeId> {
        if self.has_started_job {
            self.commands.last().map(|(_, episode)| *episode)
        } else {
            self.jobs.front().copied()
        }
    }

    pub(super) fn crash(&mut self) {
        self.jobs.clear();
        (self.has_started_job, self.awaited, self.belief) = (false, None, None);
    }
}

impl Observer<'_, '_> {
    pub(super) fn client(&mut self, node: NodeId) -> &mut ClientState {
        &mut self.state.clients[usize::from(node)]
    }

    fn operation(&mut self, episode: EpisodeId) -> &mut Operation {
        self.state
            .operations
            .get_mut(episode)
            .expect("a client refers only to operations")
    }

    fn begin_operation(&mut self, topic: Topic, client: NodeId) -> EpisodeId {
        let episode = self.begin_at_input(match topic {
            Topic::Request | Topic::NextCommand | Topic::Retry | Topic::Duplicate => &REQUEST,
            Topic::Expiry => &EXPIRY,
            Topic::SessionEnd => &SESSION_END,
            Topic::WaitTimeout => &WAIT_TIMEOUT,
            Topic::LateAnswer => &LATE_ANSWER,
        });
        self.state.operations.insert(
            episode,
            Operation {
                topic,
                client,
                ..Operation::default()
            },
        );
        episode
    }

    /// Whether a fault, a repair or a new leader is told after an episode.
    fn is_overtaken(&self, episode: EpisodeId) -> bool {
        self.first_of(episode) < self.state.last_fault || Some(episode) < self.state.last_win
    }

    /// The episode of a command that is not committed yet. Opening a session counts towards the job
    /// that waits for it.
    fn open_command(&mut self, client: NodeId, serial: u32) -> Option<EpisodeId> {
        let client = self.client(client);
        let episode = if serial == 0 {
            client.current_command()
        } else {
            client.command(serial)
        };
        episode.filter(|&episode| self.operation(episode).commit.is_none())
    }

    fn note_delay(&mut self, episode: EpisodeId, delay: Delay) {
        // Otherwise a request that reaches no leader would have no arrow.
        if self.operation(episode).delay.is_none()
            && matches!(delay, Delay::Lost(_) | Delay::Unavailable(..))
        {
            self.log.feature(self.id);
        }
        let is_overtaken = self.is_overtaken(episode);
        let operation = self.operation(episode);
        if operation.delay.is_none() || !is_overtaken {
            if let Delay::Lost(loss) = delay {
                operation.losses += 1;
                operation.last_loss = Some(loss);
            }
            operation.delay.get_or_insert(delay);
            if matches!(delay, Delay::NoMajority(_)) {
                operation.delay = Some(delay);
            }
        }
    }

    pub(super) fn on_client_request(&mut self) {
        let client = self.record.node;
        let episode = self.begin_operation(Topic::Request, client);
        if !self.client(client).jobs.is_empty() {
            self.operation(episode).delay = Some(Delay::EarlierRequest);
        }
        self.client(client).jobs.push_back(episode);
    }

    fn begin_command(&mut self, serial: u32, ask: &ClientRequest) {
        let node = self.record.node;
        let Some(mut episode) = self.client(node).current_command() else {
            return;
        };
        let is_latest = episode as usize + 1 == self.log.episodes().len();
        if self.client(node).has_started_job || !is_latest {
            let previous =
                std::mem::replace(&mut episode, self.begin_operation(Topic::NextCommand, node));
            self.log.join(episode, previous);
        }
        let operation = self.operation(episode);
        operation.ask = Some(ask.clone());
        operation
            .delay
            .take_if(|delay| *delay == Delay::EarlierRequest);
        let client = self.client(node);
        client.commands.push((serial, episode));
        (client.has_started_job, client.awaited) = (true, None);
    }

    pub(super) fn on_ask_sent(&mut self, server: NodeId, serial: u32, ask: &ClientRequest) {
        let (client, input) = (self.record.node, self.state.input);
        let is_new = serial > 0 && self.client(client).command(serial).is_none();
        if is_new {
            self.begin_command(serial, ask);
        }
        let Some(episode) = self.open_command(client, serial) else {
            return;
        };
        self.assign(self.id, Some(episode));
        if !is_new && self.at(input).kind == RecordKind::Timeout {
            self.assign(input, Some(episode));
            self.operation(episode).has_timed_out = true;
        }
        if self.log.faults().status(server) == Status::Paused {
            self.note_delay(episode, Delay::Unavailable(server, "paused"));
        }
    }

    /// The episode in which a command makes progress at this leader. If it was stuck in an earlier
    /// step, that is a new one.
    fn continue_command(&mut self, client: NodeId, serial: u32) -> Option<EpisodeId> {
        let (node, position) = (self.record.node, self.client(client).position(serial)?);
        let earlier = self.client(client).commands[position].1;
        let is_overtaken = self.is_overtaken(earlier);
        let operation = self.operation(earlier);
        let was_stuck = operation.has_timed_out
            || operation.delay.is_some()
            || operation.leader.is_some_and(|leader| leader != node);
        if !(was_stuck && is_overtaken) && operation.commit.is_none() {
            return Some(earlier);
        }
        let ask = operation.ask.clone();
        let topic = if operation.commit.is_some() {
            Topic::Duplicate
        } else {
            Topic::Retry
        };
        let episode = self.begin_operation(topic, client);
        self.operation(episode).ask = ask;
        self.log.episode_mut(episode).joined_to = self
            .log
            .current_action()
            .filter(|&action| action + 1 == episode);
        self.client(client).commands[position].1 = episode;
        Some(episode)
    }

    pub(super) fn on_ask(&mut self, client: NodeId, server: NodeId, serial: u32) {
        let Some(mut episode) = self.open_command(client, serial) else {
            return;
        };
        if self.record.kind == RecordKind::Drop {
            return self.on_lost_try(episode);
        }
        if self.server(server).role != Role::Leader || serial == 0 {
            return;
        }
        if self.state.reaches_majority(self.log, server) {
            episode = self.continue_command(client, serial).unwrap_or(episode);
        } else {
            self.note_delay(episode, Delay::NoMajority(server));
        }
        self.assign(self.id, Some(episode));
        if self.operation(episode).leader.replace(server) != Some(server) {
            self.log.feature(self.id);
        }
    }

    fn on_lost_try(&mut self, episode: EpisodeId) {
        // A message that the user drops has its own step.
        if self.operation(episode).leader.is_none() && drop_reason(self.record) != DropReason::Act {
            self.note_delay(episode, Delay::Lost(self.id));
            self.log.cite(self.id);
        }
    }

    /// Handles an acknowledgement, or a loss on the way to or from a follower.
    pub(super) fn on_replication(&mut self) {
        let operation = self
            .log
            .owner(self.id)
            .and_then(|episode| self.state.operations.get_mut(episode));
        let Some(operation) = operation.filter(|operation| operation.commit.is_none()) else {
            return;
        };
        if self.record.kind == RecordKind::Receive {
            self.log.cite(self.id);
        } else {
            operation.has_lost_replication |= drop_reason(self.record) == DropReason::Loss;
        }
    }

    pub(super) fn on_keep_alive(&mut self, client: NodeId) {
        self.assign(self.id, None);
        if self.record.kind == RecordKind::Drop {
            self.client(client).lost_keep_alive = Some(self.id);
        }
    }

    pub(super) fn on_answer(
        &mut self,
        client: NodeId,
        serial: u32,
        answer: &ClientReply,
        note: Option<&Note>,
    ) {
        let kind = self.record.kind;
        let open = self
            .open_command(client, serial)
            .filter(|&open| serial > 0 || self.log.owner(self.record.cause) == Some(open));
        match (answer, open) {
            (ClientReply::Table(_), Some(_)) if kind == RecordKind::Send => {
                let Some(episode) = self.continue_command(client, serial) else {
                    return;
                };
                self.operation(episode).commit = Some(self.id);
                self.client(client).awaited = Some(episode);
                if !self.cx.ctx.setup.broken.stale_reads {
                    self.close_round(episode);
                }
            }
            _ if kind == RecordKind::Send => {}
            (ClientReply::Alive, _) => {
                self.client(client).lost_keep_alive = None;
                self.on_keep_alive(client);
            }
            (ClientReply::NotLeader(_) | ClientReply::NotVoter(_), Some(open))
                if kind == RecordKind::Drop =>
            {
                self.on_lost_try(open)
            }
            (ClientReply::NotLeader(None), Some(open)) => self.note_delay(open, Delay::NoLeader),
            (
                ClientReply::NotLeader(_)
                | ClientReply::NotVoter(_)
                | ClientReply::Outcome(Outcome::Registered),
                _,
            ) => {}
            (ClientReply::Outcome(Outcome::Queued), _) => {
                let send = self.cx.history.trace.message(self.record.message).send;
                let command = self.client(client).command(serial);
                let is_first = |commit: RecordId| self.at(commit).cause == self.at(send).cause;
                let commit = command.and_then(|command| self.state.operations.get(command)?.commit);
                self.assign(self.id, command.filter(|_| commit.is_some_and(is_first)));
            }
            _ => {
                // One `send` record may answer several reads.
                if let (ClientReply::Table(_), Some(read)) = (answer, open) {
                    self.operation(read).commit =
                        Some(self.cx.history.trace.message(self.record.message).send);
                    self.client(client).awaited = open;
                }
                self.on_result(client, serial, answer, note);
            }
        }
    }

    /// Handles the receipt or loss of a final answer.
    fn on_result(&mut self, node: NodeId, serial: u32, answer: &ClientReply, note: Option<&Note>) {
        let (id, client) = (self.id, self.client(node));
        let is_current = serial == 0
            || client
                .commands
                .last()
                .is_some_and(|(last, _)| *last == serial);
        let awaited = client.awaited.filter(|_| is_current);
        self.assign(id, awaited);
        let Some(mut episode) = awaited else { return };
        let last_fault = self.state.last_fault;
        let has_resumed =
            self.at(last_fault).kind == RecordKind::Resume && self.at(last_fault).node == node;
        let is_loss = self.record.kind == RecordKind::Drop;
        let operation = self.operation(episode);
        if is_loss {
            if *operation.lost_answer.get_or_insert(id) == id {
                self.log.feature(id);
            }
            return;
        }
        // A client ignores a grant that comes too late.
        if matches!(answer, ClientReply::Outcome(Outcome::Granted(_))) && note.is_none() {
            return;
        }
        if operation.commit < Some(last_fault) && (has_resumed || operation.lost_answer.is_some()) {
            episode = self.begin_operation(Topic::LateAnswer, node);
            self.join_latest_cause(episode);
        }
        let lost_answer = self.operation(episode).lost_answer;
        if lost_answer
            .is_none_or(|loss| self.cx.history.trace.message(self.at(loss).message).to == node)
        {
            self.operation(episode).answer = Some(id);
        }
        self.log.feature(id);
        self.client(node).awaited = None;
    }

    /// The episode in which a client's session ends. The client and the leader each notice that on
    /// their own.
    fn session_end(&mut self, client: NodeId, topic: Topic) -> EpisodeId {
        let known = self.client(client).expiry;
        if let Some(episode) = known.filter(|&episode| !self.is_overtaken(episode)) {
            return episode;
        }
        let is_told = known.is_some_and(|episode| !self.log.episode(episode).is_trivial);
        let episode = self.begin_operation(if is_told { Topic::SessionEnd } else { topic }, client);
        let leader = self.state.leader();
        let obstacle = self.log.faults().obstacle(client, leader.unwrap_or(client));
        let last_loss = self.client(client).lost_keep_alive;
        let recent_loss = last_loss
            .filter(|&loss| self.at(loss).at_us + self.cx.ctx.setup.lease_us > self.record.at_us);
        self.operation(episode).delay = match (obstacle, leader) {
            (Some(obstacle), _) => Some(Delay::Unavailable(client, obstacle)),
            (_, None) => Some(Delay::NoLeader),
            (_, Some(leader)) if !self.state.reaches_majority(self.log, leader) => {
                Some(Delay::NoMajority(leader))
            }
            _ => recent_loss.map(Delay::Lost),
        };
        let cause = self
            .log
            .current_action()
            .filter(|_| is_told || topic == Topic::SessionEnd);
        let begun = self.log.episode_mut(episode);
        (begun.is_trivial, begun.joined_to) = (true, cause);
        self.client(client).expiry = Some(episode);
        episode
    }

    /// Tells that the client knows of the end of its session.
    fn notice_session_end(&mut self, topic: Topic) -> Option<&mut Operation> {
        // The record of a timer that the user fires stays in its action.
        if self
            .log
            .current_action()
            .is_some_and(|action| self.first_of(action) == self.id)
        {
            return None;
        }
        let episode = self.session_end(self.record.node, topic);
        self.log.episode_mut(episode).is_trivial = false;
        self.assign(self.id, Some(episode));
        self.log.feature(self.id);
        self.client(self.record.node).awaited = None;
        Some(self.operation(episode))
    }

    pub(super) fn on_belief(&mut self, locks: &HeldLocksNote) {
        let id = self.id;
        let before = self.client(self.record.node).belief.replace(id);
        let has_ended = match locks.change {
            LockChange::LeaseExpired { .. } | LockChange::SessionEnded => true,
            LockChange::Revoked { .. } => {
                matches!(
                    self.cx.history.message(self.record),
                    Some(Message::Answer {
                        answer: ClientReply::Outcome(Outcome::Expired),
                        ..
                    })
                )
            }
            LockChange::Granted { .. } | LockChange::Released => false,
        };
        if has_ended && let Some(operation) = self.notice_session_end(Topic::Expiry) {
            operation.given_up = before;
        }
    }

    pub(super) fn on_client_reply(&mut self, reply: &ClientReplyNote) {
        let client = self.client(reply.client);
        client.jobs.pop_front();
        client.has_started_job = false;
        if let Some(episode) = self.log.owner(self.state.input) {
            self.assign(self.id, Some(episode));
        }
        if reply.outcome == Some(Outcome::Expired)
            && let Some(operation) = self.notice_session_end(Topic::Expiry)
        {
            operation.fails_request = true;
        }
    }

    /// The episode that tells a command, which is begun if there is none.
    pub(super) fn episode_of_command(&mut self, command: &Command) -> Option<EpisodeId> {
        match *command {
            Command::Noop | Command::Configure(_) => None,
            Command::Acquire { call, .. } | Command::Release { call, .. } => {
                self.continue_command(call.client, call.serial)
            }
            Command::Expire { client, .. } => Some(self.session_end(client, Topic::Expiry)),
            Command::Register { client, .. } => Some(self.session_end(client, Topic::SessionEnd)),
            Command::Withdraw { call } => {
                let open = self.client(call.client).wait_timeout;
                let open = open
                    .filter(|&open| self.log.episode(open).is_trivial && !self.is_overtaken(open));
                let episode =
                    open.unwrap_or_else(|| self.begin_operation(Topic::WaitTimeout, call.client));
                self.log.episode_mut(episode).is_trivial = true;
                self.client(call.client).wait_timeout = Some(episode);
                Some(episode)
            }
        }
    }

    pub(super) fn on_commit(&mut self, applied: &AppliedEntry) {
        let command = &*applied.entry.command;
        let is_awaited = match command {
            Command::Acquire { call, .. } | Command::Release { call, .. } => {
                self.open_command(call.client, call.serial).is_some()
            }
            _ => false,
        };
        if (is_awaited || !applied.effects.is_empty())
            && let Some(episode) = self.episode_of_command(command)
        {
            self.commit_operation(episode, applied);
        }
        match *command {
            Command::Register { client, .. } => self.client(client).expiry = None,
            Command::Withdraw { call } => self.client(call.client).wait_timeout = None,
            _ => {}
        }
    }

    /// Whether the current step handles the answer to entries that a heartbeat sent again.
    fn follows_retransmission(&self) -> bool {
        let input = self.at(self.state.input);
        matches!(
            self.cx.history.message(input),
            Some(Message::AppendReply { .. })
        ) && self.at(self.at(self.answered_send(input)).cause).kind == RecordKind::Timeout
    }

    fn commit_operation(&mut self, episode: EpisodeId, applied: &AppliedEntry) {
        self.close_round(episode);
        self.log.episode_mut(episode).is_trivial = false;
        if !applied.cycles.is_empty() {
            self.log.episode_mut(episode).kind = &DEADLOCK;
        } else if matches!(*applied.entry.command, Command::Acquire { .. })
            && applied
                .effects
                .iter()
                .any(|effect| effect.kind == LockEffectKind::Aborted)
        {
            self.log.episode_mut(episode).kind = &ABORT;
        }
        self.operation(episode).commit = Some(self.id);
        if let Command::Acquire { call, resource, .. } | Command::Release { call, resource } =
            &*applied.entry.command
        {
            let operation = self.operation(episode);
            // The loss of one copy delays nothing if another arrives.
            operation
                .delay
                .take_if(|delay| matches!(delay, Delay::Lost(_)) && !operation.has_timed_out);
            self.operation(episode).blockers = self
                .state
                .locks
                .blockers(call.client, resource)
                .unwrap_or_default();
            self.client(call.client).awaited = Some(episode);
            if self.operation(episode).has_lost_replication && self.follows_retransmission() {
                self.note_delay(episode, Delay::Replication);
            }
        }
        for effect in applied.effects.iter() {
            if effect.kind == LockEffectKind::Granted
                && self.log.faults().status(effect.client) == Status::Paused
            {
                self.operation(episode).paused_holder = Some(effect.client);
            }
            self.client(effect.client).awaited =
                (effect.kind != LockEffectKind::Expired).then_some(episode);
        }
    }
}
