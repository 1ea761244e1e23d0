//! Combines a program with a tests file.
//!
//! The two files never share a module. What decides a verdict is taken from the tests, because a
//! program can forge its own description.

use super::describe;
use super::error_place::ErrorPlace;
use crate::description::{Description, Scenario, TestOptions};
use crate::interpreter::ProgramSource;
use lightcone_base::json::InputError;
use lightcone_python_rpc::Role;
use lightcone_spec::ProgramError;

const ERROR_PREFIX: &str = "the tests have an error on line ";

/// Wraps an error in the tests file as an error on the program's first line.
pub(crate) fn in_tests(error: &ProgramError) -> ProgramError {
    ProgramError {
        line: 1,
        message: format!("{ERROR_PREFIX}{}: {}", error.line, error.message),
    }
}

/// The error of the tests, if that is why a program did not load with them.
pub fn error_in_tests(error: &ProgramError) -> Option<ProgramError> {
    let (line, message) = error.message.strip_prefix(ERROR_PREFIX)?.split_once(": ")?;
    Some(ProgramError {
        line: line.parse().ok()?,
        message: message.into(),
    })
}

pub(crate) fn describe_tests(
    tests: &str,
    operations: String,
) -> Result<(ProgramSource, Description), ProgramError> {
    describe(tests, Role::Tests { operations })
}

/// Returns the program, the tests and their joint description.
pub(crate) fn describe_with_tests(
    program: &str,
    tests: &str,
) -> Result<(ProgramSource, ProgramSource, Description), ProgramError> {
    // The program needs the tests' processes, and the tests' scenarios need the names of the
    // program's parameters.
    let (_, outline) = describe_tests(tests, "[]".into()).map_err(|error| in_tests(&error))?;
    let overrides = outline
        .tests
        .map(|tests| tests.overrides)
        .unwrap_or_default();
    // A program must not pass its own error off as the lecturer's.
    let own_error = |error: ProgramError| match error_in_tests(&error) {
        Some(_) => ProgramError {
            message: format!("Error: {}", error.message),
            ..error
        },
        None => error,
    };
    let (program, program_description) =
        describe(program, Role::Tested { overrides }).map_err(own_error)?;
    let [wanted, found] = [&outline.processes, &program_description.processes]
        .map(|all| all.iter().map(|p| p.name.as_str()).collect::<Vec<_>>());
    if wanted != found {
        return Err(ProgramError {
            line: 1,
            message: format!("the tests need the processes {}", wanted.join(", ")),
        });
    }
    let operations = serde_json::to_string(&program_description.operations)
        .expect("texts and lists are valid JSON");
    // The tests have loaded once, so an error now comes from the operations' parameters.
    let (tests, tests_description) =
        describe_tests(tests, operations).map_err(|error| ProgramError { line: 1, ..error })?;

    // Take these fields from the program, and everything else from the tests.
    let Description {
        help,
        processes,
        settings,
        switches,
        kinds,
        timers,
        states,
        has_start,
        routine,
        anysystem,
        views,
        narrates,
        measures,
        counts_all_requests,
        ..
    } = program_description;
    let both = Description {
        help,
        processes,
        settings,
        switches,
        kinds,
        timers,
        states,
        has_start,
        routine,
        anysystem,
        views,
        narrates,
        measures,
        counts_all_requests,
        ..tests_description
    };
    Ok((program, tests, both))
}

/// Says what a program lacks, if that is why a scenario of a tests file is invalid.
pub(super) fn missing_part(
    error: &InputError,
    place: ErrorPlace,
    scenario: &Scenario,
    description: &Description,
) -> Option<String> {
    // Without a tests file, the scenario is the program's own, and the error needs no rewording.
    description.tests.as_ref()?;
    let has_operation = |name: &&String| {
        description
            .operations
            .iter()
            .any(|operation| operation.name == **name)
    };
    if let Some(name) = scenario.operations.iter().find(|name| !has_operation(name)) {
        return Some(format!(
            "The program has no operation {name}(), which this test needs."
        ));
    }

    // Otherwise, the path of the invalid key tells which part of the program does not fit.
    let parts_by_key = [
        (".args", "parameters"),
        (".settings", "SETTINGS"),
        (".broken", "BREAK"),
        (".timer", "timers"),
        (".op", "operations"),
    ];
    let is_role = error.path.ends_with(".node") && place == ErrorPlace::KnownProcess;
    let part = match parts_by_key
        .into_iter()
        .find(|(key, _)| error.path.contains(key))
    {
        Some((_, part)) => part,
        None if is_role => "operations",
        None => return None,
    };
    let key = error.path.rsplit('.').next().unwrap_or_default();
    Some(format!(
        "This test does not fit the program's {part} ({key}: {}).",
        error.what
    ))
}

/// Stands in if a program can run none of the tests' scenarios.
pub(crate) fn empty_scenario() -> Scenario {
    Scenario {
        id: "start".into(),
        help: String::new(),
        line: 1,
        lines: Vec::new(),
        file: vec![("title".into(), "\"Start\"".into())],
        settings: "{}".into(),
        switches: Vec::new(),
        steps: None,
        test: TestOptions {
            points: 0.0,
            search_runs: 0,
            violated_rules: Vec::new(),
        },
        operations: Vec::new(),
    }
}
