//! The tree of branches: alternative runs with a common start.
//!
//! A branch stores only its scenario. Its run is cached, or rebuilt when the user enters the
//! branch.

pub(in crate::session) mod saved;

use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_spec::Value;
use lightcone_trace::PlannedAction;
use saved::WorkLink;
use std::rc::Rc;

/// Never reused within a tree.
pub type BranchId = u32;

/// A name must fit in the bottom bar and on one line of the tree.
pub const NAME_CHARS_MAX: usize = 60;
const MAIN_BRANCH_NAME: &str = "main";
/// Older branches of edits are removed.
const EDIT_BRANCHES_MAX: usize = 6;

/// The run to compare with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CompareTarget {
    /// The same scenario with no rule broken.
    CorrectProtocol,
    /// The same scenario with this switch toggled.
    Switch(&'static str),
    /// The same scenario with a setup field set to this JSON.
    Setting(&'static str, String),
    Builtin(&'static str),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Branch {
    pub id: BranchId,
    pub name: String,
    /// Counts the edits of the program, if one has made the branch and the user has not named it.
    pub(super) edit_number: Option<u32>,
    pub parent: Option<BranchId>,
    /// When it forked from its parent.
    pub forked_at_us: u64,
    /// Number of records shared with the parent.
    pub shared_records: u32,
    /// Number of records simulated so far.
    pub simulated_records: u32,
    /// May be stale for the current branch, whose run has the latest version.
    pub scenario: Rc<Scenario>,
}

/// All branches of the open scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct BranchTree {
    branches: Vec<Branch>,
    current: BranchId,
    next_id: BranchId,
    /// Id of the built-in scenario that this began with.
    pub builtin_id: Option<&'static str>,
    /// The scenario as opened, without the user's actions.
    pub original_scenario: Rc<Scenario>,
    /// Shared with the undo steps. Undoing a reset or a detour leads back to another item.
    pub(crate) work: Rc<WorkLink>,
}

impl BranchTree {
    pub fn new(scenario: &Scenario, builtin: Option<&'static str>) -> BranchTree {
        let origin = Rc::new(scenario.clone());
        let main = Branch {
            id: 0,
            name: MAIN_BRANCH_NAME.into(),
            edit_number: None,
            parent: None,
            forked_at_us: 0,
            shared_records: 0,
            simulated_records: 0,
            scenario: Rc::clone(&origin),
        };
        BranchTree {
            branches: vec![main],
            current: 0,
            next_id: 1,
            builtin_id: builtin,
            work: Rc::default(),
            original_scenario: origin,
        }
    }

    /// All branches, in order of creation.
    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    pub fn find(&self, id: BranchId) -> Option<&Branch> {
        self.branches.iter().find(|b| b.id == id)
    }

    pub fn current(&self) -> &Branch {
        self.find(self.current)
            .expect("the branch that is shown is in the tree")
    }

    /// The branches in depth-first order, with their depths.
    pub fn rows(&self) -> Vec<(usize, &Branch)> {
        let mut rows = Vec::new();
        self.collect_rows(None, 0, &mut rows);
        rows
    }

    fn collect_rows<'a>(
        &'a self,
        parent: Option<BranchId>,
        depth: usize,
        rows: &mut Vec<(usize, &'a Branch)>,
    ) {
        for branch in self.branches.iter().filter(|b| b.parent == parent) {
            rows.push((depth, branch));
            self.collect_rows(Some(branch.id), depth + 1, rows);
        }
    }

    /// The branch above or below the one that is shown, if there is one.
    pub fn neighbour(&self, below: bool) -> Option<BranchId> {
        let rows = self.rows();
        let current_row = rows.iter().position(|(_, b)| b.id == self.current)?;
        let adjacent_row = if below {
            current_row + 1
        } else {
            current_row.checked_sub(1)?
        };
        rows.get(adjacent_row).map(|(_, b)| b.id)
    }

    /// Updates the current branch. An unchanged scenario stays shared.
    pub(crate) fn update_current(&mut self, run: &Run) {
        let scenario = run.scenario();
        let current = self.current;
        if let Some(branch) = self.branches.iter_mut().find(|b| b.id == current) {
            branch.simulated_records = run.trace().len();
            if *branch.scenario != *scenario {
                branch.scenario = Rc::new(scenario.clone());
            }
        }
    }

    /// Gives a branch other than the current one a new scenario.
    pub(crate) fn replace_scenario(&mut self, id: BranchId, scenario: Scenario) {
        if let Some(branch) = self
            .branches
            .iter_mut()
            .find(|b| b.id == id && id != self.current)
        {
            branch.scenario = Rc::new(scenario);
            branch.simulated_records = 0;
        }
    }

    /// Sets a display-only setup field in all branches.
    pub(crate) fn set_display_setting(&mut self, field: &'static str, value: &Value) {
        for branch in &mut self.branches {
            let mut next = (*branch.scenario).clone();
            next.setup
                .fields
                .set_unless_default(next.lab.spec().setup, field, value.clone());
            if next.setup != branch.scenario.setup {
                branch.scenario = Rc::new(next);
            }
        }
    }

    /// Forks the current branch and enters the fork.
    pub fn fork(&mut self, name: &str, at_us: u64, shared_records: u32) {
        let parent_branch = self.current().clone();
        let id = self.next_id;
        self.next_id += 1;
        let name = self.unique_name(name, id);
        self.branches.push(Branch {
            id,
            name,
            edit_number: None,
            parent: Some(parent_branch.id),
            forked_at_us: at_us,
            shared_records,
            ..parent_branch
        });
        self.current = id;
    }

    /// Enters a new branch for an edit of the program, and removes the oldest such branches.
    pub(super) fn fork_for_edit(&mut self) {
        let edits = Vec::from_iter(
            self.branches
                .iter()
                .filter_map(|b| Some((b.edit_number?, b.id))),
        );
        let number = edits
            .last()
            .map_or(1, |(number, _)| number.saturating_add(1));
        self.fork(&format!("edit {number}"), 0, 0);
        if let Some(branch) = self.branches.last_mut() {
            branch.edit_number = Some(number);
        }
        for (_, id) in edits.into_iter().rev().skip(EDIT_BRANCHES_MAX - 1) {
            self.remove(id);
        }
    }

    /// Whether the user has made or named a branch.
    pub(crate) fn has_own_branches(&self) -> bool {
        let is_first = |b: &Branch| b.id == 0 && b.name == MAIN_BRANCH_NAME;
        self.branches
            .iter()
            .any(|b| b.edit_number.is_none() && !is_first(b))
    }

    /// Adds a branch with its own scenario, or finds an identical one. Does not enter it.
    pub(crate) fn find_or_add_root(&mut self, name: &str, scenario: Scenario) -> BranchId {
        if let Some(same) = self
            .branches
            .iter()
            .find(|b| b.id != self.current && *b.scenario == scenario)
        {
            return same.id;
        }
        let id = self.next_id;
        self.next_id += 1;
        let name = self.unique_name(name, id);
        let scenario = Rc::new(scenario);
        self.branches.push(Branch {
            id,
            name,
            edit_number: None,
            parent: None,
            forked_at_us: 0,
            shared_records: 0,
            simulated_records: 0,
            scenario,
        });
        id
    }

    /// The default name of a new branch.
    pub(crate) fn default_name(&self) -> String {
        format!("branch {}", self.next_id + 1)
    }

    /// Truncates a name and makes it unique.
    fn unique_name(&self, wanted: &str, id: BranchId) -> String {
        let wanted: String = wanted.trim().chars().take(NAME_CHARS_MAX).collect();
        let is_taken = |name: &str| self.branches.iter().any(|b| b.id != id && b.name == name);
        if !is_taken(&wanted) {
            return wanted;
        }
        let numbered = (2..)
            .map(|n| format!("{wanted} ({n})"))
            .find(|name| !is_taken(name));
        numbered.expect("there are more numbers than branches")
    }

    /// Returns whether the name changed.
    pub fn rename(&mut self, id: BranchId, name: &str) -> bool {
        if name.trim().is_empty() {
            return false;
        }
        let name = self.unique_name(name, id);
        match self.branches.iter_mut().find(|b| b.id == id) {
            Some(branch) if branch.name != name => {
                branch.name = name;
                branch.edit_number = None;
                true
            }
            _ => false,
        }
    }

    pub(crate) fn enter(&mut self, id: BranchId) {
        if self.find(id).is_some() {
            self.current = id;
        }
    }

    /// Removes a branch other than the current one. Its children move to its parent.
    pub fn remove(&mut self, id: BranchId) {
        let Some(removed) = self.find(id).filter(|b| b.id != self.current).cloned() else {
            return;
        };
        self.branches.retain(|b| b.id != id);
        for branch in self.branches.iter_mut().filter(|b| b.parent == Some(id)) {
            branch.parent = removed.parent;
            // The child shares no more records with its new parent than the removed branch did.
            if removed.parent.is_some() && removed.shared_records < branch.shared_records {
                branch.forked_at_us = removed.forked_at_us;
                branch.shared_records = removed.shared_records;
            }
        }
    }

    /// The branch to show when `id` is deleted.
    pub(crate) fn fallback_after_delete(&self, id: BranchId) -> Option<BranchId> {
        let parent = self.find(id).and_then(|b| b.parent);
        parent.or_else(|| self.branches.iter().map(|b| b.id).find(|&b| b != id))
    }

    /// Whether the current branch runs like the original scenario.
    pub fn is_unchanged(&self) -> bool {
        let current = &self.current().scenario;
        let original = &self.original_scenario;
        (
            &current.acts,
            current.seed,
            &current.network,
            &current.setup.broken,
        ) == (
            &original.acts,
            original.seed,
            &original.network,
            &original.setup.broken,
        )
    }

    /// For each action, whether the user added it.
    pub(crate) fn user_added_flags(&self, actions: &[PlannedAction]) -> Vec<bool> {
        let mut unmatched: Vec<&PlannedAction> = self.original_scenario.acts.iter().collect();
        let is_user_added =
            |action: &PlannedAction| match unmatched.iter().position(|a| *a == action) {
                Some(i) => {
                    unmatched.remove(i);
                    false
                }
                None => true,
            };
        actions.iter().map(is_user_added).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_scenario;
    use lightcone_labs::BUILT_IN;

    fn tree_with_three_branches() -> BranchTree {
        let mut tree = BranchTree::new(&default_scenario(BUILT_IN), None);
        tree.fork("a", 10, 5);
        tree.fork("b", 20, 9);
        tree
    }

    #[test]
    fn each_branch_is_listed_below_its_parent() {
        let mut tree = tree_with_three_branches();
        tree.enter(0);
        tree.fork("c", 5, 3);
        let rows: Vec<(usize, &str)> = tree
            .rows()
            .into_iter()
            .map(|(d, b)| (d, b.name.as_str()))
            .collect();
        assert_eq!(rows, [(0, "main"), (1, "a"), (2, "b"), (1, "c")]);
        assert_eq!(tree.neighbour(false), Some(2));
        assert_eq!(tree.neighbour(true), None);
    }

    #[test]
    fn children_of_a_deleted_branch_are_kept() {
        let mut tree = tree_with_three_branches();
        tree.remove(1);
        let b = tree.current();
        assert_eq!(
            (b.name.as_str(), b.parent, b.forked_at_us, b.shared_records),
            ("b", Some(0), 10, 5)
        );
        tree.remove(0);
        assert_eq!(tree.rows().len(), 1);
        assert_eq!(tree.current().parent, None);
        // The current branch cannot be removed.
        tree.remove(2);
        assert_eq!(tree.branches().len(), 1);
        assert_eq!(tree.fallback_after_delete(2), None);
    }

    #[test]
    fn branch_names_are_unique_non_empty_and_truncated() {
        let mut tree = tree_with_three_branches();
        assert!(tree.rename(2, " main "));
        assert_eq!(tree.current().name, "main (2)");
        assert!(!tree.rename(2, "  "));
        assert!(!tree.rename(2, "main (2)"));
        assert!(tree.rename(2, &"ä".repeat(500)));
        assert_eq!(tree.current().name.chars().count(), NAME_CHARS_MAX);
    }

    #[test]
    fn a_repeated_scenario_action_counts_as_user_added_once() {
        let tree = tree_with_three_branches();
        let mut actions = tree.original_scenario.acts.clone();
        actions.push(actions[0].clone());
        let user_added = tree.user_added_flags(&actions);
        assert_eq!(user_added.iter().filter(|b| **b).count(), 1);
        assert_eq!(user_added.last(), Some(&true));
    }
}
