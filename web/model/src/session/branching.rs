//! Branches and their comparison, undo and redo, and restoring a session from a link or storage.

use super::{Session, ViewSettings, WINDOW_SPAN_MIN, view_settings, view_state};
use crate::branches::{
    Branch, BranchId, BranchTree, CompareTarget, ComparedClockCommand, Comparison, SavedSession,
    compare_settings,
};
use crate::share_link::{Link, join_sentences};
use lightcone_base::format::shorten;
use lightcone_base::json::{InputError, JsonValue, millis_text};
use lightcone_diagram::{Axis, DiagramIndex, range_with_margins};
use lightcone_engine::Run;
use lightcone_scenario::Labs;
use lightcone_scenario::Scenario;
use lightcone_spec::TIME_US_MAX;
use lightcone_trace::{Action, ActionTime};
use std::rc::Rc;

/// Cached runs of other branches. Each holds its trace and up to 256 snapshots. Rebuilding a run
/// takes about 0.3 µs per record.
const CACHED_RUNS_MAX: usize = 3;
/// Maximum number of undo steps.
const UNDO_STEPS_MAX: usize = 100;
/// Limit on the actions in all undo steps together, at about 100 bytes each.
const UNDO_ACTIONS_MAX: usize = 200_000;

/// Records of a linked run simulated synchronously, in about 0.1 s. The rest is a long seek.
const LINK_SYNCHRONOUS_RECORDS_MAX: u32 = 200_000;

/// Label of the undo step for a guide's changes.
const GUIDE_UNDO_LABEL: &str = "the guide's changes";

/// An undo step.
#[derive(Clone)]
struct UndoStep {
    tree: BranchTree,
    at_us: f64,
    position: u32,
    view_settings: ViewSettings,
    /// Describes the change that followed.
    label: String,
    /// Whether a guide made that change.
    is_by_guide: bool,
}

impl UndoStep {
    fn action_count(&self) -> usize {
        self.tree.current().scenario.acts.len()
    }
}

/// The undo and redo stacks.
#[derive(Clone, Default)]
pub struct UndoHistory {
    undo: Vec<UndoStep>,
    redo: Vec<UndoStep>,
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

    fn push(&mut self, step: UndoStep) {
        self.redo.clear();
        self.undo.push(step);
        while self.undo.len() > UNDO_STEPS_MAX
            || self.undo.iter().map(UndoStep::action_count).sum::<usize>() > UNDO_ACTIONS_MAX
        {
            self.undo.remove(0);
        }
    }
}

/// Cached runs of the other branches.
#[derive(Default)]
pub(super) struct RunCache(Vec<(BranchId, Run)>);

