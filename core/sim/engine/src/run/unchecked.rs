//! The rules that a run has neither violated nor checked.

use super::Run;
use crate::sim::settle::SettleState;
use lightcone_protocol::{InterruptionKind, UncheckedRule};
use lightcone_spec::RuleKind;

/// Why a liveness rule is among [`Run::unchecked_rules`] while the run is still going.
pub const NOT_SETTLED: &str = "the run has not settled";

/// Why a rule has no verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum UncheckedReason {
    /// It is a liveness rule, and the run is still going.
    NotSettled,
    /// The simulation was stopped.
    Interrupted,
    /// The lab skipped it, for this reason.
    Skipped(String),
}

impl UncheckedReason {
    /// A clause that follows "not checked: ".
    pub fn clause(&self) -> &str {
        match self {
            UncheckedReason::NotSettled => NOT_SETTLED,
            UncheckedReason::Interrupted => "the run did not finish",
            UncheckedReason::Skipped(reason) => reason,
        }
    }
}

/// The names of [`Run::unchecked_rules`], each with a reason that callers can match on.
pub fn unchecked_reasons(run: &Run) -> Vec<(&'static str, UncheckedReason)> {
    let world = run.cursor();
    let machine = &run.store.machine;
    let skipped = machine.unchecked(&*world.protocol_state);
    let is_stopped = run
        .interruption()
        .is_some_and(|stop| stop.kind != InterruptionKind::Yielded);
    let has_settled = matches!(world.settling, SettleState::Done { .. });

    let mut unchecked = Vec::new();
    for rule in machine.spec().rules {
        let mut violations = world.violations.iter();
        if violations.any(|violated| violated.rule == rule.name) {
            continue;
        }
        let reason = if is_stopped {
            UncheckedReason::Interrupted
        } else if let Some(skipped) = skipped.iter().find(|skipped| skipped.rule == rule.name) {
            UncheckedReason::Skipped(skipped.reason.clone())
        } else if rule.sort == RuleKind::Liveness && !has_settled {
            UncheckedReason::NotSettled
        } else {
            continue;
        };
        unchecked.push((rule.name, reason));
    }
    unchecked
}

impl Run {
    /// The rules that were not violated before the cursor, but were not checked either. All others
    /// hold.
    pub fn unchecked_rules(&self) -> Vec<UncheckedRule> {
        unchecked_reasons(self)
            .into_iter()
            .map(|(rule, reason)| UncheckedRule {
                rule,
                reason: reason.clause().into(),
            })
            .collect()
    }
}
