//! The texts of causal episodes, which quote the labels of the trace.

use super::clauses::{
    Clauses, DELIVER, LISTED_MAX, describe_losses, list_names, quote, request_label,
};
use super::{CausalNarrator, Fact, RETRY};
use crate::Run;
use lightcone_base::format::{capitalised, identifier_to_words, shorten};
use lightcone_protocol::episodes::{
    EpisodeId, EpisodeLog, NarratorQuery, Wording, count_in_words, join_with_and,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

/// An episode with more clauses is summarised.
const CLAUSES_MAX: usize = 7;
const HEADING_CHARS_MAX: usize = 15;
/// More replies or open requests than this are counted.
const REQUESTS_LISTED_MAX: usize = 2;

fn paragraph(sentences: &[String]) -> String {
    sentences
        .iter()
        .map(|sentence| format!("{sentence}."))
        .collect::<Vec<_>>()
        .join(" ")
}

fn operation(run: &Run, request: RecordId) -> &'static str {
    match run.action_of(request) {
        Some(Action::Request(request)) => request.operation.name,
        _ => "",
    }
}

fn counted(count: usize, singular: &str, plural: &str) -> String {
    capitalised(&count_in_words(count, singular, plural))
}

impl CausalNarrator {
    pub(in crate::story) fn answer(
        &self,
        run: &Run,
        log: &EpisodeLog,
        query: NarratorQuery<'_>,
    ) -> Option<Wording> {
        let sentences = match query {
            NarratorQuery::Episode(episode) => return Some(self.describe(run, log, episode)),
            NarratorQuery::Repetition(episodes) => {
                return Some(self.describe_repetition(run, log, episodes));
            }
            NarratorQuery::Effect { action, has_sequel } => {
                self.describe_effect(run, log, action, has_sequel)
            }
            NarratorQuery::MessageName(message) => {
                return Some(Wording::new("", quote(&run.display_message_label(message))));
            }
            NarratorQuery::Outcome => self.describe_outcome(run, log),
            _ => return None,
        };
        (!sentences.is_empty()).then(|| Wording::new("", paragraph(&sentences)))
    }

    fn facts(&self, episode: EpisodeId) -> &[Fact] {
        self.threads
            .get(episode)
            .map_or(&[], |thread| &thread.facts)
    }

    fn describe(&self, run: &Run, log: &EpisodeLog, id: EpisodeId) -> Wording {
        let (episode, facts) = (log.episode(id), self.facts(id));
        let record = run.trace().record(episode.first);
        let timer = run.timer_of(record).unwrap_or_default();
        let opening = || {
            let mut clauses = Clauses::new(run);
            let (verb, object) = match record.kind {
                RecordKind::Request => ("calls", request_label(run, episode.first)),
                RecordKind::Receive => {
                    let sender =
                        &run.display_names()[usize::from(run.trace().message(record.message).from)];
                    (
                        "receives",
                        format!("{} from {sender}", quote(run.message_kind(record.message))),
                    )
                }
                _ => return clauses,
            };
            clauses.add(record.node, [verb; 2], object);
            clauses
        };
        let mut sentences = describe_facts(run, &opening, facts, episode.request);
        if record.kind == RecordKind::Timeout {
            let name = &run.display_names()[usize::from(record.node)];
            let label = run.display_label(episode.first);
            let timer = label.strip_suffix(" timeout").unwrap_or(timer);
            sentences.insert(0, format!("{name}'s {} timer fires", quote(timer)));
        }
        let heading = match record.kind {
            RecordKind::Request => operation(run, episode.first),
            RecordKind::Timeout if *episode.kind == RETRY => "retry",
            RecordKind::Timeout => timer,
            RecordKind::Receive => run.message_kind(record.message),
            RecordKind::Drop => "loss",
            _ => "start",
        };
        Wording::new(
            capitalised(&shorten(&identifier_to_words(heading), HEADING_CHARS_MAX)),
            paragraph(&sentences),
        )
    }

