//! Takeovers, joins, departures and catching up: which queues and copies move between brokers.

use super::facts::JobId;
use super::wording::list_queues;
use super::{Cx, Event, FAILED_CHANGE, HANDOVER, JOIN, QueueNarrator, TAKEOVER};
use crate::protocol::note::{ReplyNote, StatusNote};
use crate::protocol::{Id, MemberStatus, Message, Note};
use lightcone_base::format::capitalised;
use lightcone_base::sort::set_of;
use lightcone_protocol::episodes::{
    Clause, Episode, EpisodeId, EpisodeKind, Wording, agree, short_list,
};
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// A rebalancing names this many of the copies that a broker stores.
const COPIES_TOLD_MAX: usize = 3;

#[derive(Clone, Default)]
pub(super) struct BrokerView {
    suspects: Vec<NodeId>,
    /// The broker has crashed and has not yet reported that it serves again.
    is_catching_up: bool,
    /// The latest record in which the broker received copies.
    pub(super) last_copy: Option<RecordId>,
    /// The job of the latest message that the broker has accepted from a producer.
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
    /// The messages that brokers have stored. Finished ones are removed from time to time.
    pub(super) messages: Vec<JobId>,
}

impl Ownership {
    pub(super) fn new(owner: NodeId) -> Ownership {
        Ownership {
            serving: vec![owner],
            latest: owner,
            messages: Vec::new(),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum MoveKind {
    /// The new owner starts to serve. If `is_contested`, the old one is running and still serves.
    Start { is_contested: bool },
    /// The old owner stops before the new one starts.
    HandOver,
    /// The old owner stops after the new one has started.
    StepDown,
}

/// The queues that one handler moves between two brokers.
#[derive(Clone)]
pub(super) struct Move {
    pub(super) queues: BTreeSet<Rc<str>>,
    from: NodeId,
    pub(super) to: NodeId,
    kind: MoveKind,
    /// The record that triggered the handler.
    input: RecordId,
    /// The handler's last record about one of these queues.
    last: RecordId,
    /// The new owner suspects the old one.
    is_takeover: bool,
}

#[derive(Clone, Default)]
pub(super) struct Rebalancing {
    pub(super) moves: Vec<Move>,
    /// The clauses about everything except the moves. There are few, so they are worded when the
    /// event is observed.
    clauses: Vec<Clause>,
    /// How many copies each broker has stored during this rebalancing.
    copy_counts: BTreeMap<NodeId, usize>,
    /// The brokers that already have a clause about deleting spare copies.
    deleting: BTreeSet<NodeId>,
}

impl QueueNarrator {
    pub(super) fn begin_membership_change(
        &mut self,
        event: &mut Event<'_>,
        kind: &'static EpisodeKind,
    ) {
        let verb = if *kind == JOIN { "join" } else { "leave" };
        let clause = event.clause("ask", format!("to {verb} the ring"));
        let episode = event.log.begin(kind, event.id);
        let clauses = &mut self.rebalancings.entry(episode).or_default().clauses;
        clauses.push(clause.headed(capitalised(verb)));
        event.log.feature(event.id);
    }

    pub(super) fn forget_broker(&mut self, node: NodeId) {
        self.brokers[usize::from(node)] = BrokerView {
            is_catching_up: true,
            ..BrokerView::default()
        };
        for ownership in self.queues.values_mut() {
            ownership.serving.retain(|broker| *broker != node);
        }
    }

    /// The latest rebalancing, unless it has ended. It ends at a fault, or after the time it takes
    /// to detect one.
    fn current_rebalancing(&self, event: &Event<'_>) -> Option<EpisodeId> {
        let &episode = self.rebalancings.keys().next_back()?;
        let first = event.log.episode(episode).first;
        let age_us = event.record.at_us - event.cx.history.trace.record(first).at_us;
        let is_current = first > self.last_fault && age_us <= event.cx.ctx.setup.suspect_us;
        is_current.then_some(episode)
    }

    /// Adds the record to the current rebalancing, or to a new one.
    fn rebalancing(&mut self, event: &mut Event<'_>) -> &mut Rebalancing {
        let episode = self.current_rebalancing(event).unwrap_or_else(|| {
            let first = event.unassigned_timeout().unwrap_or(event.id);
            let episode = event.log.begin(&HANDOVER, first);
            let action = event.log.current_action();
            event.log.episode_mut(episode).joined_to =
                action.filter(|&action| can_move_queues(event, action));
            episode
        });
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
                // The broker's own view of its successor may be out of date, so prefer a broker
                // that is already serving the queue.
                let remaining = ownership.serving.last().copied();
                if let Some(to) = remaining.or(*instead) {
                    ownership.latest = to;
                    let kind = if remaining.is_some() {
                        MoveKind::StepDown
                    } else {
                        MoveKind::HandOver
                    };
                    self.add_move(event, queue, (node, to), kind);
                }
            }
            Note::Asked(asked) => self.observe_deferred(event, asked),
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
                // Deleting copies does not start a rebalancing. If one is in progress, mention the
                // deletion there, once for each broker.
                if self.current_rebalancing(event).is_none() {
                    return;
                }
                let is_first_deletion = self.rebalancing(event).deleting.insert(node);
                if is_first_deletion {
                    let clause = event.clause("delete", "spare copies").shared();
                    self.rebalancing(event).clauses.push(clause);
                }
            }
            Note::Replied(reply)
                if let ReplyNote::Moved {
                    ok,
                    joins,
                    standing,
                    ..
                } = **reply =>
            {
                let mut clauses = vec![describe_reply(event, joins, ok, standing)];
                if ok && joins != self.members.contains(&node) {
                    clauses.extend(describe_ranges(event, &self.members));
                }
                self.rebalancing(event).clauses.extend(clauses);
                event.log.feature(event.id);
                // The title must not announce a join or a departure that fails.
                if let Some(episode) = event.log.owner(event.record.cause)
                    && !ok
                {
                    event.log.episode_mut(episode).kind = &FAILED_CHANGE;
                }
            }
            Note::Replied(_) => event.log.feature(event.id),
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
            None if unreachable_first_owner(event, queue).is_some() => self.add_owner(event, queue),
            None => {
                self.queues.insert(Rc::clone(queue), Ownership::new(node));
            }
        }
    }

