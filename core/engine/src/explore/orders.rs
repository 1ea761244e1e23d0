//! Every order in which the messages of a small run can arrive, and its requests can come.
//!
//! From each state all next events are tried: any message under way arrives, any process takes in its next request, and,
//! where nothing is under way, time goes on. A state is known by what each process has been through: which messages,
//! requests and faults, in which order. So two orders that differ only in events of different processes, neither of which
//! knows of the other, lead to one state, and it is visited once. Whether a state was seen is known before it is made.
//!
//! Time stands still while messages are under way, and no timer runs out meanwhile. What is found is played once more on an
//! ordinary network, and counts only if the same rule breaks there.

mod known;
mod play;
#[cfg(test)]
mod tests;

use super::{Fault, Found, Limits, random_load};
use crate::history::History;
use crate::sim::{Plan, Stage, World};
use crate::{Run, run};
use known::Known;
use lightcone_base::random::{Dice, stir};
use lightcone_base::words::grouped;
use lightcone_scenario::Scenario;
use lightcone_tables::LinkRule;
use lightcone_trace::{Act, Kind, MessageId, NodeId, PlannedAct, When};

/// Events of one order, when nobody says otherwise.
pub const DEPTH: usize = 60;
/// Most acts of a scenario whose orders are tried.
pub const ACTS_MAX: usize = 64;
/// Requests of a run that is made up.
const REQUESTS: usize = 4;
/// A run that is made up has its requests within this, in microseconds.
const SPAN_US: u64 = 300_000;

/// What sets the events of a process's past apart.
const LOST: u64 = 1;
const CRASHED: u64 = 2;
const ACTED: u64 = 3;
const WAITED: u64 = 4;

/// What can come next.
#[derive(Clone, Copy, Debug)]
enum Event {
    /// A message arrives.
    Arrive { slot: u32, message: MessageId },
    /// A message is lost.
    Lose { slot: u32, message: MessageId },
    /// A process crashes and starts again at once.
    Crash(NodeId),
    /// An act of the scenario takes place.
    Act(usize),
    /// Time goes on.
    Wait,
}

/// How far an exploration has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Seen {
    /// States that were visited.
    pub states: u64,
    /// How often an event led to a state that was known.
    pub again: u64,
    /// Orders that came to an end.
    pub ends: u64,
    /// Orders that were cut off because they were too long.
    pub cut: u64,
    /// Events of the longest order.
    pub longest: usize,
    /// Orders in which a rule broke that holds on an ordinary network.
    pub unreal: u64,
}

impl Seen {
    /// What was covered and what was not, in words.
    pub fn covers(&self, whole: bool, depth: usize) -> String {
        let states = grouped(self.states);
        let all = if whole {
            format!("Every order was tried: {states} states.")
        } else if self.cut > 0 {
            format!("{states} states were seen; orders of more than {depth} events were not tried to their end.")
        } else {
            format!("{states} states were seen; there are more.")
        };
        format!(
            "{all} Not tried: timers that run out while messages are under way, and faults that were not asked for."
        )
    }
}

/// What came of a step.
#[derive(Debug)]
pub enum Next {
    /// There is more to try.
    More,
    /// A watched rule breaks in this order.
    Found(Box<Found>),
    /// Everything was tried.
    Over,
}

/// A state on the way, and what is still to be tried from there.
struct Place {
    /// It is gone when the last event has taken it over.
    world: Option<World>,
    /// What each process has been through, as a hash.
    pasts: Vec<u64>,
    /// Acts that have taken place, a bit each.
    done: u64,
    faults: u32,
    left: Vec<Event>,
}

/// An exploration of all orders, which makes one state a step.
pub struct Orders {
    base: Scenario,
    limits: Limits,
    depth: usize,
    history: History,
    plan: Plan,
    /// Where the acts of the scenario end in the plan: a crash and a restart for each process follow, and what settles.
    acts: usize,
    places: Vec<Place>,
    /// The events between the places.
    path: Vec<Event>,
    known: Known,
    /// What its sender had been through when it sent a message.
    born: Vec<u64>,
    seen: Seen,
}

