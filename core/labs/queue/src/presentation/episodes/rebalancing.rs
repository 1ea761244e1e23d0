//! Takeovers, joins, departures and catching up: which queues and copies move between brokers.

use super::facts::JobId;
use super::wording::{Sentences, list_names, list_queues};
use super::{Cx, Event, FAILED_CHANGE, HANDOVER, QueueNarrator, TAKEOVER};
use crate::protocol::note::{ReplyNote, StatusNote};
use crate::protocol::{Id, MemberStatus, Message, Note};
use lightcone_base::format::capitalised;
use lightcone_protocol::episodes::{
    Episode, EpisodeId, EpisodeKind, Wording, count_in_words, join_with_and,
};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordId};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

#[derive(Clone, Default)]
pub(super) struct BrokerView {
    suspects: Vec<NodeId>,
    is_catching_up: bool,
    /// Its latest arrival of copies, and the latest message that it has accepted from a producer.
    pub(super) last_copy: Option<RecordId>,
    pub(super) last_accepted: Option<JobId>,
    /// The acknowledgements that it is writing to disk.
    pub(super) acks: BTreeMap<Id, JobId>,
}

#[derive(Clone)]
pub(super) struct Ownership {
    /// The brokers that act as the queue's owner. In a partition there may be several.
    pub(super) serving: Vec<NodeId>,
    /// The broker that has taken the queue, or been given it, most recently.
    pub(super) latest: NodeId,
}

#[derive(Clone)]
pub(super) struct Move {
    pub(super) queues: BTreeSet<Rc<str>>,
    from: NodeId,
    pub(super) to: NodeId,
    /// The input on which the new owner took the queues. `None` if the old one gave them up first.
    input: Option<RecordId>,
    is_takeover: bool,
    /// Both brokers act as the owner: from now on after a takeover, and until now otherwise.
    is_contested: bool,
    /// No fault separates the two brokers.
    is_reachable: bool,
}

#[derive(Clone, Default)]
pub(super) struct Rebalancing {
    pub(super) moves: Vec<Move>,
    /// The messages that each broker stores.
    copies: BTreeMap<NodeId, Vec<JobId>>,
    /// The sender of the first copy, and the brokers that it suspects.
    suspicion: Option<(NodeId, Vec<NodeId>)>,
    caught_up: BTreeSet<NodeId>,
    deleting: BTreeSet<NodeId>,
    /// The replies to `join` and `leave`.
    pub(super) replies: Vec<RecordId>,
    /// The previous members, for each of these replies that changes the ring.
    previous_members: BTreeMap<RecordId, Vec<NodeId>>,
}

impl QueueNarrator {
    pub(super) fn begin_membership_change(
        &mut self,
        event: &mut Event<'_>,
        kind: &'static EpisodeKind,
    ) {
        self.rebalancings
            .insert(event.log.begin(kind, event.id), Rebalancing::default());
        event.log.feature(event.id);
    }

    pub(super) fn forget_broker(&mut self, node: NodeId) {
        self.brokers[usize::from(node)] = BrokerView {
            is_catching_up: true,
            ..BrokerView::default()
        };
        self.queues
            .values_mut()
            .for_each(|queue| queue.serving.retain(|broker| *broker != node));
    }

    /// A rebalancing ends at a fault, or after the time it takes to detect one.
    fn current_rebalancing(&self, event: &Event<'_>) -> Option<EpisodeId> {
        self.rebalancings
            .keys()
            .next_back()
            .copied()
            .filter(|&episode| {
                let first = event.log.episode(episode).first;
                let age_us = event.record.at_us - event.cx.history.trace.record(first).at_us;
                first > self.last_fault && age_us <= event.cx.ctx.setup.suspect_us
            })
    }

    /// Adds the record to the current rebalancing, or to a new one.
    fn rebalancing(&mut self, event: &mut Event<'_>) -> &mut Rebalancing {
        let episode = self
            .current_rebalancing(event)
            .unwrap_or_else(|| self.begin_sequel(event, &HANDOVER));
        event.assign(episode);
        event.log.episode_mut(episode).end = event.id;
        self.rebalancings.entry(episode).or_default()
    }

