//! Branches and their comparison, and undo and redo.

use super::planned_actions::with_stable_references;
use super::rebuild::display_setting;
use super::script::recompiled;
use super::undo::UndoStep;
use crate::session::links::SELECTION_KEY;
use crate::session::player::live::LiveState;
use crate::session::view::viewport::WINDOW_SPAN_MIN;
use crate::session::{
    BranchId, CompareTarget, Comparison, FirstDifference, Session, compare_settings,
};
use lightcone_base::format::{format_ms, shorten};
use lightcone_base::json::InputError;
use lightcone_diagram::{Axis, DiagramIndex, range_with_margins};
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_trace::ActionTime;

/// Label of the undo step for a guide's changes.
const GUIDE_UNDO_LABEL: &str = "the guide's changes";
/// The part of the window that shows what leads up to the first difference.
const LEAD_FRACTION: f64 = 0.2;

impl Session {
    pub(in crate::session) fn capture_undo_step(&mut self, label: String) -> UndoStep {
        self.tree.update_current(&self.run);
        let position = self.run.position();
        let tree = self.tree.clone();
        let mut view_settings = self.view_settings();
        // Undo does not restore the selection.
        view_settings.retain(|(key, _)| key != SELECTION_KEY);
        UndoStep {
            tree,
            at_us: self.playback.view_us(),
            position,
            view_settings,
            label,
            is_by_guide: self.is_guide_acting,
        }
    }

    /// Pushes an undo step before a change. Consecutive changes by a guide share one step.
    pub(in crate::session) fn push_undo_step(&mut self, label: String) {
        if self.is_guide_acting && self.undo_history.extend_guide_step() {
            return;
        }
        let label = if self.is_guide_acting {
            GUIDE_UNDO_LABEL.into()
        } else {
            label
        };
        let step = self.capture_undo_step(label);
        self.undo_history.push(step);
    }

    /// Switches to the run of the tree's current branch and seeks.
    pub(in crate::session) fn load_current_branch(&mut self, at_us: f64, position: Option<u32>) {
        let branch = self.tree.current().clone();
        let next = self.run_cache.take_or_rebuild(&branch);
        let old = self.replace_run(next);
        self.run_cache.insert(self.shown_branch, old);
        self.shown_branch = branch.id;

        let at_us = if position.is_none() {
            at_us.min(self.branch_end_us())
        } else {
            at_us
        };
        self.on_run_replaced(at_us, position);
    }

    /// Seeks and resets derived state after the run was replaced.
    pub(in crate::session) fn on_run_replaced(&mut self, at_us: f64, position: Option<u32>) {
        self.run.seek_time(at_us as u64, u32::MAX);
        // The cursor may be between two records with the same time.
        let reached = self.run.position();
        if let Some(position) = position
            && (self.first_position()..reached).contains(&position)
            && self.run.trace().record(position).at_us == at_us as u64
        {
            self.run.seek(position);
        }
        self.playback.set_view_us(at_us);

        // Reset everything that refers to the old run's records or lanes.
        self.index = DiagramIndex::default();
        self.selection.set_hover(None);
        self.selection.select(None);
        self.playback.take_awaited_effect();
        if let Some(search) = self.search.take() {
            self.start_search(search.text().into());
        }
        self.cut
            .take_if(|cut| cut.lane_count() != self.run.names().len());
        self.playback
            .set_last_violation_stop(self.run.violations().iter().map(|v| v.id).max());

        self.on_cursor_moved();
        self.scroll_to_cursor();
        self.refresh_comparison();
    }

    /// Rebuilds the current branch from a changed scenario, keeping the time.
    pub(in crate::session) fn replay(&mut self, scenario: Scenario) {
        // Simulate only as far as before, because the planned end may be hours away.
        let simulated_us = (self.run.trace().last_us() as f64).max(self.playback.view_us());
        self.replace_run(Run::new(scenario));
        self.run.seek_time(simulated_us as u64, u32::MAX);
        self.tree.update_current(&self.run);
        self.on_run_replaced(self.playback.view_us(), None);
    }

    /// Replaces the session, as an undoable step.
    pub fn replace(&mut self, mut next: Session, label: String) {
        self.push_undo_step(label);
        next.undo_history = std::mem::take(&mut self.undo_history);
        next.is_guide_acting = self.is_guide_acting;
        next.talk = self.talk.take();

        // Keep the comparison only if both sessions began as the same scenario.
        let compared = match self.comparison.take() {
            Some(comparison) if next.tree.original_scenario == self.tree.original_scenario => {
                Some(comparison.branch)
            }
            _ => None,
        };
        *self = next;
        if self.comparison.is_none() {
            self.compare_with(compared);
        }
    }

    /// Whether acting now would change a future that is known.
    pub fn is_in_the_past(&self) -> bool {
        let position = self.run.position();
        let anchored = |when: ActionTime| matches!(when, ActionTime::After(id) if id >= position);
        position < self.run.trace().len()
            || self.run.scenario().acts.iter().any(|a| anchored(a.when))
    }

