//! Messages by state on each replica, and how far consumers are behind.

use super::ring::{queue_names, serving_brokers};
use super::{merged_messages, owner_states};
use crate::presentation::labels::{self, id_text};
use crate::protocol::clients::consumer;
use crate::protocol::{Ctx, Id, MessagePhase, Queue, StoredMessage, as_broker, as_consumer};
use lightcone_base::format::format_ms;
use lightcone_base::sort::{sort_by, sort_by_key};
use lightcone_lab_common::display::{mark_if, names_or_dash};
use lightcone_lab_common::labels::{join_names, quoted};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::ProcessView;
use lightcone_trace::NodeId;
use lightcone_trace::explanation::{Question, Topic};
use lightcone_trace::frame::{Cell, CellStyle, Highlight, MatrixCell, MatrixRow, Panel};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Maximum number of queues with a panel of their own.
const QUEUES_MAX: usize = 4;
/// Maximum number of messages shown per queue.
const MESSAGES_MAX: usize = 14;
const ROWS_MAX: usize = 60;

/// Asks why a message is still in its queue.
pub(super) const fn why_held_question(id: Id) -> Question {
    Topic::Held.about(id.producer, id.n as usize)
}

/// The numbers of a queue's messages in each state, across all disks.
#[derive(Clone, Copy, Debug)]
struct MessageCounts {
    live: usize,
    ready: usize,
    in_flight: usize,
    dead: usize,
    acked: usize,
}

