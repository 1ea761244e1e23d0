//! Lists a program's tests, and writes the tests file that a student may see.

use crate::description::{Description, Scenario, TestOptions};
use crate::load::loaded_program;
use crate::load::tests_file::describe_tests;
use crate::recorded_verdict::{RecordedVerdict, extend_fingerprint, initial_fingerprint};
use crate::spec::NO_ERRORS;
use lightcone_base::json::quote;
use lightcone_protocol::Lab;
use lightcone_spec::{BuiltinScenario, ProgramError, RuleKind};
use lightcone_trace::{RecordId, Trace};

/// A scenario as a test.
#[derive(Clone, Debug, PartialEq)]
pub struct TestCase {
    pub name: String,
    pub description: String,
    pub options: TestOptions,
    /// The scenario, or a sentence that says why the program cannot run it.
    pub scenario: Result<&'static BuiltinScenario, String>,
}

fn test_case(scenario: &Scenario, builtin: Result<&'static BuiltinScenario, String>) -> TestCase {
    TestCase {
        name: scenario.id.clone(),
        description: scenario.help.clone(),
        options: scenario.test.clone(),
        scenario: builtin,
    }
}

/// The tests of a tests file without a program. Each has `reason` in place of its scenario.
pub fn outline_tests(tests: &str, reason: &str) -> Result<Vec<TestCase>, ProgramError> {
    let (_, description) = describe_tests(tests, "[]".into())?;
    check_can_judge(&description)?;
    Ok(description
        .scenarios
        .iter()
        .map(|scenario| test_case(scenario, Err(reason.into())))
        .collect())
}

/// Refuses tests whose marks would mean nothing. Such a file still loads, since a saved run may
/// hold it.
fn check_can_judge(tests: &Description) -> Result<(), ProgramError> {
    let refuse = |line, message: &str| {
        Err(ProgramError {
            line,
            message: message.into(),
        })
    };
    if !tests.has_scenarios {
        return refuse(1, "there are no tests; each is a function named scenario_…");
    }
    if tests.safety.is_empty() && tests.liveness.is_empty() && tests.history.is_none() {
        return refuse(
            1,
            "there is no rule, so any program would pass; add a function named always_… or \
             finally_…",
        );
    }
    match tests.scenarios.iter().find_map(line_with_event_id) {
        Some(line) => refuse(
            line,
            "after_event() cannot be used in tests, because each program numbers its events \
             differently; give a time, or let search() choose the moment",
        ),
        None => Ok(()),
    }
}

/// The line of a scenario's first action that follows an event instead of a time.
fn line_with_event_id(scenario: &Scenario) -> Option<u32> {
    let (_, actions) = scenario.file.iter().find(|(key, _)| key == "acts")?;
    let actions: Vec<serde_json::Value> = serde_json::from_str(actions).ok()?;
    let mut actions = actions.iter().zip(&scenario.lines);
    let (_, line) = actions.find(|(action, _)| action.get("after_event").is_some())?;
    Some(*line)
}

/// One test for each scenario function of a loaded program, or of its tests file.
pub fn test_cases(lab: &dyn Lab) -> Vec<TestCase> {
    let Some(loaded) = loaded_program(lab).filter(|loaded| loaded.lab.description.has_scenarios)
    else {
        return Vec::new();
    };
    let mut cases = Vec::new();
    for scenario in &loaded.lab.description.scenarios {
        let unusable = loaded
            .unusable_scenarios
            .iter()
            .find(|(id, _)| *id == scenario.id);
        let builtin = match unusable {
            Some((_, reason)) => Err(reason.clone()),
            None => Ok(lab
                .spec()
                .scenario(&scenario.id)
                .expect("a scenario is either usable or not")),
        };
        cases.push(test_case(scenario, builtin));
    }
    cases
}

/// A violation in a run of a program under tests.
#[derive(Clone, Copy, Debug)]
pub struct FoundViolation<'a> {
    pub trace: &'a Trace,
    pub record: RecordId,
    pub rule: &'a str,
    pub explain: &'a str,
    pub events: &'a [RecordId],
}

/// A tests file for the same processes and settings, without rules and scenarios. With a violation,
/// the file reports it again in the same run. `None` if the program has no tests file.
pub fn public_tests(
    scenario: &lightcone_scenario::Scenario,
    violation: Option<FoundViolation<'_>>,
) -> Option<String> {
    let lab = loaded_program(scenario.lab)?.lab;
    let source = &lab.description.tests.as_ref()?.public_source;
    let Some(FoundViolation {
        trace,
        record,
        rule,
        explain,
        events,
    }) = violation
    else {
        return Some(source.clone());
    };
    let rule = lab.spec.rule(rule)?;
    let environment = lab.environment(&scenario.setup).ok()?;
    let initial = initial_fingerprint(&lab.source.text, &environment.settings, &environment.broken);
    // No event causes what is found once the run has settled, such as an exception in a liveness rule.
    let has_raised_at_end = rule.name == NO_ERRORS && trace.record(record).cause_id().is_none();
    let verdict = RecordedVerdict {
        rule: rule.name.into(),
        help: rule.says.into(),
        is_liveness: rule.sort == RuleKind::Liveness || has_raised_at_end,
        explain: explain.into(),
        events: events.into(),
        fingerprint: (0..record)
            .map(|id| trace.record(id))
            .fold(initial, extend_fingerprint),
        settles_despite_annotations: true,
    };
    // A JSON string is also a Python string.
    Some(format!(
        "{source}RECORDED_VERDICT = {}\n",
        quote(&serde_json::to_string(&verdict).ok()?)
    ))
}
