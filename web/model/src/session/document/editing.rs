//! Edits what a run is made from: its settings, script, drawing, program and steps.

use super::drawing::Drawing;
use super::planned_actions::{rebase, with_stable_references};
use super::rebuild::Rebuild;
use super::script::{Compilation, placement_at, recompiled};
use crate::session::view::selection::{consequences, origin};
use crate::session::view::viewport::initial_axis;
use crate::session::{BranchTree, DrawCommand, Session, StepEdit, can_draw, lane_point_of};
use lightcone_base::json::{InputError, JsonValue};
use lightcone_diagram::{Axis, DiagramIndex, default_view, step_at};
use lightcone_engine::{MessageInTransit, Run};
use lightcone_protocol::Lab;
use lightcone_scenario::{
    Labs, Replacements, Scenario, TITLE_BYTES_MAX, add_leader_action_time, leader_action_times_us,
};
use lightcone_script::edit::{self, Insertion};
use lightcone_script::{
    CompiledScript, MessageFate, Placement, ScriptError, action_command, leader_command,
    message_command,
};
use lightcone_spec::{BuiltinScenario, Setup};
use lightcone_split::split_point;
use lightcone_trace::NodeId;
use lightcone_trace::{Action, ActionTime, MessageChange, MessageSelector, RecordId, RecordKind};
use std::rc::Rc;

/// The branches of edits are named like this, followed by a number.
const EDIT_BRANCH_PREFIX: &str = "edit ";
/// Older ones are removed unless the user has renamed them.
const EDIT_BRANCHES_MAX: usize = 6;
/// Records that are simulated right after an edit. More would interrupt typing.
const PROGRAM_EDIT_RECORDS_MAX: u32 = 4_000;
const TYPING_UNDO_LABEL: &str = "edit the script";
/// Records that are simulated right after an edit. The rest is a long seek.
const SCRIPT_EDIT_RECORDS_MAX: u32 = 40_000;
const NOT_DRAWABLE: &str = "A run with faults or generated load cannot be drawn, so add events with \
    the buttons on the lanes, or edit the script.";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NameTarget {
    Process(NodeId),
    Event(RecordId),
}

impl Session {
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
            lightcone_script::edit::compile_possible(self.labs, &next).map_err(|error| {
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
            acts: with_stable_references(&self.run, 0),
            ..self.scenario()
        };
        let scenario = settings.iter().try_fold(scenario, |next, (field, json)| {
            next.with_setup_field(field, json)
        })?;
        let mut next = self.restarted_with(scenario);
        if !(next.has_script() && self.is_at_end()) {
            next.pause_at(self.playback.view_us());
        }
        Ok(next)
    }

    /// Gives a variant of this run the run's script, if only that can say what an action means: a
    /// fault for the leader has to find the variant's own leader.
    pub(in crate::session) fn with_roles_in_script(&self, mut variant: Scenario) -> Scenario {
        if !self.has_script()
            && !leader_action_times_us(&variant).is_empty()
            && let Ok(script) = self.script()
        {
            variant.set_script(Some(script.text().into()));
        }
        variant
    }

