//! The title and the closing sentence of a run.

use super::grouping::is_told;
use super::{StepWriter, Story};
use lightcone_base::format::{capitalised, with_thousands};
use lightcone_protocol::episodes::{EpisodeKind, NarratorQuery, count_in_words, join_with_and};
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, MessageChange, NodeId, RecordId, RecordKind};

/// A title names at most this many kinds of faults and episodes.
const TOPICS_MAX: usize = 3;

/// "a crash", "an election", "two crashes".
pub(super) fn with_article(count: usize, singular: &str, plural: &str) -> String {
    match count {
        1 if singular.starts_with(['a', 'e', 'i', 'o', 'u']) => format!("an {singular}"),
        1 => format!("a {singular}"),
        _ => count_in_words(count, singular, plural),
    }
}

/// Counts pairs of a singular and a plural, in order of first appearance.
fn count_topics(all: impl Iterator<Item = [&'static str; 2]>) -> Vec<String> {
    let mut counts: Vec<([&str; 2], usize)> = Vec::new();
    for nouns in all {
        match counts.iter_mut().find(|(known, _)| known[1] == nouns[1]) {
            Some((_, count)) => *count += 1,
            None => counts.push((nouns, 1)),
        }
    }
    counts
        .into_iter()
        .map(|([singular, plural], count)| with_article(count, singular, plural))
        .collect()
}

impl StepWriter<'_> {
    pub(super) fn title(&self) -> String {
        let scenario = self.run.scenario();
        let needs_title = if scenario.title.is_empty() {
            !scenario.acts.is_empty()
        } else {
            scenario.has_outdated_title()
        };
        if !needs_title {
            return scenario.name().into();
        }
        let episodes = self.log.episodes().iter();
        let told = episodes
            .filter(|episode| is_told(episode) && episode.end >= self.part.start)
            .map(|episode| episode.kind);
        let kinds =
            told.filter(|kind| ![EpisodeKind::ACTION, EpisodeKind::OTHER_REQUEST].contains(kind));
        let nouns = |kind: &EpisodeKind| [kind.singular, kind.plural];
        let actions = self.action_records().filter(|id| self.part.contains(id));
        let faults = actions.filter_map(|id| self.fault_nouns(id));
        let mut topics =
            count_topics(faults.chain(kinds.clone().filter(|kind| kind.is_headline).map(nouns)));
        // The election with which a run starts is a topic only if nothing else happens.
        if topics.is_empty() {
            let first = self.log.episodes().iter().find(|episode| is_told(episode));
            let has_start_up = first.is_some_and(|episode| {
                episode.round.is_some()
                    && episode.request.is_none()
                    && episode.end >= self.part.start
            });
            topics = count_topics(kinds.clone().skip(usize::from(has_start_up)).map(nouns));
        }
        if topics.is_empty() {
            topics = count_topics(kinds.map(nouns));
        }
        if topics.len() > TOPICS_MAX {
            topics.splice(TOPICS_MAX.., ["more".into()]);
        }
        if topics.is_empty() {
            scenario.lab.spec().title.into()
        } else {
            capitalised(&join_with_and(topics))
        }
    }

    pub(super) fn action_records(&self) -> impl Iterator<Item = RecordId> {
        self.log
            .episodes()
            .iter()
            .filter(|episode| *episode.kind == EpisodeKind::ACTION && !episode.is_trivial)
            .map(|episode| episode.first)
    }

    fn fault_nouns(&self, id: RecordId) -> Option<[&'static str; 2]> {
        Some(
            match (self.run.trace().record(id).kind, self.run.action_of(id)) {
                (RecordKind::Crash, _) => ["crash", "crashes"],
                (RecordKind::Pause, _) => ["pause", "pauses"],
                (RecordKind::Partition, _) => ["partition", "partitions"],
                (RecordKind::Drop, _) => ["dropped message", "dropped messages"],
                (RecordKind::Violation, _) => ["violated rule", "violated rules"],
                (
                    RecordKind::Act,
                    Some(Action::Message {
                        surgery: MessageChange::Duplicate,
                        ..
                    }),
                ) => ["duplicate", "duplicates"],
                (RecordKind::Act, Some(Action::Message { .. })) => {
                    ["rescheduled message", "rescheduled messages"]
                }
                _ => return None,
            },
        )
    }

    pub(super) fn outcome(&self) -> String {
        let run = self.run;
        let faults = self.log.faults();
        if self.part.end >= run.trace().len()
            && let Some(subtitle) = run.scenario().subtitle()
        {
            return subtitle.into();
        }
        if self.log.record_count() >= Story::RECORDS_MAX {
            return format!(
                "The steps cover only the first {} events.",
                with_thousands(Story::RECORDS_MAX.into())
            );
        }

        let mut sentences = Vec::new();
        if let Some(wording) = self.ask(NarratorQuery::Outcome) {
            sentences.push(wording.text);
        }

        // Add the faults that have not been repaired.
        for (status, word) in [(Status::Crashed, "down"), (Status::Paused, "paused")] {
            let nodes: Vec<NodeId> = (0..run.names().len() as NodeId)
                .filter(|&node| faults.status(node) == status)
                .collect();
            let verb = if nodes.len() == 1 { "is" } else { "are" };
            if !nodes.is_empty() {
                sentences.push(format!("{} {verb} still {word}.", self.names(&nodes)));
            }
        }
        if faults.sides().len() > 1 {
            sentences.push(self.describe_partition(faults.sides(), "still "));
        }
        match faults.blocked_links().collect::<Vec<_>>()[..] {
            [] => {}
            [(from, to)] => sentences.push(format!(
                "The link from {} to {} is still blocked.",
                self.name(from),
                self.name(to)
            )),
            ref links => sentences.push(format!(
                "{} are still blocked.",
                capitalised(&count_in_words(links.len(), "", "links"))
            )),
        }

        let violations = self
            .action_records()
            .filter_map(|id| run.store.violation(run.trace().record(id)));
        let rules: Vec<String> = violations
            .map(|found| format!("“{}”", run.scenario().lab.spec().plain_name(found.rule)))
            .collect();
        match &rules[..] {
            [] => {}
            [rule] => sentences.push(format!("The rule {rule} was violated.")),
            _ => sentences.push(format!("The rules {} were violated.", join_with_and(rules))),
        }
        sentences.join(" ").trim().into()
    }
}