    /// Pushes an undo step, and forks if the cursor is in the past.
    pub(in crate::session) fn before_action(&mut self, description: &str) {
        let discards_future = self.is_in_the_past();
        self.before_change(description, discards_future);
    }

    /// Pushes an undo step, and forks if settling would discard known events or planned actions.
    pub(in crate::session) fn before_settling(&mut self, description: &str) {
        let now_us = self.playback.now_us();
        let is_after_cursor = |when: ActionTime| matches!(when, ActionTime::At(us) if us > now_us);
        let discards_future = self.is_in_the_past()
            || self
                .run
                .scenario()
                .acts
                .iter()
                .any(|a| is_after_cursor(a.when));
        self.before_change(description, discards_future);
    }

    pub(in crate::session) fn before_change(&mut self, description: &str, discards_future: bool) {
        let label = format!("{description} at {}", format_ms(self.playback.now_us()));
        self.push_undo_step(label);
        if discards_future {
            // Keep only the text up to the first comma. All arguments would make the name too long.
            let short = shorten(description.split(", ").next().unwrap_or(description), 40);
            self.fork(&format!("{short} at {}", format_ms(self.playback.now_us())));
        }
        self.overview.set_latest_action(Some(self.run.position()));
        self.continue_own_steps();
        self.forget_future();
    }

    pub(in crate::session) fn fork(&mut self, name: &str) {
        self.tree.update_current(&self.run);
        self.run_cache
            .insert(self.tree.current().id, self.run.fork());
        self.tree
            .fork(name, self.playback.now_us(), self.run.position());
        self.shown_branch = self.tree.current().id;
    }

    /// Updates the tree and the comparison.
    pub(in crate::session) fn after_action(&mut self) {
        self.tree.update_current(&self.run);
        self.refresh_comparison();
    }

    /// Creates an unchanged branch at the cursor.
    pub(crate) fn fork_at_cursor(&mut self) {
        let name = self.tree.default_name();
        self.push_undo_step(format!("create {name}"));
        self.fork(&name);
    }

    /// Shows another branch at the same time, or at its end if it has ended by then.
    pub fn enter_branch(&mut self, id: BranchId) {
        if id == self.tree.current().id || self.tree.find(id).is_none() {
            return;
        }
        self.tree.update_current(&self.run);
        let before = self.tree.current().id;
        let compared = self.comparison.take().map(|c| c.branch);
        self.tree.enter(id);
        self.load_current_branch(self.playback.view_us(), None);
        self.open_comparison(compared.map(|other| if other == id { before } else { other }));
    }

    /// The planned end or the last record's time, whichever is later.
    pub(in crate::session) fn branch_end_us(&self) -> f64 {
        self.run.scenario().until_us.max(self.run.trace().last_us()) as f64
    }

    pub(crate) fn rename_branch(&mut self, id: BranchId, name: &str) {
        let mut next = self.tree.clone();
        if next.rename(id, name) {
            let old = self
                .tree
                .find(id)
                .map_or_else(String::new, |b| b.name.clone());
            self.push_undo_step(format!("rename {old}"));
            self.tree.rename(id, name);
        }
    }

    pub(crate) fn delete_branch(&mut self, id: BranchId) {
        let (Some(branch), Some(fallback)) =
            (self.tree.find(id), self.tree.fallback_after_delete(id))
        else {
            return;
        };
        let label = format!("delete {}", branch.name);
        self.push_undo_step(label);
        if self.comparison.as_ref().is_some_and(|c| c.branch == id) {
            self.comparison = None;
        }
        if id == self.tree.current().id {
            self.enter_branch(fallback);
        }
        self.tree.remove(id);
    }

    /// Returns the label of the step that was undone, if there was one.
    pub fn undo(&mut self) -> Option<String> {
        let present = self.capture_undo_step(String::new());
        let step = self.undo_history.undo(present)?;
        Some(self.restore_undo_step(step))
    }

    /// Returns the label of the step that was redone, if there was one.
    pub fn redo(&mut self) -> Option<String> {
        let present = self.capture_undo_step(String::new());
        let step = self.undo_history.redo(present)?;
        Some(self.restore_undo_step(step))
    }

    /// Returns the step's label.
    pub(in crate::session) fn restore_undo_step(&mut self, step: UndoStep) -> String {
        let is_other_scenario = self.tree.original_scenario != step.tree.original_scenario;
        let display_setting = if is_other_scenario {
            None
        } else {
            display_setting(&self.run)
        };
        self.tree = step.tree;
        if is_other_scenario {
            self.live = LiveState::default();
        }
        // Undo does not affect the display-only field.
        if let Some((field, value)) = display_setting {
            self.tree.set_display_setting(field, &value);
        }

        self.playback.pause();
        self.load_current_branch(step.at_us, Some(step.position));
        if is_other_scenario {
            let _ = self.apply_view_settings(&step.view_settings);
        }
        step.label
    }

