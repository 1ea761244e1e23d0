//! Sorts records into elections, requests, catch-ups and other episodes, and notes the [`Fact`]s of
//! each. [`wording`] turns those into clauses.
//!
//! To *tell* a fact is to add it to an episode. A record's *owner* is the episode that it is
//! assigned to. The *input* is the boot, message, request or timeout that a process is handling.

mod cluster;
mod elections;
mod requests;
mod wording;

use crate::protocol::locks::committed::CommittedLocks;
use crate::protocol::log::config::servers_in;
use crate::protocol::{
    Command, Config, Ctx, Index, Message, Note, RaftLock, Request, Role, Term, setup,
};
use cluster::ActionEffect;
use elections::{Campaign, Election, Rival, StepDown, Tally};
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, Narrator, Wording,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind, RequestAction};
use requests::{ClientState, Operation};
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use wording::Writer;

type Cx<'a> = CheckContext<'a, RaftLock>;

/// Something to tell about a record. It holds only what the record itself does not say.
#[derive(Clone)]
enum Fact {
    /// A server's election timer is the first to expire in the run, or expires in the same instant.
    FirstTimeout,
    /// A server's election timer expires because a leader's message to it was lost.
    TimeoutAfterLoss,
    Campaign {
        term: Term,
        is_prevote: bool,
    },
    /// A candidate cannot reach a majority.
    NoMajority,
    Win(Term, Tally),
    /// The best campaign of an election that has failed.
    Defeat(Term, Box<Campaign>),
    SplitVote {
        term: Term,
        candidates: u16,
    },
    /// A candidate becomes a follower.
    Withdrawal(Term, Option<Rival>),
    StepDown(StepDown),
    /// A follower stores `new` entries that it lacked, and deletes `dropped` of its own.
    CatchUp {
        new: u32,
        dropped: u32,
    },
    /// The deleted entries include the expiry of this client's lease, which no step has told.
    DroppedExpiry(NodeId),
    Snapshot(Index),
    /// A follower rejects an append, because its entry at `index` is from another term. `count`
    /// includes the rejections that led to this one.
    Conflict {
        index: Index,
        term: Term,
        count: usize,
    },
    /// The leader's next append to that follower follows this entry.
    BackUp(Index),
    /// A follower stores this many entries from a leader without a majority.
    MinorityAppend(u32),
    /// A leader commits this entry of an earlier term, which only a broken protocol allows.
    OldTermCommit(Index),
    ServerRequest,
    ServerReply,
    /// A leader commits this entry, which the operation `noop` has appended.
    NoopCommit(Index),
    /// A configuration is committed.
    Members(Config),
    TimeoutNow,
    Request,
    /// What a client must do before it can send its request.
    Postponed(&'static str),
    /// A client sends a request that it could not send at once.
    SentLate,
    /// A client sends its request to a paused server.
    PausedServer,
    /// A server tells a client that it knows no leader.
    NoLeader,
    /// A request arrives at a leader that cannot reach a majority.
    ReachesMinorityLeader,
    /// A leader gets a request that was sent again after a setback.
    Retry,
    /// A leader needs a retransmission to commit.
    SlowReplication,
    /// A message is lost. One that the user drops has its own step instead.
    Loss,
    /// A command takes effect again, which only a broken protocol allows.
    Duplicate,
    Commit {
        blockers: Vec<NodeId>,
    },
    /// A client is granted a lock while it is paused.
    PausedHolder(NodeId),
    /// A lock is granted to the session that a client had before it crashed.
    OldSession(NodeId),
    /// A client gets its answer after an earlier one was lost, or as it resumes from a pause.
    LateAnswer,
    Read {
        server: NodeId,
    },
    /// `belief` is the record that lists the locks that the client gives up.
    LeaseEnd {
        belief: Option<RecordId>,
    },
    /// A client abandons its request because its session has expired.
    RequestExpired,
}

/// What the records so far say about a server.
#[derive(Clone)]
struct ServerState {
    role: Role,
    term: Term,
    config: Config,
    /// The last election in which it campaigned.
    election: Option<EpisodeId>,
    /// A bit for each leader whose entries it has missed, other than by random loss.
    missed_from: u16,
    /// The last expiry that it has appended as a leader, with the client.
    own_expiry: Option<(Index, NodeId)>,
    /// Whether the network has lost an append or heartbeat for it since the last that arrived.
    has_lost_heartbeat: bool,
    /// The last message that it has got from a leader, if that was a heartbeat.
    last_heartbeat: Option<MessageId>,
    /// The receipts of the appends that it has rejected since it last accepted one, each with the
    /// entry that the append follows. Repetitions are left out.
    rejections: Vec<(RecordId, Index)>,
    /// The catch-up in which a leader searches for the last entry that matches.
    repair: Option<EpisodeId>,
    /// The transfer or change of members that it is working on.
    request: Option<EpisodeId>,
}

#[derive(Clone, Default)]
pub(crate) struct RaftNarrator {
    servers: Vec<ServerState>,
    /// Indexed by process, so the servers' places are unused.
    clients: Vec<ClientState>,
    locks: CommittedLocks,
    elections: EpisodeMap<Election>,
    facts: EpisodeMap<Vec<(RecordId, Fact)>>,
    /// Each receipt of a vote for a current campaign, with the new tally unless it is a duplicate.
    votes: Vec<(RecordId, Option<Tally>)>,
    /// The receipts of entries that are not committed yet, each with its last index.
    uncommitted_appends: Vec<(RecordId, Index)>,
    /// The episodes of the operation `noop`, by the index and the term of their entries.
    noops: BTreeMap<(Index, Term), EpisodeId>,
    /// The latest catch-up. Followers that catch up at the same time share it.
    catch_up: Option<EpisodeId>,
    operations: EpisodeMap<Operation>,
    effects: EpisodeMap<ActionEffect>,
    /// The record of the latest fault, repair or change of the network.
    last_fault: RecordId,
    first_campaign_us: Option<u64>,
    /// The servers whose election timers expire at that time.
    first_to_time_out: BTreeSet<NodeId>,
    /// The latest election that could reach a majority.
    last_election: Option<EpisodeId>,
    /// The latest election that was won.
    last_win: Option<EpisodeId>,
    /// The input of the current step.
    input: RecordId,
    /// If set, the step's remaining records go to this episode instead of the input's.
    effects_owner: Option<EpisodeId>,
}

/// The narrator at one record.
struct Observer<'a, 'b> {
    state: &'a mut RaftNarrator,
    cx: &'a Cx<'b>,
    log: &'a mut EpisodeLog,
    id: RecordId,
    record: &'a Record,
}

fn note_at<'a>(cx: &Cx<'a>, id: RecordId) -> Option<&'a Note> {
    cx.history.note(cx.history.trace.record(id))
}

