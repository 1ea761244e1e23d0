//! A recorded run with a cursor: seek by snapshot and deterministic replay, apply actions, and
//! fork.
//!
//! - A *position* is a number of records. The *head* is the state after the last record simulated
//!   so far, and the *cursor* is the state that callers see, at or before the head.
//! - A state has *unrecorded progress* if it has done work since its last record without writing
//!   another, such as arming a timer. So two states at the same position can differ.
//! - An action is either *timed* ([`ActionTime::At`]) or *anchored* ([`ActionTime::After`]). An
//!   anchored action directly follows a given record, so it can fall in the middle of a step.
//! - During a period of *holding*, no message arrives and no timer fires unless an action says so.

mod builder;
mod crash_points;
mod debugger;
mod explain;
mod frame;
mod hints;
mod in_transit;
mod labels;
mod names;
mod narration;
mod play_out;
mod traffic;
mod unchecked;

pub use builder::ScenarioBuilder;
pub use frame::raised_error;
pub use hints::HintSource;
pub use in_transit::{MessageInTransit, Obstacle};
pub use play_out::{PlayedOut, WaitReason};
pub use traffic::{is_ignored_request, traffic_pattern};
pub use unchecked::{
    NOT_SETTLED, RulesVerdict, UncheckedReason, eventual_violation, unchecked_reasons,
};

use super::hash::TraceHasher;
use super::record_store::RecordStore;
use super::sim::settle::SettleState;
use super::sim::{ActionPlan, NO_TIME_LIMIT, RunShared, World};
use lightcone_base::sort::sort_by_key;
use lightcone_protocol::{BrokenAssumption, Interrupt, Interruption, InterruptionKind};
use lightcone_scenario::Scenario;
use lightcone_spec::RuleKind;
use lightcone_trace::Violation;
use lightcone_trace::{Action, ActionTime, NodeId, PlannedAction, RecordId, RecordKind, Trace};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Initial number of records between snapshots. Replaying them takes well under a millisecond.
const INITIAL_SNAPSHOT_INTERVAL: u32 = 1024;
/// Records per batch in [`Run::play`].
const BATCH_RECORDS: u32 = 65_536;
/// Above this count, every other snapshot is dropped and their spacing doubles, which bounds their
/// memory.
const SNAPSHOTS_MAX: usize = 256;
/// A snapshot copies the messages in transit. With at most this many for each record up to the next
/// one, snapshots take less memory than the records, even if messages multiply.
const SNAPSHOT_FLIGHTS_PER_RECORD_MAX: u32 = 2;
/// A number of records that no run reaches.
const NO_RECORD_LIMIT: u32 = u32::MAX;

/// A recorded run with a cursor. Records after the cursor are the known future; acting at the
/// cursor replaces them.
#[derive(Clone)]
pub struct Run {
    scenario: Scenario,
    /// The names that the scenario gives to events, by process and the event's number there.
    event_names: Rc<BTreeMap<(NodeId, u32), String>>,
    plan: ActionPlan,
    pub(crate) store: RecordStore,
    /// The state after the last record.
    head: World,
    /// The state at the cursor; `None` if the cursor is at the head.
    cursor_world: Option<World>,
    /// Set if the last seek was by time and reached that time.
    last_time_seek: Option<TimeSeek>,
    /// Earlier states to replay from, oldest first. Never empty.
    snapshots: Vec<World>,
    /// The number of records between snapshots.
    snapshot_interval: u32,
    applied_action_count: u32,
    /// The hash of the discarded records.
    discarded_hash: TraceHasher,
    interruption: Option<Interruption>,
}

/// Where a seek by time ended. No record lies between `position` and `at_us`.
#[derive(Clone, Copy)]
struct TimeSeek {
    position: u32,
    /// The time that was asked for, which may be later than the last record's.
    at_us: u64,
}

