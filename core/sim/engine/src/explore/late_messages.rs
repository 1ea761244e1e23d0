//! Chooses messages that arrive whole rounds late.
//!
//! A random delay rarely exposes a stale message: either the protocol waits for it, or it arrives
//! at a harmless moment. So a first run shows which messages nobody waits for, and when their
//! receivers could mistake them for new ones. Several such delays are then tried without checking
//! rules, which is cheap, and the most suspicious one is kept.

use super::{Fault, Limits, change_on_link, pick};
use crate::Run;
use lightcone_base::random::Rng;
use lightcone_scenario::Scenario;
use lightcone_trace::{
    ActionTime, Message, MessageChange, MessageId, NodeId, PlannedAction, RecordKind,
};
use std::collections::{BTreeMap, BTreeSet};

const TRIALS_MAX: usize = 16;
/// The protocol steps of all trials together. Long runs get fewer trials, so that tests stay within
/// their time limit.
const TRIAL_STEPS_MAX: usize = 1_500;
/// A run with more messages is given up, because no violation would stop a program that floods the
/// network.
const MESSAGES_MAX: u32 = 2_000;
/// Records between two looks at that limit.
const BATCH_RECORDS: u32 = 256;
/// Enough for a stale majority, and few enough to minimise.
const LATE_MESSAGES_MAX: usize = 6;
/// A late message arrives this long after the chosen step, before any answer to that step.
const ARRIVAL_GAP_US: u64 = 100;

/// A scenario with late messages.
pub(super) struct Trial {
    pub(super) scenario: Scenario,
    suspicion: Suspicion,
}

/// How late messages have changed a run, with the strongest sign of a bug first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Suspicion {
    has_new_crash: bool,
    /// A delay should make deliveries and replies later, and not earlier or more numerous.
    has_early_result: bool,
    has_other_result: bool,
}

impl Trial {
    pub(super) fn is_suspicious(&self) -> bool {
        self.suspicion.has_new_crash || self.suspicion.has_early_result
    }
}

/// Adds late messages that arrive by `end_us`. `None` if the limits allow none, or the run has too
/// few or too many.
pub(super) fn choose(
    scenario: &Scenario,
    end_us: u64,
    limits: &Limits,
    mut rng: Rng,
) -> Option<Trial> {
    if !limits.allows_fault(Fault::Delay) || !limits.allows_fault(Fault::Overtaking) {
        return None;
    }
    let run = play(scenario.clone(), end_us)?;
    let original = Outline::of(&run);
    let messages = original.sent_messages(&run);
    let step_count: usize = original.steps.iter().map(Vec::len).sum();
    let trial_count = (TRIAL_STEPS_MAX / step_count.max(1)).clamp(1, TRIALS_MAX);

    let mut best: Option<Trial> = None;
    for _ in 0..trial_count {
        let is_copy = limits.allows_fault(Fault::Duplication) && rng.percent(35);
        let group = choose_group(&messages, is_copy, &mut rng)?;
        let mut delays = original.delay_actions(&group, is_copy, end_us, &mut rng);
        delays.truncate(limits.remaining_fault_budget(scenario) as usize);
        let Some(trial) = original.try_delays(scenario, delays, end_us) else {
            continue;
        };
        if best
            .as_ref()
            .is_none_or(|best| trial.suspicion > best.suspicion)
        {
            best = Some(trial);
        }
        if best.as_ref().is_some_and(Trial::is_suspicious) {
            break;
        }
    }
    best
}

fn play(scenario: Scenario, end_us: u64) -> Option<Run> {
    let mut run = Run::without_checks(scenario);
    while !run.seek_time(end_us, BATCH_RECORDS) && run.trace().message_count() <= MESSAGES_MAX {}
    (run.trace().message_count() <= MESSAGES_MAX).then_some(run)
}

/// From the least to the most likely that the protocol moves on without the message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fate {
    /// Its receiver reacts to it, or to a message that follows closely, so a delay may only make it
    /// wait.
    Awaited,
    /// Its receiver reacts to a much later message, and may have needed this one for that.
    PossiblyAwaited,
    /// Its receiver does nothing before its next request or timeout.
    Unneeded,
    NotReceived,
}

