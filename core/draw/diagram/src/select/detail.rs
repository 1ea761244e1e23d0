//! The choice between a summary and an overview, and the plan of an overview.

use crate::index::DiagramIndex;
use crate::layout::view::{DiagramView, Mode};
use crate::select::drawing::Content;
use crate::select::lanes::Lanes;
use crate::select::overview::untold::{Stretch, untold_stretches};
use crate::select::overview::{OverviewPlan, PlanRequest, StepDetail};
use crate::select::steps::KeyEvent;
use lightcone_engine::Run;
use lightcone_engine::story::{COMPETING_CLIENTS_MIN, Story, clients_of, divides, needs_own_lanes};
use lightcone_spec::ClockLabels;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

/// The most crossings of arrows in a clear picture.
const CROSSINGS_MAX: usize = 70;
/// The lower limit on crossings for a story with repetition, which could be folded away.
const REPETITIVE_CROSSINGS_MAX: usize = 30;
/// The most arrows that can be followed among the losses of a partition.
const PARTITIONED_ARROWS_MAX: usize = 50;
/// The most arrows that are worth drawing although they are part of no automatic step.
const UNTOLD_ARROWS_MAX: usize = 8;

/// How much a view that hides bookkeeping shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum DetailLevel {
    /// The summary if it fits one row. Otherwise rows, with as many arrows as the page allows.
    #[default]
    Automatic,
    Summary,
    /// Rows, in which rounds among servers are bars.
    Overview,
}

/// A level of detail, and the steps that are open in an overview.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DetailRequest {
    pub level: DetailLevel,
    /// The open steps, each identified by one of its records.
    pub open: Vec<RecordId>,
}

impl DetailRequest {
    pub fn new(level: DetailLevel, open: Vec<RecordId>) -> DetailRequest {
        DetailRequest { level, open }
    }
}

/// The records that every overview draws: the events of an author's steps, and of violations.
fn pinned_by(view: &DiagramView) -> Vec<RecordId> {
    let authored = view
        .excerpt
        .events
        .iter()
        .filter(|step| !step.is_automatic());
    let events = authored.map(|step| step.id);
    events.chain(view.lit.iter().copied()).collect()
}

pub(crate) struct DetailChooser<'a> {
    pub(crate) run: &'a Run,
    pub(crate) index: &'a DiagramIndex,
    pub(crate) story: &'a Arc<Story>,
    pub(crate) request: &'a DetailRequest,
    /// Every candidate for a figure asks for these, and most candidates have the same.
    untold: RefCell<Option<(UntoldKey, Rc<[Stretch]>)>>,
}

/// What a view's untold stretches depend on: its pinned records, and the processes that share a lane.
type UntoldKey = (Vec<RecordId>, Vec<NodeId>);