impl RunCache {
    pub(super) fn insert(&mut self, id: BranchId, run: Run) {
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

impl Session {
    fn capture_undo_step(&mut self, label: String) -> UndoStep {
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
        let position = self.run.position();
        let (tree, mut view_settings) = (self.tree.clone(), self.view_settings());
        // Undo does not restore the selection.
        view_settings.retain(|(key, _)| key != view_settings::SELECTION_KEY);
        UndoStep {
            tree,
            at_us: self.playback.view_us,
            position,
            view_settings,
            label,
            is_by_guide: self.is_guide_acting,
        }
    }

    /// Pushes an undo step before a change. Consecutive changes by a guide share one step.
    pub(super) fn push_undo_step(&mut self, label: String) {
        if self.is_guide_acting
            && self
                .undo_history
                .undo
                .last()
                .is_some_and(|last| last.is_by_guide)
        {
            self.undo_history.redo.clear();
            return;
        }
        let step = self.capture_undo_step(if self.is_guide_acting {
            GUIDE_UNDO_LABEL.into()
        } else {
            label
        });
        self.undo_history.push(step);
    }

    /// Attributes the changes in `change` to a guide.
    pub(crate) fn as_guide<T>(&mut self, change: impl FnOnce(&mut Session) -> T) -> T {
        self.is_guide_acting = true;
        let result = change(self);
        self.is_guide_acting = false;
        result
    }

    /// Switches to the run of the tree's current branch and seeks.
    fn load_current_branch(&mut self, at_us: f64, position: Option<u32>) {
        let branch = self.tree.current().clone();
        let next = self.run_cache.take_or_rebuild(&branch);
        let old = std::mem::replace(&mut self.run, next);
        self.run_generation += 1;
        self.run_cache
            .insert(std::mem::replace(&mut self.shown_branch, branch.id), old);
        let at_us = if position.is_none() {
            at_us.min(self.branch_end_us())
        } else {
            at_us
        };
        self.on_run_replaced(at_us, position);
    }

    /// Seeks and resets derived state after the run was replaced.
    pub(super) fn on_run_replaced(&mut self, at_us: f64, position: Option<u32>) {
        self.run.seek_time(at_us as u64, u32::MAX);
        // The cursor may be between two records with the same time.
        let reached = self.run.position();
        if let Some(position) = position.filter(|&p| p < reached && p >= self.first_position())
            && self.run.trace().record(position).at_us == at_us as u64
        {
            self.run.seek(position);
        }
        self.playback.view_us = at_us;
        self.index = DiagramIndex::default();
        if let Some(load_test) = &mut self.load_test {
            load_test.reset_counts();
        }
        (
            self.selection.hover,
            self.selection.selected,
            self.playback.awaited_effect,
        ) = (None, [None, None], None);
        view_state::on_run_replaced(self);
        self.playback.last_violation_stop = self.run.violations().iter().map(|v| v.id).max();
        self.on_cursor_moved();
        self.scroll_to_cursor();
        self.refresh_comparison();
    }

    /// Rebuilds the current branch from a changed scenario, keeping the time.
    pub(super) fn replay(&mut self, scenario: Scenario) {
        // Only as far as was simulated before: the planned end may be hours away.
        let simulated_us = (self.run.trace().last_us() as f64).max(self.playback.view_us);
        self.run = Run::new(scenario);
        self.run_generation += 1;
        self.run.seek_time(simulated_us as u64, u32::MAX);
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
        self.on_run_replaced(self.playback.view_us, None);
    }

    /// Goes back to the start with nothing simulated. The diagram would otherwise show what is to
    /// come.
    pub(crate) fn restart_unsimulated(&mut self) {
        self.run = Run::new(self.scenario());
        self.run_generation += 1;
        self.on_run_replaced(0.0, None);
    }

    /// Replaces the session, as an undoable step.
    pub fn replace(&mut self, mut next: Session, label: String) {
        self.push_undo_step(label);
        next.undo_history = std::mem::take(&mut self.undo_history);
        (next.is_guide_acting, next.run_generation) =
            (self.is_guide_acting, self.run_generation + 1);
        let compared = self
            .comparison
            .take()
            .map(|c| c.branch)
            .filter(|_| next.tree.original_scenario == self.tree.original_scenario);
        *self = next;
        if self.comparison.is_none() {
            self.compare_with(compared);
        }
    }

    /// The label of the last change, if that edited this run and did not open it.
    pub fn undoable_edit(&self) -> Option<&str> {
        let step = self
            .undo_history
            .undo
            .last()
            .filter(|step| !step.is_by_guide)?;
        let is_edit = step.tree.original_scenario == self.tree.original_scenario;
        (is_edit && step.tree.current().scenario != self.tree.current().scenario)
            .then_some(&step.label)
    }

    pub(crate) fn set_undo_history(&mut self, history: UndoHistory) {
        self.undo_history = history;
    }

    /// Whether acting now would change a future that is known.
    pub fn is_in_the_past(&self) -> bool {
        let position = self.run.position();
        let anchored = |when: ActionTime| matches!(when, ActionTime::After(id) if id >= position);
        position < self.run.trace().len()
            || self.run.scenario().acts.iter().any(|a| anchored(a.when))
    }

    /// Pushes an undo step, and forks if the cursor is in the past.
    pub(super) fn before_action(&mut self, description: &str) {
        let discards_future = self.is_in_the_past();
        self.before_change(description, discards_future);
    }

    /// Pushes an undo step, and forks if settling would discard known events or planned actions.
    pub(super) fn before_settling(&mut self, description: &str) {
        let now_us = self.playback.view_us as u64;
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

    pub(super) fn before_change(&mut self, description: &str, discards_future: bool) {
        let label = format!(
            "{description} at {} ms",
            millis_text(self.playback.view_us as u64)
        );
        self.push_undo_step(label);
        if discards_future {
            // All arguments would make the name too long.
            let short = shorten(description.split(", ").next().unwrap_or(description), 40);
            self.fork(&format!(
                "{short} at {} ms",
                millis_text(self.playback.view_us as u64)
            ));
        }
        self.overview.latest_action = Some(self.run.position());
        self.continue_own_steps();
    }

    pub(super) fn fork(&mut self, name: &str) {
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
        self.run_cache
            .insert(self.tree.current().id, self.run.fork());
        self.tree
            .fork(name, self.playback.view_us as u64, self.run.position());
        self.shown_branch = self.tree.current().id;
    }

    /// Updates the tree and the comparison.
    pub(super) fn after_action(&mut self) {
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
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
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
        let (before, compared) = (
            self.tree.current().id,
            self.comparison
                .as_ref()
                .map(|c| (c.branch, c.unlinked_time_us)),
        );
        let current_us = self.playback.view_us as u64;
        let (at_us, unlinked_us) = match compared {
            // When the sides swap, each keeps its time.
            Some((other, Some(unlinked_us))) if other == id => {
                (unlinked_us as f64, Some(current_us))
            }
            Some((_, unlinked_us)) => (self.playback.view_us, unlinked_us),
            None => (self.playback.view_us, None),
        };
        self.tree.enter(id);
        self.load_current_branch(at_us, None);
        self.compare_with(compared.map(|(other, _)| if other == id { before } else { other }));
        if let Some(comparison) = &mut self.comparison {
            comparison.unlinked_time_us = unlinked_us;
        }
        self.sync_compared_cursor();
    }

    /// The planned end or the last record's time, whichever is later.
    pub(super) fn branch_end_us(&self) -> f64 {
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
        let step = self.undo_history.undo.pop()?;
        let inverse = self.inverse_of(&step);
        self.undo_history.redo.push(inverse);
        Some(self.restore_undo_step(step))
    }

    /// Returns the label of the step that was redone, if there was one.
    pub fn redo(&mut self) -> Option<String> {
        let step = self.undo_history.redo.pop()?;
        let inverse = self.inverse_of(&step);
        self.undo_history.undo.push(inverse);
        Some(self.restore_undo_step(step))
    }

    /// The step that leads back to the present state after `step` is restored.
    fn inverse_of(&mut self, step: &UndoStep) -> UndoStep {
        UndoStep {
            is_by_guide: step.is_by_guide,
            ..self.capture_undo_step(step.label.clone())
        }
    }

    /// Returns the step's label.
    fn restore_undo_step(&mut self, step: UndoStep) -> String {
        let is_other_scenario = self.tree.original_scenario != step.tree.original_scenario;
        let display_setting = self.display_setting().filter(|_| !is_other_scenario);
        self.tree = step.tree;
        // Undo does not affect the display-only field.
        if let Some((field, value)) = display_setting {
            self.tree.set_display_setting(field, &value);
        }
        self.builtin_id = self.tree.builtin_id;
        self.playback.playing = false;
        self.load_current_branch(step.at_us, Some(step.position));
        if is_other_scenario {
            let _ = self.apply_view_settings(&step.view_settings);
        }
        step.label
    }

    /// A restarted session with another seed.
    pub(crate) fn with_seed(&self, text: &str) -> Result<Session, InputError> {
        let seed = JsonValue::parse(text.trim()).and_then(|doc| doc.int(0, u64::MAX));
        let seed = seed.map_err(|_| {
            InputError::new(
                "seed",
                format!("expected a whole number from 0 to {}", u64::MAX),
            )
        })?;
        let mut scenario = self.run.scenario().clone();
        scenario.seed = seed;
        Ok(self.restarted_with(scenario))
    }

    /// Copies the branches to a restarted session.
    pub(super) fn copy_tree_to(&self, next: &mut Session) {
        next.tree = self.tree.clone();
        next.tree
            .update_current(next.run.scenario(), next.run.trace().len());
        next.shown_branch = next.tree.current().id;
    }

    /// The state to store for a reload.
    pub(crate) fn snapshot_for_storage(&mut self, hash: String) -> SavedSession {
        let step = self.capture_undo_step(String::new());
        let (at_us, position) = (step.at_us as u64, step.position);
        let compared = self
            .comparison
            .as_ref()
            .map(|comparison| (comparison.branch, comparison.variant.clone()));
        SavedSession {
            hash,
            tree: step.tree,
            at_us,
            position,
            view_settings: step.view_settings,
            compared,
        }
    }

    /// Restores a stored session, paused.
    pub(crate) fn from_saved(labs: Labs, saved: SavedSession) -> Session {
        let mut session = Session::new(labs, (*saved.tree.current().scenario).clone());
        session.tree = saved.tree;
        session.builtin_id = session.tree.builtin_id;
        session.shown_branch = session.tree.current().id;
        session.playback.playing = false;
        session.load_current_branch(saved.at_us as f64, Some(saved.position));
        let _ = session.apply_view_settings(&saved.view_settings);
        if let Some((other, variant)) = saved.compared {
            session.compare_with(Some(other));
            if let Some(comparison) = &mut session.comparison {
                comparison.variant = variant;
            }
        }
        session
    }

    /// Opens a link's run at the link's time. Also returns a warning about invalid fields.
    pub(crate) fn from_link(
        labs: Labs,
        scenario: Scenario,
        link: &Link,
    ) -> (Session, Option<String>) {
        let mut session = Session::new(labs, scenario);
        if let Some(at_us) = link
            .value("t")
            .and_then(|t| t.parse().ok())
            .filter(|t| (1..=TIME_US_MAX).contains(t))
        {
            session.pause();
            // The link's other fields refer to past events.
            session.run.seek_time(at_us, LINK_SYNCHRONOUS_RECORDS_MAX);
            session.start_long_seek(at_us as f64);
        }
        let warning = session.apply_link_view(link);
        (session, warning)
    }

    /// Applies a link's view settings and moment. Returns a warning about invalid ones.
    pub(crate) fn apply_link_view(&mut self, link: &Link) -> Option<String> {
        let warning = self.apply_link_fields(|key| link.value(key));
        let selected = self.selection.selected;
        let moment_warning = link
            .value("moment")
            .and_then(|name| self.seek_named_moment(&name).err());
        self.selection.selected = selected;
        join_sentences([warning, moment_warning])
    }

    /// Applies a link's built-in scenario, branch name, position and view. Returns a warning about
    /// invalid view settings.
    pub(crate) fn apply_link_fields(
        &mut self,
        value: impl Fn(&str) -> Option<String>,
    ) -> Option<String> {
        let spec = self.lab().spec();
        if let Some(builtin) = value("b").and_then(|id| spec.scenario(&id))
            && let Ok(origin) = self.labs().parse(&builtin.json())
        {
            self.builtin_id = Some(builtin.id);
            (self.tree.builtin_id, self.tree.original_scenario) =
                (self.builtin_id, Rc::new(origin));
        }
        if let Some(name) = value("n") {
            let id = self.tree.current().id;
            self.tree.rename(id, &name);
        }
        if let Some(position) = value("e").and_then(|e| e.parse::<u32>().ok()) {
            self.on_run_replaced(self.playback.view_us, Some(position));
        }
        let view_settings: ViewSettings = view_settings::keys()
            .filter_map(|key| value(key).map(|v| (key.to_string(), v)))
            .collect();
        if view_settings.is_empty() {
            None
        } else {
            self.apply_view_settings(&view_settings)
        }
    }

    /// A link's fields other than the scenario and the time.
    pub(crate) fn link_fields(&self) -> ViewSettings {
        let mut pairs = ViewSettings::new();
        let mut put = |key: &str, value: String| pairs.push((key.to_string(), value));
        if let Some(builtin) = self
            .builtin_id
            .filter(|_| self.run.scenario().builtin().is_none())
        {
            put("b", builtin.to_string());
        }
        if self.run.trace().count_until(self.playback.view_us as u64) != self.run.position() {
            put("e", self.run.position().to_string());
        }
        let branch = self.tree.current();
        if branch.parent.is_some() || self.tree.branches().len() > 1 {
            put("n", branch.name.clone());
        }
        pairs.extend(self.view_settings());
        pairs
    }

    /// An action's label, for the list and for branch names.
    pub(crate) fn action_label(&self, action: &Action) -> String {
        let trace = self.run.trace();
        let label = |id| {
            if id < trace.message_count() {
                self.run.quoted_message_label(id)
            } else {
                id.to_string()
            }
        };
        action.plain_label(self.run.display_names(), &label)
    }
}

/// Message delays that fit into half a diagram.
const DELAYS_SHOWN: f64 = 18.0;

impl Session {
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
                Comparison::new(&self.run, branch.id, fork, self.playback.view_us as u64);
            comparison.seek(self.playback.view_us as u64);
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
                compare_settings::describe_differences(self.labs(), &scenario, self.run.scenario())
            }
            CompareTarget::Setting(field, json) => {
                // Records and messages have other ids there.
                scenario.acts = self.with_stable_references(0);
                scenario = scenario.with_setup_field(field, json)?;
                compare_settings::describe_differences(self.labs(), &scenario, self.run.scenario())
            }
            CompareTarget::Builtin(id) => {
                let builtin = self
                    .lab()
                    .spec()
                    .scenario(id)
                    .ok_or_else(|| InputError::new(*id, "there is no such scenario"))?;
                scenario = self.labs().parse(&builtin.json())?;
                scenario.title.clone()
            }
        };
        Ok((name, Session::recompiled(self.labs(), scenario).0))
    }

