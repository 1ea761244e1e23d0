//! Replication, catch-ups, changes of members, transfers, and what faults mean for the majority.

use super::Observer;
use crate::protocol::note::ReconfigureResult;
use crate::protocol::{
    AppendNote, AppendResult, AppliedEntry, Command, Entry, Index, Message, Note, PersistNote,
    Role, ServerReplyNote,
};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind};
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use lightcone_trace::{Action, DropReason, NodeId, RecordId, RecordKind, drop_reason};

static CATCH_UP: EpisodeKind = EpisodeKind::new("catch-up", "catch-ups")
    .folded_after(4)
    .expanding_group();
static OVERWRITE: EpisodeKind = EpisodeKind::new("overwritten log", "overwritten logs")
    .folded_after(4)
    .headline()
    .expanding_group();
static TRANSFER: EpisodeKind = EpisodeKind::new("transfer", "transfers").expanding_group();
static METRICS: EpisodeKind = EpisodeKind::new("metrics query", "metrics queries").folded_after(1);
static MEMBERS: EpisodeKind =
    EpisodeKind::new("change of members", "changes of members").expanding_group();

#[derive(Clone, Copy, Default)]
pub(super) struct CatchUp {
    /// Bit masks of the followers that take part, and of those that lose entries.
    pub(super) servers: u16,
    pub(super) overwritten: u16,
    pub(super) leader: NodeId,
    /// It ends with this entry.
    target: Index,
    pub(super) new: u32,
    pub(super) dropped: u32,
    pub(super) snapshot: Option<Index>,
}

/// A transfer, a change of members or a query. Each field is a record.
#[derive(Clone, Copy, Default)]
pub(super) struct ServerRequest {
    pub(super) reply: Option<RecordId>,
    /// The commit of its last configuration.
    pub(super) commit: Option<RecordId>,
    pub(super) joint_commit: Option<RecordId>,
    pub(super) loss: Option<RecordId>,
}

/// How the cluster stands just after an action.
#[derive(Clone, Default)]
pub(super) struct ActionEffect {
    /// The leader just before it.
    pub(super) leader: Option<NodeId>,
    pub(super) leader_has_majority: bool,
    /// The most voters that a server with a majority can reach.
    pub(super) majority: Option<u32>,
    pub(super) had_majority: bool,
    /// The clients that hold a lock and cannot reach the leader.
    pub(super) stranded_holders: Vec<NodeId>,
}

impl Observer<'_, '_> {
    pub(super) fn on_action(&mut self, action: EpisodeId) {
        use RecordKind::{Crash, Drop, Timeout};
        let (state, log, node) = (&*self.state, &*self.log, self.record.node);
        let action_taken = self.cx.history.action(self.record);
        if matches!(action_taken, Some(Action::Request(_) | Action::Workload(_))) {
            return;
        }
        let leader = state.leader();
        let with_majority = (0..state.servers.len() as NodeId)
            .filter(|&server| state.reaches_majority(log, server));
        let stranded = state
            .locks
            .table
            .sessions
            .iter()
            .filter(|&(&client, session)| {
                log.faults()
                    .obstacle(client, leader.unwrap_or(client))
                    .is_some()
                    && session
                        .claims
                        .iter()
                        .any(|lock| state.locks.holds(client, lock))
            });
        let effect = ActionEffect {
            leader,
            leader_has_majority: leader.is_some_and(|leader| state.reaches_majority(log, leader)),
            majority: with_majority
                .map(|server| state.reachable_voters(log, server).count_ones())
                .max(),
            had_majority: state
                .effects
                .values()
                .next_back()
                .is_none_or(|previous| previous.majority.is_some()),
            stranded_holders: stranded.map(|(client, _)| *client).collect(),
        };
        self.state.effects.insert(action, effect);
        let delays_client = matches!(
            self.cx.history.message(self.record),
            Some(Message::Ask { serial: 1.., .. } | Message::Answer { serial: 1.., .. })
        );
        if delays_client || !matches!(self.record.kind, Timeout | Drop) {
            self.state.last_fault = self.id;
            self.state
                .servers
                .iter_mut()
                .for_each(|server| server.catch_up = None);
        }
        if self.record.kind == Crash && self.cx.ctx.setup.servers.has(node) {
            self.end_campaign(node);
            let server = self.server(node);
            (server.role, server.request) = (Role::Follower, None);
        } else if self.record.kind == Crash {
            self.client(node).crash();
        }
    }

