//! Runs programs with the real interpreter.

mod anysystem;
mod assumptions;
mod cards;
mod debugger;
mod editions;
mod errors;
mod examples;
mod gallery;
mod handlers;
mod history;
mod interruptions;
mod memory;
mod modules;
mod outcomes;
mod python;
mod rules;
mod script;
mod settings;
mod stories;
mod variables;
mod views;

use crate::{Interpreter, PYTHON, install, install_yield_check};
use lightcone_engine::Run;
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_spec::{BuiltinScenario, ProgramError};
use lightcone_trace::RecordKind;

fn load(source: &str) -> Result<&'static dyn Lab, ProgramError> {
    install(Interpreter {
        is_available: || true,
        call: interruptions::interruptible_call,
    });
    install_yield_check(interruptions::should_yield);
    (PYTHON.load)(source, None)
}

fn parse(builtin: &BuiltinScenario) -> Scenario {
    Scenario::parse(&builtin.json(), &[&crate::LAB]).expect("loading has checked it")
}

fn first_scenario(source: &str) -> Scenario {
    parse(
        &load(source)
            .unwrap_or_else(|error| panic!("{error}\n{source}"))
            .spec()
            .scenarios[0],
    )
}

fn run(source: &str) -> Run {
    lightcone_engine::run(first_scenario(source))
}

fn record_ids(run: &Run, kind: RecordKind) -> Vec<u32> {
    run.trace().ids_of(kind).collect()
}

fn labels(run: &Run, kind: RecordKind) -> Vec<String> {
    record_ids(run, kind)
        .into_iter()
        .map(|id| run.label(id))
        .collect()
}

fn violation_reports(run: &Run) -> Vec<String> {
    run.violations()
        .into_iter()
        .map(|violation| format!("{}: {}", violation.rule, violation.explain))
        .collect()
}

/// What a program prints. It must not violate a rule.
fn printed_lines(source: &str) -> Vec<String> {
    let run = run(source);
    assert_eq!(violation_reports(&run), [""; 0], "{source}");
    labels(&run, RecordKind::Local)
}
