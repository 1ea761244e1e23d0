//! Random runs, with workloads and faults biased towards breaking protocols.
//!
//! Faults come in pairs (crash and restart, partition and heal), overlap, and often interrupt a
//! step. A run depends only on the seed and the lab's tables.

mod adversary;
mod condition;
mod coverage;
mod late_messages;
mod limits;
mod search;
mod single_crash;
mod single_loss;
mod swarm;
pub mod systematic;
mod variation;

pub use adversary::{StartingPoint, run_with_adversary};
pub use condition::{CONDITION_RULE_NAME, Condition};
pub use coverage::Coverage;
pub use limits::{Fault, Limits, begins_fault};
pub(crate) use search::has_same_processes;
pub use search::{BATCH_SIZE, RunResult, Search};
pub use variation::run_variation;

use crate::{Run, ViolationReport, run};
use lightcone_base::random::Rng;
use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{Lab, ProcessInfo};
use lightcone_scenario::Scenario;
use lightcone_spec::{
    Delay, Fields, HttpTarget, LabSpec, LinkChange, LinkSettings, Operation, RuleKind, Setup,
};
use lightcone_trace::frame::Highlight;
use lightcone_trace::{
    Action, ActionTime, Message, MessageChange, MessageSelector, NodeId, PlannedAction, Workload,
};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// Length of a random run before it settles, in microseconds.
const SPAN_US: RangeInclusive<u64> = 150_000..=900_000;
/// Maximum number of fault pairs in a run.
const FAULT_PAIRS_MAX: u64 = 7;
/// The most processes that a run crashes for good. One always survives.
const FINAL_CRASHES_MAX: usize = 3;
/// [`reduce_delays_to_fit_timeouts`] stops halving delays once they are below this.
const DELAY_FLOOR_US: u64 = 1_000;

/// A random scenario of a lab under some settings.
pub fn random_scenario(lab: &'static dyn Lab, setup: &Setup, seed: u64) -> Scenario {
    let mut rng = Rng::new(seed);
    let mut scenario = Scenario::empty(lab);
    scenario.title = format!("Random run {seed}");
    scenario.seed = seed;
    scenario.setup = setup.clone();
    scenario.setup.hold_periods_mut().clear();
    scenario.until_us = rng.range(*SPAN_US.start(), *SPAN_US.end());
    scenario.network =
        reduce_delays_to_fit_timeouts(&*scenario.machine(), random_network(&mut rng));
    let processes = scenario.processes();
    let mut actions = Vec::new();
    for operation in random_operations(lab) {
        if let Some(action) = random_workload(&mut rng, operation, &processes, scenario.until_us) {
            actions.push(action);
        }
    }
    for _ in 0..rng.range(0, FAULT_PAIRS_MAX) {
        push_random_fault_pair(&mut rng, processes.len() as u64, &scenario, &mut actions);
    }
    scenario.acts = actions;
    scenario
}

/// Whether an operation makes up a message between servers. A protocol's rules assume that such a
/// message has no invented clock.
fn forges_message(spec: &LabSpec, operation: &Operation) -> bool {
    spec.http.iter().any(|route| {
        let HttpTarget::Client { role, .. } = route.performer else {
            return false;
        };
        route.operation == operation.name && route.at.contains(&role)
    })
}

fn searched_operations(spec: &'static LabSpec) -> Vec<&'static Operation> {
    let is_searched = |operation: &&Operation| {
        spec.program
            .is_none_or(|program| program.is_searched(operation.name))
    };
    spec.operations.iter().filter(is_searched).collect()
}

fn random_operations(lab: &dyn Lab) -> Vec<&'static Operation> {
    let mut operations = searched_operations(lab.spec());
    operations.retain(|operation| {
        lab.script_profile().operation(operation.name).is_searched
            && !forges_message(lab.spec(), operation)
    });
    operations
}

/// Says which operations random runs request, if they leave some out.
fn describe_searched_operations(spec: &'static LabSpec) -> Option<String> {
    let searched: Vec<&str> = searched_operations(spec)
        .iter()
        .map(|operation| operation.name)
        .collect();
    if spec.program.is_some_and(|program| {
        program.takes_any_request() && program.requested_operations.is_none()
    }) {
        let requested = match searched[..] {
            [] => {
                "The search sends no local messages, because on_local_message names no type".into()
            }
            _ => format!(
                "The search sends {} in any order and guesses their fields, so an error may come \
                 from input that your program never gets",
                searched.join(", ")
            ),
        };
        return Some(format!(
            "{requested}. Add a scenario, and it uses the messages of that scenario instead."
        ));
    }
    let omitted: Vec<&str> = spec
        .operations
        .iter()
        .map(|o| o.name)
        .filter(|name| !searched.contains(name))
        .collect();
    let requested = match searched[..] {
        [] => "The search makes no requests, because the scenarios make none".into(),
        _ => format!(
            "The search requests only the operations that the scenarios use: {}",
            searched.join(", ")
        ),
    };
    (!omitted.is_empty()).then(|| format!("{requested}. It leaves out {}.", omitted.join(", ")))
}

