//! Sets up small runs, moves through them and reads their records.

use crate::tab::Tab;
use lightcone_core::diagram::scene::Point;
use lightcone_core::export::table::TextTable;
use lightcone_core::trace::RecordId;
use lightcone_model::clock_table::short_name;
use lightcone_model::command::{Command, SessionCommand};
use serde_json::{Value, json};

/// Three processes with nothing planned. A message takes 100 ms.
pub(crate) fn empty_run() -> Tab {
    Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": "vector-clocks", "network": {"delay_ms": 100}, "until_ms": 1000,
    }))
}

/// Five messages between three processes, at the end.
pub(crate) fn textbook() -> Tab {
    Tab::at_end("vector-clocks", "textbook")
}

pub(crate) fn pause_at_ms(tab: &mut Tab, ms: u32) {
    if tab.session().is_playing() {
        tab.run(Command::Session(SessionCommand::TogglePlay));
    }
    tab.run(Command::Session(SessionCommand::Seek(f64::from(ms) * 1000.0)));
    tab.wait_until(|tab| tab.page.progress().is_none());
}

pub(crate) fn request(tab: &mut Tab, node: &str, operation: &str, args: &Value) {
    tab.act(&json!({"request": {"node": node, "op": operation, "args": args}}));
}

/// One field of each record of a kind. `field` is a path such as `data/reason`.
pub(crate) fn fields(tab: &Tab, kind: &str, field: &str) -> Vec<Value> {
    let records = tab.trace().into_iter().filter(|record| record["kind"] == kind);
    records.map(|record| record.pointer(&format!("/{field}")).expect(field).clone()).collect()
}

/// The events that advance a clock.
pub(crate) fn events(tab: &Tab) -> Vec<RecordId> {
    let session = tab.session();
    let trace = session.run().trace();
    (0..trace.len()).filter(|id| trace.record(*id).kind.ticks()).collect()
}

/// An event by its name in the diagram: b2 is the second event of P2.
#[track_caller]
pub(crate) fn event_named(tab: &Tab, name: &str) -> RecordId {
    events(tab).into_iter().find(|id| short_name(&tab.session(), *id).as_deref() == Some(name)).expect(name)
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
    tab.session().panels().iter().find(|panel| panel.title() == title).and_then(TextTable::from_panel).expect(title)
}
