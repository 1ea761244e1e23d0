//! In every scenario's default view, messages are labelled and a process's marks are well
//! separated.

use crate::common::{for_each_scenario, framed_view, run_with_index};
use lightcone_core::labs::LABS;
use lightcone_diagram::lay_out;
use std::collections::{BTreeMap, BTreeSet};

/// The width of the diagram in a 1440×900 window.
const WIDTH: f32 = 1_080.0;

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn most_rounds_of_messages_are_labelled() {
    let mut poor = Vec::new();
    for_each_scenario(|name, run, index| {
        let (labelled, all) = lay_out(run, index, &framed_view(run, index, WIDTH), &run.frame())
            .counts
            .named;
        if labelled * 100 < all * 70 {
            poor.push(format!("{name}: {labelled} of {all}"));
        }
    });
    assert!(
        poor.is_empty(),
        "too few messages bear their names:\n{}",
        poor.join("\n")
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_marks_of_a_lane_are_12_px_apart() {
    for_each_scenario(|name, run, index| {
        let scene = lay_out(run, index, &framed_view(run, index, WIDTH), &run.frame());
        let mut last_by_lane = BTreeMap::new();
        for event in scene.events.iter().filter(|event| !event.folded) {
            if usize::from(run.trace().record(event.id).node) >= scene.lanes.len() {
                continue;
            }
            let (x, _) = scene.position_of(event.id).expect("it is drawn");
            let distance = last_by_lane
                .insert(event.at.1.to_bits(), x)
                .map_or(f32::MAX, |last| x - last);
            assert!(
                distance >= 11.9,
                "{name}: event {} is {distance} px after the one before it",
                event.id
            );
        }
    });
}

#[test]
fn every_message_kind_is_declared_by_its_lab() {
    for lab in LABS {
        let mut seen = BTreeSet::new();
        for builtin in lab.spec().scenarios {
            let (run, _) = run_with_index(&builtin.json());
            seen.extend((0..run.trace().message_count()).map(|id| run.message_kind(id)));
        }
        let declared = lab.spec().sorts;
        let missing: Vec<_> = seen
            .iter()
            .filter(|kind| !declared.contains(kind))
            .collect();
        assert!(
            seen.len() < 2 || missing.is_empty(),
            "{}: {missing:?} are in no list",
            lab.spec().id
        );
    }
}
