//! Hints for the diagram: a broker has a track for each queue, whose band follows the message that
//! it has handled last. Its role has a track of its own, once the lane's heading cannot give it.

mod plumbing;

use super::labels;
use crate::protocol::ControlKind;
use crate::protocol::note::{DeliveryState, MoveReason, RequestResult};
use crate::protocol::{
    BrokerReply, ClientRequest, Ctx, Id, Message, MessagePhase, Note, Queue, StoredMessage,
};
use lightcone_base::format::capitalised;
use lightcone_base::json::Payload;
use lightcone_lab_common::user_text::{CELL_CHARS_MAX, ShortTexts, diagram_name};
use lightcone_protocol::SummaryHint;
use lightcone_protocol::episodes::join_with_and;
use lightcone_protocol::{DiagramHints, HintContext, TrackHint, TrackOwner};
use lightcone_trace::frame::Band;
use lightcone_trace::hints::{BandHint, Hint, Hue, MessageHint, RunHints};
use lightcone_trace::{NodeId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

type Cx<'a> = HintContext<'a, Queue>;

/// With more queues, a broker has one band, which names up to the second number of them.
const TRACKED_QUEUES_MAX: usize = 3;
const NAMED_QUEUES_MAX: usize = 6;
/// The subject of the track for a role. No queue has this name, and it sorts before all of theirs.
const ROLE: &str = "";

#[derive(Clone, Default)]
pub(crate) struct Hints {
    /// The text of each message.
    bodies: BTreeMap<Id, String>,
    short_texts: ShortTexts,
    brokers: BTreeMap<NodeId, BrokerLane>,
    /// The tracks whose bands the current record changes.
    changed_queues: Vec<Rc<str>>,
    /// The broker that has become each queue's owner last.
    owners: BTreeMap<Rc<str>, NodeId>,
    /// The message that each consumer received last.
    received: BTreeMap<NodeId, Id>,
    /// The brokers whose roles the current record may change.
    changed_roles: Vec<NodeId>,
    has_owner_changed: bool,
    roles: Roles,
    plumbing: plumbing::Plumbing,
    /// Those of the current record.
    summary_hints: Vec<SummaryHint>,
}

#[derive(Clone, Default)]
struct BrokerLane {
    tracks: BTreeMap<Rc<str>, Track>,
    /// A band such as "Joining", which takes the place of its role.
    status: Option<BandHint>,
    /// The status with which it has started, or else its first role.
    initial_role: Option<BandHint>,
    has_role_track: bool,
}

impl BrokerLane {
    fn role_band(&self) -> Option<BandHint> {
        let owned = self.tracks.iter().filter(|(_, track)| track.is_owner);
        let owned = Vec::from_iter(owned.map(|(queue, _)| queue));
        let has_copies = self.tracks.values().any(|track| !track.copies.is_empty());
        match &self.status {
            Some(status) => Some(status.clone()),
            None if owned.is_empty() => has_copies.then(replica_band),
            None => Some(owner_band(&owned)),
        }
    }

    fn message_band(&self, queue: &str) -> Option<BandHint> {
        let track = self.tracks.get(queue).filter(|track| track.is_owner)?;
        track.message_band.clone()
    }
}

fn owner_band(queues: &[&Rc<str>]) -> BandHint {
    let mut wordings = Vec::new();
    if queues.len() <= NAMED_QUEUES_MAX {
        let names = queues.iter().map(|queue| diagram_name(queue));
        wordings.push(format!("Owns {}", join_with_and(names)));
    }
    if queues.len() > 1 {
        wordings.push(format!("Owns {} queues", queues.len()));
    }
    wordings.push("Owner".into());
    BandHint {
        wordings,
        hue: Hue::Teal,
        ..BandHint::default()
    }
}

fn replica_band() -> BandHint {
    BandHint::new(Hue::Grey, &["Replica"])
}

#[derive(Clone, Default)]
struct Track {
    is_owner: bool,
    /// The unacknowledged messages on the broker's disk.
    copies: BTreeSet<Id>,
    /// The state of the message that the owner has handled last.
    message_band: Option<BandHint>,
}

/// A role stands for the whole run, so "owner" and "replica" are used only while one queue stays on
/// the same brokers.
#[derive(Clone, Default)]
enum Roles {
    #[default]
    Unassigned,
    Assigned {
        replicas: Vec<NodeId>,
    },
    Withdrawn,
}

fn has_tracks(cx: &Cx<'_>) -> bool {
    matches!(
        cx.ctx.roles.get(usize::from(cx.record.node)),
        Some(&"broker" | &"store")
    )
}

/// The queue that a record is about.
fn queue_of<'a>(cx: &Cx<'a>) -> Option<&'a Rc<str>> {
    match cx.note() {
        Some(Note::Moved(transition)) => Some(&transition.queue),
        Some(Note::Saved(saved)) => saved.items.first().map(|item| &item.queue),
        Some(Note::Serves { queue, .. } | Note::Dropped(queue, _)) => Some(queue),
        _ => cx.history.message(cx.record)?.queue(),
    }
}

