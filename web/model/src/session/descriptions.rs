//! Descriptions of events and metrics that several panels share.

use super::Session;
use lightcone_base::clock;
use lightcone_base::json::millis_text;
use lightcone_diagram::index::tooltips;
use lightcone_engine::Run;
use lightcone_engine::measure::Measurements;
use lightcone_export::table::TextTable;
use lightcone_split::split_point;
use lightcone_trace::{RecordId, RecordKind};

/// An event in a few words, without a full stop.
pub fn event_description(s: &Session, id: RecordId) -> String {
    let run = s.run();
    if run.trace().record(id).kind == RecordKind::Violation
        && let Some(violation) = run.violations().iter().find(|violation| violation.id == id)
    {
        let rule = s.lab().spec().plain_name(violation.rule);
        return format!("The rule “{rule}” is violated");
    }
    tooltips::describe_event_plainly(run, id)
}

/// The protocol's own clock as "before → after", unless it has none or a guide hides it.
pub fn describe_protocol_clock(s: &Session, run: &Run, id: RecordId) -> Option<String> {
    if s.view.question.are_clocks_hidden(id) {
        None
    } else {
        lightcone_diagram::index::tooltips::format_own_clock(run, id)
    }
}

#[split_point("tools")]
pub fn metrics_table(s: &Session) -> TextTable {
    let rows = Measurements::of(s.run())
        .texts()
        .map(|(measure, text)| vec![measure.name.into(), text])
        .collect();
    TextTable {
        columns: vec!["Metric".into(), "Value".into()],
        rows,
        conclusion: String::new(),
    }
}

/// The columns of [`event_cells`].
pub const EVENT_COLUMNS: [&str; 7] = [
    "Event",
    "ms",
    "Process",
    "Kind",
    "Description",
    "Lamport",
    "Vector",
];
/// A longer run is exported as a file, because the clipboard would block the page.
const COPIED_EVENTS_MAX: u32 = 20_000;

/// An event's row in the table of all events.
pub fn event_cells(s: &Session, id: RecordId) -> [String; 7] {
    let trace = s.run().trace();
    let names = s.run().display_names();
    let record = trace.record(id);
    let vector = if s.view.question.are_clocks_hidden(id) {
        None
    } else {
        trace.vector(record)
    };
    let sender = (record.kind == RecordKind::Receive && record.message_id().is_some())
        .then(|| trace.message(record.message).from);
    let from = sender
        .map(|node| format!(" from {}", names[usize::from(node)]))
        .unwrap_or_default();
    [
        id.to_string(),
        millis_text(record.at_us),
        names
            .get(usize::from(record.node))
            .map_or("network", String::as_str)
            .into(),
        record.kind.name().into(),
        s.run()
            .event_name(id)
            .map(|name| format!("{name}: "))
            .unwrap_or_default()
            + &s.run().quoted_label(id)
            + &from,
        vector
            .as_ref()
            .map(|_| record.lamport.to_string())
            .unwrap_or_default(),
        vector
            .map(|vector| clock::format_vector(&vector))
            .unwrap_or_default(),
    ]
}

pub fn event_table(s: &Session) -> TextTable {
    let total = s.run().trace().len();
    let note = format!(
        "These are the first {COPIED_EVENTS_MAX} of {total} events. Export… saves all of them."
    );
    TextTable {
        columns: EVENT_COLUMNS.map(String::from).into(),
        rows: (0..total.min(COPIED_EVENTS_MAX))
            .map(|id| event_cells(s, id).into())
            .collect(),
        conclusion: if total > COPIED_EVENTS_MAX {
            note
        } else {
            String::new()
        },
    }
}
