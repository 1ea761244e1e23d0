//! The ways in which a view is arranged.

use crate::{DiagramView, Orientation, OverviewPlan, Paper, StepHeading};
use std::sync::Arc;

/// How a view is arranged, with what only that arrangement needs.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Mode {
    /// The events along an axis.
    #[default]
    Plain,
    /// A [`Timeline`](crate::Timeline), with the headings of its steps in order.
    Timeline(Vec<StepHeading>),
    /// What a plan selects of each step. The headings replace those of the story.
    Overview(Arc<OverviewPlan>, Vec<StepHeading>),
    /// A figure for a report.
    Paper(Paper),
}

impl From<Option<Arc<OverviewPlan>>> for Mode {
    fn from(plan: Option<Arc<OverviewPlan>>) -> Mode {
        plan.map_or(Mode::Plain, |plan| Mode::Overview(plan, Vec::new()))
    }
}

impl Mode {
    pub fn plan(&self) -> Option<&Arc<OverviewPlan>> {
        match self {
            Mode::Overview(plan, _) => Some(plan),
            Mode::Paper(paper) => paper.plan.as_ref(),
            Mode::Plain | Mode::Timeline(_) => None,
        }
    }

    pub fn headings(&self) -> &[StepHeading] {
        match self {
            Mode::Timeline(headings) | Mode::Overview(_, headings) => headings,
            Mode::Plain | Mode::Paper(_) => &[],
        }
    }
}

impl DiagramView {
    pub fn is_overview(&self) -> bool {
        self.mode.plan().is_some()
    }

    pub fn is_timeline(&self) -> bool {
        matches!(self.mode, Mode::Timeline(_))
    }

    /// Whether a lab may head its requests with columns. Otherwise the steps take that room.
    pub(crate) fn has_columns(&self) -> bool {
        self.folded && !self.is_overview() && !self.is_timeline()
    }

    /// Whether only the index's foreground can have marks.
    pub(crate) fn skips_background(&self) -> bool {
        self.is_timeline() && self.folded && self.hidden.contains(&crate::LINK_LAYER)
    }

    pub(crate) fn paper(&self) -> Option<&Paper> {
        match &self.mode {
            Mode::Paper(paper) => Some(paper),
            _ => None,
        }
    }

    /// The paper, if the view's steps are rows.
    pub(crate) fn step_rows(&self) -> Option<&Paper> {
        let is_vertical = self.orientation == Orientation::Down;
        self.paper()
            .filter(|paper| paper.has_rows_of_steps && is_vertical)
    }
}