const UPDATES: &str = "later updates to replicas";

/// `name` is that of the message which the request produces, if it does.
fn request_hint(request: &ClientRequest, name: &str) -> MessageHint {
    match request {
        ClientRequest::Produce { .. } => {
            MessageHint::new(Hue::Blue).saying(&[&format!("produce {name}"), "produce"])
        }
        ClientRequest::Consume { .. } => MessageHint::new(Hue::Black).saying(&["consume"]),
        ClientRequest::Ack { .. } => MessageHint::new(Hue::Green).saying(&["ack"]),
        ClientRequest::Call { call, .. } => {
            let verb = match call.verb {
                ControlKind::Nack => "nack",
                ControlKind::Extend => "extend",
                ControlKind::DeadLetters => "dead letters",
                ControlKind::Redrive => "redrive",
            };
            MessageHint::new(Hue::Purple).saying(&[verb])
        }
    }
}

impl Hints {
    fn name(&self, ctx: &Ctx, id: Id) -> String {
        self.bodies
            .get(&id)
            .cloned()
            .unwrap_or_else(|| labels::id_text(ctx, id))
    }

    fn learn(&mut self, item: &StoredMessage) {
        if let Some(body) = &item.body
            && !self.bodies.contains_key(&item.id)
        {
            self.set_body(item.id, body);
        }
    }

    fn set_body(&mut self, id: Id, body: &Payload) {
        let text = self
            .short_texts
            .shorten(&body.display_text(), CELL_CHARS_MAX);
        self.bodies.insert(id, text);
    }

    fn message(&self, cx: &Cx<'_>, message: &Message) -> MessageHint {
        let minor = MessageHint::new(Hue::Grey).faint();
        // Their labels in the trace name messages by ids, which no step explains.
        let update = |wordings: &[&str]| minor.clone().saying(wordings).hidden_as(UPDATES);
        let answer_to_offer = |lacks: &[Id]| match *lacks {
            [] => "stored".into(),
            [id] => format!("lacks {}", self.name(cx.ctx, id)),
            _ => format!("lacks {} messages", lacks.len()),
        };
        match message {
            Message::Ask { n, ask } => {
                let producer = cx.record.node;
                request_hint(ask, &self.name(cx.ctx, Id { producer, n: *n }))
            }
            Message::Route { ask, .. } => request_hint(ask, "")
                .saying(&["to the owner", "to owner"])
                .faint(),
            Message::Answer { answer, .. } => match answer {
                BrokerReply::Delivered { item, delivery, .. } => {
                    let name = self.name(cx.ctx, item.id);
                    let again = if delivery.count > 1 { " again" } else { "" };
                    MessageHint::new(Hue::Blue).saying(&[&format!("{name}{again}")])
                }
                BrokerReply::Acked(Ok(())) => minor.hidden_as("replies to acks"),
                BrokerReply::Acked(Err(_)) => MessageHint::new(Hue::Red),
                BrokerReply::Produced | BrokerReply::Empty | BrokerReply::Called(..) => minor,
            },
            Message::Heartbeat { .. } => minor.hidden_as("heartbeats"),
            Message::Copy { items, .. }
                if items.iter().any(|item| item.phase == MessagePhase::Live) =>
            {
                MessageHint::new(Hue::Blue).saying(&["copy"])
            }
            Message::Stored {
                has: stored, lacks, ..
            } if stored
                .iter()
                .any(|(_, version)| version.stage.phase == MessagePhase::Live) =>
            {
                let answers_offer = matches!(cx.trigger(), Some((_, Message::Offer { .. })));
                if answers_offer {
                    update(&[&answer_to_offer(lacks)])
                } else {
                    minor.saying(&["stored"])
                }
            }

            Message::Fetch { .. } => MessageHint::new(Hue::Teal).faint(),
            Message::Copy { .. } => update(&["update"]),
            Message::Stored { lacks, .. } => update(&[&answer_to_offer(lacks)]),
            Message::Offer { .. } => update(&["list of messages", "list"]),
            Message::Mark { id, .. } => {
                let name = self.name(cx.ctx, *id);
                update(&[&format!("{name} delivered"), "delivered"])
            }
            Message::Marked { .. } => update(&["noted"]),
            Message::Rejected { .. } => MessageHint::new(Hue::Red).saying(&["rejected"]),
            Message::Commit { .. } => update(&["committed"]),
        }
    }

