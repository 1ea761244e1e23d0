//! Cards: each process's clock, its hold-back queue and what it has delivered.

use super::panels::{item_hues, queue_head};
use crate::protocol::sequencer::SEQUENCER;
use crate::protocol::{Ctx, Durable, TotalOrder, account};
use lightcone_lab_common::cards::waiting_for;
use lightcone_lab_common::delivery_log::LoggedItem;
use lightcone_lab_common::display::list_names;
use lightcone_lab_common::held_back::ItemHues;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::cards::{Arrangement, Card, CardItem, CardRow, Cards, ItemStyle};
use lightcone_trace::hints::Hue;

const WIDTH_EM: u8 = 15;

pub(super) fn cards(
    prefix: &TracePrefix<'_, TotalOrder>,
    processes: &[ProcessView<'_, TotalOrder>],
) -> Cards {
    let ctx = prefix.ctx;
    let hues = item_hues(prefix, processes);
    let cards = (0..).zip(processes).map(|(me, process)| {
        let card = card(ctx, process.durable, &hues);
        match process.state {
            None => card,
            Some(_) if ctx.setup.sequencer => with_sequencer_state(card, ctx, me, process.durable),
            Some(_) => with_lamport_state(card, ctx, me, process.durable),
        }
    });

    let (sample, meaning) = if ctx.setup.sequencer {
        ("", "held back")
    } else {
        ("@1", "held back, with timestamp 1")
    };
    let sample = CardItem::new(sample, ItemStyle::Outlined, Hue::Grey);
    Cards::new(Arrangement::Ring, cards.collect()).with_legend(sample, meaning)
}

fn card(ctx: &Ctx, durable: &Durable, hues: &ItemHues) -> Card {
    let count = durable.delivered_count as usize;
    let delivered = durable.recent_deliveries.iter().rev().map(|message| {
        let name = message.name(&ctx.names);
        CardItem::new(
            &name,
            ItemStyle::Filled,
            hues.of_named(message.id(), &message.name(&ctx.names)),
        )
    });
    let card = Card::new(WIDTH_EM, 3)
        .with_row(clock_row(durable))
        .with_row(queue_row(ctx, durable, hues))
        .with_row(CardRow::log("delivered", count, delivered));
    match durable.queue.len() {
        0 => card.with_summary(&[&format!("{count} delivered"), &format!("{count} done")]),
        queued => card.with_summary(&[&format!("{queued} queued")]),
    }
}

/// The balance follows the clock once the account is in use.
fn clock_row(durable: &Durable) -> CardRow {
    let mut items = vec![CardItem::bold(&durable.clock.to_string())];
    if durable.balance_text.is_some() {
        let amount = account::format_cents(durable.balance);
        let balance = CardItem::new(&format!("balance {amount}"), ItemStyle::Soft, Hue::Black);
        items.push(balance.or_shorter(&format!("bal. {amount}")));
    }
    CardRow::values("clock", items)
}

fn queue_row(ctx: &Ctx, durable: &Durable, hues: &ItemHues) -> CardRow {
    let items = durable.queue.iter().map(|(key, message)| {
        let name = message.name(&ctx.names);
        let text = match durable.order_number(*key) {
            Some(number) => format!("{name} no. {number}"),
            None if ctx.setup.sequencer => name,
            None => format!("{name} @{}", message.timestamp),
        };
        CardItem::new(
            &text,
            ItemStyle::Outlined,
            hues.of_named(message.id(), &message.name(&ctx.names)),
        )
    });
    CardRow::list("queue", durable.queue.len(), items)
}

fn with_lamport_state(card: Card, ctx: &Ctx, me: NodeId, durable: &Durable) -> Card {
    let awaited = queue_head(ctx, me, durable).map_or_else(Vec::new, |head| head.awaited);
    let names = list_names(ctx, &awaited);
    match awaited.len() {
        0 => card,
        1 | 2 => waiting_for(card, &[names]),
        count => waiting_for(card, &[names, format!("{count} others")]),
    }
}

fn with_sequencer_state(mut card: Card, ctx: &Ctx, me: NodeId, durable: &Durable) -> Card {
    if me == SEQUENCER {
        card.is_leader = true;
        return card.with_state(Hue::Green, &["Sequencer"]);
    }

    let next = durable.delivered_count + 1;
    let sender = match durable.orders.get(&next) {
        Some(order) if durable.queue.contains_key(&order.queue_key()) => return card,
        Some(order) => ctx.name(order.origin),
        None if durable.queue.is_empty() => return card,
        None => ctx.name(SEQUENCER),
    };
    waiting_for(card, &[format!("no. {next} from {sender}"), sender.into()])
}