    pub(in crate::session) fn restarted_with(&self, scenario: Scenario) -> Session {
        let (scenario, dropped) = recompiled(self.labs, self.with_roles_in_script(scenario));
        let mut next = Session::open_ended(self.labs, scenario);
        next.script.set_dropped(dropped);
        next.viewport.inherit(&self.viewport, &next.run);
        next.playback.set_pace(self.playback.pace());

        next.detail = self.detail.clone();
        next.lane_settings = self.lane_settings.clone();
        if next.run.names() != self.run.names() {
            next.lane_settings.forget_lanes();
        }
        if self.playback.is_live() {
            next.live = self.live.clone();
            next.resume_live();
        }
        next.update_framing();
        next.tree = self.tree.clone();
        next.tree.update_current(&next.run);
        next.shown_branch = next.tree.current().id;
        next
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

    pub fn is_drawing(&self) -> bool {
        self.drawing
            && self.viewport.axis() == Axis::Time
            && self.cut.is_none()
            && can_draw(&self.run)
    }

    /// The command that deletes the event selected last.
    pub fn delete_selected_command(&self) -> Option<DrawCommand> {
        if !self.is_drawing() {
            return None;
        }
        let [first, second] = self.selection.selected();
        lane_point_of(&self.run, second.or(first)?).map(DrawCommand::Delete)
    }

    /// Carries out an edit as one undo step.
    pub(crate) fn handle_draw_command(&mut self, command: DrawCommand) -> Result<(), InputError> {
        if !self.lab().capabilities().drawing {
            return Ok(());
        }
        if !can_draw(&self.run) {
            return Err(InputError::new("", NOT_DRAWABLE));
        }
        if command == DrawCommand::Toggle {
            self.toggle_drawing();
            return Ok(());
        }
        let mut drawing = Drawing::of(&self.run);
        let Some(label) = drawing.edit(&self.run, command)? else {
            return Ok(());
        };
        let window = self.viewport.window();
        self.replace_actions(drawing.planned_actions(), label.into());
        self.run.extend(drawing.last_arrival_us());
        if let Some(scenario) = drawing.with_event_names(&self.run) {
            self.replay(scenario);
        }
        self.write_drawing_as_rows();
        self.seek_time(self.branch_end_us());
        // The drawing must not move under the pointer, but rows may have made it longer.
        self.viewport.set_window(if self.is_ended_by_script() {
            self.viewport.default_window(&self.run)
        } else {
            window
        });
        Ok(())
    }

    fn toggle_drawing(&mut self) {
        self.drawing = !self.is_drawing();
        if self.drawing {
            self.cut = None;
            self.playback.pause();
            self.seek_time(self.branch_end_us());
            self.set_axis(Axis::Time);
        }
    }

    /// A session with another version of the program, in a new branch. It has the same actions,
    /// except for changes to the program's own scenario.
    pub(crate) fn with_program(&self, lab: &'static dyn Lab) -> Session {
        let builtin = self
            .tree
            .builtin_id
            .and_then(|id| lab.spec().scenario(id).or(lab.spec().scenarios.first()));
        let base = self
            .builtin()
            .and_then(|builtin| parse_builtin(self.labs, builtin))
            .unwrap_or_else(|| (*self.tree.original_scenario).clone())
            .with_lab(lab);
        let origin = builtin
            .and_then(|builtin| parse_builtin(self.labs, builtin))
            .unwrap_or_else(|| base.clone());
        let mut next =
            self.restarted_with(rebase(self.run.scenario().with_lab(lab), &base, &origin));
        let until_us = next.run.scenario().until_us;
        let is_complete = next.run.seek_time(until_us, PROGRAM_EDIT_RECORDS_MAX);

        let mut tree = self.tree.clone();
        tree.update_current(&self.run);
        fork_for_edit(&mut tree);
        tree.update_current(&next.run);
        tree.original_scenario = Rc::new(origin);
        tree.builtin_id = builtin.map(|builtin| builtin.id);
        next.shown_branch = tree.current().id;
        next.tree = tree;

        next.playback.pause();
        next.on_run_replaced(
            if is_complete {
                until_us
            } else {
                next.run.now_us()
            } as f64,
            None,
        );
        // A run of another shape may need another axis, unless the user has chosen one.
        let is_default_axis =
            self.viewport.axis() == initial_axis(&default_view(self.run.scenario()));
        next.set_axis(if is_default_axis {
            initial_axis(next.viewport.default_view())
        } else {
            self.viewport.axis()
        });
        next
    }

    /// The script that gives this run.
    #[split_point("script", Session)]
    pub fn script(&self) -> Compilation {
        self.script.compiled(self.labs, &self.run, self.run_key())
    }

    pub(crate) fn compile_edit(&self, text: &str) -> Result<CompiledScript, ScriptError> {
        match self.script() {
            Ok(script) => script.compile_edit(text),
            Err(_) => lightcone_script::compile(self.labs, text, Some(self.run.scenario())),
        }
    }

    /// The text that the panel shows.
    #[split_point("script", Session)]
    pub fn script_text(&self) -> String {
        let printed = || {
            self.script().map_or_else(
                |_| lightcone_script::print(self.labs, self.run.scenario()),
                |script| script.text().into(),
            )
        };
        self.run
            .scenario()
            .last_script()
            .map_or_else(printed, String::from)
    }

    pub(crate) fn needs_script_update(&self) -> bool {
        self.has_script() && !self.script.is_synced(self.run_key())
    }

    /// Writes a change into the text that was made in another way, such as by drawing.
    #[split_point("script", Session)]
    pub(crate) fn update_script(&mut self) {
        let key = self.run_key();
        if self.script.update(self.labs, &mut self.run, key) {
            self.tree.update_current(&self.run);
        }
    }

    pub(in crate::session) fn is_ended_by_script(&self) -> bool {
        self.script.has_produced(self.run_key())
    }

    /// Replaces the run by that of a script for the same lab, and pauses at a time.
    fn load_script(&mut self, compiled: CompiledScript, at_us: u64) {
        let previous = self.replace_run(Run::new(compiled.scenario.clone()));
        if previous.names() != self.run.names() {
            self.lane_settings.forget_lanes();
            self.search = None;
            self.cut = None;
        }
        self.script.set_edited(self.run_key(), compiled);
        self.overview.set_latest_action(None);
        self.viewport.release_window();
        self.viewport.follow_cursor();
        self.selection.set_highlighted(Vec::new());
        self.pause_in_new_run(at_us);
        self.tree.update_current(&self.run);
    }

    pub(in crate::session) fn pause_in_new_run(&mut self, at_us: u64) {
        self.playback.pause();
        self.playback.set_long_seek_target_us(None);
        if self.run.seek_time(at_us, SCRIPT_EDIT_RECORDS_MAX) {
            return self.on_run_replaced(at_us as f64, None);
        }
        self.on_run_replaced(self.run.now_us() as f64, None);
        self.start_long_seek(at_us as f64);
    }

    /// Shows the run of a text that the user has typed. Typing without another change in between is
    /// one undo step.
    pub(crate) fn set_typed_script(&mut self, compiled: CompiledScript) {
        if !self.is_ended_by_script() || self.undo_history.undo_label() != Some(TYPING_UNDO_LABEL) {
            self.push_undo_step(TYPING_UNDO_LABEL.into());
        }
        let until_us = compiled.scenario.until_us;
        self.load_script(compiled, until_us);
    }

    /// Rows only have an order, so the events then move to their places in it.
    fn write_drawing_as_rows(&mut self) {
        if let Some(compiled) = self
            .run
            .scenario()
            .last_script()
            .and_then(|text| edit::with_rows_of(self.labs, text, self.run.scenario()))
        {
            let until_us = compiled.scenario.until_us;
            self.load_script(compiled, until_us);
        }
    }

    pub(crate) fn rename(&mut self, target: NameTarget, name: &str) -> Result<(), ScriptError> {
        let renamed = match target {
            NameTarget::Process(node) => edit::rename_process(&*self.script()?, node, name.trim())?,
            NameTarget::Event(id) => {
                edit::rename_event(&*self.script()?, &self.run, id, name.trim())?
            }
        };
        self.push_undo_step("rename".into());
        let selected = self.selection.selected();
        let until_us = renamed.scenario.until_us;
        self.load_script(renamed, until_us);
        self.selection
            .set_selected(selected.map(|id| id.filter(|id| *id < self.run.trace().len())));
        Ok(())
    }

    /// Whether the user's actions go into the run's script, and not into the run itself.
    fn acts_in_script(&self) -> bool {
        // Guides and `window.lightcone` act on the run itself, because they rely on exact times. So
        // does a live or presented run, whose script gets its lines afterwards.
        let is_timed = self.is_growing() || self.stands_still();
        let needs_run = self.is_guide_acting || self.is_script_acting || is_timed;
        let uses_script = self.has_script() || self.is_holding();
        uses_script && !needs_run
    }

    /// Performs a situation's actions. A fault for the leader is recorded as such, and not with the
    /// name of the process.
    #[split_point("script", Session)]
    pub(crate) fn apply_situation(&mut self, actions: Vec<Action>, label: &str) {
        let command = match &actions[..] {
            // A task accepts only added actions.
            [action] if !self.overview.has_guide() => leader_command(&self.run, action),
            _ => None,
        };
        let Some(command) = command else {
            return self.apply_actions(actions, label);
        };
        // A script can only name a role at a time, which lies after all events of its instant.
        self.cancel_long_seek();
        self.seek_time(self.playback.view_us());
        let now_us = self.playback.now_us();
        if self.acts_in_script() {
            let insertion = Insertion::Between(ActionTime::At(now_us));
            return self.insert_command(command, label, insertion);
        }
        self.apply_actions(actions, label);
        let mut scenario = self.run.scenario().clone();
        add_leader_action_time(&mut scenario, now_us);
        self.run.set_steps(scenario.steps);
        self.tree.update_current(&self.run);
    }

    /// Adds the user's actions to the run's script. Returns false if they are to be applied to the
    /// run itself.
    pub(in crate::session) fn try_acting_in_script(
        &mut self,
        actions: &[Action],
        label: &str,
    ) -> bool {
        if !self.acts_in_script() {
            return false;
        }

        let commands: Vec<String> = actions
            .iter()
            .filter_map(|action| self.command_for(action))
            .collect();

        // A time cannot name a place between two records of the same instant, so there the action
        // is anchored to the record before the cursor. Requests, message changes and actions while
        // messages are held always get a time.
        let now_us = self.playback.now_us();
        let position = self.run.position();
        let is_within_instant =
            position < self.run.trace().count_until(now_us) || self.frame.mid_step;
        let is_anchored = is_within_instant
            && !self.is_holding()
            && !matches!(actions[0], Action::Message { .. } | Action::Request(_));
        let time = if let Some(delivery) = self.answered_delivery(&actions[0]) {
            ActionTime::After(delivery)
        } else if is_anchored {
            ActionTime::After(position - 1)
        } else {
            ActionTime::At(now_us)
        };
        self.insert_command(&commands.join(" & "), label, Insertion::Between(time));
        true
    }

    #[split_point("script", Session)]
    fn command_for(&self, action: &Action) -> Option<String> {
        let mut action = action.clone();
        if let Action::Message { which, surgery } = &mut action {
            if let Some(command) = self.held_message_command(*which, *surgery) {
                return Some(command);
            }
            let trace = self.run.trace();
            match *which {
                MessageSelector::Id(id)
                    if id < trace.message_count()
                        && trace.message(id).send < self.run.position() =>
                {
                    let message = trace.message(id);
                    *which = MessageSelector::OnLink {
                        from: message.from,
                        to: message.to,
                        n: message.n,
                    };
                }
                // The message of a drawn arrow waits like any other.
                MessageSelector::Id(_) if self.is_holding() => return None,
                _ => {}
            }
        }
        Some(action_command(self.run.scenario(), &action))
    }

    /// `in_the_past` applies unless the cursor is at the end.
    #[split_point("script", Session)]
    fn insert_command(&mut self, command: &str, label: &str, in_the_past: Insertion) {
        let is_at_end = self.playback.now_us() >= self.run.scenario().until_us;
        let insertion = if is_at_end {
            Insertion::AtEnd
        } else {
            in_the_past
        };
        let edited = match self
            .script_to_extend()
            .and_then(|script| edit::insert(&script, &self.run, command, insertion))
        {
            Ok(edited) => edited,
            Err(error) => return self.script.set_problem(Some(error.message)),
        };
        self.before_change(
            label,
            !is_at_end && (self.is_in_the_past() || !edited.dropped.is_empty()),
        );
        self.continue_own_steps();
        let mut compiled = edited.compiled;
        compiled
            .scenario
            .set_automatic_steps_from_us(self.run.scenario().automatic_steps_from_us());
        let scenario = &compiled.scenario;
        let added = edited.added;
        let at_us = added
            .as_ref()
            .and_then(|added| added.at_us(&self.run))
            .unwrap_or(scenario.until_us);
        let is_last_held =
            scenario.setup.is_holding_at(at_us) && compiled.placements.last() == added.as_ref();
        let shown_us = if is_last_held {
            scenario.until_us
        } else {
            at_us
        };
        self.load_script(compiled, shown_us);
        if self.is_holding() {
            // Nothing plays, so the later lines would stay out of the picture.
            self.simulate_until(self.run.scenario().until_us);
        }
        self.overview
            .set_latest_action(added.and_then(|added| added.record(&self.run)));
        self.script.set_dropped(edited.dropped);
    }

    /// The script, unless the panel shows a text that an earlier version has compiled differently.
    fn shown_script(&self) -> Option<Rc<CompiledScript>> {
        self.script().ok().filter(|script| {
            self.run
                .scenario()
                .last_script()
                .is_none_or(|text| text == script.text())
        })
    }

    /// Selects the event of the command at a byte of the script. Time moves only if the cursor has
    /// not reached it.
    pub(crate) fn select_command_at(&mut self, offset: usize) {
        let Some(script) = self.shown_script() else {
            return;
        };
        if self.question.is_open() {
            return;
        }
        let placement = placement_at(&script, offset);
        let at_us = placement.and_then(|placement| placement.at_us(&self.run));
        if let Some(at_us) =
            at_us.filter(|us| (self.playback.now_us()..=self.run.scenario().until_us).contains(us))
        {
            self.start_long_seek(at_us as f64);
        }
        let event = placement.and_then(|placement| placement.event(&self.run));
        self.selection.select(event);
        if let Some(first) = placement.and_then(|placement| placement.record(&self.run)) {
            self.selection
                .set_command_events(consequences(self.run.trace(), first));
        }
        if let Some(id) = event {
            self.playback.pause();
            self.overview
                .set_open_steps(&self.run, self.open_steps_showing(id));
            let at = self.viewport.position_of(&self.run, &self.index, id);
            self.viewport.centre_if_hidden(at);
        }
    }

    /// The command of the selected event, or else the latest one that the cursor has passed.
    pub(crate) fn current_command(&self) -> Option<Placement> {
        let script = self.shown_script()?;
        let selected = self.selection.selected()[0].filter(|id| *id < self.run.trace().len());
        // Where lines overlap, the latest one need not be the event's cause.
        if let Some(id) = selected {
            let first = origin(self.run.trace(), id);
            let mut placements = script.placements.iter();
            if let Some(cause) =
                placements.find(|placement| placement.record(&self.run) == Some(first))
            {
                return Some(cause.clone());
            }
        }
        let now_us = selected.map_or(self.playback.now_us(), |id| {
            self.run.trace().record(id).at_us
        });
        let passed = script.placements.iter().filter_map(|placement| {
            Some((
                placement.at_us(&self.run).filter(|us| *us <= now_us)?,
                placement,
            ))
        });
        let rank = |(us, placement): &(u64, &Placement)| {
            (
                *us,
                *us == now_us && placement.event(&self.run) == selected,
                placement.has_action(),
            )
        };
        passed
            .max_by_key(rank)
            .map(|(_, placement)| placement.clone())
    }

    /// The reply to a command or its refusal, if the cursor has passed it.
    pub(crate) fn result_of(&self, command: &Placement) -> Option<String> {
        let trace = self.run.trace();
        let first = command.record(&self.run)?;
        let result = match trace.record(first).kind {
            RecordKind::Refused => first,
            RecordKind::Request => command.reply(&self.run)?,
            _ => return None,
        };
        Some(crate::session::descriptions::event_description(
            self, result,
        ))
    }

    pub(crate) fn set_holding(&mut self, holds: bool) {
        let now_us = self.playback.now_us();
        match (self.is_holding(), holds) {
            // Later actions would move by themselves.
            (false, true) => {
                self.insert_command("hold", "hold messages", Insertion::InsteadOfRest(now_us))
            }
            (true, false) => self.insert_command(
                "continue",
                "stop holding",
                Insertion::Between(ActionTime::At(now_us)),
            ),
            _ => {}
        }
    }

    /// The list takes room from the diagram, which must not move during playback or under the
    /// pointer.
    pub fn lists_held_messages(&self) -> bool {
        if self.comparison.is_some() || self.drawing {
            return false;
        }
        let has_messages = || {
            self.frame
                .in_flight
                .iter()
                .any(|flight| flight.message.is_some())
        };
        match (
            self.run.scenario().setup.ends_holding(),
            self.lab().script_profile().rows,
        ) {
            (true, None) => true,
            (true, Some(_)) => self.whole_run().map_or_else(has_messages, |(run, _)| {
                self.lanes()
                    .iter()
                    .any(|node| !run.in_transit_to(*node).is_empty())
            }),
            (false, _) => {
                self.is_holding()
                    && !self.playback.is_playing()
                    && self.selection.selected()[0].is_none()
                    && has_messages()
            }
        }
    }

    /// The `receive` or `lose` line for a change to a held message.
    fn held_message_command(
        &self,
        which: MessageSelector,
        change: MessageChange,
    ) -> Option<String> {
        let fate = match change {
            MessageChange::Drop => MessageFate::Lose,
            MessageChange::DeliverIn(_) => MessageFate::Receive,
            MessageChange::Duplicate => return None,
        };
        if !self.is_holding() {
            return None;
        }

        let is_meant = |message: &MessageInTransit| {
            [
                MessageSelector::Id(message.id),
                MessageSelector::Copy(message.id, message.copy),
            ]
            .contains(&which)
        };
        self.lanes()
            .into_iter()
            .flat_map(|node| self.run.in_transit_to(node))
            .find(is_meant)
            .map(|message| message_command(&self.run, message, fate))
    }

    /// An empty title brings back the automatic one.
    fn set_title(&mut self, title: &str) {
        let title = title.trim();
        let title = title[..title.floor_char_boundary(TITLE_BYTES_MAX)].into();
        self.store_texts(
            "change the title",
            Scenario {
                title,
                ..self.run.scenario().clone()
            },
        );
    }

    /// An empty subtitle brings back the closing sentence.
    fn set_subtitle(&mut self, subtitle: &str) {
        let mut scenario = self.run.scenario().clone();
        scenario.set_subtitle(Some(subtitle.trim().to_string()).filter(|text| !text.is_empty()));
        self.store_texts("change the subtitle", scenario);
    }

    pub(crate) fn set_replacements(&mut self, replacements: &Replacements) {
        let mut scenario = self.run.scenario().clone();
        scenario.set_replacements(replacements);
        self.store_texts("change the figure’s words", scenario);
    }

    fn store_texts(&mut self, undo_label: &str, edited: Scenario) {
        self.push_undo_step(undo_label.into());
        self.run.set_title(edited.title);
        self.run.set_steps(edited.steps);
        self.run_generation = crate::session::new_run_generation();
        self.after_action();
        self.update_framing();
    }

    /// A title in a script is the user's own, so an example's outdated title must not get there.
    fn script_to_extend(&self) -> Result<Rc<CompiledScript>, ScriptError> {
        let scenario = self.run.scenario();
        if !scenario.has_outdated_title() || self.overview.has_guide() {
            return self.script();
        }
        let untitled = Scenario {
            title: String::new(),
            ..scenario.clone()
        };
        let text = lightcone_script::print(self.labs, &untitled);
        lightcone_script::compile(self.labs, &text, Some(&untitled)).map(Rc::new)
    }

    /// The selected event, unless it has a step already.
    pub fn event_for_new_step(&self) -> Option<RecordId> {
        self.selection.selected()[0]
            .filter(|id| self.story.steps().iter().all(|step| step.event.id != *id))
    }

    pub(crate) fn edit_steps(&mut self, edit: StepEdit) -> Result<(), String> {
        match edit {
            StepEdit::SetTitle(title) => self.set_title(&title),
            StepEdit::SetSubtitle(subtitle) => self.set_subtitle(&subtitle),
            _ => {
                let at_selection = self
                    .event_for_new_step()
                    .map(|id| step_at(&self.run, &self.index, id).step);
                let (label, scenario) = self.story.edited(&self.run, edit, at_selection)?;
                self.store_texts(label, scenario);
            }
        }
        Ok(())
    }

    /// Starts the rebuild, keeping all events and actions. Fails if the value is invalid.
    pub(crate) fn set_display_setting(
        &mut self,
        field: &'static str,
        json: &str,
    ) -> Result<(), InputError> {
        let scenario = self.run.scenario();
        let without_actions = Scenario {
            acts: Vec::new(),
            ..scenario.clone()
        };
        let Setup { fields, .. } = without_actions.with_setup_field(field, json)?.setup;
        let value = fields.value(self.lab().spec().setup, field);
        self.rebuild = Some(Rebuild::new(scenario, field, value));
        Ok(())
    }

    pub(crate) fn is_rebuilding(&self) -> bool {
        self.rebuild.is_some()
    }

    /// Continues the rebuild. Returns whether it did any work.
    pub(crate) fn continue_rebuild(&mut self, should_yield: impl FnMut() -> bool) -> bool {
        let Some(mut rebuild) = self
            .rebuild
            .take()
            .filter(|rebuild| rebuild.has_lab_of(&self.run))
        else {
            return false;
        };
        if rebuild.catch_up(&self.run, should_yield) {
            self.finish_rebuild(rebuild);
        } else {
            self.rebuild = Some(rebuild);
        }
        true
    }

    fn finish_rebuild(&mut self, rebuild: Rebuild) {
        let mut run = rebuild.finish(&mut self.tree);
        let position = self.run.position();
        let until_us = self.run.scenario().until_us;
        run.extend(until_us);
        run.seek_time(self.playback.now_us(), u32::MAX);
        if run.position() != position {
            run.seek(position);
        }
        self.replace_run(run);

        self.index = DiagramIndex::default();
        self.on_cursor_moved();
        if let Some(other) = self.comparison.as_ref().map(|c| c.branch) {
            self.compare_with(Some(other));
        }
    }
}

fn parse_builtin(labs: Labs, builtin: &BuiltinScenario) -> Option<Scenario> {
    labs.parse(&builtin.json()).ok()
}

/// Enters a new branch for an edit of the program, and removes the oldest such branches.
fn fork_for_edit(tree: &mut BranchTree) {
    let number = |name: &str| name.strip_prefix(EDIT_BRANCH_PREFIX)?.parse::<u32>().ok();
    let edits: Vec<_> = tree
        .branches()
        .iter()
        .filter_map(|b| Some((number(&b.name)?, b.id)))
        .collect();
    tree.fork(
        &format!(
            "{EDIT_BRANCH_PREFIX}{}",
            edits
                .last()
                .map_or(1, |(number, _)| number.saturating_add(1))
        ),
        0,
        0,
    );
    edits
        .iter()
        .rev()
        .skip(EDIT_BRANCHES_MAX - 1)
        .for_each(|(_, id)| tree.remove(*id));
}
