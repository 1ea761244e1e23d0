//! Recognises commands that were meant for a run that has since been replaced.
//!
//! Yew lets the browser handle input between rendering the root and its children. A click in that
//! moment comes from a control that still shows the previous run. Typing, dragging and clicking
//! twice rebuild the run too, so a command is dropped only if what it is about has been replaced.

use super::Page;
use crate::branches::BranchCommand;
use crate::command::Subject;
use crate::command::{Command, MenuTarget, SessionCommand, ViewCommand};
use crate::script::{NameTarget, ScriptCommand};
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

impl Page {
    pub fn run_identity(&self) -> RunIdentity {
        let s = self.store.read();
        RunIdentity {
            origin: Rc::clone(&s.tree().original_scenario),
            lab: s.lab(),
            processes: [s.run().names().into(), s.run().display_names().into()],
            records: s.record_ids_cache_key(),
        }
    }

    /// Whether a command still means what it did in the run that was `shown`.
    pub(super) fn still_applies(&self, command: &Command, shown: &RunIdentity) -> bool {
        let current = self.run_identity();
        let is_same_run = Rc::ptr_eq(&current.origin, &shown.origin) && current.lab == shown.lab;
        match subject_of(command) {
            Subject::Page => true,
            Subject::Run => is_same_run,
            Subject::Process => is_same_run && current.processes == shown.processes,
            Subject::Record => current.records == shown.records,
        }
    }
}

pub(crate) fn subject_of(command: &Command) -> Subject {
    use SessionCommand::{CompareWith, Hover, HoverMessage, SeekEvent, Select};
    let of_target = |target| match target {
        MenuTarget::Message(..) | MenuTarget::Name(NameTarget::Event(_)) => Subject::Record,
        _ => Subject::Process,
    };
    match command {
        Command::Menu(Some(menu)) => of_target(menu.target),
        Command::Script(ScriptCommand::Rename(target, _)) => of_target(MenuTarget::Name(*target)),
        Command::ChangeSentMessage(..)
        | Command::SendAlongArrow(..)
        | Command::Session(Hover(Some(_)) | HoverMessage(Some(_)) | CompareWith(_))
        | Command::View(ViewCommand::Explain(_) | ViewCommand::Highlight(_)) => Subject::Record,
        Command::View(ViewCommand::Search(_)) => Subject::Page,
        Command::Action(_)
        | Command::Actions(..)
        | Command::Draw(_)
        | Command::LaneRequest(..)
        | Command::RequestFromArrow { .. }
        | Command::View(_) => Subject::Process,
        Command::ActionJson(_)
        | Command::Branch(BranchCommand::SetSeed(_))
        | Command::EditSteps(_)
        | Command::GenerateLoad(_)
        | Command::Session(Select(Some(_)) | SeekEvent(_))
        | Command::SetNetwork(..)
        | Command::ReplayWithNetwork(..)
        | Command::SetSetupField(..)
        | Command::Situation(_)
        | Command::ToggleSwitch(_) => Subject::Run,
        _ => Subject::Page,
    }
}
