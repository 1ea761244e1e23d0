//! Episodes from causality alone, for programs and for labs without a narrator.
//!
//! An episode is a request, a timer or the start, with the messages that it causes. It continues in
//! a new episode after a fault, when its chain of messages grows long, and when a process's
//! outcomes would otherwise be told out of order.

mod clauses;
mod wording;

use crate::Run;
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap};
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use lightcone_trace::{Action, MessageId, NONE, NodeId, RecordId, RecordKind};
use std::collections::BTreeMap;

static START: EpisodeKind = EpisodeKind::new("start", "starts");
static REQUEST: EpisodeKind = EpisodeKind::new("request", "requests").headline();
/// A timer or a message that leads to an outcome.
static CHANGE: EpisodeKind = EpisodeKind::new("change", "changes").folded_after(6);
/// One that leads only to new messages, or only to repeated ones.
static ROUND: EpisodeKind = EpisodeKind::new("round", "rounds").folded_after(2);
static RETRY: EpisodeKind = EpisodeKind::new("retry", "retries").folded_after(1);

/// An episode with more messages is drawn as a round.
const ARROWS_MAX: u32 = 3;
/// A chain of messages is cut after this many hops for each process, which is enough for an
/// election on a ring.
const LAPS_MAX: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Fact {
    Sent(MessageId),
    SentToPaused(MessageId),
    Lost(RecordId),
    /// A position in the trace's bands.
    State(usize),
    Delivered(RecordId),
    Replied(RecordId),
    Noted(RecordId),
}

#[derive(Clone, Default)]
struct Thread {
    facts: Vec<Fact>,
    sent_count: u32,
    in_flight: u32,
    /// The ends of its first arrows, until they are featured.
    arrivals: Vec<RecordId>,
    has_reply: bool,
    has_loss: bool,
    has_outcome: bool,
    continuation: Option<EpisodeId>,
}

#[derive(Clone, Copy, Default)]
struct MessageInfo {
    /// The length of the chain that leads to it within its episode.
    hops: usize,
    is_routine: bool,
    is_lost: bool,
}

#[derive(Clone, Copy, Default)]
struct ProcessInfo {
    /// The input that it is handling, and the message if that is one.
    input: RecordId,
    trigger: MessageInfo,
    /// The start of the episode with its latest request or outcome.
    last_told: RecordId,
    /// The position of its latest change in the trace's bands.
    band: Option<usize>,
}

#[derive(Clone, Default)]
pub(super) struct CausalNarrator {
    threads: EpisodeMap<Thread>,
    processes: Vec<ProcessInfo>,
    messages: Vec<MessageInfo>,
    /// The latest message of each kind on each link.
    last_sent: BTreeMap<(NodeId, NodeId, &'static str), MessageId>,
    next_band: usize,
    start: Option<EpisodeId>,
    last_fault: RecordId,
    /// The latest fault that an episode has been joined to.
    explained_fault: Option<EpisodeId>,
    last_request: RecordId,
    deliveries: Vec<RecordId>,
    /// Both are in order of time.
    requests: Vec<RecordId>,
    replies: Vec<RecordId>,
}

impl CausalNarrator {
    pub(super) fn observe(&mut self, run: &Run, id: RecordId, log: &mut EpisodeLog) {
        let record = run.trace().record(id);
        self.processes
            .resize(run.names().len(), ProcessInfo::default());
        let is_action = log
            .current_action()
            .is_some_and(|action| log.episode(action).first == id);
        if is_action
            && !matches!(
                run.action_of(id),
                Some(Action::Workload(_) | Action::Request(_))
            )
        {
            self.last_fault = id;
        }
        match record.kind {
            RecordKind::Boot
            | RecordKind::Restart
            | RecordKind::Request
            | RecordKind::Timeout
            | RecordKind::Receive => {
                self.observe_input(run, id, log);
            }
            RecordKind::Send => self.observe_send(run, id, log),
            RecordKind::Drop if record.message != NONE => {
                self.observe_loss(run, id, is_action, log)
            }
            RecordKind::Deliver => {
                self.deliveries.push(id);
                self.add_outcome(run, id, Fact::Delivered(id), log);
            }
            RecordKind::Reply => {
                self.replies.push(id);
                self.add_outcome(run, id, Fact::Replied(id), log);
            }
            // Without bands, a state record's label is all that is known about the state.
            RecordKind::State if self.next_band == 0 && !run.is_program() => {
                self.add_outcome(run, id, Fact::Noted(id), log)
            }
            RecordKind::Local => self.add_outcome(run, id, Fact::Noted(id), log),
            _ => {}
        }
        let bands = &run.trace().bands;
        while self.next_band < bands.len() && bands.at(self.next_band).record <= id {
            let change = bands.at(self.next_band);
            self.processes[usize::from(change.node)].band = Some(self.next_band);
            if !is_action || self.processes[usize::from(change.node)].input == id {
                self.add_outcome(run, id, Fact::State(self.next_band), log);
            }
            self.next_band += 1;
        }
    }

