//! Systematically tries a crash at each single point of a program's run, with no other fault.
//!
//! A protocol such as two-phase commit has decided after a dozen handlers, and random faults seldom
//! hit the one that matters. So some runs repeat one scenario, and crash a little later each time.

use super::Limits;
use crate::{Run, run};
use lightcone_scenario::Scenario;
use lightcone_trace::{Action, ActionTime, NodeId, PlannedAction, RecordKind};

/// How long the process stays down after the scenario's end, so that the others time out.
const DOWN_US: u64 = 1_000_000;

/// Runs a scenario with the `attempt`-th of its crashes (from 0, earliest first). Returns `None` if
/// there are no more, or crashes are not allowed.
pub(super) fn run_with_single_crash(
    mut scenario: Scenario,
    attempt: usize,
    limits: &Limits,
) -> Option<Run> {
    if !limits.allows(&Action::Crash(0)) || limits.remaining_fault_budget(&scenario) == 0 {
        return None;
    }
    let (when, node) = nth_crash(scenario.clone(), attempt)?;
    let act = Action::Crash(node);
    scenario.acts.push(PlannedAction { when, act });
    scenario.until_us += DOWN_US;
    Some(run(scenario))
}

/// A process may crash just before an input, and often between that and its first output. What a
/// program prints adds no such point.
fn nth_crash(scenario: Scenario, n: usize) -> Option<(ActionTime, NodeId)> {
    use RecordKind::{Receive, Request, Timeout};
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario);
    let mut crashes = Vec::new();
    while crashes.len() <= n && !run.seek_time(until_us, 1) && run.interruption().is_none() {
        let id = run.trace().len() - 1;
        let record = run.trace().record(id);
        if !matches!(record.kind, Receive | Request | Timeout) {
            continue;
        }
        let before = (ActionTime::At(record.at_us.saturating_sub(1)), record.node);
        if !crashes.contains(&before) {
            crashes.push(before);
        }
        if run.is_at_crash_point(record.node) {
            crashes.push((ActionTime::After(id), record.node));
        }
    }
    crashes.get(n).copied()
}
