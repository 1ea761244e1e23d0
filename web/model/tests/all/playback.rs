//! Playing, stepping and seeking.

use crate::helpers::{assert_contains, record_id, record_ms, records, shown_ms, textbook};
use crate::tab::Tab;
use lightcone_model::page::KeyTarget;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::Section;
use lightcone_model::session::PlayerCommand;

const FASTEST: Command = Command::Player(PlayerCommand::SetPace(f64::INFINITY));

fn step_texts(tab: &Tab) -> Vec<String> {
    tab.session()
        .view
        .story
        .steps()
        .iter()
        .map(|step| step.event.step.says.clone())
        .collect()
}

fn current_step_text(tab: &Tab) -> String {
    step_texts(tab).remove(
        tab.session()
            .view
            .story
            .current_step(tab.session().run())
            .expect("the cursor has reached a step"),
    )
}

#[test]
fn space_pauses_and_plays_unless_a_button_takes_it() {
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.wait_until(|tab| shown_ms(tab) > 3.0);
    tab.press(" ");
    let paused_ms = shown_ms(&tab);
    tab.press_in(
        KeyTarget {
            is_keyboard_focused_button: true,
            ..KeyTarget::default()
        },
        " ",
    );
    tab.wait_ms(2_000.0);
    assert_eq!(shown_ms(&tab), paused_ms);
    tab.press(" ");
    tab.wait_ms(2_000.0);
    assert!(shown_ms(&tab) > paused_ms);
}

#[test]
fn playback_stops_at_the_end_and_replays_from_the_start() {
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.run(FASTEST);
    assert_eq!(
        (shown_ms(&tab), tab.session().player.playback.is_playing()),
        (175.0, false)
    );
    tab.run(Command::Player(PlayerCommand::SetPace(1.0)));
    tab.run(PlayerCommand::TogglePlay.into());
    assert_eq!(
        (shown_ms(&tab), tab.session().player.playback.is_playing()),
        (0.0, true)
    );
}

#[test]
fn an_hour_of_sleep_counts_as_one_second_of_playback() {
    let [after_second, after_hour] = [1_000.0, 3_600_000.0].map(|sleep_ms| {
        let mut tab = Tab::open("#lab=vector-clocks");
        // At the normal pace, both would wait at the first step.
        tab.run(Command::Player(PlayerCommand::SetPace(0.1)));
        tab.wait_until(|tab| shown_ms(tab) > 0.0);
        tab.next_frame(sleep_ms);
        assert!(tab.session().player.playback.is_playing());
        assert_eq!(
            tab.session().view.story.current_step(tab.session().run()),
            None
        );
        shown_ms(&tab)
    });
    assert_eq!(after_hour, after_second);
}

#[test]
fn stepping_moves_by_one_event_and_stops_at_the_boot_events() {
    let mut tab = Tab::at_start("vector-clocks", "textbook");
    for position in 4..=10 {
        tab.press(".");
        assert_eq!(tab.session().frame().position, position);
    }
    let trace = tab.trace();
    let scene = tab.scene().clone();
    assert_eq!(shown_ms(&tab), record_ms(&trace[9]));
    for position in [9, 8, 7, 6, 5, 4, 3, 3] {
        tab.press(",");
        assert_eq!(tab.session().frame().position, position);
    }
    assert_eq!(tab.trace(), trace);
    assert_ne!(*tab.scene(), scene);
    (0..7).for_each(|_| tab.press("."));
    assert_eq!(*tab.scene(), scene);
}

#[test]
fn keys_seek_by_edge_by_fraction_and_by_step() {
    let mut tab = Tab::at_start("vector-clocks", "textbook");
    for (key, ms) in [
        ("End", 175.0),
        ("ArrowLeft", 171.5),
        ("ArrowRight", 175.0),
        ("Home", 0.0),
    ] {
        tab.press(key);
        assert_eq!(shown_ms(&tab), ms, "{key}");
    }
    // The end and the start come after and before the five steps.
    for (key, ms) in [("PageDown", 175.0), ("PageUp", 0.0)] {
        (0..6).for_each(|_| tab.press(key));
        assert_eq!(shown_ms(&tab), ms, "{key}");
    }
}

