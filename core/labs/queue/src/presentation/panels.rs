//! The lab's fields, bands and panels.

pub(crate) mod charts;
mod deliveries;
pub(crate) mod queues;
pub(crate) mod ring;
pub(crate) mod timing;

use super::labels::id_text;
use crate::protocol::broker::delivery::OwnerState;
use crate::protocol::clients::consumer;
use crate::protocol::{
    Ctx, Id, MemberStatus, MembershipTable, MessagePhase, Process, Queue, StoredMessage, as_broker,
};
use lightcone_base::shared_map::SharedMap;
use lightcone_lab_common::display::{list_or_dash, names_or_dash};
use lightcone_lab_common::user_text::cell_text;
use lightcone_protocol::{ProcessView, TracePrefix};
use lightcone_trace::NodeId;
use lightcone_trace::frame::{Badge, BadgeStatus, Band, Field, Panel};
use std::collections::BTreeMap;
use std::rc::Rc;

/// All messages of a queue, merged across all disks.
pub(crate) fn merged_messages(
    processes: &[ProcessView<'_, Queue>],
    queue: &Rc<str>,
) -> BTreeMap<Id, StoredMessage> {
    let mut all: BTreeMap<Id, StoredMessage> = BTreeMap::new();
    for item in processes
        .iter()
        .filter_map(|process| process.durable.log.get(queue))
        .flat_map(SharedMap::values)
    {
        all.entry(item.id)
            .and_modify(|known| known.merge(item))
            .or_insert_with(|| item.clone());
    }
    all
}

/// The newest membership table on any disk.
fn newest_membership<'a>(
    ctx: &Ctx,
    processes: &'a [ProcessView<'_, Queue>],
) -> &'a MembershipTable {
    let tables = processes[..ctx.setup.brokers.count()]
        .iter()
        .map(|process| &process.durable.membership);
    tables
        .max_by_key(|table| {
            table
                .entries()
                .iter()
                .map(|entry| entry.version)
                .sum::<u32>()
        })
        .expect("the setup requires at least one broker")
}

fn live_count_on_disk(process: &ProcessView<'_, Queue>) -> usize {
    process
        .durable
        .log
        .values()
        .flat_map(SharedMap::values)
        .filter(|item| item.phase == MessagePhase::Live)
        .count()
}

pub(crate) fn fields(ctx: &Ctx, me: NodeId, process: &ProcessView<'_, Queue>) -> Vec<Field> {
    let on_disk = || Field::new("live on disk", live_count_on_disk(process).to_string());
    match process.state.map(|state| &state.0) {
        Some(Process::Broker(broker)) => {
            let served = broker
                .queues
                .values()
                .filter(|queue_state| queue_state.owner_state.is_some())
                .map(|queue_state| cell_text(&queue_state.name));

            vec![
                Field::new("status", broker.membership.status(me).name()),
                Field::new("serves", list_or_dash(served)),
                on_disk(),
                Field::new("suspects", names_or_dash(ctx, broker.suspects())),
            ]
        }
        Some(Process::Producer(producer)) => {
            let mut fields = vec![Field::new("broker", ctx.name(producer.broker.server))];
            if let Some(active_job) = &producer.active_job {
                let id = id_text(
                    ctx,
                    Id {
                        producer: me,
                        n: active_job.request_number,
                    },
                );
                fields.push(Field::new(
                    "waits for",
                    format!("{id} in {}", cell_text(&active_job.job.queue)),
                ));
            }
            fields.push(Field::new(
                "pending",
                format!("{} more", producer.jobs.len()),
            ));
            fields
        }
        Some(Process::Consumer(consumer)) => {
            let mut fields = vec![Field::new("broker", ctx.name(consumer.broker.server))];
            let activity = consumer
                .active_job
                .as_ref()
                .map(|active_job| match &active_job.phase {
                    consumer::JobPhase::Requesting(queue) => {
                        format!("asks for {}", cell_text(queue))
                    }
                    consumer::JobPhase::Processing(item) => {
                        format!("works on {}", id_text(ctx, item.id))
                    }
                    consumer::JobPhase::Acknowledging(id, ..) => {
                        format!("acknowledges {}", id_text(ctx, *id))
                    }
                });
            fields.extend(activity.map(|activity| Field::new("activity", activity)));
            fields.push(Field::new(
                "processed",
                process.durable.processed.values().sum::<u32>().to_string(),
            ));
            fields.push(Field::new(
                "pending",
                format!("{} more", consumer.jobs.len()),
            ));
            fields
        }
        Some(Process::Store(_)) => vec![on_disk()],
        None if ctx.setup.brokers.has(me) || ctx.setup.store() == Some(me) => vec![on_disk()],
        None => Vec::new(),
    }
}

