//! The sentences about repetitions, the effects of actions, and the end of a run.
//!
//! A *repetition* is a series of similar episodes that is summarised as one. A *claim* is a
//! client's own view of a lock that it holds or waits for. The tree may disagree with it.

use super::wording::{lock_name, note_at, subject_of};
use super::{Cx, Episodes, Event, Fact, Grant, RECONNECTION, REQUEST, WRITE, is_turn};
use crate::protocol::Note;
use crate::protocol::file::FileOp;
use crate::protocol::note::{LockNote, LockStatus};
use crate::protocol::setup::LockMode;
use lightcone_base::format::capitalised;
use lightcone_base::sort::{set_of, sort};
use lightcone_protocol::episodes::{
    Clause, EpisodeKind, EpisodeLog, Wording, agree, count_in_words, has_own_lanes, join_with_and,
    sentences, short_list, write_sentences,
};
use lightcone_trace::frame::Status;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::BTreeSet;

/// With more waiters than this, the closing sentence leaves out what each waits for.
const WAITERS_DETAILED_MAX: usize = 4;

/// The value that a record writes to the counter.
fn counter_at(cx: &Cx<'_>, id: RecordId) -> Option<u64> {
    let Note::Accessed(access) = note_at(cx, id)? else {
        return None;
    };
    (access.accepted && matches!(access.request.op, FileOp::SetCounter(_)))
        .then_some(access.counter)
}

/// The singular and plural of a fact that even a repetition must mention.
fn exception(fact: &Fact, note: Option<&Note>) -> Option<(&'static str, &'static str)> {
    Some(match (fact, note) {
        (Fact::Granted(Grant::Rival(_)), _) => ("turn overlaps with another", "turns overlap"),
        (Fact::IncrementLost, _) => ("increment is lost", "increments are lost"),
        (Fact::Woken(Some(_)), _) => ("wake-up is out of turn", "wake-ups are out of turn"),
        (Fact::Reconnected, _) => ("reconnection succeeds", "reconnections succeed"),
        (_, Some(Note::Replied(reply))) if !reply.ok => ("request fails", "requests fail"),
        _ => return None,
    })
}

pub(super) fn describe_repetition(
    cx: &Cx<'_>,
    kind: &EpisodeKind,
    episode_count: usize,
    facts: &[&(RecordId, Fact)],
) -> Wording {
    // Several clients may share the episode of a turn or of a lost connection. For those kinds,
    // count the grants and suspensions instead of the episodes.
    let is_shared = is_turn(kind) || *kind == RECONNECTION;
    let main = facts.iter().filter(|(_, fact)| match fact {
        Fact::Granted(_) | Fact::Suspended => true,
        Fact::MessageLost(_)
        | Fact::RetryLost
        | Fact::Stalled(_)
        | Fact::Committed
        | Fact::Behind(_)
        | Fact::NodesDeleted(..)
        | Fact::Broken(_) => false,
        _ => !is_shared,
    });
    let count = if is_shared {
        main.clone().count()
    } else {
        episode_count
    };
    let more = count_in_words(count, "", &format!("more {}", kind.plural));
    let actors = set_of(main.map(|(id, fact)| subject_of(cx, *id, fact)));
    let names = short_list(&mut actors.iter().map(|&node| cx.ctx.name(node).into()));
    let mut texts = vec![match actors.len() {
        0 => format!("There are {more}."),
        n if is_turn(kind) => format!("{names} {} {more}.", agree(n, "takes", "take")),
        n if [&REQUEST, &WRITE].contains(&kind) => {
            format!("{names} {} {more}.", agree(n, "makes", "make"))
        }
        _ => format!("There are {more} ({names})."),
    }];
    let writes = facts
        .iter()
        .filter_map(|(id, _)| Some((id, counter_at(cx, *id)?)));
    texts.extend(
        writes
            .max()
            .map(|(_, value)| format!("The counter is then {value}.")),
    );
    let mut exceptions: Vec<_> = facts
        .iter()
        .filter_map(|(id, fact)| exception(fact, note_at(cx, *id)))
        .collect();
    sort(&mut exceptions);
    for alike in exceptions.chunk_by(|a, b| a == b) {
        let (singular, plural) = alike[0];
        texts.push(capitalised(&count_in_words(alike.len(), singular, plural)) + ".");
    }
    if let Some((id, fact)) = facts.iter().rfind(|(_, fact)| *fact == Fact::Leading)
        && let Some(Note::Stands(status)) = note_at(cx, *id)
    {
        let winner = cx.ctx.name(subject_of(cx, *id, fact));
        texts.push(format!(
            "{winner} wins the last, for epoch {}.",
            status.epoch
        ));
    }
    Wording::new(capitalised(&more), sentences(&texts))
}

