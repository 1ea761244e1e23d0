//! What the user asks of a drawing. What they hide one by one is part of the run; see
//! [`super::overrides`].

use crate::index::DiagramIndex;
use crate::index::message_kinds::LINK_LAYER;
use lightcone_engine::Run;
use lightcone_spec::{BuiltinScenario, ClockLabels};
use lightcone_trace::{NodeId, RecordId};

/// A run with more processes has no clocks unless the user asks for them.
const LABELLED_PROCESSES_MAX: usize = 10;

/// How much a drawing shows, from the most to the least.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum DetailLevel {
    EveryEvent,
    /// Hides bookkeeping.
    Summary,
    /// The summary if it is clear in one row on a laptop, and otherwise [`DetailLevel::Rows`].
    #[default]
    Automatic,
    /// [`DetailLevel::Steps`] if that is clear on a page, and otherwise with rounds as bars.
    Rows,
    /// What the steps tell and its causes, with a row for each step. Repetitions are folded.
    Steps,
    /// The same with rounds as bars. Servers share a lane if the run is about their clients.
    Overview,
}

impl DetailLevel {
    /// Whether it asks for a row for each step.
    pub fn has_rows(self) -> bool {
        matches!(
            self,
            DetailLevel::Rows | DetailLevel::Steps | DetailLevel::Overview
        )
    }
}

/// The lanes that stay while the user edits a run. An edit can add a lane, but removes none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeptLanes {
    /// The only idle processes that the screen may leave out.
    pub hidden: Vec<NodeId>,
    /// The groups whose members have lanes of their own, each by its first member. Another group
    /// expands only if the user disturbs its members.
    pub expanded: Vec<NodeId>,
}

impl KeptLanes {
    /// A lane for every client. Servers share one, unless they are the lab's subject.
    pub fn for_new_run(index: &DiagramIndex) -> KeptLanes {
        let mut lanes = KeptLanes::default();
        if index.hints.groups_are_subject {
            lanes.expanded = index.group_leaders();
        }
        lanes
    }
}

/// The settings from which a run's drawing follows. None of them is a size.
#[derive(Clone, Debug, PartialEq)]
pub struct Choices {
    pub detail: DetailLevel,
    pub labels: ClockLabels,
    /// Message kinds to hide, besides those that the run's author has hidden.
    pub hidden: Vec<&'static str>,
    /// Lanes that are drawn as a thin line only.
    pub collapsed: Vec<NodeId>,
    /// Lanes to show first, in this order. If empty, the lab's order applies.
    pub order: Vec<NodeId>,
    /// The groups that the user has expanded or joined, each by its first member.
    pub toggled_groups: Vec<NodeId>,
    pub kept_lanes: Option<KeptLanes>,
    /// The steps that keep all their arrows, each by one of its records.
    pub open: Vec<RecordId>,
    pub shows_steps: bool,
    /// Write each event's name beside it.
    pub numbers_events: bool,
    /// Events that get their name, because a text refers to them. Sorted.
    pub named: Vec<RecordId>,
}

impl Choices {
    /// The choices with which a run opens.
    pub fn of(run: &Run, index: &DiagramIndex) -> Choices {
        Choices {
            detail: DetailLevel::Automatic,
            labels: default_clocks(run, index),
            hidden: vec![LINK_LAYER],
            collapsed: Vec::new(),
            order: Vec::new(),
            toggled_groups: Vec::new(),
            kept_lanes: None,
            open: Vec::new(),
            shows_steps: true,
            numbers_events: false,
            named: Vec::new(),
        }
    }
}

/// The lab's clocks. A lesson makes its point with labels instead, unless clocks are its subject.
pub fn default_clocks(run: &Run, index: &DiagramIndex) -> ClockLabels {
    let is_lesson = || {
        let builtin = run.scenario().example();
        builtin.is_some_and(BuiltinScenario::is_lesson)
    };
    let has_labels = index.hints.is_from_lab() && !index.hints.run.features_clocks;
    match run.scenario().lab.spec().clocks {
        ClockLabels::None => ClockLabels::None,
        _ if run.names().len() > LABELLED_PROCESSES_MAX => ClockLabels::None,
        _ if has_labels && is_lesson() => ClockLabels::None,
        clocks => clocks,
    }
}
