//! A whole visit: open a link, act, undo and share.

use crate::tab::Tab;
use lightcone_model::features::documents::ExerciseCommand;
use lightcone_model::page::command::Command;
use serde_json::json;

#[test]
fn a_shared_link_has_the_actions_that_were_not_undone() {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    tab.act(&json!({"crash": {"node": "P1"}}));
    tab.wait_until_paused();
    tab.act(&json!({"crash": {"node": "P2"}}));
    tab.press("Control+z");
    assert_eq!(tab.notice(), "Undone: crash P2 at 185 ms.");

    let recipient = Tab::open(&tab.share());
    let crashes = recipient
        .trace()
        .into_iter()
        .filter(|record| record["kind"] == "crash");
    assert_eq!(
        crashes
            .map(|record| record["node"].clone())
            .collect::<Vec<_>>(),
        ["P1"]
    );
    assert_eq!(recipient.hash(), tab.hash());
}

#[test]
fn a_pasted_scenario_opens_and_other_text_is_ignored() {
    let scenario = Tab::at_start("mesi", "intro").scenario();
    let mut tab = Tab::open("");
    tab.paste("See you on Friday");
    assert_eq!((tab.page.on_start_screen, tab.notice()), (true, ""));
    tab.paste(&scenario.to_string());
    assert_eq!(
        (tab.page.on_start_screen, tab.scenario()),
        (false, scenario)
    );
}

#[test]
fn a_link_that_cannot_be_copied_is_shown_and_no_dialog_covers_it() {
    let link = "#lab=vector-clocks&x=clocks.1.7.e2";
    let mut tab = Tab::open(link);
    tab.browser.device.borrow_mut().has_clipboard = false;
    let exercise = tab.page.documents.exercise_id.unwrap();
    tab.run(Command::Exercise(ExerciseCommand::CopyLink(exercise)));
    assert!(tab.page.notices.field().unwrap().ends_with(link));
    assert!(!tab.page.has_dialog());
}
