//! Branches and their comparison, and undo and redo.

use super::branch_tree::Branch;
use super::planned_actions::with_stable_references;
use super::rebuild::display_setting;
use super::undo::{Typing, UndoStep};
use crate::session::links::SELECTION_KEY;
use crate::session::{
    BranchId, CompareTarget, Comparison, Document, FirstDifference, Session, compare_settings,
};
use lightcone_base::format::{format_ms, shorten};
use lightcone_base::json::InputError;
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_split::split_point;
use lightcone_trace::ActionTime;

/// Label of the undo step for a guide's changes.
const GUIDE_UNDO_LABEL: &str = "the guide's changes";

impl Document {
    /// The current branch's parent, or else its newest child.
    pub(crate) fn parent_or_newest_child(&self) -> Option<BranchId> {
        let current = self.tree.current();
        let children = || {
            self.tree
                .branches()
                .iter()
                .rev()
                .find(|b| b.parent == Some(current.id))
        };
        current.parent.or_else(|| children().map(|b| b.id))
    }

    /// The name and scenario of a run to compare with.
    fn comparison_scenario(
        &self,
        target: &CompareTarget,
    ) -> Result<(String, Scenario), InputError> {
        let mut scenario = self.scenario();
        let name = match target {
            CompareTarget::CorrectProtocol => {
                scenario.setup.broken.clear();
                "correct protocol".to_string()
            }
            CompareTarget::Switch(name) => {
                scenario.setup.toggle_switch(name);
                compare_settings::describe_differences(&scenario, self.run.scenario())
            }
            CompareTarget::Setting(field, json) => {
                // Records and messages have other ids there.
                scenario.acts = with_stable_references(&self.run);
                scenario = scenario.with_setup_field(field, json)?;
                compare_settings::describe_differences(&scenario, self.run.scenario())
            }
            CompareTarget::Builtin(id) => {
                let builtin = self
                    .lab()
                    .spec()
                    .scenario(id)
                    .ok_or_else(|| InputError::new(*id, "there is no such scenario"))?;
                scenario = self.labs.parse(&builtin.json())?;
                scenario.title.clone()
            }
        };
        let recompiled = self.recompiled(scenario.clone());
        Ok((name, recompiled.map_or(scenario, |(scenario, _)| scenario)))
    }

    pub(in crate::session) fn first_difference(&self) -> Option<&FirstDifference> {
        self.comparison.as_ref()?.first_difference.as_ref()
    }

    /// What to call the current run and the compared one: their settings if those differ, else
    /// their branches.
    pub fn compared_names(&self) -> Option<[String; 2]> {
        let other = self.tree.find(self.comparison.as_ref()?.branch)?;
        let ours = self.run.scenario();
        let theirs = &*other.scenario;
        let differences = [
            compare_settings::describe_differences(ours, theirs),
            compare_settings::describe_differences(theirs, ours),
        ];
        let is_variant = ours.title == theirs.title && !differences[0].is_empty();
        Some(if is_variant {
            differences
        } else {
            [self.tree.current().name.clone(), other.name.clone()]
        })
    }

    pub(super) fn fork(&mut self, name: &str, now_us: u64) {
        self.store_run_in_branch();
        self.run_cache
            .insert(self.tree.current().id, self.run.fork());
        self.tree.fork(name, now_us, self.run.position());
        self.shown_branch = self.tree.current().id;
    }

    /// Replaces the run by that of the tree's current branch.
    fn show_current_branch(&mut self) {
        let branch = self.tree.current().clone();
        let next = self.run_cache.take_or_rebuild(&branch);
        let old = self.replace_run(next);
        self.run_cache.insert(self.shown_branch, old);
        self.shown_branch = branch.id;
    }

    /// Places the cursor in a run that has replaced another.
    fn enter_new_run(&mut self, at_us: u64, position: Option<u32>) {
        self.index = DiagramIndex::default();
        self.run.seek_time(at_us, u32::MAX);
        // The cursor may be between two records with the same time.
        let reached = self.run.position();
        if let Some(position) = position
            && (self.first_position()..reached).contains(&position)
            && self.run.trace().record(position).at_us == at_us
        {
            self.run.seek(position);
        }
    }
}