impl<'a> DetailChooser<'a> {
    pub(crate) fn new(
        run: &'a Run,
        index: &'a DiagramIndex,
        story: &'a Arc<Story>,
        request: &'a DetailRequest,
    ) -> DetailChooser<'a> {
        DetailChooser {
            run,
            index,
            story,
            request,
            untold: RefCell::default(),
        }
    }

    /// The requested level, unless the story leaves no choice.
    pub(crate) fn level(&self, view: &DiagramView) -> DetailLevel {
        let hints = &self.index.hints;
        if !view.folded || self.story.steps.is_empty() {
            return DetailLevel::Summary;
        }
        if self.request.level != DetailLevel::Automatic {
            return self.request.level;
        }

        if view.axis != crate::index::axis::Axis::Story || self.index.filter().is_some() {
            return DetailLevel::Summary;
        }
        // If messages are always held, the user has chosen each one and wants to see it.
        if self.run.scenario().setup.is_always_holding() {
            return DetailLevel::Summary;
        }
        // In a run about clocks each event matters, so an overview could only leave out repetition.
        if hints.run.features_clocks && !self.has_repetition() {
            return DetailLevel::Summary;
        }

        if hints.groups_need_overview && self.groups_to_expand(view).is_empty() {
            return DetailLevel::Overview;
        }
        if !view.excerpt.is_authored(self.run) && self.has_misleading_columns() {
            return DetailLevel::Overview;
        }
        DetailLevel::Automatic
    }

    /// Whether a summary's columns would not match the steps: a request is served only later, or a
    /// fault has no column.
    pub(crate) fn has_misleading_columns(&self) -> bool {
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
    pub(crate) fn is_tangled(&self, content: &Content) -> bool {
        let is_partition =
            |&id: &RecordId| self.run.trace().record(id).kind == RecordKind::Partition;
        if content.arrows.len() > PARTITIONED_ARROWS_MAX
            && self.index.changes().iter().any(is_partition)
        {
            return true;
        }
        if self.is_mostly_untold(content) {
            return true;
        }
        let is_authored = content.view.excerpt.is_authored(self.run);
        let untold = content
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
        (self.has_repetition() || !is_authored) && content.has_more_crossings_than(limit)
    }

    /// The stretches that a view's author does not tell. Each event matters if it has a clock.
    pub(crate) fn untold(&self, view: &DiagramView) -> Rc<[Stretch]> {
        let DetailChooser {
            run, index, story, ..
        } = *self;
        if !view.excerpt.is_authored(run) || index.hints.run.features_clocks {
            return Rc::new([]);
        }
        let lanes = Lanes::of(run, index, view);
        let is_grouped = |node| lanes.is_grouped(node);
        let nodes = 0..run.names().len() as NodeId;
        let key = (
            pinned_by(view),
            Vec::from_iter(nodes.filter(|&node| is_grouped(node))),
        );

        let mut cached = self.untold.borrow_mut();
        cached.take_if(|(known, _)| *known != key);
        let (_, stretches) = cached.get_or_insert_with(|| {
            let stretches = untold_stretches(run, index, story, &key.0, &is_grouped);
            (key, stretches.into())
        });
        Rc::clone(stretches)
    }

    /// Whether most arrows of a summary belong to stretches that its author does not tell.
    pub(crate) fn is_mostly_untold(&self, content: &Content) -> bool {
        let untold = self.untold(content.view);
        let drawn = untold.iter().filter(|stretch| {
            let first = self.story.steps[stretch.steps.start].first;
            content.records.contains(&first)
        });
        let arrows: usize = drawn.map(|stretch| stretch.arrows).sum();
        !content.view.is_overview() && 2 * arrows > content.arrows.len()
    }

    fn has_repetition(&self) -> bool {
        self.story.steps.iter().any(|step| step.is_folded)
    }

    /// The positions of the steps that the user has opened, or in which messages are held.
    pub(crate) fn open_steps(&self) -> Vec<usize> {
        let step = |&id: &RecordId| self.story.step_at(id);
        let mut open: Vec<usize> = self.request.open.iter().filter_map(step).collect();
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

    /// Gives a plan to a view of rows. `closed_detail` says how a step is drawn that is neither open
    /// nor a repetition.
    pub(crate) fn with_plan(
        &self,
        view: &DiagramView,
        closed_detail: &dyn Fn(usize) -> StepDetail,
    ) -> DiagramView {
        let untold = self.untold(view);
        let request = PlanRequest {
            story: self.story,
            open: &self.open_steps(),
            closed_detail,
            has_clocks: view.labels != ClockLabels::None,
            pinned: &pinned_by(view),
            untold: view.excerpt.is_authored(self.run).then_some(&untold),
        };
        let plan = Some(Arc::new(OverviewPlan::new(self.run, self.index, &request)));
        let mut view = view.clone();
        if let Mode::Paper(paper) = &mut view.mode {
            paper.plan = plan;
        }
        self.with_groups_between_clients(view)
    }

    fn with_groups_between_clients(&self, mut view: DiagramView) -> DiagramView {
        let is_grouped = || {
            Lanes::of(self.run, self.index, &view)
                .all
                .iter()
                .any(|lane| lane.is_group)
        };
        if self.index.hints.groups_need_overview && view.order.is_empty() && is_grouped() {
            // With the group between its clients, fewer arrows cross a lane.
            let clients = clients_of(self.run, &self.index.hints.run.groups[0].members);
            view.order = clients.iter().copied().take(clients.len() / 2).collect();
        }
        view
    }

    /// The groups whose members have a story of their own, each by its first member.
    pub(crate) fn groups_to_expand(&self, view: &DiagramView) -> Vec<NodeId> {
        let groups = self
            .index
            .hints
            .run
            .groups
            .iter()
            .filter(|group| self.is_about(&group.members, view));
        groups
            .filter_map(|group| group.members.first().copied())
            .collect()
    }

    /// Like [`Self::groups_to_expand`], for a figure. A close-up of a few steps has room for the
    /// members that are the lab's subject, so it expands all their groups.
    pub(crate) fn groups_to_expand_in(&self, view: &DiagramView, is_close_up: bool) -> Vec<NodeId> {
        let hints = &self.index.hints;
        if !is_close_up || !hints.groups_need_overview {
            return self.groups_to_expand(view);
        }
        let groups = hints.run.groups.iter();
        groups
            .filter_map(|group| group.members.first().copied())
            .collect()
    }

    /// Whether a record is a partition that has `members` on different sides.
    fn divides(&self, id: RecordId, members: &[NodeId]) -> bool {
        matches!(self.run.action_of(id), Some(Action::Partition(sides)) if divides(sides, members))
    }

    pub(crate) fn has_divided_group(&self) -> bool {
        let changes = self.index.changes();
        let mut groups = self.index.hints.run.groups.iter();
        groups.any(|group| changes.iter().any(|&id| self.divides(id, &group.members)))
    }

    /// Whether the story is about a group's `members`: the scenario says so, an author names a
    /// member, or an episode asks to expand the group.
    fn is_about(&self, members: &[NodeId], view: &DiagramView) -> bool {
        if let Some(kept) = &view.kept_lanes {
            let is_expanded = members.iter().any(|member| kept.expanded.contains(member));
            return is_expanded || needs_own_lanes(self.run, members, 0);
        }
        let is_named =
            |event: &KeyEvent| members.iter().any(|&member| event.names(self.run, member));
        let mut told = self.story.steps.iter().flat_map(|step| &step.episodes);
        // If the members are the lab's subject, the story is about them unless at least two clients
        // compete. Otherwise, one client is enough to make it a story about clients.
        let clients_min = if self.index.hints.groups_need_overview {
            COMPETING_CLIENTS_MIN
        } else {
            1
        };
        needs_own_lanes(self.run, members, clients_min)
            || view.excerpt.events.iter().any(is_named)
            || !view.excerpt.is_authored(self.run)
                && told.any(|&episode| self.story.log.episode(episode).kind.expands_group)
    }
}
