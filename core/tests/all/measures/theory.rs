//! Compares measures with published results. Those of programs are tested with the command line.

use super::{run_experiment, value};
use lightcone_core::engine::{self, Run};
use lightcone_core::script::compile;
use lightcone_core::trace::RecordKind;
use lightcone_engine::measure::Measurements;
use lightcone_labs::BUILT_IN;

fn run(script: &str) -> Run {
    engine::run(compile(script, None).expect(script).scenario)
}

#[track_caller]
fn assert_within(actual: f64, expected: f64, share: f64) {
    assert!(
        (actual / expected - 1.0).abs() <= share,
        "{actual} instead of {expected}"
    );
}

/// The mean of a level, looked at every 7 ms of the measured interval.
fn time_average(run: &mut Run, level: impl Fn(&Run) -> u64) -> f64 {
    let times = Measurements::of(run).interval_us.unwrap().step_by(7_000);
    let levels = Vec::from_iter(times.map(|us| {
        run.seek_time(us, u32::MAX);
        level(run) as f64
    }));
    levels.iter().sum::<f64>() / levels.len() as f64
}

fn count(run: &Run, kind: RecordKind) -> u64 {
    (0..run.position())
        .filter(|&id| run.trace().record(id).kind == kind)
        .count() as u64
}

/// L = λW needs a stable system, but no particular arrivals. Both loads start and end empty.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn littles_law_holds_for_the_lock_and_the_queue() {
    let mut lock =
        run("lab raft-lock\nworkload work resource_ids=[\"a\"] count=100 rate=12 arrivals=poisson");
    let measured = Measurements::of(&lock);
    let waiting = time_average(&mut lock, |run| {
        count(run, RecordKind::Request) - count(run, RecordKind::Reply)
    });
    assert_within(
        waiting,
        value(&measured, "throughput") * value(&measured, "latency") / 1000.0,
        0.02,
    );

    let mut queue = run(
        "lab queue\nset brokers=1 producers=3\nworkload produce queue=q count=100 rate=8 arrivals=poisson\nwait 0\nworkload drain queue=q count=10 every=2000",
    );
    let measured = Measurements::of(&queue);
    let depth = time_average(&mut queue, |run| {
        run.metrics()
            .into_iter()
            .find(|(key, _)| *key == "depth")
            .unwrap()
            .1
    });
    // The time to delivery also has the way to the broker and back.
    assert_within(
        depth,
        value(&measured, "processed_a_second") * value(&measured, "delivery_us_mean") / 1000.0,
        0.05,
    );
}

#[test]
fn poisson_arrivals_have_exponential_gaps_and_survive_a_file() {
    let run = run("lab causal-kv\nworkload get count=1000 every=50 arrivals=poisson");
    let requests = Measurements::of(&run).requests;
    assert_eq!(requests.len(), 1000);
    let gaps = Vec::from_iter(
        requests
            .windows(2)
            .map(|pair| pair[1].issued_us - pair[0].issued_us),
    );
    assert_within(gaps.iter().sum::<u64>() as f64 / 999.0, 50_000.0, 0.1);
    assert_within(
        gaps.iter().filter(|us| **us > 50_000).count() as f64,
        999.0 / std::f64::consts::E,
        0.15,
    );
    let reopened = lightcone_core::labs::parse(&run.scenario().to_json()).unwrap();
    assert_eq!(reopened.acts, run.scenario().acts);
    let printed = lightcone_script::print(BUILT_IN, &reopened);
    assert_eq!(
        compile(&printed, None).unwrap().scenario.acts,
        reopened.acts
    );
}

/// With v random points each, a broker's share deviates by about 1/√v: 10 % for 100 points and 3.2 %
/// for 1,000 (Gryski, "Consistent Hashing: Algorithmic Tradeoffs").
#[test]
fn balance_improves_with_the_root_of_the_virtual_nodes() {
    let (_, results) = run_experiment(
        "lab queue\nset brokers=6\nvary virtual_nodes 10 100 1000\nmeasure balance_percent",
    );
    for (outcome, points) in results.outcomes.iter().zip([10.0_f64, 100.0, 1000.0]) {
        let excess = outcome.values[0].unwrap() as f64 / 100_000.0 - 1.0;
        // This is the largest of six shares, on a single ring.
        assert!(
            (0.3..3.0).contains(&(excess * points.sqrt())),
            "{points}: {excess}"
        );
    }
}

/// Raft §9.3 crashes the leader at a random point of the heartbeat interval, so that the shortest
/// outage is about half of the shortest timeout.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn more_randomness_shortens_outages_in_every_batch_of_seeds() {
    for seed in (1..1000).step_by(50) {
        let (_, results) = run_experiment(&format!(
            "lab raft-lock\nseed {seed}\nset heartbeat_ms=75 network.delay=6..9\nvary election_ms 150..155 150..200\nrepeat 50\nmeasure time-without-leader\nwait 0..75\ncrash leader"
        ));
        let ms = |group, percent| {
            results
                .distribution(0, group)
                .percentile(percent)
                .unwrap()
                .0
                / 1000
        };
        assert!((75..125).contains(&ms(1, 0)), "seed {seed}: {}", ms(1, 0));
        assert!(
            ms(1, 50) < 200 && ms(0, 50) > 600,
            "seed {seed}: {} and {}",
            ms(1, 50),
            ms(0, 50)
        );
    }
}
