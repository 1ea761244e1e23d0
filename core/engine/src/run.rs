//! A recorded run with a cursor: seek by snapshot and deterministic replay, act, and fork.

mod moment;
#[cfg(test)]
mod tests;
mod words;

use super::hash::TraceHash;
use super::history::History;
use super::sim::settle::Settling;
use super::sim::{Plan, Stage, World};
use lightcone_scenario::Scenario;
use lightcone_trace::{Act, Kind, PlannedAct, RecordId, Trace, Violation, When};
use std::rc::Rc;

/// Records between two snapshots at first. A replay of so many takes well under a millisecond. Tests have more of them.
const SNAPSHOT_EVERY: u32 = if cfg!(test) { 64 } else { 1024 };
/// Records that [`Run::play`] makes at a time.
const STRETCH: u32 = if cfg!(test) { 90 } else { 65_536 };
/// With more snapshots than this, every other one goes and the distance doubles: the number of copies of
/// the world stays bounded however long a run gets.
const SNAPSHOTS_MAX: usize = 256;

/// A recorded run with a cursor. Everything before the cursor has happened; what stands behind it in the
/// trace is the known future, which an act in the past replaces.
#[derive(Clone)]
pub struct Run {
    scenario: Scenario,
    plan: Plan,
    history: History,
    /// The end of what was recorded.
    head: World,
    /// Where the cursor is, unless it is at the head.
    past: Option<World>,
    snapshots: Vec<World>,
    every: u32,
    acts_made: u32,
    /// The hash of what was let go.
    let_go: TraceHash,
}

/// A broken rule, for reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolationReport {
    /// The record of kind `violation`.
    pub id: RecordId,
    /// The rule's name.
    pub rule: &'static str,
    /// One sentence.
    pub explain: String,
    /// The records that show it.
    pub events: Vec<RecordId>,
}

impl Run {
    /// A run that has not begun.
    pub fn new(scenario: Scenario) -> Run {
        let machine = scenario.machine();
        let head = World::new(&*machine, scenario.seed, scenario.network);
        Run {
            plan: Plan::new(&scenario.acts),
            history: History::new(machine),
            snapshots: vec![head.clone()],
            every: SNAPSHOT_EVERY,
            acts_made: 0,
            let_go: TraceHash::new(),
            past: None,
            head,
            scenario,
        }
    }

    /// What the run follows from, acts made so far included.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Names of the processes.
    pub fn names(&self) -> &[String] {
        self.history.machine.names()
    }

    /// What clients find before anybody has written: keys, and their values as JSON.
    pub fn contents(&self) -> Vec<(Rc<str>, String)> {
        self.history.machine.contents()
    }

    /// All records that were made so far, also behind the cursor.
    pub fn trace(&self) -> &Trace {
        &self.history.trace
    }

    /// Number of records before the cursor.
    pub fn position(&self) -> u32 {
        self.cursor().records
    }

    /// Time at the cursor, in microseconds.
    pub fn now_us(&self) -> u64 {
        self.cursor().now_us
    }

    /// The first position that the cursor can go to: 0, unless something was [let go](Run::let_go).
    pub fn first(&self) -> u32 {
        // Behind a snapshot, so that an act there finds one before it.
        match self.snapshots[0].records {
            0 => 0,
            records => records + 1,
        }
    }

    /// Lets go of what happened before a position, but for what is still needed. The cursor cannot go back there any more; the run goes on as
    /// it would have, with the same hash in the end. A little more may be kept than was asked for.
    pub fn discard_before(&mut self, before: u32) {
        let before = before.min(self.position().saturating_sub(1));
        let start = self.snapshots.iter().rposition(|s| s.records <= before).unwrap_or(0);
        if start == 0 {
            return;
        }
        self.snapshots.drain(..start);
        let Run { snapshots, history, let_go, .. } = self;
        let_go.take(history, snapshots[0].records);
        snapshots[0].discard_before(history);
    }

    /// Makes snapshots so rarely that a few lie among so many records: what is enough where nobody goes back.
    pub fn space_out_snapshots(&mut self, keep: u32) {
        if keep < u32::MAX {
            self.every = self.every.max((keep / 4).next_power_of_two());
        }
    }

    /// Plays to the end of the scenario, a stretch at a time. `look` sees the run after each of them, with all records of the stretch; then all
    /// but the last `keep` records, or a few more, are [let go](Run::let_go).
    ///
    /// # Errors
    /// What `look` says: the run stands still there.
    pub fn play<E>(&mut self, keep: u32, mut look: impl FnMut(&Run) -> Result<(), E>) -> Result<(), E> {
        self.space_out_snapshots(keep);
        loop {
            let over = self.seek_time(self.scenario.until_us, STRETCH);
            look(self)?;
            if over {
                return Ok(());
            }
            self.discard_before(self.position().saturating_sub(keep));
        }
    }

