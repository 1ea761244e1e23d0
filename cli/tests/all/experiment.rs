//! `run` and `render` of experiments.

use crate::common::{
    lightcone, lightcone_with_stdin, stderr, stdout, stdout_json, temp_file, temp_path,
};

const CACHES: &str = "lab mesi\nseed 7\nvary lines 1 4\nvary count 10 30\nrepeat 2\n\
                      measure hit_percent messages\nworkload access count=$count every=20";

#[test]
fn each_row_equals_the_single_run_with_its_seed() {
    let mut expected = String::from("lines,count,seed,hit_percent,messages\n");
    for (lines, count) in [(1, 10), (1, 30), (4, 10), (4, 30)] {
        for seed in [7, 8] {
            let script = format!(
                "lab mesi\nseed {seed}\nset lines={lines}\nworkload access count={count} every=20"
            );
            let metrics = &stdout_json(&lightcone_with_stdin(&["run", "-"], script))["measures"];
            expected += &format!(
                "{lines},{count},{seed},{},{}\n",
                metrics["hit_percent"], metrics["messages"]
            );
        }
    }
    assert_eq!(
        stdout(&lightcone_with_stdin(&["run", "-", "--table", "-"], CACHES)),
        expected
    );
}

#[test]
fn a_chart_names_its_axes_and_reopens() {
    let svg = stdout(&lightcone_with_stdin(&["render", "-", "-o", "-"], CACHES));
    assert!(
        svg.contains(">Lines per cache<") && svg.contains(">Hit ratio (%)"),
        "{svg}"
    );
    let path = temp_path("chart.pdf");
    lightcone_with_stdin(&["render", "-", "-o", path.to_str().unwrap()], CACHES);
    assert_eq!(
        stdout_json(&lightcone(&["run", path.to_str().unwrap()]))["runs"],
        8
    );
}

#[test]
fn mistakes_are_found_before_the_first_run() {
    for (lines, error) in [
        ("vary lines 1 2 x\nrepeat 30000", "line 3, column 16"),
        ("vary linez 1 2", "\"linez\" is no setting"),
        ("repaet 5", "expected repeat"),
        ("vary lines 1 1", "listed twice"),
        ("vary lines", "expected a name and its values"),
        ("vary lines 1 2\nrepeat 50001", "100,002 runs"),
        ("set lines=2\nvary lines 1 2", "sets lines already"),
        ("C1 read $key", "\"$key\" needs values"),
        ("vary n 1 x\nwait $n", "line 4"),
        ("measure speed", "there is no measure \"speed\""),
    ] {
        let output =
            lightcone_with_stdin(&["run", "-"], format!("lab mesi\nmeasure latency\n{lines}"));
        assert_eq!(output.status.code(), Some(2), "{lines}");
        assert!(stderr(&output).contains(error), "{}", stderr(&output));
    }
}

#[test]
fn what_goes_wrong_in_a_run_is_counted() {
    for (script, key, count, status) in [
        (
            "lab raft-lock\nrepeat 2\ncrash S1, S2, S3\nclient_A acquire a",
            "unanswered",
            2,
            0,
        ),
        (
            "lab raft-lock\nvary servers 1 3\ncrash leader\ncrash leader",
            "failed_runs",
            1,
            0,
        ),
        (
            "lab total-order\nvary no-acks off on\nP1 multicast a & P2 multicast b",
            "violating_runs",
            1,
            1,
        ),
    ] {
        let output = lightcone_with_stdin(&["run", "-"], format!("{script}\nmeasure messages"));
        assert_eq!(stdout_json(&output)[key], count, "{script}");
        assert!(
            stderr(&output).contains(&format!("In {count} run")),
            "{script}"
        );
        assert_eq!(output.status.code(), Some(status), "{script}");
    }
}

/// The values in the table's only row.
fn measured(script: &str) -> Vec<String> {
    let output = lightcone_with_stdin(&["run", "-", "--table", "-"], script);
    let table = stdout(&output);
    let row = table
        .lines()
        .nth(1)
        .unwrap_or_else(|| panic!("{}", stderr(&output)));
    row.split(',').skip(1).map(String::from).collect()
}

#[test]
fn gallery_programs_measure_what_they_are_known_for() {
    for (script, expected) in [
        ("ricart-agrawala\nmeasure latency\nP2 enter", "30"),
        (
            "maekawa\nmeasure latency-max\nset network.delay=10\nP2 enter",
            "20",
        ),
        (
            "chord\nset processes=[16,32,45,80,96,112]\nmeasure hops\nP80 lookup 42",
            "3",
        ),
        ("chord\nmeasure failed\nnew36 lookup 42", "1"),
        (
            "failure-detector\nmeasure false_suspicions\nlink P1 P2 loss=1\nwait 1000\nlink P1 P2 loss=0",
            "1",
        ),
        (
            "quorums\nset network.loss=1\nmeasure unanswered failed\nworkload read count=2 every=100",
            "1,1",
        ),
    ] {
        assert_eq!(
            measured(&format!("lab program/{script}")).join(","),
            expected,
            "{script}"
        );
    }
}

