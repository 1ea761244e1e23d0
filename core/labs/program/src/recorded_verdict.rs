//! Replays a failed test without the tests.
//!
//! A student's link has a tests file without rules, and the violation that the real one found. The
//! violation is repeated only if the run is the same up to that point, since nothing else was
//! checked.

use lightcone_base::random::mix_in;
use lightcone_trace::{Record, RecordId, RecordKind};
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct RecordedVerdict {
    pub(crate) rule: String,
    pub(crate) help: String,
    pub(crate) is_liveness: bool,
    pub(crate) explain: String,
    pub(crate) events: Vec<RecordId>,
    pub(crate) fingerprint: u64,
    /// False in feedback from versions in which a print or a change of state kept a run from
    /// settling.
    #[serde(default)]
    pub(crate) settles_despite_annotations: bool,
}

/// The fingerprint of a run without records.
pub(crate) fn initial_fingerprint(source: &str, settings: &str, switches: &[String]) -> u64 {
    let bytes = [source, settings]
        .into_iter()
        .chain(switches.iter().map(String::as_str))
        .flat_map(str::bytes);
    bytes.fold(0, |hash, byte| mix_in(hash, byte.into()))
}

/// Only inputs count, because they determine everything else.
pub(crate) fn extend_fingerprint(fingerprint: u64, record: &Record) -> u64 {
    use RecordKind::{Boot, Crash, Receive, Request, Restart, Timeout};
    if !matches!(
        record.kind,
        Boot | Crash | Receive | Request | Restart | Timeout
    ) {
        return fingerprint;
    }
    [
        record.kind as u64,
        record.node.into(),
        record.at_us,
        record.message.into(),
    ]
    .into_iter()
    .fold(fingerprint, mix_in)
}