    fn add_owner(&mut self, event: &mut Event<'_>, queue: &Rc<str>) {
        let node = event.record.node;
        let ownership = self.queues.entry(Rc::clone(queue)).or_insert_with(|| {
            let first = unreachable_first_owner(event, queue).unwrap_or(node);
            let mut ownership = Ownership::new(first);
            // An owner that is only paused or cut off has not given the queue up.
            if event.log.faults().status(first) == Status::Crashed {
                ownership.serving.clear();
            }
            ownership
        });
        ownership.serving.retain(|broker| *broker != node);
        let rival = ownership.serving.last().copied();
        let from = rival.unwrap_or(ownership.latest);
        ownership.serving.push(node);
        ownership.latest = node;
        let is_contested = rival.is_some() && event.log.faults().obstacle(from, from).is_none();
        self.add_move(event, queue, (from, node), MoveKind::Start { is_contested });
        self.detect_takeover(event);
    }

    fn add_move(
        &mut self,
        event: &mut Event<'_>,
        queue: &Rc<str>,
        (from, to): (NodeId, NodeId),
        kind: MoveKind,
    ) {
        let moves = &mut self.rebalancing(event).moves;
        if let Some(episode) = event.log.owner(event.id)
            && moves.is_empty()
        {
            event.log.decide(episode, event.id);
            event.log.episode_mut(episode).round = Some(Hue::Purple);
        }
        event.log.feature(event.id);
        let input = event.record.cause;
        let is_same = |known: &&mut Move| {
            (known.input, known.from, known.to, known.kind) == (input, from, to, kind)
        };
        if let Some(known) = moves.iter_mut().find(is_same) {
            known.queues.insert(Rc::clone(queue));
            known.last = event.id;
        } else {
            moves.push(Move {
                queues: set_of([Rc::clone(queue)]),
                from,
                to,
                kind,
                input,
                last: event.id,
                is_takeover: false,
            });
        }
    }