/// A broken rule, for reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolationReport {
    /// The record of kind `violation`.
    pub id: RecordId,
    pub rule: &'static str,
    /// One sentence that explains the violation.
    pub explain: String,
    /// The records that show it.
    pub events: Vec<RecordId>,
}

impl Run {
    /// A run that has not begun.
    pub fn new(scenario: Scenario) -> Run {
        let mut machine = scenario.machine();
        if scenario.has_user_names() {
            machine.set_display_names(scenario.display_names());
        }
        let head = World::new(&*machine, scenario.seed, scenario.network);
        Run {
            plan: ActionPlan::new(&scenario.acts).with_holding(scenario.setup.hold_periods()),
            event_names: Rc::new(scenario.event_names()),
            store: RecordStore::new(machine),
            snapshots: vec![head.clone()],
            snapshot_interval: INITIAL_SNAPSHOT_INTERVAL,
            applied_action_count: 0,
            discarded_hash: TraceHasher::new(),
            interruption: None,
            cursor_world: None,
            last_time_seek: None,
            head,
            scenario,
        }
    }

    /// A run that checks no rules, which take most of a program's time.
    pub(crate) fn without_checks(scenario: Scenario) -> Run {
        let mut run = Run::new(scenario);
        run.head.has_checks = false;
        run.snapshots[0].has_checks = false;
        run
    }

    /// The scenario that reproduces this run, including actions made so far.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// The ids of the processes. People read [`Run::display_names`].
    pub fn names(&self) -> &[String] {
        self.store.machine.names()
    }

    /// The keys that exist before the first write, with their values as JSON.
    pub fn initial_contents(&self) -> Vec<(Rc<str>, String)> {
        self.store.machine.contents()
    }

    /// All records so far, including those after the cursor.
    pub fn trace(&self) -> &Trace {
        &self.store.trace
    }

    /// Number of records before the cursor.
    pub fn position(&self) -> u32 {
        self.cursor().record_count
    }

    /// Time at the cursor, in microseconds.
    pub fn now_us(&self) -> u64 {
        self.cursor().now_us
    }

    /// The earliest position of the cursor: 0, unless records were
    /// [discarded](Run::discard_before).
    pub fn first_position(&self) -> u32 {
        // One past the first snapshot, because acting needs an earlier snapshot to replay from.
        match self.snapshots[0].record_count {
            0 => 0,
            records => records + 1,
        }
    }

    /// Discards history up to the last snapshot at or before `before`, except for what is still
    /// referenced. The cursor can no longer go there. The rest of the run and its hash are
    /// unaffected.
    pub fn discard_before(&mut self, before: u32) {
        let before = before.min(self.position().saturating_sub(1));
        let start = self
            .snapshots
            .iter()
            .rposition(|s| s.record_count <= before)
            .unwrap_or(0);
        if start == 0 {
            return;
        }
        self.snapshots.drain(..start);
        let first = &self.snapshots[0];
        self.discarded_hash
            .hash_records_until(&self.store, first.record_count);
        first.discard_before(&mut self.store);
    }

    /// Takes only a few snapshots per `keep` records, which is enough for runs that never seek
    /// backwards. Does nothing if `keep` is `u32::MAX`, which means that all records are kept.
    pub fn space_out_snapshots(&mut self, keep: u32) {
        const SNAPSHOTS_PER_KEEP_MAX: u32 = 16;
        if keep < NO_RECORD_LIMIT {
            let interval = (keep / SNAPSHOTS_PER_KEEP_MAX).next_power_of_two();
            self.snapshot_interval = self.snapshot_interval.max(interval);
        }
    }

    /// Plays to the end of the scenario in batches. After each batch, calls `on_batch` and then
    /// [discards](Run::discard_before) old records, keeping at least `keep`. Stops at the first
    /// error from `on_batch`.
    pub fn play<E>(
        &mut self,
        keep: u32,
        on_batch: impl FnMut(&Run) -> Result<(), E>,
    ) -> Result<(), E> {
        play_in_batches(self, BATCH_RECORDS, keep, on_batch)
    }

