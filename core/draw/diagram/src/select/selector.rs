//! The rules by which a run's selection follows from the user's choices.
//!
//! Whether a selection is clear needs a picture to be measured, so the module `plan` chooses among them.

use super::choices::{Choices, DetailLevel};
use super::drawing::Drawing;
use super::highlights::{Highlights, RangeFinder};
use super::lanes::Lanes;
use super::overview::losses::explaining_losses;
use super::overview::untold::{Stretch, untold_stretches};
use super::overview::{OverviewPlan, PlanRequest, StepDetail};
use super::pointer::Pointer;
use super::selection::{MARKS_MAX, Selection};
use super::steps::KeyEvent;
use super::wording::Wording;
use crate::index::DiagramIndex;
use crate::index::filter::RecordFilter;
use lightcone_base::sort::set_of;
use lightcone_engine::Run;
use lightcone_engine::story::{COMPETING_CLIENTS_MIN, Story, clients_of, needs_own_lanes};
use lightcone_spec::ClockLabels;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::cell::OnceCell;
use std::sync::Arc;

/// The most crossings of arrows in a clear picture.
const CROSSINGS_MAX: usize = 70;
/// The lower limit on crossings for a story with repetition, which could be folded away.
const REPETITIVE_CROSSINGS_MAX: usize = 30;
/// The most arrows that can be followed among the losses of a partition.
const PARTITIONED_ARROWS_MAX: usize = 50;
/// The most arrows that are worth drawing although they are part of no automatic step.
const UNTOLD_ARROWS_MAX: usize = 8;

/// Between more lanes or more marks, rows have no room for the longest name of a state.
const WORDY_LANES_MAX: usize = 6;
const WORDY_MARKS_MAX: usize = 44;

/// No screen has room for more marks in one row.
const ROW_MARKS_MAX: usize = 1_000;

pub(crate) struct Selector<'a> {
    pub(crate) run: &'a Run,
    pub(crate) index: &'a DiagramIndex,
    story: &'a Arc<Story>,
    pub(crate) choices: &'a Choices,
    /// The summary of the whole run, which still has its idle lanes.
    base: Selection,
    untold: OnceCell<Vec<Stretch>>,
}

impl<'a> Selector<'a> {
    /// `run` has been simulated to its end.
    pub(crate) fn new(
        run: &'a Run,
        index: &'a DiagramIndex,
        story: &'a Arc<Story>,
        choices: &'a Choices,
    ) -> Selector<'a> {
        // What the user hides or shows has no part in the automatic choices, so it rearranges nothing.
        let mut base = Selection {
            overrides: Arc::default(),
            ..Selection::unplanned(run, index, choices)
        };
        if let Some((first, last)) = index.filter().and_then(RecordFilter::ends) {
            base.records = first..last + 1;
        }
        if choices.shows_steps {
            base.excerpt = Highlights::among(run, index, story, &base.records);
            base.told = told_records(run, index, &base.excerpt, story);
        }

