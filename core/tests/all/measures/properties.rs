//! What holds for every load, in every lab and with faults.

use super::{run_experiment, value};
use lightcone_base::random::Rng;
use lightcone_core::engine;
use lightcone_core::script::compile;
use lightcone_core::trace::{ActionTime, PlannedAction};
use lightcone_engine::ScenarioBuilder;
use lightcone_engine::measure::Measurements;
use lightcone_labs::BUILT_IN;
use lightcone_script::experiment::{Experiment, Runner};

/// A lab, an operation and two processes. Vector clocks have no answers.
const LOADS: [(&str, &str, [&str; 2]); 7] = [
    ("total-order", "multicast", ["P1", "P3"]),
    ("causal-multicast", "multicast", ["P1", "P3"]),
    ("causal-kv", "put", ["node1", "client1"]),
    ("zk-lock", "increment times=1", ["leader", "c1"]),
    ("raft-lock", "work", ["leader", "client_A"]),
    ("queue", "produce", ["b1", "p1"]),
    ("mesi", "access", ["C1", "C2"]),
];

fn pick<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.range(0, choices.len() as u64 - 1) as usize]
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn outcomes_add_up_and_rates_depend_only_on_the_load() {
    let mut finished = 0;
    for (seed, (lab, operation, victims)) in (1..=140).zip(LOADS.iter().cycle()) {
        let mut rng = Rng::new(seed);
        let count = rng.range(5, 20);
        let rate = [5, 20, 100][rng.range(0, 2) as usize];
        let fault = pick(
            &mut rng,
            &[
                "",
                "crash X",
                "pause X",
                "pause X\nwait 200\ncrash X",
                "network loss=0.3\nwait 300\nnetwork loss=0",
            ],
        );
        let fault = fault.replace('X', pick(&mut rng, victims));
        let (experiment, results) = run_experiment(&format!(
            "lab {lab}\nseed {seed}\nmeasure latency throughput\nworkload {operation} count={count} rate={rate}\nwait 30\n{fault}\nwait"
        ));
        let script = experiment.complete_script_of(0);
        let Ok(compiled) = compile(&script, None) else {
            // Once the leader is paused, there may be none to crash.
            assert!(fault.contains("pause leader"), "{script}");
            continue;
        };
        let mut run = engine::run(compiled.scenario);
        let measured = Measurements::of(&run);
        let outcomes = ["succeeded", "failed", "unanswered"].map(|key| value(&measured, key));
        assert_eq!(outcomes.iter().sum::<f64>(), count as f64, "{script}");
        assert!(
            value(&measured, "throughput") <= f64::from(rate),
            "{script}"
        );

        let row = experiment.run_table(&results).rows.remove(0);
        assert_eq!(
            row[2].parse(),
            Ok(value(&measured, "throughput")),
            "{script}"
        );
        for (measure, cell) in row[1..3].iter().enumerate() {
            let point = results.distribution(measure, 0).percentile(50);
            assert_eq!(
                cell.parse().ok(),
                point.map(|(value, _)| value as f64 / 1000.0),
                "{script}"
            );
        }

        if measured.unanswered == 0 {
            finished += 1;
            run.seek_time(run.now_us() + 5_000_000, u32::MAX);
            for (before, after) in measured.values.iter().zip(Measurements::of(&run).values) {
                assert!(
                    *before == after || after.0.covers_whole_run(run.scenario()),
                    "{before:?}, then {:?}: {script}",
                    after.1
                );
            }
        }
    }
    assert!(finished > 60, "{finished}");
}

/// The number of records, the last of them, and the number of band changes.
fn last_events(run: &engine::Run) -> (u32, String, usize) {
    let trace = run.trace();
    let last = trace.record(trace.len() - 1);
    (trace.len(), format!("{last:?}"), trace.bands.len())
}

#[test]
fn a_runner_gives_each_run_its_own_seed_and_values() {
    // More groups than a runner keeps scripts for.
    let text = "lab vector-clocks\nset network.delay=1..50\nvary n 1..70\nrepeat 2\n\
                measure send receive\nwait 0..9\nP1 send P2\nwait $n\n";
    let experiment = Experiment::parse(BUILT_IN, text, None).unwrap();
    let mut runner = Runner::new(experiment.clone());
    let mut outcomes = Vec::new();
    for number in 0..experiment.run_count() {
        let outcome = runner.run(number);
        assert_eq!(outcome, experiment.run(number), "run {number}");
        outcomes.push(outcome);
    }
    assert_ne!(outcomes[..64], outcomes[70..134], "the seed matters");
}

/// A line starts when the one before has played out, so equal times give equal hashes.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn stopping_at_routine_gives_the_times_of_the_long_lookahead() {
    let settings = [
        "servers=3",
        "network.delay=1..20",
        "network.delay=45",
        "election_ms=150..155 heartbeat_ms=75",
        "lease_ms=300",
        "lease_ms=800",
        "prevote=true",
        "noop=false",
        "check_quorum=false",
        "check_quorum=true",
        "snapshot_every=3",
        "deadlock=timeout",
        "heartbeat_ms=140",
        "election_ms=900..1400",
    ];
    let commands = [
        "client_A acquire a",
        "client_A release a",
        "client_B acquire a",
        "client_B acquire b",
        "client_B release a",
        "client_A work",
        "client_B locks",
        "crash S#",
        "restart S#",
        "restart S#",
        "timeout S# election",
        "pause S#",
        "resume S#",
        "resume S#",
        "partition S1 S2 | S3",
        "heal",
        "heal",
        "crash client_A",
        "restart client_A",
    ];
    for seed in 1..=300 {
        let mut rng = Rng::new(seed);
        let mut script = format!(
            "lab raft-lock\nseed {seed}\nset {}",
            pick(&mut rng, &settings)
        );
        let mut builder = ScenarioBuilder::new(compile(&script, None).unwrap().scenario, false);
        let mut now_us = 0;
        for _ in 0..10 {
            let mut reference = engine::Run::new(builder.scenario().clone());
            reference.seek_time(now_us, u32::MAX);
            // The builder keeps a lookahead that ends before the next line.
            let built = builder.run_at(now_us).unwrap();
            assert_eq!(last_events(built), last_events(&reference), "{script}");

            let end_us = builder.played_out_us(now_us).unwrap();
            assert_eq!(end_us, reference.played_out_us(now_us), "{script}");

            // Some lines do not wait.
            now_us = rng.range(1_000, 60_000) + if rng.percent(75) { end_us } else { now_us };
            let line = pick(&mut rng, &commands).replace('#', &rng.range(1, 3).to_string());
            let act = builder.scenario().read_line(&line).expect(&line);
            builder.push(PlannedAction {
                when: ActionTime::At(now_us),
                act,
            });
            script += &format!("\nat {}: {line}", now_us as f64 / 1000.0);
        }
    }
}
