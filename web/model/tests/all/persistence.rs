//! What survives a reload or travels in a link.

use crate::browser::{Browser, Device, SITE};
use crate::helpers::{
    CRASH_BRANCH, assert_contains, branch_names, branched, current_branch, pause_at_ms, shown_ms,
    textbook, user_actions,
};
use crate::tab::Tab;
use lightcone_core::spec::ClockLabels;
use lightcone_diagram::Axis;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::Platform;
use lightcone_model::persistence::storage::{Storage, StorageArea};
use lightcone_model::session::ViewCommand;
use serde_json::{Value, json};
use xxhash_rust::xxh64::xxh64;

const LONG_RUN_ACTIONS: usize = 300;

/// Opens a run whose payloads do not compress enough for a link.
fn open_long_run(tab: &mut Tab, title: &str) {
    let action = |at_ms: usize| {
        let words = (0..8).map(|word| xxh64(&at_ms.to_le_bytes(), word).to_string());
        let args = json!({"to": "P2", "message": words.collect::<String>()});
        json!({"at_ms": at_ms, "act": {"request": {"node": "P1", "op": "send", "args": args}}})
    };
    let acts: Vec<Value> = (0..LONG_RUN_ACTIONS).map(action).collect();
    let scenario = json!({"format": "lightcone/1", "lab": "vector-clocks", "title": title, "acts": acts, "until_ms": 5});
    tab.run(Command::OpenText(scenario.to_string()));
    tab.press("Home");
    assert_contains(&tab.browser.url_fragment(), "s=stored&work=");
}

#[test]
fn a_reload_restores_all_branches_the_cursor_and_the_view() {
    let mut tab = branched();
    tab.run(Command::View(ViewCommand::SetClockLabels(
        ClockLabels::Lamport,
    )));
    pause_at_ms(&mut tab, 90.0);
    let state = |tab: &Tab| (tab.scenario(), tab.hash(), tab.session().frame().clone());
    let before = state(&tab);
    tab.reload();
    assert_eq!(state(&tab), before);
    assert_eq!(shown_ms(&tab), 90.0);
    assert!(!tab.session().player.playback.is_playing());
    assert_eq!(
        tab.session().view.detail.clock_labels(),
        ClockLabels::Lamport
    );
    assert_contains(&tab.browser.url_fragment(), "&l=lamport&");
    assert_eq!(branch_names(&tab), ["main", CRASH_BRANCH]);
    assert_eq!(current_branch(&tab), CRASH_BRANCH);

    tab.press("[");
    assert_eq!(tab.trace(), textbook().trace());
    assert!(user_actions(&tab).is_empty());
}

#[test]
fn the_address_restores_the_branch_time_and_view_in_another_browser() {
    let mut tab = branched();
    tab.run(Command::View(ViewCommand::SetClockLabels(
        ClockLabels::Both,
    )));
    tab.run(Command::View(ViewCommand::SetAxis(Axis::Logical)));
    pause_at_ms(&mut tab, 90.0);
    tab.press("+");
    tab.wait_ms(500.0);
    let link = tab.browser.current_url();
    assert!(
        link.starts_with(&format!("{SITE}#v=2&lab=vector-clocks&z=")),
        "{link}"
    );
    for field in ["&t=90000&", "&l=both&", "&a=order&", "&f=0&"] {
        assert_contains(&link, field);
    }

    let mut other = Tab::open(&link);
    assert_eq!(shown_ms(&other), 90.0);
    assert_eq!(branch_names(&other), [CRASH_BRANCH]);
    assert_eq!(user_actions(&other), ["crash P2"]);
    assert_eq!(
        other.session().view.detail.clock_labels(),
        ClockLabels::Both
    );
    assert_eq!(other.session().view.viewport.axis(), Axis::Logical);
    assert!(!other.session().view.viewport.follows_cursor());
    assert_eq!(other.session().frame(), tab.session().frame());
    tab.go_to_end();
    other.go_to_end();
    assert_eq!(other.hash(), tab.hash());
}

#[test]
fn truncated_storage_leaves_the_branch_that_is_in_the_address() {
    let mut tab = branched();
    tab.wait_ms(500.0);
    for area in [StorageArea::Session, StorageArea::Local] {
        for key in tab.browser.keys(area) {
            let stored = tab.browser.read(area, &key).unwrap();
            let half: String = stored.chars().take(stored.len() / 2).collect();
            tab.browser.write(area, &key, &half);
        }
    }
    let address = tab.browser.current_url();
    let tab = tab.new_tab(&address);
    assert_eq!(branch_names(&tab), [CRASH_BRANCH]);
}

#[test]
fn a_run_too_long_for_a_link_is_offered_as_a_file() {
    let mut tab = Tab::open("");
    open_long_run(&mut tab, "Long");
    tab.run(Command::CopyLink);
    assert_eq!(
        tab.notice(),
        "This run is too long for a link. Save it and share the file instead."
    );
    tab.click_notice_button("Save file");
    let saved: Value = serde_json::from_str(&tab.take_download().1).unwrap();
    assert_eq!(saved["acts"].as_array().unwrap().len(), LONG_RUN_ACTIONS);
}

#[test]
fn two_tabs_each_keep_their_own_long_run() {
    let mut first = Tab::open("");
    open_long_run(&mut first, "First");
    let mut second = first.new_tab("");
    open_long_run(&mut second, "Second");
    for mut tab in [first, second] {
        let before = tab.scenario();
        tab.reload();
        assert_eq!(tab.scenario(), before);
    }
}

#[test]
fn without_storage_a_long_run_gets_one_warning() {
    let mut tab = Tab::open_in(
        Browser::on(Device {
            storage_bytes_max: 0,
            ..Device::DESKTOP
        }),
        "",
    );
    open_long_run(&mut tab, "Long");
    tab.wait_ms(500.0);
    assert_eq!(
        tab.notice(),
        lightcone_model::persistence::work::NOT_SAVED_WARNING
    );
    tab.run(Command::DismissNotice);
    tab.wait_ms(500.0);
    assert_eq!(tab.notice(), "");
}

/// Other tests compare hashes, and a constant one would pass them.
#[test]
fn the_hash_depends_on_the_seed() {
    let mut scenario = textbook().scenario();
    let [first, second] = [1, 2].map(|seed| {
        scenario["seed"] = seed.into();
        let mut tab = Tab::with_scenario(&scenario);
        tab.go_to_end();
        tab.hash()
    });
    assert_ne!(first, second);
}
