//! Waits for the events that `when` and `as soon as` name.
//!
//! Such a line looks for its event from the start of the last command above it, which is its *scope*.
//! A line that changes a message does not hold up the later ones. It is *pending* until its message
//! is sent.

use super::Scheduler;
use crate::anchor::{Anchor, Timing};
use crate::messages::MessageEdit;
use crate::parse::Statement;
use crate::placement::{Outcome, Trigger};
use crate::{Result, ScriptError};
use lightcone_engine::Run;
use lightcone_spec::{DELAY_US_MIN, TIME_US_MAX};
use lightcone_trace::{
    Action, ActionTime, Message, MessageChange, MessageId, MessageSelector, PlannedAction,
};

/// How long a line waits for its event. That outlasts the leases and sessions of all labs.
const WAIT_US_MAX: u64 = 120_000_000;

pub(super) struct PendingChange<'a> {
    pub(super) statement: &'a Statement,
    pub(super) trigger: Trigger,
    pub(super) edit: MessageEdit,
}

impl PendingChange<'_> {
    fn message(&self, run: &Run) -> Option<MessageId> {
        let send = self.trigger.find(run)?;
        self.trigger.pattern.messages(run, send).next()
    }
}

impl Scheduler<'_> {
    pub(super) fn trigger(&self, anchor: &Anchor) -> Result<Trigger> {
        if let Some(process) = &anchor.process {
            self.script.vocabulary.process(process)?;
        }
        Ok(Trigger::new(anchor, self.scope_us))
    }

    /// The time up to which nothing but the run itself can change what happens.
    fn horizon_us(&self) -> u64 {
        let limit_us = TIME_US_MAX.min(self.now_us + WAIT_US_MAX);
        self.agenda
            .front()
            .map_or(limit_us, |(us, _)| *us)
            .max(self.now_us)
    }

    /// Performs the next `at` line. Returns false if there is none.
    fn perform_next_timed(&mut self) -> Result<bool> {
        let Some(&(at_us, instant)) = self.agenda.front() else {
            return Ok(false);
        };
        self.perform_agenda_before(at_us, instant[0].number + 1)?;
        Ok(true)
    }

    /// When a trigger's command happens, and that time in µs. `None` if its event does not happen.
    pub(super) fn await_event(&mut self, trigger: &Trigger) -> Result<Option<(ActionTime, u64)>> {
        self.advance_to(self.scope_us)?;
        let find = |run: &Run| {
            trigger
                .find(run)
                .map(|id| (id, run.trace().record(id).at_us))
        };
        loop {
            let horizon_us = self.horizon_us();
            let found = self.builder.search(self.now_us, horizon_us, find);
            let found = found.or_else(|problem| self.current.error::<_, ScriptError>(problem))?;
            // A change to an earlier message may move the event.
            if self.change_next_message(found.map_or(horizon_us, |(_, us)| us))? {
                continue;
            }
            match (found, trigger.timing) {
                (Some((_, us)), Timing::When { offset_us }) => {
                    let at_us = TIME_US_MAX.min(us + offset_us).max(self.now_us);
                    return Ok(Some((ActionTime::At(at_us), at_us)));
                }
                (Some((id, us)), _) => {
                    return Ok(Some((ActionTime::After(id), us.max(self.now_us))));
                }
                (None, _) if self.perform_next_timed()? => {}
                (None, _) => return Ok(None),
            }
        }
    }

    /// Performs the pending change whose message is sent first, if that is by `until_us`. Returns
    /// whether there is one.
    pub(super) fn change_next_message(&mut self, until_us: u64) -> Result<bool> {
        let until_us = until_us.min(self.horizon_us()).max(self.now_us);
        // Scopes only move forward, so the changes whose scope has begun come first.
        let begun = self
            .pending
            .partition_point(|change| change.trigger.scope_us <= until_us);
        if begun == 0 {
            return Ok(false);
        }
        let pending = &self.pending[..begun];
        let first_sent = |run: &Run| {
            let found = pending.iter().enumerate();
            let found = found.filter_map(|(index, change)| Some((change.message(run)?, index)));
            found
                .min()
                .map(|(id, index)| (index, id, *run.trace().message(id)))
        };
        let found = self.builder.search(self.now_us, until_us, first_sent);
        let Some((index, id, message)) =
            found.or_else(|problem| self.current.error::<_, ScriptError>(problem))?
        else {
            return Ok(false);
        };
        let change = self.pending.remove(index);
        self.change_message(change, id, message);
        Ok(true)
    }

    fn change_message(&mut self, change: PendingChange<'_>, id: MessageId, message: Message) {
        let Message { from, to, n, .. } = message;
        self.now_us = self.now_us.max(message.sent_us);
        let arrival_us = self.arrivals_us.entry(id).or_insert(message.due_us);
        // On a faster network, the message must not be gone by then.
        let latest_us = arrival_us.saturating_sub(DELAY_US_MIN);
        let wanted_us = message.sent_us + change.trigger.offset_us();
        let at_us = wanted_us.min(latest_us).max(self.now_us);
        let surgery = match change.edit {
            MessageEdit::Drop => MessageChange::Drop,
            MessageEdit::Duplicate => MessageChange::Duplicate,
            MessageEdit::DeliverIn(us) => MessageChange::DeliverIn(us),
            MessageEdit::DelayBy(us) => {
                MessageChange::DeliverIn(arrival_us.saturating_sub(at_us) + us)
            }
        };
        if let MessageChange::DeliverIn(us) = surgery {
            *arrival_us = at_us + us;
        }

        let which = MessageSelector::OnLink { from, to, n };
        let act = Action::Message { which, surgery };
        let when = ActionTime::At(at_us);
        self.add_sentence(change.statement, at_us);
        self.place(change.statement, when, Outcome::Action(act.clone()))
            .trigger = Some(change.trigger);
        self.builder.push(PlannedAction { when, act });
    }

    /// Waits for the messages of all pending changes. One whose message is never sent gets a note.
    pub(super) fn change_all_messages(&mut self) -> Result<()> {
        while !self.pending.is_empty() {
            if !self.change_next_message(self.horizon_us())? && !self.perform_next_timed()? {
                break;
            }
        }
        for change in std::mem::take(&mut self.pending) {
            let line = change.statement.first_word().line;
            self.note(format!(
                "line {line} does not happen, because no such message is sent"
            ));
            self.place(
                change.statement,
                ActionTime::At(self.now_us),
                Outcome::Nothing,
            );
        }
        Ok(())
    }
}
