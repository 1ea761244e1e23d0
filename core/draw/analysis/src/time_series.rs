//! Time series computed from the trace of any lab, for charts and CSV.

use lightcone_engine::Run;
use lightcone_spec::{Aggregation, Sample, Series};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};

/// The origin and the sequence number of an application message.
type MessageKey = (NodeId, u64);

/// Number of equal time intervals per chart.
pub const BUCKETS: usize = 60;

/// A report is overdue after this multiple of the longest delay so far, which allows for a few lost
/// heartbeats.
const OVERDUE_DELAYS: u64 = 2;

/// A line of a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChartLine {
    /// For example `median`.
    pub name: &'static str,
    /// One value per bucket; `None` if there is no data.
    pub values: Vec<Option<u64>>,
    /// The value at the cursor, for cumulative series.
    pub now: Option<u64>,
}

/// One or more lines over the same time, in the same unit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chart {
    pub title: &'static str,
    /// Unit of the values: `/s`, `µs` or empty for a count.
    pub unit: &'static str,
    pub lines: Vec<ChartLine>,
    /// Draw final values as bars instead of lines over time.
    pub bars: bool,
}

impl ChartLine {
    fn new(name: &'static str, values: Vec<Option<u64>>) -> ChartLine {
        ChartLine {
            name,
            values,
            now: None,
        }
    }
}

/// Per-bucket measurements of a run up to a position.
struct BucketSamples {
    end_us: u64,
    now_us: u64,
    sent: Vec<u64>,
    lost: Vec<u64>,
    delivered: Vec<u64>,
    /// From a message's first send or local delivery to its first delivery at each process.
    latency_us: Vec<Vec<u64>>,
    /// From a message's first arrival at a process to its delivery there.
    held_us: Vec<Vec<u64>>,
    /// The longest hold-back queue of any process.
    longest_queue: Vec<Option<u64>>,
}

fn bucket_at(at_us: u64, end_us: u64) -> usize {
    ((u128::from(at_us) * BUCKETS as u128 / u128::from(end_us.max(1))) as usize).min(BUCKETS - 1)
}

/// The time at which a bucket starts.
fn bucket_start_us(bucket: usize, end_us: u64) -> u64 {
    (u128::from(end_us) * bucket as u128 / BUCKETS as u128) as u64
}

impl BucketSamples {
    fn collect(run: &Run, position: RecordId, end_us: u64) -> BucketSamples {
        let mut s = BucketSamples {
            end_us,
            now_us: run.now_us(),
            sent: vec![0; BUCKETS],
            lost: vec![0; BUCKETS],
            delivered: vec![0; BUCKETS],
            latency_us: vec![Vec::new(); BUCKETS],
            held_us: vec![Vec::new(); BUCKETS],
            longest_queue: vec![None; BUCKETS],
        };
        let on_disk = run.scenario().lab.spec().buffers_on_disk;
        let mut start_times: BTreeMap<MessageKey, u64> = BTreeMap::new();
        let mut delivered: BTreeSet<(NodeId, MessageKey)> = BTreeSet::new();
        // Each process's hold-back queue, with the arrival times. Its own multicast has none.
        let mut queues: Vec<BTreeMap<MessageKey, Option<u64>>> =
            vec![BTreeMap::new(); run.names().len()];
        let mut longest_queue = 0;
        let end = position.min(run.trace().len());
        for id in 0..end {
            let record = run.trace().record(id);
            let node = record.node;
            let at_us = record.at_us;
            let b = bucket_at(record.at_us, end_us);
            match (record.kind, run.application_message(id)) {
                (RecordKind::Drop, _) => s.lost[b] += 1,
                (RecordKind::Send, item) => {
                    s.sent[b] += u64::from(record.count);
                    if let Some(item @ (origin, _)) = item {
                        start_times.entry(item).or_insert(at_us);
                        let is_multicast =
                            node == origin && usize::from(record.count) + 1 == queues.len();
                        if is_multicast && !delivered.contains(&(node, item)) {
                            queues[usize::from(node)].entry(item).or_insert(None);
                        }
                    }
                }
                // Duplicates do not count as waiting.
                (RecordKind::Receive, Some(item))
                    if !delivered.contains(&(node, item)) && !run.discards_item(record) =>
                {
                    queues[usize::from(node)]
                        .entry(item)
                        .or_default()
                        .get_or_insert(at_us);
                }
                (RecordKind::Deliver, Some(item @ (origin, _))) => {
                    s.delivered[b] += 1;
                    // Some protocols deliver locally before they send.
                    let start_us = *start_times.entry(item).or_insert(at_us);
                    // Skip immediate local deliveries, which would skew the latency.
                    let is_immediate_local = node == origin && at_us == start_us;
                    if delivered.insert((node, item)) && !is_immediate_local {
                        s.latency_us[b].push(at_us - start_us);
                    }
                    let arrival_us = queues[usize::from(node)].remove(&item).flatten();
                    s.held_us[b].extend(arrival_us.map(|arrival_us| at_us - arrival_us));
                }
                (RecordKind::Crash, _) if !on_disk => queues[usize::from(node)].clear(),
                _ => {}
            }
            // A message that is delivered in the instant of its arrival has not waited.
            if !start_times.is_empty()
                && (id + 1 == end || run.trace().record(id + 1).at_us > at_us)
            {
                let longest = queues.iter().map(BTreeMap::len).max().unwrap_or(0);
                longest_queue = s.record_queue_length(b, longest_queue, longest as u64);
            }
        }
        s.record_queue_length(
            bucket_at(run.now_us(), end_us),
            longest_queue,
            longest_queue,
        );
        s
    }

