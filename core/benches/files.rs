//! Time to read and check logs and histories of growing length:
//! `cargo bench -p lightcone-core --bench files`.
#![allow(clippy::disallowed_types, reason = "a benchmark measures wall time")]

use lightcone_base::decode::decode;
use lightcone_consistency::parse_with_best_model;
use lightcone_core::consistency::{Consistency, SearchLimits, Verdict, check_history};
use lightcone_log_import::{LogParser, read_log};
use std::time::Instant;

struct Case {
    name: &'static str,
    /// Makes input with a given number of events or operations.
    generate: fn(usize) -> String,
    /// The function to time.
    work: fn(&str),
}

const CASES: [Case; 6] = [
    Case {
        name: "log",
        generate: |n| {
            generate_log(n, |host, a, b| {
                format!("{host} {{\"A\":{a},\"B\":{b}}} works\n")
            })
        },
        work: import_log,
    },
    Case {
        name: "syslog, list clocks",
        generate: |n| {
            generate_log(n, |host, a, b| {
                format!("Dec 24 03:44:11 pc app[12]: {host} [{a}, {b}] works\n")
            })
        },
        work: import_log,
    },
    Case {
        name: "register",
        generate: |n| generate_history(n, 1, register_operation),
        work: |text| assert_verdict(text, Verdict::Yes),
    },
    Case {
        name: "register, 4 at a time",
        generate: |n| generate_history(n, 4, register_operation),
        work: |text| assert_verdict(text, Verdict::Yes),
    },
    Case {
        name: "the same, last read wrong",
        generate: |n| {
            generate_history(n, 4, register_operation) + &generate_history(1, 1, |_| ("read", 9))
        },
        work: |text| assert_verdict(text, Verdict::No),
    },
    Case {
        name: "queue, 4 at a time",
        generate: |n| {
            generate_history(n / 2, 4, |k| ("enqueue", k))
                + &generate_history(n / 2, 4, |k| ("dequeue", k))
        },
        work: |text| assert_verdict(text, Verdict::Yes),
    },
];

fn generate_log(events: usize, line: fn(&str, usize, usize) -> String) -> String {
    (1..=events / 2)
        .map(|n| line("A", n, n - 1) + &line("B", n, n))
        .collect()
}

fn register_operation(n: usize) -> (&'static str, usize) {
    (["write", "read"][n % 2], n / 2 % 5)
}

fn generate_history(
    operations: usize,
    overlap: usize,
    operation: fn(usize) -> (&'static str, usize),
) -> String {
    let mut text = String::new();
    for first in (0..operations).step_by(overlap) {
        for kind in ["invoke", "ok"] {
            for process in 0..overlap {
                let (f, value) = operation(first + process);
                text +=
                    &format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n");
            }
        }
    }
    text
}

fn import_log(text: &str) {
    let log = read_log(text, 1, &LogParser::detect(text).expect("a log"), None);
    assert_eq!(log.executions[0].pairs().concurrent, 0);
}

fn assert_verdict(text: &str, expected: Verdict) {
    let (model, history) = parse_with_best_model(text).expect("a history");
    assert_eq!(
        check_history(
            &history,
            model,
            Consistency::Linearizable,
            SearchLimits::default()
        )
        .expect("a verdict")
        .verdict,
        expected
    );
}

fn main() {
    let lengths: &[usize] = if std::env::args().any(|a| a == "--bench") {
        &[5_000, 50_000, 500_000]
    } else {
        &[400]
    };
    for Case {
        name,
        generate,
        work,
    } in CASES
    {
        for &length in lengths {
            let text = generate(length);
            let start = Instant::now();
            work(&decode(text.as_bytes()).expect("text").text);
            println!(
                "{name:<28} {length:>8} {:>8.3} s",
                start.elapsed().as_secs_f64()
            );
        }
    }
}
