//! Hints for the diagram: a colour for each multicast, and bands that name what is held back.

use crate::protocol::{Ctx, Message, Multicast, Note, TotalOrder, account};
use lightcone_lab_common::delivery_log::LoggedItem;
use lightcone_lab_common::held_back::{HeldBack, Item, ItemId, chip_text, take_letters};
use lightcone_lab_common::user_text::diagram_text;
use lightcone_protocol::SummaryHint;
use lightcone_protocol::{DiagramHints, HintContext};
use lightcone_trace::hints::{BandHint, Hint, Hue, MessageHint, RunHints};
use lightcone_trace::{NodeId, RecordKind};
use std::collections::BTreeMap;

#[derive(Clone, Default)]
pub(crate) struct Hints {
    held: HeldBack,
    /// Those of the current record.
    summary_hints: Vec<SummaryHint>,
    /// Each process's balance, once it has delivered a change to the account.
    balances: BTreeMap<NodeId, i64>,
    /// The multicasts in the order of their first delivery, how many each process has delivered,
    /// and whether one has departed from that order.
    order: Vec<ItemId>,
    delivered: BTreeMap<NodeId, usize>,
    has_diverged: bool,
}

impl LoggedItem for Multicast {
    fn id(&self) -> ItemId {
        Multicast::id(self)
    }

    fn name(&self, names: &[String]) -> String {
        chip_text(&full_name(self, names))
    }
}

/// What a multicast says, or else its sender and number.
pub(super) fn full_name(multicast: &Multicast, names: &[String]) -> String {
    let text = multicast
        .change
        .map_or_else(|| multicast.payload.display_text(), account::format_change);
    if text.is_empty() {
        format!("{}#{}", names[usize::from(multicast.origin)], multicast.seq)
    } else {
        text
    }
}

impl Hints {
    fn introduce(&mut self, ctx: &Ctx, multicast: &Multicast) -> Item {
        self.held
            .introduce(multicast.id(), || full_name(multicast, &ctx.names))
    }

    fn message(&mut self, ctx: &Ctx, message: &Message) -> MessageHint {
        match message {
            Message::Multicast(multicast) => {
                let Item { name, hue } = self.introduce(ctx, multicast);
                if ctx.setup.sequencer {
                    return MessageHint::new(hue).saying(&[&name]);
                }
                MessageHint::new(hue)
                    .saying(&[&format!("{name}, timestamp {}", multicast.timestamp), &name])
            }
            Message::Ack { origin, seq, .. } => {
                let Item { name, hue } =
                    self.held.item((*origin, *seq)).cloned().unwrap_or_default();
                MessageHint::new(hue)
                    .saying(&[&format!("ack {name}"), "ack"])
                    .faint()
            }
            Message::Order { order, .. } => {
                let Item { name, hue } = self.held.item(order.id()).cloned().unwrap_or_default();
                let number = format!("no. {}", order.number);
                MessageHint::new(hue)
                    .saying(&[&format!("{name} is {number}"), &number])
                    .faint()
            }
            Message::Plain { payload, .. } => {
                MessageHint::new(Hue::Black).saying(&[&diagram_text(&payload.display_text())])
            }
        }
    }

    /// Notes a delivery. Returns whether all processes have now delivered the same multicasts in
    /// the same order.
    fn completes_order(&mut self, ctx: &Ctx, node: NodeId, id: ItemId) -> bool {
        let count = self.delivered.entry(node).or_default();
        if *count == self.order.len() {
            self.order.push(id);
        }
        self.has_diverged |= self.order[*count] != id;
        *count += 1;
        let complete = self
            .delivered
            .values()
            .filter(|&&count| count == self.order.len())
            .count();
        !self.has_diverged && self.order.len() > 1 && complete == ctx.processes()
    }

    fn band(&self, node: NodeId) -> Option<BandHint> {
        self.held.band(node, None).or_else(|| {
            let amount = account::format_cents(*self.balances.get(&node)?);
            Some(BandHint::new(
                Hue::Blue,
                &[&format!("Balance {amount}"), &amount],
            ))
        })
    }
}

impl DiagramHints<TotalOrder> for Hints {
    fn for_run(&self, ctx: &Ctx) -> RunHints {
        let faint_meaning = if ctx.setup.sequencer {
            "Sequence number"
        } else {
            "Acknowledgement"
        };
        RunHints {
            faint_meaning,
            own_clocks_title: "The protocol's Lamport clocks",
            ..RunHints::default()
        }
    }

    fn summary_hints(&self) -> &[SummaryHint] {
        &self.summary_hints
    }

    fn observe(&mut self, cx: &HintContext<'_, TotalOrder>, hints: &mut Vec<Hint>) {
        let node = cx.record.node;
        hints.extend(
            cx.sent()
                .map(|(id, message)| Hint::Message(id, self.message(cx.ctx, message))),
        );
        self.summary_hints = take_letters(&mut self.held);

        match (cx.note(), cx.received()) {
            (Some(Note::Multicast { message, .. }), _) | (_, Some(Message::Multicast(message))) => {
                self.introduce(cx.ctx, message);
                self.held.hold(node, message.id());
            }
            (
                Some(Note::Deliver {
                    message, balance, ..
                }),
                _,
            ) if cx.record.kind == RecordKind::Deliver => {
                hints.push(self.held.deliver(node, message.id()));
                if self.completes_order(cx.ctx, node, message.id()) {
                    hints.push(Hint::Callout("Same order everywhere".into()));
                }
                if message.change.is_some() {
                    self.balances.insert(node, *balance);
                }
            }
            _ if !cx.changes_band => return,
            _ => {}
        }
        hints.push(Hint::Band(node, self.band(node)));
    }
}
