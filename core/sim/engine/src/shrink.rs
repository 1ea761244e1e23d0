//! Minimises a failing run by delta debugging (Zeller and Hildebrandt, "Simplifying and isolating
//! failure-inducing input", IEEE Transactions on Software Engineering 28(2), 2002).
//!
//! Random choices first become explicit actions: each request of a workload, each late or lost
//! message. Actions are then removed in ever smaller chunks, and processes, settings, times and
//! values are simplified, until nothing changes. A candidate is accepted if the first watched rule
//! that it violates is still the same. A last pass retimes the run for readers.
//!
//! A *pass* tries the candidates of one kind of simplification, and a *round* is one sequence of
//! the repeated passes. The *best* candidate is the latest one that was accepted. The network is
//! *explicit* once its delay is constant and actions reproduce what was random.
//!
//! A [`Shrinker`] tries one candidate per step, so callers can pause or stop at any point.

mod candidate;
mod passes;
mod retime;

pub use candidate::{Candidate, CandidateResult};

use crate::explore::{Condition, Limits, is_liveness_rule, make_self_contained};
use crate::{Run, ViolationReport, run};
use candidate::{CandidateAction, CountFrom, Trigger};
use lightcone_base::format::identifier_to_words;
use lightcone_scenario::{Scenario, TITLE_BYTES_MAX};
use lightcone_trace::{ActionTime, RecordId};

/// Default limit on the number of runs.
pub const DEFAULT_BUDGET: u32 = 4_000;
/// Retiming gets one in this many runs of the budget.
const RETIME_BUDGET_DIVISOR: u32 = 10;
/// After a violation, the run continues for a quarter of its length, and this much more.
const SPARE_TIME_US: u64 = 100_000;
/// Up to this many actions, individual requests are kept even if workloads would be shorter.
pub const EXPANDED_ACTIONS_MAX: usize = 12;
/// A result with more actions gets another round, in which a single crash may replace all its
/// faults.
const SMALL_ACTIONS_MAX: usize = 8;
/// An explicit network is kept if it needs at most this many more actions than the random one.
const EXPLICIT_EXTRA_ACTIONS_MAX: usize = 2;

/// A way to make a scenario smaller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pass {
    /// The original scenario.
    Start,
    /// Removes actions, in chunks and then one by one.
    Acts,
    /// Expands workloads into individual requests.
    Requests,
    /// Turns random delays, losses and duplicates into actions.
    Messages,
    /// Removes pairs of related actions.
    Pairs,
    /// Removes processes.
    Processes,
    /// Simplifies settings, network and seed.
    Settings,
    /// Rounds times and moves them earlier.
    Times,
    /// Simplifies arguments and delays.
    Values,
    /// Ends the run earlier.
    End,
    /// Changes delays and times so that the diagram is easy to read.
    Retime,
}

impl Pass {
    /// What it does, in a few words.
    pub const fn description(self) -> &'static str {
        match self {
            Pass::Start => "original run",
            Pass::Acts => "actions removed",
            Pass::Requests => "load split into requests",
            Pass::Messages => "network randomness turned into actions",
            Pass::Pairs => "pairs of actions removed",
            Pass::Processes => "processes removed",
            Pass::Settings => "settings, network and seed simplified",
            Pass::Times => "times rounded and moved earlier",
            Pass::Values => "values simplified",
            Pass::End => "run shortened",
            Pass::Retime => "retimed for reading",
        }
    }
}

/// The result of a pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PassResult {
    pub pass: Pass,
    /// Number of candidates tried.
    pub tried: u32,
    /// Number of candidates accepted.
    pub kept: u32,
    /// The size after the pass.
    pub size: RunSize,
}

/// The size of a failing run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunSize {
    /// Number of actions. A workload counts as one.
    pub acts: usize,
    pub processes: usize,
    /// Number of records up to and including the violation.
    pub events: u32,
}