    /// Fills the empty buckets up to `b` with the previous queue length, then records and returns
    /// the new one.
    fn record_queue_length(&mut self, b: usize, before: u64, now: u64) -> u64 {
        let first = self
            .longest_queue
            .iter()
            .position(Option::is_none)
            .unwrap_or(BUCKETS);
        for place in self.longest_queue.iter_mut().take(b + 1).skip(first) {
            *place = Some(before);
        }
        self.longest_queue[b] = self.longest_queue[b].max(Some(now));
        now
    }

    /// Counts per second. A bucket that has not ended has no rate, because it would look like a
    /// drop.
    fn per_second(&self, counts: &[u64]) -> Vec<Option<u64>> {
        let width_us = (self.end_us / BUCKETS as u64).max(1);
        let rate = |(b, n): (usize, &u64)| {
            (bucket_start_us(b + 1, self.end_us) <= self.now_us).then(|| n * 1_000_000 / width_us)
        };
        counts.iter().enumerate().map(rate).collect()
    }
}

/// The nearest-rank percentile.
fn percentile(values: &[u64], percent: usize) -> Option<u64> {
    let mut sorted = values.to_vec();
    sorted.sort();
    let rank = (sorted.len() * percent).div_ceil(100).max(1);
    sorted.get(rank - 1).copied()
}

/// The charts of a run up to the cursor, on a time axis from 0 to `end_us`.
pub fn charts(run: &Run, end_us: u64) -> Vec<Chart> {
    let s = BucketSamples::collect(run, run.position(), end_us);
    let lines = vec![
        ChartLine::new("sent", s.per_second(&s.sent)),
        ChartLine::new("lost", s.per_second(&s.lost)),
    ];
    let chart = |title, unit, lines| Chart {
        title,
        unit,
        lines,
        bars: false,
    };
    let mut charts = vec![chart("Messages", "/s", lines)];
    if s.delivered
        .iter()
        .chain(s.longest_queue.iter().flatten())
        .any(|&n| n > 0)
    {
        charts.extend([
            chart(
                "Deliveries",
                "/s",
                vec![ChartLine::new("delivered", s.per_second(&s.delivered))],
            ),
            chart(
                "From sending to delivery",
                "µs",
                percentile_lines(&s.latency_us),
            ),
            chart("Held back", "µs", percentile_lines(&s.held_us)),
            chart(
                "Waiting at one process",
                "",
                vec![ChartLine::new("most", s.longest_queue)],
            ),
        ]);
    }
    charts.extend(lab_charts(run, end_us));
    charts
}

