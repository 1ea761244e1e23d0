//! The model behind the page: a run with its playback, view, branches and undo history.

mod actions;
mod branching;
mod commands;
mod consequences;
mod debugger;
mod drawing;
mod framing;
mod load_test;
mod moments;
mod overview;
mod playback;
mod presentation;
mod program;
mod question;
mod script;
mod state;
mod story;
#[cfg(test)]
mod tests;
pub mod time_sliced;
mod view_settings;
pub mod view_state;

pub use actions::{ActionRow, parse_millis_as_us};
pub use branching::UndoHistory;
pub use debugger::ProcessVariables;
pub use drawing::{DrawCommand, LanePoint};
pub use playback::PACES;
pub use presentation::PresentationPlan;
pub(crate) use question::OpenQuestion;
pub use script::HeldMessage;
pub use story::{StepEdit, StoryStep};
pub use view_settings::ViewSettings;

use crate::branches::{BranchId, BranchTree, Comparison};
use crate::load_test::LoadTest;
use branching::RunCache;
use lightcone_base::clock::Relation;
use lightcone_base::json::InputError;
use lightcone_diagram::{self as diagram, Axis, DiagramIndex, DiagramView};
use lightcone_engine::Run;
use lightcone_figures::ViewSource;
use lightcone_protocol::Lab;
use lightcone_scenario::Labs;
use lightcone_scenario::Scenario;
use lightcone_spec::{BuiltinScenario, ClockLabels};
use lightcone_trace::frame::{Frame, InFlightFrame, Panel, Status};
use lightcone_trace::{
    Action, MessageChange, MessageId, MessageSelector, RecordId, RecordKind, causality,
};
use playback::Playback;
use state::{DetailSettings, Selection, Viewport};
use std::cell::OnceCell;
use time_sliced::Rebuild;
use view_state::ViewState;

/// Keeps frames short at any speed.
const RECORDS_PER_FRAME: u32 = 6_000;
/// How far playback continues past the end while messages are in flight, as a fraction of the
/// window.
const OVERRUN_FRACTION: f64 = 1.0;
/// Smallest window, in microseconds (or thousandths of a step).
pub(crate) const WINDOW_SPAN_MIN: f64 = 50.0;

/// A run and its view.
pub struct Session {
    /// The labs that the run's script may name.
    labs: Labs,
    run: Run,
    index: DiagramIndex,
    /// The state at the cursor.
    frame: Frame,
    /// The lab's views at the cursor, computed on demand.
    panels: OnceCell<Vec<Panel>>,
    handlers: debugger::HandlerCache,
    /// Id of the built-in scenario this began with.
    builtin_id: Option<&'static str>,
    is_open_ended: bool,
    playback: Playback,
    viewport: Viewport,
    detail_level: DetailSettings,
    selection: Selection,
    question: Option<OpenQuestion>,
    view_state: ViewState,
    framing: Option<framing::FramingState>,
    forecast: Option<framing::Forecast>,
    story: story::StoryState,
    overview: overview::OverviewState,
    script: script::ScriptState,

    tree: BranchTree,
    undo_history: UndoHistory,
    comparison: Option<Comparison>,
    /// The branch whose run is shown.
    shown_branch: BranchId,
    run_cache: RunCache,
    /// Whether a guide is making the current changes.
    is_guide_acting: bool,
    /// Whether a call to `window.lightcone` is.
    is_script_acting: bool,
    /// Whether the user has chosen to draw in the diagram.
    drawing: bool,
    /// The load test that was started last.
    load_test: Option<LoadTest>,
    /// How often `run` was replaced.
    run_generation: u32,
    rebuild: Option<Rebuild>,
}

impl Session {
    /// Opens a scenario at its beginning, playing. One with a script opens at its end, where the
    /// next line would go.
    pub fn new(labs: Labs, scenario: Scenario) -> Session {
        Session::from_run(labs, Run::new(scenario))
    }

    /// Opens a scenario as its program defines it, which may be to run until it has settled. A
    /// saved one has a fixed end.
    pub fn open_ended(labs: Labs, scenario: Scenario) -> Session {
        let mut run = Run::new(scenario);
        run.extend_until_settled();
        Session {
            is_open_ended: true,
            ..Session::from_run(labs, run)
        }
    }

