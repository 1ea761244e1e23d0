//! The start screen's list of runs.

use crate::helpers::{action_count, assert_contains, branch_names, link_to, saved, shown_ms};
use crate::tab::Tab;
use lightcone_base::random::Rng;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::Platform;
use lightcone_model::persistence::share_link::WRITTEN_CHARS_MAX;
use lightcone_model::persistence::work::{Item, Kind};
use serde_json::json;

fn listed(tab: &mut Tab) -> Vec<Item> {
    tab.wait_ms(500.0);
    saved(&tab.browser, Kind::Run)
}

fn crash(tab: &mut Tab, node: &str) {
    tab.act(&json!({"crash": {"node": node}}));
    tab.go_to_end();
}

#[test]
fn a_changed_run_has_one_entry_with_all_its_branches() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    assert_eq!(listed(&mut tab), []);
    tab.press("Home");
    crash(&mut tab, "P1");
    tab.reload();
    crash(&mut tab, "P2");
    tab.paste("title Other\nP1 local");
    assert!(tab.notice().contains("Your work"));
    let link = link_to(&listed(&mut tab)[1]);
    let mut later = tab.new_tab(&link);
    assert_eq!(later.session().document.tree().branches().len(), 2);
    crash(&mut later, "P3");
    let runs = listed(&mut later);
    assert_eq!((runs.len(), runs[1].title.as_str()), (2, "Other"));
}

#[test]
fn all_runs_are_kept_also_after_back() {
    let mut tab = Tab::open("");
    (0..10).for_each(|n| tab.paste(&format!("title {n}\nP1 local")));
    tab.click_notice_button("Back");
    assert_eq!(tab.session().title(), "8");
    assert_eq!(
        listed(&mut tab)
            .into_iter()
            .map(|run| run.title)
            .collect::<String>(),
        "9876543210"
    );
}

#[test]
fn runs_that_are_too_long_for_links_stay_apart() {
    let mut rng = Rng::new(1);
    let noise: String = (0..WRITTEN_CHARS_MAX)
        .map(|_| char::from(rng.range(35, 126) as u8))
        .collect();
    let mut tab = Tab::open("");
    let addresses = ["First", "Second"].map(|title| {
        tab.paste(&format!("title {title}\nP1 local\n# {noise}"));
        (title, tab.browser.current_url())
    });
    for (title, address) in addresses {
        assert_contains(&address, "#s=stored");
        assert_eq!(tab.new_tab(&address).scenario()["title"], title);
        assert_contains(Tab::open(&address).notice(), "not saved in this browser");
    }
}

#[test]
fn two_visits_that_return_to_main_keep_both_branches() {
    let example = "#lab=vector-clocks&scenario=textbook";
    let mut tab = Tab::open(example);
    for node in ["P2", "P3"] {
        tab.go_to_end();
        tab.press("Home");
        crash(&mut tab, node);
        tab.press("[");
        tab.close_and_open(example);
    }
    let runs = listed(&mut tab);
    assert_eq!(runs.len(), 2);
    for (run, node) in runs.iter().zip(["P3", "P2"]) {
        assert_contains(&branch_names(&tab.new_tab(&link_to(run)))[1], node);
    }
}

#[test]
fn two_tabs_that_edit_one_run_share_one_item_and_looking_adds_none() {
    let mut first = own_run();
    let link = link_to(&listed(&mut first)[0]);
    let mut second = first.new_tab(&link);
    crash(&mut first, "P1");
    let edited = listed(&mut first);
    second.press("r");
    assert_eq!(listed(&mut second), edited);
    crash(&mut second, "P2");
    assert_eq!(listed(&mut second).len(), 1);
    let script = second.session().script_text();
    assert!(
        script.contains("crash P1") && script.contains("crash P2"),
        "{script}"
    );
}

#[test]
fn embeds_guides_and_gallery_programs_are_not_listed() {
    for link in [
        "?embed#script=P1%20local",
        "#guide=vector-clocks.3",
        "#lab=program/paxos",
    ] {
        let mut tab = Tab::open(link);
        tab.go_to_end();
        assert_eq!(listed(&mut tab).len(), 0, "{link}");
    }
}

fn names(tab: &mut Tab) -> Vec<String> {
    listed(tab).iter().map(|run| run.name().into()).collect()
}

fn own_run() -> Tab {
    let mut tab = Tab::open("");
    tab.paste("title Mine\nP1 send P2");
    tab.go_to_end();
    tab
}

#[test]
fn a_name_survives_edits_and_an_undone_deletion() {
    let mut tab = own_run();
    let mut start = tab.new_tab("");
    start.run(WorkCommand::Rename(listed(&mut tab)[0].version, " Homework ".into()).into());
    crash(&mut tab, "P1");
    assert_eq!(names(&mut tab), ["Homework"]);
    let before = listed(&mut tab);
    start.run(WorkCommand::Delete(before[0].version).into());
    assert_eq!(listed(&mut start), []);
    start.click_notice_button("Undo");
    assert_eq!(listed(&mut start), before);
    start.run(WorkCommand::Rename(before[0].version, String::new()).into());
    assert_eq!(names(&mut start), ["Mine"]);
    assert!(start.page.on_start_screen);
}

#[test]
fn two_tabs_that_start_alike_keep_both_runs() {
    let mut first = own_run();
    let mut second = first.new_tab("");
    second.paste("title Mine\nP1 send P2");
    crash(&mut second, "P1");
    assert_eq!(listed(&mut second).len(), 2);
    let seconds_run = listed(&mut second).remove(0);
    crash(&mut first, "P2");
    assert_eq!(listed(&mut first)[1..], [seconds_run]);
}

#[test]
fn full_storage_drops_nothing_and_offers_a_file() {
    let mut tab = own_run();
    let before = listed(&mut tab);
    tab.browser.device.borrow_mut().storage_bytes_max = 100;
    crash(&mut tab, "P1");
    assert_eq!(listed(&mut tab), before);
    assert_contains(tab.notice(), "Browser storage is full");
    tab.click_notice_button("Save all work");
    let mut elsewhere = Tab::open("");
    elsewhere.open_file("work.json", tab.take_download().1);
    let link = link_to(&listed(&mut elsewhere)[0]);
    assert_eq!(action_count(&elsewhere.new_tab(&link)), 2);
    tab.browser.device.borrow_mut().storage_bytes_max = usize::MAX;
    crash(&mut tab, "P2");
    assert_eq!(names(&mut tab), ["Mine"]);
    assert_ne!(listed(&mut tab), before);
}

#[test]
fn a_reopened_run_is_at_its_end_but_a_reloaded_one_is_not() {
    let mut tab = own_run();
    let end_ms = shown_ms(&tab);
    tab.press("Home");
    tab.reload();
    assert_eq!(shown_ms(&tab), 0.0);
    tab.run(Command::StartScreen);
    let link = link_to(&listed(&mut tab)[0]);
    assert_eq!(shown_ms(&tab.new_tab(&link)), end_ms);
    tab.follow_link(&link);
    assert_eq!(shown_ms(&tab), end_ms);
}
