//! The helpers that other tests rely on.

use lightcone_test_support::*;

#[test]
fn a_sample_has_at_least_one_case_and_at_most_all() {
    assert_eq!(evenly_spaced(0..50, 1), [0]);
    assert_eq!(evenly_spaced(0..50, 5), [0, 20, 40]);
    assert_eq!(evenly_spaced(0..3, 100), [0, 1, 2]);
    assert_eq!(evenly_spaced(0..3, 1_000), [0, 1, 2]);
}