impl Session {
    pub(in crate::session) fn capture_undo_step(&mut self, label: String) -> UndoStep {
        self.document.store_run_in_branch();
        let position = self.run().position();
        let tree = self.document.tree.clone();
        let mut view_settings = self.view_settings();
        // Undo does not restore the selection.
        view_settings.retain(|(key, _)| key != SELECTION_KEY);
        UndoStep {
            tree,
            at_us: self.player.playback.view_us(),
            position,
            view_settings,
            label,
            is_by_guide: self.document.is_guide_acting,
        }
    }

    /// Pushes an undo step before a change. Consecutive changes by a guide share one step.
    pub(in crate::session) fn push_undo_step(&mut self, label: String) {
        if self.document.is_guide_acting && self.document.undo_history.extend_guide_step() {
            return;
        }
        let label = if self.document.is_guide_acting {
            GUIDE_UNDO_LABEL.into()
        } else {
            label
        };
        let step = self.capture_undo_step(label);
        let origin = &mut self.document.undo_history.origin;
        if step.is_by_guide {
            *origin = None;
        } else if origin.is_none() {
            *origin = Some((step.clone(), self.player.has_been_live()));
        }
        self.document.undo_history.push(step);
    }

    /// Whether the user has changed the run since it was opened, or has made it live.
    pub fn has_left_origin(&self) -> bool {
        let origin = self.document.undo_history.origin.as_ref();
        origin.is_some_and(|(step, was_live)| {
            *step.tree.current().scenario != *self.run().scenario()
                || *was_live != self.player.has_been_live()
        })
    }

    /// Takes the run as it is now for the one that was opened.
    pub fn forget_origin(&mut self) {
        self.document.undo_history.origin = None;
    }

    /// Takes back all of the user's changes.
    pub(crate) fn return_to_origin(&mut self) {
        if let Some((step, was_live)) = self.document.undo_history.origin.clone() {
            self.return_to(step, was_live, "reset the run");
            // A live run grows, which is no change of the user's.
            if was_live {
                self.forget_origin();
            }
        }
    }

    /// Restores an earlier state with its view. Undo leads back from there.
    pub(in crate::session) fn return_to(&mut self, step: UndoStep, was_live: bool, label: &str) {
        self.push_undo_step(label.into());
        if !was_live {
            self.player.forget_live_state();
        }
        // A live run has changed the axis and the level of detail.
        let view_settings = step.view_settings.clone();
        self.restore_undo_step(step);
        let _ = self.viewer().apply_view_settings(&view_settings);
        if was_live {
            self.resume_live();
        }
    }

    /// Typing into one text, without another change in between, is one undo step.
    pub(super) fn before_typing(&mut self, typing: Typing, label: &str) {
        if !self.document.undo_history.continues(&typing) {
            self.push_undo_step(label.into());
        }
        self.document.undo_history.set_typing(typing);
    }

    /// Switches to the run of the tree's current branch and seeks.
    pub(in crate::session) fn load_current_branch(&mut self, at_us: f64, position: Option<u32>) {
        self.document.show_current_branch();

        let at_us = if position.is_none() {
            at_us.min(self.document.branch_end_us())
        } else {
            at_us
        };
        self.on_run_replaced(at_us, position);
    }

    /// Seeks and resets derived state after the run was replaced.
    pub(in crate::session) fn on_run_replaced(&mut self, at_us: f64, position: Option<u32>) {
        self.document.enter_new_run(at_us as u64, position);
        let last_violation = self.run().violations().iter().map(|v| v.id).max();
        let playback = &mut self.player.playback;
        playback.set_view_us(at_us);
        playback.take_awaited_effect();
        playback.set_last_violation_stop(last_violation);
        self.viewer().forget_records();

        self.viewer().on_cursor_moved();
        self.viewer().scroll_to_cursor();
        refresh_comparison(self);
    }

    /// Replaces the session, as an undoable step.
    pub fn replace(&mut self, mut next: Session, label: String) {
        self.push_undo_step(label);
        next.document.undo_history = std::mem::take(&mut self.document.undo_history);
        next.document.is_guide_acting = self.document.is_guide_acting;
        next.player.take_talk_from(&mut self.player);

        // Keep the comparison only if both sessions began as the same scenario.
        let compared = match self.document.comparison.take() {
            Some(comparison)
                if next.document.tree.original_scenario == self.document.tree.original_scenario =>
            {
                Some(comparison.branch)
            }
            _ => None,
        };
        *self = next;
        if self.document.comparison.is_none() {
            self.compare_with(compared);
        }
    }

