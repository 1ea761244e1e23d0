//! A page that is embedded in another.

use crate::helpers::{crash, fields, pause_at_ms, shown_ms};
use crate::tab::Tab;
use lightcone_model::page::PageMode;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::Section;
use lightcone_model::session::LiveCommand;

#[test]
fn an_embed_has_only_playback_controls_by_default() {
    let tab = Tab::open("?embed");
    assert_eq!(tab.page.mode, PageMode::Embed(vec!["transport"]));
    assert!(!tab.page.on_start_screen);
    assert!(!tab.page.shows_section(Section::Why));
}

#[test]
fn the_query_that_moodle_adds_opens_the_ordinary_page() {
    let tab = Tab::open("?embed=1");
    assert!(tab.page.on_start_screen && !tab.page.notices.is_error());
    let tab = Tab::open("?embed=1#lab=mesi&scenario=intro");
    assert_eq!(tab.page.mode, Tab::open("").page.mode);
}

#[test]
fn an_invalid_part_or_start_time_shows_an_error() {
    for (link, error) in [
        ("?embed=moon", "Cannot embed “moon”"),
        (
            "?embed&at-ms=noon#lab=vector-clocks&scenario=crash",
            "The embed's start time is invalid.",
        ),
    ] {
        let tab = Tab::open(link);
        assert!(
            tab.page.notices.is_error() && tab.notice().starts_with(error),
            "{}",
            tab.notice()
        );
    }
}

#[test]
fn an_embed_posts_messages_only_when_asked_to() {
    let messages = |query: &str| {
        let mut tab = Tab::open(&format!("{query}#lab=vector-clocks&scenario=crash"));
        pause_at_ms(&mut tab, 50);
        tab.browser.output.take().parent_messages.concat()
    };
    assert_eq!(messages("?embed"), "");
    assert!(
        messages("?embed&tell=https%3A%2F%2Fexample.org")
            .contains(r#"{"lightcone":"time","at_ms":50,"#)
    );
}

#[test]
fn an_embed_that_plays_offers_crashes() {
    for (link, has_buttons) in [
        ("?embed=diagram,transport#lab=raft-lock", true),
        ("?embed=diagram,faults#lab=raft-lock", true),
        ("?embed=diagram#lab=raft-lock", false),
        ("?embed#guide=raft-lock.2", false),
    ] {
        assert_eq!(
            Tab::open(link).page.offers_lane_actions(),
            has_buttons,
            "{link}"
        );
    }
}

#[test]
fn reset_returns_to_the_embedded_run_with_its_authors_actions() {
    let mut author = Tab::at_end("raft-lock", "intro-election");
    crash(&mut author, "S5");
    author.go_to_end();
    let link = author.share().replace('#', "?embed&at-ms=200#");
    let changes: [fn(&mut Tab); 3] = [
        |tab| {
            tab.perform("crash S1");
            tab.perform("crash S2");
        },
        |tab| tab.run(LiveCommand::KeepRunning.into()),
        |tab| {
            let switch = tab.session().lab().spec().switches[0].name;
            tab.run(Command::ToggleSwitch(switch));
        },
    ];
    let mut tab = Tab::open(&link);
    let embedded = tab.scenario();
    for change in changes {
        assert!(!tab.session().has_left_origin());
        change(&mut tab);
        tab.wait_ms(1_000.0);
        assert!(tab.session().has_left_origin());
        tab.run(Command::Reset);
        assert_eq!((tab.scenario(), shown_ms(&tab)), (embedded.clone(), 200.0));
    }
    tab.go_to_end();
    assert_eq!(fields(&tab, "crash", "node"), ["S5"]);
}

#[test]
fn a_live_embed_stays_live_after_a_reset() {
    let mut tab = Tab::open("?embed#lab=raft-lock&scenario=intro-election&live=1&pace=10");
    tab.wait_until(|tab| tab.session().player.is_growing(&tab.session().document));
    assert!(!tab.session().has_left_origin());
    tab.perform("crash S1");
    assert!(tab.session().has_left_origin());
    tab.run(Command::Reset);
    tab.wait_ms(500.0);
    assert!(tab.session().player.playback.is_live() && !tab.session().has_left_origin());
    assert!(fields(&tab, "crash", "node").is_empty());
}
