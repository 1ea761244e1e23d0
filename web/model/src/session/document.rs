//! The run with its script, branches and undo history.

pub(super) mod acting;
pub(super) mod branch_tree;
pub(super) mod branching;
pub mod compare_settings;
pub(super) mod comparison;
pub(super) mod debugger;
pub(super) mod drawing;
pub(super) mod editing;
pub(super) mod effects;
pub(super) mod holding;
pub(super) mod manual_answers;
pub(super) mod planned_actions;
pub(super) mod rebuild;
pub(super) mod script;
pub(super) mod undo;
