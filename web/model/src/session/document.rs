//! What the user makes: a run with its script, its branches and its undo history.

pub(super) mod acting;
pub(super) mod branch_tree;
mod branching;
pub(super) mod commands;
pub mod compare_settings;
pub(super) mod comparison;
pub(super) mod cursor;
pub(super) mod debugger;
pub(super) mod drawing;
pub(super) mod editing;
pub(super) mod effects;
pub(super) mod holding;
mod manual_answers;
pub(super) mod planned_actions;
mod rebuild;
mod script;
mod script_editing;
pub(super) mod step_texts;
pub(super) mod undo;
pub(super) mod visibility;

use super::{BranchId, BranchTree, Comparison, Session, WorkLink};
use debugger::{Debugger, HandlerCache};
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_figures::ViewId;
use lightcone_program::{self as program, examples};
use lightcone_protocol::Lab;
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::{BuiltinScenario, Program, TIME_US_MAX};
use lightcone_trace::frame::{Frame, Panel, Status};
use lightcone_trace::{Action, ActionTime, NodeId, RecordId, RecordKind};
use rebuild::Rebuild;
use script::ScriptState;
use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::atomic::{AtomicU32, Ordering};
use undo::{RunCache, UndoHistory};

const HIGHLIGHTED_EVENTS_MAX: usize = 500;

pub struct Document {
    /// The labs that the run's script may name.
    labs: Labs,
    run: Run,
    /// Whether the run lasts until it has settled. See [`Session::open_ended`].
    is_open_ended: bool,
    /// See [`new_run_generation`].
    run_generation: u32,
    rebuild: Option<Rebuild>,
    pub(crate) script: ScriptState,

    index: DiagramIndex,
    /// The state at the cursor.
    frame: Frame,
    /// The lab's views at the cursor, computed on demand.
    panels: OnceCell<Vec<Panel>>,
    handlers: HandlerCache,

    tree: BranchTree,
    /// The branch whose run is shown.
    shown_branch: BranchId,
    comparison: Option<Comparison>,
    run_cache: RunCache,
    pub undo_history: UndoHistory,

    /// Whether a guide is making the current changes.
    is_guide_acting: bool,
    /// Whether a call to `window.lightcone` is making the current changes.
    is_api_acting: bool,
}

impl Document {
    pub(super) fn new(labs: Labs, mut run: Run) -> Document {
        // Processes accept requests only after they have booted at time 0.
        run.seek_time(0, u32::MAX);
        let builtin = run.scenario().builtin().map(|builtin| builtin.id);
        Document {
            labs,
            is_open_ended: false,
            run_generation: new_run_generation(),
            rebuild: None,
            script: ScriptState::default(),
            index: DiagramIndex::of(&run),
            frame: run.frame(),
            panels: OnceCell::new(),
            handlers: HandlerCache::default(),
            tree: BranchTree::new(run.scenario(), builtin),
            shown_branch: 0,
            comparison: None,
            run_cache: RunCache::default(),
            undo_history: UndoHistory::default(),
            is_guide_acting: false,
            is_api_acting: false,
            run,
        }
    }

    pub(super) fn set_open_ended(&mut self) {
        self.is_open_ended = true;
    }

    /// Takes the branches of a stored session. Its run still has to be loaded.
    pub(super) fn set_tree(&mut self, tree: BranchTree) {
        self.shown_branch = tree.current().id;
        self.tree = tree;
    }

    /// Says which built-in scenario the run began as.
    pub(super) fn set_origin(&mut self, builtin_id: &'static str, scenario: Scenario) {
        self.tree.builtin_id = Some(builtin_id);
        self.tree.original_scenario = Rc::new(scenario);
    }

    pub(super) fn name_current_branch(&mut self, name: &str) {
        let id = self.tree.current().id;
        self.tree.rename(id, name);
    }

    pub(super) fn is_guide_acting(&self) -> bool {
        self.is_guide_acting
    }

    pub(super) fn is_user_acting(&self) -> bool {
        !self.is_guide_acting && !self.is_api_acting
    }

    /// Makes the time that has passed in a live run part of the scenario.
    pub(super) fn grow(&mut self, until_us: u64) {
        self.run.extend(until_us);
    }

    /// Performs an action that a live run makes by itself, and finishes its instant.
    pub(super) fn apply_generated_action(&mut self, action: Action, at_us: u64) {
        self.run.apply_action(action, at_us);
        self.run.seek_time(at_us, u32::MAX);
    }

    pub fn labs(&self) -> Labs {
        self.labs
    }

