//! Experiments whose numbers faults, load or a limit could falsify.

use super::{assert_measures, run_experiment};
use lightcone_labs::BUILT_IN;
use lightcone_script::experiment::Experiment;

#[test]
fn a_request_that_times_out_is_no_throughput() {
    assert_measures(
        "lab causal-kv\nset network.loss=1\nworkload put count=20 rate=2",
        &[
            ("failed", "20"),
            ("throughput", "0 requests/s"),
            ("latency", "–"),
            ("success-share", "0 %"),
        ],
    );
}

#[test]
fn an_abort_is_a_failure() {
    assert_measures(
        "lab raft-lock\nset deadlock=wait-die\nclient_A acquire a\nclient_B acquire a",
        &[("succeeded", "1"), ("failed", "1")],
    );
}

#[test]
fn the_interval_covers_the_load_after_an_outage() {
    assert_measures(
        "lab raft-lock\nworkload work resource_ids=[\"a\"] count=100 rate=5\nwait 2000\ncrash S1 & crash S2 & crash S3",
        &[("throughput", "0.45 requests/s"), ("unanswered", "91")],
    );
}

#[test]
fn the_slowest_request_shows_a_failover() {
    assert_measures(
        "lab raft-lock\nworkload work resource_ids=[\"a\"] count=100 rate=5\nwait 2000\ncrash leader",
        &[
            ("latency", "108 ms"),
            ("latency-p50", "101 ms"),
            ("latency-max", "355 ms"),
        ],
    );
}

#[test]
fn nobody_waits_for_a_crashed_member() {
    assert_measures(
        "lab causal-multicast\ncrash P3\nworkload multicast count=20 rate=10 nodes=P1,P2",
        &[("latency", "10 ms"), ("unanswered", "0")],
    );
}

#[test]
fn empty_polls_change_no_rate() {
    let load = "lab queue\nmeasure processed_a_second throughput peak-depth\nworkload produce queue=orders count=3 rate=10\nw1 drain orders\n";
    let [plain, polled] = ["", "workload drain queue=orders count=20 every=100"].map(|polls| {
        run_experiment(&format!("{load}{polls}"))
            .1
            .outcomes
            .remove(0)
            .values
    });
    assert_eq!(plain, polled);
    assert!(plain[0] > Some(3_000));
    assert_eq!(plain[2], Some(3_000));
}

#[test]
fn the_table_has_fractions_and_empty_cells() {
    let (experiment, results) = run_experiment(
        "lab queue\nset visibility_ms=5000 process_ms=1500\nvary q orders other\nmeasure processed_a_second delivery_us_mean\np1 produce orders tea\nw1 drain $q",
    );
    let rows = experiment.run_table(&results).rows;
    assert!(rows[0][2].starts_with("0.6"), "{rows:?}");
    assert_eq!(rows[1][2..], ["0", ""]);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn an_overload_runs_to_its_end_also_when_its_point_is_opened() {
    let (experiment, results) = run_experiment(
        "lab raft-lock\nmeasure latency\nworkload work resource_ids=[\"a\"] count=2000 rate=1000",
    );
    assert_eq!(results.problems(), []);
    // The average request waits for 1,000 turns of 60 ms.
    assert!((58_000_000..62_000_000).contains(&results.outcomes[0].values[0].unwrap()));
    assert_measures(&experiment.complete_script_of(0), &[("succeeded", "2,000")]);
}

#[test]
fn a_stated_end_makes_a_bound() {
    let (experiment, results) = run_experiment(
        "lab causal-kv\nvary count 2 50\nmeasure succeeded\nworkload put count=$count every=100\nuntil 1000",
    );
    let rows = results.table(0).rows;
    assert_eq!(rows[0].last().unwrap(), "2");
    assert_eq!(rows[1].last().unwrap(), "at least 9");
    assert_eq!(experiment.run_table(&results).rows[1][3], "succeeded");
}

#[test]
fn repetitions_that_are_all_alike_say_so() {
    let (_, results) = run_experiment("lab queue\nrepeat 3\nmeasure balance_percent");
    assert!(results.status().contains("the seed made no difference"));
    let (_, results) = run_experiment("lab raft-lock\nrepeat 3\nmeasure election_us_mean");
    assert!(!results.ignores_seed());
}

#[test]
fn values_are_read_as_meant_or_refused() {
    for (lines, expected) in [
        ("mesi\nvary lines 1..3 8", "1; 2; 3; 8"),
        ("mesi\nvary lines 1,2,4", "1; 2; 4"),
        ("mesi\nvary lines 3..1", "counts up"),
        ("mesi\nvary lines 1..9999999999", "at most 200"),
        ("mesi\nvary size 256 512", "256 bytes; 512 bytes"),
        (
            "mesi\nvary protocol mesi moesi\nmeasure m_to_o",
            "mesi; moesi",
        ),
        ("mesi\nmeasure: latency", "remove the colon"),
        (
            "mesi\nbreak no-invalidate\nvary no-invalidate off on",
            "is varied",
        ),
        (
            "raft-lock\nvary election_ms 150-200 150–300",
            "150–200 ms; 150–300 ms",
        ),
        (
            "queue\nvary d 5..9 5..20\nset network.delay=$d",
            "5–9 ms; 5–20 ms",
        ),
        ("queue\nvary network.loss 0 0.5 1 %", "has no unit"),
        ("queue\nvary network.loss 0 5% 10%", "0 %; 5 %; 10 %"),
        ("queue\nvary network.delay 500 1s", "500 ms; 1000 ms"),
        ("queue\nvary network.delay 2,5 10 20", "decimal point"),
        ("queue\nvary network.loss 0 0.1\nchart log-x", "above 0"),
    ] {
        let found =
            match Experiment::parse(BUILT_IN, &format!("lab {lines}\nmeasure messages"), None) {
                Ok(experiment) => {
                    let results = experiment.empty_results();
                    Vec::from_iter(
                        (0..results.group_count()).flat_map(|group| results.labels(group)),
                    )
                    .join("; ")
                }
                Err(error) => error.message,
            };
        assert!(found.contains(expected), "{lines}: {found}");
    }
}
