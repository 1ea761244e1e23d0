//! Shared test utilities: random scenarios, trace parsing and access to the shared data.

use lightcone_base::random::{Purpose, in_range, random_u64};
use lightcone_core::engine::Run;
use lightcone_core::labs;
use lightcone_core::scenario::Scenario;
use lightcone_core::spec::BuiltinScenario;
use lightcone_core::trace::frame::{Frame, Panel};
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::{
    Axis, DiagramIndex, DiagramView, FigurePreset, Framing, figure_view, lay_out,
};
use lightcone_diagram::{Choices, DetailLevel, plan_run};
use serde_json::Value;
use std::ops::Range;
use std::path::PathBuf;

pub(crate) use lightcone_test_support::{
    exceeds_full_suite, format_ms, sampled_cases, scaled_cases,
};

/// Seeded random numbers, so that a failure can be reproduced from its seed.
pub(crate) struct TestRng {
    seed: u64,
    draw_count: u64,
}

impl TestRng {
    pub(crate) fn new(seed: u64) -> TestRng {
        TestRng {
            seed,
            draw_count: 0,
        }
    }

    pub(crate) fn next_u64(&mut self) -> u64 {
        self.draw_count += 1;
        random_u64(self.seed, Purpose::Explore, 0, 0, self.draw_count)
    }

    pub(crate) fn range(&mut self, min: u64, max: u64) -> u64 {
        in_range(self.next_u64(), min, max)
    }

    /// True with the given probability.
    pub(crate) fn percent(&mut self, percent: u64) -> bool {
        self.range(1, 100) <= percent
    }

    pub(crate) fn choose<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.range(0, items.len() as u64 - 1) as usize]
    }
}

/// Everything visible at one position of a run.
pub(crate) type VisibleState = (Frame, Vec<Panel>);

/// Plays a scenario to its end and builds its diagram index.
pub(crate) fn run_with_index(json: &str) -> (Run, DiagramIndex) {
    let scenario = parse_scenario(json);
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario);
    run.seek_time(until_us, u32::MAX);
    let index = DiagramIndex::of(&run);
    (run, index)
}

/// A built-in scenario, parsed.
pub(crate) fn builtin_scenario(lab: &str, id: &str) -> Scenario {
    parse_scenario(&builtin_json(lab, id))
}

fn builtin_json(lab: &str, id: &str) -> String {
    let builtin = labs::find(lab).and_then(|lab| lab.spec().scenario(id));
    builtin
        .unwrap_or_else(|| panic!("{lab}/{id} is not a built-in scenario"))
        .json()
        .into_owned()
}

/// Like [`run_with_index`], for a built-in scenario.
pub(crate) fn run_builtin_with_index(lab: &str, id: &str) -> (Run, DiagramIndex) {
    run_with_index(&builtin_json(lab, id))
}

/// A run's figure in a preset size, with its scene.
pub(crate) fn preset_figure(
    run: &Run,
    index: &DiagramIndex,
    preset: FigurePreset,
) -> (DiagramView, Scene) {
    let view = figure_view(run, index, Axis::Story, preset, None);
    let scene = lay_out(run, index, &view, &run.frame());
    (view, scene)
}

/// The summary of a whole run as the page frames it in a diagram of `width` pixels, which scrolls
/// if it has to.
pub(crate) fn framed_view(run: &Run, index: &DiagramIndex, width: f32) -> DiagramView {
    let mut view = DiagramView {
        selection: plan_run(run, index, &choices(run, index, DetailLevel::Summary)),
        height: 450.0,
        axis: Axis::Story,
        ..DiagramView::whole(width, 0, 0.0, 1.0)
    };
    view.selection.add_idle_lanes(run, index, None);
    let framing = Framing::of(run, index, &view);
    framing.apply(&mut view);
    let scale = framing.scale.expect("the story axis");
    (view.from, view.to) = scale.range();
    view.width += (scale.length() - framing.axis_px) as f32;
    view
}

