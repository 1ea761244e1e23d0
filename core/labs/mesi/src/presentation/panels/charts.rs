//! The lab's time series, derived from the records.

use crate::protocol::Note;
use crate::protocol::note::{ChangeCause, LineChange, ServedAccess, SharingKind};
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_lab_common::display::{running_total, series};
use lightcone_spec::{Aggregation, Sample, Series};

const fn bar(title: &'static str, line: &'static str) -> Series {
    Series {
        line,
        ..series(title, "", Aggregation::Bar)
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
    Series {
        line: "of reads",
        ..series(HITS_TITLE, "%", Aggregation::Percent)
    },
    Series {
        line: "of writes",
        ..series(HITS_TITLE, "%", Aggregation::Percent)
    },
    running_total(MISSES_TITLE, "no sharing"),
    running_total(MISSES_TITLE, "true sharing"),
    running_total(MISSES_TITLE, "false sharing"),
    running_total(BUS_TITLE, "BusRd"),
    running_total(BUS_TITLE, "BusRdX"),
    running_total(BUS_TITLE, "BusUpgr"),
    running_total(BUS_TITLE, "WriteBack"),
    series("Bus in use", "%", Aggregation::Cover),
    running_total(GIVEN_UP_TITLE, "invalidations"),
    running_total(GIVEN_UP_TITLE, "interventions"),
    running_total(GIVEN_UP_TITLE, "write-backs"),
    Series {
        line: "in caches",
        ..series(LINES_TITLE, "", Aggregation::Level)
    },
    Series {
        line: "in memory",
        ..series(LINES_TITLE, "", Aggregation::Level)
    },
    bar(TRANSITIONS_TITLE, "I→E"),
    bar(TRANSITIONS_TITLE, "I→S"),
    bar(TRANSITIONS_TITLE, "I→M"),
    bar(TRANSITIONS_TITLE, "E→M"),
    bar(TRANSITIONS_TITLE, "S→M"),
    bar(TRANSITIONS_TITLE, "M→S"),
    bar(TRANSITIONS_TITLE, "E→S"),
    bar(TRANSITIONS_TITLE, "M→I"),
    bar(TRANSITIONS_TITLE, "E→I"),
    bar(TRANSITIONS_TITLE, "S→I"),
    bar(VARIANT_TRANSITIONS_TITLE, "M→O"),
    bar(VARIANT_TRANSITIONS_TITLE, "O→M"),
    bar(VARIANT_TRANSITIONS_TITLE, "O→I"),
    bar(VARIANT_TRANSITIONS_TITLE, "I→F"),
    bar(VARIANT_TRANSITIONS_TITLE, "F→M"),
    bar(VARIANT_TRANSITIONS_TITLE, "F→S"),
    bar(VARIANT_TRANSITIONS_TITLE, "F→I"),
    bar(VARIANT_TRANSITIONS_TITLE, "I→V"),
    bar(VARIANT_TRANSITIONS_TITLE, "V→I"),
    running_total("Words written through so far", "BusWr"),
    running_total("Updates so far", "BusUpd"),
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
