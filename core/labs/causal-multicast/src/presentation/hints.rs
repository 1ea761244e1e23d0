//! Hints for the diagram: a colour for each multicast, and bands that name what is held back.

use crate::protocol::{ArrivalResult, CausalMulticast, EventKind, Message};
use lightcone_base::clock::format_vector;
use lightcone_lab_common::delivery_log::LoggedItem;
use lightcone_lab_common::held_back::{HeldBack, Item, ItemId, chip_text, take_letters};
use lightcone_protocol::SummaryHint;
use lightcone_protocol::{DiagramHints, HintContext};
use lightcone_trace::NodeId;
use lightcone_trace::RecordKind;
use lightcone_trace::hints::{Hint, MessageHint};
use std::collections::BTreeMap;

#[derive(Clone, Default)]
pub(crate) struct Hints {
    held: HeldBack,
    /// The only message that each process waits for, if there is one.
    awaited: BTreeMap<NodeId, ItemId>,
    /// Those of the current record.
    summary_hints: Vec<SummaryHint>,
}

impl LoggedItem for Message {
    /// Direct messages are numbered downwards, so that they never share an id with a multicast.
    fn id(&self) -> ItemId {
        (
            self.origin,
            self.direct_number
                .map_or_else(|| self.seq(), |number| u32::MAX - number),
        )
    }

    fn name(&self, _names: &[String]) -> String {
        chip_text(&self.payload.display_text())
    }

    fn is_multicast(&self) -> bool {
        self.direct_number.is_none()
    }
}

impl Hints {
    fn introduce(&mut self, message: &Message) -> Item {
        self.held
            .introduce(message.id(), || message.payload.display_text())
    }
}

impl DiagramHints<CausalMulticast> for Hints {
    fn summary_hints(&self) -> &[SummaryHint] {
        &self.summary_hints
    }

    fn observe(&mut self, cx: &HintContext<'_, CausalMulticast>, hints: &mut Vec<Hint>) {
        let node = cx.record.node;
        for (id, message) in cx.sent() {
            let Item { name, hue } = self.introduce(message);
            let stamped = format!("{name} {}", format_vector(&message.timestamp));
            hints.push(Hint::Message(
                id,
                MessageHint::new(hue).saying(&[&stamped, &name]),
            ));
        }
        self.summary_hints = take_letters(&mut self.held);

        match cx.note().map(|note| &note.event) {
            Some(EventKind::Received(message, ArrivalResult::Held(missing))) => {
                self.held.hold(node, message.id());
                match &missing[..] {
                    [only] => self.awaited.insert(node, (only.component, only.required)),
                    _ => self.awaited.remove(&node),
                };
            }
            Some(EventKind::Received(_, ArrivalResult::Duplicate)) => {
                return hints.push(Hint::Note("duplicate, ignored".into()));
            }
            Some(EventKind::Delivered(message, _)) if message.direct_number.is_some() => {
                self.held.deliver(node, message.id());
            }
            Some(EventKind::Delivered(message, _)) if cx.record.kind == RecordKind::Deliver => {
                self.introduce(message);
                hints.extend(self.held.release_callout(node, message.id()));
                hints.push(self.held.deliver(node, message.id()));
                if self.awaited.get(&node) == Some(&message.id()) {
                    self.awaited.remove(&node);
                }
            }
            _ if !cx.changes_band => return,
            _ => {}
        }
        let awaited = self.awaited.get(&node).and_then(|&id| self.held.item(id));
        let cause = awaited.map(|item| item.name.as_str());
        hints.push(Hint::Band(node, self.held.band(node, cause)));
    }
}
