//! Ten times the work must cost at most fifteen times the time and memory: `cargo bench -p lightcone
//! --bench growth [-- FILTER]`.
//!
//! Each lab and three programs get a run, a script, slides and an experiment, in two sizes. Other
//! rows grow the keys, the processes, the values and an outage. The cost of starting the command
//! line with no requests is subtracted. Without `--bench`, as in `cargo test --benches`, this is
//! only a smoke test.
#![allow(
    clippy::disallowed_types,
    reason = "a benchmark is about wall-clock time"
)]

use std::io::Write;
use std::process::{Command, ExitCode, Stdio};
use std::time::{Duration, Instant};

const GROWTH_MAX: f64 = 15.0;
/// Smaller costs are mostly noise, and count as these.
const SECONDS_MIN: f64 = 0.02;
const MEGABYTES_MIN: f64 = 2.0;
/// Under a tenth of the most slides, since the start-up may get one too.
const SLIDES: usize = 19;
/// The same for a program, whose requests take several steps each.
const PROGRAM_SLIDES: usize = 4;
/// The cheapest round counts, since noise only adds time.
const ROUNDS: usize = 3;
const GAP_MS: usize = 200;

struct Case {
    lab: &'static str,
    /// The operations of its workloads.
    operations: &'static [&'static str],
    /// The command with this number.
    line: fn(usize) -> String,
    /// The smaller number of requests.
    size: usize,
}

const CASES: [Case; 11] = [
    Case {
        lab: "vector-clocks",
        operations: &["multicast"],
        line: |i| format!("P{} send P{} m{i}", i % 3 + 1, (i + 1) % 3 + 1),
        size: 2_000,
    },
    Case {
        lab: "total-order",
        operations: &["multicast"],
        line: |i| format!("P{} multicast m{i}", i % 3 + 1),
        size: 1_000,
    },
    Case {
        lab: "causal-multicast",
        operations: &["multicast"],
        line: |i| format!("P{} multicast m{i}", i % 3 + 1),
        size: 1_000,
    },
    Case {
        lab: "causal-kv",
        operations: &["put", "get"],
        line: |i| format!("client{} put node{} k{i} {i}", i % 2 + 1, i % 3 + 1),
        size: 600,
    },
    Case {
        lab: "zk-lock",
        operations: &["increment"],
        line: |i| format!("c{} increment", i % 2 + 1),
        size: 200,
    },
    Case {
        lab: "raft-lock",
        operations: &["work"],
        line: |i| format!("client_A {} l{}", ["acquire", "release"][i % 2], i / 2),
        size: 300,
    },
    Case {
        lab: "queue",
        operations: &["produce", "produce", "consume"],
        line: |i| match i % 2 {
            0 => format!("p1 produce jobs m{i}"),
            _ => "w1 consume jobs".into(),
        },
        size: 600,
    },
    Case {
        lab: "mesi",
        operations: &["access"],
        line: |i| format!("C{} {} x", i % 3 + 1, ["write", "read"][i % 2]),
        size: 1_000,
    },
    Case {
        lab: "program/ricart-agrawala",
        operations: &["enter"],
        line: |i| format!("P{} enter", i % 3 + 1),
        size: 100,
    },
    Case {
        lab: "program/isis",
        operations: &["broadcast"],
        line: |i| format!("P{} broadcast", i % 2 + 1),
        size: 30,
    },
    Case {
        lab: "program/rpc",
        operations: &["put"],
        line: |i| format!("client put {i}"),
        size: 400,
    },
];

/// Something that grows besides the number of requests.
struct Dimension {
    name: &'static str,
    arguments: &'static str,
    input: fn(usize) -> String,
    size: usize,
}

const RUN: &str = "run -";

const DIMENSIONS: [Dimension; 10] = [
    Dimension {
        name: "raft-lock outage",
        arguments: RUN,
        input: |n| workload("lab raft-lock\ncrash S2", "work", n),
        size: 200,
    },
    Dimension {
        name: "raft-lock locks",
        arguments: RUN,
        input: |n| script("lab raft-lock", n, |i| format!("client_A acquire r{i}")),
        size: 200,
    },
    Dimension {
        name: "queue queues",
        arguments: RUN,
        input: |n| script("lab queue", n, |i| format!("p1 produce q{i} m")),
        size: 100,
    },
    Dimension {
        name: "zk-lock lines",
        arguments: RUN,
        input: |n| workload("lab zk-lock", "append", n),
        size: 500,
    },
    Dimension {
        name: "zk-lock nodes",
        arguments: RUN,
        input: |n| script("lab zk-lock", n, |i| format!("c1 create /n{i}")),
        size: 600,
    },
    Dimension {
        name: "mesi keys",
        arguments: RUN,
        input: |n| script("lab mesi", n, |i| format!("C{} write k{i} {i}", i % 3 + 1)),
        size: 2_000,
    },
    Dimension {
        name: "causal-multicast processes",
        arguments: RUN,
        // The size counts the receivers.
        input: |n| {
            let head = format!("lab causal-multicast\nset processes={}", 1 + n.max(1));
            script(&head, 2_000 * n.min(1), |i| format!("P1 multicast m{i}"))
        },
        size: 2,
    },
    Dimension {
        name: "causal-kv values",
        arguments: RUN,
        input: |n| {
            let value = "v".repeat(n);
            script("lab causal-kv", 600, |i| {
                format!("client1 put node1 k{i} v{value}")
            })
        },
        size: 1_000,
    },
    Dimension {
        name: "queue values",
        arguments: RUN,
        input: |n| {
            let value = "v".repeat(n);
            script("lab queue", 600, |_| format!("p1 produce jobs v{value}"))
        },
        size: 1_000,
    },
    Dimension {
        name: "causal history",
        arguments: "history - --consistency causal",
        input: history,
        size: 1_500,
    },
];