/// The lab-specific charts.
fn lab_charts(run: &Run, end_us: u64) -> Vec<Chart> {
    let all = run.scenario().lab.spec().series;
    let mut samples: Vec<Vec<(usize, Sample)>> = vec![Vec::new(); all.len()];
    let timed_samples = if all.is_empty() {
        Vec::new()
    } else {
        run.timed_samples()
    };
    let mut delay_us = 0;
    for (at_us, sample) in timed_samples {
        if all[sample.series].fold == Aggregation::Cover {
            delay_us = delay_us.max(at_us.saturating_sub(sample.of));
        }
        samples[sample.series].push((bucket_at(at_us, end_us), sample));
    }
    let horizon = SampleHorizon {
        end_us,
        now_us: run.now_us(),
        delay_us,
    };
    // Buckets after the cursor stay empty.
    let cursor_bucket = bucket_at(run.now_us(), end_us);
    let mut charts: Vec<Chart> = Vec::new();
    for group in all.chunk_by(|a, b| a.title == b.title) {
        let rest = samples.split_off(group.len());
        let own = std::mem::replace(&mut samples, rest);
        if own.iter().all(Vec::is_empty) {
            continue;
        }
        let mut lines: Vec<ChartLine> = group
            .iter()
            .zip(own)
            .flat_map(|(series, s)| series_lines(series, &s, horizon))
            .collect();
        for line in &mut lines {
            line.values[cursor_bucket + 1..].fill(None);
        }
        let Series {
            title, unit, fold, ..
        } = group[0];
        charts.push(Chart {
            title,
            unit,
            lines,
            bars: fold == Aggregation::Bar,
        });
    }
    charts
}

/// How much of a chart's time axis the samples can describe.
#[derive(Clone, Copy)]
struct SampleHorizon {
    end_us: u64,
    now_us: u64,
    /// The longest time from the start of an interval to the record that reports it.
    delay_us: u64,
}

fn series_lines(
    series: &Series,
    samples: &[(usize, Sample)],
    horizon: SampleHorizon,
) -> Vec<ChartLine> {
    let (default_name, values) = match series.fold {
        Aggregation::Spread => return percentile_lines(&by_bucket(samples)),
        Aggregation::Sum => ("each", bucket_sums(samples)),
        Aggregation::Once => ("each", bucket_sums(&first_per_key(samples))),
        Aggregation::Cover => ("share", coverage_percentages(samples, horizon)),
        Aggregation::Ratio => ("mean", cumulative_ratios(samples, 1)),
        Aggregation::Percent => ("share", cumulative_ratios(samples, 100)),
        Aggregation::Total | Aggregation::Bar => (
            "in all",
            running_totals(samples, |sum, sample| sum + sample.value),
        ),
        // A level is unknown until it first changes.
        Aggregation::Level if samples.is_empty() => ("level", vec![None; BUCKETS]),
        Aggregation::Level => (
            "level",
            running_totals(samples, |level, sample| {
                (level + sample.value).saturating_sub(sample.of)
            }),
        ),
    };
    let now = match series.fold {
        Aggregation::Sum | Aggregation::Once | Aggregation::Cover => None,
        _ => values.last().copied().flatten(),
    };
    vec![ChartLine {
        name: if series.line.is_empty() {
            default_name
        } else {
            series.line
        },
        values,
        now,
    }]
}

/// Groups the values by bucket.
fn by_bucket(samples: &[(usize, Sample)]) -> Vec<Vec<u64>> {
    let mut values = vec![Vec::new(); BUCKETS];
    for (b, sample) in samples {
        values[*b].push(sample.value);
    }
    values
}

/// The first sample for each distinct `of`.
fn first_per_key(samples: &[(usize, Sample)]) -> Vec<(usize, Sample)> {
    let mut known = BTreeSet::new();
    samples
        .iter()
        .copied()
        .filter(|(_, sample)| known.insert(sample.of))
        .collect()
}

