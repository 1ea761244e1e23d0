//! The story of a run: steps that divide its trace, with a title and a closing sentence.
//!
//! A story depends only on the scenario, so it is the same in the page, in figures and on the
//! command line.

mod actions;
mod causal;
mod commentary;
mod conditions;
mod division;
mod drawing;
mod grouping;
mod groups;
mod passages;
mod silence;
mod summary;
mod survivors;

pub(crate) use actions::explain_action;
pub use commentary::Commentator;
pub use division::handler_of;
pub use drawing::is_drawing;
pub use groups::{COMPETING_CLIENTS_MIN, clients_of, divides, needs_own_lanes};

use crate::Run;
use crate::run::ViolationReport;
use causal::CausalNarrator;
use lightcone_protocol::episodes::{
    Clause, EpisodeId, EpisodeLog, NarratorQuery, Sentence, Wording, log_for_clocks, sentences,
    set_own_lanes,
};
use lightcone_protocol::erased::DynNarrator;
use lightcone_spec::ClockLabels;
use lightcone_trace::{Action, MessageId, RecordId, RecordKind};
use silence::Silences;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

/// A part of the trace, and what is said about it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoryStep {
    pub first: RecordId,
    /// The record before the next step. For the last step, this is `told_until`.
    pub end: RecordId,
    /// The last record that matters to its text. Only routine work follows until `end`.
    pub told_until: RecordId,
    pub heading: String,
    /// The heading without what followed: "Crash" for "Crash, election".
    pub short_heading: String,
    /// All of `sentences`.
    pub text: String,
    /// As the narrators gave them, in the order of their records.
    pub clauses: Vec<Clause>,
    /// The clauses after merging.
    pub sentences: Vec<Sentence>,
    /// The episodes that the step tells, in whole or in part.
    pub episodes: Vec<EpisodeId>,
    /// Whether it stands for a repetition.
    pub is_folded: bool,
    /// Whether it tells only what the story's conditions say too, so that a figure leaves it out.
    pub is_condition: bool,
}

impl StoryStep {
    /// More does not fit under a slide.
    pub const WORDS_MAX: usize = 45;

    /// The sentences that are true by a record.
    pub fn text_until(&self, record: RecordId) -> String {
        let told = self
            .sentences
            .iter()
            .filter(|sentence| sentence.record <= record);
        sentences(&Vec::from_iter(told.map(|sentence| sentence.text.clone())))
    }

    pub fn cites(&self, record: RecordId) -> bool {
        self.clauses.iter().any(|clause| clause.record == record)
    }
}

/// What happens in a run.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Story {
    /// In the order of their first records, which all differ.
    pub steps: Vec<StoryStep>,
    /// The scenario's title, unless it has none or has kept that of another run.
    pub title: String,
    /// The lab's title, or that of the variant that was run, such as "MOESI caches".
    pub variant: String,
    /// A sentence for each unusual setting, for the switches, and for an unusual network.
    pub conditions: Vec<String>,
    /// The closing sentence, or the scenario's subtitle.
    pub outcome: String,
    /// What has gone wrong at each violation, in the words of the steps.
    pub explanations: BTreeMap<RecordId, String>,
    pub log: Arc<EpisodeLog>,
}

impl Story {
    /// A story ends after this many records, which bounds its memory.
    pub const RECORDS_MAX: u32 = 200_000;

    /// The story of the known records, up to the scenario's end. The run must have discarded none.
    pub fn of(run: &Run) -> Story {
        StoryBuilder::new(run).build(run)
    }

    /// The story up to the end of some records. Its title names only what happens in them, and its
    /// closing sentence says how things stand after them.
    pub fn of_part(run: &Run, records: Range<RecordId>) -> Story {
        StoryBuilder::new(run).build_part(run, records, Vec::new(), 0)
    }

    /// The variant and the conditions as sentences.
    pub fn describe_setup(&self) -> String {
        sentences(&[format!("{}.", self.variant), self.conditions.join(" ")])
    }

    /// The position in `steps` of the step that covers a record, if the record is part of an
    /// episode that is told, or a clause cites it.
    pub fn step_of(&self, record: RecordId) -> Option<usize> {
        let step = self.step_at(record)?;
        let episode = self.log.owner(record).map(|id| self.log.episode(id));
        let is_told = episode.is_some_and(grouping::is_told) || self.steps[step].cites(record);
        is_told.then_some(step)
    }

    /// The last step that begins at or before a record.
    pub fn step_at(&self, record: RecordId) -> Option<usize> {
        self.steps
            .partition_point(|step| step.first <= record)
            .checked_sub(1)
    }
}

