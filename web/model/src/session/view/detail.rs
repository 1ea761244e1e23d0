//! What the diagram shows of a run: its clocks, kinds of messages and lanes.

use crate::lists::toggle;
use lightcone_diagram::{
    Axis, DetailLevel, DiagramIndex, KeptLanes, LINK_LAYER, message_kind_of_record,
};
use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::{NodeId, RecordId};

#[derive(Clone, PartialEq)]
pub struct DetailSettings {
    clock_labels: ClockLabels,
    /// Whether the diagram shows every event instead of a summary.
    shows_routine: bool,
    /// The level while it does not.
    level: DetailLevel,
    /// The level and the axis that the button "Whole run" has replaced, for its next press.
    pub(super) before_toggle: Option<(DetailLevel, Axis)>,
    /// The message kinds that a guide or a link hides, and the link layer. What the user hides is part
    /// of the run.
    hidden_kinds: Vec<&'static str>,
}

impl DetailSettings {
    pub(in crate::session) fn new(labels: ClockLabels) -> DetailSettings {
        DetailSettings {
            clock_labels: labels,
            shows_routine: false,
            level: DetailLevel::Automatic,
            before_toggle: None,
            hidden_kinds: vec![LINK_LAYER],
        }
    }

    /// Whether a record belongs to a hidden message kind.
    pub fn hides(&self, run: &Run, id: RecordId) -> bool {
        message_kind_of_record(run, run.trace().record(id))
            .is_some_and(|kind| self.hidden_kinds.contains(&kind))
    }

    pub(crate) fn toggle_hidden(&mut self, kind: &'static str) {
        toggle(&mut self.hidden_kinds, kind);
    }

    pub fn clock_labels(&self) -> ClockLabels {
        self.clock_labels
    }

    pub(crate) fn set_clock_labels(&mut self, labels: ClockLabels) {
        self.clock_labels = labels;
    }

    pub fn hidden_kinds(&self) -> &[&'static str] {
        &self.hidden_kinds
    }

    /// Whether the diagram is a summary, which hides bookkeeping.
    pub fn is_summary(&self) -> bool {
        !self.shows_routine
    }

    pub(crate) fn toggle_routine(&mut self) {
        self.shows_routine = !self.shows_routine;
    }

    pub(in crate::session) fn set_hidden_kinds(
        &mut self,
        run: &Run,
        index: &DiagramIndex,
        names: &str,
    ) {
        let wanted: Vec<&str> = names.split(',').filter(|n| !n.is_empty()).collect();

        let mut kinds = index.kinds().to_vec();
        kinds.push(LINK_LAYER);
        if wanted.iter().any(|w| !kinds.contains(w)) {
            // A kind is known only once it was sent, so simulate the whole run.
            let mut completed = run.fork();
            completed.seek_time(completed.scenario().until_us, u32::MAX);
            let index = DiagramIndex::of(&completed);
            kinds.extend(index.kinds());
        }
        self.hidden_kinds = Vec::new();
        for kind in kinds {
            if wanted.contains(&kind) && !self.hidden_kinds.contains(&kind) {
                self.hidden_kinds.push(kind);
            }
        }
    }

    pub fn chosen_level(&self) -> DetailLevel {
        if self.shows_routine {
            DetailLevel::EveryEvent
        } else {
            self.level
        }
    }

    pub(crate) fn choose_level(&mut self, level: DetailLevel) {
        self.shows_routine = level == DetailLevel::EveryEvent;
        self.level = if self.shows_routine {
            DetailLevel::Automatic
        } else {
            level
        };
        self.before_toggle = None;
    }

    pub(super) fn has_clocks(&self) -> bool {
        self.clock_labels != ClockLabels::None
    }
}

#[derive(Clone, Default, PartialEq)]
pub struct LaneSettings {
    /// Lanes that are drawn as a thin line only.
    collapsed: Vec<NodeId>,
    /// Empty for the default order.
    order: Vec<NodeId>,
    /// The groups that the user has expanded or joined, each by its first member.
    toggled_groups: Vec<NodeId>,
    /// `None` unless the user builds the run or has edited it.
    pub(in crate::session) kept: Option<KeptLanes>,
}

impl LaneSettings {
    pub fn collapsed(&self) -> &[NodeId] {
        &self.collapsed
    }

    pub(in crate::session) fn set_collapsed(&mut self, collapsed: Vec<NodeId>) {
        self.collapsed = collapsed;
    }

    pub fn order(&self) -> &[NodeId] {
        &self.order
    }

    pub(in crate::session) fn set_order(&mut self, order: Vec<NodeId>) {
        self.order = order;
    }

    pub fn toggled_groups(&self) -> &[NodeId] {
        &self.toggled_groups
    }

    pub(in crate::session) fn set_toggled_groups(&mut self, toggled_groups: Vec<NodeId>) {
        self.toggled_groups = toggled_groups;
    }

    pub(super) fn toggle_lane(&mut self, node: NodeId) {
        toggle(&mut self.collapsed, node);
    }

    pub(super) fn toggle_group(&mut self, leader: NodeId) {
        toggle(&mut self.toggled_groups, leader);
    }

    pub(super) fn expand(&mut self, node: NodeId) {
        self.collapsed.retain(|lane| *lane != node);
    }
}
