//! Helpers for the tests of the labs and of core.
//!
//! In a golden test, a run is rendered as a dialogue, one line per relevant record, and compared
//! with a file in the lab.

pub mod cards;
mod cases;
mod failing_runs;
pub mod stories;

pub use cases::{check_each, evenly_spaced, exceeds_full_suite, sampled_cases, scaled_cases};
pub use failing_runs::{Bug, FailingRuns};

use lightcone_base::json::InputError;
use lightcone_engine::Run;
use lightcone_scenario::Scenario;
use lightcone_trace::{ActionTime, PlannedAction};
use serde_json::Value;
use std::fmt::Display;

/// The diagram's size in windows of 1366×650 and 1440×900.
pub const LAPTOP_DIAGRAM_SIZES: [(f32, f32); 2] = [(863.0, 282.0), (937.0, 387.0)];

/// The id and the text of every built-in guide.
pub fn guide_texts() -> Vec<(String, String)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../guides");
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).expect("the folder").flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if let Some(id) = name.strip_suffix(".md").filter(|id| *id != "glossary") {
            let text = std::fs::read_to_string(entry.path()).expect("a guide");
            found.push((id.to_string(), text));
        }
    }
    found.sort();
    found
}

/// Parses a scenario that must be valid, with a lab's parser.
#[track_caller]
pub fn valid_scenario(parse: fn(&str) -> Result<Scenario, InputError>, text: &str) -> Scenario {
    match parse(text) {
        Ok(scenario) => scenario,
        Err(error) => panic!("{error}\n{text}"),
    }
}

/// Runs console lines, each at its time in milliseconds, and then for two more seconds. Messages
/// take 10 ms.
pub fn run_lines(
    parse: fn(&str) -> Result<Scenario, InputError>,
    lab: &str,
    setup: &str,
    lines: &[(u32, &str)],
) -> Run {
    let text = format!(
        r#"{{"format":"lightcone/1","lab":"{lab}","setup":{setup},"network":{{"delay_ms":10}}}}"#
    );
    let mut scenario = valid_scenario(parse, &text);
    scenario.until_us = u64::from(lines.last().map_or(0, |(at_ms, _)| *at_ms) + 2_000) * 1_000;
    for (at_ms, line) in lines {
        let act = scenario
            .read_line(line)
            .unwrap_or_else(|error| panic!("{line}: {error}"));
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(u64::from(*at_ms) * 1_000),
            act,
        });
    }
    lightcone_engine::run(scenario)
}

/// Formats pairs of a time in milliseconds and an action's JSON as the items of a scenario's
/// `acts`.
pub fn timed_actions_json(actions: &[(impl Display, impl Display)]) -> String {
    let items = actions
        .iter()
        .map(|(at_ms, action)| format!("{{\"at_ms\":{at_ms},\"act\":{action}}}"));
    items.collect::<Vec<_>>().join(",")
}

/// Formats microseconds as the scenario format's decimal milliseconds.
pub fn format_ms(us: u64) -> String {
    format!("{}.{:03}", us / 1000, us % 1000)
}

/// The folder of a built-in lab's crate.
pub fn lab_folder(id: &str) -> String {
    format!("{}/../{id}", env!("CARGO_MANIFEST_DIR"))
}

/// Compares a dialogue with `src/golden/NAME.txt` in a lab's folder. `UPDATE_EXPECT=1` rewrites the
/// file.
pub fn assert_golden(lab_folder: &str, name: &str, actual: &str) {
    expect_test::expect_file![format!("{lab_folder}/src/golden/{name}.txt")].assert_eq(actual);
}

/// A parsed trace record. Missing fields are empty.
#[derive(Clone)]
pub struct TraceLine {
    pub id: u64,
    pub kind: String,
    pub node: String,
    pub peer: String,
    pub label: String,
    pub data: Value,
    pub messages: Vec<Value>,
    /// The complete record.
    pub json: Value,
}

impl TraceLine {
    fn parse(line: &str) -> TraceLine {
        let json: Value = serde_json::from_str(line).expect("a line is JSON");
        TraceLine {
            id: json["id"].as_u64().expect("the id is a number"),
            kind: json_string(&json["kind"]),
            node: json_string(&json["node"]),
            peer: json_string(&json["peer"]),
            label: json_string(&json["label"]),
            data: json["data"].clone(),
            messages: json_items(&json["messages"]).cloned().collect(),
            json,
        }
    }

    /// The recipients, such as `P1,P2`.
    pub fn recipients(&self) -> String {
        self.messages
            .iter()
            .map(|m| json_string(&m["to"]))
            .collect::<Vec<_>>()
            .join(",")
    }

    /// The labels of the messages sent, without consecutive duplicates.
    pub fn sent_labels(&self) -> String {
        let mut labels: Vec<String> = self
            .messages
            .iter()
            .map(|m| json_string(&m["label"]))
            .collect();
        labels.dedup();
        labels.join(" / ")
    }

    /// The default text for this record; `None` for boots, requests and link frames.
    pub fn default_text(&self) -> Option<String> {
        let TraceLine {
            kind,
            node,
            peer,
            label,
            data,
            ..
        } = self;
        Some(match kind.as_str() {
            "boot" | "request" | "link" => return None,
            "send" => format!("{node}→{} {}", self.recipients(), self.sent_labels()),
            "receive" => format!("{node}←{peer} {label}"),
            "reply" => format!("{node} = {label}"),
            "violation" => {
                format!(
                    "! {} {}: {}",
                    json_string(&data["rule"]),
                    data["events"],
                    json_string(&data["explain"])
                )
            }
            "drop" if data.get("layer").is_some() => format!("✗ {label}"),
            "drop" => format!(
                "{}→{} ✗ {label}",
                json_string(&data["from"]),
                json_string(&data["to"])
            ),
            "crash" | "restart" | "pause" | "resume" => format!("{node} {kind}"),
            _ => format!("· {node} {label}").replace("  ", " "),
        })
    }
}

/// The value as a string; empty if it is not a string.
pub fn json_string(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_string()
}

/// The items of an array; empty if the value is not an array.
pub fn json_items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Formats a vector keyed by process name as `(1,0,2)`.
pub fn format_vector(run: &Run, vector: &Value) -> String {
    let parts: Vec<String> = run
        .names()
        .iter()
        .map(|name| vector[name].to_string())
        .collect();
    format!("({})", parts.join(","))
}

/// Renders a run with one line for each record that `describe` describes, prefixed by the time in
/// milliseconds.
pub fn transcript(run: &Run, mut describe: impl FnMut(&TraceLine) -> Option<String>) -> String {
    let mut text = String::new();
    for (id, record) in run.trace().iter() {
        if let Some(description) = describe(&TraceLine::parse(&run.json_line(id))) {
            text.push_str(&format!("{} {description}\n", format_ms(record.at_us)));
        }
    }
    text
}
