//! The texts of causal episodes, and the closing sentence.

use super::CausalNarrator;
use super::handler::{Handler, name, operation, quote, request_label};
use crate::Run;
use crate::story::silence::Silences;
use lightcone_base::format::capitalised;
use lightcone_base::sort::set_of;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, EpisodeLog, NarratorQuery, Wording, agree, count_in_words, sentences,
    short_list,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

/// The closing sentence lists at most this many states, and deliveries of one process.
const LISTED_MAX: usize = 4;

fn counted(count: usize, singular: &str, plural: &str) -> String {
    capitalised(&count_in_words(count, singular, plural))
}

impl CausalNarrator {
    pub(in crate::story) fn answer(
        &self,
        run: &Run,
        log: &EpisodeLog,
        silences: &Silences<'_>,
        query: NarratorQuery<'_>,
    ) -> Option<Wording> {
        let text = match query {
            NarratorQuery::Episode(episode) => return Some(self.describe(run, silences, episode)),
            NarratorQuery::Repetition(episodes) => {
                return Some(self.describe_repetition(run, log, episodes));
            }
            NarratorQuery::Effect { action, .. } => return self.describe_effect(run, log, action),
            NarratorQuery::MessageName(message) => quote(run.message_kind(message)),
            NarratorQuery::Outcome => run
                .closing_sentence(log.record_count())
                .unwrap_or_else(|| self.describe_outcome(run, log)),
            _ => return None,
        };
        Some(Wording::new("", text))
    }

    fn describe(&self, run: &Run, silences: &Silences<'_>, episode: EpisodeId) -> Wording {
        let handlers = self.handlers_of(episode);
        let mut clauses = Vec::new();
        let mut rest = handlers;
        while let [first, later @ ..] = rest {
            let (echoes, others) = later.split_at(count_echoes(run, silences, first, later));
            rest = others;
            clauses.extend(first.clauses(run, false));
            clauses.extend(describe_echoes(run, echoes));
        }
        Wording::of(handlers[0].heading(run), clauses)
    }

    fn describe_effect(&self, run: &Run, log: &EpisodeLog, action: EpisodeId) -> Option<Wording> {
        let first = log.episode(action).first;
        if run.trace().record(first).kind == RecordKind::Drop {
            return Some(Wording::new("", "The sender is not told."));
        }
        let describe = |handler: &Handler| handler.clauses(run, handler.input == first);
        let handlers = self.handlers.get(action)?;
        Some(Wording::of(
            "",
            handlers.iter().flat_map(describe).collect(),
        ))
    }

    /// Counts the episodes, and what happens in them.
    fn describe_repetition(&self, run: &Run, log: &EpisodeLog, episodes: &[EpisodeId]) -> Wording {
        let handlers = episodes
            .iter()
            .flat_map(|&episode| self.handlers_of(episode));
        let count = |kind| {
            let records = handlers.clone().flat_map(Handler::records);
            records
                .filter(|&id| run.trace().record(id).kind == kind)
                .count()
        };
        let change_count = handlers.clone().map(|handler| handler.bands.len()).sum();
        let counts = [
            (change_count, "change of state", "changes of state"),
            (count(RecordKind::Deliver), "delivery", "deliveries"),
            (count(RecordKind::Reply), "reply", "replies"),
            (count(RecordKind::Drop), "lost message", "lost messages"),
        ];
        let parts: Vec<String> = counts
            .into_iter()
            .filter(|(count, ..)| *count > 0)
            .map(|(count, singular, plural)| count_in_words(count, singular, plural))
            .collect();

        let with = if parts.is_empty() { "" } else { ", with " };
        let plural = log.episode(episodes[0]).kind.plural;
        let text = format!(
            "{} {plural} follow{with}{}.",
            counted(episodes.len(), "", "more"),
            short_list(&mut parts.into_iter())
        );
        Wording::new(counted(episodes.len(), "", plural), text)
    }

    fn describe_outcome(&self, run: &Run, log: &EpisodeLog) -> String {
        let trace = run.trace();
        let records = |kind| {
            Vec::from_iter((0..log.record_count()).filter(|&id| trace.record(id).kind == kind))
        };
        let states = self.bands.iter().filter_map(|(&node, &position)| {
            let state = format!("in state {}", quote(&trace.bands.at(position).band?.text()));
            (log.faults().status(node) != Status::Crashed).then_some((node, state))
        });
        let replies = records(RecordKind::Reply);
        let text = sentences(&[
            describe_processes(run, "be", states),
            describe_deliveries(run, &records(RecordKind::Deliver)),
            describe_open_requests(run, records(RecordKind::Request), &replies),
        ]);
        if !text.is_empty() {
            return text;
        }

        // With nothing else to say, fall back on the last reply or the number of messages.
        match replies.last() {
            Some(&id) => format!(
                "The last reply, to {}, is {}.",
                name_request(run, trace.record(id).cause),
                quote(&run.display_label(id))
            ),
            None => {
                let sends = records(RecordKind::Send).into_iter();
                let count = sends.map(|id| usize::from(trace.record(id).count)).sum();
                counted(count, "message has been sent.", "messages have been sent.")
            }
        }
    }
}