    fn describe_effect(
        &self,
        run: &Run,
        log: &EpisodeLog,
        action: EpisodeId,
        has_sequel: bool,
    ) -> Vec<String> {
        let facts = self.facts(action);
        match run.trace().record(log.episode(action).first).kind {
            RecordKind::Drop if facts.is_empty() && !has_sequel => {
                vec!["The sender is not told".into()]
            }
            _ => describe_facts(run, &|| Clauses::new(run), facts, None),
        }
    }

    fn describe_repetition(&self, run: &Run, log: &EpisodeLog, episodes: &[EpisodeId]) -> Wording {
        let plural = log.episode(episodes[0]).kind.plural;
        let facts: Vec<Fact> = episodes
            .iter()
            .flat_map(|&episode| self.facts(episode))
            .copied()
            .collect();
        let messages = name_messages(run, &facts)
            .map(|messages| format!(", with {messages}"))
            .unwrap_or_default();
        let mut sentences = vec![format!(
            "{} {plural} follow{messages}",
            counted(episodes.len(), "", "more")
        )];
        sentences.extend(describe_losses(run, &facts));
        sentences.extend(count_states(run, &facts));
        sentences.extend(summarise_outcomes(run, &facts, None));
        Wording::new(counted(episodes.len(), "", plural), paragraph(&sentences))
    }

    fn describe_outcome(&self, run: &Run, log: &EpisodeLog) -> Vec<String> {
        let (mut states, mut deliveries) = (Clauses::new(run), Clauses::new(run));
        for change in self
            .processes
            .iter()
            .filter_map(|process| Some(run.trace().bands.at(process.band?)))
        {
            if let Some(band) = change
                .band
                .filter(|_| log.faults().status(change.node) != Status::Crashed)
            {
                states.add(
                    change.node,
                    ["is in state", "are in state"],
                    quote(&band.text()),
                );
            }
        }
        deliveries.add_deliveries(
            ["has delivered", "have delivered"],
            self.deliveries.iter().copied(),
        );
        let mut sentences = listed_or(&states, || {
            format!(
                "The processes are in {}",
                count_in_words(states.len(), "", "different states")
            )
        });
        sentences.extend(listed_or(&deliveries, || {
            counted(self.deliveries.len(), "", "deliveries have been made")
        }));
        let answered: BTreeSet<RecordId> = self
            .replies
            .iter()
            .map(|&id| run.trace().record(id).cause)
            .collect();
        let replying: BTreeSet<&str> = answered.iter().map(|&id| operation(run, id)).collect();
        let is_open =
            |id: &RecordId| !answered.contains(id) && replying.contains(operation(run, *id));
        let open: Vec<RecordId> = self.requests.iter().copied().filter(is_open).collect();
        let name = |id| {
            format!(
                "{}'s {}",
                run.display_names()[usize::from(run.trace().record(id).node)],
                request_label(run, id)
            )
        };
        match (&open[..], self.replies.last()) {
            ([], _) if !sentences.is_empty() => {}
            ([], Some(&id)) => sentences.push(format!(
                "The last reply, to {}, is {}",
                name(run.trace().record(id).cause),
                quote(&run.display_label(id))
            )),
            ([], None) => sentences.push(counted(
                self.messages.len(),
                "message has been sent",
                "messages have been sent",
            )),
            ([only], _) => sentences.push(format!("{} has no reply", name(*only))),
            ([first, second], _) => sentences.push(format!(
                "{} and {} have no reply",
                name(*first),
                name(*second)
            )),
            _ => sentences.push(counted(open.len(), "", "requests have no reply")),
        }
        sentences
    }
}

fn listed_or(clauses: &Clauses<'_>, summary: impl FnOnce() -> String) -> Vec<String> {
    if clauses.len() > LISTED_MAX {
        vec![summary()]
    } else {
        clauses.sentences()
    }
}

