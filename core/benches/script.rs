//! How the time to compile a script grows with its length:
//! `cargo bench -p lightcone-core --bench script`.
//!
//! Without `--bench`, as in `cargo test --benches`, this is only a smoke test.
#![allow(
    clippy::disallowed_types,
    reason = "a benchmark is about wall-clock time"
)]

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
    let compiled = lightcone_core::script::compile(&text, None).expect("the script is valid");
    assert_eq!(compiled.scenario.acts.len(), line_count);
    start.elapsed().as_secs_f64()
}

fn main() {
    let line_count = if std::env::args().any(|arg| arg == "--bench") {
        10_000
    } else {
        8
    };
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
