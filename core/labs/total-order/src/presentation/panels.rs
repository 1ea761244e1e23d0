//! Panels: hold-back queues, deliveries, account balances and message counts.

use super::labels::{self, describe_blocker};
use crate::protocol::sequencer::SEQUENCER;
use crate::protocol::{
    BlockedHead, Ctx, Durable, Message, Multicast, Note, QueueView, TotalOrder, account,
};
use lightcone_lab_common::chips::{ROWS_MAX, dash, process_header};
use lightcone_lab_common::delivery_log::{DeliveryLog, LoggedItem};
use lightcone_lab_common::display::{mark_if, table_panel};
use lightcone_lab_common::held_back::ItemHues;
use lightcone_lab_common::labels::join_names;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Band, Cell, Chip, ChipRow, ChipStyle, Field, Highlight, Panel};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordKind};

/// The head of a process's queue. `missing` is empty if the current step is about to deliver it.
pub(crate) fn queue_head(ctx: &Ctx, me: NodeId, durable: &Durable) -> Option<BlockedHead> {
    let message = durable.queue.values().next()?;
    let missing = QueueView::of(durable).awaited_processes(ctx, me, message);
    Some(BlockedHead {
        message: message.clone(),
        awaited: missing,
    })
}

fn is_down(process: &ProcessView<'_, TotalOrder>) -> bool {
    process.state.is_none()
}

/// The process name, marked if the process is down.
pub(crate) fn process_title(ctx: &Ctx, me: usize, process: &ProcessView<'_, TotalOrder>) -> String {
    format!(
        "{}{}",
        ctx.names[me],
        if is_down(process) { " (down)" } else { "" }
    )
}

pub(crate) fn fields(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, TotalOrder>) -> Vec<Field> {
    let d = process.durable;
    let mut fields = vec![
        Field::new("clock", d.clock.to_string()),
        Field::new("delivered", d.delivered_count.to_string()),
        Field::new("balance", account::format_cents(d.balance)),
        Field::new("held", d.queue.len().to_string()),
    ];
    if ctx.setup.sequencer {
        fields.push(Field::new("sequencer", ctx.name(SEQUENCER)));
        fields.extend(describe_blocker(ctx, d).map(|blocker| Field::new("waits for", blocker)));
    } else if let Some(BlockedHead {
        message,
        awaited: missing,
    }) = queue_head(ctx, me, d)
    {
        let name = labels::multicast_name(ctx, message.id());
        let waits = if missing.is_empty() {
            "nobody".into()
        } else {
            join_names(ctx, &missing, "and")
        };
        fields.push(Field::new(
            "head",
            format!("{name} at {}", message.timestamp),
        ));
        fields.push(Field::new("waits for", waits));
    }
    fields
}

/// The balance if the account is in use, otherwise the number of messages held back. The tone shows
/// whether any are.
pub(crate) fn band(durable: &Durable) -> Option<Band> {
    let held = durable.queue.len() as u32;
    let tone = if held == 0 { 0 } else { 3 };
    match durable.balance_text {
        Some(about) => Some(Band {
            word: "balance",
            about,
            number: None,
            tone,
        }),
        None => (held > 0).then_some(Band {
            word: "holds",
            number: Some(held),
            tone,
            ..Band::default()
        }),
    }
}