    /// Pushes an undo step, and forks if the cursor is in the past.
    pub(super) fn before_action(&mut self, description: &str) {
        let discards_future = self.document.is_in_the_past();
        self.before_change(description, discards_future);
    }

    /// Pushes an undo step, and forks if settling would discard known events or planned actions.
    pub(super) fn before_settling(&mut self, description: &str) {
        let now_us = self.player.playback.now_us();
        let is_after_cursor = |when: ActionTime| matches!(when, ActionTime::At(us) if us > now_us);
        let discards_future = self.document.is_in_the_past()
            || self
                .run()
                .scenario()
                .acts
                .iter()
                .any(|a| is_after_cursor(a.when));
        self.before_change(description, discards_future);
    }

    pub(super) fn before_change(&mut self, description: &str, discards_future: bool) {
        let now_us = self.player.playback.now_us();
        let time = format_ms(now_us);
        self.push_undo_step(format!("{description} at {time}"));
        if discards_future {
            // Keep only the text up to the first comma. All arguments would make the name too long.
            let short = shorten(description.split(", ").next().unwrap_or(description), 40);
            self.document.fork(&format!("{short} at {time}"), now_us);
        }

        self.continue_own_steps();
        self.viewer().forget_future();
    }

    /// Updates the tree and the comparison.
    pub(in crate::session) fn after_action(&mut self) {
        self.document.store_run_in_branch();
        refresh_comparison(self);
    }

    /// Creates an unchanged branch at the cursor.
    pub(crate) fn fork_at_cursor(&mut self) {
        let name = self.document.tree.default_name();
        self.push_undo_step(format!("create {name}"));
        self.document.fork(&name, self.player.playback.now_us());
    }

    /// Shows another branch at the same time, or at its end if it has ended by then.
    pub fn enter_branch(&mut self, id: BranchId) {
        if id == self.document.tree.current().id || self.document.tree.find(id).is_none() {
            return;
        }
        self.document.store_run_in_branch();
        let before = self.document.tree.current().id;
        let compared = self.document.comparison.take().map(|c| c.branch);
        self.document.tree.enter(id);
        self.load_current_branch(self.player.playback.view_us(), None);
        self.open_comparison(compared.map(|other| if other == id { before } else { other }));
    }

    pub(crate) fn rename_branch(&mut self, id: BranchId, name: &str) {
        let mut next = self.document.tree.clone();
        if next.rename(id, name) {
            let old = self
                .document
                .tree
                .find(id)
                .map_or_else(String::new, |b| b.name.clone());
            self.push_undo_step(format!("rename {old}"));
            self.document.tree.rename(id, name);
        }
    }

    pub(crate) fn delete_branch(&mut self, id: BranchId) {
        let (Some(branch), Some(fallback)) = (
            self.document.tree.find(id),
            self.document.tree.fallback_after_delete(id),
        ) else {
            return;
        };
        let label = format!("delete {}", branch.name);
        self.push_undo_step(label);
        if self
            .document
            .comparison
            .as_ref()
            .is_some_and(|c| c.branch == id)
        {
            self.document.comparison = None;
        }
        if id == self.document.tree.current().id {
            self.enter_branch(fallback);
        }
        self.document.tree.remove(id);
    }

    /// Returns the label of the step that was undone, if there was one.
    pub fn undo(&mut self) -> Option<String> {
        let present = self.capture_undo_step(String::new());
        let step = self.document.undo_history.undo(present)?;
        Some(self.restore_undo_step(step))
    }

    /// Returns the label of the step that was redone, if there was one.
    pub fn redo(&mut self) -> Option<String> {
        let present = self.capture_undo_step(String::new());
        let step = self.document.undo_history.redo(present)?;
        Some(self.restore_undo_step(step))
    }

    /// Undoes what the last keystroke in a field has changed, and leaves nothing to redo.
    pub(crate) fn take_back_keystroke(&mut self) {
        if let Some(step) = self.document.undo_history.take_keystroke() {
            let was_live = self.stays_live();
            self.restore_undo_step(step);
            if was_live {
                self.resume_live();
            }
        }
    }