/// The choices with which a run opens, at a level of detail.
pub(crate) fn choices(run: &Run, index: &DiagramIndex, detail: DetailLevel) -> Choices {
    Choices {
        detail,
        ..Choices::of(run, index)
    }
}

pub(crate) fn scene_texts(scene: &Scene) -> Vec<&str> {
    let texts = scene.items.iter().map(|item| {
        if let Shape::Text { text, .. } = &item.shape {
            text.as_str()
        } else {
            ""
        }
    });
    texts.filter(|text| !text.is_empty()).collect()
}

/// Every built-in scenario, played to its end, with its name.
pub(crate) fn for_each_scenario(check: impl FnMut(&str, &Run, &DiagramIndex)) {
    play_scenarios(Vec::from_iter, check);
}

/// Like [`for_each_scenario`], for expensive checks: only the full suite plays all scenarios of
/// each lab.
pub(crate) fn for_sampled_scenarios(check: impl FnMut(&str, &Run, &DiagramIndex)) {
    play_scenarios(sampled_cases, check);
}

fn play_scenarios(
    select: impl Fn(&'static [BuiltinScenario]) -> Vec<&'static BuiltinScenario>,
    mut check: impl FnMut(&str, &Run, &DiagramIndex),
) {
    for lab in labs::LABS {
        for builtin in select(lab.spec().scenarios) {
            let (run, index) = run_with_index(&builtin.json());
            check(&format!("{}/{}", lab.spec().id, builtin.id), &run, &index);
        }
    }
}

/// How many things a sample of the scenarios must contain, if all of them together must contain
/// `full_count`.
pub(crate) fn scaled_minimum(full_count: u64) -> usize {
    scaled_cases(full_count).min(full_count) as usize
}

/// What is visible at a run's cursor.
pub(crate) fn visible_state(run: &Run) -> VisibleState {
    (run.frame(), run.views())
}

/// Reads public data with known answers from `LIGHTCONE_DATA` or from beside the project. The data
/// is not in the repository, so tests that use it are ignored unless `cargo xtask test` finds the
/// folder.
pub(crate) fn read_shared_data(file: &str) -> String {
    let folder = std::env::var_os("LIGHTCONE_DATA").map_or_else(
        || PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../shared/data"),
        PathBuf::from,
    );
    std::fs::read_to_string(folder.join(file))
        .unwrap_or_else(|e| panic!("{file}: {e}; see LIGHTCONE_DATA"))
}

/// Optional features of a random scenario.
#[derive(Clone, Copy)]
pub(crate) struct ScenarioFeatures {
    /// Crashes, pauses, partitions, lossy links and actions on individual messages.
    pub(crate) faults: bool,
    /// Actions that directly follow a record, even in the middle of a step.
    pub(crate) anchored: bool,
}

pub(crate) const ALL_FEATURES: ScenarioFeatures = ScenarioFeatures {
    faults: true,
    anchored: true,
};

fn random_delay_json(rng: &mut TestRng) -> String {
    match rng.range(0, 2) {
        0 => format_ms(rng.range(1, 30_000)),
        1 => {
            let min = rng.range(1, 20_000);
            format!(
                "{{\"uniform\":[{},{}]}}",
                format_ms(min),
                format_ms(min + rng.range(0, 30_000))
            )
        }
        _ => {
            let min = rng.range(1, 5_000);
            format!(
                "{{\"exponential\":{{\"min\":{},\"mean\":{}}}}}",
                format_ms(min),
                format_ms(min + rng.range(0, 20_000))
            )
        }
    }
}

/// A random action on processes `P1` to `Pn` of the lab with `send`, `multicast` and `local`, as
/// JSON.
pub(crate) fn random_action_json(rng: &mut TestRng, n: u64, features: ScenarioFeatures) -> String {
    let node = rng.range(1, n);
    let other = (node + rng.range(1, n - 1) - 1) % n + 1;
    if !features.faults || rng.percent(45) {
        let text = rng.range(0, 999);
        return match rng.range(0, 5) {
            0 => format!("{{\"request\":{{\"node\":\"P{node}\",\"op\":\"local\"}}}}"),
            1 | 2 => {
                format!(
                    "{{\"request\":{{\"node\":\"P{node}\",\"op\":\"multicast\",\"args\":{{\"message\":{text}}}}}}}"
                )
            }
            _ => format!(
                "{{\"request\":{{\"node\":\"P{node}\",\"op\":\"send\",\
                 \"args\":{{\"to\":\"P{other}\",\"message\":\"x{text}\"}}}}}}"
            ),
        };
    }
    match rng.range(0, 13) {
        0 => format!("{{\"crash\":{{\"node\":\"P{node}\"}}}}"),
        1 | 2 => format!("{{\"restart\":{{\"node\":\"P{node}\"}}}}"),
        3 | 4 => format!("{{\"pause\":{{\"node\":\"P{node}\"}}}}"),
        5 | 6 => format!("{{\"resume\":{{\"node\":\"P{node}\"}}}}"),
        7 => {
            let cut = rng.range(1, n - 1);
            let side: Vec<String> = (1..=cut).map(|i| format!("\"P{i}\"")).collect();
            format!("{{\"partition\":{{\"groups\":[[{}]]}}}}", side.join(","))
        }
        8 => "{\"heal\":{}}".into(),
        9 => format!(
            "{{\"link\":{{\"from\":\"P{node}\",\"to\":\"P{other}\",\"delay_ms\":{},\"loss\":0.{},\"fifo\":{},\
             \"blocked\":{}}}}}",
            random_delay_json(rng),
            rng.range(0, 9),
            rng.percent(50),
            rng.percent(20)
        ),
        10 => format!(
            "{{\"network\":{{\"duplicate\":0.{},\"loss\":0.{}}}}}",
            rng.range(0, 6),
            rng.range(0, 4)
        ),
        11 => format!(
            "{{\"workload\":{{\"op\":\"{}\",\"nodes\":[\"P{node}\",\"P{other}\"],\"count\":{},\"every_ms\":{}}}}}",
            rng.choose(&["send", "multicast", "local"]),
            rng.range(1, 8),
            format_ms(rng.range(1, 9_000))
        ),
        _ => {
            let selector = if rng.percent(50) {
                format!("\"id\":{}", rng.range(0, 60))
            } else {
                format!(
                    "\"from\":\"P{node}\",\"to\":\"P{other}\",\"n\":{}",
                    rng.range(1, 8)
                )
            };
            let change = match rng.range(0, 2) {
                0 => "\"drop\":true".into(),
                1 => "\"duplicate\":true".into(),
                _ => format!("\"deliver_in_ms\":{}", format_ms(rng.range(1, 40_000))),
            };
            format!("{{\"message\":{{{selector},{change}}}}}")
        }
    }
}

/// A random scenario of the lab whose operations are `send`, `multicast` and `local`, as JSON.
pub(crate) fn random_scenario_json(seed: u64, features: ScenarioFeatures, broken: &str) -> String {
    let mut rng = TestRng::new(seed);
    let n = rng.range(2, 8);
    let until_us = 300_000;
    let mut actions = Vec::new();
    for _ in 0..rng.range(15, 70) {
        let when = if features.anchored && rng.percent(25) {
            format!("\"after_event\":{}", rng.range(0, 250))
        } else if rng.percent(20) {
            // Make actions share timestamps, to test their order.
            format!("\"at_ms\":{}", rng.range(0, 12) * 25)
        } else {
            format!("\"at_ms\":{}", format_ms(rng.range(0, until_us)))
        };
        actions.push(format!(
            "{{{when},\"act\":{}}}",
            random_action_json(&mut rng, n, features)
        ));
    }
    let (loss, duplicate) = if features.faults {
        (rng.range(0, 3), rng.range(0, 4))
    } else {
        (0, 0)
    };
    format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",\"title\":\"random {seed}\",\"seed\":{seed},\
         \"setup\":{{\"processes\":{n},\"broken\":[{broken}]}},\"network\":{{\"delay_ms\":{},\"loss\":0.{loss},\
         \"duplicate\":0.{duplicate},\"fifo\":{}}},\"acts\":[{}],\"until_ms\":{}}}",
        random_delay_json(&mut rng),
        rng.percent(30),
        actions.join(","),
        until_us / 1000
    )
}

