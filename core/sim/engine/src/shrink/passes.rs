//! The shrinking passes. Each lists slightly simpler variants of a candidate.

use super::candidate::{Candidate, CandidateAction, EXPLICIT_NETWORK, Trigger, sort_by_time};
use crate::Run;
use crate::explore::{Limits, has_same_processes};
use lightcone_protocol::ProcessInfo;
use lightcone_scenario::Scenario;
use lightcone_spec::{Delay, LinkChange, LinkSettings, ParamType, Value};
use lightcone_trace::causality::step_input;
use lightcone_trace::{Action, MessageChange, NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;

/// Replacement seeds, simplest first.
const SEEDS: [u64; 4] = [0, 1, 2, 3];
/// Seeds to try after removing processes from a small candidate, since the removal changes the
/// random draws.
const SEEDS_AFTER_PROCESS_REMOVAL: u64 = 32;
/// Times are rounded to multiples of these, in microseconds, the coarsest first.
const GRIDS_US: [u64; 6] = [100_000, 50_000, 10_000, 5_000, 1_000, 100];
/// The smallest amount by which [`rounder_times`] moves a series of actions earlier.
const SHIFT_US_MIN: u64 = 50_000;
/// Maximum number of actions, and of processes, for the expensive searches over links and seeds.
const EXPENSIVE_PASS_SIZE_MAX: usize = 8;
/// The inputs after which [`with_single_crash`] tries a crash, and the requests that it tries to
/// omit.
const CRASH_POINTS_MAX: usize = 12;
/// Replacements for text arguments.
const SHORT_TEXTS: [&str; 6] = ["a", "b", "c", "d", "e", "f"];

/// Whether an action ends the fault that another one began.
fn ends_fault(fault: &Action, action: &Action) -> bool {
    match (fault, action) {
        (Action::Crash(a), Action::Restart(b)) | (Action::Pause(a), Action::Resume(b)) => a == b,
        (Action::Partition(_), Action::Heal) => true,
        _ => false,
    }
}

/// Removes two related actions at once: a fault and its repair, or two requests to the same
/// process.
pub(super) fn without_pairs(candidate: &Candidate) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    for (i, first) in candidate.actions.iter().enumerate() {
        let is_related = |s: &CandidateAction| match (&first.action, &s.action) {
            (Action::Link { .. }, Action::Heal) => true,
            (Action::Request(a), Action::Request(b)) => a.node == b.node,
            (fault, action) => ends_fault(fault, action),
        };
        for (j, second) in candidate.actions.iter().enumerate() {
            if j == i || !is_related(second) {
                continue;
            }
            // Remove the later one first, so that the other index stays valid.
            let mut actions = candidate.actions.clone();
            actions.remove(i.max(j));
            actions.remove(i.min(j));
            candidates.push(candidate.with_actions(actions));
        }
    }
    candidates
}

/// Keeps the requests, or all but one, and replaces all faults with the last crash, moved to each
/// input like the one that it followed. If a crash has to hit a short window, the other actions
/// often remain only because they fix its timing.
pub(super) fn with_single_crash(candidate: &Candidate, run: &Run) -> Vec<Candidate> {
    // Find the last crash, and the input that its process handled last.
    let trace = run.trace();
    let Some(crash) = trace.ids_of(RecordKind::Crash).next_back() else {
        return Vec::new();
    };
    let Record {
        node,
        at_us: crash_us,
        ..
    } = *trace.record(crash);
    let Some(input) =
        (0..crash).rfind(|&id| trace.record(id).node == node && step_input(trace, id) == Some(id))
    else {
        return Vec::new();
    };

    // Ids differ between runs, so an input is recognised by what it is and where it happens.
    let signature = |run: &Run, id: RecordId| {
        let record = run.trace().record(id);
        let message_kind =
            (record.kind == RecordKind::Receive).then(|| run.message_kind(record.message));
        (record.node, record.kind, message_kind, run.timer_of(record))
    };
    let wanted = signature(run, input);
    let offset_us = crash_us - trace.record(input).at_us;

    let is_request =
        |entry: &&CandidateAction| matches!(entry.action, Action::Request(_) | Action::Workload(_));
    let requests: Vec<&CandidateAction> = candidate.actions.iter().filter(is_request).collect();
    let mut candidates = Vec::new();
    let omissions = (0..requests.len()).take(CRASH_POINTS_MAX).map(Some);
    for omitted in [None].into_iter().chain(omissions) {
        let kept = requests
            .iter()
            .enumerate()
            .filter(|(i, _)| Some(*i) != omitted)
            .map(|(_, entry)| (*entry).clone());
        let faultless = candidate.with_actions(kept.collect());
        let faultless_run = faultless.run_until_violation(false, &Limits::default()).run;

        let ids = faultless_run.trace().ids();
        let similar_inputs = ids.filter(|&id| signature(&faultless_run, id) == wanted);
        for id in similar_inputs.take(CRASH_POINTS_MAX) {
            let mut crashing = faultless.clone();
            let at_us = faultless_run.trace().record(id).at_us + offset_us;
            crashing.actions.push(CandidateAction {
                trigger: Trigger::At(at_us),
                action: Action::Crash(node),
            });
            sort_by_time(&mut crashing.actions);
            crashing.base.until_us = crashing.base.until_us.max(at_us);
            candidates.push(crashing);
        }
    }

    candidates.retain(|smaller| smaller.actions.len() < candidate.actions.len());
    candidates
}