fn percentile_lines(samples: &[Vec<u64>]) -> Vec<ChartLine> {
    let percentiles = |percent| samples.iter().map(|v| percentile(v, percent)).collect();
    vec![
        ChartLine::new("median", percentiles(50)),
        ChartLine::new("95 %", percentiles(95)),
    ]
}

fn bucket_sums(samples: &[(usize, Sample)]) -> Vec<Option<u64>> {
    by_bucket(samples)
        .iter()
        .map(|values| Some(values.iter().sum()))
        .collect()
}

/// The cumulative ratio `times * value / of` per bucket, rounded.
fn cumulative_ratios(samples: &[(usize, Sample)], factor: u64) -> Vec<Option<u64>> {
    let mut value = 0;
    let mut of = 0;
    let mut rest = samples.iter().peekable();
    let ratio = |b| {
        while let Some((_, sample)) = rest.next_if(|(at, _)| *at <= b) {
            value += sample.value;
            of += sample.of;
        }
        (of > 0).then(|| (factor * value + of / 2) / of)
    };
    (0..BUCKETS).map(ratio).collect()
}

/// The running total at the end of each bucket, starting from the first sample's `of`.
fn running_totals(
    samples: &[(usize, Sample)],
    add: impl Fn(u64, &Sample) -> u64,
) -> Vec<Option<u64>> {
    let mut level = samples.first().map_or(0, |(_, sample)| sample.of);
    let mut rest = samples.iter().peekable();
    let until = |b| {
        while let Some((_, sample)) = rest.next_if(|(at, _)| *at <= b) {
            level = add(level, sample);
        }
        Some(level)
    };
    (0..BUCKETS).map(until).collect()
}

/// The percentage of each bucket that the intervals `of..value` cover.
///
/// An interval is reported only after it has ended, so the time since the last one is unknown. It
/// counts as uncovered once the next report is overdue.
fn coverage_percentages(
    samples: &[(usize, Sample)],
    SampleHorizon {
        end_us,
        now_us,
        delay_us,
    }: SampleHorizon,
) -> Vec<Option<u64>> {
    let reported_us = samples
        .iter()
        .map(|(_, sample)| sample.value)
        .max()
        .unwrap_or(0);
    let known_us = if now_us > reported_us + OVERDUE_DELAYS * delay_us {
        now_us
    } else {
        reported_us
    };
    let cover = |b: usize| {
        let from = bucket_start_us(b, end_us);
        let to = bucket_start_us(b + 1, end_us).min(known_us);
        let part = |s: &Sample| s.value.min(to).saturating_sub(s.of.max(from));
        let covered: u64 = samples.iter().map(|(_, s)| part(s)).sum();
        (from < to).then(|| (100 * covered / (to - from)).min(100))
    };
    (0..BUCKETS).map(cover).collect()
}

