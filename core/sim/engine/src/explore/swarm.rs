//! Draws each run's own settings, requests and kinds of fault.
//!
//! A run that has a little of everything hides bugs, because one feature undoes what another has
//! prepared: a crash ends a long wait, and a write repairs a stale copy. So each run leaves most
//! features out and uses the rest heavily (Groce et al. 2012, "Swarm Testing").

use super::{
    Fault, Limits, SPAN_US, has_workable_timing, pick, random_network,
    reduce_delays_to_fit_timeouts, searched_operations,
};
use lightcone_base::json::JsonValue;
use lightcone_base::random::{Rng, mix_in};
use lightcone_protocol::erased::DynProtocol;
use lightcone_scenario::Scenario;
use lightcone_spec::{Fields, LinkChange, LinkSettings, Operation, Param, ParamType, Setup, Value};
use lightcone_trace::{Action, ActionTime, NodeId, PlannedAction, Workload};
use std::ops::RangeInclusive;
use xxhash_rust::xxh64::xxh64;

/// Percentage of runs that start from the settings of a new script.
const TEXTBOOK_PERCENT: u64 = 25;
/// A run draws each open setting with one of these probabilities, in percent.
const SETTING_PERCENTS: [u64; 4] = [0, 25, 50, 75];
/// Attempts to draw settings that do not contradict each other.
const SETUP_DRAWS_MAX: u32 = 4;
/// Percentage of long runs. Some bugs need two successive leaders or sessions.
const LONG_RUN_PERCENT: u64 = 60;
const LONG_SPAN_US: RangeInclusive<u64> = 2_000_000..=6_500_000;
/// The longest time that a run continues after the span of its requests.
const EXTRA_US_MAX: u64 = 1_500_000;
/// Percentage of runs on the default network, which loses nothing.
const DEFAULT_NETWORK_PERCENT: u64 = 60;
/// A run has about one of these numbers of different operations.
const OPERATION_COUNTS: [u64; 4] = [2, 3, 5, 7];
/// Percentage of runs in which each operation is requested by only some processes.
const FEW_PROCESSES_PERCENT: u64 = 50;
/// Percentage of runs in which all requests name the same key, lock or queue.
const SAME_SUBJECT_PERCENT: u64 = 40;
/// Percentage of runs in which one operation comes faster than every timer.
const FLOOD_PERCENT: u64 = 30;
const FLOOD_INTERVAL_US: RangeInclusive<u64> = 2_000..=45_000;
/// The most requests of a flood, in a lab and in a program, whose handlers take far longer.
const FLOOD_REQUESTS_MAX: u64 = 120;
const PROGRAM_FLOOD_REQUESTS_MAX: u64 = 25;
/// Percentage of runs that leave out about half of the allowed kinds of fault.
const FEW_FAULTS_PERCENT: u64 = 30;
/// Percentage of runs in which a process can only send, or only receive, for a while.
const ONE_WAY_CUT_PERCENT: u64 = 25;
const ONE_WAY_CUTS_MAX: u64 = 3;

/// The settings of `base`, with random values for some of those that it leaves open.
pub(super) fn draw_setup(base: &Scenario, rng: &mut Rng) -> Setup {
    let is_usable = |setup: &Setup| {
        let machine = base.lab.machine(setup);
        machine.is_ok_and(|machine| has_workable_timing(&*machine, LinkSettings::default()))
    };
    (0..SETUP_DRAWS_MAX)
        .map(|_| draw_unchecked_setup(base, rng))
        .find(is_usable)
        .unwrap_or_else(|| base.setup.clone())
}

fn draw_unchecked_setup(base: &Scenario, rng: &mut Rng) -> Setup {
    let params = base.lab.spec().setup;

    let is_textbook = rng.percent(TEXTBOOK_PERCENT);
    let percent = pick(SETTING_PERCENTS, rng).expect("the list is not empty");
    let mut setup = base.setup.clone();
    for param in params {
        if base.setup.fields.explicit_value(param.name).is_some() {
            continue;
        }
        let value = match param.textbook {
            Some(json) if is_textbook => Some(read_setting(param, json)),
            _ if rng.percent(percent) => pick(setting_values(param), rng),
            _ => None,
        };
        if let Some(value) = value {
            setup.fields.set_unless_default(params, param.name, value);
        }
    }
    setup
}

/// The values that the lab lists for a setting, or else all of a small set.
fn setting_values(param: &Param) -> Vec<Value> {
    if !param.searched.is_empty() {
        return Vec::from_iter(param.searched.iter().map(|json| read_setting(param, json)));
    }
    match param.takes {
        ParamType::Bool => vec![Value::Bool(false), Value::Bool(true)],
        ParamType::Choice(words) => words.iter().map(|&w| Value::Text(w.into())).collect(),
        _ => Vec::new(),
    }
}

fn read_setting(param: &Param, json: &str) -> Value {
    JsonValue::parse(json)
        .and_then(|doc| param.takes.read(&doc, &[], &[]))
        .expect("a lab lists only valid values of its settings")
}

/// The limits of one run, which sometimes allow fewer kinds of fault.
pub(super) fn draw_limits(limits: &Limits, rng: &mut Rng) -> Limits {
    let mut drawn = limits.clone();
    if rng.percent(FEW_FAULTS_PERCENT) {
        // Whether links keep their order belongs to the network that the run begins with.
        drawn
            .faults
            .retain(|fault| *fault == Fault::Overtaking || rng.percent(50));
    }
    drawn
}

