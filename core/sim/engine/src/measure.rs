//! What can be measured in a run, with names and units for people.
//!
//! Values are integers, in thousandths of their unit.

mod load;
mod ordering;
mod requests;

pub use requests::{Request, RequestOutcome};

use crate::Run;
use lightcone_base::format::{capitalised, format_amount};
use lightcone_base::json::millis_text;
use lightcone_protocol::{Answers, Reading};
use lightcone_scenario::Scenario;
use lightcone_trace::{RecordId, RecordKind};
use ordering::OrderMeter;
use requests::Requests;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{Mutex, PoisonError};

/// A key, a name and a unit.
type Description = (&'static str, &'static str, &'static str);

const REQUEST_MEASURES: [Description; 4] = [
    ("latency", "Mean latency", "ms"),
    ("throughput", "Throughput", "requests/s"),
    ("unanswered", "Unanswered requests", ""),
    ("failed", "Failed requests", ""),
];

/// These follow the lab's own.
const FURTHER_REQUEST_MEASURES: [Description; 7] = [
    ("latency-p50", "Median latency", "ms"),
    ("latency-p95", "95th percentile of latency", "ms"),
    ("latency-p99", "99th percentile of latency", "ms"),
    ("latency-max", "Longest latency", "ms"),
    ("success-share", "Share of requests that succeed", "%"),
    ("issued", "Requests issued", ""),
    ("succeeded", "Successful requests", ""),
];

const COUNTED_RECORDS: [(RecordKind, &str); 7] = [
    (RecordKind::Send, "Send events"),
    (RecordKind::Receive, "Receive events"),
    (RecordKind::Drop, "Messages lost"),
    (RecordKind::Local, "Local events"),
    (RecordKind::Deliver, "Deliver events"),
    (RecordKind::Timeout, "Timeouts"),
    (RecordKind::Refused, "Refused actions"),
];

/// A quantity that a run has one value of.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Measure {
    /// As scripts and JSON write it.
    pub key: &'static str,
    pub name: &'static str,
    /// Such as "ms" or "%". Empty for a count.
    pub unit: &'static str,
    /// Whether it is among the `metrics` of `run --json`, which are integers.
    is_metric: bool,
}

impl Measure {
    fn new((key, name, unit): Description, is_metric: bool) -> Measure {
        Measure {
            key,
            name,
            unit,
            is_metric,
        }
    }

    /// A value for CSV, which is empty if there is none. A metric's duration is in µs, as in JSON.
    pub fn cell(self, value: Option<u64>) -> String {
        match value {
            None => String::new(),
            Some(us) if self.is_metric && self.unit == "ms" => us.to_string(),
            Some(thousandths) => millis_text(thousandths),
        }
    }

    /// A metric's integer in JSON, which is 0 without a value.
    pub fn whole_part(self, value: Option<u64>) -> u64 {
        value.unwrap_or(0) / self.metric_scale()
    }

    /// Whether start-up and idle time count too.
    pub fn covers_whole_run(self, scenario: &Scenario) -> bool {
        self.key == "messages"
            || COUNTED_RECORDS
                .iter()
                .any(|(kind, _)| kind.name() == self.key)
            || scenario
                .lab
                .script_profile()
                .measures
                .iter()
                .any(|measure| measure.key == self.key && measure.is_of_whole_run)
    }

    /// Metrics give durations in µs, which are thousandths already.
    fn metric_scale(self) -> u64 {
        if self.unit == "ms" { 1 } else { 1000 }
    }
}

/// The measures that runs of a scenario have, most useful first. Does not simulate.
pub fn measures(scenario: &Scenario) -> Vec<Measure> {
    let values = Measurements::of(&Run::new(scenario.clone())).values;
    values.into_iter().map(|(measure, _)| measure).collect()
}

