//! Tests of the search's settings and progress.

use super::*;
use crate::model::work::Task;
use lightcone_core::labs;

fn session(lab: &str, switches: &[&'static str]) -> Session {
    let mut scenario = Scenario::empty(labs::find(lab).expect("the lab"));
    scenario.setup.broken = switches.to_vec();
    Session::new(scenario)
}

fn begun(explorer: &mut Explorer, session: &Session) -> Box<Job> {
    match explorer.handle(ExploreCommand::Start, session) {
        Effect::Begin(job) => job,
        other => panic!("it begins: {other:?}"),
    }
}

/// Acts as the worker, with one message per 10 ms. Returns the last notice.
fn work(explorer: &mut Explorer, job: &Job) -> String {
    let mut task = Task::read(&job.json());
    let (mut now_ms, mut said) = (0.0, None);
    while let Some(report) = task.step() {
        now_ms += 10.0;
        said = explorer.hear(Report::read(&report.json()), now_ms).or(said);
    }
    said.expect("the answer is told")
}

#[test]
fn a_search_starts_finds_makes_small_and_opens_at_the_violation() {
    let (mut explorer, session) = (Explorer::default(), session("total-order", &[]));
    explorer.handle(ExploreCommand::Break("no-acks"), &session);
    assert_eq!(explorer.broken(&session), ["no-acks"]);
    let job = begun(&mut explorer, &session);
    assert!(explorer.is_going());
    assert_eq!(explorer.handle(ExploreCommand::Start, &session), Effect::Refuse("A search is already running.".into()));
    let said = work(&mut explorer, &job);
    let State::Over(outcome) = &explorer.state else { panic!("it is over") };
    let (small, steps) = outcome.small.clone().expect("it was made small");
    let whole = outcome.whole.clone().expect("one was found");
    assert!(said.starts_with("The search found a run. The rule “total order” is violated."), "{said}");
    assert!(outcome.tried > 0 && outcome.coverage > 0 && !steps.is_empty());
    assert!(small.events < whole.events);
    for (which, bad) in [(Found::Shrunk, small), (Found::Original, whole)] {
        assert_eq!(explorer.handle(ExploreCommand::Open(which), &session), Effect::Open(Box::new(bad.clone())));
        let mut opened = Session::new(labs::parse(&bad.scenario).expect("a scenario"));
        opened.go_to_violation(bad.settle);
        let first = &opened.run().violations()[0];
        assert_eq!((first.rule, first.id), (bad.rule.as_str(), bad.record));
    }
}

#[test]
fn a_search_pauses_goes_on_and_stops_and_its_pace_does_not_count_pauses() {
    let (mut explorer, session) = (Explorer::default(), session("vector-clocks", &[]));
    assert_eq!(explorer.handle(ExploreCommand::Pause, &session), Effect::Nothing);
    begun(&mut explorer, &session);
    explorer.hear(Report::Tried(10, 5), 1_000.0);
    explorer.hear(Report::Tried(30, 6), 1_500.0);
    assert_eq!(explorer.handle(ExploreCommand::Pause, &session), Effect::Pause { paused: true });
    assert_eq!(explorer.handle(ExploreCommand::Resume, &session), Effect::Pause { paused: false });
    explorer.hear(Report::Tried(31, 6), 90_000.0);
    explorer.hear(Report::Tried(50, 7), 90_500.0);
    let State::Going(going) = &explorer.state else { panic!("it goes on") };
    assert_eq!((going.tried, going.coverage, going.paused, going.rate()), (50, 7, false, Some(40.0)));
    assert_eq!(explorer.handle(ExploreCommand::Stop, &session), Effect::End);
    let State::Over(outcome) = &explorer.state else { panic!("it is over") };
    assert!(outcome.stopped && outcome.whole.is_none() && outcome.tried == 50);
    // Late messages from a stopped worker are ignored.
    let before = explorer.clone();
    assert_eq!(explorer.hear(Report::Nothing(3, 2), 0.0), None);
    assert_eq!(explorer, before);
    assert_eq!(explorer.handle(ExploreCommand::Stop, &session), Effect::Nothing);
}

#[test]
fn who_stops_while_it_is_made_small_keeps_what_was_found() {
    let (mut explorer, session) = (Explorer::default(), session("total-order", &["no-acks"]));
    let job = begun(&mut explorer, &session);
    let mut task = Task::read(&job.json());
    while let Some(report) = task.step() {
        let small = matches!(report, Report::Shrinking(_));
        explorer.hear(report, 0.0);
        if small {
            break;
        }
    }
    assert_eq!(explorer.handle(ExploreCommand::Stop, &session), Effect::End);
    assert_eq!(explorer.handle(ExploreCommand::Open(Found::Shrunk), &session), Effect::Nothing);
    assert!(matches!(explorer.handle(ExploreCommand::Open(Found::Original), &session), Effect::Open(_)));
}

#[test]
fn what_cannot_be_searched_is_refused_with_a_sentence() {
    let (mut explorer, session) = (Explorer::default(), session("vector-clocks", &[]));
    for rule in session.lab().spec().rules {
        explorer.handle(ExploreCommand::Watch(rule.name), &session);
    }
    assert_eq!(
        explorer.handle(ExploreCommand::Start, &session),
        Effect::Refuse("Select at least one rule to check.".into())
    );
    explorer.handle(ExploreCommand::Watch(session.lab().spec().rules[0].name), &session);
    explorer.handle(ExploreCommand::Source(Source::Seeds), &session);
    assert!(matches!(explorer.handle(ExploreCommand::Start, &session), Effect::Refuse(_)));
    explorer.handle(ExploreCommand::Source(Source::Random), &session);
    begun(&mut explorer, &session);
}

#[test]
fn a_run_that_is_made_small_must_break_a_rule() {
    let (mut explorer, session) = (Explorer::default(), session("vector-clocks", &[]));
    let Effect::Begin(job) = explorer.handle(ExploreCommand::Shrink, &session) else { panic!("it begins") };
    assert!(work(&mut explorer, &job).starts_with("The search failed."));
    let State::Over(outcome) = &explorer.state else { panic!("it is over") };
    assert!(outcome.error.is_some() && outcome.small.is_none());
}

#[test]
fn what_was_chosen_for_one_run_does_not_hold_for_another() {
    let mut explorer = Explorer::default();
    let (one, other) = (session("total-order", &[]), session("total-order", &["no-tiebreak"]));
    explorer.handle(ExploreCommand::Break("no-acks"), &one);
    assert_eq!(explorer.broken(&one), ["no-acks"]);
    assert_eq!(explorer.broken(&other), ["no-tiebreak"]);
    explorer.handle(ExploreCommand::Watch("total-order"), &one);
    assert!(!explorer.watches(&one, "total-order"));
    assert!(explorer.watches(&session("causal-kv", &[]), "total-order"));
}
