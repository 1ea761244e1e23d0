//! Clients' commands, expired leases and wait timeouts. A job with several locks has an episode for
//! each command.

use super::{Fact, Observer};
use crate::protocol::locks::LockEffectKind;
use crate::protocol::note::{HeldLocksNote, LockChange};
use crate::protocol::{
    AppliedEntry, ClientReply, ClientReplyNote, ClientRequest, Command, Message, Note, Outcome,
    Role,
};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind};
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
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

/// Something that happens to one client's locks.
#[derive(Clone, Default)]
pub(super) struct Operation {
    pub(super) client: NodeId,
    /// `None` until it is sent.
    pub(super) ask: Option<ClientRequest>,
    /// The first timeout that made the client send it again.
    retry: Option<RecordId>,
    has_lost_replication: bool,
    /// The last leader that it reached.
    leader: Option<NodeId>,
    /// The record that first applies its entry, or answers the read.
    pub(super) commit: Option<RecordId>,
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
    /// Whether the awaited result was lost.
    pub(super) has_missed_answer: bool,
    /// Whether it has crashed, and the servers still know only its old session.
    has_lost_session: bool,
}

impl ClientState {
    pub(super) fn command(&self, serial: u32) -> Option<EpisodeId> {
        let (known, episode) = self.commands.iter().rfind(|(known, _)| *known <= serial)?;
        (*known == serial).then_some(*episode)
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
        self.has_lost_session = true;
        self.has_missed_answer = false;
        self.has_started_job = false;
        self.awaited = None;
        self.belief = None;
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

    /// Begins an operation's episode, which counts as trivial until it has a fact.
    fn begin_operation(&mut self, kind: &'static EpisodeKind, client: NodeId) -> EpisodeId {
        let episode = self.begin_at_input(kind);
        self.log.episode_mut(episode).is_trivial = true;
        self.state
            .operations
            .insert(episode, Operation::default())
            .client = client;
        episode
    }

    /// Reports what a client finds out. If the client has just resumed, the fact goes to the
    /// episode of that action instead.
    fn tell_news(&mut self, episode: EpisodeId, fact: Fact) {
        let resumption = self.log.current_action().filter(|&action| {
            let action = self.at(self.first_of(action));
            action.kind == RecordKind::Resume
                && (action.node, action.at_us) == (self.record.node, self.record.at_us)
        });
        self.tell(resumption.unwrap_or(episode), fact);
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

    pub(super) fn on_client_request(&mut self) {
        let client = self.record.node;
        let episode = self.begin_operation(&REQUEST, client);
        self.tell(episode, Fact::Request);
        if !self.client(client).jobs.is_empty() {
            self.tell(episode, Fact::Postponed("finish an earlier request"));
        }
        self.client(client).jobs.push_back(episode);
    }

    fn begin_command(&mut self, serial: u32, ask: &ClientRequest) {
        let node = self.record.node;
        let Some(mut episode) = self.client(node).current_command() else {
            return;
        };
        if self.client(node).has_started_job {
            // Each further command of a job has its own episode, joined to the previous one.
            let previous = episode;
            episode = self.begin_operation(&REQUEST, node);
            self.log.join(episode, previous);
            self.tell(episode, Fact::Request);
        } else if self.first_of(episode) != self.state.input {
            self.tell(episode, Fact::SentLate);
        }

        let operation = self.operation(episode);
        operation.ask = Some(ask.clone());
        operation.retry = None;
        let client = self.client(node);
        client.commands.push((serial, episode));
        client.has_started_job = true;
        client.awaited = None;
        client.has_missed_answer = false;
    }

    pub(super) fn on_ask_sent(&mut self, server: NodeId, serial: u32, ask: &ClientRequest) {
        let client = self.record.node;
        let input = self.state.input;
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
            self.operation(episode).retry.get_or_insert(input);
        }
        if serial == 0 {
            self.tell_once(episode, Fact::Postponed("open a new session"));
        } else if self.log.faults().status(server) == Status::Paused {
            self.tell_once(episode, Fact::PausedServer);
        }
    }

    pub(super) fn on_ask(&mut self, client: NodeId, server: NodeId, serial: u32) {
        let Some(episode) = self.open_command(client, serial) else {
            return;
        };
        if self.record.kind == RecordKind::Drop {
            return self.on_lost_try(episode);
        }
        if self.server(server).role != Role::Leader || serial == 0 {
            return;
        }

        // Report only the first arrival at each leader, not the retries that follow it.
        self.assign(self.id, Some(episode));
        let earlier = self.operation(episode).leader.replace(server);
        if earlier == Some(server) {
            return;
        }
        self.log.feature(self.id);
        let retry = self.operation(episode).retry;
        if !self.state.reaches_majority(self.log, server) {
            self.tell(episode, Fact::ReachesMinorityLeader);
        } else if retry.is_some_and(|timeout| timeout < self.record.cause) {
            self.tell(episode, Fact::Retry);
        }
    }

    fn on_lost_try(&mut self, episode: EpisodeId) {
        if self.operation(episode).leader.is_none() {
            self.tell_loss(episode);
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
            (ClientReply::Table(_), Some(episode)) if kind == RecordKind::Send => {
                self.operation(episode).commit = Some(self.id);
                self.client(client).awaited = Some(episode);
                if !self.cx.ctx.setup.broken.stale_reads {
                    self.close_round(episode);
                }
            }
            _ if kind == RecordKind::Send => {}
            (ClientReply::Alive, _) => self.assign(self.id, None),
            (ClientReply::NotLeader(_) | ClientReply::NotVoter(_), Some(open))
                if kind == RecordKind::Drop =>
            {
                self.on_lost_try(open)
            }
            // Report the missing leader only if the episode has no other delay yet.
            (ClientReply::NotLeader(None), Some(open)) if self.state.facts(open).len() == 1 => {
                self.tell_once(open, Fact::NoLeader);
                // Draw the request that this answers, too.
                let send = self.cx.history.trace.message(self.record.message).send;
                self.log.feature(self.at(send).cause);
            }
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
                let is_first_reply = commit.is_some_and(is_first);
                let episode = if is_first_reply { command } else { None };
                self.assign(self.id, episode);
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
        let id = self.id;
        let client = self.client(node);
        let is_current = serial == 0
            || client
                .commands
                .last()
                .is_some_and(|(last, _)| *last == serial);
        let awaited = if is_current { client.awaited } else { None };
        self.assign(id, awaited);
        let Some(episode) = awaited else { return };
        if self.record.kind == RecordKind::Drop {
            let is_known = self.client(node).has_missed_answer;
            self.client(node).has_missed_answer = true;
            if !is_known && drop_reason(self.record) != DropReason::Act {
                self.tell(episode, Fact::Loss);
                self.log.feature(id);
            }
            return;
        }

        // A client ignores a grant that comes too late.
        if matches!(answer, ClientReply::Outcome(Outcome::Granted(_))) && note.is_none() {
            return;
        }

        let fault = self.at(self.state.last_fault);
        let has_resumed = (fault.node, fault.at_us) == (node, self.record.at_us);
        let had_missed_answer = std::mem::take(&mut self.client(node).has_missed_answer);
        let is_late = had_missed_answer || has_resumed;
        if is_late && !matches!(answer, ClientReply::Table(_)) {
            self.tell_news(episode, Fact::LateAnswer);
        }
        self.log.feature(id);
        self.client(node).awaited = None;
    }

    /// The episode in which a client's session ends. The client and the leader each notice that on
    /// their own.
    fn session_end(&mut self, client: NodeId, kind: &'static EpisodeKind) -> EpisodeId {
        let known = self.client(client).expiry;
        // Skip a trivial episode from before the latest fault: a deposed leader may have proposed
        // an expiry that was never committed.
        let known = known.filter(|&known| {
            !self.log.episode(known).is_trivial || self.first_of(known) > self.state.last_fault
        });
        let episode = known.unwrap_or_else(|| self.begin_operation(kind, client));
        *self.client(client).expiry.insert(episode)
    }

    /// Tells that the client knows of the end of its session.
    fn notice_session_end(&mut self, fact: Fact) {
        // The record of a timer that the user fires stays in its action.
        let own = self
            .log
            .current_action()
            .filter(|&action| self.first_of(action) == self.id);
        let episode = own.unwrap_or_else(|| self.session_end(self.record.node, &EXPIRY));
        self.tell_news(episode, fact);
        self.assign(self.id, Some(episode));
        self.log.feature(self.id);
        self.client(self.record.node).awaited = None;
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
        if has_ended {
            self.notice_session_end(Fact::LeaseEnd { belief: before });
        }
    }

    pub(super) fn on_client_reply(&mut self, reply: &ClientReplyNote) {
        let client = self.client(reply.client);
        let job = client.jobs.pop_front();
        client.has_started_job = false;
        if let Some(episode) = self.log.owner(self.state.input) {
            self.assign(self.id, Some(episode));
        }
        if reply.outcome == Some(Outcome::Expired) {
            self.notice_session_end(Fact::RequestExpired);
        } else if let Some(read) = job
            && reply.table.is_some()
        {
            let server = self.at(self.at(self.state.input).cause).node;
            self.tell(read, Fact::Read { server });
        }
    }

    /// The episode of a command. Begins one for an expiry, registration or withdrawal without one.
    pub(super) fn episode_of_command(&mut self, command: &Command) -> Option<EpisodeId> {
        match *command {
            Command::Noop | Command::Configure(_) => None,
            Command::Acquire { call, .. } | Command::Release { call, .. } => {
                self.client(call.client).command(call.serial)
            }
            Command::Expire { client, .. } => Some(self.session_end(client, &EXPIRY)),
            Command::Register { client, .. } => Some(self.session_end(client, &SESSION_END)),
            Command::Withdraw { call } => {
                let open = self.client(call.client).wait_timeout;
                let episode =
                    open.unwrap_or_else(|| self.begin_operation(&WAIT_TIMEOUT, call.client));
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
            Command::Register { client, .. } => {
                let client = self.client(client);
                client.expiry = None;
                client.has_lost_session = false;
            }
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

        // Choose the episode's colour and kind from the result.
        let outcome = applied.reply.map(|reply| reply.outcome);
        if matches!(
            outcome,
            Some(Outcome::NotHeld | Outcome::Aborted | Outcome::Expired)
        ) {
            self.log.episode_mut(episode).round = Some(Hue::Grey);
        }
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

        let id = self.id;
        let mut blockers = Vec::new();
        let is_repeated = self.operation(episode).commit.replace(id).is_some();
        if let Command::Acquire { call, resource, .. } | Command::Release { call, resource } =
            &*applied.entry.command
        {
            blockers = self
                .state
                .locks
                .blockers(call.client, resource)
                .unwrap_or_default();
            self.client(call.client).awaited = Some(episode);
            if is_repeated {
                self.tell(episode, Fact::Duplicate);
            } else if self.operation(episode).has_lost_replication && self.follows_retransmission()
            {
                self.tell(episode, Fact::SlowReplication);
            }
        }
        self.tell(episode, Fact::Commit { blockers });

        // Each affected client now awaits this episode's result, unless its session has expired.
        for effect in applied.effects.iter() {
            let client = effect.client;
            let is_granted = effect.kind == LockEffectKind::Granted;
            if is_granted && self.client(client).has_lost_session {
                self.tell(episode, Fact::OldSession(client));
            } else if is_granted && self.log.faults().status(client) == Status::Paused {
                self.tell(episode, Fact::PausedHolder(client));
            }
            self.client(client).awaited =
                (effect.kind != LockEffectKind::Expired).then_some(episode);
        }
    }
}