    pub(super) fn observe_broker(&mut self, event: &mut Event<'_>, note: &Note) {
        let node = event.record.node;
        match note {
            Note::Serves {
                queue,
                from_now: true,
                ..
            } => self.add_owner(event, queue),
            Note::Serves { queue, instead, .. } => {
                let Some(ownership) = self.queues.get_mut(queue) else {
                    return;
                };
                ownership.serving.retain(|broker| *broker != node);
                // The broker's own view of its successor may be out of date.
                let remaining = ownership.serving.last().copied();
                if let Some(to) = remaining.or(*instead) {
                    ownership.latest = to;
                    let moved = self.add_move(event, queue, node, to);
                    moved.is_contested = moved.input.is_none() && remaining.is_some();
                }
            }
            Note::Stands(status) => self.observe_status(event, status),
            Note::Dropped(_, ids) => {
                for id in ids.iter() {
                    let Some(job) = self.producing_job(*id) else {
                        continue;
                    };
                    self.jobs[job]
                        .message
                        .holders
                        .retain(|holder| *holder != node);
                }
                // Cleaning up is not worth a step of its own.
                if self.current_rebalancing(event).is_some() {
                    self.rebalancing(event).deleting.insert(node);
                }
            }
            Note::Replied(reply) if let ReplyNote::Moved { ok, joins, .. } = **reply => {
                if ok && joins != self.members.contains(&node) {
                    let members = self.members.clone();
                    self.rebalancing(event)
                        .previous_members
                        .insert(event.id, members);
                }
                self.rebalancing(event).replies.push(event.id);
                event.log.feature(event.id);
                // The title must not announce a join or a departure that fails.
                if let Some(episode) = event.log.owner(event.record.cause).filter(|_| !ok) {
                    event.log.episode_mut(episode).kind = &FAILED_CHANGE;
                }
            }
            _ => {}
        }
    }

    /// A broker that has never seen a queue becomes its owner without a note, at the first request.
    pub(super) fn notice_owner(&mut self, event: &mut Event<'_>, queue: &Rc<str>) {
        let node = event.record.node;
        match self.queues.get_mut(queue) {
            Some(ownership) if ownership.serving.contains(&node) => {}
            Some(ownership) if ownership.latest == node => ownership.serving.push(node),
            Some(_) => self.add_owner(event, queue),
            None => drop(self.queues.insert(
                Rc::clone(queue),
                Ownership {
                    serving: vec![node],
                    latest: node,
                },
            )),
        }
    }

    fn add_owner(&mut self, event: &mut Event<'_>, queue: &Rc<str>) {
        let node = event.record.node;
        let ownership = self.queues.entry(Rc::clone(queue)).or_insert(Ownership {
            serving: Vec::new(),
            latest: node,
        });
        ownership.serving.retain(|broker| *broker != node);
        let rival = ownership.serving.last().copied();
        let from = rival.unwrap_or(ownership.latest);
        ownership.serving.push(node);
        ownership.latest = node;
        let is_contested = rival.is_some() && event.log.faults().obstacle(from, from).is_none();
        let added = self.add_move(event, queue, from, node);
        (added.input, added.is_contested) = (Some(event.record.cause), is_contested);
        self.detect_takeover(event);
    }

    fn add_move(
        &mut self,
        event: &mut Event<'_>,
        queue: &Rc<str>,
        from: NodeId,
        to: NodeId,
    ) -> &mut Move {
        let moves = &mut self.rebalancing(event).moves;
        if let Some(episode) = event.log.owner(event.id).filter(|_| moves.is_empty()) {
            event.log.decide(episode, event.id);
            event.log.episode_mut(episode).round = Some(Hue::Purple);
        }
        event.log.feature(event.id);
        // Both brokers note a handover. A queue that moves on or back in the meantime needs a new
        // entry.
        let last = moves.iter().rposition(|known| known.queues.contains(queue));
        let is_same = |i: &usize| {
            moves[*i].to == to && (moves[*i].from == from || from == to && Some(*i) == last)
        };
        let position = (last.unwrap_or(0)..moves.len())
            .find(is_same)
            .unwrap_or(moves.len());
        if position == moves.len() {
            moves.push(Move {
                queues: BTreeSet::new(),
                from,
                to,
                input: None,
                is_takeover: false,
                is_contested: false,
                is_reachable: event.log.faults().obstacle(from, to).is_none(),
            });
        }
        moves[position].queues.insert(Rc::clone(queue));
        &mut moves[position]
    }