    fn thread(&mut self, episode: EpisodeId) -> &mut Thread {
        if self.threads.get(episode).is_none() {
            self.threads.insert(episode, Thread::default());
        }
        self.threads
            .get_mut(episode)
            .expect("a missing thread was inserted above")
    }

    fn observe_input(&mut self, run: &Run, id: RecordId, log: &mut EpisodeLog) {
        let record = run.trace().record(id);
        let mut trigger = self
            .messages
            .get(record.message as usize)
            .copied()
            .unwrap_or_default();
        match record.kind {
            RecordKind::Boot => {
                let start = *self.start.get_or_insert_with(|| {
                    let start = log.begin(&START, id);
                    log.episode_mut(start).is_trivial = true;
                    start
                });
                log.assign(id, Some(start));
            }
            RecordKind::Request => {
                log.begin(&REQUEST, id);
                log.feature(id);
                self.requests.push(id);
                (
                    self.last_request,
                    self.processes[usize::from(record.node)].last_told,
                ) = (id, id);
            }
            RecordKind::Receive if trigger.is_routine => log.assign(id, None),
            RecordKind::Receive => {
                trigger.hops = self.end_arrow(id, log.owner(id), trigger.hops, log)
            }
            _ => {}
        }
        let process = &mut self.processes[usize::from(record.node)];
        (process.input, process.trigger) = (id, trigger);
    }

    /// Begins an episode, which is trivial until something new happens in it.
    fn begin(
        &mut self,
        first: RecordId,
        previous: Option<EpisodeId>,
        log: &mut EpisodeLog,
    ) -> EpisodeId {
        let episode = log.begin(&RETRY, first);
        log.episode_mut(episode).is_trivial = true;
        log.feature(first);
        if let Some(previous) = previous {
            self.thread(previous).continuation = Some(episode);
        }
        episode
    }

    /// Makes an episode worth telling. The first one after a fault is told in the fault's step.
    fn reveal(&mut self, episode: EpisodeId, kind: &'static EpisodeKind, log: &mut EpisodeLog) {
        let fault = log
            .current_action()
            .filter(|&action| log.episode(action).first == self.last_fault);
        let told = log.episode_mut(episode);
        if *told.kind == RETRY || *told.kind == ROUND && *kind == CHANGE {
            told.kind = kind;
        }
        if std::mem::take(&mut told.is_trivial)
            && told.first > self.last_fault
            && self.explained_fault != fault
        {
            (told.joined_to, self.explained_fault) = (fault, fault);
        }
    }

    /// Puts a message's arrival or loss into the episode that its send has led to. Returns the hops
    /// within that one.
    fn end_arrow(
        &mut self,
        id: RecordId,
        origin: Option<EpisodeId>,
        hops: usize,
        log: &mut EpisodeLog,
    ) -> usize {
        let Some(origin) = origin else { return 0 };
        let mut episode = origin;
        while let Some(next) = self.thread(episode).continuation {
            episode = next;
        }
        let first = log.episode(episode).first;
        let laps = if first < self.last_request {
            LAPS_MAX - 1
        } else {
            LAPS_MAX
        };
        if first < self.last_fault || episode == origin && hops > laps * self.processes.len() {
            episode = self.begin(id, Some(episode), log);
        }
        log.assign(id, Some(episode));
        let thread = self.thread(origin);
        thread.continuation = Some(episode).filter(|latest| *latest != origin);
        thread.in_flight = thread.in_flight.saturating_sub(1);
        if thread.sent_count <= ARROWS_MAX {
            thread.arrivals.push(id);
            // While a message is in flight, the episode may still become a round.
            if thread.in_flight == 0 || episode != origin {
                thread
                    .arrivals
                    .drain(..)
                    .for_each(|arrival| log.feature(arrival));
            }
        }
        if episode == origin { hops } else { 0 }
    }