    /// Marks the current handler's moves as takeovers if the new owner suspects the old one. A
    /// broker notes its suspects only at the end of its step, so `observe_status` calls this again.
    fn detect_takeover(&mut self, event: &mut Event<'_>) {
        let Some((&episode, rebalancing)) = self.rebalancings.iter_mut().next_back() else {
            return;
        };
        for moved in rebalancing
            .moves
            .iter_mut()
            .filter(|moved| moved.input == event.record.cause && moved.to == event.record.node)
        {
            moved.is_takeover = self.brokers[usize::from(moved.to)]
                .suspects
                .contains(&moved.from);
            let episode = event.log.episode_mut(episode);
            if moved.is_takeover && episode.request.is_none() {
                episode.kind = &TAKEOVER;
                episode.round = Some(Hue::Amber);
            }
        }
    }

    fn observe_status(&mut self, event: &mut Event<'_>, status: &StatusNote) {
        self.members.retain(|member| *member != event.record.node);
        if status.status.is_on_ring() {
            self.members.push(event.record.node);
        }
        let broker = &mut self.brokers[usize::from(event.record.node)];
        broker.suspects.clone_from(&status.suspects);
        let has_caught_up = status.is_serving && broker.is_catching_up;
        if has_caught_up {
            broker.is_catching_up = false;
        }
        if has_caught_up && status.status.is_on_ring() {
            let clause = event
                .clause("be", "ready to serve again")
                .headed("Recovery");
            let rebalancing = self.rebalancing(event);
            // If the same handler has moved a queue, that already shows that the broker serves.
            if rebalancing
                .moves
                .last()
                .is_none_or(|moved| moved.input != event.record.cause)
            {
                rebalancing.clauses.push(clause);
            }
        }
        self.detect_takeover(event);
    }

    pub(super) fn observe_late_copy(&mut self, event: &mut Event<'_>, producer: JobId) {
        let node = event.record.node;
        let history = &event.cx.history;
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
        let message = self.list_messages(event.cx, &[producer]);
        let rebalancing = self.rebalancing(event);
        let count = rebalancing.copy_counts.entry(node).or_default();
        if *count <= COPIES_TOLD_MAX {
            let is_named = *count < COPIES_TOLD_MAX;
            let rest = if is_named { &message } else { "further data" };
            rebalancing
                .clauses
                .push(event.clause("now also store", rest).shared());
        }
        *count += 1;

        // Show an arrow only for the first copy that each broker stores.
        if *count > 1 {
            return;
        }
        let (Some(arrival), Some(episode)) = (arrival, event.log.owner(event.id)) else {
            return;
        };
        // Only the write shows that the copy was needed, so its arrow is added afterwards.
        for id in [arrival, history.trace.record(arrival).cause] {
            let owner = event.log.owner(id);
            if id > self.last_fault && owner.is_none_or(|owner| self.effects.contains_key(&owner)) {
                event.log.assign(id, Some(episode));
                let first = &mut event.log.episode_mut(episode).first;
                if *first == event.record.cause || *first == arrival {
                    *first = id.min(*first);
                }
            }
        }
        if event.log.owner(arrival) == Some(episode) {
            event.log.feature(arrival);
        }
    }
}

impl Rebalancing {
    pub(super) fn describe(&self, cx: &Cx<'_>, episode: &Episode) -> Wording {
        let mut headings = self.clauses.iter().filter_map(|told| told.heading.clone());
        let heading = if episode.request.is_some() || self.moves.is_empty() {
            headings.next().unwrap_or("Copies".into())
        } else {
            capitalised(episode.kind.singular)
        };
        let moves = self.moves.iter().flat_map(|moved| describe_move(cx, moved));
        Wording::of(heading, moves.chain(self.clauses.clone()).collect())
    }
}