    /// A move is a takeover if the new owner suspects the old one. It notes that only at the end of
    /// its step.
    fn detect_takeover(&mut self, event: &mut Event<'_>) {
        let Some((&episode, rebalancing)) = self.rebalancings.iter_mut().next_back() else {
            return;
        };
        for moved in rebalancing
            .moves
            .iter_mut()
            .filter(|moved| moved.input == Some(event.record.cause))
        {
            moved.is_takeover = self.brokers[usize::from(moved.to)]
                .suspects
                .contains(&moved.from);
            let episode = event.log.episode_mut(episode);
            if moved.is_takeover && episode.request.is_none() {
                (episode.kind, episode.round) = (&TAKEOVER, Some(Hue::Amber));
                self.last_takeover = episode.first;
            }
        }
    }

    fn observe_status(&mut self, event: &mut Event<'_>, status: &StatusNote) {
        self.members.retain(|member| *member != event.record.node);
        self.members
            .extend(status.status.is_on_ring().then_some(event.record.node));
        let broker = &mut self.brokers[usize::from(event.record.node)];
        broker.suspects.clone_from(&status.suspects);
        if status.is_serving
            && std::mem::take(&mut broker.is_catching_up)
            && status.status.is_on_ring()
        {
            self.rebalancing(event).caught_up.insert(event.record.node);
        }
        self.detect_takeover(event);
    }

    pub(super) fn observe_late_copy(&mut self, event: &mut Event<'_>, producer: JobId) {
        let (node, history) = (event.record.node, &event.cx.history);
        let arrival = self.brokers[usize::from(node)].last_copy.filter(|&id| {
            let Some(Message::Copy { items, .. }) = history.message(history.trace.record(id))
            else {
                return false;
            };
            id > self.last_fault
                && items
                    .iter()
                    .any(|item| self.producing_job(item.id) == Some(producer))
        });
        let sender = arrival.map(|id| history.trace.message(history.trace.record(id).message).from);
        let suspicion =
            sender.map(|sender| (sender, self.brokers[usize::from(sender)].suspects.clone()));
        let rebalancing = self.rebalancing(event);
        if rebalancing.copies.is_empty() {
            rebalancing.suspicion = suspicion.filter(|(_, suspects)| !suspects.is_empty());
        }
        let copies = rebalancing.copies.entry(node).or_default();
        copies.push(producer);
        let (Some(arrival), Some(episode), 1) = (arrival, event.log.owner(event.id), copies.len())
        else {
            return;
        };
        // Only the write shows that the copy was needed, so its arrow is added afterwards.
        for id in [arrival, history.trace.record(arrival).cause] {
            if id > self.last_fault
                && event
                    .log
                    .owner(id)
                    .is_none_or(|owner| self.effects.contains_key(&owner))
            {
                event.log.assign(id, Some(episode));
                let first = &mut event.log.episode_mut(episode).first;
                *first = if *first == event.record.cause || *first == arrival {
                    id.min(*first)
                } else {
                    *first
                };
            }
        }
        if event.log.owner(arrival) == Some(episode) {
            event.log.feature(arrival);
        }
    }

