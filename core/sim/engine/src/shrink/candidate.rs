//! Candidates: scenarios in a form that is stable under shrinking.
//!
//! Scenarios anchor actions to record ids, which shift when anything earlier is removed. A
//! candidate describes the record instead: "the third `persist` of S2". While actions are being
//! removed it uses "the first since 20 ms", because the remaining records keep their times but not
//! their counts. Playing a candidate resolves these descriptions and yields an ordinary scenario.

use crate::explore::{Limits, change_on_link};
use crate::{Run, ViolationReport};
use lightcone_scenario::Scenario;
use lightcone_spec::{Delay, LinkSettings};
use lightcone_trace::{
    Action, ActionTime, DropReason, MessageChange, MessageSelector, NO_NODE, NodeId, PlannedAction,
    Record, RecordId, RecordKind,
};
use std::collections::{BTreeMap, BTreeSet};

/// Records to simulate per batch when no anchored action is pending.
const BATCH_RECORDS: u32 = 64;
/// The default delay once the network is explicit.
pub(super) const EXPLICIT_NETWORK_DELAY_US: u64 = 10_000;
pub(super) const EXPLICIT_NETWORK: LinkSettings = LinkSettings {
    delay: Delay::Constant(EXPLICIT_NETWORK_DELAY_US),
    loss_ppm: 0,
    duplicate_ppm: 0,
    fifo: false,
};

/// When an action of a candidate takes place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    /// After every event at or before this time, in microseconds.
    At(u64),
    /// Right after the `nth` record (from 1) of `kind` at `node` since `since_us`, even in the
    /// middle of a step.
    AfterRecord {
        node: NodeId,
        kind: RecordKind,
        nth: u32,
        since_us: u64,
    },
}

/// From when a [`Trigger::AfterRecord`] counts records.
#[derive(Clone, Copy)]
pub(super) enum CountFrom {
    RunStart,
    /// The time of the record itself.
    SameInstant,
}

/// An action of a candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct CandidateAction {
    pub(super) trigger: Trigger,
    pub(super) action: Action,
}

/// A scenario that is being minimised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// Everything but the actions.
    pub(super) base: Scenario,
    pub(super) actions: Vec<CandidateAction>,
}

/// The result of playing a candidate.
pub struct CandidateResult {
    /// The candidate as an ordinary scenario, ending at the violation or where settling begins.
    pub scenario: Scenario,
    /// The first watched violation.
    pub(super) violation: Option<ViolationReport>,
    /// Time of the violation, or else of the run's end.
    pub(super) at_us: u64,
    /// Whether the run had to settle.
    pub(super) needed_settling: bool,
    /// Number of records up to and including the violation.
    pub(super) record_count: u32,
    /// The played run, which may continue a little beyond the violation.
    pub(super) run: Run,
}

impl Candidate {
    /// Converts a scenario to a candidate, looking up its anchor records in `run`.
    pub fn from_scenario(scenario: &Scenario, run: &Run) -> Candidate {
        let mut base = Scenario {
            acts: Vec::new(),
            steps: Vec::new(),
            ..scenario.clone()
        };
        base.set_user_names(scenario.user_names());
        let actions = scenario.acts.iter().filter_map(|planned| {
            let trigger = match planned.when {
                ActionTime::At(us) => Trigger::At(us),
                ActionTime::After(id) if id < run.trace().len() => {
                    trigger_for_record(run, id, CountFrom::RunStart)
                }
                // The anchor record never occurs.
                ActionTime::After(_) => return None,
            };
            Some(CandidateAction {
                trigger,
                action: with_stable_message_selector(&planned.act, run),
            })
        });
        Candidate {
            base,
            actions: actions.collect(),
        }
    }

    pub(super) fn with_actions(&self, actions: Vec<CandidateAction>) -> Candidate {
        let base = self.base.clone();
        Candidate { base, actions }
    }

    /// A copy with a changed base.
    pub(super) fn varied(&self, change: impl FnOnce(&mut Scenario)) -> Candidate {
        let mut copy = self.clone();
        change(&mut copy.base);
        copy
    }

    /// Whether the candidate contains a workload.
    pub(super) fn has_workloads(&self) -> bool {
        self.actions
            .iter()
            .any(|s| matches!(s.action, Action::Workload(_)))
    }

    /// Whether the network has random delays, loss or duplication.
    pub(super) fn has_random_network(&self) -> bool {
        let LinkSettings {
            delay,
            loss_ppm,
            duplicate_ppm,
            ..
        } = self.base.network;
        !matches!(delay, Delay::Constant(_)) || loss_ppm > 0 || duplicate_ppm > 0
    }