    /// Moves the cursor to just after the first `position` records, clamped to the available range.
    pub fn seek(&mut self, position: u32) {
        self.last_time_seek = None;
        self.advance_head_to(NO_TIME_LIMIT, position);
        let position = position
            .min(self.head.record_count)
            .max(self.first_position());

        // The cursor must stop directly after the record. So the head can serve as the cursor only
        // if it has done nothing since.
        if position == self.head.record_count && !self.head.unrecorded_progress {
            self.cursor_world = None;
            return;
        }

        // States cannot run backwards, so replay from the nearest earlier one. That is the cursor
        // itself during playback, and otherwise a snapshot.
        let is_not_past_position = |world: &&World| {
            world.record_count < position
                || (world.record_count == position && !world.unrecorded_progress)
        };
        let cursor_position = self
            .cursor_world
            .as_ref()
            .filter(is_not_past_position)
            .map_or(0, |w| w.record_count);
        let snapshot = self
            .snapshots
            .iter()
            .rposition(|s| s.record_count <= position)
            .expect("the cursor is never before the first snapshot");
        let start = if cursor_position > self.snapshots[snapshot].record_count {
            self.cursor_world
                .take()
                .expect("only an existing cursor can be ahead of a snapshot")
        } else {
            self.snapshots[snapshot].clone()
        };
        self.cursor_world = Some(self.replay(start, position));
    }

    /// Moves the cursor to just after the last record at or before `at_us`. Simulates at most
    /// `budget` new records, and returns false if that was not enough.
    pub fn seek_time(&mut self, at_us: u64, budget: u32) -> bool {
        let goal = self.head.record_count.saturating_add(budget);
        let mut is_complete = true;
        if self.head.now_us <= at_us {
            // If the head reaches the goal, the budget is spent and more records may be due.
            let has_spent_budget = self.advance_head_to(at_us, goal);
            is_complete = !has_spent_budget;
        }

        let position = self.store.trace.count_until(at_us);
        let time_seek = is_complete.then_some(TimeSeek { position, at_us });
        if position == self.head.record_count && self.head.now_us <= at_us {
            self.cursor_world = None;
            self.last_time_seek = time_seek;
            return is_complete;
        }

        self.seek(position);
        self.last_time_seek = time_seek;
        // If the records up to `at_us` were discarded, the seek ended at a later position. Then
        // leave the cursor there.
        if let Some(mut world) = self
            .cursor_world
            .take_if(|world| world.record_count == position)
        {
            // Apply events that write no record, such as an arrival at a paused process.
            let Run { plan, store, .. } = self;
            let wrote_record = world.advance(&mut RunShared { plan, store }, at_us);
            assert!(!wrote_record, "all records up to this time already exist");
            self.cursor_world = Some(world);
        }
        is_complete
    }

    /// Moves the cursor one record forward. Returns false if there are no more events.
    pub fn step(&mut self) -> bool {
        let before = self.position();
        let is_at_head = self.cursor_world.is_none();
        if is_at_head {
            let wrote_record = self.advance_head(NO_TIME_LIMIT);
            if wrote_record {
                return true;
            }
        }
        self.seek(before + 1);
        self.position() > before
    }

    /// The time of the next record, if there is one.
    pub fn next_us(&mut self) -> Option<u64> {
        let position = self.position();
        if position == self.head.record_count {
            // The cursor stays where it is while the head looks ahead.
            let cursor_world = self
                .cursor_world
                .take()
                .unwrap_or_else(|| self.head.clone());
            let wrote_record = self.advance_head(NO_TIME_LIMIT);
            self.cursor_world = Some(cursor_world);
            if !wrote_record {
                return None;
            }
        }
        Some(self.store.trace.record(position).at_us)
    }