    pub(super) fn describe_rebalancing(
        &self,
        cx: &Cx<'_>,
        episode: &Episode,
        facts: &Rebalancing,
    ) -> Wording {
        let mut text = Sentences::default();
        let request = episode
            .request
            .and_then(|id| cx.history.request(cx.history.trace.record(id)));
        let is_answered = facts
            .replies
            .iter()
            .any(|&id| Some(cx.history.trace.record(id).cause) == episode.request);
        if let Some(request) = request.filter(|_| !is_answered) {
            text.add(
                cx.ctx.name(request.node),
                format!("starts to {} the ring", request.operation.name),
            );
        }
        for &reply in &facts.replies {
            describe_reply(cx, reply, &mut text);
            if let Some(members) = facts.previous_members.get(&reply) {
                describe_ranges(cx, cx.history.trace.record(reply).node, members, &mut text);
            }
        }
        if let Some((sender, suspects)) =
            facts.suspicion.as_ref().filter(|_| facts.moves.is_empty())
        {
            text.add(
                cx.ctx.name(*sender),
                format!(
                    "does not hear from {}",
                    list_names(cx, suspects.iter().copied())
                ),
            );
        }
        let add_copies = |text: &mut Sentences| {
            if facts.copies.len() > 1 {
                let count =
                    count_in_words(facts.copies.values().map(Vec::len).sum(), "", "new copies");
                return text.add(
                    &list_names(cx, facts.copies.keys().copied()),
                    format!("store {count}"),
                );
            }
            for (&node, jobs) in &facts.copies {
                let copies = if jobs.len() == 1 { "a copy" } else { "copies" };
                text.add(
                    cx.ctx.name(node),
                    format!("stores {copies} of {}", self.list_messages(cx, jobs)),
                );
            }
        };
        let moves_first = facts.caught_up.is_empty();
        if !moves_first {
            add_copies(&mut text);
        }
        for &node in facts
            .caught_up
            .iter()
            .filter(|&&node| facts.moves.iter().all(|moved| moved.to != node))
        {
            text.add(cx.ctx.name(node), "is ready to serve again");
        }
        facts
            .moves
            .iter()
            .for_each(|moved| describe_move(cx, moved, &mut text));
        if moves_first {
            add_copies(&mut text);
        }
        if !facts.deleting.is_empty() {
            let verb = if facts.deleting.len() == 1 {
                "later deletes its"
            } else {
                "later delete their"
            };
            text.add(
                &list_names(cx, facts.deleting.iter().copied()),
                format!("{verb} spare copies"),
            );
        }
        let heading = match request {
            Some(request) => request.operation.name,
            None if !facts.moves.is_empty() || !facts.replies.is_empty() => episode.kind.singular,
            None if !facts.caught_up.is_empty() => "recovery",
            None => "copies",
        };
        Wording::new(capitalised(heading), text.finish())
    }
}

fn describe_reply(cx: &Cx<'_>, reply: RecordId, text: &mut Sentences) {
    let record = cx.history.trace.record(reply);
    let Some(Note::Replied(reply)) = cx.history.note(record) else {
        return;
    };
    let ReplyNote::Moved {
        joins,
        ok,
        standing,
        ..
    } = **reply
    else {
        return;
    };
    let predicate = match (joins, standing) {
        (true, _) if ok && let Some(positions) = &cx.ctx.setup.positions => &format!(
            "joins the ring at {}",
            positions.describe_broker(record.node)
        ),
        (true, _) if ok => "joins the ring",
        (false, _) if ok => "leaves the ring",
        (true, MemberStatus::Member) => "cannot join, because it is on the ring already",
        (false, MemberStatus::Member) => "cannot leave, because too few brokers would remain",
        (false, MemberStatus::Out) => "cannot leave, because it is not on the ring",
        (true, _) => "drops a request to join",
        (false, _) => "drops a request to leave",
    };
    text.add(cx.ctx.name(record.node), predicate);
}

/// Says which positions a join or a departure moves, on a ring of a given size.
fn describe_ranges(cx: &Cx<'_>, broker: NodeId, previous_members: &[NodeId], text: &mut Sentences) {
    let Some(positions) = &cx.ctx.setup.positions else {
        return;
    };
    let (verb, preposition) = if previous_members.contains(&broker) {
        ("hands", "to")
    } else {
        ("takes", "from")
    };
    let ranges = positions.ranges(broker, previous_members);
    let noun = match ranges.len() {
        0 => return,
        1 => "range",
        _ => "ranges",
    };
    let ranges = ranges
        .iter()
        .map(|(range, other)| format!("{range} {preposition} {}", cx.ctx.name(*other)));
    text.add("It", format!("{verb} the {noun} {}", join_with_and(ranges)));
}

fn describe_move(cx: &Cx<'_>, moved: &Move, text: &mut Sentences) {
    let (from, to, queues) = (
        cx.ctx.name(moved.from),
        cx.ctx.name(moved.to),
        list_queues(cx, &moved.queues),
    );
    if moved.from == moved.to {
        text.add(to, format!("now owns {queues}"));
    } else if moved.is_takeover {
        let verb = if moved.is_reachable && moved.is_contested {
            "wrongly suspects"
        } else {
            "no longer hears from"
        };
        text.add(to, format!("{verb} {from}"));
        text.add(to, format!("takes over {queues}"));
        if moved.is_contested {
            text.add("Both", "now act as the owner");
        }
    } else if moved.input.is_none() && moved.is_contested {
        text.add(from, format!("steps down, leaving {queues} to {to}"));
    } else {
        text.add(
            &format!("Ownership of {queues}"),
            format!("moves from {from} to {to}"),
        );
    }
}