#[derive(Clone, Copy)]
struct SentMessage {
    message: Message,
    kind: &'static str,
    fate: Fate,
}

/// Some similar messages, in the order of sending. A rare kind is as likely as heartbeats.
fn choose_group(
    messages: &[SentMessage],
    is_copy: bool,
    rng: &mut Rng,
) -> Option<Vec<SentMessage>> {
    // Pick a class of messages, usually one that the protocol does not wait for. For a copy, any
    // class will do, because only one of the two is delayed.
    let mut classes: BTreeSet<_> = messages.iter().map(|sent| (sent.fate, sent.kind)).collect();
    let least_fate = pick([Fate::Awaited, Fate::PossiblyAwaited, Fate::Unneeded], rng)?;
    if !is_copy && classes.iter().any(|(fate, _)| *fate >= least_fate) {
        classes.retain(|(fate, _)| *fate >= least_fate);
    }
    let class = pick(classes, rng)?;
    let mut group: Vec<_> = messages
        .iter()
        .copied()
        .filter(|sent| (sent.fate, sent.kind) == class)
        .collect();

    // Narrow the class to one message, its sender's, its receiver's, or a random half.
    let chosen = *pick(&group, rng)?;
    let Message {
        from, to, sent_us, ..
    } = chosen.message;
    match rng.range(0, 3) {
        0 => return Some(vec![chosen]),
        1 => group.retain(|sent| sent.message.from == from),
        2 => group.retain(|sent| sent.message.to == to),
        _ => group.retain(|_| rng.percent(50)),
    }

    // Keep the messages that were sent closest to the chosen one.
    group.sort_by_key(|sent| sent.message.sent_us.abs_diff(sent_us));
    group.truncate(LATE_MESSAGES_MAX);
    group.sort_by_key(|sent| sent.message.sent_us);
    Some(group)
}

/// An input of a process.
#[derive(Clone)]
struct ProtocolStep {
    at_us: u64,
    received: Option<(MessageId, &'static str)>,
    has_output: bool,
    sent_to: Vec<NodeId>,
}

/// What a run does, without what it only draws or prints.
#[derive(Default)]
struct Outline {
    /// The steps of each process.
    steps: Vec<Vec<ProtocolStep>>,
    /// The times of all deliveries and replies.
    result_times_us: Vec<u64>,
    result_labels: BTreeSet<(NodeId, String)>,
    crash_count: usize,
}

impl Outline {
    fn of(run: &Run) -> Outline {
        use RecordKind::{Boot, Crash, Deliver, Receive, Reply, Request, Restart, Send, Timeout};
        let mut outline = Outline {
            steps: vec![Vec::new(); run.names().len()],
            ..Outline::default()
        };
        for (id, record) in run.trace().iter() {
            let Some(steps) = outline.steps.get_mut(usize::from(record.node)) else {
                continue;
            };
            match record.kind {
                Boot | Restart | Request | Timeout | Receive => {
                    let received = (record.kind == Receive)
                        .then(|| (record.message, run.message_kind(record.message)));
                    steps.push(ProtocolStep {
                        at_us: record.at_us,
                        received,
                        has_output: false,
                        sent_to: Vec::new(),
                    });
                }
                Send | Deliver | Reply => {
                    let step = steps.last_mut().expect("a process boots first");
                    step.has_output = true;
                    let messages = record.sent_messages().map(|id| run.trace().message(id));
                    step.sent_to.extend(messages.map(|message| message.to));
                }
                Crash => outline.crash_count += 1,
                _ => {}
            }
            if matches!(record.kind, Deliver | Reply) {
                outline.result_times_us.push(record.at_us);
                outline.result_labels.insert((record.node, run.label(id)));
            }
        }
        outline
    }

