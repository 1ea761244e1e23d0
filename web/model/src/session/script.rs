//! Keeps a run and its script in step.
//!
//! A run that the user has written or edited as text carries its script, and an action in the page
//! edits that text. Any other run is only printed as a script, when the panel asks for it.

mod holding;

pub use holding::HeldMessage;

use super::{ScenarioCacheKey, Session};
use crate::script::NameTarget;
use lightcone_engine::Run;
use lightcone_scenario::Labs;
use lightcone_scenario::Scenario;
use lightcone_script::edit::{self, Insertion};
use lightcone_script::{CompiledScript, Placement, ScriptError, action_command};
use lightcone_split::split_point;
use lightcone_trace::{Action, ActionTime, MessageSelector, RecordKind};
use std::cell::RefCell;
use std::rc::Rc;

const TYPING_UNDO_LABEL: &str = "edit the script";
/// Records that are simulated right after an edit. The rest is a long seek.
const SYNCHRONOUS_RECORDS_MAX: u32 = 40_000;

/// A scenario and its end.
type RunKey = (ScenarioCacheKey, u64);
type Compilation = Result<Rc<CompiledScript>, ScriptError>;

#[derive(Default)]
pub(super) struct ScriptState {
    cache: RefCell<Option<(RunKey, Compilation)>>,
    /// The run that the stored text was last checked against.
    synced: Option<RunKey>,
    /// The run that the last edit of the text gave. It ends where its last line has played out.
    edited: Option<RunKey>,
    /// The actions that the last change made impossible.
    pub dropped: Vec<String>,
    /// Why the last action could not be added.
    problem: Option<String>,
}

impl Session {
    fn run_key(&self) -> RunKey {
        (self.scenario_cache_key(), self.run.scenario().until_us)
    }

    pub fn has_script(&self) -> bool {
        self.run.scenario().last_script().is_some()
    }

    /// The script that gives this run.
    #[split_point("script", Session)]
    pub fn script(&self) -> Compilation {
        let mut cache = self.script.cache.borrow_mut();
        cache.take_if(|(key, _)| *key != self.run_key());
        cache
            .get_or_insert_with(|| {
                (
                    self.run_key(),
                    edit::script_of(self.labs(), self.run.scenario()).map(Rc::new),
                )
            })
            .1
            .clone()
    }

    pub(crate) fn compile_edit(&self, text: &str) -> Result<CompiledScript, ScriptError> {
        match self.script() {
            Ok(script) => script.compile_edit(text),
            Err(_) => lightcone_script::compile(self.labs(), text, Some(self.run.scenario())),
        }
    }

    /// The text that the panel shows.
    #[split_point("script", Session)]
    pub fn script_text(&self) -> String {
        let printed = || {
            self.script().map_or_else(
                |_| lightcone_script::print(self.labs, self.run.scenario()),
                |script| script.text().into(),
            )
        };
        self.run
            .scenario()
            .last_script()
            .map_or_else(printed, String::from)
    }

    pub(crate) fn needs_script_update(&self) -> bool {
        self.has_script()
            && self.script.synced != Some(self.run_key())
            && !self.is_load_test_running()
    }

    /// Writes a change into the text that was made in another way, such as by drawing or by a load
    /// test.
    #[split_point("script", Session)]
    pub(crate) fn update_script(&mut self) {
        self.script.synced = Some(self.run_key());
        let mut scenario = self.run.scenario().clone();
        // The text of an unchanged run stays, even if this version would compile it differently.
        let updated = if scenario.script().is_some() {
            edit::updated_script(self.labs(), &scenario).map(Rc::new)
        } else {
            self.script().ok()
        };
        let Some(updated) = updated else { return };
        scenario.set_script(Some(updated.text().into()));
        self.script
            .cache
            .replace(Some((self.run_key(), Ok(updated))));
        self.run.set_steps(scenario.steps);
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
    }

    /// Compiles the script for other settings, so that its order still holds. Also returns the
    /// commands that had to go.
    pub(super) fn recompiled(labs: Labs, scenario: Scenario) -> (Scenario, Vec<String>) {
        let edited = scenario
            .last_script()
            .and_then(|_| edit::compile_possible(labs, &scenario).ok());
        edited.map_or((scenario, Vec::new()), |edited| {
            (edited.compiled.scenario, edited.dropped)
        })
    }

    pub(super) fn is_ended_by_script(&self) -> bool {
        self.script.edited == Some(self.run_key())
    }

    pub(crate) fn has_dropped_actions(&self) -> bool {
        !self.script.dropped.is_empty()
    }

