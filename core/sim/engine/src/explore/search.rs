//! A coverage-guided search over many runs.
//!
//! Runs are made in batches. A run depends only on its number and on earlier batches, so the result
//! does not depend on how a batch is parallelised.

use super::coverage::{Coverage, CoverageCollector};
use super::{
    FailingRun, Limits, adversary, check_settled_run, is_outside_assumptions, late_messages, pick,
    random_scenario, scenario_variant, single_crash, single_loss, swarm, without_chosen_order,
};
use crate::{Run, run};
use adversary::StartingPoint;
use lightcone_base::random::Rng;
use lightcone_scenario::Scenario;
use lightcone_spec::{BuiltinScenario, RuleKind, Setup};
use lightcone_trace::{Action, PlannedAction};
use std::convert::Infallible;

/// Runs per batch.
pub const BATCH_SIZE: u64 = 16;
/// A long run keeps only this many records in memory.
const RETAINED_RECORDS: u32 = 200_000;
/// Maximum number of runs kept as starting points. The oldest is dropped first.
const CORPUS_MAX: usize = 64;
/// If a liveness switch is set, one run in this many loses just one message.
const SINGLE_LOSS_PERIOD: u64 = 10;
/// For a program, one run in this many looks for late messages.
const LATE_MESSAGE_PERIOD: u64 = 8;
/// For a program, one run in this many has just one crash.
const SINGLE_CRASH_PERIOD: u64 = 8;
/// Percentage of runs that continue a kept run. Coverage soon stops growing, and the same few runs
/// would then take up the search.
const CORPUS_PERCENT: u64 = 25;
/// Mixed into the seed, so that the choice of starting point is independent of the run's own draws.
const SEED_SALT: u64 = 0x6368_6f69_6365;

/// The result of one run.
#[derive(Clone, Debug)]
pub struct RunResult {
    /// The run's number within the search.
    pub number: u64,
    /// Set if the run violates a watched rule or meets the condition.
    pub found: Option<FailingRun>,
    pub coverage: Coverage,
    /// See [`is_outside_assumptions`].
    pub is_outside_assumptions: bool,
    scenario: Scenario,
}

/// The state of a coverage-guided search.
#[derive(Clone, Debug)]
pub struct Search {
    base: Scenario,
    /// A hint for each active switch.
    hints: Vec<SwitchHint>,
    /// The lab's unbroken built-in scenarios, which make good starting points.
    builtin_scenarios: Vec<Scenario>,
    limits: Limits,
    /// Use only random faults, without guidance.
    is_unguided: bool,
    next_run_number: u64,
    coverage: Coverage,
    corpus: Vec<Scenario>,
}

impl Search {
    /// Starts a search. A scenario without actions gets random requests and an adversary; otherwise
    /// only the seed varies.
    pub fn new(base: Scenario) -> Search {
        Search::resume(base, 0, Coverage::default(), Vec::new())
    }

    /// Sets the limits. Fault limits apply to generated runs, not to the scenario's own actions.
    pub fn with_limits(mut self, limits: Limits) -> Search {
        self.builtin_scenarios = usable_builtin_scenarios(&self.base, &limits);
        self.limits = limits;
        self
    }

    /// Turns off the adversary and coverage guidance, as a baseline for comparison.
    pub fn unguided(mut self) -> Search {
        self.is_unguided = true;
        self
    }

    /// Resumes a search at run `next`, with its coverage and kept runs.
    pub fn resume(base: Scenario, next: u64, coverage: Coverage, corpus: Vec<Scenario>) -> Search {
        let base = if base.acts.is_empty() {
            without_chosen_order(&base)
        } else {
            base
        };
        let hints = switch_hints(&base);
        let limits = Limits::from_spec(base.lab.spec());
        Search {
            hints,
            builtin_scenarios: usable_builtin_scenarios(&base, &limits),
            base,
            limits,
            is_unguided: false,
            next_run_number: next,
            coverage,
            corpus,
        }
    }

