//! Connects the commands of a script with the events of its run.

use crate::CompiledScript;
use crate::anchor::{Anchor, Timing};
use crate::messages::MessageEdit;
use lightcone_engine::{EventPattern, Run};
use lightcone_trace::{
    Action, ActionTime, MessageChange, MessageId, MessageSelector, RecordId, RecordKind,
};
use std::ops::Range;

/// What a command did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Action(Action),
    /// A message arrived or was lost.
    Message(MessageId),
    Nothing,
}

/// What a command means for the lines around it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// One in the order of the lines, or with `at`.
    Command,
    /// An event of a row.
    Row,
    /// A command with `after`, which may stand anywhere.
    After,
    /// A drop, a duplicate or a new time of arrival.
    MessageChange,
    /// A wait for the run to play out.
    Wait,
    TimedWait,
    Until,
}

impl Kind {
    /// Whether `when` in a later line looks for its event from this command on.
    pub(crate) fn begins_scope(self) -> bool {
        matches!(self, Kind::Command | Kind::Row)
    }
}

/// The event that a line with `when` or `as soon as` waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Trigger {
    pub(crate) timing: Timing,
    pub(crate) pattern: EventPattern,
    /// The bytes that describe the event.
    pub(crate) span: Range<usize>,
    /// The time from which events count.
    pub(crate) scope_us: u64,
    /// Whether the command has started without its event.
    pub(crate) is_missed: bool,
}

impl Trigger {
    pub(crate) fn new(anchor: &Anchor, scope_us: u64) -> Trigger {
        Trigger {
            timing: anchor.timing,
            pattern: anchor.pattern.clone(),
            span: anchor.span.clone(),
            scope_us,
            is_missed: false,
        }
    }

    pub(crate) fn offset_us(&self) -> u64 {
        match self.timing {
            Timing::When { offset_us } => offset_us,
            Timing::After | Timing::AsSoonAs => 0,
        }
    }

    pub(crate) fn scope(&self, run: &Run) -> Range<RecordId> {
        run.trace().first_at(self.scope_us)..run.trace().len()
    }

    pub(crate) fn find(&self, run: &Run) -> Option<RecordId> {
        self.pattern.find(run, self.scope(run))
    }

    /// The event that the command has followed.
    pub(crate) fn event(&self, run: &Run) -> Option<RecordId> {
        self.find(run).filter(|_| !self.is_missed)
    }
}

/// A command's place in the text and in the run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Placement {
    /// Counted from 1.
    pub line: usize,
    /// In bytes from the start of the script.
    pub span: Range<usize>,
    pub time: ActionTime,
    /// What made it start late, as in "a timeout at S2".
    pub waited_for: Option<String>,
    pub(crate) outcome: Outcome,
    /// How many equal commands come before it at this time.
    pub(crate) repetition: usize,
    pub(crate) kind: Kind,
    pub(crate) trigger: Option<Trigger>,
    /// What the line says about its message, if it says “it”.
    pub(crate) edit: Option<MessageEdit>,
    /// Whether it follows `&`.
    pub(crate) is_simultaneous: bool,
    /// See [`crate::parse::Statement::is_timely`].
    pub(crate) is_timely: bool,
}

impl CompiledScript {
    /// The action that one could start together with, or change places with.
    pub fn previous_command(&self, command: &Placement) -> Option<&Placement> {
        let mut above = self
            .placements
            .iter()
            .filter(|p| p.span.start < command.span.start);
        let previous = above.rfind(|placement| placement.begins_scope())?;
        let is_plain =
            |placement: &Placement| placement.kind == Kind::Command && placement.has_action();
        (is_plain(command) && is_plain(previous)).then_some(previous)
    }

    /// What people read for a command, such as `drop tea to P2`.
    pub fn label(&self, command: &Placement, run: &Run) -> String {
        let names = run.display_names();
        match (
            command.message(run),
            command.message_edit(),
            command.action(),
        ) {
            (Some(id), Some(edit), _) => edit.label(run, id),
            (_, _, Some(action)) => action.plain_label(names, &|id| id.to_string()),
            _ => self.text()[command.span.clone()].into(),
        }
    }
}