impl RaftNarrator {
    pub(crate) fn new(ctx: &Ctx) -> RaftNarrator {
        let server = ServerState {
            role: Role::Follower,
            term: 0,
            config: ctx.setup.config,
            election: None,
            missed_from: 0,
            own_expiry: None,
            has_lost_heartbeat: false,
            last_heartbeat: None,
            rejections: Vec::new(),
            repair: None,
            request: None,
        };
        RaftNarrator {
            servers: vec![server; ctx.setup.servers.count()],
            clients: vec![ClientState::default(); ctx.names.len()],
            ..RaftNarrator::default()
        }
    }

    fn server(&self, node: NodeId) -> &ServerState {
        &self.servers[usize::from(node)]
    }

    fn facts(&self, episode: EpisodeId) -> &[(RecordId, Fact)] {
        self.facts.get(episode).map_or(&[], Vec::as_slice)
    }

    fn writer<'a, 'b>(&'a self, cx: &'a Cx<'b>, log: &'a EpisodeLog) -> Writer<'a, 'b> {
        Writer {
            state: self,
            cx,
            log,
        }
    }

    /// The servers that consider themselves leaders.
    fn leaders(&self) -> impl Iterator<Item = NodeId> {
        (0..self.servers.len() as NodeId).filter(|&node| self.server(node).role == Role::Leader)
    }

    /// The leader with the highest term.
    fn leader(&self) -> Option<NodeId> {
        self.leaders().max_by_key(|&node| self.server(node).term)
    }

    /// The voters that can answer a server, including itself.
    fn reachable_voters(&self, log: &EpisodeLog, node: NodeId) -> u16 {
        let faults = log.faults();
        let can_answer = |peer: &NodeId| {
            faults.status(node) == Status::Up && faults.obstacle(*peer, node).is_none()
        };
        servers_in(self.server(node).config.all_voters())
            .filter(can_answer)
            .fold(0, |mask, peer| mask | 1 << peer)
    }