impl Orders {
    /// The orders of a scenario's acts and messages, up to so many events. Of the limits count the watched rules, and, where
    /// they say how many there may be, losses and crashes.
    ///
    /// # Errors
    /// One sentence, where there are too many acts.
    pub fn new(scenario: &Scenario, limits: Limits, depth: usize) -> Result<Orders, String> {
        let base = single(scenario);
        if base.acts.len() > ACTS_MAX {
            let n = base.acts.len();
            return Err(format!("all orders can be tried of at most {ACTS_MAX} acts, and this run has {n}"));
        }
        let machine = base.machine();
        let n = machine.names().len() as NodeId;
        let mut plan = Plan::new(&[]);
        for planned in &base.acts {
            plan.hold(planned.act.clone());
        }
        for node in 0..n {
            plan.hold(Act::Crash(node));
            plan.hold(Act::Restart(node));
        }
        plan.hold(Act::Settle);
        let rule = LinkRule { loss_ppm: 0, duplicate_ppm: 0, ..base.network };
        let mut world = World::new(&*machine, base.seed, rule);
        let mut history = History::new(machine);
        world.begin(&mut Stage { plan: &plan, history: &mut history });
        let pasts: Vec<u64> = (0..n).map(|node| stir(0, u64::from(node))).collect();
        let faults = limits.most.unwrap_or(0);
        let acts = base.acts.len();
        let mut orders = Orders {
            base,
            limits,
            depth,
            history,
            plan,
            acts,
            places: Vec::new(),
            path: Vec::new(),
            known: Known::default(),
            born: Vec::new(),
            seen: Seen { states: 1, ..Seen::default() },
        };
        orders.note_births(&world, &pasts);
        orders.known.insert(sum(&pasts));
        let left = orders.events(&world, 0, faults);
        orders.places.push(Place { world: Some(world), pasts, done: 0, faults, left });
        Ok(orders)
    }

    /// What it keeps to.
    pub fn limits(&self) -> &Limits {
        &self.limits
    }

    /// How far it has come.
    pub fn seen(&self) -> Seen {
        self.seen
    }

    /// Whether everything was tried.
    pub fn is_over(&self) -> bool {
        self.places.is_empty()
    }

    /// The scenario whose orders are tried.
    pub fn scenario(&self) -> &Scenario {
        &self.base
    }

    /// Visits one more state.
    pub fn step(&mut self) -> Next {
        while let Some(place) = self.places.last_mut() {
            let Some(event) = place.left.pop() else {
                self.places.pop();
                self.path.pop();
                continue;
            };
            let last = place.left.is_empty();
            let pasts = self.after(event);
            if self.known.insert(sum(&pasts)) {
                return self.visit(event, pasts, last);
            }
            self.seen.again += 1;
        }
        Next::Over
    }

    /// What the processes have been through once an event has taken place.
    fn after(&self, event: Event) -> Vec<u64> {
        let place = self.places.last().expect("an event has a place");
        let mut pasts = place.pasts.clone();
        let mut one = |node: NodeId, what: u64| {
            let past = &mut pasts[usize::from(node)];
            *past = stir(*past, what);
        };
        let receiver = |message| self.history.trace.message(message).to;
        match event {
            Event::Arrive { message, .. } => one(receiver(message), self.born[message as usize]),
            Event::Lose { message, .. } => one(receiver(message), stir(LOST, self.born[message as usize])),
            Event::Crash(node) => one(node, CRASHED),
            Event::Act(act) => match asked(&self.base.acts[act].act) {
                Some(node) => one(node, stir(ACTED, act as u64)),
                None => pasts.iter_mut().for_each(|past| *past = stir(*past, stir(ACTED, act as u64))),
            },
            Event::Wait => pasts.iter_mut().for_each(|past| *past = stir(*past, WAITED)),
        }
        pasts
    }

    /// Makes a state, and lists what can come next.
    fn visit(&mut self, event: Event, pasts: Vec<u64>, last: bool) -> Next {
        let Place { world, done, faults, .. } = self.places.last_mut().expect("an event has a place");
        let (mut done, mut faults) = (*done, *faults);
        let world = if last { world.take() } else { world.clone() };
        let mut world = world.expect("only the last event takes it over");
        world.cut(&mut self.history);
        self.born.truncate(world.sent() as usize);
        let Orders { plan, history, base, acts, .. } = self;
        let mut stage = Stage { plan, history };
        let mut moved = true;
        match event {
            Event::Arrive { slot, .. } => world.arrive(&mut stage, slot),
            Event::Lose { slot, .. } => {
                faults -= 1;
                world.lose_one(&mut stage, slot);
            }
            Event::Crash(node) => {
                faults -= 1;
                let first = *acts as u32 + 2 * u32::from(node);
                world.perform(&mut stage, first);
                world.perform(&mut stage, first + 1);
            }
            Event::Act(act) => {
                done |= 1 << act;
                world.perform(&mut stage, act as u32);
            }
            Event::Wait => moved = world.wait(&mut stage, base.until_us),
        }
        self.path.push(event);
        if !moved {
            return self.end(world, done);
        }
        self.seen.states += 1;
        self.seen.longest = self.seen.longest.max(self.path.len());
        self.note_births(&world, &pasts);
        let mut left = Vec::new();
        match self.broken(&world) {
            None => left = self.events(&world, done, faults),
            Some(rule) => {
                if let Some(found) = self.judge(rule, false) {
                    self.path.pop();
                    return Next::Found(found);
                }
            }
        }
        self.places.push(Place { world: Some(world), pasts, done, faults, left });
        Next::More
    }

