//! The stops of a presentation.

use crate::guide::PlaybackTarget;
use crate::session::{PresentationPlan, Session};
use lightcone_labs as labs;
use lightcone_labs::BUILT_IN;

#[test]
fn a_presentation_without_steps_goes_back_from_a_violation() {
    let builtin = labs::LABS[0]
        .spec()
        .scenario("broken-no-merge")
        .expect("the lab and scenario are built in");
    let mut scenario = labs::parse(&builtin.json()).expect("built-in scenarios parse");
    scenario.title.clear();
    let mut s = Session::new(BUILT_IN, scenario);
    let plan = PresentationPlan::from_session(&s);
    s.go_to_violation(false);
    assert_eq!(plan.current_stop(&s), Some(plan.run.violations()[0].id));
    PlaybackTarget::after_event(
        &plan.run,
        plan.previous_stop(&s).expect("a message was sent"),
    )
    .jump(&mut s);
    assert!(!s.run().is_violated());
}

#[test]
fn a_presentation_plays_from_step_to_step_past_other_violations() {
    let builtin = labs::find("raft-lock")
        .and_then(|lab| lab.spec().scenario("broken-joint"))
        .expect("the lab and scenario are built in");
    let mut s = Session::new(
        BUILT_IN,
        labs::parse(&builtin.json()).expect("built-in scenarios parse"),
    );
    let (plan, mut stops) = (PresentationPlan::from_session(&s), Vec::new());
    while let Some(id) = plan.next_stop(&s) {
        s.playback.ignore_stops();
        let target = PlaybackTarget::after_event(&plan.run, id)
            .play_or_jump(&mut s, true)
            .expect("the step is ahead");
        while s.playback.view_us() < target.at_us as f64 {
            assert!(s.tick(0.1), "playback stopped before event {id}");
        }
        target.jump(&mut s);
        assert!(plan.is_up_to_date(&s) && plan.current_stop(&s) == Some(id));
        assert_eq!(plan.previous_stop(&s), stops.last().copied());
        stops.push(id);
    }
    assert_eq!(stops.len(), 3);
    s.apply_action_json(r#"{"crash":{"node":"S2"}}"#)
        .expect("the action is valid");
    assert!(
        !plan.is_up_to_date(&s)
            && PresentationPlan::from_session(&s)
                .steps
                .events
                .iter()
                .all(|event| event.is_automatic())
    );
}
