//! Positions, ranges and gaps on the axes of runs and logs.

use crate::common::run_with_index;
use lightcone_diagram::{Axis, StepAxis, axis_range};
use lightcone_labs::LABS;
use lightcone_trace::RecordId;

const MOSTLY_IDLE: &str = r#"{"format":"lightcone/1","lab":"vector-clocks","network":{"delay_ms":10},"until_ms":60000,"acts":[
    {"at_ms":10,"act":{"request":{"node":"P1","op":"send","args":{"to":"P2"}}}},
    {"at_ms":50000,"act":{"request":{"node":"P2","op":"send","args":{"to":"P1"}}}}]}"#;

#[test]
fn idle_time_becomes_a_gap_with_its_length() {
    let (run, index) = run_with_index(MOSTLY_IDLE);
    let folds = index.folds(0.0, f64::MAX);
    assert_eq!(
        folds
            .iter()
            .map(|f| (f.from_us, f.to_us))
            .collect::<Vec<_>>(),
        [(20_000, 50_000_000)]
    );
    let all = index.end(Axis::Story, 60_000_000.0);
    assert!(
        all < 100_000.0,
        "a minute with four events takes {all} units"
    );
    assert!(run.trace().len() > 4);
}

#[test]
fn positions_and_times_round_trip() {
    let (run, index) = run_with_index(MOSTLY_IDLE);
    for us in [
        0.0,
        5_000.0,
        10_000.0,
        15_000.0,
        20_000.0,
        25_000.0,
        1_000_000.0,
        50_000_000.0,
        50_004_000.0,
    ] {
        let position = index.units_at(Axis::Story, run.trace(), us);
        let round_trip_us = index.us_at(Axis::Story, run.trace(), position);
        assert!(
            (round_trip_us - us).abs() <= us * 1e-6 + 1.0,
            "{us} stands at {position}, which is {round_trip_us}"
        );
    }
}

#[test]
fn axis_range_contains_its_events_on_every_axis() {
    for lab in LABS {
        let (run, index) = run_with_index(&lab.spec().scenarios[0].json());
        let trace = run.trace();
        let inner = trace.len() / 3..=2 * trace.len() / 3;
        let from_us = trace.record(*inner.start()).at_us;
        let to_us = trace.record(*inner.end()).at_us;
        for axis in [Axis::Time, Axis::Logical, Axis::Story] {
            let (from, to) = axis_range(&run, &index, axis, from_us, to_us);
            assert!(from < to, "{} {axis:?}: {from} {to}", lab.spec().id);
            let ids: Vec<RecordId> = (trace.first_at(from_us)..trace.count_until(to_us)).collect();
            let inside = |id: &&RecordId| {
                let at = index.units(axis, trace, **id);
                (from..=to).contains(&at)
            };
            assert_eq!(
                ids.iter().filter(inside).count(),
                ids.len(),
                "{} {axis:?}",
                lab.spec().id
            );
        }
    }
}

#[test]
fn idle_steps_become_gaps_and_keep_their_order() {
    let busy: Vec<bool> = "-x.....xx..x......".chars().map(|c| c == 'x').collect();
    let axis = StepAxis::compressed(&busy, &[]);
    assert_eq!(
        axis.gaps.iter().map(|f| (f.from, f.to)).collect::<Vec<_>>(),
        [(2, 6), (12, 17)]
    );
    assert_eq!(
        [1, 2, 6, 7, 11, 12].map(|step| axis.position(step)),
        [1.0, 2.25, 2.25, 3.5, 7.5, 8.75]
    );
    assert_eq!(
        (
            axis.length,
            axis.collapsed_gap_at(4).map(|f| f.from),
            axis.collapsed_gap_at(9)
        ),
        (9.0, Some(2), None)
    );
    assert_eq!(
        (
            axis.first_step_after(0.5),
            axis.first_step_after(1.0),
            axis.first_step_after(2.5),
            axis.first_step_after(99.0)
        ),
        (1, 2, 7, 18)
    );
    let opened = StepAxis::compressed(&busy, &[2]);
    assert_eq!(
        (
            opened.position(6),
            opened.collapsed_gap_at(4),
            opened.gaps.len()
        ),
        (6.0, None, 2)
    );
    let even = StepAxis::even(17);
    assert_eq!(
        (even.position(9), even.first_step_after(9.5), even.length),
        (9.0, 10, 17.0)
    );
}
