//! Turns a failing run into a result that a student can replay.

use crate::{FailingRun, TestStatus};
use lightcone_analysis::violation_summary::summary_steps;
use lightcone_base::format::{identifier_to_words, with_thousands};
use lightcone_engine::shrink::MinimisedRun;
use lightcone_engine::{Run, ViolationReport, run};
use lightcone_program::examples::STARTER_PROGRAM;
use lightcone_program::{FoundViolation, NO_ERRORS, PYTHON, public_tests};
use lightcone_scenario::{Audience, Scenario, Shared};
use lightcone_trace::{Action, ActionTime, MessageId};

/// Minimising and explaining a run repeat it many times. With more messages than this, as when they
/// multiply without end, that would exceed a test's time and memory.
const REPLAYED_MESSAGES_MAX: MessageId = 50_000;

/// The result of a failing run that is too long to repeat, or `None` for any other.
pub(crate) fn status_if_too_long(run: &Run) -> Option<TestStatus> {
    let violation = run.violations().into_iter().next()?;
    let trace = run.trace();
    if trace.message_count() <= REPLAYED_MESSAGES_MAX
        || trace.message(REPLAYED_MESSAGES_MAX).send > violation.id
    {
        return None;
    }
    let explain = format!(
        "{}\nThe run has more than {} messages before that, so there is no replay.",
        explain(&violation),
        with_thousands(REPLAYED_MESSAGES_MAX.into())
    );
    Some(TestStatus::Failed { explain, run: None })
}

fn explain(violation: &ViolationReport) -> String {
    match violation.rule {
        NO_ERRORS => violation.explain.clone(),
        rule => format!(
            "The rule “{}” is violated. {}",
            identifier_to_words(rule),
            violation.explain
        ),
    }
}

/// The scenario of a run, ending at its first violation. It includes the settling, if that came
/// first.
pub(crate) fn up_to_violation(run: &Run) -> Scenario {
    let end_us = run
        .violations()
        .first()
        .map_or(run.now_us(), |violation| run.time_to_reach_us(violation.id));
    let mut scenario = Scenario {
        until_us: end_us,
        ..run.scenario().clone()
    };
    scenario
        .acts
        .retain(|planned| !matches!(planned.when, ActionTime::At(us) if us > end_us));
    scenario
}

/// The minimised run, unless it fails for another reason than the original.
pub(crate) fn smaller_of(original: Scenario, minimised: &MinimisedRun) -> Scenario {
    let has_requests = |scenario: &Scenario| {
        scenario
            .acts
            .iter()
            .any(|planned| matches!(planned.act, Action::Request(_) | Action::Workload(_)))
    };
    // A rule such as "three messages are delivered" is violated by any program if nobody asks for
    // them. If minimising has removed all requests, keep the original.
    if minimised.settle && has_requests(&original) && !has_requests(&minimised.scenario) {
        return original;
    }
    if minimised.settle {
        up_to_violation(&minimised.replay())
    } else {
        minimised.scenario.clone()
    }
}

/// The result of a test whose scenario violates a rule.
pub(crate) fn failed_status(name: &str, scenario: Scenario) -> TestStatus {
    let scenario = Scenario {
        title: format!("A run of the test “{}”", identifier_to_words(name)),
        ..scenario
    };
    let run = run(scenario);
    let Some(violation) = run.violations().into_iter().next() else {
        return TestStatus::Failed {
            explain: "A run violated a rule, but could not be repeated.".into(),
            run: None,
        };
    };
    let failing_run = FailingRun {
        scenario: run.scenario().to_json_line(),
        public_scenario: Shared::new(&without_tests(&run, &violation), Audience::Reader)
            .expect("its tests are public already"),
        rule: violation.rule.into(),
        record: violation.id,
        story: summary_steps(&run, &violation)
            .map(|step| step.sentence)
            .into(),
    };
    TestStatus::Failed {
        explain: explain(&violation),
        run: Some(Box::new(failing_run)),
    }
}

/// The same scenario, with a tests file that only repeats the violation.
fn without_tests(failed: &Run, violation: &ViolationReport) -> Scenario {
    let scenario = failed.scenario();
    let program = scenario
        .lab
        .spec()
        .program
        .expect("only programs have tests");
    if program.tests.is_none() {
        return scenario.clone();
    }
    let with_tests = |violation| {
        let lab = (PYTHON.load_with_tests)(
            program.source,
            None,
            Some(&public_tests(scenario, violation)?),
        )
        .ok()?;
        Some(scenario.with_lab(lab))
    };
    let ViolationReport {
        id,
        rule,
        explain,
        events,
    } = violation;
    let found = FoundViolation {
        trace: failed.trace(),
        record: *id,
        rule,
        explain,
        events,
    };
    // An exception, or a history that is not linearizable, is found again without any rule. So
    // first try a tests file without one, and add the violation only if that does not repeat it.
    let repeats = |public: &Scenario| run(public.clone()).violations().first() == Some(violation);
    let public = with_tests(None)
        .filter(repeats)
        .or_else(|| with_tests(Some(found)));
    // If the options of the tests cannot be written back as source, give nothing away.
    public.unwrap_or_else(|| {
        let lab =
            (PYTHON.load)(program.source, None).or_else(|_| (PYTHON.load)(STARTER_PROGRAM, None));
        scenario.with_lab(lab.expect("the starter program loads"))
    })
}