/// Says what a search with random runs leaves out.
pub fn describe_search_scope(spec: &'static LabSpec) -> Vec<String> {
    let assumptions = spec.program.map_or(&[][..], |program| program.assumptions);
    let ignored = format!(
        "The search ignores a run once it breaks an assumption: {}",
        assumptions.join(" ")
    );
    describe_searched_operations(spec)
        .into_iter()
        .chain((!assumptions.is_empty()).then_some(ignored))
        .collect()
}

/// Whether the lab expects its timeouts to work on a network.
fn has_workable_timing(machine: &dyn DynProtocol, network: LinkSettings) -> bool {
    machine
        .outlook(network)
        .is_none_or(|advice| advice.mark != Highlight::Bad)
}

/// Halves the delays until the set-up's timing can work.
fn reduce_delays_to_fit_timeouts(
    machine: &dyn DynProtocol,
    mut network: LinkSettings,
) -> LinkSettings {
    while !has_workable_timing(machine, network) {
        network.delay = match network.delay {
            Delay::Constant(us) => Delay::Constant(us / 2),
            Delay::Uniform { min_us, max_us } => Delay::Uniform {
                min_us: min_us / 2,
                max_us: max_us / 2,
            },
            Delay::Exponential { min_us, mean_us } => Delay::Exponential {
                min_us: min_us / 2,
                mean_us: mean_us / 2,
            },
        };
        if network.delay.p95_us() < DELAY_FLOOR_US {
            break;
        }
    }
    network
}

fn random_network(rng: &mut Rng) -> LinkSettings {
    let min_us = rng.range(500, 15_000);
    let spread_us = rng.range(0, 60_000);
    let delay = if rng.percent(25) {
        Delay::Exponential {
            min_us,
            mean_us: min_us + spread_us / 2,
        }
    } else {
        Delay::Uniform {
            min_us,
            max_us: min_us + spread_us,
        }
    };
    let mut ppm = |chance: u64, max: u64| {
        if rng.percent(chance) {
            rng.range(1, max) as u32 * 10_000
        } else {
            0
        }
    };
    let loss_ppm = ppm(60, 30);
    let duplicate_ppm = ppm(40, 30);
    LinkSettings {
        delay,
        loss_ppm,
        duplicate_ppm,
        fifo: rng.percent(15),
    }
}

fn random_workload(
    rng: &mut Rng,
    operation: &'static Operation,
    processes: &[ProcessInfo],
    span_us: u64,
) -> Option<PlannedAction> {
    let eligible_node =
        |(i, p): (usize, &ProcessInfo)| operation.is_taken_by(p.role).then_some(i as NodeId);
    let nodes: Vec<NodeId> = processes
        .iter()
        .enumerate()
        .filter_map(eligible_node)
        .collect();
    if nodes.is_empty() || rng.percent(15) {
        return None;
    }
    let count = rng.range(1, 10);
    let every_us = rng.range(100, (span_us / count).max(200));
    let when = ActionTime::At(rng.range(0, span_us / 2));
    let workload = Workload {
        operation,
        nodes,
        count,
        every_us,
        args: Fields::default(),
    };
    Some(PlannedAction {
        when,
        act: Action::Workload(workload),
    })
}

fn push_random_fault_pair(
    rng: &mut Rng,
    n: u64,
    scenario: &Scenario,
    actions: &mut Vec<PlannedAction>,
) {
    let span_us = scenario.until_us;
    let node = rng.range(0, n - 1) as NodeId;
    let start_us = rng.range(0, span_us);
    let end = ActionTime::At(start_us + rng.range(1, span_us / 2));
    // Half of the faults follow a specific record, so they often interrupt a step. The ids of a
    // program's records depend on what it prints.
    let is_anchored = rng.percent(50) && scenario.lab.spec().program.is_none();
    let start = if is_anchored {
        ActionTime::After(rng.range(n, n + 250) as u32)
    } else {
        ActionTime::At(start_us)
    };
    let mut plan = |when, action| actions.push(PlannedAction { when, act: action });
    match rng.range(0, 9) {
        0..=3 => {
            plan(start, Action::Crash(node));
            plan(end, Action::Restart(node));
        }
        4 | 5 => {
            plan(start, Action::Pause(node));
            plan(end, Action::Resume(node));
        }
        6 | 7 => {
            let side = (0..n as NodeId).filter(|_| rng.percent(50)).collect();
            plan(start, Action::Partition(vec![side]));
            plan(end, Action::Heal);
        }
        _ if n > 1 => {
            let to = ((u64::from(node) + rng.range(1, n - 1)) % n) as NodeId;
            let delay = Some(Delay::Constant(rng.range(1, 120_000)));
            let blocked = rng.percent(40).then_some(true);
            let change = LinkChange {
                delay,
                blocked,
                ..LinkChange::default()
            };
            plan(
                start,
                Action::Link {
                    from: node,
                    to,
                    change,
                },
            );
            plan(end, Action::Heal);
        }
        _ => {}
    }
}

