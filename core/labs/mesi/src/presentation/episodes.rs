//! Finds an episode for each access.

mod wording;

use crate::protocol::note::{ChangeCause, LineChange, ServedAccess};
use crate::protocol::{Mesi, Message, Note, setup};
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, Narrator, Wording,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind, RequestAction};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

type Cx<'a> = CheckContext<'a, Mesi>;

static ACCESS: EpisodeKind = EpisodeKind::new("access", "accesses");
static RESCUE: EpisodeKind = EpisodeKind::new("rescue", "rescues");
static REPORT: EpisodeKind = EpisodeKind::new("report", "reports");

const HAS_PROGRESS: &str = "every access and rescue has its progress";

/// What is said about a record. The details are in its note or its message.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fact {
    Started,
    Queued,
    Issued,
    /// The request arrives while this process has the bus.
    Behind(NodeId),
    Noted,
    /// A message to or from this cache is lost.
    Lost(NodeId),
    Resent(NodeId),
    SentToPaused(NodeId),
    /// What a cache does in response to a snoop, if the protocol is broken on purpose.
    KeptCopy(NodeId),
    WithheldData(NodeId),
    /// A write that hits has invalidated the copy of a cache that had used the same word, or only
    /// others.
    InvalidatedUser(NodeId),
    InvalidatedNeighbour(NodeId),
}

/// A read or a write, or the bus's rescue of a line whose owner has crashed.
#[derive(Clone, Default)]
struct Progress {
    facts: Vec<(RecordId, Fact)>,
    /// The serial number of its latest request that has reached the bus.
    arrived_serial: u32,
    /// The latest response of each cache to its snoops.
    responses: BTreeMap<NodeId, RecordId>,
    /// The caches whose copies it has invalidated, with the words that they had used.
    invalidated: Vec<(NodeId, BTreeSet<Rc<str>>)>,
}

/// What a cache loses in a crash.
#[derive(Clone, Default)]
struct CrashLosses {
    changes: Vec<RecordId>,
    access_count: usize,
}

#[derive(Clone, Default)]
struct CacheView {
    /// The unanswered accesses, oldest first.
    pending: VecDeque<EpisodeId>,
    /// The access that sent the latest request to the bus.
    requester: Option<EpisodeId>,
    hit_count: usize,
    miss_count: usize,
}

#[derive(Clone, Default)]
pub(crate) struct Episodes {
    progress: EpisodeMap<Progress>,
    crashes: BTreeMap<EpisodeId, CrashLosses>,
    /// The answers to `status` and `metrics`.
    reports: BTreeMap<EpisodeId, Wording>,
    caches: Vec<CacheView>,
    /// The access whose transaction has the bus, and its process.
    on_bus: Option<(EpisodeId, NodeId)>,
    /// Whether the latest message of that transaction was a grant or a snoop.
    bus_sent_grant: Option<bool>,
    /// The record of the latest fault or repair.
    last_fault: RecordId,
    /// The valid copies.
    copies: BTreeMap<(Rc<str>, NodeId), LineState>,
    /// The words of each copy that its cache has read or written since it got the copy.
    used_words: BTreeMap<(Rc<str>, NodeId), BTreeSet<Rc<str>>>,
}

fn is_snooped(change: &LineChange) -> bool {
    use CacheEvent::{BusRd, BusRdX, BusUpd, BusUpgr, BusWr};
    matches!(
        change.cause,
        ChangeCause::Event(BusRd | BusRdX | BusUpgr | BusWr | BusUpd)
    )
}

impl Episodes {
    pub(crate) fn new(caches: usize) -> Episodes {
        Episodes {
            caches: vec![CacheView::default(); caches],
            ..Episodes::default()
        }
    }

    fn on_request(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        if let Some(report) = self.describe_report(cx, id) {
            self.reports.insert(log.begin(&REPORT, id), report);
            return log.feature(id);
        }
        let episode = log.begin(&ACCESS, id);
        let pending = &mut self.caches[usize::from(record.node)].pending;
        let fact = if pending.is_empty() {
            Fact::Started
        } else {
            Fact::Queued
        };
        pending.push_back(episode);
        self.progress.insert(episode, Progress::default());
        self.tell(episode, id, fact, log);
    }

