//! The sentences about repetitions, the effects of actions, and the end of a run.

use super::clauses::Clauses;
use super::wording::{
    Facts, LISTED_MAX, add_losses, counter_at, list_values, lock_name, name_at, note_at,
};
use super::{Cx, Episodes, Fact, REQUEST, Standing, is_turn};
use crate::protocol::note::LockStatus;
use crate::protocol::setup::{DEFAULT_LOCK_PATH, LockMode};
use crate::protocol::{Message, Note, ToClient, ToServer, Zab};
use lightcone_base::format::capitalised;
use lightcone_protocol::episodes::{
    EpisodeKind, EpisodeLog, Wording, count_in_words, join_with_and,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeSet;

pub(super) fn describe_repetition(
    cx: &Cx<'_>,
    kind: &EpisodeKind,
    episode_count: usize,
    facts: &Facts,
) -> Wording {
    let count_of = |test: &dyn Fn(RecordId, Fact) -> bool| {
        facts.iter().filter(|(id, fact)| test(*id, *fact)).count()
    };
    let count = match kind {
        _ if is_turn(kind) => count_of(&|_, fact| matches!(fact, Fact::Granted { .. })),
        _ if *kind == REQUEST => count_of(&|_, fact| fact == Fact::Requested),
        _ => episode_count,
    };
    let more = count_in_words(count, "", &format!("more {}", kind.plural));
    let actors = actor_names(cx, kind, facts);
    let mut clauses = Clauses::default();
    let values: Vec<u64> = facts
        .iter()
        .filter_map(|(id, _)| counter_at(cx, *id))
        .collect();
    if is_turn(kind) || *kind == REQUEST {
        let verb = if is_turn(kind) { "takes" } else { "makes" };
        actors
            .iter()
            .for_each(|actor| clauses.add(actor, format!("{verb} {more}")));
    } else {
        let actors = if actors.is_empty() {
            String::new()
        } else {
            format!(" ({})", join_with_and(&actors))
        };
        clauses.add_sentence(capitalised(&format!("{more} follow{actors}")));
    }
    if !values.is_empty() {
        let subject = if actors.len() == 1 {
            "It writes"
        } else {
            "They write"
        };
        clauses.add_sentence(format!("{subject} {}", list_values(&values)));
    }
    if is_turn(kind) && count_of(&|_, fact| fact == Fact::Left) + 1 == count {
        clauses.add_sentence("One turn is not over yet");
    }
    let exclusive_count = count_of(&|id, fact| {
        matches!((fact, note_at(cx, id)), (Fact::Granted { rival: None, .. }, Some(Note::Lock(lock)))
            if lock.mode == LockMode::Exclusive && *lock.path == *DEFAULT_LOCK_PATH)
    });
    if exclusive_count == count && actors.len() > 1 {
        clauses.add_sentence("No two hold the lock together");
    }
    let details = [
        (
            count_of(&|_, fact| matches!(fact, Fact::Granted { rival: Some(_), .. })),
            "turn overlaps with another",
            "turns overlap with others",
        ),
        (
            count_of(&|_, fact| {
                matches!(
                    fact,
                    Fact::Accessed {
                        loses_increment: true,
                        ..
                    }
                )
            }),
            "write loses an increment",
            "writes lose increments",
        ),
        (
            count_of(&|id, _| matches!(note_at(cx, id), Some(Note::Replied(reply)) if !reply.ok)),
            "request fails",
            "requests fail",
        ),
        (
            count_of(&|_, fact| matches!(fact, Fact::StillBehind(_))),
            "notification wakes a client for nothing",
            "notifications wake a client for nothing",
        ),
    ];
    for (count, singular, plural) in details.into_iter().filter(|(count, ..)| *count > 0) {
        clauses.add_sentence(capitalised(&count_in_words(count, singular, plural)));
    }
    if let Some(&(id, _)) = facts.iter().rfind(|(_, fact)| *fact == Fact::Leading)
        && let Some(Note::Stands(status)) = note_at(cx, id)
    {
        clauses.add(
            name_at(cx, id),
            format!("wins the last, for epoch {}", status.epoch),
        );
    }
    add_losses(cx, facts, &mut clauses);
    Wording::new(capitalised(&more), clauses.finish())
}

pub(super) fn describe_effect(
    cx: &Cx<'_>,
    action: &Record,
    standings: &[(NodeId, Standing)],
    has_sequel: bool,
) -> Option<String> {
    use RecordKind::{Crash, Drop, Partition, Pause, Restart, Resume};
    let mut clauses = Clauses::default();
    for &(node, standing) in standings {
        let subject = if action.kind == Partition {
            cx.ctx.name(node)
        } else {
            "It"
        };
        let predicate = match (standing, action.kind) {
            (
                Standing::Server {
                    has_majority: true, ..
                },
                Partition,
            ) => "still leads a majority",
            (Standing::Server { .. }, Partition) => "is the leader, but has no majority",
            (
                Standing::Server {
                    is_leader: true,
                    has_majority: true,
                },
                _,
            ) => "was the leader",
            (
                Standing::Server {
                    is_leader: true, ..
                },
                _,
            ) => "was the leader, and no majority is left",
            (Standing::Server { has_majority, .. }, _) => {
                clauses.add_sentence(if has_majority {
                    "The remaining servers are still a majority"
                } else {
                    "No majority is left"
                });
                continue;
            }
            (Standing::Holder, Crash) => "held the lock, and its node stays for now",
            (Standing::Holder, _) => "holds the lock",
            (Standing::FormerHolder, Crash) => "had already lost the lock",
            (Standing::FormerHolder, _) => "believes that the lock is still its own",
            (_, Resume) => continue,
            (Standing::Queued, _) => "keeps its place in the queue for now",
            (Standing::Interrupted, _) => "abandons its unfinished work",
            (Standing::Idle, _) => "holds no lock",
        };
        clauses.add(subject, predicate);
    }
    match (action.kind, cx.history.message(action)) {
        (Crash | Pause, _) if action.node == cx.ctx.setup.file_node() => {
            clauses.add_sentence("Reads and writes have to wait")
        }
        (Restart, _) if action.node == cx.ctx.setup.file_node() => {
            clauses.add_sentence("Its contents are intact")
        }
        (
            Drop,
            Some(
                Message::ToServer {
                    says: ToServer::Request { .. },
                    ..
                }
                | Message::Access(_)
                | Message::Accessed { .. },
            ),
        ) => clauses.add_sentence("A client that gets no reply asks again"),
        (Drop, Some(message)) if !has_sequel => clauses.add_sentence(match message {
            Message::Zab(Zab::Ping { .. } | Zab::Pong { .. })
            | Message::ToServer {
                says: ToServer::Ping { .. },
                ..
            }
            | Message::ToClient {
                says: ToClient::Pong { .. },
                ..
            } => "It is only one of the regular heartbeats",
            _ => "A later message has to make up for it",
        }),
        _ => {}
    }
    Some(clauses.finish()).filter(|text| !text.is_empty())
}

impl Episodes {
    pub(super) fn describe_locks(&self, cx: &Cx<'_>) -> String {
        let mut states: Vec<(bool, String, &str)> = Vec::new();
        for (node, client) in (0..).zip(&self.clients) {
            let name = cx.ctx.name(node);
            let claims = client.claims.iter().map(|claim| {
                let (lock, queued) = (lock_name(&claim.path), self.queues.find(&claim.node));
                let is_waiting = claim.status == LockStatus::Waiting;
                let predicate = match queued.and_then(|queued| self.queues.predecessor(queued)) {
                    Some(ahead) if is_waiting && ahead.client == node => {
                        "waits behind its own node".into()
                    }
                    Some(ahead)
                        if is_waiting
                            && self.clients[usize::from(ahead.client)].session != ahead.session =>
                    {
                        format!("waits behind {}'s leftover node", cx.ctx.name(ahead.client))
                    }
                    Some(ahead) if is_waiting => {
                        format!("waits behind {}", cx.ctx.name(ahead.client))
                    }
                    _ if is_waiting && queued.is_none() => "has lost its place in the queue".into(),
                    _ if is_waiting => format!("waits for {lock}"),
                    _ if queued.is_none() => format!("believes wrongly that {lock} is its own"),
                    _ if claim.mode == LockMode::Shared => format!("shares {lock}"),
                    _ => format!("holds {lock}"),
                };
                (is_waiting, predicate, name)
            });
            states.extend(claims);
            if client.claims.is_empty() && !(client.jobs.is_empty() && client.tree_ops.is_empty()) {
                states.push((
                    true,
                    if client.is_connected {
                        "has unfinished work"
                    } else {
                        "waits for a connection"
                    }
                    .into(),
                    name,
                ));
            }
        }
        states.sort();
        states.dedup();
        let mut clauses = Clauses::default();
        if self.has_locks && states.iter().all(|(is_waiting, ..)| *is_waiting) {
            clauses.add_sentence("Nobody holds a lock");
        }
        let has_many_waiters =
            states.iter().filter(|(is_waiting, ..)| *is_waiting).count() > LISTED_MAX;
        for (is_waiting, predicate, name) in states {
            clauses.add(
                name,
                if is_waiting && has_many_waiters {
                    "waits".into()
                } else {
                    predicate
                },
            );
        }
        clauses.join("; ")
    }

    pub(super) fn describe_file_and_leader(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        let lost =
            (cx.ctx.setup.initial_counter + self.increment_count).saturating_sub(self.counter);
        let lost = count_in_words(lost as usize, "lost update", "lost updates");
        let leader = self
            .leader()
            .filter(|&leader| log.faults().status(leader) == Status::Up);
        let clauses = [
            Some(
                leader.map_or("There is no working leader".into(), |leader| {
                    format!("{} leads in epoch {}", cx.ctx.name(leader), self.epoch)
                }),
            ),
            self.line_count.map(|count| {
                format!(
                    "the file has {}",
                    count_in_words(count as usize, "line", "lines")
                )
            }),
            (self.increment_count > 0)
                .then(|| format!("the counter is {}, with {lost}", self.counter)),
        ];
        join_with_and(clauses.into_iter().flatten()) + "."
    }
}

fn actor_names<'a>(cx: &Cx<'a>, kind: &EpisodeKind, facts: &Facts) -> BTreeSet<&'a str> {
    facts
        .iter()
        .filter_map(|&(id, fact)| match (fact, note_at(cx, id)) {
            (Fact::Granted { .. }, _) => Some(name_at(cx, id)),
            _ if is_turn(kind) => None,
            (Fact::Expired { client, .. } | Fact::Queued { client, .. }, _) => {
                Some(cx.ctx.name(client))
            }
            (_, Some(Note::Accessed(access))) => Some(cx.ctx.name(access.client)),
            (
                Fact::MessageLost
                | Fact::Stalled(_)
                | Fact::NodeDeleted { .. }
                | Fact::NodeStays(_),
                _,
            ) => None,
            _ => Some(name_at(cx, id)),
        })
        .collect()
}
