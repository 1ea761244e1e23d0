//! Steps, their editor, and what plays after an action.

use crate::features::actions::faults::{FaultOption, crash_options, partition_options};
use crate::page::command::Command;
use crate::session::{Session, StepEdit, ViewCommand};
use lightcone_labs::{self as labs, BUILT_IN};
use lightcone_spec::LinkChange;
use lightcone_trace::{Action, RecordId, RecordKind};

fn open(lab: &str, scenario: &str) -> Session {
    let builtin = labs::find(lab)
        .expect("a lab")
        .spec()
        .scenario(scenario)
        .expect("a scenario");
    let mut session = Session::new(
        BUILT_IN,
        labs::parse(&builtin.json()).expect("a valid scenario"),
    );
    session.viewer().update_framing();
    session
}

fn open_at_end(lab: &str, scenario: &str) -> Session {
    let mut session = open(lab, scenario);
    session.viewer().seek_edge(true);
    session
}

fn texts(session: &Session) -> Vec<&str> {
    session
        .view
        .story
        .steps()
        .iter()
        .map(|step| step.event.step.says.as_str())
        .collect()
}

fn play_to_end(session: &mut Session) {
    while session.player.playback.is_playing() {
        session.viewer().update_framing();
        session.tick(0.1);
    }
}

fn perform(session: &mut Session, action: Action) {
    session.apply_action(action);
    session.play_consequences();
    play_to_end(session);
}

fn leaders(session: &Session) -> Vec<&str> {
    let processes = session.frame().processes.iter();
    processes
        .filter(|p| p.band.as_ref().is_some_and(|band| band.word == "leader"))
        .map(|p| p.name.as_str())
        .collect()
}

fn action_of(options: Vec<FaultOption>, label: &str) -> Action {
    match options
        .into_iter()
        .find(|option| option.label == label)
        .expect(label)
        .command
    {
        Command::Action(action) => action,
        other => panic!("{label} is {other:?}"),
    }
}

#[test]
fn forward_and_back_visit_every_step_between_the_start_and_the_end() {
    for lab in labs::LABS {
        let mut session = open(lab.spec().id, "intro");
        let count = session.view.story.steps().len();
        assert!(count >= 3, "{}", lab.spec().id);
        session.viewer().seek_edge(false);
        for index in session
            .view
            .story
            .current_step(session.run())
            .map_or(0, |current| current + 1)..count
        {
            session.viewer().seek_step(true);
            assert_eq!(
                session.view.story.current_step(session.run()),
                Some(index),
                "{}",
                lab.spec().id
            );
        }
        for index in (0..count - 1).rev() {
            session.viewer().seek_step(false);
            assert_eq!(
                session.view.story.current_step(session.run()),
                Some(index),
                "{}",
                lab.spec().id
            );
        }
        session.viewer().go_to_step(count - 1);
        session.viewer().seek_step(true);
        assert!(session.is_at_end(), "{}", lab.spec().id);
    }
}

#[test]
fn playback_rests_for_a_second_at_each_step() {
    let mut session = open("raft-lock", "intro-crash");
    let mut frames_at_step = vec![0; session.view.story.steps().len()];
    while session.player.playback.is_playing() {
        session.tick(0.05);
        let step = session
            .view
            .story
            .steps()
            .iter()
            .position(|step| step.at_us as f64 == session.player.playback.view_us());
        step.into_iter()
            .for_each(|index| frames_at_step[index] += 1);
    }
    assert!(
        frames_at_step
            .iter()
            .all(|frames| (19..=30).contains(frames)),
        "{frames_at_step:?}"
    );
    assert!(session.is_at_end());
}

#[test]
fn an_isolated_leader_is_replaced_beyond_the_scenarios_end() {
    let mut session = open("raft-lock", "first-election");
    let end_us = session.end_us();
    session.viewer().seek_time(840_000.0);
    let old_leader = leaders(&session)[0].to_string();
    let isolate = action_of(
        partition_options(&session),
        &format!("Isolate {old_leader}"),
    );
    perform(&mut session, isolate);
    assert!(session.end_us() > end_us && session.is_at_end());
    let new_leader = leaders(&session)
        .into_iter()
        .find(|name| *name != old_leader)
        .expect("a new leader");
    let sentences = texts(&session);
    let cause = format!("{old_leader} is cut off from the others.");
    let tells_win = |text: &str| text.contains(new_leader) && text.contains("for term 2 and wins");
    // The followers' wait for their timeout starts a new step.
    assert!(
        sentences
            .windows(2)
            .any(|pair| pair[0].starts_with(&cause) && tells_win(pair[1])),
        "{sentences:?}"
    );
    let reason = session
        .run()
        .rule_for_event(session.view.story.steps()[0].explained)
        .map(|(text, _)| text);
    assert_eq!(
        reason,
        Some(format!("A majority has voted for {old_leader} in term 1."))
    );
}