    fn state_band(&self, ctx: &Ctx, id: Id, state: DeliveryState, reason: MoveReason) -> BandHint {
        let name = self.name(ctx, id);
        let (hue, word) = match state {
            DeliveryState::Ready => (Hue::Blue, "ready"),
            DeliveryState::InFlight => (Hue::Amber, "invisible"),
            DeliveryState::Acked if reason == MoveReason::RemovedOnDelivery => {
                (Hue::Grey, "deleted")
            }
            DeliveryState::Acked => (Hue::Green, "acked"),
            DeliveryState::Dead => (Hue::Purple, "dead"),
            DeliveryState::Delayed => (Hue::Grey, "delayed"),
        };
        BandHint::new(hue, &[&format!("{name}: {word}")])
    }

    fn change_track(&mut self, node: NodeId, queue: &Rc<str>) -> &mut Track {
        if !self.changed_queues.contains(queue) {
            self.changed_queues.push(Rc::clone(queue));
        }
        self.brokers
            .entry(node)
            .or_default()
            .tracks
            .entry(Rc::clone(queue))
            .or_default()
    }

    fn track(&self, node: NodeId, queue: &str) -> Option<&Track> {
        self.brokers.get(&node)?.tracks.get(queue)
    }

    fn set_owner(&mut self, node: NodeId, queue: &Rc<str>, is_owner: bool, hints: &mut Vec<Hint>) {
        if self
            .track(node, queue)
            .is_some_and(|track| track.is_owner == is_owner)
        {
            return;
        }
        let track = self.change_track(node, queue);
        track.is_owner = is_owner;
        track.message_band = None;
        if is_owner
            && self
                .owners
                .insert(Rc::clone(queue), node)
                .is_some_and(|previous| previous != node)
        {
            self.has_owner_changed = true;
            hints.push(Hint::Callout("Becomes owner".into()));
        }
    }

    fn update_tracks(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let node = cx.record.node;
        match cx.note() {
            Some(Note::Asked(asked))
                if !matches!(
                    asked.result,
                    RequestResult::Forwarded | RequestResult::Dropped
                ) =>
            {
                self.set_owner(node, asked.request.queue(), true, hints);
            }
            Some(Note::Serves {
                queue, from_now, ..
            }) => self.set_owner(node, queue, *from_now, hints),
            Some(Note::Moved(transition)) => {
                self.change_track(node, &transition.queue).message_band =
                    Some(self.state_band(cx.ctx, transition.id, transition.to, transition.reason));
                if transition.reason == MoveReason::Expired {
                    hints.push(Hint::Callout("Timeout".into()));
                }
            }
            Some(Note::Saved(saved)) => {
                if cx.record.cause < cx.id {
                    hints.push(Hint::Bookkeeping(cx.record.cause, "disk writes"));
                }
                for item in saved.items.iter() {
                    self.learn(item);
                    let copies = &mut self.change_track(node, &item.queue).copies;
                    if item.phase == MessagePhase::Live {
                        copies.insert(item.id);
                    } else {
                        copies.remove(&item.id);
                    }
                }
            }
            Some(Note::Dropped(queue, ids)) => self
                .change_track(node, queue)
                .copies
                .retain(|id| !ids.contains(id)),
            _ => {}
        }
    }

