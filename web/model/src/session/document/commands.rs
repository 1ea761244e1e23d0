//! Finds the action behind an event, an arrow or a step, and removes, moves or changes it.

use super::script_editing::edit_script;
use crate::session::view::selection::origin;
use crate::session::{Session, StoryStep};
use lightcone_engine::Run;
use lightcone_script::{CompiledScript, Placement, ScriptError, Start};
use lightcone_split::split_point;
use lightcone_trace::{Action, ActionTime, MessageId, RecordId, RecordKind};

#[derive(Clone, Debug, PartialEq)]
pub enum CommandEdit {
    Remove,
    StartWithPrevious,
    MoveBeforePrevious,
    Change(Action),
}

/// One of the run's actions, with what can be done to it.
#[derive(Clone, Debug, PartialEq)]
pub struct RunAction {
    /// Its first record, by which a command names it.
    pub record: RecordId,
    pub label: String,
    pub can_start_with_previous: bool,
    pub can_move_before_previous: bool,
    /// The action, if it has a process or values that could be changed.
    pub changeable: Option<Action>,
}

impl RunAction {
    fn of(script: &CompiledScript, run: &Run, command: &Placement) -> Option<RunAction> {
        use Action::{Crash, Pause, Request, Restart, Resume};
        let previous = script.previous_command(command);
        let is_later = previous.is_some_and(|previous| previous.time != command.time);
        let has_process = |action: &&Action| {
            matches!(
                action,
                Request(_) | Crash(_) | Restart(_) | Pause(_) | Resume(_)
            )
        };
        Some(RunAction {
            record: command.record(run)?,
            label: script.label(command, run),
            can_start_with_previous: is_later,
            can_move_before_previous: is_later && matches!(command.time, ActionTime::At(_)),
            changeable: command
                .action()
                .filter(has_process)
                .filter(|_| !command.is_in_row())
                .cloned(),
        })
    }
}

/// The actions behind an event: its own, its cause, and the changes to its message.
pub fn actions_at(s: &Session, id: RecordId) -> Vec<RunAction> {
    let record = s.run().trace().record(id);
    let message = record
        .message_id()
        .filter(|_| record.kind != RecordKind::Send);
    actions_behind(s, id, message)
}

/// The action that has caused a message, and the changes to it.
pub fn actions_of_message(s: &Session, id: MessageId) -> Vec<RunAction> {
    actions_behind(s, s.run().trace().message(id).send, Some(id))
}

#[split_point("script")]
fn actions_behind(s: &Session, event: RecordId, message: Option<MessageId>) -> Vec<RunAction> {
    let run = s.run();
    let Ok(script) = s.script() else {
        return Vec::new();
    };
    let all = || script.placements.iter();
    let with_record = |id| all().find(|command| command.record(run) == Some(id));
    let changes = all().filter(|command| message.is_some() && command.message(run) == message);

    let mut commands = Vec::from_iter(with_record(event));
    for command in with_record(origin(run.trace(), event))
        .into_iter()
        .chain(changes)
    {
        if !commands.contains(&command) {
            commands.push(command);
        }
    }
    commands
        .into_iter()
        .filter_map(|command| RunAction::of(&script, run, command))
        .collect()
}

/// The actions that a step tells. A step that only tells consequences has none.
#[split_point("script")]
pub fn actions_of_step(s: &Session, index: usize) -> Vec<RunAction> {
    let steps = s.view.story.steps();
    let Ok(script) = s.script() else {
        return Vec::new();
    };
    let trace = s.run().trace();
    let is_told_there = |command: &&Placement| {
        command.record(s.run()).is_some_and(|first| {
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
    let commands = script.placements.iter().filter(is_told_there);
    commands
        .filter_map(|command| RunAction::of(&script, s.run(), command))
        .collect()
}

/// Edits the action whose first record is `record`. Returns its label.
#[split_point("script")]
pub(crate) fn edit_command(
    s: &mut Session,
    record: RecordId,
    change: CommandEdit,
) -> Result<String, String> {
    let script = s.script().map_err(|error| error.message)?;
    let index = script
        .placements
        .iter()
        .position(|command| command.record(s.run()) == Some(record));
    let index = index.ok_or("that action no longer exists")?;
    let label = script.label(&script.placements[index], s.run());
    let undo_label = match change {
        CommandEdit::Remove => "remove an action",
        CommandEdit::StartWithPrevious | CommandEdit::MoveBeforePrevious => {
            "start an action earlier"
        }
        CommandEdit::Change(_) => "change an action",
    };
    let result: Result<(), ScriptError> = edit_script(s, undo_label, |editor, script| {
        let command = &script.placements[index];
        match change {
            CommandEdit::Remove => editor.remove(command),
            CommandEdit::StartWithPrevious => editor.set_start(command, Start::Together),
            CommandEdit::MoveBeforePrevious => editor.move_up(command),
            CommandEdit::Change(action) => editor.replace(command, &action),
        }
    });
    result.map(|()| label).map_err(|error| error.message)
}