    /// Moves the cursor to just behind so many records, as far as there are any.
    pub fn seek(&mut self, position: u32) {
        self.play_head(u64::MAX, position);
        let position = position.min(self.head.records).max(self.first());
        if position == self.head.records && !self.head.unrecorded_progress {
            self.past = None;
            return;
        }
        let usable = |w: &&World| w.records < position || (w.records == position && !w.unrecorded_progress);
        let here = self.past.as_ref().filter(usable).map_or(0, |w| w.records);
        let snapshot =
            self.snapshots.iter().rposition(|s| s.records <= position).expect("the cursor stays behind the first one");
        let start = if here > self.snapshots[snapshot].records {
            self.past.take().expect("it was just looked at")
        } else {
            self.snapshots[snapshot].clone()
        };
        self.past = Some(self.replay(start, position));
    }

    /// Moves the cursor, forward or back, behind everything that happens until a time.
    /// At most `budget` new records are made; false when the budget was not enough.
    pub fn seek_time(&mut self, at_us: u64, budget: u32) -> bool {
        let goal = self.head.records.saturating_add(budget);
        let complete = self.head.now_us > at_us || !self.play_head(at_us, goal);
        let position = self.history.trace.count_until(at_us);
        if position == self.head.records && self.head.now_us <= at_us {
            self.past = None;
            return complete;
        }
        self.seek(position);
        // Where that time was let go, the cursor stands behind it already.
        if let Some(mut world) = self.past.take_if(|world| world.records == position) {
            // What happens without a record until then, such as an arrival at a paused process.
            let Run { plan, history, .. } = self;
            let moved = world.advance(&mut Stage { plan, history }, at_us);
            assert!(!moved, "every record until this time is made already");
            self.past = Some(world);
        }
        complete
    }

    /// Moves the cursor one record forward. False when nothing happens any more.
    pub fn step(&mut self) -> bool {
        let before = self.position();
        if self.past.is_none() && self.advance_head(u64::MAX) {
            return true;
        }
        self.seek(before + 1);
        self.position() > before
    }

    /// When the next record comes, if one does: in microseconds.
    pub fn next_us(&mut self) -> Option<u64> {
        let position = self.position();
        if position == self.head.records {
            // The cursor stays where it is while the head looks ahead.
            let here = self.past.take().unwrap_or_else(|| self.head.clone());
            let moved = self.advance_head(u64::MAX);
            self.past = Some(here);
            if !moved {
                return None;
            }
        }
        Some(self.history.trace.record(position).at_us)
    }

    /// Does something at the cursor, at a time not before it. What stood behind the cursor is replaced.
    pub fn act(&mut self, act: Act, at_us: u64) {
        let at_us = at_us.max(self.now_us());
        self.acts_made += 1;
        let when = self.when(at_us);
        // Whatever was looked up ahead of the cursor is made anew with the act in it.
        self.forget_future();
        let planned = PlannedAct { when, act };
        let position = self.head.records;
        // Acts of the forgotten future that have a time stay planned; those that waited for one of its records
        // cannot: the records will be others. An act in the middle of a step also replaces those that waited
        // for the record at the cursor.
        let kept = if let When::After(id) = when { id } else { position };
        self.plan.drop_anchored_from(kept);
        self.scenario.acts.retain(|a| !matches!(a.when, When::After(id) if id >= kept));
        self.scenario.acts.push(planned.clone());
        let index = self.plan.push(&planned);
        self.scenario.until_us = self.scenario.until_us.max(at_us);
        if let When::After(_) = when {
            self.snapshots.retain(|s| s.records < position);
            if !self.head.interrupt(index) {
                // The moment is made again from the plan with the act in it: what happened since the record without
                // a record of its own comes after the act.
                let start = self.snapshots.last().expect("the cursor stays behind the first one").clone();
                self.head = self.replay(start, position);
            }
        }
        self.advance_head(at_us);
    }

    /// Acts with a time that the cursor has not come to: their places in the scenario, in the order in which they will be made.
    pub fn planned(&self) -> Vec<usize> {
        let timed =
            |(place, act): (usize, &PlannedAct)| if let When::At(us) = act.when { Some((us, place)) } else { None };
        let mut timed: Vec<(u64, usize)> = self.scenario.acts.iter().enumerate().filter_map(timed).collect();
        timed.sort_unstable();
        timed.into_iter().skip(self.cursor().timed_done()).map(|(_, place)| place).collect()
    }

    /// Lets go of some of the [`planned`](Run::planned) acts, and of all that is known behind the cursor.
    pub fn unplan(&mut self, places: &[usize]) {
        let done = self.cursor().timed_done();
        let planned = self.planned();
        self.forget_future();
        let gone: Vec<usize> = (0..planned.len()).filter(|&n| places.contains(&planned[n])).map(|n| done + n).collect();
        self.plan.drop_timed(&gone);
        self.plan.drop_anchored_from(self.head.records);
        let (mut place, position) = (0, self.head.records);
        self.scenario.acts.retain(|act| {
            place += 1;
            !places.contains(&(place - 1)) && !matches!(act.when, When::After(id) if id >= position)
        });
    }

    /// Lets the run end no earlier than this, in microseconds.
    pub fn extend(&mut self, until_us: u64) {
        self.scenario.until_us = self.scenario.until_us.max(until_us);
    }