    pub(crate) fn take_dropped_actions(&mut self) -> Vec<String> {
        std::mem::take(&mut self.script.dropped)
    }

    pub(crate) fn take_script_problem(&mut self) -> Option<String> {
        self.script.problem.take()
    }

    /// Replaces the run by that of a script for the same lab, and pauses at a time.
    fn load_script(&mut self, compiled: CompiledScript, at_us: u64) {
        let previous = std::mem::replace(&mut self.run, Run::new(compiled.scenario.clone()));
        if previous.names() != self.run.names() {
            self.view_state = self.view_state.for_restart(false);
        }
        self.run_generation += 1;
        self.script
            .cache
            .replace(Some((self.run_key(), Ok(Rc::new(compiled)))));
        (self.script.synced, self.script.edited) = (Some(self.run_key()), Some(self.run_key()));
        (self.overview.latest_action, self.load_test) = (None, None);
        (
            self.viewport.is_window_restored,
            self.viewport.follows_cursor,
        ) = (false, true);
        self.selection.highlighted.clear();
        self.pause_in_new_run(at_us);
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
    }

    pub(super) fn pause_in_new_run(&mut self, at_us: u64) {
        (self.playback.playing, self.playback.long_seek_target_us) = (false, None);
        if self.run.seek_time(at_us, SYNCHRONOUS_RECORDS_MAX) {
            return self.on_run_replaced(at_us as f64, None);
        }
        self.on_run_replaced(self.run.now_us() as f64, None);
        self.start_long_seek(at_us as f64);
    }

    /// Shows the run of a text that the user has typed. Typing without another change in between is
    /// one undo step.
    pub(crate) fn set_typed_script(&mut self, compiled: CompiledScript) {
        if !self.is_ended_by_script() || self.undo_history.undo_label() != Some(TYPING_UNDO_LABEL) {
            self.push_undo_step(TYPING_UNDO_LABEL.into());
        }
        let until_us = compiled.scenario.until_us;
        self.load_script(compiled, until_us);
    }

    /// Rows only have an order, so the events then move to their places in it.
    pub(super) fn write_drawing_as_rows(&mut self) {
        if let Some(compiled) = self
            .run
            .scenario()
            .last_script()
            .and_then(|text| edit::with_rows_of(self.labs(), text, self.run.scenario()))
        {
            let until_us = compiled.scenario.until_us;
            self.load_script(compiled, until_us);
        }
    }

    pub(crate) fn rename(&mut self, target: NameTarget, name: &str) -> Result<(), ScriptError> {
        let renamed = match target {
            NameTarget::Process(node) => edit::rename_process(&*self.script()?, node, name.trim())?,
            NameTarget::Event(id) => {
                edit::rename_event(&*self.script()?, &self.run, id, name.trim())?
            }
        };
        self.push_undo_step("rename".into());
        let (selected, until_us) = (self.selection.selected, renamed.scenario.until_us);
        self.load_script(renamed, until_us);
        self.selection.selected = selected.map(|id| id.filter(|id| *id < self.run.trace().len()));
        Ok(())
    }

    /// Adds the user's actions to the run's script. Returns false if they are to be applied to the
    /// run itself.
    pub(super) fn try_acting_in_script(&mut self, actions: &[Action], label: &str) -> bool {
        // A load test runs in slices, and guides and `window.lightcone` count on exact times.
        let needs_run = self.is_guide_acting
            || self.is_script_acting
            || actions
                .iter()
                .any(|action| matches!(action, Action::Workload(_)));
        if needs_run || !(self.has_script() || self.is_holding()) {
            return false;
        }
        let commands: Vec<String> = actions
            .iter()
            .filter_map(|action| self.command_for(action))
            .collect();
        let (now_us, position) = (self.playback.view_us as u64, self.run.position());
        let is_within_instant =
            position < self.run.trace().count_until(now_us) || self.frame.mid_step;
        let is_anchored = is_within_instant
            && !self.is_holding()
            && !matches!(actions[0], Action::Message { .. } | Action::Request(_));
        let time = if is_anchored {
            ActionTime::After(position - 1)
        } else {
            ActionTime::At(now_us)
        };
        self.insert_command(&commands.join(" & "), label, Insertion::Between(time));
        true
    }

    #[split_point("script", Session)]
    fn command_for(&self, action: &Action) -> Option<String> {
        let mut action = action.clone();
        if let Action::Message { which, surgery } = &mut action {
            if let Some(command) = self.held_message_command(*which, *surgery) {
                return Some(command);
            }
            let trace = self.run.trace();
            match *which {
                MessageSelector::Id(id)
                    if id < trace.message_count()
                        && trace.message(id).send < self.run.position() =>
                {
                    let message = trace.message(id);
                    *which = MessageSelector::OnLink {
                        from: message.from,
                        to: message.to,
                        n: message.n,
                    };
                }
                // The message of a drawn arrow waits like any other.
                MessageSelector::Id(_) if self.is_holding() => return None,
                _ => {}
            }
        }
        Some(action_command(self.run.scenario(), &action))
    }

