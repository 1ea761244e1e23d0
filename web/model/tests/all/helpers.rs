//! Short forms of frequent inputs and readings.

use crate::browser::Browser;
use crate::tab::Tab;
use lightcone_core::labs;
use lightcone_core::trace::RecordId;
use lightcone_diagram::scene::Point;
use lightcone_export::table::TextTable;
use lightcone_model::page::command::Command;
use lightcone_model::page::run_link;
use lightcone_model::persistence::work::{EarlierVersion, Item, Kind, WorkStore};
use lightcone_model::session::PlayerCommand;
use serde_json::{Value, json};
use std::rc::Rc;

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

pub(crate) fn choose_scenario(tab: &mut Tab, lab: &str, scenario: &'static str) {
    let spec = labs::find(lab).expect("the lab exists").spec();
    tab.run(Command::OpenBuiltin(spec, scenario));
}

pub(crate) fn shown_ms(tab: &Tab) -> f64 {
    tab.session().player.playback.view_us() / 1000.0
}

pub(crate) fn records(tab: &Tab, kind: &str) -> Vec<Value> {
    tab.trace()
        .into_iter()
        .filter(|record| record["kind"] == kind)
        .collect()
}

pub(crate) fn record_id(record: &Value) -> RecordId {
    record["id"].as_u64().expect("a record has an id") as RecordId
}

pub(crate) fn record_ms(record: &Value) -> f64 {
    record["at_us"].as_f64().expect("a record has a time") / 1000.0
}

pub(crate) fn action_count(tab: &Tab) -> usize {
    tab.session().document.scenario().acts.len()
}

pub(crate) fn user_actions(tab: &Tab) -> Vec<String> {
    let rows = tab.session().document.action_rows();
    rows.into_iter()
        .filter(|row| row.is_user_added)
        .map(|row| row.label)
        .collect()
}

pub(crate) fn branch_names(tab: &Tab) -> Vec<String> {
    tab.session()
        .document
        .tree()
        .rows()
        .iter()
        .map(|(_, branch)| branch.name.clone())
        .collect()
}

pub(crate) fn current_branch(tab: &Tab) -> String {
    tab.session().document.tree().current().name.clone()
}

#[track_caller]
pub(crate) fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "“{text}” lacks “{part}”");
}

/// Three processes with nothing planned. A message takes 100 ms.
pub(crate) fn empty_run() -> Tab {
    Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": "vector-clocks", "network": {"delay_ms": 100}, "until_ms": 1000,
    }))
}

pub(crate) fn pause_at_ms(tab: &mut Tab, ms: impl Into<f64>) {
    if tab.session().player.playback.is_playing() {
        tab.run(Command::Player(PlayerCommand::TogglePlay));
    }
    tab.run(Command::Player(PlayerCommand::Seek(ms.into() * 1000.0)));
    tab.wait_until(|tab| tab.page.progress().is_none());
}

pub(crate) fn request(tab: &mut Tab, node: &str, operation: &str, args: &Value) {
    tab.act(&json!({"request": {"node": node, "op": operation, "args": args}}));
}

/// One field of each record of a kind. `field` is a path such as `data/reason`.
pub(crate) fn fields(tab: &Tab, kind: &str, field: &str) -> Vec<Value> {
    let records = tab
        .trace()
        .into_iter()
        .filter(|record| record["kind"] == kind);
    records
        .map(|record| record.pointer(&format!("/{field}")).expect(field).clone())
        .collect()
}

/// The events that advance a clock.
pub(crate) fn events(tab: &Tab) -> Vec<RecordId> {
    let session = tab.session();
    let trace = session.run().trace();
    trace
        .ids()
        .filter(|id| trace.record(*id).kind.ticks())
        .collect()
}

/// An event by its name in the diagram: b2 is the second event of P2.
#[track_caller]
pub(crate) fn event_named(tab: &Tab, name: &str) -> RecordId {
    events(tab)
        .into_iter()
        .find(|id| tab.session().view_source().short_name(*id).as_deref() == Some(name))
        .expect(name)
}

/// The vector timestamp of a record in a run of three processes.
pub(crate) fn vector_of(record: &Value) -> [u64; 3] {
    ["P1", "P2", "P3"].map(|name| record["vector"][name].as_u64().unwrap_or(0))
}

/// `None` if the event is out of view.
pub(crate) fn locate(tab: &Tab, id: RecordId) -> Option<Point> {
    tab.page.canvases.scene.locate(id)
}

/// One of the lab's views.
#[track_caller]
pub(crate) fn view_table(tab: &Tab, title: &str) -> TextTable {
    tab.session()
        .document
        .panels()
        .iter()
        .find(|panel| panel.title() == title)
        .and_then(TextTable::from_panel)
        .expect(title)
}

/// What a later visit finds, newest first.
pub(crate) fn saved(browser: &Browser, kind: Kind) -> Vec<Item> {
    WorkStore::new(Rc::new(browser.new_tab())).items(Some(kind))
}

/// The start screen's link to a run.
pub(crate) fn link_to(run: &Item) -> String {
    format!("#{}", run_link(run))
}

/// The earlier versions of all items, newest first.
pub(crate) fn earlier_versions(tab: &Tab) -> Vec<(EarlierVersion, Item)> {
    let earlier = &tab.page.work.earlier;
    let read = |version: EarlierVersion| {
        let item = reply_to(tab, |on_done| earlier.read(&version, on_done));
        (version, item.expect("a listed version can be read"))
    };
    let versions = reply_to(tab, |on_done| earlier.list(on_done));
    versions.into_iter().map(read).collect()
}

fn reply_to<T: 'static>(tab: &Tab, request: impl FnOnce(Box<dyn FnOnce(T)>)) -> T {
    let (sender, receiver) = std::sync::mpsc::channel();
    request(Box::new(move |reply| sender.send(reply).unwrap()));
    tab.browser.answer_archive_requests();
    receiver.try_recv().unwrap()
}
