//! The lab's panels.

use crate::protocol::{
    ArrivalResult, CausalMulticast, Ctx, EventKind, Message, missing_dependencies,
};
use lightcone_base::clock::format_vector;
use lightcone_lab_common::chips::{ROWS_MAX, dash, process_header};
use lightcone_lab_common::delivery_log::{DeliveryLog, LoggedItem};
use lightcone_lab_common::held_back::ItemHues;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::explanation::Topic;
use lightcone_trace::frame::{Cell, Chip, ChipRow, ChipStyle, Highlight, Panel};
use lightcone_trace::hints::Hue;
use lightcone_trace::{NodeId, RecordKind};

pub(crate) fn views(
    prefix: &TracePrefix<'_, CausalMulticast>,
    processes: &[ProcessView<'_, CausalMulticast>],
) -> Vec<Panel> {
    let ctx = prefix.ctx;
    let log = delivery_log(prefix);
    let hues = item_hues(prefix, processes);
    let caption =
        "If one multicast depends on another, every process delivers them in the same order.";
    let if_different = if ctx.setup.no_buffer {
        "Nothing enforces causal order."
    } else {
        "This is allowed only for concurrent multicasts."
    };
    vec![
        buffers_panel(ctx, processes, &log, &hues),
        log.panel(prefix, processes, &hues, caption, if_different, false),
        vectors_panel(ctx, processes),
    ]
}

pub(super) fn item_hues(
    prefix: &TracePrefix<'_, CausalMulticast>,
    processes: &[ProcessView<'_, CausalMulticast>],
) -> ItemHues {
    // Retransmissions can fill a long run, so the search ends at the last message.
    let sent_count = processes.iter().enumerate().map(|(me, process)| {
        let multicasts = process.durable.vector[me] - prefix.ctx.setup.clocks[me][me];
        (multicasts + process.durable.direct_sent_count) as usize
    });
    let is_alone = processes.len() == 1;
    let messages =
        prefix
            .records()
            .filter_map(|(_, record, note)| match (record.kind, &note?.event) {
                (RecordKind::Send, _) => {
                    Some(prefix.history.messages.at(record.message as usize).id())
                }
                (RecordKind::Deliver, EventKind::Delivered(message, _)) if is_alone => {
                    Some(message.id())
                }
                _ => None,
            });
    ItemHues::new(messages.take(sent_count.sum()))
}

fn delivery_log<'a>(prefix: &TracePrefix<'a, CausalMulticast>) -> DeliveryLog<'a, Message> {
    let mut log = DeliveryLog::new(&prefix.ctx.names);
    for (id, record, note) in prefix.recent() {
        match note.map(|note| &note.event) {
            Some(EventKind::Received(message, ArrivalResult::Held(_))) => {
                log.hold(record, message.id())
            }
            Some(EventKind::Delivered(message, _))
                if record.kind == RecordKind::Deliver || !message.is_multicast() =>
            {
                log.deliver(id, record, &**message);
            }
            _ => {}
        }
    }
    log
}

/// One row for each message that is held back, or for an empty buffer.
fn buffers_panel(
    ctx: &Ctx,
    processes: &[ProcessView<'_, CausalMulticast>],
    log: &DeliveryLog<'_, Message>,
    hues: &ItemHues,
) -> Panel {
    let mut rows = Vec::new();
    for (me, process) in (0..).zip(processes) {
        let disk = process.durable;
        let header = process_header(ctx, processes, me);
        let vector = vec![Chip::text(format_vector(&disk.vector))];
        if disk.buffer.is_empty() {
            rows.push(ChipRow::new(vec![
                header.clone(),
                vector.clone(),
                log.empty_queue_cell(me),
                dash(),
            ]));
        }
        for (i, message) in disk.buffered().take(ROWS_MAX).enumerate() {
            let text = format!(
                "{} {}",
                message.name(&ctx.names),
                format_vector(&message.timestamp)
            );
            let held = Chip::new(
                text,
                ChipStyle::Soft,
                hues.of_named(message.id(), &message.name(&ctx.names)),
            )
            .with_question(Topic::Held.about(me, i));

            let mut awaited = Vec::new();
            for missing in missing_dependencies(&disk.vector, message) {
                let text = format!(
                    "{}: needs {}, has {}",
                    ctx.name(missing.component),
                    missing.required,
                    missing.actual
                );
                let question =
                    Topic::Waiting.about(me, i * ctx.processes() + usize::from(missing.component));
                awaited.push(Chip::new(text, ChipStyle::Soft, Hue::Amber).with_question(question));
            }
            if awaited.is_empty() {
                awaited.push(Chip::muted("Nothing: it could be delivered"));
            }
            rows.push(ChipRow::new(vec![
                header.clone(),
                vector.clone(),
                vec![held],
                awaited,
            ]));
        }
    }

    let lengths = processes.iter().map(|process| process.durable.buffer.len());
    let conclusion = match lengths.max().unwrap_or(0) {
        0 => log.describe_empty_queues(),
        1..=ROWS_MAX => {
            "A message may leave once everything that it depends on has been delivered.".into()
        }
        _ => format!("Only the first {ROWS_MAX} messages of each buffer are shown."),
    };
    let caption = "Messages received but not yet delivered, and the components of V that are \
                   still too small.";
    Panel::chips(
        "Held back",
        caption,
        &["Process", "V", "Held back", "Waits for"],
        rows,
        conclusion,
    )
}

pub(crate) fn vectors_panel(ctx: &Ctx, processes: &[ProcessView<'_, CausalMulticast>]) -> Panel {
    let row = |(me, name): (usize, &String)| (name.clone(), vector_cells(ctx, processes, me));
    Panel::Table {
        title: "Vectors".into(),
        says: "Each row is a process's V: how many multicasts it has delivered from each process. \
               Grey: out of date. Red: a buffered message is waiting for this component."
            .into(),
        columns: ctx.names.clone(),
        rows: ctx.names.iter().enumerate().map(row).collect(),
    }
}

fn vector_cells(ctx: &Ctx, processes: &[ProcessView<'_, CausalMulticast>], me: usize) -> Vec<Cell> {
    let disk = processes[me].durable;

    // For each component, ask about the first buffered message that waits for it.
    let mut awaited = vec![None; ctx.processes()];
    for (i, message) in disk.buffered().enumerate() {
        for k in missing_dependencies(&disk.vector, message)
            .iter()
            .map(|m| usize::from(m.component))
        {
            awaited[k].get_or_insert(Topic::Waiting.about(me as NodeId, i * ctx.processes() + k));
        }
    }

    let cell = |k: usize| {
        let own_entry = disk.vector[k];
        let highlight = match own_entry.cmp(&processes[k].durable.vector[k]) {
            _ if me == k => Highlight::Own,
            _ if awaited[k].is_some() => Highlight::Missing,
            std::cmp::Ordering::Less => Highlight::Behind,
            std::cmp::Ordering::Equal => Highlight::Plain,
            std::cmp::Ordering::Greater => Highlight::Ahead,
        };
        Cell::marked(own_entry.to_string(), highlight).with_question(awaited[k])
    };
    (0..ctx.processes()).map(cell).collect()
}
