//! Metrics and time series. They come from the records, because a server's counters do not survive
//! its crash.

mod leadership;

use crate::protocol::locks::LockEffectKind;
use crate::protocol::{AppliedEntry, Index, Message, Note, RaftLock, Setup};
use leadership::Leadership;
use lightcone_base::sort::set_of;
use lightcone_lab_common::display::series;
use lightcone_protocol::{CheckContext, Meter, Reading};
use lightcone_spec::{Aggregation, Sample, Series};
use lightcone_trace::{Record, RecordId, RecordKind};

pub(crate) static SERIES: [Series; 6] = [
    series("Without a leader until elected", "µs", Aggregation::Spread),
    series("From append to commit", "µs", Aggregation::Spread),
    series(
        "From asking for a lock to the grant",
        "µs",
        Aggregation::Spread,
    ),
    series("Deadlocks found", "", Aggregation::Sum),
    series(
        "Requests of the leader for each command so far",
        "",
        Aggregation::Ratio,
    ),
    series("Followed by a majority", "%", Aggregation::Cover),
];

// Indices into `SERIES`.
const ELECTION: usize = 0;
const COMMIT: usize = 1;
const ACQUISITION: usize = 2;
const DEADLOCKS: usize = 3;
const LEADER_REQUESTS: usize = 4;
const AVAILABILITY: usize = 5;

/// The number and sum of measured durations, from which a mean is computed.
#[derive(Clone, Copy, Default)]
struct Durations {
    count: u64,
    total_us: u64,
}

impl Durations {
    /// Adds a duration and returns it as a sample of `series`.
    fn add(&mut self, series: usize, duration_us: u64) -> Sample {
        self.count += 1;
        self.total_us += duration_us;
        Sample {
            series,
            value: duration_us,
            of: 0,
        }
    }

    fn mean_us(self) -> u64 {
        ratio(self.total_us, self.count)
    }
}

/// `total / count`, or 0 if `count` is 0.
fn ratio(total: u64, count: u64) -> u64 {
    total.checked_div(count).unwrap_or(0)
}

#[derive(Clone, Default)]
pub(crate) struct ClusterMeter {
    leadership: Leadership,
    /// For each election, how long the cluster was unavailable before it.
    elections: Durations,
    /// The times from a leader's append to the commit.
    commits: Durations,
    /// The times from a client's request for a lock to the grant.
    acquisitions: Durations,
    /// The highest index that any server has applied.
    applied: Index,
    deadlocks: u64,
    /// Aborted clients. A client counts once per entry, however many locks it loses.
    aborts: u64,
    /// Requests between servers: those of leaders, and vote requests.
    requests: u64,
}

impl ClusterMeter {
    pub(crate) fn new(setup: &Setup) -> ClusterMeter {
        ClusterMeter {
            leadership: Leadership::new(setup),
            ..ClusterMeter::default()
        }
    }

    /// Counts the requests between servers among the messages of one send.
    fn count_requests(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        send: &Record,
        samples: &mut Vec<Sample>,
    ) {
        let mut from_leader = 0;
        for id in send.sent_messages() {
            match cx.history.messages.at(id as usize) {
                Message::RequestVote { .. } => self.requests += 1,
                Message::AppendEntries { .. }
                | Message::InstallSnapshot { .. }
                | Message::TimeoutNow { .. } => from_leader += 1,
                _ => {}
            }
        }
        self.requests += from_leader;
        if from_leader > 0 {
            samples.push(Sample {
                series: LEADER_REQUESTS,
                value: from_leader,
                of: 0,
            });
        }
    }

    fn count_entry(&mut self, entry: &AppliedEntry, samples: &mut Vec<Sample>) {
        let latency_us = entry.metrics.and_then(|metrics| metrics.commit_latency_us);
        if let Some(latency_us) = latency_us {
            samples.push(self.commits.add(COMMIT, latency_us));
        }

        // Every server applies an entry, and does so again after a restart. Count the entry only
        // the first time.
        if entry.index <= self.applied {
            return;
        }
        self.applied = entry.index;
        // The series is a ratio: each request adds to `value`, and each command adds to `of`.
        samples.push(Sample {
            series: LEADER_REQUESTS,
            value: 0,
            of: 1,
        });
        self.deadlocks += entry.cycles.len() as u64;
        samples.extend(entry.cycles.iter().map(|_| Sample {
            series: DEADLOCKS,
            value: 1,
            of: 0,
        }));
        let aborted = entry
            .effects
            .iter()
            .filter(|effect| effect.kind == LockEffectKind::Aborted);
        let victims = set_of(aborted.map(|effect| effect.client));
        self.aborts += victims.len() as u64;
    }
}

impl Meter<RaftLock> for ClusterMeter {
    fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        _id: RecordId,
        record: &Record,
        samples: &mut Vec<Sample>,
    ) {
        samples.extend(self.leadership.observe(cx, record));
        if record.kind == RecordKind::Send {
            return self.count_requests(cx, record, samples);
        }
        match cx.history.note(record) {
            // `leaderless_us` is set only in the status of a server that has just been elected.
            Some(Note::Stands(status)) if status.leaderless_us.is_some() => {
                let outage_us = self.leadership.elect(record, status);
                samples.push(self.elections.add(ELECTION, outage_us));
            }
            Some(Note::Believes(locks)) => {
                if let Some(acquisition_us) = locks.acquisition_us {
                    samples.push(self.acquisitions.add(ACQUISITION, acquisition_us));
                }
            }
            Some(Note::Applied(entry)) => self.count_entry(entry, samples),
            _ => {}
        }
    }

    fn open_interval(&self, now_us: u64) -> Option<Sample> {
        let from_us = self.leadership.open_since_us(now_us);
        (self.elections.count > 0).then_some(Sample {
            series: AVAILABILITY,
            value: now_us,
            of: from_us,
        })
    }

    fn readings(&self, now_us: u64) -> Vec<Reading> {
        let mean =
            |key, durations: Durations| Reading::mean(key, durations.total_us, durations.count);
        let available_us = self.leadership.available_us(now_us);
        vec![
            self.leadership.time_without_leader(now_us),
            mean("election_us_mean", self.elections),
            mean("consensus_us_mean", self.commits),
            mean("acquisition_us_mean", self.acquisitions),
            Reading::mean(
                "messages_a_command",
                1000 * self.requests,
                self.applied.into(),
            ),
            Reading::percent(
                "messages_a_command_percent",
                self.requests,
                self.applied.into(),
            ),
            Reading::percent("availability_percent", available_us, now_us),
        ]
    }

    fn metrics(&self, now_us: u64) -> Vec<(&'static str, u64)> {
        let commands = u64::from(self.applied);
        vec![
            ("elections", self.elections.count),
            ("election_us_mean", self.elections.mean_us()),
            ("consensus_rounds", self.commits.count),
            ("consensus_us_mean", self.commits.mean_us()),
            ("acquisitions", self.acquisitions.count),
            ("acquisition_us_mean", self.acquisitions.mean_us()),
            ("deadlocks", self.deadlocks),
            ("aborts", self.aborts),
            ("commands", commands),
            ("requests_between_servers", self.requests),
            ("messages_a_command", ratio(self.requests, commands)),
            (
                "messages_a_command_percent",
                ratio(100 * self.requests, commands),
            ),
            (
                "availability_percent",
                ratio(100 * self.leadership.available_us(now_us), now_us),
            ),
        ]
    }
}