pub(crate) fn views(
    prefix: &TracePrefix<'_, TotalOrder>,
    processes: &[ProcessView<'_, TotalOrder>],
) -> Vec<Panel> {
    let ctx = prefix.ctx;
    let log = delivery_log(prefix);
    let hues = item_hues(prefix, processes);
    let caption = "Each process's order must be a prefix of the longest one.";
    let mut panels = vec![
        queues_panel(ctx, processes, &log, &hues),
        log.panel(
            prefix,
            processes,
            &hues,
            caption,
            "This breaks total order.",
            true,
        ),
        accounts_panel(ctx, processes),
    ];
    if ctx.setup.sequencer {
        panels.push(message_counts_panel(processes));
    }
    panels
}

pub(super) fn item_hues(
    prefix: &TracePrefix<'_, TotalOrder>,
    processes: &[ProcessView<'_, TotalOrder>],
) -> ItemHues {
    // Retransmissions can fill a long run, so the search ends at the last multicast.
    let sent_counts = processes
        .iter()
        .map(|process| process.durable.sent_count as usize);
    let multicasts = prefix.records().filter_map(|(.., note)| match note? {
        Note::Multicast { message, .. } => Some(message.id()),
        _ => None,
    });
    ItemHues::new(multicasts.take(sent_counts.sum()))
}

fn delivery_log<'a>(prefix: &TracePrefix<'a, TotalOrder>) -> DeliveryLog<'a, Multicast> {
    let mut log = DeliveryLog::new(&prefix.ctx.names);
    for (id, record, note) in prefix.recent() {
        match (record.kind, note) {
            (_, Some(Note::Multicast { message, .. })) => log.hold(record, message.id()),
            (RecordKind::Deliver, Some(Note::Deliver { message, .. })) => {
                log.deliver(id, record, &**message)
            }
            (RecordKind::Receive, _) => {
                if let Message::Multicast(message) =
                    prefix.history.messages.at(record.message as usize)
                {
                    log.hold(record, message.id());
                }
            }
            _ => {}
        }
    }
    log
}

