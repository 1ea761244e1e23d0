//! The lab's time series, derived from the records.

use super::super::Note;
use super::super::note::{ChangeCause, LineChange, ServedAccess, SharingKind};
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_spec::{Aggregation, Sample, Series};

const fn chart_line(
    title: &'static str,
    line: &'static str,
    unit: &'static str,
    aggregation: Aggregation,
) -> Series {
    Series {
        title,
        line,
        unit,
        fold: aggregation,
    }
}

const HITS_TITLE: &str = "Hits so far";
/// "No sharing" covers lines never cached, evicted or lost in a crash. See [`SharingKind`] for the
/// other causes.
const MISSES_TITLE: &str = "Misses so far by their cause";
const BUS_TITLE: &str = "Bus transactions so far";
const GIVEN_UP_TITLE: &str = "Given up or written back so far";
const LINES_TITLE: &str = "Lines held";
const TRANSITIONS_TITLE: &str = "Changes of state so far";
/// States that only the variants of MESI have.
const VARIANT_TRANSITIONS_TITLE: &str = "Changes of O, F and V so far";

pub(crate) static SERIES: [Series; 36] = [
    chart_line(HITS_TITLE, "of reads", "%", Aggregation::Percent),
    chart_line(HITS_TITLE, "of writes", "%", Aggregation::Percent),
    chart_line(MISSES_TITLE, "no sharing", "", Aggregation::Total),
    chart_line(MISSES_TITLE, "true sharing", "", Aggregation::Total),
    chart_line(MISSES_TITLE, "false sharing", "", Aggregation::Total),
    chart_line(BUS_TITLE, "BusRd", "", Aggregation::Total),
    chart_line(BUS_TITLE, "BusRdX", "", Aggregation::Total),
    chart_line(BUS_TITLE, "BusUpgr", "", Aggregation::Total),
    chart_line(BUS_TITLE, "WriteBack", "", Aggregation::Total),
    chart_line("Bus in use", "", "%", Aggregation::Cover),
    chart_line(GIVEN_UP_TITLE, "invalidations", "", Aggregation::Total),
    chart_line(GIVEN_UP_TITLE, "interventions", "", Aggregation::Total),
    chart_line(GIVEN_UP_TITLE, "write-backs", "", Aggregation::Total),
    chart_line(LINES_TITLE, "in caches", "", Aggregation::Level),
    chart_line(LINES_TITLE, "in memory", "", Aggregation::Level),
    chart_line(TRANSITIONS_TITLE, "I→E", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "I→S", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "I→M", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "E→M", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "S→M", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "M→S", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "E→S", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "M→I", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "E→I", "", Aggregation::Bar),
    chart_line(TRANSITIONS_TITLE, "S→I", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "M→O", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "O→M", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "O→I", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "I→F", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "F→M", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "F→S", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "F→I", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "I→V", "", Aggregation::Bar),
    chart_line(VARIANT_TRANSITIONS_TITLE, "V→I", "", Aggregation::Bar),
    chart_line(
        "Words written through so far",
        "BusWr",
        "",
        Aggregation::Total,
    ),
    chart_line("Updates so far", "BusUpd", "", Aggregation::Total),
];

// Index in `SERIES` at which each group starts.
const FIRST_HIT: usize = 0;
const FIRST_MISS: usize = 2;
const FIRST_TRANSACTION: usize = 5;
pub(crate) const BUS_BUSY: usize = 9;
const INVALIDATION: usize = 10;
const INTERVENTION: usize = 11;
const WRITE_BACK: usize = 12;
const IN_CACHES: usize = 13;
const IN_MEMORY: usize = 14;
const FIRST_TRANSITION: usize = 15;
const WRITE_THROUGH: usize = 34;
const UPDATE: usize = 35;

const fn count_one(series: usize) -> Sample {
    Sample {
        series,
        value: 1,
        of: 0,
    }
}

pub(crate) fn samples(note: &Note) -> Vec<Sample> {
    match note {
        Note::Served(served) => access_samples(served),
        Note::Changed(change) => change_samples(change),
        Note::Bus(bus) => {
            let busy = bus.ended.as_ref().map(|c| Sample {
                series: BUS_BUSY,
                value: c.to_us,
                of: c.from_us,
            });
            busy.into_iter().collect()
        }
        Note::Committed(commit) => {
            let memory = Sample {
                series: IN_MEMORY,
                value: commit.memory_lines_after,
                of: commit.memory_lines_before,
            };
            let transaction = match commit.transaction {
                Transaction::BusRd
                | Transaction::BusRdX
                | Transaction::BusUpgr
                | Transaction::WriteBack => {
                    Some(count_one(FIRST_TRANSACTION + commit.transaction as usize))
                }
                Transaction::BusWr => Some(count_one(WRITE_THROUGH)),
                Transaction::BusUpd => Some(count_one(UPDATE)),
                Transaction::Rescue => None,
            };
            transaction.into_iter().chain([memory]).collect()
        }
        Note::Doubt { .. } | Note::Told(..) | Note::Waits { .. } => Vec::new(),
    }
}

fn access_samples(served: &ServedAccess) -> Vec<Sample> {
    let hit = Sample {
        series: FIRST_HIT + usize::from(served.is_write),
        value: u64::from(served.hit),
        of: 1,
    };
    let cause = match served
        .coherence_miss
        .as_ref()
        .and_then(|coherence_miss| coherence_miss.sharing)
    {
        None => 0,
        Some(SharingKind::True) => 1,
        Some(SharingKind::False) => 2,
    };
    let miss = (!served.hit).then(|| count_one(FIRST_MISS + cause));
    [Some(hit), miss].into_iter().flatten().collect()
}

fn change_samples(change: &LineChange) -> Vec<Sample> {
    let LineChange {
        from,
        to,
        cause,
        flushed,
        transaction,
        ..
    } = change;
    let mut samples = Vec::new();
    if from.is_valid() != to.is_valid() {
        samples.push(Sample {
            series: IN_CACHES,
            value: u64::from(to.is_valid()),
            of: u64::from(from.is_valid()),
        });
    }
    // Crashes and initial contents do not count as transitions.
    let ChangeCause::Event(event) = cause else {
        return samples;
    };
    let matches_transition = |series: &Series| {
        series.line.starts_with(from.letter()) && series.line.ends_with(to.letter())
    };
    samples.extend(
        SERIES[FIRST_TRANSITION..]
            .iter()
            .position(matches_transition)
            .map(|offset| count_one(FIRST_TRANSITION + offset)),
    );
    if matches!(
        event,
        CacheEvent::BusRd | CacheEvent::BusRdX | CacheEvent::BusUpgr | CacheEvent::BusWr
    ) {
        if *to == LineState::I {
            samples.push(count_one(INVALIDATION));
        } else if from.is_exclusive() && to.is_valid() {
            samples.push(count_one(INTERVENTION));
        }
    }
    if *flushed || *transaction == Some(Transaction::WriteBack) {
        samples.push(count_one(WRITE_BACK));
    }
    samples
}