    /// Runs that added coverage and serve as starting points.
    pub fn corpus(&self) -> &[Scenario] {
        &self.corpus
    }

    pub fn limits(&self) -> &Limits {
        &self.limits
    }

    /// Skips run numbers that other workers handle.
    pub fn skip(&mut self, runs: u64) {
        self.next_run_number += runs;
    }

    /// The first run of the next batch.
    pub fn next_run_number(&self) -> u64 {
        self.next_run_number
    }

    pub fn coverage(&self) -> &Coverage {
        &self.coverage
    }

    /// Makes one run of the next batch.
    pub fn attempt(&self, number: u64) -> RunResult {
        let mut collector = CoverageCollector::default();
        let mut run = self.simulate(number, &mut collector);
        let scenario = run.scenario().clone();
        let condition_match = self
            .limits
            .condition
            .as_ref()
            .map(|condition| condition.find(&run));
        run.settle();
        collector.add_new_records(&run);
        let coverage = collector.into_coverage();
        let is_outside_assumptions = self.base.acts.is_empty() && is_outside_assumptions(&run);
        let found = match condition_match {
            Some(condition_match) => condition_match.map(|violation| FailingRun {
                number,
                scenario: scenario.clone(),
                violation,
                liveness: false,
            }),
            None if is_outside_assumptions => None,
            None => check_settled_run(number, scenario.clone(), &run, &self.limits),
        };
        RunResult {
            number,
            found,
            coverage,
            is_outside_assumptions,
            scenario,
        }
    }

    /// Plays run `number`. Potentially long runs collect coverage as they go and discard old
    /// records.
    fn simulate(&self, number: u64, collector: &mut CoverageCollector) -> Run {
        let seed = self.base.seed.wrapping_add(number);
        let mut rng = Rng::new(seed ^ SEED_SALT);
        // A scenario with its own actions runs without an adversary.
        if !self.base.acts.is_empty() {
            let mut run = Run::new(scenario_variant(&self.base, number));
            // Conditions need the whole trace.
            let keep = if self.limits.condition.is_some() {
                u32::MAX
            } else {
                RETAINED_RECORDS
            };
            let Ok(()) = run.play(keep, |run| {
                collector.add_new_records(run);
                Ok::<(), Infallible>(())
            });
            return run;
        }
        if let Some(run) = self
            .single_loss_run(number)
            .or_else(|| self.late_message_run(number))
            .or_else(|| self.single_crash_run(number))
        {
            return run;
        }
        if !self.is_unguided && !self.builtin_scenarios.is_empty() && rng.percent(15) {
            let builtin = &self.builtin_scenarios
                [rng.range(0, self.builtin_scenarios.len() as u64 - 1) as usize];
            let builtin = Scenario {
                seed,
                ..builtin.clone()
            };
            return match rng.percent(40) {
                true => run(builtin),
                false => adversary::run_with_adversary(
                    &self.base,
                    seed,
                    &StartingPoint::Saved(&builtin),
                    &self.limits,
                ),
            };
        }
        let mut base = Scenario {
            until_us: 0,
            ..self.base.clone()
        };
        let mut start = StartingPoint::Random;
        if !self.is_unguided && !self.hints.is_empty() && rng.percent(50) {
            let hint = &self.hints[rng.range(0, self.hints.len() as u64 - 1) as usize];
            base = hint.base.clone();
            if rng.percent(30) {
                start = StartingPoint::Requests(&hint.requests);
            }
        } else if !self.is_unguided && self.limits.condition.is_none() {
            // A condition asks what can happen under the user's own settings.
            base.setup = self.draw_setup(&mut rng);
        }
        if self.is_unguided || rng.percent(7) {
            return run(self.random_within_limits(&base, seed));
        }
        if !self.corpus.is_empty() && rng.percent(CORPUS_PERCENT) {
            start = StartingPoint::Saved(
                &self.corpus[rng.range(0, self.corpus.len() as u64 - 1) as usize],
            );
        }
        adversary::run_with_adversary(&base, seed, &start, &self.limits)
    }