    fn reaches_majority(&self, log: &EpisodeLog, node: NodeId) -> bool {
        self.server(node)
            .config
            .is_quorum(self.reachable_voters(log, node))
    }
}

impl<'b> Observer<'_, 'b> {
    fn at(&self, id: RecordId) -> &'b Record {
        self.cx.history.trace.record(id)
    }

    fn server(&mut self, node: NodeId) -> &mut ServerState {
        &mut self.state.servers[usize::from(node)]
    }

    /// Notes a fact about the current record.
    fn tell(&mut self, episode: EpisodeId, fact: Fact) {
        let entry = self.log.episode_mut(episode);
        entry.is_trivial = false;
        entry.end = self.id;
        match self.state.facts.get_mut(episode) {
            Some(facts) => facts.push((self.id, fact)),
            None => _ = self.state.facts.insert(episode, vec![(self.id, fact)]),
        }
    }

    /// Tells and features only the first of several similar setbacks.
    fn tell_once(&mut self, episode: EpisodeId, fact: Fact) {
        let mut told = self.state.facts(episode).iter();
        if !told.any(|(_, told)| discriminant(told) == discriminant(&fact)) {
            self.tell(episode, fact);
            self.log.feature(self.id);
        }
    }

    fn first_of(&self, episode: EpisodeId) -> RecordId {
        self.log.episode(episode).first
    }

    fn begins_episode(&self, id: RecordId) -> bool {
        self.log
            .owner(id)
            .is_some_and(|episode| self.first_of(episode) == id)
    }

    /// Moves a record to an episode. A record that begins an episode, such as an action, stays.
    fn assign(&mut self, id: RecordId, episode: Option<EpisodeId>) {
        if !self.begins_episode(id) {
            self.log.assign(id, episode);
        }
    }

    /// Begins an episode at the step's input if that is a timeout that begins no other episode.
    /// Otherwise it begins at the current record.
    fn begin_at_input(&mut self, kind: &'static EpisodeKind) -> EpisodeId {
        let input = self.state.input;
        let is_free = !self.begins_episode(input) && self.at(input).kind == RecordKind::Timeout;
        self.log.begin(kind, if is_free { input } else { self.id })
    }

    /// Gives an episode the current record and the rest of the step.
    fn take_effects(&mut self, episode: EpisodeId) {
        self.assign(self.id, Some(episode));
        self.state.effects_owner = Some(episode);
    }

    /// Joins an episode to the latest action or election.
    fn join_latest_cause(&mut self, episode: EpisodeId) {
        self.log.episode_mut(episode).joined_to =
            self.log.current_action().max(self.state.last_election);
    }

    /// For the receipt of a server's reply: the `send` record of the message that it answers.
    fn answered_send(&self, receipt: &Record) -> RecordId {
        // Follow the reply back to its send, to the receipt that caused it, and to that message's
        // send.
        self.at(self
            .at(self.cx.history.trace.message(receipt.message).send)
            .cause)
            .cause
    }

    fn observe(&mut self) {
        use RecordKind::{
            Boot, Deliver, Drop, Persist, Receive, Request, Restart, Send, State, Timeout,
        };
        let record = self.record;
        let history = &self.cx.history;
        match record.kind {
            Boot | Restart | Receive | Request | Timeout => {
                (self.state.input, self.state.effects_owner) = (self.id, None)
            }
            Send | Persist | State | Deliver if self.state.effects_owner.is_some() => {
                self.log.assign(self.id, self.state.effects_owner);
            }
            _ => {}
        }
        if let Some(action) = self
            .log
            .current_action()
            .filter(|&action| self.first_of(action) == self.id)
        {
            self.on_action(action);
        }
        let note = history.note(record);
        if matches!(record.kind, Send | Receive | Drop)
            && record.message_id().is_some()
            && let Some(message) = history.message(record)
        {
            self.on_message(message, note);
        }
        match note {
            Some(Note::Stands(status)) => self.on_status(status),
            Some(Note::Saved(saved)) => self.on_saved(saved),
            Some(Note::Applied(applied)) => self.on_applied(applied),
            Some(Note::Believes(locks)) => self.on_belief(locks),
            Some(Note::Replied(reply)) => self.on_client_reply(reply),
            Some(Note::Served(_)) => self.on_server_reply(),
            _ => {}
        }
        match record.kind {
            Request if self.cx.ctx.setup.servers.has(record.node) => self.on_server_request(),
            Request => self.on_client_request(),
            _ => {}
        }
    }

    fn on_message(&mut self, message: &Message, note: Option<&Note>) {
        use RecordKind::{Drop, Receive, Send};
        let route = self.cx.history.trace.message(self.record.message);
        let from = route.from;
        let to = route.to;
        match (self.record.kind, message) {
            (
                Send,
                &Message::RequestVote {
                    term,
                    pre,
                    transfer,
                    ..
                },
            ) => self.on_campaign(term, pre, transfer),
            (_, Message::RequestVote { .. }) => self.on_vote_request(from, to, route.send, note),
            (
                Receive | Drop,
                &Message::Vote {
                    term, granted, pre, ..
                },
            ) => self.on_vote(from, to, granted.then_some((term, pre))),
            (Send, Message::Vote { .. }) => self.review_campaign(to),
            (Send, Message::AppendReply { .. }) => self.on_append_handled(to),
            (Send, &Message::AppendEntries { prev_index, .. }) => self.on_append_sent(prev_index),
            (Receive, Message::AppendEntries { entries, .. }) => {
                self.server(to).last_heartbeat = entries.is_empty().then_some(self.record.message);
            }
            (Drop, Message::AppendEntries { entries, .. }) => {
                self.on_lost_append(from, to, !entries.is_empty())
            }
            (Receive | Drop, Message::AppendReply { result: Ok(_), .. }) => self.on_replication(),
            (_, Message::TimeoutNow { .. }) => self.on_timeout_now(from),
            (Send, Message::Ask { serial, ask, .. }) => self.on_ask_sent(to, *serial, ask),
            (_, Message::Ask { serial, .. }) => self.on_ask(from, to, *serial),
            (_, Message::Answer { serial, answer, .. }) => {
                self.on_answer(to, *serial, answer, note)
            }
            (_, Message::KeepAlive { .. }) => self.assign(self.id, None),
            _ => {}
        }
    }
}

