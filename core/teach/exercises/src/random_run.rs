//! A random run for an exercise, from a seed and a level alone.

use super::Level;
use super::questions::random_index;
use lightcone_base::json::quote;
use lightcone_base::random::Rng;
use lightcone_protocol::{Lab, ProcessInfo};
use lightcone_scenario::Scenario;
use lightcone_spec::{Delay, ExerciseKind, Fields, LabExercise, LinkSettings, Operation, Value};
use lightcone_trace::{Action, ActionTime, NodeId, PlannedAction, Workload};

/// Latest time of a request. Longer than any message delay, so that causal chains form.
const LAST_REQUEST_US: u64 = 160_000;
/// Time for one request to complete in a turn-based exercise.
const TURN_US: u64 = 40_000;
/// Length of the run: the last message arrives before its end.
const UNTIL_US: u64 = 400_000;
/// The chance that [`skew_links`] makes a link slow.
const SLOW_LINK_PERCENT: u64 = 35;

fn uniform(min_us: u64, max_us: u64) -> Delay {
    Delay::Uniform { min_us, max_us }
}

/// The network of a level: FIFO, then reordering, then also losses.
fn link_settings(level: Level) -> LinkSettings {
    let plain = LinkSettings {
        fifo: false,
        loss_ppm: 0,
        duplicate_ppm: 0,
        ..LinkSettings::default()
    };
    match level {
        Level::One => LinkSettings {
            delay: uniform(10_000, 30_000),
            fifo: true,
            ..plain
        },
        Level::Two => LinkSettings {
            delay: uniform(5_000, 60_000),
            ..plain
        },
        Level::Three => LinkSettings {
            delay: uniform(2_000, 90_000),
            loss_ppm: 120_000,
            ..plain
        },
    }
}

/// Enough requests to produce the level's number of events.
fn request_count(level: Level) -> u64 {
    match level {
        Level::One => 6,
        Level::Two => 9,
        Level::Three => 14,
    }
}

