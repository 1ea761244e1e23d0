//! "Generate load" in the request box.

use crate::helpers::{action_count, assert_contains, records};
use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::Tool;
use serde_json::json;

/// An index into MESI's loads.
const FALSE_SHARING: usize = 4;

/// Starts a load and goes to the end. Returns the notice.
fn generate(tab: &mut Tab, index: usize) -> String {
    tab.run(Command::GenerateLoad(index));
    let notice = tab.notice().to_string();
    assert!(!tab.page.notices.is_error(), "{notice}");
    assert!(tab.session().player.playback.is_playing());
    assert_eq!(tab.page.shown_tool(), Some(Tool::Metrics));
    tab.go_to_end();
    notice
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_lab_plays_its_load_to_the_last_reply_as_one_undo_step() {
    let with_loads = LABS.iter().filter(|lab| !lab.spec().loads.named.is_empty());
    for lab in with_loads.map(|lab| lab.spec().id) {
        let expected = match lab {
            "mesi" => [100, 100],
            "zk-lock" => [60, 60],
            "queue" => [40, 40],
            "raft-lock" | "causal-kv" => [20, 20],
            _ => [20, 0],
        };
        let scenario = json!({"format": "lightcone/1", "lab": lab, "until_ms": 10});
        for text in [scenario.to_string(), format!("lab {lab}\nwait 10")] {
            let mut tab = Tab::open("");
            tab.paste(&text);
            tab.go_to_end();
            generate(&mut tab, 0);
            let counts = ["request", "reply"].map(|kind| records(&tab, kind).len());
            assert_eq!(counts, expected, "{text}");
            for reply in records(&tab, "reply") {
                assert_ne!(reply["data"]["ok"], false, "{reply}");
            }
            tab.press("Control+z");
            assert_eq!(action_count(&tab), 0, "{text}");
        }
    }
}

#[test]
fn a_named_load_applies_the_setting_that_it_needs() {
    let mut tab = Tab::at_end("mesi", "all-states");
    let notice = generate(&mut tab, FALSE_SHARING);
    assert_contains(&notice, "needs size set to 1024");
    assert_eq!(tab.scenario()["setup"]["size"], 1024);
    assert_eq!(records(&tab, "reply").len(), 100);
    generate(&mut tab, FALSE_SHARING);
    assert_eq!(records(&tab, "reply").len(), 200);
}