    /// The episode that replicates a leader's entry.
    fn episode_of_entry(&mut self, leader: NodeId, entry: &Entry) -> Option<EpisodeId> {
        match *entry.command {
            Command::Noop => self.server(leader).election,
            Command::Configure(_) => self.server(leader).request,
            Command::Acquire { call, .. } | Command::Release { call, .. } => {
                self.client(call.client).command(call.serial)
            }
            Command::Expire { client, .. } => self.client(client).expiry,
            Command::Withdraw { call } => self.client(call.client).wait_timeout,
            Command::Register { .. } => None,
        }
    }

    pub(super) fn on_append(&mut self, leader: NodeId, message: &Message, note: Option<&Note>) {
        let Some(&Note::Appended(AppendNote { result })) = note else {
            return;
        };
        let server = self.record.node;
        self.server(server).has_lost_heartbeat = false;
        let (entries, last) = match message {
            Message::AppendEntries {
                entries,
                prev_index,
                ..
            } => (&entries[..], prev_index + entries.len() as Index),
            _ => (&[][..], 0),
        };
        let is_behind = self.server(server).missed_from & 1 << leader != 0;
        let progress = CatchUp {
            leader,
            ..CatchUp::default()
        };
        match result {
            AppendResult::Rejected { .. } => self.server(server).missed_from |= 1 << leader,
            AppendResult::Snapshot {
                index,
                needed: true,
            } => self.catch_up(
                CatchUp {
                    snapshot: Some(index),
                    ..progress
                },
                index,
            ),
            AppendResult::Accepted { new, dropped, .. } if dropped > 0 || new > 0 && is_behind => {
                self.catch_up(
                    CatchUp {
                        new,
                        dropped,
                        ..progress
                    },
                    last,
                );
            }
            AppendResult::Accepted { new, .. } if !entries.is_empty() => {
                if last >= self.state.locks.index() {
                    self.server(server).missed_from &= !(1 << leader);
                }
                let matters = new > 0 || last > self.state.locks.index();
                let episode = entries
                    .last()
                    .filter(|_| matters)
                    .and_then(|entry| self.episode_of_entry(leader, entry));
                if episode.is_some() || !matters {
                    self.assign(self.id, episode);
                }
            }
            _ => {}
        }
    }

    fn catch_up(&mut self, progress: CatchUp, last: Index) {
        let (server, leader) = (self.record.node, progress.leader);
        // Followers that catch up at the same time share an episode.
        let latest = (self.log.episodes().len() as EpisodeId).checked_sub(1);
        let is_recent = |episode: &EpisodeId| {
            self.record.at_us
                < self.at(self.first_of(*episode)).at_us + self.cx.ctx.setup.election_max_us
        };
        let own = self.state.server(server).catch_up;
        let open = own.or(latest.filter(is_recent));
        let open = open.filter(|&open| {
            self.state
                .catch_ups
                .get(open)
                .is_some_and(|facts| facts.leader == leader)
        });
        let episode = open.unwrap_or_else(|| {
            let episode = self.log.begin(&CATCH_UP, self.id);
            let cause = self
                .log
                .current_action()
                .max(self.state.last_election)
                .max(self.server(leader).request);
            self.log.episode_mut(episode).joined_to = cause;
            let target = self.state.locks.index();
            self.state.catch_ups.insert(
                episode,
                CatchUp {
                    leader,
                    target,
                    ..CatchUp::default()
                },
            );
            episode
        });
        let Some(facts) = self.state.catch_ups.get_mut(episode) else {
            return;
        };
        facts.servers |= 1 << server;
        facts.overwritten |= u16::from(progress.dropped > 0) << server;
        facts.new += progress.new;
        facts.dropped += progress.dropped;
        facts.snapshot = progress.snapshot.or(facts.snapshot);
        let is_behind = last < facts.target;
        if progress.dropped > 0 {
            self.log.episode_mut(episode).kind = &OVERWRITE;
        }
        self.log.assign(self.id, Some(episode));
        self.log.decide(episode, self.id);
        if own != Some(episode) || !is_behind {
            self.log.feature(self.id);
        }
        let server = self.server(server);
        (server.missed_from, server.catch_up) =
            (u16::from(is_behind) << leader, is_behind.then_some(episode));
    }