    /// Adds a fact to an episode, unless it is a repeat. Retries may continue for ever, so their
    /// facts are added again only after a fault or a repair.
    fn tell(&mut self, episode: EpisodeId, id: RecordId, fact: Fact, log: &mut EpisodeLog) {
        let facts = &mut self.progress.get_mut(episode).expect(HAS_PROGRESS).facts;
        let limit = match fact {
            Fact::Issued | Fact::Noted => usize::MAX,
            // The second loss shows that a retry has failed too.
            Fact::Lost(_) => 2,
            _ => 1,
        };
        let earlier = facts
            .iter()
            .filter(|(record, told)| *record > self.last_fault && *told == fact);
        if earlier.count() < limit {
            facts.push((id, fact));
            log.episode_mut(episode).end = id;
            match fact {
                Fact::Lost(_) => log.feature(id),
                _ => log.cite(id),
            }
        }
    }

    /// Tracks which caches have valid copies, and which access has the bus.
    fn apply_note(
        &mut self,
        id: RecordId,
        record: &Record,
        note: Option<&Note>,
        log: &mut EpisodeLog,
    ) {
        match note {
            Some(Note::Changed(change)) => {
                let copy = (Rc::clone(&change.line.name), record.node);
                if change.from == LineState::I {
                    self.used_words.remove(&copy);
                }
                match change.to {
                    LineState::I => self.copies.remove(&copy),
                    state => self.copies.insert(copy, state),
                };
                if change.cause == ChangeCause::Crash
                    && let Some(crash) = self.crashes.values_mut().next_back()
                {
                    crash.changes.push(id);
                    log.feature(id);
                }
            }
            Some(Note::Bus(bus)) if bus.started.is_some() || bus.ended.is_some() => {
                self.bus_sent_grant = None;
                self.on_bus = bus.started.as_ref().and_then(|start| {
                    let episode = match self.caches.get(usize::from(start.requester)) {
                        Some(cache) => cache.requester?,
                        None => self.begin_rescue(id, log),
                    };
                    Some((episode, start.requester))
                });
            }
            _ => {}
        }
    }

    fn begin_rescue(&mut self, id: RecordId, log: &mut EpisodeLog) -> EpisodeId {
        let episode = log.begin(&RESCUE, id);
        log.episode_mut(episode).joined_to = self.crashes.keys().next_back().copied();
        self.progress.insert(episode, Progress::default());
        self.tell(episode, id, Fact::Noted, log);
        episode
    }

    /// The access that a record serves. One step may finish an access and start the next, so its
    /// cause may serve another.
    fn access_of(
        &self,
        cx: &Cx<'_>,
        record: &Record,
        note: Option<&Note>,
        log: &EpisodeLog,
    ) -> Option<EpisodeId> {
        let cache = self.caches.get(usize::from(record.node));
        let serves_current = match (record.kind, note) {
            (RecordKind::Timeout, _) | (_, Some(Note::Served(_) | Note::Committed(_))) => true,
            (RecordKind::Send, _) => {
                cache.is_none() || matches!(cx.history.message(record)?, Message::Request { .. })
            }
            (_, Some(Note::Changed(change))) => !is_snooped(change),
            _ => false,
        };
        if serves_current {
            let on_bus = self.on_bus.map(|(episode, _)| episode);
            return cache.map_or(on_bus, |cache| cache.pending.front().copied());
        }
        log.owner(record.cause)
            .filter(|&episode| self.progress.get(episode).is_some())
    }