    /// Performs an action at the cursor, at `at_us` or the cursor's time if that is later. Replaces
    /// all later records.
    pub fn apply_action(&mut self, action: Action, at_us: u64) {
        let at_us = at_us.max(self.now_us());
        self.applied_action_count += 1;
        let when = self.choose_action_time(at_us);

        // Records after the cursor must be recomputed with the action.
        self.discard_future();
        let planned = PlannedAction { when, act: action };
        let position = self.head.record_count;

        // Future actions with a time stay planned. Actions anchored to future records are dropped,
        // because the record ids will change. An action in the middle of a step also replaces those
        // anchored to the record at the cursor.
        let first_stale_anchor = if let ActionTime::After(id) = when {
            id
        } else {
            position
        };
        self.plan.drop_anchored_from(first_stale_anchor);
        self.scenario
            .acts
            .retain(|a| !matches!(a.when, ActionTime::After(id) if id >= first_stale_anchor));

        self.scenario.acts.push(planned.clone());
        let index = self.plan.push(&planned);
        self.scenario.until_us = self.scenario.until_us.max(at_us);

        if let ActionTime::After(_) = when {
            // A snapshot at this position would lack the action among its pending jobs.
            self.snapshots.retain(|s| s.record_count < position);
            let is_inserted = self.head.try_insert_action(index);
            if !is_inserted {
                // Replay with the new plan, so that the action precedes any unrecorded progress
                // since the last record.
                let start = self
                    .snapshots
                    .last()
                    .expect("the cursor is never before the first snapshot")
                    .clone();
                self.head = self.replay(start, position);
            }
        }
        self.advance_head(at_us);
    }

    /// Indices into the scenario's actions of the timed actions after the cursor, in execution
    /// order.
    pub fn planned_action_indices(&self) -> Vec<usize> {
        let mut timed = Vec::new();
        for (index, action) in self.scenario.acts.iter().enumerate() {
            if let ActionTime::At(us) = action.when {
                timed.push((us, index));
            }
        }
        sort_by_key(&mut timed, |&entry| entry);
        timed
            .into_iter()
            .skip(self.cursor().timed_actions_done)
            .map(|(_, index)| index)
            .collect()
    }

    /// Removes the given [planned](Run::planned_action_indices) actions, and all records after the
    /// cursor.
    pub fn remove_planned_actions(&mut self, indices: &[usize]) {
        let performed_count = self.cursor().timed_actions_done;
        let planned = self.planned_action_indices();
        self.discard_future();

        // The plan numbers its timed actions in execution order, including those already performed.
        let removed: Vec<usize> = (0..planned.len())
            .filter(|&n| indices.contains(&planned[n]))
            .map(|n| performed_count + n)
            .collect();
        self.plan.drop_timed(&removed);
        self.plan.drop_anchored_from(self.head.record_count);

        let mut index = 0;
        let position = self.head.record_count;
        self.scenario.acts.retain(|action| {
            let is_removed = indices.contains(&index);
            let has_stale_anchor = matches!(action.when, ActionTime::After(id) if id >= position);
            index += 1;
            !is_removed && !has_stale_anchor
        });
    }

    /// Extends the scenario to at least `until_us`.
    pub fn extend(&mut self, until_us: u64) {
        self.scenario.until_us = self.scenario.until_us.max(until_us);
    }

    /// Replaces the scenario's steps, which do not affect the run.
    pub fn set_steps(&mut self, steps: Vec<lightcone_scenario::Step>) {
        self.scenario.steps = steps;
    }

    pub fn set_title(&mut self, title: String) {
        self.scenario.title = title;
    }

    /// Ends all faults, runs until only periodic traffic remains, then checks liveness.
    ///
    /// Starts at the cursor or the scenario's end, whichever is later, and drops actions planned
    /// after that. Returns false if the system is still active at the deadline: 120 s of virtual
    /// time, 20 min while there is progress, or more on very slow links.
    pub fn settle(&mut self) -> bool {
        self.settle_from(self.now_us().max(self.scenario.until_us))
    }

