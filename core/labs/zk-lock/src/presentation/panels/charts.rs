//! Time series.

use crate::protocol::Note;
use crate::protocol::note::SessionEvent;
use lightcone_lab_common::display::series;
use lightcone_spec::{Aggregation, Sample, Series};

pub(crate) static SERIES: [Series; 5] = [
    series("Waiting for a lock", "µs", Aggregation::Spread),
    series("Holding a lock", "µs", Aggregation::Spread),
    series(
        "From making way to the next grant",
        "µs",
        Aggregation::Spread,
    ),
    series("Watch notifications", "", Aggregation::Sum),
    series("Session expiries", "", Aggregation::Once),
];

// Indices into `SERIES`.
const WAITING: usize = 0;
const HOLDING: usize = 1;
const HANDOVER: usize = 2;
const NOTIFICATIONS: usize = 3;
const EXPIRIES: usize = 4;

/// The samples that a note contributes.
pub(crate) fn samples(note: &Note) -> Vec<Sample> {
    let sample = |series, value| Sample {
        series,
        value,
        of: 0,
    };
    match note {
        Note::Lock(state) => {
            let held_us = if state.was_granted {
                state.held_us
            } else {
                None
            };
            let durations = [
                (WAITING, state.waited_us),
                (HOLDING, held_us),
                (HANDOVER, state.handover_us),
            ];
            durations
                .into_iter()
                .filter_map(|(series, us)| Some(sample(series, us?)))
                .collect()
        }
        Note::Notified { count, .. } => vec![sample(NOTIFICATIONS, u64::from(*count))],
        // Every server applies an expiry, also after restarts, so samples are deduplicated by
        // session. Counting only at the leader would miss an expiry if it crashed before applying
        // it.
        Note::Session {
            session,
            event: SessionEvent::Expired,
            ..
        } => {
            vec![Sample {
                series: EXPIRIES,
                value: 1,
                of: u64::from(*session),
            }]
        }
        _ => Vec::new(),
    }
}
