//! Hints for the diagram: the owner's band follows one message, and roles stand under the lanes' names.

use super::note::{DeliveryState, MoveReason, RequestResult, TransitionNote};
use super::stored_message::{Id, MessagePhase, StoredMessage};
use super::{BrokerReply, ClientRequest, Ctx, Message, Note, Queue, labels};
use lightcone_base::format::capitalised;
use lightcone_base::json::millis_text;
use lightcone_lab_common::labels::shorten;
use lightcone_protocol::{DiagramHints, HintContext};
use lightcone_trace::frame::Band;
use lightcone_trace::hints::{BandHint, Hint, Hue, MessageHint, RunHints};
use lightcone_trace::{NodeId, RecordKind};
use std::collections::BTreeMap;

type Cx<'a> = HintContext<'a, Queue>;

#[derive(Clone, Default)]
pub(super) struct Hints {
    /// The text of each message.
    bodies: BTreeMap<Id, String>,
    /// The band of each broker that has a message, and the message that it follows.
    followed: BTreeMap<NodeId, (Id, BandHint)>,
    /// The message that each consumer received last.
    received: BTreeMap<NodeId, Id>,
    first_owner: Option<NodeId>,
}

const UPDATES: &str = "later updates to replicas";

fn request_hint(request: &ClientRequest) -> MessageHint {
    match request {
        ClientRequest::Produce { body, .. } => {
            MessageHint::new(Hue::Blue).saying(&[&format!("produce {}", shorten(&body.display_text())), "produce"])
        }
        ClientRequest::Consume { .. } => MessageHint::new(Hue::Black).saying(&["consume"]),
        ClientRequest::Ack { .. } => MessageHint::new(Hue::Green).saying(&["ack"]),
        ClientRequest::Call { .. } => MessageHint::new(Hue::Purple),
    }
}

impl Hints {
    fn name(&self, ctx: &Ctx, id: Id) -> String {
        self.bodies.get(&id).cloned().unwrap_or_else(|| labels::id_text(ctx, id))
    }

    fn learn(&mut self, item: &StoredMessage) {
        if let Some(body) = &item.body {
            self.bodies.entry(item.id).or_insert_with(|| shorten(&body.display_text()));
        }
    }

    fn message(&self, cx: &Cx<'_>, message: &Message) -> MessageHint {
        let minor = MessageHint::new(Hue::Grey).faint();
        match message {
            Message::Ask { ask, .. } => request_hint(ask),
            Message::Route { ask, .. } => request_hint(ask).saying(&["forward"]).faint(),
            Message::Answer { answer, .. } => match answer {
                BrokerReply::Delivered { item, delivery, .. } => {
                    let name = self.name(cx.ctx, item.id);
                    let again = if delivery.count > 1 { " again" } else { "" };
                    MessageHint::new(Hue::Blue).saying(&[&format!("{name}{again}"), &name])
                }
                BrokerReply::Acked(Ok(())) => minor.hidden_as("replies to acks"),
                BrokerReply::Acked(Err(_)) => MessageHint::new(Hue::Red),
                BrokerReply::Produced | BrokerReply::Empty | BrokerReply::Called(..) => minor,
            },
            Message::Heartbeat { .. } => minor.hidden_as("heartbeats"),
            Message::Copy { items, .. } if items.iter().any(|item| item.phase == MessagePhase::Live) => {
                MessageHint::new(Hue::Blue).saying(&["copy"])
            }
            Message::Stored { has: stored, .. }
                if stored.iter().any(|(_, stage)| stage.phase == MessagePhase::Live) =>
            {
                let answers_offer = matches!(cx.trigger(), Some((_, Message::Offer { .. })));
                if answers_offer { minor.hidden_as(UPDATES) } else { minor.saying(&["stored"]) }
            }
            Message::Offer { .. } => minor.hidden_as(UPDATES),
            Message::Fetch { .. } => MessageHint::new(Hue::Teal).faint(),
            Message::Copy { .. } | Message::Stored { .. } => minor.hidden_as(UPDATES),
            Message::Mark { .. } | Message::Marked { .. } | Message::Commit { .. } => minor.hidden_as(UPDATES),
        }
    }

    fn state_band(&self, ctx: &Ctx, transition: &TransitionNote) -> BandHint {
        let name = self.name(ctx, transition.id);
        let (hue, state, word) = match transition.to {
            DeliveryState::Ready => (Hue::Blue, "ready".to_string(), "Ready"),
            DeliveryState::InFlight if transition.reason == MoveReason::Delivered => {
                (Hue::Amber, format!("invisible for up to {} ms", millis_text(ctx.setup.visibility_us)), "Invisible")
            }
            DeliveryState::InFlight => (Hue::Amber, "invisible".into(), "Invisible"),
            DeliveryState::Acked if transition.reason == MoveReason::RemovedOnDelivery => {
                (Hue::Grey, "deleted".into(), "Deleted")
            }
            DeliveryState::Acked => (Hue::Green, "acknowledged".into(), "Acked"),
            DeliveryState::Dead => (Hue::Purple, "a dead letter".into(), "Dead"),
            DeliveryState::Delayed => (Hue::Grey, "delayed".into(), "Delayed"),
        };
        BandHint::new(hue, &[&format!("{name} is {state}"), &format!("{name}: {}", word.to_lowercase()), word])
    }