    /// `in_the_past` applies unless the cursor is at the end.
    #[split_point("script", Session)]
    fn insert_command(&mut self, command: &str, label: &str, in_the_past: Insertion) {
        let is_at_end = self.playback.view_us as u64 >= self.run.scenario().until_us;
        let insertion = if is_at_end {
            Insertion::AtEnd
        } else {
            in_the_past
        };
        let edited = match self
            .script()
            .and_then(|script| edit::insert(&script, &self.run, command, insertion))
        {
            Ok(edited) => edited,
            Err(error) => return self.script.problem = Some(error.message),
        };
        self.before_change(
            label,
            !is_at_end && (self.is_in_the_past() || !edited.dropped.is_empty()),
        );
        let mut compiled = edited.compiled;
        compiled
            .scenario
            .set_automatic_steps_from_us(self.run.scenario().automatic_steps_from_us());
        let (scenario, added) = (&compiled.scenario, edited.added);
        let at_us = added
            .as_ref()
            .and_then(|added| added.at_us(&self.run))
            .unwrap_or(scenario.until_us);
        let is_last_held =
            scenario.setup.is_holding_at(at_us) && compiled.placements.last() == added.as_ref();
        let shown_us = if is_last_held {
            scenario.until_us
        } else {
            at_us
        };
        self.load_script(compiled, shown_us);
        if self.is_holding() {
            // Nothing plays, so the later lines would stay out of the picture.
            self.simulate_until(self.run.scenario().until_us);
        }
        self.overview.latest_action = added.and_then(|added| added.record(&self.run));
        self.script.dropped = edited.dropped;
    }

    /// The script, unless the panel shows a text that an earlier version has compiled differently.
    fn shown_script(&self) -> Option<Rc<CompiledScript>> {
        self.script().ok().filter(|script| {
            self.run
                .scenario()
                .last_script()
                .is_none_or(|text| text == script.text())
        })
    }

    /// Selects the event of the command at a byte of the script. Time moves only if the cursor has
    /// not reached it.
    pub(crate) fn select_command_at(&mut self, offset: usize) {
        let Some(script) = self.shown_script().filter(|_| self.question.is_none()) else {
            return;
        };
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
        let placement = on_line
            .clone()
            .find(|placement| offset <= placement.span.end)
            .or(on_line.next_back());
        let at_us = placement.and_then(|placement| placement.at_us(&self.run));
        if let Some(at_us) = at_us
            .filter(|us| (self.playback.view_us as u64..=self.run.scenario().until_us).contains(us))
        {
            self.start_long_seek(at_us as f64);
        }
        let event = placement.and_then(|placement| placement.event(&self.run));
        self.selection.selected = [event, None];
        if let Some(id) = event {
            self.pause();
            self.set_open_steps(self.open_steps_showing(id));
        }
    }

    /// The command of the selected event, or else the latest one that the cursor has passed.
    pub(crate) fn current_command(&self) -> Option<Placement> {
        let (script, selected) = (
            self.shown_script()?,
            self.selection.selected[0].filter(|id| *id < self.run.trace().len()),
        );
        let now_us = selected.map_or(self.playback.view_us as u64, |id| {
            self.run.trace().record(id).at_us
        });
        let passed = script.placements.iter().filter_map(|placement| {
            Some((
                placement.at_us(&self.run).filter(|us| *us <= now_us)?,
                placement,
            ))
        });
        let rank = |(us, placement): &(u64, &Placement)| {
            (
                *us,
                *us == now_us && placement.event(&self.run) == selected,
                placement.has_action(),
            )
        };
        passed
            .max_by_key(rank)
            .map(|(_, placement)| placement.clone())
    }

    /// The reply to a command or its refusal, if the cursor has passed it.
    pub(crate) fn result_of(&self, command: &Placement) -> Option<String> {
        let (trace, first) = (self.run.trace(), command.record(&self.run)?);
        let is_reply = |id: &u32| {
            trace.record(*id).kind == RecordKind::Reply && trace.record(*id).cause == first
        };
        let result = match trace.record(first).kind {
            RecordKind::Refused => first,
            RecordKind::Request => (first..self.run.position()).find(is_reply)?,
            _ => return None,
        };
        Some(crate::descriptions::event_description(self, result))
    }
}
