//! Each event's clock before and after, and the two events whose clocks the Relation view compares.

use crate::session::Session;
use crate::session::descriptions::event_description;
use lightcone_base::clock::Relation;
use lightcone_export::table::TextTable;
use lightcone_figures::clocks::format_clock;
use lightcone_spec::ClockLabels;
use lightcone_trace::{RecordId, RecordKind};

/// How far from the cursor a row is searched for, so that a render stays quick in a long silence.
pub const SEARCHED_RECORDS_MAX: usize = 5_000;

pub struct ClockRow {
    pub id: RecordId,
    pub name: String,
    pub description: String,
    /// The process's clock before and after the event; `None` while a guide asks for them.
    pub clocks: Option<[Vec<u32>; 2]>,
}

/// What happens at an event, without the processes.
pub fn short_description(s: &Session, id: RecordId) -> String {
    let record = s.run().trace().record(id);
    match record.kind {
        RecordKind::Send | RecordKind::Receive if let Some(message) = record.message_id() => {
            format!(
                "{}s {}",
                record.kind.name(),
                s.run().display_message_label(message)
            )
        }
        _ => s.run().quoted_label(id),
    }
}

/// The Lamport clock after an event, for the column that the table has while the diagram shows both
/// clocks.
pub fn lamport_cell(s: &Session, id: RecordId) -> Option<String> {
    if !has_lamport_column(s) {
        None
    } else if s.view.question.are_clocks_hidden(id) {
        Some("?".into())
    } else {
        Some(s.run().trace().record(id).lamport.to_string())
    }
}

pub fn has_lamport_column(s: &Session) -> bool {
    s.view.detail.clock_labels() == ClockLabels::Both
}

pub fn clock_row(s: &Session, id: RecordId) -> ClockRow {
    ClockRow {
        id,
        name: s.view_source().short_name(id).unwrap_or_default(),
        description: event_description(s, id),
        clocks: (!s.view.question.are_clocks_hidden(id))
            .then(|| s.view_source().clocks_before_and_after(id)),
    }
}

/// The rows of all events that have been simulated.
pub fn clock_table(s: &Session) -> TextTable {
    let cells = |row: ClockRow| {
        let [before, after] = row.clocks.map_or(["?".into(), "?".into()], |clocks| {
            clocks.map(|c| format_clock(&c))
        });
        [row.name, row.description, before, after]
            .into_iter()
            .chain(lamport_cell(s, row.id))
            .collect()
    };
    TextTable {
        columns: ["Event", "What happens", "Before", "After"]
            .into_iter()
            .chain(has_lamport_column(s).then_some("Lamport"))
            .map(String::from)
            .collect(),
        rows: s
            .run()
            .trace()
            .ids()
            .filter(|id| s.view_source().has_clock_row(*id))
            .map(|id| cells(clock_row(s, id)))
            .collect(),
        conclusion: String::new(),
    }
}

/// The event that the views of clocks are at. While time passes, and in a run that has been live,
/// that is the diagram's latest one. "Why?" stays with the step's first event for longer.
pub fn latest_event(s: &Session) -> Option<RecordId> {
    let follows_time = s.player.playback.is_playing() || s.player.has_been_live();
    if follows_time && s.view.selection.inspected().is_none() {
        let mut earlier = (0..s.run().position()).rev().take(SEARCHED_RECORDS_MAX);
        earlier.find(|id| s.view_source().has_clock_row(*id))
    } else {
        s.explained_event()
    }
}

/// The two selected events. Otherwise the latest event and an earlier one at another process,
/// concurrent if possible.
pub fn related_events(s: &Session) -> Option<(RecordId, RecordId, Relation)> {
    s.view
        .selection
        .relation(s.run())
        .or_else(|| s.view_source().with_partner(latest_event(s)?))
}