#[test]
fn a_script_names_its_program_whose_measures_do_not_affect_the_run() {
    let calls = "measure('wait_ms', n); measure('asked'); measure('bad', -n)";
    let [with, without] = [calls, "pass"].map(|line| {
        temp_file(
            "measuring.py",
            &format!("class Process:\n    def ask(self, n=1):\n        {line}\n"),
        );
        let script = temp_file(
            "measuring.lightcone",
            "lab measuring.py\nP1 ask 1\nP2 ask 4",
        );
        stdout_json(&lightcone(&["run", &script]))
    });
    assert_eq!(with["trace_hash"], without["trace_hash"]);
    let values =
        ["wait_ms", "wait_ms-max", "asked", "bad"].map(|key| with["measures"][key].as_f64());
    assert_eq!(values, [Some(2.5), Some(4.0), Some(2.0), None]);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_large_election_runs_to_its_end() {
    let script = "lab program/chang-roberts\nset descending=true processes=64\nmeasure messages\nworkload elect count=600 every=0.001";
    assert_eq!(measured(script), [(64 * 65 / 2 + 64).to_string()]);
}

/// Stoica et al., section 6.3: about ½ log₂ n, for random ids and keys and correct fingers. That is
/// the way to the key's predecessor; ours adds the hop to its owner, which most lookups need.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn chord_takes_half_the_logarithm_of_its_size() {
    let mut rng = lightcone_base::random::Rng::new(1);
    for bits in [4, 6] {
        let ids = Vec::from_iter((0..1 << bits).map(|_| rng.range(0, 65_535).to_string()));
        let mut script = format!(
            "lab program/chord\nset bits=16 processes=[{}]\nmeasure hops\nuntil 900",
            ids.join(",")
        );
        for (ms, id) in (1..=200).zip(ids.iter().cycle()) {
            script += &format!("\nat {ms}: P{id} lookup {}", rng.range(0, 65_535));
        }
        let hops: f64 = measured(&script)[0].parse().unwrap();
        assert!(
            (0.4..1.1).contains(&(hops - f64::from(bits) / 2.0)),
            "{hops}"
        );
    }
}

/// Pittel (1987): log₂ n + ln n + O(1) rounds, if all sites push to a random one at the same time.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn pushed_gossip_takes_two_logarithms_of_rounds() {
    for sites in [8, 32] {
        let mut script = format!(
            "lab program/gossip\nset processes={sites} mode=push\nrepeat 15\nmeasure rounds-max\nuntil 3000\nat 0: P1 update"
        );
        // The gallery's sites take turns. A pause puts their timers in step.
        for site in 1..=sites {
            script += &format!("\nat 1: pause P{site}\nat 160: resume P{site}");
        }
        let summary = stdout_json(&lightcone_with_stdin(&["run", "-"], script));
        let rounds = summary["groups"][0]["measures"]["rounds-max"]["median"]
            .as_f64()
            .unwrap();
        let excess = rounds - f64::from(sites).log2() - f64::from(sites).ln();
        assert!((-0.5..2.0).contains(&excess), "{sites}: {rounds}");
    }
}

#[test]
fn a_chart_has_logarithmic_axes_every_name_and_its_caveats() {
    for (script, texts) in [
        (
            "queue\nvary virtual_nodes 1 10 100\nmeasure balance_percent",
            &[">10<", "nodes, logarithmic"][..],
        ),
        (
            "mesi\nvary n 1..3\nmeasure reads\nchart log-y\nworkload read count=$n every=50",
            &["Reads, logarithmic"],
        ),
        (
            "causal-kv\nvary network.loss 0 1\nmeasure latency\nclient1 put x 1",
            &["* Loss 100 %: no value."],
        ),
        (
            "raft-lock\nvary election_ms 150-160 150-175 150-200 150-250 150-300\nmeasure time-without-leader\ncrash leader\nwait 20",
            &[">150–175<", ">150–250<", ">*<", "only a bound"],
        ),
    ] {
        let args = ["render", "-", "-o", "-", "--preset", "column"];
        let svg = stdout(&lightcone_with_stdin(&args, format!("lab {script}")));
        for text in texts {
            assert!(svg.contains(text), "{text}: {script}");
        }
    }
}

#[test]
fn a_missing_folder_is_reported_before_the_first_run() {
    for [command, option] in [["run", "--table"], ["render", "-o"]] {
        // Its run would cause a warning.
        let output = lightcone_with_stdin(
            &[command, "-", option, "nowhere/x.svg"],
            "lab mesi\nmeasure latency\ncrash C1\nC1 read x",
        );
        let errors = stderr(&output);
        assert!(
            errors.contains("there is no folder nowhere") && errors.lines().count() == 1,
            "{errors}"
        );
    }
}

#[test]
#[cfg(target_os = "linux")]
fn threads_start_in_a_limited_address_space() {
    let script = temp_file(
        "limited.lightcone",
        "lab program/ricart-agrawala\nrepeat 16\nmeasure latency\nP1 enter",
    );
    for gigabytes in [1, 8] {
        for args in [
            &["run", &script][..],
            &["explore", "mesi/intro", "--runs", "16", "--jobs", "16"],
        ] {
            let output = std::process::Command::new("sh")
                .args([
                    "-c",
                    &format!("ulimit -v {} && exec \"$0\" \"$@\"", gigabytes << 20),
                ])
                .arg(env!("CARGO_BIN_EXE_lightcone"))
                .args(args)
                .env("RAYON_NUM_THREADS", "16")
                .output()
                .unwrap();
            assert!(output.status.success(), "{args:?}: {}", stderr(&output));
        }
    }
}
