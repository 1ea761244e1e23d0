//! The user's names for processes and events. They are fixed when the run is created.

use super::Run;
use crate::record_store::timeout_label;
use lightcone_trace::{MessageId, RecordId, Violation};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::rc::Rc;

impl Run {
    /// What people read for each process: the user's name, or else its id.
    pub fn display_names(&self) -> &[String] {
        self.store.machine.display_names()
    }

    /// The user's name for an event.
    pub fn event_name(&self, id: RecordId) -> Option<&str> {
        let record = self.trace().record(id);
        if !record.kind.ticks() {
            return None;
        }
        self.event_names
            .get(&(record.node, record.tick))
            .map(String::as_str)
    }

    /// Whether an event without a user's name may keep the lab's, such as `a3`. A user who has named
    /// both events and processes has a notation of their own.
    pub fn keeps_event_name(&self, name: &str) -> bool {
        let has_own_notation = self.has_event_names() && self.display_names() != self.names();
        !has_own_notation && self.event_names.values().all(|given| given != name)
    }

    /// Whether the user has named any event, even one that has not happened yet.
    pub fn has_event_names(&self) -> bool {
        !self.event_names.is_empty()
    }

    /// Like [`Run::label`], with display names.
    pub fn display_label(&self, id: RecordId) -> String {
        self.store.display_label(self.trace().record(id))
    }

    /// Like [`Run::display_label`], with a timer's name too. Files that programs read keep its id.
    pub fn screen_label(&self, id: RecordId) -> String {
        let record = self.trace().record(id);
        let label = self.store.display_label(record);
        match self.timer_of(record) {
            // A program's timer may have arguments, which only its own label shows.
            Some(timer) if label == timeout_label(timer) => timeout_label(self.timer_name(timer)),
            _ => label,
        }
    }

    /// The display name of a timer. Scripts and traces use its id.
    pub fn timer_name<'a>(&self, id: &'a str) -> &'a str {
        let timer = self.scenario.lab.spec().timer(id);
        timer.map_or(id, |timer| timer.display_name)
    }

    /// Like [`Run::message_label`], with display names.
    pub fn display_message_label(&self, id: MessageId) -> String {
        self.store.machine.display_message_label(id)
    }

    /// The same run without the user's names, for output that programs read. May cost a
    /// [fork](Run::fork).
    pub fn with_ids(&self) -> Cow<'_, Run> {
        if self.display_names() == self.names() && !self.has_event_names() {
            return Cow::Borrowed(self);
        }
        let mut run = self.fork();
        run.store.machine.set_display_names(self.names().to_vec());
        run.event_names = Rc::default();
        run.scenario.set_user_names(BTreeMap::new());
        run.scenario.set_event_names(BTreeMap::new());
        Cow::Owned(run)
    }

    pub(crate) fn explain_violation(&self, violation: &Violation) -> String {
        let with_names = self
            .store
            .machine
            .display_violation(&*self.head.protocol_state, violation);
        with_names.unwrap_or_else(|| violation.explain.clone())
    }
}