fn queues_panel(
    ctx: &Ctx,
    processes: &[ProcessView<'_, TotalOrder>],
    log: &DeliveryLog<'_, Multicast>,
    hues: &ItemHues,
) -> Panel {
    let row = |me| queue_row(ctx, processes, log, hues, me);
    let (caption, columns, rule): (_, &[&str], _) = if ctx.setup.sequencer {
        (
            "Messages received but not yet delivered, with their sequence numbers.",
            &["Process", "Queue", "Waits for"],
            "A message leaves once it has the next number.",
        )
    } else {
        (
            "Messages received but not yet delivered, sorted by (timestamp, sender).",
            &["Process", "Queue, first to last", "Heard from", "Waits for"],
            "The first message leaves once nobody can still send an earlier one.",
        )
    };

    let is_idle = processes
        .iter()
        .all(|process| process.durable.queue.is_empty());
    let conclusion = if is_idle {
        log.describe_empty_queues()
    } else {
        rule.into()
    };
    Panel::chips(
        "Hold-back queues",
        caption,
        columns,
        (0..ctx.processes() as NodeId).map(row).collect(),
        conclusion,
    )
}

fn queue_row(
    ctx: &Ctx,
    processes: &[ProcessView<'_, TotalOrder>],
    log: &DeliveryLog<'_, Multicast>,
    hues: &ItemHues,
    me: NodeId,
) -> ChipRow {
    let durable = processes[usize::from(me)].durable;
    let queue = if durable.queue.is_empty() {
        log.empty_queue_cell(me)
    } else {
        queue_cell(ctx, me, durable, hues)
    };
    let mut cells = vec![process_header(ctx, processes, me), queue];

    // With a sequencer, only "Waits for" follows. Otherwise "Heard from" comes before it.
    let awaited = |text: String| {
        Chip::new(text, ChipStyle::Soft, Hue::Amber).with_question(Topic::Held.about(me, 0))
    };
    if ctx.setup.sequencer {
        let blocker = labels::describe_blocker_by_number(durable);
        cells.push(blocker.map_or_else(dash, |blocker| vec![awaited(blocker)]));
    } else if let Some(BlockedHead {
        awaited: missing, ..
    }) = queue_head(ctx, me, durable)
    {
        let heard_from =
            (0..ctx.processes() as NodeId).filter(|other| *other != me && !missing.contains(other));
        let heard_from: Vec<&str> = heard_from.map(|other| ctx.name(other)).collect();
        // These switches deliver without hearing from anyone.
        let is_checked = !ctx.setup.no_acks && !ctx.setup.deliver_on_receive;
        cells.push(if heard_from.is_empty() || !is_checked {
            dash()
        } else {
            vec![Chip::text(heard_from.join(", "))]
        });
        let title =
            |&other: &NodeId| process_title(ctx, other.into(), &processes[usize::from(other)]);
        cells.push(if missing.is_empty() {
            dash()
        } else {
            missing.iter().map(title).map(awaited).collect()
        });
    } else {
        cells.extend([dash(), dash()]);
    }
    ChipRow::new(cells)
}

fn queue_cell(ctx: &Ctx, me: NodeId, durable: &Durable, hues: &ItemHues) -> Vec<Chip> {
    let mut chips = Vec::new();
    for (i, (key, message)) in durable.queue.iter().take(ROWS_MAX).enumerate() {
        let name = message.name(&ctx.names);
        let text = match durable.order_number(*key) {
            Some(number) => format!("{name} (no. {number})"),
            None if ctx.setup.sequencer => format!("{name} (no number)"),
            None if ctx.setup.no_tiebreak => format!("{name} ({})", message.timestamp),
            None => format!(
                "{name} ({}, {})",
                message.timestamp,
                ctx.name(message.origin)
            ),
        };
        chips.push(
            Chip::new(
                text,
                ChipStyle::Soft,
                hues.of_named(message.id(), &message.name(&ctx.names)),
            )
            .with_question(Topic::Held.about(me, i)),
        );
    }
    let more = durable.queue.len().saturating_sub(ROWS_MAX);
    if more > 0 {
        chips.push(Chip::muted(format!("and {more} more")));
    }
    chips
}

pub(crate) fn accounts_panel(ctx: &Ctx, processes: &[ProcessView<'_, TotalOrder>]) -> Panel {
    let row = |(me, process): (usize, &ProcessView<'_, TotalOrder>)| {
        (
            process_title(ctx, me, process),
            account_cells(processes, process.durable),
        )
    };
    table_panel(
        "Accounts",
        "Replicas that have delivered the same number of messages must have the same \
               balance.",
        &["Balance", "Delivered", "Held", "Clock"],
        processes.iter().enumerate().map(row),
    )
}

fn account_cells(processes: &[ProcessView<'_, TotalOrder>], durable: &Durable) -> Vec<Cell> {
    let has_diverged = processes.iter().any(|other| {
        other.durable.delivered_count == durable.delivered_count
            && other.durable.balance != durable.balance
    });
    let is_behind = processes
        .iter()
        .any(|other| other.durable.delivered_count > durable.delivered_count);
    let balance = mark_if(has_diverged, Highlight::Bad);
    let delivered = mark_if(is_behind, Highlight::Behind);
    vec![
        Cell::marked(account::format_cents(durable.balance), balance),
        Cell::marked(durable.delivered_count.to_string(), delivered),
        Cell::plain(durable.queue.len().to_string()),
        Cell::plain(durable.clock.to_string()),
    ]
}

/// Messages sent so far, one per receiver.
pub(crate) struct MessageCounts {
    pub(crate) multicasts: u64,
    pub(crate) orders: u64,
    /// The acknowledgements that Lamport's algorithm would need instead of the order messages.
    pub(crate) acks: u64,
}

pub(crate) fn message_counts(processes: &[ProcessView<'_, TotalOrder>]) -> MessageCounts {
    let others = processes.len() as u64 - 1;
    let multicasts = others
        * processes
            .iter()
            .map(|s| u64::from(s.durable.sent_count))
            .sum::<u64>();
    let orders = others * u64::from(processes[usize::from(SEQUENCER)].durable.order_count);
    MessageCounts {
        multicasts,
        orders,
        acks: others * multicasts,
    }
}

pub(crate) fn message_counts_panel(processes: &[ProcessView<'_, TotalOrder>]) -> Panel {
    let MessageCounts {
        multicasts,
        orders,
        acks,
    } = message_counts(processes);
    let row = |name: &str, ordering: u64| {
        (
            name.into(),
            [multicasts, ordering, multicasts + ordering]
                .map(|n| Cell::plain(n.to_string()))
                .into(),
        )
    };
    table_panel(
        "Message counts",
        "Messages sent so far, and how many Lamport's algorithm would need for the same \
               multicasts. Retransmissions are not counted.",
        &["Content", "Ordering", "Total"],
        vec![row("sequencer", orders), row("Lamport", acks)],
    )
}
