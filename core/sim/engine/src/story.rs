//! The story of a run: its episodes, merged into steps, with a title and a closing sentence.
//!
//! A story depends only on the scenario, so it is the same in the page, in figures and on the
//! command line.

mod actions;
mod causal;
mod grouping;
mod summary;

pub(crate) use actions::explain_action;

use crate::Run;
use causal::CausalNarrator;
use grouping::StepGroup;
use lightcone_base::format::capitalised;
use lightcone_protocol::episodes::{
    EpisodeId, EpisodeKind, EpisodeLog, NarratorQuery, Wording, count_in_words,
};
use lightcone_protocol::erased::DynNarrator;
use lightcone_trace::RecordId;
use std::fmt;
use std::sync::Arc;

/// One or more episodes that are told together.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoryStep {
    /// The cause of its first episode.
    pub first: RecordId,
    /// The record that completes its outcome. Later steps may begin before it.
    pub end: RecordId,
    pub heading: String,
    pub text: String,
    pub episodes: Vec<EpisodeId>,
    /// Whether it stands for a repetition.
    pub is_folded: bool,
}

/// What happens in a run.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Story {
    /// In the order of their first records, which all differ.
    pub steps: Vec<StoryStep>,
    /// The scenario's title, unless it has none or has kept that of another run.
    pub title: String,
    /// The closing sentence, or the scenario's subtitle.
    pub outcome: String,
    pub log: Arc<EpisodeLog>,
    step_of_episode: Vec<Option<u32>>,
}

impl Story {
    /// A story ends after this many records, which bounds its memory.
    pub const RECORDS_MAX: u32 = 200_000;

    /// The story of the known records, up to the scenario's end. The run must have discarded none.
    pub fn of(run: &Run) -> Story {
        StoryBuilder::new(run).build(run)
    }

    /// The position in `steps` of the step whose episodes include a record.
    pub fn step_of(&self, record: RecordId) -> Option<usize> {
        self.step_of_episode[self.log.owner(record)? as usize].map(|step| step as usize)
    }

    /// The last step that begins at or before a record.
    pub fn step_at(&self, record: RecordId) -> Option<usize> {
        self.steps
            .partition_point(|step| step.first <= record)
            .checked_sub(1)
    }
}

#[derive(Clone)]
enum AnyNarrator {
    Lab(Box<dyn DynNarrator>),
    Causal(Box<CausalNarrator>),
}

/// Follows a run as it grows, and reads each record once.
#[derive(Clone)]
#[non_exhaustive]
pub struct StoryBuilder {
    narrator: AnyNarrator,
    log: Arc<EpisodeLog>,
    trace_revision: u32,
}

impl fmt::Debug for StoryBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("StoryBuilder")
    }
}

impl StoryBuilder {
    pub fn new(run: &Run) -> StoryBuilder {
        let narrator = run.store.machine.start_narrator().map(AnyNarrator::Lab);
        StoryBuilder {
            narrator: narrator.unwrap_or_else(|| AnyNarrator::Causal(Box::default())),
            log: Arc::new(EpisodeLog::new(run.names().len())),
            trace_revision: run.trace().revision(),
        }
    }

    /// Reads the new records, and tells the story so far. The run must have discarded none.
    pub fn build(&mut self, run: &Run) -> Story {
        self.read_new_records(run);
        let writer = StepWriter {
            run,
            log: &self.log,
            narrator: &self.narrator,
        };
        let groups = grouping::group_episodes(run, &self.log);
        let mut step_of_episode = vec![None; self.log.episodes().len()];
        for (step, group) in (0..).zip(&groups) {
            group
                .episodes
                .iter()
                .for_each(|&episode| step_of_episode[episode as usize] = Some(step));
        }
        let steps: Vec<StoryStep> = groups
            .into_iter()
            .map(|group| writer.write_step(group))
            .collect();
        Story {
            title: writer.title(&steps),
            outcome: writer.outcome(),
            steps,
            log: Arc::clone(&self.log),
            step_of_episode,
        }
    }

    fn read_new_records(&mut self, run: &Run) {
        let end = run
            .trace()
            .count_until(run.scenario().until_us)
            .min(Story::RECORDS_MAX);
        if self.trace_revision != run.trace().revision() || end < self.log.record_count() {
            *self = StoryBuilder::new(run);
        }
        let (log, records) = (Arc::make_mut(&mut self.log), run.store.records());
        match &mut self.narrator {
            AnyNarrator::Lab(narrator) => {
                run.store
                    .machine
                    .find_episodes(&mut **narrator, records, end, log)
            }
            AnyNarrator::Causal(narrator) => {
                while log.record_count() < end {
                    log.add_record(records, |id, log| narrator.observe(run, id, log));
                }
            }
        }
    }
}

