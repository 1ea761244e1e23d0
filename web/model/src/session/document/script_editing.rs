//! Edits a run through its script, and relates the script's commands to events.

use super::script::{Compilation, placement_at};
use super::undo::Typing;
use crate::session::view::selection::{consequences, origin};
use crate::session::{CommandEdit, Document, NameTarget, Session, StoryStep, Viewer};
use lightcone_engine::{MessageInTransit, Run};
use lightcone_scenario::{Scenario, add_leader_action_time};
use lightcone_script::edit::{self, Insertion};
use lightcone_script::{
    CompiledScript, MessageFate, Placement, ScriptError, Start, action_command, leader_command,
    message_command,
};
use lightcone_split::split_point;
use lightcone_trace::{Action, ActionTime, MessageChange, MessageSelector, RecordKind};
use std::rc::Rc;

const TYPING_UNDO_LABEL: &str = "edit the script";
/// Records that are simulated right after an edit. The rest is a long seek.
const SCRIPT_EDIT_RECORDS_MAX: u32 = 40_000;

impl Session {
    /// The script that gives this run.
    #[split_point("script", Session)]
    pub fn script(&self) -> Compilation {
        self.document
            .script
            .compiled(self.document.labs, self.run(), self.run_key())
    }

    pub(crate) fn compile_edit(&self, text: &str) -> Result<CompiledScript, ScriptError> {
        match self.script() {
            Ok(script) => script.compile_edit(text),
            Err(_) => {
                lightcone_script::compile(self.document.labs, text, Some(self.run().scenario()))
            }
        }
    }

    /// The text that the panel shows.
    #[split_point("script", Session)]
    pub fn script_text(&self) -> String {
        let printed = || {
            self.script().map_or_else(
                |_| lightcone_script::print(self.document.labs, self.run().scenario()),
                |script| script.text().into(),
            )
        };
        self.run()
            .scenario()
            .last_script()
            .map_or_else(printed, String::from)
    }

    pub(crate) fn needs_script_update(&self) -> bool {
        self.document.has_script() && !self.document.script.is_synced(self.run_key())
    }

    /// Writes a change into the text that was made in another way, such as by drawing.
    #[split_point("script", Session)]
    pub(crate) fn update_script(&mut self) {
        let key = self.run_key();
        if self
            .document
            .script
            .update(self.document.labs, &mut self.document.run, key)
        {
            self.document.store_run_in_branch();
        }
    }

    pub(super) fn is_ended_by_script(&self) -> bool {
        self.document.script.has_produced(self.run_key())
    }

    pub(in crate::session) fn pause_in_new_run(&mut self, at_us: u64) {
        self.player.playback.pause();
        self.player.playback.set_long_seek_target_us(None);
        if self.document.run.seek_time(at_us, SCRIPT_EDIT_RECORDS_MAX) {
            return self.on_run_replaced(at_us as f64, None);
        }
        self.on_run_replaced(self.run().now_us() as f64, None);
        self.viewer().start_long_seek(at_us as f64);
    }

    /// The text in the Script panel.
    pub fn typed_script(&self) -> String {
        let scenario = self.run().scenario();
        let typed = scenario.faulty_script().or(scenario.mermaid());
        typed.map_or_else(|| self.script_text(), String::from)
    }

    /// Shows the run of a text that the user has typed.
    pub(crate) fn set_typed_script(&mut self, text: String, compiled: CompiledScript) {
        self.before_typing(Typing::Script, TYPING_UNDO_LABEL);
        let mermaid = (compiled.text() != text).then_some(text);
        let until_us = compiled.scenario.until_us;
        load_script(self, compiled, until_us);
        self.document.annotate(|scenario| {
            scenario.set_faulty_script(None);
            scenario.set_mermaid(mermaid);
        });
        self.view.forget_direction();
    }

    /// Keeps a text that gives no run. The run stays that of the last text that did.
    pub(crate) fn set_faulty_script(&mut self, text: String) {
        self.before_typing(Typing::Script, TYPING_UNDO_LABEL);
        self.document
            .annotate(|scenario| scenario.set_faulty_script(Some(text)));
    }

    /// Goes back to the last text that compiled, or from Mermaid to its translation.
    pub(crate) fn discard_typed_script(&mut self) {
        self.push_undo_step("discard the text".into());
        self.document
            .annotate(|scenario| match scenario.faulty_script() {
                Some(_) => scenario.set_faulty_script(None),
                None => scenario.set_mermaid(None),
            });
    }

