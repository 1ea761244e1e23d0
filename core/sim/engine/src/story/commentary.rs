//! Running commentary: a short sentence for each instant that has news.
//!
//! The steps of a story use hindsight, grow as the run goes on, and only count what repeats. An
//! audience needs words that are final when they appear, so this takes the narrator's clauses one
//! instant at a time.

use super::division::{handler_of, input_of};
use super::grouping::is_told;
use super::{StepWriter, StoryBuilder};
use crate::Run;
use lightcone_base::clock::Relation;
use lightcone_base::sort::{set_of, sort_by_key};
use lightcone_protocol::episodes::{
    Clause, Episode, EpisodeId, NarratorQuery, PlacedClause, Sentence, sentences, write_placed,
};
use lightcone_spec::ClockLabels;
use lightcone_trace::causality::relation;
use lightcone_trace::{MessageId, RecordId, RecordKind};
use std::ops::Range;

/// Where a long sentence can end early and stay true.
const CLAUSE_BORDERS: [&str; 7] = ["; ", ": ", ", so ", ", because ", ", but ", ", and ", " ("];
/// The previous event is looked for among this many records.
const SEARCHED_RECORDS_MAX: u32 = 200;

/// Follows a run as it grows, and reads each record once.
#[derive(Clone, Debug)]
pub struct Commentator {
    builder: StoryBuilder,
    /// The first record that has not been told.
    next: RecordId,
}

/// What a clause is about, from the most to the least important.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Violation,
    /// An action or a request.
    Cause,
    /// A delivery, or what decides an episode.
    Outcome,
    /// What is said first about any other input.
    Input,
    Detail,
}

struct Entry {
    clause: Clause,
    episode: EpisodeId,
    /// Its position among the clauses of the episode.
    position: usize,
    topic: Topic,
}

impl Commentator {
    /// More cannot be read at a glance from the back of a room.
    pub const WORDS_MAX: usize = 20;

    /// Says nothing about the records before `first`. `labels` are the clocks of the diagram.
    pub fn new(run: &Run, first: RecordId, labels: ClockLabels) -> Commentator {
        let mut builder = super::builder_for_clocks(run, labels);
        builder.read_new_records(run, first);
        Commentator {
            builder,
            next: first,
        }
    }

    /// Whether all that it has read is still in the run, before its cursor.
    pub fn is_behind_cursor(&self, run: &Run) -> bool {
        self.next <= run.position() && run.trace().has_kept(self.next, self.builder.trace_revision)
    }

    /// The sentences about the unread records before `end`.
    pub fn read(&mut self, run: &Run, end: RecordId) -> Vec<Sentence> {
        let trace = run.trace();
        let mut told = Vec::new();
        while self.next < end {
            let instant = self.next..trace.count_until(trace.record(self.next).at_us).min(end);
            self.next = instant.end;
            self.builder.read_new_records(run, instant.end);
            let writer = self.builder.writer(run, instant.clone(), instant.start);
            told.extend(writer.comment_on(&instant));
        }
        told
    }

    /// The sentence for a moment at which a message that it has read about is on its way.
    pub fn announce(&self, run: &Run, message: MessageId) -> String {
        let send = run.trace().message(message).send;
        let writer = self.builder.writer(run, send..send + 1, send);
        format!("In transit: {}.", writer.name_message(message))
    }
}