/// A random scenario. The seed determines both the requests and the run.
pub(super) fn random_scenario(
    lab: &'static dyn Lab,
    kind: ExerciseKind,
    level: Level,
    seed: u64,
) -> Scenario {
    let spec = lab.spec();
    let mut scenario = Scenario::empty(lab);
    scenario.title = format!("Exercise {seed}");
    scenario.seed = seed;
    scenario.until_us = UNTIL_US;
    scenario.network = link_settings(level);
    for (field, sizes) in spec.exercises.size {
        scenario.setup.fields.set_unless_default(
            spec.setup,
            field,
            Value::Int(sizes[level as usize]),
        );
    }
    if let Some(exercise) = spec.exercises.own(kind) {
        let by_level = exercise
            .setup
            .iter()
            .map(|(field, values)| (*field, values[level as usize]));
        for (field, value) in exercise.needs.iter().copied().chain(by_level) {
            // A test checks that the lab accepts all these values.
            scenario = scenario.with_setup_field(field, value).unwrap_or(scenario);
        }
        match (kind, exercise.turns) {
            // Without turns, the exercise is about states that change by themselves, so it needs no
            // requests.
            (ExerciseKind::States, []) => return scenario,
            (ExerciseKind::States, _) => {
                return with_sequential_requests(scenario, exercise, level, seed);
            }
            _ => {}
        }
    }
    if kind == ExerciseKind::HoldBack {
        // Vary delays widely, so that effects overtake their causes.
        scenario.network.delay = uniform(2_000, 90_000);
    }

    // Each request is a random operation, at a random process that accepts it, at a random time.
    let processes = scenario.processes();
    let allowed_operations = spec.exercises.operations;
    let candidates: Vec<(&'static Operation, Vec<NodeId>)> = spec
        .operations
        .iter()
        .filter(|o| allowed_operations.is_empty() || allowed_operations.contains(&o.name))
        .map(|o| (o, accepting_nodes(o, &processes)))
        .filter(|(_, nodes)| !nodes.is_empty())
        .collect();
    let mut rng = Rng::new(seed);
    let mut pick_index = |count: usize| random_index(&mut rng, count);
    let mut actions: Vec<PlannedAction> = Vec::new();
    for _ in 0..request_count(level) {
        if candidates.is_empty() {
            break;
        }
        let (operation, nodes) = &candidates[pick_index(candidates.len())];
        let nodes = vec![nodes[pick_index(nodes.len())]];
        let at_us = 1_000 * (1 + pick_index(LAST_REQUEST_US as usize / 1_000) as u64);
        // A workload of one request, so that its arguments are random.
        let workload = Workload {
            operation,
            nodes,
            count: 1,
            every_us: 1_000,
            args: Fields::default(),
        };
        actions.push(PlannedAction {
            when: ActionTime::At(at_us),
            act: Action::Workload(workload),
        });
    }
    scenario.acts = actions;
    scenario
}

/// Edition 2: changes the delays in most attempts, where the level's own rarely give varied
/// answers.
pub(super) fn vary_delays(scenario: &mut Scenario, kind: ExerciseKind, attempt: u64) {
    // Every fourth attempt keeps the level's own delays.
    if attempt % 4 == 3 {
        return;
    }
    match kind {
        // Without requests, only timers change states. Slow messages make them compete.
        ExerciseKind::States if scenario.acts.is_empty() => {
            scenario.network.delay = uniform(5_000, 200_000);
            scenario.until_us = 2 * UNTIL_US;
        }
        ExerciseKind::States => {}
        ExerciseKind::HoldBack => skew_links(scenario),
        // The other kinds get skewed links only after the usual number of attempts has failed.
        _ if attempt >= super::ATTEMPTS => skew_links(scenario),
        _ => {}
    }
}

/// Makes each link either fast or slow, so that whole chains of messages overtake a single one.
fn skew_links(scenario: &mut Scenario) {
    let processes = scenario.processes();
    let mut rng = Rng::new(!scenario.seed);
    scenario.network.delay = uniform(2_000, 12_000);
    for (from, to) in processes
        .iter()
        .flat_map(|from| processes.iter().map(move |to| (from, to)))
    {
        if from.name != to.name && rng.percent(SLOW_LINK_PERCENT) {
            let from = quote(&from.name);
            let to = quote(&to.name);
            let action = scenario.read_action(&format!(
                r#"{{"link":{{"from":{from},"to":{to},"delay_ms":{{"uniform":[50,130]}}}}}}"#
            ));
            scenario.acts.extend(action.map(|action| PlannedAction {
                when: ActionTime::At(0),
                act: action,
            }));
        }
    }
}

/// Adds requests that do not overlap.
fn with_sequential_requests(
    mut scenario: Scenario,
    protocol_exercise: &LabExercise,
    level: Level,
    seed: u64,
) -> Scenario {
    let delay = uniform(500, 1_500);
    scenario.network = LinkSettings {
        delay,
        ..link_settings(Level::One)
    };
    let processes = scenario.processes();
    let mut rng = Rng::new(seed);
    for turn in 0..level.max_turns() as u64 {
        let (name, args) =
            protocol_exercise.turns[random_index(&mut rng, protocol_exercise.turns.len())];
        let Some(operation) = scenario.lab.spec().operation(name) else {
            continue;
        };
        let nodes = accepting_nodes(operation, &processes);
        let node_id = nodes[random_index(&mut rng, nodes.len())];
        let node = quote(&processes[usize::from(node_id)].name);
        let action = format!(
            "{{\"request\":{{\"node\":{node},\"op\":{},\"args\":{args}}}}}",
            quote(name)
        );
        if let Ok(action) = scenario.read_action(&action) {
            scenario.acts.push(PlannedAction {
                when: ActionTime::At(1_000 + turn * TURN_US),
                act: action,
            });
        }
    }
    scenario
}

/// The processes that accept an operation.
fn accepting_nodes(operation: &Operation, processes: &[ProcessInfo]) -> Vec<NodeId> {
    (0..)
        .zip(processes)
        .filter(|(_, process)| operation.is_taken_by(process.role))
        .map(|(node, _)| node)
        .collect()
}