    /// Rows only have an order, so the events then move to their places in it.
    pub(super) fn write_drawing_as_rows(&mut self) {
        if let Some(compiled) =
            self.run().scenario().last_script().and_then(|text| {
                edit::with_rows_of(self.document.labs, text, self.run().scenario())
            })
        {
            let until_us = compiled.scenario.until_us;
            load_script(self, compiled, until_us);
        }
    }

    pub(crate) fn rename(&mut self, target: NameTarget, name: &str) -> Result<(), ScriptError> {
        let renamed = match target {
            NameTarget::Process(node) => edit::rename_process(&*self.script()?, node, name.trim())?,
            NameTarget::Event(id) => {
                edit::rename_event(&*self.script()?, self.run(), id, name.trim())?
            }
        };
        self.push_undo_step("rename".into());
        let selected = self.view.selection.selected();
        let until_us = renamed.scenario.until_us;
        load_script(self, renamed, until_us);
        self.view
            .selection
            .set_selected(selected.map(|id| id.filter(|id| *id < self.run().trace().len())));
        Ok(())
    }

    /// The commands that a step tells. A step that only tells consequences has none.
    pub fn commands_of_step(&self, index: usize) -> Vec<Placement> {
        let steps = self.view.story.steps();
        let Ok(script) = self.script() else {
            return Vec::new();
        };
        let trace = self.run().trace();
        let is_told_there = |placement: &&Placement| {
            placement.record(self.run()).is_some_and(|first| {
                // An author's step may stand at a later consequence of the command.
                let is_origin = |step: &StoryStep| {
                    !step.event.is_automatic()
                        && step.event.id < trace.len()
                        && origin(trace, step.event.id) == first
                };
                let covering = steps
                    .partition_point(|step| step.event.id <= first)
                    .checked_sub(1);
                steps.iter().position(is_origin).or(covering) == Some(index)
            })
        };
        Vec::from_iter(script.placements.iter().filter(is_told_there).cloned())
    }

    /// Changes the command that starts at a byte of the script.
    pub(crate) fn edit_command(
        &mut self,
        offset: usize,
        change: CommandEdit,
    ) -> Result<(), String> {
        let script = self.script().map_err(|error| error.message)?;
        let mut placements = script.placements.iter();
        let command = placements
            .find(|placement| placement.span.start == offset)
            .ok_or("that action no longer exists")?;
        let (label, compiled, dropped) = match change {
            CommandEdit::Remove => {
                let edited = edit::remove(&script, command).map_err(|error| error.message)?;
                ("remove an action", edited.compiled, edited.dropped)
            }
            CommandEdit::StartWithPrevious => {
                let mut choices = script.start_choices(command.line).into_iter();
                let choice = choices
                    .find(|choice| choice.start == Start::Together)
                    .ok_or("this action cannot start together with the previous one")?;
                let compiled = script
                    .compile_edit(&choice.text)
                    .map_err(|error| error.message)?;
                ("start an action earlier", compiled, Vec::new())
            }
        };
        self.push_undo_step(label.into());
        let until_us = compiled.scenario.until_us;
        load_script(self, compiled, until_us);
        self.document.script.set_dropped(dropped);
        Ok(())
    }

    /// Performs a situation's actions. A fault for the leader is recorded as such, and not with the
    /// name of the process.
    #[split_point("script", Session)]
    pub(crate) fn apply_situation(&mut self, actions: Vec<Action>, label: &str) {
        let command = match &actions[..] {
            // A task accepts only added actions.
            [action] if !self.player.has_guide() => leader_command(self.run(), action),
            _ => None,
        };
        let Some(command) = command else {
            return self.apply_actions(actions, label);
        };
        // A script can only name a role at a time, which lies after all events of its instant.
        self.viewer().cancel_long_seek();
        let view_us = self.player.playback.view_us();
        self.viewer().seek_time(view_us);
        let now_us = self.player.playback.now_us();
        if acts_in_script(self) {
            let insertion = Insertion::Between(ActionTime::At(now_us));
            return insert_command(self, command, label, insertion);
        }
        self.apply_actions(actions, label);
        self.document
            .annotate(|scenario| add_leader_action_time(scenario, now_us));
    }

    /// Adds the user's actions to the run's script. Returns false if they are to be applied to the
    /// run itself.
    pub(super) fn try_acting_in_script(&mut self, actions: &[Action], label: &str) -> bool {
        if !acts_in_script(self) {
            return false;
        }

        let commands: Vec<String> = actions
            .iter()
            .filter_map(|action| command_for(self, action))
            .collect();

        // A time cannot name a place between two records of the same instant, so there the action
        // is anchored to the record before the cursor. Requests, message changes and actions while
        // messages are held always get a time.
        let now_us = self.player.playback.now_us();
        let position = self.run().position();
        let is_within_instant =
            position < self.run().trace().count_until(now_us) || self.document.frame.mid_step;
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
        insert_command(self, &commands.join(" & "), label, Insertion::Between(time));
        true
    }

