//! Short forms of frequent inputs and readings.

use crate::tab::Tab;
use lightcone_core::labs;
use lightcone_core::trace::RecordId;
use lightcone_model::command::{Command, SessionCommand};
use serde_json::{Value, json};

pub(crate) const CRASH_BRANCH: &str = "crash P2 at 60 ms";

/// The textbook example of vector clocks, at its end.
pub(crate) fn textbook() -> Tab {
    Tab::at_end("vector-clocks", "textbook")
}

/// The textbook example, paused at the start of [`CRASH_BRANCH`].
pub(crate) fn branched() -> Tab {
    let mut tab = textbook();
    pause_at_ms(&mut tab, 60.0);
    crash(&mut tab, "P2");
    pause_at_ms(&mut tab, 60.0);
    tab
}

pub(crate) fn crash(tab: &mut Tab, node: &str) {
    tab.act(&json!({"crash": {"node": node}}));
}

pub(crate) fn pause_at_ms(tab: &mut Tab, ms: f64) {
    if tab.session().is_playing() {
        tab.press(" ");
    }
    tab.run(Command::Session(SessionCommand::Seek(ms * 1000.0)));
}

pub(crate) fn choose_scenario(tab: &mut Tab, lab: &str, scenario: &'static str) {
    let spec = labs::find(lab).expect("the lab exists").spec();
    tab.run(Command::OpenBuiltin(spec, scenario));
}

pub(crate) fn shown_ms(tab: &Tab) -> f64 {
    tab.session().view_us() / 1000.0
}

pub(crate) fn records(tab: &Tab, kind: &str) -> Vec<Value> {
    tab.trace().into_iter().filter(|record| record["kind"] == kind).collect()
}

pub(crate) fn record_id(record: &Value) -> RecordId {
    record["id"].as_u64().expect("a record has an id") as RecordId
}

pub(crate) fn record_ms(record: &Value) -> f64 {
    record["at_us"].as_f64().expect("a record has a time") / 1000.0
}

pub(crate) fn action_count(tab: &Tab) -> usize {
    tab.session().scenario().acts.len()
}

pub(crate) fn user_actions(tab: &Tab) -> Vec<String> {
    let rows = tab.session().action_rows();
    rows.into_iter().filter(|row| row.is_user_added).map(|row| row.label).collect()
}

pub(crate) fn branch_names(tab: &Tab) -> Vec<String> {
    tab.session().tree().rows().iter().map(|(_, branch)| branch.name.clone()).collect()
}

pub(crate) fn current_branch(tab: &Tab) -> String {
    tab.session().tree().current().name.clone()
}

#[track_caller]
pub(crate) fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "“{text}” lacks “{part}”");
}
