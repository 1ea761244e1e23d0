//! Records as a table: one row for each, one column for each component of the vector stamp.

use lightcone_base::table::csv;
use lightcone_engine::Run;
use lightcone_trace::{RecordId, RecordKind};

/// The columns before the vector clock, named as in the trace format.
pub const FIRST_COLUMNS: [&str; 9] = [
    "id", "at_us", "node", "kind", "label", "message", "peer", "cause", "lamport",
];
/// The last column: the record's remaining data as JSON.
pub const LAST_COLUMN: &str = "data";

/// Writes records with a header row. A multicast is one row, with space-separated messages and
/// receivers. Missing values are empty cells.
pub fn write(run: &Run, ids: &[RecordId]) -> String {
    let vector = run
        .display_names()
        .iter()
        .map(|name| format!("vector {name}"));
    let mut headers = FIRST_COLUMNS.map(String::from).to_vec();
    headers.extend(vector);
    if run.has_event_names() {
        headers.push("name".into());
    }
    headers.push(LAST_COLUMN.into());
    csv(std::iter::once(headers).chain(ids.iter().map(|&id| record_row(run, id))))
}

fn record_row(run: &Run, id: RecordId) -> Vec<String> {
    let trace = run.trace();
    let record = run.trace().record(id);
    let name = |node: u16| run.display_names()[usize::from(node)].clone();
    let messages = match record.kind {
        RecordKind::Send => record.sent_messages(),
        RecordKind::Receive | RecordKind::Drop if let Some(message) = record.message_id() => {
            message..message + 1
        }
        _ => 0..0,
    };
    let peer = |message: u32| {
        let message = trace.message(message);
        name(if record.kind == RecordKind::Receive {
            message.from
        } else {
            message.to
        })
    };
    let vector = trace.vector(record);
    let or_empty = |number: u32, is_present: bool| {
        if is_present {
            number.to_string()
        } else {
            String::new()
        }
    };
    let mut cells = vec![
        id.to_string(),
        record.at_us.to_string(),
        if record.node_id().is_none() {
            String::new()
        } else {
            name(record.node)
        },
        record.kind.name().into(),
        run.display_label(id),
        Vec::from_iter(messages.clone().map(|m| m.to_string())).join(" "),
        Vec::from_iter(messages.map(peer)).join(" "),
        or_empty(record.cause, record.cause_id().is_some()),
        or_empty(record.lamport, vector.is_some()),
    ];
    match vector {
        Some(vector) => cells.extend(vector.iter().map(u32::to_string)),
        None => cells.extend(run.display_names().iter().map(|_| String::new())),
    }
    if run.has_event_names() {
        cells.push(run.event_name(id).unwrap_or_default().into());
    }
    cells.push(run.data(id));
    cells
}