#[test]
fn the_speed_goes_from_a_tenth_to_as_fast_as_possible() {
    let mut tab = textbook();
    let mut pace_after = |key| {
        tab.press(key);
        tab.session().player.playback.pace()
    };
    assert_eq!(["<"; 4].map(&mut pace_after), [0.5, 0.25, 0.1, 0.1]);
    assert_eq!(
        [">"; 8].map(pace_after),
        [0.25, 0.5, 1.0, 2.0, 4.0, 10.0, f64::INFINITY, f64::INFINITY]
    );
}

#[test]
fn a_focused_slider_takes_only_its_own_keys() {
    let mut tab = textbook();
    let slider = KeyTarget {
        is_form_field: true,
        ..KeyTarget::default()
    };
    tab.press_in(slider, "Home");
    assert_eq!(shown_ms(&tab), 175.0);
    assert!(!tab.session().view.viewport.is_zoomed());
    tab.press_in(slider, "+");
    assert!(tab.session().view.viewport.is_zoomed());
}

#[test]
fn playback_stops_at_the_first_violation_and_can_continue() {
    for scenario in ["broken-no-merge", "broken-no-tick"] {
        let mut tab = Tab::open(&format!("#lab=vector-clocks&scenario={scenario}"));
        tab.run(FASTEST);
        tab.wait_until_paused();
        let violation = records(&tab, "violation").remove(0);
        assert_eq!(tab.session().frame().event, Some(record_id(&violation)));
        assert_eq!(shown_ms(&tab), record_ms(&violation));
        assert_eq!(
            tab.notice(),
            "Stopped: the rule “clock matches causality” is violated."
        );
        assert!(tab.page.screen.is_expanded(Section::Rules));
        let offender = violation["data"]["events"]
            .as_array()
            .unwrap()
            .last()
            .unwrap();
        assert_eq!(
            tab.session().view.selection.selected()[0].map(u64::from),
            offender.as_u64()
        );

        tab.press(" ");
        assert!(shown_ms(&tab) > record_ms(&violation), "{scenario}");
    }
}

#[test]
fn future_steps_are_listed_and_lead_to_their_events() {
    let mut tab = Tab::at_start("raft-lock", "leader-crash");
    let texts = step_texts(&tab);
    assert_eq!(texts.len(), 4);
    let crash_step = texts
        .iter()
        .position(|text| text.contains("S1, crashes"))
        .unwrap();
    tab.run(Command::Player(PlayerCommand::GoToStep(crash_step)));
    assert_eq!(
        (
            shown_ms(&tab),
            tab.session().view.story.current_step(tab.session().run())
        ),
        (400.0, Some(crash_step))
    );
    tab.press("PageDown");
    assert_contains(&current_step_text(&tab), "S2 times out");
}

#[test]
fn figure_8_can_be_followed_step_by_step() {
    let mut tab = Tab::at_start("raft-lock", "figure-8");
    assert_eq!(step_texts(&tab).len(), 4);
    tab.run(Command::Player(PlayerCommand::GoToStep(2)));
    assert_contains(&current_step_text(&tab), "(c)");
    assert_contains(&current_step_text(&tab), "is not committed");
    let mut writes = records(&tab, "persist")
        .into_iter()
        .filter(|record| record["node"] == "S3");
    let copied = writes
        .find(|record| record["label"].to_string().contains("entry 1"))
        .unwrap();
    assert_eq!(shown_ms(&tab), record_ms(&copied));
    tab.press("PageDown");
    assert_contains(&current_step_text(&tab), "(d)");
    tab.press("PageUp");
    assert_eq!(shown_ms(&tab), record_ms(&copied));
}

#[test]
fn a_step_ends_although_hidden_retransmissions_never_do() {
    let mut tab = Tab::at_end("causal-multicast", "intro");
    for line in ["crash P2", "P1 multicast x"] {
        tab.perform(line);
        tab.go_to_end();
    }
    let before = shown_ms(&tab);
    tab.press(".");
    assert!((before + 1.0..before + 10_000.0).contains(&shown_ms(&tab)));
}