    fn on_send(&mut self, cx: &Cx<'_>, id: RecordId, episode: EpisodeId, log: &mut EpisodeLog) {
        let trace = cx.history.trace;
        let broken = cx.ctx.setup.broken;
        let record = trace.record(id);
        let is_retry = match cx.history.message(record) {
            Some(Message::Request { serial, .. }) => {
                self.caches[usize::from(record.node)].requester = Some(episode);
                let is_retry = trace.record(record.cause).kind == RecordKind::Timeout;
                if !is_retry {
                    self.tell(episode, id, Fact::Issued, log);
                }
                // Do not report the retry of a request that is already queued at the bus.
                is_retry
                    && *serial
                        > self
                            .progress
                            .get(episode)
                            .expect(HAS_PROGRESS)
                            .arrived_serial
            }
            // The bus is retrying if it sends the same kind of message twice in a transaction.
            Some(
                sent @ (Message::Grant { .. } | Message::Snoop { .. } | Message::Update { .. }),
            ) => {
                let is_grant = matches!(sent, Message::Grant { .. });
                let was_grant = self.bus_sent_grant.replace(is_grant);
                was_grant == Some(is_grant)
            }
            Some(Message::Answer { answer, .. }) => {
                let snooped = match cx.history.message(trace.record(record.cause)) {
                    Some(Message::Snoop { transaction, .. }) => Some(*transaction),
                    _ => None,
                };
                let is_read = matches!(snooped, Some(Transaction::BusRd | Transaction::Rescue));
                // Only a stale upgrade can reach a cache that has the only copy.
                let is_stale_upgrade = broken.stale_upgrade
                    && snooped == Some(Transaction::BusUpgr)
                    && matches!(answer.previous_state, LineState::M | LineState::E);
                if is_stale_upgrade
                    || (broken.no_invalidate && !is_read && answer.previous_state.is_valid())
                {
                    self.tell(episode, id, Fact::KeptCopy(record.node), log);
                }
                if broken.no_flush && answer.previous_state.is_dirty() {
                    self.tell(episode, id, Fact::WithheldData(record.node), log);
                }
                false
            }
            _ => false,
        };

        let mut receivers = record.sent_messages().map(|id| trace.message(id).to);
        if let Some(paused) = receivers.find(|&to| log.faults().status(to) == Status::Paused) {
            self.tell(episode, id, Fact::SentToPaused(paused), log);
        } else if is_retry {
            self.tell(episode, id, Fact::Resent(record.node), log);
        }
    }

    /// Reports whether a write hit caused true or false sharing, judging by the words that the
    /// invalidated caches had used. Only a miss has its kind of sharing in its note.
    fn classify_sharing(
        &mut self,
        episode: EpisodeId,
        id: RecordId,
        cache: NodeId,
        served: &ServedAccess,
        log: &mut EpisodeLog,
    ) {
        let copy = (Rc::clone(&served.line.name), cache);
        self.used_words
            .entry(copy)
            .or_default()
            .insert(Rc::clone(&served.key));

        let invalidated = &self.progress.get(episode).expect(HAS_PROGRESS).invalidated;
        let user = invalidated
            .iter()
            .find(|(_, words)| words.contains(&served.key));
        let fact = match (user, invalidated.first()) {
            _ if !served.hit => return,
            (Some((user, _)), _) => Fact::InvalidatedUser(*user),
            (None, Some((neighbour, _))) => Fact::InvalidatedNeighbour(*neighbour),
            (None, None) => return,
        };
        self.tell(episode, id, fact, log);
    }

