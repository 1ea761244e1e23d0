//! The server: its state, input dispatch and shared helpers.
//!
//! `send` persists any changes to the term, vote and log before it sends a message.

mod deadlines;
mod detector;
pub(crate) mod election;
pub(crate) mod membership;
pub(crate) mod noop;
pub(crate) mod read_index;
pub(crate) mod removal;
mod replication;
mod requests;
mod snapshot;
mod transfer;

use super::log::LogEnd;
use super::note::{ReconfigureResult, SavedSnapshot};
use super::{
    AppliedEntry, BootNote, CommandId, Config, Ctx, Disk, DiskChange, Effects, Entry, Index,
    LockTable, Log, LogChange, Message, Metrics, Note, PersistNote, RaftLock, Request, Role,
    Snapshot, StatusNote, Term, Timer, Write,
};
use detector::FailureDetector;
use lightcone_lab_common::step::StepContext;
use lightcone_protocol::Input;
use lightcone_trace::NodeId;
use replication::LeaderState;
use std::rc::Rc;

/// Limits how many overwritten entries are kept for display, and how far they may trail the commit
/// index.
const OVERWRITTEN_MAX: Index = 24;

/// Figure 2: the state of a server.
#[derive(Clone, Debug)]
pub(crate) struct Server {
    // In-memory copy of the persistent state.
    pub(crate) term: Term,
    pub(crate) voted_for: Option<NodeId>,
    pub(crate) log: Log,
    pub(crate) snapshot: Option<Rc<Snapshot>>,
    // Volatile.
    pub(crate) commit: Index,
    pub(crate) applied: Index,
    pub(crate) machine: LockTable,
    pub(crate) role: Role,
    pub(crate) leader: Option<NodeId>,
    /// When it last heard from a leader, in microseconds.
    pub(crate) leader_heard_us: u64,
    /// The replies to its latest request for votes.
    pub(crate) votes: Votes,
    pub(crate) leader_state: Option<Box<LeaderState>>,
    /// The latest removal notice received.
    removal_notice: Option<removal::RemovalNotice>,
    pub(crate) detector: FailureDetector,
    metrics: Metrics,
    unsaved: UnsavedChanges,
    recorded_status: Option<RecordedStatus>,
    /// See [`StatusNote::leaderless_us`]. Cleared once it is recorded.
    pub(crate) leaderless_us: Option<u64>,
    /// Entries recently overwritten by a leader. Used only by the log panel.
    pub(crate) overwritten: Vec<(Index, Term)>,
    /// Replies to send once this step's entries are applied.
    pub(crate) replies: requests::ReplyBatch,
}

/// Bit masks of the servers that granted and denied their vote.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Votes {
    pub(crate) granted: u16,
    pub(crate) denied: u16,
}

/// What the last `state` record reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct RecordedStatus {
    role: Role,
    term: Term,
    suspect_mask: u16,
}

/// Changes not yet written to disk.
#[derive(Clone, Debug, Default)]
struct UnsavedChanges {
    vote: bool,
    log_from: Option<Index>,
}

/// Starts from what is on disk.
pub(crate) fn boot(ctx: &Ctx, me: NodeId, disk: &Disk, out: &mut Effects) -> Server {
    let (snapshot_index, machine) = match &disk.snapshot {
        Some(snapshot) => (snapshot.index, snapshot.machine.clone()),
        None => (0, LockTable::default()),
    };
    // The commit index is volatile, so an exercise's initial value applies only at time 0, not
    // after a crash.
    let start_commit = if out.now_us() == 0 {
        ctx.setup.initial_states[usize::from(me)].commit
    } else {
        0
    };
    let mut server = Server {
        term: disk.term,
        voted_for: disk.voted_for,
        log: disk.log.clone(),
        snapshot: disk.snapshot.clone(),
        commit: snapshot_index.max(start_commit),
        applied: snapshot_index,
        machine,
        role: Role::Follower,
        leader: None,
        leader_heard_us: out.now_us(),
        votes: Votes::default(),
        leader_state: None,
        removal_notice: None,
        detector: FailureDetector::new(ctx.setup.servers.count(), out.now_us()),
        metrics: disk.metrics,
        unsaved: UnsavedChanges::default(),
        recorded_status: None,
        leaderless_us: None,
        overwritten: Vec::new(),
        replies: requests::ReplyBatch::default(),
    };

    let booted = BootNote {
        term: disk.term,
        voted_for: disk.voted_for,
        snapshot: disk.snapshot.as_ref().map(|s| (s.index, s.term)),
        entries: disk
            .log
            .iter_from(0)
            .map(|(index, entry)| (index, entry.term))
            .collect(),
    };
    out.annotate_input(Some(Note::Booted(Box::new(booted))), None);

    let cx = StepContext {
        ctx,
        me,
        now_us: out.now_us(),
    };
    server.record_status(ctx, out);
    if server.may_campaign(ctx, me) {
        election::reset_timer(cx, out);
    }
    server.apply_committed(cx, out);
    server
}