    /// Returns whether the status has changed, and with it every track.
    fn update_status(&mut self, cx: &Cx<'_>) -> bool {
        let status = self.band(cx, cx.band);
        let is_crash = cx.record.kind == RecordKind::Crash;
        let lane = self.brokers.entry(cx.record.node).or_default();
        if lane.status == status && !is_crash && cx.record.kind != RecordKind::Restart {
            return false;
        }
        if cx.record.kind == RecordKind::Boot {
            lane.initial_role.clone_from(&status);
        }
        lane.status = status;
        lane.tracks
            .values_mut()
            .for_each(|track| track.is_owner &= !is_crash);
        self.changed_queues = lane.tracks.keys().cloned().collect();
        true
    }

    /// A broker's band where it has no tracks: its role, or a message's state while there is one queue.
    fn lane_band(&self, cx: &Cx<'_>) -> Option<BandHint> {
        let lane = self.brokers.get(&cx.record.node)?;
        if cx.record.kind == RecordKind::Crash {
            return None;
        }
        if self.owners.len() > 1 || lane.status.is_some() {
            return lane.role_band();
        }
        let message_band = lane.message_band(self.changed_queues.last()?);
        if message_band.is_none() && matches!(self.roles, Roles::Withdrawn) {
            return lane.role_band();
        }
        message_band
    }

    /// A broker gets the track once it has a status, or its heading no longer gives its role.
    fn add_role_tracks(&mut self, hints: &mut Vec<TrackHint>) {
        for node in &self.changed_roles {
            let Some(lane) = self.brokers.get_mut(node) else {
                continue;
            };
            let role = lane.role_band();
            let has_role = role.is_some() || lane.initial_role.is_some();
            lane.has_role_track |=
                lane.status.is_some() || (has_role && matches!(self.roles, Roles::Withdrawn));
            if lane.has_role_track {
                let owner = TrackOwner::Process(*node);
                hints.push(TrackHint::Declare(
                    owner,
                    ROLE.into(),
                    lane.initial_role.clone(),
                ));
                hints.push(TrackHint::Band(owner, ROLE.into(), role));
            }
        }
    }

    fn band(&self, cx: &Cx<'_>, band: Option<Band>) -> Option<BandHint> {
        let node = cx.record.node;
        match band.map(|band| band.word) {
            Some("processing") => {
                let name = self
                    .received
                    .get(&node)
                    .map(|id| self.name(cx.ctx, *id))
                    .unwrap_or_default();
                Some(BandHint::new(
                    Hue::Green,
                    &[&format!("Works on {name}"), "Works"],
                ))
            }
            Some(word @ ("catching up" | "joining" | "leaving")) => {
                Some(BandHint::new(Hue::Purple, &[&capitalised(word)]))
            }
            Some("out") => Some(BandHint::new(Hue::Grey, &["Not in the ring", "Out"])),
            _ => None,
        }
    }

    /// Names the brokers of the first queue that accepts a message.
    fn assign_roles(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        if cx.record.kind == RecordKind::Boot
            && cx.ctx.roles[usize::from(cx.record.node)] != "store"
        {
            hints.push(Hint::Role(
                cx.record.node,
                cx.ctx.roles[usize::from(cx.record.node)],
            ));
        }
        if let Some(Note::Asked(request)) = cx.note()
            && let (Some(owner), RequestResult::Accepted, Roles::Unassigned) =
                (request.owner, request.result, &self.roles)
        {
            let has_replicas = !cx.ctx.setup.shared_storage && !cx.ctx.setup.broken.no_replication;
            self.roles = Roles::Assigned {
                replicas: request.replicas.clone(),
            };
            let mut assign = |node: NodeId, role: &'static str, band: BandHint| {
                hints.push(Hint::Role(node, role));
                let lane = self.brokers.entry(node).or_default();
                lane.initial_role.get_or_insert(band);
            };
            assign(owner, "owner", owner_band(&[request.request.queue()]));
            for &replica in &request.replicas {
                if has_replicas && replica != owner {
                    assign(replica, "replica", replica_band());
                }
            }
        }