    /// Ends all faults at the cursor, but not before the scenario's end, and goes on until nothing moves any more but periodic traffic,
    /// at most 120 s of virtual time, or 20 min while there is news (longer where messages take longer than seconds); then liveness
    /// rules are checked. Acts that were still planned are dropped.
    /// False when something still moved at the cap.
    pub fn settle(&mut self) -> bool {
        self.settle_from(self.now_us().max(self.scenario.until_us))
    }

    /// The same with faults that end at a time of one's own, in microseconds, at the cursor or behind it.
    pub fn settle_from(&mut self, now_us: u64) -> bool {
        let position = self.position();
        let done = |a: &PlannedAct| match a.when {
            When::At(us) => us <= now_us,
            When::After(id) => id < position,
        };
        self.scenario.acts.retain(done);
        // The others keep their numbers: a snapshot may have one on its agenda.
        self.plan.drop_timed_after(now_us);
        self.plan.drop_anchored_from(position);
        self.act(Act::Settle, now_us);
        while self.head.settling.is_on() && self.advance_head(u64::MAX) {}
        // The verdict falls before some periodic event: its instant is played to the end, as a replay will play it.
        let end_us = self.head.now_us;
        while self.advance_head(end_us) {}
        self.scenario.until_us = self.scenario.until_us.max(self.head.now_us);
        !matches!(self.head.settling, Settling::Done { still_moves: true })
    }

    /// How often somebody has acted on this run since it was made.
    pub fn acts_made(&self) -> u32 {
        self.acts_made
    }

    /// The records that rules broken before the cursor name.
    pub fn blamed(&self) -> Vec<RecordId> {
        self.violations().into_iter().flat_map(|violation| violation.events).collect()
    }

    /// Whether a rule was broken before the cursor.
    pub fn is_violated(&self) -> bool {
        !self.cursor().violated.is_empty()
    }

    /// Rules broken before the cursor.
    pub fn violations(&self) -> Vec<ViolationReport> {
        let report = |&(_, id): &(&'static str, RecordId)| {
            let record = self.history.trace.record(id);
            assert!(record.kind == Kind::Violation, "a violation points at its record");
            let violation = self.history.violation(record).expect("a violation says what it is");
            let Violation { rule, explain, events } = violation;
            ViolationReport { id, rule, explain: explain.clone(), events: events.clone() }
        };
        self.cursor().violated.iter().map(report).collect()
    }

    /// A copy that shares the past: for branches.
    pub fn fork(&self) -> Run {
        self.clone()
    }

    /// Bytes that the snapshots and the trace of this run take, roughly.
    pub fn snapshots(&self) -> usize {
        self.snapshots.len()
    }

    fn cursor(&self) -> &World {
        self.past.as_ref().unwrap_or(&self.head)
    }

    /// Makes one more record at the head.
    fn advance_head(&mut self, limit_us: u64) -> bool {
        self.play_head(limit_us, self.head.records.saturating_add(1))
    }

    /// Makes records at the head until there are so many. False when there are fewer until `limit_us`.
    fn play_head(&mut self, limit_us: u64, goal: u32) -> bool {
        let mut due = self.next_snapshot();
        while self.head.records < goal {
            let Run { plan, history, head, .. } = self;
            if !head.advance(&mut Stage { plan, history }, limit_us) {
                return false;
            }
            if self.head.records >= due {
                self.snapshots.push(self.head.clone());
                if self.snapshots.len() > SNAPSHOTS_MAX {
                    self.thin();
                }
                due = self.next_snapshot();
            }
        }
        true
    }

    /// So many records begin the next block with a snapshot of its own. A block's length is a power of two.
    fn next_snapshot(&self) -> u32 {
        (self.snapshots.last().map_or(0, |s| s.records) | (self.every - 1)).saturating_add(1)
    }

    fn thin(&mut self) {
        self.every *= 2;
        let every = self.every;
        let mut last = None;
        self.snapshots.retain(|s| {
            let block = s.records / every;
            let first_of_block = last != Some(block);
            last = Some(block);
            first_of_block
        });
    }

    /// Moves a world of the past forward, up to a position.
    fn replay(&mut self, mut world: World, position: u32) -> World {
        let Run { plan, history, .. } = self;
        while world.records < position {
            let moved = world.advance(&mut Stage { plan, history }, u64::MAX);
            assert!(moved, "what was recorded can be replayed");
        }
        world
    }

    /// The form of an act's time that replays exactly.
    fn when(&mut self, at_us: u64) -> When {
        let world = self.cursor();
        let at_us = at_us.max(world.now_us);
        let position = world.records;
        if position > 0 && (world.mid_step() || self.next_us().is_some_and(|next| next <= at_us)) {
            return When::After(position - 1);
        }
        When::At(at_us)
    }

    fn forget_future(&mut self) {
        let Some(world) = self.past.take() else { return };
        let cut = world.records;
        world.cut(&mut self.history);
        self.snapshots.retain(|s| s.records < cut || s.records == 0);
        self.head = world;
    }
}

/// Runs a scenario to its end.
pub fn run(scenario: Scenario) -> Run {
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario);
    run.seek_time(until_us, u32::MAX);
    run
}