/// Replaces a fault and its repair with one slow link, as in a textbook example. The delay outlasts
/// the fault.
pub(super) fn slow_link_in_place_of_pairs(candidate: &Candidate) -> Vec<Candidate> {
    let count = candidate.base.processes().len() as NodeId;
    if candidate.actions.len() > EXPENSIVE_PASS_SIZE_MAX
        || usize::from(count) > EXPENSIVE_PASS_SIZE_MAX
    {
        return Vec::new();
    }
    let mut candidates = Vec::new();
    for (i, first) in candidate.actions.iter().enumerate() {
        for (j, last) in candidate.actions.iter().enumerate().skip(i + 1) {
            if !ends_fault(&first.action, &last.action) {
                continue;
            }
            let (Trigger::At(from_us), Trigger::At(to_us)) = (first.trigger, last.trigger) else {
                continue;
            };

            let delay = Some(Delay::Constant(to_us - from_us + GRIDS_US[0]));
            let change = LinkChange {
                delay,
                ..LinkChange::default()
            };
            let pairs = (0..count).flat_map(|from| (0..count).map(move |to| (from, to)));
            for (from, to) in pairs.filter(|(from, to)| from != to) {
                let mut actions = candidate.actions.clone();
                actions.remove(j);
                actions.remove(i);
                let slow_link = CandidateAction {
                    trigger: Trigger::At(0),
                    action: Action::Link { from, to, change },
                };
                actions.insert(0, slow_link);
                candidates.push(candidate.with_actions(actions));
            }
        }
    }
    candidates
}

/// Removes processes by lowering each integer setting. Also tries removing another process of the
/// same role instead.
pub(super) fn fewer_processes(candidate: &Candidate) -> Vec<Candidate> {
    let spec = candidate.base.lab.spec();
    let old_processes = candidate.base.processes();
    let mut candidates = Vec::new();
    for param in spec.setup {
        let ParamType::Int { min, .. } = param.takes else {
            continue;
        };
        let Value::Int(current) = candidate.base.setup.fields.value(spec.setup, param.name) else {
            continue;
        };

        // Try the minimum, and the four values below the current one.
        let mut lower: Vec<u64> = (min..current)
            .filter(|n| current - n <= 4 || *n == min)
            .collect();
        lower.truncate(6);
        for n in lower {
            let mut base = candidate.base.clone();
            base.setup
                .fields
                .set_unless_default(spec.setup, param.name, Value::Int(n));
            if base.lab.machine(&base.setup).is_err() {
                continue;
            }
            let new_processes = base.processes();
            if new_processes.len() >= old_processes.len() {
                continue;
            }

            let first_index = candidates.len();
            for actions in renumbered_action_lists(candidate, &old_processes, &new_processes) {
                candidates.push(Candidate {
                    base: base.clone(),
                    actions,
                });
            }

            // Removing a process changes the random draws, so try the first variant with other
            // seeds.
            let first = candidates[first_index].clone();
            let seeds = if first.actions.len() > EXPENSIVE_PASS_SIZE_MAX {
                SEEDS.len() as u64
            } else {
                SEEDS_AFTER_PROCESS_REMOVAL
            };
            candidates.extend((0..seeds).map(|seed| first.varied(|base| base.seed = seed)));
        }
    }
    candidates
}

