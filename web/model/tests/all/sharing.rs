//! A whole visit: open a link, act, undo and share.

use crate::tab::Tab;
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
