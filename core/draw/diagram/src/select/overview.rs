//! What an overview draws of each step of a story: its arrows, only the featured ones, a bar, or a
//! fold.
//!
//! [`told`] finds what the steps tell, and all its causes. [`rounds`] then closes some of
//! those messages into bars. So less detail never loses a cause.

pub(crate) mod losses;
mod rounds;
mod told;
pub(crate) mod untold;

use crate::index::DiagramIndex;
use crate::index::SubjectId;
use crate::index::causes::send_of;
use crate::index::folding::Unfolded;
use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryStep};
use lightcone_protocol::episodes::{EpisodeId, Prominence};
use lightcone_trace::hints::Hue;
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind, Trace};
use std::collections::BTreeMap;
use std::sync::Arc;
use told::Told;
use untold::Stretch;

/// A repetition of more episodes than this opens only as far as their featured records.
const OPEN_EPISODES_MAX: usize = 6;

/// How one step is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepDetail {
    Arrows,
    Outline,
    Folded,
}

/// The records that belong to a step.
#[derive(Clone, Debug)]
pub(crate) struct Section {
    /// The position of its step in the story. A fold may also cover later ones.
    pub(crate) step: usize,
    pub(crate) first: RecordId,
    /// The end of what it tells.
    pub(crate) last: RecordId,
    /// The name of its fold.
    pub(crate) heading: String,
    pub(crate) detail: StepDetail,
    /// Whether it was asked to be open, so that it draws all that a summary would.
    pub(crate) is_open: bool,
    /// The send of the first lost message that explains it.
    pub(crate) first_cause: Option<RecordId>,
}

/// A closed round of messages.
#[derive(Clone, Debug)]
pub(crate) struct Bar {
    /// Who took part, each with the subject that selects its track. The first leads the round.
    pub(crate) members: Vec<(NodeId, Option<SubjectId>)>,
    pub(crate) hue: Hue,
    /// What the round is, such as "election", longest wording first.
    pub(crate) wordings: Vec<String>,
    episode: Option<EpisodeId>,
    receives: Vec<RecordId>,
}

/// The records and bars that an overview draws.
#[derive(Debug)]
pub struct OverviewPlan {
    pub(crate) story: Arc<Story>,
    has_clocks: bool,
    /// Whether its steps have only their outlines, with bars for rounds.
    pub is_outline: bool,
    /// Whether an author has chosen the steps.
    pub(crate) is_authored: bool,
    /// In order. There is one for each of the story's steps, or for a stretch that no author tells.
    pub(crate) sections: Vec<Section>,
    /// What may be drawn, sorted. A frame then costs nothing for the rest.
    pub(crate) records: Vec<RecordId>,
    messages: Vec<MessageId>,
    /// The ends of the arrows that have no part in the outcome of their round. Sorted.
    minor_arrows: Vec<RecordId>,
    /// By the record at which each stands.
    pub(crate) bars: BTreeMap<RecordId, Bar>,
    /// The record of the bar for each send and receive in a closed round.
    closed: BTreeMap<RecordId, RecordId>,
    /// The round trips and the retries that its steps tell.
    pub(crate) unfolded: Unfolded,
    /// The records at which a step says that a link layer buffers a message, by its send and receiver.
    pub(crate) bufferings: BTreeMap<(RecordId, NodeId), RecordId>,
}

impl PartialEq for OverviewPlan {
    fn eq(&self, other: &OverviewPlan) -> bool {
        (&self.story.steps, &self.records) == (&other.story.steps, &other.records)
    }
}

/// What a plan is made from.
pub(crate) struct PlanRequest<'a> {
    pub(crate) story: &'a Arc<Story>,
    /// Positions among the story's steps.
    pub(crate) open: &'a [usize],
    /// How a step is drawn that is neither open nor a repetition.
    pub(crate) closed_detail: StepDetail,
    /// Whether the first step only sets the stage.
    pub(crate) folds_opening: bool,
    pub(crate) has_clocks: bool,
    /// Records that are drawn in any case.
    pub(crate) pinned: &'a [RecordId],
    /// `None` unless an author has chosen the steps.
    pub(crate) untold: Option<&'a [Stretch]>,
}

