//! Protocol tests: golden dialogues, scenarios, lost messages and settings.

mod closing;
mod ensemble;
mod helpers;
mod known_bugs;
mod late_messages;
mod long_file;
mod recipe;
mod reentrant;
mod scenarios;
mod setup;
mod single_loss;
mod stories;
mod znodes;

use crate::LAB;
use lightcone_engine::{Run, run};
use lightcone_test_support::valid_scenario;
use serde_json::Value;

/// Runs a scenario given as JSON.
fn play(text: &str) -> Run {
    run(valid_scenario(parse, text))
}

/// The lines of a trace.
fn trace_lines(run: &Run) -> Vec<Value> {
    run.trace()
        .ids()
        .map(|id| serde_json::from_str(&run.json_line(id)).expect("a line is JSON"))
        .collect()
}

/// The labels of a process's records of one kind.
fn labels(run: &Run, node: &str, kind: &str) -> Vec<String> {
    let own = trace_lines(run)
        .into_iter()
        .filter(|line| line["node"] == node && line["kind"] == kind);
    own.map(|line| lightcone_test_support::json_string(&line["label"]))
        .collect()
}

fn parse(text: &str) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}
