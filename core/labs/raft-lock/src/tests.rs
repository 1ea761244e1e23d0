//! Protocol tests: known-answer cases, golden dialogues and message counts.

mod golden;
mod known_answers;
mod leases;
mod lock_tracks;
mod membership;
mod message_counts;
mod policies;
mod random;
mod scenarios;
mod situations;
mod stories;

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

fn parse(text: &str) -> Result<lightcone_scenario::Scenario, lightcone_base::json::InputError> {
    lightcone_scenario::Scenario::parse(text, &[&LAB])
}
