//! Finds an episode for each access.
//!
//! Steps are read in order, so whatever an access does after a later fault or repair is a further
//! episode: a sequel. So is the rest of an access that a later one to the same line has overtaken.

mod wording;

use crate::protocol::note::{ChangeCause, LineChange};
use crate::protocol::{Mesi, Message, Note};
use lightcone_coherence::{CacheEvent, LineState};
use lightcone_protocol::CheckContext;
use lightcone_protocol::episodes::{
    EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, Narrator, Wording,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, MessageId, NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

type Cx<'a> = CheckContext<'a, Mesi>;
/// A position in [`Episodes::accesses`].
type AccessId = usize;

static ACCESS: EpisodeKind = EpisodeKind::new("access", "accesses");
static CRASH: EpisodeKind = EpisodeKind::new("emptied cache", "emptied caches");
static SEQUEL: EpisodeKind = EpisodeKind::new("delayed access", "delayed accesses");

/// A read or a write, or the bus's rescue of a line whose owner has crashed.
#[derive(Clone)]
struct AccessState {
    /// The request, or the start of the rescue.
    first: RecordId,
    /// Its latest episode. `None` if its next record begins a sequel.
    episode: Option<EpisodeId>,
    /// Whether a processor still waits for it.
    is_pending: bool,
    /// The serial number of its latest request that has reached the bus.
    arrived_serial: u32,
}

/// What an access does in one episode.
#[derive(Clone, Default)]
struct Progress {
    access: AccessId,
    /// Whether the processor was waiting when the episode began.
    was_pending: bool,
    /// Whether the cache has not turned to it yet.
    is_queued: bool,
    /// Changes of state and commits.
    changes: Vec<RecordId>,
    reply: Option<RecordId>,
    /// The process whose transaction had the bus when the request arrived.
    behind: Option<NodeId>,
    /// A paused process that was sent a message.
    paused: Option<NodeId>,
    first_loss: Option<RecordId>,
    loss_count: usize,
    first_retry: Option<RecordId>,
}

/// What a cache loses in a crash.
#[derive(Clone, Default)]
struct CrashLosses {
    changes: Vec<RecordId>,
    access_count: usize,
}

#[derive(Clone, Default)]
struct CacheQueue {
    /// The unanswered accesses, oldest first.
    pending: VecDeque<AccessId>,
    /// The access that sent the latest request to the bus.
    requester: Option<AccessId>,
}

#[derive(Clone, Default)]
pub(crate) struct Episodes {
    accesses: Vec<AccessState>,
    progress: EpisodeMap<Progress>,
    crashes: BTreeMap<EpisodeId, CrashLosses>,
    caches: Vec<CacheQueue>,
    /// The access whose transaction has the bus.
    on_bus: Option<AccessId>,
    /// Whether the latest message of that transaction was a grant or a snoop.
    bus_sent_grant: Option<bool>,
    /// The episode of the latest fault or repair.
    last_fault: EpisodeId,
    /// The valid copies.
    copies: BTreeMap<(Rc<str>, NodeId), LineState>,
    /// Where the step of the latest completed access to each line begins.
    last_served: BTreeMap<Rc<str>, RecordId>,
    /// Whether a load has started. Its accesses are only counted, so their order does not matter.
    has_load: bool,
    hit_count: usize,
    miss_count: usize,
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
            caches: vec![CacheQueue::default(); caches],
            ..Episodes::default()
        }
    }

    fn on_request(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        if cx
            .history
            .request(record)
            .is_none_or(|request| matches!(request.operation.name, "status" | "metrics"))
        {
            return;
        }
        let (access, episode) = (self.accesses.len(), log.begin(&ACCESS, id));
        let pending = &mut self.caches[usize::from(record.node)].pending;
        let is_queued = !pending.is_empty();
        pending.push_back(access);
        self.accesses.push(AccessState {
            first: id,
            episode: Some(episode),
            is_pending: true,
            arrived_serial: 0,
        });
        self.progress.insert(
            episode,
            Progress {
                access,
                was_pending: true,
                is_queued,
                ..Progress::default()
            },
        );
    }

    fn on_action(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        action: EpisodeId,
        log: &mut EpisodeLog,
    ) {
        self.has_load |= matches!(cx.history.action(record), Some(Action::Workload(_)));
        if !matches!(
            cx.history.action(record),
            Some(Action::Request(_) | Action::Workload(_))
        ) {
            self.last_fault = action;
        }
        if record.kind == RecordKind::Crash
            && let Some(cache) = self.caches.get_mut(usize::from(record.node))
        {
            self.crashes
                .entry(log.begin(&CRASH, id))
                .or_default()
                .access_count = cache.pending.len();
            log.assign(id, Some(action));
            cache
                .pending
                .drain(..)
                .for_each(|access| self.accesses[access].is_pending = false);
        }
    }

    /// Follows the copies and the bus.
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
                    match self.caches.get(usize::from(start.requester)) {
                        Some(cache) => cache.requester,
                        // A rescue follows a crash, so its next record begins a sequel.
                        None => {
                            self.accesses.push(AccessState {
                                first: id,
                                episode: None,
                                is_pending: false,
                                arrived_serial: 0,
                            });
                            Some(self.accesses.len() - 1)
                        }
                    }
                });
                if let (Some(access), Some(start)) = (self.on_bus, &bus.started) {
                    let last_served = self.last_served.get(&start.line.name).copied();
                    self.accesses[access]
                        .episode
                        .take_if(|episode| Some(log.episode(*episode).first) < last_served);
                }
            }
            _ => {}
        }
    }

    /// The access that a record serves. One step may finish an access and start the next, so its
    /// cause may serve another.
    fn access_of(
        &self,
        cx: &Cx<'_>,
        record: &Record,
        note: Option<&Note>,
        log: &EpisodeLog,
    ) -> Option<AccessId> {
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
            return cache.map_or(self.on_bus, |cache| cache.pending.front().copied());
        }
        Some(self.progress.get(log.owner(record.cause)?)?.access)
    }

    /// Puts a record into the latest episode of its access, or into a new sequel.
    fn extend(&mut self, access: AccessId, id: RecordId, log: &mut EpisodeLog) -> EpisodeId {
        let state = &mut self.accesses[access];
        let episode = state
            .episode
            .filter(|&episode| episode >= self.last_fault)
            .unwrap_or_else(|| {
                let sequel = log.begin(&SEQUEL, id);
                log.join(sequel, self.last_fault);
                log.episode_mut(sequel).is_trivial = true;
                self.progress.insert(
                    sequel,
                    Progress {
                        access,
                        was_pending: state.is_pending,
                        ..Progress::default()
                    },
                );
                sequel
            });
        state.episode = Some(episode);
        log.assign(id, state.episode);
        episode
    }

    fn on_send(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        episode: EpisodeId,
        log: &EpisodeLog,
    ) {
        let Some(progress) = self.progress.get_mut(episode) else {
            return;
        };
        let is_retry = match cx.history.message(record) {
            Some(Message::Request { .. }) => {
                self.caches[usize::from(record.node)].requester = Some(progress.access);
                cx.history.trace.record(record.cause).kind == RecordKind::Timeout
            }
            Some(Message::Grant { .. }) => self.bus_sent_grant.replace(true) == Some(true),
            Some(Message::Snoop { .. } | Message::Update { .. }) => {
                self.bus_sent_grant.replace(false) == Some(false)
            }
            _ => false,
        };
        // A request that is already queued at the bus gains nothing from a retry.
        let is_needless = matches!(cx.history.message(record),
            Some(Message::Request { serial, .. }) if *serial <= self.accesses[progress.access].arrived_serial);
        if is_retry && !is_needless {
            progress.first_retry.get_or_insert(id);
        }
        let mut receivers =
            (0..record.count.into()).map(|i: u32| cx.history.trace.message(record.message + i).to);
        progress.paused = progress
            .paused
            .or_else(|| receivers.find(|&to| log.faults().status(to) == Status::Paused));
    }

    fn on_progress(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        episode: EpisodeId,
        log: &mut EpisodeLog,
    ) {
        let Some(progress) = self.progress.get_mut(episode) else {
            return;
        };
        if std::mem::take(&mut progress.is_queued) {
            // Otherwise the step would stand in the middle of the previous access.
            log.episode_mut(episode).first = id;
            log.decide(episode, id);
        }
        let state = &mut self.accesses[progress.access];
        match (
            record.kind,
            cx.history.note(record),
            cx.history.message(record),
        ) {
            (RecordKind::Receive, _, Some(Message::Request { serial, .. }))
                if *serial > state.arrived_serial =>
            {
                state.arrived_serial = *serial;
                log.feature(id);
                let requester =
                    |access: AccessId| cx.history.trace.record(self.accesses[access].first).node;
                let other = self
                    .on_bus
                    .map(requester)
                    .filter(|other| *other != requester(progress.access));
                progress.behind = progress.behind.or(other);
            }
            (RecordKind::Receive, _, Some(Message::Grant { .. })) if state.is_pending => {
                log.feature(id)
            }
            (RecordKind::Drop, _, Some(_)) => {
                progress.loss_count += 1;
                log.feature(*progress.first_loss.get_or_insert(id));
            }
            (_, Some(note @ (Note::Changed(_) | Note::Committed(_))), _) => {
                progress.changes.push(id);
                log.decide(episode, id);
                if matches!(note, Note::Changed(change) if is_snooped(change)) {
                    log.feature(record.cause);
                }
            }
            (_, Some(Note::Served(served)), _) => {
                (progress.reply, state.is_pending) = (Some(id), false);
                self.caches[usize::from(record.node)].pending.pop_front();
                if !self.has_load {
                    self.last_served
                        .insert(Rc::clone(&served.line.name), log.episode(episode).first);
                }
                *(if served.hit {
                    &mut self.hit_count
                } else {
                    &mut self.miss_count
                }) += 1;
                log.decide(episode, id);
                if state.arrived_serial == 0 {
                    log.feature(id);
                }
            }
            _ => {}
        }
        log.episode_mut(episode).is_trivial &= progress.changes.is_empty()
            && progress.paused.is_none()
            && progress
                .reply
                .or(progress.first_loss)
                .or(progress.first_retry)
                .is_none();
    }
}