/// A minimised failing run.
#[derive(Clone, Debug)]
pub struct MinimisedRun {
    pub scenario: Scenario,
    pub violation: ViolationReport,
    /// True if the violation appears only when the run settles.
    pub settle: bool,
    /// The size of the original run.
    pub before: RunSize,
    /// The size of the minimised run.
    pub after: RunSize,
    /// Number of runs that shrinking took.
    pub runs: u32,
    /// The results of the passes, in order.
    pub stages: Vec<PassResult>,
}

impl MinimisedRun {
    /// Plays the scenario, and lets it settle if the violation needs that.
    pub fn replay(&self) -> Run {
        let mut run = run(self.scenario.clone());
        if self.settle {
            run.settle();
        }
        run
    }
}

/// The initial passes. Those in `REPEATED_PASSES` then repeat until nothing changes.
const INITIAL_PASSES: [Pass; 7] = [
    Pass::Acts,
    Pass::Requests,
    Pass::Acts,
    Pass::Processes,
    Pass::Settings,
    Pass::Messages,
    Pass::Acts,
];
const REPEATED_PASSES: [Pass; 8] = [
    Pass::Messages,
    Pass::Acts,
    Pass::Pairs,
    Pass::Processes,
    Pass::Settings,
    Pass::Times,
    Pass::Values,
    Pass::End,
];

/// The progress made in a round of passes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    None,
    /// Only times or values were simplified.
    Simplified,
    /// Something was removed.
    Reduced,
}

/// The consecutive actions that a candidate leaves out.
#[derive(Clone, Copy, Default)]
struct Chunk {
    start: usize,
    len: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Shrinking,
    Retiming,
    Done,
}

/// How often the network is made explicit: once early, and once more when little is left.
const EXPLICIT_ATTEMPTS_MAX: u32 = 2;

/// Minimises a failing run, one candidate per step.
pub struct Shrinker {
    rule: &'static str,
    limits: Limits,
    /// The faults that the lab tolerates.
    tolerated: Limits,
    needs_settling: bool,
    best: Candidate,
    best_result: CandidateResult,
    original_size: RunSize,
    budget: u32,
    run_count: u32,
    pass_results: Vec<PassResult>,
    /// Index into `INITIAL_PASSES` followed by `REPEATED_PASSES`.
    pass_index: usize,
    /// Number of candidates tried in this pass.
    tried_count: u32,
    /// Number of candidates accepted in this pass.
    accepted_count: u32,
    previous_round_progress: Progress,
    round_progress: Progress,
    /// The pass's untried candidates, next one last. Computed lazily.
    untried: Option<Vec<Candidate>>,
    /// Number of candidates rejected in this pass.
    rejected_count: usize,
    next_chunk: Chunk,
    /// The best candidate before the network was made explicit.
    before_explicit_network: Option<Candidate>,
    /// The best candidate before workloads were expanded.
    before_workload_expansion: Option<Candidate>,
    /// How often the network was made explicit.
    explicit_attempts: u32,
    /// Whether the passes have converged on a large result once.
    was_stuck: bool,
    phase: Phase,
}

impl Shrinker {
    /// Returns `None` if the scenario violates no rule, even after settling.
    pub fn new(scenario: &Scenario, budget: u32) -> Option<Shrinker> {
        Shrinker::with_limits(scenario, Limits::default(), budget)
    }