/// Whether an action can cause a rebalancing. Only a fault or a repair of a broker or the network
/// can.
fn can_move_queues(event: &Event<'_>, action: EpisodeId) -> bool {
    let first = event.log.episode(action).first;
    let record = event.cx.history.trace.record(first);
    match record.kind {
        RecordKind::Partition | RecordKind::Heal => true,
        RecordKind::Drop | RecordKind::Act => false,
        _ => usize::from(record.node) < event.cx.ctx.setup.brokers.count(),
    }
}

/// The queue's owner on the initial ring, if the record's broker cannot reach it. Such a queue can
/// be taken over before its first owner has handled any request.
fn unreachable_first_owner(event: &Event<'_>, queue: &str) -> Option<NodeId> {
    let ring = event.cx.ctx.setup.initial_ring();
    let owner = ring.owner(ring.position(queue))?;
    let obstacle = event.log.faults().obstacle(owner, event.record.node);
    obstacle.map(|_| owner)
}

fn describe_reply(event: &Event<'_>, joins: bool, ok: bool, status: MemberStatus) -> Clause {
    let (verb, rest) = match (joins, status) {
        (true, _) if ok && let Some(positions) = &event.cx.ctx.setup.positions => {
            let points = positions.describe_broker(event.record.node);
            ("join", &*format!("the ring at {points}"))
        }
        (true, _) if ok => ("become", "a member"),
        (false, _) if ok => ("complete", "its departure"),
        (true, MemberStatus::Member) => ("cannot", "join, because it is on the ring already"),
        (false, MemberStatus::Member) => ("cannot", "leave, because too few brokers would remain"),
        (false, MemberStatus::Out) => ("cannot", "leave, because it is not on the ring"),
        (true, _) => ("drop", "a request to join"),
        (false, _) => ("drop", "a request to leave"),
    };
    let heading = if joins { "Join" } else { "Leave" };
    event.clause(verb, rest).headed(heading)
}

/// Says which positions a join or a departure moves, on a ring of a given size.
fn describe_ranges(event: &Event<'_>, previous_members: &[NodeId]) -> Option<Clause> {
    let ctx = event.cx.ctx;
    let broker = event.record.node;
    let (verb, preposition) = if previous_members.contains(&broker) {
        ("hand", "to")
    } else {
        ("take", "from")
    };
    let ranges = ctx
        .setup
        .positions
        .as_ref()?
        .ranges(broker, previous_members);
    if ranges.is_empty() {
        return None;
    }
    let noun = agree(ranges.len(), "range", "ranges");
    let mut texts = ranges
        .iter()
        .map(|(range, other)| format!("{range} {preposition} {}", ctx.name(*other)));
    Some(event.clause(verb, format!("the {noun} {}", short_list(&mut texts))))
}

fn describe_move(cx: &Cx<'_>, moved: &Move) -> Vec<Clause> {
    let from = cx.ctx.name(moved.from);
    let to = cx.ctx.name(moved.to);
    let queues = list_queues(cx, &moved.queues);
    let clause = |subject: &str, verb, rest: String| Clause::new(moved.last, subject, verb, rest);
    match moved.kind {
        MoveKind::HandOver => vec![clause(from, "hand", format!("{queues} over to {to}"))],
        MoveKind::StepDown => vec![clause(
            from,
            "recognise",
            format!("{to} as the owner of {queues}"),
        )],
        MoveKind::Start { is_contested } if moved.is_takeover => {
            let rival = is_contested.then(|| clause(from, "still act", "as the owner too".into()));
            let suspicion = clause(to, "suspect", from.into());
            let takeover = clause(to, "take", format!("over {queues}"));
            [suspicion, takeover].into_iter().chain(rival).collect()
        }
        _ if moved.from == moved.to => vec![clause(to, "now own", queues)],
        _ => vec![clause(to, "take", format!("over {queues} from {from}"))],
    }
}