/// A run with the settings of `base`, and a random network and requests. Its only faults are
/// one-way cuts, each followed by the action that ends it.
pub(super) fn draw_scenario(base: &Scenario, seed: u64, rng: &mut Rng) -> Scenario {
    let mut scenario = Scenario::empty(base.lab);
    scenario.title = format!("Random run {seed}");
    scenario.seed = seed;
    scenario.setup = base.setup.clone();
    scenario.setup.hold_periods_mut().clear();
    let machine = scenario.machine();
    scenario.network = if rng.percent(DEFAULT_NETWORK_PERCENT) {
        LinkSettings::default()
    } else {
        reduce_delays_to_fit_timeouts(&*machine, random_network(rng))
    };
    let span_us = draw_from(
        if rng.percent(LONG_RUN_PERCENT) {
            LONG_SPAN_US
        } else {
            SPAN_US
        },
        rng,
    );
    scenario.acts = draw_workloads(&*machine, span_us, rng);
    if rng.percent(ONE_WAY_CUT_PERCENT) {
        for _ in 0..rng.range(1, ONE_WAY_CUTS_MAX) {
            let cut = draw_one_way_cut(machine.names().len() as NodeId, span_us, rng);
            scenario.acts.extend(cut);
        }
    }
    scenario.until_us = span_us + rng.range(0, EXTRA_US_MAX);
    scenario
}

fn draw_from(range: RangeInclusive<u64>, rng: &mut Rng) -> u64 {
    rng.range(*range.start(), *range.end())
}

fn draw_workloads(machine: &dyn DynProtocol, span_us: u64, rng: &mut Rng) -> Vec<PlannedAction> {
    let has_few_processes = rng.percent(FEW_PROCESSES_PERCENT);
    let subject_bits = rng
        .percent(SAME_SUBJECT_PERCENT)
        .then(|| rng.range(0, u32::MAX.into()));
    let operations = draw_operations(machine, rng);
    let flooding = pick(&operations, rng).filter(|_| rng.percent(FLOOD_PERCENT));
    let flood_max = match machine.spec().program {
        Some(_) => PROGRAM_FLOOD_REQUESTS_MAX,
        None => FLOOD_REQUESTS_MAX,
    };

    let mut actions = Vec::new();
    for &operation in &operations {
        let mut nodes = takers(machine, operation);
        // A blocked client makes no other requests, so it helps if some cannot block.
        if has_few_processes {
            let certain = pick(nodes.clone(), rng);
            nodes.retain(|node| Some(*node) == certain || rng.percent(35));
        }
        let (count, every_us) = if flooding.is_some_and(|flood| flood.name == operation.name) {
            let every_us = draw_from(FLOOD_INTERVAL_US, rng);
            ((span_us / every_us).min(flood_max), every_us)
        } else {
            let count = rng.range(1, 10 * span_us.div_ceil(*SPAN_US.end()));
            (count, rng.range(100, (span_us / count).max(200)))
        };
        actions.push(PlannedAction {
            when: ActionTime::At(rng.range(0, span_us / 2)),
            act: Action::Workload(Workload {
                operation,
                nodes,
                count,
                every_us,
                args: draw_fixed_arguments(machine, operation, subject_bits, rng),
            }),
        });
    }
    actions
}

fn takers(machine: &dyn DynProtocol, operation: &Operation) -> Vec<NodeId> {
    (0..)
        .zip(machine.roles())
        .filter_map(|(node, role)| operation.is_taken_by(role).then_some(node))
        .collect()
}

/// Some of the lab's operations. The first ones are the most likely, because labs list their main
/// operations first and the others have little effect without them.
fn draw_operations(machine: &dyn DynProtocol, rng: &mut Rng) -> Vec<&'static Operation> {
    let mut operations = searched_operations(machine.spec());
    operations.retain(|operation| !takers(machine, operation).is_empty());
    let total = operations.len() as u64;
    let wanted = pick(OPERATION_COUNTS, rng).expect("the list is not empty");
    let mut position = 0;
    let certain = pick(operations.iter().map(|operation| operation.name), rng);
    operations.retain(|operation| {
        position += 1;
        Some(operation.name) == certain
            || rng.range(1, total) < wanted
            || rng.percent(60 / position)
    });
    operations
}

/// The arguments that all requests of a workload share. The others differ for each request.
fn draw_fixed_arguments(
    machine: &dyn DynProtocol,
    operation: &'static Operation,
    subject_bits: Option<u64>,
    rng: &mut Rng,
) -> Fields {
    let mut args = Fields::default();
    for param in operation.args {
        let value = match (param.takes, subject_bits) {
            (ParamType::Bool, _) if rng.percent(60) => Some(Value::Bool(rng.percent(50))),
            // The same bits give arguments with the same name the same value.
            (ParamType::Text { .. }, Some(bits)) => {
                let bits = mix_in(bits, xxh64(param.name.as_bytes(), 0));
                machine.random_argument(operation.name, param.name, bits)
            }
            _ => None,
        };
        if let Some(value) = value {
            args.set(param.name, value);
        }
    }
    args
}

/// Blocks most links to a process, or most links from it, for a while.
fn draw_one_way_cut(process_count: NodeId, span_us: u64, rng: &mut Rng) -> Vec<PlannedAction> {
    let node = rng.range(0, u64::from(process_count) - 1) as NodeId;
    let is_inbound = rng.percent(50);
    let start_us = rng.range(0, span_us);
    let end_us = start_us + rng.range(1, EXTRA_US_MAX);
    let change = LinkChange {
        blocked: Some(true),
        ..LinkChange::default()
    };
    let mut actions = Vec::new();
    for other in (0..process_count).filter(|other| *other != node && rng.percent(70)) {
        let (from, to) = if is_inbound {
            (other, node)
        } else {
            (node, other)
        };
        for (at_us, act) in [
            (start_us, Action::Link { from, to, change }),
            (end_us, Action::Heal),
        ] {
            let when = ActionTime::At(at_us);
            actions.push(PlannedAction { when, act });
        }
    }
    actions
}