/// Handles one input.
pub(crate) fn step(
    ctx: &Ctx,
    me: NodeId,
    server: &mut Server,
    input: Input<'_, RaftLock>,
    out: &mut Effects,
) {
    let cx = StepContext {
        ctx,
        me,
        now_us: out.now_us(),
    };
    match input {
        Input::Message { from, message } => {
            server.detector.note_alive(from, cx.now_us);
            on_message(cx, server, from, message, out);
        }
        Input::Timeout(Timer::Election) => election::on_timeout(cx, server, out),
        Input::Timeout(Timer::Heartbeat) => replication::on_heartbeat(cx, server, out),
        Input::Timeout(Timer::Quorum) => election::on_quorum_timeout(cx, server, out),
        Input::Timeout(Timer::Transfer) => transfer::on_timeout(server, out),
        Input::Timeout(Timer::CatchUp) => {
            membership::finish_change(cx, server, ReconfigureResult::TooSlow, out)
        }
        Input::Timeout(_) => unreachable!("a server never arms a client's timer"),
        Input::Request {
            id,
            request: Request::Noop,
        } => noop::on_request(cx, server, id, out),
        Input::Request {
            id,
            request: Request::Transfer(to),
        } => transfer::on_request(cx, server, id, *to, out),
        Input::Request {
            id,
            request: Request::Metrics,
        } => requests::on_metrics(ctx, server, id, out),
        Input::Request {
            id,
            request: Request::Members(edit),
        } => membership::on_request(cx, server, id, *edit, out),
        Input::Request { .. } => unreachable!("lock operations go to clients, not servers"),
    }

    server.apply_committed(cx, out);
    membership::advance_change(cx, server, out);
    server.save(cx, out);
}

fn on_message(
    cx: StepContext<'_, RaftLock>,
    server: &mut Server,
    from: NodeId,
    message: &Message,
    out: &mut Effects,
) {
    match message {
        Message::RequestVote {
            last_term,
            last_index,
            ..
        } => {
            election::on_request_vote(cx, server, from, message, out);
            let last_entry = LogEnd {
                term: *last_term,
                index: *last_index,
            };
            removal::notify_if_removed(cx, server, from, last_entry, out);
        }
        Message::Vote { .. } => election::on_vote(cx, server, from, message, out),
        Message::AppendEntries { .. } => replication::on_append(cx, server, from, message, out),
        Message::AppendReply { .. } => replication::on_append_reply(cx, server, from, message, out),
        Message::InstallSnapshot {
            term,
            snapshot,
            round,
        } => {
            snapshot::on_install(cx, server, from, *term, snapshot, *round, out);
        }
        Message::TimeoutNow { term } => transfer::on_timeout_now(cx, server, *term, out),
        Message::Ask {
            session,
            serial,
            sent_us,
            ask: request,
        } => {
            let call = CommandId {
                client: from,
                session: *session,
                serial: *serial,
            };
            requests::on_client_request(cx, server, call, request, *sent_us, out);
        }
        Message::KeepAlive { session, sent_us } => {
            requests::on_keep_alive(cx, server, from, *session, *sent_us, out);
        }
        Message::Removed(notice) => removal::on_notice(cx, server, *notice, out),
        Message::Answer { .. } => unreachable!("answers are sent only to clients"),
    }
}