/// Those of them that the lab is about. A lab that does not list any has its own, the latency and the messages.
pub fn main_measures(scenario: &Scenario) -> Vec<Measure> {
    let all = measures(scenario);
    let listed = scenario.lab.script_profile().main_measures;
    if !listed.is_empty() {
        let find = |key: &&str| all.iter().find(|measure| measure.key == *key).copied();
        return listed.iter().filter_map(find).collect();
    }
    let is_minor = |key: &str| {
        let mut of_requests = REQUEST_MEASURES[1..]
            .iter()
            .chain(&FURTHER_REQUEST_MEASURES);
        of_requests.any(|(other, ..)| *other == key)
            || COUNTED_RECORDS.iter().any(|(kind, _)| kind.name() == key)
            || Reading::STATISTICS[1..]
                .iter()
                .any(|(suffix, _)| key.ends_with(suffix))
    };
    all.into_iter()
        .filter(|measure| !is_minor(measure.key))
        .collect()
}

/// The value of every measure in one run.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Measurements {
    /// In thousandths of the unit. `None` if there was nothing to measure.
    pub values: Vec<(Measure, Option<u64>)>,
    /// Requests that should have got an answer, but were refused, were lost or are still waiting.
    pub unanswered: u64,
    /// The keys whose value is only a lower bound, because the run ended first.
    pub unfinished: Vec<&'static str>,
    /// The table from which latency, throughput and the share of successes come.
    pub requests: Vec<Request>,
    pub failed: u64,
    /// The time that rates refer to. It covers the load, but neither start-up nor the idle end.
    pub interval_us: Option<RangeInclusive<u64>>,
    /// A program's operations that were never answered. They may need no answer, so the table
    /// leaves them out.
    pub uncounted_operations: Vec<&'static str>,
    /// The keys whose values come from the table.
    pub request_keys: Vec<&'static str>,
}

/// Measures a run a batch of records at a time, so that the run may discard them afterwards.
#[non_exhaustive]
pub struct Measurer {
    next_id: RecordId,
    requests: Requests,
    counts: [u64; RecordKind::ALL.len()],
    order_meters: Vec<(&'static str, OrderMeter)>,
}

impl Measurer {
    pub fn new(run: &Run) -> Measurer {
        let listed = run.scenario().lab.script_profile().measures.iter();
        let order_meters =
            listed.filter_map(|measure| Some((measure.key, OrderMeter::new(measure.key)?)));
        Measurer {
            next_id: run.first_position(),
            requests: Requests::new(run),
            counts: [0; RecordKind::ALL.len()],
            order_meters: order_meters.collect(),
        }
    }

    /// Reads the records from the last call up to the cursor.
    pub fn observe(&mut self, run: &Run) {
        for id in self.next_id..run.position() {
            let record = run.trace().record(id);
            self.counts[record.kind as usize] += 1;
            self.requests.observe(run, id, record);
            for (_, meter) in &mut self.order_meters {
                meter.observe(run, id, record);
            }
        }
        self.next_id = run.position();
    }

