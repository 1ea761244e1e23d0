//! Whether drawing a log takes linear time: `cargo bench -p lightcone-core --bench drawing`.
//!
//! It prints ratios within one run, which depend little on the machine.
#![allow(clippy::disallowed_types, reason = "a benchmark measures wall time")]

use lightcone_diagram::lay_out_log;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_log_import::{LogParser, read_log};
use std::hint::black_box;
use std::time::Instant;

const SIZES: [usize; 2] = [1_000, 10_000];
const REPETITIONS: usize = 3;
/// Linear time gives 10, and quadratic time 100.
const GROWTH_MAX: f64 = 30.0;

fn ping_pong(lines: usize) -> String {
    "S2 sends Ping to S1\nS1 received Ping from S2\nS1 sends Ping to S2\nS2 received Ping from S1\n"
        .repeat(lines / 4)
}

/// A Zipkin trace. `shape` gives the parent, service, start and duration of each span below the
/// root, which is span 1.
fn trace(spans: usize, shape: fn(usize) -> [usize; 4]) -> String {
    let span = |id: usize| {
        let [parent, service, start, duration] = if id == 1 {
            [0, 0, 1, 1_000_000]
        } else {
            shape(id)
        };
        let ids = format!(
            r#""traceId":"1","id":"{id}","parentId":"{parent}","name":"get","kind":"SERVER""#
        );
        format!(
            r#"{{{ids},"timestamp":{start},"duration":{duration},"localEndpoint":{{"serviceName":"s{service}"}}}}"#
        )
    };
    format!("[{}]", Vec::from_iter((1..=spans).map(span)).join(",\n"))
}

/// The shortest times to read a log and to draw it as SVG, in seconds.
fn measure(text: &str) -> (f64, f64) {
    let mut reading = f64::MAX;
    let mut drawing = f64::MAX;
    for _ in 0..REPETITIONS {
        let start = Instant::now();
        let log = read_log(
            text,
            1,
            &LogParser::detect(text).expect("the format is known"),
            None,
        );
        reading = reading.min(start.elapsed().as_secs_f64());
        let start = Instant::now();
        let execution = &log.executions[0];
        black_box(svg::write_log(
            &lay_out_log(execution, false),
            execution,
            Theme::Light,
            "",
        ));
        drawing = drawing.min(start.elapsed().as_secs_f64());
    }
    (reading, drawing)
}

fn report(name: &str, generate: fn(usize) -> String) {
    let [(_, small), (reading, large)] = SIZES.map(|size| measure(&generate(size)));
    println!("| {name} | {:.1} | {:.1} |", large / small, large / reading);
    assert!(
        large / small < GROWTH_MAX,
        "{name}: drawing does not take linear time"
    );
}

fn main() {
    println!("| Input | Drawing 10,000 ÷ drawing 1,000 | Drawing ÷ reading |\n|---|---|---|");
    report("lines without clocks", ping_pong);
    report("concurrent spans", |spans| {
        trace(spans, |id| [1, 1 + id % 5, id, 50_000])
    });
    report("nested spans", |spans| {
        trace(spans, |id| [id - 1, id % 5, id, 50_000 - 2 * id])
    });
    report("spans of 300 services", |spans| {
        trace(spans, |id| [1, 1 + id % 300, 5 * id, 3])
    });
}
