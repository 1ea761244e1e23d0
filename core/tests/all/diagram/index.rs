//! The index of a run: its arrows by time, and its phases.

use crate::common::run_builtin_with_index;
use lightcone_diagram::PhaseTracker;
use lightcone_spec::Phases;
use lightcone_trace::frame::Band;
use lightcone_trace::{BandChange, NodeId, RecordId, RecordKind};

#[test]
fn finds_exactly_the_arrows_in_a_time_range() {
    let (run, index) = run_builtin_with_index("vector-clocks", "alphabet");
    for (from, to) in [
        (0, 400_000),
        (50_000, 60_000),
        (100_000, 100_000),
        (399_000, 400_000),
    ] {
        let found: Vec<RecordId> = index.arrows_between(from, to).map(|a| a.end).collect();
        let all = run.trace().ids().filter(|&id| {
            let r = run.trace().record(id);
            matches!(r.kind, RecordKind::Receive | RecordKind::Drop)
                && r.at_us >= from
                && run.trace().message(r.message).sent_us <= to
        });
        assert_eq!(found, all.collect::<Vec<_>>(), "{from}..{to}");
    }
}

const SPEC: Phases = Phases {
    word: "term",
    leads: "leader",
    stands: &["candidate"],
    follows: &["follower"],
};

type Change = (u64, NodeId, Option<(&'static str, u32)>);

fn phases(changes: &[Change]) -> Vec<(u64, u32, Option<NodeId>)> {
    let mut tracker = PhaseTracker::default();
    for &(at_us, node, band) in changes {
        let band = band.map(|(word, number)| Band {
            word,
            number: Some(number),
            ..Band::default()
        });
        tracker.add_band_change(
            &SPEC,
            3,
            &BandChange {
                record: 0,
                node,
                band,
            },
            at_us,
        );
    }
    tracker
        .phases
        .iter()
        .map(|p| (p.from_us, p.number, p.leader))
        .collect()
}

#[test]
fn a_new_number_or_leader_starts_a_phase() {
    let changes = [
        (0, 0, Some(("follower", 0))),
        (10, 0, Some(("candidate", 1))),
        (20, 0, Some(("leader", 1))),
        (30, 0, None),
        (40, 1, Some(("leader", 2))),
    ];
    assert_eq!(
        phases(&changes),
        [
            (0, 0, None),
            (10, 1, None),
            (20, 1, Some(0)),
            (30, 1, None),
            (40, 2, Some(1))
        ]
    );
}

#[test]
fn stale_leaders_and_unrelated_bands_are_ignored() {
    let changes = [
        (0, 0, Some(("leader", 1))),
        (10, 1, Some(("leader", 3))),
        (20, 2, Some(("holds", 9))),
        (30, 1, Some(("follower", 3))),
    ];
    assert_eq!(
        phases(&changes),
        [(0, 1, Some(0)), (10, 3, Some(1)), (30, 3, None)]
    );
}

#[test]
fn zero_length_phases_are_dropped() {
    let changes = [
        (0, 0, Some(("leader", 1))),
        (10, 0, None),
        (10, 0, Some(("leader", 1))),
    ];
    assert_eq!(phases(&changes), [(0, 1, Some(0))]);
}
