//! Tests of challenges.

use super::*;
use crate::page::jobs::JobRunner;
use lightcone_labs::{self as labs, BUILT_IN, LABS};
use lightcone_trace::ActionTime;

fn session_from_effect(effect: ChallengeEffect) -> Session {
    match effect {
        ChallengeEffect::Open(scenario) => Session::new(BUILT_IN, *scenario),
        other => panic!("a scenario is opened: {other:?}"),
    }
}

#[test]
fn every_challenge_starts_without_a_violation_and_has_hints() {
    for lab in LABS {
        for switch in challenge_switches(*lab) {
            let mut challenge = ChallengeState::default();
            let session = session_from_effect(challenge.handle(
                ChallengeCommand::Start(switch.name),
                &Session::new(BUILT_IN, Scenario::empty(*lab)),
            ));
            let start = session.run().scenario().clone();
            assert!(start.setup.broken.contains(&switch.name), "{}", switch.name);
            assert!(
                !lightcone_engine::run(start).is_violated(),
                "{}",
                switch.name
            );
            let (watch, kinds) = challenge
                .active
                .expect("a card")
                .demo_hint()
                .expect("the scenario is there");
            assert!(!watch.is_empty() && !kinds.is_empty(), "{}", switch.name);
            assert!(lab.spec().rule(switch.rule).is_some(), "{}", switch.name);
        }
    }
}

#[test]
fn a_reverse_challenge_is_solved_if_the_run_fails_without_the_rule() {
    let lab = labs::find("vector-clocks").expect("the lab");
    let switch = challenge_switches(lab).next().expect("a card");
    let mut challenge = ChallengeState::default();
    let mut session = session_from_effect(challenge.handle(
        ChallengeCommand::StartReverse(switch.name),
        &Session::new(BUILT_IN, Scenario::empty(lab)),
    ));
    assert!(session.run().scenario().setup.broken.is_empty());
    assert!(
        matches!(challenge.handle(ChallengeCommand::ReplayWithoutRule, &session), ChallengeEffect::ShowError(message) if message.contains("first"))
    );
    let action = |text: &str| {
        let head = "{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",\"acts\":[{\"at_ms\":0,\"act\":{\"request\":{\"node\":\"P1\",\"op\":";
        labs::parse(&format!("{head}{text}}}}}}}]}}"))
            .expect("a scenario")
            .acts
            .remove(0)
            .act
    };
    session.apply_action(action("\"local\""));
    assert!(
        matches!(challenge.handle(ChallengeCommand::ReplayWithoutRule, &session), ChallengeEffect::ShowError(message) if message.contains("passes even"))
    );
    session.apply_action(action(
        "\"send\",\"args\":{\"to\":\"P2\",\"message\":\"a\"}",
    ));
    session.viewer().seek_time(1e6);
    let ChallengeEffect::OpenFailingRun(failing_run) =
        challenge.handle(ChallengeCommand::ReplayWithoutRule, &session)
    else {
        panic!("it goes wrong without the rule")
    };
    assert_eq!(failing_run.rule, switch.rule);
    assert!(
        challenge.is_reverse_solved("vector-clocks", switch.name)
            && !challenge.is_solved("vector-clocks", switch.name)
    );
    assert!(
        ChallengeState::from_text(BUILT_IN, &challenge.to_text())
            .is_reverse_solved("vector-clocks", switch.name)
    );
}

#[test]
fn a_challenge_is_solved_by_the_users_actions_and_not_by_the_reference_solution() {
    let lab = labs::find("vector-clocks").expect("the lab");
    let switch = challenge_switches(lab).next().expect("a card");
    let mut challenge = ChallengeState::default();
    let initial = Session::new(BUILT_IN, Scenario::empty(lab));
    let mut session =
        session_from_effect(challenge.handle(ChallengeCommand::Start(switch.name), &initial));
    assert_eq!(challenge.record_solution(&session), None);
    assert_eq!(
        challenge.handle(ChallengeCommand::Hint, &session),
        ChallengeEffect::None
    );
    assert_eq!(
        challenge.handle(ChallengeCommand::Hint, &session),
        ChallengeEffect::None
    );
    let ChallengeEffect::StartJob(job) = challenge.handle(ChallengeCommand::Hint, &session) else {
        panic!("the machine begins")
    };
    let mut runner = JobRunner::from_json(BUILT_IN, &job.to_json());
    while let Some(message) = runner.step() {
        challenge.handle_worker_message(BUILT_IN, message);
    }
    assert_eq!(
        challenge.handle(ChallengeCommand::Hint, &session),
        ChallengeEffect::None
    );
    let ChallengeEffect::OpenFailingRun(failing_run) =
        challenge.handle(ChallengeCommand::OpenReferenceSolution, &session)
    else {
        panic!("the machine has a run")
    };
    let mut reference = Session::new(
        BUILT_IN,
        labs::parse(&failing_run.scenario).expect("a scenario"),
    );
    reference.go_to_violation(failing_run.settle);
    assert_eq!(challenge.record_solution(&reference), None);
    // The user repeats the computer's solution.
    for planned in reference.run().scenario().acts.clone() {
        if let ActionTime::At(us) = planned.when {
            session.viewer().seek_time(us as f64);
        }
        session.apply_action(planned.act);
    }
    session.go_to_violation(failing_run.settle);
    // The challenge survives a reload.
    let mut later = ChallengeState::from_text(BUILT_IN, &challenge.to_text());
    assert!(later.is_solved_by_run(&session));
    assert!(later.record_solution(&session).is_some() && !later.to_text().contains("now:"));
    let notice = challenge
        .record_solution(&session)
        .expect("the run solves the challenge");
    let rule = session.run().violations()[0].rule;
    assert_eq!(
        notice,
        format!(
            "Solved! Your actions exposed the mistake: the rule “{}” is violated.",
            identifier_to_words(rule)
        )
    );
    assert_eq!(challenge.record_solution(&session), None);
    assert!(challenge.is_solved("vector-clocks", switch.name));
    let restored = ChallengeState::from_text(BUILT_IN, &challenge.to_text());
    assert!(
        restored.is_solved("vector-clocks", switch.name)
            && !restored.is_solved("vector-clocks", "other")
    );
}