/// Like [`StoryBuilder::new`], for sentences that stand beside a diagram with these clocks.
pub fn builder_for_clocks(run: &Run, labels: ClockLabels) -> StoryBuilder {
    let narrator = run.store.machine.start_narrator().map(AnyNarrator::Lab);
    StoryBuilder {
        narrator: narrator.unwrap_or_else(|| AnyNarrator::Causal(Box::default())),
        log: Arc::new(log_for_clocks(run.names().len(), labels)),
        survivors: BTreeMap::new(),
        trace_revision: run.trace().revision(),
        labels,
    }
}

/// Like [`Story::of_part`], beside a diagram with these clocks.
pub fn part_for_clocks(run: &Run, records: Range<RecordId>, labels: ClockLabels) -> Story {
    builder_for_clocks(run, labels).build_part(run, records, Vec::new(), 0)
}

/// A plain sentence for the record of an action, whose label only lists arguments. `None` for other
/// records, and for a request that its lab has no words for.
pub fn describe_action_record(run: &Run, id: RecordId) -> Option<String> {
    write_alone(run, id, |writer, action| writer.describe_alone(id, action))
}

/// The action of a record as a noun phrase, such as "P1's request to write x = 2".
pub fn name_action_record(run: &Run, id: RecordId) -> Option<String> {
    write_alone(run, id, |writer, action| Some(writer.name_action(action)))
}

/// Words for the action of a record. They must not depend on earlier events, because the narrator
/// has read none.
fn write_alone(
    run: &Run,
    id: RecordId,
    write: impl FnOnce(&StepWriter<'_>, &Action) -> Option<String>,
) -> Option<String> {
    let action = run.action_of(id)?;
    write(&StoryBuilder::new(run).writer(run, id..id + 1, id), action)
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
    /// For each heal, the messages that have outlasted the partition.
    survivors: BTreeMap<RecordId, Vec<MessageId>>,
    trace_revision: u32,
    labels: ClockLabels,
}

impl fmt::Debug for StoryBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("StoryBuilder")
    }
}

/// A text with the names that the steps give to messages, in place of ids such as `P2#1`. It stays
/// as it is if `builder` has read another trace.
pub fn with_names_of_steps(builder: &StoryBuilder, run: &Run, text: &str) -> String {
    let StoryBuilder { log, narrator, .. } = builder;
    let is_current = run
        .trace()
        .has_kept(log.record_count(), builder.trace_revision);
    let reworded = match narrator {
        AnyNarrator::Lab(narrator) if is_current => {
            let query = NarratorQuery::Violation(text);
            let store = &run.store;
            store
                .machine
                .ask_narrator(&**narrator, store.records(), log, query)
        }
        _ => None,
    };
    reworded.map_or_else(|| text.into(), |wording| wording.text)
}

impl StoryBuilder {
    /// How many of the last steps new records may still join, split or fold.
    pub const OPEN_STEPS: usize = 3;

    pub fn new(run: &Run) -> StoryBuilder {
        builder_for_clocks(run, ClockLabels::Vector)
    }

    /// Reads the new records, and tells the story so far. The run must have discarded none.
    pub fn build(&mut self, run: &Run) -> Story {
        self.build_part(run, 0..RecordId::MAX, Vec::new(), 0)
    }

    /// Continues a story up to the record `end`, and writes only the last few of its `steps` again.
    /// The others keep their words, even where [`StoryBuilder::build`] would use hindsight.
    pub fn extend(&mut self, run: &Run, mut steps: Vec<StoryStep>, end: RecordId) -> Story {
        let kept_count = steps.len().saturating_sub(StoryBuilder::OPEN_STEPS);
        let told_from = match kept_count {
            0 => 0,
            count => steps[count].first,
        };
        steps.truncate(kept_count);
        self.build_part(run, 0..end, steps, told_from)
    }

    /// `earlier_steps` tell what happens before `told_from`.
    fn build_part(
        &mut self,
        run: &Run,
        part: Range<RecordId>,
        earlier_steps: Vec<StoryStep>,
        told_from: RecordId,
    ) -> Story {
        let scenario_end = run.trace().count_until(run.scenario().until_us);
        self.read_new_records(run, scenario_end.min(part.end));
        let writer = self.writer(run, part, told_from);
        let passages = writer.passages(grouping::group_episodes(run, &self.log));
        let mut steps = division::divide(&writer, &passages, earlier_steps);
        conditions::mark_steps(run, &mut steps);
        let (variant, conditions) = conditions::describe(run);
        let explain =
            |found: ViolationReport| (found.id, with_names_of_steps(self, run, &found.explain));
        Story {
            explanations: run.violations().into_iter().map(explain).collect(),
            variant,
            conditions,
            title: writer.title(),
            outcome: writer.outcome(),
            steps,
            log: Arc::clone(&self.log),
        }
    }

