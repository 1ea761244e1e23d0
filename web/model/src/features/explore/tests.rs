//! Tests of the search's settings and progress.

use super::*;
use crate::page::jobs::JobRunner;
use lightcone_labs as labs;
use lightcone_labs::BUILT_IN;

fn session_with_switches(lab: &str, switches: &[&'static str]) -> Session {
    let mut scenario = Scenario::empty(labs::find(lab).expect("the lab"));
    scenario.setup.broken = switches.to_vec();
    Session::new(BUILT_IN, scenario)
}

fn start_search(explorer: &mut Explorer, session: &Session) -> Box<Job> {
    match explorer.handle(ExploreCommand::Start, session) {
        ExploreEffect::StartJob(job) => job,
        other => panic!("it begins: {other:?}"),
    }
}

/// Acts as the worker, with one message per 10 ms. Returns the last notice.
fn run_as_worker(explorer: &mut Explorer, job: &Job) -> String {
    let mut runner = JobRunner::from_json(BUILT_IN, &job.to_json());
    let mut now_ms = 0.0;
    let mut notice = None;
    while let Some(message) = runner.step() {
        now_ms += 10.0;
        notice = explorer
            .handle_worker_message(WorkerMessage::from_json(&message.to_json()), now_ms)
            .or(notice);
    }
    notice.expect("the search ends with a notice")
}

#[test]
fn a_search_finds_and_shrinks_a_run_that_opens_at_its_violation() {
    let mut explorer = Explorer::default();
    let session = session_with_switches("total-order", &[]);
    explorer.handle(ExploreCommand::ToggleSwitch("no-acks"), &session);
    assert_eq!(explorer.switches(&session), ["no-acks"]);
    let job = start_search(&mut explorer, &session);
    assert!(explorer.is_running());
    assert_eq!(
        explorer.handle(ExploreCommand::Start, &session),
        ExploreEffect::ShowError("A search is already running.".into())
    );
    let notice = run_as_worker(&mut explorer, &job);
    let SearchStatus::Finished(outcome) = &explorer.status else {
        panic!("it is over")
    };
    let (shrunk, steps) = outcome.shrunk.clone().expect("the failing run was shrunk");
    let original = outcome.search.failing_run.clone().expect("one was found");
    assert!(
        notice.starts_with("The search found a run. The rule “total order” is violated."),
        "{notice}"
    );
    assert!(outcome.search.runs_tried > 0 && outcome.search.coverage > 0 && !steps.is_empty());
    assert!(shrunk.events < original.events);
    for (version, failing_run) in [
        (RunVersion::Shrunk, shrunk),
        (RunVersion::Original, original),
    ] {
        assert_eq!(
            explorer.handle(ExploreCommand::Open(version), &session),
            ExploreEffect::Open(Box::new(failing_run.clone()))
        );
        let mut opened = Session::new(
            BUILT_IN,
            labs::parse(&failing_run.scenario).expect("a scenario"),
        );
        opened.go_to_violation(failing_run.settle);
        let first = &opened.run().violations()[0];
        assert_eq!(
            (first.rule, first.id),
            (failing_run.rule.as_str(), failing_run.record)
        );
    }
}

#[test]
fn a_search_pauses_resumes_and_stops_and_its_rate_excludes_pauses() {
    let mut explorer = Explorer::default();
    let session = session_with_switches("vector-clocks", &[]);
    assert_eq!(
        explorer.handle(ExploreCommand::Pause, &session),
        ExploreEffect::None
    );
    start_search(&mut explorer, &session);
    explorer.handle_worker_message(WorkerMessage::SearchProgress(10, 5), 1_000.0);
    explorer.handle_worker_message(WorkerMessage::SearchProgress(30, 6), 1_500.0);
    assert_eq!(
        explorer.handle(ExploreCommand::Pause, &session),
        ExploreEffect::Pause { paused: true }
    );
    assert_eq!(
        explorer.handle(ExploreCommand::Resume, &session),
        ExploreEffect::Pause { paused: false }
    );
    explorer.handle_worker_message(WorkerMessage::SearchProgress(31, 6), 90_000.0);
    explorer.handle_worker_message(WorkerMessage::SearchProgress(50, 7), 90_500.0);
    let SearchStatus::Running(running) = &explorer.status else {
        panic!("it goes on")
    };
    assert_eq!(
        (
            running.runs_tried,
            running.coverage,
            running.paused,
            running.runs_per_second()
        ),
        (50, 7, false, Some(40.0))
    );
    assert_eq!(
        explorer.handle(ExploreCommand::Stop, &session),
        ExploreEffect::StopJob
    );
    let SearchStatus::Finished(outcome) = &explorer.status else {
        panic!("it is over")
    };
    assert!(
        outcome.was_cancelled
            && outcome.search.failing_run.is_none()
            && outcome.search.runs_tried == 50
    );
    // Late messages from a stopped worker are ignored.
    let before = explorer.clone();
    assert_eq!(
        explorer.handle_worker_message(WorkerMessage::NoViolationFound(3, 2), 0.0),
        None
    );
    assert_eq!(explorer, before);
    assert_eq!(
        explorer.handle(ExploreCommand::Stop, &session),
        ExploreEffect::None
    );
}

#[test]
fn stopping_while_shrinking_keeps_the_original_run() {
    let mut explorer = Explorer::default();
    let session = session_with_switches("total-order", &["no-acks"]);
    let job = start_search(&mut explorer, &session);
    let mut runner = JobRunner::from_json(BUILT_IN, &job.to_json());
    while let Some(message) = runner.step() {
        let is_shrinking = matches!(message, WorkerMessage::Shrinking(_));
        explorer.handle_worker_message(message, 0.0);
        if is_shrinking {
            break;
        }
    }
    assert_eq!(
        explorer.handle(ExploreCommand::Stop, &session),
        ExploreEffect::StopJob
    );
    assert_eq!(
        explorer.handle(ExploreCommand::Open(RunVersion::Shrunk), &session),
        ExploreEffect::None
    );
    assert!(matches!(
        explorer.handle(ExploreCommand::Open(RunVersion::Original), &session),
        ExploreEffect::Open(_)
    ));
}

#[test]
fn invalid_search_settings_are_refused_with_a_message() {
    let mut explorer = Explorer::default();
    let session = session_with_switches("vector-clocks", &[]);
    for rule in session.lab().spec().rules {
        explorer.handle(ExploreCommand::ToggleRule(rule.name), &session);
    }
    assert_eq!(
        explorer.handle(ExploreCommand::Start, &session),
        ExploreEffect::ShowError("Select at least one rule to check.".into())
    );
    explorer.handle(
        ExploreCommand::ToggleRule(session.lab().spec().rules[0].name),
        &session,
    );
    explorer.handle(ExploreCommand::SetMode(SearchMode::Seeds), &session);
    assert!(matches!(
        explorer.handle(ExploreCommand::Start, &session),
        ExploreEffect::ShowError(_)
    ));
    explorer.handle(ExploreCommand::SetMode(SearchMode::Random), &session);
    start_search(&mut explorer, &session);
}

#[test]
fn shrinking_requires_a_violation() {
    let mut explorer = Explorer::default();
    let session = session_with_switches("vector-clocks", &[]);
    let ExploreEffect::StartJob(job) = explorer.handle(ExploreCommand::Shrink, &session) else {
        panic!("it begins")
    };
    assert!(run_as_worker(&mut explorer, &job).starts_with("The search failed."));
    let SearchStatus::Finished(outcome) = &explorer.status else {
        panic!("it is over")
    };
    assert!(outcome.error.is_some() && outcome.shrunk.is_none());
}

#[test]
fn settings_for_one_run_do_not_apply_to_another() {
    let mut explorer = Explorer::default();
    let one = session_with_switches("total-order", &[]);
    let other = session_with_switches("total-order", &["no-tiebreak"]);
    explorer.handle(ExploreCommand::ToggleSwitch("no-acks"), &one);
    assert_eq!(explorer.switches(&one), ["no-acks"]);
    assert_eq!(explorer.switches(&other), ["no-tiebreak"]);
    explorer.handle(ExploreCommand::ToggleRule("total-order"), &one);
    assert!(!explorer.checks_rule(&one, "total-order"));
    assert!(explorer.checks_rule(&session_with_switches("causal-kv", &[]), "total-order"));
}