    /// Like [`Shrinker::new`], but preserves the condition in `limits` or, without one, a violation
    /// of a watched rule.
    pub fn with_limits(scenario: &Scenario, mut limits: Limits, budget: u32) -> Option<Shrinker> {
        let original_run = run(scenario.clone());
        let candidate = Candidate::from_scenario(scenario, &original_run);
        let mut result = candidate.run_until_violation(false, &limits);
        if result.violation.is_none() && limits.condition.is_none() {
            result = candidate.run_until_violation(true, &limits);
        }
        let violation = result.violation.as_ref()?;
        let rule = violation.rule;
        if !limits.watched.is_empty() {
            limits.watched = vec![rule];
        }
        let settle = result.needed_settling || is_liveness_rule(scenario, rule);
        let before = RunSize {
            acts: scenario.acts.len(),
            processes: original_run.names().len(),
            events: result.record_count,
        };
        let start = PassResult {
            pass: Pass::Start,
            tried: 1,
            kept: 1,
            size: before,
        };
        let mut shrinker = Shrinker {
            rule,
            limits,
            tolerated: Limits::from_spec(scenario.lab.spec()),
            needs_settling: settle,
            best: candidate,
            best_result: result,
            original_size: before,
            budget,
            run_count: 1,
            pass_results: vec![start],
            pass_index: 0,
            tried_count: 0,
            accepted_count: 0,
            previous_round_progress: Progress::Reduced,
            round_progress: Progress::None,
            untried: None,
            rejected_count: 0,
            next_chunk: Chunk::default(),
            before_explicit_network: None,
            before_workload_expansion: None,
            explicit_attempts: 0,
            was_stuck: false,
            phase: Phase::Shrinking,
        };
        shrinker.trim_after_violation();
        shrinker.begin_pass();
        Some(shrinker)
    }

