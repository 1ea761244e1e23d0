//! Episodes: the sets of records that a teacher would describe in one sentence.
//!
//! A lab's [`Narrator`] sorts records into an [`EpisodeLog`] and keeps a few facts about each
//! episode. It words them only on demand, since a long run has far more episodes than steps.
//! The engine puts the [`Clause`]s of all episodes into steps, in the order of their records.
//! Episodes never change a trace.

mod clause;
mod faults;
mod log;
mod wording;

pub use clause::{
    Clause, NamedValue, PlacedClause, Sentence, with_terse_form, write_placed, write_sentences,
};
pub use faults::FaultState;
pub use log::{
    Episode, EpisodeId, EpisodeKind, EpisodeLog, EpisodeMap, Prominence, has_own_lanes,
    log_for_clocks, set_own_lanes, tells_lamport_clocks,
};
pub use wording::{
    Wording, agree, count_in_words, join_with_and, loss_reason, sentences, short_list,
};

use crate::{CheckContext, Protocol};
use dyn_clone::DynClone;
use lightcone_trace::{MessageId, Record, RecordId, RequestAction};

/// Finds a lab's episodes and words them.
///
/// The trace in `cx` may continue past the records that were observed. Nothing may depend on that
/// part.
pub trait Narrator<P: Protocol>: DynClone {
    /// Called for each record in order, after the log has given it [the episode of its
    /// cause](EpisodeLog::add_record).
    fn observe(
        &mut self,
        cx: &CheckContext<'_, P>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    );

    /// The [clauses](Wording::of) of an episode that this narrator began. It may be unfinished.
    /// Other episodes may be told between any two, so each names what it is about.
    fn describe(&self, cx: &CheckContext<'_, P>, log: &EpisodeLog, episode: EpisodeId) -> Wording;

    /// Two or more episodes of one kind that are folded into a step. The text is told at the last
    /// of their [ends](Episode::end). `None` only counts them.
    fn describe_repetition(
        &self,
        _cx: &CheckContext<'_, P>,
        _log: &EpisodeLog,
        _episodes: &[EpisodeId],
    ) -> Option<Wording> {
        None
    }

    /// The sentences that follow "S4 crashes.", and say what a fault, a repair or another action
    /// that is no request means at that moment. If `has_sequel`, episodes were
    /// [joined](EpisodeLog::join) to it.
    fn describe_effect(
        &self,
        _cx: &CheckContext<'_, P>,
        _log: &EpisodeLog,
        _action: EpisodeId,
        _has_sequel: bool,
    ) -> Option<String> {
        None
    }

    /// Replaces [`Narrator::describe_effect`] if an action's episode has later records to tell.
    fn effect_clauses(
        &self,
        cx: &CheckContext<'_, P>,
        log: &EpisodeLog,
        action: EpisodeId,
        has_sequel: bool,
    ) -> Option<Vec<Clause>> {
        let text = self.describe_effect(cx, log, action, has_sequel)?;
        Some(Wording::new("", text).into_clauses(log.episode(action).first))
    }

    /// What follows "S1 receives the vote from S2" for a message that the user held, delayed or
    /// duplicated, if no episode has a clause about its handler. `None` gives the lab's
    /// explanation of the record, if it has one.
    fn arrival_clauses(
        &self,
        _cx: &CheckContext<'_, P>,
        _log: &EpisodeLog,
        _receive: RecordId,
    ) -> Option<Vec<Clause>> {
        None
    }

    /// A sentence about a record that is too minor for the steps. Only a presentation's running
    /// commentary says it, and only if that instant has no other news.
    fn aside(&self, _cx: &CheckContext<'_, P>, _record: RecordId) -> Option<String> {
        None
    }

    /// A message as a noun phrase without sender and receiver, such as "the vote". `None` uses its
    /// label.
    fn name_message(&self, _cx: &CheckContext<'_, P>, _message: MessageId) -> Option<String> {
        None
    }

    /// What follows "P1's request", such as "to write x = 2". `None` lists its arguments.
    fn request_purpose(
        &self,
        _cx: &CheckContext<'_, P>,
        _request: &RequestAction,
    ) -> Option<String> {
        None
    }

    /// The name that the lab's diagram gives an event, which its sentences then start with.
    fn name_event(&self, _cx: &CheckContext<'_, P>, _event: RecordId) -> Option<String> {
        None
    }

    /// The explanation of a violation or of another event in the words of the steps, if it uses
    /// others.
    fn reword_violation(&self, _cx: &CheckContext<'_, P>, _explanation: &str) -> Option<String> {
        None
    }

    /// How things stand, including what still waits and for what. The engine adds lasting faults
    /// and violations.
    fn outcome(&self, cx: &CheckContext<'_, P>, log: &EpisodeLog) -> String;
}

dyn_clone::clone_trait_object!(<P: Protocol> Narrator<P>);

/// One of the texts that a [`Narrator`] writes.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum NarratorQuery<'a> {
    Episode(EpisodeId),
    Repetition(&'a [EpisodeId]),
    Effect { action: EpisodeId, has_sequel: bool },
    MessageName(MessageId),
    Outcome,
    Arrival(RecordId),
    Aside(RecordId),
    RequestPurpose(&'a RequestAction),
    EventName(RecordId),
    Violation(&'a str),
}

impl NarratorQuery<'_> {
    pub(crate) fn ask<P: Protocol>(
        self,
        narrator: &dyn Narrator<P>,
        cx: &CheckContext<'_, P>,
        log: &EpisodeLog,
    ) -> Option<Wording> {
        let text = match self {
            NarratorQuery::Episode(episode) => return Some(narrator.describe(cx, log, episode)),
            NarratorQuery::Repetition(episodes) => {
                return narrator.describe_repetition(cx, log, episodes);
            }
            NarratorQuery::Effect { action, has_sequel } => {
                let clauses = narrator.effect_clauses(cx, log, action, has_sequel)?;
                return Some(Wording::of("", clauses));
            }
            NarratorQuery::Arrival(receive) => {
                return Some(Wording::of("", narrator.arrival_clauses(cx, log, receive)?));
            }
            NarratorQuery::Aside(record) => narrator.aside(cx, record)?,
            NarratorQuery::MessageName(message) => narrator.name_message(cx, message)?,
            NarratorQuery::RequestPurpose(request) => narrator.request_purpose(cx, request)?,
            NarratorQuery::EventName(event) => narrator.name_event(cx, event)?,
            NarratorQuery::Violation(explanation) => narrator.reword_violation(cx, explanation)?,
            NarratorQuery::Outcome => narrator.outcome(cx, log),
        };
        Some(Wording::new("", text))
    }
}