/// Puts the narrator's sentences and the engine's together.
struct StepWriter<'a> {
    run: &'a Run,
    log: &'a EpisodeLog,
    narrator: &'a AnyNarrator,
}

impl StepWriter<'_> {
    fn ask(&self, query: NarratorQuery<'_>) -> Option<Wording> {
        let store = &self.run.store;
        match self.narrator {
            AnyNarrator::Lab(narrator) => {
                store
                    .machine
                    .ask_narrator(&**narrator, store.records(), self.log, query)
            }
            AnyNarrator::Causal(narrator) => narrator.answer(self.run, self.log, query),
        }
    }

    fn write_step(
        &self,
        StepGroup {
            episodes,
            is_folded,
        }: StepGroup,
    ) -> StoryStep {
        let parts: Vec<Wording> = if is_folded {
            grouping::by_kind(self.log, &episodes)
                .iter()
                .map(|similar| self.describe_repetition(similar))
                .collect()
        } else {
            self.describe_in_order(&episodes)
        };
        let mut headings = parts
            .iter()
            .map(|part| part.heading.as_str())
            .filter(|heading| !heading.is_empty());
        let mut heading = headings.next().unwrap_or_default().to_string();
        if let Some(second) = headings
            .rfind(|other| *other != heading)
            .filter(|_| !is_folded)
        {
            // A heading may start with a name.
            let (word, rest) = second.split_at(second.find([' ', '\'']).unwrap_or(second.len()));
            let is_name = word.chars().skip(1).any(|c| !c.is_lowercase())
                || self.run.display_names().iter().any(|name| {
                    second
                        .strip_prefix(name)
                        .is_some_and(|rest| !rest.starts_with(char::is_alphanumeric))
                });
            heading = format!(
                "{heading}, {}{rest}",
                if is_name {
                    word.into()
                } else {
                    word.to_lowercase()
                }
            );
        }
        let mut texts: Vec<&str> = parts
            .iter()
            .map(|part| part.text.as_str())
            .filter(|text| !text.is_empty())
            .collect();
        texts.dedup();
        let first = self.log.episode(episodes[0]).first;
        let end = episodes
            .iter()
            .map(|&episode| self.log.episode(episode).end)
            .fold(first, RecordId::max);
        StoryStep {
            first,
            end,
            heading,
            text: texts.join(" "),
            episodes,
            is_folded,
        }
    }

    fn describe_in_order(&self, episodes: &[EpisodeId]) -> Vec<Wording> {
        let is_action =
            |episode: &EpisodeId| *self.log.episode(*episode).kind == EpisodeKind::ACTION;
        let mut rest = episodes.len();
        let describe = |chunk: &[EpisodeId]| {
            rest -= chunk.len();
            if is_action(&chunk[0]) {
                self.describe_actions(chunk, rest > 0)
            } else {
                self.describe(chunk[0])
            }
        };
        episodes
            .chunk_by(|a, b| is_action(a) && is_action(b))
            .map(describe)
            .collect()
    }

    fn describe(&self, episode: EpisodeId) -> Wording {
        match *self.log.episode(episode).kind {
            EpisodeKind::ACTION => self.describe_actions(&[episode], false),
            EpisodeKind::OTHER_REQUEST => self.describe_other_request(episode),
            _ => self
                .ask(NarratorQuery::Episode(episode))
                .unwrap_or_default(),
        }
    }

    fn describe_repetition(&self, episodes: &[EpisodeId]) -> Wording {
        let kind = self.log.episode(episodes[0]).kind;
        let count = |plural: &str| {
            let heading = capitalised(&count_in_words(episodes.len(), "", plural));
            Wording::new(&heading, format!("{heading} follow."))
        };
        match *kind {
            _ if episodes.len() == 1 => self.describe(episodes[0]),
            // Only these actions are ever folded.
            EpisodeKind::ACTION => count("refused or waiting requests"),
            EpisodeKind::OTHER_REQUEST => count(kind.plural),
            _ => self
                .ask(NarratorQuery::Repetition(episodes))
                .unwrap_or_else(|| count(kind.plural)),
        }
    }
}
