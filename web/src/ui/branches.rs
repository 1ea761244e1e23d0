//! Branches, undo and the comparison of two runs.

mod compare_bar;
mod compared_view;
mod menu;
mod panel;

pub(crate) use compare_bar::CompareBar;
pub(crate) use compared_view::ComparedView;
pub(crate) use menu::BranchMenu;
pub(crate) use panel::BranchesPanel;