#[test]
fn a_users_own_steps_stay_and_later_actions_add_theirs() {
    let mut scenario = open_at_end("raft-lock", "intro").document.scenario();
    let mut steps = scenario.effective_steps();
    steps.remove(1);
    scenario.set_own_steps(steps);
    let mut session = Session::new(BUILT_IN, scenario);
    session.viewer().seek_edge(true);
    let before: Vec<String> = texts(&session).into_iter().map(String::from).collect();
    let crash = action_of(crash_options(&session), "Crash S1");
    perform(&mut session, crash);
    assert_eq!(texts(&session)[..before.len()], before);
    assert!(texts(&session)[before.len()].starts_with("S1 crashes. "));
    let reopened = Session::new(
        BUILT_IN,
        labs::parse(&session.document.scenario().to_json()).expect("a saved scenario"),
    );
    assert_eq!(texts(&reopened), texts(&session));
    let offered: Vec<String> = crash_options(&session)
        .into_iter()
        .map(|option| option.label)
        .collect();
    assert_eq!(offered[..2], ["Restart S1", "Crash leader"]);
}

#[test]
fn a_minority_has_the_leader_and_a_client() {
    let session = open_at_end("raft-lock", "intro");
    let options = partition_options(&session);
    let minority = options
        .iter()
        .find(|option| option.label == "Cut off a minority")
        .expect("five servers have one");
    assert_eq!(
        (leaders(&session), minority.note.as_str()),
        (vec!["S1"], "S1, S2, client_A")
    );
}

#[test]
fn a_network_setting_at_the_end_replays_the_run_as_a_branch() {
    let mut session = open_at_end("total-order", "intro");
    let hash = session.run().hash();
    assert!(session.is_finished_example());
    session
        .replay_with_network(
            LinkChange {
                loss_ppm: Some(500_000),
                ..LinkChange::default()
            },
            "50% loss",
        )
        .unwrap();
    assert_eq!(
        (
            session.player.playback.view_us(),
            session.player.playback.is_playing(),
            session.document.tree().branches().len()
        ),
        (0.0, true, 2)
    );
    assert!(!session.is_finished_example());
    play_to_end(&mut session);
    let trace = session.run().trace();
    assert!(
        trace
            .records()
            .any(|record| record.kind == RecordKind::Drop)
    );
    session.undo();
    assert_eq!(
        (
            session.document.tree().branches().len(),
            session.run().hash()
        ),
        (1, hash)
    );
}

#[test]
fn edited_steps_are_stored_in_the_scenario_and_leave_the_run_alone() {
    let mut session = open_at_end("raft-lock", "intro-crash");
    let hash = session.run().hash();
    let original = session.view.story.steps().to_vec();
    let first_send = (0..).find(|id| session.run().trace().record(*id).kind == RecordKind::Send);
    assert_eq!(
        session.edit_steps(StepEdit::Add),
        Err("Select an event that has no step yet.".into())
    );
    session
        .viewer()
        .handle_view_command(ViewCommand::Select(first_send));
    for edit in [
        StepEdit::Add,
        StepEdit::SetText(0, " S1 asks <b>for</b> votes. ".into()),
        StepEdit::SetNotes(0, "Ask the class.".into()),
        StepEdit::SwapWithNext(1),
        StepEdit::Delete(4),
    ] {
        session.edit_steps(edit).expect("the edit is valid");
    }
    let steps = session.run().scenario().steps.clone();
    session
        .edit_steps(StepEdit::SetText(0, " ".into()))
        .unwrap();
    assert_eq!(
        session.run().scenario().steps,
        steps,
        "an emptied field keeps its text"
    );
    let mut reopened = Session::new(
        BUILT_IN,
        labs::parse(&session.document.scenario().to_json()).expect("a saved scenario"),
    );
    reopened.viewer().update_framing();
    let says = |index: usize| original[index].event.step.says.as_str();
    assert_eq!(
        texts(&reopened),
        ["S1 asks <b>for</b> votes.", says(1), says(0), says(2)]
    );
    let events: Vec<RecordId> = reopened
        .view
        .story
        .steps()
        .iter()
        .map(|step| step.event.id)
        .collect();
    assert_eq!(
        events,
        [
            first_send.unwrap(),
            original[0].event.id,
            original[1].event.id,
            original[2].event.id
        ]
    );
    assert_eq!(
        reopened.view.story.steps()[0].event.step.notes,
        "Ask the class."
    );
    reopened.viewer().seek_edge(true);
    assert_eq!(reopened.run().hash(), hash);
}