    /// A new run with only the timed actions.
    fn start_run(&self) -> Run {
        let mut scenario = self.base.clone();
        let timed = |s: &CandidateAction| match s.trigger {
            Trigger::At(us) => Some(PlannedAction {
                when: ActionTime::At(us),
                act: s.action.clone(),
            }),
            Trigger::AfterRecord { .. } => None,
        };
        scenario.acts = self.actions.iter().filter_map(timed).collect();
        Run::new(scenario)
    }

    /// Plays the candidate until a watched rule is violated or it ends. If `settle` is set and no
    /// rule was violated, it then settles the run. If the limits have a condition, that takes the
    /// place of the rules: the whole run is played, and it is not settled.
    pub fn run_until_violation(&self, settle: bool, limits: &Limits) -> CandidateResult {
        let mut run = self.start_run();
        self.run_with_anchored_actions(&mut run, limits);
        let mut scenario = run.scenario().clone();
        let settled =
            settle && limits.condition.is_none() && limits.first_violation(&run).is_none();
        if settled {
            run.settle();
        }
        let violation = match &limits.condition {
            Some(condition) => condition.find(&run),
            None => limits.first_violation(&run),
        };
        let at_us = violation
            .as_ref()
            .map_or(run.now_us(), |v| run.trace().record(v.id).at_us);
        if !settled && let Some(violation) = &violation {
            truncate_scenario(&mut scenario, run.time_to_reach_us(violation.id));
        }
        let records = violation.as_ref().map_or(run.trace().len(), |v| v.id + 1);
        CandidateResult {
            scenario,
            violation,
            at_us,
            needed_settling: settled,
            record_count: records,
            run,
        }
    }

    /// Plays the run, and applies each anchored action as soon as its record appears.
    fn run_with_anchored_actions(&self, run: &mut Run, limits: &Limits) {
        let is_anchored = |s: &&CandidateAction| matches!(s.trigger, Trigger::AfterRecord { .. });
        // Each anchored action that is still to come, with the number of matching records so far.
        let mut waiting: Vec<(&CandidateAction, u32)> = self
            .actions
            .iter()
            .filter(is_anchored)
            .map(|entry| (entry, 0))
            .collect();
        let mut next_record = 0;
        while limits.condition.is_some() || limits.first_violation(run).is_none() {
            // An action can only follow the newest record, so go one by one while any is waiting.
            let budget = if waiting.is_empty() { BATCH_RECORDS } else { 1 };
            let has_ended = run.seek_time(self.base.until_us, budget);
            while next_record < run.trace().len() && !waiting.is_empty() {
                let record = *run.trace().record(next_record);
                next_record += 1;
                let mut due = Vec::new();
                waiting.retain_mut(|(entry, match_count)| {
                    let Trigger::AfterRecord {
                        node,
                        kind,
                        nth,
                        since_us,
                    } = entry.trigger
                    else {
                        return false;
                    };
                    if record.node == node && record.kind == kind && record.at_us >= since_us {
                        *match_count += 1;
                    }
                    if *match_count == nth {
                        due.push(&entry.action);
                    }
                    *match_count < nth
                });
                for action in due {
                    run.apply_action(action.clone(), run.now_us());
                }
            }
            if has_ended {
                return;
            }
        }
    }
}

/// Ends a scenario at `at_us` and drops later actions.
fn truncate_scenario(scenario: &mut Scenario, at_us: u64) {
    scenario.until_us = at_us;
    scenario
        .acts
        .retain(|a| !matches!(a.when, ActionTime::At(us) if us > at_us));
}

/// Refers to an action's message by link and sequence number, which is more stable than its id.
fn with_stable_message_selector(action: &Action, run: &Run) -> Action {
    match action {
        Action::Message {
            which: MessageSelector::Id(id),
            surgery: change,
        } if *id < run.trace().message_count() => change_on_link(run.trace().message(*id), *change),
        other => other.clone(),
    }
}

/// Describes a record by counting those of the same process and kind.
pub(super) fn trigger_for_record(run: &Run, id: RecordId, count_from: CountFrom) -> Trigger {
    let Record {
        node, kind, at_us, ..
    } = *run.trace().record(id);
    if node == NO_NODE {
        // This record has no process, so anchor to the previous record of the same instant, or else
        // to the time.
        let before = id
            .checked_sub(1)
            .filter(|&before| run.trace().record(before).at_us == at_us);
        return before.map_or(Trigger::At(at_us), |before| {
            trigger_for_record(run, before, count_from)
        });
    }
    let since_us = match count_from {
        CountFrom::RunStart => 0,
        CountFrom::SameInstant => at_us,
    };
    let same = |&i: &RecordId| {
        let record = run.trace().record(i);
        (record.node, record.kind) == (node, kind) && record.at_us >= since_us
    };
    Trigger::AfterRecord {
        node,
        kind,
        nth: (0..=id).filter(same).count() as u32,
        since_us,
    }
}