impl Episodes {
    /// What the current action means for the processes that it affects.
    pub(super) fn effect_of(&self, event: &Event<'_, '_>) -> Option<String> {
        use RecordKind::{Crash, Drop, Partition, Pause, Restart, Resume};
        let node = event.record.node;
        let kind = event.record.kind;
        let setup = &event.cx.ctx.setup;
        let text = match kind {
            Crash | Pause if node == setup.file_node() => "Reads and writes have to wait.",
            Restart if node == setup.file_node() => "Its contents are intact.",
            Crash | Pause if setup.servers.has(node) => {
                let has_majority = setup
                    .servers
                    .all()
                    .any(|server| event.reaches_majority(server));
                match (self.leader() == Some(node), has_majority) {
                    (true, true) if kind == Pause => "It is the leader.",
                    (true, true) => "It was the leader.",
                    (true, false) => "It was the leader, and no majority is left.",
                    (false, true) => "The remaining servers are still a majority.",
                    (false, false) => "No majority is left.",
                }
            }
            Crash | Pause | Resume => return self.client_effect(node, kind),
            Drop if event.cx.history.message(event.record).is_some() => "The sender is not told.",
            Partition => return self.partition_effect(event),
            _ => return None,
        };
        Some(text.into())
    }

    /// What a client's crash, pause or resumption means for its lock and its work.
    fn client_effect(&self, node: NodeId, kind: RecordKind) -> Option<String> {
        let client = &self.clients[usize::from(node)];
        let is_crash = kind == RecordKind::Crash;
        let held = client
            .claim(LockStatus::Granted)
            .map(|claim| (lock_name(&claim.path), self.queues.find(&claim.node)));
        let is_queued = self.queues.nodes.iter().any(|queued| queued.client == node);
        let mut text = match held {
            Some((lock, Some(_))) if is_crash => {
                format!("It held {lock}, and its node stays for now.")
            }
            Some((lock, None)) if is_crash => format!("It had already lost {lock}."),
            Some((lock, Some(_))) => format!("It holds {lock}."),
            Some((lock, None)) => format!("It believes that it still holds {lock}."),
            None if kind == RecordKind::Resume => return None,
            None if is_queued => "Its node is still in the queue.".into(),
            None if is_crash => "It held no lock.".into(),
            None => "It holds no lock.".into(),
        };
        if is_crash && client.has_work() {
            text += " Its unfinished work is abandoned.";
        }
        Some(text)
    }

    /// Whether the leader still reaches a majority, if the partition splits the servers. Otherwise,
    /// describes a holder that reaches no server.
    fn partition_effect(&self, event: &Event<'_, '_>) -> Option<String> {
        let ctx = event.cx.ctx;
        let faults = event.log.faults();
        let splits_servers = ctx
            .setup
            .servers
            .all()
            .any(|server| !faults.is_connected(0, server));
        if let Some(leader) = self.leader()
            && splits_servers
            && faults.status(leader) == Status::Up
        {
            let reach = if event.reaches_majority(leader) {
                "can still"
            } else {
                "cannot"
            };
            return Some(format!(
                "The leader, {}, {reach} reach a majority.",
                ctx.name(leader)
            ));
        }
        let mut isolated = (0..)
            .zip(&self.clients)
            .filter(|(node, _)| event.reachable_servers(*node) == 0);
        isolated.find_map(|(node, client)| {
            let (verb, rest) =
                self.describe_claim(event.cx, node, client.claim(LockStatus::Granted)?);
            Some(Clause::new(event.id, ctx.name(node), verb, rest).text())
        })
    }