    pub fn lab(&self) -> &'static dyn Lab {
        self.run.scenario().lab
    }

    /// The current scenario, extended at least to the cursor.
    pub fn scenario(&self) -> Scenario {
        let mut scenario = self.run.scenario().clone();
        scenario.until_us = scenario.until_us.max(self.run.now_us());
        scenario
    }

    /// The scenario's end, or that of the compared run if it takes longer.
    pub(super) fn playback_end_us(&self) -> f64 {
        let compared_us = self.comparison.as_ref().map_or(0, |c| c.end_us);
        self.run.scenario().until_us.max(compared_us) as f64
    }

    pub fn process_name(&self, node: NodeId) -> &str {
        &self.run.display_names()[usize::from(node)]
    }

    pub fn process_status(&self, node: usize) -> Status {
        self.frame.processes[node].status
    }

    pub fn run(&self) -> &Run {
        &self.run
    }

    pub fn index(&self) -> &DiagramIndex {
        &self.index
    }

    pub fn frame(&self) -> &Frame {
        &self.frame
    }

    pub fn tree(&self) -> &BranchTree {
        &self.tree
    }

    pub fn comparison(&self) -> Option<&Comparison> {
        self.comparison.as_ref()
    }

    /// A cache key that changes with every action and whenever the run is replaced.
    pub fn scenario_cache_key(&self) -> ScenarioCacheKey {
        ScenarioCacheKey {
            run_generation: self.run_generation,
            action_count: self.run.applied_action_count(),
        }
    }

    /// A cache key that changes whenever record and message ids become invalid.
    pub fn record_ids_cache_key(&self) -> RecordIdsCacheKey {
        RecordIdsCacheKey {
            run_generation: self.run_generation,
            trace_revision: self.run.trace().revision(),
        }
    }

    /// The lab's views, computed once per cursor position.
    pub fn panels(&self) -> &[Panel] {
        self.panels.get_or_init(|| self.run.views())
    }

    /// The view that the lab means by an id.
    pub fn view_with_id(&self, id: &str) -> ViewId {
        ViewId::from_id(self.lab(), id, self.panels())
    }

    /// The view that a guide means by a title.
    pub fn view_titled(&self, title: &str) -> ViewId {
        ViewId::from_title(self.lab(), title, self.panels())
    }

    pub fn builtin(&self) -> Option<&'static BuiltinScenario> {
        self.lab()
            .spec()
            .scenarios
            .iter()
            .find(|b| Some(b.id) == self.tree.builtin_id)
    }

    pub fn program(&self) -> Option<Program> {
        self.lab().spec().program
    }

    /// Whether the program is one of the gallery's algorithms, unchanged. The examples of the
    /// first topic do not count, because they are meant to be edited.
    pub fn is_gallery_algorithm(&self) -> bool {
        const FIRST_STEPS: &str = examples::ALL[0].topic;
        program::Edition::of(self.run.scenario())
            .is_some_and(|edition| edition.example().topic != FIRST_STEPS)
    }

    pub fn has_script(&self) -> bool {
        self.run.scenario().last_script().is_some()
    }

    /// The tree has only a copy of the shown run's scenario.
    fn store_run_in_branch(&mut self) {
        self.tree.update_current(&self.run);
    }

    /// Returns the previous run.
    pub(super) fn replace_run(&mut self, run: Run) -> Run {
        self.run_generation = new_run_generation();
        std::mem::replace(&mut self.run, run)
    }

    /// Chooses the item of the store that the run is saved as.
    pub(crate) fn set_work_link(&mut self, work: Rc<WorkLink>) {
        self.tree.work = work;
    }

    /// The events before the cursor whose source line is in `first..=last`, newest first.
    pub(super) fn latest_events_on_lines(&self, first: u32, last: u32) -> Vec<RecordId> {
        let is_inside = |id: &RecordId| {
            self.run
                .source_line(*id)
                .is_some_and(|line| (first..=last).contains(&line))
        };
        (0..self.run.position())
            .rev()
            .filter(is_inside)
            .take(HIGHLIGHTED_EVENTS_MAX)
            .collect()
    }

    /// The earliest cursor position: just after all processes have booted.
    pub fn first_position(&self) -> u32 {
        self.run.names().len() as u32
    }

    /// The latest record before the cursor that is more than a heartbeat.
    pub fn latest_news(&self) -> Option<RecordId> {
        self.index.last_in_foreground(self.run.position())
    }

    /// The last refusal, if the newest record is one.
    pub fn refusal(&self) -> Option<String> {
        let id = self.frame.event?;
        (self.run.trace().record(id).kind == RecordKind::Refused).then(|| self.run.screen_label(id))
    }

    /// While set, all changes share one undo step.
    pub(crate) fn set_guide_acting(&mut self, guided: bool) {
        self.is_guide_acting = guided;
    }

    /// Extends the run to `end_us`, rounded up to a whole millisecond.
    pub(super) fn extend_to(&mut self, end_us: u64) {
        self.run
            .extend(end_us.next_multiple_of(1_000).min(TIME_US_MAX));
        self.store_run_in_branch();
    }

    /// Whether acting now would change a future that is known.
    pub fn is_in_the_past(&self) -> bool {
        let position = self.run.position();
        let anchored = |when: ActionTime| matches!(when, ActionTime::After(id) if id >= position);
        position < self.run.trace().len()
            || self.run.scenario().acts.iter().any(|a| anchored(a.when))
    }

    /// The planned end or the last record's time, whichever is later.
    pub(super) fn branch_end_us(&self) -> f64 {
        self.run.scenario().until_us.max(self.run.trace().last_us()) as f64
    }
}

impl Session {
    pub fn debugger(&self) -> Debugger<'_> {
        Debugger {
            run: self.run(),
            frame: &self.document.frame,
            key: self.document.record_ids_cache_key(),
            cache: &self.document.handlers,
            is_playing: self.player.playback.is_playing(),
        }
    }
}

/// A number that no other run of any session has had. So a new session keeps what it has computed
/// when it replaces the page's.
fn new_run_generation() -> u32 {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    NEXT.fetch_add(1, Ordering::Relaxed)
}

/// See [`Session::scenario_cache_key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScenarioCacheKey {
    /// Changes whenever the run is replaced.
    pub run_generation: u32,
    action_count: u32,
}

/// See [`Session::record_ids_cache_key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordIdsCacheKey {
    run_generation: u32,
    trace_revision: u32,
}

/// A cache key for a scenario, and the scenario's end in microseconds.
pub(super) type RunKey = (ScenarioCacheKey, u64);
