//! Branches, undo and comparisons.

use crate::session::document::undo::UNDO_STEPS_MAX;
use crate::session::{SavedSession, Session, default_scenario, default_session};
use lightcone_engine as engine;
use lightcone_labs::BUILT_IN;

fn crash_json(node: &str) -> String {
    format!("{{\"crash\":{{\"node\":\"{node}\"}}}}")
}

/// The first scenario, played to its end and then branched by crashing P2 at 60 ms.
fn branched_session() -> Session {
    let mut session = default_session();
    session.player.playback.pause();
    let at_us = session.document.branch_end_us();
    session.viewer().seek_time(at_us);
    session.viewer().seek_time(60_000.0);
    session
        .apply_action_json(&crash_json("P2"))
        .expect("the action is valid");
    session
}

#[test]
fn acting_in_the_past_forks_but_acting_at_the_latest_event_does_not() {
    let completed = engine::run(default_scenario(BUILT_IN));
    let mut session = branched_session();
    assert_eq!(session.document.tree().branches().len(), 2);
    assert_eq!(session.document.tree().current().name, "crash P2 at 60 ms");
    session
        .apply_action_json(&crash_json("P3"))
        .expect("the action is valid");
    assert_eq!(session.document.tree().branches().len(), 2);
    let branch_scenario = session.run().scenario().clone();
    session.enter_branch(0);
    assert_eq!(
        (session.run().trace().len(), session.run().hash()),
        (completed.trace().len(), completed.hash())
    );
    assert!((session.player.playback.view_us() - 60_000.0).abs() < 0.5);
    session.enter_branch(1);
    assert_eq!(*session.run().scenario(), branch_scenario);
}

#[test]
fn planned_actions_survive_an_earlier_action() {
    let mut session = default_session();
    session.viewer().seek_time(60_000.0);
    let planned = session.run().scenario().acts.len();
    session
        .apply_action_json(&crash_json("P2"))
        .expect("the action is valid");
    assert_eq!(
        (
            session.document.tree().branches().len(),
            session.run().scenario().acts.len()
        ),
        (1, planned + 1)
    );
    // Settling drops planned actions, so it creates a branch.
    session.settle();
    assert_eq!(session.document.tree().branches().len(), 2);
    session.enter_branch(0);
    assert_eq!(session.run().scenario().acts.len(), planned + 1);
}

#[test]
fn every_change_can_be_undone_and_redone() {
    let mut session = branched_session();
    session.rename_branch(1, "mine");
    let next = session.with_seed("77").expect("a seed");
    session.replace(next, "seed".into());
    let next = session.with_switch_toggled(session.lab().spec().switches[0].name);
    session.replace(next, "switch".into());
    session.delete_branch(0);
    session.fork_at_cursor();
    session.replace(default_session(), "open".into());
    let state = |s: &mut Session| {
        let saved = s.snapshot_for_storage(String::new());
        let branches: Vec<String> = saved
            .tree
            .branches()
            .iter()
            .map(|b| format!("{} {} {:?}", b.id, b.name, b.scenario))
            .collect();
        (branches, saved.at_us, saved.position, s.run().hash())
    };
    let mut states = vec![state(&mut session)];
    while session.undo().is_some() {
        states.push(state(&mut session));
    }
    assert_eq!(states.len(), 8);
    for pair in states.windows(2) {
        assert_ne!(pair[0], pair[1]);
    }
    // Back at the beginning: one branch, nothing done, its future still known.
    assert_eq!(session.document.tree().branches().len(), 1);
    assert_eq!(
        session.run().hash(),
        engine::run(default_scenario(BUILT_IN)).hash()
    );
    for expected in states.iter().rev().skip(1) {
        assert!(session.redo().is_some());
        assert_eq!(state(&mut session), *expected);
    }
    assert!(session.redo().is_none());
}

#[test]
fn a_change_clears_the_redo_stack_and_the_undo_stack_is_bounded() {
    let mut session = branched_session();
    session.undo();
    session.rename_branch(0, "x");
    assert_eq!(session.document.undo_history.redo_label(), None);
    for i in 0..2 * UNDO_STEPS_MAX {
        session.rename_branch(0, &i.to_string());
    }
    assert_eq!(
        std::iter::from_fn(|| session.undo()).count(),
        UNDO_STEPS_MAX
    );
}

#[test]
fn a_cursor_between_simultaneous_events_is_restored() {
    let mut session = default_session();
    session.viewer().seek_time(1e9);
    let trace = session.run().trace();
    let simultaneous =
        (4..trace.len()).find(|&id| trace.record(id).at_us == trace.record(id - 1).at_us);
    session
        .viewer()
        .seek_event(simultaneous.expect("two events at once") - 1);
    let position = session.run().position();
    let saved = session.snapshot_for_storage("x".into());
    let restored = Session::from_saved(
        BUILT_IN,
        SavedSession::parse(BUILT_IN, &saved.to_json(None)).expect("saved text parses"),
    );
    assert_eq!(
        (restored.run().position(), &restored.frame()),
        (position, &session.frame())
    );
    assert_eq!(restored.run().trace().len(), session.run().trace().len());
    session.rename_branch(0, "x");
    session.viewer().seek_time(0.0);
    session.undo();
    assert_eq!(session.run().position(), position);
    // The same by a link.
    let pairs = session.link_fields();
    let mut linked = Session::new(BUILT_IN, session.document.scenario());
    linked.viewer().seek_time(session.player.playback.view_us());
    let _ = linked
        .apply_link_fields(|key| pairs.iter().find(|(k, _)| k == key).map(|(_, v)| v.clone()));
    assert_eq!(
        (linked.run().position(), linked.view_settings()),
        (position, session.view_settings())
    );
}

#[test]
fn a_comparison_finds_the_first_difference_and_follows_changes() {
    let mut session = branched_session();
    session.compare_with(Some(0));
    let first = session
        .document
        .comparison()
        .as_ref()
        .and_then(|c| c.first_difference.clone())
        .expect("the branches differ");
    assert_eq!(first.at_us, 60_000);
    assert_eq!(session.run().label(first.record), "crash");
    session.viewer().go_to_first_difference();
    assert_eq!(session.player.playback.now_us(), 60_000);
    session.viewer().seek_time(100_000.0);
    session.sync_compared_cursor();
    let position = |s: &Session| s.document.comparison().as_ref().map(|c| c.run.position());
    assert_eq!(
        position(&session),
        Some(
            engine::run(default_scenario(BUILT_IN))
                .trace()
                .count_until(100_000)
        )
    );
    // Entering the compared branch swaps the sides; deleting it ends the comparison.
    session.enter_branch(0);
    assert_eq!(
        session.document.comparison().as_ref().map(|c| c.branch),
        Some(1)
    );
    session.delete_branch(1);
    assert!(session.document.comparison().is_none());
}

#[test]
fn the_current_branch_can_be_deleted_unless_it_is_the_last() {
    let mut session = branched_session();
    session.delete_branch(1);
    assert_eq!(session.document.tree().current().id, 0);
    session.delete_branch(0);
    assert_eq!(session.document.tree().branches().len(), 1);
    session.undo();
    assert_eq!(session.document.tree().current().name, "crash P2 at 60 ms");
}

#[test]
fn a_seed_is_a_whole_number() {
    let session = default_session();
    for invalid in ["", "x", "-1", "1.5", "18446744073709551616"] {
        assert!(session.with_seed(invalid).is_err(), "{invalid}");
    }
    let next = session
        .with_seed(" 18446744073709551615 ")
        .expect("the largest seed is valid");
    assert_eq!(next.run().scenario().seed, u64::MAX);
}