/// How many of `n` processes a run may crash for good. Most protocols survive only a few, so one is
/// the most likely.
fn random_final_crash_count(rng: &mut Rng, n: usize) -> usize {
    (1..FINAL_CRASHES_MAX)
        .find(|_| rng.percent(60))
        .unwrap_or(FINAL_CRASHES_MAX)
        .min(n - 1)
}

/// Runs a scenario to its end and lets it settle.
pub fn run_and_settle(scenario: Scenario) -> Run {
    let mut run = run(scenario);
    run.settle();
    run
}

/// The `i`-th variant of a scenario: a different seed, plus a random workload and faults if it has
/// no actions.
///
/// Only variant 0 keeps an order of messages that was chosen by holding them.
pub fn scenario_variant(scenario: &Scenario, i: u64) -> Scenario {
    let seed = scenario.seed.wrapping_add(i);
    if scenario.acts.is_empty() {
        return random_scenario(scenario.lab, &scenario.setup, seed);
    }
    if i == 0 {
        scenario.clone()
    } else {
        Scenario {
            seed,
            ..without_chosen_order(scenario)
        }
    }
}

/// Removes what only fits one order of events: holding, its actions on messages, and what the user
/// wrote about events.
fn without_chosen_order(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    if !std::mem::take(scenario.setup.hold_periods_mut()).is_empty() {
        scenario
            .acts
            .retain(|planned| !matches!(planned.act, Action::Message { .. }));
    }
    if scenario.last_script().is_some() {
        scenario.set_subtitle(None);
        scenario.set_script(None);
    }
    scenario.set_event_names(BTreeMap::new());
    scenario.set_sentences(BTreeMap::new());
    scenario
}

/// A run that breaks a rule.
#[derive(Clone, Debug)]
pub struct FailingRun {
    /// The run's number in the search.
    pub number: u64,
    /// The scenario that reproduces it, without settling.
    pub scenario: Scenario,
    /// The first violation of a watched rule.
    pub violation: ViolationReport,
    /// True if the violation appears only when the run settles.
    pub liveness: bool,
}

/// Makes a safety violation that appears during settling reproducible by a plain run: adds the
/// settle action and ends the scenario at the violation. Other scenarios are unchanged. Also
/// returns whether settling is still needed.
pub fn make_self_contained(
    scenario: &Scenario,
    rule: &str,
    needs_settling: bool,
) -> (Scenario, bool) {
    if !needs_settling || is_liveness_rule(scenario, rule) {
        return (scenario.clone(), needs_settling);
    }
    let run = run_and_settle(scenario.clone());
    match run.violations().iter().find(|v| v.rule == rule) {
        Some(violation) => {
            let until_us = run.time_to_reach_us(violation.id);
            (
                Scenario {
                    until_us,
                    ..run.scenario().clone()
                },
                false,
            )
        }
        None => (scenario.clone(), needs_settling),
    }
}

/// Tries the `number`-th run of a scenario.
pub fn try_variant(base: &Scenario, number: u64) -> Option<FailingRun> {
    let scenario = scenario_variant(base, number);
    let run = run_and_settle(scenario.clone());
    check_settled_run(number, scenario, &run, &Limits::default())
}

/// Whether a generated run has left the protocol's assumptions before it violated any rule. Its
/// violations then prove nothing. Faults do not count, since a search only uses those that it was
/// allowed, unless they interrupt a program's handler where no real fault could.
pub fn is_outside_assumptions(run: &Run) -> bool {
    let broken = run
        .broken_assumptions()
        .iter()
        .find(|assumption| !assumption.is_fault);
    broken.is_some_and(|assumption| {
        run.violations()
            .first()
            .is_none_or(|violation| assumption.record < violation.id)
    }) || run.has_unfair_violation()
}

/// The first watched violation in a settled run.
fn check_settled_run(
    number: u64,
    scenario: Scenario,
    run: &Run,
    limits: &Limits,
) -> Option<FailingRun> {
    let violation = limits.first_violation(run)?;
    // A violation after the scenario's end can only be reproduced by settling.
    let late = run.trace().record(violation.id).at_us > scenario.until_us;
    let liveness = late || is_liveness_rule(&scenario, violation.rule);
    Some(FailingRun {
        number,
        scenario,
        violation,
        liveness,
    })
}

pub(crate) fn is_liveness_rule(scenario: &Scenario, rule: &str) -> bool {
    scenario
        .lab
        .spec()
        .rule(rule)
        .is_some_and(|r| r.sort == RuleKind::Liveness)
}

/// Selects the message by its place on its link, which traffic on other links does not change.
pub(crate) fn change_on_link(message: &Message, surgery: MessageChange) -> Action {
    let Message { from, to, n, .. } = *message;
    let which = MessageSelector::OnLink { from, to, n };
    Action::Message { which, surgery }
}

/// Draws no number if there are no items.
fn pick<T>(items: impl IntoIterator<Item = T>, rng: &mut Rng) -> Option<T> {
    let mut items = Vec::from_iter(items);
    let last = items.len().checked_sub(1)?;
    Some(items.swap_remove(rng.range(0, last as u64) as usize))
}
