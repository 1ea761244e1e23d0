//! Recognises commands that were meant for a run that has since been replaced.
//!
//! Yew lets the browser handle input between rendering the root and its children. A click in that
//! moment comes from a control that still shows the previous run. Typing, dragging and clicking
//! twice rebuild the run too, so a command is dropped only if what it is about has been replaced.

use super::Page;
use super::command::{Command, Subject};
use crate::session::RecordIdsCacheKey;
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use std::rc::Rc;

/// The run for which a control was rendered.
#[derive(Clone)]
pub struct RunIdentity {
    /// Shared by a run's edits, restarts and branches.
    origin: Rc<Scenario>,
    lab: &'static dyn Lab,
    /// The ids of the processes, and the user's names for them.
    processes: [Rc<[String]>; 2],
    records: RecordIdsCacheKey,
}

impl PartialEq for RunIdentity {
    // An equal scenario that was opened again is another run.
    fn eq(&self, other: &Self) -> bool {
        self.is_same_run(other)
            && self.processes == other.processes
            && self.records == other.records
    }
}

impl RunIdentity {
    fn is_same_run(&self, other: &RunIdentity) -> bool {
        Rc::ptr_eq(&self.origin, &other.origin) && self.lab == other.lab
    }
}

impl Page {
    pub fn run_identity(&self) -> RunIdentity {
        let s = self.store.read();
        RunIdentity {
            origin: Rc::clone(&s.document.tree().original_scenario),
            lab: s.lab(),
            processes: [s.run().names().into(), s.run().display_names().into()],
            records: s.document.record_ids_cache_key(),
        }
    }

    /// Whether a command still means what it did in the run that was `shown`.
    pub(super) fn still_applies(&self, command: &Command, shown: &RunIdentity) -> bool {
        let current = self.run_identity();
        let is_same_run = current.is_same_run(shown);
        match command.policy().subject {
            Subject::Page => true,
            Subject::Run => is_same_run,
            Subject::Process => is_same_run && current.processes == shown.processes,
            Subject::Record => current.records == shown.records,
        }
    }
}
