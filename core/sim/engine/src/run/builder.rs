//! Builds a scenario action by action, where each may depend on the run so far.
//!
//! Unlike [`Run::apply_action`], this takes constant time for each action: it only moves forward,
//! and its run keeps neither earlier actions nor snapshots, which a lookahead on a lossy network
//! would have to copy.

use super::Run;
use super::play_out::{PlayOut, PlayedOut, longest_setting_us, longest_wait_us};
use crate::sim::NO_TIME_LIMIT;
use crate::sim::World;
use crate::sim::hold::HoldChange;
use crate::sim::settle::SettleState;
use lightcone_base::format::with_thousands;
use lightcone_protocol::InterruptionKind;
use lightcone_scenario::Scenario;
use lightcone_spec::{Delay, HoldPeriod};
use lightcone_trace::{Action, ActionTime, PlannedAction};

/// The most records in the run of a lab written in Rust. They take a few seconds to simulate.
const RECORDS_MAX: u32 = 5_000_000;
/// The most records in the run of a program, which likewise take a few seconds.
const PROGRAM_RECORDS_MAX: u32 = 500_000;
/// The most records that are simulated to find an event.
const SEARCH_RECORDS_MAX: u32 = 50_000;
/// The time in which most events follow their cause.
const FIRST_SEARCH_US: u64 = 16_000;
/// A snapshot interval that no run reaches.
const NO_SNAPSHOTS: u32 = 1 << 31;

/// A growing scenario. The times given to it must never decrease.
#[non_exhaustive]
pub struct ScenarioBuilder {
    scenario: Scenario,
    /// `None` until it is needed, and after a change to its past.
    run: Option<Run>,
    /// Set while the run stands at the end of a lookahead.
    kept_lookahead: Option<KeptLookahead>,
    has_checks: bool,
    /// The longest duration that a setting or an action so far has named.
    longest_wait_us: u64,
    /// Whether an action has changed a link, a message or a timer, which a lab cannot see.
    has_changed_timing: bool,
}

/// A lookahead that ends at routine is usually over before the next action, and then need not be
/// simulated again.
struct KeptLookahead {
    /// The state to go back to if an action comes before `until_us`.
    start: World,
    /// The time up to which the lookahead has simulated.
    until_us: u64,
}

impl ScenarioBuilder {
    /// Only with checks do records have their final ids, since violations are records too.
    pub fn new(scenario: Scenario, has_checks: bool) -> ScenarioBuilder {
        let scenario_changes_timing = scenario.acts.iter().any(changes_timing);
        ScenarioBuilder {
            longest_wait_us: longest_setting_us(&scenario),
            scenario,
            run: None,
            kept_lookahead: None,
            has_changed_timing: scenario_changes_timing,
            has_checks,
        }
    }

    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    pub fn finish(self, until_us: u64) -> Scenario {
        Scenario {
            until_us,
            ..self.scenario
        }
    }

    pub fn push(&mut self, planned: PlannedAction) {
        self.longest_wait_us = self.longest_wait_us.max(longest_wait_us(&planned.act));
        self.has_changed_timing |= changes_timing(&planned);
        match planned.when {
            ActionTime::At(at_us) => self.undo_lookahead_beyond(at_us),
            ActionTime::After(_) => self.undo_lookahead(),
        }

        // An action that is anchored to an existing record changes the run's past. Drop the run, so
        // that it is simulated again when it is needed.
        if let ActionTime::After(id) = planned.when
            && self.run.as_ref().is_some_and(|run| id < run.position())
        {
            self.run = None;
        }
        if let Some(run) = &mut self.run {
            run.plan.push(&planned);
        }
        self.scenario.acts.push(planned);
    }

    pub fn is_holding(&self) -> bool {
        self.scenario.setup.ends_holding()
    }

    /// Starts holding messages and timers at `at_us`, or ends it if `starts` is false.
    pub fn set_holding(&mut self, starts: bool, at_us: u64) {
        if starts == self.is_holding() {
            return;
        }
        self.undo_lookahead();
        let periods = self.scenario.setup.hold_periods_mut();
        match periods.last_mut() {
            Some(open) if !starts => open.until_us = Some(at_us),
            _ => periods.push(HoldPeriod::new(at_us, None)),
        }
        if let Some(run) = &mut self.run {
            run.plan.hold_changes.push(HoldChange { at_us, starts });
        }
    }

    /// The run at a time, without the scenario's actions. An error says why it cannot get there.
    pub fn run_at(&mut self, at_us: u64) -> Result<&Run, String> {
        self.advance_to(at_us).map(|run| &*run)
    }

    /// Simulates from `from_us` until `find` has a result or `until_us` is reached, and then goes back.
    pub fn search<T>(
        &mut self,
        from_us: u64,
        until_us: u64,
        find: impl Fn(&Run) -> Option<T>,
    ) -> Result<Option<T>, String> {
        let run = self.advance_to(from_us)?;
        let start = mark_return_point(run);
        let records_max = run.position() + SEARCH_RECORDS_MAX;
        // Each round doubles the time, so `find` reads the records only twice over.
        let mut span_us = FIRST_SEARCH_US;
        let found = loop {
            let at_us = until_us.min(from_us + span_us);
            let is_complete = run.seek_without_yielding(at_us, records_max);
            let found = find(run);
            if found.is_some() || !is_complete || at_us == until_us {
                break found;
            }
            span_us *= 2;
        };
        go_back(run, start);
        Ok(found)
    }

