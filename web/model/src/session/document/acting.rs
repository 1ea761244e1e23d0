//! Performs actions, and continues playback until their consequences have played out.
//!
//! The user's actions are edits of the script. Only a live run, a guide and `window.lightcone` apply
//! theirs to the simulator, at exact times.

use super::effects::FirstEffect;
use super::planned_actions::{action_time_us, network_change_name, with_stable_references_where};
use super::script_editing::{self, acts_in_script};
use crate::session::lookahead::blocking_interruption;
use crate::session::player::live_speed::running_timeouts_us;
use crate::session::{ActionRow, Document, Session, action_label};
use lightcone_base::json::InputError;
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_protocol::InterruptionKind;
use lightcone_scenario::Scenario;
use lightcone_script::ScriptError;
use lightcone_spec::LinkChange;
use lightcone_split::split_point;
use lightcone_trace::{
    Action, ActionTime, MessageChange, MessageId, MessageSelector, PlannedAction,
};

/// Records that are simulated at once to reach an action.
pub(in crate::session) const CATCH_UP_RECORDS_MAX: u32 = 5_000;
/// The time that passes after an action in a run in which nothing else happens.
const AFTER_ACTION_US: u64 = 10_000;

impl Document {
    fn has_timers(&self) -> bool {
        let processes = &self.frame.processes;
        processes.iter().any(|process| !process.timers.is_empty())
    }

    /// The branch's actions, sorted by time.
    pub fn action_rows(&self) -> Vec<ActionRow> {
        let actions = &self.run.scenario().acts;
        let user_added = self.tree.user_added_flags(actions);
        let row = |(index, planned): (usize, &PlannedAction)| ActionRow {
            at_us: action_time_us(&self.run, planned.when),
            label: action_label(&self.run, &planned.act),
            is_user_added: user_added[index],
        };
        let mut rows: Vec<ActionRow> = actions.iter().enumerate().map(row).collect();
        rows.sort_by_key(|r| r.at_us.unwrap_or(u64::MAX));
        rows
    }

    /// Removes the user's timed actions between the cursor and `until_us`.
    fn remove_user_actions_until(&mut self, until_us: u64) {
        let actions = &self.run.scenario().acts;
        let user_added = self.tree.user_added_flags(actions);
        let mut later = self.run.planned_action_indices();
        later.retain(|&index| {
            user_added[index] && matches!(actions[index].when, ActionTime::At(us) if us <= until_us)
        });
        self.run.remove_planned_actions(&later);
    }

    /// The user's last change of the network, with its name, if messages were sent before it.
    pub fn late_network_change(&self) -> Option<(LinkChange, String)> {
        let actions = &self.run.scenario().acts;
        let original = &self.tree.original_scenario.acts;
        let (when, change) = actions.iter().rev().find_map(|planned| match planned.act {
            Action::Network(change) if !original.contains(planned) => Some((planned.when, change)),
            _ => None,
        })?;
        let trace = self.run.trace();
        let first_us = (trace.message_count() > 0).then(|| trace.message(0).sent_us)?;
        let is_late = first_us <= action_time_us(&self.run, when)?;
        is_late.then(|| (change, network_change_name(change)))
    }

    pub(in crate::session) fn add_automatic_steps_from(&mut self, from_us: u64) {
        let mut scenario = self.run.scenario().clone();
        let earlier_us = scenario.automatic_steps_from_us().unwrap_or(from_us);
        scenario.set_automatic_steps_from_us(Some(from_us.min(earlier_us)));
        self.run.set_steps(scenario.steps);
    }

    /// Passes actions to the simulator, at the time of the cursor.
    fn simulate_actions(&mut self, actions: &[Action], now_us: u64) {
        for (i, action) in actions.iter().enumerate() {
            if i > 0 && matches!(action, Action::Message { .. }) {
                // The action before this one may still have to send the message.
                self.run.seek_time(now_us, u32::MAX);
            }
            self.run.apply_action(action.clone(), now_us);
        }

        // Finish the step, so that the action's effect is visible. Go no further, because the user
        // has not seen later events yet.
        if self.run.frame().mid_step {
            self.run.seek_time(now_us, u32::MAX);
        }
    }

    /// Replaces the ids in later actions by times and link positions.
    fn stabilise_later_actions(&mut self) {
        let position = self.run.position();
        let acts = with_stable_references_where(
            &self.run,
            |when| matches!(when, ActionTime::After(id) if id >= position),
        );
        if acts != self.run.scenario().acts {
            self.replace_run(Run::new(Scenario {
                acts,
                ..self.run.scenario().clone()
            }));
            self.index = DiagramIndex::default();
            self.run.seek(position);
        }
    }