/// Parses a scenario that must be valid.
#[track_caller]
pub(crate) fn parse_scenario(text: &str) -> Scenario {
    lightcone_test_support::valid_scenario(labs::parse, text)
}

/// The whole trace in the trace format.
pub(crate) fn trace_lines(run: &Run) -> Vec<String> {
    run.trace().ids().map(|id| run.json_line(id)).collect()
}

/// The trace, serialised and parsed back as JSON.
pub(crate) fn parsed_trace_lines(run: &Run) -> Vec<Value> {
    let read = |line: &String| serde_json::from_str(line).unwrap_or_else(|e| panic!("{e}: {line}"));
    trace_lines(run).iter().map(read).collect()
}

/// Asserts that two traces are equal, showing the first difference.
pub(crate) fn assert_same_trace(a: &Run, b: &Run, context: &str) {
    let one = trace_lines(a);
    let two = trace_lines(b);
    for (x, y) in one.iter().zip(&two) {
        assert_eq!(
            x,
            y,
            "{context}: the traces part here; the scenario is\n{}",
            a.scenario().to_json()
        );
    }
    assert_eq!(
        one.len(),
        two.len(),
        "{context}: one trace is longer; the scenario is\n{}",
        a.scenario().to_json()
    );
    assert_eq!(a.hash(), b.hash(), "{context}");
}