    /// Like [`Run::settle`], but ends the faults at `now_us`, which must not be before the cursor.
    pub fn settle_from(&mut self, now_us: u64) -> bool {
        let position = self.position();
        let is_performed = |a: &PlannedAction| match a.when {
            ActionTime::At(us) => us <= now_us,
            ActionTime::After(id) => id < position,
        };
        self.scenario.acts.retain(is_performed);
        // The remaining actions keep their indices, because a snapshot's pending jobs may refer to
        // them.
        self.plan.drop_timed_after(now_us);
        self.plan.drop_anchored_from(position);

        // The settle action releases held messages and timers. End the scenario's periods of
        // holding at the same time, so that the scenario still describes this run.
        let periods = self.scenario.setup.hold_periods_mut();
        periods.retain(|period| period.from_us <= now_us);
        if let Some(last) = periods.last_mut() {
            last.until_us = Some(
                last.until_us
                    .map_or(now_us, |until_us| until_us.min(now_us)),
            );
        }
        self.plan = std::mem::take(&mut self.plan).with_holding(periods);

        self.apply_action(Action::Settle, now_us);
        while self.head.settling.is_in_progress() && self.advance_head(NO_TIME_LIMIT) {}

        // The scenario will last until the liveness check, and a replay of it includes every record
        // of that instant. So simulate the rest of the instant here too.
        let end_us = self.head.now_us;
        while self.advance_head(end_us) {}
        self.scenario.until_us = self.scenario.until_us.max(self.head.now_us);
        !matches!(
            self.head.settling,
            SettleState::Done {
                still_active: true,
                ..
            }
        )
    }

    /// How long a scenario must last for a replay to get to a violation.
    #[doc(hidden)]
    pub fn time_to_reach_us(&self, violation: RecordId) -> u64 {
        let at_us = self.trace().record(violation).at_us;
        match self.head.settling {
            SettleState::Done {
                checked_us,
                recorded_us,
                ..
            } if recorded_us == at_us => checked_us,
            _ => at_us,
        }
    }

    /// Whether anything will happen after the cursor without another action.
    pub fn has_pending_events(&self) -> bool {
        self.cursor().has_pending_events(&self.plan)
    }

    /// If this is a program's scenario that calls `settle` and sets no end, moves the end to where
    /// the run has settled. The cursor stays where it is.
    pub fn extend_until_settled(&mut self) {
        if !self.scenario.ends_when_settled() {
            return;
        }
        let mut ahead = self.fork();
        ahead.advance_head_to(self.scenario.until_us, NO_RECORD_LIMIT);
        while ahead.head.settling.is_in_progress()
            && ahead.interruption.is_none()
            && ahead.advance_head(NO_TIME_LIMIT)
        {}
        if let SettleState::Done { checked_us, .. } = ahead.head.settling {
            self.extend(checked_us);
        }
    }

    /// Number of calls to [`Run::apply_action`] so far.
    pub fn applied_action_count(&self) -> u32 {
        self.applied_action_count
    }

    /// The records cited by violations before the cursor.
    pub fn cited_records(&self) -> Vec<RecordId> {
        self.violations()
            .into_iter()
            .flat_map(|violation| violation.events)
            .collect()
    }

    /// Whether a rule was broken before the cursor.
    pub fn is_violated(&self) -> bool {
        !self.cursor().violations.is_empty()
    }

    /// Rules broken before the cursor.
    pub fn violations(&self) -> Vec<ViolationReport> {
        let violated = self.cursor().violations.iter();
        violated
            .map(|rule| self.violation_report(rule.record))
            .collect()
    }

    fn violation_report(&self, id: RecordId) -> ViolationReport {
        let record = self.store.trace.record(id);
        assert!(
            record.kind == RecordKind::Violation,
            "a violation points at its record"
        );
        let violation = self
            .store
            .violation(record)
            .expect("a violation record has details");
        ViolationReport {
            id,
            rule: violation.rule,
            explain: self.explain_violation(violation),
            events: self.shown_records(id, violation),
        }
    }

