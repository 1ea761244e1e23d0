//! Hints for the diagram: the paper's names for messages, and bands with each server's role and
//! term.

mod lock_tracks;
mod logs;
mod plumbing;

use super::labels;
use crate::protocol::client::HeldLocks;
use crate::protocol::locks::committed::CommittedLocks;
use crate::protocol::note::LockChange;
use crate::protocol::{
    AppliedEntry, ClientReply, ClientRequest, Command, Ctx, Index, Job, Message, Mode, Note,
    Outcome, RaftLock, Request, Role, Term, setup,
};
use lightcone_base::format::{capitalised, pluralize};
use lightcone_lab_common::lock_band::lock_band;
use lightcone_lab_common::user_text::diagram_name;
use lightcone_protocol::SummaryHint;
use lightcone_protocol::{DiagramHints, HintContext, TrackHint};
use lightcone_trace::causality::step_input;
use lightcone_trace::frame::Band;
use lightcone_trace::hints::{BandHint, Hint, Hue, LaneGroup, MessageHint, RunHints};
use lightcone_trace::{MessageId, NodeId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

type Cx<'a> = HintContext<'a, RaftLock>;

/// A server's campaign for one term.
#[derive(Clone, Copy)]
struct Campaign {
    term: Term,
    is_prevote: bool,
    /// A bit for each server that was asked or is the candidate, and for each that said yes.
    voters: u16,
    votes: u16,
}

/// An `AppendEntries` with entries, which a leader repeats until it is answered.
#[derive(Clone, Copy)]
struct Append {
    content: AppendContent,
    has_arrived: bool,
}

/// Two appends with the same content carry the same entries.
#[derive(Clone, Copy, PartialEq)]
struct AppendContent {
    term: Term,
    prev_index: Index,
    entry_count: usize,
}

/// A lock that a client holds or waits for.
#[derive(Clone, PartialEq)]
struct Claim {
    lock: Rc<str>,
    is_shared: bool,
}

impl Claim {
    fn new(lock: &Rc<str>, mode: Mode) -> Claim {
        Claim {
            lock: Rc::clone(lock),
            is_shared: mode == Mode::Shared,
        }
    }
}

/// The entries that were committed at the same time. They share a callout.
#[derive(Clone, Default)]
struct CommitBatch {
    at_us: u64,
    first_index: Index,
}

fn append_content(message: &Message) -> Option<AppendContent> {
    match message {
        Message::AppendEntries {
            term,
            prev_index,
            entries,
            ..
        } if !entries.is_empty() => Some(AppendContent {
            term: *term,
            prev_index: *prev_index,
            entry_count: entries.len(),
        }),
        _ => None,
    }
}

#[derive(Clone, Default)]
pub(crate) struct Hints {
    campaigns: BTreeMap<NodeId, Campaign>,
    locks: CommittedLocks,
    logs: logs::Logs,
    /// The locks whose committed state the current record changes.
    changed_locks: Vec<Rc<str>>,
    used_locks: BTreeSet<Rc<str>>,
    /// The serial number and the track of each client's last request that reached a server.
    subjects: BTreeMap<NodeId, (u32, Rc<str>)>,
    last_batch: CommitBatch,
    /// The request, by session and serial number, that each client is known to be queued for.
    queued: BTreeMap<NodeId, (u32, u32)>,
    /// The last entries that were sent on each link, by sender and receiver.
    appends: BTreeMap<(NodeId, NodeId), Append>,
    /// The locks that each client believes it holds.
    held: BTreeMap<NodeId, HeldLocks>,
    /// The lock that each client waits for.
    awaited: BTreeMap<NodeId, Claim>,
    /// Those of the current record.
    summary_hints: Vec<SummaryHint>,
}

fn append_hint(message: &Message) -> MessageHint {
    let append = MessageHint::new(Hue::Green);
    let Message::AppendEntries {
        prev_index,
        entries,
        ..
    } = message
    else {
        return append;
    };
    let first = prev_index + 1;
    let indices = match entries.len() as Index {
        0 => {
            return append
                .saying(&["Heartbeat"])
                .faint()
                .hidden_as("heartbeats");
        }
        1 if matches!(*entries[0].command, Command::Noop) => {
            return append.saying(&["AppendEntries", "Append"]);
        }
        1 => match &*entries[0].command {
            Command::Configure(config) if config.old_voters != 0 => "C(old,new)".into(),
            Command::Configure(config) if config.learners == 0 => "C(new)".into(),
            _ => format!("entry {first}"),
        },
        count => format!("entries {first}–{}", prev_index + count),
    };
    append.saying(&[
        &format!("AppendEntries: {indices}"),
        &format!("Append {indices}"),
        "Append",
    ])
}

fn request_hint(request: &ClientRequest) -> MessageHint {
    let plain = MessageHint::new(Hue::Black);
    match request {
        ClientRequest::Register => plain.saying(&["open session"]),
        ClientRequest::Acquire(lock, mode) => {
            let short = format!("acquire {}", diagram_name(lock));
            if *mode == Mode::Shared {
                plain.saying(&[&format!("{short} (shared)")])
            } else {
                plain.saying(&[&short])
            }
        }
        ClientRequest::Release(_) => plain,
        ClientRequest::Locks => plain.saying(&["list locks"]),
    }
}

fn answer_hint(ctx: &Ctx, answer: &ClientReply) -> MessageHint {
    let result = MessageHint::new(Hue::Magenta);
    match answer {
        ClientReply::Outcome(Outcome::Granted(token)) => {
            result.saying(&[&format!("granted, token {token}"), "granted"])
        }
        ClientReply::Outcome(Outcome::Aborted) | ClientReply::Gone(_) => {
            MessageHint::new(Hue::Red).saying(&["aborted"])
        }
        ClientReply::Outcome(Outcome::Expired) => MessageHint::new(Hue::Red).saying(&["expired"]),
        ClientReply::Outcome(Outcome::Registered) => {
            MessageHint::new(Hue::Grey).saying(&["OK"]).faint()
        }
        ClientReply::Outcome(outcome) => {
            result.saying(&[&labels::outcome_name(*outcome).replace('-', " ")])
        }
        ClientReply::Table(table) => match table.machine.resources.len() as u64 {
            0 => result.saying(&["no locks"]),
            count => result.saying(&[&pluralize(count, "lock", "locks")]),
        },
        ClientReply::NotLeader(Some(leader)) => MessageHint::new(Hue::Grey)
            .saying(&[&format!("ask {}", ctx.name(*leader))])
            .faint(),
        ClientReply::NotLeader(None) | ClientReply::NotVoter(_) => {
            MessageHint::new(Hue::Grey).faint()
        }
        ClientReply::Alive => MessageHint::new(Hue::Grey).faint().hidden_as("keep-alives"),
    }
}

fn message_hint(cx: &Cx<'_>, message: &Message) -> MessageHint {
    match message {
        Message::RequestVote { pre: true, .. } => {
            MessageHint::new(Hue::Purple).saying(&["PreVote"])
        }
        Message::RequestVote { .. } => MessageHint::new(Hue::Amber).saying(&["RequestVote"]),
        Message::Vote {
            granted: true,
            pre: true,
            ..
        } => MessageHint::new(Hue::Teal).saying(&["Would vote"]),
        Message::Vote { granted: true, .. } => MessageHint::new(Hue::Blue).saying(&["Vote"]),
        Message::Vote { granted: false, .. } => MessageHint::new(Hue::Red).saying(&["Refused"]),
        Message::AppendEntries {
            prev_index,
            entries,
            ..
        } if entries.is_empty() && follows_rejection(cx) => {
            let probe = format!("Probe at entry {prev_index}");
            append_hint(message).saying(&[&probe, "Probe"])
        }
        Message::AppendEntries { .. } => append_hint(message),
        Message::AppendReply {
            term,
            result: Err(conflict),
            ..
        } if conflict.index == 0 => {
            MessageHint::new(Hue::Red).saying(&[&format!("No: term is {term}")])
        }
        Message::AppendReply { result: Err(_), .. } => {
            MessageHint::new(Hue::Red).saying(&["Rejected"])
        }
        Message::AppendReply { .. } => {
            let ok = MessageHint::new(Hue::Grey).saying(&["OK"]).faint();
            match cx.trigger() {
                Some((_, Message::AppendEntries { entries, .. })) if entries.is_empty() => {
                    ok.hidden_as("heartbeats")
                }
                _ => ok,
            }
        }
        Message::InstallSnapshot { .. } => {
            MessageHint::new(Hue::Teal).saying(&["InstallSnapshot", "Snapshot"])
        }
        Message::TimeoutNow { .. } | Message::Removed(_) => MessageHint::new(Hue::Purple),
        Message::Ask { ask, .. } => request_hint(ask),
        Message::Answer { answer, .. } => answer_hint(cx.ctx, answer),
        Message::KeepAlive { .. } => MessageHint::new(Hue::Grey).faint().hidden_as("keep-alives"),
    }
}

fn follows_rejection(cx: &Cx<'_>) -> bool {
    matches!(
        cx.trigger(),
        Some((_, Message::AppendReply { result: Err(_), .. }))
    )
}

/// Whether the same send already answers this request. A grant does if the client has just polled.
fn repeats_answer(cx: &Cx<'_>, id: MessageId, message: &Message) -> bool {
    let answer_of = |id: MessageId, message: &Message| match *message {
        Message::Answer {
            serial,
            answer: ClientReply::Outcome(outcome),
            ..
        } => Some((cx.history.trace.message(id).to, serial, outcome)),
        _ => None,
    };
    answer_of(id, message).is_some_and(|own| {
        let mut earlier = cx.sent().take_while(|(other, _)| *other < id);
        earlier.any(|(id, message)| answer_of(id, message) == Some(own))
    })
}

fn follows_timeout(cx: &Cx<'_>) -> bool {
    let trace = cx.history.trace;
    step_input(trace, cx.id).is_some_and(|input| trace.record(input).kind == RecordKind::Timeout)
}

/// The lock that the record asks for, if it is an `acquire` request.
fn requested_lock(cx: &Cx<'_>) -> Option<Claim> {
    match setup::parse_action(cx.ctx, cx.request()?)? {
        Request::Client(Job::Acquire(lock, mode), _) => Some(Claim::new(&lock, mode)),
        _ => None,
    }
}

/// Term 0 goes without saying at the start, but not when a server returns to it.
fn server_band(band: Band, is_start: bool) -> BandHint {
    let word = capitalised(band.word);
    let term = band.number.unwrap_or(0);
    let (hue, word) = match band.word {
        "leader" => (Hue::Green, word.as_str()),
        "candidate" => (Hue::Amber, word.as_str()),
        "precandidate" => (Hue::Purple, "Pre-candidate"),
        "follower" if term == 0 && is_start => return BandHint::new(Hue::Grey, &["Follower"]),
        "follower" => {
            return BandHint::new(Hue::Grey, &[&format!("Follower, term {term}"), "Follower"]);
        }
        "learner" => return BandHint::new(Hue::Blue, &["Learner"]),
        _ => return BandHint::new(Hue::Grey, &[&word]),
    };
    BandHint::new(hue, &[&format!("{word}, term {term}"), word])
}

/// The callout for a committed entry. `first_index` is the first one committed at the same time.
fn commit_callout(ctx: &Ctx, applied: &AppliedEntry, first_index: Index) -> String {
    let command = &*applied.entry.command;
    match command {
        Command::Expire { .. } => return labels::command_text(ctx, command),
        Command::Configure(config) => return capitalised(&config.describe(ctx)),
        _ => {}
    }

    if !applied.cycles.is_empty() {
        "Deadlock".into()
    } else if first_index < applied.index {
        format!("Entries {first_index}–{} committed", applied.index)
    } else {
        format!("Entry {} committed", applied.index)
    }
}

impl Hints {
    /// A client waits from its request until the final answer. Returns whether the record changes
    /// what it waits for.
    fn track_wait(&mut self, cx: &Cx<'_>) -> bool {
        let before = self.awaited.remove(&cx.record.node);
        let is_settled = matches!(cx.note(), Some(Note::Believes(locks))
            if matches!(locks.change, LockChange::Granted { .. } | LockChange::Released));
        let has_ended =
            is_settled || matches!(cx.record.kind, RecordKind::Reply | RecordKind::Crash);
        let continued = if has_ended { None } else { before.clone() };

        let sent = cx.sent().find_map(|(_, message)| match message {
            Message::Ask {
                ask: ClientRequest::Acquire(lock, mode),
                ..
            } => Some(Claim::new(lock, *mode)),
            _ => None,
        });
        // A client without a session cannot send its request yet, so the user's request counts too.
        let awaited = sent.or(continued).or_else(|| requested_lock(cx));

        let has_changed = awaited != before;
        if let Some(claim) = awaited {
            self.awaited.insert(cx.record.node, claim);
        }
        has_changed
    }

    /// Updates a client's band if its locks or its wait have changed.
    fn track_locks(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let client = cx.record.node;
        let changes_wait = self.track_wait(cx);
        let held = self.held.entry(client).or_default();
        match cx.note() {
            Some(Note::Believes(locks)) => held.clone_from(&locks.held),
            _ if cx.record.kind == RecordKind::Crash => held.clear(),
            _ if cx.changes_band || changes_wait => {}
            _ => return,
        }

        // Re-entering a lock is no wait, but upgrading it is.
        let is_held = |wanted: &Claim| {
            let lock = held.get(&wanted.lock);
            lock.is_some_and(|lock| wanted.is_shared || lock.mode == Mode::Exclusive)
        };
        let awaited = self.awaited.get(&client).filter(|wanted| !is_held(wanted));
        let band = lock_band(
            (held.iter()).map(|(name, lock)| (&**name, lock.mode == Mode::Shared)),
            awaited.map(|claim| (&*claim.lock, claim.is_shared)),
            diagram_name,
        );
        hints.push(Hint::Band(client, self.false_belief_band(client).or(band)));
    }

    /// The band of a client that has not learnt yet that it has lost a lock.
    fn false_belief_band(&self, client: NodeId) -> Option<BandHint> {
        let lost = self.locks.not_held(client, self.held.get(&client)?);
        let names = Vec::from_iter(lost.into_iter().map(diagram_name));
        let locks = match names.len() {
            0 => return None,
            1 | 2 => names.join(" and "),
            count => format!("{count} locks"),
        };
        Some(BandHint::new(
            Hue::Red,
            &[&format!("Believes it holds {locks}"), "Stale lock"],
        ))
    }

    /// Returns whether the record commits the entry. The first server to apply one is the leader
    /// that committed it.
    fn track_commit(&mut self, cx: &Cx<'_>, applied: &AppliedEntry, hints: &mut Vec<Hint>) -> bool {
        let index_before = self.locks.index();
        let is_first_to_apply = self.locks.apply(&cx.ctx.setup.locks, applied);
        if !is_first_to_apply {
            return false;
        }

        self.changed_locks.extend(
            applied
                .effects
                .iter()
                .map(|effect| Rc::clone(&effect.resource)),
        );
        let mut clients: Vec<NodeId> = applied.effects.iter().map(|effect| effect.client).collect();
        // A broken protocol has replaced committed entries, so any lock may have changed.
        if applied.index <= index_before {
            self.changed_locks.extend(self.used_locks.iter().cloned());
            clients = self.held.keys().copied().collect();
        }
        self.changed_locks.dedup();
        self.used_locks.extend(self.changed_locks.iter().cloned());

        // The entry may have taken a lock from a client that does not know it yet.
        clients.dedup();
        for client in clients {
            if let Some(band) = self.false_belief_band(client) {
                hints.push(Hint::Band(client, Some(band)));
            }
        }
        true
    }

    /// Counts a candidate's votes, for the callout at its election.
    fn track_campaign(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let node = cx.record.node;

        for (id, message) in cx.sent() {
            if let &Message::RequestVote { term, pre, .. } = message {
                let fresh = Campaign {
                    term,
                    is_prevote: pre,
                    voters: 1 << node,
                    votes: 1 << node,
                };
                let campaign = self.campaigns.entry(node).or_insert(fresh);
                if (campaign.term, campaign.is_prevote) != (term, pre) {
                    *campaign = fresh;
                }
                campaign.voters |= 1 << cx.history.trace.message(id).to;
            }
        }

        if let Some(&Message::Vote {
            term, granted, pre, ..
        }) = cx.received()
        {
            let open = self
                .campaigns
                .get_mut(&node)
                .filter(|campaign| campaign.is_prevote == pre);
            match open {
                Some(campaign) if granted && campaign.term == term => {
                    campaign.votes |= 1 << cx.history.trace.message(cx.record.message).from;
                }
                Some(_) => {}
                // The vote arrives after its campaign has ended.
                None => hints.push(Hint::Fade(cx.record.message)),
            }
        }

        // A campaign ends when its server becomes the leader or a follower.
        let Some(Note::Stands(status)) = cx.note() else {
            return;
        };
        if !matches!(status.role, Role::Leader | Role::Follower) {
            return;
        }
        let ended = self.campaigns.remove(&node);
        if let Some(campaign) = ended
            && status.role == Role::Leader
        {
            let votes = campaign.votes.count_ones();
            let voters = campaign.voters.count_ones();
            hints.push(Hint::Callout(format!("{votes} of {voters} votes")));
        }
    }

    /// Whether a message only repeats that a client is waiting for a lock.
    fn is_poll(&self, cx: &Cx<'_>, id: MessageId, message: &Message) -> bool {
        let route = cx.history.trace.message(id);
        let (client, request) = match *message {
            Message::Ask {
                session, serial, ..
            } => (route.from, (session, serial)),
            Message::Answer {
                session,
                serial,
                answer: ClientReply::Outcome(Outcome::Queued),
                ..
            } => (route.to, (session, serial)),
            _ => return false,
        };
        self.queued.get(&client) == Some(&request)
    }

    /// Hides the repetitions of an append, unless one is the first to arrive.
    fn track_retries(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let link = |id: MessageId| {
            let route = cx.history.trace.message(id);
            (route.from, route.to)
        };
        for (id, message) in cx.sent() {
            let Some(content) = append_content(message) else {
                continue;
            };
            let last = self.appends.get(&link(id));
            let is_retry = last.is_some_and(|last| last.content == content && !last.has_arrived);
            if is_retry {
                hints.push(Hint::Message(id, append_hint(message).hidden_as("retries")));
            } else {
                let append = Append {
                    content,
                    has_arrived: false,
                };
                self.appends.insert(link(id), append);
            }
        }

        if let Some(content) = cx.received().and_then(append_content) {
            let last = self.appends.get_mut(&link(cx.record.message));
            let is_repeated = last
                .filter(|last| last.content == content)
                .is_some_and(|last| std::mem::replace(&mut last.has_arrived, true));
            if !is_repeated {
                hints.push(Hint::Reveal(cx.record.message));
            }
        }
    }

    fn describe_note(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        match cx.note() {
            Some(Note::Applied(applied)) if cx.record.kind == RecordKind::Deliver => {
                hints.push(Hint::Bookkeeping(cx.id, "applied entries"));
                let is_news = self.track_commit(cx, applied, hints);
                // What is applied at time 0 was committed before the run.
                if is_news && cx.record.at_us > 0 {
                    if self.last_batch.at_us != cx.record.at_us {
                        self.last_batch = CommitBatch {
                            at_us: cx.record.at_us,
                            first_index: applied.index,
                        };
                    }
                    let text = self.logs.joint_majorities(cx, applied).unwrap_or_else(|| {
                        commit_callout(cx.ctx, applied, self.last_batch.first_index)
                    });
                    hints.push(Hint::Callout(text));
                }
            }
            Some(Note::Stands(status)) if status.role == Role::Candidate && follows_timeout(cx) => {
                // Repeated elections are short, and their bands have no room for the term.
                let is_repeated = status.term > 2;
                let text = if is_repeated {
                    format!("Timeout: term {}", status.term)
                } else {
                    "Timeout".into()
                };
                hints.push(Hint::Callout(text));
            }
            Some(Note::Believes(locks))
                if matches!(locks.change, LockChange::LeaseExpired { .. }) =>
            {
                hints.push(Hint::Callout("Lease expires".into()));
            }
            _ => {}
        }
    }
}

impl DiagramHints<RaftLock> for Hints {
    fn for_run(&self, _ctx: &Ctx) -> RunHints {
        RunHints {
            faint_meaning: "",
            ..RunHints::default()
        }
    }

    fn overview_group(&self, ctx: &Ctx) -> Option<LaneGroup> {
        let members = (0..ctx.setup.servers.count() as NodeId).collect();
        Some(LaneGroup {
            name: "Lock manager",
            plural: "servers",
            members,
        })
    }

    fn summary_hints(&self) -> &[SummaryHint] {
        &self.summary_hints
    }

    fn observe_tracks(&mut self, cx: &Cx<'_>, hints: &mut Vec<TrackHint>) {
        self.add_lock_tracks(cx, hints);
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        self.changed_locks.clear();
        self.summary_hints.clear();
        for (id, message) in cx.sent() {
            let mut hint = message_hint(cx, message);
            if self.is_poll(cx, id, message) || repeats_answer(cx, id, message) {
                hint = hint.faint().hidden_as("repeated requests");
            } else {
                plumbing::mark(cx, id, message, &mut self.summary_hints);
            }
            hints.push(Hint::Message(id, hint));
        }

        if let Some(&Message::Answer {
            session,
            serial,
            answer: ClientReply::Outcome(Outcome::Queued),
            ..
        }) = cx.received()
        {
            self.queued.insert(cx.record.node, (session, serial));
        }

        if !cx.ctx.setup.servers.has(cx.record.node) {
            self.track_locks(cx, hints);
        } else if cx.changes_band {
            let band = cx.band.map(|band| server_band(band, cx.record.at_us == 0));
            hints.push(Hint::Band(cx.record.node, band));
        }
        self.track_campaign(cx, hints);
        self.track_retries(cx, hints);
        hints.extend(self.logs.observe(cx).map(Hint::Callout));
        self.describe_note(cx, hints);
    }
}
