//! A search through many runs, guided by what they see.
//!
//! Runs are made in batches. What a run does depends on its number and on what the batches before it have seen, never on
//! the runs beside it: so the answer is the same whoever makes the runs, and however many at a time.

use super::coverage::{Coverage, Covering};
use super::{Found, Limits, adversary, judge, one_lost, random_scenario, variant};
use crate::{Run, run};
use adversary::Start;
use lightcone_base::random::Dice;
use lightcone_scenario::Scenario;
use lightcone_tables::{Builtin, RuleKind, Setup};
use lightcone_trace::{Act, PlannedAct};
use std::convert::Infallible;

/// Runs of a batch.
pub const BATCH: u64 = 16;
/// Records of a long run that are kept.
const KEPT_RECORDS: u32 = 200_000;
/// Most runs that are kept to go on from; the oldest goes first.
const KEPT_MAX: usize = 64;
/// One run in so many only loses one message, where the lab says when a broken rule shows.
const ONE_LOST: u64 = 10;
/// Sets the dice that choose what is gone on from apart from those of the run.
const CHOICE: u64 = 0x6368_6f69_6365;

/// What came of one run.
#[derive(Clone, Debug)]
pub struct Tried {
    /// Which run it was.
    pub number: u64,
    /// What it has found.
    pub found: Option<Found>,
    /// What it has seen.
    pub coverage: Coverage,
    scenario: Scenario,
}

/// A search and what it has seen so far.
#[derive(Clone, Debug)]
pub struct Search {
    base: Scenario,
    /// For each broken rule what the lab says of when it shows.
    telling: Vec<Telling>,
    /// Sound scenarios of the lab, to go on from: what people thought worth showing is where a search does well to begin.
    known: Vec<Scenario>,
    limits: Limits,
    /// Random faults alone, and nothing is learned.
    plain: bool,
    next: u64,
    seen: Coverage,
    kept: Vec<Scenario>,
}

impl Search {
    /// A search that has tried nothing. A scenario without acts gets random requests and an adversary, one with acts
    /// other seeds.
    pub fn new(base: Scenario) -> Search {
        Search::at(base, 0, Coverage::default(), Vec::new())
    }

    /// The same search within limits. What faults there may be holds for random runs, and not for acts of the scenario.
    pub fn within(mut self, limits: Limits) -> Search {
        self.known.retain_mut(|known| limits.fit(known));
        self.limits = limits;
        self
    }

    /// The same search without an adversary, and without going on from runs that saw something new: to compare with.
    pub fn plain(mut self) -> Search {
        self.plain = true;
        self
    }

    /// The search goes on from a run, with what was seen before it and the runs that were kept.
    pub fn at(base: Scenario, next: u64, seen: Coverage, kept: Vec<Scenario>) -> Search {
        let (telling, known, limits) = (telling(&base), known(&base), Limits::default());
        Search { telling, known, base, limits, plain: false, next, seen, kept }
    }

    /// Runs that saw something new, to go on from.
    pub fn kept(&self) -> &[Scenario] {
        &self.kept
    }

    /// What it keeps to.
    pub fn limits(&self) -> &Limits {
        &self.limits
    }

    /// Leaves runs to others.
    pub fn skip(&mut self, runs: u64) {
        self.next += runs;
    }

    /// The first run of the next batch.
    pub fn next(&self) -> u64 {
        self.next
    }

    /// What all runs so far have seen.
    pub fn coverage(&self) -> &Coverage {
        &self.seen
    }

    /// Makes one run of the next batch.
    pub fn attempt(&self, number: u64) -> Tried {
        let mut covering = Covering::default();
        let mut run = self.made(number, &mut covering);
        let scenario = run.scenario().clone();
        let held = self.limits.condition.as_ref().map(|condition| condition.find(&run));
        run.settle();
        covering.take(&run);
        let coverage = covering.coverage();
        let found = match held {
            Some(held) => {
                held.map(|violation| Found { number, scenario: scenario.clone(), violation, liveness: false })
            }
            None => judge(number, scenario.clone(), &run, &self.limits),
        };
        Tried { number, found, coverage, scenario }
    }

    /// Makes a run. Where it may be long, it is covered on the way, and what is long past is let go.
    fn made(&self, number: u64, covering: &mut Covering) -> Run {
        let seed = self.base.seed.wrapping_add(number);
        let mut dice = Dice::new(seed ^ CHOICE);
        // With acts of its own, and now and then without, the run takes its course.
        if !self.base.acts.is_empty() {
            let mut run = Run::new(variant(&self.base, number));
            // A condition is looked for in the whole run.
            let keep = if self.limits.condition.is_some() { u32::MAX } else { KEPT_RECORDS };
            let Ok(()) = run.play(keep, |run| {
                covering.take(run);
                Ok::<(), Infallible>(())
            });
            return run;
        }
        if let Some(run) = self.one_lost(number) {
            return run;
        }
        if !self.plain && !self.known.is_empty() && dice.percent(15) {
            let known = &self.known[dice.range(0, self.known.len() as u64 - 1) as usize];
            let known = Scenario { seed, ..known.clone() };
            return match dice.percent(40) {
                true => run(known),
                false => adversary::play(&self.base, seed, &Start::Kept(&known), &self.limits),
            };
        }
        let (mut base, mut start) = (Scenario { until_us: 0, ..self.base.clone() }, Start::Random);
        if !self.plain && !self.telling.is_empty() && dice.percent(50) {
            let telling = &self.telling[dice.range(0, self.telling.len() as u64 - 1) as usize];
            base = telling.base.clone();
            if dice.percent(30) {
                start = Start::Requests(&telling.requests);
            }
        }
        if self.plain || dice.percent(7) {
            let mut scenario = random_scenario(base.lab, &base.setup, seed);
            self.limits.tame(&mut scenario);
            return run(scenario);
        }
        // Where the lab says when a broken rule shows, that leads further than what was new.
        let kept = if self.telling.is_empty() { 85 } else { 25 };
        if !self.kept.is_empty() && dice.percent(kept) {
            start = Start::Kept(&self.kept[dice.range(0, self.kept.len() as u64 - 1) as usize]);
        }
        adversary::play(&base, seed, &start, &self.limits)
    }