/// Charts as CSV: one row per bucket, with its start time first.
pub fn csv(charts: &[Chart], end_us: u64) -> String {
    let lines = || {
        charts
            .iter()
            .flat_map(|chart| chart.lines.iter().map(move |line| (chart, line)))
    };
    let mut headers = vec!["from_us".to_string()];
    headers.extend(lines().map(|(chart, line)| {
        format!("{} {} {}", chart.title, line.name, chart.unit)
            .trim_end()
            .into()
    }));
    let row = |bucket: usize| {
        let mut cells = vec![(end_us * bucket as u64 / BUCKETS as u64).to_string()];
        cells.extend(lines().map(|(_, line)| {
            line.values[bucket]
                .map(|v| v.to_string())
                .unwrap_or_default()
        }));
        cells
    };
    lightcone_base::table::csv(std::iter::once(headers).chain((0..BUCKETS).map(row)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_engine::run;

    const FINISHED: SampleHorizon = SampleHorizon {
        end_us: 1_000,
        now_us: 1_000,
        delay_us: 0,
    };

    #[test]
    fn every_message_is_counted_once_and_csv_has_a_row_for_each_bucket() {
        let json = lightcone_labs::LABS[0].spec().scenarios[0].json();
        let run = run(lightcone_labs::parse(&json).expect("a scenario"));
        let end_us = run.scenario().until_us;
        let s = BucketSamples::collect(&run, run.position(), end_us);
        assert_eq!(
            s.sent.iter().sum::<u64>(),
            run.trace().messages.len() as u64
        );
        let text = csv(&charts(&run, end_us), end_us);
        assert_eq!(text.lines().count(), BUCKETS + 1);
        let columns = |line: &str| line.split(',').count();
        assert!(
            text.lines()
                .all(|l| columns(l) == columns(text.lines().next().expect("a head")))
        );
    }

    #[test]
    fn ratios_are_cumulative_and_coverage_is_per_bucket() {
        let sample = |b, value, of| {
            (
                b,
                Sample {
                    series: 0,
                    value,
                    of,
                },
            )
        };
        let samples = [sample(1, 6, 1), sample(3, 0, 2), sample(3, 3, 0)];
        assert_eq!(
            cumulative_ratios(&samples, 1)[..5],
            [None, Some(6), Some(6), Some(3), Some(3)]
        );
        assert_eq!(
            cumulative_ratios(&[sample(1, 1, 1), sample(2, 1, 2)], 100)[..3],
            [None, Some(100), Some(67)]
        );
        let at = |now_us| {
            let horizon = SampleHorizon {
                end_us: BUCKETS as u64 * 100,
                now_us,
                delay_us: 100,
            };
            coverage_percentages(&[sample(1, 150, 50), sample(2, 230, 200)], horizon)
        };
        assert_eq!(at(350)[..4], [Some(50), Some(50), Some(100), None]);
        assert_eq!(
            at(500)[..6],
            [Some(50), Some(50), Some(30), Some(0), Some(0), None]
        );
    }

    #[test]
    fn a_total_grows_and_a_level_stays_until_it_is_moved() {
        let sample = |b, value, of| {
            (
                b,
                Sample {
                    series: 0,
                    value,
                    of,
                },
            )
        };
        let aggregated = |fold, samples: &[(usize, Sample)]| {
            let series = Series {
                title: "",
                line: "",
                unit: "",
                fold,
            };
            let line = series_lines(&series, samples, FINISHED).remove(0);
            assert_eq!(line.now, line.values[BUCKETS - 1]);
            line.values[..4].to_vec()
        };
        let numbers = |values: [u64; 4]| values.map(Some).to_vec();
        assert_eq!(
            aggregated(
                Aggregation::Total,
                &[sample(1, 2, 0), sample(1, 1, 0), sample(3, 4, 0)]
            ),
            numbers([0, 3, 3, 7])
        );
        // Seven from the start; two are added, one is taken away.
        assert_eq!(
            aggregated(Aggregation::Level, &[sample(1, 9, 7), sample(3, 8, 9)]),
            numbers([7, 9, 9, 8])
        );
        // Two overlapping holds, each going from 0 to 1.
        assert_eq!(
            aggregated(
                Aggregation::Level,
                &[sample(1, 1, 0), sample(2, 1, 0), sample(2, 0, 1)]
            ),
            numbers([0, 1, 1, 1])
        );
    }

    #[test]
    fn duplicate_samples_count_once_in_their_first_bucket() {
        let sample = |b, of| {
            (
                b,
                Sample {
                    series: 0,
                    value: 1,
                    of,
                },
            )
        };
        let series = Series {
            title: "",
            line: "",
            unit: "",
            fold: Aggregation::Once,
        };
        let line = series_lines(
            &series,
            &[
                sample(1, 7),
                sample(1, 8),
                sample(1, 7),
                sample(3, 7),
                sample(3, 9),
            ],
            FINISHED,
        )
        .remove(0);
        assert_eq!(
            line.values[..5],
            [Some(0), Some(2), Some(0), Some(1), Some(0)]
        );
    }

    #[test]
    fn percentiles_are_values_that_occurred() {
        assert_eq!(percentile(&[5, 1, 9], 50), Some(5));
        assert_eq!(percentile(&[5, 1, 9], 95), Some(9));
        assert_eq!(percentile(&[7], 50), Some(7));
        assert_eq!(percentile(&[], 50), None);
    }
}
