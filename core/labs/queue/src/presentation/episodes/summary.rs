//! Sentences about many messages at once: the effect of a fault, a repetition, and the outcome.

use super::facts::{Fact, JobId};
use super::wording::{list_names, list_queues};
use super::{Cx, Event, QueueNarrator};
use crate::protocol::Message;
use crate::protocol::note::{DeliveryState, MoveReason};
use lightcone_base::format::capitalised;
use lightcone_base::json::millis_text;
use lightcone_base::sort::{set_of, sort_by_key};
use lightcone_protocol::episodes::{
    EpisodeId, EpisodeLog, Wording, agree, count_in_words, join_with_and,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{NodeId, RecordKind};
use std::collections::BTreeMap;
use std::rc::Rc;

/// With more owners than this, the outcome only counts the queues.
const OWNERS_LISTED_MAX: usize = 3;

/// One clause of the sentence about a repetition, such as "two messages are confirmed".
///
/// Holds the clause's sort key (lowest first), its subject and verb in the singular and the plural,
/// and its remaining words.
type Counter = (u8, [&'static str; 2], &'static str);

/// The clause that counts a fact, or `None` if summaries omit the fact.
fn counter_of(fact: Fact) -> Option<Counter> {
    const MESSAGES: [&str; 2] = ["message is", "messages are"];
    const REQUESTS: [&str; 2] = ["request is", "requests are"];
    Some(match fact {
        Fact::Confirmed(..) => (0, MESSAGES, "confirmed"),
        Fact::Delivered(None) => (0, MESSAGES, "delivered"),
        Fact::Delivered(_) => (1, ["redelivery is", "redeliveries are"], "sent"),
        Fact::Acked => (2, ["ack is", "acks are"], "accepted"),
        Fact::Refused(_) | Fact::NoDelivery => (3, REQUESTS, "refused"),
        Fact::Empty => (1, ["poll finds", "polls find"], "no message"),
        Fact::Expired(_) => (0, ["delivery times", "deliveries time"], "out"),
        Fact::Dead(_) => (0, MESSAGES, "moved to the dead-letter queue"),
        Fact::DelayEnded => (0, MESSAGES, "no longer delayed"),
        Fact::Called(_) => (
            0,
            ["control request is", "control requests are"],
            "answered",
        ),
        Fact::Abandoned => (3, ["delivery is", "deliveries are"], "abandoned"),
        Fact::Deleted => (3, MESSAGES, "deleted on delivery"),
        Fact::TooFewReplicas => (3, MESSAGES, "refused for lack of replicas"),
        Fact::Retried(_) => (4, REQUESTS, "retried"),
        Fact::Queued => (5, ["request has", "requests have"], "to wait"),
        _ => return None,
    })
}

impl QueueNarrator {
    /// A message's state in words, with its sort key in the closing sentence (lowest first). `None`
    /// if the message is unfinished, unconfirmed and on no disk.
    fn final_state(&self, cx: &Cx<'_>, log: &EpisodeLog, job: JobId) -> Option<(u8, String)> {
        let message = &self.jobs[job].message;
        let holders = &self.jobs[job].message.holders;
        let is_down = |node: &NodeId| log.faults().status(*node) == Status::Crashed;
        let owners_lack_it = || {
            let queue = self.queues.get(&*self.operation(cx, job).1.text("queue"));
            let owners = queue.map_or(&[][..], |queue| &queue.serving);
            !owners.is_empty() && owners.iter().all(|owner| !holders.contains(owner))
        };
        // The order of the arms is their priority. For an unfinished message, a problem with its
        // copies matters more than its delivery state.
        let (place, words) = match message.state {
            Some((DeliveryState::Acked, MoveReason::RemovedOnDelivery)) => (1, "deleted"),
            Some((DeliveryState::Acked, _)) => (0, "acknowledged"),
            Some((DeliveryState::Dead, _)) => (2, "in the dead-letter queue"),
            _ if holders.is_empty() && message.is_confirmed => (7, "confirmed but not stored"),
            _ if holders.is_empty() => return None,
            _ if holders.iter().all(is_down) => (6, "only on disks that are down"),
            _ if !cx.ctx.setup.shared_storage && owners_lack_it() => {
                let brokers = list_names(cx, holders.iter().copied());
                (6, &*format!("only on {brokers}, not on the queue's owner"))
            }
            Some((DeliveryState::InFlight, _)) => (3, "delivered but unacknowledged"),
            Some((DeliveryState::Delayed, _)) => (5, "delayed"),
            _ if message.is_confirmed => (4, "waiting"),
            _ if holders.len() == 1 => (8, "unconfirmed, with only one copy"),
            _ => (8, "stored but unconfirmed"),
        };
        Some((place, words.into()))
    }

    /// What a fault or a repair means at its moment.
    pub(super) fn effect_of(&self, event: &Event<'_>) -> Option<String> {
        let cx = event.cx;
        let record = event.record;
        let is_broker = usize::from(record.node) < cx.ctx.setup.brokers.count();
        let owned = self
            .queues
            .iter()
            .filter(|(_, ownership)| ownership.serving.contains(&record.node));
        let queues = list_queues(cx, owned.map(|(queue, _)| queue));
        Some(match record.kind {
            RecordKind::Crash if let Some(damage) = self.crash_damage(event) => {
                format!("It {damage}.")
            }
            RecordKind::Crash if !queues.is_empty() => format!("It was the owner of {queues}."),
            RecordKind::Pause if !queues.is_empty() => format!("It is the owner of {queues}."),
            RecordKind::Restart if is_broker => {
                "It has to catch up before it can own a queue.".into()
            }
            RecordKind::Drop
                if let Some(Message::Heartbeat { .. }) = cx.history.message(record) =>
            {
                let time = millis_text(cx.ctx.setup.suspect_us);
                format!("A broker is suspected only after {time} ms of silence.")
            }
            RecordKind::Drop => "The sender is not told.".into(),
            _ => return None,
        })
    }

    /// What a crash interrupts or makes unavailable, as a predicate: "forgets two open requests".
    fn crash_damage(&self, event: &Event<'_>) -> Option<String> {
        let cx = event.cx;
        let node = event.record.node;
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

        let accepted = if cx.ctx.setup.shared_storage {
            None
        } else {
            self.brokers[usize::from(node)].last_accepted
        };
        if let Some(job) = accepted.filter(|&job| self.jobs[job].message.holders.is_empty()) {
            return Some(format!(
                "has not finished writing {}",
                self.list_messages(cx, &[job])
            ));
        }

        // A message is stranded if it is unfinished and every process that stores it is down.
        let is_down = |holder: &NodeId| event.log.faults().status(*holder) == Status::Crashed;
        let is_stranded = |job: &JobId| {
            let message = &self.jobs[*job].message;
            message.holders.contains(&node)
                && message.holders.iter().all(is_down)
                && !message.is_finished()
        };
        let jobs: Vec<JobId> = (0..self.jobs.len()).filter(is_stranded).collect();
        if jobs.is_empty() {
            return None;
        }
        let is_sole_holder = jobs
            .iter()
            .all(|&job| self.jobs[job].message.holders.len() == 1);
        let words = if is_sole_holder {
            "has the only stored"
        } else {
            "had the last available"
        };
        Some(format!("{words} copy of {}", self.list_messages(cx, &jobs)))
    }

    /// One heading and one sentence for a series of episodes of the same kind.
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

        // If queues have changed owner, name the queues and the last new owner.
        let moves = episodes
            .iter()
            .filter_map(|episode| self.rebalancings.get(episode))
            .flat_map(|facts| &facts.moves);
        if let Some(last) = moves.clone().next_back() {
            let queues = set_of(moves.flat_map(|moved| &moved.queues));
            let text = format!(
                "{heading} move {}, the last one to {}.",
                list_queues(cx, queues),
                cx.ctx.name(last.to)
            );
            return Some(Wording::new(heading, text));
        }

        // Otherwise, count what has happened to the requests.
        let mut counts: BTreeMap<Counter, usize> = BTreeMap::new();
        for facts in episodes.iter().filter_map(|&id| self.job_facts.get(id)) {
            for (position, entry) in facts.entries.iter().enumerate() {
                let Some(counter) = counter_of(entry.fact) else {
                    continue;
                };
                let is_counted = match entry.fact {
                    Fact::Delivered(_) => true,
                    Fact::Queued => facts.entries.len() == 1,
                    // Two owners may answer the same request, so count each clause only once.
                    _ => facts.entries[..position]
                        .iter()
                        .all(|earlier| counter_of(earlier.fact) != Some(counter)),
                };
                if is_counted {
                    *counts.entry(counter).or_default() += 1;
                }
            }
        }
        let text = join_with_and(counts.iter().map(|((_, [singular, plural], rest), count)| {
            format!("{} {rest}", count_in_words(*count, singular, plural))
        }));
        (!text.is_empty()).then(|| Wording::new(heading, capitalised(&text) + "."))
    }

    /// Says which brokers own which queues. `None` if there are no queues.
    fn describe_owners(&self, cx: &Cx<'_>, log: &EpisodeLog) -> Option<String> {
        let mut queues_by_owners: BTreeMap<Vec<NodeId>, Vec<&Rc<str>>> = BTreeMap::new();
        for (queue, ownership) in &self.queues {
            let mut owners = ownership.serving.clone();
            owners.retain(|&owner| log.faults().status(owner) == Status::Up);
            if owners.is_empty() && log.faults().status(ownership.latest) != Status::Crashed {
                owners.push(ownership.latest);
            }
            sort_by_key(&mut owners, Clone::clone);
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
        let text = clauses.collect::<Vec<_>>().join("; ");
        if text.is_empty() { None } else { Some(text) }
    }

    /// The closing sentences: the state of each message, the queues' owners, and the clients that
    /// are still waiting.
    pub(super) fn describe_outcome(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        let mut jobs_by_state: BTreeMap<_, Vec<JobId>> = BTreeMap::new();
        for id in 0..self.jobs.len() {
            if let Some(state) = self.final_state(cx, log, id) {
                jobs_by_state.entry(state).or_default().push(id);
            }
        }
        let describe = |((_, state), jobs): (&(u8, String), &Vec<JobId>)| {
            let verb = agree(jobs.len(), "is", "are");
            format!("{} {verb} {state}", self.list_messages(cx, jobs))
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
        let mut rest = Vec::from_iter(self.describe_owners(cx, log));
        if !waiting.is_empty() {
            let predicate = agree(
                waiting.len(),
                "has an unfinished request",
                "have unfinished requests",
            );
            rest.push(format!("{} {predicate}", list_names(cx, waiting)));
        }
        if rest.is_empty() {
            states + "."
        } else {
            format!("{states}. {}.", rest.join("; "))
        }
    }
}