    /// The command of the selected event, or else the latest one that the cursor has passed.
    pub(crate) fn current_command(&self) -> Option<Placement> {
        let script = shown_script(self)?;
        let selected =
            self.view.selection.selected()[0].filter(|id| *id < self.run().trace().len());
        // Where lines overlap, the latest one need not be the event's cause.
        if let Some(id) = selected {
            let first = origin(self.run().trace(), id);
            let mut placements = script.placements.iter();
            if let Some(cause) =
                placements.find(|placement| placement.record(self.run()) == Some(first))
            {
                return Some(cause.clone());
            }
        }
        let now_us = selected.map_or(self.player.playback.now_us(), |id| {
            self.run().trace().record(id).at_us
        });
        let passed = script.placements.iter().filter_map(|placement| {
            Some((
                placement.at_us(self.run()).filter(|us| *us <= now_us)?,
                placement,
            ))
        });
        let rank = |(us, placement): &(u64, &Placement)| {
            (
                *us,
                *us == now_us && placement.event(self.run()) == selected,
                placement.has_action(),
            )
        };
        passed
            .max_by_key(rank)
            .map(|(_, placement)| placement.clone())
    }

    /// The reply to a command or its refusal, if the cursor has passed it.
    pub(crate) fn result_of(&self, command: &Placement) -> Option<String> {
        let trace = self.run().trace();
        let first = command.record(self.run())?;
        let result = match trace.record(first).kind {
            RecordKind::Refused => first,
            RecordKind::Request => command.reply(self.run())?,
            _ => return None,
        };
        Some(crate::session::descriptions::event_description(
            self, result,
        ))
    }

    pub(crate) fn set_holding(&mut self, holds: bool) {
        let now_us = self.player.playback.now_us();
        match (self.is_holding(), holds) {
            // Later actions would move by themselves.
            (false, true) => insert_command(
                self,
                "hold",
                "hold messages",
                Insertion::InsteadOfRest(now_us),
            ),
            (true, false) => insert_command(
                self,
                "continue",
                "stop holding",
                Insertion::Between(ActionTime::At(now_us)),
            ),
            _ => {}
        }
    }
}

/// Replaces the run by that of a script for the same lab, and pauses at a time.
fn load_script(s: &mut Session, compiled: CompiledScript, at_us: u64) {
    let previous = s.document.replace_run(Run::new(compiled.scenario.clone()));
    if previous.names() != s.run().names() {
        s.view.forget_lanes();
    }
    s.document.script.set_edited(s.run_key(), compiled);
    s.view.viewport.release_window();
    s.view.viewport.follow_cursor();
    s.view.selection.set_highlighted(Vec::new());
    s.pause_in_new_run(at_us);
    s.document.store_run_in_branch();
}

/// Whether the user's actions go into the run's script, and not into the run itself.
fn acts_in_script(s: &Session) -> bool {
    // Guides and `window.lightcone` act on the run itself, because they rely on exact times. So
    // does a live or presented run, whose script gets its lines afterwards.
    let is_timed = s.player.is_growing(&s.document) || s.stands_still();
    let needs_run = s.document.is_guide_acting || s.document.is_api_acting || is_timed;
    let uses_script = s.document.has_script() || s.is_holding();
    uses_script && !needs_run
}

#[split_point("script")]
fn command_for(s: &Session, action: &Action) -> Option<String> {
    let mut action = action.clone();
    if let Action::Message { which, surgery } = &mut action {
        if let Some(command) = held_message_command(s, *which, *surgery) {
            return Some(command);
        }
        let trace = s.run().trace();
        match *which {
            MessageSelector::Id(id)
                if id < trace.message_count() && trace.message(id).send < s.run().position() =>
            {
                let message = trace.message(id);
                *which = MessageSelector::OnLink {
                    from: message.from,
                    to: message.to,
                    n: message.n,
                };
            }
            // The message of a drawn arrow waits like any other.
            MessageSelector::Id(_) if s.is_holding() => return None,
            _ => {}
        }
    }
    Some(action_command(s.run().scenario(), &action))
}