    fn writer<'a>(
        &'a self,
        run: &'a Run,
        part: Range<RecordId>,
        told_from: RecordId,
    ) -> StepWriter<'a> {
        StepWriter {
            run,
            part,
            told_from,
            log: &self.log,
            survivors: &self.survivors,
            silences: Silences::new(run, &self.log),
            narrator: &self.narrator,
        }
    }

    /// Whether the last handler that the causal narrator read has grown since. The narrator reads
    /// whole handlers, so it then has to start again.
    fn has_half_a_handler(&self, run: &Run, end: RecordId) -> bool {
        let next = self.log.record_count();
        matches!(self.narrator, AnyNarrator::Causal(_))
            && next < end
            && *handler_of(run.trace(), next).start() < next
    }

    fn read_new_records(&mut self, run: &Run, end_max: RecordId) {
        let end = end_max.min(Story::RECORDS_MAX);

        // The log can only grow. Start again if it has records that have changed or lie past `end`.
        let read_count = self.log.record_count();
        let has_changed = !run.trace().has_kept(read_count, self.trace_revision);
        if has_changed || end < read_count || self.has_half_a_handler(run, end) {
            *self = builder_for_clocks(run, self.labels);
        }
        self.trace_revision = run.trace().revision();

        for id in self.log.record_count()..end {
            if run.trace().record(id).kind == RecordKind::Heal {
                self.read_until(run, id);
                let survivors = survivors::find_survivors(run, &self.log, id);
                self.survivors.insert(id, survivors);
            }
        }
        self.read_until(run, end);
    }

    fn read_until(&mut self, run: &Run, end: RecordId) {
        let log = Arc::make_mut(&mut self.log);
        set_own_lanes(log, groups::main_group_needs_own_lanes(run));
        let records = run.store.records();
        let first_new = log.episodes().len() as u32;
        match &mut self.narrator {
            AnyNarrator::Lab(narrator) => {
                run.store
                    .machine
                    .find_episodes(&mut **narrator, records, end, log)
            }
            AnyNarrator::Causal(narrator) => narrator.read(run, end, log),
        }
        drawing::hide_arrival_times(run, log, first_new);
    }
}

/// Collects the narrator's words and the engine's.
struct StepWriter<'a> {
    run: &'a Run,
    /// The records that the title and the closing sentence are about.
    part: Range<RecordId>,
    /// Earlier records have their steps already.
    told_from: RecordId,
    log: &'a EpisodeLog,
    survivors: &'a BTreeMap<RecordId, Vec<MessageId>>,
    silences: Silences<'a>,
    narrator: &'a AnyNarrator,
}

impl StepWriter<'_> {
    /// The name of an event, as in the diagram: the user's, or else the lab's if that is still free.
    fn name_event(&self, id: RecordId) -> Option<String> {
        if let Some(name) = self.run.event_name(id) {
            return Some(name.into());
        }
        let name = self.ask(NarratorQuery::EventName(id))?.text;
        self.run.keeps_event_name(&name).then_some(name)
    }

    /// Puts an event's name, and any `remark` on it, before the first sentence about it.
    fn with_event_names(
        &self,
        mut sentences: Vec<Sentence>,
        remark: &dyn Fn(RecordId) -> Option<String>,
    ) -> Vec<Sentence> {
        let mut previous = None;
        for sentence in &mut sentences {
            let mut handler = handler_of(self.run.trace(), sentence.record);
            let named = handler.find_map(|id| Some((id, self.name_event(id)?)));
            if named != previous
                && let Some((event, name)) = &named
            {
                let remark = remark(*event).unwrap_or_default();
                sentence.text = format!("Event {name}{remark}: {}", sentence.text);
            }
            previous = named;
        }
        sentences
    }

    fn ask(&self, query: NarratorQuery<'_>) -> Option<Wording> {
        let store = &self.run.store;
        match self.narrator {
            AnyNarrator::Lab(narrator) => {
                store
                    .machine
                    .ask_narrator(&**narrator, store.records(), self.log, query)
            }
            AnyNarrator::Causal(narrator) => {
                narrator.answer(self.run, self.log, &self.silences, query)
            }
        }
    }
}
