//! Guides played without a browser.

use super::*;
use lightcone_labs::{self as labs, BUILT_IN};

fn players() -> Vec<(GuidePlayer, Session)> {
    let files = lightcone_test_support::guide_texts();
    let player = |(id, text): (String, String)| {
        let guide = lightcone_guides::check_guide(BUILT_IN, &text).expect(&id);
        let name = crate::features::guide::find_name(&id).expect("a guide");
        let results = GuideResults::parse(&guide, "");
        let player = GuidePlayer::new(GuideSource::Builtin(name), guide, results);
        let lab = player.lab_at_step(0).expect("a lab");
        let first = labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario");
        (player, Session::new(BUILT_IN, first))
    };
    files.into_iter().map(player).collect()
}

fn session_snapshot(s: &Session) -> (u64, u32, u32, Vec<RecordId>, Option<RecordId>) {
    (
        s.run().hash(),
        s.run().position(),
        s.run().trace().len(),
        s.view.selection.highlighted().to_vec(),
        s.view.question.clocks_hidden_from(),
    )
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_step_looks_the_same_forward_backward_and_directly() {
    for (mut player, mut s) in players() {
        let mut forward = Vec::new();
        for i in 0..player.guide.steps.len() {
            player
                .go_to_step(&mut s, i, false)
                .expect("the guide has this step");
            assert!(!player.has_deviated(&s));
            forward.push(session_snapshot(&s));
        }
        for (i, expected) in forward.iter().enumerate().rev() {
            player
                .go_to_step(&mut s, i, false)
                .expect("the guide has this step");
            assert_eq!(
                session_snapshot(&s),
                *expected,
                "{} step {}",
                player.source,
                i + 1
            );
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_guides_changes_are_one_undo_step_after_the_users_own() {
    for (mut player, mut s) in players() {
        s.viewer().seek_time(10_000.0);
        let name = s.run().names()[0].clone();
        let crash = |name: &str| format!("{{\"crash\":{{\"node\":\"{name}\"}}}}");
        s.apply_action_json(&crash(&name))
            .expect("the action is valid");
        let user_scenario = s.run().scenario().clone();
        let at_us = s.player.playback.view_us();
        for i in 0..player.guide.steps.len() {
            player
                .go_to_step(&mut s, i, false)
                .expect("the guide has this step");
            if player.has_unrevealed_solution() {
                player.show_solution(&mut s, false).expect("an answer");
            }
        }
        assert_ne!(*s.run().scenario(), user_scenario);
        assert_eq!(s.undo().as_deref(), Some("the guide's changes"));
        assert_eq!(
            (s.run().scenario(), s.player.playback.view_us()),
            (&user_scenario, at_us),
            "{}",
            player.source
        );
        assert!(s.undo().is_some_and(|label| label.starts_with("crash")));
        assert!(s.undo().is_none());
        // The user's actions in the guide's run are separate undo steps.
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        s.player.playback.pause();
        let name = s.run().names()[1].clone();
        s.apply_action_json(&crash(&name))
            .expect("the action is valid");
        let in_guide = s.run().scenario().clone();
        player
            .go_to_step(&mut s, 0, false)
            .expect("the guide has this step");
        assert!(s.undo().is_some());
        assert_eq!(*s.run().scenario(), in_guide);
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_step_simulates_ahead_only_to_the_events_it_mentions() {
    for (mut player, mut s) in players() {
        for i in 0..player.guide.steps.len() {
            player
                .go_to_step(&mut s, i, false)
                .expect("the guide has this step");
            let now_us = s.run().now_us();
            let mut ringed_us = 0;
            if s.view.question.open().is_none() {
                for &id in s.view.selection.highlighted().iter() {
                    ringed_us = ringed_us.max(s.run().trace().record(id).at_us);
                }
            }
            let last = s.run().trace().len() - 1;
            let next = player.guide.steps[i]
                .commands
                .iter()
                .flat_map(|c| c.command.events())
                .filter_map(|e| e.find(s.run()));
            let next_us = next
                .map(|id| s.run().trace().record(id).at_us)
                .max()
                .unwrap_or(0);
            let known_us = s.run().trace().record(last).at_us;
            assert!(
                known_us <= now_us.max(ringed_us).max(next_us),
                "{} step {}",
                player.source,
                i + 1
            );
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn answers_are_checked_and_remembered_and_clocks_are_hidden_until_then() {
    for (mut player, mut s) in players() {
        for i in 0..player.guide.steps.len() {
            player
                .go_to_step(&mut s, i, false)
                .expect("the guide has this step");
            let Some(answer) = player.correct_answer.clone() else {
                continue;
            };
            let clock = player.guide.steps[i]
                .question
                .as_ref()
                .is_some_and(|ask| ask.query.is_clock());
            assert_eq!(s.view.question.clocks_hidden_from().is_some(), clock);
            assert!(player.has_unrevealed_solution());
            assert_eq!(
                player.submit_answer(&mut s, vec!["nothing".into()], false),
                None
            );
            assert_eq!(player.progress[i].status, AnswerStatus::Wrong);
            player.submit_answer(&mut s, answer.correct_input(), false);
            assert_eq!(
                (
                    player.progress[i].status,
                    s.view.question.clocks_hidden_from()
                ),
                (AnswerStatus::Right, None)
            );
            assert!(!player.has_unrevealed_solution() && !player.has_deviated(&s));
            player.go_to_step(&mut s, i, false).expect("again");
            assert_eq!(
                (
                    player.progress[i].status,
                    s.view.question.clocks_hidden_from()
                ),
                (AnswerStatus::Right, None)
            );
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_shown_solution_solves_a_task_and_acting_outside_a_task_deviates() {
    for (mut player, mut s) in players() {
        for i in 0..player.guide.steps.len() {
            player
                .go_to_step(&mut s, i, false)
                .expect("the guide has this step");
            let has_task = player.guide.steps[i].check.is_some();
            if has_task {
                player.check_progress(&s);
                assert!(player.has_unrevealed_solution());
                player
                    .show_solution(&mut s, false)
                    .expect("the step has a solution");
                player.check_progress(&s);
                assert!(
                    !player.has_unrevealed_solution(),
                    "{} step {}",
                    player.source,
                    i + 1
                );
                continue;
            }
            s.apply_action_json(r#"{"heal":{}}"#)
                .expect("the action is valid");
            assert!(player.has_deviated(&s));
            player.go_to_step(&mut s, i, false).expect("back");
            assert!(!player.has_deviated(&s));
        }
    }
}

#[test]
fn playing_stops_where_the_guide_wants_it() {
    let (mut player, mut s) = players().remove(0);
    let with_play = (0..player.guide.steps.len())
        .find(|&i| {
            player.guide.steps[i]
                .commands
                .iter()
                .any(|c| matches!(c.command, StepCommand::Play(_)))
        })
        .expect("a step that plays");
    let target = player
        .go_to_step(&mut s, with_play, true)
        .expect("the guide has this step")
        .expect("the step has an animation");
    assert!(s.player.playback.is_playing());
    while s.player.playback.view_us() < target.at_us as f64 {
        s.tick(0.016);
    }
    target.jump(&mut s);
    let position = s.run().position();
    player
        .go_to_step(&mut s, with_play, false)
        .expect("at once");
    assert_eq!(s.run().position(), position);
}

#[test]
fn a_guide_in_the_first_released_form_plays() {
    let text = "---\ntitle: T\n---\n## A\n```do\nload sleeper\nring state file \"write 1 of c1\"\npoint act faults\n```\n";
    let guide = lightcone_guides::check_guide(BUILT_IN, text).expect("a guide");
    let results = GuideResults::parse(&guide, "");
    let mut player = GuidePlayer::new(GuideSource::from_text(text), guide, results);
    let mut s = crate::session::default_session();
    player
        .go_to_step(&mut s, 0, false)
        .expect("the guide has this step");
    assert!(
        s.view
            .selection
            .highlighted()
            .iter()
            .map(|id| s.run().label(*id))
            .eq(["rejected: write 1 by c1"])
    );
}