    /// Returns the step's label.
    pub(in crate::session) fn restore_undo_step(&mut self, step: UndoStep) -> String {
        let is_other_scenario = self.document.tree.original_scenario != step.tree.original_scenario;
        let display_setting = if is_other_scenario {
            None
        } else {
            display_setting(self.run())
        };
        self.document.tree = step.tree;
        if is_other_scenario {
            self.player.forget_live_state();
        }
        // Undo does not affect the display-only field.
        if let Some((field, value)) = display_setting {
            self.document.tree.set_display_setting(field, &value);
        }

        self.player.playback.pause();
        self.load_current_branch(step.at_us, Some(step.position));
        if is_other_scenario {
            let _ = self.viewer().apply_view_settings(&step.view_settings);
        }
        step.label
    }

    #[split_point("tools", Session)]
    fn comparison_with(&mut self, branch: &Branch) -> Comparison {
        let run = self.document.run_cache.take_or_rebuild(branch);
        let fork = run.fork();
        self.document.run_cache.insert(branch.id, run);
        let now_us = self.player.playback.now_us();
        let mut comparison = Comparison::new(self.run(), branch.id, fork, now_us);
        comparison.seek(now_us);
        comparison
    }

    /// `None` ends the comparison.
    pub fn compare_with(&mut self, other: Option<BranchId>) {
        let current = self.document.tree.current().id;
        let branch = other
            .filter(|&id| id != current)
            .and_then(|id| self.document.tree.find(id))
            .cloned();
        self.document.comparison = branch.map(|branch| self.comparison_with(&branch));
        self.viewer().unfit_axis_for_comparison();
    }

    /// Adds a branch for another run and compares with it.
    pub(crate) fn compare_with_new_branch(
        &mut self,
        target: CompareTarget,
    ) -> Result<(), InputError> {
        let (name, scenario) = self.document.comparison_scenario(&target)?;
        self.push_undo_step(format!("compare with “{name}”"));
        self.document.store_run_in_branch();
        let id = self.document.tree.find_or_add_root(&name, scenario);
        self.open_comparison(Some(id));
        if let Some(comparison) = &mut self.document.comparison
            && !matches!(target, CompareTarget::Builtin(_))
        {
            comparison.variant = Some(target);
        }
        Ok(())
    }

    /// Compares with a branch. The tables show how both runs end, and the diagrams where they part.
    pub(crate) fn open_comparison(&mut self, other: Option<BranchId>) {
        self.compare_with(other);
        if self.document.comparison.is_some() {
            let end_us = self.end_us();
            self.viewer().pause_at(end_us);
            self.viewer().show_first_difference();
        }
    }

    /// Each of the compared runs by itself, with its name, at the time that is shown.
    pub(crate) fn compared_sessions(&self) -> Option<[(String, Session); 2]> {
        let [our_name, their_name] = self.document.compared_names()?;
        let alone = |run: &Run| {
            let mut session = Session::new(self.document.labs, run.scenario().clone());
            session.view.detail = self.view.detail.clone();
            session.viewer().pause_at(self.player.playback.view_us());
            session.viewer().update_framing();
            session
        };
        let theirs = alone(&self.document.comparison.as_ref()?.run);
        Some([(our_name, alone(self.run())), (their_name, theirs)])
    }

    /// `variant` says how the other branch is derived from the current one.
    pub(in crate::session) fn compare_with_variant(
        &mut self,
        other: BranchId,
        variant: Option<CompareTarget>,
    ) {
        self.compare_with(Some(other));
        if let Some(comparison) = &mut self.document.comparison {
            comparison.variant = variant;
        }
    }

    /// Keeps the compared run's cursor in step.
    pub(crate) fn sync_compared_cursor(&mut self) {
        let at_us = self.player.playback.now_us();
        let Some(comparison) = &mut self.document.comparison else {
            return;
        };
        comparison.seek(at_us);
        if comparison.first_difference.is_none() && at_us > comparison.until_us {
            refresh_comparison(self);
        }
    }
}

fn refresh_comparison(s: &mut Session) {
    let Some(Comparison {
        branch: other,
        variant,
        ..
    }) = s.document.comparison.take()
    else {
        return;
    };
    if let Some(Ok((_, scenario))) = variant
        .as_ref()
        .map(|target| s.document.comparison_scenario(target))
    {
        s.document.tree.replace_scenario(other, scenario);
    }
    s.compare_with_variant(other, variant);
}