    /// Nothing moves any more: liveness is judged.
    fn end(&mut self, mut world: World, done: u64) -> Next {
        let all = done.count_ones() as usize == self.acts;
        if all {
            self.seen.ends += 1;
            let settle = self.acts as u32 + 2 * self.history.machine.names().len() as u32;
            let Orders { plan, history, .. } = self;
            world.come_to_rest(&mut Stage { plan, history }, settle);
            if let Some(found) = self.broken(&world).and_then(|rule| self.judge(rule, true)) {
                self.path.pop();
                return Next::Found(found);
            }
        }
        self.path.pop();
        Next::More
    }

    /// The first rule that has broken and counts.
    fn broken(&self, world: &World) -> Option<&'static str> {
        world.violated.iter().map(|&(rule, _)| rule).find(|rule| self.limits.counts(rule))
    }

    /// What has broken, if it breaks on an ordinary network, too.
    fn judge(&mut self, rule: &'static str, settled: bool) -> Option<Box<Found>> {
        let found = self.played(rule, settled);
        self.seen.unreal += u64::from(found.is_none());
        found.map(Box::new)
    }

    fn note_births(&mut self, world: &World, pasts: &[u64]) {
        for id in self.born.len() as u32..world.sent() {
            let m = self.history.trace.message(id);
            self.born.push(stir(pasts[usize::from(m.from)], u64::from(m.to) << 32 | u64::from(m.n)));
        }
    }

    /// What can come next. The last one is tried first.
    fn events(&mut self, world: &World, done: u64, faults: u32) -> Vec<Event> {
        if self.path.len() >= self.depth {
            self.seen.cut += 1;
            return Vec::new();
        }
        let arrivals = world.arrivals();
        let mut events = Vec::new();
        if faults > 0 {
            if self.limits.faults.contains(&Fault::Crash) {
                let nodes = 0..self.history.machine.names().len() as NodeId;
                events.extend(nodes.filter(|node| world.is_up(*node)).map(Event::Crash));
            }
            if self.limits.faults.contains(&Fault::Loss) {
                events.extend(arrivals.iter().map(|(slot, f)| Event::Lose { slot: *slot, message: f.message }));
            }
        }
        if arrivals.is_empty() {
            events.push(Event::Wait);
        }
        events.extend((0..self.acts).rev().filter(|act| self.is_due(*act, done)).map(Event::Act));
        events.extend(arrivals.iter().rev().map(|(slot, f)| Event::Arrive { slot: *slot, message: f.message }));
        events
    }

    /// Whether an act can come next: requests of one process keep their order, and so does everything else.
    fn is_due(&self, act: usize, done: u64) -> bool {
        let is_done = |act: usize| done >> act & 1 == 1;
        let acts = &self.base.acts;
        let node = asked(&acts[act].act);
        let waits = |before: usize| {
            let other = asked(&acts[before].act);
            node.is_none() || other.is_none() || other == node
        };
        !is_done(act) && (0..act).all(|before| is_done(before) || !waits(before))
    }
}

/// What all processes have been through.
fn sum(pasts: &[u64]) -> u64 {
    pasts.iter().fold(0, |sum, past| sum.wrapping_add(*past))
}

/// Who is asked, where an act is a request.
fn asked(act: &Act) -> Option<NodeId> {
    match act {
        Act::Request(request) => Some(request.node),
        _ => None,
    }
}

/// The same scenario with each request of a workload as an act; one without acts gets a few random requests.
fn single(scenario: &Scenario) -> Scenario {
    let mut single = scenario.clone();
    if scenario.acts.is_empty() {
        let mut dice = Dice::new(scenario.seed);
        let processes = scenario.processes();
        single.until_us = SPAN_US;
        let operations = scenario.lab.spec().operations;
        single.acts = operations.iter().filter_map(|o| random_load(&mut dice, o, &processes, SPAN_US)).collect();
    }
    if !single.acts.iter().any(|a| matches!(a.act, Act::Workload(_))) {
        return single;
    }
    let mut requests = requests(&run(single.clone()));
    if scenario.acts.is_empty() {
        requests.truncate(REQUESTS);
    }
    single.acts.retain(|a| !matches!(a.act, Act::Workload(_) | Act::Request(_)));
    single.acts.extend(requests);
    single.acts.sort_by_key(|a| match a.when {
        When::At(us) => us,
        When::After(_) => 0,
    });
    single.until_us = scenario.until_us;
    single
}

/// All requests of a run, with their times.
fn requests(run: &Run) -> Vec<PlannedAct> {
    let trace = run.trace();
    let taken_in = (0..trace.len()).filter(|id| trace.record(*id).kind == Kind::Request);
    let planned = taken_in
        .filter_map(|id| Some(PlannedAct { when: When::At(trace.record(id).at_us), act: run.act_of(id)?.clone() }));
    planned.collect()
}
