//! The queue's episodes: clients' requests, expired deliveries, and changes of owners and replicas.
//!
//! A *job* is a client's request with its retries and its automatic ack. A *fact* is something that
//! a step says about a job. A *rebalancing* is an episode in which queues or copies move between
//! brokers.

mod facts;
mod rebalancing;
mod requests;
mod summary;
mod wording;

use super::labels::{id_text, quote_body};
use crate::protocol::{Ctx, Id, Message, Note, Queue, Receipt};
use facts::{Client, Job, JobFacts, JobId};
use lightcone_base::format::replace_words;
use lightcone_lab_common::user_text::restore_texts;
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, Narrator, Wording,
};
use lightcone_trace::{Action, MessageId, NodeId, Record, RecordId, RecordKind, RequestAction};
use rebalancing::{BrokerView, Ownership, Rebalancing};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

type Cx<'a> = CheckContext<'a, Queue>;

static PRODUCE: EpisodeKind = EpisodeKind::new("message", "messages")
    .folding_bursts()
    .with_participle("produced");
static CONSUME: EpisodeKind = EpisodeKind::new("poll", "polls").folded_after(2);
static DELIVERY: EpisodeKind = EpisodeKind::new("delivery", "deliveries");
static REDELIVERY: EpisodeKind = EpisodeKind::new("redelivery", "redeliveries").headline();
static ACK: EpisodeKind = EpisodeKind::new("ack", "acks").folded_after(2);
static CONTROL: EpisodeKind =
    EpisodeKind::new("control request", "control requests").folded_after(2);
static STATUS: EpisodeKind = EpisodeKind::new("status report", "status reports");
static EXPIRY: EpisodeKind = EpisodeKind::new("timeout", "timeouts").folded_after(2);
static DELAY: EpisodeKind = EpisodeKind::new("delay", "delays").folded_after(2);
static DEAD_LETTER: EpisodeKind = EpisodeKind::new("dead letter", "dead letters").headline();
static TAKEOVER: EpisodeKind = EpisodeKind::new("takeover", "takeovers").headline();
static HANDOVER: EpisodeKind = EpisodeKind::new("handover", "handovers");
static FAILED_CHANGE: EpisodeKind = EpisodeKind::new("failed ring change", "failed ring changes");
static JOIN: EpisodeKind = EpisodeKind::new("join", "joins").headline();
static LEAVE: EpisodeKind = EpisodeKind::new("departure", "departures").headline();

#[derive(Clone, Default)]
pub(crate) struct QueueNarrator {
    jobs: Vec<Job>,
    /// What is known about each client, indexed by process.
    clients: Vec<Client>,
    /// What is known about each broker, indexed by process.
    brokers: Vec<BrokerView>,
    queues: BTreeMap<Rc<str>, Ownership>,
    /// The brokers whose own membership tables put them on the ring.
    members: Vec<NodeId>,
    /// Deliveries that a broker has recorded but not yet sent.
    unsent: BTreeSet<Receipt>,
    job_facts: EpisodeMap<JobFacts>,
    rebalancings: BTreeMap<EpisodeId, Rebalancing>,
    /// The sentence about each fault or repair. It depends on the state of all messages at that
    /// moment, so it is written when the fault is observed.
    effects: BTreeMap<EpisodeId, Option<String>>,
    /// The arrivals of answers for which the client was no longer waiting.
    stale_answers: BTreeSet<RecordId>,
    /// The record of the latest fault, repair or similar action.
    last_fault: RecordId,
}

/// The record being observed.
struct Event<'a> {
    cx: &'a Cx<'a>,
    id: RecordId,
    record: &'a Record,
    log: &'a mut EpisodeLog,
}

impl Event<'_> {
    /// Whether the record is the first one of an action's episode, such as a crash.
    fn is_action(&self, id: RecordId) -> bool {
        let episode = self.log.owner(id).map(|episode| self.log.episode(episode));
        episode.is_some_and(|episode| episode.first == id && *episode.kind == EpisodeKind::ACTION)
    }

    /// Moves the record into an episode, together with the timeout that caused it.
    fn assign(&mut self, episode: EpisodeId) {
        self.log.assign(self.id, Some(episode));
        if let Some(timeout) = self.unassigned_timeout() {
            self.log.assign(timeout, Some(episode));
        }
    }

    /// The timeout that caused the record, unless that timeout already belongs to an episode.
    fn unassigned_timeout(&self) -> Option<RecordId> {
        let cause = self.record.cause;
        let is_unassigned_timeout = cause < self.id
            && self.log.owner(cause).is_none()
            && self.cx.history.trace.record(cause).kind == RecordKind::Timeout;
        is_unassigned_timeout.then_some(cause)
    }

    /// A clause whose subject is the record's process.
    fn clause(&self, verb: &'static str, rest: impl Into<String>) -> Clause {
        Clause::new(self.id, self.cx.ctx.name(self.record.node), verb, rest)
    }
}

