//! Delay and Loss: typed values, and a series of arrow keys as one change.

use crate::helpers::{assert_contains, branch_names, pause_at_ms, textbook, user_actions};
use crate::tab::Tab;
use lightcone_model::features::network::{read_delay, read_minimum, read_percent};
use lightcone_model::page::command::{Command, TypingStage};
use lightcone_model::session::network_change_name;
use lightcone_spec::{Delay, LinkChange};

fn move_slider(tab: &mut Tab, stage: TypingStage, change: LinkChange) {
    let command = Command::SetNetwork(change, network_change_name(change));
    tab.run(Command::Typed(stage, Box::new(command)));
}

fn loss(percent: u32) -> LinkChange {
    LinkChange {
        loss_ppm: Some(percent * 10_000),
        ..LinkChange::default()
    }
}

pub(crate) fn delay(ms: u64) -> LinkChange {
    LinkChange {
        delay: Some(Delay::Constant(ms * 1_000)),
        ..LinkChange::default()
    }
}

/// The run plays on between the keys.
fn press_right_on_loss(tab: &mut Tab, times: u32) {
    move_slider(tab, TypingStage::First, loss(1));
    for percent in 2..=times {
        tab.wait_ms(250.0);
        move_slider(tab, TypingStage::Next, loss(percent));
    }
}

#[test]
fn ten_arrow_keys_make_one_variant_of_a_finished_example() {
    let mut tab = Tab::at_end("causal-multicast", "intro");
    let example = tab.scenario();
    press_right_on_loss(&mut tab, 10);
    assert_eq!(branch_names(&tab), ["main", "10% loss"]);
    assert_eq!(tab.scenario()["network"]["loss"], 0.1);
    assert!(user_actions(&tab).is_empty());
    assert_contains(tab.notice(), "The run plays again with 10% loss.");

    tab.press("Control+z");
    assert_eq!(tab.scenario(), example);
    assert_eq!(tab.session().document.undo_history.undo_label(), None);
}

#[test]
fn a_series_of_keys_has_the_result_of_one_move() {
    let in_the_past = || {
        let mut tab = textbook();
        pause_at_ms(&mut tab, 60);
        tab
    };
    let scripted = || {
        let mut tab = Tab::open("");
        tab.paste("lab causal-multicast\nP1 multicast hello\n");
        tab
    };
    for open in [in_the_past, scripted] {
        let [mut by_keys, mut at_once] = [open(), open()];
        press_right_on_loss(&mut by_keys, 4);
        move_slider(&mut at_once, TypingStage::Only, loss(4));
        assert_eq!(by_keys.scenario()["acts"], at_once.scenario()["acts"]);
        assert_eq!(branch_names(&by_keys), branch_names(&at_once));
    }
}

#[test]
fn a_slider_that_returns_to_its_start_has_changed_nothing() {
    let mut tab = textbook();
    let example = tab.scenario();
    press_right_on_loss(&mut tab, 1);
    move_slider(&mut tab, TypingStage::Cancel, loss(0));
    assert_eq!((tab.scenario(), tab.notice()), (example, ""));
    assert_eq!(branch_names(&tab), ["main"]);
}

#[test]
fn typing_in_another_field_does_not_take_a_series_back() {
    let mut tab = textbook();
    press_right_on_loss(&mut tab, 2);
    for (stage, text) in [(TypingStage::First, ""), (TypingStage::Next, "4")] {
        let command = Command::SetSetupField("processes", text.into());
        tab.run(Command::Typed(stage, Box::new(command)));
    }
    assert_eq!(tab.scenario()["network"]["loss"], 0.02);
}

#[test]
fn an_arrow_key_gets_the_warning_about_a_long_delay() {
    let mut tab = Tab::at_end("raft-lock", "intro-election");
    move_slider(&mut tab, TypingStage::First, delay(20));
    move_slider(&mut tab, TypingStage::Next, delay(200));
    assert_contains(tab.notice(), "A round trip takes 400 ms");
}

#[test]
fn the_fields_read_what_they_show_and_refuse_the_rest() {
    let uniform = |min_us, max_us| Delay::Uniform { min_us, max_us };
    let exponential = |min_us, mean_us| Delay::Exponential { min_us, mean_us };
    let current = exponential(5_000, 20_000);
    for (text, expected) in [
        ("35", Delay::Constant(35_000)),
        (" 0,5 ms", Delay::Constant(500)),
        ("12–26", uniform(12_000, 26_000)),
        ("26 - 12", uniform(12_000, 26_000)),
        ("1.5..3", uniform(1_500, 3_000)),
        ("~40", exponential(10_000, 40_000)),
    ] {
        assert_eq!(read_delay(text, current), Ok(expected), "{text}");
    }
    for text in ["", "0", "-5", "5-", "1-2-3", "fast", "60001", "~", "2 s"] {
        assert_eq!(
            read_delay(text, current).unwrap_err(),
            "Delay must be a number from 0.001 to 60000 ms, or a range such as 10-30."
        );
    }
    assert_eq!(read_minimum("7"), Ok(7_000));
    assert!(read_minimum("7-9").is_err());

    for (text, ppm) in [("0", 0), ("12,5", 125_000), ("100 %", 1_000_000)] {
        assert_eq!(read_percent("Loss", text), Ok(ppm), "{text}");
    }
    for text in ["", ".", "101", "-1", "half"] {
        assert_eq!(
            read_percent("Loss", text).unwrap_err(),
            "Loss must be a number from 0 to 100."
        );
    }
}
