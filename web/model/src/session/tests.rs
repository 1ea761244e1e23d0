//! The session without a browser.

mod actions;
mod branching;
mod drawing;
mod moments;
mod program;
mod story;
mod time_sliced;
mod view;
mod view_settings;

use super::{Session, default_session};
use lightcone_labs::{self as labs, BUILT_IN, LABS};
use lightcone_trace::frame::ProcessFrame;
use lightcone_trace::{Action, RecordKind};

#[test]
fn playing_reaches_the_end_and_stops_there() {
    let mut session = default_session();
    for _ in 0..100_000 {
        session.tick(0.016);
    }
    assert!(!session.player.playback.is_playing() && session.is_at_end());
    assert_eq!(
        session.player.playback.view_us(),
        session.run().scenario().until_us as f64
    );
}

#[test]
fn an_action_at_the_end_plays_until_it_has_an_effect() {
    let play_after_action = |lab: &str, action: &str| {
        let spec = labs::find(lab).expect("a lab").spec();
        let mut session = Session::new(
            BUILT_IN,
            labs::parse(&spec.scenarios[0].json()).expect("a scenario"),
        );
        session.viewer().seek_end();
        session.player.playback.pause();
        session
            .apply_action_json(action)
            .expect("the action is valid");
        while session.player.playback.is_playing() {
            session.tick(0.016);
        }
        session
    };
    let caches = play_after_action(
        "mesi",
        r#"{"request":{"node":"C1","op":"read","args":{"key":"k9"}}}"#,
    );
    let trace = caches.run().trace();
    let count_kind = |kind| trace.ids_of(kind).count();
    assert_eq!(
        count_kind(RecordKind::Reply),
        count_kind(RecordKind::Request),
        "the read is answered at {}",
        caches.player.playback.view_us()
    );
    let cluster = play_after_action("raft-lock", r#"{"crash":{"node":"S2"}}"#);
    let leads = |process: &ProcessFrame| {
        process
            .band
            .as_ref()
            .is_some_and(|band| band.word == "leader")
    };
    assert!(
        cluster.frame().processes.iter().any(leads),
        "somebody else leads: {:?}",
        cluster.player.playback.view_us()
    );
}

#[test]
fn actions_in_the_middle_replay_to_the_same_trace() {
    let mut session = default_session();
    session.viewer().seek_time(60_000.5);
    session
        .apply_action_json(r#"{"crash":{"node":"P2"}}"#)
        .expect("the action is valid");
    session.viewer().step(true);
    session.viewer().step(true);
    session.viewer().step(false);
    session
        .apply_action_json(r#"{"request":{"node":"P1","op":"multicast","args":{"message":"x"}}}"#)
        .expect("the action is valid");
    session.viewer().seek_time(400_000.0);
    let text = session.document.scenario().to_json();
    let replay = lightcone_engine::run(labs::parse(&text).expect("what was saved can be read"));
    assert_eq!(replay.hash(), session.run().hash());
}

#[test]
fn playback_stops_at_the_first_violation() {
    let spec = LABS[0].spec();
    let broken = spec
        .scenario(spec.switches[0].scenario)
        .expect("the lab and scenario are built in");
    let mut session = Session::new(BUILT_IN, labs::parse(&broken.json()).expect("a scenario"));
    while session.player.playback.is_playing() {
        session.tick(0.016);
    }
    let violation = session.run().violations().remove(0);
    assert_eq!(session.run().position(), violation.id + 1);
    assert_eq!(
        session.view.selection.selected()[0],
        violation.events.last().copied()
    );
}

#[test]
fn fewer_processes_keep_the_actions_that_are_still_valid() {
    let session = default_session();
    let smaller = session
        .with_setup("processes", "2")
        .expect("two are enough");
    assert!(smaller.run().scenario().acts.len() < session.run().scenario().acts.len());
    assert!(session.with_setup("processes", "99").is_err());
}

#[test]
fn two_actions_in_a_row_at_the_end_stay_in_one_branch() {
    for lab in labs::LABS {
        let mut session = Session::new(
            BUILT_IN,
            labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario"),
        );
        session.viewer().seek_end();
        for _ in 0..2 {
            let action = session
                .run()
                .scenario()
                .acts
                .iter()
                .rev()
                .find_map(|planned| match &planned.act {
                    action @ Action::Request(_) => Some(action.clone()),
                    _ => None,
                });
            session.apply_action(action.expect("the scenario has a request"));
            session.tick(0.02);
        }
        assert_eq!(
            session.document.tree().branches().len(),
            1,
            "{}",
            lab.spec().id
        );
    }
}
