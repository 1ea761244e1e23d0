//! The handlers and variables of a program's run, computed when a view asks for them.
//!
//! A [`Handler`] is one call into the program, traced line by line. It is *faulty* if it raised an
//! exception or violated a safety rule.

use crate::session::RecordIdsCacheKey;
use lightcone_engine::Run;
use lightcone_program::NO_ERRORS;
use lightcone_protocol::InterruptionKind;
use lightcone_spec::RuleKind;
use lightcone_trace::debugger::{Handler, Variable};
use lightcone_trace::frame::{Frame, Status};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Room for the handlers of the selected event, the hovered one and every failed process.
const CACHED_HANDLERS_MAX: usize = 100;

/// The handlers found so far. They are kept because finding one may replay part of the run.
#[derive(Default)]
pub(super) struct HandlerCache {
    /// Identifies the run that the record ids belong to.
    key: Cell<Option<RecordIdsCacheKey>>,
    /// The handler behind each record that was looked up, or `None` if the record has none.
    handlers: RefCell<BTreeMap<RecordId, Option<Rc<Handler>>>>,
}

/// A column of the table of variables.
pub struct ProcessVariables {
    pub variables: Vec<Variable>,
    /// The handler that has just run, or the one whose exception ended the process.
    pub handler: Option<Rc<Handler>>,
    /// Whether its handler raised an exception or violated a rule. It then keeps its variables
    /// after a crash.
    pub is_at_fault: bool,
}

/// Looks into a program's run at its cursor.
pub struct Debugger<'a> {
    pub(super) run: &'a Run,
    pub(super) frame: &'a Frame,
    pub(super) key: RecordIdsCacheKey,
    pub(super) cache: &'a HandlerCache,
    pub(super) is_playing: bool,
}

impl Debugger<'_> {
    /// The handler behind a record. For a violation, it is that of the offending event.
    pub fn handler(&self, id: RecordId) -> Option<Rc<Handler>> {
        // Do not trace while the run waits. Tracing would compete with a slow handler for the
        // interpreter.
        let is_waiting = self
            .run
            .interruption()
            .is_some_and(|stop| stop.kind != InterruptionKind::Yielded);
        if self.run.scenario().lab.spec().program.is_none() || is_waiting {
            return None;
        }

        let violation = self
            .run
            .violations()
            .into_iter()
            .find(|violation| violation.id == id);
        let id = match violation {
            Some(violation) => *violation.events.last()?,
            None => id,
        };

        let mut handlers = self.cache.handlers.borrow_mut();
        let previous_key = self.cache.key.replace(Some(self.key));
        if previous_key != Some(self.key) || handlers.len() > CACHED_HANDLERS_MAX {
            handlers.clear();
        }
        handlers
            .entry(id)
            .or_insert_with(|| self.run.handler(id).map(Rc::new))
            .clone()
    }

    /// The first handler before the cursor that raised an exception or violated a safety rule.
    pub(in crate::session) fn faulty_handler(&self) -> Option<Rc<Handler>> {
        self.run.violations().iter().find_map(|violation| {
            let rule = self.run.scenario().lab.spec().rule(violation.rule)?;
            if rule.sort != RuleKind::Safety {
                return None;
            }
            // An exception in a rule's own code also violates `NO_ERRORS`, but is no process's
            // fault. So blame the handler for that violation only if it failed itself.
            self.handler(violation.id)
                .filter(|handler| violation.rule != NO_ERRORS || handler.trace.failure.is_some())
        })
    }

    /// The latest records before the cursor, newest first.
    fn recent_records(&self) -> impl Iterator<Item = RecordId> {
        (self.run.trace().first()..self.run.position())
            .rev()
            .take(Run::DEBUGGER_RECORDS_MAX as usize)
    }

    /// The variables of every process at the cursor.
    pub fn process_variables(&self) -> Vec<ProcessVariables> {
        let latest = if self.is_playing {
            None
        } else {
            self.recent_records().find(|&id| {
                let kind = self.run.trace().record(id).kind;
                !matches!(kind, RecordKind::Violation | RecordKind::Drop)
            })
        };
        let faulty = self.faulty_handler();

        let mut columns = Vec::new();
        for node in 0..self.run.names().len() as NodeId {
            let own_faulty = faulty.clone().filter(|handler| handler.node == node);
            columns.push(self.variables_of(node, latest, own_faulty));
        }
        columns
    }

    /// The column of one process. `latest` is the record that has just happened in any process, and
    /// `faulty` is the run's faulty handler if it belongs to this one.
    fn variables_of(
        &self,
        node: NodeId,
        latest: Option<RecordId>,
        faulty: Option<Rc<Handler>>,
    ) -> ProcessVariables {
        let record = |id: RecordId| self.run.trace().record(id);
        let has_failed = |handler: &Handler| handler.trace.failure.is_some();
        let is_down = self.frame.processes[usize::from(node)].status == Status::Crashed;
        let is_at_fault = faulty.is_some();

        // A crashed process shows the handler whose exception ended it, or else its faulty one. A
        // running process shows the handler that has just run.
        let handler = if is_down {
            self.recent_records()
                .find(|&id| record(id).kind == RecordKind::Crash && record(id).node == node)
                .and_then(|crash| self.handler(crash))
                .filter(|handler| has_failed(handler))
                .or(faulty)
        } else {
            latest
                .filter(|&id| record(id).node == node)
                .and_then(|id| self.handler(id))
        };

        let variables = match &handler {
            Some(handler) if is_down || has_failed(handler) => {
                // The interpreter cannot list the variables after some failures.
                if handler.after.is_empty() {
                    handler.before.clone()
                } else {
                    handler.after.clone()
                }
            }
            _ => self.run.variables(node),
        };
        ProcessVariables {
            handler,
            variables,
            is_at_fault,
        }
    }
}