impl Narrator<RaftLock> for RaftNarrator {
    fn observe(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        Observer {
            state: self,
            cx,
            log,
            id,
            record,
        }
        .observe();
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        self.writer(cx, log).describe(episode)
    }

    fn describe_repetition(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episodes: &[EpisodeId],
    ) -> Option<Wording> {
        self.writer(cx, log).describe_repetition(episodes)
    }

    fn effect_clauses(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        action: EpisodeId,
        has_sequel: bool,
    ) -> Option<Vec<Clause>> {
        let writer = self.writer(cx, log);
        let effect = writer.describe_effect(action, has_sequel);
        let effect = effect.map(|text| Clause::sentence(log.episode(action).first, text));
        let clauses: Vec<Clause> = effect.into_iter().chain(writer.clauses(action)).collect();
        (!clauses.is_empty()).then_some(clauses)
    }

    fn arrival_clauses(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        receive: RecordId,
    ) -> Option<Vec<Clause>> {
        Some(vec![self.writer(cx, log).describe_arrival(receive)?])
    }

    /// The commit of the empty entry with which a leader begins its term (§8).
    fn aside(&self, cx: &Cx<'_>, record: RecordId) -> Option<String> {
        let Some(Note::Applied(applied)) = note_at(cx, record) else {
            return None;
        };
        let node = cx.history.trace.record(record).node;
        let server = self.server(node);
        let is_own = server.role == Role::Leader && server.term == applied.entry.term;
        let is_first = matches!(*applied.entry.command, Command::Noop)
            && !self.noops.contains_key(&(applied.index, server.term));
        (is_own && is_first).then(|| {
            let name = cx.ctx.name(node);
            format!(
                "{name} commits entry {}, the first of its term.",
                applied.index
            )
        })
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        Some(wording::name_message(
            cx.history.messages.at(message as usize),
        ))
    }

    fn request_purpose(&self, cx: &Cx<'_>, request: &RequestAction) -> Option<String> {
        match setup::parse_action(cx.ctx, request)? {
            Request::Client(job, _) => wording::whole_job_purpose(job),
            Request::Metrics => Some("for its metrics".into()),
            other => Some(format!("to {}", wording::server_task(cx, &other)?.1)),
        }
    }

    fn outcome(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        self.writer(cx, log).outcome()
    }
}
