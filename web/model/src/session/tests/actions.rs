//! Acting in the past.

use crate::session::{Session, default_session};
use lightcone_labs::{self as labs, BUILT_IN};
use lightcone_trace::{Action, MessageChange, RecordKind};

/// Crashes P2 at the end of the first scenario, restarts it, and goes back to before that.
fn crashed_and_rewound() -> (Session, u32) {
    let mut session = default_session();
    session.player.playback.pause();
    session.viewer().seek_end();
    let end = session.run().position();
    session.apply_action(Action::Crash(1));
    session.apply_action(Action::Restart(1));
    assert_eq!(session.document.tree().branches().len(), 1);
    session.viewer().seek_event(end - 1);
    (session, end)
}

fn count_crashes(session: &mut Session) -> usize {
    let at_us = session.end_us() + 1e6;
    session.viewer().seek_time(at_us);
    let trace = session.run().trace();
    trace.ids_of(lightcone_trace::RecordKind::Crash).count()
}

#[test]
fn the_api_acting_in_the_past_leaves_later_user_actions_in_the_old_branch() {
    let (mut session, _) = crashed_and_rewound();
    let planned = session.run().scenario().acts.len();
    session
        .apply_action_json(r#"{"crash":{"node":"P3"}}"#)
        .expect("the action is valid");
    assert_eq!(
        (
            session.document.tree().branches().len(),
            session.run().scenario().acts.len()
        ),
        (2, planned - 1)
    );
    assert_eq!(count_crashes(&mut session), 1);
    session.enter_branch(0);
    assert_eq!(count_crashes(&mut session), 1, "the old future has its own");
    assert_eq!(
        session
            .document
            .action_rows()
            .iter()
            .filter(|row| row.is_user_added)
            .count(),
        2
    );
}

#[test]
fn dropping_a_past_message_keeps_the_other_actions() {
    let (mut session, end) = crashed_and_rewound();
    // One action that waits for a record, too.
    session.viewer().seek_event(end - 2);
    session.apply_action(Action::Pause(0));
    let planned = session.run().scenario().acts.len();
    let message = 0;
    session.change_sent_message(message, lightcone_trace::MessageChange::Drop);
    let rows = session.document.action_rows();
    assert_eq!(rows.len(), planned + 1);
    assert_eq!(
        rows.iter().filter(|row| row.is_user_added).count(),
        4,
        "the crash, the restart, the pause and the loss"
    );
    assert!(
        rows.iter()
            .any(|row| row.label == "pause P1" && row.at_us.is_some())
    );
}

/// The first scenario, fully simulated, with the cursor at `at_us`.
fn session_rewound_to(at_us: f64) -> Session {
    let mut s = default_session();
    s.viewer().seek_time(1e6);
    s.viewer().seek_time(at_us);
    s.player.playback.pause();
    s
}

fn play_to_effect(s: &mut Session) -> Option<String> {
    assert!(s.player.playback.is_playing(), "it plays on by itself");
    while s.player.playback.is_playing() {
        s.tick(0.016);
    }
    s.player.playback.take_effect_description()
}

#[test]
fn an_action_in_the_past_plays_to_its_first_effect() {
    let mut s = session_rewound_to(20_000.0);
    let message = s.frame().in_flight[0]
        .message
        .expect("a message is under way");
    let due_us = s.run().trace().message(message).due_us;
    s.change_sent_message(message, MessageChange::Drop);
    let description = play_to_effect(&mut s).expect("the action has an effect");
    assert_eq!(s.player.playback.now_us(), due_us);
    assert!(
        description.starts_with("No longer happens"),
        "{description}"
    );
    assert!(
        s.document
            .tree()
            .current()
            .name
            .contains(&s.run().message_label(message)),
        "{}",
        s.document.tree().current().name
    );

    let mut s = session_rewound_to(20_000.0);
    s.change_sent_message(message, MessageChange::DeliverIn(90_000));
    play_to_effect(&mut s).expect("the delayed message arrives");
    assert_eq!(
        s.player.playback.now_us(),
        s.run().trace().message(message).sent_us + 90_000
    );
    let selected = s.view.selection.selected()[0].expect("the arrival is selected");
    assert_eq!(
        (
            s.run().trace().record(selected).kind,
            s.run().trace().record(selected).message
        ),
        (RecordKind::Receive, message)
    );

    let mut s = session_rewound_to(20_000.0);
    s.apply_action_json(
        r#"{"request":{"node":"P3","op":"send","args":{"to":"P1","message":"x"}}}"#,
    )
    .expect("the action is valid");
    let description = play_to_effect(&mut s).expect("the message arrives");
    assert!(description.contains("P1"), "{description}");
}

#[test]
fn no_effect_is_awaited_at_the_latest_event_or_after_stepping() {
    let mut s = default_session();
    s.viewer().seek_time(20_000.0);
    s.player.playback.pause();
    s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
        .expect("the action is valid");
    assert!(!s.player.playback.is_playing() && !awaits_effect(&mut s));
    let mut s = session_rewound_to(20_000.0);
    s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
        .expect("the action is valid");
    assert!(s.player.playback.is_playing() && awaits_effect(&mut s));
    s.viewer().step(true);
    assert!(!s.player.playback.is_playing() && !awaits_effect(&mut s));
    // An effect awaited in one branch must not stop another.
    let mut s = session_rewound_to(20_000.0);
    let main = s.document.tree().current().id;
    s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
        .expect("the action is valid");
    assert!(awaits_effect(&mut s));
    s.enter_branch(main);
    assert!(!awaits_effect(&mut s));
}

#[test]
fn a_crash_in_the_middle_has_an_effect_in_every_lab() {
    for lab in labs::LABS {
        let mut s = Session::new(
            BUILT_IN,
            labs::parse(&lab.spec().scenarios[0].json()).expect("built-in scenarios parse"),
        );
        let until = s.run().scenario().until_us as f64;
        s.viewer().seek_time(until);
        s.viewer().seek_time(until / 4.0);
        s.apply_action(Action::Crash(0));
        if s.document.refusal().is_some() {
            continue;
        }
        let description = play_to_effect(&mut s);
        assert!(
            description.is_some() || !s.run().violations().is_empty(),
            "{}",
            lab.spec().id
        );
    }
}

fn awaits_effect(s: &mut Session) -> bool {
    let effect = s.player.playback.take_awaited_effect();
    s.player.playback.await_effect(effect.clone());
    effect.is_some()
}