    /// Adds a branch for another run and compares with it.
    pub(crate) fn compare_with_new_branch(
        &mut self,
        target: CompareTarget,
    ) -> Result<(), InputError> {
        let (name, scenario) = self.comparison_scenario(&target)?;
        self.push_undo_step(format!("compare with “{name}”"));
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
        let id = self.tree.find_or_add_root(&name, scenario);
        self.compare_with(Some(id));
        let violation = self
            .index
            .violations()
            .first()
            .filter(|_| target == CompareTarget::CorrectProtocol);
        let violation_us = violation.map(|id| self.run.trace().record(*id).at_us);
        if let Some(comparison) = self
            .comparison
            .as_mut()
            .filter(|_| !matches!(target, CompareTarget::Builtin(_)))
        {
            comparison.variant = Some(target);
            let first_us = comparison.first_difference.map_or(0, |first| first.at_us);
            // What matters comes before a violation, and after a first difference.
            let (at_us, fraction) = violation_us.map_or((first_us, 0.2), |at_us| (at_us, 0.75));
            self.show_on_time_axis(at_us as f64, fraction);
        }
        Ok(())
    }

    /// Shows a moment at a fraction of the window's width. Time is the only axis that two runs have
    /// in common.
    fn show_on_time_axis(&mut self, at_us: f64, fraction: f64) {
        let end_us = self.branch_end_us();
        let readable_span_us = DELAYS_SHOWN * self.index.story_unit();
        // A short sequence is better seen whole.
        let span = if end_us <= 3.0 * readable_span_us {
            end_us
        } else {
            readable_span_us
        }
        .max(WINDOW_SPAN_MIN);
        let from = (at_us - span * fraction).min(end_us - span).max(0.0);
        self.pause();
        self.set_axis(Axis::Time);
        self.seek_time(from + span);
        self.viewport.window = (
            from + range_with_margins(span).0,
            from + range_with_margins(span).1,
        );
        self.sync_compared_cursor();
    }

