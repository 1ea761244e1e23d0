//! Whether laying out a figure for a page, or its rows on screen, takes linear time:
//! `cargo bench -p lightcone-core --bench figures`.
#![allow(clippy::disallowed_types, reason = "a benchmark measures wall time")]

use lightcone_core::engine::run;
use lightcone_core::labs::parse;
use lightcone_core::script::compile;
use lightcone_diagram::{
    Caption, DiagramIndex, FigurePreset, FigureRequest, FigureSize, Rows, RunFigure, fit_figure,
};
use lightcone_diagram::{Choices, DetailLevel, plan};
use lightcone_engine::story::Story;
use std::hint::black_box;
use std::time::Instant;

const REPETITIONS: usize = 5;
/// For ten times the steps.
const GROWTH_MAX: f64 = 15.0;
const ROWS_GROWTH_MAX: f64 = 12.0;

/// The `number`th request in a lab: its process, its operation and its arguments.
type Request = fn(usize) -> (String, &'static str, String);

fn scenario_json(lab: &str, gap_ms: usize, count: usize, request: Request) -> String {
    let act = |number: usize| {
        let (node, op, args) = request(number);
        // Requests alone would be folded into a few steps.
        let action = match number % 4 {
            1 => format!(r#""pause":{{"node":"{}"}}"#, request(number).0),
            3 => format!(r#""resume":{{"node":"{}"}}"#, request(number - 2).0),
            _ => format!(r#""request":{{"node":"{node}","op":"{op}","args":{{{args}}}}}"#),
        };
        format!(r#"{{"at_ms":{},"act":{{{action}}}}}"#, number * gap_ms)
    };
    let acts = Vec::from_iter((1..=count).map(act)).join(",");
    let until_ms = (count + 5) * gap_ms;
    format!(r#"{{"format":"lightcone/1","lab":"{lab}","acts":[{acts}],"until_ms":{until_ms}}}"#)
}

/// The number of steps, and the shortest time to choose and draw their figure, in milliseconds.
fn measure(json: &str) -> (f64, f64) {
    let run = run(parse(json).expect("the scenario is valid"));
    let index = DiagramIndex::of(&run);
    let request = FigureRequest {
        has_caption: true,
        ..FigureRequest::story(FigureSize::Preset(FigurePreset::Page), None)
    };
    let mut shortest = f64::MAX;
    for _ in 0..REPETITIONS {
        let start = Instant::now();
        let view = fit_figure(&run, &index, &Choices::of(&run, &index), request);
        let caption = Caption::of(&run, None);
        black_box(RunFigure::new(
            &run,
            &index,
            &view,
            &run.frame(),
            Some(&caption),
        ));
        shortest = shortest.min(1e3 * start.elapsed().as_secs_f64());
    }
    (Story::of(&run).steps.len() as f64, shortest)
}

/// The same for the rows on a laptop's screen.
fn measure_rows(json: &str) -> (f64, f64) {
    let run = run(parse(json).expect("the scenario is valid"));
    let index = DiagramIndex::of(&run);
    let story = Story::of(&run).into();
    let mut shortest = f64::MAX;
    for _ in 0..REPETITIONS {
        let start = Instant::now();
        let choices = Choices {
            detail: DetailLevel::Rows,
            ..Choices::of(&run, &index)
        };
        let selection = plan(&run, &index, &story, &choices);
        black_box(Rows::fit(&run, &index, selection, 640.0, true).expect("the run has rows"));
        shortest = shortest.min(1e3 * start.elapsed().as_secs_f64());
    }
    (story.steps.len() as f64, shortest)
}

fn report(lab: &str, gap_ms: usize, request: Request) {
    let scenarios = [20, 200].map(|count| scenario_json(lab, gap_ms, count, request));
    report_growth(
        lab,
        scenarios.each_ref().map(|json| measure(json)),
        GROWTH_MAX,
    );
    let rows = scenarios.each_ref().map(|json| measure_rows(json));
    report_growth(&format!("{lab}, on screen"), rows, ROWS_GROWTH_MAX);
}

fn report_growth(name: &str, [(steps, small), (more_steps, large)]: [(f64, f64); 2], max: f64) {
    let growth = 10.0 * (large / more_steps) / (small / steps);
    println!("| {name} | {steps} and {more_steps} | {small:.1} ms | {growth:.1} |");
    assert!(
        more_steps >= 5.0 * steps,
        "{name}: the longer run is folded"
    );
    assert!(
        growth <= max,
        "{name}: the layout does not take linear time"
    );
}

/// Multicasts that are all under way at once, so that their arrows cannot be untangled.
fn report_tangle() {
    let [small, large] = [10, 100].map(|count| {
        let mut script =
            "lab vector-clocks\nset processes=5 network.delay={\"uniform\":[5,200]}\n".to_string();
        for number in 0..count {
            script += &format!(
                "at {}: P{} multicast m{number}\n",
                3 * number,
                number % 5 + 1
            );
        }
        let scenario = compile(&script, None)
            .expect("the script is valid")
            .scenario;
        measure(&scenario.to_json()).1
    });
    let growth = large / small;
    println!("| crossing multicasts | 10 and 100 multicasts | {small:.0} ms | {growth:.1} |");
    assert!(growth <= GROWTH_MAX, "a tangle does not take linear time");
}

fn main() {
    println!("| Lab | Steps | Shorter run | Growth for ten times the steps |\n|---|---|---|---|");
    report("vector-clocks", 40, |number| {
        let args = format!(r#""to":"P{}","message":"m{number}""#, 1 + (number + 1) % 3);
        (format!("P{}", 1 + number % 3), "send", args)
    });
    report("mesi", 120, |number| {
        let args = format!(r#""key":"{}","value":{number}"#, ["x", "y"][number % 2]);
        (format!("C{}", 1 + number % 3), "write", args)
    });
    report_tangle();
}