    pub(super) fn on_lost_append(&mut self, leader: NodeId, follower: NodeId, has_entries: bool) {
        let reason = drop_reason(self.record);
        let follower = self.server(follower);
        follower.missed_from |= u16::from(has_entries && reason != DropReason::Loss) << leader;
        follower.has_lost_heartbeat = matches!(reason, DropReason::Loss | DropReason::Act);
        self.on_replication();
    }

    pub(super) fn on_saved(&mut self, saved: &PersistNote) {
        let node = self.record.node;
        for entry in saved.entries.iter() {
            match *entry.command {
                Command::Configure(config) => self.server(node).config = config,
                Command::Expire { .. } | Command::Withdraw { .. }
                    if self.at(self.state.input).kind == RecordKind::Timeout =>
                {
                    if let Some(episode) = self.episode_of_command(&entry.command) {
                        self.take_effects(episode);
                    }
                }
                _ => {}
            }
        }
    }

    pub(super) fn on_applied(&mut self, applied: &AppliedEntry) {
        if !self.state.locks.apply(&self.cx.ctx.setup.locks, applied) {
            return;
        }
        for (node, server) in (0..).zip(&mut self.state.servers) {
            server.missed_from |=
                u16::from(self.log.faults().status(node) == Status::Paused) << self.record.node;
        }
        let Command::Configure(config) = *applied.entry.command else {
            return self.on_commit(applied);
        };
        let node = self.record.node;
        let open = self.server(node).request;
        let open = open.filter(|&open| {
            *self.log.episode(open).kind == MEMBERS && self.first_of(open) > self.state.last_fault
        });
        let episode = open.unwrap_or_else(|| {
            let episode = self.log.begin(&MEMBERS, self.id);
            self.join_latest_cause(episode);
            self.state
                .server_requests
                .insert(episode, ServerRequest::default());
            episode
        });
        self.server(node).request = Some(episode);
        if let Some(request) = self.state.server_requests.get_mut(episode) {
            request.commit = Some(self.id);
            request.joint_commit = request
                .joint_commit
                .or(config.is_joint().then_some(self.id));
        }
        self.close_round(episode);
    }

    /// Makes the current record the commit of an episode.
    pub(super) fn close_round(&mut self, episode: EpisodeId) {
        self.take_effects(episode);
        self.log.decide(episode, self.id);
        self.log.episode_mut(episode).round = Some(Hue::Green);
    }

    pub(super) fn on_server_request(&mut self) {
        let kind = match self
            .cx
            .history
            .request(self.record)
            .map(|request| request.operation.name)
        {
            Some("transfer") => &TRANSFER,
            Some("metrics") => &METRICS,
            _ => &MEMBERS,
        };
        let episode = self.log.begin(kind, self.id);
        self.log.feature(self.id);
        self.state
            .server_requests
            .insert(episode, ServerRequest::default());
        // A server that is working on a request refuses others.
        let open = self
            .server(self.record.node)
            .request
            .filter(|&open| self.log.episode(open).request.is_some());
        self.server(self.record.node).request = open.or(Some(episode));
    }

    pub(super) fn on_server_reply(&mut self, reply: &ServerReplyNote) {
        let Some(episode) = self.log.owner(self.record.cause) else {
            return;
        };
        let open = self
            .server(self.record.node)
            .request
            .take_if(|open| *open == episode);
        let steps_down = matches!(
            reply,
            ServerReplyNote::Members {
                result: ReconfigureResult::Unknown,
                ..
            }
        );
        // After a fault or a repair, a later step tells how it ends.
        let is_continued =
            (open.is_none() || steps_down) && self.first_of(episode) < self.state.last_fault;
        if let Some(request) = self
            .state
            .server_requests
            .get_mut(episode)
            .filter(|_| !is_continued)
        {
            request.reply = Some(self.id);
            if request.commit.is_none() {
                self.log.decide(episode, self.id);
            }
        }
    }

    pub(super) fn on_timeout_now(&mut self, leader: NodeId) {
        let owner = self
            .server(leader)
            .request
            .filter(|&open| *self.log.episode(open).kind == TRANSFER);
        if let Some(request) =
            owner.and_then(|transfer| self.state.server_requests.get_mut(transfer))
        {
            request.loss = (self.record.kind == RecordKind::Drop).then_some(self.id);
            self.assign(self.id, owner);
        }
        self.log.feature(self.id);
    }
}