    /// Describes a claim as a verb and the rest of the clause, such as "wait" and "behind c1".
    fn describe_claim(
        &self,
        cx: &Cx<'_>,
        node: NodeId,
        claim: &LockNote,
    ) -> (&'static str, String) {
        let lock = lock_name(&claim.path);
        let ahead = match (claim.status, self.queues.find(&claim.node)) {
            (LockStatus::Waiting, Some(queued)) => self.queues.predecessor(queued),
            (LockStatus::Waiting, None) => return ("be", "no longer in the queue".into()),
            (_, None) => return ("wrongly claim", format!("to hold {lock}")),
            _ if claim.mode == LockMode::Shared => return ("share", lock),
            _ => return ("hold", lock),
        };
        let rest = match ahead.map(|ahead| (ahead, cx.ctx.name(ahead.client))) {
            Some((ahead, _)) if ahead.client == node => "behind its own node".into(),
            Some((ahead, name))
                if self.clients[usize::from(ahead.client)].session != ahead.session =>
            {
                format!("behind {name}'s leftover node")
            }
            Some((_, name)) => format!("behind {name}"),
            None => format!("for {lock}"),
        };
        ("wait", rest)
    }

    /// Says who holds each lock and who waits at the end of a run.
    pub(super) fn describe_locks(&self, cx: &Cx<'_>) -> String {
        let mut holders = BTreeSet::new();
        let mut waiters = BTreeSet::new();
        for (node, client) in (0..).zip(&self.clients) {
            for claim in &client.claims {
                let state = (self.describe_claim(cx, node, claim), node);
                match claim.status {
                    LockStatus::Waiting => waiters.insert(state),
                    _ => holders.insert(state),
                };
            }
            if client.claims.is_empty() && client.has_work() {
                let state = if client.is_connected {
                    ("have", "unfinished work".into())
                } else {
                    ("wait", "for a connection".into())
                };
                waiters.insert((state, node));
            }
        }
        if waiters.len() > WAITERS_DETAILED_MAX {
            waiters = waiters
                .iter()
                .map(|(_, node)| (("be", "waiting".into()), *node))
                .collect();
        }
        let mut clauses = Vec::new();
        if self.has_locks && holders.is_empty() {
            clauses.push(Clause::sentence(self.input, "Nobody holds a lock."));
        }
        for ((verb, rest), node) in holders.into_iter().chain(waiters) {
            clauses.push(Clause::new(self.input, cx.ctx.name(node), verb, rest).shared());
        }
        let clauses: Vec<_> = clauses.iter().map(|clause| (clause, false)).collect();
        let texts = write_sentences(&clauses)
            .into_iter()
            .map(|sentence| sentence.text);
        sentences(&texts.collect::<Vec<_>>())
    }

    pub(super) fn describe_file_and_leader(&self, cx: &Cx<'_>, log: &EpisodeLog) -> String {
        let lost =
            (cx.ctx.setup.initial_counter + self.increment_count).saturating_sub(self.counter);
        let lost = count_in_words(lost as usize, "lost update", "lost updates");
        let leader = self
            .leader()
            .filter(|&leader| log.faults().status(leader) == Status::Up);
        let clauses = [
            match leader {
                None => Some("There is no working leader".into()),
                // A story of locks never names the first leader, and its servers share a lane.
                Some(_) if self.has_locks && self.epoch == 1 && !has_own_lanes(log) => None,
                Some(leader) => Some(format!(
                    "{} leads in epoch {}",
                    cx.ctx.name(leader),
                    self.epoch
                )),
            },
            self.line_count.map(|count| {
                format!(
                    "the file has {}",
                    count_in_words(count as usize, "line", "lines")
                )
            }),
            (self.increment_count > 0)
                .then(|| format!("the counter is {}, with {lost}", self.counter)),
        ];
        let text = join_with_and(clauses.into_iter().flatten());
        match text.strip_prefix("the ") {
            Some(rest) => format!("The {rest}."),
            None if text.is_empty() => text,
            None => text + ".",
        }
    }
}
