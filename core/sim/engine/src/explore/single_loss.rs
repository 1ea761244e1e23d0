//! Systematically tries the loss of each single message, with no other fault.
//!
//! Random faults can mask a single loss, because a later restart or request recovers the missing
//! information. So some runs repeat one scenario and lose a different message each time. Rare
//! messages go first: a protocol is more likely to depend on one of them than on one heartbeat.

use super::Limits;
use crate::{Run, run};
use lightcone_scenario::Scenario;
use lightcone_trace::{Action, ActionTime, MessageChange, MessageSelector, PlannedAction};
use std::collections::BTreeMap;

/// Runs a scenario without its `attempt`-th message (from 0, rarest first). After the last message,
/// it starts over with the next seed. Returns `None` if there are no messages or loss is not
/// allowed.
pub(super) fn run_with_single_loss(
    mut scenario: Scenario,
    attempt: u64,
    limits: &Limits,
) -> Option<Run> {
    let drop_action = |message| Action::Message {
        which: MessageSelector::Id(message),
        surgery: MessageChange::Drop,
    };
    if !limits.allows(&drop_action(0)) || limits.remaining_fault_budget(&scenario) == 0 {
        return None;
    }
    let mut lossless_run = run(scenario.clone());
    let mut messages = messages_rarest_first(&lossless_run);
    let round = attempt.checked_div(messages.len() as u64)?;
    if round > 0 {
        scenario.seed = scenario.seed.wrapping_add(round);
        lossless_run = run(scenario.clone());
        messages = messages_rarest_first(&lossless_run);
    }
    let index = attempt.checked_rem(messages.len() as u64)?;
    if limits.first_violation(&lossless_run).is_some() {
        return Some(lossless_run);
    }
    let message = messages[index as usize];
    let when = ActionTime::After(lossless_run.trace().message(message).send);
    scenario.acts.push(PlannedAction {
        when,
        act: drop_action(message),
    });
    Some(run(scenario))
}

/// The messages between different processes, those with the rarest labels first.
fn messages_rarest_first(run: &Run) -> Vec<u32> {
    let trace = run.trace();
    let sent =
        (0..trace.message_count()).filter(|&id| trace.message(id).from != trace.message(id).to);
    let mut by_label: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for id in sent {
        by_label.entry(run.message_label(id)).or_default().push(id);
    }
    let mut by_label: Vec<Vec<u32>> = by_label.into_values().collect();
    by_label.sort_by_key(|messages| (messages.len(), messages[0]));
    by_label.concat()
}
