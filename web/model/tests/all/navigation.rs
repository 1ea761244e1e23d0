//! Opening links, and the browser's Back and Forward buttons.

use crate::helpers::{
    CRASH_BRANCH, assert_contains, branch_names, branched, choose_scenario, crash, current_branch,
    saved, shown_ms, textbook, user_actions,
};
use crate::tab::Tab;
use lightcone_core::labs;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::persistence::work::Kind;

const LEADER_CRASH: &str = "#lab=raft-lock&scenario=leader-crash";

#[test]
fn a_link_names_a_lab_or_a_scenario_also_in_an_open_page() {
    let mut tab = Tab::open("#lab=vector-clocks&scenario=partition");
    assert_eq!(tab.session().title(), "Two sides of a partition");
    tab.follow_link("#lab=vector-clocks&scenario=crash");
    assert_eq!(
        tab.browser.output.borrow().title,
        "A crash and a restart · Lightcone"
    );
    tab.follow_link("#lab=causal-multicast");
    assert_eq!(tab.scenario()["lab"], "causal-multicast");
}

#[test]
fn an_invalid_link_shows_a_short_error_and_plays_the_first_scenario() {
    for link in [
        "#s=hello",
        "#s=%7B%22format%22%3A%22lightcone%2F1%22%2C%22lab%22%3A%22nope%22%7D",
        "#s=%7B%22format%22%3A%22lightcone%2F1%22%2C%22la",
        "#s=%7B%22format%22%3A%2",
        "#section-3",
    ] {
        let tab = Tab::open(link);
        let reason = tab
            .notice()
            .strip_prefix("The link cannot be opened")
            .expect(link);
        assert!(
            (7..=202).contains(&reason.chars().count()),
            "{link}: {reason}"
        );
        assert!(tab.page.notices.is_error(), "{link}");
        assert_eq!(tab.session().title(), "The textbook example", "{link}");
        assert!(
            tab.session().player.playback.is_playing() && !tab.page.on_start_screen,
            "{link}"
        );
    }
}

#[test]
fn a_link_to_an_unknown_scenario_suggests_a_similar_one_and_opens_its_lab() {
    let tab = Tab::open("#lab=vector-clocks&scenario=nope");
    assert_eq!(
        tab.notice(),
        "The link cannot be opened: there is no scenario “nope” in vector-clocks. Opened the \
         Vector clocks lab instead."
    );
    assert_eq!(tab.session().title(), "The textbook example");

    for slip in [
        "intro-elction",
        "intro_election",
        "Intro-election",
        "ntro-election",
    ] {
        assert_eq!(
            Tab::open(&format!("?embed#lab=raft-lock&scenario={slip}")).notice(),
            format!(
                "The link cannot be opened: there is no scenario “{slip}” in raft-lock. Did you \
                 mean “intro-election”? Opened the Raft lock manager lab instead."
            )
        );
    }
}

#[test]
fn a_truncated_link_shows_an_error_and_opens_as_much_as_possible() {
    let link = textbook().share();
    let tab = Tab::open(&link[..link.len() - 1]);
    assert_eq!(
        tab.notice(),
        "The link is damaged. Its last characters are missing."
    );
    assert_eq!(shown_ms(&tab), 175.0);

    let tab = Tab::open(&link[..link.find('#').unwrap() + 80]);
    assert_eq!(
        tab.notice(),
        "The link cannot be opened. It is incomplete: the end is missing. Opened the Vector clocks lab instead."
    );
}

#[test]
fn a_link_selects_a_moment_by_text_id_or_number_and_reports_unknown_ones() {
    for (moment, ms) in [("S1%20crashes", 400.0), ("crash.S1.1", 400.0), ("1", 10.0)] {
        let tab = Tab::open(&format!("{LEADER_CRASH}&moment={moment}"));
        assert_eq!(shown_ms(&tab), ms, "{moment}");
        assert!(!tab.session().player.playback.is_playing(), "{moment}");
    }
    let tab = Tab::open(&format!("{LEADER_CRASH}&moment=coffee"));
    assert_contains(tab.notice(), "There is no moment “coffee”");
}

#[test]
fn an_old_link_to_a_part_of_figure_8_opens_it() {
    assert_eq!(
        shown_ms(&Tab::open("#lab=raft-lock&scenario=figure-8&moment=3")),
        260.0
    );
}

#[test]
fn back_restores_the_scenario_with_its_time_and_branches_even_after_a_reload() {
    for reloads in [false, true] {
        let mut tab = branched();
        choose_scenario(&mut tab, "vector-clocks", "partition");
        assert_eq!(branch_names(&tab), ["main"]);
        if reloads {
            tab.reload();
        }
        tab.back();
        assert_eq!(tab.session().title(), "A crash");
        assert_eq!(shown_ms(&tab), 60.0);
        assert_eq!(branch_names(&tab), ["main", CRASH_BRANCH]);
        assert_eq!(current_branch(&tab), CRASH_BRANCH);
    }
}

#[test]
fn each_history_entry_has_its_own_undo_history() {
    let undo = |tab: &mut Tab, lab: &str, action: &str| {
        assert_eq!(user_actions(tab), [action]);
        tab.press("Control+z");
        assert_eq!(tab.scenario()["lab"], lab);
        assert!(user_actions(tab).is_empty());
    };
    let mut tab = textbook();
    crash(&mut tab, "P2");
    choose_scenario(&mut tab, "mesi", "intro");
    crash(&mut tab, "C1");
    tab.back();
    undo(&mut tab, "vector-clocks", "crash P2");
    tab.forward();
    undo(&mut tab, "mesi", "crash C1");
}

#[test]
fn a_link_that_failed_is_never_overwritten() {
    use lightcone_model::page::platform::Platform;
    for link in [
        "#lab=newer",
        "#lab=vector-clocks&scenario=newer",
        "#script=crash%20(",
        "#guide=../missing.md",
    ] {
        let mut followed = Tab::open("#lab=vector-clocks");
        followed.follow_link(link);
        for mut tab in [Tab::open(link), followed] {
            let error = tab.notice().to_owned();
            tab.go_to_end();
            tab.wait_ms(1_000.0);
            assert_eq!(tab.browser.url_fragment(), link[1..]);
            // The user's own work gets the next entry.
            tab.perform("crash P1");
            tab.wait_ms(1_000.0);
            assert_contains(&tab.browser.url_fragment(), "v=2");
            tab.back();
            tab.wait_ms(1_000.0);
            assert_eq!(
                (&*tab.browser.url_fragment(), tab.notice()),
                (&link[1..], &*error)
            );
        }
    }
}

#[test]
fn opening_example_scripts_saves_no_work_and_leaves_nothing_to_undo() {
    let mut tab = Tab::open("");
    for example in labs::find("zk-lock").unwrap().script_profile().examples {
        tab.run(ScriptCommand::Start(example.text.into()).into());
        let opened = tab.scenario();
        tab.press("Control+z");
        tab.wait_ms(1_000.0);
        assert_eq!((tab.scenario(), tab.notice()), (opened, ""));
    }
    assert!(saved(&tab.browser, Kind::Run).is_empty());
}