    pub fn finish(mut self, run: &Run) -> Measurements {
        self.observe(run);
        let Measurer {
            requests,
            counts,
            order_meters,
            ..
        } = self;
        let profile = run.scenario().lab.script_profile();
        let trace = run.trace();
        let mut readings = run.readings();
        readings.extend(order_meters.iter().map(|(key, meter)| meter.reading(key)));

        let start_us = requests.start_us;
        let (requests, uncounted_operations) = requests.finish();
        let rates = readings.iter().filter_map(|reading| reading.counted);
        let last_work_us = rates
            .filter(|(count, _)| *count > 0)
            .map(|(_, us)| us)
            .max();
        let interval_us = load::interval(start_us, &requests, last_work_us);
        for reading in &mut readings {
            if let Some((count, _)) = reading.counted {
                reading.value = load::per_second(count, interval_us.as_ref());
            }
        }

        let mut request_keys = Vec::new();
        if profile.answers != Answers::Never {
            let mut of_load = load::readings(&requests, interval_us.as_ref());
            // A program may define its own latency.
            of_load.retain(|reading| readings.iter().all(|own| own.key != reading.key));
            for mut reading in of_load {
                if requests.is_empty() && !uncounted_operations.is_empty() {
                    reading.value = None;
                }
                request_keys.push(reading.key);
                readings.push(reading);
            }
        }

        let messages = trace.messages.partition_point(|m| m.send < run.position());
        let mut metrics = run.metrics();
        metrics.push(("messages", messages as u64));
        let own = profile
            .measures
            .iter()
            .map(|own| (own.key, own.name, own.unit));
        let listed = REQUEST_MEASURES
            .into_iter()
            .chain(own)
            .chain(FURTHER_REQUEST_MEASURES)
            .collect();
        let mut values = named_values(listed, &metrics, &readings);
        for (kind, name) in COUNTED_RECORDS {
            let measure = Measure::new((kind.name(), name, ""), true);
            values.push((measure, Some(counts[kind as usize] * 1000)));
        }

        let unfinished = readings.iter().filter(|reading| reading.is_unfinished);
        Measurements {
            values,
            unanswered: load::count(&requests, RequestOutcome::Unanswered),
            failed: load::count(&requests, RequestOutcome::Failed),
            requests,
            interval_us,
            uncounted_operations,
            request_keys,
            unfinished: unfinished.map(|reading| reading.key).collect(),
        }
    }
}

impl Measurements {
    /// Measures up to the cursor. Requests and events that the run has
    /// [discarded](Run::discard_before) are left out.
    pub fn of(run: &Run) -> Measurements {
        Measurer::new(run).finish(run)
    }

    /// Each measure with its value as people read it.
    pub fn texts(&self) -> impl Iterator<Item = (Measure, String)> {
        self.values.iter().map(|&(measure, value)| {
            let text = match value.map(|value| format_amount(value, measure.unit)) {
                Some(amount) if self.unfinished.contains(&measure.key) => {
                    format!("at least {amount}")
                }
                Some(amount) => amount,
                None => "–".into(),
            };
            (measure, text)
        })
    }
}

/// The listed measures that the run has, then the rest. A reading replaces a metric's rounded
/// value.
fn named_values(
    mut listed: Vec<Description>,
    metrics: &[(&'static str, u64)],
    readings: &[Reading],
) -> Vec<(Measure, Option<u64>)> {
    let metric_keys = metrics.iter().map(|(key, _)| *key);
    for key in metric_keys.chain(readings.iter().map(|reading| reading.key)) {
        if listed.iter().all(|(other, ..)| *other != key) {
            listed.push(describe_key(key));
        }
    }
    let with_value = |description @ (key, ..): Description| {
        let metric = metrics.iter().find(|(other, _)| *other == key);
        let measure = Measure::new(description, metric.is_some());
        let value = match readings.iter().find(|reading| reading.key == key) {
            Some(reading) => reading.value,
            None => Some(metric?.1.saturating_mul(measure.metric_scale())),
        };
        Some((measure, value))
    };
    listed.into_iter().filter_map(with_value).collect()
}

/// Makes a name and a unit of a key's words: `wait_us_mean` is "Wait mean", in ms.
fn describe_key(key: &'static str) -> Description {
    // Each name is leaked only once.
    static KNOWN: Mutex<BTreeMap<&str, Description>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    *known.entry(key).or_insert_with(|| {
        let mut words = Vec::new();
        let mut unit = "";
        let mut statistics = Reading::STATISTICS[1..].iter();
        let statistic = statistics
            .find_map(|(suffix, name)| Some((key.strip_suffix(suffix)?, format!(", {name}"))));
        let (stem, ending) = statistic.unwrap_or((key, String::new()));
        for word in stem.split(['_', '-']) {
            match word {
                "us" | "ms" => unit = "ms",
                "percent" => unit = "%",
                // A single letter is a symbol, such as a state in `i_to_e`.
                _ if word.len() == 1 && word != "a" => words.push(word.to_uppercase()),
                _ => words.push(word.to_string()),
            }
        }
        (key, (capitalised(&words.join(" ")) + &ending).leak(), unit)
    })
}
