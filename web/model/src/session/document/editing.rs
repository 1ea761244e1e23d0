//! Edits what a run is made from: its settings, script, drawing, program and steps.

use super::drawing::Drawing;
use super::planned_actions::{rebase, with_stable_references};
use super::rebuild::Rebuild;
use super::script_editing::edit_script;
use super::step_texts;
use super::undo::Typing;
use crate::session::LaneSettings;
use crate::session::view::viewport::initial_axis;
use crate::session::{Document, DrawCommand, Session, StepEdit, View, can_draw};
use lightcone_base::json::{InputError, JsonValue};
use lightcone_diagram::{DiagramIndex, default_view};
use lightcone_protocol::Lab;
use lightcone_scenario::{Labs, Replacements, Scenario, TITLE_BYTES_MAX};
use lightcone_script::Placement;
use lightcone_spec::{BuiltinScenario, Setup};
use lightcone_trace::{NodeId, RecordId};
use std::rc::Rc;

/// Records that are simulated right after an edit. More would interrupt typing.
const PROGRAM_EDIT_RECORDS_MAX: u32 = 4_000;
const NOT_DRAWABLE: &str = "A run with faults, duplicates or generated load cannot be drawn, so add events with \
    the buttons on the lanes, or edit the script.";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NameTarget {
    Process(NodeId),
    Event(RecordId),
}

impl Document {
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
}

impl Session {
    /// A restarted session with a switch of `setup.broken` toggled.
    pub(crate) fn with_switch_toggled(&self, name: &'static str) -> Session {
        let mut scenario = self.run().scenario().clone();
        scenario.setup.toggle_switch(name);
        self.restarted_with(scenario)
    }

    /// A restarted session with a setup field changed. Drops actions that are no longer valid.
    pub(crate) fn with_setup(&self, field: &str, json: &str) -> Result<Session, InputError> {
        let scenario = self.run().scenario();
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
        let (next, dropped) = self.document.recompiled(next).map_err(|error| {
            InputError::new(field, format!("the script needs another value: {error}"))
        })?;
        Ok(restarted(self, next, dropped))
    }

    /// The same run at the same time, with other values in some setup fields.
    pub(crate) fn replayed_with_settings(
        &self,
        settings: &[(&str, String)],
    ) -> Result<Session, InputError> {
        let scenario = Scenario {
            acts: with_stable_references(self.run()),
            ..self.document.scenario()
        };
        let scenario = settings.iter().try_fold(scenario, |next, (field, json)| {
            next.with_setup_field(field, json)
        })?;
        let mut next = self.restarted_with(scenario);
        if !(next.document.has_script() && self.is_at_end()) {
            next.viewer().pause_at(self.player.playback.view_us());
        }
        Ok(next)
    }

    pub(in crate::session) fn restarted_with(&self, scenario: Scenario) -> Session {
        let recompiled = self.document.recompiled(scenario.clone());
        let (scenario, dropped) = recompiled.unwrap_or((scenario, Vec::new()));
        restarted(self, scenario, dropped)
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
        let mut scenario = self.run().scenario().clone();
        scenario.seed = seed;
        Ok(self.restarted_with(scenario))
    }

    /// Carries out an edit as one undo step.
    pub(crate) fn handle_draw_command(&mut self, command: DrawCommand) -> Result<(), InputError> {
        if !self.lab().capabilities().drawing {
            return Ok(());
        }
        if !can_draw(self.run()) {
            return Err(InputError::new("", NOT_DRAWABLE));
        }
        if command == DrawCommand::Toggle {
            self.viewer().toggle_drawing();
            return Ok(());
        }
        let mut drawing = Drawing::of(self.run());
        let Some(label) = drawing.edit(self.run(), command)? else {
            return Ok(());
        };
        let window = self.view.viewport.window();
        let end_us = self.run().scenario().until_us;
        edit_script(self, label, |editor, _| editor.redraw(&drawing.actions()))
            .map_err(|error| InputError::new("", error.message))?;
        // The drawing must not move under the pointer, but rows may have made it longer.
        let is_in_rows = self
            .script()
            .is_ok_and(|script| script.placements.iter().any(Placement::is_in_row));
        let has_grown = is_in_rows && self.run().scenario().until_us != end_us;
        let default_window = self.view.viewport.default_window(self.run());
        self.view
            .viewport
            .set_window(if has_grown { default_window } else { window });
        Ok(())
    }