    /// The rule that breaks.
    pub fn rule(&self) -> &'static str {
        self.rule
    }

    /// Runs made so far.
    pub fn runs(&self) -> u32 {
        self.run_count
    }

    /// The size of the smallest failing run so far.
    pub fn size(&self) -> RunSize {
        let processes = self.best.base.processes().len();
        RunSize {
            acts: self.best.actions.len(),
            processes,
            events: self.best_result.record_count,
        }
    }

    /// The results of the passes so far.
    pub fn pass_results(&self) -> &[PassResult] {
        &self.pass_results
    }

    /// Tries one candidate. Returns false when the run is minimal or the budget is used up.
    pub fn step(&mut self) -> bool {
        while self.phase != Phase::Done {
            if self.is_budget_spent() {
                self.revert_explicit_network_if_larger();
            } else if let Some(next) = self.next_candidate() {
                self.try_candidate(next);
                return true;
            }
            self.finish_pass();
        }
        false
    }

    /// Runs all remaining steps.
    pub fn finish(mut self) -> MinimisedRun {
        while self.step() {}
        self.best_so_far()
    }

    /// The smallest failing run so far.
    pub fn best_so_far(&self) -> MinimisedRun {
        let (mut scenario, settle) = make_self_contained(
            &self.best_result.scenario,
            self.rule,
            self.best_result.needed_settling,
        );
        if !self.best_result.needed_settling && self.limits.condition.is_none() {
            scenario.until_us = retime::readable_end_us(&self.best_result);
        }
        let mut after = self.size();
        // If settling has become an action of the scenario, count that action too.
        after.acts += usize::from(settle != self.best_result.needed_settling);
        scenario.title = minimised_title(&scenario, self.rule, self.limits.condition.as_ref());
        MinimisedRun {
            violation: self
                .best_result
                .violation
                .clone()
                .expect("the best candidate always violates the rule"),
            settle,
            before: self.original_size,
            after,
            runs: self.run_count,
            stages: self.pass_results.clone(),
            scenario,
        }
    }

    /// Whether the current phase has used up its share of the budget.
    fn is_budget_spent(&self) -> bool {
        let reserve = self.budget / RETIME_BUDGET_DIVISOR;
        match self.phase {
            Phase::Shrinking => self.run_count >= self.budget - reserve,
            Phase::Retiming | Phase::Done => {
                self.run_count >= self.budget || self.tried_count >= reserve
            }
        }
    }

    fn current_pass(&self) -> Pass {
        if self.phase != Phase::Shrinking {
            return Pass::Retime;
        }
        match INITIAL_PASSES.get(self.pass_index) {
            Some(pass) => *pass,
            None => REPEATED_PASSES[self.pass_index - INITIAL_PASSES.len()],
        }
    }

    /// The pass's next candidate that differs from the best one.
    fn next_candidate(&mut self) -> Option<Candidate> {
        if self.current_pass() == Pass::Acts {
            return self.without_next_chunk();
        }
        if self.untried.is_none() {
            let mut candidates = self.list_candidates();
            candidates.retain(|d| *d != self.best);
            if self.current_pass() == Pass::Retime {
                // One change can make a rejected one worthwhile, so those come round again.
                self.rejected_count %= candidates.len().max(1);
                candidates.rotate_left(self.rejected_count);
            } else {
                // The list is rebuilt after each accepted candidate. Skip as many as were rejected.
                candidates.drain(..self.rejected_count.min(candidates.len()));
            }
            candidates.reverse();
            self.untried = Some(candidates);
        }
        self.untried.as_mut().and_then(Vec::pop)
    }

    fn list_candidates(&self) -> Vec<Candidate> {
        let candidate = &self.best;
        let until_us = if self.needs_settling {
            candidate.base.until_us
        } else {
            self.best_result.at_us
        };
        match self.current_pass() {
            Pass::Requests if candidate.has_workloads() => {
                vec![candidate::expand_workloads(
                    candidate,
                    &run(self.best_result.scenario.clone()),
                    until_us,
                )]
            }
            Pass::Messages
                if self.explicit_attempts < EXPLICIT_ATTEMPTS_MAX
                    && candidate.has_random_network() =>
            {
                vec![candidate::with_explicit_network(
                    candidate,
                    &run(self.best_result.scenario.clone()),
                    until_us,
                )]
            }
            Pass::Pairs if self.was_stuck => [
                passes::with_single_crash(candidate, &self.best_result.run),
                passes::without_pairs(candidate),
            ]
            .concat(),
            Pass::Pairs => [
                passes::without_pairs(candidate),
                passes::slow_link_in_place_of_pairs(candidate),
            ]
            .concat(),
            Pass::Processes => passes::fewer_processes(candidate),
            Pass::Settings => [
                passes::without_holding(candidate),
                passes::simpler_settings(candidate),
            ]
            .concat(),
            Pass::Times => passes::rounder_times(candidate, &self.action_times_us()),
            Pass::Values => passes::simpler_values(candidate),
            Pass::End if self.needs_settling => passes::earlier_end(candidate),
            Pass::Retime => retime::retimed_variants(candidate),
            _ => Vec::new(),
        }
    }

    /// The time of each action in µs, including anchored actions.
    fn action_times_us(&self) -> Vec<u64> {
        let run = run(self.best_result.scenario.clone());
        let time = |(entry, id): (&CandidateAction, Option<RecordId>)| match (entry.trigger, id) {
            (Trigger::At(us), _) => us,
            (_, id) => id.map_or(0, |id| run.trace().record(id).at_us),
        };
        self.best
            .actions
            .iter()
            .zip(self.anchor_records(&run))
            .map(time)
            .collect()
    }

    /// The record that each action is anchored to in `run`; `None` for timed actions.
    fn anchor_records(&self, run: &Run) -> Vec<Option<RecordId>> {
        let anchored = self
            .best_result
            .scenario
            .acts
            .iter()
            .filter_map(|a| match a.when {
                ActionTime::After(id) if id < run.trace().len() => Some((id, &a.act)),
                _ => None,
            });
        let mut anchored: Vec<_> = anchored.collect();

        // Each record is used once, so that equal actions get their own anchors.
        let anchor = |entry: &CandidateAction| {
            if !matches!(entry.trigger, Trigger::AfterRecord { .. }) {
                return None;
            }
            let index = anchored
                .iter()
                .position(|(_, action)| **action == entry.action)?;
            let (record, _) = anchored.remove(index);
            Some(record)
        };
        self.best.actions.iter().map(anchor).collect()
    }

    /// Re-anchors actions for the current pass: by time if it removes actions, by count if it
    /// changes timing.
    fn reanchor_actions(&mut self) {
        if !self
            .best
            .actions
            .iter()
            .any(|s| matches!(s.trigger, Trigger::AfterRecord { .. }))
        {
            return;
        }
        let count_from = match self.current_pass() {
            Pass::Times | Pass::Values | Pass::Settings | Pass::Messages | Pass::Retime => {
                CountFrom::RunStart
            }
            _ => CountFrom::SameInstant,
        };
        let run = run(self.best_result.scenario.clone());
        let anchors = self.anchor_records(&run);
        for (entry, id) in self.best.actions.iter_mut().zip(anchors) {
            if let Some(id) = id {
                entry.trigger = candidate::trigger_for_record(&run, id, count_from);
            }
        }
    }

    /// The best candidate without the next chunk of actions. Chunks halve in size, from all actions
    /// down to one.
    fn without_next_chunk(&mut self) -> Option<Candidate> {
        let n = self.best.actions.len();
        let Chunk { mut start, mut len } = self.next_chunk;
        if start >= n {
            len = if len > n { n / 2 } else { len / 2 };
            start = 0;
        }
        if len == 0 || n == 0 {
            return None;
        }
        self.next_chunk = Chunk { start, len };
        let mut actions = self.best.actions.clone();
        actions.drain(start..(start + len).min(n));
        Some(self.best.with_actions(actions))
    }

    /// Whether a candidate with this result may replace the best one.
    fn is_acceptable(&self, result: &CandidateResult) -> bool {
        let violates_same_rule = result
            .violation
            .as_ref()
            .is_some_and(|violation| violation.rule == self.rule);
        // A fault that the protocol does not tolerate would violate the rule for another reason.
        let adds_untolerated_fault = self.tolerated.allows_scenario(&self.best_result.scenario)
            && !self.tolerated.allows_scenario(&result.scenario);
        if !violates_same_rule || adds_untolerated_fault {
            return false;
        }
        if result.run.has_unfair_violation() && !self.best_result.run.has_unfair_violation() {
            return false;
        }
        self.current_pass() != Pass::Retime || retime::is_clearer(result, &self.best_result)
    }

    /// Plays a candidate, and makes it the best one if it is acceptable.
    fn try_candidate(&mut self, candidate: Candidate) {
        self.run_count += 1;
        self.tried_count += 1;
        if self.current_pass() == Pass::Messages {
            self.explicit_attempts += 1;
        }

        let result = candidate.run_until_violation(self.needs_settling, &self.limits);
        if !self.is_acceptable(&result) {
            self.rejected_count += 1;
            self.next_chunk.start += self.next_chunk.len;
            return;
        }
        match self.current_pass() {
            Pass::Messages => self.before_explicit_network = Some(self.best.clone()),
            Pass::Requests => self.before_workload_expansion = Some(self.best.clone()),
            _ => {}
        }
        self.accepted_count += 1;
        let progress = if matches!(self.current_pass(), Pass::Times | Pass::Values) {
            Progress::Simplified
        } else {
            Progress::Reduced
        };
        self.round_progress = self.round_progress.max(progress);
        self.best = candidate;
        self.best_result = result;
        self.untried = None;
        self.trim_after_violation();
    }

    /// Drops actions after the violation. Leaves some spare time, since a smaller run may fail
    /// later.
    fn trim_after_violation(&mut self) {
        if self.best_result.needed_settling {
            return;
        }
        let at_us = self.best_result.at_us;
        let end_us = at_us.saturating_add(at_us / 4 + SPARE_TIME_US);
        self.best.base.until_us = self.best.base.until_us.min(end_us);
        self.best
            .actions
            .retain(|s| !matches!(s.trigger, Trigger::At(us) if us > at_us));
    }

    fn begin_pass(&mut self) {
        self.reanchor_actions();
        self.tried_count = 0;
        self.accepted_count = 0;
        self.rejected_count = 0;
        self.untried = None;
        self.next_chunk = Chunk {
            start: 0,
            len: self.best.actions.len().max(1),
        };
    }

    fn finish_pass(&mut self) {
        let tried = self.tried_count;
        let kept = self.accepted_count;
        if tried > 0 {
            self.pass_results.push(PassResult {
                pass: self.current_pass(),
                tried,
                kept,
                size: self.size(),
            });
        }
        if self.current_pass() == Pass::Acts {
            self.revert_explicit_network_if_larger();
        }
        if self.phase == Phase::Retiming {
            self.phase = Phase::Done;
            return;
        }
        self.pass_index += 1;
        if self.pass_index == INITIAL_PASSES.len() {
            self.previous_round_progress = Progress::Reduced;
            self.round_progress = Progress::None;
        }
        if self.pass_index == INITIAL_PASSES.len() + REPEATED_PASSES.len() {
            let last = self.previous_round_progress;
            let current = self.round_progress;
            // Times and values could keep changing forever, so stop after two rounds without other
            // progress.
            let converged = current == Progress::None || current.max(last) == Progress::Simplified;
            if converged {
                self.handle_convergence();
            }
            self.pass_index = INITIAL_PASSES.len();
            self.previous_round_progress = current;
            self.round_progress = Progress::None;
        }
        if self.is_budget_spent() {
            self.phase = Phase::Retiming;
        }
        self.begin_pass();
    }

    /// Ends the shrinking phase, unless another round may still help.
    fn handle_convergence(&mut self) {
        let has_reverted = self.revert_workload_expansion_if_larger();
        if has_reverted {
            return;
        }

        // The first time that the passes converge on a large result, go on, so that `Pass::Pairs`
        // can try a single crash in place of all faults.
        let is_large = self.best.actions.len() > SMALL_ACTIONS_MAX;
        if is_large && !self.was_stuck {
            self.was_stuck = true;
        } else {
            self.phase = Phase::Retiming;
        }
    }

    /// Reverts to the random network if the explicit one needs too many actions to be readable.
    fn revert_explicit_network_if_larger(&mut self) {
        let before = self.before_explicit_network.take();
        let max_actions = before.as_ref().map_or(0, |before| {
            before.actions.len() + EXPLICIT_EXTRA_ACTIONS_MAX
        });
        self.revert_if_larger(before, max_actions);
    }

    /// Reverts to workloads if too many individual requests remain, and returns whether it did.
    fn revert_workload_expansion_if_larger(&mut self) -> bool {
        let before = self.before_workload_expansion.take();
        self.revert_if_larger(before, EXPANDED_ACTIONS_MAX)
    }

    /// Reverts to `before` if the best candidate has grown and has more than `max_actions` actions.
    /// Returns whether it did.
    fn revert_if_larger(&mut self, before: Option<Candidate>, max_actions: usize) -> bool {
        let n = self.best.actions.len();
        let Some(before) = before.filter(|before| n > max_actions && n > before.actions.len())
        else {
            return false;
        };
        let result = before.run_until_violation(self.needs_settling, &self.limits);
        self.run_count += 1;
        self.best = before;
        self.best_result = result;
        self.trim_after_violation();
        true
    }
}

/// Minimises a failing scenario within `budget` runs; `None` if it violates no rule.
pub fn shrink(scenario: &Scenario, budget: u32) -> Option<MinimisedRun> {
    Shrinker::new(scenario, budget).map(Shrinker::finish)
}

/// A one-sentence title for a minimised scenario.
fn minimised_title(scenario: &Scenario, rule: &str, condition: Option<&Condition>) -> String {
    let spec = scenario.lab.spec();
    let broken = match scenario.setup.broken.as_slice() {
        [] => String::new(),
        switches => format!(" (broken: {})", identifier_to_words(&switches.join(", "))),
    };
    let description = spec.rule(rule).map_or("", |r| r.says);
    let mut title = match condition {
        Some(condition) => format!("{}{broken}: {}", spec.title, condition.text()),
        None => format!(
            "{}{broken}: {} is violated ({})",
            spec.title,
            identifier_to_words(rule),
            description.trim_end_matches('.')
        ),
    };
    title.truncate(title.floor_char_boundary(TITLE_BYTES_MAX));
    title
}