/// Plays the numbered runs on all CPU cores and sums their results.
pub(crate) fn run_in_parallel<T: Default + Send>(
    runs: Range<u64>,
    play: impl Fn(u64, &mut T) + Sync,
    add: impl Fn(&mut T, T) + Sync,
) -> T {
    let workers = std::thread::available_parallelism().map_or(1, |n| n.get() as u64);
    let total = std::sync::Mutex::new(T::default());
    std::thread::scope(|scope| {
        for worker in 0..workers {
            let total = &total;
            let play = &play;
            let add = &add;
            let runs = runs.clone();
            scope.spawn(move || {
                let mut partial = T::default();
                runs.skip(worker as usize)
                    .step_by(workers as usize)
                    .for_each(|seed| play(seed, &mut partial));
                add(&mut total.lock().expect("no worker has failed"), partial);
            });
        }
    });
    total.into_inner().expect("no worker has failed")
}

/// Whether a combination of three options with three values and two options with two values is
/// tested.
///
/// 18 of the 108 are, and they contain every pair of values. With `LIGHTCONE_CASES` above 100, all
/// are.
pub(crate) fn is_in_pairwise_sample([a, b, c]: [usize; 3], [x, y]: [bool; 2]) -> bool {
    exceeds_full_suite() || ((a + b) % 3 == c && (x == y) == (a == b))
}

/// Checks that the clauses and the outcome of a script's story contain these parts, in this order.
#[track_caller]
pub(crate) fn assert_told_in_order(script: &str, parts: &[&str]) {
    let compiled = lightcone_core::script::compile(script, None).expect("the script is valid");
    let run = lightcone_engine::run(compiled.scenario);
    let story = lightcone_test_support::stories::checked_story(&run);
    let clauses = story.steps.iter().flat_map(|step| &step.clauses);
    let text = clauses
        .map(|clause| clause.text() + " ")
        .collect::<String>()
        + &story.outcome;
    let mut rest = text.as_str();
    for part in parts {
        let split = rest.split_once(part);
        (_, rest) = split.unwrap_or_else(|| panic!("{part:?} is missing or early in {text}"));
    }
}
