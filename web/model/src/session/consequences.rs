//! What happens after the user has acted: the run goes on until the consequences are over.

use super::Session;
use lightcone_core::diagram::DiagramIndex;
use lightcone_core::engine::Run;
use lightcone_core::spec::{LinkChange, Value};
use lightcone_core::trace::{Action, RecordId, RecordKind};
use std::collections::BTreeSet;

/// Records that are simulated in advance to find the end of the consequences.
const LOOKAHEAD_RECORDS_MAX: u32 = 5_000;
/// A run that never calms down, such as a minority that keeps holding elections, ends after this many timeouts.
const TIMEOUTS_MAX: u64 = 3;
/// How many messages in a row are followed beyond that.
const ROUNDS_MAX: usize = 40;

/// The longest timer that is running, or the upper end of the range from which such timers are drawn.
fn longest_timeout_us(run: &Run) -> u64 {
    let (spec, frame) = (run.scenario().lab.spec(), run.frame());
    let timers = frame.processes.iter().flat_map(|process| &process.timers);
    let ranges =
        spec.setup.iter().filter_map(|param| match run.scenario().setup.fields.value(spec.setup, param.name) {
            Value::Range(_, high_us) => Some(high_us),
            _ => None,
        });
    timers.map(|timer| timer.due_us.saturating_sub(timer.armed_us)).chain(ranges).max().unwrap_or(0)
}

/// When the last event from `first` on happens that is not routine. With timers, repeating an event is routine too: an
/// isolated server tries for ever.
fn last_news_us(run: &Run, index: &DiagramIndex, first: RecordId, has_timers: bool) -> Option<u64> {
    let mut seen = BTreeSet::new();
    let is_news = |id: &RecordId| {
        let record = run.trace().record(*id);
        let is_retry = matches!(record.kind, RecordKind::Link | RecordKind::Drop | RecordKind::Timeout);
        let is_routine = is_retry || index.is_routine(*id) || index.is_bookkeeping(run.trace(), *id);
        !is_routine && (!has_timers || seen.insert((record.node, record.kind.name(), run.label(*id))))
    };
    (first..run.position()).filter(is_news).max().map(|id| run.trace().record(id).at_us)
}

impl Session {
    /// Plays on after the user's action. Returns a sentence about its first effect, if it changed a known future.
    pub(crate) fn play_consequences(&mut self) -> Option<String> {
        let effect = self.playback.awaited_effect.take();
        self.extend_past_consequences(self.playback.view_us as u64);
        self.play_story();
        effect.map(|effect| effect.description)
    }

    /// Extends the run to at least one timeout after `from_us`, and until only routine traffic is left.
    fn extend_past_consequences(&mut self, from_us: u64) {
        let (mut run, mut index) = (self.run.fork(), self.index.clone());
        if !run.seek_time(from_us, LOOKAHEAD_RECORDS_MAX) {
            return;
        }
        let (first, timeout_us) = (run.position(), longest_timeout_us(&run));
        let (mut end_us, mut horizon_us) = (from_us + timeout_us, from_us + timeout_us);
        for _ in 0..ROUNDS_MAX {
            let budget = (first + LOOKAHEAD_RECORDS_MAX).saturating_sub(run.position());
            let is_complete = run.seek_time(horizon_us, budget) && run.interruption().is_none();
            index.update(&run);
            let last_us = last_news_us(&run, &index, first, timeout_us > 0);
            let arrival_us = super::last_significant_arrival_us(&run.frame(), &index).unwrap_or(0);
            end_us = end_us.max(last_us.unwrap_or(0));
            let quiet_us = last_us.unwrap_or(from_us) + timeout_us.max(longest_timeout_us(&run));
            let limit_us = from_us + TIMEOUTS_MAX * timeout_us.max(longest_timeout_us(&run));
            let next_us =
                if timeout_us == 0 { quiet_us.max(arrival_us) } else { quiet_us.max(arrival_us).min(limit_us) };
            if !is_complete || next_us <= horizon_us {
                break;
            }
            horizon_us = next_us;
        }
        self.run.extend(end_us.div_ceil(1_000) * 1_000);
        self.tree.update_current(self.run.scenario(), self.run.trace().len());
    }

    /// Whether a change of the network would come too late to have an effect.
    pub(crate) fn has_nothing_left_to_send(&self) -> bool {
        let sends_later = |run: Run| {
            let trace = run.trace();
            (0..trace.message_count()).any(|id| {
                let message = trace.message(id);
                let is_drawn = message.send >= self.run.trace().len() || !self.index.is_routine_message(id);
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
            let Action::Network(later) = &mut planned.act else { return true };
            later.delay = later.delay.filter(|_| change.delay.is_none());
            later.loss_ppm = later.loss_ppm.filter(|_| change.loss_ppm.is_none());
            later.duplicate_ppm = later.duplicate_ppm.filter(|_| change.duplicate_ppm.is_none());
            later.fifo = later.fifo.filter(|_| change.fifo.is_none());
            *later != LinkChange::default()
        });
        let last_action_us = scenario.acts.iter().filter_map(|planned| self.action_time_us(planned.when)).max();
        self.seek_time(0.0);
        self.fork(name);
        self.run = Run::new(scenario);
        self.run_generation += 1;
        self.on_run_replaced(0.0, None);
        self.extend_past_consequences(last_action_us.unwrap_or(0));
        self.play_story();
    }
}
