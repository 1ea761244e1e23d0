//! Variations of a scenario: the same requests, with other timing and more faults.

use super::{Fault, Limits, adversary, late_messages, without_chosen_order};
use crate::Run;
use lightcone_base::random::{Rng, mix_in};
use lightcone_scenario::Scenario;
use lightcone_spec::{Delay, LinkChange, LinkSettings};
use lightcone_trace::{Action, ActionTime, NodeId, PlannedAction};
use std::collections::BTreeMap;

/// Delays and postponements are multiples of the usual delay, or of this one on a faster network.
const USUAL_DELAY_US_MIN: u64 = 5_000;
/// One variation in this many looks for late messages, and uses them if their effect is suspicious.
const LATE_MESSAGE_PERIOD: u64 = 2;
/// One in this many uses them anyway, since rules may see more than deliveries and replies.
const FORCED_LATE_MESSAGE_PERIOD: u64 = 4;

/// Plays variation `number` to its end, without settling it. Its faults end where the scenario
/// settles or ends.
pub fn run_variation(base: &Scenario, number: u64, limits: &Limits) -> Run {
    let mut rng = Rng::new(mix_in(base.seed, number));
    let mut scenario = Scenario {
        seed: base.seed.wrapping_add(number),
        ..without_chosen_order(base)
    };
    scenario.network.fifo |= !limits.allows_fault(Fault::Overtaking);
    let usual_us = scenario.network.delay.p95_us().max(USUAL_DELAY_US_MIN);
    if limits.allows_fault(Fault::Delay) && rng.percent(50) {
        postpone_requests(&mut scenario, 2 * usual_us, &mut rng);
    }

    let end_us = scenario
        .acts
        .iter()
        .filter(|planned| planned.act == Action::Settle)
        .filter_map(time_us)
        .fold(scenario.until_us, u64::min);
    if number.is_multiple_of(LATE_MESSAGE_PERIOD)
        && let Some(late) = late_messages::choose(&scenario, end_us, limits, rng.clone())
        && (late.is_suspicious() || number.is_multiple_of(FORCED_LATE_MESSAGE_PERIOD))
    {
        return crate::run(late.scenario);
    }

    // Undo each network fault at the end. Settling keeps delays as they are, and a protocol with
    // timeouts may never settle on a slow network.
    let mut added = Vec::new();
    for (fault, repair) in network_faults(&scenario, usual_us, limits, &mut rng) {
        added.push(PlannedAction {
            when: ActionTime::At(0),
            act: fault,
        });
        added.push(PlannedAction {
            when: ActionTime::At(end_us),
            act: repair,
        });
    }
    scenario.acts.splice(..0, added);

    let mut run = adversary::attack(scenario, end_us, rng, limits);
    if limits.first_violation(&run).is_none() {
        run.seek_time(run.scenario().until_us, u32::MAX);
    }
    run
}

fn time_us(planned: &PlannedAction) -> Option<u64> {
    if let ActionTime::At(us) = planned.when {
        Some(us)
    } else {
        None
    }
}

/// Makes requests later. Actions at different times keep their order and at least their distance,
/// as do those of one process.
fn postpone_requests(scenario: &mut Scenario, max_us: u64, rng: &mut Rng) {
    scenario
        .acts
        .sort_by_key(|planned| time_us(planned).unwrap_or(u64::MAX));
    let mut shift_us = 0;
    for simultaneous in scenario.acts.chunk_by_mut(|a, b| a.when == b.when) {
        let mut offsets_us: BTreeMap<NodeId, u64> = BTreeMap::new();
        // A fault between two requests has to stay between them.
        let has_only_requests = simultaneous
            .iter()
            .all(|planned| matches!(planned.act, Action::Request(_)));
        for planned in simultaneous {
            let ActionTime::At(us) = &mut planned.when else {
                continue;
            };
            *us += shift_us;
            if has_only_requests && let Action::Request(request) = &planned.act {
                *us += *offsets_us
                    .entry(request.node)
                    .or_insert_with(|| rng.range(0, max_us));
            }
        }
        shift_us += offsets_us.into_values().max().unwrap_or(0);
    }
    scenario.until_us += shift_us;
}

/// Random changes to the network and to one link, each with the action that undoes it.
fn network_faults(
    scenario: &Scenario,
    usual_us: u64,
    limits: &Limits,
    rng: &mut Rng,
) -> Vec<(Action, Action)> {
    let LinkSettings {
        delay,
        loss_ppm,
        duplicate_ppm,
        ..
    } = scenario.network;

    // Make the whole network worse. Loss and duplication are drawn in percent and stored in ppm.
    let mut fault = LinkChange::default();
    let mut repair = LinkChange::default();
    if limits.allows_fault(Fault::Delay) && rng.percent(60) {
        fault.delay = Some(Delay::Uniform {
            min_us: 1_000,
            max_us: usual_us * rng.range(2, 8),
        });
        repair.delay = Some(delay);
    }
    if limits.allows_fault(Fault::Loss) && rng.percent(40) {
        fault.loss_ppm = Some(loss_ppm.max(rng.range(5, 30) as u32 * 10_000));
        repair.loss_ppm = Some(loss_ppm);
    }
    if limits.allows_fault(Fault::Duplication) && rng.percent(40) {
        fault.duplicate_ppm = Some(duplicate_ppm.max(rng.range(10, 50) as u32 * 10_000));
        repair.duplicate_ppm = Some(duplicate_ppm);
    }
    let mut faults = Vec::new();
    if fault != LinkChange::default() {
        faults.push((Action::Network(fault), Action::Network(repair)));
    }

    // Slow down one direction of one link.
    let count = scenario.processes().len() as u64;
    if limits.allows_fault(Fault::Delay) && count > 1 && rng.percent(30) {
        let from = rng.range(0, count - 1) as NodeId;
        let to = ((u64::from(from) + rng.range(1, count - 1)) % count) as NodeId;
        let slow = LinkChange {
            delay: Some(Delay::Constant(usual_us * rng.range(3, 15))),
            ..LinkChange::default()
        };
        let reset = LinkChange {
            reset: true,
            ..LinkChange::default()
        };
        faults.push((
            Action::Link {
                from,
                to,
                change: slow,
            },
            Action::Link {
                from,
                to,
                change: reset,
            },
        ));
    }
    faults
}
