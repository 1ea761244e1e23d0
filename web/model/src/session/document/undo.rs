//! The undo and redo stacks, and the cached runs that make it quick to return to a branch.

use crate::session::{Branch, BranchId, BranchTree, StepEdit, ViewSettings};
use lightcone_engine::Run;
use lightcone_trace::Action;

/// Cached runs of other branches. Each holds its trace and up to 256 snapshots. Rebuilding a run
/// takes about 0.3 µs per record.
const CACHED_RUNS_MAX: usize = 3;
/// Maximum number of undo steps.
pub(in crate::session) const UNDO_STEPS_MAX: usize = 100;
/// Limit on the actions in all undo steps together, at about 100 bytes each.
const UNDO_ACTIONS_MAX: usize = 200_000;

/// The state of the session before a change.
#[derive(Clone)]
pub(in crate::session) struct UndoStep {
    pub tree: BranchTree,
    /// The cursor's time.
    pub at_us: f64,
    /// The number of records before the cursor.
    pub position: u32,
    pub view_settings: ViewSettings,
    /// Describes the change that followed.
    pub label: String,
    /// Whether a guide made that change.
    pub is_by_guide: bool,
}

impl UndoStep {
    fn action_count(&self) -> usize {
        self.tree.current().scenario.acts.len()
    }
}

/// Where the user types. All keystrokes there make one undo step.
#[derive(Clone)]
pub(crate) enum Typing {
    Script,
    Steps(StepEdit),
    /// A field whose value changes the run. Each keystroke replaces the one before it.
    Field,
}

/// The undo and redo stacks.
#[derive(Clone, Default)]
pub struct UndoHistory {
    undo: Vec<UndoStep>,
    redo: Vec<UndoStep>,
    /// Where the user was typing, if that made the last step.
    typing: Option<Typing>,
    /// The number of steps that have ever been added.
    push_count: u32,
    /// The state before the user's first change, however many steps have followed, and whether
    /// the run was live then.
    pub(in crate::session) origin: Option<(UndoStep, bool)>,
}

impl UndoHistory {
    /// Label of the next undo.
    pub fn undo_label(&self) -> Option<&str> {
        self.undo.last().map(|m| m.label.as_str())
    }

    /// Label of the next redo.
    pub fn redo_label(&self) -> Option<&str> {
        self.redo.last().map(|m| m.label.as_str())
    }

    pub(in crate::session) fn push(&mut self, step: UndoStep) {
        self.redo.clear();
        self.typing = None;
        self.push_count += 1;
        self.undo.push(step);
        while self.undo.len() > UNDO_STEPS_MAX
            || self.undo.iter().map(UndoStep::action_count).sum::<usize>() > UNDO_ACTIONS_MAX
        {
            self.undo.remove(0);
        }
    }

    pub(crate) fn push_count(&self) -> u32 {
        self.push_count
    }

    pub(crate) fn set_typing(&mut self, typing: Typing) {
        self.typing = Some(typing);
    }

    pub(crate) fn end_field_edit(&mut self) {
        self.typing
            .take_if(|typing| matches!(typing, Typing::Field));
    }

    /// Whether a keystroke belongs to the last step.
    pub(super) fn continues(&self, typing: &Typing) -> bool {
        match (&self.typing, typing) {
            (Some(Typing::Script), Typing::Script) => true,
            (Some(Typing::Steps(earlier)), Typing::Steps(edit)) => edit.continues(earlier),
            _ => false,
        }
    }

    /// Removes the step of the last keystroke in a field, if that has changed anything.
    pub(super) fn take_keystroke(&mut self) -> Option<UndoStep> {
        self.typing
            .take_if(|typing| matches!(typing, Typing::Field))?;
        self.undo.pop()
    }

    /// Adds a guide's change to the last step, if that is a guide's too. Returns whether it is.
    pub(super) fn extend_guide_step(&mut self) -> bool {
        let is_by_guide = self.undo.last().is_some_and(|last| last.is_by_guide);
        if is_by_guide {
            self.redo.clear();
        }
        is_by_guide
    }

    /// Returns the step to restore, and keeps `present` for redo.
    pub(in crate::session) fn undo(&mut self, present: UndoStep) -> Option<UndoStep> {
        self.typing = None;
        exchange(&mut self.undo, &mut self.redo, present)
    }

    pub(in crate::session) fn redo(&mut self, present: UndoStep) -> Option<UndoStep> {
        exchange(&mut self.redo, &mut self.undo, present)
    }

    /// The branches as they were before the latest changes of the network, if nothing has followed those.
    pub(super) fn before_network_changes<'a>(&'a self, present: &'a BranchTree) -> &'a BranchTree {
        let counts = |tree: &BranchTree| {
            let actions = &tree.current().scenario.acts;
            let changes = actions
                .iter()
                .filter(|planned| matches!(planned.act, Action::Network(_)))
                .count();
            (changes, actions.len() - changes)
        };
        let mut tree = present;
        for step in self.undo.iter().rev() {
            let ((earlier_changes, earlier_others), (changes, others)) =
                (counts(&step.tree), counts(tree));
            let is_same_run = step.tree.original_scenario == tree.original_scenario;
            if !is_same_run || earlier_changes >= changes || earlier_others != others {
                break;
            }
            tree = &step.tree;
        }
        tree
    }

    /// The label of the last change, if that edited this run and did not open it.
    pub fn undoable_edit(&self, tree: &BranchTree) -> Option<&str> {
        let step = self.undo.last().filter(|step| !step.is_by_guide)?;
        let is_edit = step.tree.original_scenario == tree.original_scenario;
        (is_edit && step.tree.current().scenario != tree.current().scenario).then_some(&step.label)
    }
}

/// Takes a step from one stack, and puts the way back to `present` on the other.
fn exchange(
    from: &mut Vec<UndoStep>,
    to: &mut Vec<UndoStep>,
    present: UndoStep,
) -> Option<UndoStep> {
    let step = from.pop()?;
    to.push(UndoStep {
        label: step.label.clone(),
        is_by_guide: step.is_by_guide,
        ..present
    });
    Some(step)
}

/// Cached runs of the branches that are not shown, oldest first.
#[derive(Default)]
pub(super) struct RunCache(Vec<(BranchId, Run)>);

impl RunCache {
    pub(in crate::session) fn insert(&mut self, id: BranchId, run: Run) {
        self.0.retain(|(b, _)| *b != id);
        self.0.push((id, run));
        if self.0.len() > CACHED_RUNS_MAX {
            self.0.remove(0);
        }
    }

    /// A branch's run: from the cache if up to date, else rebuilt.
    pub(super) fn take_or_rebuild(&mut self, branch: &Branch) -> Run {
        let is_up_to_date = |run: &Run| {
            run.trace().len() == branch.simulated_records && *run.scenario() == *branch.scenario
        };
        if let Some(i) = self
            .0
            .iter()
            .position(|(id, run)| *id == branch.id && is_up_to_date(run))
        {
            return self.0.remove(i).1;
        }
        let mut run = Run::new((*branch.scenario).clone());
        run.seek(branch.simulated_records);
        run
    }
}