    /// See [`Run::played_out_us`]. After a `settle` action, that is when liveness is checked.
    pub fn played_out_us(&mut self, from_us: u64) -> Result<u64, String> {
        self.play_out(from_us, None).map(|end| end.at_us)
    }

    /// The longest delay, if the network lets a lab tell from its state that only routine remains.
    fn routine_delay_us(&self) -> Option<u64> {
        let network = self.scenario.network;
        let is_predictable = !self.has_changed_timing
            && self.scenario.setup.broken.is_empty()
            && self.scenario.setup.hold_periods().is_empty()
            && network.loss_ppm == 0
            && network.duplicate_ppm == 0;
        match network.delay {
            Delay::Constant(max_us) | Delay::Uniform { max_us, .. } if is_predictable => {
                Some(max_us)
            }
            _ => None,
        }
    }

    /// Like [`ScenarioBuilder::played_out_us`]. With `records_max`, it waits until all work is done
    /// or the run has that many records.
    pub fn play_out(
        &mut self,
        from_us: u64,
        records_max: Option<u32>,
    ) -> Result<PlayedOut, String> {
        let mut play_out = PlayOut {
            longest_wait_us: self.longest_wait_us,
            may_yield: false,
            records_max,
            routine_delay_us: self.routine_delay_us(),
        };
        let run = self.advance_to(from_us)?;
        run.head.clear_finished_plan(&mut run.plan);
        if !run.store.machine.reports_routine() || !run.head.is_undisturbed(&run.plan) {
            play_out.routine_delay_us = None;
        }
        let start = mark_return_point(run);
        let is_settling = start.settling.is_in_progress();
        let end = if is_settling {
            PlayedOut {
                at_us: settled_us(run).max(from_us),
                ..PlayedOut::default()
            }
        } else {
            play_out.end(run, from_us)
        };

        // Keep a lookahead that could end at routine, and undo any other.
        match run.last_time_seek {
            Some(seek) if play_out.routine_delay_us.is_some() && !is_settling => {
                let until_us = seek.at_us;
                self.kept_lookahead = Some(KeptLookahead { start, until_us });
            }
            _ => go_back(run, start),
        }
        Ok(end)
    }

    fn undo_lookahead(&mut self) {
        if let Some(lookahead) = self.kept_lookahead.take()
            && let Some(run) = &mut self.run
        {
            go_back(run, lookahead.start);
        }
    }

    fn undo_lookahead_beyond(&mut self, at_us: u64) {
        if let Some(lookahead) = &self.kept_lookahead
            && lookahead.until_us > at_us
        {
            self.undo_lookahead();
        }
    }

    fn advance_to(&mut self, at_us: u64) -> Result<&mut Run, String> {
        self.undo_lookahead_beyond(at_us);
        self.kept_lookahead = None;
        let run = self.run.get_or_insert_with(|| {
            let scenario = self.scenario.clone();
            let mut run = if self.has_checks {
                Run::new(scenario)
            } else {
                Run::without_checks(scenario)
            };
            run.snapshot_interval = NO_SNAPSHOTS;
            run.scenario.acts.clear();
            run
        });
        let limit = if run.is_program() {
            PROGRAM_RECORDS_MAX
        } else {
            RECORDS_MAX
        };
        if run.seek_without_yielding(at_us, limit) {
            return Ok(run);
        }
        Err(match run.interruption() {
            Some(stop) if stop.kind != InterruptionKind::Yielded => {
                format!("the program does not get this far: {}", stop.message)
            }
            _ => format!(
                "the run has over {} events by now, the limit for a script",
                with_thousands(limit.into())
            ),
        })
    }
}

/// The state for [`go_back`], which is cheaper than a fork: that copies the last block of every log.
fn mark_return_point(run: &mut Run) -> World {
    if run.store.machine.interrupt().is_some() {
        // An interrupted event is undone by a replay from the last snapshot, so take one here.
        run.snapshots = vec![run.head.clone()];
    }
    run.head.clone()
}

/// Returns the run to an earlier state, and forgets the records since then.
fn go_back(run: &mut Run, start: World) {
    start.truncate_store(&mut run.store);
    run.head = start;
    run.cursor_world = None;
    run.interruption = None;
}

/// Simulates until liveness is checked. Returns 0 if the run does not get there.
fn settled_us(run: &mut Run) -> u64 {
    while run.head.settling.is_in_progress() && run.advance_head(NO_TIME_LIMIT) {}
    match run.head.settling {
        SettleState::Done { checked_us, .. } => checked_us,
        _ => 0,
    }
}

fn changes_timing(planned: &PlannedAction) -> bool {
    matches!(
        planned.act,
        Action::Network(_) | Action::Link { .. } | Action::Message { .. } | Action::Timer { .. }
    )
}