    pub(super) fn refresh_comparison(&mut self) {
        let Some(Comparison {
            branch: other,
            unlinked_time_us: unlinked_us,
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
            (comparison.unlinked_time_us, comparison.variant) = (unlinked_us, variant);
        }
    }

    /// What to call the current run and the compared one: their settings if those differ, else
    /// their branches.
    pub fn compared_names(&self) -> Option<[String; 2]> {
        let other = self.tree.find(self.comparison.as_ref()?.branch)?;
        let (ours, theirs) = (self.run.scenario(), &*other.scenario);
        let differences = [
            compare_settings::describe_differences(self.labs(), ours, theirs),
            compare_settings::describe_differences(self.labs(), theirs, ours),
        ];
        let is_variant = ours.title == theirs.title && !differences[0].is_empty();
        Some(if is_variant {
            differences
        } else {
            [self.tree.current().name.clone(), other.name.clone()]
        })
    }

    pub(crate) fn set_compared_clock(&mut self, clock: ComparedClockCommand) {
        let current_us = self.playback.view_us as u64;
        if let Some(comparison) = &mut self.comparison {
            comparison.set_clock(clock, current_us);
        }
        self.sync_compared_cursor();
    }

    /// Keeps the compared run's cursor in step.
    pub(crate) fn sync_compared_cursor(&mut self) {
        let at_us = self.playback.view_us as u64;
        let Some(comparison) = &mut self.comparison else {
            return;
        };
        comparison.seek(comparison.unlinked_time_us.unwrap_or(at_us));
        if comparison.first_difference.is_none() && at_us > comparison.until_us {
            self.refresh_comparison();
        }
    }

    /// Goes to the first difference.
    pub(crate) fn go_to_first_difference(&mut self) {
        let Some(first) = self.comparison.as_ref().and_then(|c| c.first_difference) else {
            return;
        };
        self.playback.playing = false;
        self.viewport.follows_cursor = true;
        self.seek_time(first.at_us as f64);
        if first.has_record[0] {
            self.selection.selected = [Some(first.record), None];
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::default_scenario;
    use super::*;
    use crate::session::default_session;
    use lightcone_engine as engine;
    use lightcone_labs::BUILT_IN;

    fn crash_json(node: &str) -> String {
        format!("{{\"crash\":{{\"node\":\"{node}\"}}}}")
    }

    /// The first scenario, played to its end and then branched by crashing P2 at 60 ms.
    fn branched_session() -> Session {
        let mut session = default_session();
        session.playback.playing = false;
        session.seek_time(session.branch_end_us());
        session.seek_time(60_000.0);
        session
            .apply_action_json(&crash_json("P2"))
            .expect("the action is valid");
        session
    }

    #[test]
    fn acting_in_the_past_forks_but_acting_at_the_latest_event_does_not() {
        let completed = engine::run(default_scenario(BUILT_IN));
        let mut session = branched_session();
        assert_eq!(session.tree.branches().len(), 2);
        assert_eq!(session.tree.current().name, "crash P2 at 60 ms");
        session
            .apply_action_json(&crash_json("P3"))
            .expect("the action is valid");
        assert_eq!(session.tree.branches().len(), 2);
        let branch_scenario = session.run.scenario().clone();
        session.enter_branch(0);
        assert_eq!(
            (session.run.trace().len(), session.run.hash()),
            (completed.trace().len(), completed.hash())
        );
        assert!((session.playback.view_us - 60_000.0).abs() < 0.5);
        session.enter_branch(1);
        assert_eq!(*session.run.scenario(), branch_scenario);
    }

    #[test]
    fn planned_actions_survive_an_earlier_action() {
        let mut session = default_session();
        session.seek_time(60_000.0);
        let planned = session.run.scenario().acts.len();
        session
            .apply_action_json(&crash_json("P2"))
            .expect("the action is valid");
        assert_eq!(
            (
                session.tree.branches().len(),
                session.run.scenario().acts.len()
            ),
            (1, planned + 1)
        );
        // Settling drops planned actions, so it creates a branch.
        session.settle();
        assert_eq!(session.tree.branches().len(), 2);
        session.enter_branch(0);
        assert_eq!(session.run.scenario().acts.len(), planned + 1);
    }

    #[test]
    fn every_change_can_be_undone_and_redone() {
        let mut session = branched_session();
        session.rename_branch(1, "mine");
        let next = session.with_seed("77").expect("a seed");
        session.replace(next, "seed".into());
        let next = session.with_switch_toggled(session.lab().spec().switches[0].name);
        session.replace(next, "switch".into());
        session.delete_branch(0);
        session.fork_at_cursor();
        session.replace(default_session(), "open".into());
        let state = |s: &mut Session| {
            let saved = s.snapshot_for_storage(String::new());
            let branches: Vec<String> = saved
                .tree
                .branches()
                .iter()
                .map(|b| format!("{} {} {:?}", b.id, b.name, b.scenario))
                .collect();
            (branches, saved.at_us, saved.position, s.run.hash())
        };
        let mut states = vec![state(&mut session)];
        while session.undo().is_some() {
            states.push(state(&mut session));
        }
        assert_eq!(states.len(), 8);
        for pair in states.windows(2) {
            assert_ne!(pair[0], pair[1]);
        }
        // Back at the beginning: one branch, nothing done, its future still known.
        assert_eq!(session.tree.branches().len(), 1);
        assert_eq!(
            session.run.hash(),
            engine::run(default_scenario(BUILT_IN)).hash()
        );
        for expected in states.iter().rev().skip(1) {
            assert!(session.redo().is_some());
            assert_eq!(state(&mut session), *expected);
        }
        assert!(session.redo().is_none());
    }

    #[test]
    fn a_change_clears_the_redo_stack_and_the_undo_stack_is_bounded() {
        let mut session = branched_session();
        session.undo();
        session.rename_branch(0, "x");
        assert_eq!(session.undo_history.redo_label(), None);
        for i in 0..2 * UNDO_STEPS_MAX {
            session.rename_branch(0, &i.to_string());
        }
        assert_eq!(session.undo_history.undo.len(), UNDO_STEPS_MAX);
    }

    #[test]
    fn a_cursor_between_simultaneous_events_is_restored() {
        let mut session = default_session();
        session.seek_time(1e9);
        let trace = session.run.trace();
        let simultaneous =
            (4..trace.len()).find(|&id| trace.record(id).at_us == trace.record(id - 1).at_us);
        session.seek_event(simultaneous.expect("two events at once") - 1);
        let position = session.run.position();
        let saved = session.snapshot_for_storage("x".into());
        let restored = Session::from_saved(
            BUILT_IN,
            SavedSession::parse(BUILT_IN, &saved.to_json()).expect("saved text parses"),
        );
        assert_eq!(
            (restored.run.position(), &restored.frame),
            (position, &session.frame)
        );
        assert_eq!(restored.run.trace().len(), session.run.trace().len());
        session.rename_branch(0, "x");
        session.seek_time(0.0);
        session.undo();
        assert_eq!(session.run.position(), position);
        // The same by a link.
        let pairs = session.link_fields();
        let mut linked = Session::new(BUILT_IN, session.scenario());
        linked.seek_time(session.playback.view_us);
        let _ = linked
            .apply_link_fields(|key| pairs.iter().find(|(k, _)| k == key).map(|(_, v)| v.clone()));
        assert_eq!(
            (linked.run.position(), linked.view_settings()),
            (position, session.view_settings())
        );
    }

    #[test]
    fn a_comparison_finds_the_first_difference_and_follows_changes() {
        let mut session = branched_session();
        session.compare_with(Some(0));
        let first = session
            .comparison
            .as_ref()
            .and_then(|c| c.first_difference)
            .expect("the branches differ");
        assert_eq!(first.at_us, 60_000);
        assert_eq!(session.run.label(first.record), "crash");
        session.go_to_first_difference();
        assert_eq!(session.selection.selected[0], Some(first.record));
        session.seek_time(100_000.0);
        session.sync_compared_cursor();
        let position = |s: &Session| s.comparison.as_ref().map(|c| c.run.position());
        assert_eq!(
            position(&session),
            Some(
                engine::run(default_scenario(BUILT_IN))
                    .trace()
                    .count_until(100_000)
            )
        );
        // Entering the compared branch swaps the sides; deleting it ends the comparison.
        session.enter_branch(0);
        assert_eq!(session.comparison.as_ref().map(|c| c.branch), Some(1));
        session.delete_branch(1);
        assert!(session.comparison.is_none());
    }

    #[test]
    fn the_current_branch_can_be_deleted_unless_it_is_the_last() {
        let mut session = branched_session();
        session.delete_branch(1);
        assert_eq!(session.tree.current().id, 0);
        session.delete_branch(0);
        assert_eq!(session.tree.branches().len(), 1);
        session.undo();
        assert_eq!(session.tree.current().name, "crash P2 at 60 ms");
    }

    #[test]
    fn a_seed_is_a_whole_number() {
        let session = default_session();
        for invalid in ["", "x", "-1", "1.5", "18446744073709551616"] {
            assert!(session.with_seed(invalid).is_err(), "{invalid}");
        }
        let next = session
            .with_seed(" 18446744073709551615 ")
            .expect("the largest seed is valid");
        assert_eq!(next.run.scenario().seed, u64::MAX);
    }
}
