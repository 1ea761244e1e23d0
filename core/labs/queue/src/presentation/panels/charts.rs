//! The lab's metrics and time series.

use super::{merged_messages, owner_states};
use crate::protocol::note::{DeliveryState, MoveReason, ReplyNote, TransitionNote};
use crate::protocol::{
    BrokerReply, Ctx, Id, Message, MessagePhase, MessageStage, Note, Queue, StoredMessage,
    as_broker,
};
use lightcone_base::sort::set_of;
use lightcone_lab_common::display::{running_total, series};
use lightcone_protocol::{CheckContext, Meter, ProcessView, Reading};
use lightcone_spec::{Aggregation, Sample, Series};
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

// Indices into `SERIES`.
const PRODUCED: usize = 0;
const PROCESSED: usize = 1;
const LATENCY: usize = 2;
const DEPTH: usize = 3;
const LAG: usize = 4;
const LIVE_COPIES: usize = 5;
const REDELIVERED: usize = 6;
const PROCESSED_AGAIN: usize = 7;
const BALANCE: usize = 8;

pub(crate) static SERIES: [Series; 9] = [
    running_total("Messages so far", "answered"),
    running_total("Messages so far", "processed"),
    series(
        "From a message's birth to its delivery",
        "µs",
        Aggregation::Spread,
    ),
    series(
        "Depth: ready messages when one was delivered",
        "",
        Aggregation::Spread,
    ),
    series(
        "Lag: messages not acknowledged when one was delivered",
        "",
        Aggregation::Spread,
    ),
    series("Live copies on all disks", "", Aggregation::Level),
    running_total("Once more", "redelivered"),
    running_total("Once more", "processed again"),
    series(
        "Balance of the ring: largest share of the mean share",
        "%",
        Aggregation::Spread,
    ),
];

fn sample(series: usize, value: u64) -> Sample {
    Sample {
        series,
        value,
        of: 0,
    }
}

/// The samples that follow from a note alone. `QueueMeter` adds the others.
pub(crate) fn samples(note: &Note) -> Vec<Sample> {
    match note {
        Note::Replied(replied) => match &**replied {
            ReplyNote::Produced { .. } => vec![sample(PRODUCED, 1)],
            _ => Vec::new(),
        },
        Note::Processed { .. } => vec![sample(PROCESSED, 1)],
        Note::Came {
            latency_us, levels, ..
        } => {
            let mut samples = Vec::new();
            if let Some(latency_us) = *latency_us {
                samples.push(sample(LATENCY, latency_us));
            }
            if let Some((depth, lag)) = *levels {
                samples.push(sample(DEPTH, u64::from(depth)));
                samples.push(sample(LAG, u64::from(lag)));
            }
            samples
        }
        Note::Stands(status_note) => vec![sample(BALANCE, status_note.balance_percent)],
        _ => Vec::new(),
    }
}

/// Counts across brokers and consumers, which do not know what the others have delivered or
/// processed.
#[derive(Clone, Default)]
pub(crate) struct QueueMeter {
    produced: u64,
    delivered: BTreeSet<Id>,
    redeliveries: u64,
    processed: BTreeSet<Id>,
    /// How many times a message was processed that had already been processed.
    duplicates: u64,
    /// The deliveries whose latencies are summed in `total_latency_us`.
    arrivals: u64,
    total_latency_us: u64,
    /// The highest number of messages that were produced but not yet processed.
    peak_lag: u64,
    /// For each queue, the messages that wait for a consumer.
    ready: BTreeMap<Rc<str>, BTreeSet<Id>>,
    /// The highest number of ready messages in any one queue.
    peak_depth: u64,
    last_processed_us: u64,
    acks_refused: u64,
    /// The stage of each copy on disk, by process and message.
    copies: BTreeMap<(NodeId, Id), MessageStage>,
}

impl QueueMeter {
    fn track_depth(&mut self, moved: &TransitionNote) {
        let ready = self.ready.entry(Rc::clone(&moved.queue)).or_default();
        if moved.to == DeliveryState::Ready {
            ready.insert(moved.id);
        } else {
            ready.remove(&moved.id);
        }
        self.peak_depth = self.peak_depth.max(ready.len() as u64);
    }
}

impl Meter<Queue> for QueueMeter {
    fn samples(&self, note: &Note) -> Vec<Sample> {
        samples(note)
    }