    /// Follows the message that a broker has handled last. Returns whether its band may have changed.
    fn follow(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) -> bool {
        let node = cx.record.node;
        match cx.note() {
            _ if cx.record.kind == RecordKind::Crash => drop(self.followed.remove(&node)),
            Some(Note::Moved(transition)) => {
                self.followed.insert(node, (transition.id, self.state_band(cx.ctx, transition)));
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
                    let is_replica = self.followed.get(&node).is_none_or(|(_, band)| band.hue == Hue::Grey);
                    if item.phase == MessagePhase::Live && is_replica {
                        let long = format!("Has a copy of {}", self.name(cx.ctx, item.id));
                        self.followed.insert(node, (item.id, BandHint::new(Hue::Grey, &[&long, "Has a copy", "Copy"])));
                    } else if is_replica && self.followed.get(&node).is_some_and(|(id, _)| *id == item.id) {
                        self.followed.remove(&node);
                    }
                }
            }
            Some(Note::Dropped(..) | Note::Serves { from_now: false, .. }) => drop(self.followed.remove(&node)),
            _ => return false,
        }
        true
    }

    fn band(&self, cx: &Cx<'_>, band: Option<Band>) -> Option<BandHint> {
        let node = cx.record.node;
        match band.map(|band| band.word) {
            Some("processing") => {
                let name = self.received.get(&node).map(|id| self.name(cx.ctx, *id)).unwrap_or_default();
                Some(BandHint::new(Hue::Green, &[&format!("Works on {name}"), "Works"]))
            }
            Some(word @ ("catching up" | "joining" | "leaving")) => {
                Some(BandHint::new(Hue::Purple, &[&capitalised(word)]))
            }
            Some("out") => Some(BandHint::new(Hue::Grey, &["Not in the ring", "Out"])),
            _ => self.followed.get(&node).map(|(_, band)| band.clone()),
        }
    }

    /// Names the brokers of the first queue that accepts a message, and puts its owner beside the clients.
    fn assign_roles(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        if cx.record.kind == RecordKind::Boot && cx.ctx.roles[usize::from(cx.record.node)] != "store" {
            hints.push(Hint::Role(cx.record.node, cx.ctx.roles[usize::from(cx.record.node)]));
        }
        if let Some(Note::Asked(request)) = cx.note()
            && let (Some(owner), RequestResult::Accepted, None) = (request.owner, request.result, self.first_owner)
        {
            self.first_owner = Some(owner);
            hints.extend(request.replicas.iter().map(|&replica| Hint::Role(replica, "replica")));
            hints.push(Hint::Role(owner, "owner"));
            let mut brokers: Vec<NodeId> = (0..cx.ctx.setup.brokers.count() as NodeId).collect();
            brokers.sort_by_key(|broker| (*broker == owner, request.replicas.contains(broker)));
            hints.push(Hint::Order(brokers));
        }
    }
}

impl DiagramHints<Queue> for Hints {
    fn for_run(&self, _ctx: &Ctx) -> RunHints {
        RunHints { faint_meaning: "", ..RunHints::default() }
    }

    fn observe(&mut self, cx: &Cx<'_>, hints: &mut Vec<Hint>) {
        let node = cx.record.node;
        if let Some(Message::Answer { answer: BrokerReply::Delivered { item, .. }, .. }) = cx.received() {
            self.received.insert(node, item.id);
        }
        for (id, message) in cx.sent() {
            // A broker may deliver something else than was produced, if its disk is corrupt.
            if let Message::Answer { answer: BrokerReply::Delivered { item, .. }, .. } = message {
                self.bodies.extend(item.body.as_ref().map(|body| (item.id, shorten(&body.display_text()))));
            }
            if let Message::Ask { n, ask: ClientRequest::Produce { body, .. } } = message {
                self.bodies.insert(Id { producer: node, n: *n }, shorten(&body.display_text()));
            }
            hints.push(Hint::Message(id, self.message(cx, message)));
        }
        self.assign_roles(cx, hints);
        match cx.note() {
            Some(Note::Failed { .. }) => hints.push(Hint::Callout("Fails".into())),
            Some(Note::Serves { from_now: true, .. }) if self.first_owner.is_some_and(|owner| owner != node) => {
                hints.push(Hint::Callout("Becomes owner".into()));
            }
            _ => {}
        }
        if self.follow(cx, hints) || cx.changes_band {
            hints.push(Hint::Band(node, self.band(cx, cx.band)));
        }
    }
}
