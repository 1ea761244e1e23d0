//! What happens after the user has acted: the run goes on until the consequences are over.

use super::Session;
use lightcone_engine::Run;
use lightcone_spec::{LinkChange, TIME_US_MAX};
use lightcone_trace::Action;
use lightcone_trace::frame::Status;

/// Records that are simulated at once to reach an action.
const LOOKAHEAD_RECORDS_MAX: u32 = 5_000;
/// The time that passes after an action in a run in which nothing else happens.
const AFTER_ACTION_US: u64 = 10_000;

impl Session {
    /// Plays on after the user's action. Returns a sentence about its first effect, if it changed a
    /// known future.
    pub(crate) fn play_consequences(&mut self) -> Option<String> {
        let effect = self.playback.awaited_effect.take();
        if !self.is_ended_by_script() {
            self.extend_past_consequences(self.playback.view_us as u64);
        }
        if !self.is_holding() {
            self.play_story();
        }
        effect.map(|effect| effect.description)
    }

    /// Extends the run until everything up to `from_us` has played out.
    fn extend_past_consequences(&mut self, from_us: u64) {
        let mut run = self.run.fork();
        if run.seek_time(from_us, LOOKAHEAD_RECORDS_MAX) {
            // An action without consequences needs some time after it, to show that there are none.
            // The next action then does not share its instant.
            let played_us = run.played_out_us(from_us);
            let pause_us = if played_us == from_us {
                AFTER_ACTION_US
            } else {
                0
            };
            let earliest_us = from_us + self.running_timeouts_us().min().unwrap_or(pause_us);
            self.extend_to(played_us.max(earliest_us));
        }
    }

    fn extend_to(&mut self, end_us: u64) {
        self.run
            .extend(end_us.next_multiple_of(1_000).min(TIME_US_MAX));
        self.tree
            .update_current(self.run.scenario(), self.run.trace().len());
    }

    /// The lengths of the timers that can expire.
    fn running_timeouts_us(&self) -> impl Iterator<Item = u64> {
        let running = self
            .frame
            .processes
            .iter()
            .filter(|process| process.status == Status::Up);
        running
            .flat_map(|process| &process.timers)
            .map(|timer| timer.due_us.saturating_sub(timer.armed_us))
    }

    /// Whether the run has ended although more would happen.
    pub fn can_keep_running(&self) -> bool {
        let has_ended =
            self.view_us() >= self.end_us() && self.run.position() == self.run.trace().len();
        has_ended && !self.is_playing() && self.run.has_pending_events()
    }

    /// Plays on until the run has played out, and for at least its longest timeout.
    pub(super) fn keep_running(&mut self) {
        let now_us = self.playback.view_us as u64;
        self.push_undo_step("keep running".into());
        let duration_us = self
            .running_timeouts_us()
            .max()
            .unwrap_or(self.lab().spec().diagram.span_us);
        self.extend_to(now_us + duration_us);
        self.viewport.follows_cursor = true;
        self.play_consequences();
    }

    /// Whether a change of the network would come too late to have an effect.
    pub(crate) fn has_nothing_left_to_send(&self) -> bool {
        let sends_later = |run: Run| {
            let trace = run.trace();
            (0..trace.message_count()).any(|id| {
                let message = trace.message(id);
                let is_drawn =
                    message.send >= self.run.trace().len() || !self.index.is_routine_message(id);
                message.send >= self.run.position() && is_drawn
            })
        };
        self.is_at_end() || !sends_later(self.completed_run())
    }

    /// Plays the run again as a branch in which a setting of the network holds from the start.
    pub(crate) fn replay_with_network(&mut self, change: LinkChange, name: &str) {
        self.push_undo_step(format!("replay with {name}"));
        let mut scenario = self.run.scenario().clone();
        scenario.acts = self.with_stable_references(0);
        let network = &mut scenario.network;
        network.delay = change.delay.unwrap_or(network.delay);
        network.loss_ppm = change.loss_ppm.unwrap_or(network.loss_ppm);
        network.duplicate_ppm = change.duplicate_ppm.unwrap_or(network.duplicate_ppm);
        network.fifo = change.fifo.unwrap_or(network.fifo);
        // A later change of the same setting would take the new value back.
        scenario.acts.retain_mut(|planned| {
            let Action::Network(later) = &mut planned.act else {
                return true;
            };
            later.delay = later.delay.filter(|_| change.delay.is_none());
            later.loss_ppm = later.loss_ppm.filter(|_| change.loss_ppm.is_none());
            later.duplicate_ppm = later
                .duplicate_ppm
                .filter(|_| change.duplicate_ppm.is_none());
            later.fifo = later.fifo.filter(|_| change.fifo.is_none());
            *later != LinkChange::default()
        });
        let last_action_us = scenario
            .acts
            .iter()
            .filter_map(|planned| self.action_time_us(planned.when))
            .max();
        self.seek_time(0.0);
        self.fork(name);
        (scenario, self.script.dropped) = Session::recompiled(self.labs(), scenario);
        self.run = Run::new(scenario);
        self.run_generation += 1;
        self.on_run_replaced(0.0, None);
        if !self.has_script() {
            self.extend_past_consequences(last_action_us.unwrap_or(0));
        }
        self.play_story();
    }
}
