//! Keeps a run and its script in step.
//!
//! A run that the user has written or edited as text carries its script, and an action in the page
//! edits that text. Any other run is only printed as a script, when the panel asks for it.

use crate::session::RunKey;
use lightcone_engine::Run;
use lightcone_scenario::{Labs, Scenario};
use lightcone_script::{CompiledScript, Placement, ScriptError, edit};
use std::cell::RefCell;
use std::rc::Rc;

pub(super) type Compilation = Result<Rc<CompiledScript>, ScriptError>;

#[derive(Default)]
pub(crate) struct ScriptState {
    cache: RefCell<Option<(RunKey, Compilation)>>,
    /// The run that the stored text was last checked against.
    synced: Option<RunKey>,
    /// The run that the last edit of the text gave. It ends where its last line has played out.
    edited: Option<RunKey>,
    /// The actions that the last change made impossible.
    dropped: Vec<String>,
    /// Why the last action could not be added.
    problem: Option<String>,
}

impl ScriptState {
    pub(super) fn compiled(&self, labs: Labs, run: &Run, key: RunKey) -> Compilation {
        let mut cache = self.cache.borrow_mut();
        cache.take_if(|(cached, _)| *cached != key);
        let compile = || (key, edit::script_of(labs, run.scenario()).map(Rc::new));
        cache.get_or_insert_with(compile).1.clone()
    }

    pub(super) fn is_synced(&self, key: RunKey) -> bool {
        self.synced == Some(key)
    }

    /// Whether the last edit of the text gave this run.
    pub(super) fn has_produced(&self, key: RunKey) -> bool {
        self.edited == Some(key)
    }

    pub(super) fn set_edited(&mut self, key: RunKey, compiled: CompiledScript) {
        self.cache.replace(Some((key, Ok(Rc::new(compiled)))));
        self.synced = Some(key);
        self.edited = Some(key);
    }

    /// Writes the run into its text. Returns whether that was necessary and possible.
    pub(in crate::session) fn update(&mut self, labs: Labs, run: &mut Run, key: RunKey) -> bool {
        self.synced = Some(key);
        let mut scenario = run.scenario().clone();
        // The text of an unchanged run stays, even if this version would compile it differently.
        let updated = if scenario.script().is_some() {
            edit::updated_script(labs, &scenario).map(Rc::new)
        } else {
            self.compiled(labs, run, key).ok()
        };
        let Some(updated) = updated else { return false };
        scenario.set_script(Some(updated.text().into()));
        self.cache.replace(Some((key, Ok(updated))));
        run.set_steps(scenario.steps);
        true
    }

    pub(super) fn set_dropped(&mut self, dropped: Vec<String>) {
        self.dropped = dropped;
    }

    pub(crate) fn has_dropped_actions(&self) -> bool {
        !self.dropped.is_empty()
    }

    pub(crate) fn take_dropped_actions(&mut self) -> Vec<String> {
        std::mem::take(&mut self.dropped)
    }

    pub(super) fn set_problem(&mut self, problem: Option<String>) {
        self.problem = problem;
    }

    pub(crate) fn take_problem(&mut self) -> Option<String> {
        self.problem.take()
    }
}

/// Compiles the script for other settings, so that its order still holds. Also returns the
/// commands that had to go.
pub(super) fn recompiled(labs: Labs, scenario: Scenario) -> (Scenario, Vec<String>) {
    let edited = scenario
        .last_script()
        .and_then(|_| edit::compile_possible(labs, &scenario).ok());
    let Some(edited) = edited else {
        return (scenario, Vec::new());
    };
    let mut compiled = edited.compiled.scenario;
    compiled.set_faulty_script(scenario.faulty_script().map(String::from));
    (compiled, edited.dropped)
}

/// The command at a byte of the script, or else the last one on its line.
pub(super) fn placement_at(script: &CompiledScript, offset: usize) -> Option<&Placement> {
    let line = 1 + script
        .text()
        .bytes()
        .take(offset)
        .filter(|byte| *byte == b'\n')
        .count();
    let mut on_line = script
        .placements
        .iter()
        .filter(|placement| placement.line == line);
    on_line
        .clone()
        .find(|placement| offset <= placement.span.end)
        .or(on_line.next_back())
}
