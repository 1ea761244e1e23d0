//! Measures of the order of events. They cost time at each record, so only a lab that lists them
//! has them.

use crate::Run;
use lightcone_protocol::Reading;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;

pub(super) enum OrderMeter {
    HoldBackTime(HoldBackTime),
    ConcurrentPairs(ConcurrentPairs),
    ConvergenceTime(ConvergenceTime),
}

impl OrderMeter {
    pub(super) fn new(key: &str) -> Option<OrderMeter> {
        Some(match key {
            "hold-back-time" => OrderMeter::HoldBackTime(HoldBackTime::default()),
            "concurrent-pairs" => OrderMeter::ConcurrentPairs(ConcurrentPairs::default()),
            "convergence-time" => OrderMeter::ConvergenceTime(ConvergenceTime::default()),
            _ => return None,
        })
    }

    pub(super) fn observe(&mut self, run: &Run, id: RecordId, record: &Record) {
        match self {
            OrderMeter::HoldBackTime(meter) => meter.observe(run, id, record),
            OrderMeter::ConcurrentPairs(meter) => meter.observe(run, record),
            OrderMeter::ConvergenceTime(meter) => meter.observe(record),
        }
    }

    pub(super) fn reading(&self, key: &'static str) -> Reading {
        match self {
            OrderMeter::HoldBackTime(meter) => Reading::mean(key, meter.total_us, meter.deliveries),
            OrderMeter::ConcurrentPairs(meter) => {
                Reading::percent(key, meter.pairs - meter.ordered, meter.pairs)
            }
            OrderMeter::ConvergenceTime(meter) => Reading::new(key, meter.duration_us()),
        }
    }
}

/// The mean time from a message's first arrival at a process to its delivery there.
#[derive(Default)]
pub(super) struct HoldBackTime {
    /// By receiver and application message.
    arrivals_us: BTreeMap<(NodeId, (NodeId, u64)), u64>,
    total_us: u64,
    deliveries: u64,
}

impl HoldBackTime {
    fn observe(&mut self, run: &Run, id: RecordId, record: &Record) {
        let Some(message) = run.application_message(id) else {
            return;
        };
        let copy = (record.node, message);
        if record.kind == RecordKind::Receive && !run.discards_item(record) {
            self.arrivals_us.entry(copy).or_insert(record.at_us);
        } else if record.kind == RecordKind::Deliver
            && let Some(arrival_us) = self.arrivals_us.remove(&copy)
        {
            self.total_us += record.at_us - arrival_us;
            self.deliveries += 1;
        }
    }
}

/// The share of the pairs of events in which neither happened before the other.
#[derive(Default)]
pub(super) struct ConcurrentPairs {
    /// The first and the last tick of each process so far. They need not start at 1.
    ticks: BTreeMap<NodeId, (u32, u32)>,
    pairs: u64,
    ordered: u64,
}

impl ConcurrentPairs {
    fn observe(&mut self, run: &Run, event: &Record) {
        if !event.kind.ticks() {
            return;
        }
        for (&process, &(first, last)) in &self.ticks {
            let known = run.trace().component(event, usize::from(process));
            self.pairs += u64::from(last - first) + 1;
            self.ordered += (u64::from(known.min(last)) + 1).saturating_sub(first.into());
        }
        let (_, last) = self.ticks.entry(event.node).or_insert((event.tick, 0));
        *last = event.tick;
    }
}

/// The time from the first request, or else crash, to the last reply, delivery or change of state.
#[derive(Default)]
pub(super) struct ConvergenceTime {
    first_request_us: Option<u64>,
    first_crash_us: Option<u64>,
    last_change_us: Option<u64>,
}

impl ConvergenceTime {
    fn observe(&mut self, record: &Record) {
        let now = Some(record.at_us);
        match record.kind {
            RecordKind::Request => self.first_request_us = self.first_request_us.or(now),
            RecordKind::Crash => self.first_crash_us = self.first_crash_us.or(now),
            RecordKind::Reply | RecordKind::Deliver | RecordKind::State => {
                self.last_change_us = now
            }
            _ => {}
        }
    }

    fn duration_us(&self) -> Option<u64> {
        let start_us = self.first_request_us.or(self.first_crash_us);
        self.last_change_us?.checked_sub(start_us.unwrap_or(0))
    }
}
