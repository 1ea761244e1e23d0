//! How the time to compile a script grows with its length:
//! `cargo bench -p lightcone-core --bench script`.
//!
//! Without `--bench`, as in `cargo test --benches`, this is only a smoke test.
#![allow(
    clippy::disallowed_types,
    reason = "a benchmark is about wall-clock time"
)]

use lightcone_core::labs::find;
use lightcone_core::script::compile;
use lightcone_labs::BUILT_IN;
use lightcone_script::experiment::{Experiment, Runner};
use std::time::Instant;

/// Each lab with two commands that are repeated.
const SCRIPTS: [(&str, &str); 9] = [
    ("vector-clocks", "P1 send P2\nP2 local\n"),
    ("vector-clocks", "P1 send P2\nP2 receive\n"),
    ("total-order", "P1 multicast a\nP2 multicast b\n"),
    ("causal-multicast", "P1 multicast a\nP2 multicast b\n"),
    ("causal-kv", "client1 put node1 x 1\nclient2 get node2 x\n"),
    ("zk-lock", "c1 lock\nc1 unlock\n"),
    ("raft-lock", "client_A acquire a\nclient_A release a\n"),
    ("queue", "p1 produce orders tea\nw1 consume orders\n"),
    ("mesi", "C1 write x\nC2 read x\n"),
];

fn compile_seconds(lab: &str, pair: &str, line_count: usize) -> f64 {
    let text = format!("lab {lab}\n{}", pair.repeat(line_count / 2));
    let start = Instant::now();
    let compiled = compile(&text, None).expect("the script is valid");
    assert_eq!(compiled.scenario.acts.len(), line_count);
    start.elapsed().as_secs_f64()
}

/// Compares Raft's first experiment with its runs, each on its own.
fn time_experiment(runs_max: usize) {
    let text = find("raft-lock").unwrap().script_profile().experiments[0];
    let experiment = Experiment::parse(BUILT_IN, text, None).unwrap();
    let mut runner = Runner::new(experiment.clone());
    let mut whole = 0.0;
    let mut simulating = 0.0;
    for number in 0..experiment.run_count().min(runs_max) {
        let script = experiment.script_of(number);
        timed(&mut whole, || runner.run(number));
        let compiled = compile(&script, None).unwrap();
        timed(&mut simulating, || {
            lightcone_core::engine::run(compiled.scenario)
        });
    }
    println!(
        "experiment in {whole:.2} s: {:.1} times a replay of its runs (aim: 3)",
        whole / simulating
    );
}

/// Compares compiling and running a long Raft script with an idle run, for each event.
fn time_long_script(line_count: usize) {
    let commands = "client_A acquire a\nclient_A release a\n".repeat(line_count / 2);
    let [busy, idle] = [commands, format!("until {}", 100 * line_count)].map(|body| {
        let text = format!("lab raft-lock\n{body}");
        let mut seconds = 0.0;
        let run = timed(&mut seconds, || {
            lightcone_core::engine::run(compile(&text, None).unwrap().scenario)
        });
        seconds / f64::from(run.position())
    });
    println!(
        "long Raft script: {:.1} times an idle run for each event (aim: 2)",
        busy / idle
    );
}

fn timed<T>(seconds: &mut f64, work: impl FnOnce() -> T) -> T {
    let start = Instant::now();
    let result = work();
    *seconds += start.elapsed().as_secs_f64();
    result
}

fn main() {
    let line_count = if std::env::args().any(|arg| arg == "--bench") {
        10_000
    } else {
        8
    };
    time_experiment(line_count);
    time_long_script(line_count);
    for (lab, pair) in SCRIPTS {
        let [quarter, whole] =
            [line_count / 4, line_count].map(|count| compile_seconds(lab, pair, count));
        println!(
            "{lab:18} {line_count} lines in {whole:5.2} s, {:4.1} times a quarter of them \
             (linear: 4)",
            whole / quarter
        );
    }
}