    /// Discards a live run's future, including the user's later actions. They were reactions to
    /// the discarded events, so they stay only in the old branch.
    fn discard_live_future(&mut self, now_us: u64) {
        let user_added = self.tree.user_added_flags(&self.run.scenario().acts);
        let mut later = self.run.planned_action_indices();
        later.retain(|&index| user_added[index]);
        self.run.remove_planned_actions(&later);

        let position = self.run.position();
        let original_end_us = self.tree.original_scenario.until_us;
        self.replace_run(Run::new(Scenario {
            until_us: now_us.max(original_end_us),
            ..self.run.scenario().clone()
        }));
        self.index = DiagramIndex::default();
        self.run.seek(position);
    }
}

impl Session {
    /// Clears all faults and plays until the system is idle.
    pub fn settle(&mut self) {
        let label = action_label(self.run(), &Action::Settle);
        if acts_in_script(self) {
            script_editing::act(self, &[Action::Settle], None, &label);
            return self.viewer().play_story();
        }

        let from_us = self.player.playback.view_us();
        self.document.run.seek_time(from_us as u64, u32::MAX);
        self.before_settling(&label);
        self.document.run.settle_from(from_us as u64);
        self.after_action();

        // Return to where the user was, and play the settling from there.
        self.viewer().seek_time(from_us);
        self.view.selection.select(None);
        self.player
            .playback
            .forget_stops_from(self.run().position());
        self.view.viewport.follow_cursor();
        self.player.playback.set_playing(true);
    }

    /// Acts at the cursor. A finished run resumes to show the effect.
    pub(crate) fn apply_action(&mut self, action: Action) {
        let label = action_label(self.run(), &action);
        self.apply_actions(vec![action], &label);
    }

    /// Performs several actions at the same instant, as one undo step.
    pub(crate) fn apply_actions(&mut self, actions: Vec<Action>, label: &str) {
        self.viewer().cancel_long_seek();
        if acts_in_script(self) {
            return script_editing::act(self, &actions, None, label);
        }

        let stands_still = self.stands_still();
        let resumes = self.is_at_end() && !stands_still;
        let should_compare = self.document.is_in_the_past() && !self.document.is_guide_acting;
        let first_record = self.run().position();
        self.before_action(label);
        prepare_later_actions(self, &actions);

        // Keep a copy of the run, to find out what the actions change. Fork only after the later
        // actions are prepared, or these actions would seem to have prevented the dropped ones.
        let run_without_actions = should_compare.then(|| self.run().fork());
        let now_us = self.player.playback.now_us();
        self.document.simulate_actions(&actions, now_us);
        self.after_action();

        // Show the result.
        self.viewer().on_cursor_moved();
        self.view.selection.select(None);
        self.player
            .playback
            .forget_stops_from(self.run().position());
        self.view.viewport.follow_cursor();
        if resumes {
            self.player.playback.set_playing(true);
            // Extend the run, because the effect may wait for a timer: a disk, a bus, an election.
            if self.document.is_api_acting && self.document.has_timers() {
                extend_run(self);
            }
        }
        self.viewer().switch_axis_if_marks_overlap();
        if stands_still {
            return;
        }

        let effect = run_without_actions.and_then(|without| {
            FirstEffect::find(self.run(), without, &actions, first_record, now_us)
        });
        self.player.playback.await_effect(effect);
    }

    /// Goes back to a message's send event and changes its delivery.
    pub(crate) fn change_sent_message(&mut self, message: MessageId, change: MessageChange) {
        let send = self.run().trace().message(message).send;
        self.viewer().seek_event(send);
        self.apply_action(Action::Message {
            which: MessageSelector::Id(message),
            surgery: change,
        });
    }

    /// Applies an action from `window.lightcone`, which extends a finished run by a fixed time.
    pub fn apply_action_json(&mut self, text: &str) -> Result<(), InputError> {
        let action = self.run().scenario().read_action(text)?;
        self.document.is_api_acting = true;
        self.apply_action(action);
        self.document.is_api_acting = false;
        Ok(())
    }

    /// Attributes the changes in `change` to a guide.
    pub(crate) fn as_guide<T>(&mut self, change: impl FnOnce(&mut Session) -> T) -> T {
        self.document.is_guide_acting = true;
        let result = change(self);
        self.document.is_guide_acting = false;
        result
    }

    /// Continues playback after the user's action, unless time stands still. Returns a sentence
    /// about the action's first effect, if it changed a known future.
    pub(crate) fn play_consequences(&mut self) -> Option<String> {
        let effect = self.player.playback.take_awaited_effect();
        let stands_still = self.stands_still();
        // A live run gets its time when it goes on.
        let is_live =
            self.player.playback.is_live() || (self.player.has_been_live() && stands_still);
        if !is_live && !self.is_ended_by_script() {
            self.document
                .extend_past_consequences(self.player.playback.now_us());
        }
        if !self.is_holding() && !stands_still {
            self.viewer().play_story();
        }
        effect.map(|effect| effect.description)
    }

