//! Checks the labs' example experiments against the formulas in their comments.

use lightcone_core::labs;
use lightcone_labs::BUILT_IN;
use lightcone_script::experiment::Experiment;

/// The first measure in some runs of a lab's example. Each group has a run before any repeats.
fn values<const N: usize>(lab: &str, example: usize, runs: [usize; N]) -> [f64; N] {
    let text = labs::find(lab).unwrap().script_profile().experiments[example];
    let experiment = Experiment::parse(BUILT_IN, text, None).expect(text);
    runs.map(|run| {
        let outcome = experiment.run(run);
        // Only under loss may a client give up.
        let expected = outcome.failed > 0 && text.contains("network.loss");
        assert_eq!(
            outcome.problems.len(),
            usize::from(expected),
            "{:?}",
            outcome.problems
        );
        outcome.values[0].expect(text) as f64 / 1000.0
    })
}

#[track_caller]
fn assert_near<const N: usize>(actual: [f64; N], expected: [f64; N], tolerance: f64) {
    let is_near = (0..N).all(|i| (actual[i] - expected[i]).abs() <= tolerance);
    assert!(is_near, "{actual:?} instead of {expected:?}");
}

#[test]
fn message_counts_follow_their_formulas() {
    let sizes = [2.0, 4.0, 12.0];
    assert_eq!(
        values("total-order", 0, [0, 4, 10]),
        sizes.map(|n| n * (n - 1.0))
    );
    assert_eq!(
        values("total-order", 0, [1, 5, 11]),
        sizes.map(|n| 2.0 * (n - 1.0))
    );
    assert_eq!(
        values("causal-multicast", 1, [0, 2, 5]),
        sizes.map(|n| n - 1.0)
    );
    assert_eq!(values("mesi", 1, [0, 1, 2]), [5.0, 4.0, 4.0]);
    let [predecessor, all] = values("zk-lock", 0, [8, 9]);
    assert!((30.0..=39.0).contains(&predecessor) && all > 4.0 * predecessor);
}

#[test]
fn times_follow_their_formulas() {
    assert_eq!(
        values("causal-kv", 0, [0, 1, 6, 7]),
        [10.0, 10.0, 80.0, 80.0]
    );
    assert_near(values("total-order", 1, [8]), [36.0], 4.0);
    assert_near(
        values("zk-lock", 1, [1, 4]),
        [2500.0 - 800.0, 2500.0 - 2000.0],
        100.0,
    );
    // Without a split vote, an outage lasts one election timeout, less part of a heartbeat.
    assert_near(values("raft-lock", 0, [0]), [160.0], 30.0);
    assert_near(values("raft-lock", 1, [0]), [118.0], 40.0);
    for (lab, example, runs) in [("causal-multicast", 0, [0, 8]), ("causal-kv", 1, [9, 11])] {
        let [in_order, out_of_order] = values(lab, example, runs);
        assert!(in_order == 0.0 && out_of_order > 10.0, "{lab}");
    }
}

#[test]
fn overload_builds_a_queue() {
    let [idle, overloaded] = values("raft-lock", 2, [1, 5]);
    assert_near([idle], [100.0], 6.0);
    // The average request has 30 before it. Each adds at least a turn, less the time between two.
    assert!(overloaded >= 100.0 + 30.0 * (60.0 - 1000.0 / 24.0));
    let lag = [20.0, 40.0].map(|rate| 60.0 * (1.0 - 11.8 / rate));
    assert_near(values("queue", 1, [6, 10]), lag, 2.0);
}

#[test]
fn shares_follow_their_formulas() {
    assert_near(values("mesi", 0, [2, 3]), [25.0, 50.0], 3.0);
    // Each of three caches misses each of its 16 keys once, in 600 accesses.
    assert_eq!(values("mesi", 0, [5]), [92.0]);
    assert_near(
        values("queue", 0, [8, 9]),
        [100.0; 2],
        100.0 / 256_f64.sqrt(),
    );
    assert_near(values("vector-clocks", 1, [5]), [66.7], 2.0);
    let [fast, slow] = values("vector-clocks", 0, [1, 13]);
    assert!(fast < slow && slow < 75.0);
}

#[test]
fn a_caption_has_no_code() {
    let text = "lab raft-lock\nvary rate 4 8\nmeasure latency\n\
                workload work resource_ids=[\"a\"] count=60 rate=$rate";
    let experiment = Experiment::parse(BUILT_IN, text, None).unwrap();
    let conditions = experiment.empty_results().conditions;
    let expected = "In each run: a series of “work” requests (locks: a, count: 60, rate: varied).";
    assert!(conditions.contains(expected), "{conditions}");
}
