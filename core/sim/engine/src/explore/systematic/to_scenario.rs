//! Turns an order into an ordinary scenario by giving each message the delay that it needs.

use super::{FailingRun, SystematicSearch, Transition};
use crate::Run;
use crate::explore::{change_on_link, is_liveness_rule};
use lightcone_scenario::Scenario;
use lightcone_spec::{Delay, LinkSettings};
use lightcone_trace::{Action, MessageChange};
use std::collections::BTreeMap;

/// Intervals between events to try. Longer ones are easier to read, but may let timers expire.
const INTERVALS_US: [u64; 4] = [10_000, 1_000, 100, 1];

impl SystematicSearch {
    /// Replays the current order. Returns `None` if `rule` is violated only while time is frozen.
    pub(super) fn reproduce_violation(&self, rule: &str, settled: bool) -> Option<FailingRun> {
        INTERVALS_US.into_iter().find_map(|interval_us| {
            let mut run = self.replay_with_interval(interval_us);
            let mut scenario = run.scenario().clone();
            scenario.until_us = run.now_us();
            if settled {
                run.settle();
            }
            let violation = self
                .limits
                .first_violation(&run)
                .filter(|v| v.rule == rule)?;
            let liveness = settled || is_liveness_rule(&self.base, rule);
            Some(FailingRun {
                number: self.stats.states,
                scenario,
                violation,
                liveness,
            })
        })
    }

    fn replay_with_interval(&self, interval_us: u64) -> Run {
        // Per message: its position in the order (from 1), and whether it is lost.
        // Ids differ between runs, so the key is its place on its link.
        let mut outcomes = BTreeMap::new();
        for (i, transition) in self.path.iter().enumerate() {
            if let Transition::Arrive { message, .. } | Transition::Lose { message, .. } =
                transition
            {
                let m = self.store.trace.message(*message);
                outcomes.insert(
                    (m.from, m.to, m.n),
                    (i + 1, matches!(transition, Transition::Lose { .. })),
                );
            }
        }
        let network = LinkSettings {
            delay: Delay::Constant(interval_us),
            loss_ppm: 0,
            duplicate_ppm: 0,
            fifo: self.base.network.fifo,
        };
        let mut run = Run::new(Scenario {
            acts: Vec::new(),
            network,
            ..self.base.clone()
        });
        run.seek_time(0, u32::MAX);
        let mut sent = 0;
        for position in 0..=self.path.len() {
            while sent < run.trace().message_count() {
                let m = *run.trace().message(sent);
                sent += 1;
                let never = (self.path.len() + 2, false);
                let (end, lost) = outcomes.get(&(m.from, m.to, m.n)).copied().unwrap_or(never);
                let events = end.saturating_sub(position).max(1) as u64;
                let change = if lost {
                    MessageChange::Drop
                } else {
                    MessageChange::DeliverIn(events * interval_us)
                };
                if lost || events > 1 {
                    run.apply_action(change_on_link(&m, change), run.now_us());
                }
            }
            if let Some(transition) = self.path.get(position) {
                self.replay_transition(&mut run, *transition, interval_us);
            }
            if self.limits.first_violation(&run).is_some() {
                break;
            }
        }
        run
    }

    fn replay_transition(&self, run: &mut Run, transition: Transition, interval_us: u64) {
        let next_us = run.now_us() + interval_us;
        match transition {
            Transition::Wait => {
                if let Some(us) = run.next_us() {
                    run.seek_time(us, u32::MAX);
                }
            }
            Transition::Arrive { .. } | Transition::Lose { .. } => {
                run.seek_time(next_us, u32::MAX);
            }
            Transition::Action(action) => {
                run.seek_time(next_us, u32::MAX);
                run.apply_action(self.base.acts[action].act.clone(), next_us);
            }
            Transition::Crash(node) => {
                run.seek_time(next_us, u32::MAX);
                run.apply_action(Action::Crash(node), next_us);
                if !self.base.lab.spec().is_crash_stop() {
                    run.apply_action(Action::Restart(node), next_us);
                }
            }
        }
        // `apply_action` writes only one record, so play the rest of this instant too.
        run.seek_time(run.now_us(), u32::MAX);
    }
}
