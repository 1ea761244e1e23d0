//! Measurements that no single process can make.

use crate::{CheckContext, Protocol};
use dyn_clone::DynClone;
use lightcone_spec::Sample;
use lightcone_trace::{Record, RecordId};

/// Measures a run from its records. Unlike a process, it sees all of them and forgets nothing in a
/// crash.
///
/// One meter follows the run for the metrics, and is cloned with every snapshot. Charts replay the
/// trace to a new one.
pub trait Meter<P: Protocol>: DynClone {
    /// Called for each record in order. Adds the samples that do not follow from its note alone.
    fn observe(
        &mut self,
        cx: &CheckContext<'_, P>,
        id: RecordId,
        record: &Record,
        samples: &mut Vec<Sample>,
    );

    /// The samples that follow from a note alone. Only charts ask for these, so they cost a run nothing.
    fn samples(&self, _note: &P::Note) -> Vec<Sample> {
        Vec::new()
    }

    /// The sample for an interval that has not ended. An empty interval says that none is open.
    fn open_interval(&self, _now_us: u64) -> Option<Sample> {
        None
    }

    /// Names and values for the run's `metrics`.
    fn metrics(&self, _now_us: u64) -> Vec<(&'static str, u64)> {
        Vec::new()
    }

    /// Measures that are not among the metrics, and exact values for those that are. The keys must
    /// not depend on what has happened.
    fn readings(&self, _now_us: u64) -> Vec<Reading> {
        Vec::new()
    }
}

/// The value of one of [`ScriptProfile::measures`](crate::ScriptProfile::measures).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reading {
    pub key: &'static str,
    /// Thousandths of the measure's unit, so µs for "ms". `None` if there was nothing to measure.
    pub value: Option<u64>,
    /// Whether the value is only a lower bound, because what it measures has not ended.
    pub is_unfinished: bool,
    /// Set by [`Reading::rate`]: the number of events, and the time of the last one.
    pub counted: Option<(u64, u64)>,
}

impl Reading {
    /// The suffixes of the keys of [`Reading::statistics`], with their names.
    pub const STATISTICS: [(&str, &str); 5] = [
        ("", "mean"),
        ("-p50", "median"),
        ("-p95", "95th percentile"),
        ("-p99", "99th percentile"),
        ("-max", "maximum"),
    ];

    pub fn new(key: &'static str, value: Option<u64>) -> Reading {
        Reading {
            key,
            value,
            is_unfinished: false,
            counted: None,
        }
    }

    pub fn count(key: &'static str, count: u64) -> Reading {
        Reading::new(key, Some(count * 1000))
    }

    /// Events per second of the run's measured interval, which lasts at least until `last_us`.
    pub fn rate(key: &'static str, count: u64, last_us: u64) -> Reading {
        Reading {
            counted: Some((count, last_us)),
            ..Reading::new(key, None)
        }
    }

    /// The mean and the percentiles of values in thousandths. Percentiles use the nearest rank.
    pub fn statistics(keys: [&'static str; 5], mut values: Vec<u64>) -> Vec<Reading> {
        values.sort_unstable();
        let total: u128 = values.iter().copied().map(u128::from).sum();
        let mean = total.checked_div(values.len() as u128);
        let mut readings = vec![Reading::new(keys[0], mean.map(|mean| mean as u64))];
        for (key, percent) in keys[1..].iter().zip([50, 95, 99, 100]) {
            let rank = (values.len() * percent).div_ceil(100);
            readings.push(Reading::new(key, values[..rank].last().copied()));
        }
        readings
    }

    /// `total` is in thousandths.
    pub fn mean(key: &'static str, total: u64, count: u64) -> Reading {
        Reading::new(key, total.checked_div(count))
    }

    pub fn percent(key: &'static str, part: u64, whole: u64) -> Reading {
        let value = (u128::from(part) * 100_000).checked_div(whole.into());
        Reading::new(key, value.map(|value| value as u64))
    }
}

/// What a reply means for its request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReplyStatus {
    Succeeded,
    /// A timeout, an abort or a refusal.
    Failed,
    /// A poll that found nothing. It succeeds, but counts for neither latency nor throughput.
    Empty,
}

impl ReplyStatus {
    pub fn succeeded_if(is_ok: bool) -> ReplyStatus {
        if is_ok {
            ReplyStatus::Succeeded
        } else {
            ReplyStatus::Failed
        }
    }
}

/// Requests that a process gives an outcome without a reply.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MarkedRequests {
    /// The request with this record, at any process.
    One(RecordId),
    /// The requests for this operation that the process has received since it started.
    OfOperation(String),
}

dyn_clone::clone_trait_object!(<P: Protocol> Meter<P>);

/// A meter that has seen the records before `next`.
#[derive(Clone)]
pub(crate) struct MeterCursor<P: Protocol> {
    pub(crate) meter: Box<dyn Meter<P>>,
    pub(crate) next: RecordId,
    pub(crate) trace_revision: u32,
}