/// The actions renumbered for the smaller process list: first as they are, then with the removed
/// process swapped with each remaining one of its role.
fn renumbered_action_lists<'a>(
    candidate: &'a Candidate,
    old_processes: &'a [ProcessInfo],
    new_processes: &'a [ProcessInfo],
) -> impl Iterator<Item = Vec<CandidateAction>> + 'a {
    let new_id = |name: &str| {
        new_processes
            .iter()
            .position(|p| p.name == name)
            .map(|i| i as NodeId)
    };
    let removed: Vec<usize> = (0..old_processes.len())
        .filter(|&i| new_id(&old_processes[i].name).is_none())
        .collect();
    let first = *removed.first().unwrap_or(&0);
    let role = old_processes[first].role;
    let swap_partners = (0..old_processes.len()).filter(move |&i| {
        old_processes[i].role == role && new_id(&old_processes[i].name).is_some()
    });
    std::iter::once(first)
        .chain(swap_partners)
        .map(move |partner| {
            let renumber = move |node: NodeId| {
                let node = usize::from(node);
                let swapped = if node == first {
                    partner
                } else if node == partner {
                    first
                } else {
                    node
                };
                new_id(&old_processes[swapped].name)
            };
            let renumber_action = |s: &CandidateAction| {
                let action = s.action.renumbered(&renumber)?;
                let mut trigger = s.trigger;
                if let Trigger::AfterRecord { node, .. } = &mut trigger {
                    *node = renumber(*node)?;
                }
                Some(CandidateAction { trigger, action })
            };
            candidate
                .actions
                .iter()
                .filter_map(renumber_action)
                .collect()
        })
}

/// Resets settings to their defaults, and simplifies the network and the seed.
pub(super) fn simpler_settings(candidate: &Candidate) -> Vec<Candidate> {
    let Scenario {
        setup,
        network,
        seed,
        ..
    } = &candidate.base;
    let mut candidates = Vec::new();
    let mut add = |change: &dyn Fn(&mut Scenario)| candidates.push(candidate.varied(change));
    for name in setup.fields.names() {
        add(&|base| _ = base.setup.fields.unset(name));
    }
    if setup.broken.len() > 1 {
        for i in 0..setup.broken.len() {
            add(&|base| _ = base.setup.broken.remove(i));
        }
    }
    add(&|base| base.network = EXPLICIT_NETWORK);
    add(&|base| base.network.loss_ppm = 0);
    add(&|base| base.network.duplicate_ppm = 0);
    add(&|base| base.network.fifo = false);
    if network.delay != EXPLICIT_NETWORK.delay {
        add(&|base| base.network.delay = EXPLICIT_NETWORK.delay);
        add(&|base| base.network.delay = LinkSettings::default().delay);
    }
    for lower in SEEDS.into_iter().filter(|other| other < seed) {
        add(&|base| base.seed = lower);
    }
    candidates.retain(|simpler| has_same_processes(&simpler.base, &candidate.base));
    candidates
}

/// Turns anchored actions into timed ones, rounds times and moves them earlier.
pub(super) fn rounder_times(candidate: &Candidate, times_us: &[u64]) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    let mut add_variant = |change: &dyn Fn(&mut Vec<CandidateAction>)| {
        let mut actions = candidate.actions.clone();
        change(&mut actions);
        sort_by_time(&mut actions);
        candidates.push(candidate.with_actions(actions));
    };

    let mut before_us = 0;
    for (i, entry) in candidate.actions.iter().enumerate() {
        let at_us = match entry.trigger {
            Trigger::At(us) => us,
            Trigger::AfterRecord { .. } => {
                if let Some(us) = times_us.get(i) {
                    add_variant(&|actions| actions[i].trigger = Trigger::At(*us));
                }
                continue;
            }
        };
        for grid_us in coarser_grids(at_us) {
            for us in [at_us / grid_us * grid_us, at_us.div_ceil(grid_us) * grid_us] {
                add_variant(&|actions| actions[i].trigger = Trigger::At(us));
            }
        }

        // Move this action and all later ones earlier, by all or half of the gap before it. The
        // half is rounded down to a multiple of 100 ms.
        let gap_us = at_us.saturating_sub(before_us);
        let half_gap_us = gap_us / 200_000 * 100_000;
        for by_us in [gap_us, half_gap_us] {
            if by_us < SHIFT_US_MIN {
                continue;
            }
            add_variant(&|actions| {
                for entry in &mut actions[i..] {
                    if let Trigger::At(us) = &mut entry.trigger {
                        *us = us.saturating_sub(by_us);
                    }
                }
            });
        }
        before_us = at_us;
    }
    candidates
}