impl Server {
    /// The latest configuration in the log, committed or not (§6).
    pub(crate) fn config(&self, ctx: &Ctx) -> Config {
        self.log.config_at(ctx, Index::MAX)
    }

    /// Becomes a follower, adopting `term` if it is higher (Figure 2, "all servers").
    pub(crate) fn become_follower(
        &mut self,
        cx: StepContext<'_, RaftLock>,
        term: Term,
        out: &mut Effects,
    ) {
        if term > self.term {
            self.term = term;
            self.voted_for = None;
            self.unsaved.vote = true;
            self.leader = None;
        }

        // Finish the membership change first, because it is part of the leader's state.
        if self.leader_state.is_some() {
            self.leader = None;
            membership::finish_change(cx, self, ReconfigureResult::Unknown, out);
        }
        if let Some(leader_state) = self.leader_state.take() {
            out.disarm(Timer::Heartbeat);
            out.disarm(Timer::Quorum);
            election::reset_timer(cx, out);
            transfer::on_step_down(&leader_state, out);
        }
        self.role = Role::Follower;
    }

    pub(crate) fn vote_for(&mut self, candidate: NodeId) {
        self.voted_for = Some(candidate);
        self.unsaved.vote = true;
    }

    pub(crate) fn start_next_term(&mut self, me: NodeId) {
        self.term += 1;
        self.vote_for(me);
    }

    /// Marks the log as unsaved starting at `from`.
    pub(crate) fn mark_log_unsaved(&mut self, from: Index) {
        self.unsaved.log_from = Some(
            self.unsaved
                .log_from
                .map_or(from, |earlier| earlier.min(from)),
        );
    }

    /// Saves the entries overwritten starting at `from` for display, and discards outdated ones.
    pub(crate) fn remember_overwritten(&mut self, old_entries: Vec<(Index, Term)>, from: Index) {
        let commit = self.commit;
        self.overwritten
            .retain(|(index, _)| *index < from && *index + OVERWRITTEN_MAX > commit);
        self.overwritten.extend(
            old_entries
                .into_iter()
                .filter(|(index, _)| *index >= from)
                .take(OVERWRITTEN_MAX as usize),
        );
    }

    /// Persists unsaved changes (Figure 2: "before responding to RPCs") and records any status
    /// change.
    pub(crate) fn save(&mut self, cx: StepContext<'_, RaftLock>, out: &mut Effects) {
        let unsaved = std::mem::take(&mut self.unsaved);
        if unsaved.vote || unsaved.log_from.is_some() {
            let from = unsaved.log_from.unwrap_or(self.log.last_index() + 1);
            let entries: Rc<[Entry]> = self.log.slice(from, 0).into();
            let log = match unsaved.log_from {
                Some(_) => LogChange::ReplaceFrom(from, Rc::clone(&entries)),
                None => LogChange::Unchanged,
            };
            self.persist(cx, log, from, entries, None, out);
        }
        self.record_status(cx.ctx, out);
    }

    /// Emits a disk write and its `persist` record.
    fn persist(
        &mut self,
        cx: StepContext<'_, RaftLock>,
        log: LogChange,
        from: Index,
        entries: Rc<[Entry]>,
        snapshot: Option<SavedSnapshot>,
        out: &mut Effects,
    ) {
        let broken = &cx.ctx.setup.broken;
        let voted_for = if broken.vote_not_persisted {
            None
        } else {
            self.voted_for
        };
        let term = (!broken.term_not_persisted).then_some(self.term);
        let saved = PersistNote {
            term,
            voted_for,
            from,
            entries,
            snapshot,
        };
        let write = Write {
            change: DiskChange::Server {
                term,
                voted_for,
                log,
            },
            metrics: self.metrics,
        };
        out.persist(Note::Saved(Box::new(saved)), write);
    }