        // Withdraw the roles for good once they may no longer describe the brokers.
        let Roles::Assigned { replicas } = &self.roles else {
            return;
        };
        let brokers = 0..cx.ctx.setup.brokers.count() as NodeId;
        let has_other_role = |(node, lane): (&NodeId, &BrokerLane)| {
            lane.tracks
                .values()
                .any(|track| !track.copies.is_empty() && !replicas.contains(node))
        };
        let gives_up = matches!(
            cx.note(),
            Some(
                Note::Serves {
                    from_now: false,
                    ..
                } | Note::Dropped(..)
            )
        );
        if gives_up
            || self.has_owner_changed
            || self.owners.len() > 1
            || self.brokers.range(brokers.clone()).any(has_other_role)
        {
            self.roles = Roles::Withdrawn;
            self.changed_roles.extend(brokers.clone());
            hints.extend(brokers.map(|broker| Hint::Role(broker, "broker")));
        }
    }
}

impl DiagramHints<Queue> for Hints {
    fn for_run(&self, _ctx: &Ctx) -> RunHints {
        RunHints {
            faint_meaning: "",
            ..RunHints::default()
        }
    }

    fn summary_hints(&self) -> &[SummaryHint] {
        &self.summary_hints
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        self.summary_hints.clear();
        self.changed_queues.clear();
        self.changed_roles.clear();
        let node = cx.record.node;
        if let Some(Message::Answer {
            answer: BrokerReply::Delivered { item, .. },
            ..
        }) = cx.received()
        {
            self.received.insert(node, item.id);
        }
        for (id, message) in cx.sent() {
            // A broker may deliver something else than was produced, if its disk is corrupt.
            if let Message::Answer {
                answer: BrokerReply::Delivered { item, .. },
                ..
            } = message
                && let Some(body) = &item.body
            {
                let name = self.name(cx.ctx, item.id);
                self.set_body(item.id, body);
                if self.name(cx.ctx, item.id) != name {
                    let band = self.state_band(
                        cx.ctx,
                        item.id,
                        DeliveryState::InFlight,
                        MoveReason::Delivered,
                    );
                    self.change_track(node, &item.queue).message_band = Some(band);
                }
            }
            if let Message::Ask {
                n,
                ask: ClientRequest::Produce { body, .. },
            } = message
            {
                self.set_body(
                    Id {
                        producer: node,
                        n: *n,
                    },
                    body,
                );
            }
            hints.push(Hint::Message(id, self.message(cx, message)));
            self.plumbing.mark(cx, id, message, &mut self.summary_hints);
        }
        self.update_tracks(cx, hints);
        self.assign_roles(cx, hints);
        self.summary_hints.extend(self.short_texts.take_hints());
        if let Some(Note::Failed { .. }) = cx.note() {
            hints.push(Hint::Callout("Fails".into()));
        }
        if has_tracks(cx) {
            let may_change = cx.changes_band
                || matches!(cx.record.kind, RecordKind::Crash | RecordKind::Restart);
            if may_change && self.update_status(cx) || !self.changed_queues.is_empty() {
                hints.push(Hint::Band(node, self.lane_band(cx)));
                self.changed_roles.push(node);
            }
        } else if cx.changes_band {
            hints.push(Hint::Band(node, self.band(cx, cx.band)));
        }
    }

    fn observe_tracks(&mut self, cx: &Cx<'_>, hints: &mut Vec<TrackHint>) {
        let node = cx.record.node;
        let owner = TrackOwner::Process(cx.record.node);
        if !has_tracks(cx) {
            return;
        }
        if self.owners.len() > TRACKED_QUEUES_MAX {
            return hints.push(TrackHint::Withdraw);
        }
        self.add_role_tracks(hints);
        for queue in &self.changed_queues {
            let band = self.brokers[&node].message_band(queue);
            hints.push(TrackHint::Declare(owner, Rc::clone(queue), None));
            hints.push(TrackHint::Band(owner, Rc::clone(queue), band));
        }
        hints.extend(queue_of(cx).cloned().map(TrackHint::Subject));
    }
}
