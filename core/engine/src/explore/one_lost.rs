//! One message is lost, and nothing else goes wrong: the smallest fault there is, tried message by message.
//!
//! Random faults do many things at once, and hide what a single loss does: whoever crashes next or is asked again finds out
//! what it was not told. So some runs are the same run again and again, each without another of its messages. What is said seldom goes
//! first: somebody may count on that one message, as on no heartbeat.

use super::Limits;
use crate::{Run, run};
use lightcone_scenario::Scenario;
use lightcone_trace::{Act, PlannedAct, Surgery, When, Which};
use std::collections::BTreeMap;

/// The run of a scenario without its `turn`-th message, counted from 0 in the order in which they are tried. When each had its turn, the
/// same begins with the next seed. `None` where there are no messages, or none may be lost.
pub(super) fn play(mut scenario: Scenario, turn: u64, limits: &Limits) -> Option<Run> {
    let lose = |message| Act::Message { which: Which::Id(message), surgery: Surgery::Drop };
    if !limits.allows(&lose(0)) || limits.left(&scenario) == 0 {
        return None;
    }
    let mut whole = run(scenario.clone());
    let mut messages = seldom_first(&whole);
    let round = turn.checked_div(messages.len() as u64)?;
    if round > 0 {
        scenario.seed = scenario.seed.wrapping_add(round);
        whole = run(scenario.clone());
        messages = seldom_first(&whole);
    }
    let place = turn.checked_rem(messages.len() as u64)?;
    if limits.first(&whole).is_some() {
        return Some(whole);
    }
    let message = messages[place as usize];
    let when = When::After(whole.trace().message(message).send);
    scenario.acts.push(PlannedAct { when, act: lose(message) });
    Some(run(scenario))
}

/// The messages between processes of a run: first those whose words are used by the fewest others.
fn seldom_first(run: &Run) -> Vec<u32> {
    let trace = run.trace();
    let sent = (0..trace.message_count()).filter(|&id| trace.message(id).from != trace.message(id).to);
    let mut alike: BTreeMap<String, Vec<u32>> = BTreeMap::new();
    for id in sent {
        alike.entry(run.message_label(id)).or_default().push(id);
    }
    let mut alike: Vec<Vec<u32>> = alike.into_values().collect();
    alike.sort_by_key(|messages| (messages.len(), messages[0]));
    alike.concat()
}
