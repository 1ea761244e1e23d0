//! Speed of the history checker: `cargo bench -p lightcone-core --bench histories [-- FILE ...]`.
//!
//! Checks the given key-value or register histories, or else random ones with ten keys and 1, 10 or
//! 50 busy clients. If Go is installed, [porcupine](https://github.com/anishathalye/porcupine)
//! checks them too, for comparison. It is downloaded unless `LIGHTCONE_PORCUPINE` names a local
//! copy. Without `--bench`, as in `cargo test --benches`, this is only a smoke test.
#![allow(
    clippy::disallowed_types,
    reason = "a benchmark is about wall-clock time"
)]

mod xorshift;

use lightcone_consistency::parse_with_best_model;
use lightcone_core::consistency::{
    Consistency, History, Model, SearchLimits, Verdict, check_history,
};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::fmt::Write as _;
use std::hint::black_box;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;
use xorshift::Xorshift;

const KEYS: u64 = 10;
/// Requests of each client.
const REQUESTS: u32 = 34;
/// Histories of each size.
const SEEDS: u64 = 8;
/// Rounds per measurement. The fastest counts, since noise only adds time.
const ROUNDS: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum OperationPhase {
    Call,
    Effect,
    Return,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct DueEvent {
    at: u64,
    phase: OperationPhase,
    client: usize,
}

/// A random linearizable key-value history in porcupine's format.
fn random_history(clients: usize, seed: u64) -> String {
    let mut rng = Xorshift(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1);
    let mut below = |limit: u64| (rng.next_u64() >> 11) % limit;
    let mut due: BinaryHeap<Reverse<DueEvent>> = (0..clients)
        .map(|client| {
            Reverse(DueEvent {
                at: 0,
                phase: OperationPhase::Call,
                client,
            })
        })
        .collect();
    let mut store = vec![String::new(); KEYS as usize];
    let mut request_counts = vec![0; clients];
    let mut requests = vec![(0, "", String::new()); clients];
    let mut text = String::new();
    while let Some(Reverse(DueEvent { at, phase, client })) = due.pop() {
        let (key, operation, value) = &mut requests[client];
        let line = |kind: &str, operation: &str, key: usize, value: &str| {
            format!(
                "{{:process {client}, :type :{kind}, :f :{operation}, :key \"{key}\", :value \
                 {value}}}"
            )
        };
        match phase {
            OperationPhase::Call => {
                *key = below(KEYS) as usize;
                *operation = ["get", "append", "get", "append", "put"]
                    [below(if client % 2 == 0 { 5 } else { 4 }) as usize];
                *value = format!("x {client} {} y", request_counts[client]);
                let invoke_value = if *operation == "get" {
                    "nil".into()
                } else {
                    format!("\"{value}\"")
                };
                let _ = writeln!(text, "{}", line("invoke", operation, *key, &invoke_value));
                request_counts[client] += 1;
                let duration = 2 + below(1_000);
                due.push(Reverse(DueEvent {
                    at: at + 1 + below(duration),
                    phase: OperationPhase::Effect,
                    client,
                }));
                due.push(Reverse(DueEvent {
                    at: at + 1 + duration,
                    phase: OperationPhase::Return,
                    client,
                }));
            }
            OperationPhase::Effect => match *operation {
                "get" => value.clone_from(&store[*key]),
                "append" => store[*key].push_str(value),
                _ => store[*key].clone_from(value),
            },
            OperationPhase::Return => {
                let _ = writeln!(
                    text,
                    "{}",
                    line("ok", operation, *key, &format!("\"{value}\""))
                );
                if request_counts[client] < REQUESTS {
                    due.push(Reverse(DueEvent {
                        at,
                        phase: OperationPhase::Call,
                        client,
                    }));
                }
            }
        }
    }
    text
}

/// Seconds to check a history, and the verdict.
fn time_lightcone(history: &History, model: Model) -> (f64, Verdict) {
    let mut best_seconds = f64::INFINITY;
    let mut verdict = Verdict::Unknown;
    for _ in 0..ROUNDS {
        let start = Instant::now();
        let result = check_history(
            history,
            model,
            Consistency::Linearizable,
            SearchLimits::default(),
        )
        .expect("every history can be checked for linearizability");
        best_seconds = best_seconds.min(start.elapsed().as_secs_f64());
        verdict = black_box(result).verdict;
    }
    (best_seconds, verdict)
}

/// Porcupine's time in seconds and verdict for each file (unknown after 10 s); `None` if porcupine
/// is unavailable.
fn time_porcupine(files: &[PathBuf]) -> Option<BTreeMap<String, (f64, Verdict)>> {
    let source = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("benches")
        .join("porcupine");
    let folder = std::env::temp_dir().join(format!("lightcone-porcupine-{}", std::process::id()));
    std::fs::create_dir_all(&folder).ok()?;
    for file in ["go.mod", "main.go"] {
        std::fs::copy(source.join(file), folder.join(file)).ok()?;
    }
    let go = |args: &[&str]| {
        let mut go = Command::new("go");
        go.current_dir(&folder)
            .env("GOFLAGS", "-mod=mod")
            .args(args);
        go
    };
    if let Some(local_copy) = std::env::var_os("LIGHTCONE_PORCUPINE") {
        let replace = format!(
            "github.com/anishathalye/porcupine={}",
            Path::new(&local_copy).display()
        );
        go(&["mod", "edit", "-replace", &replace]).status().ok()?;
    }
    let output = go(&["run", "."]).args(files).output();
    let _ = std::fs::remove_dir_all(&folder);
    let output = output.ok()?;
    if !output.status.success() {
        println!(
            "porcupine does not run: {}",
            String::from_utf8_lossy(&output.stderr).trim()
        );
        return None;
    }
    let text = String::from_utf8(output.stdout).ok()?;
    let line = |line: &str| {
        let mut words = line.splitn(3, ' ');
        let seconds = words.next()?.parse().ok()?;
        let verdict = words.next()?;
        let verdict = match verdict {
            "Ok" => Verdict::Yes,
            "Illegal" => Verdict::No,
            _ => Verdict::Unknown,
        };
        Some((words.next()?.to_string(), (seconds, verdict)))
    };
    Some(text.lines().filter_map(line).collect())
}

fn main() {
    let is_benchmark = std::env::args().any(|a| a == "--bench");
    let mut files: Vec<PathBuf> = std::env::args()
        .skip(1)
        .filter(|a| !a.starts_with("--"))
        .filter_map(|a| std::path::absolute(a).ok())
        .collect();
    let temp_dir =
        std::env::temp_dir().join(format!("lightcone-consistency-{}", std::process::id()));
    if files.is_empty() {
        std::fs::create_dir_all(&temp_dir).expect("a folder for histories");
        for clients in [1, 10, 50] {
            for seed in 1..=if is_benchmark { SEEDS } else { 1 } {
                let file = temp_dir.join(format!("c{clients:02}-{seed}.txt"));
                std::fs::write(&file, random_history(clients, seed)).expect("a history");
                files.push(file);
            }
        }
    }
    let porcupine_results = if is_benchmark {
        time_porcupine(&files)
    } else {
        None
    };
    println!(
        "{:<24} {:>10} {:>12} {:>12}",
        "history", "operations", "here, ms", "porcupine"
    );
    let mut total_ms = 0.0;
    let mut porcupine_total_ms = 0.0;
    for file in &files {
        let text = std::fs::read_to_string(file).expect("a history");
        let (model, history) = parse_with_best_model(&text).expect("a history");
        let (seconds, verdict) = time_lightcone(&history, model);
        let other = porcupine_results
            .as_ref()
            .and_then(|all| all.get(&*file.to_string_lossy()));
        let porcupine_ms = other.map_or("-".to_string(), |(seconds, _)| {
            format!("{:.2}", seconds * 1e3)
        });
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        println!(
            "{name:<24} {:>10} {:>12.2} {porcupine_ms:>12}",
            history.operations.len(),
            seconds * 1e3
        );
        assert_ne!(verdict, Verdict::Unknown);
        let agrees = |other: &Verdict| *other == verdict || *other == Verdict::Unknown;
        assert!(
            other.is_none_or(|(_, other)| agrees(other)),
            "{name}: another verdict"
        );
        total_ms += seconds * 1e3;
        porcupine_total_ms += other.map_or(0.0, |(seconds, _)| seconds * 1e3);
    }
    println!(
        "{:<24} {:>10} {:>12.2} {:>12.2}",
        "all", "", total_ms, porcupine_total_ms
    );
    let _ = std::fs::remove_dir_all(&temp_dir);
}