/// `in_the_past` applies unless the cursor is at the end.
#[split_point("script")]
fn insert_command(s: &mut Session, command: &str, label: &str, in_the_past: Insertion) {
    let is_at_end = s.player.playback.now_us() >= s.run().scenario().until_us;
    let insertion = if is_at_end {
        Insertion::AtEnd
    } else {
        in_the_past
    };
    let edited = match script_to_extend(s)
        .and_then(|script| edit::insert(&script, s.run(), command, insertion))
    {
        Ok(edited) => edited,
        Err(error) => return s.document.script.set_problem(Some(error.message)),
    };
    s.before_change(
        label,
        !is_at_end && (s.document.is_in_the_past() || !edited.dropped.is_empty()),
    );
    s.continue_own_steps();
    let mut compiled = edited.compiled;
    compiled
        .scenario
        .set_automatic_steps_from_us(s.run().scenario().automatic_steps_from_us());
    let scenario = &compiled.scenario;
    let added = edited.added;
    let at_us = added
        .as_ref()
        .and_then(|added| added.at_us(s.run()))
        .unwrap_or(scenario.until_us);
    let is_last_held =
        scenario.setup.is_holding_at(at_us) && compiled.placements.last() == added.as_ref();
    let shown_us = if is_last_held {
        scenario.until_us
    } else {
        at_us
    };
    load_script(s, compiled, shown_us);
    if s.is_holding() {
        // Nothing plays, so the later lines would stay out of the picture.
        let until_us = s.run().scenario().until_us;
        s.viewer().simulate_until(until_us);
    }

    s.document.script.set_dropped(edited.dropped);
}

/// The script, unless the panel shows a text that an earlier version has compiled differently.
fn shown_script(s: &Session) -> Option<Rc<CompiledScript>> {
    s.script().ok().filter(|script| {
        s.run()
            .scenario()
            .last_script()
            .is_none_or(|text| text == script.text())
    })
}

/// The `receive` or `lose` line for a change to a held message.
fn held_message_command(
    s: &Session,
    which: MessageSelector,
    change: MessageChange,
) -> Option<String> {
    let fate = match change {
        MessageChange::Drop => MessageFate::Lose,
        MessageChange::DeliverIn(_) => MessageFate::Receive,
        MessageChange::Duplicate => return None,
    };
    if !s.is_holding() {
        return None;
    }

    let is_meant = |message: &MessageInTransit| {
        [
            MessageSelector::Id(message.id),
            MessageSelector::Copy(message.id, message.copy),
        ]
        .contains(&which)
    };
    s.lanes()
        .into_iter()
        .flat_map(|node| s.run().in_transit_to(node))
        .find(is_meant)
        .map(|message| message_command(s.run(), message, fate))
}

/// A title in a script is the user's own, so an example's outdated title must not get there.
fn script_to_extend(s: &Session) -> Result<Rc<CompiledScript>, ScriptError> {
    let scenario = s.run().scenario();
    if !scenario.has_outdated_title() || s.player.has_guide() {
        return s.script();
    }
    let untitled = Scenario {
        title: String::new(),
        ..scenario.clone()
    };
    let text = lightcone_script::print(s.document.labs, &untitled);
    lightcone_script::compile(s.document.labs, &text, Some(&untitled)).map(Rc::new)
}

impl Document {
    /// Makes a change that affects neither the run nor its picture.
    fn annotate(&mut self, change: impl FnOnce(&mut Scenario)) {
        let mut scenario = self.run().scenario().clone();
        change(&mut scenario);
        self.run.set_steps(scenario.steps);
        self.store_run_in_branch();
    }
}

impl Viewer<'_> {
    /// Selects the event of the command at a byte of the script. Time moves only if the cursor has
    /// not reached it.
    pub(crate) fn select_command_at(&mut self, offset: usize) {
        let Some(script) = shown_script(self) else {
            return;
        };
        if self.view.question.is_open() {
            return;
        }
        let placement = placement_at(&script, offset);
        let at_us = placement.and_then(|placement| placement.at_us(self.run()));
        if let Some(at_us) = at_us.filter(|us| {
            (self.player.playback.now_us()..=self.run().scenario().until_us).contains(us)
        }) {
            self.start_long_seek(at_us as f64);
        }
        let event = placement.and_then(|placement| placement.event(self.run()));
        self.view_mut().selection.select(event);
        if let Some(first) = placement.and_then(|placement| placement.record(self.run())) {
            let events = consequences(self.run().trace(), first);
            self.view_mut().selection.set_command_events(events);
        }
        if let Some(id) = event {
            self.player_mut().playback.pause();
            let at = self
                .view
                .viewport
                .position_of(self.run(), &self.document.index, id);
            self.view_mut().viewport.centre_if_hidden(at);
        }
    }
}
