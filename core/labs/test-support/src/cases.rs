//! How many cases a test runs.
//!
//! A test names the number of cases for the full suite, and `LIGHTCONE_CASES` is the percentage of
//! them to run. Cases are seeded, so a smaller share is always the same. A test that asserts
//! something about its whole sample adds a minimum, as in `scaled_cases(500).max(20)`.

use std::fmt::Debug;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Enough to catch a gross mistake. Stored runs cover the rare failures that are known.
/// `cargo xtask test` asks for more.
const DEFAULT_PERCENT: u64 = 1;
/// The cases of a fixed list differ more than random ones, so a larger share of them runs.
const LIST_SHARE_FACTOR: u64 = 4;

fn cases_percent() -> u64 {
    let Ok(text) = std::env::var("LIGHTCONE_CASES") else {
        return DEFAULT_PERCENT;
    };
    let percent = text.parse().ok().filter(|percent| *percent > 0);
    percent.unwrap_or_else(|| {
        panic!("LIGHTCONE_CASES must be a whole percentage above 0, not {text:?}")
    })
}

/// The share of `full_count` cases to run, rounded up.
pub fn scaled_cases(full_count: u64) -> u64 {
    (full_count * cases_percent()).div_ceil(100)
}

/// The share of a fixed list of cases to run, evenly spaced: a fifth in CI, and all in the
/// full suite.
pub fn sampled_cases<T>(cases: impl IntoIterator<Item = T>) -> Vec<T> {
    evenly_spaced(cases, LIST_SHARE_FACTOR * cases_percent())
}

/// This percentage of the cases, and at least one.
pub fn evenly_spaced<T>(cases: impl IntoIterator<Item = T>, percent: u64) -> Vec<T> {
    let kept = (0u64..)
        .zip(cases)
        .filter(|(index, _)| index * percent % 100 < percent);
    kept.map(|(_, case)| case).collect()
}

/// Whether more than the full suite is requested. Exhaustive tests then raise their bounds.
pub fn exceeds_full_suite() -> bool {
    cases_percent() > 100
}

/// Checks every case, even after one has failed, so that a slow test needs only one run to show all
/// its failures. Each failure prints its own message.
#[track_caller]
pub fn check_each<T: Debug>(cases: impl IntoIterator<Item = T>, check: impl Fn(&T)) {
    let fails = |case: &T| catch_unwind(AssertUnwindSafe(|| check(case))).is_err();
    let failed = Vec::from_iter(cases.into_iter().filter(fails));
    assert!(failed.is_empty(), "these cases have failed: {failed:?}");
}