    fn from_run(labs: Labs, mut run: Run) -> Session {
        let default_view = diagram::default_view(run.scenario());
        // Processes accept requests only after they have booted at time 0.
        run.seek_time(0, u32::MAX);
        let until_us = run.scenario().until_us as f64;
        let builtin = run.scenario().builtin().map(|builtin| builtin.id);
        let frame = run.frame();
        let index = DiagramIndex::of(&run);
        // Other scenarios may be in a course's links, whose text counts on the lab's clocks.
        let is_introduction = run
            .scenario()
            .builtin()
            .is_some_and(BuiltinScenario::is_introduction);
        let clocks = if is_introduction {
            index.summary_clocks(&run)
        } else {
            run.scenario().lab.spec().clocks
        };
        let labels = if frame.processes.len() > 10 {
            ClockLabels::None
        } else {
            clocks
        };
        let mut session = Session {
            labs,
            frame,
            panels: OnceCell::new(),
            handlers: debugger::HandlerCache::default(),
            index,
            builtin_id: builtin,
            is_open_ended: false,
            playback: Playback::new(until_us),
            viewport: Viewport::new(default_view),
            detail_level: DetailSettings::new(labels),
            selection: Selection::default(),
            question: None,
            view_state: ViewState::default(),
            framing: None,
            story: story::StoryState::default(),
            forecast: None,
            overview: overview::OverviewState::default(),
            script: script::ScriptState::default(),
            tree: BranchTree::new(run.scenario(), builtin),
            undo_history: UndoHistory::default(),
            comparison: None,
            shown_branch: 0,
            run_cache: RunCache::default(),
            is_guide_acting: false,
            is_script_acting: false,
            drawing: false,
            load_test: None,
            run_generation: 0,
            rebuild: None,

            run,
        };
        session.viewport.window = session.default_window();
        session.update_framing();
        if session.has_script() {
            session.pause_in_new_run(until_us as u64);
        }
        session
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

    /// Updates derived state after the cursor has moved.
    fn on_cursor_moved(&mut self) {
        self.hide_future_during_question();
        self.index.update(&self.run);
        self.frame = self.run.frame();
        self.panels.take();
        self.update_load_test_counts();
        view_state::refresh(self);
        if let Some(comparison) = &mut self.comparison {
            comparison.seek(
                comparison
                    .unlinked_time_us
                    .unwrap_or(self.playback.view_us as u64),
            );
        }
    }

    /// Whether the scenario has ended and its messages have arrived.
    pub fn is_at_end(&self) -> bool {
        let until = self.run.scenario().until_us as f64;
        if self.playback.view_us < until {
            return false;
        }
        last_significant_arrival_us(&self.run, &self.frame, &self.index).is_none()
            || self.playback.view_us >= until + self.viewport.span() * OVERRUN_FRACTION
    }

    /// Goes to the first violation. With `settle`, includes those that appear only after settling.
    pub(crate) fn go_to_violation(&mut self, settle: bool) {
        self.run.seek_time(self.run.scenario().until_us, u32::MAX);
        if settle {
            self.run.settle();
        }
        self.on_cursor_moved();
        self.stop_at_violation();
        self.fit();
    }

    /// Extends the run by the lab's typical time span.
    fn extend_run(&mut self) {
        self.run
            .extend(self.playback.view_us as u64 + self.lab().spec().diagram.span_us);
    }

    /// Whether a record belongs to a hidden message kind.
    pub fn is_hidden(&self, id: RecordId) -> bool {
        self.detail_level.hides(&self.run, id)
    }

    /// Clears all faults and plays until the system is idle.
    pub fn settle(&mut self) {
        if self.is_at_end()
            && self.try_acting_in_script(&[Action::Settle], &self.action_label(&Action::Settle))
        {
            return self.play_story();
        }
        let from_us = self.playback.view_us;
        self.run.seek_time(from_us as u64, u32::MAX);
        self.before_settling(&self.action_label(&Action::Settle));
        self.run.settle_from(from_us as u64);
        self.after_action();
        self.seek_time(from_us);
        self.selection.selected = [None; 2];
        self.playback.forget_stops_from(self.run.position());
        self.viewport.follows_cursor = true;
        self.playback.playing = true;
    }

    /// Moves by one record, skipping hidden ones.
    pub fn step(&mut self, forward: bool) {
        (self.playback.playing, self.playback.awaited_effect) = (false, None);
        self.cancel_long_seek();
        loop {
            let before = self.run.position();
            if forward {
                self.run.step();
            } else {
                self.run
                    .seek(before.saturating_sub(1).max(self.first_position()));
            }
            let position = self.run.position();
            if position == before
                || position <= self.first_position()
                || !self.is_hidden(position - 1)
            {
                break;
            }
        }
        self.playback.view_us = self.run.now_us() as f64;
        self.on_cursor_moved();
        self.viewport.follows_cursor = true;
        self.keep_cursor_in_view();
    }

    /// The earliest cursor position: just after all processes have booted.
    pub fn first_position(&self) -> u32 {
        self.run.names().len() as u32
    }

    /// Pauses just after a record.
    pub fn seek_event(&mut self, id: RecordId) {
        (
            self.playback.playing,
            self.playback.awaited_effect,
            self.playback.long_seek_target_us,
        ) = (false, None, None);
        self.run
            .seek(id.saturating_add(1).max(self.first_position()));
        self.playback.view_us = self.run.now_us() as f64;
        self.on_cursor_moved();
        self.scroll_to_cursor();
    }

    pub fn seek_time(&mut self, at_us: f64) {
        let at_us = at_us.max(0.0);
        (
            self.playback.awaited_effect,
            self.playback.long_seek_target_us,
        ) = (None, None);
        self.run.seek_time(at_us as u64, u32::MAX);
        self.playback.view_us = at_us;
        self.on_cursor_moved();
        self.scroll_to_cursor();
    }

    /// End of the time slider.
    pub fn end_us(&self) -> f64 {
        self.branch_end_us().max(self.playback.view_us)
    }

    /// Acts at the cursor. A finished run resumes to show the effect.
    pub(crate) fn apply_action(&mut self, action: Action) {
        let label = self.action_label(&action);
        self.apply_actions(vec![action], &label);
    }

    /// Performs several actions at the same instant, as one undo step.
    pub(crate) fn apply_actions(&mut self, actions: Vec<Action>, label: &str) {
        self.cancel_long_seek();
        if self.try_acting_in_script(&actions, label) {
            return;
        }
        let finished = self.is_at_end();
        let (should_compare, first) = (
            self.is_in_the_past() && !self.is_guide_acting,
            self.run.position(),
        );
        self.before_action(label);
        self.prepare_later_actions(&actions);
        // Fork only now, or this action would seem to have prevented those that were dropped.
        let run_without_actions = should_compare.then(|| self.run.fork());
        for (i, action) in actions.iter().enumerate() {
            if i > 0 && matches!(action, Action::Message { .. }) {
                // The action before this one may still have to send the message.
                self.run.seek_time(self.playback.view_us as u64, u32::MAX);
            }
            self.run
                .apply_action(action.clone(), self.playback.view_us as u64);
        }
        // Finish the step, so that the action's effect is visible.
        if self.run.frame().mid_step {
            // Go no further: the user has not seen later events yet.
            self.run.seek_time(self.playback.view_us as u64, u32::MAX);
        }
        if let Some(before) = run_without_actions
            .as_ref()
            .filter(|_| !self.is_script_acting)
        {
            self.drop_impossible_actions(before);
        }
        self.after_action();
        self.on_cursor_moved();
        self.selection.selected = [None; 2];
        self.playback.forget_stops_from(self.run.position());
        self.viewport.follows_cursor = true;
        self.playback.playing |= finished;
        // The effect may wait for a timer: a disk, a bus, an election.
        if finished
            && self.is_script_acting
            && self
                .frame
                .processes
                .iter()
                .any(|process| !process.timers.is_empty())
        {
            self.extend_run();
        }
        self.switch_axis_if_marks_overlap();
        self.play_to_first_effect(run_without_actions, &actions, (first, self.run.position()));
    }

    /// Goes back to a message's send event and changes its delivery.
    pub(crate) fn change_sent_message(&mut self, message: MessageId, change: MessageChange) {
        self.seek_event(self.run.trace().message(message).send);
        self.apply_action(Action::Message {
            which: MessageSelector::Id(message),
            surgery: change,
        });
    }

    /// Acts for a script, which extends a finished run by a fixed time.
    pub fn apply_action_json(&mut self, text: &str) -> Result<(), InputError> {
        let action = self.run.scenario().read_action(text)?;
        self.is_script_acting = true;
        self.apply_action(action);
        self.is_script_acting = false;
        Ok(())
    }

    /// The last refusal, if the newest record is one.
    pub fn refusal(&self) -> Option<String> {
        let id = self.frame.event?;
        (self.run.trace().record(id).kind == RecordKind::Refused)
            .then(|| self.run.display_label(id))
    }

    /// A restarted session with a switch of `setup.broken` toggled.
    pub(crate) fn with_switch_toggled(&self, name: &'static str) -> Session {
        let mut scenario = self.run.scenario().clone();
        scenario.setup.toggle_switch(name);
        self.restarted_with(scenario)
    }

    /// A restarted session with a setup field changed. Drops actions that are no longer valid.
    pub(crate) fn with_setup(&self, field: &str, json: &str) -> Result<Session, InputError> {
        let scenario = self.run.scenario();
        let next = scenario.with_setup_field(field, json);
        // The displayed item may not exist under the new setup.
        let without_display_setting = || {
            scenario
                .with_setup_field(self.lab().spec().shows?, "\"\"")
                .ok()?
                .with_setup_field(field, json)
                .ok()
        };
        let next = next.or_else(|e| without_display_setting().ok_or(e))?;
        if next.last_script().is_some() {
            lightcone_script::edit::compile_possible(self.labs(), &next).map_err(|error| {
                InputError::new(field, format!("the script needs another value: {error}"))
            })?;
        }
        Ok(self.restarted_with(next))
    }

    /// The same run at the same time, with other values in some setup fields.
    pub(crate) fn replayed_with_settings(
        &self,
        settings: &[(&str, String)],
    ) -> Result<Session, InputError> {
        let scenario = Scenario {
            acts: self.with_stable_references(0),
            ..self.scenario()
        };
        let scenario = settings.iter().try_fold(scenario, |next, (field, json)| {
            next.with_setup_field(field, json)
        })?;
        let mut next = self.restarted_with(scenario);
        if !(next.has_script() && self.is_at_end()) {
            next.pause_at(self.playback.view_us);
        }
        Ok(next)
    }

    fn restarted_with(&self, scenario: Scenario) -> Session {
        let (scenario, dropped) = Session::recompiled(self.labs(), scenario);
        let mut next = Session::open_ended(self.labs(), scenario);
        next.script.dropped = dropped;
        (next.viewport.axis, next.viewport.width_px) = (self.viewport.axis, self.viewport.width_px);
        next.playback.pace = self.playback.pace;
        next.viewport.window = next.default_window();
        next.detail_level = self.detail_level.clone();
        next.view_state = self
            .view_state
            .for_restart(next.run.names() == self.run.names());
        next.update_framing();
        next.builtin_id = self.builtin_id;
        self.copy_tree_to(&mut next);
        next
    }

    /// The causal relation between the two selected events.
    pub fn selected_relation(&self) -> Option<(RecordId, RecordId, Relation)> {
        let [Some(a), Some(b)] = self.selection.selected else {
            return None;
        };
        let len = self.run.trace().len();
        if a >= len || b >= len {
            return None;
        }
        causality::relation(self.run.trace(), a, b).map(|r| (a, b, r))
    }

    /// The last visible event before the cursor.
    fn last_event(&self) -> Option<RecordId> {
        let newest = self.frame.event?;
        (0..=newest).rev().find(|&id| !self.is_hidden(id))
    }

    /// The event whose details are shown.
    pub fn inspected_event(&self) -> Option<RecordId> {
        let len = self.run.trace().len();
        self.selection
            .inspected()
            .or_else(|| self.last_event())
            .filter(|&id| id < len)
    }

    /// The diagram's settings for a canvas of this size.
    pub fn diagram_view(&self, width: f32, height: f32) -> DiagramView {
        let mut view = self.unframed_view(width, height);
        self.apply_framing(&mut view);
        self.add_explanation_to_view(&mut view);
        if let Some(search_state) = &self.view_state.search_state {
            let (first, end) = diagram::visible_records(self.run.trace(), &self.index, &view);
            view.hits = search_state.search.hits_between(first, end).to_vec();
        }
        view
    }

    /// The user's own settings and selection, without what is derived from the whole run.
    pub(crate) fn unframed_view(&self, width: f32, height: f32) -> DiagramView {
        let violating_events = self.run.cited_records();
        // The light cone of one violating event would fade the event that it contradicts.
        let focus = self
            .selection
            .focus()
            .filter(|id| self.hover().is_some() || !violating_events.contains(id));
        let (from, to) = self.viewport.window;
        DiagramView {
            height,
            orientation: self.view_state.orientation,
            collapsed: self.view_state.collapsed.clone(),
            order: self.view_state.lane_order.clone(),
            expanded: self.view_state.toggled_groups.clone(),
            cut: self.view_state.cut_line(),
            axis: self.viewport.axis,
            labels: self.detail_level.clock_labels,
            focus,
            chosen: self.selection.selected,
            now_us: Some(self.playback.view_us as u64),
            hides_cursor: self.is_at_end() && !self.playback.playing,
            seen_us: Some(self.playback.view_us as u64),
            folded: self.is_summary(),
            hidden: self.detail_level.hidden_kinds.clone(),
            lit: violating_events,
            ringed: self
                .selection
                .highlighted
                .iter()
                .copied()
                .filter(|id| *id < self.run.trace().len())
                .collect(),
            veil: self.clocks_hidden_from(),
            ..DiagramView::whole(width, 0, from, to)
        }
    }

    pub fn process_status(&self, node: usize) -> Status {
        self.frame.processes[node].status
    }
}

/// When the last message in transit arrives. Link-layer frames and heartbeats do not count, because
/// they may never stop.
fn last_significant_arrival_us(run: &Run, frame: &Frame, index: &DiagramIndex) -> Option<u64> {
    // A script says where its run ends, and held messages never arrive.
    if run.scenario().last_script().is_some() || run.scenario().setup.ends_holding() {
        return None;
    }
    let is_significant =
        |f: &&InFlightFrame| !f.link && f.message.is_some_and(|id| !index.is_routine_message(id));
    frame
        .in_flight
        .iter()
        .filter(is_significant)
        .map(|flight| flight.arrive_us)
        .max()
}

/// The default scenario. A test checks that it parses.
pub fn default_scenario(labs: Labs) -> Scenario {
    labs.parse(&labs.native[0].spec().scenarios[0].json())
        .expect("the first scenario is fine")
}

#[cfg(test)]
pub(crate) fn default_session() -> Session {
    Session::new(
        lightcone_labs::BUILT_IN,
        default_scenario(lightcone_labs::BUILT_IN),
    )
}

/// The session of a page whose address names no run.
pub(crate) fn landing_session(labs: Labs) -> Session {
    let scenario = default_scenario(labs);
    let at_us = diagram::landing_time_us(&scenario);
    let mut session = Session::new(labs, scenario);
    session.seek_time(at_us as f64);
    session
}

impl Session {
    pub fn run(&self) -> &Run {
        &self.run
    }

