//! The page adapts to the user's preferences, and to what the browser allows.

use crate::browser::{Browser, Device};
use crate::helpers::shown_ms;
use crate::tab::Tab;
use lightcone_diagram::scene::theme::Theme;
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::page::Message;
use lightcone_model::page::command::Command;

const TEXTBOOK: &str = "#lab=vector-clocks&scenario=textbook";

#[test]
fn the_theme_follows_the_system_until_the_user_chooses_one() {
    let mut tab = Tab::open_in(
        Browser::on(Device {
            prefers_dark_theme: true,
            ..Device::DESKTOP
        }),
        TEXTBOOK,
    );
    assert_eq!(tab.page.theme, Theme::Dark);
    assert_eq!(theme_after_system_change(&mut tab), Theme::Light);
    assert_eq!(theme_after_system_change(&mut tab), Theme::Dark);

    tab.press("t");
    assert_eq!(tab.new_tab(TEXTBOOK).page.theme, Theme::Light);
    assert_eq!(theme_after_system_change(&mut tab), Theme::Light);
    assert_eq!(theme_after_system_change(&mut tab), Theme::Light);
}

#[test]
fn an_embed_keeps_the_theme_that_its_page_has_set() {
    let mut tab = Tab::open(&format!("?embed&theme=light{TEXTBOOK}"));
    assert_eq!(theme_after_system_change(&mut tab), Theme::Light);
}

/// Switches the system between light and dark, and returns the page's theme.
fn theme_after_system_change(tab: &mut Tab) -> Theme {
    tab.browser.device.borrow_mut().prefers_dark_theme ^= true;
    tab.send(Message::SystemThemeChanged);
    tab.page.theme
}

#[test]
fn a_hidden_tab_plays_to_the_end() {
    let mut tab = Tab::open_in(
        Browser::on(Device {
            is_tab_hidden: true,
            ..Device::DESKTOP
        }),
        TEXTBOOK,
    );
    tab.wait_until_paused();
    assert_eq!(shown_ms(&tab), 175.0);
}

#[test]
fn without_workers_the_tests_of_a_program_say_why_they_cannot_run() {
    let mut tab = Tab::open_in(
        Browser::on(Device {
            has_workers: false,
            ..Device::DESKTOP
        }),
        "#lab=program/first",
    );
    tab.run(Command::Program(ProgramCommand::Test));
    let summary = tab
        .page
        .program
        .tests
        .as_ref()
        .expect("the results are shown")
        .summary();
    assert_eq!(
        summary,
        "The tests did not finish. This task needs web workers, which this browser lacks."
    );
}