/// Omits optional arguments, shortens text arguments and rounds delays.
pub(super) fn simpler_values(candidate: &Candidate) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    let mut add_variant = |i: usize, action: Action| {
        let mut next = candidate.clone();
        next.actions[i].action = action;
        candidates.push(next);
    };

    for (i, entry) in candidate.actions.iter().enumerate() {
        match &entry.action {
            Action::Request(request) => {
                let params = request.operation.args;
                for param in params.iter().filter(|param| param.default.is_some()) {
                    let mut simpler = request.clone();
                    if simpler.args.unset(param.name) {
                        add_variant(i, Action::Request(simpler));
                    }
                }
            }
            Action::Message {
                which,
                surgery: MessageChange::DeliverIn(us),
            } => {
                for grid_us in coarser_grids(*us) {
                    // Round down, but not to zero, and round up.
                    let lower_us = (us / grid_us).max(1) * grid_us;
                    let upper_us = us.div_ceil(grid_us) * grid_us;
                    for rounded_us in [lower_us, upper_us] {
                        let which = *which;
                        let surgery = MessageChange::DeliverIn(rounded_us);
                        add_variant(i, Action::Message { which, surgery });
                    }
                }
            }
            &Action::Link { from, to, change } => {
                if let Some(Delay::Constant(us)) = change.delay {
                    for grid_us in coarser_grids(us) {
                        let delay = Some(Delay::Constant(us.div_ceil(grid_us) * grid_us));
                        let change = LinkChange { delay, ..change };
                        add_variant(i, Action::Link { from, to, change });
                    }
                }
            }
            _ => {}
        }
    }

    candidates.extend(with_short_texts(candidate));
    candidates
}

/// Consistently renames all text arguments to short words.
fn with_short_texts(candidate: &Candidate) -> Option<Candidate> {
    let mut next = candidate.clone();
    let mut words: BTreeMap<(&str, String), &str> = BTreeMap::new();
    let mut changed = false;
    for entry in &mut next.actions {
        let Action::Request(request) = &mut entry.action else {
            continue;
        };
        for param in request
            .operation
            .args
            .iter()
            .filter(|p| matches!(p.takes, ParamType::Text { .. }))
        {
            let Some(Value::Text(word)) = request.args.explicit_value(param.name).cloned() else {
                continue;
            };
            let number = words.keys().filter(|(name, _)| *name == param.name).count();
            let plain = *words
                .entry((param.name, word.clone()))
                .or_insert(*SHORT_TEXTS.get(number)?);
            if plain != word {
                changed = true;
                request.args.set(param.name, Value::Text(plain.into()));
            }
        }
    }
    changed.then_some(next)
}

/// Ends the scenario earlier, for violations that need settling.
pub(super) fn earlier_end(candidate: &Candidate) -> Vec<Candidate> {
    let until_us = candidate.base.until_us;
    let last = |s: &CandidateAction| match s.trigger {
        Trigger::At(us) => us,
        Trigger::AfterRecord { .. } => 0,
    };
    let last_us = candidate.actions.iter().map(last).max().unwrap_or(0);
    let mut ends = vec![
        last_us,
        last_us + 10_000,
        last_us + 50_000,
        last_us.midpoint(until_us),
    ];
    ends.extend(
        GRIDS_US
            .into_iter()
            .map(|grid_us| until_us / grid_us * grid_us),
    );
    ends.retain(|us| *us < until_us && *us >= last_us);
    let end = |us| candidate.varied(|base| base.until_us = us);
    ends.into_iter().map(end).collect()
}

/// The candidate without each of its periods of holding.
pub(super) fn without_holding(candidate: &Candidate) -> Vec<Candidate> {
    let without = |index| candidate.varied(|base| _ = base.setup.hold_periods_mut().remove(index));
    (0..candidate.base.setup.hold_periods().len())
        .map(without)
        .collect()
}

fn coarser_grids(us: u64) -> impl Iterator<Item = u64> {
    GRIDS_US
        .into_iter()
        .take_while(move |grid_us| !us.is_multiple_of(*grid_us))
}