    /// Whether the run is an example that has played to its end, and that the user has neither
    /// changed nor is presenting.
    pub(crate) fn is_finished_example(&self) -> bool {
        self.view.story.is_builtin() && !self.playback_rules().is_directed_live && self.is_at_end()
    }

    /// Plays the run again as a branch in which a setting of the network holds from the start.
    #[split_point("script", Session)]
    pub(crate) fn replay_with_network(
        &mut self,
        change: LinkChange,
        name: &str,
    ) -> Result<(), ScriptError> {
        let (editor, _) = script_editing::editor(self)?;
        let edited = editor.set_network(change)?;
        self.document.store_run_in_branch();
        let history = &self.document.undo_history;
        let original = history.before_network_changes(&self.document.tree).clone();
        self.push_undo_step(format!("replay with {name}"));

        // The change was meant for the variant, so the original does not keep it.
        self.document.tree = original;
        self.load_current_branch(0.0, None);
        self.document.fork(name, 0);
        script_editing::load_script(self, edited.compiled, 0);
        self.document.script.set_dropped(edited.dropped);
        self.viewer().play_story();
        Ok(())
    }

    /// Switches to automatic steps from the cursor on, so that a new action gets a step even in a
    /// scenario whose steps an author has written.
    pub(super) fn continue_own_steps(&mut self) {
        if !self.run().scenario().own_steps().is_empty() {
            self.document
                .add_automatic_steps_from(self.player.playback.now_us());
        }
    }

    /// Goes to the first violation. With `settle`, includes those that appear only after settling.
    pub(crate) fn go_to_violation(&mut self, settle: bool) {
        self.document
            .run
            .seek_time(self.run().scenario().until_us, u32::MAX);
        if settle {
            self.document.run.settle();
        }
        self.viewer().on_cursor_moved();
        self.viewer().stop_at_violation();
        self.viewer().fit();
    }

    /// Continues an interrupted run up to the time that is shown.
    pub(crate) fn resume_interrupted(&mut self) {
        let position = self.run().position();
        let was_blocked = blocking_interruption(self.run()).is_some();
        if self
            .run()
            .interruption()
            .is_some_and(|interruption| interruption.kind != InterruptionKind::Yielded)
        {
            // The event may lie after that time, if the page was looking ahead.
            self.document.run.seek(self.run().trace().len() + 1);
            self.document.run.seek(position);
            self.viewer().on_cursor_moved();
        }
        if self.document.is_open_ended {
            self.document.run.extend_until_settled();
        }
        if was_blocked {
            let target_us = self.player.playback.long_seek_target_us();
            let at_us = target_us.unwrap_or(self.player.playback.view_us());
            self.viewer().start_long_seek(at_us);
        }
    }
}

/// Extends the run by the lab's typical time span.
fn extend_run(s: &mut Session) {
    s.document
        .run
        .extend(s.player.playback.now_us() + s.lab().spec().diagram.span_us);
}

/// Prepares the actions after the cursor for the insertion of `actions`, which renumbers later
/// records and messages.
///
/// The user's later actions stay only in the old branch. A guide and `window.lightcone` keep them if
/// they only change messages.
fn prepare_later_actions(s: &mut Session, actions: &[Action]) {
    let trace = s.run().trace();
    if s.run().position() >= trace.len() {
        return;
    }
    let simulated_us = trace.record(trace.len() - 1).at_us;

    let now_us = s.player.playback.now_us();
    let only_changes_messages = actions
        .iter()
        .all(|action| matches!(action, Action::Message { .. }));
    if s.document.is_user_acting() {
        s.document.discard_live_future(now_us);
    } else if only_changes_messages {
        s.document.stabilise_later_actions();
    } else {
        s.document.remove_user_actions_until(simulated_us);
    }
}

impl Document {
    /// Extends the run until everything up to `from_us` has played out.
    pub(crate) fn extend_past_consequences(&mut self, from_us: u64) {
        if let Some(end_us) = self.end_of_consequences_us(from_us) {
            self.extend_to(end_us);
        }
    }

    /// `None` if the run is too far from `from_us` to tell.
    pub(crate) fn end_of_consequences_us(&self, from_us: u64) -> Option<u64> {
        let mut run = self.run().fork();
        let has_caught_up = run.seek_time(from_us, CATCH_UP_RECORDS_MAX);
        if !has_caught_up {
            return None;
        }

        // An action without consequences needs some time after it, to show that there are none.
        // The next action then does not share its instant.
        let end = run.played_out(from_us);
        let played_us = end.idle_from_us.unwrap_or(end.at_us);
        let pause_us = if played_us == from_us {
            AFTER_ACTION_US
        } else {
            0
        };
        let earliest_us = from_us + running_timeouts_us(&self.frame).min().unwrap_or(pause_us);
        Some(played_us.max(earliest_us))
    }
}