/// How many of the `later` handlers in a row say the same as `first`, each about another process.
/// They share one clause, so none of them may begin a step of its own.
fn count_echoes(run: &Run, silences: &Silences<'_>, first: &Handler, later: &[Handler]) -> usize {
    let Some(predicate) = first.predicate(run) else {
        return 0;
    };
    let mut speakers = BTreeSet::new();
    speakers.insert(first.process(run));
    for (count, other) in later.iter().enumerate() {
        let begins_step = run.is_chosen_by_hand(run.trace().record(other.input))
            || silences.end_between(first.last, other.input).is_some();
        if begins_step || other.predicate(run) != Some(predicate) {
            return count;
        }
        let is_new_speaker = speakers.insert(other.process(run));
        if !is_new_speaker {
            return count;
        }
    }
    later.len()
}

/// One clause for the handlers that say about their processes what the one before them has said.
fn describe_echoes(run: &Run, echoes: &[Handler]) -> Option<Clause> {
    let list = |handlers: &[Handler]| {
        short_list(
            &mut handlers
                .iter()
                .map(|handler| handler.process(run).to_string()),
        )
    };
    let (first, others) = echoes.split_first()?;
    let predicate = first.predicate(run)?;
    // After "P2 votes for P1", "the same goes for P3" could mean a vote for P3.
    let do_the_same = |handlers: &[Handler]| match predicate.split(' ').next() {
        Some("is" | "has" | "must" | "may") => format!("The same goes for {}.", list(handlers)),
        _ => format!(
            "{} {} the same.",
            list(handlers),
            agree(handlers.len(), "does", "do")
        ),
    };
    let mut text = run.narrated_text(first.input)?;
    if !others.is_empty() {
        text = format!("{text} {}", do_the_same(others));
    }
    Some(Clause::sentence(echoes.last()?.last, text).briefly(do_the_same(echoes)))
}

/// A sentence for each of the first few phrases, about all processes that have it.
fn describe_processes(
    run: &Run,
    verb: &'static str,
    phrases: impl Iterator<Item = (NodeId, String)>,
) -> String {
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for (node, phrase) in phrases {
        let name = name(run, node).to_string();
        match groups.iter_mut().find(|(known, _)| *known == phrase) {
            Some((_, names)) => names.push(name),
            None => groups.push((phrase, vec![name])),
        }
    }
    let write = |(phrase, names)| Clause::of_all(0, names, verb, phrase).text();
    sentences(&Vec::from_iter(
        groups.into_iter().take(LISTED_MAX).map(write),
    ))
}

fn describe_deliveries(run: &Run, deliveries: &[RecordId]) -> String {
    let mut by_process: BTreeMap<NodeId, Vec<RecordId>> = BTreeMap::new();
    for &id in deliveries {
        by_process
            .entry(run.trace().record(id).node)
            .or_default()
            .push(id);
    }
    let describe = |(node, ids): (NodeId, Vec<RecordId>)| {
        let values = if ids.len() > LISTED_MAX {
            count_in_words(ids.len(), "", "values")
        } else {
            Vec::from_iter(ids.iter().map(|&id| quote(&run.display_label(id)))).join(", then ")
        };
        (node, format!("delivered {values}"))
    };
    describe_processes(run, "have", by_process.into_iter().map(describe))
}

/// Names the requests without a reply. Many operations never reply, so a request counts only if
/// another call of its operation has a reply.
fn describe_open_requests(run: &Run, mut requests: Vec<RecordId>, replies: &[RecordId]) -> String {
    let answered = set_of(replies.iter().map(|&id| run.trace().record(id).cause));
    let replying = set_of(answered.iter().map(|&id| operation(run, id)));
    requests.retain(|id| !answered.contains(id) && replying.contains(operation(run, *id)));
    if requests.is_empty() {
        return String::new();
    }
    let list = short_list(&mut requests.iter().map(|&id| name_request(run, id)));
    format!("{list} {} no reply.", agree(requests.len(), "has", "have"))
}

fn name_request(run: &Run, id: RecordId) -> String {
    format!(
        "{}'s {}",
        name(run, run.trace().record(id).node),
        request_label(run, id)
    )
}