    fn observe_loss(&mut self, run: &Run, id: RecordId, is_action: bool, log: &mut EpisodeLog) {
        let message = run.trace().record(id).message;
        let Some(info) = self.messages.get_mut(message as usize) else {
            return;
        };
        info.is_lost = true;
        let (is_routine, origin) = (
            info.is_routine,
            log.owner(run.trace().message(message).send),
        );
        if is_action {
            if let Some(thread) = origin
                .filter(|_| !is_routine)
                .and_then(|origin| self.threads.get_mut(origin))
            {
                thread.in_flight = thread.in_flight.saturating_sub(1);
                thread
                    .arrivals
                    .drain(..)
                    .for_each(|arrival| log.feature(arrival));
            }
            return;
        }
        log.assign(id, None);
        self.end_arrow(id, origin.filter(|_| !is_routine), 0, log);
        let Some(episode) = log.owner(id) else { return };
        let thread = self.thread(episode);
        thread.facts.push(Fact::Lost(id));
        let kind = if thread.sent_count == 0 {
            &ROUND
        } else {
            &RETRY
        };
        if !std::mem::replace(&mut thread.has_loss, true) {
            log.feature(id);
        }
        self.reveal(episode, kind, log);
    }

    fn observe_send(&mut self, run: &Run, id: RecordId, log: &mut EpisodeLog) {
        let (record, spec) = (run.trace().record(id), &run.scenario().lab.spec().diagram);
        let ProcessInfo { input, trigger, .. } = self.processes[usize::from(record.node)];
        log.assign(id, None);
        self.messages
            .resize(record.message as usize, MessageInfo::default());
        for message in record.message..record.message + u32::from(record.count) {
            let (kind, to) = (run.message_kind(message), run.trace().message(message).to);
            let is_routine = spec.routine.contains(&kind)
                || trigger.is_routine && spec.routine_replies.contains(&kind);
            self.messages.push(MessageInfo {
                hops: trigger.hops + 1,
                is_routine,
                is_lost: false,
            });
            if is_routine {
                continue;
            }
            let episode = log
                .owner(input)
                .unwrap_or_else(|| self.begin(input, None, log));
            log.assign(id, Some(episode));
            let previous = self.last_sent.insert((record.node, to, kind), message);
            // Labels are costly, so they are compared only while the episode may be a mere
            // repetition.
            if *log.episode(episode).kind == RETRY || log.episode(episode).is_trivial {
                match previous.filter(|&previous| {
                    run.display_message_label(previous) == run.display_message_label(message)
                }) {
                    Some(previous) if self.messages[previous as usize].is_lost => {
                        self.reveal(episode, &RETRY, log)
                    }
                    Some(_) => {}
                    None => self.reveal(episode, &ROUND, log),
                }
            }
            let thread = self.thread(episode);
            thread.facts.push(Fact::Sent(message));
            (thread.sent_count, thread.in_flight) = (thread.sent_count + 1, thread.in_flight + 1);
            if thread.sent_count > ARROWS_MAX {
                log.episode_mut(episode).round = Some(Hue::Blue);
                if !thread.has_outcome {
                    log.decide(episode, id);
                }
            }
            if log.faults().status(to) == Status::Paused {
                thread.facts.push(Fact::SentToPaused(message));
                self.reveal(episode, &RETRY, log);
            }
        }
    }

    /// The episode for an outcome of a process. It never begins before that of the process's
    /// previous outcome.
    fn episode_for_outcome(&mut self, run: &Run, id: RecordId, log: &mut EpisodeLog) -> EpisodeId {
        let node = run.trace().record(id).node;
        let ProcessInfo {
            input, last_told, ..
        } = self.processes[usize::from(node)];
        let previous = log.owner(input);
        let episode = previous
            .filter(|&episode| log.episode(episode).first >= last_told)
            .unwrap_or_else(|| {
                self.processes[usize::from(node)].trigger.hops = 0;
                self.begin(input, previous, log)
            });
        self.processes[usize::from(node)].last_told = log.episode(episode).first;
        log.assign(id, Some(episode));
        episode
    }

    fn add_outcome(&mut self, run: &Run, id: RecordId, fact: Fact, log: &mut EpisodeLog) {
        let (episode, kind) = (
            self.episode_for_outcome(run, id, log),
            run.trace().record(id).kind,
        );
        let thread = self.thread(episode);
        thread.facts.push(fact);
        if let (Fact::State(change), RecordKind::Boot) = (fact, kind) {
            // Initial states are worth telling only if they differ.
            if run.trace().bands.at(change).band != run.trace().bands.at(0).band {
                self.reveal(episode, &START, log);
            }
            return;
        }
        if !thread.has_reply {
            log.decide(episode, id);
        }
        thread.has_outcome = true;
        thread.has_reply |= kind == RecordKind::Reply;
        log.episode_mut(episode).end = id;
        if matches!(kind, RecordKind::Deliver | RecordKind::Reply) {
            log.feature(id);
        }
        log.cite(self.processes[usize::from(run.trace().record(id).node)].input);
        self.reveal(episode, &CHANGE, log);
    }
}