    /// A session with another version of the program, in a new branch. It has the same actions,
    /// except for changes to the program's own scenario.
    pub(crate) fn with_program(&self, lab: &'static dyn Lab) -> Session {
        let builtin = self
            .document
            .tree
            .builtin_id
            .and_then(|id| lab.spec().scenario(id).or(lab.spec().scenarios.first()));
        let base = self
            .document
            .builtin()
            .and_then(|builtin| parse_builtin(self.document.labs, builtin))
            .unwrap_or_else(|| (*self.document.tree.original_scenario).clone())
            .with_lab(lab);
        let origin = builtin
            .and_then(|builtin| parse_builtin(self.document.labs, builtin))
            .unwrap_or_else(|| base.clone());
        let mut scenario = rebase(self.run().scenario().with_lab(lab), &base, &origin);
        // The script still has the actions of the previous version's scenario.
        if origin.acts != base.acts
            && base
                .acts
                .iter()
                .all(|old| self.run().scenario().acts.contains(old))
        {
            scenario.set_script(None);
        }
        let mut next = self.restarted_with(scenario);
        let until_us = next.run().scenario().until_us;
        let is_complete = next
            .document
            .run
            .seek_time(until_us, PROGRAM_EDIT_RECORDS_MAX);

        let mut tree = self.document.tree.clone();
        tree.update_current(self.run());
        tree.fork_for_edit();
        tree.update_current(next.run());
        tree.original_scenario = Rc::new(origin);
        tree.builtin_id = builtin.map(|builtin| builtin.id);
        next.document.shown_branch = tree.current().id;
        next.document.tree = tree;

        next.player.playback.pause();
        next.on_run_replaced(
            if is_complete {
                until_us
            } else {
                next.run().now_us()
            } as f64,
            None,
        );
        // A run of another shape may need another axis, unless the user has chosen one.
        let is_default_axis =
            self.view.viewport.axis() == initial_axis(&default_view(self.run().scenario()));
        let axis = if is_default_axis {
            initial_axis(next.view.viewport.default_view())
        } else {
            self.view.viewport.axis()
        };
        next.viewer().set_axis(axis);
        next
    }

    pub(crate) fn set_replacements(&mut self, replacements: &Replacements) {
        let mut scenario = self.run().scenario().clone();
        if scenario.replacements() == *replacements {
            return;
        }
        scenario.set_replacements(replacements);
        self.push_undo_step("change the figure’s words".into());
        store_texts(self, scenario);
    }

    pub(crate) fn edit_steps(&mut self, edit: StepEdit) -> Result<(), String> {
        // The user is about to type another text.
        if matches!(&edit, StepEdit::SetText(_, text) if text.trim().is_empty()) {
            return Ok(());
        }
        let scenario = step_texts::edited(self, &edit)?;
        let label = edit.undo_label();
        self.before_typing(Typing::Steps(edit), label);
        store_texts(self, scenario);
        Ok(())
    }

    /// Continues the rebuild. Returns whether it did any work.
    pub(crate) fn continue_rebuild(&mut self, should_yield: impl FnMut() -> bool) -> bool {
        let Some(mut rebuild) = self
            .document
            .rebuild
            .take()
            .filter(|rebuild| rebuild.has_lab_of(self.run()))
        else {
            return false;
        };
        if rebuild.catch_up(self.run(), should_yield) {
            finish_rebuild(self, rebuild);
        } else {
            self.document.rebuild = Some(rebuild);
        }
        true
    }
}

impl Document {
    /// An empty title brings back the automatic one.
    pub(super) fn with_title(&self, title: &str) -> Scenario {
        let title = title.trim();
        let title = title[..title.floor_char_boundary(TITLE_BYTES_MAX)].into();
        Scenario {
            title,
            ..self.run().scenario().clone()
        }
    }

    /// An empty subtitle brings back the closing sentence.
    pub(super) fn with_subtitle(&self, subtitle: &str) -> Scenario {
        let mut scenario = self.run().scenario().clone();
        scenario.set_subtitle(Some(subtitle.trim().to_string()).filter(|text| !text.is_empty()));
        scenario
    }
}

/// A session like `s` for a variant of its run, which has lost the actions `dropped`.
fn restarted(s: &Session, scenario: Scenario, dropped: Vec<String>) -> Session {
    let mut next = Session::open_ended(s.document.labs, scenario);
    next.document.script.set_dropped(dropped);
    next.document
        .script
        .count_lost_texts(s.run().scenario(), next.document.run.scenario());
    next.view.inherit(&s.view, next.document.run());
    next.player.playback.set_pace(s.player.playback.pace());
    if next.run().names() != s.run().names() {
        next.view.lane_settings = LaneSettings::default();
    }
    if s.player.playback.is_live() {
        next.player.inherit_live_state(&s.player);
        next.resume_live();
    }
    next.viewer().update_framing();
    next.document.tree = s.document.tree.clone();
    next.document.store_run_in_branch();
    next.document.shown_branch = next.document.tree.current().id;
    next
}

pub(super) fn store_texts(s: &mut Session, edited: Scenario) {
    s.document.run.set_title(edited.title);
    s.document.run.set_steps(edited.steps);
    s.document.run_generation = super::new_run_generation();
    s.after_action();
    s.viewer().update_framing();
}

fn finish_rebuild(s: &mut Session, rebuild: Rebuild) {
    let mut run = rebuild.finish(&mut s.document.tree);
    let position = s.run().position();
    let until_us = s.run().scenario().until_us;
    run.extend(until_us);
    run.seek_time(s.player.playback.now_us(), u32::MAX);
    if run.position() != position {
        run.seek(position);
    }
    s.document.replace_run(run);

    s.document.index = DiagramIndex::default();
    s.viewer().on_cursor_moved();
    if let Some(other) = s.document.comparison.as_ref().map(|c| c.branch) {
        s.compare_with(Some(other));
    }
}

impl View {
    /// The selected event, unless it has a step already.
    pub fn event_for_new_step(&self) -> Option<RecordId> {
        self.selection.selected()[0]
            .filter(|id| self.story.steps().iter().all(|step| step.event.id != *id))
    }
}

fn parse_builtin(labs: Labs, builtin: &BuiltinScenario) -> Option<Scenario> {
    labs.parse(&builtin.json()).ok()
}