impl StepWriter<'_> {
    /// Leaves out the least important clauses until the others fit.
    fn comment_on(&self, instant: &Range<RecordId>) -> Option<Sentence> {
        let mut entries = self.clauses_within(instant);
        let Some(record) = entries.last().map(|entry| entry.clause.record) else {
            return instant.clone().find_map(|record| {
                as_sentence(record, self.ask(NarratorQuery::Aside(record))?.text)
            });
        };
        let text = loop {
            let text = self.write_comment(&entries);
            if fits(&text) || entries.len() == 1 {
                break shortened(text);
            }
            let least = (0..entries.len()).max_by_key(|&i| entries[i].topic)?;
            entries.remove(least);
        };
        as_sentence(record, text)
    }

    fn clauses_within(&self, instant: &Range<RecordId>) -> Vec<Entry> {
        let known = instant.start..instant.end.min(self.log.record_count());
        let owners = set_of(known.filter_map(|id| self.log.owner(id)));
        let mut entries = Vec::new();
        for (id, episode) in (0..).zip(self.log.episodes()) {
            if !is_told(episode) || (episode.end < instant.start && !owners.contains(&id)) {
                continue;
            }
            let clauses = self.describe(id).into_clauses(episode.end);
            for (position, clause) in clauses.iter().enumerate() {
                if instant.contains(&clause.record) {
                    let topic = self.topic_of(episode, &clauses[..=position]);
                    entries.push(Entry {
                        clause: clause.clone(),
                        episode: id,
                        position,
                        topic,
                    });
                }
            }
        }
        sort_by_key(&mut entries, |entry| entry.clause.record);
        entries
    }

    /// The topic of the last of `clauses`, which are an episode's first.
    fn topic_of(&self, episode: &Episode, clauses: &[Clause]) -> Topic {
        let trace = self.run.trace();
        let (record, previous) = match clauses {
            [.., previous, last] => (last.record, Some(previous.record)),
            _ => (clauses[0].record, None),
        };
        match (trace.record(record).kind, previous) {
            (RecordKind::Violation, None) => Topic::Violation,
            (_, None) => Topic::Cause,
            (_, Some(previous)) if previous == record => Topic::Detail,
            (kind, _) if kind == RecordKind::Deliver || record == episode.deciding => {
                Topic::Outcome
            }
            (_, Some(previous)) if input_of(trace, previous) != input_of(trace, record) => {
                Topic::Input
            }
            _ => Topic::Detail,
        }
    }

    fn write_comment(&self, entries: &[Entry]) -> String {
        let mut placed = Vec::new();
        for (i, entry) in entries.iter().enumerate() {
            let previous = entries[..i].last();
            let is_brief = previous.is_some_and(|previous| {
                (previous.episode, previous.position + 1) == (entry.episode, entry.position)
            });
            placed.push(PlacedClause::new(&entry.clause, is_brief));
        }
        let written =
            self.with_event_names(write_placed(&placed), &|event| self.concurrency_of(event));
        sentences(&Vec::from_iter(
            written.into_iter().map(|sentence| sentence.text),
        ))
    }

    /// ", concurrent with b2", if that is the named event before this one.
    fn concurrency_of(&self, event: RecordId) -> Option<String> {
        let trace = self.run.trace();
        let input = *handler_of(trace, event).start();
        let mut earlier = (input.saturating_sub(SEARCHED_RECORDS_MAX)..input).rev();
        let (previous, name) = earlier.find_map(|id| Some((id, self.name_event(id)?)))?;
        (relation(trace, previous, event) == Some(Relation::Concurrent))
            .then(|| format!(", concurrent with {name}"))
    }
}

fn as_sentence(record: RecordId, text: String) -> Option<Sentence> {
    write_placed(&[PlacedClause::new(&Clause::sentence(record, text), false)]).pop()
}

fn fits(text: &str) -> bool {
    text.split_whitespace().count() <= Commentator::WORDS_MAX
}

/// The longest start of a text that fits and is a sentence. Without one, the text stays whole.
fn shortened(text: String) -> String {
    if fits(&text) {
        return text;
    }
    let borders = CLAUSE_BORDERS.into_iter().chain([". "]);
    let ends = borders.flat_map(|border| text.match_indices(border).map(|(end, _)| end));
    match ends.filter(|&end| fits(&text[..end])).max() {
        Some(end) => format!("{}.", &text[..end]),
        None => text,
    }
}