/// A lane's band: a broker's status or a client's activity.
pub(crate) fn band(_ctx: &Ctx, me: NodeId, process: &ProcessView<'_, Queue>) -> Option<Band> {
    let band = |word, number, tone| {
        Some(Band {
            word,
            number,
            tone,
            ..Band::default()
        })
    };
    match &process.state?.0 {
        Process::Broker(broker) => match broker.membership.status(me) {
            _ if !broker.is_serving => band("catching up", None, 4),
            MemberStatus::Joining => band("joining", None, 1),
            MemberStatus::Leaving => band("leaving", None, 3),
            MemberStatus::Out => band("out", None, 0),
            MemberStatus::Member => {
                let served_count = broker.queues.served_count() as u32;
                if served_count == 0 {
                    None
                } else {
                    band("serves", Some(served_count), 2)
                }
            }
        },
        Process::Producer(producer) => producer
            .active_job
            .as_ref()
            .and_then(|_| band("waiting", None, 1)),
        Process::Consumer(consumer) => match consumer.active_job.as_ref()?.phase {
            consumer::JobPhase::Processing(_) => band("processing", None, 2),
            consumer::JobPhase::Acknowledging(..) => band("acknowledging", None, 5),
            consumer::JobPhase::Requesting(_) => band("requesting", None, 1),
        },
        Process::Store(_) => None,
    }
}

/// Shows beside each waiting producer which disks have its message.
pub(crate) fn badges(ctx: &Ctx, processes: &[ProcessView<'_, Queue>]) -> Vec<(NodeId, Vec<Badge>)> {
    let brokers = &processes[..ctx.setup.brokers.count()];
    processes
        .iter()
        .enumerate()
        .filter_map(|(me, process)| producer_badges(ctx, brokers, me, process))
        .collect()
}

fn producer_badges(
    ctx: &Ctx,
    brokers: &[ProcessView<'_, Queue>],
    me: usize,
    process: &ProcessView<'_, Queue>,
) -> Option<(NodeId, Vec<Badge>)> {
    let Some(Process::Producer(producer)) = process.state.map(|state| &state.0) else {
        return None;
    };
    let active_job = producer.active_job.as_ref()?;
    let me = me as NodeId;
    let id = Id {
        producer: me,
        n: active_job.request_number,
    };

    // The first broker that serves the queue says which disks should get the message.
    let queue_states = brokers
        .iter()
        .filter_map(as_broker)
        .filter_map(|broker| broker.queues.get(&active_job.job.queue));
    let targets = queue_states
        .filter(|queue_state| queue_state.owner_state.is_some())
        .map(|queue_state| &queue_state.target_replicas)
        .next()?;

    let mut badges = Vec::new();
    for &broker in targets {
        let log = brokers[usize::from(broker)]
            .durable
            .log
            .get(&active_job.job.queue);
        let has_copy = log.is_some_and(|log| log.contains_key(&id));
        let sign = if has_copy {
            BadgeStatus::Have
        } else {
            BadgeStatus::Open
        };
        let name = ctx.name(broker).to_string();
        badges.push(Badge {
            sign,
            says: format!("{} on {name}'s disk", id_text(ctx, id)),
            name,
        });
    }
    Some((me, badges))
}

pub(crate) fn views(
    prefix: &TracePrefix<'_, Queue>,
    processes: &[ProcessView<'_, Queue>],
) -> Vec<Panel> {
    let ctx = prefix.ctx;
    let mut panels = vec![ring::view(ctx, processes)];
    panels.extend(ring::positions_panel(ctx, processes));
    panels.extend(queues::queue_panels(ctx, processes));
    panels.push(queues::lag_panel(ctx, processes));
    panels.push(ring::brokers_view(ctx, processes));
    panels.push(deliveries::panel(prefix, processes));
    panels
}

/// The state of a queue at each broker that serves it.
fn owner_states<'a>(
    processes: &[ProcessView<'a, Queue>],
    queue: &str,
) -> impl Iterator<Item = &'a OwnerState> {
    let brokers = processes.iter().filter_map(as_broker);
    brokers.filter_map(move |broker| broker.queues.get(queue)?.owner_state.as_ref())
}
