//! Tracks a load test: seeded random requests, run until the last reply. Works for every lab.
//!
//! Progress is counted from the records alone, so faults during a load test need no special
//! handling.

use lightcone_engine::Run;
use lightcone_trace::{Action, NodeId, RecordId, RecordKind, Workload};
use std::collections::BTreeMap;

/// A load test ends after this much simulated time without progress, even with requests unanswered.
const STALL_TIMEOUT_US: u64 = 10_000_000;

#[derive(Clone, Debug, PartialEq)]
pub enum LoadTestCommand {
    /// Opens the form.
    OpenForm,
    /// Starts workloads given as JSON. With `at_full_speed`, runs them at full speed.
    Start {
        actions: Vec<String>,
        at_full_speed: bool,
    },
    Stop,
    Resume,
    Close,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadTestStatus {
    /// Runs a few milliseconds per frame.
    Running,
    /// Paused; can be resumed.
    Paused,
    Finished,
}

/// A started load test and the outcome of its requests up to the cursor.
#[derive(Clone, Debug)]
pub struct LoadTest {
    workloads: Vec<Workload>,
    first_record: RecordId,
    started_at_us: u64,
    pub status: LoadTestStatus,
    pub counts: RequestCounts,
}

/// Requests by outcome.
#[derive(Clone, Debug, Default)]
pub struct RequestCounts {
    /// Records before this one are counted.
    counted_until: RecordId,
    /// Accepted by a process.
    pub accepted: u64,
    /// Refused immediately, or by a crash before they were accepted.
    pub refused: u64,
    pub answered: u64,
    /// Accepted by a process that crashed before replying.
    pub lost: u64,
    /// Process and arrival time of each unanswered request.
    pending: BTreeMap<RecordId, (NodeId, u64)>,
    /// Latency of each answered request.
    latencies_us: Vec<u64>,
    /// Time of the latest progress.
    last_progress_us: u64,
}

impl LoadTest {
    /// `first_record` is the record that starts the workloads.
    pub fn new(workloads: Vec<Workload>, first_record: RecordId, started_at_us: u64) -> LoadTest {
        LoadTest {
            workloads,
            first_record,
            started_at_us,
            status: LoadTestStatus::Running,
            counts: RequestCounts::new(first_record, started_at_us),
        }
    }

    /// Total number of requests.
    pub fn total_requests(&self) -> u64 {
        self.workloads.iter().map(|w| w.count).sum()
    }

    /// Time of the last request.
    pub(crate) fn planned_end_us(&self) -> u64 {
        let spans = self.workloads.iter().map(|w| w.count * w.every_us);
        self.started_at_us + spans.max().unwrap_or(0)
    }

    /// False if the load test was undone or belongs to another branch.
    pub fn belongs_to_run(&self, run: &Run) -> bool {
        self.first_record < run.position()
            && starts_workload(run, self.first_record, &self.workloads[0])
    }

    /// Updates the counts up to the cursor.
    pub(crate) fn update_counts(&mut self, run: &Run) {
        let until = run.position();
        if until < self.counts.counted_until {
            self.reset_counts();
        }
        for id in self.counts.counted_until..until {
            self.count_record(run, id);
        }
        self.counts.counted_until = until.max(self.first_record);
    }

    /// Resets the counts after the run was replaced.
    pub(crate) fn reset_counts(&mut self) {
        self.counts = RequestCounts::new(self.first_record, self.started_at_us);
    }

    fn owns_request(&self, run: &Run, id: RecordId) -> bool {
        let Some(Action::Request(request)) = run.action_of(id) else {
            return false;
        };
        // A workload's fixed arguments distinguish its requests from those of other load tests.
        let matches_workload = |w: &Workload| {
            let same_operation =
                w.operation.name == request.operation.name && w.nodes.contains(&request.node);
            same_operation && request.args.has_all_of(&w.args)
        };
        self.workloads.iter().any(matches_workload)
    }

    fn count_record(&mut self, run: &Run, id: RecordId) {
        let record = *run.trace().record(id);
        let is_own_request = matches!(record.kind, RecordKind::Request | RecordKind::Refused)
            && self.owns_request(run, id);
        let counts = &mut self.counts;
        match record.kind {
            RecordKind::Request if is_own_request => {
                counts.accepted += 1;
                counts.pending.insert(id, (record.node, record.at_us));
            }
            RecordKind::Refused if is_own_request => counts.refused += 1,
            RecordKind::Reply => {
                let Some((_, at_us)) = counts.pending.remove(&record.cause) else {
                    return;
                };
                counts.answered += 1;
                counts.latencies_us.push(record.at_us - at_us);
            }
            RecordKind::Crash => {
                let before = counts.pending.len();
                counts.pending.retain(|_, (node, _)| *node != record.node);
                counts.lost += (before - counts.pending.len()) as u64;
            }
            _ => return,
        }
        counts.last_progress_us = record.at_us;
    }

    /// Requests not yet sent or not yet answered.
    pub fn remaining_requests(&self) -> u64 {
        let c = &self.counts;
        self.total_requests()
            .saturating_sub(c.answered + c.refused + c.lost)
    }

    pub(crate) fn is_stuck(&self, now_us: u64) -> bool {
        let longest_interval_us = self.workloads.iter().map(|w| w.every_us).max().unwrap_or(0);
        now_us
            > self.counts.last_progress_us.max(self.started_at_us)
                + STALL_TIMEOUT_US.max(2 * longest_interval_us)
    }

    /// Some operations never reply.
    pub fn has_replies(&self) -> bool {
        self.counts.answered > 0
    }

    /// Requests answered, refused or lost. Without replies, accepted requests count as done.
    pub fn completed_requests(&self) -> u64 {
        let c = &self.counts;
        c.refused
            + if self.has_replies() {
                c.answered + c.lost
            } else {
                c.accepted
            }
    }

    /// Simulated time from the start to the latest progress.
    pub fn duration_us(&self) -> u64 {
        self.counts
            .last_progress_us
            .saturating_sub(self.started_at_us)
    }

    /// Median and 95th percentile of the latency.
    pub fn latency_percentiles_us(&self) -> Option<(u64, u64)> {
        let mut sorted = self.counts.latencies_us.clone();
        sorted.sort();
        let percentile = |percent: usize| {
            sorted
                .get((sorted.len() * percent).div_ceil(100).max(1) - 1)
                .copied()
        };
        Some((percentile(50)?, percentile(95)?))
    }
}

impl RequestCounts {
    fn new(first_record: RecordId, started_at_us: u64) -> RequestCounts {
        RequestCounts {
            counted_until: first_record,
            last_progress_us: started_at_us,
            ..RequestCounts::default()
        }
    }
}

pub(crate) fn starts_workload(run: &Run, id: RecordId, workload: &Workload) -> bool {
    matches!(run.action_of(id), Some(Action::Workload(started)) if started == workload)
}