    fn observe(
        &mut self,
        cx: &CheckContext<'_, Queue>,
        _id: RecordId,
        record: &Record,
        samples: &mut Vec<Sample>,
    ) {
        let live = |stage: Option<MessageStage>| {
            u64::from(stage.is_some_and(|stage| stage.phase == MessagePhase::Live))
        };
        let copy_change = |before, after| Sample {
            series: LIVE_COPIES,
            value: live(after),
            of: live(before),
        };
        match cx.history.note(record) {
            Some(Note::Moved(moved)) => self.track_depth(moved),
            Some(Note::Processed { .. }) => self.last_processed_us = record.at_us,
            _ => {}
        }
        match cx.history.note(record) {
            Some(Note::Saved(saved)) => {
                for item in saved.items.iter() {
                    let before = self.copies.get(&(record.node, item.id)).copied();
                    let after = before.map_or(item.stage(), |before| before.max(item.stage()));
                    self.copies.insert((record.node, item.id), after);
                    samples.push(copy_change(before, Some(after)));
                }
            }
            Some(Note::Dropped(_, ids)) => {
                for id in ids.iter() {
                    let before = self.copies.remove(&(record.node, *id));
                    samples.push(copy_change(before, None));
                }
            }
            Some(Note::Moved(moved))
                if moved.to == DeliveryState::InFlight && moved.reason == MoveReason::Delivered =>
            {
                let is_first = self.delivered.insert(moved.id);
                if !is_first {
                    self.redeliveries += 1;
                    samples.push(sample(REDELIVERED, 1));
                }
            }
            Some(Note::Processed { id, .. }) => {
                let is_first = self.processed.insert(*id);
                if !is_first {
                    self.duplicates += 1;
                    samples.push(sample(PROCESSED_AGAIN, 1));
                }
            }
            Some(Note::Replied(reply)) if matches!(**reply, ReplyNote::Produced { .. }) => {
                self.produced += 1;
                let lag = self.produced.saturating_sub(self.processed.len() as u64);
                self.peak_lag = self.peak_lag.max(lag);
            }
            _ if record.kind == RecordKind::Send => {
                let sent = record
                    .sent_messages()
                    .map(|id| cx.history.messages.at(id as usize));
                let refusals = sent.filter(|message| {
                    matches!(
                        message,
                        Message::Answer {
                            answer: BrokerReply::Acked(Err(_)),
                            ..
                        }
                    )
                });
                self.acks_refused += refusals.count() as u64;
            }
            Some(Note::Came {
                latency_us: Some(us),
                ..
            }) => {
                self.arrivals += 1;
                self.total_latency_us += us;
            }
            // The shared store also has a boot note, but no ring. Sample only the brokers.
            Some(Note::Booted(booted)) if cx.ctx.setup.brokers.has(record.node) => {
                samples.push(sample(BALANCE, booted.balance_percent))
            }
            _ => {}
        }
    }

    fn readings(&self, _now_us: u64) -> Vec<Reading> {
        let processed = self.processed.len() as u64 + self.duplicates;
        vec![
            Reading::count("peak-lag", self.peak_lag),
            Reading::count("peak-depth", self.peak_depth),
            Reading::mean("delivery_us_mean", self.total_latency_us, self.arrivals),
            Reading::rate("processed_a_second", processed, self.last_processed_us),
        ]
    }

    fn metrics(&self, now_us: u64) -> Vec<(&'static str, u64)> {
        let processed = self.processed.len() as u64 + self.duplicates;
        vec![
            ("produced", self.produced),
            ("delivered", self.delivered.len() as u64 + self.redeliveries),
            ("processed", processed),
            (
                "processed_a_second",
                (processed * 1_000_000).checked_div(now_us).unwrap_or(0),
            ),
            (
                "delivery_us_mean",
                self.total_latency_us
                    .checked_div(self.arrivals)
                    .unwrap_or(0),
            ),
            ("redelivered", self.redeliveries),
            ("duplicates", self.duplicates),
            ("acks_refused", self.acks_refused),
        ]
    }
}

/// The state of a live message. If no running owner knows the message, returns the state that the
/// next owner would give it.
fn delivery_state(
    item: &StoredMessage,
    processes: &[ProcessView<'_, Queue>],
    now_us: u64,
) -> DeliveryState {
    let owners = || owner_states(processes, &item.queue);
    let id = &item.id;
    let mut queue_states = processes
        .iter()
        .filter_map(|process| as_broker(process)?.queues.get(&item.queue));
    let is_retiring = queue_states.any(|queue_state| queue_state.retiring.contains_key(id));
    if is_retiring || owners().any(|owner| owner.in_flight.contains_key(id)) {
        DeliveryState::InFlight
    } else if owners().any(|owner| owner.ready.contains(*id)) {
        DeliveryState::Ready
    } else if now_us < item.born_us + item.schedule.delay_us
        || owners().any(|owner| owner.delayed.contains_key(id) || owner.uncommitted.contains(id))
    {
        DeliveryState::Delayed
    } else if item.attempts() > 0 {
        DeliveryState::InFlight
    } else {
        DeliveryState::Ready
    }
}

pub(crate) fn metrics(
    ctx: &Ctx,
    processes: &[ProcessView<'_, Queue>],
    now_us: u64,
) -> Vec<(&'static str, u64)> {
    let queues = set_of(
        processes
            .iter()
            .flat_map(|process| process.durable.log.keys()),
    );
    let items: Vec<StoredMessage> = queues
        .into_iter()
        .flat_map(|queue| merged_messages(processes, queue).into_values())
        .collect();
    let in_phase = |phase| items.iter().filter(|item| item.phase == phase).count() as u64;
    let live = items.iter().filter(|item| item.phase == MessagePhase::Live);
    let in_state = |state| {
        live.clone()
            .filter(|item| delivery_state(item, processes, now_us) == state)
            .count() as u64
    };
    // Only a broker itself changes its status, and it keeps it through a crash.
    let is_member = |broker: &NodeId| {
        processes[usize::from(*broker)]
            .durable
            .membership
            .status(*broker)
            .is_on_ring()
    };
    let members = (0..ctx.setup.brokers.count() as NodeId).filter(is_member);
    let ring = ctx.setup.ring(members.clone());
    vec![
        ("depth", in_state(DeliveryState::Ready)),
        ("in_flight", in_state(DeliveryState::InFlight)),
        ("lag", in_phase(MessagePhase::Live)),
        ("acked", in_phase(MessagePhase::Acked)),
        ("dead", in_phase(MessagePhase::Dead)),
        ("members", members.count() as u64),
        ("balance_percent", ring.balance_percent()),
    ]
}