impl OverviewPlan {
    pub(crate) fn new(run: &Run, index: &DiagramIndex, request: &PlanRequest<'_>) -> OverviewPlan {
        let PlanRequest {
            story,
            open,
            closed_detail,
            folds_opening,
            has_clocks,
            pinned,
            untold,
        } = *request;
        let section = |(i, step): (usize, &StoryStep)| {
            let is_open = open.contains(&i);
            let detail = match is_open {
                true => open_detail(story, step),
                false if step.is_folded || (i == 0 && folds_opening) => StepDetail::Folded,
                false => closed_detail,
            };
            new_section(story, i, detail, is_open)
        };
        let mut sections = Vec::from_iter(story.steps.iter().enumerate().map(section));
        for stretch in untold.unwrap_or_default().iter().rev() {
            if !open.iter().any(|step| stretch.steps.contains(step)) {
                let column = untold_section(story, stretch);
                sections.splice(stretch.steps.clone(), [column]);
            }
        }

        let mut unfolded = Unfolded::default();
        // An author's steps replace the automatic ones, and are among the pinned records.
        let automatic: &[_] = if untold.is_none() { &story.steps } else { &[] };
        let clauses = automatic
            .iter()
            .filter(|step| !step.is_folded)
            .flat_map(|step| &step.clauses);
        let cited = clauses
            .map(|clause| clause.record)
            .chain(pinned.iter().copied());
        for id in cited.filter(|&id| id < run.trace().len()) {
            unfolded.add_told(run.trace(), index, id);
        }

        let mut plan = OverviewPlan {
            story: Arc::clone(story),
            has_clocks,
            is_outline: closed_detail == StepDetail::Outline,
            is_authored: untold.is_some(),
            sections,
            unfolded,
            records: Vec::new(),
            messages: Vec::new(),
            minor_arrows: Vec::new(),
            bars: BTreeMap::new(),
            closed: BTreeMap::new(),
            bufferings: told_bufferings(run.trace(), story),
        };

        let unfolded_steps = plan
            .sections
            .iter()
            .filter(|section| section.detail != StepDetail::Folded);
        let steps = unfolded_steps.map(|section| section.step);
        let losses = losses::explaining_losses(run, story, steps);
        for &(step, loss) in &losses {
            let send = run.trace().record(loss).cause;
            let section = plan
                .sections
                .partition_point(|section| section.step <= step)
                - 1;
            let first_cause = &mut plan.sections[section].first_cause;
            *first_cause = Some(first_cause.map_or(send, |first| first.min(send)));
        }
        let mut kept = pinned.to_vec();
        kept.extend(losses.iter().map(|&(_, loss)| loss));

        let mut told = Told::new(run, index, &plan, &kept);
        let unfolded = told.unfolded();
        told.fold(&unfolded);
        let bars = told.close_rounds();
        let minor_arrows = told.minor_arrows();
        let (mut records, messages) = told.into_lists();
        records.extend(bars.keys());
        let mut closed = BTreeMap::new();
        for (&place, bar) in &bars {
            for &receive in &bar.receives {
                closed.extend([(send_of(run.trace(), receive), place), (receive, place)]);
            }
        }
        OverviewPlan {
            records: Vec::from_iter(records),
            messages,
            minor_arrows,
            closed,
            bars,
            unfolded,
            ..plan
        }
    }

    /// The record of the bar that stands for a record: that of its round, or else one of its
    /// episode in its step.
    pub(crate) fn bar_of(&self, id: RecordId) -> Option<RecordId> {
        if let Some(&place) = self.closed.get(&id) {
            return Some(place);
        }
        let episode = self.story.log.owner(id)?;
        let step = &self.story.steps[self.story.step_at(id)?];
        let mut bars = self.bars.range(step.first..=step.end.max(id));
        Some(*bars.find(|(_, bar)| bar.episode == Some(episode))?.0)
    }

    /// Whether a record sends or receives a message for which a bar stands.
    pub fn is_in_bar(&self, id: RecordId) -> bool {
        self.closed.contains_key(&id)
    }

