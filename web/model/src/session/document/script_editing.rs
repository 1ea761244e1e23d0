//! Edits a run through its script, and relates the script's commands to events.

use super::effects::FirstEffect;
use super::script::{Compilation, placement_at};
use super::undo::Typing;
use crate::session::view::selection::{consequences, origin};
use crate::session::{Document, NameTarget, Session, Viewer};
use lightcone_engine::{MessageInTransit, Run};
use lightcone_scenario::{Scenario, add_leader_action_time};
use lightcone_script::edit::{self, EditedScript, Editor, Insertion};
use lightcone_script::{
    CompiledScript, MessageEdit, MessageFate, Placement, ScriptError, action_command,
    leader_command, message_command,
};
use lightcone_split::split_point;
use lightcone_trace::{Action, ActionTime, MessageChange, MessageId, MessageSelector, RecordKind};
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

    /// Writes a change into the text that was made in another way, such as in a live run.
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

    pub(crate) fn rename(&mut self, target: NameTarget, name: &str) -> Result<(), ScriptError> {
        let mut script = self.script()?;
        if self.run().scenario().has_outdated_title() {
            script = Rc::new(edit::without_title(&script)?);
        }
        let renamed = match target {
            NameTarget::Process(node) => edit::rename_process(&script, node, name.trim())?,
            NameTarget::Event(id) => edit::rename_event(&script, self.run(), id, name.trim())?,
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
            return act(self, &actions, Some(command), label);
        }
        self.apply_actions(actions, label);
        self.document
            .annotate(|scenario| add_leader_action_time(scenario, now_us));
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

    #[split_point("script", Session)]
    pub(crate) fn set_holding(&mut self, holds: bool) {
        let now_us = self.player.playback.now_us();
        let insertion = insertion(self, ActionTime::At(now_us));
        match (self.is_holding(), holds) {
            (false, true) => change_at_cursor(self, "hold messages", |mut editor| {
                // Later actions would move by themselves.
                editor.drop_later(now_us, |_| true);
                editor.insert("hold", insertion)
            }),
            (true, false) => change_at_cursor(self, "stop holding", |editor| {
                editor.insert("continue", insertion)
            }),
            _ => false,
        };
    }
}