impl Placement {
    /// `None` if it follows a record that the run lacks.
    pub fn at_us(&self, run: &Run) -> Option<u64> {
        match self.time {
            ActionTime::At(us) => Some(us),
            ActionTime::After(id) => (id < run.trace().len()).then(|| run.trace().record(id).at_us),
        }
    }

    /// False for commands such as `wait` and `hold`.
    pub fn has_action(&self) -> bool {
        self.outcome != Outcome::Nothing
    }

    pub fn action(&self) -> Option<&Action> {
        match &self.outcome {
            Outcome::Action(action) => Some(action),
            Outcome::Message(_) | Outcome::Nothing => None,
        }
    }

    /// Whether it is an event of a row, which has no time of its own.
    pub fn is_in_row(&self) -> bool {
        self.kind == Kind::Row
    }

    pub(crate) fn begins_scope(&self) -> bool {
        self.kind.begins_scope()
    }

    pub(crate) fn is_pause(&self) -> bool {
        matches!(self.kind, Kind::Wait | Kind::TimedWait | Kind::Until)
    }

    /// The event that the command waited for, if its line names one with `when` or `as soon as`.
    pub fn cause(&self, run: &Run) -> Option<RecordId> {
        self.trigger.as_ref()?.event(run)
    }

    /// The message that the command delivers, loses or changes.
    pub fn message(&self, run: &Run) -> Option<MessageId> {
        match self.outcome {
            Outcome::Message(id) => Some(id),
            Outcome::Action(Action::Message { which, .. }) if self.refusal(run).is_none() => {
                run.selected_message(which)
            }
            _ => None,
        }
    }

    /// The command as a line with “it” would say it. Such a line cannot mean one copy of a message.
    pub(crate) fn message_edit(&self) -> Option<MessageEdit> {
        match self.action()? {
            Action::Message {
                which: MessageSelector::Copy(..),
                ..
            } => None,
            Action::Message { surgery, .. } => self.edit.or(Some((*surgery).into())),
            _ => None,
        }
    }

    /// The first record that the command wrote, if the run has got there.
    pub fn record(&self, run: &Run) -> Option<RecordId> {
        let at_us = self.at_us(run)?;
        let instant = run.trace().first_at(at_us)..run.trace().count_until(at_us);
        instant
            .filter(|id| self.wrote(run, *id))
            .nth(self.repetition)
    }

    /// Like [`Placement::record`], but a request is represented by its send or local event.
    pub fn event(&self, run: &Run) -> Option<RecordId> {
        let trace = run.trace();
        let first = self.record(run)?;
        let effects = (first + 1..trace.len()).take_while(|id| trace.record(*id).cause == first);
        Some(
            std::iter::once(first)
                .chain(effects)
                .find(|id| trace.record(*id).kind.ticks())
                .unwrap_or(first),
        )
    }

    /// The reply to the command, if it is a request and the run has got there.
    pub fn reply(&self, run: &Run) -> Option<RecordId> {
        let trace = run.trace();
        let request = self.record(run)?;
        (request..run.position()).find(|id| {
            let record = trace.record(*id);
            record.kind == RecordKind::Reply && record.cause == request
        })
    }

    pub(crate) fn refusal(&self, run: &Run) -> Option<RecordId> {
        self.record(run)
            .filter(|id| run.trace().record(*id).kind == RecordKind::Refused)
    }

    fn wrote(&self, run: &Run, id: RecordId) -> bool {
        let record = run.trace().record(id);
        match &self.outcome {
            Outcome::Message(message) => {
                record.kind != RecordKind::Send && record.message == *message
            }
            Outcome::Action(action) => match (action, record.kind) {
                (Action::Crash(node), RecordKind::Crash)
                | (Action::Restart(node), RecordKind::Restart)
                | (Action::Pause(node), RecordKind::Pause)
                | (Action::Resume(node), RecordKind::Resume)
                | (Action::Timeout { node, .. }, RecordKind::Timeout) => record.node == *node,
                (
                    Action::Message {
                        surgery: MessageChange::Drop,
                        which,
                    },
                    RecordKind::Drop,
                ) => record.message_id() == run.selected_message(*which),
                _ => run.action_of(id) == Some(action),
            },
            Outcome::Nothing => false,
        }
    }
}