fn script(head: &str, count: usize, line: impl Fn(usize) -> String) -> String {
    let lines = std::iter::once(head.into()).chain((0..count).map(line));
    Vec::from_iter(lines).join("\n")
}

fn workload(head: &str, operation: &str, count: usize) -> String {
    script(head, count.min(1), |_| {
        format!("workload {operation} count={count} every={GAP_MS}")
    })
}

/// Four clients take turns to write one of five keys, and each write is read by the next client.
fn history(count: usize) -> String {
    let event = |i: usize, kind: &str| {
        let (process, f) = ((i + i / 2) % 4, ["put", "get"][i % 2]);
        let (key, value) = (i / 2 % 5, i / 2);
        format!(
            r#"{{"process":{process},"type":"{kind}","f":"{f}","key":"k{key}","value":{value}}}"#
        )
    };
    let events = (0..=count).flat_map(|i| [event(i, "invoke"), event(i, "ok")]);
    Vec::from_iter(events).join("\n")
}

#[derive(Clone, Copy, Debug)]
enum Form {
    Run,
    Script,
    Slides,
    Experiment,
}

fn input(case: &Case, form: Form, size: usize) -> String {
    let workload = |operation| format!("at 500: workload {operation} count={size} every={GAP_MS}");
    let workloads = case.operations.iter().filter(|_| size > 0).map(workload);
    let mut lines = vec![format!("lab {}", case.lab)];
    match form {
        Form::Run => lines.extend(workloads.chain([format!("until {}", 2_000 + GAP_MS * size)])),
        Form::Script => lines.extend((0..size).map(case.line)),
        Form::Slides => lines.extend((0..size).map(|i| format!("{}\n> Step {i}.", (case.line)(i)))),
        Form::Experiment => lines.extend(workloads.chain(["measure messages".into()])),
    }
    lines.join("\n")
}

/// The peak memory of a running process. `None` on systems other than Linux.
fn peak_megabytes(pid: u32) -> Option<f64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kilobytes: f64 = line.trim().strip_suffix(" kB")?.parse().ok()?;
    Some(kilobytes / 1024.0)
}

/// The seconds and megabytes that the command line takes.
fn cost(arguments: &str, input: &str) -> [f64; 2] {
    let start = Instant::now();
    let mut child = Command::new(env!("CARGO_BIN_EXE_lightcone"))
        .args(arguments.split(' '))
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("the command line is built");
    let mut stdin = child.stdin.take().expect("its input is a pipe");
    let written = stdin.write_all(input.as_bytes());
    written.expect("it reads its input");
    drop(stdin);

    let mut megabytes = 0.0;
    loop {
        megabytes = peak_megabytes(child.id()).unwrap_or(megabytes);
        if let Some(status) = child.try_wait().expect("it can be waited for") {
            assert!(status.success(), "{status} for {input:.200}");
            return [start.elapsed().as_secs_f64(), megabytes];
        }
        std::thread::sleep(Duration::from_millis(1));
    }
}

fn least_cost(arguments: &str, input: &str) -> [f64; 2] {
    let rounds = (0..ROUNDS).map(|_| cost(arguments, input));
    rounds
        .min_by(|a, b| a[0].total_cmp(&b[0]))
        .expect("there is a round")
}

fn main() -> ExitCode {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    let is_benchmark = arguments.iter().any(|argument| argument == "--bench");
    let filter = arguments.iter().find(|argument| *argument != "--bench");
    println!("{:<36} seconds   times      MB   times", "");

    let mut status = ExitCode::SUCCESS;
    let mut row = |name: &str, size: usize, cost: &dyn Fn(usize) -> [f64; 2]| {
        if filter.is_some_and(|filter| !name.contains(filter)) {
            return;
        }
        let size = if is_benchmark { size } else { 1 };
        let [base, small, large] = [0, size, 10 * size].map(cost);
        let [time, memory] = [(0, SECONDS_MIN), (1, MEGABYTES_MIN)]
            .map(|(i, min)| (large[i] - base[i]) / (small[i] - base[i]).max(min));
        let is_steep = is_benchmark && time.max(memory) > GROWTH_MAX;
        if is_steep {
            status = ExitCode::FAILURE;
        }
        let [seconds, megabytes] = large;
        let mark = if is_steep { "  too steep" } else { "" };
        println!("{name:<36} {seconds:>7.2} {time:>7.1} {megabytes:>7.0} {memory:>7.1}{mark}");
    };

    for case in &CASES {
        for form in [Form::Run, Form::Script, Form::Slides, Form::Experiment] {
            let size = match form {
                Form::Slides if case.lab.starts_with("program/") => PROGRAM_SLIDES,
                Form::Slides => SLIDES,
                _ => case.size,
            };
            row(&format!("{} {form:?}", case.lab), size, &|size| {
                let arguments = match form {
                    Form::Slides if size > 0 => "render - --slides --format pdf -o -",
                    _ => RUN,
                };
                least_cost(arguments, &input(case, form, size))
            });
        }
    }
    for dimension in &DIMENSIONS {
        let name = format!("dimension: {}", dimension.name);
        row(&name, dimension.size, &|size| {
            least_cost(dimension.arguments, &(dimension.input)(size))
        });
    }
    status
}