/// Tells the facts in order if they are few. Otherwise it tells the first messages, and summarises
/// the rest.
fn describe_facts<'a>(
    run: &'a Run,
    opening: &dyn Fn() -> Clauses<'a>,
    facts: &[Fact],
    request: Option<RecordId>,
) -> Vec<String> {
    let mut clauses = opening();
    let fits = facts.iter().all(|&fact| {
        clauses.add_fact(fact, request);
        clauses.len() <= CLAUSES_MAX
    });
    if fits {
        return [clauses.sentences(), describe_losses(run, facts)].concat();
    }
    let source = |fact: &Fact| match *fact {
        Fact::Sent(id) => Some((run.trace().message(id).from, run.message_kind(id))),
        _ => None,
    };
    let first_source = facts.iter().find_map(source);
    let (first, rest): (Vec<Fact>, Vec<Fact>) = facts
        .iter()
        .partition(|fact| first_source.is_some() && source(fact) == first_source);
    clauses = opening();
    first
        .into_iter()
        .for_each(|fact| clauses.add_fact(fact, request));
    let later = name_messages(run, &rest).map(|messages| {
        let verb = if messages.ends_with('s') {
            "follow"
        } else {
            "follows"
        };
        format!("{} {verb}", capitalised(&messages))
    });
    [
        clauses.sentences(),
        Vec::from_iter(later),
        describe_losses(run, facts),
        summarise_outcomes(run, facts, request),
    ]
    .concat()
}

/// Such as `12 “vote” and “commit” messages`.
fn name_messages(run: &Run, facts: &[Fact]) -> Option<String> {
    let (mut kinds, mut count) = (Vec::new(), 0);
    for fact in facts {
        let Fact::Sent(id) = *fact else { continue };
        count += 1;
        if kinds.len() <= LISTED_MAX && !kinds.contains(&run.message_kind(id)) {
            kinds.push(run.message_kind(id));
        }
    }
    let noun = if kinds.len() > LISTED_MAX {
        "further".into()
    } else {
        join_with_and(kinds.into_iter().map(quote))
    };
    (count > 0).then(|| {
        count_in_words(
            count,
            &format!("{noun} message"),
            &format!("{noun} messages"),
        )
    })
}

/// How often each state is entered, if there are a few. The last states alone would hide every turn
/// at a lock.
fn count_states(run: &Run, facts: &[Fact]) -> Option<String> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for fact in facts {
        if let Fact::State(position) = *fact
            && let Some(band) = run.trace().bands.at(position).band
        {
            *counts.entry(band.word).or_default() += 1;
        }
    }
    let times = |count| match count {
        1 => "once".into(),
        2 => "twice".into(),
        _ => count_in_words(count, "", "times"),
    };
    let entries = counts
        .iter()
        .map(|(state, count)| format!("{} {}", quote(state), times(*count)));
    (2..=LISTED_MAX)
        .contains(&counts.len())
        .then(|| format!("Processes enter {}", join_with_and(entries)))
}

/// Each process's last state, its deliveries, and the replies.
fn summarise_outcomes(run: &Run, facts: &[Fact], request: Option<RecordId>) -> Vec<String> {
    let (mut last_states, mut delivered, mut replies) = (BTreeMap::new(), Vec::new(), Vec::new());
    for &fact in facts {
        match fact {
            Fact::State(position) => {
                last_states.insert(run.trace().bands.at(position).node, position);
            }
            Fact::Delivered(id) => delivered.push(id),
            Fact::Replied(_) => replies.push(fact),
            _ => {}
        }
    }
    let [mut states, mut deliveries, mut rest] = [(); 3].map(|()| Clauses::new(run));
    for (&node, &position) in &last_states {
        if let Some(band) = run.trace().bands.at(position).band {
            states.add(node, ["reaches state", "reach state"], quote(&band.text()));
        }
    }
    deliveries.add_deliveries(DELIVER, delivered.iter().copied());
    let mut sentences = listed_or(&states, || {
        format!(
            "{} change state",
            list_names(run, &last_states.into_keys().collect(), true)
        )
    });
    sentences.extend(listed_or(&deliveries, || {
        counted(delivered.len(), "", "deliveries are made")
    }));
    if replies.len() > REQUESTS_LISTED_MAX {
        sentences.push(counted(replies.len(), "", "requests get a reply"));
    } else {
        let last_note = facts
            .iter()
            .rfind(|fact| matches!(fact, Fact::Noted(_)))
            .filter(|_| replies.is_empty() && sentences.is_empty());
        replies
            .iter()
            .chain(last_note)
            .for_each(|&fact| rest.add_fact(fact, request));
    }
    [sentences, rest.sentences()].concat()
}
