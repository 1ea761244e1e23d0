//! The page's keyboard shortcuts, and the keys that reverse them.

use crate::helpers::{pause_at_ms, textbook};
use crate::tab::Tab;
use lightcone_diagram::scene::theme::Theme;
use serde_json::json;
use std::fmt::Debug;

/// Presses each key, and compares what `read` returns afterwards.
#[track_caller]
fn assert_keys<T: PartialEq + Debug>(tab: &mut Tab, steps: &[(&str, T)], read: impl Fn(&Tab) -> T) {
    for (key, expected) in steps {
        tab.press(key);
        assert_eq!(read(tab), *expected, "after {key}");
    }
}

#[test]
fn keys_control_playback() {
    let tab = &mut textbook();
    assert_keys(tab, &[("End", 175_000.0), ("Home", 0.0)], |tab| {
        tab.session().player.playback.view_us()
    });
    assert_keys(tab, &[(".", 4), (",", 3)], |tab| {
        tab.session().frame().position
    });
    assert_keys(tab, &[(">", 2.0), ("<", 1.0)], |tab| {
        tab.session().player.playback.pace()
    });
    assert_keys(tab, &[("k", true), ("k", false)], |tab| {
        tab.session().player.playback.is_playing()
    });
}

#[test]
fn keys_show_and_hide_parts_of_the_page() {
    let tab = &mut textbook();
    assert_keys(tab, &[("t", Theme::Dark), ("t", Theme::Light)], |tab| {
        tab.page.theme
    });
    assert_keys(tab, &[("r", false), ("r", true)], |tab| {
        tab.session().view.detail.is_summary()
    });
    assert_keys(tab, &[("c", true), ("c", false)], |tab| {
        tab.session().view.cut.is_some()
    });
    assert_keys(tab, &[("d", true), ("Escape", false)], |tab| {
        tab.page.diagram_only
    });
    assert_keys(tab, &[("?", true), ("Escape", false)], |tab| {
        tab.page.dialogs.help_open
    });
    assert_keys(tab, &[("/", true)], |tab| tab.page.screen.is_search_open);
    assert_keys(tab, &[("`", true)], |tab| {
        lightcone_model::features::script::is_shown(&tab.page)
    });
}

#[test]
fn keys_undo_redo_and_switch_branches() {
    let tab = &mut textbook();
    pause_at_ms(tab, 60);
    tab.act(&json!({"crash": {"node": "P2"}}));
    let steps = [("Control+z", 0), ("Control+Shift+Z", 1), ("[", 0), ("]", 1)];
    assert_keys(tab, &steps, |tab| {
        tab.session().document.tree().current().id
    });
}

#[test]
fn the_page_keys_go_through_the_steps() {
    let mut tab = Tab::at_start("raft-lock", "leader-crash");
    for (key, words) in [
        ("PageDown", "crashes"),
        ("PageDown", "times out"),
        ("PageDown", "is elected leader"),
        ("PageDown", "The lock has survived"),
        ("PageUp", "is elected leader"),
    ] {
        tab.press(key);
        let session = tab.session();
        let step = &session.view.story.steps()[session
            .view
            .story
            .current_step(session.run())
            .expect("a current step")];
        assert!(
            step.event.step.says.contains(words),
            "{}",
            step.event.step.says
        );
        assert_eq!(session.player.playback.view_us(), step.at_us as f64);
    }
}