    /// The records that show the violation with this id.
    ///
    /// A program's rule that only returns false is reported by its own description, and the
    /// processes that this names are no evidence. Their records are part of released trace hashes,
    /// so they are left out only here. Only the sentence identifies such a violation, because the
    /// verdict in a feedback link stores nothing else about it.
    fn shown_records(&self, id: RecordId, violation: &Violation) -> Vec<RecordId> {
        let rule = self.scenario.lab.spec().rule(violation.rule);
        let quoted = rule.filter(|rule| {
            let description = format!("“{}”", rule.says.trim_end_matches('.'));
            self.is_program() && violation.explain.starts_with(&description)
        });
        match quoted.map(|rule| rule.sort) {
            Some(RuleKind::Liveness) => vec![id],
            Some(_) => Vec::from_iter(violation.events.last().copied()),
            None => violation.events.clone(),
        }
    }

    /// The assumptions that were broken before the cursor, in that order. After one, rules that
    /// hold are mere luck.
    pub fn broken_assumptions(&self) -> &[BrokenAssumption] {
        self.store
            .machine
            .broken_assumptions(&*self.cursor().protocol_state)
    }

    /// Why the last attempt to simulate new records ended early, if it did. To its callers, such a
    /// run seems to have no more events. The next seek tries again.
    pub fn interruption(&self) -> Option<&Interruption> {
        self.interruption.as_ref()
    }

    /// A copy that shares the past: for branches.
    pub fn fork(&self) -> Run {
        self.clone()
    }

    /// Number of snapshots kept.
    pub fn snapshots(&self) -> usize {
        self.snapshots.len()
    }

    fn cursor(&self) -> &World {
        self.cursor_world.as_ref().unwrap_or(&self.head)
    }

    /// Simulates one more record at the head. Returns false if there is none up to `limit_us`.
    fn advance_head(&mut self, limit_us: u64) -> bool {
        self.advance_head_to(limit_us, self.head.record_count.saturating_add(1))
    }

    /// Simulates until there are `goal` records. Returns false if there are fewer up to `limit_us`,
    /// or if the protocol interrupts the run before then.
    fn advance_head_to(&mut self, limit_us: u64, goal: u32) -> bool {
        let mut snapshot_position = self.next_snapshot_position();
        let can_be_interrupted = self.store.machine.interrupt().is_some();
        while self.head.record_count < goal {
            let Run {
                plan, store, head, ..
            } = self;
            let wrote_record = if can_be_interrupted {
                self.advance_interruptibly(limit_us)
            } else {
                head.advance(&mut RunShared { plan, store }, limit_us)
            };
            if !wrote_record {
                return false;
            }

            if self.head.record_count >= snapshot_position {
                self.snapshots.push(self.head.clone());
                if self.snapshots.len() > SNAPSHOTS_MAX {
                    self.halve_snapshots();
                }
                snapshot_position = self.next_snapshot_position();
            }
            if self.interruption.is_some() && self.head.record_count < goal {
                return false;
            }
        }
        true
    }

    /// Advances the head, and undoes that if the protocol could not complete the event. Returns
    /// whether the head has a new record afterwards.
    fn advance_interruptibly(&mut self, limit_us: u64) -> bool {
        let before = self.head.record_count;
        let Run {
            plan, store, head, ..
        } = self;
        if let Some(interrupt) = store.machine.interrupt() {
            interrupt.enable();
        }
        let wrote_record = head.advance(&mut RunShared { plan, store }, limit_us);
        let raised = store.machine.interrupt().and_then(Interrupt::disable);
        let is_incomplete = raised
            .as_ref()
            .is_some_and(|raised| raised.kind != InterruptionKind::Yielded);

        // If the time limit came before the next event, that event was not tried again. So keep an
        // earlier interruption, unless it was only a yield, which concerns no future event.
        let had_yielded = self
            .interruption
            .as_ref()
            .is_some_and(|earlier| earlier.kind == InterruptionKind::Yielded);
        if wrote_record || had_yielded {
            self.interruption = raised;
        }

        // The abandoned call may have left the state half changed, so rebuild it by a replay.
        if is_incomplete {
            let start = self
                .snapshots
                .last()
                .expect("a run always has a snapshot")
                .clone();
            self.head = self.replay(start, before);
            self.head.truncate_store(&mut self.store);
        }
        wrote_record && !is_incomplete
    }