    pub(crate) fn starts_section(&self, id: RecordId) -> bool {
        self.sections
            .binary_search_by_key(&id, |section| section.first)
            .is_ok()
    }

    pub(crate) fn shows(&self, id: RecordId) -> bool {
        self.records.binary_search(&id).is_ok()
    }

    pub(crate) fn shows_message(&self, id: MessageId) -> bool {
        self.messages.binary_search(&id).is_ok()
    }

    pub(crate) fn ends_minor_arrow(&self, id: RecordId) -> bool {
        self.minor_arrows.binary_search(&id).is_ok()
    }

    pub(crate) fn is_featured(&self, id: RecordId) -> bool {
        self.story.log.prominence(id) == Prominence::Featured
    }

    /// The section that tells a record.
    pub(crate) fn section_of(&self, id: RecordId) -> Option<&Section> {
        self.story.step_of(id)?;
        self.section_at(id)
    }

    /// The position of the last section that begins at or before a record.
    pub(crate) fn position_at(&self, id: RecordId) -> Option<usize> {
        let count = self.sections.partition_point(|section| section.first <= id);
        count.checked_sub(1)
    }

    pub(crate) fn section_at(&self, id: RecordId) -> Option<&Section> {
        Some(&self.sections[self.position_at(id)?])
    }

    /// If a record is closed, the record that stands for it: that of its bar, or the first of its
    /// step.
    pub fn representative(&self, id: RecordId) -> Option<RecordId> {
        if self.shows(id) && !self.bars.contains_key(&id) {
            return None;
        }
        if let Some(&place) = self.closed.get(&id) {
            return Some(place);
        }
        let section = self
            .section_of(id)
            .filter(|section| section.detail != StepDetail::Arrows)?;
        Some(self.bar_of(id).unwrap_or(section.first))
    }

    /// Whether a record lies in a fold, which has a name instead of arrows.
    pub fn is_folded(&self, id: RecordId) -> bool {
        self.fold_at(id).is_some()
    }

    /// The fold that a record lies in.
    pub(crate) fn fold_at(&self, id: RecordId) -> Option<&Section> {
        self.section_at(id)
            .filter(|section| section.detail == StepDetail::Folded && id <= section.last)
    }
}

fn told_bufferings(trace: &Trace, story: &Story) -> BTreeMap<(RecordId, NodeId), RecordId> {
    let mut found = BTreeMap::new();
    for clause in story.steps.iter().flat_map(|step| &step.clauses) {
        let record = trace.record(clause.record);
        if record.kind == RecordKind::Link {
            found.insert((record.cause, record.node), clause.record);
        }
    }
    found
}

fn has_outline(story: &Story, step: &StoryStep) -> bool {
    let is_featured = |id| {
        story.log.prominence(id) == Prominence::Featured
            && story.step_of(id) == story.step_of(step.first)
    };
    step.episodes
        .iter()
        .any(|&episode| story.log.episode(episode).round.is_some())
        || (step.first..=step.end).any(is_featured)
}

/// How an open step is drawn. See [`OPEN_EPISODES_MAX`].
fn open_detail(story: &Story, step: &StoryStep) -> StepDetail {
    let is_long = step.is_folded && step.episodes.len() > OPEN_EPISODES_MAX;
    if is_long && has_outline(story, step) {
        StepDetail::Outline
    } else {
        StepDetail::Arrows
    }
}

fn new_section(story: &Story, position: usize, detail: StepDetail, is_open: bool) -> Section {
    let step = &story.steps[position];
    Section {
        step: position,
        first: step.first,
        last: step.told_until,
        heading: step.heading.clone(),
        detail,
        is_open,
        first_cause: None,
    }
}

/// The fold for some steps that no author tells.
fn untold_section(story: &Story, stretch: &Stretch) -> Section {
    let steps = &story.steps[stretch.steps.clone()];
    Section {
        step: stretch.steps.start,
        first: steps[0].first,
        last: steps[steps.len() - 1].told_until,
        heading: stretch.heading.clone(),
        detail: StepDetail::Folded,
        is_open: false,
        first_cause: None,
    }
}
