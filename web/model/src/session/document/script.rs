//! Keeps a run and its script in step.
//!
//! A run that the user has edited carries its script. Any other run is printed as a script when that
//! is first needed.

use crate::session::{Document, RunKey};
use lightcone_engine::Run;
use lightcone_scenario::{Labs, Scenario, leader_action_times_us};
use lightcone_script::{CompiledScript, Placement, ScriptError, edit};
use lightcone_split::split_point;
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
    /// How many of the user's texts have lost their events in that change.
    lost_text_count: usize,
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

    /// Notes the script that has given a run.
    pub(in crate::session) fn set_compiled(&mut self, key: RunKey, compiled: CompiledScript) {
        self.cache.replace(Some((key, Ok(Rc::new(compiled)))));
        self.synced = Some(key);
    }

    pub(super) fn set_edited(&mut self, key: RunKey, compiled: CompiledScript) {
        self.set_compiled(key, compiled);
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

    /// Call this when a change replaces the scenario `old` by `new`.
    pub(super) fn count_lost_texts(&mut self, old: &Scenario, new: &Scenario) {
        let count = |scenario: &Scenario| {
            scenario
                .remarks()
                .iter()
                .filter(|remark| remark.event.is_empty())
                .count()
        };
        self.lost_text_count = count(new).saturating_sub(count(old));
    }

    pub(crate) fn has_losses(&self) -> bool {
        !self.dropped.is_empty() || self.lost_text_count > 0
    }

    /// The dropped actions, and the number of texts that have lost their events.
    pub(crate) fn take_losses(&mut self) -> (Vec<String>, usize) {
        (
            std::mem::take(&mut self.dropped),
            std::mem::take(&mut self.lost_text_count),
        )
    }

    pub(super) fn set_problem(&mut self, problem: Option<String>) {
        self.problem = problem;
    }

    pub(crate) fn take_problem(&mut self) -> Option<String> {
        self.problem.take()
    }
}

impl Document {
    /// Compiles the script for a variant with other settings, so that its order still holds. Also
    /// returns the labels of the actions that had to go.
    pub(super) fn recompiled(
        &self,
        variant: Scenario,
    ) -> Result<(Scenario, Vec<String>), ScriptError> {
        // Only a script can find the variant's own leader.
        if variant.last_script().is_none() && leader_action_times_us(&variant).is_empty() {
            return Ok((variant, Vec::new()));
        }
        compile_variant(self, variant)
    }
}

#[split_point("script")]
fn compile_variant(
    document: &Document,
    variant: Scenario,
) -> Result<(Scenario, Vec<String>), ScriptError> {
    let run = document.run();
    let key = (document.scenario_cache_key(), run.scenario().until_us);
    let mut editor = edit::Editor::new(&*document.script.compiled(document.labs, run, key)?, run);
    let faulty_script = variant.faulty_script().map(String::from);
    let is_other_program = variant.lab != run.scenario().lab;
    editor.set_settings(variant)?;

    // A program that is being typed may not send a message for a while, which must not cost its drop.
    let (mut scenario, dropped) = if is_other_program {
        (editor.compile_possible()?.scenario, editor.dropped)
    } else {
        let edited = editor.finish()?;
        (edited.compiled.scenario, edited.dropped)
    };
    scenario.set_faulty_script(faulty_script);
    Ok((scenario, dropped))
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
