//! The search for a run that breaks a rule.

mod panel;
mod result;
mod steps;

pub(crate) use panel::ExplorePanel;
pub(crate) use steps::FailureSteps;
