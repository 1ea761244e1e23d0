//! Long seeks and rebuilds.

use crate::session::player::cursor::SYNCHRONOUS_RECORDS_MAX;
use crate::session::{PlayerCommand, RECORDS_MAX, SeekProgress, Session};
use lightcone_labs::{self as labs, BUILT_IN, LABS};

fn long_session(until_ms: u64) -> Session {
    let text = format!(r#"{{"format":"lightcone/1","lab":"raft-lock","until_ms":{until_ms}}}"#);
    let mut session = Session::new(BUILT_IN, labs::parse(&text).expect("a scenario"));
    session.player.playback.pause();
    session
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_long_seek_in_slices_equals_a_direct_seek() {
    let mut sliced = long_session(300_000);
    sliced
        .viewer()
        .handle_player_command(PlayerCommand::SeekEdge { end: true });
    assert!(
        sliced.player.playback.long_seek_target_us().is_some()
            && sliced.run().trace().len() <= SYNCHRONOUS_RECORDS_MAX + 100
    );
    let mut frames = 0;
    while sliced.viewer().continue_long_seek(|| true) == SeekProgress::InProgress {
        sliced.viewer().show_long_seek_progress();
        frames += 1;
    }
    assert!(frames > 10, "{frames}");
    let mut direct = long_session(300_000);
    direct.viewer().seek_time(3e8);
    assert_eq!(
        sliced.player.playback.view_us(),
        direct.player.playback.view_us()
    );
    assert_eq!(sliced.run().hash(), direct.run().hash());
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_long_seek_stops_when_cancelled_or_at_the_record_limit() {
    let mut session = long_session(3_600_000_000);
    session
        .viewer()
        .handle_player_command(PlayerCommand::SeekEdge { end: true });
    session.viewer().continue_long_seek(|| true);
    session.viewer().cancel_long_seek();
    assert_eq!(session.player.playback.long_seek_target_us(), None);
    assert_eq!(
        session.player.playback.view_us(),
        session.run().now_us() as f64
    );
    // Going somewhere else stops it, too.
    session
        .viewer()
        .handle_player_command(PlayerCommand::SeekEdge { end: true });
    session
        .viewer()
        .handle_player_command(PlayerCommand::Seek(1000.0));
    assert_eq!(
        (
            session.player.playback.long_seek_target_us(),
            session.player.playback.view_us()
        ),
        (None, 1000.0)
    );
    session
        .viewer()
        .handle_player_command(PlayerCommand::SeekEdge { end: true });
    assert_eq!(
        session.viewer().continue_long_seek(|| false),
        SeekProgress::RecordLimitReached
    );
    assert!(session.run().trace().len() >= RECORDS_MAX);
}

fn session_with_display_setting() -> (Session, &'static str) {
    let lab = LABS
        .iter()
        .find(|lab| lab.spec().shows.is_some())
        .expect("some lab shows one thing");
    let json = lab.spec().scenarios[1].json();
    let mut session = Session::new(BUILT_IN, labs::parse(&json).expect("a scenario"));
    session.player.playback.pause();
    session.viewer().seek_time(1e9);
    (
        session,
        lab.spec().shows.expect("the lab has a display setting"),
    )
}

fn set_and_rebuild(session: &mut Session, field: &'static str, json: &str) {
    session
        .document
        .set_display_setting(field, json)
        .expect("the display setting is valid");
    while session.continue_rebuild(|| true) {}
}

#[test]
fn a_display_setting_changes_only_the_view() {
    let (mut session, field) = session_with_display_setting();
    let scenario = session.document.scenario();
    session.viewer().seek_time(60_000.0);
    session
        .apply_action_json(r#"{"crash":{"node":"C2"}}"#)
        .expect("the action is valid");
    session.settle();
    session.viewer().seek_time(70_000.0);
    session.player.playback.set_playing(true);
    session.viewer().zoom(0.5, 0.5);
    session.view.selection.select(Some(12));
    let state = |s: &Session| {
        (
            s.run().trace().len(),
            s.run().position(),
            s.run().hash(),
            s.player.playback.view_us(),
            s.view.viewport.window(),
            s.view.selection.selected(),
        )
    };
    let before = state(&session);
    let bands = session.run().trace().bands.len();
    let undo = session.document.undo_history.undo_label().map(String::from);
    set_and_rebuild(&mut session, field, "\"a\"");
    assert_eq!(state(&session), before);
    assert_ne!(session.run().trace().bands.len(), bands);
    assert!(session.player.playback.is_playing());
    assert_eq!(
        session.document.undo_history.undo_label().map(String::from),
        undo
    );
    // The value survives undo and branch changes.
    session.enter_branch(0);
    let has_setting = |s: &Session| s.run().scenario().to_json().contains("\"show\":\"a\"");
    assert!(has_setting(&session));
    session.enter_branch(1);
    session.undo();
    assert!(has_setting(&session));
    // The default value is omitted from the scenario.
    while session.undo().is_some() {}
    set_and_rebuild(&mut session, field, "\"\"");
    assert_eq!(session.document.scenario().setup, scenario.setup);
}

#[test]
fn an_action_during_a_rebuild_is_in_the_rebuilt_run() {
    let (mut session, field) = session_with_display_setting();
    session
        .document
        .set_display_setting(field, "\"a\"")
        .expect("the display setting is valid");
    session
        .apply_action_json(r#"{"pause":{"node":"C1"}}"#)
        .expect("the action is valid");
    while session.continue_rebuild(|| true) {}
    assert!(session.run().scenario().to_json().contains("pause"));
    assert!(session.document.set_display_setting(field, "7").is_err());
}