    /// `None` ends the comparison.
    pub fn compare_with(&mut self, other: Option<BranchId>) {
        let current = self.tree.current().id;
        let branch = other
            .filter(|&id| id != current)
            .and_then(|id| self.tree.find(id))
            .cloned();
        self.comparison = branch.map(|branch| {
            let run = self.run_cache.take_or_rebuild(&branch);
            let fork = run.fork();
            self.run_cache.insert(branch.id, run);
            let mut comparison =
                Comparison::new(&self.run, branch.id, fork, self.playback.now_us());
            comparison.seek(self.playback.now_us());
            comparison
        });
        self.unfit_axis_for_comparison();
    }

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
                scenario.acts = with_stable_references(&self.run, 0);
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
        Ok((name, recompiled(self.labs, scenario).0))
    }

    /// Adds a branch for another run and compares with it.
    pub(crate) fn compare_with_new_branch(
        &mut self,
        target: CompareTarget,
    ) -> Result<(), InputError> {
        let (name, scenario) = self.comparison_scenario(&target)?;
        self.push_undo_step(format!("compare with “{name}”"));
        self.tree.update_current(&self.run);
        let id = self.tree.find_or_add_root(&name, scenario);
        self.open_comparison(Some(id));
        if let Some(comparison) = &mut self.comparison
            && !matches!(target, CompareTarget::Builtin(_))
        {
            comparison.variant = Some(target);
        }
        Ok(())
    }

    /// Compares with a branch. The tables show how both runs end, and the diagrams where they part.
    pub(crate) fn open_comparison(&mut self, other: Option<BranchId>) {
        self.compare_with(other);
        if self.comparison.is_some() {
            self.pause_at(self.end_us());
            self.show_first_difference();
        }
    }

    fn first_difference(&self) -> Option<&FirstDifference> {
        self.comparison.as_ref()?.first_difference.as_ref()
    }

    fn show_first_difference(&mut self) {
        let Some(first) = self.first_difference() else {
            return;
        };
        // A window with nearly all of a run would only cut its first arrows.
        let is_short = self.end_us() <= 1.25 * first.span_us;
        let span = if is_short {
            self.end_us()
        } else {
            first.span_us
        }
        .max(WINDOW_SPAN_MIN);
        let from = first.at_us as f64 - span * LEAD_FRACTION;
        let from = from.min(self.end_us() - span).max(0.0);
        let had_story = self.viewport.axis() == Axis::Story || self.viewport.returns_to_story();
        // Time is the only axis that two runs have in common.
        self.set_axis(Axis::Time);
        self.viewport.set_returns_to_story(had_story);
        self.selection.select(None);
        let (start, end) = range_with_margins(span);
        self.viewport.set_window((from + start, from + end));
        self.viewport.set_follows_cursor(false);
    }

    /// Scrolls back over the silence in which both runs end. Their common axis does not fold it.
    pub(in crate::session) fn show_last_compared_events(&mut self) {
        let Some(other) = &self.comparison else {
            return;
        };
        if self.viewport.axis() != Axis::Time {
            return;
        }
        let sides = [(&self.run, &self.index), (&other.run, &other.index)];
        let news_us = sides.map(|(run, index)| {
            let news = index.last_in_foreground(run.position());
            news.map_or(0, |id| run.trace().record(id).at_us)
        });
        let span = self.viewport.span();
        let from = news_us[0].max(news_us[1]) as f64 - span * (1.0 - LEAD_FRACTION);
        let from = from.max(range_with_margins(span).0);
        if from < self.viewport.window().0 {
            self.viewport.set_window((from, from + span));
            self.viewport.set_follows_cursor(false);
        }
    }

    /// Each of the compared runs by itself, with its name, at the time that is shown.
    pub(crate) fn compared_sessions(&self) -> Option<[(String, Session); 2]> {
        let [our_name, their_name] = self.compared_names()?;
        let alone = |run: &Run| {
            let mut session = Session::new(self.labs, run.scenario().clone());
            session.detail = self.detail.clone();
            session.pause_at(self.playback.view_us());
            session.update_framing();
            session
        };
        let theirs = alone(&self.comparison.as_ref()?.run);
        Some([(our_name, alone(&self.run)), (their_name, theirs)])
    }

    fn refresh_comparison(&mut self) {
        let Some(Comparison {
            branch: other,
            variant,
            ..
        }) = self.comparison.take()
        else {
            return;
        };
        if let Some(Ok((_, scenario))) = variant
            .as_ref()
            .map(|target| self.comparison_scenario(target))
        {
            self.tree.replace_scenario(other, scenario);
        }
        self.compare_with(Some(other));
        if let Some(comparison) = &mut self.comparison {
            comparison.variant = variant;
        }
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

    /// Keeps the compared run's cursor in step.
    pub(crate) fn sync_compared_cursor(&mut self) {
        let at_us = self.playback.now_us();
        let Some(comparison) = &mut self.comparison else {
            return;
        };
        comparison.seek(at_us);
        if comparison.first_difference.is_none() && at_us > comparison.until_us {
            self.refresh_comparison();
        }
    }

    pub(crate) fn go_to_first_difference(&mut self) {
        if let Some(first) = self.first_difference() {
            self.pause_at(first.at_us as f64);
            self.show_first_difference();
            self.viewport.follow_cursor();
        }
    }
}
