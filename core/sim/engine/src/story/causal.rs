//! Episodes for programs and for labs without a narrator.
//!
//! An episode is a series of handlers with no action between them. If a program narrates, they have
//! the same heading. Otherwise, they follow from the first one's messages.

mod handler;
mod wording;

use super::handler_of;
use crate::Run;
use handler::Handler;
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap};
use lightcone_trace::{MessageId, NONE, NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

static REQUEST: EpisodeKind = EpisodeKind::new("request", "requests").headline();
/// Handlers that a program narrates itself. Its words get more steps than generated ones before
/// they are folded.
static PHASE: EpisodeKind = EpisodeKind::new("phase", "phases").folded_after(24);
static ROUND: EpisodeKind = EpisodeKind::new("round", "rounds").folded_after(6);
/// A timer that does the same as before.
static RETRY: EpisodeKind = EpisodeKind::new("timeout", "timeouts").folded_after(0);

/// An episode with more handlers is drawn as a round.
const ARROWS_MAX: usize = 3;
/// An episode has at most this many handlers, or one for each process, so that an endless chain of
/// messages can be folded.
const HANDLERS_MAX: usize = 6;

#[derive(Clone, Default)]
pub(super) struct CausalNarrator {
    /// The handlers that each episode tells. The loss of a message counts as a handler.
    handlers: EpisodeMap<Vec<Handler>>,
    /// The episode that the next handler may continue.
    open: Option<EpisodeId>,
    /// The gists of the handlers since the last action or outcome.
    told: BTreeSet<String>,
    routine: BTreeSet<MessageId>,
    arrived: BTreeSet<MessageId>,
    next_band: usize,
    /// The position of each process's latest change in the trace's bands.
    bands: BTreeMap<NodeId, usize>,
}

impl CausalNarrator {
    /// Adds the records before `end` to the log.
    pub(super) fn read(&mut self, run: &Run, end: RecordId, log: &mut EpisodeLog) {
        let trace = run.trace();
        while log.record_count() < end {
            let input = log.record_count();
            let last = (end - 1).min(*handler_of(trace, input).end());
            for _ in input..=last {
                log.add_record(run.store.records(), |id, log| {
                    if trace.record(id).kind == RecordKind::Request {
                        log.begin(&REQUEST, id);
                    }
                });
            }

            // Find the changes of state that this handler made.
            let first_band = self.next_band;
            while self.next_band < trace.bands.len() {
                let change = trace.bands.at(self.next_band);
                if change.record > last {
                    break;
                }
                self.bands.insert(change.node, self.next_band);
                self.next_band += 1;
            }

            let record = trace.record(input);
            let mut is_duplicate = false;
            if record.kind == RecordKind::Receive {
                is_duplicate = !self.arrived.insert(record.message);
            }
            let mut handler = Handler {
                input,
                last,
                bands: first_band..self.next_band,
                sent: Vec::new(),
                is_duplicate,
            };
            self.sort_messages(run, &mut handler);
            self.observe(run, handler, log);
        }
    }

    /// Sorts the messages that a handler sends into routine ones and others.
    fn sort_messages(&mut self, run: &Run, handler: &mut Handler) {
        let trace = run.trace();
        let spec = &run.scenario().lab.spec().diagram;
        let answers_routine = self.routine.contains(&trace.record(handler.input).message);
        let records = handler.records().map(|id| trace.record(id));
        for send in records.filter(|record| record.kind == RecordKind::Send) {
            for message in send.sent_messages() {
                let kind = run.message_kind(message);
                let is_routine_reply = answers_routine && spec.routine_replies.contains(&kind);
                if spec.routine.contains(&kind) || is_routine_reply {
                    self.routine.insert(message);
                } else {
                    handler.sent.push(message);
                }
            }
        }
    }

    fn observe(&mut self, run: &Run, handler: Handler, log: &mut EpisodeLog) {
        use RecordKind::{Drop, Request, Restart, Timeout};
        let record = run.trace().record(handler.input);
        let cause = log.owner(handler.input);
        let action = cause.filter(|&episode| log.episode(episode).first == handler.input);

        let episode = if action.is_some() {
            // After an action, even a repeated handler is worth telling again.
            self.told.clear();
            self.open = if record.kind == Request { action } else { None };
            if matches!(record.kind, Request | Restart | Timeout) {
                action
            } else {
                None
            }
        } else if record.kind == Drop {
            self.episode_for_loss(run, &handler, log)
        } else {
            self.episode_for_input(run, &handler, log)
        };

        for effect in handler.records().skip(1) {
            log.assign(effect, episode);
        }
        match episode {
            Some(episode) => self.add(run, episode, handler, log),
            // The arrow of a message that was told is drawn, even if it has no effect.
            None if cause.is_some() => log.cite(handler.input),
            None => {}
        }
    }

    fn episode_for_loss(
        &mut self,
        run: &Run,
        loss: &Handler,
        log: &mut EpisodeLog,
    ) -> Option<EpisodeId> {
        let message = run.trace().record(loss.input).message;
        if message == NONE || self.routine.contains(&message) {
            return None;
        }
        let is_new = self.told.insert(loss.gist(run)?);
        match log.owner(loss.input) {
            None if is_new => Some(log.begin(&ROUND, loss.input)),
            owner => owner,
        }
    }

    /// `None` if the handler is not worth telling.
    fn episode_for_input(
        &mut self,
        run: &Run,
        handler: &Handler,
        log: &mut EpisodeLog,
    ) -> Option<EpisodeId> {
        if handler.has_outcome(run) {
            self.told.clear();
        } else if !handler.is_duplicate {
            let is_new = self.told.insert(handler.gist(run)?);
            if !is_new {
                // A repeated handler is told only if it is a timeout that sends something again.
                let is_timeout = run.trace().record(handler.input).kind == RecordKind::Timeout;
                if !is_timeout || handler.sent.is_empty() {
                    return None;
                }
                self.open = None;
                return Some(log.begin(&RETRY, handler.input));
            }
        }

        let is_narrated = run.narration(handler.input).is_some();
        if let Some(open) = self.open {
            let earlier = self.handlers_of(open);
            let has_same_heading = earlier[0].heading(run) == handler.heading(run);
            let is_consequence = !is_narrated && log.owner(handler.input) == Some(open);
            let has_room = earlier.len() < HANDLERS_MAX.max(run.names().len());
            if (has_same_heading || is_consequence) && has_room {
                return Some(open);
            }
        }

        let kind = if is_narrated { &PHASE } else { &ROUND };
        self.open = Some(log.begin(kind, handler.input));
        self.open
    }

    fn add(&mut self, run: &Run, episode: EpisodeId, handler: Handler, log: &mut EpisodeLog) {
        log.assign(handler.input, Some(episode));
        if self.handlers_of(episode).len() <= ARROWS_MAX {
            log.feature(handler.input);
        }
        for id in handler.records() {
            match run.trace().record(id).kind {
                RecordKind::Deliver | RecordKind::Reply => log.feature(id),
                _ => log.cite(id),
            }
        }
        if run.trace().record(handler.input).kind != RecordKind::Drop {
            log.decide(episode, handler.input);
        }

        let told = log.episode_mut(episode);
        told.end = handler.last;
        // Initial states are worth telling only if they differ.
        let is_trivial_so_far = told.is_trivial || told.first == handler.input;
        told.is_trivial = is_trivial_so_far && handler.is_plain_start(run);

        match self.handlers.get_mut(episode) {
            Some(handlers) => handlers.push(handler),
            None => _ = self.handlers.insert(episode, vec![handler]),
        }
    }

    fn handlers_of(&self, episode: EpisodeId) -> &[Handler] {
        self.handlers.get(episode).map_or(&[], Vec::as_slice)
    }
}