impl Narrator<Mesi> for Episodes {
    fn observe(&mut self, cx: &Cx<'_>, id: RecordId, record: &Record, log: &mut EpisodeLog) {
        if record.kind == RecordKind::Request {
            return self.on_request(cx, id, record, log);
        }
        let note = cx.history.note(record);
        self.apply_note(id, record, note, log);
        if log
            .episodes()
            .last()
            .is_some_and(|action| action.first == id)
        {
            if let Some(action) = log
                .current_action()
                .filter(|action| log.owner(id) == Some(*action))
            {
                self.on_action(cx, id, record, action, log);
            }
        } else if let Some(access) = self.access_of(cx, record, note, log) {
            let episode = self.extend(access, id, log);
            if record.kind == RecordKind::Send {
                self.on_send(cx, id, record, episode, log);
            }
            self.on_progress(cx, id, record, episode, log);
        }
    }

    fn describe(&self, cx: &Cx<'_>, log: &EpisodeLog, episode: EpisodeId) -> Wording {
        let Some(progress) = self.progress.get(episode) else {
            return Wording::new(
                "",
                self.crashes
                    .get(&episode)
                    .map(|losses| wording::describe_crash(cx, losses))
                    .unwrap_or_default(),
            );
        };
        let is_sequel = *log.episode(episode).kind == SEQUEL;
        wording::describe_access(
            cx,
            self.accesses[progress.access].first,
            progress,
            is_sequel,
        )
    }

    fn describe_repetition(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episodes: &[EpisodeId],
    ) -> Option<Wording> {
        let parts: Vec<&Progress> = episodes
            .iter()
            .filter_map(|&episode| self.progress.get(episode))
            .collect();
        Some(wording::describe_accesses(
            cx,
            log.episode(episodes[0]).kind,
            &parts,
        ))
    }

    fn describe_effect(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        action: EpisodeId,
        has_sequel: bool,
    ) -> Option<String> {
        wording::describe_effect(
            cx,
            cx.history.trace.record(log.episode(action).first),
            has_sequel,
        )
        .map(String::from)
    }

    fn name_message(&self, cx: &Cx<'_>, message: MessageId) -> Option<String> {
        Some(wording::name_message(cx, message))
    }

    fn outcome(&self, cx: &Cx<'_>, _log: &EpisodeLog) -> String {
        format!("{} {}", self.describe_copies(cx), self.describe_totals(cx))
            .trim_end()
            .into()
    }
}
