//! Panels: hold-back queues, deliveries and account balances.

use super::{Desk, Durable, Head, TotalOrder, account, notes};
use lightcone_kit::words::names;
use lightcone_protocol::{Context, Seen};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Band, Cell, Field, Mark, Panel};

/// Maximum number of messages listed per queue. The rest are shown as a count.
const LISTED_MAX: usize = 24;

/// The head of a process's queue. `missing` is empty if the current step is about to deliver it.
fn head(ctx: &Context<TotalOrder>, me: NodeId, durable: &Durable) -> Option<Head> {
    let message = durable.queue.values().next()?;
    let missing = Desk { durable, arrived: None, fresh: None }.missing(ctx, me, message);
    Some(Head { message: message.clone(), missing })
}

fn is_down(seen: &Seen<'_, TotalOrder>) -> bool {
    seen.state.is_none()
}

/// A list's title: the process name, marked if the process is down.
fn title(ctx: &Context<TotalOrder>, me: usize, seen: &Seen<'_, TotalOrder>) -> String {
    format!("{}{}", ctx.names[me], if is_down(seen) { " (down)" } else { "" })
}

pub(super) fn fields(ctx: &Context<TotalOrder>, me: NodeId, seen: &Seen<'_, TotalOrder>) -> Vec<Field> {
    let d = seen.durable;
    let mut fields = vec![
        Field::new("clock", d.clock.to_string()),
        Field::new("delivered", d.delivered.to_string()),
        Field::new("balance", account::text(d.balance)),
        Field::new("held", d.queue.len().to_string()),
    ];
    if let Some(Head { message, missing }) = head(ctx, me, d) {
        let name = notes::name(ctx, message.origin, message.seq);
        let waits = if missing.is_empty() { "nobody".into() } else { names(ctx, &missing, "and") };
        fields.push(Field::new("head", format!("{name} at {}", message.timestamp)));
        fields.push(Field::new("waits for", waits));
    }
    fields
}

/// The balance if the account is in use, otherwise the number of messages held back. The tone shows whether any are.
pub(super) fn band(durable: &Durable) -> Option<Band> {
    let held = durable.queue.len() as u32;
    let tone = if held == 0 { 0 } else { 3 };
    match durable.balance_text {
        Some(about) => Some(Band { word: "balance", about, number: None, tone }),
        None => (held > 0).then_some(Band { word: "holds", number: Some(held), tone, ..Band::default() }),
    }
}

pub(super) fn queues(ctx: &Context<TotalOrder>, seen: &[Seen<'_, TotalOrder>]) -> Panel {
    let list = |(me, s): (usize, &Seen<'_, TotalOrder>)| {
        let mut cells = Vec::new();
        for message in s.durable.queue.values().take(LISTED_MAX) {
            let name = notes::name(ctx, message.origin, message.seq);
            let place = format!("{name} at ({}, {})", message.timestamp, ctx.name(message.origin));
            cells.push(Cell::marked(place, Mark::Held));
        }
        if let Some(Head { missing, .. }) = head(ctx, me as NodeId, s.durable) {
            cells.insert(1, waits_for(ctx, seen, &missing));
        }
        let more = s.durable.queue.len().saturating_sub(LISTED_MAX);
        if more > 0 {
            cells.push(Cell::plain(format!("and {more} more")));
        }
        (title(ctx, me, s), cells)
    };
    Panel::Lists {
        title: "Hold-back queues".into(),
        says: "Messages received but not yet delivered, sorted by (timestamp, process). Below the first message: the \
             processes it is waiting to hear from. They might still send an earlier one."
            .into(),
        lists: seen.iter().enumerate().map(list).collect(),
    }
}

fn waits_for(ctx: &Context<TotalOrder>, seen: &[Seen<'_, TotalOrder>], missing: &[NodeId]) -> Cell {
    if missing.is_empty() {
        return Cell::plain("ready to deliver");
    }
    let names: Vec<String> = missing.iter().map(|&q| title(ctx, usize::from(q), &seen[usize::from(q)])).collect();
    Cell::marked(format!("waiting for {}", names.join(", ")), Mark::Missing)
}

/// The message delivered at `position` (from 0), if it is still in `recent`.
fn nth(durable: &Durable, position: usize) -> Option<(NodeId, u32)> {
    let skipped = durable.delivered as usize - durable.recent.len();
    position.checked_sub(skipped).and_then(|i| durable.recent.get(i)).copied()
}

pub(super) fn deliveries(ctx: &Context<TotalOrder>, seen: &[Seen<'_, TotalOrder>]) -> Panel {
    let differs = |position, mine| seen.iter().filter_map(|s| nth(s.durable, position)).any(|theirs| theirs != mine);
    let list = |(me, s): (usize, &Seen<'_, TotalOrder>)| {
        let mut cells = Vec::new();
        let skipped = s.durable.delivered as usize - s.durable.recent.len();
        if skipped > 0 {
            cells.push(Cell::plain(format!("{skipped} earlier")));
        }
        for (i, &(origin, seq)) in s.durable.recent.iter().enumerate() {
            let position = skipped + i;
            let again = s.durable.recent.iter().take(i).any(|earlier| *earlier == (origin, seq));
            let mark = if again || differs(position, (origin, seq)) { Mark::Bad } else { Mark::Plain };
            cells.push(Cell::marked(format!("{}. {}", position + 1, notes::name(ctx, origin, seq)), mark));
        }
        (title(ctx, me, s), cells)
    };
    Panel::Lists {
        title: "Deliveries".into(),
        says: "Messages delivered, in order. Each list must be a prefix of the longest one.".into(),
        lists: seen.iter().enumerate().map(list).collect(),
    }
}

pub(super) fn accounts(ctx: &Context<TotalOrder>, seen: &[Seen<'_, TotalOrder>]) -> Panel {
    let row = |(me, s): (usize, &Seen<'_, TotalOrder>)| {
        let d = s.durable;
        let parted = |o: &Seen<'_, TotalOrder>| o.durable.delivered == d.delivered && o.durable.balance != d.balance;
        let most = seen.iter().map(|s| s.durable.delivered).max().unwrap_or(0);
        let balance = if seen.iter().any(parted) { Mark::Bad } else { Mark::Plain };
        let delivered = if d.delivered < most { Mark::Behind } else { Mark::Plain };
        let cells = vec![
            Cell::marked(account::text(d.balance), balance),
            Cell::marked(d.delivered.to_string(), delivered),
            Cell::plain(d.queue.len().to_string()),
            Cell::plain(d.clock.to_string()),
        ];
        (title(ctx, me, s), cells)
    };
    Panel::Table {
        title: "Accounts".into(),
        says: "Replicas that have delivered the same number of messages must have the same balance.".into(),
        columns: ["balance", "delivered", "held", "clock"].map(String::from).to_vec(),
        rows: seen.iter().enumerate().map(row).collect(),
    }
}