    /// A program's settings vary as in its scenarios, and a lab's as it lists them.
    fn draw_setup(&self, rng: &mut Rng) -> Setup {
        if self.base.lab.spec().program.is_none() {
            return swarm::draw_setup(&self.base, rng);
        }
        let builtin = pick(&self.builtin_scenarios, rng).filter(|_| rng.percent(50));
        builtin.unwrap_or(&self.base).setup.clone()
    }

    fn random_within_limits(&self, base: &Scenario, seed: u64) -> Scenario {
        let mut scenario = random_scenario(base.lab, &base.setup, seed);
        self.limits.remove_disallowed_faults(&mut scenario);
        scenario
    }

    /// For every tenth run, replays the requests of a liveness hint and loses one message, a
    /// different one each time. Safety violations need more than a single loss.
    fn single_loss_run(&self, number: u64) -> Option<Run> {
        if self.is_unguided || number % SINGLE_LOSS_PERIOD != SINGLE_LOSS_PERIOD - 1 {
            return None;
        }
        let liveness_hints: Vec<&SwitchHint> = self
            .hints
            .iter()
            .filter(|hint| hint.rule_kind == RuleKind::Liveness)
            .collect();
        let turn = number / SINGLE_LOSS_PERIOD;
        let hint_count = liveness_hints.len() as u64;
        let hint = liveness_hints[turn.checked_rem(hint_count)? as usize];
        let scenario = Scenario {
            acts: hint.requests.clone(),
            ..hint.base.clone()
        };
        single_loss::run_with_single_loss(scenario, turn / hint_count, &self.limits)
    }

    /// Plays one of a program's scenarios, or random requests, with late messages whose effect is
    /// suspicious.
    fn late_message_run(&self, number: u64) -> Option<Run> {
        self.base.lab.spec().program?;
        if self.is_unguided || number % LATE_MESSAGE_PERIOD != LATE_MESSAGE_PERIOD - 1 {
            return None;
        }
        let seed = self.base.seed.wrapping_add(number);
        let mut rng = Rng::new(seed ^ SEED_SALT);
        let builtin = self
            .builtin_scenarios
            .get(rng.range(0, self.builtin_scenarios.len() as u64) as usize);
        let scenario = builtin.map_or_else(
            || self.random_within_limits(&self.base, seed),
            |builtin| Scenario {
                seed,
                ..builtin.clone()
            },
        );
        let late = late_messages::choose(&scenario, scenario.until_us, &self.limits, rng)?;
        late.is_suspicious().then(|| run(late.scenario))
    }

    /// Plays a program's first scenario with one crash, a later one each time. It takes turns with
    /// the settings of the other scenarios.
    fn single_crash_run(&self, number: u64) -> Option<Run> {
        self.base.lab.spec().program?;
        // The other strategies take odd numbers.
        if self.is_unguided || number % SINGLE_CRASH_PERIOD != SINGLE_CRASH_PERIOD - 2 {
            return None;
        }
        let first = self.builtin_scenarios.first()?;
        let mut setups = Vec::new();
        for other in &self.builtin_scenarios {
            if !setups.contains(&&other.setup) && has_same_processes(other, first) {
                setups.push(&other.setup);
            }
        }
        let turn = usize::try_from(number / SINGLE_CRASH_PERIOD).ok()?;
        let scenario = Scenario {
            setup: setups[turn % setups.len()].clone(),
            ..first.clone()
        };
        single_crash::run_with_single_crash(scenario, turn / setups.len(), &self.limits)
    }

    /// Merges a batch's results, given in any order. Returns the first failing run.
    pub fn merge_batch(&mut self, mut batch: Vec<RunResult>) -> Option<FailingRun> {
        batch.sort_by_key(|t| t.number);
        self.next_run_number = batch.last().map_or(self.next_run_number, |t| t.number + 1);
        let mut first = None;
        for result in batch {
            if self.coverage.add(&result.coverage) > 0
                && result.found.is_none()
                && !result.is_outside_assumptions
            {
                self.corpus.push(result.scenario);
            }
            first = first.or(result.found);
        }
        let surplus = self.corpus.len().saturating_sub(CORPUS_MAX);
        self.corpus.drain(..surplus);
        first
    }
}

