//! Cards: each process's vector, what it has delivered and what it holds back.

use super::panels::item_hues;
use crate::protocol::{CausalMulticast, Ctx, Disk, Message, missing_dependencies};
use lightcone_lab_common::cards::{
    SEARCHED_ITEMS_MAX, vector_width_em, waiting_for, with_vector_summary,
};
use lightcone_lab_common::delivery_log::LoggedItem;
use lightcone_lab_common::held_back::{ItemHues, ItemId};
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::cards::{Arrangement, Card, CardItem, CardRow, Cards, ItemStyle};
use lightcone_trace::hints::Hue;

const WIDTH_EM_MIN: u8 = 14;
const LABEL_WIDTH_EM: u8 = 4;

pub(super) fn cards(
    prefix: &TracePrefix<'_, CausalMulticast>,
    processes: &[ProcessView<'_, CausalMulticast>],
) -> Cards {
    let hues = item_hues(prefix, processes);
    let cards = processes.iter().map(|process| {
        let card = card(prefix.ctx, process.durable, &hues);
        match process.state.and_then(|()| first_missing(process.durable)) {
            Some(id @ (origin, _)) => {
                let origin_disk = processes[usize::from(origin)].durable;
                waiting_for(card, &multicast_wordings(prefix.ctx, origin_disk, id))
            }
            None => card,
        }
    });
    let held = CardItem::new("", ItemStyle::Dashed, Hue::Grey);
    Cards::new(Arrangement::Ring, cards.collect()).with_legend(held, "held back")
}

fn card(ctx: &Ctx, disk: &Disk, hues: &ItemHues) -> Card {
    let item = |message: &Message, style| {
        CardItem::new(
            &message.name(&ctx.names),
            style,
            hues.of_named(message.id(), &message.name(&ctx.names)),
        )
    };
    let delivered = latest_deliveries(disk).map(|message| item(message, ItemStyle::Filled));
    let held = disk
        .buffered()
        .map(|message| item(message, ItemStyle::Dashed));

    let width_em = WIDTH_EM_MIN.max(LABEL_WIDTH_EM + vector_width_em(ctx.processes()));
    let card = Card::new(width_em, 3)
        .with_row(CardRow::vector("clock", &disk.vector))
        .with_row(CardRow::log("delivered", disk.delivered.len(), delivered))
        .with_row(CardRow::list("held", disk.buffer.len(), held));
    with_vector_summary(card, &disk.vector, &format!("{} held", disk.buffer.len()))
}

fn latest_deliveries(disk: &Disk) -> impl Iterator<Item = &Message> {
    let positions = (0..disk.delivered.len()).rev();
    positions.map(|position| &**disk.delivered.at(position))
}

/// A multicast that a held message depends on, and that has not arrived.
fn first_missing(disk: &Disk) -> Option<ItemId> {
    disk.buffered()
        .flat_map(|message| missing_dependencies(&disk.vector, message))
        .map(|missing| (missing.component, missing.actual + 1))
        .find(|&(origin, seq)| !disk.buffer.contains_key(&(origin, seq, None)))
}

/// A multicast's name in the diagram, and that of its origin.
fn multicast_wordings(ctx: &Ctx, origin_disk: &Disk, id: ItemId) -> Vec<String> {
    let name = latest_deliveries(origin_disk)
        .take(SEARCHED_ITEMS_MAX)
        .find(|message| message.id() == id)
        .map(|message| message.name(&ctx.names))
        .filter(|name| !name.is_empty());
    name.into_iter().chain([ctx.name(id.0).into()]).collect()
}