/// Replaces the run by that of a script for the same lab, and pauses at a time.
pub(super) fn load_script(s: &mut Session, compiled: CompiledScript, at_us: u64) {
    let previous = s.document.replace_run(Run::new(compiled.scenario.clone()));
    s.document
        .script
        .count_lost_texts(previous.scenario(), &compiled.scenario);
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

/// Whether an action is an edit of the script. Guides and `window.lightcone` rely on exact times
/// instead. So does a live run, whose script gets its lines afterwards.
pub(super) fn acts_in_script(s: &Session) -> bool {
    s.document.is_user_acting() && (!s.player.has_been_live() || s.is_holding())
}

/// An editor for the run's script, and that script.
pub(super) fn editor(s: &Session) -> Result<(Editor, Rc<CompiledScript>), ScriptError> {
    let mut script = s.script()?;
    // An example's title may be false after any change, but a task is compared with its start.
    let original = &s.document.tree.original_scenario;
    let scenario = s.run().scenario();
    let has_example_title = scenario.title == original.title && is_example(original);
    if (has_example_title || scenario.has_outdated_title()) && !s.player.has_guide() {
        script = Rc::new(edit::without_title(&script)?);
    }
    let mut editor = Editor::new(&script, s.run());
    editor.keeps_prepared = s.player.has_guide();
    Ok((editor, script))
}

fn is_example(scenario: &Scenario) -> bool {
    let mut scripts = scenario.lab.script_profile().examples.iter();
    scenario.has_builtin_title()
        || scripts.any(|example| scenario.last_script() == Some(example.text))
}

/// Makes one undo step that changes the script, and shows the new run at its end.
pub(super) fn edit_script(
    s: &mut Session,
    label: &str,
    edit: impl FnOnce(Editor, &CompiledScript) -> Result<EditedScript, ScriptError>,
) -> Result<(), ScriptError> {
    // The script of a growing run lacks its end.
    s.player.playback.pause();
    let (editor, script) = editor(s)?;
    let edited = edit(editor, &script)?;
    s.push_undo_step(label.into());
    let until_us = edited.compiled.scenario.until_us;
    load_script(s, edited.compiled, until_us);
    s.document.script.set_dropped(edited.dropped);
    Ok(())
}

/// Writes the user's actions into the script, at the cursor. `command` has other words for them.
#[split_point("script")]
pub(super) fn act(s: &mut Session, actions: &[Action], command: Option<&'static str>, label: &str) {
    let now_us = s.player.playback.now_us();
    let first_record = s.run().position();
    let run_without_actions =
        (s.document.is_in_the_past() && !s.is_holding()).then(|| s.run().fork());
    let insertion = insertion(s, action_time(s, &actions[0]));

    let mut commands = Vec::from_iter(command.map(String::from));
    let mut message_edits = Vec::new();
    for action in actions.iter().filter(|_| command.is_none()) {
        match message_edit(s, action) {
            Some(edit) => message_edits.push(edit),
            None => commands.extend(command_for(s, action)),
        }
    }
    let label = match message_edits[..] {
        [(id, edit)] if commands.is_empty() => edit.label(s.run(), id),
        _ => label.into(),
    };
    let later = s.run().scenario().acts.iter().map(|planned| &planned.act);
    let settles = actions.contains(&Action::Settle);
    let unwanted = Vec::from_iter(
        later
            .filter(|later| s.player.is_unwanted_after(actions, later))
            .cloned(),
    );

    let was_playing = s.player.playback.is_playing();
    let is_done = change_at_cursor(s, &label, |mut editor| {
        editor.drop_later(now_us, |later| {
            settles
                || later
                    .action()
                    .is_some_and(|action| unwanted.contains(action))
        });
        editor.dropped.clear();
        insert_with_edits(
            editor,
            &commands.join(" & "),
            insertion,
            &message_edits,
            now_us,
        )
    });
    if !is_done {
        return;
    }

    s.player.playback.set_playing(was_playing);
    if settles {
        // The user is waiting for the verdict on liveness, which comes at the end.
        let until_us = s.run().scenario().until_us;
        s.viewer().simulate_until(until_us);
    }
    s.viewer().switch_axis_if_marks_overlap();
    if let Some(without) = run_without_actions.filter(|_| !s.stands_still() && !settles) {
        let effect = FirstEffect::find(s.run(), without, actions, first_record, now_us);
        s.player.playback.await_effect(effect);
    }
}

/// Adds a command, unless that is empty, and then changes messages, which it may have sent.
fn insert_with_edits(
    editor: Editor,
    command: &str,
    insertion: Insertion,
    mut edits: &[(MessageId, MessageEdit)],
    now_us: u64,
) -> Result<EditedScript, ScriptError> {
    let mut edited = match edits.split_first() {
        Some(((id, edit), rest)) if command.is_empty() => {
            edits = rest;
            editor.change_message(*id, now_us, *edit)?
        }
        _ => editor.insert(command, insertion)?,
    };
    for (id, edit) in edits {
        let at_us = edited
            .added
            .as_ref()
            .and_then(|added| added.at_us(&edited.run));
        let editor = Editor::new(&edited.compiled, &edited.run);
        let mut next = editor.change_message(*id, at_us.unwrap_or(now_us), *edit)?;
        next.dropped.splice(..0, edited.dropped);
        edited = next;
    }
    Ok(edited)
}

/// A time cannot name a place between two records of the same instant, so there an action follows the
/// record before the cursor. Requests and actions while messages are held wait for the instant's end.
fn action_time(s: &Session, action: &Action) -> ActionTime {
    let now_us = s.player.playback.now_us();
    let position = s.run().position();
    let is_within_instant =
        position < s.run().trace().count_until(now_us) || s.document.frame.mid_step;
    let is_immediate = is_within_instant
        && !s.is_holding()
        && !matches!(
            action,
            Action::Message { .. } | Action::Request(_) | Action::Settle
        );
    match s.answered_delivery(action) {
        Some(delivery) => ActionTime::After(delivery),
        None if is_immediate => ActionTime::After(position - 1),
        None => ActionTime::At(now_us),
    }
}

fn insertion(s: &Session, time: ActionTime) -> Insertion {
    if time == ActionTime::At(s.run().scenario().until_us) {
        Insertion::AtEnd
    } else {
        Insertion::Between(time)
    }
}

/// The message that an action changes, and how. `None` if a line with “it” cannot say that.
fn message_edit(s: &Session, action: &Action) -> Option<(MessageId, MessageEdit)> {
    let Action::Message {
        which: MessageSelector::Id(id),
        surgery,
    } = *action
    else {
        return None;
    };
    let trace = s.run().trace();
    let now_us = s.player.playback.now_us();
    let is_sent = id < trace.message_count() && trace.message(id).send < s.run().position();
    let sent_us = if is_sent {
        trace.message(id).sent_us
    } else {
        now_us
    };
    let setup = &s.run().scenario().setup;
    if setup.is_holding_at(sent_us) || setup.is_holding_at(now_us) {
        return None;
    }

    // A later arrival is a delay, which stays one on a slower network.
    let flight = s.frame().in_flight.iter().find(|flight| flight.carries(id));
    let edit = match (surgery, flight) {
        (MessageChange::DeliverIn(us), Some(flight)) if now_us + us > flight.arrive_us => {
            MessageEdit::DelayBy(now_us + us - flight.arrive_us)
        }
        _ => surgery.into(),
    };
    Some((id, edit))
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

/// Makes an edit at the cursor, in a new branch if it changes a known future. The cursor stays at the
/// command that it adds. Returns false if the edit is impossible.
fn change_at_cursor(
    s: &mut Session,
    label: &str,
    edit: impl FnOnce(Editor) -> Result<EditedScript, ScriptError>,
) -> bool {
    let edited = match editor(s).and_then(|(editor, _)| edit(editor)) {
        Ok(edited) => edited,
        Err(error) => {
            s.document.script.set_problem(Some(error.message));
            return false;
        }
    };
    let mut compiled = edited.compiled;
    let loses_actions = compiled.scenario.acts.len() < s.run().scenario().acts.len();
    s.before_change(
        label,
        s.document.is_in_the_past() || loses_actions || !edited.dropped.is_empty(),
    );
    let automatic_from_us = s.run().scenario().automatic_steps_from_us();
    compiled
        .scenario
        .set_automatic_steps_from_us(automatic_from_us);

    let end_us = compiled.scenario.until_us;
    let added = edited.added.as_ref();
    let at_us = added
        .and_then(|added| added.at_us(&edited.run))
        .unwrap_or(end_us);
    let is_last_held =
        compiled.scenario.setup.is_holding_at(at_us) && compiled.placements.last() == added;
    // Up to the cursor it is the same run, of which an audience has heard already.
    let told = (at_us == s.player.playback.now_us()).then(|| s.player.take_commentary());
    load_script(s, compiled, if is_last_held { end_us } else { at_us });
    if let Some(told) = told {
        s.viewer().continue_commentary(told);
    }
    if s.is_holding() {
        // Nothing plays, so the later lines would stay out of the picture.
        s.viewer().simulate_until(end_us);
    }
    s.document.script.set_dropped(edited.dropped);
    true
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
