//! Released texts of the gallery's programs stay available.

use super::*;
use crate::Edition;
use lightcone_test_support::sampled_cases;
use std::collections::BTreeSet;

/// FNV-1a.
fn checksum(text: &str) -> u32 {
    text.bytes().fold(0x811c_9dc5, |hash, byte| {
        (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)
    })
}

/// Not a golden file, since `UPDATE_EXPECT` would drop a released text unnoticed.
#[test]
fn no_edition_changes() {
    let listed: BTreeSet<_> = include_str!("../../tests/editions.txt")
        .lines()
        .map(String::from)
        .collect();
    let actual = Edition::all()
        .map(|edition| format!("{edition} {:08x}", checksum(edition.source())))
        .collect();
    let lost = Vec::from_iter(listed.difference(&actual));
    let added = Vec::from_iter(actual.difference(&listed));
    assert!(
        listed == actual,
        "lost {lost:?}, added {added:?}; see the end of docs/adding-a-lab.md"
    );
}

#[test]
fn an_edition_keeps_the_scenario_ids_of_the_previous_one() {
    let pairs =
        Vec::from_iter(Edition::all().filter_map(|edition| Some([edition.previous()?, edition])));
    for pair in sampled_cases(&pairs) {
        let [old, new] =
            pair.map(|edition| load(edition.source()).expect("every edition loads").spec());
        assert!(
            old.scenarios
                .iter()
                .all(|scenario| new.scenario(scenario.id).is_some()),
            "{}",
            pair[1]
        );
    }
}

#[test]
fn editions_differ() {
    let mut texts = BTreeSet::new();
    for edition in Edition::all() {
        assert!(
            texts.insert(edition.source()),
            "{edition} was archived, but its program was not edited"
        );
    }
}
