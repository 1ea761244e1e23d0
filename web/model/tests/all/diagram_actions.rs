//! Requests and changes to messages, and how the diagram shows them.

use crate::helpers::{empty_run, fields, locate, pause_at_ms, request, textbook};
use crate::tab::Tab;
use lightcone_core::trace::Action;
use lightcone_model::page::command::Command;
use lightcone_model::session::{DrawnArrow, PlayerCommand};
use lightcone_trace::{MessageChange, MessageSelector};
use serde_json::json;

fn clocks(tab: &Tab) -> Vec<Vec<u32>> {
    tab.session()
        .frame()
        .processes
        .iter()
        .map(|process| process.vector.clone())
        .collect()
}

#[test]
fn a_multicast_is_one_event_with_an_arrow_to_each_receiver() {
    let mut tab = empty_run();
    request(
        &mut tab,
        "P2",
        "multicast",
        &json!({"message": {"add": 100}}),
    );
    tab.go_to_end();
    assert_eq!(fields(&tab, "send", "node"), ["P2"]);
    assert_eq!(clocks(&tab), [[1, 1, 0], [0, 1, 0], [0, 1, 1]]);
    let arrows = tab.scene().arrows.clone();
    assert_eq!(
        fields(&tab, "receive", "id"),
        arrows
            .iter()
            .filter_map(|arrow| arrow.end)
            .collect::<Vec<_>>()
    );
    for arrow in arrows {
        assert_eq!(locate(&tab, arrow.origin), Some(arrow.from));
        assert_eq!(tab.scene().event_at(arrow.to), arrow.end);
    }
}

#[test]
fn acting_at_an_earlier_time_keeps_the_users_later_actions() {
    let mut tab = empty_run();
    for (ms, node) in [(0, "P1"), (800, "P2"), (300, "P3")] {
        pause_at_ms(&mut tab, ms);
        request(&mut tab, node, "local", &json!({}));
    }
    tab.go_to_end();
    assert_eq!(fields(&tab, "local", "node"), ["P1", "P3", "P2"]);
    assert_eq!(clocks(&tab), [[1, 0, 0], [0, 1, 0], [0, 0, 1]]);
}

#[test]
fn a_message_in_transit_is_duplicated_and_delivered_at_once() {
    let mut tab = empty_run();
    request(&mut tab, "P1", "send", &json!({"to": "P3"}));
    for surgery in [MessageChange::Duplicate, MessageChange::DeliverIn(1)] {
        pause_at_ms(&mut tab, 40);
        tab.run(Command::Action(Action::Message {
            which: MessageSelector::Copy(0, 1),
            surgery,
        }));
    }
    tab.go_to_end();
    assert_eq!(fields(&tab, "receive", "node"), ["P3", "P3"]);
    assert_eq!(fields(&tab, "receive", "at_us")[0], 40_001);
}

#[test]
fn an_arrow_from_an_earlier_time_creates_a_branch_and_plays_past_its_arrival() {
    let mut tab = textbook();
    tab.run(Command::Player(PlayerCommand::SetPace(10.0)));
    let arrow = DrawnArrow {
        from: 0,
        to: 1,
        arrives_us: Some(70_000),
    };
    tab.run(Command::RequestFromArrow {
        arrow,
        at_us: Some(50_000.0),
        menu_position: (0, 0),
    });
    assert_eq!(
        tab.notice(),
        "Result at 70 ms: P2 receives \"hello\" from P1. The original run is kept as “main”."
    );
    assert!(
        tab.session()
            .document
            .tree()
            .current()
            .name
            .contains("send")
    );
    tab.wait_until_paused();
    assert!(tab.session().is_at_end());
}

#[test]
fn a_message_that_has_arrived_is_dropped_in_a_new_branch() {
    let mut tab = textbook();
    let has_arrived = |tab: &Tab| fields(tab, "receive", "message").contains(&json!(0));
    tab.press("b");
    assert_eq!(
        tab.notice(),
        "There is only one branch. To create another, go back in time and perform an action."
    );
    assert!(tab.session().document.comparison().is_none());

    tab.run(Command::ChangeSentMessage(0, MessageChange::Drop));
    assert!(
        tab.notice()
            .starts_with("No longer happens: P2 receives \"m1\" from P1 at "),
        "{}",
        tab.notice()
    );
    assert!(
        tab.session()
            .document
            .tree()
            .current()
            .name
            .starts_with("drop m1 to ")
    );
    assert!(tab.session().player.playback.is_playing());
    tab.go_to_end();
    assert!(!has_arrived(&tab));

    let compared_branch = |tab: &Tab| {
        tab.session()
            .document
            .comparison()
            .map(|comparison| comparison.branch)
    };
    tab.click_notice_button("Show both");
    assert_eq!(compared_branch(&tab), Some(0));
    for expected in [None, Some(0), None] {
        tab.press("b");
        assert_eq!(compared_branch(&tab), expected);
    }
    tab.press("Control+z");
    assert!(has_arrived(&tab));
}

#[test]
fn a_cache_lane_shows_the_key_accessed_last() {
    let mut tab = Tab::open("#lab=mesi");
    tab.go_to_end();
    request(&mut tab, "C1", "read", &json!({"key": "other"}));
    tab.go_to_end();
    let band = tab.session().frame().processes[0]
        .band
        .expect("a cache has a band");
    assert_eq!((band.word, band.about.as_str()), ("E", "other"));
}

#[test]
fn a_scenario_saved_with_a_fixed_key_is_still_the_built_in_one() {
    let mut saved = Tab::at_start("mesi", "all-states").scenario();
    saved["setup"]["show"] = json!("user_1");
    assert_eq!(
        Tab::with_scenario(&saved)
            .session()
            .document
            .tree()
            .builtin_id,
        Some("all-states")
    );
}
