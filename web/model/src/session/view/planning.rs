//! Plans what the diagram draws. The screen and every export start from the same [`Choices`].

use crate::session::{Document, RunKey, ScenarioCacheKey, Session, View, Viewer};
use lightcone_diagram::{Axis, Choices, DetailLevel, KeptLanes, Selection, plan};
use lightcone_scenario::Element;
use lightcone_trace::{NodeId, RecordId};
use std::cell::OnceCell;

/// Everything that a plan depends on.
#[derive(PartialEq)]
struct PlanKey {
    scenario: ScenarioCacheKey,
    run: RunKey,
    /// Of the whole run. `None` if that is not known, or is not the only run on screen.
    record_count: Option<RecordId>,
    choices: Choices,
}

pub(super) struct Plan {
    key: PlanKey,
    /// With the idle lanes that the screen adds.
    selection: Selection,
    /// Whether an overview draws less. Export asks on each render, and the answer takes a second plan.
    has_shorter_overview: OnceCell<bool>,
}

impl Session {
    /// The level of detail on screen. It is never automatic.
    pub fn drawn_detail(&self) -> DetailLevel {
        let has_steps =
            self.view.may_leave_summary(&self.document) && self.view.viewport.axis() == Axis::Story;
        match self.view.detail.chosen_level() {
            DetailLevel::EveryEvent => DetailLevel::EveryEvent,
            _ if !has_steps => DetailLevel::Summary,
            DetailLevel::Automatic if self.opens_as_rows() => DetailLevel::Rows,
            DetailLevel::Automatic => DetailLevel::Summary,
            level => level,
        }
    }

    /// The choices from which the diagram on screen follows.
    pub fn choices(&self) -> Choices {
        let lanes = &self.view.lane_settings;
        let mut kept_lanes = lanes.kept.clone();
        if self.player.has_been_live() {
            // The user may act on any process next.
            kept_lanes = Some(KeptLanes {
                hidden: Vec::new(),
                expanded: self.index().group_leaders(),
            });
        }
        Choices {
            detail: self.drawn_detail(),
            labels: self.view.detail.clock_labels(),
            hidden: self.view.detail.hidden_kinds().to_vec(),
            collapsed: lanes.collapsed().to_vec(),
            order: lanes.order().to_vec(),
            toggled_groups: lanes.toggled_groups().to_vec(),
            kept_lanes,
            open: Vec::new(),
            // The numbers would be in the way of the user's hand.
            shows_steps: !self.view.drawing,
            numbers_events: false,
            named: Vec::new(),
        }
    }

    /// The next lower level of detail, if the diagram can have one.
    pub fn less_detail(&self) -> Option<DetailLevel> {
        let has_steps =
            self.view.may_leave_summary(&self.document) && self.view.viewport.axis() == Axis::Story;
        match self.drawn_detail() {
            DetailLevel::EveryEvent => Some(DetailLevel::Automatic),
            DetailLevel::Summary if has_steps => Some(DetailLevel::Rows),
            DetailLevel::Rows | DetailLevel::Steps if self.has_shorter_overview() => {
                Some(DetailLevel::Overview)
            }
            _ => None,
        }
    }

    /// An overview changes nothing if a fault interrupts every kind of round.
    fn has_shorter_overview(&self) -> bool {
        let (Some((run, index)), Some(current), Some(kept)) =
            (self.forecast_of_run(), self.current_plan(), &self.view.plan)
        else {
            return false;
        };
        *kept.has_shorter_overview.get_or_init(|| {
            let choices = Choices {
                detail: DetailLevel::Overview,
                ..self.choices()
            };
            let overview = plan(run, index, self.view.story.episodes(), &choices);
            overview.plan != current.plan || overview.lanes.joined != current.lanes.joined
        })
    }

    /// Whether the rows draw rounds as bars.
    pub fn has_bars(&self) -> bool {
        let plan = self
            .view
            .planned(&self.document)
            .and_then(|planned| planned.plan.as_ref());
        self.drawn_detail() == DetailLevel::Overview || plan.is_some_and(|plan| plan.is_outline)
    }

    /// The kinds of message that the user, a guide or a link has hidden.
    pub fn hidden_kinds(&self) -> Vec<&'static str> {
        let hidden = self.run().scenario().visibility().hidden;
        let is_hidden = |kind: &&str| hidden.contains(&Element::Kind((*kind).into()));
        let mut kinds = self.view.detail.hidden_kinds().to_vec();
        kinds.extend(self.index().kinds().iter().copied().filter(is_hidden));
        kinds
    }

    /// The processes that share a lane with one, which is among them.
    pub fn processes_in_lane(&self, node: NodeId) -> Vec<NodeId> {
        let planned = self
            .view
            .planned(&self.document)
            .filter(|planned| planned.folded);
        let is_joined = |members: &[NodeId]| {
            planned.is_some_and(|planned| planned.lanes.joined.contains(&members[0]))
        };
        let group = self
            .index()
            .group_of(node)
            .filter(|group| is_joined(&group.members));
        group.map_or(vec![node], |group| group.members.clone())
    }

    /// The selection without its steps, which a frame adds as far as they are in view.
    pub(super) fn selection_for_frame(&self) -> Selection {
        match self.current_plan() {
            Some(selection) => selection.without_steps(),
            None => unplanned(self, &self.choices()),
        }
    }

    /// The selection, unless the run or the choices have changed since it was planned.
    pub(super) fn current_plan(&self) -> Option<&Selection> {
        let is_chosen = self.view.plan.as_ref()?.key.choices == self.choices();
        self.view.planned(&self.document).filter(|_| is_chosen)
    }
}

impl View {
    /// The selection, unless the run has changed since it was planned.
    pub(super) fn planned(&self, document: &Document) -> Option<&Selection> {
        let plan = self.plan.as_ref()?;
        (plan.key.scenario == document.scenario_cache_key()).then_some(&plan.selection)
    }
}

/// The selection of a run that is live, very long or being compared.
fn unplanned(s: &Session, choices: &Choices) -> Selection {
    let mut selection = Selection::unplanned(s.run(), s.index(), choices);
    if s.player.has_been_live() {
        selection.lanes.joined.clone_from(&choices.toggled_groups);
    }
    if let Some(comparison) = s
        .document
        .comparison()
        .filter(|_| selection.folded && !s.view.drawing)
    {
        selection.lanes.left_out.clone_from(&comparison.idle_lanes);
    }
    selection
}

impl Viewer<'_> {
    /// Call this once the forecast and the story are up to date.
    pub(super) fn update_plan(&mut self) {
        let is_alone = self.document.comparison().is_none();
        let whole = self.forecast_of_run().filter(|_| is_alone);
        let key = PlanKey {
            scenario: self.document.scenario_cache_key(),
            run: self.run_key(),
            record_count: whole.map(|(run, _)| run.trace().len()),
            choices: self.choices(),
        };
        if self.view.plan.as_ref().is_some_and(|plan| plan.key == key) {
            return;
        }

        let choices = &key.choices;
        let selection = match whole {
            Some((run, index)) => {
                let mut selection = plan(run, index, self.view.story.episodes(), choices);
                selection.add_idle_lanes(run, index, choices.kept_lanes.as_ref());
                selection
            }
            None => unplanned(self, choices),
        };
        self.view_mut().plan = Some(Plan {
            key,
            selection,
            has_shorter_overview: OnceCell::new(),
        });
    }
}