    /// The position at which the next snapshot is due: the first multiple of the interval after the
    /// last snapshot, or later if that one is large.
    fn next_snapshot_position(&self) -> u32 {
        let last = self.snapshots.last().expect("a run always has a snapshot");
        let interval_start = last.record_count - last.record_count % self.snapshot_interval;
        let distance = last.flight_slot_count() / SNAPSHOT_FLIGHTS_PER_RECORD_MAX;
        interval_start.saturating_add(self.snapshot_interval.max(distance))
    }

    /// Doubles the interval, and keeps only the first snapshot in each new interval.
    fn halve_snapshots(&mut self) {
        self.snapshot_interval *= 2;
        let interval = self.snapshot_interval;
        self.snapshots.dedup_by_key(|s| s.record_count / interval);
    }

    /// Replays an earlier state up to `position`.
    fn replay(&mut self, mut world: World, position: u32) -> World {
        let Run { plan, store, .. } = self;
        while world.record_count < position {
            let wrote_record = world.advance(&mut RunShared { plan, store }, NO_TIME_LIMIT);
            assert!(wrote_record, "what was recorded can be replayed");
        }
        world
    }

    /// Chooses a time or an anchor record for an action, so that a replay puts it at the same
    /// point.
    fn choose_action_time(&mut self, at_us: u64) -> ActionTime {
        let world = self.cursor();
        let at_us = at_us.max(world.now_us);
        let position = world.record_count;
        if position == 0 {
            return ActionTime::At(at_us);
        }

        // A timed action runs after all other work up to its time. If some of that work lies after
        // the cursor, anchor the action to the last record instead, so that it comes first.
        if world.is_mid_step() {
            return ActionTime::After(position - 1);
        }
        match self.next_us() {
            Some(next_us) if next_us <= at_us => ActionTime::After(position - 1),
            _ => ActionTime::At(at_us),
        }
    }

    /// Forgets the records after the cursor. Seeking forward simulates them again.
    pub fn discard_future(&mut self) {
        self.interruption = None;
        let Some(world) = self.cursor_world.take() else {
            return;
        };
        let position = world.record_count;
        world.truncate_store(&mut self.store);
        self.snapshots
            .retain(|s| s.record_count < position || s.record_count == 0);
        self.head = world;
    }
}

/// Runs a scenario to its end.
pub fn run(scenario: Scenario) -> Run {
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario);
    run.seek_time(until_us, NO_RECORD_LIMIT);
    run
}

/// Like [`Run::new`], with another initial number of records between snapshots.
pub fn with_snapshot_interval(scenario: Scenario, records: u32) -> Run {
    Run {
        snapshot_interval: records,
        ..Run::new(scenario)
    }
}

/// Like [`Run::play`], with a given size of the batches.
pub fn play_in_batches<E>(
    run: &mut Run,
    batch_records: u32,
    keep: u32,
    mut on_batch: impl FnMut(&Run) -> Result<(), E>,
) -> Result<(), E> {
    run.space_out_snapshots(keep);
    loop {
        let finished = run.seek_time(run.scenario.until_us, batch_records);
        on_batch(run)?;
        if finished {
            return Ok(());
        }
        run.discard_before(run.position().saturating_sub(keep));
    }
}
