//! Sentences about many messages at once: the effect of a fault, a repetition, and the outcome.

use super::facts::{Fact, JobId, MessageHistory};
use super::wording::{list_names, list_queues};
use super::{Cx, Event, QueueNarrator};
use crate::protocol::Message;
use crate::protocol::note::{DeliveryState, MoveReason};
use lightcone_base::format::capitalised;
use lightcone_base::json::millis_text;
use lightcone_protocol::episodes::{EpisodeId, EpisodeLog, Wording, count_in_words, join_with_and};
use lightcone_trace::frame::Status;
use lightcone_trace::{NodeId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// With more owners than this, the outcome only counts the queues.
const OWNERS_LISTED_MAX: usize = 3;

/// What a fault or repair means at its moment. It is worded at once, since it depends on the state
/// of all messages.
#[derive(Clone)]
pub(super) enum Effect {
    Always(String),
    UnlessSequel(String),
}

impl Effect {
    pub(super) fn text(&self, has_sequel: bool) -> Option<String> {
        match self {
            Effect::UnlessSequel(text) if has_sequel || text.is_empty() => None,
            Effect::Always(text) | Effect::UnlessSequel(text) => Some(text.clone()),
        }
    }
}

/// What a repetition counts, in the singular and the plural. [`counter_of`] gives the positions.
const COUNTERS: [[&str; 2]; 17] = [
    ["message is confirmed", "messages are confirmed"],
    ["message is delivered", "messages are delivered"],
    ["redelivery follows", "redeliveries follow"],
    ["ack is accepted", "acks are accepted"],
    ["ack is refused", "acks are refused"],
    ["poll finds no message", "polls find no message"],
    ["visibility timeout expires", "visibility timeouts expire"],
    [
        "message becomes a dead letter",
        "messages become dead letters",
    ],
    [
        "delayed message becomes visible",
        "delayed messages become visible",
    ],
    [
        "control request is answered",
        "control requests are answered",
    ],
    [
        "request finds no delivery to use",
        "requests find no delivery to use",
    ],
    ["delivery is abandoned", "deliveries are abandoned"],
    [
        "message is deleted on delivery",
        "messages are deleted on delivery",
    ],
    [
        "message is refused for lack of replicas",
        "messages are refused for lack of replicas",
    ],
    ["request is retried", "requests are retried"],
    ["transmission is lost", "transmissions are lost"],
    ["request has to wait", "requests have to wait"],
];

fn counter_of(fact: Fact) -> Option<usize> {
    Some(match fact {
        Fact::Confirmed => 0,
        Fact::Delivered(_, None) => 1,
        Fact::Delivered(..) => 2,
        Fact::Acked(_) => 3,
        Fact::AckRefused(..) => 4,
        Fact::Empty => 5,
        Fact::Expired(_) => 6,
        Fact::Dead(_) => 7,
        Fact::DelayEnded => 8,
        Fact::Called => 9,
        Fact::NoDelivery => 10,
        Fact::Abandoned(_) => 11,
        Fact::Deleted(_) => 12,
        Fact::TooFewReplicas => 13,
        Fact::Retried | Fact::AckResent => 14,
        Fact::Lost(..) => 15,
        Fact::Queued => 16,
        _ => return None,
    })
}

/// A message's state in words, with its place in the closing sentence. `None` if no broker has
/// answered for it.
fn final_state(message: &MessageHistory, log: &EpisodeLog) -> Option<(u8, &'static str)> {
    let is_down = |node: &NodeId| log.faults().status(*node) == Status::Crashed;
    Some(match message.state {
        Some((DeliveryState::Acked, MoveReason::RemovedOnDelivery)) => (1, "deleted"),
        Some((DeliveryState::Acked, _)) => (0, "acknowledged"),
        Some((DeliveryState::Dead, _)) => (2, "in the dead-letter queue"),
        None if message.holders.is_empty() => {
            return message
                .is_confirmed
                .then_some((7, "confirmed but not stored"));
        }
        _ if !message.holders.is_empty() && message.holders.iter().all(is_down) => {
            (6, "only on disks that are down")
        }
        Some((DeliveryState::InFlight, _)) => (3, "in flight"),
        Some((DeliveryState::Delayed, _)) => (5, "delayed"),
        _ if message.is_confirmed => (4, "waiting"),
        _ if message.holders.len() == 1 => (8, "unconfirmed, with only one copy"),
        _ => (8, "stored but unconfirmed"),
    })
}

impl QueueNarrator {
    pub(super) fn effect_of(&self, event: &Event<'_>) -> Effect {
        let (cx, record) = (event.cx, event.record);
        let is_broker = usize::from(record.node) < cx.ctx.setup.brokers.count();
        if let Some(damage) = (record.kind == RecordKind::Crash)
            .then(|| self.crash_damage(event))
            .flatten()
        {
            return Effect::Always(format!("{} {damage}.", cx.ctx.name(record.node)));
        }
        let owners = || {
            self.describe_owners(cx, event.log)
                .map(|owners| owners + ".")
                .unwrap_or_default()
        };
        Effect::UnlessSequel(match record.kind {
            RecordKind::Crash | RecordKind::Pause if is_broker => {
                let owned = self
                    .queues
                    .iter()
                    .filter(|(_, ownership)| ownership.serving.contains(&record.node));
                match list_queues(cx, owned.map(|(queue, _)| queue)).as_str() {
                    "" => format!("{} owned no queue.", cx.ctx.name(record.node)),
                    queues => format!("{} was the owner of {queues}.", cx.ctx.name(record.node)),
                }
            }
            RecordKind::Restart if is_broker => {
                format!(
                    "{} has to catch up before it can own a queue.",
                    cx.ctx.name(record.node)
                )
            }
            RecordKind::Resume if is_broker => owners(),
            RecordKind::Partition | RecordKind::Heal => owners(),
            RecordKind::Drop
                if matches!(cx.history.message(record), Some(Message::Heartbeat { .. })) =>
            {
                format!(
                    "A broker is suspected only after {} ms of silence.",
                    millis_text(cx.ctx.setup.suspect_us)
                )
            }
            RecordKind::Drop => "The sender is not told.".into(),
            _ => String::new(),
        })
    }

    fn crash_damage(&self, event: &Event<'_>) -> Option<String> {
        let (cx, node) = (event.cx, event.record.node);
        let client = &self.clients[usize::from(node)];
        if let Some((_, id, _)) = client.processing {
            return Some(format!(
                "has not acknowledged {}",
                self.list_messages(cx, &[self.producing_job(id)?])
            ));
        }
        let unanswered = client.unanswered.iter().map(|jobs| jobs.len()).sum();
        if unanswered > 0 {
            return Some(format!(
                "forgets {}",
                count_in_words(unanswered, "open request", "open requests")
            ));
        }
        let accepted = self.brokers[usize::from(node)]
            .last_accepted
            .filter(|_| !cx.ctx.setup.shared_storage);
        if let Some(job) = accepted.filter(|&job| self.jobs[job].message.holders.is_empty()) {
            return Some(format!(
                "has not finished writing {}",
                self.list_messages(cx, &[job])
            ));
        }
        let is_down = |holder: &NodeId| event.log.faults().status(*holder) == Status::Crashed;
        let is_stranded = |job: &JobId| {
            let message = &self.jobs[*job].message;
            message.holders.contains(&node)
                && message.holders.iter().all(is_down)
                && !matches!(
                    message.state,
                    Some((DeliveryState::Acked | DeliveryState::Dead, _))
                )
        };
        let jobs: Vec<JobId> = (0..self.jobs.len()).filter(is_stranded).collect();
        let is_sole_holder = jobs
            .iter()
            .all(|&job| self.jobs[job].message.holders.len() == 1);
        let words = if is_sole_holder {
            "has the only stored"
        } else {
            "had the last available"
        };
        (!jobs.is_empty()).then(|| format!("{words} copy of {}", self.list_messages(cx, &jobs)))
    }

    pub(super) fn summarise(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episodes: &[EpisodeId],
    ) -> Option<Wording> {
        let heading = capitalised(&count_in_words(
            episodes.len(),
            "",
            log.episode(episodes[0]).kind.plural,
        ));
        let moves = episodes
            .iter()
            .filter_map(|episode| self.rebalancings.get(episode))
            .flat_map(|facts| &facts.moves);
        if let Some(last) = moves.clone().next_back() {
            let queues: BTreeSet<&Rc<str>> = moves.flat_map(|moved| &moved.queues).collect();
            let text = format!(
                "{heading} move {}, the last one to {}.",
                list_queues(cx, queues),
                cx.ctx.name(last.to)
            );
            return Some(Wording::new(heading, text));
        }
        let mut counts = [0; COUNTERS.len()];
        for facts in episodes
            .iter()
            .filter_map(|&episode| self.job_facts.get(episode))
        {
            for (position, entry) in facts.entries.iter().enumerate() {
                let Some(counter) = counter_of(entry.fact) else {
                    continue;
                };
                counts[counter] += match entry.fact {
                    Fact::Lost(..) | Fact::Delivered(..) => entry.count as usize,
                    Fact::Queued => usize::from(facts.entries.len() == 1),
                    // Two owners may answer the same request.
                    fact => usize::from(
                        facts.entries[..position]
                            .iter()
                            .all(|earlier| earlier.fact != fact),
                    ),
                };
            }
        }
        let counted = counts
            .into_iter()
            .zip(COUNTERS)
            .filter(|(count, _)| *count > 0);
        let text = join_with_and(
            counted.map(|(count, [singular, plural])| count_in_words(count, singular, plural)),
        );
        (!text.is_empty()).then(|| Wording::new(heading, capitalised(&text) + "."))
    }

    fn describe_owners(&self, cx: &Cx<'_>, log: &EpisodeLog) -> Option<String> {
        let mut queues_by_owners: BTreeMap<Vec<NodeId>, Vec<&Rc<str>>> = BTreeMap::new();
        for (queue, ownership) in &self.queues {
            let mut owners = ownership.serving.clone();
            owners.retain(|&owner| log.faults().status(owner) == Status::Up);
            if owners.is_empty() && log.faults().status(ownership.latest) != Status::Crashed {
                owners.push(ownership.latest);
            }
            owners.sort_unstable();
            queues_by_owners.entry(owners).or_default().push(queue);
        }
        if queues_by_owners.len() > OWNERS_LISTED_MAX && cx.ctx.setup.positions.is_none() {
            return Some(format!(
                "The brokers share {}",
                list_queues(cx, self.queues.keys())
            ));
        }
        let clauses = queues_by_owners
            .into_iter()
            .map(|(owners, queues)| match owners[..] {
                [] => format!("No broker has taken over {}", list_queues(cx, queues)),
                [owner] => format!("{} owns {}", cx.ctx.name(owner), list_queues(cx, queues)),
                _ => format!(
                    "{} each claim {}",
                    list_names(cx, owners),
                    list_queues(cx, queues)
                ),
            });
        Some(clauses.collect::<Vec<_>>().join("; ")).filter(|text| !text.is_empty())
    }

    pub(super) fn describe_outcome(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        let mut jobs_by_state: BTreeMap<_, Vec<JobId>> = BTreeMap::new();
        for (id, job) in self.jobs.iter().enumerate() {
            if let Some(state) = final_state(&job.message, log) {
                jobs_by_state.entry(state).or_default().push(id);
            }
        }
        let describe = |((_, state), jobs): (&(u8, &str), &Vec<JobId>)| {
            format!(
                "{} {} {state}",
                self.list_messages(cx, jobs),
                if jobs.len() == 1 { "is" } else { "are" }
            )
        };
        let states: Vec<String> = jobs_by_state.iter().map(describe).collect();
        let states = if states.is_empty() {
            "No message is stored".into()
        } else {
            capitalised(&states.join("; "))
        };
        let waiting = (0..)
            .zip(&self.clients)
            .filter(|(_, client)| client.unanswered.iter().any(|jobs| !jobs.is_empty()));
        let waiting: Vec<NodeId> = waiting.map(|(node, _)| node).collect();
        let predicate = if waiting.len() == 1 {
            "has an unfinished request"
        } else {
            "have unfinished requests"
        };
        let waiting =
            (!waiting.is_empty()).then(|| format!("{} {predicate}", list_names(cx, waiting)));
        let rest: Vec<String> = self
            .describe_owners(cx, log)
            .into_iter()
            .chain(waiting)
            .collect();
        if rest.is_empty() {
            states + "."
        } else {
            format!("{states}. {}.", rest.join("; "))
        }
    }
}