    /// Each tenth run, where a broken rule keeps somebody waiting: what is asked for where that shows, with one message lost, another one each
    /// time. What two believe at once takes more than that.
    fn one_lost(&self, number: u64) -> Option<Run> {
        if self.plain || number % ONE_LOST != ONE_LOST - 1 {
            return None;
        }
        let waits: Vec<&Telling> = self.telling.iter().filter(|telling| telling.sort == RuleKind::Liveness).collect();
        let (turn, rules) = (number / ONE_LOST, waits.len() as u64);
        let telling = waits[turn.checked_rem(rules)? as usize];
        let scenario = Scenario { acts: telling.requests.clone(), ..telling.base.clone() };
        one_lost::play(scenario, turn / rules, &self.limits)
    }

    /// Takes in what came of a batch, in any order. The first bad run, if there is one.
    pub fn take(&mut self, mut batch: Vec<Tried>) -> Option<Found> {
        batch.sort_by_key(|t| t.number);
        self.next = batch.last().map_or(self.next, |t| t.number + 1);
        let mut first = None;
        for tried in batch {
            if self.seen.add(&tried.coverage) > 0 && tried.found.is_none() {
                self.kept.push(tried.scenario);
            }
            first = first.or(tried.found);
        }
        let surplus = self.kept.len().saturating_sub(KEPT_MAX);
        self.kept.drain(..surplus);
        first
    }
}

/// When a broken rule shows, as the lab says by the scenario that it names for it. Its faults do not count: those are to be
/// found.
#[derive(Clone, Debug)]
struct Telling {
    /// What the rule is good for.
    sort: RuleKind,
    /// The scenario that is searched, with the settings added under which the rule shows, where none was chosen; and as long.
    base: Scenario,
    /// What is asked for, and the timers that run out at times the scenario names.
    requests: Vec<PlannedAct>,
}

fn telling(base: &Scenario) -> Vec<Telling> {
    let spec = base.lab.spec();
    let shown = |name: &&str| {
        let switch = spec.switches.iter().find(|s| s.name == *name)?;
        let scenario = Scenario::parse(&spec.scenario(switch.scenario)?.json(), &[base.lab]).ok()?;
        let told = Scenario { setup: setup_of(base, &scenario), until_us: scenario.until_us, ..base.clone() };
        // Requests to processes that are not there with the settings that were chosen make no sense.
        let same = has_its_cast(&told, &scenario);
        let mut requests = scenario.acts;
        requests.retain(|a| same && matches!(a.act, Act::Request(_) | Act::Workload(_) | Act::Timeout { .. }));
        Some(Telling { sort: switch.sort, base: told, requests })
    };
    base.setup.broken.iter().filter_map(shown).collect()
}

/// The scenarios of the lab in which nothing is broken, with the rules that are broken in this search. Those that only ask for much take
/// long and show little.
fn known(base: &Scenario) -> Vec<Scenario> {
    let read = |builtin: &Builtin| Scenario::parse(&builtin.json(), &[base.lab]).ok();
    let tells = |s: &Scenario| s.setup.broken.is_empty() && !s.acts.iter().any(|a| matches!(a.act, Act::Workload(_)));
    let ours = |scenario: Scenario| {
        Some(Scenario { setup: setup_of(base, &scenario), ..scenario.clone() })
            .filter(|ours| has_its_cast(ours, &scenario))
    };
    base.lab.spec().scenarios.iter().filter_map(read).filter(tells).filter_map(ours).collect()
}

/// The settings of a search, and those of another scenario where none were chosen.
fn setup_of(base: &Scenario, scenario: &Scenario) -> Setup {
    let (params, mut setup) = (base.lab.spec().setup, base.setup.clone());
    for name in scenario.setup.fields.names() {
        if base.setup.fields.given(name).is_none() {
            setup.fields.set_or_leave(params, name, scenario.setup.fields.value(params, name));
        }
    }
    setup
}

/// Whether a scenario has the processes of another one.
fn has_its_cast(ours: &Scenario, other: &Scenario) -> bool {
    ours.lab.machine(&ours.setup).is_ok_and(|machine| machine.names() == other.machine().names())
}