    /// Persists a snapshot. `installed` is true if it came from the leader.
    pub(crate) fn save_snapshot(
        &mut self,
        cx: StepContext<'_, RaftLock>,
        snapshot: &Rc<Snapshot>,
        installed: bool,
        out: &mut Effects,
    ) {
        self.save(cx, out);
        let index = snapshot.index;
        let term = snapshot.term;

        let rest: Rc<[Entry]>;
        let (log, from) = if installed {
            self.log.install(index, term, snapshot.config);
            rest = self.log.slice(index + 1, 0).into();
            (LogChange::Installed(Rc::clone(snapshot)), index + 1)
        } else {
            self.log.compact(index, term);
            rest = Rc::new([]);
            (
                LogChange::Compacted(Rc::clone(snapshot)),
                self.log.last_index() + 1,
            )
        };

        self.snapshot = Some(Rc::clone(snapshot));
        let saved = SavedSnapshot {
            index,
            term,
            installed,
        };
        self.persist(cx, log, from, rest, Some(saved), out);
    }

    /// Emits a `state` record if the role, term or suspects have changed.
    fn record_status(&mut self, ctx: &Ctx, out: &mut Effects) {
        let current = RecordedStatus {
            role: self.role,
            term: self.term,
            suspect_mask: self.detector.suspect_mask(),
        };
        if self.recorded_status == Some(current) {
            return;
        }
        self.recorded_status = Some(current);
        let suspects = self.detector.suspects();
        let status = StatusNote {
            role: self.role,
            term: self.term,
            commit: self.commit,
            leader: self.leader,
            suspects,
            leaderless_us: self.leaderless_us.take(),
            config: self.config(ctx),
        };
        out.state(Note::Stands(Box::new(status)));
    }

    /// Persists unsaved changes, then sends a message.
    pub(crate) fn send(
        &mut self,
        cx: StepContext<'_, RaftLock>,
        to: NodeId,
        message: Message,
        out: &mut Effects,
    ) {
        self.save(cx, out);
        let is_response = matches!(
            message,
            Message::Vote { .. } | Message::AppendReply { .. } | Message::Removed(_)
        );
        if cx.ctx.setup.servers.has(to) && !is_response {
            self.metrics.requests_sent += 1;
        }
        out.send(to, message);
    }

    /// Applies committed entries in order (§5.3). A leader also replies to the clients.
    pub(crate) fn apply_committed(&mut self, cx: StepContext<'_, RaftLock>, out: &mut Effects) {
        let applied_before = self.applied;
        let has_no_requests = |leader: &LeaderState| leader.unconfirmed.is_empty();
        if self.applied < self.commit {
            self.save(cx, out);
        } else if self.leader_state.as_deref().is_none_or(has_no_requests) {
            // Most steps are heartbeats, which leave nothing to reply to.
            return;
        }

        while self.applied < self.commit {
            // A committed entry can be missing only if the protocol is broken on purpose.
            let Some(entry) = self.log.entry(self.applied + 1).cloned() else {
                break;
            };
            self.applied += 1;
            let result = self
                .machine
                .apply(&cx.ctx.setup.locks, self.applied, &entry.command);
            if self.role == Role::Leader {
                requests::collect_replies(self, &result);
            }

            let metrics = self.leader_state.as_mut().map(|leader_state| {
                leader_state.take_commit_metrics(self.applied, self.metrics.requests_sent)
            });
            let applied = AppliedEntry {
                index: self.applied,
                entry,
                commit: self.commit,
                effects: result.effects.into(),
                cycles: result.cycles,
                reply: result.reply,
                metrics,
            };
            out.deliver(Note::Applied(Box::new(applied)), None);
        }

        // Renew leases first, because every reply reports the latest renewal.
        let confirmed = read_index::take_confirmed(cx, self);
        let replied_clients = requests::send_replies(cx, self, out);
        read_index::reply_to_confirmed(cx, self, &confirmed, &replied_clients, out);
        if self.applied > applied_before {
            snapshot::take_if_due(cx, self, out);
        }
    }
}