/// A hint on how to expose a switch, taken from its example scenario. Omits the faults, which the
/// search must find.
#[derive(Clone, Debug)]
struct SwitchHint {
    /// The kind of rule that the switch breaks.
    rule_kind: RuleKind,
    /// The searched scenario with the example's length, and its settings for fields that the user
    /// left unset.
    base: Scenario,
    /// The example's requests, workloads and forced timeouts.
    requests: Vec<PlannedAction>,
}

fn switch_hints(base: &Scenario) -> Vec<SwitchHint> {
    base.setup
        .broken
        .iter()
        .filter_map(|name| switch_hint(base, name))
        .collect()
}

/// Takes the settings, the length and the requests from the scenario that demonstrates a switch.
fn switch_hint(base: &Scenario, name: &str) -> Option<SwitchHint> {
    let spec = base.lab.spec();
    let switch = spec.switches.iter().find(|switch| switch.name == name)?;
    let scenario = Scenario::parse(&spec.scenario(switch.scenario)?.json(), &[base.lab]).ok()?;
    let hinted = Scenario {
        setup: merged_setup(base, &scenario),
        until_us: scenario.until_us,
        ..base.clone()
    };

    // The requests are only valid if the chosen settings give the same processes.
    let mut requests = Vec::new();
    if has_same_processes(&hinted, &scenario) {
        requests = scenario.acts;
        requests.retain(|planned| {
            matches!(
                planned.act,
                Action::Request(_) | Action::Workload(_) | Action::Timeout { .. }
            )
        });
    }
    Some(SwitchHint {
        rule_kind: switch.sort,
        base: hinted,
        requests,
    })
}

/// The lab's unbroken built-in scenarios, with this search's switches set. Skips those with
/// workloads, which are slow and reveal little.
fn usable_builtin_scenarios(base: &Scenario, limits: &Limits) -> Vec<Scenario> {
    let read = |builtin: &BuiltinScenario| Scenario::parse(&builtin.json(), &[base.lab]).ok();
    let is_usable = |s: &Scenario| {
        s.setup.broken.is_empty() && !s.acts.iter().any(|a| matches!(a.act, Action::Workload(_)))
    };
    let with_base_setup = |scenario: Scenario| {
        Some(Scenario {
            setup: merged_setup(base, &scenario),
            ..scenario.clone()
        })
        .filter(|with_base_setup| has_same_processes(with_base_setup, &scenario))
    };
    let restricted = |mut scenario| {
        limits
            .try_restrict_scenario(&mut scenario)
            .then_some(scenario)
    };
    base.lab
        .spec()
        .scenarios
        .iter()
        // A search picks from this list by position, so more entries would change the results of
        // released seeds.
        .filter(|builtin| base.lab.spec().program.is_some() || !builtin.is_lesson())
        .filter_map(read)
        .filter(is_usable)
        .filter_map(with_base_setup)
        .filter_map(restricted)
        .collect()
}

/// The settings of `base`, with unset fields taken from `scenario`.
fn merged_setup(base: &Scenario, scenario: &Scenario) -> Setup {
    let params = base.lab.spec().setup;
    let mut setup = base.setup.clone();
    for name in scenario.setup.fields.names() {
        if base.setup.fields.explicit_value(name).is_none() {
            setup.fields.set_unless_default(
                params,
                name,
                scenario.setup.fields.value(params, name),
            );
        }
    }
    setup
}

/// Whether two scenarios have the same processes.
pub(crate) fn has_same_processes(scenario: &Scenario, other: &Scenario) -> bool {
    scenario
        .lab
        .machine(&scenario.setup)
        .is_ok_and(|machine| machine.names() == other.machine().names())
}
