//! Looks inside a user's program. Nothing is recorded for this: each question replays the part of
//! the run that it needs.

use super::Run;
use lightcone_trace::causality::step_input;
use lightcone_trace::debugger::{Handler, Variable, VariableChange};
use lightcone_trace::{NodeId, RecordId, RecordKind};

impl Run {
    /// The records that a variable's history or the search for a line covers. Each may call the
    /// interpreter.
    pub const DEBUGGER_RECORDS_MAX: u32 = 5_000;

    /// The variables of a process at the cursor. Empty unless the lab runs a program.
    pub fn variables(&self, node: NodeId) -> Vec<Variable> {
        self.store
            .machine
            .variables(&*self.cursor().protocol_state, node)
    }

    /// The handler that produced a record, if a program did.
    pub fn handler(&self, id: RecordId) -> Option<Handler> {
        // Only a program's records have a source line.
        self.source_line(id)?;
        let input = step_input(self.trace(), id)?;
        self.after_handler(input, |run| run.latest_handler(input))
    }

    /// Such as "P3 runs on_request, where term (2) is greater than self.term (1); term 1 → 2."
    pub fn explain_handler(&self, handler: &Handler) -> Option<String> {
        let findings = |run: &Run| {
            run.store
                .machine
                .handler_findings(&*run.cursor().protocol_state, handler.node)
        };
        let name = &self.display_names()[usize::from(handler.node)];
        handler.explain_with_findings(name, &self.after_handler(handler.input, findings))
    }

    /// Reads the run at a position where `input` is the last one of its process.
    fn after_handler<T>(&self, input: RecordId, read: impl FnOnce(&Run) -> T) -> T {
        let node = self.trace().record(input).node;
        let is_later_step = |later| self.may_change_variables(later, node);
        if input < self.position() && !(input + 1..self.position()).any(is_later_step) {
            return read(self);
        }

        let mut fork = self.fork();
        fork.seek(input + 1);
        read(&fork)
    }

    /// `input` must be the last one of its process before the cursor.
    fn latest_handler(&self, input: RecordId) -> Option<Handler> {
        let node = self.trace().record(input).node;
        let (before, trace) = self
            .store
            .machine
            .trace_last_handler(&*self.cursor().protocol_state, node)?;
        let after = match &trace.failure {
            Some(failure) => failure.variables.clone(),
            None => self.variables(node),
        };
        Some(Handler {
            node,
            input,
            before,
            after,
            trace,
        })
    }

    fn is_handler_input(&self, id: RecordId) -> bool {
        self.source_line(id).is_some() && step_input(self.trace(), id) == Some(id)
    }

    /// Whether a record starts a handler of this process, or is its crash.
    fn may_change_variables(&self, id: RecordId, node: NodeId) -> bool {
        let record = self.trace().record(id);
        record.node == node && (self.is_handler_input(id) || record.kind == RecordKind::Crash)
    }

    /// The values that a process's variable had before position `end`, oldest first.
    pub fn variable_history(&self, node: NodeId, name: &str, end: u32) -> Vec<VariableChange> {
        let value = |run: &Run| {
            run.variables(node)
                .into_iter()
                .find(|variable| variable.name == name)
        };
        let mut fork = self.fork();
        fork.seek(end.saturating_sub(Run::DEBUGGER_RECORDS_MAX));
        let mut history = Vec::new();
        let mut previous = value(&fork);
        for id in fork.position()..end.min(self.trace().len()) {
            if !self.may_change_variables(id, node) {
                continue;
            }
            fork.seek(id + 1);
            let current = value(&fork);
            if current != previous {
                history.push(VariableChange {
                    event: id,
                    value: current.clone(),
                });
                previous = current;
            }
        }
        history
    }

    /// The first event from position `start` to the scenario's end whose handler runs a line of the
    /// program.
    pub fn next_event_on_line(&self, line: u32, start: u32) -> Option<RecordId> {
        let end_us = self.scenario.until_us.max(self.now_us());
        let mut fork = self.fork();
        for id in start..start.saturating_add(Run::DEBUGGER_RECORDS_MAX) {
            fork.seek(id + 1);
            let has_ended = fork.position() != id + 1 || fork.now_us() > end_us;
            if has_ended {
                break;
            }
            if fork.is_handler_input(id)
                && let Some(handler) = fork.latest_handler(id)
                && handler.trace.ran.contains(&line)
            {
                return Some(id);
            }
        }
        None
    }
}