        let mut selector = Selector {
            run,
            index,
            story,
            choices,
            base,
            untold: OnceCell::new(),
        };
        let groups = index.hints.run.groups.iter();
        let joined = groups.filter(|group| !selector.needs_lanes(&group.members));
        selector.base.lanes.joined = joined
            .filter_map(|group| group.members.first().copied())
            .collect();
        selector.base.lanes.toggle_groups(&choices.toggled_groups);
        selector
    }

    /// The summary, or every event if that was chosen.
    pub(crate) fn summary(&self) -> Selection {
        self.finish(self.base.clone())
    }

    /// The summary with a fold for the opening round, such as the first election, if its author does not tell that.
    pub(crate) fn summary_after_opening(&self) -> Option<Selection> {
        let is_untold = self.untold().first()?.steps == (0..1);
        (is_untold && self.opens_with_round() && !self.needs_summary())
            .then(|| self.finish(self.planned(StepDetail::Arrows)))
    }

    /// The summary of the steps, in rows.
    pub(crate) fn summary_in_rows(&self) -> Selection {
        self.finish_rows(self.base.clone())
    }

    /// What the steps tell, in rows.
    pub(crate) fn steps_in_rows(&self, closed_detail: StepDetail) -> Selection {
        let mut selection = self.planned(closed_detail);
        if self.joins_subject() && selection.lanes.order.is_empty() {
            // With the group between its clients, fewer arrows cross a lane.
            let clients = clients_of(self.run, &self.index.hints.run.groups[0].members);
            selection.lanes.order = Vec::from_iter(clients.iter().copied().take(clients.len() / 2));
        }
        self.finish_rows(selection)
    }

    /// The base with a plan of what the steps tell.
    fn planned(&self, closed_detail: StepDetail) -> Selection {
        let request = PlanRequest {
            story: self.story,
            open: &self.open_steps(),
            closed_detail,
            // A bar takes no more room than a fold, and says who took part.
            folds_opening: closed_detail == StepDetail::Arrows && self.has_mere_opening(),
            has_clocks: self.base.labels != ClockLabels::None,
            pinned: &self.pinned(),
            untold: self.is_authored().then(|| self.untold()),
        };
        let mut selection = self.base.clone();
        let plan = OverviewPlan::new(self.run, self.index, &request);
        selection.told.retain(|&id| !plan.is_folded(id));
        selection.plan = Some(Arc::new(plan));
        selection
    }

    /// Leaves out what lies before and after an author's steps, unless a plan gives that a row of its
    /// own, or a text names one of its events.
    fn finish_rows(&self, mut selection: Selection) -> Selection {
        selection.wants_rows = true;
        let has_fold = selection.plan.is_some() && !self.untold().is_empty();
        let is_whole = self.index.filter().is_none() && self.choices.named.is_empty();
        if self.is_authored() && is_whole && !has_fold {
            let drawing = selection.drawing(self.run, self.index, MARKS_MAX);
            let story = RangeFinder::new(&drawing, self.story).story(&selection.excerpt.events);
            selection.records.start = story.start;
            if story.end < self.run.trace().len() {
                selection.records.end = story.end;
            }
        }
        let mut selection = self.finish(selection);
        let drawing = selection.drawing(self.run, self.index, MARKS_MAX);
        if drawing.lanes.count() <= WORDY_LANES_MAX && drawing.marks.len() <= WORDY_MARKS_MAX {
            selection.wording = Wording::Usual;
        }
        selection
    }

    fn finish(&self, selection: Selection) -> Selection {
        let mut selection = selection.settled(self.run, self.index, Arc::clone(self.story));
        let drawing = selection.drawing(self.run, self.index, ROW_MARKS_MAX);
        selection.is_tangled = drawing.is_dense
            || self.is_tangled(&drawing)
            || (drawing.plan.is_none()
                && !self.needs_summary()
                && !self.is_authored()
                && self.has_misleading_columns());
        selection
    }

    pub(crate) fn is_authored(&self) -> bool {
        self.base.excerpt.is_authored(self.run)
    }

    /// Whether each message of the summary matters, so that rows must not leave any out.
    pub(crate) fn needs_summary(&self) -> bool {
        let is_about_clocks =
            self.index.hints.run.features_clocks && self.base.labels != ClockLabels::None;
        // If messages are always held, the user has chosen each one. In a run about clocks each event
        // counts, so only repetition could go.
        self.story.steps.is_empty()
            || self.choices.detail != DetailLevel::Overview
                && (self.index.filter().is_some()
                    || self.run.scenario().setup.is_always_holding()
                    || (is_about_clocks && !self.has_repetition()))
    }

    /// Whether an author tells all of the summary, so that rows can keep it.
    pub(crate) fn may_keep_summary(&self) -> bool {
        self.choices.detail != DetailLevel::Overview
            && self.is_authored()
            && !self.joins_subject()
            && self.untold().is_empty()
    }

    /// Whether the processes that the lab is about share a lane.
    pub(crate) fn joins_subject(&self) -> bool {
        self.index.hints.groups_are_subject && !self.base.lanes.joined.is_empty()
    }

    /// The records that every plan draws: the events of an author's steps, and of violations.
    fn pinned(&self) -> Vec<RecordId> {
        let steps = self.base.excerpt.events.iter();
        let authored = steps.filter(|step| !step.is_automatic());
        let events = authored.map(|step| step.id);
        events.chain(self.base.lit.iter().copied()).collect()
    }

    /// Whether a summary's columns would not match the steps: a request is served only later, or a
    /// fault has no column.
    fn has_misleading_columns(&self) -> bool {
        let has_column = |request| {
            self.index
                .hints
                .record(request)
                .is_some_and(|hints| hints.column.is_some())
        };
        let has_faults = !self.index.changes().is_empty();
        let mut episodes = self.story.log.episodes().iter();
        episodes.any(|episode| {
            episode.request.is_some_and(|request| {
                (has_faults || request < episode.first) && has_column(request)
            })
        })
    }

    /// Whether arrows are hard to follow even if they have room. An author may want a round in
    /// which all talk to all.
    fn is_tangled(&self, drawing: &Drawing) -> bool {
        let is_partition =
            |&id: &RecordId| self.run.trace().record(id).kind == RecordKind::Partition;
        if drawing.arrows.len() > PARTITIONED_ARROWS_MAX
            && self.index.changes().iter().any(is_partition)
        {
            return true;
        }
        if self.is_mostly_untold(drawing) {
            return true;
        }
        let is_authored = self.is_authored();
        let untold = drawing
            .arrows
            .iter()
            .filter(|drawn| self.story.step_of(drawn.arrow.end).is_none());
        if !is_authored && untold.count() > UNTOLD_ARROWS_MAX {
            return true;
        }
        let limit = if self.has_repetition() {
            REPETITIVE_CROSSINGS_MAX
        } else {
            CROSSINGS_MAX
        };
        (self.has_repetition() || !is_authored) && drawing.has_more_crossings_than(limit)
    }

    /// The stretches that an author does not tell. Each event matters if it has a clock.
    fn untold(&self) -> &[Stretch] {
        let Selector {
            run, index, story, ..
        } = *self;
        self.untold.get_or_init(|| {
            if !self.is_authored() || index.hints.run.features_clocks {
                return Vec::new();
            }
            let lanes = Lanes::of(run, index, &self.base, Pointer::NONE);
            untold_stretches(run, index, story, &self.pinned(), &|node| {
                lanes.is_grouped(node)
            })
        })
    }

    /// Whether most arrows of a summary belong to stretches that its author does not tell.
    fn is_mostly_untold(&self, drawing: &Drawing) -> bool {
        let untold: usize = self.untold().iter().map(|stretch| stretch.arrows).sum();
        drawing.plan.is_none() && 2 * untold > drawing.arrows.len()
    }

    /// Whether the first step, such as an election, is over before the user does anything, in a run that is
    /// about requests or has a later round of its own.
    fn has_mere_opening(&self) -> bool {
        let Story { steps, log, .. } = &**self.story;
        let Some(first) = steps.first() else {
            return false;
        };
        let landmarks = self.index.landmarks();
        let is_undisturbed = landmarks.first().is_some_and(|&id| id > first.told_until);
        !self.is_authored()
            && self.choices.detail != DetailLevel::Steps
            && is_undisturbed
            && self.opens_with_round()
            && log.episodes().iter().any(|episode| {
                episode.request.is_some()
                    || (episode.round.is_some() && episode.first > first.told_until)
            })
    }

    fn opens_with_round(&self) -> bool {
        let Story { steps, log, .. } = &**self.story;
        let mut episodes = steps.iter().take(1).flat_map(|first| &first.episodes);
        episodes.any(|&id| log.episode(id).round.is_some())
    }

    fn has_repetition(&self) -> bool {
        self.story.steps.iter().any(|step| step.is_folded)
    }

    /// The positions of the steps that the user has opened, or in which messages are held.
    fn open_steps(&self) -> Vec<usize> {
        let step = |&id: &RecordId| self.story.step_at(id);
        let mut open: Vec<usize> = self.choices.open.iter().filter_map(step).collect();
        // A sentence for a part of a repetition needs its events.
        let events = self
            .base
            .excerpt
            .events
            .iter()
            .filter(|event| event.is_automatic());
        let is_inside = |&(position, id): &(usize, RecordId)| {
            let step = &self.story.steps[position];
            step.is_folded && step.first != id
        };
        let placed = events.filter_map(|event| Some((step(&event.id)?, event.id)));
        open.extend(placed.filter(is_inside).map(|(position, _)| position));

        let trace = self.run.trace();
        for period in self.run.scenario().setup.hold_periods() {
            let held = trace.first_at(period.from_us)
                ..period
                    .until_us
                    .map_or(trace.len(), |us| trace.count_until(us));
            let mut steps = Vec::from_iter(held.filter_map(|id| self.story.step_of(id)));
            // Steps are in the order of their records.
            steps.dedup();
            open.extend(steps);
        }
        open
    }

    /// Whether a group's `members` get lanes of their own.
    ///
    /// Those that the lab is about have them, unless an example tells a story of competing clients or
    /// the user wants an overview. Others get them if the scenario says so, an author names one, or
    /// an episode is about them.
    fn needs_lanes(&self, members: &[NodeId]) -> bool {
        let is_subject = self.index.hints.groups_are_subject;
        let is_overview = self.choices.detail == DetailLevel::Overview;
        // Only rows have a place for what happens within their shared lane.
        let has_axis = matches!(
            self.choices.detail,
            DetailLevel::Summary | DetailLevel::EveryEvent
        );
        if is_subject && (has_axis || self.index.filter().is_some()) {
            return true;
        }
        if let Some(kept) = self.choices.kept_lanes.as_ref().filter(|_| !is_overview) {
            let is_expanded = members.iter().any(|member| kept.expanded.contains(member));
            return is_expanded || needs_own_lanes(self.run, members, 0);
        }
        let is_example = self.is_authored() || self.run.scenario().example().is_some();
        if is_subject && !is_overview && !is_example {
            return true;
        }

        let is_named =
            |event: &KeyEvent| members.iter().any(|&member| event.names(self.run, member));
        let mut told = self.story.steps.iter().flat_map(|step| &step.episodes);
        let clients_min = if is_subject { COMPETING_CLIENTS_MIN } else { 1 };
        needs_own_lanes(self.run, members, clients_min)
            || self.base.excerpt.events.iter().any(is_named)
            || !self.is_authored()
                && told.any(|&episode| self.story.log.episode(episode).kind.expands_group)
    }
}

/// The records that the automatic steps mention, and the losses that explain them.
fn told_records(
    run: &Run,
    index: &DiagramIndex,
    steps: &Highlights,
    story: &Story,
) -> Vec<RecordId> {
    let automatic = steps.events.iter().filter(|event| event.is_automatic());
    let mut shown = set_of(automatic.filter_map(|event| story.step_at(event.id)));
    shown.retain(|&step| !story.steps[step].is_folded);
    let clauses = shown.iter().flat_map(|&step| &story.steps[step].clauses);
    let mut told = Vec::from_iter(clauses.map(|clause| clause.record));

    // The count of the retries stands for their losses.
    let retries = &index.hints.summary.retries;
    let losses = explaining_losses(run, story, shown.iter().copied()).into_iter();
    let losses = losses.map(|(_, loss)| loss);
    told.extend(losses.filter(|&loss| retries.futile(run.trace().record(loss).message).is_none()));
    told.sort_unstable();
    told
}