fn message_counts(
    processes: &[ProcessView<'_, Queue>],
    queue: &Rc<str>,
    all: &BTreeMap<Id, StoredMessage>,
) -> MessageCounts {
    let count_in_phase = |phase| all.values().filter(|item| item.phase == phase).count();
    let in_flight_ids = all
        .keys()
        .filter(|id| invisible_until_us(processes, queue, **id).is_some());
    let in_flight = in_flight_ids
        .filter(|id| all[*id].phase == MessagePhase::Live)
        .count();
    let is_hidden = |item: &&StoredMessage| {
        delayed_until_us(processes, item).is_some() || is_uncommitted(processes, item)
    };
    let hidden = all
        .values()
        .filter(|item| item.phase == MessagePhase::Live)
        .filter(is_hidden)
        .count();
    let live = count_in_phase(MessagePhase::Live);
    MessageCounts {
        live,
        ready: live.saturating_sub(in_flight + hidden),
        in_flight,
        dead: count_in_phase(MessagePhase::Dead),
        acked: count_in_phase(MessagePhase::Acked),
    }
}

/// When an in-flight message becomes visible again, according to the serving brokers.
pub(crate) fn invisible_until_us(
    processes: &[ProcessView<'_, Queue>],
    queue: &Rc<str>,
    id: Id,
) -> Option<u64> {
    owner_states(processes, queue)
        .filter_map(|owner| Some(owner.in_flight.get(&id)?.invisible_until_us))
        .max()
}

/// Whether an owner hides a message until enough replicas have it.
pub(crate) fn is_uncommitted(processes: &[ProcessView<'_, Queue>], item: &StoredMessage) -> bool {
    owner_states(processes, &item.queue)
        .any(|owner_state| owner_state.uncommitted.contains(&item.id))
}

/// When a delayed message becomes ready.
pub(crate) fn delayed_until_us(
    processes: &[ProcessView<'_, Queue>],
    item: &StoredMessage,
) -> Option<u64> {
    owner_states(processes, &item.queue)
        .find_map(|owner_state| owner_state.delayed.get(&item.id).copied())
}

/// One panel for each of the queues with the most unacknowledged messages.
pub(crate) fn queue_panels(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> Vec<Panel> {
    let mut all: Vec<(usize, Rc<str>)> = queue_names(ctx, processes)
        .into_iter()
        .map(|q| (unacknowledged_count(processes, &q), q))
        .collect();
    if ctx.setup.positions.is_some() {
        // Queues that only have a position must not displace those with messages.
        all.retain(|(_, queue)| {
            processes
                .iter()
                .any(|process| process.durable.log.contains_key(queue))
        });
    }
    sort_by(&mut all, |(count_a, name_a), (count_b, name_b)| {
        count_b.cmp(count_a).then_with(|| name_a.cmp(name_b))
    });
    all.into_iter()
        .take(QUEUES_MAX)
        .filter_map(|(_, queue)| queue_panel(ctx, processes, &queue))
        .collect()
}

fn unacknowledged_count(processes: &[ProcessView<'_, Queue>], queue: &Rc<str>) -> usize {
    merged_messages(processes, queue)
        .values()
        .filter(|item| item.phase != MessagePhase::Acked)
        .count()
}

fn queue_panel(ctx: &Ctx, processes: &[ProcessView<'_, Queue>], queue: &Rc<str>) -> Option<Panel> {
    let all = merged_messages(processes, queue);
    let mut shown: Vec<&StoredMessage> = all.values().collect();
    if shown.is_empty() {
        return None;
    }
    // Unacknowledged messages, oldest first; then acknowledged ones, newest first.
    sort_by_key(&mut shown, |item| match item.phase {
        MessagePhase::Acked => (true, u64::MAX - item.born_us, item.id),
        _ => (false, item.born_us, item.id),
    });
    let omitted = shown.len().saturating_sub(MESSAGES_MAX);
    shown.truncate(MESSAGES_MAX);

    let holders = (0..ctx.processes() as NodeId)
        .filter(|b| processes[usize::from(*b)].durable.log.contains_key(queue));
    let row = |holder| disk_row(ctx, processes, queue, &shown, holder);
    let omitted_text = if omitted > 0 {
        format!(" Not shown: {omitted} more.")
    } else {
        String::new()
    };
    Some(Panel::Matrix {
        title: format!("Queue {}", cell_text(queue)),
        says: format!(
            "The messages on each disk, each named by its producer and a number. Filled: ready. \
             Outlined: invisible until the time shown. Hatched: acknowledged. Struck through: dead \
             letter.{omitted_text}"
        ),
        columns: shown.iter().map(|item| id_text(ctx, item.id)).collect(),
        rows: holders.map(row).collect(),
    })
}

/// The `shown` messages as the disk of one broker, or of the store, has them.
fn disk_row(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    queue: &Rc<str>,
    shown: &[&StoredMessage],
    b: NodeId,
) -> MatrixRow {
    let process = &processes[usize::from(b)];
    let serves = serving_brokers(ctx, processes, queue).contains(&b);
    let (description, tone) = match (process.state.is_some(), serves) {
        (false, _) => ("down", None),
        (true, true) => ("serving", Some(2)),
        (true, false) if ctx.setup.store() == Some(b) => ("shared store", Some(0)),
        (true, false) => ("has copies", Some(0)),
    };
    let log = process.durable.log.get(queue);
    let cell = |item: &&StoredMessage| {
        message_cell(
            ctx,
            processes,
            queue,
            log.and_then(|log| log.get(&item.id)),
            b,
        )
    };
    MatrixRow {
        head: ctx.name(b).into(),
        says: description.into(),
        tone,
        cells: shown.iter().map(cell).collect(),
        pins: Vec::new(),
        why: None,
    }
}

fn message_cell(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    queue: &Rc<str>,
    item: Option<&StoredMessage>,
    broker: NodeId,
) -> MatrixCell {
    let Some(item) = item else {
        return MatrixCell {
            span: 1,
            ..MatrixCell::default()
        };
    };
    let until_us = invisible_until_us(
        std::slice::from_ref(&processes[usize::from(broker)]),
        queue,
        item.id,
    );
    let text = item
        .body
        .as_ref()
        .map_or_else(String::new, |body| cell_text(&body.display_text()));
    let priority = match item.schedule.priority {
        0 => String::new(),
        n => format!(", priority {n}"),
    };
    let times = match item.receive_count() {
        0 => String::new(),
        n => format!(", delivered {}", labels::times_text(n)),
    };

    let (text, tone, style, state_text) = match (item.phase, until_us) {
        (MessagePhase::Live, Some(until_us)) => {
            let to = item.last.map_or("unknown", |last| ctx.name(last.consumer));
            let until = format!("→ {to} {}", until_us / 1000);
            (
                until,
                1,
                CellStyle::Open,
                format!("in flight to {to} until {}", format_ms(until_us)),
            )
        }
        (MessagePhase::Live, None) if is_uncommitted(processes, item) => (
            text,
            4,
            CellStyle::Open,
            "invisible until enough replicas have it".into(),
        ),
        (MessagePhase::Live, None) => match delayed_until_us(processes, item) {
            Some(us) => (
                format!("due {}", us / 1_000),
                4,
                CellStyle::Open,
                format!("delayed until {}", format_ms(us)),
            ),
            None => (
                text,
                2,
                CellStyle::Solid,
                "ready, or a replica's copy".into(),
            ),
        },
        (MessagePhase::Dead, _) => (text, 3, CellStyle::Struck, "dead letter".into()),
        (MessagePhase::Acked, _) => ("acked".into(), 0, CellStyle::Hatched, "acknowledged".into()),
    };

    let why = (item.phase != MessagePhase::Acked).then_some(why_held_question(item.id));
    MatrixCell {
        text,
        span: 1,
        tone: Some(tone),
        look: style,
        word: format!("{state_text}{priority}{times}"),
        was: None,
        why,
    }
}

/// The consumer lag of each queue. It counts distinct messages, so it is never negative.
pub(crate) fn lag_panel(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> Panel {
    let rows: Vec<_> = queue_names(ctx, processes)
        .iter()
        .take(ROWS_MAX)
        .map(|queue| lag_row(ctx, processes, queue))
        .collect();
    let description = if rows.is_empty() {
        "A queue is created when its first message arrives."
    } else {
        "Lag is the consumers' backlog: the number of messages stored but not yet acknowledged."
    };
    let columns = if rows.is_empty() {
        Vec::new()
    } else {
        [
            "Served by",
            "Lag",
            "Ready",
            "In flight",
            "Acked",
            "Dead",
            "Consumers",
        ]
        .map(String::from)
        .to_vec()
    };
    Panel::Table {
        title: "Queues and lag".into(),
        says: description.to_string() + &describe_unconfirmed(ctx, processes),
        columns,
        rows,
    }
}

fn lag_row(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    queue: &Rc<str>,
) -> (String, Vec<Cell>) {
    let all = merged_messages(processes, queue);
    let MessageCounts {
        live,
        ready,
        in_flight,
        dead,
        acked,
    } = message_counts(processes, queue, &all);
    let first_in_flight = all.values().find(|item| {
        item.phase == MessagePhase::Live && invisible_until_us(processes, queue, item.id).is_some()
    });
    let dead_letter = all.values().find(|item| item.phase == MessagePhase::Dead);
    let consumers =
        (0..ctx.processes() as NodeId).filter(|w| is_consuming(&processes[usize::from(*w)], queue));

    let marked = |n: usize, mark| Cell::marked(n.to_string(), mark_if(n > 0, mark));
    let cells = vec![
        Cell::plain(names_or_dash(ctx, serving_brokers(ctx, processes, queue))),
        marked(live, Highlight::Behind),
        Cell::plain(ready.to_string()),
        marked(in_flight, Highlight::Held)
            .with_question(first_in_flight.map(|item| why_held_question(item.id))),
        Cell::plain(acked.to_string()),
        marked(dead, Highlight::Bad)
            .with_question(dead_letter.map(|item| why_held_question(item.id))),
        Cell::plain(names_or_dash(ctx, consumers)),
    ];
    (cell_text(queue), cells)
}

/// A sentence for each message that cannot be confirmed because a replica is down, suspected or
/// slow.
fn describe_unconfirmed(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> String {
    let mut text = String::new();
    for queue_state in processes
        .iter()
        .filter_map(as_broker)
        .flat_map(|broker| broker.queues.values())
    {
        if let Some(owner) = queue_state.owner
            && queue_state.owner_state.is_some()
            && queue_state.refuses_messages(&ctx.setup)
        {
            text += &format!(
                " {} refuses new messages for {}: fewer than {} replicas are in sync.",
                ctx.name(owner),
                quoted(&cell_text(&queue_state.name)),
                ctx.setup.min_replicas
            );
        }
        let waiting = queue_state
            .owner_state
            .iter()
            .flat_map(|owner_state| &owner_state.unconfirmed);
        for id in waiting.filter(|id| queue_state.items.contains_key(id)) {
            text += &format!(
                " {} is waiting: {} needs {} copies, but has no confirmation from {}.",
                ctx.name(id.producer),
                id_text(ctx, *id),
                queue_state.copies_needed(&ctx.setup),
                join_names(ctx, &queue_state.missing_replicas(*id), "or")
            );
        }
    }
    text
}

fn is_consuming(process: &ProcessView<'_, Queue>, queue: &Rc<str>) -> bool {
    let active_job = as_consumer(process).and_then(|consumer| consumer.active_job.as_ref());
    active_job.is_some_and(|active_job| match &active_job.phase {
        consumer::JobPhase::Processing(item) => item.queue == *queue,
        consumer::JobPhase::Requesting(job_queue)
        | consumer::JobPhase::Acknowledging(_, job_queue, _) => job_queue == queue,
    })
}