    fn on_progress(&mut self, cx: &Cx<'_>, id: RecordId, episode: EpisodeId, log: &mut EpisodeLog) {
        let history = &cx.history;
        let record = cx.history.trace.record(id);
        let progress = self.progress.get_mut(episode).expect(HAS_PROGRESS);
        let is_pending =
            |cache: NodeId| self.caches[usize::from(cache)].pending.front() == Some(&episode);
        match (record.kind, history.note(record), history.message(record)) {
            (RecordKind::Send, ..) => self.on_send(cx, id, episode, log),
            (RecordKind::Receive, _, Some(Message::Request { serial, .. }))
                if *serial > progress.arrived_serial =>
            {
                progress.arrived_serial = *serial;
                log.feature(id);
                let cache = history.trace.message(record.message).from;
                if let Some((_, other)) = self.on_bus
                    && other != cache
                    && is_pending(cache)
                {
                    self.tell(episode, id, Fact::Behind(other), log);
                }
            }
            (RecordKind::Receive, _, Some(Message::Grant { .. })) if is_pending(record.node) => {
                log.feature(id)
            }
            (RecordKind::Receive, _, Some(Message::Answer { .. })) => {
                let cache = history.trace.message(record.message).from;
                progress.responses.insert(cache, id);
            }
            (RecordKind::Drop, _, Some(_)) => {
                let message = history.trace.message(record.message);
                // The lower id is the cache's, because the bus comes after all caches.
                self.tell(episode, id, Fact::Lost(message.from.min(message.to)), log);
            }
            (_, Some(Note::Changed(change)), _) => {
                let copy = (Rc::clone(&change.line.name), record.node);
                if is_snooped(change) && change.to == LineState::I {
                    let words = self.used_words.remove(&copy).unwrap_or_default();
                    progress.invalidated.push((record.node, words));
                }
                self.tell(episode, id, Fact::Noted, log);
                log.decide(episode, id);
                if is_snooped(change) {
                    log.feature(record.cause);
                }
            }
            (_, Some(Note::Committed(commit)), _) => {
                // The supplier's response shows where the data come from.
                let supply = commit
                    .supplier
                    .and_then(|cache| progress.responses.get(&cache));
                if let Some(&supply) = supply {
                    log.cite(supply);
                }
                self.tell(episode, id, Fact::Noted, log);
                log.decide(episode, id);
            }
            (_, Some(Note::Served(served)), _) => {
                let cache = &mut self.caches[usize::from(record.node)];
                cache.pending.pop_front();
                cache.hit_count += usize::from(served.hit);
                cache.miss_count += usize::from(!served.hit);
                if progress.facts.iter().all(|(_, fact)| *fact != Fact::Issued) {
                    // The access is served without the bus, so report only its result.
                    progress.facts.retain(|(_, fact)| *fact != Fact::Started);
                    log.feature(id);
                }
                self.tell(episode, id, Fact::Noted, log);
                if cx.ctx.setup.by_address() {
                    self.classify_sharing(episode, id, record.node, served, log);
                }
                log.decide(episode, id);
            }
            _ => {}
        }
    }
}

impl Narrator<Mesi> for Episodes {
    fn observe(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        if record.kind == RecordKind::Request {
            return self.on_request(cx, id, record, log);
        }
        let action = log
            .owner(id)
            .filter(|&episode| log.episode(episode).first == id);
        let note = cx.history.note(record);
        self.apply_note(id, record, note, log);
        if let Some(action) = action {
            if !matches!(record.kind, RecordKind::Act | RecordKind::Refused) {
                self.last_fault = id;
            }
            if record.kind == RecordKind::Crash
                && let Some(cache) = self.caches.get_mut(usize::from(record.node))
            {
                self.crashes.entry(action).or_default().access_count = cache.pending.len();
                cache.pending.clear();
            }
        } else if let Some(episode) = self.access_of(cx, record, note, log) {
            log.assign(id, Some(episode));
            self.on_progress(cx, id, episode, log);
        }
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        match self.progress.get(episode) {
            Some(progress) => wording::describe_access(cx, log.episode(episode).first, progress),
            None => self.reports[&episode].clone(),
        }
    }

    fn describe_repetition(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episodes: &[EpisodeId],
    ) -> Option<Wording> {
        let parts = episodes.iter().filter_map(|&id| self.progress.get(id));
        (*log.episode(episodes[0]).kind == ACCESS)
            .then(|| wording::describe_accesses(cx, &parts.collect::<Vec<_>>()))
    }

    fn effect_clauses(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        action: EpisodeId,
        _has_sequel: bool,
    ) -> Option<Vec<Clause>> {
        let id = log.episode(action).first;
        Some(match self.crashes.get(&action) {
            Some(losses) => wording::describe_crash(cx, id, losses),
            None => vec![Clause::sentence(id, wording::describe_effect(cx, id)?)],
        })
    }

    fn arrival_clauses(&self, cx: &Cx<'_>, _log: &EpisodeLog, id: RecordId) -> Option<Vec<Clause>> {
        Some(Vec::from_iter(wording::describe_arrival(cx, id)))
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        Some(wording::name_message(cx, message))
    }

    fn request_purpose(&self, cx: &Cx<'_>, request: &RequestAction) -> Option<String> {
        Some(match request.operation.name {
            "status" => "to list its lines".into(),
            "metrics" => "for its counters".into(),
            _ => wording::purpose(&*setup::requested_access(cx.ctx, request)?),
        })
    }

    fn outcome(&self, cx: &Cx<'_>, _log: &EpisodeLog) -> String {
        self.describe_outcome(cx)
    }
}