    pub fn index(&self) -> &DiagramIndex {
        &self.index
    }

    pub fn frame(&self) -> &Frame {
        &self.frame
    }

    pub fn is_playing(&self) -> bool {
        self.playback.playing
    }

    /// A multiple of the normal pace of playback.
    pub fn pace(&self) -> f64 {
        self.playback.pace
    }

    pub fn view_us(&self) -> f64 {
        self.playback.view_us
    }

    /// Left and right edge, in axis units.
    pub fn window(&self) -> (f64, f64) {
        self.viewport.window
    }

    pub fn follows_cursor(&self) -> bool {
        self.viewport.follows_cursor
    }

    pub fn axis(&self) -> Axis {
        self.viewport.axis
    }

    pub fn clock_labels(&self) -> ClockLabels {
        self.detail_level.clock_labels
    }

    pub fn hidden_kinds(&self) -> &[&'static str] {
        &self.detail_level.hidden_kinds
    }

    pub fn view_state(&self) -> &ViewState {
        &self.view_state
    }

    pub fn hover(&self) -> Option<RecordId> {
        self.selection.hover
    }

    pub fn selected(&self) -> [Option<RecordId>; 2] {
        self.selection.selected
    }

    pub(crate) fn highlighted_events(&self) -> &[RecordId] {
        &self.selection.highlighted
    }

    pub fn tree(&self) -> &BranchTree {
        &self.tree
    }

    pub fn undo_history(&self) -> &UndoHistory {
        &self.undo_history
    }

    pub fn comparison(&self) -> Option<&Comparison> {
        self.comparison.as_ref()
    }

    pub fn load_test(&self) -> Option<&LoadTest> {
        self.load_test.as_ref()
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

    pub fn view_source(&self) -> ViewSource<'_> {
        ViewSource::new(&self.run, &self.index, self.clock_labels(), self.selected())
    }

    /// Id of the built-in scenario that this began with.
    pub fn builtin_id(&self) -> Option<&'static str> {
        self.builtin_id
    }

    pub fn builtin(&self) -> Option<&'static BuiltinScenario> {
        self.lab()
            .spec()
            .scenarios
            .iter()
            .find(|b| Some(b.id) == self.builtin_id)
    }

    /// The scenario's title or, for a changed run, one that says what happens.
    pub fn title(&self) -> String {
        let has_own = self.is_story_current() && !self.has_guide() && !self.is_guide_acting;
        if has_own {
            &self.story.episodes.title
        } else {
            self.run.scenario().name()
        }
        .to_string()
    }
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