impl QueueNarrator {
    pub(crate) fn new(ctx: &Ctx) -> QueueNarrator {
        let processes = ctx.processes();
        let ring = ctx.setup.initial_ring();
        let clients = vec![Client::default(); processes];
        let brokers = vec![BrokerView::default(); processes];
        let with_owner = |queue: Rc<str>| {
            let owner = ring.owner(ring.position(&queue))?;
            Some((queue, Ownership::new(owner)))
        };
        let queues = ctx.setup.given_queues().filter_map(with_owner).collect();
        let members = (0..ctx.setup.initial_members as NodeId).collect();
        QueueNarrator {
            clients,
            brokers,
            queues,
            members,
            ..QueueNarrator::default()
        }
    }

    fn job_of_request(&self, client: NodeId, number: u32) -> Option<JobId> {
        *self.clients[usize::from(client)]
            .jobs_by_number
            .get(number as usize)?
    }

    fn producing_job(&self, id: Id) -> Option<JobId> {
        self.job_of_request(id.producer, id.n)
    }

    /// Replaces each id such as `p1-1` with the body of that message.
    fn with_bodies(&self, cx: &Cx<'_>, text: &str) -> String {
        let body_of = |word: &str, n| {
            let producers = (0..)
                .zip(&cx.ctx.roles)
                .filter(|(_, role)| **role == "producer");
            let mut ids = producers.map(|(producer, _)| Id { producer, n });
            let job = self.producing_job(ids.find(|&id| id_text(cx.ctx, id) == word)?)?;
            (self.operation(cx, job).0 == "produce").then(|| quote_body(&self.body(cx, job)))
        };
        let bodies = wording::ids_in(text).filter_map(|(word, n)| Some((word, body_of(word, n)?)));
        replace_words(text, &Vec::from_iter(bodies))
    }

    fn observe_action(&mut self, event: &mut Event<'_>) {
        let record = event.record;
        let Some(episode) = event.log.owner(event.id) else {
            return;
        };
        if matches!(record.kind, RecordKind::Refused | RecordKind::Violation)
            || matches!(
                event.cx.history.action(record),
                Some(Action::Workload(_) | Action::Request(_))
            )
        {
            return;
        }
        self.last_fault = event.id;
        self.effects.insert(episode, self.effect_of(event));
        if record.kind == RecordKind::Crash {
            self.forget_jobs(record.node, event.id);
            self.forget_broker(record.node);
        }
    }
}

impl Narrator<Queue> for QueueNarrator {
    fn observe(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        let event = &mut Event {
            cx,
            id,
            record,
            log,
        };
        if event.is_action(id) {
            return self.observe_action(event);
        }
        match record.kind {
            RecordKind::Timeout => {}
            RecordKind::Request => self.observe_request(event),
            RecordKind::Send => self.observe_send(event),
            // The arrival or loss of a heartbeat belongs to no episode.
            _ if matches!(cx.history.message(record), Some(Message::Heartbeat { .. })) => {
                event.log.assign(id, None)
            }
            RecordKind::Receive => self.observe_receive(event),
            RecordKind::Drop => self.observe_loss(event),
            _ => match cx.history.note(record) {
                Some(Note::Saved(saved)) => {
                    for item in saved.items.iter() {
                        self.observe_write(event, item);
                    }
                }
                Some(Note::Moved(transition)) => self.observe_transition(event, transition),
                Some(note) if usize::from(record.node) < cx.ctx.setup.brokers.count() => {
                    self.observe_broker(event, note)
                }
                Some(note) => self.observe_client(event, note),
                None => {}
            },
        }
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        match (self.job_facts.get(episode), self.rebalancings.get(&episode)) {
            (Some(facts), _) => self.describe_job(cx, log.episode(episode), facts),
            (_, Some(rebalancing)) => rebalancing.describe(cx, log.episode(episode)),
            _ => wording::describe_status(cx, log.episode(episode).end),
        }
    }

    fn describe_repetition(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episodes: &[EpisodeId],
    ) -> Option<Wording> {
        self.summarise(cx, log, episodes)
    }

    fn describe_effect(
        &self,
        _cx: &Cx<'_>,
        _log: &EpisodeLog,
        action: EpisodeId,
        _has_sequel: bool,
    ) -> Option<String> {
        self.effects.get(&action)?.clone()
    }

    fn arrival_clauses(&self, cx: &Cx<'_>, _log: &EpisodeLog, id: RecordId) -> Option<Vec<Clause>> {
        Some(Vec::from_iter(self.describe_arrival(cx, id)))
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        Some(self.transmission(cx, message))
    }

    fn reword_violation(&self, cx: &Cx<'_>, explanation: &str) -> Option<String> {
        let producers = (0..self.jobs.len()).filter(|&job| self.operation(cx, job).0 == "produce");
        let bodies = producers.map(|job| self.body(cx, job));
        let texts = bodies.map(|body| (quote_body(&body), wording::quote_whole(&body)));
        let text = self.with_bodies(cx, &restore_texts(explanation, texts));
        Some(wording::with_receipt_numbers(cx.ctx, &text))
    }

    fn request_purpose(&self, cx: &Cx<'_>, request: &RequestAction) -> Option<String> {
        wording::request_purpose(cx, request)
    }

    fn outcome(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        self.describe_outcome(cx, log)
    }
}