/// Replaces each workload with the requests that it made up to `until_us`.
pub(super) fn expand_workloads(candidate: &Candidate, run: &Run, until_us: u64) -> Candidate {
    let mut actions: Vec<CandidateAction> = Vec::new();
    let is_workload = |s: &&CandidateAction| matches!(s.action, Action::Workload(_));
    let mut unmatched_requests = Vec::from_iter(candidate.actions.iter().map(|s| &s.action));
    // A request to a paused process has two records: when it is made and when it is handled.
    let mut visited_requests: BTreeSet<*const Action> = BTreeSet::new();
    for id in 0..run.trace().count_until(until_us) {
        let record = run.trace().record(id);
        let Some(action @ Action::Request(_)) = run.action_of(id) else {
            continue;
        };
        if record.kind == RecordKind::Refused {
            continue;
        }
        let is_first_visit = visited_requests.insert(std::ptr::from_ref(action));
        if !is_first_visit {
            continue;
        }
        // Skip requests that are already actions of the candidate.
        if let Some(index) = unmatched_requests.iter().position(|g| *g == action) {
            unmatched_requests.remove(index);
            continue;
        }
        actions.push(CandidateAction {
            trigger: Trigger::At(record.at_us),
            action: action.clone(),
        });
    }
    actions.extend(
        candidate
            .actions
            .iter()
            .filter(|s| !is_workload(s))
            .cloned(),
    );
    sort_by_time(&mut actions);
    candidate.with_actions(actions)
}

/// Switches to a constant-delay network, with an action for each random delay, loss and duplicate.
pub(super) fn with_explicit_network(candidate: &Candidate, run: &Run, until_us: u64) -> Candidate {
    let mut base = candidate.base.clone();
    base.network = EXPLICIT_NETWORK;
    let trace = run.trace();
    let mut arrival_times: BTreeMap<u32, Vec<u64>> = BTreeMap::new();
    let mut lost = BTreeSet::new();
    for id in 0..trace.count_until(until_us) {
        let record = trace.record(id);
        match record.kind {
            RecordKind::Receive => arrival_times
                .entry(record.message)
                .or_default()
                .push(record.at_us),
            // Only random losses count. Those of the link layer have `LAYER_LINK` in their code,
            // and so do not match.
            RecordKind::Drop if record.code == DropReason::Loss as u8 => {
                lost.insert(record.message);
            }
            _ => {}
        }
    }

    // Give each message the fate that it had in the random run.
    let mut actions = Vec::new();
    for id in 0..trace.message_count() {
        let m = trace.message(id);
        if m.from == m.to || m.sent_us > until_us {
            continue;
        }
        let mut plan = |change| {
            actions.push(CandidateAction {
                trigger: Trigger::At(m.sent_us),
                action: change_on_link(m, change),
            })
        };
        match arrival_times.get(&id).map(Vec::as_slice) {
            None if lost.contains(&id) => plan(MessageChange::Drop),
            None => plan(MessageChange::DeliverIn((m.due_us - m.sent_us).max(1))),
            Some([at_us, more @ ..]) => {
                if !more.is_empty() {
                    plan(MessageChange::Duplicate);
                }
                let at_us = more.last().unwrap_or(at_us);
                plan(MessageChange::DeliverIn((at_us - m.sent_us).max(1)));
            }
            Some([]) => {}
        }
    }

    // A message that had exactly the new default delay needs no action.
    let usual_delivery = MessageChange::DeliverIn(EXPLICIT_NETWORK_DELAY_US);
    actions.retain(|scheduled| match scheduled.action {
        Action::Message { surgery, .. } => surgery != usual_delivery,
        _ => true,
    });
    actions.extend(candidate.actions.iter().cloned());
    sort_by_time(&mut actions);
    Candidate { base, actions }
}

/// Sorts timed actions by time. Anchored actions go last, in their original order.
pub(super) fn sort_by_time(actions: &mut [CandidateAction]) {
    actions.sort_by_key(|s| match s.trigger {
        Trigger::At(us) => us,
        Trigger::AfterRecord { .. } => u64::MAX,
    });
}