    /// The messages between different processes.
    fn sent_messages(&self, run: &Run) -> Vec<SentMessage> {
        let mut fates = BTreeMap::new();
        let round_trip_us = 2 * run.scenario().network.delay.p95_us();
        for steps in &self.steps {
            // Going backwards, this is the time of the process's next output, provided that it
            // only receives messages until then.
            let mut reaction_us = None;
            for step in steps.iter().rev() {
                let Some((id, _)) = step.received else {
                    reaction_us = None;
                    continue;
                };
                if step.has_output {
                    reaction_us = Some(step.at_us);
                }
                let fate = match reaction_us {
                    Some(us) if us <= step.at_us + round_trip_us => Fate::Awaited,
                    Some(_) => Fate::PossiblyAwaited,
                    None => Fate::Unneeded,
                };
                fates.insert(id, fate);
            }
        }

        let describe = |id| SentMessage {
            message: *run.trace().message(id),
            kind: run.message_kind(id),
            fate: fates.get(&id).copied().unwrap_or(Fate::NotReceived),
        };
        (0..run.trace().message_count())
            .map(describe)
            .filter(|sent| sent.message.from != sent.message.to)
            .collect()
    }

    /// A time just after a later step of the receiver.
    fn choose_arrival_us(&self, sent: &SentMessage, rng: &mut Rng) -> Option<u64> {
        let steps = &self.steps[usize::from(sent.message.to)];
        let later = &steps[steps.partition_point(|step| step.at_us <= sent.message.due_us)..];
        let receives_kind =
            |step: &ProtocolStep| step.received.is_some_and(|(_, kind)| kind == sent.kind);
        let asks_sender = |step: &ProtocolStep| step.sent_to.contains(&sent.message.from);
        let relevant: Vec<_> = later
            .iter()
            .filter(|step| asks_sender(step) || receives_kind(step))
            .collect();
        // After these steps, the receiver expects a message of this kind.
        let round_starts = relevant
            .windows(2)
            .filter(|pair| asks_sender(pair[0]) && receives_kind(pair[1]));

        // Prefer the start of a round, and sometimes take the last step or a random one.
        let step = match rng.range(0, 4) {
            0..=2 => pick(round_starts.map(|pair| pair[0]), rng),
            3 => later.last(),
            _ => None,
        };
        Some(step.or_else(|| pick(later, rng))?.at_us + ARRIVAL_GAP_US)
    }

    /// Messages from different senders to one receiver arrive together if they can, as a stale
    /// majority would.
    fn delay_actions(
        &self,
        group: &[SentMessage],
        is_copy: bool,
        end_us: u64,
        rng: &mut Rng,
    ) -> Vec<PlannedAction> {
        let mut arrivals = BTreeMap::new();
        let mut actions = Vec::new();
        for sent in group {
            let Message {
                from,
                to,
                sent_us,
                due_us,
                ..
            } = sent.message;
            let arrival_us = match arrivals.get(&to) {
                Some(&(sender, us)) if sender != from && us > due_us => Some(us),
                _ => self.choose_arrival_us(sent, rng),
            };
            let Some(arrival_us) = arrival_us.filter(|us| *us <= end_us) else {
                continue;
            };
            arrivals.insert(to, (from, arrival_us));

            let plan = |surgery| PlannedAction {
                when: ActionTime::At(sent_us),
                act: change_on_link(&sent.message, surgery),
            };
            if is_copy && sent.fate != Fate::NotReceived {
                actions.push(plan(MessageChange::Duplicate));
            }
            actions.push(plan(MessageChange::DeliverIn(arrival_us - sent_us)));
        }
        actions
    }

    /// Plays the scenario of this outline with more actions, and compares the two runs.
    fn try_delays(
        &self,
        scenario: &Scenario,
        delays: Vec<PlannedAction>,
        end_us: u64,
    ) -> Option<Trial> {
        if delays.is_empty() {
            return None;
        }
        let mut scenario = scenario.clone();
        scenario.acts.extend(delays);
        let delayed = Outline::of(&play(scenario.clone(), end_us)?);

        // Once two runs differ, their messages draw other delays, which may save a little time by
        // chance.
        let margin_us = scenario.network.delay.p95_us();
        let is_early = |(index, us): (usize, &u64)| {
            self.result_times_us
                .get(index)
                .is_none_or(|original_us| us + margin_us < *original_us)
        };
        let suspicion = Suspicion {
            has_new_crash: delayed.crash_count > self.crash_count,
            has_early_result: delayed.result_times_us.iter().enumerate().any(is_early),
            has_other_result: !delayed.result_labels.is_subset(&self.result_labels),
        };
        Some(Trial {
            scenario,
            suspicion,
        })
    }
}
