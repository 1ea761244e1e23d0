//! Tells whether a run is still the one that something was made of.

use lightcone_scenario::Scenario;
use xxhash_rust::xxh64::xxh64;

/// A hash of a scenario without its end, since playing on does not make it another run. Reports store it.
pub(crate) fn fingerprint(scenario: &Scenario) -> u64 {
    let mut endless = scenario.clone();
    endless.until_us = 0;
    xxh64(endless.to_json_line().as_bytes(), 0)
}
